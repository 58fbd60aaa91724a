//! What only a public key has said reaches no colleague, and no new condition.

use std::collections::BTreeSet;

use acquaint_api::{ErrorCode, Service};
use acquaint_experience_rows::HasExperience;
use acquaint_identity::Trust;
use acquaint_node::NodeService;
use acquaint_storage::command::{CLAIMS_COMMANDS, COMMANDS, RegistryCommand};
use serde_json::json;

use super::super::{AT, HOUR, Shop, event, identify, now, typed};
use super::{card, group};
use crate::cluster::Cluster;
use crate::support::caller;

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
async fn a_stored_condition_keeps_reading_claims_and_a_new_one_does_not() {
    let shop = Shop::with_acme().await;
    shop.send_as("web", Trust::Public, &[group("eve", "acme", now(), json!({"plan": "x"}))]).await;
    let (leaf, eve) = (json!({"group": "id", "is": "acme"}), shop.id("eve").await);
    let stages = json!({"stage": [{"name": "staff", "when": leaf}]});
    shop.put("old", json!({"when": leaf})).await.unwrap();
    shop.service.set_experience(&stages).await.unwrap();
    shop.put("staged", json!({"when": {"stage": "staff"}})).await.unwrap();
    let has_eve = async |name| shop.members(name).await.contains(&eve);
    assert!(!has_eve("old").await && !has_eve("staged").await);

    // The definitions as version 0.2.0 has stored them.
    let workspace = caller(&shop.node).workspace;
    let mut row = shop.node.local.workspace(workspace).unwrap().experience().row.clone();
    row.revision += 1;
    (row.evaluated, row.settings) = (row.revision, Some(stages.to_string()));
    row.segments.get_mut("old").unwrap().when = leaf.to_string();
    shop.node.local.register(RegistryCommand::SetExperience { workspace, row }).await.unwrap();

    let again = shop.put("old", json!({"when": leaf, "says": "Staff"})).await.unwrap();
    assert_eq!((&again.when, again.version), (&leaf, 1));
    let mut zoned = stages.clone();
    zoned["time_zone"] = "Asia/Tokyo".into();
    shop.service.set_experience(&zoned).await.unwrap();
    let new = shop.put("new", json!({"when": {"not": {"any": [leaf]}}})).await.unwrap();
    assert_eq!(new.when["not"]["any"][0]["claims"], false);
    assert_eq!(shop.members("new").await, BTreeSet::from([eve.clone()]));
    assert!(has_eve("old").await && has_eve("staged").await);
    for (name, total) in [(None, 2), (Some("old"), 3)] {
        let request = typed(json!({"name": name, "when": leaf}));
        assert_eq!(shop.service.preview_segment(&request, AT).await.unwrap().total, total);
    }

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

#[tokio::test(flavor = "multi_thread")]
async fn a_new_condition_on_accounts_waits_for_the_upgrade_of_all_nodes() {
    let cluster = Cluster::start_with(1, [CLAIMS_COMMANDS - 1, COMMANDS, COMMANDS]).await;
    let node = cluster.nodes[1].clone();
    let service = NodeService::new(node.clone(), caller(&node));
    let when = json!({"group": "plan", "is": "pro"});
    let segment = service.put_segment("pro", &typed(json!({"when": when}))).await.unwrap_err();
    let stages = json!({"stage": [{"name": "pro", "when": when}]});
    let stage = service.set_experience(&stages).await.unwrap_err();
    assert_eq!([segment.code(), stage.code()], [ErrorCode::ClusterConflict; 2]);
    service.put_segment("seen", &typed(json!({"when": {"seen": true}}))).await.unwrap();
    cluster.shutdown().await;
}
