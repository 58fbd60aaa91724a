//! The figures of the overview page, which a node finds in one pass over its customers.

use std::collections::BTreeSet;

use super::{CommentsBody, JourneyBody, MeasureBody};
use crate::ServiceError;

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
}
