//! Accounts and the segments of their members are a function of the messages and the merges.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::Service;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::super::{HOUR, Shop, now};
use super::{account, group, removal};

/// One id begins the other.
const ACCOUNTS: [&str; 2] = ["a", "ab"];

fn user(rng: &mut StdRng) -> String {
    format!("user-{}", rng.random_range(0..6))
}

/// A message of few times, so that many are equal.
fn message(rng: &mut StdRng, start: i64, number: usize) -> Value {
    let (user, id) = (user(rng), ACCOUNTS[rng.random_range(0..2)]);
    let time = start + rng.random_range(0..3) + number as i64 / 12;
    let mut message = match rng.random_range(0..6) {
        0 => removal(&user, id, time),
        1 => group(&user, id, time, json!({"plan": null, "plans": number})),
        2 | 3 => group(&user, id, time, json!({"plan": "free"})),
        _ => group(&user, id, time, json!({"plan": "gold"})),
    };
    message["messageId"] = format!("m{number}").into();
    message
}

async fn check(shop: &Shop, sent: &mut [Value], place: &str) {
    // The sort is stable, so the messages of one time keep the order of their receipt.
    sent.sort_by_key(|one| ["timestamp", "type"].map(|name| one[name].to_string()));
    let mut gold = BTreeSet::new();
    for id in ACCOUNTS {
        let (mut members, mut traits) = (BTreeSet::new(), BTreeMap::new());
        for one in sent.iter() {
            let profile = shop.id(one["userId"].as_str().unwrap()).await;
            if one["groupId"] == id {
                members.insert(profile);
                traits.extend(one["traits"].as_object().unwrap().clone());
            } else if one["context"]["groupId"] == id {
                members.remove(&profile);
            }
        }
        let found = account(&shop.service, id).await;
        assert_eq!(found.is_null(), traits.is_empty(), "{place}");
        let Some(listed) = found["members"].as_array() else { continue };
        traits.retain(|_, value| !value.is_null());
        assert_eq!(found["traits"], json!(traits), "{place}");
        assert_eq!(found["memberCount"], members.len(), "{place}");
        let listed = listed.iter().map(|one| one["id"].as_str().unwrap().to_owned());
        assert_eq!(BTreeSet::from_iter(listed), members, "{place}");
        gold.extend(members.into_iter().filter(|_| found["traits"]["plan"] == "gold"));
    }
    assert_eq!(shop.members("gold").await, gold, "{place}");
}

#[tokio::test(flavor = "multi_thread")]
async fn accounts_follow_messages_merges_and_their_undoing() {
    for seed in 0..2 {
        let (mut shop, rng) = (Shop::new().await, &mut StdRng::seed_from_u64(seed));
        let (start, mut sent, mut facts) = (now() - HOUR, Vec::new(), Vec::new());
        if seed == 1 {
            shop.node.segments.simulate_short_turns();
        }
        shop.watch("gold").await;
        for step in 0..30 {
            match rng.random_range(0..5) {
                0 => facts.extend(shop.link(&user(rng), &user(rng)).await),
                1 if !facts.is_empty() => shop.service.undo_fact(&facts.remove(0)).await.unwrap(),
                _ => {
                    let batch = [0, 1, 2].map(|place| message(rng, start, 3 * step + place));
                    shop.send(&batch).await;
                    sent.extend(batch);
                }
            }
            check(&shop, &mut sent, &format!("seed {seed}, step {step}")).await;
        }
        shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
        shop.settle().await;
        check(&shop, &mut sent, &format!("seed {seed}, new build")).await;
        shop.node.shutdown().await;
    }
}
