//! The limits that a write passes before its proposal. A request holds one [`Permit`].
//!
//! ```text
//! admit     before parsing       disk, quotas, rate of the key, age of the backlog, share
//! grow_to   while normalizing    size of the request, share
//! confirm   before proposing     messages in progress, outboxes, new strands
//! pace      before responding    rows of the backlog
//! ```

mod backlog;
mod rates;
mod shares;

use std::sync::Arc;

use acquaint_access::{Caller, Workspace};
use acquaint_config::IngestConfig;
use acquaint_error::Error;
use acquaint_replica::LocalReplica;
use acquaint_usage::Usage;
use arc_swap::ArcSwap;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

use self::rates::Rates;
use self::shares::Shares;
use crate::batcher::entries::{Entry, MESSAGE_BYTES};
use crate::batcher::gather::Gather;
use crate::metrics::Metrics;
use crate::{Ack, IngestOptions};

/// The state of the limits of a node.
pub(crate) struct Admission {
    local: Arc<LocalReplica>,
    usage: Arc<Usage>,
    /// They know the evidence that waits.
    gathers: Vec<Gather>,
    rates: ArcSwap<Rates>,
    shares: Shares,
    metrics: Arc<Metrics>,
}

/// A request in progress. It ends when this is dropped.
pub(crate) struct Permit<'a> {
    admission: &'a Admission,
    workspace: &'a Workspace,
    bytes: usize,
    /// Its part of the messages with `ack=durable`.
    durable: Option<OwnedSemaphorePermit>,
}

impl Admission {
    pub(crate) fn new(
        local: &Arc<LocalReplica>,
        usage: &Arc<Usage>,
        gathers: &[Gather],
        metrics: &Arc<Metrics>,
    ) -> Self {
        Self {
            local: Arc::clone(local),
            usage: Arc::clone(usage),
            gathers: gathers.to_vec(),
            rates: ArcSwap::from_pointee(Rates::new(&local.config().ingest)),
            shares: Shares::default(),
            metrics: Arc::clone(metrics),
        }
    }

    pub(crate) fn set_rates(&self, config: &IngestConfig) {
        self.rates.store(Arc::new(Rates::new(config)));
    }

    /// Begins a request with so many messages.
    pub(crate) async fn admit<'a>(
        &'a self,
        caller: &Caller,
        workspace: &'a Workspace,
        messages: usize,
        options: &IngestOptions,
    ) -> Result<Permit<'a>, Error> {
        self.local.check_space()?;
        self.usage.check_message_quotas(workspace, messages).await?;
        self.check_messages(workspace, caller, messages)?;
        if options.ack == Ack::Durable {
            self.check_evidence_age(workspace)?;
        }
        self.take_share(workspace, messages.saturating_mul(MESSAGE_BYTES).max(options.text_bytes))
    }
}

impl Permit<'_> {
    /// Returns when the entries may be proposed.
    pub(crate) async fn confirm(
        &mut self,
        caller: &Caller,
        entries: &[Entry],
        ack: Ack,
    ) -> Result<(), Error> {
        if ack == Ack::Durable {
            self.admit_durable(entries.iter().map(|entry| entry.indexes.len()).sum()).await?;
        }
        self.admission.check_backlogs(self.workspace.id, entries).await?;
        // It is the last check, because a refused request would pay for its strands in each retry.
        self.admission.check_new_strands(self.workspace, caller, entries).await
    }

    /// Returns when stored entries may be acknowledged, at `deadline` at the latest.
    pub(crate) async fn pace(&mut self, deadline: Instant) {
        if let Some(_held) = self.durable.take() {
            self.admission.pace(self.workspace.id, deadline).await;
        }
    }
}
