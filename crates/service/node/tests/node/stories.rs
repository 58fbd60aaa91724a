//! The index of notable interactions: its cost, aliases, and merges.

use std::sync::Arc;

use acquaint_api::profiles::{FactStatement, ProfileBody};
use acquaint_config::Config;
use acquaint_customer_view::{Depth, ReadContext};
use acquaint_experience_rows::HasExperience;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_query::{LookupOptions, stored_past};
use acquaint_storage::{GroupId, ReadBudget};
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::feed_reader;
use super::support::{
    assert_same, caller, config, counter, ingest, key, lookup_with, open, state, until,
};

fn event(user: &str, second: i64, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": user, "messageId": format!("m{second:05}"), "event": event,
        "timestamp": Timestamp(1_767_225_600_000 + second * 1_000).to_string(), "properties": properties})
}

fn history(user: &str) -> Vec<Value> {
    vec![
        event(user, 1, "Order Completed", json!({"order_id": "A", "total": "80 EUR"})),
        event(user, 2, "Order Cancelled", json!({"order_id": "A"})),
        event(user, 3, "Promise Made", json!({"what": "a call"})),
        event(user, 4, "Trip Bought", json!({"pnr": "K7", "fare": "300 EUR"})),
        event(user, 5, "Seat Chosen", json!({"seat": "14C"})),
    ]
}

async fn told(node: &Arc<Node>, key: &str) -> ProfileBody {
    let options = LookupOptions::new(Some(["orders", "story"]), false, 0).unwrap();
    ProfileBody { id: String::new(), ..lookup_with(node, key, &options).await.unwrap() }
}

