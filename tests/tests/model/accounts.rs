//! Accounts in the history: their messages, and the law that they keep.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_testing::Server;
use serde_json::{Value, json};

const ACCOUNTS: [&str; 2] = ["north", "south"];

/// Makes a joining or a removal of every third message with a login, at the same time.
pub(super) fn beside(messages: &[Value]) -> Vec<Value> {
    let with_login = messages.iter().filter(|one| one["userId"].is_string()).step_by(3);
    let statement = |(number, one): (usize, &Value)| {
        let id = ACCOUNTS[number % 2];
        let mut message = match number % 5 {
            4 => {
                json!({"type": "track", "event": "Account Removed User", "context": {"groupId": id}})
            }
            _ => json!({"type": "group", "groupId": id, "traits": {"seats": number}}),
        };
        message["messageId"] = format!("{}-account", one["messageId"].as_str().unwrap()).into();
        message["userId"] = one["userId"].clone();
        message["timestamp"] = one["timestamp"].clone();
        message
    };
    with_login.enumerate().map(statement).collect()
}

/// Law: traits, members and totals are a function of the interactions that customers have now.
pub(super) async fn the_interactions_decide_the_accounts(server: &Server) {
    let export = String::from_utf8(server.export_settled().await).unwrap();
    let lines = Vec::from_iter(export.lines().map(|line| line.parse::<Value>().unwrap()));
    let mut interactions = Vec::from_iter(lines.iter().filter_map(|line| line.get("interaction")));
    interactions.sort_by_key(|one| ["time", "type", "sequence"].map(|name| one[name].as_str()));
    let begun = std::time::Instant::now();
    while server.get("/v1/accounts").await.1["pending"] != false {
        assert!(begun.elapsed().as_secs() < 60, "the accounts were not derived in time");
    }
    for id in ACCOUNTS {
        let (mut members, mut traits) = (BTreeSet::new(), BTreeMap::new());
        for one in &interactions {
            if one["type"] == "group" && one["event"] == id {
                members.insert(one["profileId"].as_str());
                traits.extend(one["traits"].as_object().unwrap());
            } else if one["context"]["groupId"] == id {
                members.remove(&one["profileId"].as_str());
            }
        }
        let (status, found) = server.get(&format!("/v1/accounts/{id}?consistency=strong")).await;
        assert_eq!(status == 404, traits.is_empty(), "{found}");
        if traits.is_empty() {
            continue;
        }
        assert_eq!(found["traits"], json!(traits), "{found}");
        let listed = found["members"].as_array().unwrap().iter().map(|one| one["id"].as_str());
        assert_eq!(BTreeSet::from_iter(listed), members);
        assert_eq!(found["memberCount"], members.len());
        let placed = interactions.iter().filter(|one| one["event"] == "Order Completed");
        let own = placed.filter(|order| accounts_at(&interactions, order) == [id].into());
        assert_eq!(orders(&found), own.count() as u64, "{found}");
    }
}

/// The accounts of the customer of an order at its time. The interactions are in order of time.
fn accounts_at<'a>(interactions: &[&'a Value], order: &Value) -> BTreeSet<&'a str> {
    let mut accounts = BTreeSet::new();
    let own = interactions.iter().filter(|one| one["profileId"] == order["profileId"]);
    for one in own.take_while(|one| one["time"].as_str() <= order["time"].as_str()) {
        if one["type"] == "group" {
            accounts.extend(one["event"].as_str());
        } else if let Some(id) = one["context"]["groupId"].as_str() {
            accounts.remove(id);
        }
    }
    accounts
}

fn orders(of: &Value) -> u64 {
    of["orders"].as_object().unwrap().values().map(|sum| sum["orders"].as_u64().unwrap()).sum()
}
