//! What a node derives from its feed equals what it would build from its state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_api::profiles::{FactRequest, FactStatement, ProfileBody, RulesRequest};
use acquaint_customer_view::ReadContext;
use acquaint_feed_reader::{Change, FeedRead, FeedTail, Workers, WorkspaceChanges};
use acquaint_node::Node;
use acquaint_profile::{IdentifierId, ProfileId};
use acquaint_storage::{GroupId, SlotMap};
use serde_json::{Value, json};

use super::epochs::{has_left, is_ready};
use super::steps::{messages, settle};
use super::support::{caller, export, ingest, key, lookup, open, track};

/// A copy of all profiles that follows the feed.
struct Derived {
    tail: FeedTail,
    profiles: BTreeMap<String, ProfileBody>,
    /// The number of times that it was built from the state.
    built: u32,
    /// The profiles that it read because they had changed.
    read: BTreeSet<String>,
}

/// A profile by its id, if it still has it.
pub(super) async fn profile(node: &Arc<Node>, id: &str) -> Option<ProfileBody> {
    let found = lookup(node, id).await.ok().filter(|profile| profile.id == id);
    // It describes the read, and not the content that a copy keeps.
    found.map(|profile| ProfileBody { pending: false, ..profile })
}

/// All profiles, without those that change their ids meanwhile.
pub(super) async fn all(node: &Arc<Node>) -> BTreeMap<String, ProfileBody> {
    let mut profiles = BTreeMap::new();
    for line in export(node).await.lines() {
        let line: Value = serde_json::from_str(line).unwrap();
        if let Some(id) = line["profile"]["id"].as_str()
            && let Some(profile) = profile(node, id).await
        {
            profiles.insert(id.to_owned(), profile);
        }
    }
    profiles
}

/// The profiles of changes.
#[derive(Default)]
struct Resolved {
    customers: Vec<String>,
    ended: Vec<String>,
    greatest: Option<Change>,
    /// The size of the rows that were read to find them.
    bytes: u64,
}

fn resolve(node: &Node, changes: WorkspaceChanges) -> Resolved {
    let workspace = node.local.workspace(caller(node).workspace).unwrap();
    let mut workers = Workers::open(&node.local, &workspace, 1).unwrap();
    let (mut resolved, before) = (Resolved::default(), workers.context().view.spent());
    let profiles = changes.profiles(&mut workers).unwrap();
    let context = workers.context();
    for (id, changed) in profiles {
        let text = ProfileId(IdentifierId(id.0)).to_string();
        match changed.customer(context, id).unwrap() {
            Some(_) => resolved.customers.push(text),
            None => resolved.ended.push(text),
        }
        resolved.greatest = resolved.greatest.max(Some(changed.change));
    }
    Resolved { bytes: context.view.spent() - before, ..resolved }
}

impl Derived {
    fn new(node: &Node) -> Self {
        let cursor = node.local.replica().feed.end(&node.local.store().view()).unwrap();
        node.local.replica().feed_holds.hold("test", cursor.clone());
        let tail = FeedTail::new(&node.local, cursor);
        Self { tail, profiles: BTreeMap::new(), built: 0, read: BTreeSet::new() }
    }

    async fn follow(&mut self, node: &Arc<Node>) {
        self.read.clear();
        if self.built == 0 {
            self.build(node).await;
        }
        loop {
            let changes = match self.tail.next(&node.local).unwrap() {
                FeedRead::Changes(changes) => changes,
                FeedRead::Lost(_) => {
                    self.build(node).await;
                    continue;
                }
            };
            for changes in changes.workspaces.into_values() {
                if changes.all {
                    self.build(node).await;
                }
                let Resolved { customers, ended, .. } = resolve(node, changes);
                for id in ended {
                    self.profiles.remove(&id);
                }
                for id in customers {
                    match profile(node, &id).await {
                        Some(profile) => self.profiles.insert(id.clone(), profile),
                        None => self.profiles.remove(&id),
                    };
                    self.read.insert(id);
                }
            }
            if !changes.more {
                return;
            }
        }
    }

