//! The use cases that read a whole workspace, or follow its changes.

use acquaint_api::ProfileKey;
use acquaint_api::changes::{ChangesBody, ChangesQuery, DerivedChangesBody, DerivedChangesQuery};
use acquaint_api::experience::{TransitionsBody, TransitionsQuery};
use acquaint_api::profiles::{ProfileChangesBody, SubjectQuery};
use acquaint_error::Error;
use acquaint_query::AuditFilters;
use acquaint_replica::ReadGuarantee;
use bytes::Bytes;
use futures::FutureExt;
use tokio::sync::mpsc::Receiver;

use super::Authorized;
use super::authorized::{Reading, Running};
use super::forwarding::{reads, recent_reads};
use super::scopes::{AuditRead, ChangesRead, Export};

/// The parts of an export. An early end sends an error last.
pub type Chunks = Receiver<Result<Bytes, Error>>;

impl Authorized<ChangesRead> {
    /// Whether the node is about to stop. Streams of changes end then.
    pub fn is_stopping(&self) -> bool {
        self.node.local.is_stopping()
    }

    /// A page of the changes of customers.
    pub fn changes<'a>(
        &'a self,
        query: &'a ChangesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ChangesBody> {
        self.read(at, self.node.query.changes(&self.caller, query))
    }

    /// The same with the derived sections of the query, if it has any.
    pub fn derived_changes<'a>(
        &'a self,
        query: &'a DerivedChangesQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, DerivedChangesBody> {
        self.read(at, async move {
            if !query.sections.is_empty() {
                let (segments, workspace) = (&self.node.segments, self.caller.workspace);
                let progress = || segments.progress_for_changes(workspace).boxed();
                return self.node.query.derived_changes(&self.caller, query, progress).await;
            }
            let cursor = query.cursor.clone().map(|cursor| cursor.feed);
            let (limit, wait_seconds) = (query.limit, query.wait_seconds);
            let stored = ChangesQuery { cursor, limit, wait_seconds, purpose: None };
            Ok(self.node.query.changes(&self.caller, &stored).await?.into())
        })
    }
}

impl Authorized<Export> {
    reads! {
        /// A page of the transitions of segments.
        transitions(query: &TransitionsQuery) -> TransitionsBody = segments.transitions;
    }

    recent_reads! {
        /// The inputs of the partition.
        evidence() -> Chunks = reports.evidence;
    }

    /// A page of the changes of profile ids.
    pub fn profile_changes<'a>(
        &'a self,
        cursor: Option<&'a str>,
        limit: Option<usize>,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ProfileChangesBody> {
        self.read(at, self.node.query.profile_changes(&self.caller, cursor, limit))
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
