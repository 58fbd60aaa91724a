//! A costly customer, and a busy workspace, reach bounds that the answers name.

use acquaint_api::Service;
use acquaint_api::experience::EvaluationBound::CustomerWork;
use serde_json::json;

use super::audiences::{gold, tier};
use super::{AT, Shop, event, now, typed};

#[tokio::test(flavor = "multi_thread")]
async fn a_costly_customer_is_undecided_in_the_costly_segment_alone() {
    let shop = Shop::new().await;
    let text = "x".repeat(27_000);
    let flood = (0..100).map(|_| event("flood", "Searched", now(), json!({"text": text})));
    shop.send(&Vec::from_iter(flood.chain([tier("flood", "gold"), tier("ada", "gold")]))).await;
    let leaf = |number| json!({"did_not": "Searched", "where": {"text": {"starts_with": format!("w{number}")}}});
    let costly = json!({"when": {"all": Vec::from_iter((0..64).map(leaf))}});
    shop.put("costly", costly.clone()).await.unwrap();
    shop.put("gold", gold(json!({}))).await.unwrap();

    for (name, total, bounds) in [("costly", 1, vec![CustomerWork]), ("gold", 2, Vec::new())] {
        let segment = shop.service.segment(name, AT).await.unwrap();
        let page = shop.service.members(name, &Default::default(), AT).await.unwrap();
        assert_eq!((segment.total, &segment.bounds, &page.bounds), (total, &bounds, &bounds));
    }
    let preview = shop.service.preview_segment(&typed(costly), AT).await.unwrap();
    assert!(preview.truncated && preview.bounds.contains(&CustomerWork), "{preview:?}");
    let reason = shop.service.explain_membership("user_id:flood", "costly", AT).await.unwrap();
    assert_eq!((reason.member, reason.bounds), (false, vec![CustomerWork]));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn customers_after_the_turn_of_a_workspace_fire_in_later_steps() {
    let mut shop = Shop::new().await;
    shop.put("gold", gold(json!({}))).await.unwrap();
    shop.node.segments.simulate_short_turns();
    let visit = json!({"type": "identify", "anonymousId": "browser-1", "traits": {"tier": "gold"}});
    shop.send(&Vec::from_iter(
        (0..9).map(|number| tier(&format!("user-{number}"), "gold")).chain([visit]),
    ))
    .await;
    let entries = shop.transitions().await;
    // Each step has evaluated one, and has then let the other workspaces go on.
    let rows = entries.iter().filter(|one| one.fired && one.id.ends_with("_0")).count();
    assert_eq!((entries.len(), rows), (10, 10), "{entries:?}");
    shop.send(&[json!({"type": "identify", "userId": "ada", "anonymousId": "browser-1"})]).await;
    assert_eq!(shop.told().await, "ended id_changed, inherited id_changed");
    shop.node.shutdown().await;
}
