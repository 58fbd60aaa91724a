//! The record of a customer gives the results of the stored messages, whatever happens to these.

use std::collections::BTreeSet;

use acquaint_api::imports::{ImportRun, ImportUndoRequest};
use acquaint_api::{ProfileQuery, Service};
use acquaint_customer_view::{Depth, ReadContext};
use acquaint_experience_rows::HasExperience;
use acquaint_ingest::IngestOptions;
use acquaint_node::Timestamp;
use acquaint_query::{Past, recorded_past, stored_past};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::{HOUR, Shop, event, now, typed};
use crate::support::{caller, ingest, key, try_ingest};

const USERS: [&str; 3] = ["ada", "bob", "cleo"];
const DAY: i64 = 24 * HOUR;
const DEPTHS: [Depth; 2] = [Depth::Recent, Depth::Notable];

fn conditions() -> [Value; 7] {
    [
        json!({"did": "Viewed", "times": {"at_least": 12}, "within": "20d"}),
        json!({"measure": "orders", "at_least": 4}),
        json!({"last_did": "Viewed", "within": "1d"}),
        json!({"did": "Called", "then_not": "Order Completed", "within": "2d"}),
        json!({"did": "Viewed", "where": {"size": 1}, "times": {"at_least": 9}}),
        json!({"trait": "tier", "is": 1}),
        json!({"measure": "nps.last", "at_most": 6}),
    ]
}

/// A message of the last 40 days. Many share their time, and some have only a shared browser.
fn message(rng: &mut StdRng, start: i64) -> Value {
    let (name, properties) = match rng.random_range(0..12) {
        0 => ("Order Completed", json!({"order_id": rng.random_range(0..30), "total": 20})),
        1 => ("Survey Answered", json!({"survey": "nps", "score": rng.random_range(0..=10)})),
        2 => ("Called", json!({})),
        _ => ("Viewed", json!({"size": rng.random_range(0..3)})),
    };
    let time = start - rng.random_range(0..160) * 6 * HOUR;
    let mut message = event(USERS.choose(rng).unwrap(), name, time, properties);
    message["messageId"] = format!("m-{}", rng.random::<u64>()).into();
    if rng.random_bool(0.1) {
        (message["type"], message["traits"]) =
            ("identify".into(), json!({"tier": rng.random_range(0..2)}));
    } else if rng.random_bool(0.1) {
        message["anonymousId"] = format!("browser-{}", rng.random_range(0..3)).into();
        rng.random_bool(0.8).then(|| message["userId"].take());
    }
    message
}

/// Everything that an evaluation gives.
fn results(past: &Past<'_>, context: &ReadContext<'_>, at: Timestamp) -> String {
    let (customer, definitions) = (past.customer(), &context.workspace.experience().definitions);
    let moment = customer.at(at);
    let explained = Vec::from_iter(definitions.segments().values().map(|one| moment.explain(one)));
    let own = (moment.measures(), moment.stage(), moment.contribution(), customer.is_truncated());
    format!("{:#?}", (explained, own, moment.next_change(), past.interactions))
}

impl Shop {
    /// Compares both evaluations of each customer. Returns how many records have needed no row.
    fn compare_records(&self, at: Timestamp, when: &str) -> usize {
        let workspace = self.node.local.workspace(caller(&self.node).workspace).unwrap();
        let context = ReadContext::for_derived_data(&self.node.local, &workspace).unwrap();
        let (definitions, mut served) = (&workspace.experience().definitions, 0);
        for (user, depth) in USERS.iter().flat_map(|one| DEPTHS.map(|depth| (one, depth))) {
            let Ok(view) = context.profile(&key(&format!("user_id:{user}"))) else { continue };
            let folded = context.fold(&view).unwrap();
            let recorded = recorded_past(&context, &view, &folded, definitions, depth).unwrap();
            served += usize::from(folded.interactions_read() == 0);
            let stored = stored_past(&context, &view, &folded, definitions, depth, |_| ()).unwrap();
            let [recorded, stored] = [recorded, stored].map(|past| results(&past, &context, at));
            assert_eq!(recorded, stored, "{when}: {user}");
        }
        served
    }

