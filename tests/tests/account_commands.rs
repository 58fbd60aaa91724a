//! Accounts on the command line.

use acquaint_testing::{Server, ServerOptions};
use serde_json::json;

use crate::agents::track;
use crate::story_surfaces::check;

#[tokio::test]
async fn accounts_are_listed_searched_and_shown() {
    let server = Server::start(&ServerOptions::default()).await;
    for message in [
        json!({"type": "group", "userId": "ann", "groupId": "home", "traits": {"kind": "household"}}),
        json!({"type": "group", "userId": "ann", "groupId": "org/1"}),
        json!({"type": "group", "userId": "bob", "groupId": "org/1", "traits": {"name": "Acme Ltd"}}),
        json!({"type": "track", "userId": "bob", "event": "Ticket Opened",
            "properties": {"ticket_id": "T-1", "subject": "Outage"}}),
    ] {
        track(&server, &message).await;
    }
    let heading = "org/1 · company · 2 members · 1 open matter";
    check(
        &server,
        &[
            ("account show org/1 --consistency strong", 0, heading),
            ("account show org/1 --open", 0, "Members     user_id:bob"),
            ("account show org/1 --limit 1", 0, "continue with --page "),
            ("account show ..", 2, "dots"),
            ("account list ltd acme", 0, "nps\norg/1  Acme Ltd  company  2"),
            ("account list acme --kind household", 0, "no matching accounts"),
            ("account list --json", 0, r#""memberCount": 2"#),
            ("lookup user_id:ann --fields accounts", 0, "open ticket T-1 · Outage"),
        ],
    );
}
