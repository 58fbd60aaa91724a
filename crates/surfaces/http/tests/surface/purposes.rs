//! Purposes, consents and masks, on every route that shows customers.
//!
//! Every field of a test customer has a value that occurs nowhere else. No response may contain a
//! value that the purpose of its request does not include.

use acquaint_http::Options;
use serde_json::{Value, json};

use crate::{Surface, TOKEN};

const POLICY: &str = r#"
[purpose.support]
fields = ["identifiers", "traits", "preferences", "consents", "seen", "channels", "events", "kinds",
          "groups", "orders", "surveys", "sentiment", "activeDays", "interactions"]

[purpose.delivery]
fields = ["identifiers.user_id", "traits.plan", "interactions"]
events = ["Order *", "identify"]

[purpose.marketing]
consent = "ads"
fields = ["traits.plan", "preferences", "consents", "orders", "interactions"]

[purpose.research]
consent = "ads"
fields = ["identifiers", "traits", "consents"]

[purpose.nothing]
fields = []
"#;

const TOKENS: &str = r#"
[[workspace.write_key]]
key = "server-write-key"
name = "backend"
trust = "server"
[[workspace.token]]
name = "everything"
token = "token-of-all-scopes"
scopes = ["ingest", "profiles:read", "facts:read", "facts:write", "export", "restore", "admin"]
[[workspace.token]]
name = "marketing"
token = "token-of-marketing"
scopes = ["profiles:read"]
purposes = ["marketing"]
[[workspace.token]]
name = "two"
token = "token-of-two-purposes"
scopes = ["profiles:read", "export"]
purposes = ["marketing", "support"]
[[workspace.token]]
name = "masked"
token = "token-with-masks"
scopes = ["profiles:masked", "facts:read", "export"]
"#;

const MARKETING: &str = "Bearer token-of-marketing";
const TWO: &str = "Bearer token-of-two-purposes";
const MASKED: &str = "Bearer token-with-masks";

const PURPOSES: [&str; 5] = ["support", "delivery", "marketing", "research", "nothing"];

/// A customer with a value of its own in every field.
struct Customer {
    name: &'static str,
    number: usize,
    /// The statement about the consent `ads`.
    ads: Option<bool>,
}

const CUSTOMERS: [Customer; 3] = [
    Customer { name: "granted", number: 1, ads: Some(true) },
    Customer { name: "refused", number: 2, ads: Some(false) },
    Customer { name: "silent", number: 3, ads: None },
];

impl Customer {
    fn messages(&self) -> Vec<Value> {
        let Self { name, number, ads } = self;
        let user = format!("user-{name}");
        let message = |kind: &str, more: Value| {
            let mut message = json!({"type": kind, "userId": user, "timestamp": "2026-01-02T03:04:05Z",
                "context": {"page": {"url": format!("https://shop.example/context-{name}")}}});
            let members = message.as_object_mut().unwrap();
            members.extend(more.as_object().unwrap().clone());
            message
        };
        let track = |event: &str, properties: Value| {
            message("track", json!({"event": event, "properties": properties}))
        };
        let mut messages = vec![
            // All of them have used one browser, so that there are links to refuse.
            message(
                "identify",
                json!({"anonymousId": "browser-of-all", "traits": {
                "email": format!("mail-{name}@secret.example"), "phone": format!("+1202555010{number}"),
                "firstName": format!("First{name}"), "plan": format!("plan-{name}"),
                "city": format!("city-{name}"), "preferences": {"size": format!("size-{name}")}}}),
            ),
            message("group", json!({"groupId": format!("group-{name}"), "traits": {"seats": 2}})),
            track(
                "Order Completed",
                json!({"order_id": format!("o-{number}"),
                "revenue": format!("7{number}1.17"), "currency": "EUR"}),
            ),
            track(
                &format!("Ticket-{name}"),
                json!({
                "note": format!("write to mail-{name}@secret.example or {user}")}),
            ),
        ];
        let consent =
            |granted| track("Consent Updated", json!({"purpose": "ads", "granted": granted}));
        messages.extend(ads.map(consent));
        messages
    }