    /// Compares the kept members with an evaluation of the stored messages.
    async fn compare_members(&self, at: Timestamp, when: &str) {
        let workspace = self.node.local.workspace(caller(&self.node).workspace).unwrap();
        let definitions = &workspace.experience().definitions;
        for name in definitions.segments().keys() {
            let (kept, mut expected) = (self.members(name).await, BTreeSet::new());
            let context = ReadContext::for_derived_data(&self.node.local, &workspace).unwrap();
            for view in context.resolve(|resolver| resolver.profiles(None, 100)).unwrap() {
                let folded = context.fold(&view).unwrap();
                let past =
                    stored_past(&context, &view, &folded, definitions, Depth::Notable, |_| ());
                if context.is_customer(&view).unwrap()
                    && past.unwrap().customer().at(at).is_member(name)
                {
                    let id = acquaint_profile::IdentifierId(view.canonical.0);
                    expected.insert(acquaint_profile::ProfileId(id).to_string());
                }
            }
            assert_eq!(kept, expected, "{when}: {name}");
        }
    }

    /// Compares the story that continues an evaluation with the one that is read alone.
    async fn compare_stories(&self, when: &str) {
        for user in USERS.map(|user| format!("user_id:{user}")) {
            let mut stories = Vec::new();
            for fields in [&["story"][..], &["story", "measures"], &["story", "segments"]] {
                let fields = fields.iter().map(ToString::to_string).collect();
                let query = ProfileQuery { fields, verbose: true, ..ProfileQuery::default() };
                stories.push(self.service.profile(&user, &query).await.unwrap().story.unwrap());
            }
            assert_eq!([&stories[1], &stories[2]], [&stories[0]; 2], "{when}: {user}");
        }
    }

    pub(super) async fn undo_import(&self, run: ImportRun) {
        let (node, mut request) = (&self.node, ImportUndoRequest::default());
        loop {
            let step = node.lifecycle.undo_import(&node.ingest, &caller(node), run, &request).await;
            let Some(next) = step.unwrap().next else { return };
            request.page = Some(next);
        }
    }

