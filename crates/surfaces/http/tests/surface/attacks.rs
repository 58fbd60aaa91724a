//! Attacks with a public write key, which anyone can read in a web page. Two customers have thirty
//! days of evidence from servers, and the attacker knows their logins, mailboxes and phones.

use std::time::SystemTime;

use acquaint_profile::Timestamp;
use serde_json::{Value, json};

use super::Surface;

/// `browser-write-key:` in base64.
const PUBLIC: &str = "Basic YnJvd3Nlci13cml0ZS1rZXk6";

/// The identifiers of the customers, and the facts that servers stated.
const CUSTOMERS: [(&str, &str, &str); 2] =
    [("ada", "ada@mail.example", "+13125550101"), ("ben", "ben@mail.example", "+13125550102")];

fn days_ago(days: i64) -> String {
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis();
    Timestamp(i64::try_from(now).unwrap() - days * 86_400_000).to_string()
}

async fn customers(surface: &Surface) {
    let mut batch = Vec::new();
    for (login, email, phone) in CUSTOMERS {
        for day in 0..30 {
            batch.push(
                json!({"type": "identify", "userId": login, "timestamp": days_ago(30 - day),
                "messageId": format!("{login}-{day}"),
                "traits": {"email": email, "phone": phone, "firstName": login}}),
            );
        }
        batch.push(json!({"type": "track", "event": "Consent Updated", "userId": login,
            "messageId": format!("{login}-consent"), "timestamp": days_ago(20),
            "properties": {"purpose": "email", "granted": false}}));
    }
    let answer = surface.track("/v1/batch", &json!({ "batch": batch })).await;
    assert_eq!(answer.status, 200, "{answer:?}");
}

async fn attack(surface: &Surface, batch: Vec<Value>) {
    let body = json!({ "batch": batch }).to_string();
    let answer = surface.ask("POST /v1/batch", PUBLIC, body).await;
    assert_eq!(answer.status, 200, "{answer:?}");
}

/// All that servers said of the customers, as found by each of their identifiers.
async fn stated(surface: &Surface) -> Vec<Value> {
    let mut found = Vec::new();
    for (login, email, phone) in CUSTOMERS {
        for key in [format!("user_id:{login}"), format!("email:{email}"), format!("phone:{phone}")]
        {
            let path = format!("/v1/profiles/{}", key.replace('+', "%2B"));
            let answer = surface.get(&path).await;
            assert_eq!(answer.status, 200, "{key}: {answer:?}");
            let mut profile = answer.json();
            for consent in profile["consents"].as_array_mut().unwrap() {
                consent.as_object_mut().unwrap().remove("claimed");
            }
            for currency in profile["orders"].as_object_mut().unwrap().values_mut() {
                currency.as_object_mut().unwrap().remove("claimed");
            }
            let parts = ["id", "identifiers", "consents", "orders", "traits", "preferences"];
            found.push(
                parts.iter().map(|part| ((*part).to_owned(), profile[part].take())).collect(),
            );
        }
    }
    found
}

fn identify(user: &str, traits: Value) -> Value {
    json!({"type": "identify", "userId": user, "traits": traits})
}

/// Every attack that harmed a customer before public keys lost this power.
fn attacks() -> Vec<(&'static str, Vec<Value>)> {
    let (login, email, phone) = CUSTOMERS[0];
    let (other, other_email, _) = CUSTOMERS[1];
    let names = ["Al", "Bo", "Cy", "Di", "Ed", "Flo", "Gus", "Hal", "Ida", "Jo", "Kim", "Lou"];
    vec![
        ("one message takes a mailbox over", vec![identify("evil", json!({ "email": email }))]),
        (
            "three logins hide a mailbox",
            ["x1", "x2", "x3", "x4"].map(|user| identify(user, json!({ "email": email }))).into(),
        ),
        (
            "addresses and numbers tear a login apart",
            (0..12)
                .map(|number| {
                    let email = format!("evil{number}@mail.example");
                    let phone = format!("+1312555{:04}", 200 + number);
                    identify(login, json!({ "email": email, "phone": phone }))
                })
                .collect(),
        ),
        (
            "many names join two people",
            (0..40)
                .map(|number| {
                    let (user, mailbox) = [(login, other_email), (other, email)][number % 2];
                    let name = format!("{}{}", names[number % names.len()], number);
                    identify(user, json!({ "email": mailbox, "phone": phone, "firstName": name }))
                })
                .collect(),
        ),
        (
            "an alias joins two accounts",
            vec![json!({"type": "alias", "userId": login, "previousId": other})],
        ),
        (
            "a granted consent replaces a refused one",
            vec![json!({"type": "track", "event": "Consent Updated", "userId": login,
                "properties": {"purpose": "email", "granted": true}})],
        ),
        (
            "a trait replaces that of a server",
            vec![identify(login, json!({"firstName": "Mallory"}))],
        ),
    ]
}

#[tokio::test(flavor = "multi_thread")]
async fn a_public_key_harms_no_customer() {
    let surface = Surface::open().await;
    customers(&surface).await;
    let before = stated(&surface).await;
    assert_ne!(before[0]["id"], before[3]["id"]);
    for (name, messages) in attacks() {
        attack(&surface, messages).await;
        assert_eq!(stated(&surface).await, before, "{name}");
    }
    // The owner of the shop sees what was tried.
    let path = format!("/v1/explain?a=user_id:evil&b=email:{}", CUSTOMERS[0].1);
    let explained = surface.get(&path).await;
    assert!(explained.text.contains("public_source"), "{explained:?}");
}

/// The attacker guesses the id of a backend's order, and sends it first.
#[tokio::test(flavor = "multi_thread")]
async fn a_public_message_swallows_no_order() {
    let surface = Surface::open().await;
    customers(&surface).await;
    let order = |revenue: u32| {
        json!({"type": "track", "event": "Order Completed", "messageId": "order-1000",
            "userId": CUSTOMERS[0].0, "properties": {"revenue": revenue, "currency": "EUR"}})
    };
    attack(&surface, vec![order(1)]).await;
    let answer = surface.track("/v1/track", &order(50)).await;
    assert_eq!(answer.json()["verdicts"][0]["verdict"], "accepted", "{answer:?}");
    let profile = surface.get("/v1/profiles/user_id:ada").await.json();
    assert_eq!(profile["orders"]["EUR"]["orders"], 1, "{profile}");
    assert_eq!(profile["orders"]["EUR"]["revenue"], "50.00", "{profile}");
}
