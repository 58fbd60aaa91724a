//! The figures of the overview page, which a node finds in one pass over its customers.

use std::collections::BTreeSet;

use super::{CommentsBody, JourneyBody, MeasureBody, MeasureQuery, PopulationQuery};
use crate::{ReadOptions, Service, ServiceError};

/// The figures of a population. A caller can see some of them without the others.
#[derive(Debug)]
#[non_exhaustive]
pub struct Overview {
    /// All measures that the caller may read.
    pub measures: Vec<MeasureBody>,
    /// The measures that were named, by the groups of the query.
    pub trends: Vec<Result<MeasureBody, ServiceError>>,
    /// The stages and the touchpoints.
    pub journey: Result<JourneyBody, ServiceError>,
    /// The recent comments of dissatisfied customers.
    pub comments: Result<CommentsBody, ServiceError>,
    /// The NPS by topic, if the caller may read it.
    pub topics: Option<MeasureBody>,
    /// The same for the period before, if there is one.
    pub earlier_topics: Option<MeasureBody>,
    /// The names of measures that are known to have no data in any period.
    pub unused: BTreeSet<String>,
    /// The measures `stages.main` and `transitions.main` by stage, if the caller may read them.
    pub main_journey: Option<[MeasureBody; 2]>,
}

impl Overview {
    /// An overview without trends and topics.
    pub fn new(
        measures: Vec<MeasureBody>,
        journey: Result<JourneyBody, ServiceError>,
        comments: Result<CommentsBody, ServiceError>,
    ) -> Self {
        let (trends, unused) = (Vec::new(), BTreeSet::new());
        let (topics, earlier_topics, main_journey) = (None, None, None);
        Self { measures, trends, journey, comments, topics, earlier_topics, unused, main_journey }
    }

    /// Reads the parts one by one.
    pub(crate) async fn in_parts(
        service: &(impl Service + ?Sized),
        query: &MeasureQuery,
        trends: &[&str],
        at: &ReadOptions,
    ) -> Result<Self, ServiceError> {
        let MeasureQuery { segment, from, to, within, .. } = query.clone();
        let population = PopulationQuery { segment, from, to, within };
        let mut overview = Self::new(
            service.measures(&population, at).await?.measures,
            service.journey(&population, at).await,
            service.comments(&population, at).await,
        );
        for name in trends {
            overview.trends.push(service.measure(name, query, at).await);
        }
        let by_stage = MeasureQuery { by: Some("stage".into()), ..query.clone() };
        let stages = service.measure("stages.main", &by_stage, at).await.ok();
        let moves = service.measure("transitions.main", &by_stage, at).await.ok();
        overview.main_journey = stages.zip(moves).map(Into::into);
        let by_topic = MeasureQuery { by: Some("topic".into()), ..query.clone() };
        overview.topics = service.measure("nps", &by_topic, at).await.ok();
        if let Some(period) = overview.topics.as_ref().and_then(|now| now.previous.as_ref()) {
            let (from, to) = (Some(period.from.clone()), Some(period.to.clone()));
            let earlier = MeasureQuery { from, to, within: None, ..by_topic };
            overview.earlier_topics = service.measure("nps", &earlier, at).await.ok();
        }
        Ok(overview)
    }
}
