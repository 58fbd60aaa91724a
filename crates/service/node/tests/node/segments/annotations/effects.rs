//! Annotations feed stories, measures, conditions and triggers, each with its mark.

use acquaint_api::Service;
use acquaint_ingest::Occasion;
use acquaint_node::NodeService;
use acquaint_storage::Key;
use serde_json::{Value, json};

use super::{chat, profile};
use crate::segments::{AT, HOUR, Shop, event, now, typed};
use crate::support::{assert_same, caller, comparable, state_as};

fn reason<'a>(profile: &'a Value, measure: &str, name: &str) -> &'a Value {
    let mut reasons = profile["measures"][measure]["reasons"].as_array().unwrap().iter();
    reasons.find(|reason| reason["name"] == name).map_or(&Value::Null, |reason| &reason["says"])
}

#[tokio::test(flavor = "multi_thread")]
async fn inferred_values_count_and_are_marked() {
    let shop = Shop::new().await;
    let answer = json!({"survey": "nps", "score": 2, "comment": "Late"});
    let mut scored = answer.clone();
    for (name, value) in
        [("sentiment", json!(0.5)), ("topic", json!("Price")), ("leaving", json!(false))]
    {
        scored[name] = value;
    }
    shop.send(&[
        chat("ada", HOUR),
        chat("ada", 0),
        event("bob", "Survey Answered", now(), answer),
        event("cy", "Survey Answered", now(), scored),
    ])
    .await;
    let other_rows = || {
        state_as(&shop.node, |key, row| {
            comparable(key, row).filter(|_| !matches!(key, Key::Interaction { .. }))
        })
    };
    assert_eq!(profile(&shop.service, "ada").await["emotion"], json!({"n": 0}));
    let before = other_rows();
    assert_eq!(shop.annotate(Occasion::Live).await, 4);
    assert_eq!(shop.annotate(Occasion::Live).await, 0);
    assert_same(&before, &other_rows(), "no evidence, visit or count");

    let ada = profile(&shop.service, "ada").await;
    assert_eq!(ada["interactions"][0]["annotation"]["source"], "model:small");
    assert_eq!(ada["interactions"][0]["context"], Value::Null);
    let conversation = &ada["story"]["conversations"][0];
    assert_eq!(
        conversation["sentiment"],
        json!({"peak": -0.9, "end": -0.9, "peakEnd": -0.9, "inferred": true})
    );
    assert_eq!(conversation["inferredTopic"], "delivery");
    assert_eq!(
        (&ada["emotion"]["inferred"], &ada["emotion"]["label"]),
        (&json!(2), &json!("angry"))
    );
    assert_eq!(reason(&ada, "risk", "leaving"), "means to leave (inferred)");
    assert_eq!(reason(&ada, "risk", "bad_experiences"), "2 bad experiences (inferred)");
    assert_eq!(reason(&ada, "friction", "repeated_contact"), "repeated contact (inferred)");

    // The values of the sender win.
    let cy = profile(&shop.service, "cy").await;
    assert_eq!((&cy["emotion"]["last"], &cy["emotion"]["inferred"]), (&json!(0.5), &Value::Null));
    assert_eq!(cy["measures"]["friction"]["score"], 0);
    assert_eq!(reason(&cy, "risk", "bad_experiences"), "a bad experience");
    assert!(reason(&cy, "risk", "leaving").is_null());

    let nps = shop.service.measure("nps", &typed(json!({"by": "topic"})), AT).await.unwrap();
    let groups = Vec::from_iter(nps.groups.iter().map(|one| (&*one.key, one.n, one.inferred)));
    assert_eq!((groups, nps.inferred), (vec![("delivery", 1, Some(1)), ("price", 1, None)], None));
    let sentiment = shop.service.measure("sentiment", &Default::default(), AT).await.unwrap();
    assert_eq!((sentiment.n, sentiment.inferred), (4, Some(3)));

    let leaves = json!([{"measure": "leaving", "is": true}, {"measure": "topics", "is": "delivery"},
        {"emotion": "angry"},
        {"did": "Live Chat Message Sent", "where": {"sentiment": {"at_most": -0.5}}}]);
    shop.put("furious", json!({"when": {"all": leaves}})).await.unwrap();
    let why = shop.service.explain_membership("user_id:ada", "furious", AT).await.unwrap();
    assert!(why.member && why.conditions.iter().all(|one| one.inferred), "{why:?}");
    shop.send(&[event("ada", "Order Completed", now(), json!({"order_id": 1, "total": 5}))]).await;
    assert!(shop.members("furious").await.is_empty());
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_live_annotation_of_a_live_message_fires() {
    let mut shop = Shop::new().await;
    let leaving =
        json!({"when": {"measure": "leaving", "is": true}, "trigger": {"backfill": true}});
    shop.put("leaving", leaving).await.unwrap();
    for (user, ago, occasion, news) in [
        ("ada", 0, Occasion::Live, "entered message!"),
        ("bob", 0, Occasion::History, "entered rebuild"),
        ("cy", 48 * HOUR, Occasion::Live, "entered rebuild"),
    ] {
        shop.send(&[chat(user, ago)]).await;
        shop.annotate(occasion).await;
        assert_eq!(shop.news().await, news, "{user}");
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purpose_sees_no_more_than_of_the_original() {
    let shop = Shop::new().await;
    let policy = "[purpose.texts]\nfields = [\"interactions\"]\n\
        [purpose.scores]\nfields = [\"sentiment\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    shop.send(&[chat("ada", 0)]).await;
    shop.annotate(Occasion::Live).await;
    for (purpose, has_topic) in [("texts", true), ("scores", false)] {
        let caller = caller(&shop.node).for_purpose(Some(purpose)).unwrap();
        let seen = profile(&NodeService::new(shop.node.clone(), caller), "ada").await.to_string();
        assert_eq!(seen.contains("delivery"), has_topic, "{seen}");
        assert!(["-0.9", "angry", "leav"].iter().all(|value| !seen.contains(value)), "{seen}");
    }
    shop.node.shutdown().await;
}