    /// The profiles of the next part of the feed, which must be the last one.
    fn last_part(&mut self, node: &Node) -> Resolved {
        let FeedRead::Changes(mut part) = self.tail.next(&node.local).unwrap() else {
            panic!("the cursor is lost");
        };
        assert!(!part.more);
        resolve(node, part.workspaces.remove(&caller(node).workspace).unwrap())
    }

    async fn build(&mut self, node: &Arc<Node>) {
        self.profiles = all(node).await;
        self.built += 1;
    }

    /// Follows, and compares itself with the state.
    async fn check(&mut self, node: &Arc<Node>, when: &str) {
        settle(node).await;
        self.follow(node).await;
        let expected = all(node).await;
        for (id, profile) in &expected {
            assert_eq!(self.profiles.get(id), Some(profile), "{when}: {id}");
        }
        assert_eq!(self.profiles.len(), expected.len(), "{when}: profiles that are gone");
    }
}

pub(super) async fn state(node: &Node, statement: FactStatement) -> String {
    let request = FactRequest { statement, author: "an operator".into(), reason: "a test".into() };
    node.put_fact(&caller(node), &request).await.unwrap().id
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_follows_the_feed_equals_the_state() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let mut copy = Derived::new(&node);
    copy.check(&node, "at first").await;
    assert_eq!(copy.built, 1);
    for (number, chunk) in messages().chunks(10).enumerate() {
        ingest(&node, chunk).await;
        if number % 3 == 0 {
            copy.follow(&node).await;
        }
    }
    copy.check(&node, "after messages").await;
    state(&node, FactStatement::Split { key: "email:p3@example.com".into() }).await;
    copy.check(&node, "after a split").await;
    let fact = state(&node, FactStatement::Revoke { source: "anonymous".into() }).await;
    copy.check(&node, "without a source").await;
    node.undo_fact(&caller(&node), &fact).await.unwrap();
    copy.check(&node, "with the source").await;
    assert_eq!(copy.built, 1, "it needed nothing but the changes");

    ingest(&node, &[track("one", "u5", "Seen")]).await;
    copy.check(&node, "after one message").await;
    let known = lookup(&node, "user_id:u5").await.unwrap().id;
    assert_eq!(copy.read, [known].into(), "only his profile changed");

    let order = json!({"type": "track", "userId": "u1", "event": "Order Completed",
        "properties": {"order_id": "o-1", "revenue": 5, "currency": "EUR"}});
    ingest(&node, &[order]).await;
    copy.check(&node, "after the first order of a server").await;
    assert_eq!(copy.built, 2, "other orders count in every profile");
    let rules = "[kinds.mailbox]\nalso_blocked = [\"p5@example.com\"]\n";
    let request = RulesRequest {
        rules: Some(rules.to_owned()),
        epoch: None,
        author: "an operator".into(),
        reason: "a test".into(),
    };
    let epoch = node.build_rules(&caller(&node), &request).await.unwrap().epoch;
    is_ready(&node).await;
    node.switch_rules(&caller(&node), epoch).await.unwrap();
    has_left(&node).await;
    copy.check(&node, "under other rules").await;
    assert_eq!(copy.built, 3);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_is_built_again_after_a_snapshot_with_changes_that_it_missed() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let mut copy = Derived::new(&node);
    copy.follow(&node).await;
    let store = node.local.store().clone();
    let install = || store.copy_group(&store, GroupId::Anchors(0), &SlotMap::new(1)).unwrap();
    install();
    copy.follow(&node).await;
    assert_eq!(copy.built, 1, "the snapshot has nothing that it missed");
    ingest(&node, &[track("one", "u1", "Seen")]).await;
    install();
    copy.check(&node, "after the snapshot").await;
    assert_eq!(copy.built, 2);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn many_single_messages_are_one_part_of_the_feed() {
    const MESSAGES: usize = 200;
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let mut copy = Derived::new(&node);
    copy.follow(&node).await;
    for number in 0..MESSAGES {
        ingest(&node, &[track("one", &format!("u{number}"), "Seen")]).await;
    }
    assert_eq!(copy.last_part(&node).customers.len(), MESSAGES);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn many_messages_of_a_few_customers_change_each_of_them_once() {
    const CUSTOMERS: usize = 30;
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let mut copy = Derived::new(&node);
    copy.follow(&node).await;
    for round in 0..150 {
        let message = |number| track(&format!("m{round}"), &format!("u{number}"), "Seen");
        ingest(&node, &(0..CUSTOMERS).map(message).collect::<Vec<_>>()).await;
    }
    assert_eq!(copy.last_part(&node).customers.len(), CUSTOMERS);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_changed_customer_costs_the_identity_rows_of_one_lookup() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let mut copy = Derived::new(&node);
    copy.follow(&node).await;
    // The rows of lookups by the profile id, and by the id of one more identifier.
    let lookup_bytes = async |also: Option<&str>| {
        let identifiers = node.query.identifiers(&caller(&node), key("user_id:u1")).await.unwrap();
        let other = identifiers.identifiers.iter().find(|one| Some(one.value.as_str()) == also);
        let ids = [Some(&identifiers.id), other.and_then(|one| one.profile_id.as_ref())];
        let workspace = node.local.workspace(caller(&node).workspace).unwrap();
        let context = ReadContext::for_derived_data(&node.local, &workspace).unwrap();
        let before = context.view.spent();
        for id in ids.into_iter().flatten() {
            context.profile(&key(id)).unwrap();
        }
        context.view.spent() - before
    };
    for (id, when) in [("first", "new"), ("second", "known")] {
        ingest(&node, &[track(id, "u1", "Seen")]).await;
        assert_eq!(copy.last_part(&node).bytes, lookup_bytes(None).await, "{when}");
    }

    let pages = |user: Option<&str>, id: &str| -> Vec<Value> {
        let page = |of| json!({"type": "page", "messageId": id, "userId": user, "anonymousId": of});
        ["b-1", "b-2", "b-3", "b-4"].map(page).into()
    };
    ingest(&node, &[pages(Some("u1"), "login"), pages(None, "page")].concat()).await;
    copy.check(&node, "with browsers").await;
    ingest(&node, &pages(None, "next page")).await;
    let Resolved { customers, bytes, .. } = copy.last_part(&node);
    assert_eq!((customers.len(), bytes), (1, lookup_bytes(Some("b-1")).await));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backlog_reports_a_profile_once_and_a_later_message_again() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let mut copy = Derived::new(&node);
    copy.check(&node, "at first").await;
    // Each pair of a customer and a day is a change, and these are more than one part of the feed.
    for round in 0..300 {
        let message = |number| {
            let time = format!("2025-{:02}-{:02}T00:00:00Z", number % 10 + 1, number / 10 + 1);
            json!({"type": "track", "userId": "regular", "event": "Seen", "timestamp": time,
                "messageId": format!("{round}-{number}")})
        };
        ingest(&node, &(0..80).map(message).collect::<Vec<_>>()).await;
    }
    let mut next = || {
        let FeedRead::Changes(part) = copy.tail.next(&node.local).unwrap() else { panic!() };
        let found = part.workspaces.into_values().map(|changes| resolve(&node, changes));
        (found.map(|one| one.customers.len()).sum::<usize>(), part.more)
    };
    assert_eq!(next(), (1, true));
    ingest(&node, &[track("meanwhile", "newcomer", "Seen")]).await;
    assert_eq!([next(), next()], [(0, true), (1, false)], "the backlog ends before newer changes");
    ingest(&node, &[track("later", "regular", "Seen")]).await;
    assert_eq!(next(), (1, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_feed_tells_clicks_from_content() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let mut copy = Derived::new(&node);
    ingest(&node, &[track("first", "ada", "Seen")]).await;
    copy.check(&node, "at first").await;
    for (number, (event, properties, expected)) in [
        ("Seen", json!({"sku": "A-1"}), Change::Activity),
        ("Product Viewed", json!({"description": "A light tent"}), Change::Activity),
        ("Seen", json!({"note": "She calls back"}), Change::Content),
        ("Ticket Opened", json!({"ticket_id": "t-1"}), Change::Content),
        ("Consent Updated", json!({"purpose": "mail", "granted": false}), Change::Content),
    ]
    .into_iter()
    .enumerate()
    {
        let mut message = track(&format!("m-{number}"), "ada", event);
        message["properties"] = properties;
        ingest(&node, &[message]).await;
        assert_eq!(copy.last_part(&node).greatest, Some(expected), "{number}: {event}");
    }
    node.shutdown().await;
}
