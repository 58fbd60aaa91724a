//! The calls of the matcher.

use acquaint_api::ReadOptions;
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, BulkMergeStep, DuplicatesBody, DuplicatesQuery, MatchRequest,
    MatchesBody, MergeRunBody, MergeRunsBody,
};
use reqwest::Method;

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Returns the customers who may be the person with these traits.
    pub async fn match_person(
        &self,
        person: &MatchRequest,
        at: &ReadOptions,
    ) -> Result<MatchesBody, ClientError> {
        let request = self.authorized(Method::POST, &["v1", "match"]);
        self.read(request.query(&parameters(at)).json(person)).await
    }

    /// Returns a page of the likely duplicates, the most likely first.
    pub async fn duplicates(
        &self,
        query: &DuplicatesQuery,
        at: &ReadOptions,
    ) -> Result<DuplicatesBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "duplicates"]);
        self.read(request.query(query).query(&parameters(at))).await
    }

    /// Returns what a step of a bulk merge would do.
    pub async fn preview_duplicates(
        &self,
        step: &BulkMergeRequest,
    ) -> Result<BulkMergeBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "duplicates", "preview"]).json(step)).await
    }

    /// Does a step of a bulk merge. Repeat the call with the returned token until there is none.
    pub async fn merge_duplicates(
        &self,
        step: &BulkMergeRequest,
    ) -> Result<BulkMergeBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "duplicates", "runs"]).json(step)).await
    }

    /// Returns what [`Self::merge_duplicates_accepting`] would do.
    pub async fn preview_duplicates_accepting(
        &self,
        step: &BulkMergeStep,
    ) -> Result<BulkMergeBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "duplicates", "preview"]).json(step)).await
    }

    /// Does a step of a bulk merge that also merges the pairs whose reasons are all accepted.
    pub async fn merge_duplicates_accepting(
        &self,
        step: &BulkMergeStep,
    ) -> Result<BulkMergeBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "duplicates", "runs"]).json(step)).await
    }

    /// Returns the bulk merges, latest first.
    pub async fn merge_runs(&self, at: &ReadOptions) -> Result<MergeRunsBody, ClientError> {
        self.read(
            self.authorized(Method::GET, &["v1", "duplicates", "runs"]).query(&parameters(at)),
        )
        .await
    }

    /// Undoes a whole bulk merge.
    pub async fn undo_merge_run(&self, id: &str) -> Result<MergeRunBody, ClientError> {
        loop {
            let request = self.authorized(Method::DELETE, &["v1", "duplicates", "runs", id]);
            let run: MergeRunBody = self.read(request).await?;
            if run.links == 0 {
                return Ok(run);
            }
        }
    }
}