#[tokio::test(flavor = "multi_thread")]
async fn clicks_hide_nothing_and_cost_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let workspace = node.local.workspace(caller(&node).workspace).unwrap();
    let mut costs = Vec::new();
    for (user, clicks) in [("few", 30), ("all", 3_000)] {
        let mut sent = history(user);
        sent.extend((0..clicks).map(|at| event(user, 10 + at, "Product Viewed", json!({}))));
        for batch in sent.chunks(500) {
            ingest(&node, batch).await;
        }
        let budget = ReadBudget { bytes_max: 1 << 30, memory_only: false, cancelled: None };
        let context =
            ReadContext::new(&node.local, &workspace, Default::default(), Some(budget)).unwrap();
        let view = context.profile(&key(&format!("user_id:{user}"))).unwrap();
        let folded = context.fold(&view).unwrap();
        let (disclosed, before) = (context.disclosed_of(&view, &folded), context.view.spent());
        let told = context.story(&view, &folded, &disclosed, Depth::Recent).unwrap();
        costs.push(context.view.spent() - before);
        assert_eq!(
            (told.story.orders.len(), told.story.matters.len(), told.truncated),
            (1, 1, false)
        );
        assert!(told.story.events.iter().any(|one| one.name == "seat_chosen"));
    }
    assert!(costs[0] > 0 && costs[0] == costs[1], "{costs:?}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn story_and_measures_read_each_interaction_once() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let workspace = node.local.workspace(caller(&node).workspace).unwrap();
    // A long history has its latest 64 rows, and one of each earlier event.
    for (user, clicks, rows) in [("few", 3, 8), ("some", 100, 105), ("many", 400, 69)] {
        let mut sent = history(user);
        sent.extend((0..clicks).map(|at| event(user, 10 + at, "Product Viewed", json!({}))));
        ingest(&node, &sent).await;
        let context = ReadContext::for_derived_data(&node.local, &workspace).unwrap();
        let view = context.profile(&key(&format!("user_id:{user}"))).unwrap();
        let story = |folded| {
            let disclosed = context.disclosed_of(&view, folded);
            context.story(&view, folded, &disclosed, Depth::Recent).unwrap().story
        };
        let (alone, shared) = (context.fold(&view).unwrap(), context.fold(&view).unwrap());
        let past = |depth| {
            let (definitions, mut ids) = (&workspace.experience().definitions, Vec::new());
            stored_past(&context, &view, &shared, definitions, depth, |one| {
                ids.push(one.message_id.clone())
            })
            .unwrap();
            ids
        };
        let recent = past(Depth::Recent);
        assert_eq!(story(&shared), story(&alone), "{user}");
        assert_eq!(past(Depth::Recent), recent, "{user}");
        assert_eq!(shared.interactions_read(), rows, "{user}");
        // A longer page continues after the kept rows.
        let all = past(Depth::Notable);
        assert!(all.len() == sent.len() && all.is_sorted_by(|a, b| a > b), "{user}: {all:?}");
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lookup_of_rows_in_files_is_computed_once() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    // Their workers would read the rows first.
    (config.search.enabled, config.experience.enabled) = (false, false);
    let node = Node::open(config.clone()).await.unwrap();
    ingest(&node, &history("ada")).await;
    let expected = told(&node, "user_id:ada").await;
    node.shutdown().await;
    drop(node);

    // Another worker can still be the first to read them.
    for _ in 0..20 {
        let node = Node::open(config.clone()).await.unwrap();
        let misses = || node.local.store().statistics().unwrap().cache_misses;
        let before = misses();
        assert_eq!(told(&node, "user_id:ada").await, expected);
        let was_in_files = misses() > before;
        assert_eq!(counter(&node, "acquaint_reads_repeated_total"), 0);
        node.shutdown().await;
        if was_in_files {
            return;
        }
    }
    panic!("the rows were always in memory");
}

#[tokio::test(flavor = "multi_thread")]
async fn aliases_apply_to_the_past_and_can_be_taken_back() {
    let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let run = async |directory: usize, has_aliases: bool| {
        let mut config: Config = config(directories[directory].path(), 1);
        if has_aliases {
            let aliases = &mut config.workspaces[0].aliases;
            aliases.events.insert("trip_bought".into(), "Order Completed".into());
            let names = [("PNR", "order_id"), ("fare", "total")];
            aliases.properties = names.map(|(own, standard)| (own.into(), standard.into())).into();
        }
        let node = Node::open(config).await.unwrap();
        ingest(&node, &history("ada")).await;
        until("the sweep", || !node.local.replica().has_refolds(GroupId::Anchors(0)).unwrap())
            .await;
        let revenue = told(&node, "user_id:ada").await.orders.unwrap()["EUR"].revenue.clone();
        assert_eq!(revenue, if has_aliases { "300.00" } else { "0.00" });
        let rows = state(&node);
        node.shutdown().await;
        rows
    };
    let plain = run(0, false).await;
    assert_same(&run(0, true).await, &run(1, true).await, "with aliases");
    assert_same(&run(0, false).await, &plain, "without them again");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_gives_the_story_of_one_customer_and_its_undoing_both_again() {
    const EVENTS: [&str; 7] = [
        "Order Completed",
        "Order Refunded",
        "Order Cancelled",
        "Promise Made",
        "Promise Kept",
        "Chat Message Sent",
        "Payment Failed",
    ];
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 3).await;
    for seed in 0..8 {
        let (mut random, mut sent) = (StdRng::seed_from_u64(seed), Vec::new());
        for second in 0..40 {
            let id = random.random_range(1..5);
            let properties = json!({"order_id": id, "id": id, "conversation_id": id, "total": second, "text": second});
            let whole =
                event(&format!("w{seed}"), second, EVENTS.choose(&mut random).unwrap(), properties);
            let mut part = whole.clone();
            part["userId"] = json!(format!("{}{seed}", ["a", "b"].choose(&mut random).unwrap()));
            sent.extend([whole, part.clone(), part]);
        }
        sent.shuffle(&mut random);
        ingest(&node, &sent).await;
        let [whole, a, b] = ["w", "a", "b"].map(|name| format!("user_id:{name}{seed}"));
        let apart = [told(&node, &a).await, told(&node, &b).await];
        let fact =
            feed_reader::state(&node, FactStatement::MustLink { a: a.clone(), b: b.clone() }).await;
        assert_eq!(told(&node, &a).await, told(&node, &whole).await, "seed {seed}");
        node.undo_fact(&caller(&node), &fact).await.unwrap();
        assert_eq!([told(&node, &a).await, told(&node, &b).await], apart, "seed {seed}");
    }
    node.shutdown().await;
}
