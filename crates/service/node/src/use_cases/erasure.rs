//! The use cases of erasure, retention and the scrub.

use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_api::retention::{RetentionBody, RetentionPolicy, RetentionPreviewBody};
use acquaint_api::scrub::ScrubBody;

use super::Authorized;
use super::authorized::Running;
use super::scopes::Erase;

impl Authorized<Erase> {
    /// The data that an erasure would remove.
    pub fn preview_erasure<'a>(
        &'a self,
        request: &'a ErasureRequest,
    ) -> Running<'a, ErasurePreviewBody> {
        Box::pin(self.node.lifecycle.preview_erasure(&self.caller, request))
    }

    /// Begins an erasure.
    pub fn erase<'a>(
        &'a self,
        id: &'a str,
        request: &'a ErasureRequest,
    ) -> Running<'a, ErasureBody> {
        Box::pin(self.node.lifecycle.erase(&self.caller, id, request))
    }

    /// The progress of an erasure, or its receipt.
    pub fn erasure<'a>(&'a self, id: &'a str) -> Running<'a, ErasureBody> {
        Box::pin(self.node.lifecycle.erasure(&self.caller, id))
    }

    /// A page of the erasures.
    pub fn erasures<'a>(&'a self, query: &'a ErasuresQuery) -> Running<'a, ErasuresBody> {
        Box::pin(self.node.lifecycle.erasures(&self.caller, query))
    }

    /// Accepts new messages of an erased person.
    pub fn lift_suppression<'a>(&'a self, id: &'a str) -> Running<'a, ErasureBody> {
        Box::pin(self.node.lifecycle.lift_suppression(&self.caller, id))
    }

    /// Declares the profiles that claim an address of an erased person to be other people.
    pub fn dismiss_claimants<'a>(&'a self, id: &'a str) -> Running<'a, ErasureBody> {
        Box::pin(self.node.lifecycle.dismiss_claimants(&self.caller, id))
    }

    /// The policy of retention, with its progress.
    pub fn retention(&self) -> Running<'_, RetentionBody> {
        Box::pin(self.node.lifecycle.retention(&self.caller))
    }

    /// Replaces the policy of retention.
    pub fn set_retention(&self, policy: RetentionPolicy) -> Running<'_, RetentionBody> {
        Box::pin(self.node.lifecycle.set_retention(&self.caller, policy))
    }

    /// The data that a policy would remove.
    pub fn preview_retention(&self, policy: RetentionPolicy) -> Running<'_, RetentionPreviewBody> {
        Box::pin(self.node.lifecycle.preview_retention(&self.caller, policy))
    }

    /// The progress of the scrub.
    pub fn scrub(&self) -> Running<'_, ScrubBody> {
        Box::pin(self.node.lifecycle.scrub(&self.caller))
    }

    /// Begins a round of the scrub.
    pub fn begin_scrub(&self) -> Running<'_, ScrubBody> {
        Box::pin(self.node.lifecycle.begin_scrub(&self.caller))
    }
}
