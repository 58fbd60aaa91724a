//! The entry points of reports and exports.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Disclosure, Operation, now};
use acquaint_api::profiles::{DoctorBody, FactsBody};
use acquaint_api::tracking::SourcesBody;
use acquaint_audit::Audit;
use acquaint_customer_view::{ReadContext, Reads};
use acquaint_error::Error;
use acquaint_query::AuditFilters;
use acquaint_replica::LocalReplica;
use acquaint_usage::Usage;
use bytes::Bytes;
use tokio::sync::mpsc::Receiver;

use crate::export::chunks::ExportTimes;
use crate::export::{self, evidence};
use crate::{audit, doctor, facts, sources};

/// The longest wait for the latest records of the audit log.
pub(crate) const AUDIT_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

/// The reports of a node. They share the threads of its large reads.
pub struct Reports {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) usage: Arc<Usage>,
    pub(crate) reads: Arc<Reads>,
}

impl Reports {
    /// The reports on these parts.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        usage: &Arc<Usage>,
        reads: &Arc<Reads>,
    ) -> Self {
        Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            usage: Arc::clone(usage),
            reads: Arc::clone(reads),
        }
    }

    /// The sources of the workspace, with the messages that all nodes have counted.
    pub async fn list_sources(self: &Arc<Self>, caller: &Caller) -> Result<SourcesBody, Error> {
        let reports = Arc::clone(self);
        self.reads
            .read(caller, Action::ListSources, move |context| {
                context.count_json(sources::list(&reports, context)?)
            })
            .await
    }

    /// The facts of the workspace, in the order in which they were added.
    pub async fn list_facts(self: &Arc<Self>, caller: &Caller) -> Result<FactsBody, Error> {
        let local = Arc::clone(&self.local);
        self.reads
            .read(caller, Action::ListFacts, move |context| {
                let progress = |scope: &_| local.replica().revocation(context.workspace.id, scope);
                context.count_json(facts::list(context, progress)?)
            })
            .await
    }

    /// The doubtful merges, and the senders and identifiers that keep customers apart.
    pub async fn examine_identity(self: &Arc<Self>, caller: &Caller) -> Result<DoctorBody, Error> {
        let reports = Arc::clone(self);
        let examine = move |context: &ReadContext<'_>| doctor::examine(&reports, context, now());
        self.reads.read_within(caller, Action::ExamineIdentity, doctor::BYTES_MAX, examine).await
    }

    /// All data of the workspace as NDJSON in canonical order, in chunks of whole lines. The
    /// channel is bounded. Dropping the receiver ends the export.
    pub async fn export(
        self: &Arc<Self>,
        caller: &Caller,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        self.export_within(caller, self.export_times()).await
    }

    /// The same, with other time limits. An early end sends an error last, so an export that ends
    /// without an error is complete.
    pub async fn export_within(
        self: &Arc<Self>,
        caller: &Caller,
        times: ExportTimes,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        self.stream(caller, Action::ExportCustomers, times, move |context, chunks| {
            export::Export::new(context, chunks).run()
        })
        .await
    }

    /// The inputs of the partition of the workspace as NDJSON, sent as by `export`.
    pub async fn evidence(
        self: &Arc<Self>,
        caller: &Caller,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        // A part of the evidence would give another partition.
        let workspace = self.local.workspace(caller.workspace)?;
        Disclosure::to(caller, &workspace)?.require_everything("the identity evidence")?;
        self.stream(caller, Action::ExportEvidence, self.export_times(), |context, chunks| {
            evidence::write(&context, chunks)
        })
        .await
    }

    /// The records of the audit log that pass the filters as NDJSON, oldest first, sent as by
    /// `export`. They include all earlier requests to this node.
    pub async fn audit_log(
        self: &Arc<Self>,
        caller: &Caller,
        filters: AuditFilters,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        // If the registry has no leader, the older records are still there.
        let _ = tokio::time::timeout(AUDIT_FLUSH_TIMEOUT, self.audit.flush()).await;
        let workspace = self.local.workspace(caller.workspace)?;
        let customer = filters.customer.as_ref();
        let customer = customer.and_then(|key| workspace.identifier_id(key));
        let operation = Operation::from(Action::ReadAudit).about(customer);
        self.stream(caller, operation, self.export_times(), move |context, chunks| {
            audit::write(&context, chunks, &filters)
        })
        .await
    }
}
