//! The overview has the answers of the single reads, from one pass.

use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::experience::{MeasureQuery, PopulationQuery};
use acquaint_api::{Service, ServiceError};
use acquaint_node::NodeService;
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, consent, event, now, typed};
use crate::support::{caller, counter};

const TRENDS: [&str; 4] = ["nps", "revenue", "unknown", "csat"];

fn shown(result: Result<impl serde::Serialize, ServiceError>) -> Value {
    result.map_or_else(|error| json!(error.to_string()), |body| json!(body))
}

async fn compare(shop: &Shop, service: &NodeService, query: &Value) {
    let passes = || counter(&shop.node, "acquaint_segments_passes_total");
    let (query, before): (MeasureQuery, _) = (typed(query.clone()), passes());
    let overview = service.overview(&query, &TRENDS, AT).await.unwrap();
    assert_eq!(passes() - before, 1);

    let MeasureQuery { segment, from, to, within, .. } = query.clone();
    let population = PopulationQuery { segment, from, to, within };
    assert_eq!(overview.measures, service.measures(&population, AT).await.unwrap().measures);
    assert_eq!(shown(overview.journey), shown(service.journey(&population, AT).await));
    assert_eq!(shown(overview.comments), shown(service.comments(&population, AT).await));
    for (name, trend) in TRENDS.into_iter().zip(overview.trends) {
        assert_eq!(shown(trend), shown(service.measure(name, &query, AT).await), "{name}");
    }
    let by_topic = MeasureQuery { by: Some("topic".into()), ..query };
    assert_eq!(overview.topics, service.measure("nps", &by_topic, AT).await.ok());
    let mut earlier = None;
    if let Some(period) = overview.topics.and_then(|now| now.previous) {
        let (from, to) = (Some(period.from), Some(period.to));
        let query = MeasureQuery { from, to, within: None, ..by_topic };
        earlier = service.measure("nps", &query, AT).await.ok();
    }
    assert_eq!(overview.earlier_topics, earlier);
    assert!(!overview.unused.contains("orders") && !overview.unused.contains("nps"));
}

#[tokio::test(flavor = "multi_thread")]
async fn one_pass_gives_the_answers_of_all_reads() {
    let shop = Shop::new().await;
    let policy = "[purpose.ads]\nconsent = \"mail\"\nfields = [\"orders\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    for number in 0..40 {
        let (user, time) = (format!("user-{number}"), now() - number * 20 * HOUR);
        let answer = json!({"survey": "nps", "score": number % 11, "comment": "Too slow",
            "topic": format!("topic-{}", number % 3)});
        let order = json!({"order_id": number, "total": number + 1});
        let mut messages = vec![
            event(&user, "Survey Answered", time, answer),
            event(&user, "Order Completed", time, order),
        ];
        messages.extend((number % 2 == 0).then(|| consent(&user)));
        crate::support::ingest(&shop.node, &messages).await;
    }
    shop.put("buyers", json!({"when": {"did": "Order Completed", "within": "20d"}})).await.unwrap();
    shop.node.segments.simulate_time(acquaint_node::Timestamp(now()));

    let own = caller(&shop.node);
    let masked = Caller { scopes: Arc::new([Scope::ProfilesMasked].into()), ..own.clone() };
    for caller in [own.clone(), masked, own.for_purpose(Some("ads")).unwrap()] {
        let service = NodeService::new(shop.node.clone(), caller);
        for query in [json!({"by": "month"}), json!({"by": "day", "within": "10d"})] {
            compare(&shop, &service, &query).await;
        }
    }
    compare(&shop, &shop.service, &json!({"segment": "buyers", "within": "7d", "by": "week"}))
        .await;
    let overview = shop.service.overview(&MeasureQuery::default(), &[], AT).await.unwrap();
    assert!(overview.unused.contains("csat"), "{:?}", overview.unused);
    shop.node.shutdown().await;
}
