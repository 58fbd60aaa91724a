//! The calls for erasures and the scrub.

use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_api::scrub::ScrubBody;
use reqwest::Method;

use crate::{Client, ClientError};

impl Client {
    /// Returns what an erasure would remove.
    pub async fn preview_erasure(
        &self,
        request: &ErasureRequest,
    ) -> Result<ErasurePreviewBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "erasures", "preview"]).json(request)).await
    }

    /// Begins the erasure of a person. A repetition with the same id returns its receipt.
    pub async fn erase(
        &self,
        id: &str,
        request: &ErasureRequest,
    ) -> Result<ErasureBody, ClientError> {
        self.read(self.authorized(Method::PUT, &["v1", "erasures", id]).json(request)).await
    }

    /// Returns the receipt of an erasure.
    pub async fn erasure(&self, id: &str) -> Result<ErasureBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "erasures", id])).await
    }

    /// Returns a page of receipts, newest first.
    pub async fn erasures(&self, query: &ErasuresQuery) -> Result<ErasuresBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "erasures"]).query(query)).await
    }

    /// Accepts new messages of a suppressed person again.
    pub async fn lift_suppression(&self, id: &str) -> Result<ErasureBody, ClientError> {
        self.read(self.authorized(Method::DELETE, &["v1", "erasures", id, "suppression"])).await
    }

    /// Declares the profiles that a page connects with an erased person to be other people.
    pub async fn dismiss_claimants(&self, id: &str) -> Result<ErasureBody, ClientError> {
        self.read(self.authorized(Method::DELETE, &["v1", "erasures", id, "claimants"])).await
    }

    /// Returns the latest round of the scrub.
    pub async fn scrub(&self) -> Result<ScrubBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "erasures", "scrub"])).await
    }

    /// Begins a round of the scrub, which includes all earlier erasures.
    pub async fn begin_scrub(&self) -> Result<ScrubBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "erasures", "scrub"])).await
    }
}
