//! Kept results equal new ones, and the transitions add up to the members. Triggers pair up.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::Service;
use acquaint_api::experience::TransitionKind::{Entered, Inherited};
use acquaint_node::Timestamp;
use acquaint_query::LookupOptions;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, event, now, typed};
use crate::support::{counter, lookup, lookup_with};

const NAMES: [&str; 3] = ["a", "b", "c"];

fn user(rng: &mut StdRng) -> String {
    format!("user-{}", rng.random_range(0..10))
}

fn message(rng: &mut StdRng) -> Value {
    let (name, properties) = match rng.random_range(0..6) {
        4 | 5 => ("Consent Updated", json!({"purpose": "mail", "granted": rng.random_bool(0.7)})),
        0 => ("Order Completed", json!({"order_id": rng.random::<u16>(), "total": 20})),
        1 => ("Survey Answered", json!({"survey": "nps", "score": rng.random_range(0..=10)})),
        _ => ("Called", json!({})),
    };
    let mut message =
        event(&user(rng), name, now() - rng.random_range(0..3) * 20 * HOUR, properties);
    if rng.random_bool(0.4) {
        message["anonymousId"] = format!("browser-{}", rng.random_range(0..6)).into();
        rng.random_bool(0.6).then(|| message["userId"].take());
    }
    message
}

fn definition(rng: &mut StdRng, name: &str) -> Value {
    let trigger = json!({"purpose": (name != "a").then_some("mail"), "backfill": name != "b"});
    json!({"trigger": trigger, "when": match rng.random_range(0..3) {
        _ if name == "c" => json!({"not": {"in_segment": "a"}}),
        0 => json!({"measure": "orders", "is": rng.random_range(1..3)}),
        1 => json!({"measure": "nps.last", "at_most": 6}),
        _ => json!({"did": "Called", "times": {"at_least": 2}, "within": "3d"}),
    }})
}

