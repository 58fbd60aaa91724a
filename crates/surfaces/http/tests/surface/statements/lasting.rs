//! Only a grant lifts a refusal.

use serde_json::{Value, json};

use super::{DAY, PUBLIC, ago, decision, with};
use crate::{BASIC, Surface, TOKEN};

pub(super) const PHONE: &str = "+12025550171";
const NUMBER: &str = "phone:+12025550171";
/// The digits of the number. Fewer of them also occur in ids and times.
const DIGITS: &str = "2025550171";
const ANN: &str = "user_id:ann";

/// A refusal by the number alone, as a connector reports it.
pub(super) fn stop(id: &str) -> Value {
    decision(
        false,
        json!({"anonymousId": "sms", "messageId": id, "context": {"traits": {"phone": PHONE}}}),
    )
}

impl Surface {
    /// Ann has granted, and her server has stated her number.
    async fn with_ann() -> Self {
        let surface = Self::open().await;
        surface.identify("ann", json!({"firstName": "Ann", "phone": PHONE})).await;
        surface.grant("ann").await;
        surface
    }

    pub(super) async fn grant(&self, user: &str) {
        let members = json!({"userId": user, "timestamp": ago(9 * DAY)});
        self.batch(BASIC, &[decision(true, members)]).await;
    }

    async fn sign_up(&self, user: &str) {
        self.identify(user, json!({"firstName": user, "phone": PHONE})).await;
    }

    pub(super) async fn fact(&self, statement: Value) {
        let fact = with(statement, json!({"author": "ops", "reason": "test"}));
        let answer = self.ask("POST /v1/facts", TOKEN, fact.to_string()).await;
        assert_eq!(answer.status, 201, "{answer:?}");
    }

    async fn preview(&self, statement: Value) -> Vec<Value> {
        let answer = self.ask("POST /v1/identity/preview", TOKEN, statement.to_string()).await;
        let changes = answer.json()["consents"].as_array().unwrap().clone();
        let brief = |one: Value| json!([one["key"], one["purpose"], one["before"], one["after"]]);
        changes.into_iter().map(brief).collect()
    }
}

/// The facts that take the number from Ann. The token is the source of the refusals.
fn facts() -> [Value; 4] {
    [
        json!({"kind": "revoke", "source": "everything"}),
        json!({"kind": "block", "key": NUMBER}),
        json!({"kind": "split", "key": NUMBER}),
        json!({"kind": "never_link", "a": ANN, "b": NUMBER}),
    ]
}

#[tokio::test]
async fn a_refusal_stays_through_the_sign_ups_of_others() {
    let surface = Surface::with_ann().await;
    let time = ago(DAY);
    surface.batch(TOKEN, &[with(stop("stop"), json!({"timestamp": time}))]).await;
    for other in ["Bob", "Carl", "Dora", "Emil", "Fina", "Gus"] {
        surface.sign_up(other).await;
        assert_eq!(surface.granted(ANN).await, false, "after {other}");
        assert_eq!(surface.granted(&format!("user_id:{other}")).await, false);
    }
    let copy = surface.profile(ANN).await["interactions"][0].take();
    assert_eq!(copy["time"].as_str().unwrap()[..22], time[..22], "{copy}");
    assert!(!copy.to_string().contains(DIGITS), "{copy}");
    surface.batch(BASIC, &[decision(true, json!({"userId": "ann"}))]).await;
    assert_eq!(surface.granted(ANN).await, true);
}

#[tokio::test]
async fn a_refusal_stays_through_facts_and_arrives_under_them() {
    for fact in facts() {
        let surface = Surface::with_ann().await;
        surface.batch(TOKEN, &[stop("before")]).await;
        let changes = surface.preview(fact.clone()).await;
        assert!(changes.iter().all(|change| change[0] != ANN), "{fact}: {changes:?}");
        surface.fact(fact.clone()).await;
        assert_eq!(surface.granted(ANN).await, false, "{fact}");

        surface.decide(ANN, true).await;
        tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        surface.batch(TOKEN, &[stop("after")]).await;
        assert_eq!(surface.granted(ANN).await, false, "under {fact}");
    }
}

