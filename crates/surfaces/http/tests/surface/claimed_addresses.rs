//! An address that a page claims, or that a visitor has typed, is not handed out as a customer's.

use acquaint_http::Options;
use serde_json::json;

use crate::customer_tokens::{identify, read, token_for};
use crate::disclosure::track;
use crate::statements::purposes::{built, define};
use crate::statements::{PUBLIC, ago};
use crate::{BASIC, KEYS, Surface, TOKEN};

const MEMBERS: &str = "/v1/segments/all/members?consistency=strong";
const LISTS: [&str; 6] = [
    MEMBERS,
    "/v1/segments/all/members?consistency=strong&format=csv",
    "/v1/search?q=A-1&consistency=strong",
    "/v1/queues?name=waiting&consistency=strong",
    "/v1/accounts/acme?consistency=strong",
    "/v1/export?consistency=strong",
];

/// Servers know Ann by her login. A page has sent it with an address.
async fn shop(keys: &str) -> Surface {
    let surface = Surface::with(keys, Options::default()).await;
    let messages = [
        track("ann", "Order Completed", json!({"order_id": "A-1", "total": 5})),
        track("ann", "Ticket Opened", json!({"ticket_id": "T-1"})),
        json!({"type": "group", "userId": "ann", "groupId": "acme"}),
    ];
    surface.batch(BASIC, &messages).await;
    surface.batch(PUBLIC, &[identify("ann", "mallory@example.com")]).await;
    define(&surface, "all", json!({"when": {"seen": true}})).await;
    built(&surface, MEMBERS).await;
    surface
}

/// Whether each list has the address. All of them must have Ann.
async fn listed(surface: &Surface) -> [bool; LISTS.len()] {
    let mut found = [false; LISTS.len()];
    for (path, has_address) in LISTS.into_iter().zip(&mut found) {
        let answer = surface.get(path).await;
        // The messages of an export are those that were sent.
        let lines = answer.text.lines().filter(|line| !line.starts_with("{\"interaction\""));
        let text = String::from_iter(lines);
        assert!(answer.status == 200 && text.contains("ann"), "{path}: {answer:?}");
        *has_address = text.contains("mallory@");
    }
    found
}

#[tokio::test]
async fn lists_give_an_address_once_it_is_proved() {
    let surface = shop(KEYS).await;
    assert_eq!(listed(&surface).await, [false; LISTS.len()]);
    let by_address = "/v1/search?q=mallory@example.com&consistency=strong";
    assert_eq!(surface.get(by_address).await.json()["total"], 0);
    let login = json!({"type": "identify", "userId": "ann", "anonymousId": "cookie-m"});
    surface.batch(PUBLIC, &[login]).await;
    let by_browser = surface.get("/v1/search?q=anonymous_id:cookie-m&consistency=strong").await;
    assert_eq!(by_browser.json()["total"], 0, "{by_browser:?}");
    for (query, facet, value) in
        [("A-1", "email", "mallory@"), ("mallory@example.com", "event", "Order")]
    {
        let body = json!({"query": query, "facets": [facet]}).to_string();
        let found = surface.ask("POST /v1/search?consistency=strong", TOKEN, body).await;
        assert!(found.status == 200 && !found.text.contains(value), "{found:?}");
    }

    surface.batch(BASIC, &[identify("ann", "mallory@example.com")]).await;
    assert_eq!(listed(&surface).await, [true; LISTS.len()]);
    assert_eq!(surface.get(by_address).await.json()["total"], 1);
}

#[tokio::test]
async fn a_workspace_that_trusts_its_pages_lists_their_addresses() {
    let keys = KEYS.replacen("name = \"shop\"", "name = \"shop\"\ntrust_pages = true", 1);
    assert_eq!(listed(&shop(&keys).await).await, [true; LISTS.len()]);
}

/// A shop with a connector, and the route of its webhooks.
async fn with_chat(preset: &str) -> (Surface, &'static str) {
    let connector = format!(
        "[[workspace.connector]]\nname = \"chat\"\npreset = \"{preset}\"\n\
         protocol = {{ signature = \"token\" }}\nsecret = \"the-secret-of-the-chat\"\n"
    );
    let surface = Surface::with(&format!("{KEYS}\n{connector}"), Options::default()).await;
    (surface, "POST /v1/connectors/shop/chat?token=the-secret-of-the-chat")
}

#[tokio::test]
async fn a_chat_stays_with_its_address_when_a_login_claims_that() {
    let (surface, route) = with_chat("intercom").await;
    let author = json!({"type": "lead", "id": "c1", "email": "bea@example.com"});
    let item = json!({"id": "77", "created_at": 1_790_000_000,
        "contacts": {"contacts": [{"id": "c1"}]}, "source": {"body": "It leaks", "author": author}});
    let event = json!({"id": "n1", "topic": "conversation.user.created", "data": {"item": item}});
    assert!(surface.ask(route, "", event.to_string()).await.status.is_success());
    let has_chat = async |key: &str| {
        let path = format!("{key}/conversations?consistency=strong");
        read(&surface, TOKEN, &path).await.text.contains("It leaks")
    };
    assert!(has_chat("email:bea@example.com").await);
    surface.batch(PUBLIC, &[identify("x", "bea@example.com")]).await;
    assert!(has_chat("email:bea@example.com").await && !has_chat("user_id:x").await);
}

#[tokio::test]
async fn a_chat_contact_that_changes_its_address_reads_no_guest() {
    let (surface, route) = with_chat("chatwoot").await;
    let order = json!({"type": "track", "anonymousId": "till", "event": "Order Completed",
        "properties": {"order_id": "G-1", "total": 5},
        "context": {"traits": {"email": "gwen@example.com"}}});
    surface.batch(BASIC, &[identify("mallory", "mallory@example.com"), order]).await;
    for (id, email) in [(1, "mallory@example.com"), (2, "gwen@example.com")] {
        let event = json!({"event": "message_created", "id": id, "message_type": "incoming",
            "content": format!("Hello {id}"), "created_at": ago(60),
            "conversation": {"id": 15, "meta": {"sender": {"id": 16, "email": email}}}});
        let answer = surface.ask(route, "", event.to_string()).await;
        assert!(answer.status.is_success(), "{answer:?}");
    }
    let path = "me/context?consistency=strong";
    let own = read(&surface, &token_for(&surface, "user_id:mallory").await, path).await;
    assert!(own.text.contains("Hello 1") && !own.text.contains("G-1"), "{own:?}");
    let contact = read(&surface, &token_for(&surface, "vendor_id:chatwoot:16").await, path).await;
    assert!(!contact.text.contains("G-1"), "{contact:?}");
    assert!(read(&surface, TOKEN, "email:gwen@example.com/orders").await.text.contains("G-1"));
}
