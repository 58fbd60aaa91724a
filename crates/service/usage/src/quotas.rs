//! The quotas of workspaces: messages per second, looked-up customers per second, stored bytes.
//!
//! - Quotas are state of the registry and hold for the whole cluster. Every node enforces an equal
//!   part of the rates: the quota divided by the number of nodes that do not drain. The cluster
//!   therefore never exceeds a rate, and reaches it if the requests are spread over the nodes.
//! - A request can overdraw a rate, since a batch may be larger than a second of it. Later requests
//!   wait until the debt is paid.
//! - The stored bytes are counted in the state of the anchors groups. Requests in progress can
//!   exceed this quota by their own size.

use std::time::{Duration, Instant};

use acquaint_access::{Caller, Workspace};
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_storage::row::StoredBytesRow;
use acquaint_storage::{Error as StorageError, GroupId, Key, Read, SlotMap};

use crate::Usage;
use crate::error::QuotaError;
use crate::limiter::Limiter;

const SECOND: Duration = Duration::from_secs(1);

/// The names of the quotas, as in the configuration, the API and the metrics.
const MESSAGES: &str = "messages_per_second";
const LOOKUPS: &str = "lookups_per_second";
const STORED: &str = "stored_bytes";

/// The used parts of the rates on this node.
#[derive(Debug)]
pub(crate) struct QuotaRates {
    messages: Limiter<WorkspaceId>,
    lookups: Limiter<WorkspaceId>,
}

impl QuotaRates {
    /// Nothing is used yet.
    pub(crate) fn new() -> Self {
        Self { messages: Limiter::new(0, SECOND), lookups: Limiter::new(0, SECOND) }
    }
}

/// The size of all interactions of a workspace.
pub fn stored_bytes(
    view: &impl Read,
    slot_map: &SlotMap,
    workspace: WorkspaceId,
) -> Result<u64, StorageError> {
    let mut sum = 0_u64;
    for number in 0..slot_map.anchors_groups {
        let key = Key::StoredBytes { group: GroupId::Anchors(number), workspace };
        let row = view.get::<StoredBytesRow>(&key)?;
        sum = sum.saturating_add(row.unwrap_or_default().bytes);
    }
    Ok(sum)
}

impl Usage {
    /// Rejects messages of a workspace that has exceeded its rate or its size.
    pub async fn check_message_quotas(
        &self,
        workspace: &Workspace,
        messages: usize,
    ) -> Result<(), Error> {
        let quotas = &workspace.quotas;
        if quotas.stored_bytes > 0 {
            let (slot_map, id) = (*self.local.slot_map(), workspace.id);
            let stored =
                self.local.read_rows(move |view| stored_bytes(view, &slot_map, id)).await?;
            if stored >= quotas.stored_bytes {
                self.metrics.count_quota_refusal(&workspace.name, STORED);
                let exceeded = QuotaError::Storage {
                    workspace: workspace.name.clone(),
                    stored_bytes: stored,
                    quota: quotas.stored_bytes,
                };
                return Err(exceeded.into());
            }
        }
        let rate = quotas.messages_per_second;
        self.check_rate(workspace, &self.quota_rates.messages, MESSAGES, rate, messages)
    }

    /// Rejects lookups of a caller whose workspace has exceeded its rate.
    pub fn check_lookups(&self, caller: &Caller, customers: usize) -> Result<(), Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        self.check_lookup_quota(&workspace, customers)
    }

    /// Rejects lookups of a workspace that has exceeded its rate.
    pub fn check_lookup_quota(&self, workspace: &Workspace, customers: usize) -> Result<(), Error> {
        let rate = workspace.quotas.lookups_per_second;
        self.check_rate(workspace, &self.quota_rates.lookups, LOOKUPS, rate, customers)
    }

    fn check_rate(
        &self,
        workspace: &Workspace,
        limiter: &Limiter<WorkspaceId>,
        quota: &'static str,
        rate: u32,
        amount: usize,
    ) -> Result<(), Error> {
        if rate == 0 {
            return Ok(());
        }
        let part = f64::from(rate) / self.local.workspaces().serving_nodes() as f64;
        match limiter.admit(workspace.id, part, amount, Instant::now()) {
            None => Ok(()),
            Some(retry_after_seconds) => {
                self.metrics.count_quota_refusal(&workspace.name, quota);
                let workspace = workspace.name.clone();
                Err(QuotaError::Rate { workspace, quota, rate, retry_after_seconds }.into())
            }
        }
    }
}