#[tokio::test]
async fn a_customer_who_gets_a_refused_address_keeps_its_refusal() {
    for spelling in [PHONE, "(202) 555-0171"] {
        let surface = Surface::open().await;
        surface.batch(TOKEN, &[stop("stop")]).await;
        surface.grant("ann").await;
        surface.identify("ann", json!({"firstName": "Ann", "phone": spelling})).await;
        assert_eq!(surface.granted(ANN).await, false);
        surface.sign_up("Bob").await;
        surface.fact(facts()[0].clone()).await;
        assert_eq!(surface.granted(ANN).await, false, "{spelling}");
    }
}

#[tokio::test]
async fn a_customer_without_a_login_keeps_a_refusal() {
    let surface = Surface::open().await;
    let (email, granted) = ("home@example.com", ago(9 * DAY));
    let traits = json!({"traits": {"email": email, "phone": PHONE}});
    surface
        .batch(
            BASIC,
            &[decision(
                true,
                json!({"anonymousId": "form", "timestamp": granted, "context": traits}),
            )],
        )
        .await;
    surface
        .batch(
            TOKEN,
            &[decision(
                false,
                json!({"anonymousId": "mailer", "context": {"traits": {"email": email}}}),
            )],
        )
        .await;
    surface.fact(json!({"kind": "block", "key": format!("email:{email}")})).await;
    assert_eq!(surface.granted(NUMBER).await, false);
}

#[tokio::test]
async fn a_refusal_on_a_device_stays_when_its_source_is_revoked() {
    let surface = Surface::with_ann().await;
    surface.batch(BASIC, &[json!({"type": "page", "userId": "ann", "anonymousId": "tab"})]).await;
    surface.batch(TOKEN, &[decision(false, json!({"anonymousId": "tab"}))]).await;
    surface.fact(facts()[0].clone()).await;
    assert_eq!(surface.granted(ANN).await, false);
}

#[tokio::test]
async fn a_search_for_refusals_that_outlasts_its_request_continues_with_the_next() {
    let surface = Surface::open().await;
    let customers = Vec::from_iter(0..200);
    for some in customers.chunks(50) {
        let each = |message: &dyn Fn(String) -> Value| {
            Vec::from_iter(some.iter().map(|number| message(format!("c{number}"))))
        };
        // With these three strands for each customer, the search needs two pages.
        surface.batch(TOKEN, &each(&|id| decision(false, json!({"anonymousId": id})))).await;
        surface
            .batch(BASIC, &each(&|id| decision(true, json!({"userId": id, "timestamp": ago(DAY)}))))
            .await;
        surface
            .batch(TOKEN, &each(&|id| json!({"type": "page", "userId": id, "anonymousId": id})))
            .await;
    }
    let caller = surface.node.authenticate_token("token-of-all-scopes").unwrap();
    let search =
        || surface.node.keep_opt_outs_of_source(&caller, "everything", std::time::Duration::ZERO);
    let paused = search().await.unwrap_err().to_string();
    assert!(paused.contains("the source is not revoked yet"), "{paused}");
    search().await.unwrap();

    surface.fact(facts()[0].clone()).await;
    for number in customers {
        assert_eq!(surface.granted(&format!("user_id:c{number}")).await, false, "{number}");
    }
}

#[tokio::test]
async fn a_refusal_stays_through_the_undo_of_the_import_of_its_address() {
    let surface = Surface::open().await;
    surface.grant("ann").await;
    let row = json!({"batch": [{"type": "identify", "userId": "ann", "traits": {"phone": PHONE}}]});
    surface.ask("POST /v1/batch?import_run=5c1d0e7a92b4", TOKEN, row.to_string()).await;
    surface.batch(TOKEN, &[stop("stop")]).await;
    let undone = surface.ask("POST /v1/imports/5c1d0e7a92b4/undo", TOKEN, "{}").await;
    assert_eq!(undone.json()["messages"], 1, "{undone:?}");
    let profile = surface.profile(ANN).await;
    assert!(!profile.to_string().contains(DIGITS), "{profile}");
    assert_eq!(surface.granted(ANN).await, false);
}

#[tokio::test]
async fn a_repeated_refusal_keeps_its_first_time() {
    let surface = Surface::with_ann().await;
    surface.batch(TOKEN, &[stop("stop")]).await;
    surface.decide(ANN, true).await;
    let before = surface.profile(ANN).await;
    assert_eq!(surface.batch(TOKEN, &[stop("stop")]).await[0]["verdict"], "duplicate");
    assert_eq!(surface.profile(ANN).await, before);
    assert_eq!(surface.granted(ANN).await, true);
}

