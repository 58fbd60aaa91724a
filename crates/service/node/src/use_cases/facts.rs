//! The use cases that review and correct identity.

use acquaint_api::ErrorCode;
use acquaint_api::profiles::{
    DoctorBody, FactBody, FactRequest, FactStatement, FactsBody, RulesBody, RulesTextBody,
};
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, DuplicatesBody, DuplicatesQuery, MergeRunBody, MergeRunsBody,
};
use acquaint_api::review::{
    HubsBody, MergeCandidatesBody, MergesBody, MergesQuery, PreviewBody, ReviewQuery,
};
use acquaint_api::tracking::SourcesBody;
use acquaint_error::Error;
use acquaint_replica::ReadGuarantee;

use super::Authorized;
use super::authorized::{Reading, Running};
use super::forwarding::{calls, reads};
use super::scopes::{FactsRead, FactsWrite, Restore};

impl Authorized<FactsRead> {
    reads! {
        /// The facts of the workspace.
        facts() -> FactsBody = reports.list_facts;
        /// The profiles and consents that a fact would change.
        preview_fact(statement: &FactStatement) -> PreviewBody = preview_fact;
        /// The pairs that a step of a bulk merge would link.
        preview_duplicates(request: &BulkMergeRequest) -> BulkMergeBody = preview_duplicates;
        /// The bulk merges.
        merge_runs() -> MergeRunsBody = merge_runs;
    }

    calls! {
        /// The epochs of the identity rules.
        rules() -> RulesBody = rules;
    }

    /// The sources, with their messages by verdict and all that their connectors have left out.
    pub fn sources(&self) -> Running<'_, SourcesBody> {
        self.recent(async move {
            let sources = self.node.reports.list_sources(&self.caller).await?;
            let workspace = self.node.local.workspace(self.caller.workspace)?;
            Ok(self.node.connectors.describe(&workspace.name, sources))
        })
    }

    /// A page of the refused links.
    pub fn merge_candidates<'a>(
        &'a self,
        query: &'a ReviewQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MergeCandidatesBody> {
        self.read(
            at,
            self.node.reports.list_candidates(&self.caller, query.page.as_deref(), query.limit),
        )
    }

    /// A page of the identifiers that many share.
    pub fn hubs<'a>(
        &'a self,
        query: &'a ReviewQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, HubsBody> {
        self.read(at, self.node.reports.list_hubs(&self.caller, query.page.as_deref(), query.limit))
    }

    /// A page of the merges.
    pub fn merges<'a>(
        &'a self,
        query: &'a MergesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MergesBody> {
        self.read(at, self.node.reports.list_merges(&self.caller, query))
    }

    /// A page of the probable duplicates.
    pub fn duplicates<'a>(
        &'a self,
        query: &'a DuplicatesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, DuplicatesBody> {
        self.read(at, self.node.duplicates.duplicates(&self.caller, query, at))
    }

    /// The problems that keep customers apart, and the warnings about the secrets of the workspace.
    pub fn doctor(&self) -> Running<'_, DoctorBody> {
        self.recent(async move {
            let mut check = self.node.reports.examine_identity(&self.caller).await?;
            let workspace = self.node.local.workspace(self.caller.workspace)?;
            check.warnings.extend(self.node.secret_warnings(&[workspace]));
            Ok(check)
        })
    }

    /// The rules of one epoch.
    pub fn rules_text(&self, epoch: u32) -> Running<'_, RulesTextBody> {
        Box::pin(self.node.rules_text(&self.caller, epoch))
    }
}

impl Authorized<FactsWrite> {
    calls! {
        /// Stores a fact.
        state_fact(fact: &FactRequest) -> FactBody = put_fact;
        /// Undoes a fact.
        undo_fact(id: &str) -> () = undo_fact;
        /// Does a step of a bulk merge.
        merge_duplicates(request: &BulkMergeRequest) -> BulkMergeBody = merge_duplicates;
        /// Undoes the next part of a bulk merge.
        undo_merge_step(id: &str) -> MergeRunBody = undo_merge_run;
    }
}

impl Authorized<Restore> {
    /// Stores a fact of an export under its id.
    pub fn restore_fact<'a>(&'a self, id: &'a str, fact: &'a FactBody) -> Running<'a, FactBody> {
        Box::pin(async move {
            if fact.id != id {
                let message = "invalid `id`: expected that of the path";
                return Err(Error::refused(ErrorCode::InvalidRequest, message));
            }
            self.node.restore_fact(&self.caller, fact).await
        })
    }
}
