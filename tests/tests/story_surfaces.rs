//! The story of a customer on the command line and in the tools of an agent.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions};
use serde_json::{Value, json};

use crate::agents::{text, tool, track};

/// The output of a command with this exit code. Its arguments have no spaces.
pub(crate) fn output(server: &Server, line: &str, code: i32) -> String {
    let output = server.command().args(line.split(' ')).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{line}: {text}");
    text
}

/// Runs commands, each with its exit code and a part of its output.
pub(crate) fn check(server: &Server, script: &[(&str, i32, &str)]) {
    for (line, code, part) in script {
        let text = output(server, line, *code);
        assert!(text.contains(part), "{line}: `{part}` is missing in\n{text}");
    }
}

const ORDER: &str = "\
order A-1: shipped, 40.00 EUR, on server
  product: 2 × Kettle (red), 20 each
  parcel: PX7, Post, shipped
  2025-03-01 10:00 UTC: placed
  2025-03-02 10:00 UTC: shipped
";

async fn shop() -> Server {
    let server = Server::start(&ServerOptions::default()).await;
    let traits = json!({"name": "Ada", "email": "ada@example.com"});
    track(&server, &json!({"type": "identify", "userId": "ada", "traits": traits})).await;
    let kettles = json!([{"name": "Kettle", "variant": "red", "quantity": 2, "price": 20}]);
    let events = [
        (
            "Order Completed",
            json!({"order_id": "A-1", "total": 40, "currency": "EUR", "products": kettles}),
        ),
        ("Order Shipped", json!({"order_id": "A-1", "tracking_number": "PX7", "carrier": "Post"})),
        ("Order Completed", json!({"order_id": "A-2", "total": 9, "currency": "EUR"})),
        ("Order Cancelled", json!({"order_id": "A-2", "reason": "sold out"})),
        ("Live Chat Message Sent", json!({"message_body": "It leaks\u{1b}[2J\norder A-9: placed"})),
        ("Ticket Opened", json!({"id": "7", "subject": "Leak"})),
        ("Promise Made", json!({"id": "7", "what": "A new lid", "due": "2025-03-09"})),
    ];
    for (day, (event, properties)) in (1..).zip(events) {
        let message = json!({"type": "track", "userId": "ada", "event": event,
            "properties": properties, "timestamp": format!("2025-03-0{day}T10:00:00Z")});
        track(&server, &message).await;
    }
    server
}

#[tokio::test]
async fn the_command_line_lists_the_story_and_closes_matters() {
    let server = shop().await;
    check(
        &server,
        &[
            ("orders user_id:ada --id A-1", 0, ORDER),
            ("orders user_id:ada --state cancelled", 0, "cancelled, sold out"),
            ("orders user_id:ada --limit 1", 0, "2 orders in all: use --page"),
            ("orders user_id:nobody", 3, "unknown"),
            ("lookup user_id:ada", 0, "1 order, 40.00 EUR; 1 cancelled"),
            ("lookup user_id:ada --fields story", 0, "subject: A new lid"),
            ("matters user_id:ada --state overdue", 0, "promise 7: overdue, due 2025-03-09"),
            ("matters user_id:ada --close 7", 2, "add --kind"),
            ("matters user_id:ada --close 7 --kind promise --text sent", 0, "closed the promise"),
            ("matters user_id:ada --close 7", 0, "closed the ticket 7"),
            ("matters user_id:ada --close 7", 1, "no open matter"),
            ("matters user_id:ada --state open", 0, "no matching matters"),
            ("matters user_id:ada", 0, "kept, sent"),
        ],
    );
    assert_eq!(output(&server, "orders user_id:ada --limit 1 --all --json", 0).lines().count(), 2);
    let chat = output(&server, "conversations user_id:ada", 0);
    assert!(chat.contains("customer: It leaks"), "{chat}");
    assert!(!chat.contains('\u{1b}') && !chat.contains("\norder"), "{chat}");
}

#[tokio::test]
async fn an_agent_reads_orders_and_keeps_one_of_two_promises() {
    let server = shop().await;
    let ada = "ada@example.com";
    let read = async |arguments| tool(&server, "customer_timeline", arguments).await;
    assert!(
        text(&tool(&server, "customer_context", json!({"customer": ada})).await).contains("Ada")
    );
    let first = read(json!({"customer": ada, "show": "orders", "limit": 1})).await;
    let page = &first["structuredContent"]["next"];
    let second = read(json!({"customer": ada, "show": "orders", "page": page})).await;
    assert!(text(&second).contains(ORDER) && text(&second).contains("1 of 2 orders"), "{second}");
    assert!(text(&read(json!({"customer": ada, "show": "conversations"})).await).contains("leaks"));

    let note = |event, id| json!({"customer": ada, "event": event, "channel": "chat", "text": "Call", "id": id});
    let made = tool(&server, "record_interaction", note("Promise Made", None)).await;
    let id = made["structuredContent"]["matterId"].as_str().unwrap();
    assert!(text(&made).contains(id), "{made}");
    tool(&server, "record_interaction", note("Promise Kept", Some(id))).await;
    let open = read(json!({"customer": ada, "show": "matters", "state": "open"})).await;
    assert!(text(&open).contains("A new lid") && !text(&open).contains(id), "{open}");
}