#[tokio::test(flavor = "multi_thread")]
async fn members_follow_messages_merges_definitions_and_time() {
    for seed in 0..3 {
        let (mut shop, rng) = (Shop::new().await, &mut StdRng::seed_from_u64(seed));
        let (mut time, mut facts) = (Timestamp(now() + HOUR), Vec::new());
        let mut copy = BTreeMap::from(NAMES.map(|name| (name, BTreeSet::new())));
        let mut open = BTreeSet::new();
        shop.node.segments.simulate_time(time);
        if seed == 2 {
            shop.node.segments.simulate_short_turns();
        }
        for name in NAMES {
            shop.put(name, definition(rng, name)).await.unwrap();
        }
        for step in 0..40 {
            match rng.random_range(0..9) {
                0 | 1 => facts.extend(shop.link(&user(rng), &user(rng)).await),
                2 if !facts.is_empty() => shop.service.undo_fact(&facts.remove(0)).await.unwrap(),
                3 => drop(shop.put("a", definition(rng, "a")).await.unwrap()),
                4 => time.0 += 13 * HOUR,
                _ => shop.send(&[message(rng), message(rng), message(rng)]).await,
            }
            shop.node.segments.simulate_time(time);
            for one in shop.transitions().await {
                let members = copy.get_mut(one.segment.as_str()).unwrap();
                let entry = (one.segment.clone(), one.profile_id.clone());
                match one.kind {
                    _ if !one.fired => assert!(one.reason.is_some(), "seed {seed}: {one:?}"),
                    Entered => assert!(open.insert(entry), "seed {seed}: {one:?}"),
                    // Only without `backfill` does a customer get into an audience quietly.
                    _ => assert!(open.remove(&entry) || one.segment == "b", "seed {seed}: {one:?}"),
                }
                match one.kind {
                    _ if one.audience_only => {}
                    Entered | Inherited => assert!(members.insert(one.profile_id), "seed {seed}"),
                    _ => drop(members.remove(&one.profile_id)),
                }
            }
            for name in NAMES {
                let fresh = typed(json!({"when": {"in_segment": name}}));
                let fresh = shop.service.preview_segment(&fresh, AT).await.unwrap().members;
                let fresh: BTreeSet<_> = fresh.into_iter().map(|member| member.id).collect();
                assert_eq!(shop.members(name).await, fresh, "seed {seed}, step {step}, {name}");
                assert_eq!(copy[name], fresh, "seed {seed}, step {step}, {name}");
            }
            for (name, id) in &open {
                let holder = lookup(&shop.node, id).await.unwrap();
                let consent = json!(holder)["consents"].to_string();
                assert!(copy[name.as_str()].contains(&holder.id), "seed {seed}, step {step}, {id}");
                assert!(
                    name == "a" || consent.contains(r#""granted":true"#),
                    "seed {seed}: {consent}"
                );
            }
        }
        let measures = shop.measures().await;
        shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
        shop.node.segments.simulate_time(time);
        assert_eq!(shop.measures().await, measures, "seed {seed}");
        for name in NAMES {
            assert_eq!(shop.members(name).await, copy[name], "seed {seed}, {name}");
        }
        assert_eq!(shop.news().await, "", "seed {seed}");
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_number_leads_to_its_customers() {
    let shop = Shop::new().await;
    let answers = (0..300).map(|number| {
        let score = [10, 9, 9, 0, 6, 7, 7, 8, 8, 8][number % 10];
        let properties = json!({"survey": "nps", "score": score, "text": format!("a {score}")});
        event(&format!("user-{number}"), "Survey Answered", now() - HOUR, properties)
    });
    shop.send(&answers.collect::<Vec<_>>()).await;
    shop.put("fans", json!({"when": {"measure": "nps.last", "at_least": 9}})).await.unwrap();
    for (query, value, n) in [(json!({}), 10.0, 300), (json!({"segment": "fans"}), 100.0, 90)] {
        let nps = shop.service.measure("nps", &typed(query), AT).await.unwrap();
        assert_eq!((nps.value.unwrap().as_f64(), nps.n), (Some(value), n));
    }
    let customers = async |name, query| {
        shop.service.measure_customers(name, &typed(query), AT).await.unwrap().total
    };
    assert_eq!(customers("nps", json!({"class": "detractor"})).await, 60);
    let stages = shop.service.journey(&Default::default(), AT).await.unwrap().stages;
    assert_eq!(stages.iter().map(|stage| stage.customers).sum::<u64>(), 300);
    for stage in stages {
        assert_eq!(
            customers("stages", json!({"by": "stage", "group": stage.name})).await,
            stage.customers
        );
    }
    let comments = shop.service.comments(&Default::default(), AT).await.unwrap().comments;
    assert_eq!(comments.iter().filter(|one| ["a 0", "a 6"].contains(&&*one.text)).count(), 20);
    let answers = shop.service.persona("fans", AT).await.unwrap().answers;
    assert_eq!(json!(answers), json!([{"name": "nps promoter", "count": 90}]));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cached_profile_follows_definitions_and_clicks_hide_no_answer() {
    let shop = Shop::new().await;
    let answer = |score, ago| {
        event("ada", "Survey Answered", now() - ago, json!({"survey": "nps", "score": score}))
    };
    let clicks = (0..100).map(|_| event("ada", "Clicked", now(), json!({})));
    shop.send(&clicks.chain([answer(3, 2 * HOUR)]).collect::<Vec<_>>()).await;
    let read = async |fields: &str| {
        let options = LookupOptions::new(Some(fields.split(',')), false, 0).unwrap();
        json!(lookup_with(&shop.node, "user_id:ada", &options).await.unwrap())
    };
    assert_eq!(read("segments").await["segments"], json!([]));
    shop.put("sad", json!({"when": {"measure": "nps.last", "at_most": 6}})).await.unwrap();
    assert_eq!(read("segments").await["segments"], json!(["sad"]));
    for _ in 0..2 {
        assert_eq!(read("story,measures,stage,emotion").await["measures"]["nps"]["score"], 3);
    }
    assert!(counter(&shop.node, "acquaint_answer_cache_hits_total") > 0);
    shop.send(&[answer(10, HOUR)]).await;
    assert_eq!(read("segments").await["segments"], json!([]));
    shop.node.shutdown().await;
}
