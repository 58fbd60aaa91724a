//! The calls for accounts, computed traits, segments, measures and journeys.

use acquaint_api::ReadOptions;
use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_api::changes::WebhookSecretBody;
use acquaint_api::experience::{
    CatalogBody, CommentsBody, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody,
    ExperienceBody, ForecastBody, ForecastRequest, JourneyBody, MeasureBody, MeasureQuery,
    MeasuresBody, MembersBody, MembersQuery, MembershipBody, OptOutsBody, OptOutsQuery,
    PersonaBody, PopulationQuery, QueuesBody, QueuesQuery, RankingBody, SegmentBody,
    SegmentRequest, SegmentsBody, SubscriptionRequest, TransitionsBody, TransitionsQuery,
};
use reqwest::Method;

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Returns a page of the accounts.
    pub async fn accounts(
        &self,
        query: &AccountsQuery,
        at: &ReadOptions,
    ) -> Result<AccountsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "accounts"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns an account with a page of its members.
    pub async fn account(
        &self,
        id: &str,
        query: &AccountQuery,
        at: &ReadOptions,
    ) -> Result<AccountBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "accounts", id]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the definitions of the computed traits.
    pub async fn computed_traits(
        &self,
        at: &ReadOptions,
    ) -> Result<ComputedTraitsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "computed-traits"]);
        self.read(call.query(&parameters(at))).await
    }

    /// Returns the definition of a computed trait.
    pub async fn computed_trait(
        &self,
        name: &str,
        at: &ReadOptions,
    ) -> Result<ComputedTraitBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "computed-traits", name]);
        self.read(call.query(&parameters(at))).await
    }

    /// Creates or replaces a computed trait, which then covers the stored history.
    pub async fn put_computed_trait(
        &self,
        name: &str,
        request: &ComputedTraitRequest,
    ) -> Result<ComputedTraitBody, ClientError> {
        let call = self.authorized(Method::PUT, &["v1", "computed-traits", name]);
        self.read(call.json(request)).await
    }

    /// Deletes a computed trait that no condition uses.
    pub async fn delete_computed_trait(&self, name: &str) -> Result<(), ClientError> {
        let call = self.authorized(Method::DELETE, &["v1", "computed-traits", name]);
        self.command(call).await
    }

    /// Returns the segments with the numbers of their members.
    pub async fn segments(&self, at: &ReadOptions) -> Result<SegmentsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments"]);
        self.read(call.query(&parameters(at))).await
    }

    /// Returns a segment with the number of its members.
    pub async fn segment(&self, name: &str, at: &ReadOptions) -> Result<SegmentBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", name]);
        self.read(call.query(&parameters(at))).await
    }

    /// Creates or replaces a segment, which then covers all stored history.
    pub async fn put_segment(
        &self,
        name: &str,
        request: &SegmentRequest,
    ) -> Result<SegmentBody, ClientError> {
        let call = self.authorized(Method::PUT, &["v1", "segments", name]);
        self.read(call.json(request)).await
    }

    /// Deletes a segment.
    pub async fn delete_segment(&self, name: &str) -> Result<(), ClientError> {
        let call = self.authorized(Method::DELETE, &["v1", "segments", name]);
        self.command(call).await
    }

    /// Returns the size of an unsaved segment, and up to 20 members.
    pub async fn preview_segment(
        &self,
        request: &SegmentRequest,
        at: &ReadOptions,
    ) -> Result<MembersBody, ClientError> {
        let call = self.authorized(Method::POST, &["v1", "segments", "preview"]);
        self.read(call.query(&parameters(at)).json(request)).await
    }

    /// Returns a page of the members of a segment: by default those with the consent of its trigger.
    pub async fn members(
        &self,
        name: &str,
        query: &MembersQuery,
        at: &ReadOptions,
    ) -> Result<MembersBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", name, "members"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Streams the members of a segment as CSV: those with the consent of its trigger, or `all`.
    pub async fn members_csv(
        &self,
        name: &str,
        all: bool,
        at: &ReadOptions,
    ) -> Result<reqwest::Response, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", name, "members"]);
        let query = MembersQuery { all, ..MembersQuery::default() };
        self.call(call.query(&[("format", "csv")]).query(&query).query(&parameters(at))).await
    }

    /// Returns the names and values that a condition can compare, counted in a sample.
    pub async fn catalog(&self, at: &ReadOptions) -> Result<CatalogBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "catalog"]);
        self.read(call.query(&parameters(at))).await
    }

    /// Returns the measured facts about the members of a segment.
    pub async fn persona(&self, name: &str, at: &ReadOptions) -> Result<PersonaBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", name, "persona"]);
        self.read(call.query(&parameters(at))).await
    }

    /// Returns the conditions that decide whether a customer is in a segment.
    pub async fn explain_membership(
        &self,
        key: &str,
        name: &str,
        at: &ReadOptions,
    ) -> Result<MembershipBody, ClientError> {
        let call =
            self.authorized(Method::GET, &["v1", "profiles", key, "segments", name, "explain"]);
        self.read(call.query(&parameters(at))).await
    }

    /// Returns a page of the entries into segments and the exits from them.
    pub async fn transitions(
        &self,
        query: &TransitionsQuery,
        at: &ReadOptions,
    ) -> Result<TransitionsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", "changes"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Creates a webhook that can receive the triggers of segments.
    pub async fn subscribe_webhook(
        &self,
        request: &SubscriptionRequest,
    ) -> Result<WebhookSecretBody, ClientError> {
        let call = self.authorized(Method::POST, &["v1", "webhooks"]);
        self.read(call.json(request)).await
    }

    /// Returns all measures of a population.
    pub async fn measures(
        &self,
        query: &PopulationQuery,
        at: &ReadOptions,
    ) -> Result<MeasuresBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "measures"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns a measure of a population, whole and by groups.
    pub async fn measure(
        &self,
        name: &str,
        query: &MeasureQuery,
        at: &ReadOptions,
    ) -> Result<MeasureBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "measures", name]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns a page of the customers behind a measure.
    pub async fn measure_customers(
        &self,
        name: &str,
        query: &MeasureQuery,
        at: &ReadOptions,
    ) -> Result<MembersBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "measures", name, "customers"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns them with their values: the `highest`, `lowest`, `newest` or `oldest` first.
    pub async fn measure_ranking(
        &self,
        name: &str,
        order: &str,
        query: &MeasureQuery,
        at: &ReadOptions,
    ) -> Result<RankingBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "measures", name, "customers", order]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the stages and the touchpoints of a population.
    pub async fn journey(
        &self,
        query: &PopulationQuery,
        at: &ReadOptions,
    ) -> Result<JourneyBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "journey"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the recent comments of dissatisfied customers.
    pub async fn comments(
        &self,
        query: &PopulationQuery,
        at: &ReadOptions,
    ) -> Result<CommentsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "comments"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the sizes of the queues, and a page of one of them.
    pub async fn queues(
        &self,
        query: &QueuesQuery,
        at: &ReadOptions,
    ) -> Result<QueuesBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "queues"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the customers whose messages read like opt-outs, oldest first.
    pub async fn opt_outs(
        &self,
        query: &OptOutsQuery,
        at: &ReadOptions,
    ) -> Result<OptOutsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "queues", "opt-outs"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the settings of journeys and measures, and the forecast.
    pub async fn experience(&self) -> Result<ExperienceBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "experience"]);
        self.read(call).await
    }

    /// Replaces the settings of journeys and measures.
    pub async fn set_experience(
        &self,
        request: &serde_json::Value,
    ) -> Result<ExperienceBody, ClientError> {
        let call = self.authorized(Method::PUT, &["v1", "experience", "settings"]);
        self.read(call.json(request)).await
    }

    /// Fits the forecast of orders to the stored ones.
    pub async fn fit_forecast(
        &self,
        request: &ForecastRequest,
    ) -> Result<ForecastBody, ClientError> {
        let call = self.authorized(Method::POST, &["v1", "experience", "forecast"]);
        self.read(call.json(request)).await
    }
}
