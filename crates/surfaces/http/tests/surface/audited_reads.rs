//! The reads that the audit log has by default, and whose data they showed.

use std::time::Duration;

use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::customer_tokens::{call, identify, read, token_for};
use crate::{BASIC, Surface, TOKEN};

const MOTHER: &str = "user_id:mother";
const DAUGHTER: &str = "email:sunny04@example.com";
const PHONE: &str = "+14155550101";

impl Surface {
    /// The records that pass the filters, without those of the log itself.
    async fn audit(&self, filters: &str) -> Vec<Value> {
        let answer = self.get(&format!("/v1/audit?{filters}")).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        let lines = answer.text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        lines.filter(|line| line["action"] != "read_audit").collect()
    }

    /// The reasons of a customer's records, in the order of the alphabet.
    async fn reasons_of(&self, customer: &str) -> Vec<String> {
        let lines = self.audit(&format!("customer={}", customer.replace('+', "%2B"))).await;
        let mut reasons = Vec::from_iter(
            lines.iter().filter_map(|line| Some(line["reason"].as_str()?.to_owned())),
        );
        reasons.sort();
        reasons
    }

    /// Reads with a header, and returns the text.
    async fn read_with(&self, token: &str, path: &str, (name, value): (&str, &str)) -> String {
        let request = Request::get(path).header("authorization", token).header(name, value);
        let answer = self.send(request.body(Body::empty()).unwrap()).await;
        assert_eq!(answer.status, 200, "{path}: {answer:?}");
        // A message after this read is received in a later millisecond.
        tokio::time::sleep(Duration::from_millis(2)).await;
        answer.text
    }

    async fn read_for(&self, reason: &str, token: &str, path: &str) -> String {
        self.read_with(token, path, ("acquaint-reason", reason)).await
    }

    async fn id_of(&self, key: &str) -> Value {
        let answer = self.get(&format!("/v1/profiles/{key}?consistency=strong")).await;
        assert_eq!(answer.status, 200, "{key}: {answer:?}");
        answer.json()["id"].take()
    }

    /// States a fact, and returns the request that undoes it.
    async fn state_fact(&self, mut fact: Value) -> String {
        (fact["author"], fact["reason"]) = ("desk".into(), "a test".into());
        let stated = self.ask("POST /v1/facts", TOKEN, fact.to_string()).await;
        assert_eq!(stated.status, 201, "{stated:?}");
        format!("DELETE /v1/facts/{}", stated.json()["id"].as_str().unwrap())
    }