    async fn expire(&self, days: i64) {
        let (lifecycle, caller) = (&self.node.lifecycle, caller(&self.node));
        lifecycle.set_retention(&caller, typed(json!({"interactionsDays": days}))).await.unwrap();
        while lifecycle.retention(&caller).await.unwrap().sweeping {
            self.settle().await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn records_follow_late_messages_retention_undo_and_restarts() {
    for seed in 0..3 {
        let (mut shop, rng, start) = (Shop::new().await, &mut StdRng::seed_from_u64(seed), now());
        let (mut at, mut days) = (Timestamp(start + HOUR), 38);
        let (mut facts, mut runs, mut served) = (Vec::new(), Vec::new(), 0);
        let batch = |rng: &mut StdRng, size| Vec::from_iter((0..size).map(|_| message(rng, start)));
        shop.node.segments.simulate_time(at);
        if seed == 2 {
            shop.node.segments.simulate_short_turns();
        }
        shop.send(&batch(rng, 200)).await;
        for (name, when) in ["a", "b"].into_iter().zip(conditions()) {
            shop.put(name, json!({"when": when})).await.unwrap();
        }
        // Every kind of step happens in each history.
        for step in 0..30 {
            let kind = if step < 10 { step } else { rng.random_range(0..14) };
            match kind {
                0 => facts.extend(shop.link("ada", USERS[rng.random_range(1..3)]).await),
                1 => {
                    let import_run = Some(ImportRun::random());
                    let options = IngestOptions { import_run, ..IngestOptions::default() };
                    try_ingest(&shop.node, &batch(rng, 20), &options).await.unwrap();
                    runs.extend(import_run);
                }
                2 if !facts.is_empty() => shop.service.undo_fact(&facts.remove(0)).await.unwrap(),
                3 if !runs.is_empty() => {
                    shop.undo_import(runs.remove(0)).await;
                    // As many new messages would hide the removal from a count.
                    ingest(&shop.node, &batch(rng, 20)).await;
                }
                4 => {
                    let when = conditions().choose(rng).unwrap().clone();
                    shop.put(["a", "b", "c"][step % 3], json!({"when": when})).await.unwrap();
                }
                5 => at.0 += DAY / 2,
                6 => {
                    days -= 2;
                    shop.expire(days).await;
                }
                7 => {
                    shop.node.stop_workers().await;
                    ingest(&shop.node, &batch(rng, 5)).await;
                    shop = shop.restart(|_| ()).await;
                }
                _ => drop(ingest(&shop.node, &batch(rng, 3)).await),
            }
            shop.node.segments.simulate_time(at);
            let when = format!("seed {seed}, step {step} of kind {kind}");
            shop.compare_records(at, &format!("{when}, ahead of the evaluator"));
            shop.settle().await;
            served += shop.compare_records(at, &when);
            shop.compare_members(at, &when).await;
            shop.compare_stories(&when).await;
        }
        assert!(served > 120, "seed {seed}: {served} of 180 reads had a complete record");
        let measures = shop.measures().await;
        shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
        shop.node.segments.simulate_time(at);
        assert_eq!(shop.measures().await, measures, "seed {seed}");
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_record_beyond_the_limit_of_a_history_keeps_its_older_orders() {
    let (shop, start) = (Shop::new().await, now());
    shop.put("buyers", json!({"when": {"did": "Order Completed"}})).await.unwrap();
    let order = |ago: i64| {
        event("ada", "Order Completed", start - ago, json!({"order_id": ago, "total": 5}))
    };
    let clicks =
        Vec::from_iter((1..10_000).map(|ago| event("ada", "Viewed", start - ago, json!({}))));
    for batch in clicks.chunks(500) {
        ingest(&shop.node, batch).await;
    }
    let click = |time| event("ada", "Viewed", time, json!({}));
    for (step, message) in [
        order(DAY),
        click(start),
        click(start + 1),
        order(2 * DAY),
        click(start - 3 * DAY),
        order(7),
    ]
    .into_iter()
    .enumerate()
    {
        ingest(&shop.node, &[message]).await;
        shop.compare_records(Timestamp(start + HOUR), &format!("step {step}, ahead"));
        shop.settle().await;
        assert_eq!(shop.compare_records(Timestamp(start + HOUR), &format!("step {step}")), 2);
        assert_eq!(shop.members("buyers").await.len(), 1);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_customer_leaves_no_record() {
    let (shop, rng) = (Shop::new().await, &mut StdRng::seed_from_u64(1));
    let messages = (0..400).map(|_| message(rng, now()));
    shop.send(&Vec::from_iter(messages.filter(|one| one["anonymousId"].is_null()))).await;
    shop.link("ada", "bob").await.unwrap();
    let rows = || {
        let store = shop.node.local.derived().store().unwrap();
        let (view, workspace) = (store.view(), caller(&shop.node).workspace);
        let range = acquaint_experience_rows::records::Records { view: &view, workspace }.range();
        let mut count = 0;
        let visit = |_: &[u8], _: &[u8]| {
            count += 1;
            Ok::<_, acquaint_error::Error>(std::ops::ControlFlow::Continue(()))
        };
        view.for_each(&range.start, &[], visit).unwrap();
        count
    };
    shop.settle().await;
    assert!(rows() > 5, "each customer has several pages");
    shop.erase(&["ada", "cleo"]).await;
    crate::support::until("the end of all records", || rows() == 0).await;
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_record_ends_where_the_history_does_despite_undone_rows() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = crate::support::config(directory.path(), 2);
    config.read.bytes_max = 1 << 20;
    let node = acquaint_node::Node::open(config).await.unwrap();
    let service = acquaint_node::NodeService::new(node.clone(), caller(&node));
    let shop = Shop { node, service, cursor: "start".to_owned(), directory };
    let start = now();
    let views = |count: i64, days: i64| {
        let wide = json!({"first": "a".repeat(2_000), "second": "b".repeat(2_000)});
        let view = |place| event("ada", "Viewed", start - days * DAY + place, wide.clone());
        Vec::from_iter((0..count).map(view))
    };
    shop.send(&views(40, 10)).await;
    let run = ImportRun::random();
    let options = IngestOptions { import_run: Some(run), ..IngestOptions::default() };
    try_ingest(&shop.node, &views(30, 5), &options).await.unwrap();
    shop.undo_import(run).await;
    shop.measures().await;
    shop.send(&views(30, 1)).await;
    shop.compare_records(Timestamp(start), "after the undo");
    shop.node.shutdown().await;
}
