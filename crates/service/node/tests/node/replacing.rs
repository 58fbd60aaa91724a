//! A customer is never shown as empty: neither while a snapshot replaces the state of a group, nor
//! while the interactions on this node lag behind its identity graph.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, channel, sync_channel};

use acquaint_api::ErrorCode;
use acquaint_customer_view::TimelineOptions;
use acquaint_error::Error;
use acquaint_node::Node;
use acquaint_profile::IdentifierId;
use acquaint_query::LookupOptions;
use acquaint_storage::{GroupId, InstallStep, Key, Order, Read, Slot};
use parking_lot::Mutex;
use serde_json::json;

use super::support::{IDENTITY, caller, ingest, key, lookup, open};

/// An install of a group's own state that stops after each step until it may go on.
struct HeldInstall {
    steps: Receiver<InstallStep>,
    proceed: SyncSender<()>,
    done: std::thread::JoinHandle<()>,
}

impl HeldInstall {
    fn begin(node: &Node, group: GroupId) -> Self {
        let store = node.local.store().clone();
        let slot_map = store.node().unwrap().unwrap().slot_map;
        let files = store.receive_from(&store, group, &slot_map).unwrap();
        let (reached, steps) = channel();
        let (proceed, held) = sync_channel(0);
        let held = Mutex::new(held);
        node.local.store().on_install_step(move |step| {
            reached.send(step).unwrap();
            held.lock().recv().unwrap();
        });
        let done = std::thread::spawn(move || store.install(&files).unwrap());
        Self { steps, proceed, done }
    }

    /// Lets the install go on to this step.
    fn hold_at(&self, step: InstallStep) {
        while self.steps.recv().unwrap() != step {
            self.proceed.send(()).unwrap();
        }
    }

    fn finish(self) {
        self.proceed.send(()).unwrap();
        for _ in self.steps.iter().take_while(|step| *step != InstallStep::Done) {
            self.proceed.send(()).unwrap();
        }
        self.proceed.send(()).unwrap();
        self.done.join().unwrap();
    }
}

/// The outcome of every kind of read of a customer. Each must come at once.
async fn reads(node: &Arc<Node>, user: &str) -> Vec<(&'static str, Option<Error>)> {
    let caller = caller(node);
    let (by_id, by_email) = (format!("user_id:{user}"), format!("email:{user}@example.com"));
    let page = TimelineOptions { limit: 10, ..TimelineOptions::default() };
    let keys = vec![by_email.clone()];
    let mut export = node.reports.export(&caller).await.unwrap();
    let mut exported = None;
    while let Some(chunk) = export.recv().await {
        exported = chunk.err();
    }
    let outcomes = vec![
        ("lookup", lookup(node, &by_email).await.err()),
        (
            "lookup of many",
            node.query.lookup_many(&caller, keys, LookupOptions::default()).await.err(),
        ),
        ("timeline", node.query.timeline(&caller, key(&by_id), page).await.err()),
        ("identifiers", node.query.identifiers(&caller, key(&by_id)).await.err()),
        ("explain", node.query.explain(&caller, key(&by_id), key(&by_email)).await.err()),
        ("export", exported),
    ];
    outcomes
}

fn assert_unavailable(outcomes: Vec<(&'static str, Option<Error>)>, when: &str) {
    for (read, error) in outcomes {
        let code = error.as_ref().map(Error::code);
        assert_eq!(code, Some(ErrorCode::Unavailable), "{read} {when}: {error:?}");
    }
}

fn assert_shown(outcomes: Vec<(&'static str, Option<Error>)>, when: &str) {
    for (read, error) in outcomes {
        assert!(error.is_none(), "{read} {when}: {error:?}");
    }
}

/// Customers until both anchors groups have one. Returns a customer of each.
async fn customers(node: &Node) -> [String; 2] {
    let mut found = [None, None];
    for number in 0.. {
        let user = format!("ada-{number}");
        let email = format!("{user}@example.com");
        ingest(node, &[json!({"type": "identify", "userId": user, "traits": {"email": email}})])
            .await;
        if let GroupId::Anchors(group) =
            node.local.slot_map().group_of(Slot::of(&anchor(node, &user)))
        {
            found[usize::from(group)].get_or_insert(user);
        }
        if let [Some(first), Some(second)] = &found {
            return [first.clone(), second.clone()];
        }
    }
    unreachable!("the numbers have no end")
}

/// The anchor of the messages of a user.
fn anchor(node: &Node, user: &str) -> IdentifierId {
    let workspace = node.local.workspace(caller(node).workspace).unwrap();
    let (_, spec) = workspace.namespaces.get("user_id").unwrap();
    acquaint_profile::Identifier::parse(spec, user).unwrap().id(&workspace.secret)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_is_unavailable_while_a_snapshot_replaces_the_group() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let [first, second] = customers(&node).await;
    assert_shown(reads(&node, &first).await, "at first");
    for group in [GroupId::Anchors(0), IDENTITY] {
        for step in [InstallStep::Deleted, InstallStep::Ingested] {
            let install = HeldInstall::begin(&node, group);
            install.hold_at(step);
            let when = format!("when {group} is {step:?}");
            assert_unavailable(reads(&node, &first).await, &when);
            for range in node.local.slot_map().ranges(group) {
                assert!(
                    node.local.store().view().scan_keys(&range, Order::Ascending, 1).is_err(),
                    "{when}"
                );
            }
            let other = lookup(&node, &format!("user_id:{second}")).await;
            assert_eq!(other.is_ok(), group != IDENTITY, "{when}: {other:?}");
            install.finish();
            assert_shown(reads(&node, &first).await, &format!("after {when}"));
        }
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_whose_interactions_are_not_here_yet_is_unavailable() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let [first, second] = customers(&node).await;
    // The state of an anchors group that has not applied the messages yet.
    let group = GroupId::Anchors(0);
    let mut batch = node.local.store().batch(group);
    for range in node.local.slot_map().ranges(group) {
        let rows =
            node.local.store().view().scan_bytes(&range, Order::Ascending, usize::MAX).unwrap();
        rows.iter().for_each(|(key, _)| batch.delete(&Key::decode(key).unwrap()));
    }
    batch.commit().unwrap();
    assert_unavailable(reads(&node, &first).await, "without its interactions");
    lookup(&node, &format!("user_id:{second}")).await.unwrap();
    node.shutdown().await;
}
