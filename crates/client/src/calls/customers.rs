//! The calls that find and read customers.

use acquaint_api::keys::customer_tokens::{CustomerTokenBody, CustomerTokenRequest};
use acquaint_api::operations::bodies::*;
use reqwest::{Method, RequestBuilder, Response};

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Returns the profile of a customer.
    pub async fn profile(
        &self,
        key: &str,
        query: &ProfileQuery,
    ) -> Result<ProfileBody, ClientError> {
        self.read(self.profile_request(key, query)).await
    }

    /// Returns the traits, preferences and consents at a time, RFC 3339.
    pub async fn profile_as_of(
        &self,
        key: &str,
        time: &str,
        query: &ProfileQuery,
    ) -> Result<ProfileBody, ClientError> {
        self.read(self.profile_request(key, query).query(&[("as_of", time)])).await
    }

    fn profile_request(&self, key: &str, query: &ProfileQuery) -> RequestBuilder {
        let mut given = vec![
            ("interactions", query.interactions.to_string()),
            ("verbose", query.verbose.to_string()),
        ];
        if !query.fields.is_empty() {
            given.push(("fields", query.fields.join(",")));
        }
        let request = self.authorized(Method::GET, &["v1", "profiles", key]);
        request.query(&given).query(&parameters(&query.at))
    }

    /// Returns many profiles. An unknown key does not affect the others.
    pub async fn profiles(&self, request: &LookupRequest) -> Result<LookupBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "profiles", "lookup"]).json(request)).await
    }

    /// Returns the values that a trait has had.
    pub async fn trait_history(
        &self,
        key: &str,
        name: &str,
        query: &TraitHistoryQuery,
    ) -> Result<TraitHistoryBody, ClientError> {
        let path = ["v1", "profiles", key, "traits", name, "history"];
        let request = self.authorized(Method::GET, &path).query(&[("to", &query.to)]);
        self.read(request.query(&parameters(&query.at))).await
    }

    /// Returns a page of the interactions of a customer, latest first, or searches them.
    pub async fn timeline(
        &self,
        key: &str,
        query: &TimelineQuery,
    ) -> Result<TimelinePage, ClientError> {
        let given = [
            ("q", query.q.clone()),
            ("changes", query.changes.then(|| "true".to_owned())),
            ("tally", query.tally.then(|| "true".to_owned())),
            ("channel", query.channel.clone()),
            ("event", query.event.clone()),
            ("from", query.from.clone()),
            ("to", query.to.clone()),
            ("limit", query.limit.map(|limit| limit.to_string())),
            ("page", query.page.map(|page| page.to_string())),
        ];
        let request = self.authorized(Method::GET, &["v1", "profiles", key, "timeline"]);
        self.read(request.query(&given).query(&parameters(&query.at))).await
    }

    /// Returns a page of the orders of a customer.
    pub async fn orders(&self, key: &str, query: &StoryQuery) -> Result<OrdersPage, ClientError> {
        self.read(self.story_request(key, "orders", query)).await
    }

    /// Returns a page of the matters of a customer.
    pub async fn matters(&self, key: &str, query: &StoryQuery) -> Result<MattersPage, ClientError> {
        self.read(self.story_request(key, "matters", query)).await
    }

    /// Returns a page of the conversations of a customer.
    pub async fn conversations(
        &self,
        key: &str,
        query: &StoryQuery,
    ) -> Result<ConversationsPage, ClientError> {
        self.read(self.story_request(key, "conversations", query)).await
    }

    fn story_request(&self, key: &str, part: &str, query: &StoryQuery) -> RequestBuilder {
        let given = [
            ("id", query.id.clone()),
            ("state", query.state.clone()),
            ("from", query.from.clone()),
            ("to", query.to.clone()),
            ("tally", query.tally.then(|| "true".to_owned())),
            ("limit", query.limit.map(|limit| limit.to_string())),
            ("page", query.page.map(|page| page.to_string())),
        ];
        let request = self.authorized(Method::GET, &["v1", "profiles", key, part]);
        request.query(&given).query(&parameters(&query.at))
    }

    /// Returns the identifiers of a customer with their accepted and refused links.
    pub async fn graph(&self, key: &str, at: &ReadOptions) -> Result<GraphBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "profiles", key, "graph"]);
        self.read(request.query(&parameters(at))).await
    }

    /// Returns the graph of a customer as an SVG image.
    ///
    /// # Errors
    ///
    /// Fails like [`graph`](Self::graph).
    pub async fn picture(&self, key: &str, at: &ReadOptions) -> Result<String, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "profiles", key, "graph"]);
        let request = request.query(&[("format", "svg")]).query(&parameters(at));
        self.text(request).await
    }

    /// Explains why two keys belong to the same customer or to different ones.
    pub async fn explain(
        &self,
        a: &str,
        b: &str,
        at: &ReadOptions,
    ) -> Result<ExplanationBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "explain"]);
        self.read(request.query(&[("a", a), ("b", b)]).query(&parameters(at))).await
    }

    /// Finds customers by a query.
    pub async fn search(
        &self,
        request: &SearchRequest,
        at: &ReadOptions,
    ) -> Result<SearchBody, ClientError> {
        let call = self.authorized(Method::POST, &["v1", "search"]).query(&parameters(at));
        self.read(call.json(request)).await
    }

    /// Streams all that is held on one person: a [`SubjectBody`], or a page.
    pub async fn export_subject(
        &self,
        key: &str,
        query: SubjectQuery,
    ) -> Result<Response, ClientError> {
        self.call(self.authorized(Method::GET, &["v1", "profiles", key, "export"]).query(&query))
            .await
    }

    /// Exchanges the token for a short-lived one that reads and changes one customer.
    pub async fn create_customer_token(
        &self,
        request: &CustomerTokenRequest,
    ) -> Result<CustomerTokenBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "customer-tokens"]).json(request)).await
    }
}