#[tokio::test]
async fn words_and_earlier_values_are_found_until_an_erasure() {
    let server = shop().await;
    for (month, city) in [(1, "Bonn"), (6, "Kiel")] {
        let message = json!({"type": "identify", "userId": "ada", "traits": {"city": city},
            "timestamp": format!("2025-0{month}-01T10:00:00Z")});
        track(&server, &message).await;
    }
    let read = async |mut arguments: Value| {
        arguments["customer"] = "user_id:ada".into();
        text(&tool(&server, "customer_timeline", arguments).await).to_owned()
    };
    let day = read(json!({"from": "2025-06-01", "to": "2025-06-01"})).await;
    assert!(day.contains("identify city: Kiel (before: Bonn)") && !day.contains("Order"), "{day}");
    let hits = read(json!({"q": "Where are the kettles?"})).await;
    assert!(hits.contains("\n  2025-03-02T10:00 Order Shipped") && !hits.contains("A-2"), "{hits}");
    assert!(read(json!({"q": "kettle", "from": "2025-04-01"})).await.contains("Nothing that"));
    let reads = [
        ("timeline user_id:ada -q leaking", 0, "customer on chat: \"It leaks\\u{1b}"),
        ("lookup user_id:ada --history city", 0, "city: Kiel (before: Bonn)"),
        ("lookup user_id:ada --as-of 2025-02-01T00:00:00Z", 0, "Bonn"),
    ];
    check(&server, &reads);
    output(&server, "erase user_id:ada --yes --wait", 0);
    check(&server, &reads.map(|(line, ..)| (line, 3, "unknown")));
}

/// Sends events of Ada, one a minute.
async fn events(server: &Server, events: impl IntoIterator<Item = (&str, Value)>) {
    for (minute, (event, properties)) in (10..).zip(events) {
        let message = json!({"type": "track", "userId": "ada", "event": event,
            "properties": properties, "timestamp": format!("2025-04-01T10:{minute}:00Z")});
        track(server, &message).await;
    }
}

async fn card(server: &Server, budget: u32, topic: &str) -> String {
    let arguments = json!({"customer": "user_id:ada", "budget": budget, "topic": topic});
    text(&tool(server, "customer_context", arguments).await).to_owned()
}

#[tokio::test]
async fn a_ticket_shows_each_text_once_and_keeps_its_reply() {
    let server = Server::start(&ServerOptions::default()).await;
    let reply = |from: &str, text: &str| {
        ("Ticket Replied", json!({"id": "T1", "from": from, "text": text}))
    };
    let opening = ("Ticket Opened", json!({"id": "T1", "subject": "Printer", "text": "It jams"}));
    let reminders =
        (0..12).map(|number| reply("customer", &format!("Is there any news on day {number}?")));
    let end = [
        reply("agent", "Use tray 2"),
        reply("customer", "Thanks"),
        ("Ticket Solved", json!({"id": "T1", "reason": "advice", "text": "Works again"})),
    ];
    events(&server, [opening].into_iter().chain(reminders).chain(end)).await;
    let (whole, outline) =
        (card(&server, 8_000, "all").await, output(&server, "matters user_id:ada", 0));
    for part in ["It jams", "Use tray 2", "Thanks", "advice", "Works again", "in the timeline"] {
        for shown in [&whole, &outline] {
            assert_eq!(shown.matches(part).count(), 1, "{part}: {shown}");
        }
    }
    assert!(outline.contains("10:23 UTC agent: Use tray 2"), "{outline}");
    for topic in ["tray", "printer"] {
        let small = card(&server, 320, topic).await;
        assert!(small.contains(r#"agent in ticket T1: "Use tray 2""#), "{small}");
        assert!(small.contains("Left out"), "{small}");
    }
}

#[tokio::test]
async fn unanswered_cases_and_doubtful_orders_are_marked() {
    let server = shop().await;
    let orders = [
        ("Order Completed", json!({"order_id": "A-1", "total": 40, "currency": "EUR"})),
        ("Order Completed", json!({"order_id": "A-3", "total": 5, "status": "pending"})),
    ];
    events(&server, orders).await;
    let chat = json!({"type": "track", "userId": "ada", "event": "Live Chat Message Sent",
        "properties": {"message_body": "Is anybody there?"}});
    track(&server, &chat).await;
    track(&server, &json!({"type": "identify", "userId": "bob"})).await;
    check(
        &server,
        &[
            ("matters user_id:ada", 0, "ticket 7: open, unanswered since 2025-03-06"),
            ("conversations user_id:ada", 0, "unanswered since 2025-03-05"),
            ("orders user_id:ada", 0, "order A-3: placed, unpaid"),
            ("orders user_id:ada", 0, "note: counted as a renewal"),
            ("lookup user_id:bob", 0, "no visit, known since"),
            ("lookup user_id:bob --fields measures", 0, "unknown"),
        ],
    );
    let card = card(&server, 8_000, "all").await;
    let open = card.lines().skip_while(|line| *line != "open matters:").skip(1);
    let open = open.take_while(|line| line.starts_with('-'));
    assert_eq!(open.filter(|line| line.contains("unanswered")).count(), 2, "{card}");
    assert!(card.contains("A-3: placed, unpaid") && card.contains("as a renewal"), "{card}");
}
