//! Computed traits on a node: their users, their cache, and who may see them.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Caller, Scope};
use acquaint_api::experience::ExperienceSettings;
use acquaint_api::{ErrorCode, ProfileQuery, Service};
use acquaint_node::NodeService;
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, consent, event, now, typed};
use crate::support::caller;

async fn define(shop: &Shop, name: &str, of: Value, op: &str, property: &str) {
    let request = typed(json!({"of": of, "op": op, "property": property}));
    shop.service.put_computed_trait(name, &request).await.unwrap();
}

async fn read(service: &NodeService, user: &str) -> Value {
    let query = ProfileQuery { fields: vec!["computed".into()], ..Default::default() };
    json!(service.profile(&format!("user_id:{user}"), &query).await.unwrap())
}

fn viewed(user: &str, time: i64, category: &str) -> Value {
    event(user, "Viewed", time, json!({"category": category}))
}

#[tokio::test(flavor = "multi_thread")]
async fn segments_and_stages_follow_a_definition_and_keep_it() {
    let (mut shop, views) = (Shop::new().await, json!({"did": "Viewed"}));
    shop.send(&[viewed("ada", now() - HOUR, "tents"), viewed("ada", now(), "skis")]).await;
    let when = json!({"computed": "top", "is": "tents"});
    let stages = ExperienceSettings(json!({"stage": [{"name": "camping", "when": when}]}));
    let unknown = shop.put("campers", json!({"when": when})).await.unwrap_err();
    assert!(unknown.to_string().contains("/when/computed"), "{unknown}");
    assert!(shop.service.set_experience(&stages).await.is_err());

    define(&shop, "top", views.clone(), "last", "category").await;
    shop.service.set_experience(&stages).await.unwrap();
    shop.put("campers", json!({"when": when})).await.unwrap();
    shop.put("also", json!({"when": {"in_segment": "campers"}})).await.unwrap();
    shop.put("staged", json!({"when": {"stage": "camping"}})).await.unwrap();
    assert_eq!(read(&shop.service, "ada").await["computed"], json!({"top": "skis"}));
    assert_eq!(shop.news().await, "");
    define(&shop, "top", views, "first", "category").await;
    assert_eq!(read(&shop.service, "ada").await["computed"], json!({"top": "tents"}));
    shop.until_told(&["entered no_backfill"; 3].join(", ")).await;

    shop.service.delete_segment("also").await.unwrap();
    shop.put("campers", json!({"enabled": false})).await.unwrap();
    for (user, deleted) in [("segment `campers`", "campers"), ("stage `camping`", "staged")] {
        let refused = shop.service.delete_computed_trait("top").await.unwrap_err();
        assert!(refused.to_string().contains(user), "{refused}");
        shop.service.delete_segment(deleted).await.unwrap();
    }
    shop.service.set_experience(&ExperienceSettings(json!({}))).await.unwrap();
    shop.service.delete_computed_trait("top").await.unwrap();
    assert_eq!(read(&shop.service, "ada").await["computed"], json!({}));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cached_value_ends_with_its_window() {
    let shop = Shop::new().await;
    define(&shop, "top", json!({"did": "Viewed", "within": "1h"}), "first", "category").await;
    let end = now() + 1_000;
    shop.send(&[viewed("ada", end - HOUR, "tents"), viewed("ada", now(), "skis")]).await;
    while now() < end {
        assert!(read(&shop.service, "ada").await["computed"]["top"] == "tents" || now() >= end);
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(read(&shop.service, "ada").await["computed"]["top"], "skis");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn purposes_and_masks_apply_to_values_and_definitions() {
    let (shop, views) = (Shop::new().await, json!({"did": "Viewed"}));
    let policy =
        "[purpose.ads]\nconsent = \"mail\"\nfields = [\"interactions\"]\nevents = [\"track\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    let properties = json!({"category": "tents for adalbert", "phone": 5_550_109});
    let own = event("adalbert", "Viewed", now(), properties);
    shop.send(&[own, consent("adalbert"), viewed("barnaby", now(), "skis")]).await;
    define(&shop, "top", views.clone(), "recent", "category").await;
    define(&shop, "dialed", views, "max", "phone").await;
    define(&shop, "spent", json!({"did": "Order Completed"}), "sum", "revenue").await;
    define(&shop, "page", json!({"did": "page"}), "last", "url").await;
    let probe = json!({"did": "Viewed", "where": {"category": {"contains": "adal"}}});
    define(&shop, "probe", probe, "unique_count", "category").await;
    for name in ["dialed", "probe", "spent"] {
        shop.put(name, json!({"when": {"computed": name, "at_least": 1}})).await.unwrap();
    }
    let ads =
        NodeService::new(shop.node.clone(), caller(&shop.node).for_purpose(Some("ads")).unwrap());
    let scopes = Arc::new([Scope::ProfilesMasked].into());
    let masked = NodeService::new(shop.node.clone(), Caller { scopes, ..caller(&shop.node) });

    for (service, visible) in [(&ads, "dialed top"), (&masked, "dialed page spent top")] {
        let profile = read(service, "adalbert").await;
        let names = Vec::from_iter(profile["computed"].as_object().unwrap().keys().cloned());
        assert_eq!(names.join(" "), visible);
        assert_eq!(profile["withheld"][0]["field"], "computed");
        let listed = service.computed_traits(AT).await.unwrap().traits;
        assert_eq!(Vec::from_iter(listed.into_iter().map(|one| one.name)), names);
        let why = service.explain_membership("user_id:adalbert", "dialed", AT).await.unwrap();
        let text = json!([profile, why]).to_string();
        assert_eq!(
            ["tents", "adalbert", "5550109"].map(|part| text.contains(part)),
            [true, false, false]
        );
    }
    let without_consent = read(&ads, "barnaby").await;
    assert_eq!(without_consent["computed"], Value::Null);
    assert_eq!(without_consent["withheld"][0]["reason"], "consent");
    let errors = [
        ads.computed_trait("spent", AT).await.err(),
        ads.segment("spent", AT).await.err(),
        ads.delete_computed_trait("top").await.err(),
        masked.computed_trait("probe", AT).await.err(),
        masked.segment("probe", AT).await.err(),
    ];
    assert_eq!(errors.map(|error| Some(error?.code())), [Some(ErrorCode::Forbidden); 5]);
    shop.node.shutdown().await;
}
