//! The use cases that review and correct identity.

use acquaint_api::DoctorReport;
use acquaint_api::profiles::{
    DoctorBody, FactBody, FactRequest, FactStatement, FactsBody, RulesBody, RulesTextBody,
};
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeStep, DuplicatesBody, DuplicatesQuery, MergeRunBody, MergeRunsBody,
};
use acquaint_api::review::{
    FactEffectBody, HubsBody, MergeCandidatesBody, MergesBody, PreviewBody,
};
use acquaint_api::tracking::{SourcesBody, SourcesReport};
use acquaint_replica::ReadGuarantee;

use super::Authorized;
use super::authorized::{Reading, Running};
use super::forwarding::{calls, reads, recent_reads};
use super::scopes::{FactsRead, FactsWrite, Restore};

impl Authorized<FactsRead> {
    reads! {
        /// The facts of the workspace.
        facts() -> FactsBody = reports.list_facts;
        /// The same with the consents that it would change.
        fact_effect(statement: &FactStatement) -> FactEffectBody = preview_fact;
        /// The pairs that a step of a bulk merge would link.
        preview_duplicates(request: &BulkMergeStep) -> BulkMergeBody = preview_duplicates;
        /// The bulk merges.
        merge_runs() -> MergeRunsBody = merge_runs;
    }

    recent_reads! {
        /// The problems that keep customers apart.
        doctor() -> DoctorBody = reports.examine_identity;
    }

    calls! {
        /// The epochs of the identity rules.
        rules() -> RulesBody = rules;
    }

    /// The sources, with their messages by verdict.
    pub fn sources(&self) -> Running<'_, SourcesBody> {
        Box::pin(async { Ok(self.sources_report().await?.list) })
    }

    /// The same, with all that their connectors have left out.
    pub fn sources_report(&self) -> Running<'_, SourcesReport> {
        self.recent(async move {
            let sources = self.node.reports.list_sources(&self.caller).await?;
            let workspace = self.node.local.workspace(self.caller.workspace)?;
            Ok(self.node.connectors.describe(&workspace.name, sources))
        })
    }

    /// The effect that a fact would have.
    pub fn preview_fact<'a>(
        &'a self,
        statement: &'a FactStatement,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, PreviewBody> {
        let effect = self.node.preview_fact(&self.caller, statement);
        self.read(at, async { Ok(effect.await?.profiles) })
    }

    /// A page of the refused links.
    pub fn merge_candidates<'a>(
        &'a self,
        page: Option<&'a str>,
        limit: Option<usize>,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MergeCandidatesBody> {
        self.read(at, self.node.reports.list_candidates(&self.caller, page, limit))
    }

    /// A page of the identifiers that many share.
    pub fn hubs<'a>(
        &'a self,
        page: Option<&'a str>,
        limit: Option<usize>,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, HubsBody> {
        self.read(at, self.node.reports.list_hubs(&self.caller, page, limit))
    }

    /// A page of the latest merges.
    pub fn merges<'a>(
        &'a self,
        page: Option<&'a str>,
        limit: Option<usize>,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MergesBody> {
        self.read(at, self.node.reports.list_merges(&self.caller, page, limit))
    }

    /// A page of the probable duplicates.
    pub fn duplicates<'a>(
        &'a self,
        query: &'a DuplicatesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, DuplicatesBody> {
        self.read(at, self.node.duplicates.duplicates(&self.caller, query, at))
    }

    /// The same, with the warnings about the secrets of the workspace.
    pub fn doctor_report(&self) -> Running<'_, DoctorReport> {
        Box::pin(async {
            let check = self.doctor().await?;
            let workspace = self.node.local.workspace(self.caller.workspace)?;
            let warnings = self.node.secret_warnings(&[workspace]);
            Ok(DoctorReport::new(check, warnings))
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
        merge_duplicates(request: &BulkMergeStep) -> BulkMergeBody = merge_duplicates;
        /// Undoes a bulk merge.
        undo_merge_run(id: &str) -> MergeRunBody = undo_merge_run;
    }
}

impl Authorized<Restore> {
    /// Stores a fact of an export.
    pub fn restore_fact<'a>(&'a self, fact: &'a FactBody) -> Running<'a, FactBody> {
        Box::pin(self.node.restore_fact(&self.caller, fact))
    }
}
