//! The use cases of erasure, retention and the scrub.

use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_api::retention::{RetentionBody, RetentionPolicy, RetentionPreviewBody};
use acquaint_api::scrub::ScrubBody;

use super::Authorized;
use super::authorized::Running;
use super::forwarding::{calls, recent_reads};
use super::scopes::Erase;

impl Authorized<Erase> {
    recent_reads! {
        /// The data that an erasure would remove.
        preview_erasure(request: &ErasureRequest) -> ErasurePreviewBody = lifecycle.preview_erasure;
    }

    calls! {
        /// Begins an erasure.
        erase(id: &str, request: &ErasureRequest) -> ErasureBody = lifecycle.erase;
        /// The progress of an erasure, or its receipt.
        erasure(id: &str) -> ErasureBody = lifecycle.erasure;
        /// A page of the erasures.
        erasures(query: &ErasuresQuery) -> ErasuresBody = lifecycle.erasures;
        /// Accepts new messages of an erased person.
        lift_suppression(id: &str) -> ErasureBody = lifecycle.lift_suppression;
        /// Declares the profiles that a page connects with an erased person to be other people.
        dismiss_claimants(id: &str) -> ErasureBody = lifecycle.dismiss_claimants;
        /// The policy of retention, with its progress.
        retention() -> RetentionBody = lifecycle.retention;
        /// The progress of the scrub.
        scrub() -> ScrubBody = lifecycle.scrub;
        /// Begins a round of the scrub.
        begin_scrub() -> ScrubBody = lifecycle.begin_scrub;
    }

    /// Replaces the policy of retention.
    pub fn set_retention<'a>(&'a self, policy: &'a RetentionPolicy) -> Running<'a, RetentionBody> {
        Box::pin(self.node.lifecycle.set_retention(&self.caller, *policy))
    }

    /// The data that a policy would remove.
    pub fn preview_retention<'a>(
        &'a self,
        policy: &'a RetentionPolicy,
    ) -> Running<'a, RetentionPreviewBody> {
        Box::pin(self.node.lifecycle.preview_retention(&self.caller, *policy))
    }
}
