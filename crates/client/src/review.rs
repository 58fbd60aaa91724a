//! The calls for the review of identity decisions.

use acquaint_api::ReadOptions;
use acquaint_api::profiles::{FactStatement, ProfileChangesBody};
use acquaint_api::review::{
    FactEffectBody, HubsBody, MergeCandidatesBody, MergesBody, PreviewBody, ReviewQuery,
};
use reqwest::{Method, RequestBuilder};

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Returns a page of the refused links that no operator has decided on.
    pub async fn merge_candidates(
        &self,
        query: &ReviewQuery,
    ) -> Result<MergeCandidatesBody, ClientError> {
        self.read(self.review_page("candidates", query)).await
    }

    /// Returns a page of the hubs that no operator has decided on.
    pub async fn hubs(&self, query: &ReviewQuery) -> Result<HubsBody, ClientError> {
        self.read(self.review_page("hubs", query)).await
    }

    /// Returns a page of the recent merges and splits, latest first.
    pub async fn merges(&self, query: &ReviewQuery) -> Result<MergesBody, ClientError> {
        self.read(self.review_page("merges", query)).await
    }

    /// Returns the changes of profile ids after a cursor or after `now`, or else the oldest ones.
    pub async fn profile_changes(
        &self,
        cursor: Option<&str>,
        limit: Option<usize>,
    ) -> Result<ProfileChangesBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "identity", "changes"]);
        self.read(request.query(&[("cursor", cursor)]).query(&[("limit", limit)])).await
    }

    /// Returns the effect that a fact would have, without stating it.
    pub async fn preview_fact(
        &self,
        statement: &FactStatement,
        at: &ReadOptions,
    ) -> Result<PreviewBody, ClientError> {
        Ok(self.fact_effect(statement, at).await?.profiles)
    }

    /// The same with the consents that the fact would change.
    pub async fn fact_effect(
        &self,
        statement: &FactStatement,
        at: &ReadOptions,
    ) -> Result<FactEffectBody, ClientError> {
        let request = self.authorized(Method::POST, &["v1", "identity", "preview"]);
        self.read(request.query(&parameters(at)).json(statement)).await
    }

    fn review_page(&self, list: &str, query: &ReviewQuery) -> RequestBuilder {
        let limit = query.limit.map(|limit| limit.to_string());
        self.authorized(Method::GET, &["v1", "identity", list])
            .query(&[("limit", &limit), ("page", &query.page)])
            .query(&parameters(&query.at))
    }
}
