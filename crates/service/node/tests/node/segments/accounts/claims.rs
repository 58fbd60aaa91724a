//! What only a public key has said reaches no colleague, and no new condition.

use std::collections::BTreeSet;

use acquaint_api::Service;
use acquaint_api::experience::ExperienceSettings;
use acquaint_identity::Trust;
use serde_json::json;

use super::super::{AT, HOUR, Shop, event, identify, now, typed};
use super::{card, group};

#[tokio::test(flavor = "multi_thread")]
async fn a_colleague_sees_no_claimed_name_or_subject() {
    let (shop, ago) = (Shop::with_acme().await, |hours: i64| now() - hours * HOUR);
    shop.send(&[
        group("cleo", "acme", ago(9), json!({})),
        identify("cleo", json!({"firstName": "Cleo"})),
        event("cleo", "Ticket Escalated", ago(1), json!({"ticket_id": "T-2"})),
    ])
    .await;
    let step = json!({"ticket_id": "T-2", "subject": "Refund", "priority": "Refund"});
    let claims = [
        identify("cleo", json!({"name": "Refund Ann", "lastName": "Refund"})),
        event("cleo", "Ticket Opened", ago(3), step.clone()),
        event("cleo", "Ticket Solved", ago(2), step),
    ];
    shop.send_as("web", Trust::Public, &claims).await;
    let text = card(&shop.service, "annabel").await;
    assert!(text.contains("open ticket of colleague Cleo") && !text.contains("Refund"), "{text}");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_condition_reads_claims_only_if_it_says_so() {
    let shop = Shop::with_acme().await;
    shop.send_as("web", Trust::Public, &[group("eve", "acme", now(), json!({"plan": "x"}))]).await;
    let (leaf, eve) = (json!({"group": "id", "is": "acme"}), shop.id("eve").await);
    let stages = json!({"stage": [{"name": "staff", "when": leaf}]});
    shop.put("old", json!({"when": leaf})).await.unwrap();
    shop.service.set_experience(&ExperienceSettings(stages)).await.unwrap();
    shop.put("staged", json!({"when": {"stage": "staff"}})).await.unwrap();
    let has_eve = async |name| shop.members(name).await.contains(&eve);
    assert!(!has_eve("old").await && !has_eve("staged").await);

    let new = shop.put("new", json!({"when": {"not": {"any": [leaf]}}})).await.unwrap();
    assert_eq!(new.when["not"]["any"][0]["claims"], false);
    assert_eq!(shop.members("new").await, BTreeSet::from([eve.clone()]));
    let request = typed(json!({"when": leaf}));
    assert_eq!(shop.service.preview_segment(&request, AT).await.unwrap().total, 2);

    for (claims, is_member) in [(json!(false), false), (json!(true), true)] {
        let when = json!({"group": "plan", "is": "x", "claims": claims});
        shop.put("old", json!({"when": when})).await.unwrap();
        assert_eq!(has_eve("old").await, is_member);
    }
    let invalid = json!({"when": {"group": "id", "is": "acme", "claims": "no"}});
    let refusal = shop.put("old", invalid).await.unwrap_err().to_string();
    assert!(refusal.contains("/when/claims"), "{refusal}");
    shop.node.shutdown().await;
}
