//! The node that acknowledges a write shows it to its next read, also as a follower. A strong read
//! on any node includes everything that was acknowledged before it.

use std::sync::Arc;

use acquaint_api::profiles::{
    ExplanationVerdict, FactRequest, FactStatement, LookupBody, RulesRequest,
};
use acquaint_customer_view::TimelineOptions;
use acquaint_ingest::{Ack, IngestOptions};
use acquaint_node::{Node, NodeId};
use acquaint_query::LookupOptions;
use acquaint_replica::ReadGuarantee;
use serde_json::{Value, json};

use super::cluster::{Cluster, addresses, member_config, until_done};
use super::support::{caller, export, ingest, key, lookup, track, try_ingest};

const ROUNDS: usize = 20;

fn fact(statement: FactStatement) -> FactRequest {
    FactRequest { statement, author: "an operator".into(), reason: "a test".into() }
}

fn strong() -> ReadGuarantee {
    let consistency = acquaint_api::cluster::Consistency::Strong;
    ReadGuarantee { consistency, ..ReadGuarantee::default() }
}

fn page() -> TimelineOptions {
    TimelineOptions { limit: 10, ..TimelineOptions::default() }
}

/// A message with two identifiers of a customer.
fn login(name: &str) -> Value {
    let email = format!("{name}@example.com");
    json!({"type": "identify", "messageId": format!("login-{name}"), "userId": name,
        "traits": {"email": email}, "timestamp": "2026-01-02T03:04:05Z"})
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_shows_what_it_has_acknowledged() {
    let cluster = Cluster::start(2).await;
    for (number, node) in cluster.nodes.iter().enumerate() {
        for round in 0..ROUNDS {
            let user = format!("u-{number}-{round}");
            ingest(node, &[login(&user), track(&format!("m-{user}"), &user, "Seen")]).await;
            assert_eq!(
                lookup(node, &format!("email:{user}@example.com")).await.unwrap().id.len(),
                29
            );

            let revoked = FactStatement::RevokeMessage {
                key: format!("user_id:{user}"),
                message: format!("login-{user}"),
            };
            let block = FactStatement::Block { key: format!("phone:+120555501{round:02}") };
            for statement in [block, revoked] {
                let stated = node.put_fact(&caller(node), &fact(statement)).await.unwrap();
                let listed = async || {
                    let facts = node.reports.list_facts(&caller(node)).await.unwrap().facts;
                    facts.iter().any(|fact| fact.id == stated.id)
                };
                assert!(listed().await, "{user}: {stated:?}");
                if let FactStatement::RevokeMessage { .. } = &stated.statement {
                    let by_email = lookup(node, &format!("email:{user}@example.com")).await;
                    assert!(by_email.is_err(), "the message is no evidence: {by_email:?}");
                }
                node.undo_fact(&caller(node), &stated.id).await.unwrap();
                assert!(!listed().await, "{user}: {stated:?}");
            }
            lookup(node, &format!("email:{user}@example.com")).await.unwrap();
        }
    }
    cluster.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_shows_the_rules_and_members_that_it_has_changed() {
    let cluster = Cluster::start(1).await;
    for node in &cluster.nodes {
        for _ in 0..2 {
            let request = RulesRequest {
                rules: None,
                epoch: Some(1),
                author: "an operator".into(),
                reason: "a test".into(),
            };
            let built = node.build_rules(&caller(node), &request).await.unwrap();
            let rules = node.rules(&caller(node)).await.unwrap();
            assert_eq!(rules.building.map(|building| building.rules.epoch), Some(built.epoch));
            node.cancel_rules(&caller(node), built.epoch).await.unwrap();
            assert!(node.rules(&caller(node)).await.unwrap().building.is_none());
            // The build leaves its rows in steps.
            while node.rules(&caller(node)).await.unwrap().leaving.is_some() {
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }

            let directory = tempfile::tempdir().unwrap();
            let new = addresses(&member_config(directory.path(), 1));
            let id = node.admit_node(new).await.unwrap().node;
            let is_listed =
                async || node.cluster().await.unwrap().nodes.iter().any(|member| member.node == id);
            assert!(is_listed().await, "node {id} was admitted here");
            node.remove_node(NodeId(id)).await.unwrap();
            assert!(!is_listed().await, "node {id} was removed here");
        }
    }
    cluster.shutdown().await;
}

/// Checks that every kind of read on this node shows the customer.
async fn assert_shown(node: &Arc<Node>, user: &str) {
    let caller = caller(node);
    let (by_id, by_email) = (format!("user_id:{user}"), format!("email:{user}@example.com"));
    let profile = lookup(node, &by_id).await.unwrap();
    assert_eq!(profile.id, lookup(node, &by_email).await.unwrap().id);
    let timeline = node.query.timeline(&caller, key(&by_email), page()).await.unwrap();
    assert_eq!(timeline.interactions.len(), 1, "{user}");
    let identifiers = node.query.identifiers(&caller, key(&by_id)).await.unwrap();
    assert_eq!(identifiers.identifiers.len(), 2, "{user}");
    let why = node.query.explain(&caller, key(&by_id), key(&by_email)).await.unwrap();
    assert_eq!(why.verdict, ExplanationVerdict::SameProfile, "{user}");
    assert_eq!(why.path[0].sample_message_ids.len(), 1, "{user}");
    let many = node.query.lookup_many(&caller, vec![by_email], LookupOptions::default());
    let many: LookupBody = serde_json::from_slice(&many.await.unwrap()).unwrap();
    assert!(many.answers[0].profile.is_some(), "{user}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_strong_read_on_any_node_includes_what_another_has_only_stored() {
    let cluster = Cluster::start(2).await;
    let durable = IngestOptions { ack: Ack::Durable, ..IngestOptions::default() };
    for round in 0..3 * ROUNDS {
        let (writer, reader) = (&cluster.nodes[round % 3], &cluster.nodes[(round + 1) % 3]);
        if round % 10 == 5 {
            // A new leader delivers the evidence that the old one has not.
            let (group, to) = (["identity-0", "anchors-0", "anchors-1"][round % 3], round % 3);
            let to = cluster.nodes[to].local.id();
            until_done(async || cluster.nodes[0].transfer_leader(group, to).await).await;
        }
        let user = format!("s-{round}");
        try_ingest(writer, &[login(&user)], &durable).await.unwrap();
        reader.local.ensure_fresh(&strong()).await.unwrap();
        assert_shown(reader, &user).await;

        let block = FactStatement::Block { key: format!("phone:+120555501{round:02}") };
        let stated = writer.put_fact(&caller(writer), &fact(block)).await.unwrap();
        reader.local.ensure_fresh(&strong()).await.unwrap();
        let facts = reader.reports.list_facts(&caller(reader)).await.unwrap().facts;
        assert!(facts.iter().any(|fact| fact.id == stated.id), "{stated:?}");
        // Another node can undo it at once, although the request has no position.
        let third = &cluster.nodes[(round + 2) % 3];
        third.undo_fact(&caller(third), &stated.id).await.unwrap();
    }
    let reader = &cluster.nodes[1];
    reader.local.ensure_fresh(&strong()).await.unwrap();
    let lines = export(reader).await;
    for round in 0..3 * ROUNDS {
        assert!(lines.contains(&format!("login-s-{round}\"")), "the export lacks round {round}");
    }
    cluster.shutdown().await;
}
