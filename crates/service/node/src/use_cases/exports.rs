//! The use cases that read a whole workspace, or follow its changes.

use acquaint_api::ProfileKey;
use acquaint_api::changes::{ChangesBody, ChangesQuery};
use acquaint_api::experience::{TransitionsBody, TransitionsQuery};
use acquaint_api::profiles::SubjectQuery;
use acquaint_api::review::wrong_merge::{WrongMergeBody, WrongMergeQuery};
use acquaint_query::AuditFilters;
use acquaint_replica::ReadGuarantee;
use futures::FutureExt;

use super::authorized::{Reading, Running};
use super::forwarding::{calls, reads, recent_reads};
use super::scopes::{AuditRead, ChangesRead, Export};
use super::{Authorized, Chunks};

impl Authorized<ChangesRead> {
    /// Whether the node is about to stop. Streams of changes end then.
    pub fn is_stopping(&self) -> bool {
        self.node.local.is_stopping()
    }

    /// A page of the changes of customers, with the derived sections of the query.
    pub fn changes<'a>(
        &'a self,
        query: &'a ChangesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ChangesBody> {
        self.read(at, async move {
            if query.derived.is_empty() {
                return self.node.changes.list(&self.caller, query).await;
            }
            let progress =
                || self.node.segments.progress_for_changes(self.caller.workspace).boxed();
            self.node.changes.list_derived(&self.caller, query, progress).await
        })
    }
}

impl Authorized<Export> {
    reads! {
        /// A page of the transitions of segments.
        transitions(query: &TransitionsQuery) -> TransitionsBody = segments.transitions;
    }

    calls! {
        /// The report on two customers who were one.
        wrong_merge(query: &WrongMergeQuery) -> WrongMergeBody = reports.wrong_merge;
    }

    recent_reads! {
        /// The inputs of the partition.
        evidence() -> Chunks = reports.evidence;
    }

    /// All data of the workspace.
    pub fn export<'a>(&'a self, at: &'a ReadGuarantee) -> Reading<'a, Chunks> {
        self.read(at, self.node.reports.export(&self.caller))
    }

    /// All data of one person.
    pub fn export_subject(&self, key: ProfileKey, query: SubjectQuery) -> Running<'_, Chunks> {
        Box::pin(self.node.reports.export_subject(&self.caller, key, query))
    }
}

impl Authorized<AuditRead> {
    /// The records of the audit log that pass the filters.
    pub fn audit<'a>(
        &'a self,
        filters: AuditFilters,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Chunks> {
        self.read(at, self.node.reports.audit_log(&self.caller, filters))
    }
}
