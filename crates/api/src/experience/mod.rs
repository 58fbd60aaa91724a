//! The experience of customers: measures, journeys, segments and their transitions.

mod annotator;
mod catalog;
mod computed;
mod csv;
mod customer;
mod measure;
mod opt_out;
mod overview;
mod queue;
mod ranking;
mod segment;
pub mod spreadsheet;
mod transition;

pub use annotator::{
    AnnotationCounts, AnnotationHistoryBody, AnnotationHistoryRequest, AnnotationPreviewBody,
    AnnotationStatusBody,
};
pub use catalog::{CatalogBody, CatalogNameBody, CatalogValueBody};
pub use computed::{
    COMPUTED_CONTEXT_FIELD, COMPUTED_FIELD, ComputedTraitBody, ComputedTraitRequest,
    ComputedTraitsBody,
};
pub use csv::MEMBERS_CSV_HEADER;
pub use customer::{
    BadExperienceBody, CustomerMeasuresBody, EmotionBody, LastScoreBody, LifetimeValueBody,
    PointsBody, PointsReasonBody, StageBody,
};
pub use measure::{
    CommentBody, CommentsBody, ExperienceBody, ExperienceSettings, ForecastBody, ForecastRequest,
    HoldoutBody, IntervalBody, JourneyBody, JourneyStageBody, JourneyStepBody, MeasureBody,
    MeasureGroupBody, MeasureQuery, MeasuresBody, PopulationQuery, PreviousBody, TouchpointBody,
};
pub use opt_out::{OptOutEntryBody, OptOutsBody, OptOutsQuery};
pub use overview::Overview;
pub use queue::{QueueEntryBody, QueueName, QueueSizeBody, QueuesBody, QueuesQuery, TaskKind};
pub use ranking::{RANKING_CSV_HEADER, RankedCustomerBody, RankingBody};
pub use segment::{
    ConditionBody, CountBody, EvaluationBound, FieldCoverageBody, MembersBody, MembersQuery,
    MembershipBody, PersonaBody, SegmentBody, SegmentMemberBody, SegmentRequest, SegmentState,
    SegmentsBody, TriggerBody,
};
pub use transition::{
    TransitionBody, TransitionCause, TransitionKind, TransitionReason, TransitionsBody,
    TransitionsQuery,
};
