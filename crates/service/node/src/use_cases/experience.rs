//! The use cases of computed traits, segments and measures.

use acquaint_api::experience::{
    CatalogBody, CheckedComputedTrait, CommentsBody, ComputedTraitBody, ComputedTraitRequest,
    ComputedTraitsBody, ExperienceBody, ForecastBody, ForecastRequest, JourneyBody, MeasureBody,
    MeasureQuery, MeasuresBody, MembersBody, MembersQuery, MembershipBody, OptOutsBody,
    OptOutsQuery, Overview, PersonaBody, PopulationQuery, QueuesBody, QueuesQuery, RankingBody,
    SegmentBody, SegmentRequest, SegmentsBody,
};
use acquaint_replica::ReadGuarantee;
use serde_json::Value;

use super::Authorized;
use super::authorized::{Reading, Running};
use super::scopes::{Admin, ProfilesRead};

impl Authorized<ProfilesRead> {
    /// All computed traits.
    pub fn computed_traits<'a>(&'a self, at: &'a ReadGuarantee) -> Reading<'a, ComputedTraitsBody> {
        self.read(at, self.node.segments.computed_traits(&self.caller))
    }

    /// One computed trait.
    pub fn computed_trait<'a>(
        &'a self,
        name: &'a str,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ComputedTraitBody> {
        self.read(at, self.node.segments.computed_trait(&self.caller, name))
    }

    /// All segments, with their sizes.
    pub fn segments<'a>(&'a self, at: &'a ReadGuarantee) -> Reading<'a, SegmentsBody> {
        self.read(at, self.node.segments.segments(&self.caller))
    }

    /// One segment.
    pub fn segment<'a>(&'a self, name: &'a str, at: &'a ReadGuarantee) -> Reading<'a, SegmentBody> {
        self.read(at, self.node.segments.segment(&self.caller, name))
    }

    /// The members that a segment would have.
    pub fn preview_segment<'a>(
        &'a self,
        request: &'a SegmentRequest,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MembersBody> {
        self.read(at, self.node.segments.preview_segment(&self.caller, request))
    }

    /// A page of the members of a segment.
    pub fn members<'a>(
        &'a self,
        name: &'a str,
        query: &'a MembersQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MembersBody> {
        self.read(at, self.node.segments.members(&self.caller, name, query))
    }

    /// The typical member of a segment.
    pub fn persona<'a>(&'a self, name: &'a str, at: &'a ReadGuarantee) -> Reading<'a, PersonaBody> {
        self.read(at, self.node.segments.persona(&self.caller, name))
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

    /// All measures of a population.
    pub fn measures<'a>(
        &'a self,
        query: &'a PopulationQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MeasuresBody> {
        self.read(at, self.node.segments.measures(&self.caller, query))
    }

    /// One measure, with its parts.
    pub fn measure<'a>(
        &'a self,
        name: &'a str,
        query: &'a MeasureQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MeasureBody> {
        self.read(at, self.node.segments.measure(&self.caller, name, query))
    }

    /// The customers behind a measure.
    pub fn measure_customers<'a>(
        &'a self,
        name: &'a str,
        query: &'a MeasureQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MembersBody> {
        self.read(at, self.node.segments.measure_customers(&self.caller, name, query))
    }

    /// The same in an order, with their values.
    pub fn measure_ranking<'a>(
        &'a self,
        name: &'a str,
        order: &'a str,
        query: &'a MeasureQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, RankingBody> {
        self.read(at, self.node.segments.measure_ranking(&self.caller, name, order, query))
    }

    /// The names and values that a condition can compare.
    pub fn catalog<'a>(&'a self, at: &'a ReadGuarantee) -> Reading<'a, CatalogBody> {
        self.read(at, self.node.segments.catalog(&self.caller))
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

    /// The journey of a population.
    pub fn journey<'a>(
        &'a self,
        query: &'a PopulationQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, JourneyBody> {
        self.read(at, self.node.segments.journey(&self.caller, query))
    }

    /// The comments of a population.
    pub fn comments<'a>(
        &'a self,
        query: &'a PopulationQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, CommentsBody> {
        self.read(at, self.node.segments.comments(&self.caller, query))
    }

    /// The sizes of the queues, and a page of one of them.
    pub fn queues<'a>(
        &'a self,
        query: &'a QueuesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, QueuesBody> {
        self.read(at, self.node.segments.queues(&self.caller, query))
    }

    /// The size of the queue of opt-outs, and a page of it.
    pub fn opt_outs<'a>(
        &'a self,
        query: &'a OptOutsQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, OptOutsBody> {
        self.read(at, self.node.segments.opt_outs(&self.caller, query))
    }

    /// The settings of the measures.
    pub fn experience(&self) -> Running<'_, ExperienceBody> {
        Box::pin(self.node.segments.experience(&self.caller))
    }
}

impl Authorized<Admin> {
    /// Stores a computed trait.
    pub fn put_computed_trait<'a>(
        &'a self,
        name: &'a str,
        request: &'a ComputedTraitRequest,
    ) -> Running<'a, ComputedTraitBody> {
        Box::pin(self.node.segments.put_computed_trait(&self.caller, name, request))
    }

    /// The same, with warnings if it reads nothing.
    pub fn put_checked_computed_trait<'a>(
        &'a self,
        name: &'a str,
        request: &'a ComputedTraitRequest,
    ) -> Running<'a, CheckedComputedTrait> {
        Box::pin(self.node.segments.put_checked_computed_trait(&self.caller, name, request))
    }

    /// Deletes a computed trait.
    pub fn delete_computed_trait<'a>(&'a self, name: &'a str) -> Running<'a, ()> {
        Box::pin(self.node.segments.delete_computed_trait(&self.caller, name))
    }

    /// Stores a segment.
    pub fn put_segment<'a>(
        &'a self,
        name: &'a str,
        request: &'a SegmentRequest,
    ) -> Running<'a, SegmentBody> {
        Box::pin(self.node.segments.put_segment(&self.caller, name, request))
    }

    /// Deletes a segment.
    pub fn delete_segment<'a>(&'a self, name: &'a str) -> Running<'a, ()> {
        Box::pin(self.node.segments.delete_segment(&self.caller, name))
    }

    /// Replaces the settings of the measures.
    pub fn set_experience<'a>(&'a self, request: &'a Value) -> Running<'a, ExperienceBody> {
        Box::pin(self.node.segments.set_experience(&self.caller, request))
    }

    /// Fits the forecast to the orders.
    pub fn fit_forecast<'a>(&'a self, request: &'a ForecastRequest) -> Running<'a, ForecastBody> {
        Box::pin(self.node.segments.fit_forecast(&self.caller, request))
    }
}
