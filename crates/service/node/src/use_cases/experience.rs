//! The use cases of computed traits, segments and measures.

use acquaint_api::experience::{
    CatalogBody, CommentsBody, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody,
    ExperienceBody, ExperienceSettings, ForecastBody, ForecastRequest, JourneyBody, MeasureBody,
    MeasureQuery, MeasuresBody, MembersBody, MembersQuery, MembershipBody, OptOutsBody,
    OptOutsQuery, Overview, PersonaBody, PopulationQuery, QueuesBody, QueuesQuery, RankingBody,
    SegmentBody, SegmentRequest, SegmentsBody,
};
use acquaint_replica::ReadGuarantee;

use super::Authorized;
use super::authorized::{Reading, Running};
use super::forwarding::{calls, reads};
use super::scopes::{Admin, ProfilesRead};

impl Authorized<ProfilesRead> {
    reads! {
        /// All computed traits.
        computed_traits() -> ComputedTraitsBody = segments.computed_traits;
        /// One computed trait.
        computed_trait(name: &str) -> ComputedTraitBody = segments.computed_trait;
        /// All segments, with their sizes.
        segments() -> SegmentsBody = segments.segments;
        /// One segment.
        segment(name: &str) -> SegmentBody = segments.segment;
        /// The members that a segment would have.
        preview_segment(request: &SegmentRequest) -> MembersBody = segments.preview_segment;
        /// A page of the members of a segment.
        members(name: &str, query: &MembersQuery) -> MembersBody = segments.members;
        /// The typical member of a segment.
        persona(name: &str) -> PersonaBody = segments.persona;
        /// All measures of a population.
        measures(query: &PopulationQuery) -> MeasuresBody = segments.measures;
        /// One measure, with its parts.
        measure(name: &str, query: &MeasureQuery) -> MeasureBody = segments.measure;
        /// The customers behind a measure.
        measure_customers(name: &str, query: &MeasureQuery) -> MembersBody
            = segments.measure_customers;
        /// The same in an order, with their values.
        measure_ranking(name: &str, order: &str, query: &MeasureQuery) -> RankingBody
            = segments.measure_ranking;
        /// The names and values that a condition can compare.
        catalog() -> CatalogBody = segments.catalog;
        /// The journey of a population.
        journey(query: &PopulationQuery) -> JourneyBody = segments.journey;
        /// The comments of a population.
        comments(query: &PopulationQuery) -> CommentsBody = segments.comments;
        /// The sizes of the queues, and a page of one of them.
        queues(query: &QueuesQuery) -> QueuesBody = segments.queues;
        /// The size of the queue of opt-outs, and a page of it.
        opt_outs(query: &OptOutsQuery) -> OptOutsBody = segments.opt_outs;
    }

    calls! {
        /// The settings of the measures.
        experience() -> ExperienceBody = segments.experience;
    }

    /// The reason why a customer is, or is not, a member.
    pub fn explain_membership<'a>(
        &'a self,
        key: &'a str,
        name: &'a str,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MembershipBody> {
        let keys = Vec::from_iter(key.parse().ok());
        self.read_members(keys, at, self.node.segments.explain_membership(&self.caller, key, name))
    }

    /// The figures of the overview page.
    pub fn overview<'a>(
        &'a self,
        query: &'a MeasureQuery,
        trends: &'a [&'a str],
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Overview> {
        self.read(at, self.node.segments.overview(&self.caller, query, trends))
    }
}

impl Authorized<Admin> {
    calls! {
        /// Stores a computed trait, with warnings if it reads nothing.
        put_computed_trait(name: &str, request: &ComputedTraitRequest) -> ComputedTraitBody
            = segments.put_computed_trait;
        /// Deletes a computed trait.
        delete_computed_trait(name: &str) -> () = segments.delete_computed_trait;
        /// Stores a segment.
        put_segment(name: &str, request: &SegmentRequest) -> SegmentBody = segments.put_segment;
        /// Deletes a segment.
        delete_segment(name: &str) -> () = segments.delete_segment;
        /// Fits the forecast to the orders.
        fit_forecast(request: &ForecastRequest) -> ForecastBody = segments.fit_forecast;
    }

    /// Replaces the settings of the measures.
    pub fn set_experience<'a>(
        &'a self,
        settings: &'a ExperienceSettings,
    ) -> Running<'a, ExperienceBody> {
        Box::pin(self.node.segments.set_experience(&self.caller, &settings.0))
    }
}
