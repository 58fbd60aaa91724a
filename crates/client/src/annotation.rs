//! The calls for the language model that reads the words of customers.

use acquaint_api::experience::{
    AnnotationHistoryRequest, AnnotationPreviewBody, AnnotationStatusBody,
};
use reqwest::Method;

use crate::{Client, ClientError};

impl Client {
    /// Returns the model, its lag, the tokens of today, and the progress of the history.
    pub async fn annotation(&self) -> Result<AnnotationStatusBody, ClientError> {
        let path = ["v1", "annotation"];
        self.read(self.authorized(Method::GET, &path)).await
    }

    /// Counts the stored texts without an annotation, and their tokens.
    pub async fn preview_annotation_history(
        &self,
        request: &AnnotationHistoryRequest,
    ) -> Result<AnnotationPreviewBody, ClientError> {
        let path = ["v1", "annotation", "history", "preview"];
        self.read(self.authorized(Method::POST, &path).json(request)).await
    }

    /// Begins to send the stored texts to the model. Their annotations fire no trigger.
    pub async fn annotate_history(
        &self,
        request: &AnnotationHistoryRequest,
    ) -> Result<AnnotationStatusBody, ClientError> {
        let path = ["v1", "annotation", "history"];
        self.read(self.authorized(Method::POST, &path).json(request)).await
    }

    /// Stops sending stored texts. Their annotations so far stay.
    pub async fn cancel_annotation_history(&self) -> Result<AnnotationStatusBody, ClientError> {
        let path = ["v1", "annotation", "history"];
        self.read(self.authorized(Method::DELETE, &path)).await
    }
}
