//! The plan of a run, against a state that is made of the messages of earlier plans.

#![allow(clippy::unwrap_used)]

use acquaint_api::imports::SnapshotMessageBody;
use serde_json::Value;

use super::*;
use crate::Settings;
use crate::guess_tests::open;

/// The new messages of a run.
fn run_after(earlier: &[Value], table: &str) -> Vec<Value> {
    let mut all = all_after(earlier, table);
    all.retain(|one| !one["context"][SNAPSHOT_MEMBER]["digest"].is_null());
    all
}

fn all_after(earlier: &[Value], table: &str) -> Vec<Value> {
    let mut state = State::default();
    for (second, message) in earlier.iter().enumerate() {
        let mut body = SnapshotMessageBody::default();
        body.id = message["messageId"].as_str().unwrap().to_owned();
        body.time = format!("2026-01-01T00:00:{second:02}.000Z");
        body.traits = serde_json::from_value(message["traits"].clone()).unwrap_or_default();
        let consents = message["context"]["consent"]["categoryPreferences"].clone();
        body.consents = serde_json::from_value(consents).unwrap_or_default();
        body.mark = message["context"][SNAPSHOT_MEMBER].clone();
        state.add(body);
    }
    let lines = open(table, &Settings { name: "a.csv".into(), ..Settings::default() }).lines;
    let (name, run) = ("members".parse().unwrap(), "5c1d0e7a92b4".parse().unwrap());
    let plan = Plan::new((&name, None), run, state, lines).unwrap();
    plan.items.into_iter().map(|item| item.unwrap().json.parse().unwrap()).collect()
}

#[test]
fn the_mark_is_frozen() {
    let sent = run_after(&[], "userId,traits.email,timestamp\n7,a@b.example,TIME");
    let row = "de8450580690700ca66cf05289f0a8c5";
    let mark = json!({"name": "members", "row": row, "digest": "3c2409a87f7a91a2"});
    assert_eq!(sent[0]["context"], json!({"importSnapshot": mark}));
    assert!(sent[0]["messageId"].as_str().unwrap().starts_with("line-17373ca1"));
    assert_eq!(sent[0].get("timestamp"), None);
}

#[test]
fn a_run_repeats_the_id_of_a_message_that_still_holds() {
    let table = |row: &str| format!("userId,traits.email,traits.plan\n7,{row}");
    let first = run_after(&[], &table("a@b.example,gold"));
    for (row, repeats) in
        [("a@b.example,gold", true), ("a@b.example,silver", true), ("c@d.example,gold", false)]
    {
        let next = all_after(&first, &table(row));
        let is_repeated = next[0]["traits"] == json!({"email": "a@b.example"})
            && next[0]["messageId"] == first[0]["messageId"];
        assert_eq!(is_repeated, repeats, "{row}");
    }
}

#[test]
fn the_rows_of_one_customer_lose_no_refusal_and_no_address() {
    let table =
        "userId,traits.email,traits.plan,consent.mail\n7,a@b.example,old,no\n7,c@d.example,new,yes";
    let sent = run_after(&[], table);
    let [message] = &sent[..] else { panic!("{sent:?}") };
    assert_eq!(message["traits"], json!({"email": "c@d.example", "plan": "new"}));
    assert_eq!(message["context"]["consent"]["categoryPreferences"]["mail"], false);
    assert_eq!(message["context"]["externalIds"][0]["id"], "a@b.example");
    assert_eq!(run_after(&sent, table), Vec::<Value>::new());
}

#[test]
fn people_at_one_address_stay_two_rows() {
    let table = "traits.name,traits.email\nAda Hale,home@b.example\nOtto Lind,home@b.example";
    assert_eq!(run_after(&[], table).len(), 2);
}

#[test]
fn people_at_one_address_keep_their_ids_in_any_order() {
    let ids = |sent: &[Value]| Vec::from_iter(sent.iter().map(|one| one["anonymousId"].clone()));
    let table = |names: &[&str], tier: &str| {
        let rows = names.iter().map(|name| format!("\n{name},home@b.example,{tier}"));
        format!("traits.name,traits.email,traits.tier{}", String::from_iter(rows))
    };
    let first = run_after(&[], &table(&["Bob Ray", "Cat Ray"], "gold"));
    let [bob, cat] = [0, 1].map(|row| first[row]["anonymousId"].clone());
    assert_eq!(
        ids(&run_after(&first, &table(&["Cat Ray", "Bob Ray"], "new"))),
        [cat.clone(), bob.clone()]
    );
    // The same holds if one of them was erased, and so has no state.
    for earlier in [&first[..], &first[..1], &first[1..]] {
        assert_eq!(
            ids(&run_after(earlier, &table(&["Cat Ray"], "new"))),
            std::slice::from_ref(&cat)
        );
        let both = run_after(earlier, &table(&["Cat Ray", "Bob Ray"], "new"));
        assert_eq!(ids(&both), [cat.clone(), bob.clone()]);
    }
    let alone = run_after(&[], &table(&["Ann Ash"], "gold"));
    assert_eq!(ids(&run_after(&alone, &table(&["Ann Elm"], "gold"))), ids(&alone));
}

#[test]
fn a_refusal_is_sent_again_with_a_new_time_and_a_grant_is_not() {
    for (cell, count) in [("no", 1), ("yes", 0)] {
        let table =
            |day| format!("userId,consent.mail,timestamp\n7,{cell},2026-01-0{day}T10:00:00Z");
        let first = run_after(&[], &table(1));
        assert_eq!(run_after(&first, &table(1)).len(), 0);
        assert_eq!(run_after(&first, &table(2)).len(), count, "{cell}");
    }
}

#[test]
fn a_refusal_is_sent_again_with_a_new_address() {
    let table = |email| format!("userId,traits.email,consent.mail,consent.sms\n7,{email},no,yes");
    let sent = run_after(&run_after(&[], &table("a@b.example")), &table("c@d.example"));
    assert_eq!(sent[0]["context"]["consent"]["categoryPreferences"], json!({"mail": false}));
}

#[test]
fn memberships_and_dated_consents_are_sent_until_they_are_stored() {
    let table = |name| {
        format!(
            "userId,groupId,account.name,optout.mail:time,traits.n:number\n7,A1,{name},TIME,2.0"
        )
    };
    let first = run_after(&[], &table("Acme"));
    assert_eq!(first.len(), 3);
    assert_eq!(run_after(&first, &table("Acme")), Vec::<Value>::new());
    // A run has stopped after its first message.
    assert_eq!(run_after(&first[..1], &table("Acme")), first[1..]);
    let renamed = run_after(&first, &table("Zenith"));
    assert_eq!((renamed.len(), &renamed[0]["traits"]["name"]), (1, &json!("Zenith")));
    assert_eq!(run_after(&[first, renamed].concat(), &table("Acme")).len(), 1);
}
