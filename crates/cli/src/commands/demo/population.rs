//! The part of the demo about all customers: segments, measures and the forecast.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_api::ReadOptions;
use acquaint_api::experience::{
    ComputedTraitRequest, ForecastRequest, PopulationQuery, SegmentRequest,
};
use acquaint_client::Client;

use crate::commands::experience::text;
use crate::terminal::print;

const MEASURES: [&str; 9] = [
    "nps",
    "csat",
    "ces",
    "revenue",
    "repeat_purchase_rate",
    "churn",
    "first_response",
    "waiting",
    "fcr",
];
/// The wait for the evaluation of all customers. After it, the tables have a note.
pub(super) const WAIT_MAX: Duration = Duration::from_secs(120);
pub(super) const PAUSE: Duration = Duration::from_millis(200);

/// Defines the computed traits and the segments, unless the store has segments. The user may then
/// have changed both.
pub(super) async fn define(client: &Client) -> anyhow::Result<()> {
    let known = client.segments(&ReadOptions::default()).await?.segments;
    if known.iter().all(|segment| segment.version == 0) {
        let traits: BTreeMap<String, ComputedTraitRequest> =
            serde_json::from_str(include_str!("computed.json"))?;
        for (name, request) in traits {
            client.put_computed_trait(&name, &request).await?;
        }
        let all: BTreeMap<String, SegmentRequest> =
            serde_json::from_str(include_str!("segments.json"))?;
        for (name, request) in all {
            client.put_segment(&name, &request).await?;
        }
    }
    Ok(())
}

pub(super) async fn present(client: &Client) -> anyhow::Result<()> {
    print("\n5. how all customers fare, in the last 90 days\n\n")?;
    let query = PopulationQuery { within: Some("90d".into()), ..PopulationQuery::default() };
    let (at, start) = (ReadOptions::default(), Instant::now());
    let mut body = loop {
        let body = client.measures(&query, &at).await?;
        if body.measures.iter().all(|one| one.building.is_none()) || start.elapsed() > WAIT_MAX {
            break body;
        }
        tokio::time::sleep(PAUSE).await;
    };
    body.measures.retain(|one| MEASURES.contains(&one.name.as_str()));
    let (journey, segments) = (client.journey(&query, &at).await?, client.segments(&at).await?);
    print(&[text::measures(&body), text::journey(&journey), text::segments(&segments)].join("\n"))?;
    if client.experience().await?.forecast.is_none() {
        match client.fit_forecast(&ForecastRequest::default()).await {
            Ok(fit) => print(&format!("\n{}", text::forecast(&fit)))?,
            // A small sample has too few orders.
            Err(error) => eprintln!("profiles have no predicted lifetime value: {error}"),
        }
    }
    Ok(())
}