#[tokio::test]
async fn a_refusal_of_texts_reaches_the_number_of_a_contact() {
    let surface = Surface::with_ann().await;
    surface.sign_up("Bob").await;
    let context = json!({"traits": {"email": "bob@example.com", "phone": PHONE}});
    let refusals = ["sms_marketing", "email_marketing"].map(|purpose| {
        let properties = json!({"purpose": purpose, "granted": false});
        decision(
            false,
            json!({"anonymousId": "shop", "context": context, "properties": properties}),
        )
    });
    surface.batch(TOKEN, &refusals).await;
    let consents = surface.profile(ANN).await["consents"].take();
    let purposes = Vec::from_iter(consents.as_array().unwrap().iter().map(|one| &one["purpose"]));
    assert_eq!(purposes, ["ads", "sms_marketing"]);
}

#[tokio::test]
async fn a_former_owner_of_a_number_keeps_her_grant() {
    let surface = Surface::with_ann().await;
    let gives = |user: &str, phone: &str, days: i64| json!({"type": "identify", "userId": user, "traits": {"phone": phone}, "timestamp": ago(days * DAY)});
    let later = [gives("ann", "+12025550199", 8), gives("bob", PHONE, 5), gives("bob", PHONE, 3)];
    surface.batch(BASIC, &later).await;
    surface.batch(TOKEN, &[stop("stop")]).await;
    assert_eq!([surface.granted(ANN).await, surface.granted("user_id:bob").await], [true, false]);
}

#[tokio::test]
async fn a_refusal_outranks_the_grant_of_a_wrong_clock() {
    let own = decision(false, json!({"userId": "ann", "messageId": "own"}));
    let dated = |message: &Value| with(message.clone(), json!({"timestamp": ago(60)}));
    for refusal in [dated(&stop("stop")), stop("stop"), dated(&own), own] {
        let surface = Surface::with_ann().await;
        // An export keeps its times, as does the store of a node whose clock was 40 days ahead.
        let grant = json!({"messageId": "fast", "type": "track", "event": "Consent Updated",
            "channel": "server", "time": ago(-40 * DAY), "identifiers": [ANN], "source": "backend",
            "trust": "server", "properties": {"purpose": "ads", "granted": true}});
        surface.batch(TOKEN, &[json!({"interaction": grant})]).await;
        assert!(surface.profile(ANN).await["consents"][0]["time"].as_str().unwrap() > &*ago(-DAY));

        surface.batch(TOKEN, std::slice::from_ref(&refusal)).await;
        assert_eq!(surface.granted(ANN).await, false, "{refusal}");
        surface.decide(ANN, true).await;
        surface.batch(TOKEN, std::slice::from_ref(&refusal)).await;
        assert_eq!(surface.granted(ANN).await, true, "a replay of {refusal}");
    }
}

#[tokio::test]
async fn a_preview_names_each_consent_that_would_change() {
    let surface = Surface::with_ann().await;
    surface.batch(BASIC, &[decision(false, json!({"userId": "bob"}))]).await;
    let merge = json!({"kind": "must_link", "a": ANN, "b": "user_id:bob"});
    assert_eq!(surface.preview(merge.clone()).await, [json!([ANN, "ads", true, false])]);
    surface.fact(merge).await;
    let apart = json!({"kind": "never_link", "a": ANN, "b": "user_id:bob"});
    assert_eq!(surface.preview(apart).await, [json!([ANN, "ads", false, true])]);

    surface.batch(BASIC, &[decision(false, json!({"userId": "cy", "timestamp": ago(DAY)}))]).await;
    surface.decide("user_id:cy", true).await;
    let taken_back = json!({"kind": "revoke_statements", "source": "everything"});
    assert_eq!(surface.preview(taken_back).await, [json!(["user_id:cy", "ads", true, false])]);
}

#[tokio::test]
async fn a_public_key_cannot_backdate_a_statement() {
    let surface = Surface::open().await;
    let old =
        json!({"userId": "ann", "timestamp": ago(400 * DAY), "context": {"traits": {"vip": true}}});
    surface.batch(PUBLIC, &[decision(false, old)]).await;
    for (age, count) in [(300 * DAY, 0), (0, 1)] {
        let then = surface.get(&format!("/v1/profiles/{ANN}?as_of={}", ago(age))).await.json();
        let counts =
            [then["consents"].as_array().unwrap().len(), then["traits"].as_object().unwrap().len()];
        assert_eq!(counts, [count; 2], "{then}");
    }
}
