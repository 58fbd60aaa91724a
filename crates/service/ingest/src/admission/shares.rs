//! The shares of the workspaces in the requests that send messages.
//!
//! - The limits for requests and bodies in progress hold for the whole node. If the cluster has
//!   several workspaces, one of them can use half of each, so that the others are still received.
//! - A request counts with an estimate of its size before its messages are parsed. The size is
//!   raised while they are normalized. The only request of a workspace can exceed the share.

use std::collections::HashMap;

use acquaint_access::Workspace;
use acquaint_api::ErrorCode;
use acquaint_api::limits::BATCH_PARSED_BYTES_MAX;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use parking_lot::Mutex;

use super::backlog::DurableLimit;
use super::{Admission, Permit};

/// The requests with messages in progress, by workspace.
pub(super) type Shares = Mutex<HashMap<WorkspaceId, Share>>;

#[derive(Debug, Default)]
pub(super) struct Share {
    requests: usize,
    bytes: usize,
    pub(super) durable: Option<DurableLimit>,
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        let mut in_progress = self.admission.shares.lock();
        if let Some(share) = in_progress.get_mut(&self.workspace.id) {
            share.requests -= 1;
            share.bytes -= self.bytes;
            if share.requests == 0 {
                in_progress.remove(&self.workspace.id);
            }
        }
    }
}

impl Permit<'_> {
    /// Raises the size of the request, unless it is too large, or its workspace then exceeds its
    /// share of the node.
    pub(crate) fn grow_to(&mut self, bytes: usize) -> Result<(), Error> {
        if bytes > BATCH_PARSED_BYTES_MAX {
            let message = format!(
                "size of the parsed batch exceeds the limit of {BATCH_PARSED_BYTES_MAX} bytes: \
                 send fewer messages, or fewer members in the `context`"
            );
            return Err(Error::refused(ErrorCode::TooLarge, message));
        }
        if bytes <= self.bytes {
            return Ok(());
        }
        let mut in_progress = self.admission.shares.lock();
        let share = in_progress.entry(self.workspace.id).or_default();
        let total = (share.bytes - self.bytes).saturating_add(bytes);
        self.admission.check_share(self.workspace, share.requests, total)?;
        (share.bytes, self.bytes) = (total, bytes);
        Ok(())
    }
}

impl Admission {
    /// Begins a request of at least this size, unless its workspace uses its whole share of the
    /// node.
    pub(super) fn take_share<'a>(
        &'a self,
        workspace: &'a Workspace,
        bytes: usize,
    ) -> Result<Permit<'a>, Error> {
        let mut in_progress = self.shares.lock();
        let share = in_progress.entry(workspace.id).or_default();
        let total = share.bytes.saturating_add(bytes);
        self.check_share(workspace, share.requests + 1, total)?;
        share.requests += 1;
        share.bytes = total;
        Ok(Permit { admission: self, workspace, bytes, durable: None })
    }

    /// Fails if so many requests of this total size exceed the share of a workspace.
    fn check_share(
        &self,
        workspace: &Workspace,
        requests: usize,
        bytes: usize,
    ) -> Result<(), Error> {
        if requests == 1 {
            return Ok(());
        }
        let config = self.local.config();
        let are_several = self.local.workspaces().are_several();
        let (divisor, part) = if are_several { (2, "half") } else { (1, "all") };
        let bytes_max =
            usize::try_from(config.ingest.in_flight_bytes_max / divisor).unwrap_or(usize::MAX);
        let requests_max = config.http.requests_in_flight_max.div_ceil(2);
        let limit = if are_several && requests > requests_max {
            format!("{requests_max} requests, half of http.requests_in_flight_max")
        } else if bytes > bytes_max {
            format!("{bytes_max} bytes, {part} of ingest.in_flight_bytes_max")
        } else {
            return Ok(());
        };
        let name = &workspace.name;
        let message =
            format!("messages in progress of workspace `{name}` exceed its share of {limit}");
        Err(Error::Overloaded { message })
    }
}