    /// Defines the segment `buyers`, and waits for this number of members.
    async fn define_buyers(&self, members: u64) {
        let segment = json!({"when": {"did": "Order Completed"}}).to_string();
        let put = self.ask("PUT /v1/segments/buyers", TOKEN, segment).await;
        assert!(put.status.is_success(), "{put:?}");
        while self.get("/v1/segments/buyers").await.json()["total"] != members {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

fn order(id: &str, traits: &Value) -> Value {
    json!({"type": "track", "event": "Order Completed", "anonymousId": format!("checkout-{id}"),
        "context": {"traits": traits}, "properties": {"order_id": id, "total": 5}})
}

/// A mother with an order and a phone, whom the desk has read once.
async fn with_mother() -> Surface {
    let surface = Surface::open().await;
    let traits = json!({"name": "Mary Miller", "email": "mary@example.com", "phone": PHONE});
    let mut own = order("M-1", &traits);
    own["userId"] = "mother".into();
    let known = json!({"type": "identify", "userId": "mother", "traits": traits});
    surface.batch(BASIC, &[known, own]).await;
    surface.read_for("before", TOKEN, &format!("/v1/profiles/{MOTHER}")).await;
    surface.read_for("before, by phone", TOKEN, "/v1/profiles/phone:%2B14155550101").await;
    surface
}

#[tokio::test]
async fn after_a_split_the_daughter_has_the_reads_from_the_time_when_they_were_one() {
    for cause in ["never_link", "block", "undo"] {
        let surface = with_mother().await;
        let mut traits = json!({"name": "Mary Miller", "email": "sunny04@example.com"});
        if cause != "undo" {
            // She never has a profile of her own.
            traits["phone"] = PHONE.into();
        }
        surface.batch(BASIC, &[order("D-1", &traits)]).await;
        let mut undo = None;
        if cause == "undo" {
            undo = Some(
                surface.state_fact(json!({"kind": "must_link", "a": MOTHER, "b": DAUGHTER})).await,
            );
        }
        let merged = surface.id_of(MOTHER).await;
        assert_eq!(surface.id_of(DAUGHTER).await, merged, "{cause}");

        let chat = token_for(&surface, MOTHER).await;
        assert!(surface.read_for("chat", &chat, "/v1/profiles/me/orders").await.contains("D-1"));
        // The lookup above has put this answer into the cache.
        surface.read_for("cached", TOKEN, &format!("/v1/profiles/{MOTHER}")).await;
        surface.read_for("export", TOKEN, &format!("/v1/profiles/{MOTHER}/export")).await;
        let preview = json!({"keys": [MOTHER]}).to_string();
        assert_eq!(surface.ask("POST /v1/erasures/preview", TOKEN, preview).await.status, 200);
        surface.define_buyers(1).await;
        surface.read_for("list", TOKEN, "/v1/segments/buyers/members").await;

        match (cause, undo) {
            (_, Some(undo)) => assert_eq!(surface.ask(&undo, TOKEN, "").await.status, 204),
            ("block", _) => drop(
                surface.state_fact(json!({"kind": cause, "key": format!("phone:{PHONE}")})).await,
            ),
            _ => drop(surface.state_fact(json!({"kind": cause, "a": MOTHER, "b": DAUGHTER})).await),
        }
        assert_ne!(surface.id_of(MOTHER).await, surface.id_of(DAUGHTER).await, "{cause}");
        surface.read_for("after", TOKEN, &format!("/v1/profiles/{MOTHER}")).await;

        assert_eq!(
            surface.reasons_of(DAUGHTER).await,
            ["cached", "chat", "export", "list"],
            "{cause}"
        );
        let of_mother = ["after", "before", "before, by phone", "cached", "chat", "export", "list"];
        assert_eq!(surface.reasons_of(MOTHER).await, of_mother, "{cause}");
        let previews = surface.audit(&format!("customer={DAUGHTER}&action=preview_erasure")).await;
        assert_eq!(previews.len(), 1, "{cause}");
        let lists = surface.audit(&format!("customer={DAUGHTER}&action=read_members")).await;
        assert_eq!(
            (&lists[0]["shownAs"], &lists[0]["object"]),
            (&json!([merged]), &json!("buyers"))
        );
        let all = json!(surface.audit("").await).to_string();
        assert!(!["example", "Miller", "5550101"].iter().any(|data| all.contains(data)), "{all}");
    }
}

#[tokio::test]
async fn an_address_in_the_message_of_another_person_is_her_data() {
    let surface = with_mother().await;
    surface.batch(BASIC, &[identify("mother", "sunny04@example.com")]).await;
    assert_eq!(surface.id_of(DAUGHTER).await, surface.id_of(MOTHER).await);
    surface.read_for("together", TOKEN, &format!("/v1/profiles/{MOTHER}")).await;
    surface.state_fact(json!({"kind": "never_link", "a": MOTHER, "b": DAUGHTER})).await;
    assert_ne!(surface.id_of(DAUGHTER).await, surface.id_of(MOTHER).await);
    assert_eq!(surface.reasons_of(DAUGHTER).await, ["together"]);
}

#[tokio::test]
async fn under_a_common_address_only_the_reads_after_her_message_are_hers() {
    let surface = Surface::open().await;
    let at_desk = |id, phone| order(id, &json!({"email": "lobby@hotel.example", "phone": phone}));
    let (first, second) = ("phone:%2B14155550101", "phone:%2B14155550102");
    surface.batch(BASIC, &[at_desk("A-1", "+14155550101")]).await;
    surface.read_for("before", TOKEN, &format!("/v1/profiles/{first}")).await;
    surface.batch(BASIC, &[at_desk("B-1", "+14155550102")]).await;
    assert_eq!(surface.id_of(first).await, surface.id_of(second).await);
    surface.read_for("together", TOKEN, &format!("/v1/profiles/{first}")).await;

    surface.state_fact(json!({"kind": "block", "key": "email:lobby@hotel.example"})).await;
    assert_ne!(surface.id_of(first).await, surface.id_of(second).await);
    surface.read_for("after", TOKEN, &format!("/v1/profiles/{first}")).await;
    assert_eq!(surface.reasons_of(second).await, ["together"]);
    assert_eq!(surface.reasons_of(first).await, ["after", "before", "together"]);
}

#[tokio::test]
async fn each_read_of_a_person_or_an_agent_has_its_surface() {
    let surface = Surface::open().await;
    surface.batch(BASIC, &[identify("ada", "ada@example.com")]).await;
    let id = surface.id_of("user_id:ada").await;
    let mut known = 0;
    let mut check = async |expected: Option<&str>| {
        let lines = surface.audit("customer=user_id:ada").await;
        let new = &lines[known..];
        assert_eq!(new.is_empty(), expected.is_none(), "{expected:?}: {new:?}");
        for line in new {
            assert_eq!(line["surface"].as_str(), expected, "{line}");
            assert!(line["customers"].as_array().unwrap().contains(&id), "{line}");
        }
        known = lines.len();
        tokio::time::sleep(Duration::from_millis(2)).await;
    };
    for path in ["user_id:ada", "user_id:ada/timeline", "user_id:ada/orders"] {
        assert_eq!(read(&surface, TOKEN, path).await.status, 200);
    }
    check(None).await;
    surface.read_for("ticket 7", TOKEN, "/v1/profiles/user_id:ada").await;
    check(Some("api")).await;
    read(&surface, TOKEN, "user_id:ada/context").await;
    check(Some("context")).await;
    call(&surface, TOKEN, "customer_context", json!({"customer": "user_id:ada"})).await;
    check(Some("mcp")).await;
    surface.read_with(TOKEN, "/v1/profiles/user_id:ada", ("acquaint-surface", "mcp")).await;
    check(Some("mcp")).await;
    read(&surface, &token_for(&surface, "user_id:ada").await, "me").await;
    check(Some("customer_token")).await;
    let login = ("cookie", "acquaint_console=token=token-that-reads");
    surface.read_with(TOKEN, "/console/customers/user_id:ada", login).await;
    check(Some("console")).await;
    // The state of the cluster shows no customer.
    let recorded = surface.audit("").await.len();
    let login = ("cookie", "acquaint_console=token=token-of-all-scopes");
    surface.read_with(TOKEN, "/console/cluster", login).await;
    assert_eq!(surface.audit("").await.len(), recorded);

    let request = Request::get("/v1/profiles/user_id:ada").header("authorization", TOKEN);
    let hidden = request.header("acquaint-surface", "api").body(Body::empty()).unwrap();
    assert_eq!(surface.send(hidden).await.failure(), (400, "invalid_request".to_owned()));
}

#[tokio::test]
async fn a_long_list_names_all_its_customers() {
    let surface = Surface::open().await;
    let buyers = (0..1_000).map(|number| {
        let mut order = order(&format!("O-{number}"), &json!({}));
        order["userId"] = format!("u{number}").into();
        order
    });
    let guests = (0..1_000).map(|number| {
        json!({"type": "identify", "userId": format!("u{number}"), "anonymousId": format!("a{number}")})
    });
    let visits =
        (0..1_000).map(|number| json!({"type": "page", "anonymousId": format!("a{number}")}));
    for messages in Vec::from_iter(buyers.chain(guests).chain(visits)).chunks(500) {
        surface.batch(BASIC, messages).await;
    }
    surface.define_buyers(1_000).await;
    let page = surface.get("/v1/segments/buyers/members?limit=1000").await.json();
    let members = page["members"].as_array().unwrap();
    let mut shown = Vec::from_iter(members.iter().map(|one| one["id"].as_str().unwrap()));

    let lines = surface.audit("action=read_members").await;
    assert!(lines.len() > 1 && lines.iter().all(|line| line["incomplete"].is_null()));
    let named = lines.iter().flat_map(|line| line["customers"].as_array().unwrap());
    let mut named = Vec::from_iter(named.map(|id| id.as_str().unwrap()));
    shown.sort_unstable();
    named.sort_unstable();
    assert_eq!((named.len(), named), (1_000, shown));
    assert_eq!(surface.audit("customer=user_id:u999&action=read_members").await.len(), 1);
}

#[tokio::test]
async fn a_token_that_repeats_its_read_has_few_records_that_count_all() {
    let surface = with_mother().await;
    let chat = token_for(&surface, MOTHER).await;
    for _ in 0..200 {
        assert_eq!(read(&surface, &chat, "me/timeline").await.status, 200);
    }
    let lines = surface.audit("action=read_timeline").await;
    let counts = lines.iter().map(|line| line["repeats"]["count"].as_u64().unwrap_or(1));
    assert_eq!((lines.len(), counts.sum::<u64>()), (11, 200));
}
