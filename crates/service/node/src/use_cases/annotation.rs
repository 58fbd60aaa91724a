//! The use cases of the language model that reads the words of customers.

use acquaint_api::experience::{
    AnnotationHistoryRequest, AnnotationPreviewBody, AnnotationStatusBody,
};

use super::Authorized;
use super::authorized::Running;
use super::forwarding::calls;
use super::scopes::Admin;

impl Authorized<Admin> {
    calls! {
        /// The state of annotation.
        annotation() -> AnnotationStatusBody = annotations.status;
        /// Stops sending stored texts.
        cancel_annotation_history() -> AnnotationStatusBody = annotations.cancel_history;
    }

    /// The volume of the stored texts without an annotation.
    pub fn preview_annotation_history<'a>(
        &'a self,
        request: &'a AnnotationHistoryRequest,
    ) -> Running<'a, AnnotationPreviewBody> {
        Box::pin(self.node.annotations.preview_history(&self.caller, *request))
    }

    /// Begins to send the stored texts to the model.
    pub fn annotate_history<'a>(
        &'a self,
        request: &'a AnnotationHistoryRequest,
    ) -> Running<'a, AnnotationStatusBody> {
        Box::pin(self.node.annotations.annotate_history(&self.caller, *request))
    }
}
