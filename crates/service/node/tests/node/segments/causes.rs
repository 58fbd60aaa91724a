//! The feed names the cause of each change, so a live message fires whatever else runs.

use acquaint_api::imports::ImportRun;
use acquaint_ingest::IngestOptions;
use acquaint_node::Timestamp;
use acquaint_profile::{Identifier, IdentifierId, Identifiers, strand_id};
use acquaint_storage::command::{AnchorsCommand, IngestBatch, IngestMessage};
use acquaint_storage::row::{Causes, EntryRow, FeedChangeRow, PayloadRow};
use acquaint_storage::{GroupId, KeyRange, Order, Read, Slot, codec};
use serde_json::{Value, json};

use super::{HOUR, Shop, event, identify, now};
use crate::support::{caller, ingest, try_ingest};

fn order(user: &str) -> Value {
    event(user, "Order Completed", now(), json!({"order_id": user, "total": 5}))
}

impl Shop {
    /// Stores a message, and returns it as its log has it.
    async fn logged(&self, message: Value) -> IngestMessage {
        let position = ingest(&self.node, &[message]).await.position;
        let groups =
            position.groups.iter().map(|(number, at)| (GroupId::from_number(*number), *at));
        let mut anchors = groups.filter(|(group, _)| matches!(group, Some(GroupId::Anchors(_))));
        let (group, index) = anchors.next().unwrap();
        let entries =
            self.node.local.store().read_log(group.unwrap(), index..index + 1, 0).unwrap();
        let PayloadRow::Command(bytes) = codec::decode::<EntryRow>(&entries[0].1).unwrap().payload
        else {
            panic!("no command")
        };
        let AnchorsCommand::Ingest(mut batches) = codec::decode(&bytes).unwrap() else {
            panic!("no messages")
        };
        batches[0].messages.remove(0)
    }

    /// Stores the same for another user, as a node would whose link was cut for a minute.
    async fn deliver_late(&self, mut message: IngestMessage, user: &str) {
        let workspace = self.node.local.workspace(caller(&self.node).workspace).unwrap();
        let one = &mut message.interaction;
        let login = Identifier { value: user.to_owned(), ..one.identifiers.anchor().clone() };
        one.identifiers = Identifiers::new(&workspace.namespaces, vec![login]).unwrap();
        (one.time, one.received) = (Timestamp(now() - 60_000), Timestamp(now() - 60_000));
        message.identifiers = workspace.evidence_identifiers(one);
        message.anchor = IdentifierId(message.identifiers[0].id.0);
        message.strand = strand_id(&[message.anchor], one.trust, false);
        let group = self.node.local.slot_map().group_of(Slot::of(&message.anchor));
        let batch = IngestBatch { workspace: workspace.id, messages: vec![message] };
        self.node.local.propose(group, &AnchorsCommand::Ingest(vec![batch])).await.unwrap();
        self.node.local.catch_up().await.unwrap();
    }

    /// The causes in each row of the feed of the identity group.
    fn causes_of_identity(&self) -> Vec<Causes> {
        let range = KeyRange::feed_changes(caller(&self.node).workspace, GroupId::Identity(0));
        let rows = self.node.local.store().view().scan(&range, Order::Ascending, 1_000).unwrap();
        rows.into_iter().map(|(_, row): (_, FeedChangeRow)| row.causes.union()).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_order_of_a_new_buyer_fires_during_the_erasure_of_another() {
    let mut shop = Shop::new().await;
    let template = shop.logged(order("first")).await;
    let strangers = Vec::from_iter((0..8).map(|number| format!("stranger-{number}")));
    shop.send(&Vec::from_iter(strangers.iter().map(|user| identify(user, json!({}))))).await;
    shop.put("buyers", json!({"when": {"did": "Order Completed"}})).await.unwrap();
    shop.transitions().await;
    for stranger in &strangers {
        let (erased, buyer) = ([stranger.as_str()], format!("buyer-beside-{stranger}"));
        tokio::join!(shop.erase(&erased), shop.deliver_late(template.clone(), &buyer));
    }
    assert_eq!(shop.news().await, ["entered message!"; 8].join(", "));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_fires_while_its_buyer_loses_other_messages() {
    let mut shop = Shop::new().await;
    let users = Vec::from_iter((0..20).map(|number| format!("user-{number}")));
    let calls = users.iter().flat_map(|user| {
        [1, 2].map(|ago| event(user, "Called", now() - ago * 48 * HOUR, json!({})))
    });
    let run = ImportRun::random();
    let options = IngestOptions { import_run: Some(run), ..IngestOptions::default() };
    try_ingest(&shop.node, &Vec::from_iter(calls), &options).await.unwrap();
    shop.send(&Vec::from_iter(users.iter().map(|user| identify(user, json!({}))))).await;
    shop.put("buyers", json!({"when": {"did": "Order Completed"}})).await.unwrap();
    let orders = Vec::from_iter(users.iter().map(|user| order(user)));
    tokio::join!(shop.undo_import(run), ingest(&shop.node, &orders));
    assert_eq!(shop.news().await, ["entered message!"; 20].join(", "));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_has_the_cause_of_its_message() {
    let mut shop = Shop::new().await;
    shop.put("twice", json!({"when": {"did": "Called", "times": {"is": 2}}})).await.unwrap();
    for (user, ago, entry) in [("ada", 0, "entered identity!"), ("bob", 2 * HOUR, "entered import")]
    {
        let visit =
            json!({"type": "track", "anonymousId": format!("browser-{user}"), "event": "Called"});
        shop.send(&[visit, event(user, "Called", now(), json!({}))]).await;
        let mut link = event(user, "Signed In", now() - ago, json!({}));
        link["anonymousId"] = format!("browser-{user}").into();
        shop.send(&[link]).await;
        assert_eq!(shop.news().await, entry);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_and_the_feed_name_each_cause() {
    let shop = Shop::new().await;
    assert_eq!(shop.logged(order("ada")).await.causes, Causes::LIVE);
    let old = event("bob", "Called", now() - 2 * HOUR, json!({}));
    assert_eq!(shop.logged(old).await.causes, Causes::IMPORT);
    shop.link("ada", "bob").await.unwrap();
    shop.erase(&["ada"]).await;
    let mut causes = shop.causes_of_identity();
    causes.dedup();
    assert_eq!(causes, Causes::EACH);
    shop.node.shutdown().await;
}
