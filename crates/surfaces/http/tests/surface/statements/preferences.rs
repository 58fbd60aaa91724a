//! Preferences with several values and spellings.

use serde_json::{Value, json};

use super::ago;
use crate::{BASIC, Surface, TOKEN};

fn sorted(preferences: &Value) -> Vec<String> {
    let all = preferences.as_array().into_iter().flatten();
    let mut values: Vec<_> = all.map(|one| one["value"].as_str().unwrap().to_owned()).collect();
    values.sort();
    values
}

#[tokio::test]
async fn both_reads_agree_and_a_response_names_what_it_replaced() {
    let surface = Surface::open().await;
    let fast = json!({"type": "identify", "userId": "ada", "timestamp": ago(-2),
        "traits": {"preferences": {"Food Wish": "fish"}}});
    surface.batch(BASIC, &[fast]).await;
    let one = |value: &str| json!({"value": value});
    let more = |value: &str| json!({"value": value, "several": true});
    for (topic, body, replaced, expected) in [
        ("food_wish", one("vegan"), "fish", "vegan"),
        ("FOOD-WISH", more("nuts"), "", "nuts vegan"),
        ("food_wish", more("salt"), "", "nuts salt vegan"),
        ("food_wish?value=Vegan", Value::Null, "vegan", "nuts salt"),
        ("food_wish", json!({"value": "tea", "inferred": true}), "", "nuts salt tea"),
        ("food_wish", Value::Null, "nuts salt tea", ""),
        ("food_wish", more("rice"), "", "rice"),
        ("food_wish", one("bread"), "rice", "bread"),
        ("food_wish", json!({"value": "soup", "inferred": true}), "", "bread"),
    ] {
        let method = if body.is_null() { "DELETE" } else { "PUT" };
        let line = format!("{method} /v1/profiles/user_id:ada/preferences/{topic}");
        let answer = surface.ask(&line, TOKEN, body.to_string()).await.json();
        assert_eq!(answer["effective"], body["value"] != "soup", "{line}: {answer}");
        assert_eq!(sorted(&answer["replaced"]).join(" "), replaced, "{line} {body}");
        for query in ["", "?scope=x", "?topic=food-wish"] {
            let read = surface.get(&format!("/v1/profiles/user_id:ada/preferences{query}")).await;
            assert_eq!(sorted(&read.json()["preferences"]).join(" "), expected, "{line} {query}");
        }
    }
    assert_eq!(surface.profile("user_id:ada").await["preferences"][0]["topic"], "Food Wish");
    let blind = surface.put(BASIC, "user_id:ada/preferences/food_wish", one("cake")).await;
    assert!(
        blind.status == 200 && !blind.text.contains("bread"),
        "a write key reads nothing: {blind:?}"
    );
}

#[tokio::test]
async fn spellings_in_messages_are_one_topic_and_scope() {
    let surface = Surface::open().await;
    let stated = |topic, scope, value, age| {
        json!({"type": "track", "userId": "ada", "event": "Preference Stated", "timestamp": ago(age),
            "properties": {"topic": topic, "scope": scope, "value": value}})
    };
    let both = [
        stated("contact_channel", "my_shop", "mail", 9),
        stated("Contact Channel", "My Shop", "chat", 5),
    ];
    surface.batch(BASIC, &both).await;
    for query in ["", "?scope=my-shop"] {
        let read = surface.get(&format!("/v1/profiles/user_id:ada/preferences{query}")).await;
        assert_eq!(sorted(&read.json()["preferences"]), ["chat"]);
    }
}