    /// The values, each with its field.
    fn values(&self) -> [(&'static str, String); 11] {
        let Self { name, number, .. } = self;
        [
            ("identifiers.user_id", format!("user-{name}")),
            ("identifiers", format!("mail-{name}")),
            ("identifiers", format!("202555010{number}")),
            ("traits.plan", format!("plan-{name}")),
            ("traits", format!("city-{name}")),
            ("traits", format!("First{name}")),
            ("preferences", format!("size-{name}")),
            ("groups", format!("group-{name}")),
            ("orders", format!("7{number}1.17")),
            ("events", format!("Ticket-{name}")),
            ("context", format!("context-{name}")),
        ]
    }

    /// Whether a purpose includes a field of this customer.
    fn shows(&self, purpose: &str, field: &str) -> bool {
        let has_consent = self.ads == Some(true);
        match purpose {
            "support" => true,
            "delivery" => ["identifiers.user_id", "traits.plan"].contains(&field),
            "marketing" => {
                has_consent && ["traits.plan", "preferences", "orders", "events"].contains(&field)
            }
            "research" => {
                has_consent && (field.starts_with("identifiers") || field.starts_with("traits"))
            }
            _ => false,
        }
    }
}

async fn with_customers() -> Surface {
    let directory = tempfile::tempdir().unwrap();
    let policy = directory.path().join("privacy.toml");
    std::fs::write(&policy, POLICY).unwrap();
    let config = format!("[[workspace]]\nname = \"shop\"\nprivacy = {policy:?}\n{TOKENS}");
    let surface = Surface::with(&config, Options::default()).await;
    let messages: Vec<Value> = CUSTOMERS.iter().flat_map(Customer::messages).collect();
    let sent = surface.track("/v1/batch", &json!({"batch": messages})).await;
    assert!(!sent.text.contains("rejected"), "{sent:?}");
    let fact = json!({"kind": "never_link", "a": "user_id:user-granted", "b": "user_id:user-refused",
        "author": "ops", "reason": "a call with mail-granted@secret.example"});
    let stated = surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await;
    assert_eq!(stated.status, 201, "{stated:?}");
    surface
}

/// The profile ids of the customers. A request with them contains no value.
async fn ids(surface: &Surface) -> Vec<String> {
    let mut ids = Vec::new();
    for customer in &CUSTOMERS {
        let path = format!("/v1/profiles/user_id:user-{}?fields=", customer.name);
        ids.push(surface.get(&path).await.json()["id"].as_str().unwrap().to_owned());
    }
    ids
}

/// Requests to every route that shows customers, with their bodies.
fn requests(ids: &[String]) -> Vec<(String, String)> {
    let mut requests = Vec::new();
    for id in ids {
        let of_customer = [
            "?",
            "?verbose&interactions=20",
            "/timeline?limit=20",
            "/timeline?limit=1",
            "/timeline?event=Order%20Completed",
            "/identifiers?",
            "/graph?",
            "/graph?format=svg",
        ];
        let of_customer = of_customer.map(|rest| format!("GET /v1/profiles/{id}{rest}"));
        requests.extend(of_customer.map(|line| (line, String::new())));
        for other in ids {
            requests.push((format!("GET /v1/explain?a={id}&b={other}"), String::new()));
        }
    }
    let lookup = json!({"keys": ids, "interactions": 20, "verbose": true}).to_string();
    requests.push(("POST /v1/profiles/lookup?".to_owned(), lookup));
    for path in [
        "export",
        "facts",
        "sources",
        "changes",
        "identity/doctor",
        "identity/evidence",
        "duplicates",
        "identity/candidates",
        "identity/hubs",
        "identity/merges",
        // An identifier that several customers share.
        "profiles/anonymous_id:browser-of-all",
        "profiles/user_id:unknown",
    ] {
        requests.push((format!("GET /v1/{path}?"), String::new()));
    }
    requests
}

#[tokio::test]
async fn no_response_contains_what_its_purpose_does_not_include() {
    let surface = with_customers().await;
    let ids = ids(&surface).await;
    for purpose in PURPOSES {
        for (line, body) in requests(&ids) {
            let line = format!("{line}&purpose={purpose}").replace("?&", "?");
            // The second answer can come from a cache.
            for _ in 0..2 {
                let answer = surface.ask(&line, TOKEN, body.clone()).await;
                assert!(answer.status.as_u16() < 500, "{line}: {answer:?}");
                for customer in &CUSTOMERS {
                    for (field, value) in customer.values() {
                        let is_visible = customer.shows(purpose, field);
                        assert!(
                            is_visible || !answer.text.contains(&value),
                            "{line}: {value}: {answer:?}"
                        );
                    }
                }
            }
        }
    }
}

#[tokio::test]
async fn a_profile_contains_what_its_purpose_includes() {
    let surface = with_customers().await;
    for (customer, id) in CUSTOMERS.iter().zip(ids(&surface).await) {
        for purpose in PURPOSES {
            let path = format!("/v1/profiles/{id}?interactions=20&purpose={purpose}");
            let answer = surface.get(&path).await;
            for (field, value) in customer.values() {
                let is_visible = customer.shows(purpose, field);
                assert_eq!(answer.text.contains(&value), is_visible, "{path}: {value}: {answer:?}");
            }
            assert_eq!(answer.json()["withheld"].is_null(), purpose == "support", "{answer:?}");
        }
    }
}

#[tokio::test]
async fn withheld_fields_are_listed_with_their_reason() {
    let surface = with_customers().await;
    let profile = "profiles/user_id:user";
    for (path, expected) in [
        (format!("{profile}-granted?purpose=support"), ""),
        (
            format!("{profile}-granted?purpose=marketing&fields=traits,orders,seen"),
            "traits purpose, seen purpose",
        ),
        (
            format!("{profile}-refused?purpose=marketing&fields=traits,consents,seen"),
            "traits consent, seen purpose",
        ),
        (format!("{profile}-silent?purpose=marketing&fields=orders"), "orders consent"),
        (format!("{profile}-silent?purpose=nothing&fields="), ""),
        (format!("{profile}-silent/identifiers?purpose=marketing"), "identifiers purpose"),
        (format!("{profile}-silent/graph?purpose=research"), "identifiers consent, traits consent"),
        (format!("{profile}-granted/graph?purpose=research"), "refusals consent"),
        (format!("{profile}-silent/timeline?purpose=marketing"), "interactions consent"),
        (format!("{profile}-silent/timeline?purpose=research"), "interactions purpose"),
        (
            format!("{profile}-silent/timeline?purpose=delivery"),
            "identifiers purpose, traits purpose, preferences purpose, consents purpose, groups purpose, \
             orders purpose, surveys purpose, sentiment purpose, interactions purpose, context purpose",
        ),
        (
            "explain?a=user_id:user-silent&b=user_id:user-granted&purpose=nothing".to_owned(),
            "identifiers purpose, traits purpose",
        ),
    ] {
        let answer = surface.get(&format!("/v1/{path}")).await.json();
        let withheld = answer["withheld"].as_array().cloned().unwrap_or_default();
        let one = |one: &Value| {
            format!("{} {}", one["field"].as_str().unwrap(), one["reason"].as_str().unwrap())
        };
        let withheld: Vec<String> = withheld.iter().map(one).collect();
        assert_eq!(withheld.join(", "), expected, "{path}: {answer}");
    }
    let refused = surface.get(&format!("/v1/{profile}-refused?purpose=marketing")).await.json();
    assert_eq!(refused["consents"][0]["granted"], false, "{refused}");
    assert!(refused["traits"].is_null(), "{refused}");
}

#[tokio::test]
async fn a_token_reads_for_its_purposes_only() {
    let surface = with_customers().await;
    let profile = "GET /v1/profiles/user_id:user-granted";
    let lookup = "POST /v1/profiles/lookup";
    let keys =
        |purpose: &str| json!({"keys": ["user_id:user-granted"], "purpose": purpose}).to_string();
    let implied = surface.ask(profile, MARKETING, "").await;
    let named = surface.ask(&format!("{profile}?purpose=marketing"), TWO, "").await;
    assert_eq!(implied.text, named.text);
    assert!(!implied.text.contains("mail-granted"), "{implied:?}");
    for (line, token, body, status, message) in [
        (format!("{profile}?purpose=support"), MARKETING, String::new(), 403, "it has marketing"),
        (
            format!("{profile}?purpose=delivery"),
            TWO,
            String::new(),
            403,
            "it has marketing, support",
        ),
        (profile.to_owned(), TWO, String::new(), 400, "one of marketing, support"),
        ("GET /v1/export".to_owned(), TWO, String::new(), 400, "one of marketing, support"),
        (
            format!("{profile}?purpose=sales"),
            TOKEN,
            String::new(),
            400,
            "expected delivery, marketing",
        ),
        (format!("{profile}?purpose="), TOKEN, String::new(), 400, "unknown purpose ``"),
        (lookup.to_owned(), MARKETING, keys("support"), 403, "it has marketing"),
        (lookup.to_owned(), TOKEN, keys("sales"), 400, "unknown purpose `sales`"),
        (lookup.to_owned(), TWO, keys("support"), 200, "mail-granted"),
    ] {
        let answer = surface.ask(&line, token, body).await;
        assert_eq!(answer.status, status, "{line}: {answer:?}");
        assert!(answer.text.contains(message), "{line}: {answer:?}");
    }
    // A workspace without a policy knows no purpose.
    let open = Surface::open().await;
    let answer = open.get("/v1/profiles/user_id:u-1?purpose=support").await;
    assert!(answer.text.contains("has no privacy policy"), "{answer:?}");
}

#[tokio::test]
async fn a_masked_token_sees_no_identifier_on_any_route() {
    let surface = with_customers().await;
    let ids = ids(&surface).await;
    for (line, body) in requests(&ids) {
        let answer = surface.ask(&line, MASKED, body).await;
        assert!(answer.status.as_u16() < 500, "{line}: {answer:?}");
        for customer in &CUSTOMERS {
            let identifiers =
                customer.values().into_iter().filter(|(field, _)| field.starts_with("identifiers"));
            for (_, value) in identifiers {
                assert!(!answer.text.contains(&value), "{line}: {value}: {answer:?}");
            }
        }
        // The caller knows the identifier in its own request.
        let is_known = line.contains("browser-of-all");
        assert!(is_known || !answer.text.contains("browser-of-all"), "{line}: {answer:?}");
    }
    let profile =
        surface.ask("GET /v1/profiles/user_id:user-granted?interactions=20", MASKED, "").await;
    for shown in ["m***@secret.example", "+1 *** 0101", "u******", "plan-granted", "Firstgranted"] {
        assert!(profile.text.contains(shown), "{shown}: {profile:?}");
    }
    let explained = format!("GET /v1/explain?a={}&b={}", ids[0], ids[1]);
    let explained = surface.ask(&explained, MASKED, "").await;
    assert_eq!(explained.json()["verdict"], "refused", "{explained:?}");
    // Different identifiers with one mask are numbered, so they can be told apart.
    let refusals = explained.json()["refusals"].as_array().unwrap().clone();
    assert!(refusals.iter().all(|refusal| refusal["a"] != refusal["b"]), "{explained:?}");
}

#[tokio::test]
async fn the_cache_keeps_the_answers_of_purposes_apart() {
    let surface = with_customers().await;
    let profile = "GET /v1/profiles/user_id:user-granted";
    let mut first: Vec<String> = Vec::new();
    for _ in 0..3 {
        let mut answers = vec![surface.ask(profile, MASKED, "").await.text];
        for purpose in PURPOSES {
            answers
                .push(surface.ask(&format!("{profile}?purpose={purpose}"), TOKEN, "").await.text);
        }
        answers.push(surface.ask(profile, TOKEN, "").await.text);
        if first.is_empty() {
            first.clone_from(&answers);
        }
        assert_eq!(first, answers);
    }
    first.sort();
    first.dedup();
    // The purpose `support` includes everything.
    assert_eq!(first.len(), PURPOSES.len() + 1, "{first:?}");
}

#[tokio::test]
async fn an_incomplete_export_cannot_be_imported() {
    let surface = with_customers().await;
    for (line, token) in [("GET /v1/export", MASKED), ("GET /v1/export?purpose=delivery", TOKEN)] {
        let export = surface.ask(line, token, "").await;
        let lines: Vec<Value> =
            export.text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let interactions: Vec<&Value> =
            lines.iter().filter(|line| line["interaction"].is_object()).collect();
        assert!(!interactions.is_empty(), "{export:?}");
        assert!(lines.iter().all(|line| line["fact"].is_null()), "{export:?}");
        let sent =
            surface.ask("POST /v1/batch", TOKEN, json!({"batch": interactions}).to_string()).await;
        let verdicts = sent.json()["verdicts"].as_array().unwrap().clone();
        assert!(verdicts.iter().all(|one| one["reason"] == "invalid_member"), "{sent:?}");
    }
}
