//! The figures of the overview page. No route has them all, so the client reads them one by one.

use acquaint_api::experience::{MeasureQuery, Overview, PopulationQuery};
use acquaint_api::{ReadOptions, ServiceError};

use crate::{Client, ClientError};

impl Client {
    /// Returns the figures of the population of a query, with some measures by its groups.
    pub(crate) async fn overview(
        &self,
        query: &MeasureQuery,
        trends: &[&str],
        at: &ReadOptions,
    ) -> Result<Overview, ClientError> {
        let MeasureQuery { segment, from, to, within, .. } = query.clone();
        let population = PopulationQuery { segment, from, to, within };
        let mut overview = Overview::new(
            self.measures(&population, at).await?.measures,
            self.journey(&population, at).await.map_err(ServiceError::from),
            self.comments(&population, at).await.map_err(ServiceError::from),
        );
        for name in trends {
            overview.trends.push(self.measure(name, query, at).await.map_err(ServiceError::from));
        }
        let by_stage = MeasureQuery { by: Some("stage".into()), ..query.clone() };
        let stages = self.measure("stages.main", &by_stage, at).await.ok();
        let moves = self.measure("transitions.main", &by_stage, at).await.ok();
        overview.main_journey = stages.zip(moves).map(Into::into);
        let by_topic = MeasureQuery { by: Some("topic".into()), ..query.clone() };
        overview.topics = self.measure("nps", &by_topic, at).await.ok();
        if let Some(period) = overview.topics.as_ref().and_then(|now| now.previous.as_ref()) {
            let earlier = MeasureQuery {
                from: Some(period.from.clone()),
                to: Some(period.to.clone()),
                within: None,
                ..by_topic
            };
            overview.earlier_topics = self.measure("nps", &earlier, at).await.ok();
        }
        Ok(overview)
    }
}
