//! A node for tests, and requests to it.
//!
//! The futures of requests are boxed like that of [`Node::open`], so they are compiled once.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::Caller;
use acquaint_api::ProfileKey;
use acquaint_api::profiles::ProfileBody;
use acquaint_api::tracking::{Message, Report};
use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_identity::RowKey;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_query::LookupOptions;
use acquaint_storage::row::{InteractionRow, RollupRow, SeenRow, StrandRow};
use acquaint_storage::{Family, GroupId, Key, KeyRange, codec};
use acquaint_testing::without_sequences;
use futures::future::BoxFuture;
use serde_json::{Value, json};

/// The identity group of the first workspace.
pub(super) const IDENTITY: GroupId = GroupId::Identity(0);

/// A configuration that gives the same ids in every directory.
pub(super) fn config(directory: &Path, anchors_groups: u16) -> Config {
    let text = format!(
        "data_dir = {:?}\nanchors_groups = {anchors_groups}\ncache_bytes = 8388608\ndisk_free_bytes_min = 67108864\n\
         [[workspace]]\nname = \"test\"\nsecret = \"{}\"\n",
        directory.display().to_string(),
        "5a".repeat(32)
    );
    toml::from_str(&text).unwrap()
}

pub(super) async fn open(directory: &Path, anchors_groups: u16) -> Arc<Node> {
    Node::open(config(directory, anchors_groups)).await.unwrap()
}

pub(super) fn caller(node: &Node) -> Caller {
    node.anonymous().unwrap()
}

pub(super) async fn ingest(node: &Node, messages: &[Value]) -> Report {
    try_ingest(node, messages, &IngestOptions::default()).await.unwrap()
}

#[inline(never)]
pub(super) fn try_ingest<'a>(
    node: &'a Node,
    messages: &[Value],
    options: &'a IngestOptions,
) -> BoxFuture<'a, Result<Report, Error>> {
    let messages: Vec<_> =
        messages.iter().map(|message| Message::from_json(message.clone(), None)).collect();
    Box::pin(async move { node.ingest.ingest(&caller(node), messages, options).await })
}

pub(super) async fn lookup(node: &Arc<Node>, key: &str) -> Result<ProfileBody, Error> {
    lookup_with(node, key, &LookupOptions::default()).await
}

/// The profile of a lookup, as the type of the API. Checks that this type gives the same JSON.
#[inline(never)]
pub(super) fn lookup_with<'a>(
    node: &'a Arc<Node>,
    key: &'a str,
    options: &'a LookupOptions,
) -> BoxFuture<'a, Result<ProfileBody, Error>> {
    Box::pin(async move {
        let json = node.query.lookup(&caller(node), &self::key(key), options).await?;
        let text = std::str::from_utf8(&json).unwrap();
        let body: ProfileBody = serde_json::from_str(text).unwrap();
        assert_eq!(serde_json::to_string(&body).unwrap(), text);
        Ok(body)
    })
}

pub(super) async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let begun = Instant::now();
    while !holds() {
        assert!(begun.elapsed() < Duration::from_secs(30), "{what} did not happen in time");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The sum of all series of a counter.
pub(super) fn counter(node: &Node, name: &str) -> u64 {
    counter_with(node, name, None)
}

/// The same for the series that have a label with this value.
pub(super) fn counter_with(node: &Node, name: &str, label: Option<&str>) -> u64 {
    let families = node.local.counters().registry().gather();
    let family = families.iter().find(|family| family.name() == name).expect("a known metric");
    let series = family.get_metric().iter().filter(|series| {
        label.is_none_or(|wanted| series.get_label().iter().any(|pair| pair.value() == wanted))
    });
    series.map(|series| series.get_counter().get_value() as u64).sum()
}

pub(super) fn key(text: &str) -> ProfileKey {
    text.parse().unwrap()
}

/// The whole export as text.
pub(super) async fn export(node: &Arc<Node>) -> String {
    export_of(node, &caller(node)).await
}

pub(super) async fn export_of(node: &Arc<Node>, caller: &Caller) -> String {
    let mut chunks = node.reports.export(caller).await.unwrap();
    let mut text = Vec::new();
    while let Some(chunk) = chunks.recv().await {
        text.extend_from_slice(&chunk.unwrap());
    }
    String::from_utf8(text).unwrap()
}

pub(super) fn track(id: &str, user: &str, event: &str) -> Value {
    json!({"type": "track", "messageId": id, "userId": user, "event": event, "timestamp": "2026-01-02T03:04:05Z"})
}

/// All rows of state, without values that depend on time and order: positions, feeds, times of
/// receipt, sequences.
pub(super) fn state(node: &Node) -> BTreeMap<String, String> {
    state_as(node, comparable)
}

/// All rows of state for which `show` returns a text.
pub(super) fn state_as(
    node: &Node,
    show: impl Fn(&Key, &[u8]) -> Option<String>,
) -> BTreeMap<String, String> {
    let mut rows = BTreeMap::new();
    let visit = |key: &[u8], value: &[u8]| {
        if KeyRange::replicated().place_of(key).is_gt() {
            return ControlFlow::Break(());
        }
        let key = Key::decode(key).unwrap();
        if let Some(value) = show(&key, value) {
            rows.insert(without_sequences(&key.to_string()), value);
        }
        ControlFlow::Continue(())
    };
    // The history of a head or a vertex decides which of its parts have spilled.
    node.local.store().inspect(Family::Data, &[], visit).unwrap();
    rows
}

/// The number of rollups with an overflow row.
pub(super) fn overflow_rows(node: &Node) -> usize {
    state_as(node, |key, _| matches!(key, Key::RollupOverflow { .. }).then(String::new)).len()
}

/// A row as text, without values that depend on time and order.
pub(super) fn comparable(key: &Key, value: &[u8]) -> Option<String> {
    match key {
        Key::Outbox { .. }
        | Key::Watermark { .. }
        | Key::Setting { .. }
        | Key::Source { .. }
        | Key::Slots { .. }
        | Key::Refolds { .. }
        | Key::Aliases { .. }
        | Key::OfThing { .. }
        | Key::StoredBytes { .. }
        | Key::AuditRecord { .. }
        | Key::AuditedCustomer { .. }
        | Key::AuditExtent { .. } => None,
        // The rules contain the time at which they were added.
        Key::Identity { row: RowKey::Rules { .. }, .. } => None,
        Key::Interaction { .. } => {
            let mut row: InteractionRow = codec::decode(value).unwrap();
            row.interaction.received = Timestamp(0);
            Some(without_sequences(&format!("{row:?}")))
        }
        Key::Rollup { .. } | Key::RollupOverflow { .. } => {
            let row: RollupRow = codec::decode(value).unwrap();
            Some(without_sequences(&format!("{row:?}")))
        }
        Key::Seen { .. } => {
            let mut row: SeenRow = codec::decode(value).unwrap();
            row.row.0[..8].fill(0);
            Some(format!("{row:?}"))
        }
        Key::Strand { .. } => {
            let mut row: StrandRow = codec::decode(value).unwrap();
            row.last_outbox = None;
            Some(format!("{row:?}"))
        }
        _ => Some(format!("{value:?}")),
    }
}

/// Fails with the first row that differs, instead of two whole states.
pub(super) fn assert_same(
    left: &BTreeMap<String, String>,
    right: &BTreeMap<String, String>,
    what: &str,
) {
    for (key, value) in left {
        assert_eq!(Some(value), right.get(key), "{what}: {key}");
    }
    for key in right.keys() {
        assert!(left.contains_key(key), "{what}: {key} is only on the right");
    }
}
