//! The rates of access keys.
//!
//! - Every key has a rate of messages. Public keys also have rates of new strands: of all strands,
//!   and of those under one anchor. A strand is a row that stays, and anyone can send with a public
//!   key.
//! - A strand is new if it has no row on this node. Known visitors are never limited, and a retry
//!   of stored messages is free.
//! - Only strands decide, and those of public messages are apart from all others. If the anchors
//!   decided, a rejection would reveal whether an email address belongs to a customer.
//! - A request is rejected as a whole, before anything is proposed. The SDKs repeat it after the
//!   time in the response.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_access::{Caller, Workspace};
use acquaint_config::IngestConfig;
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_storage::Anchor;
use acquaint_usage::Limiter;

use super::Admission;
use crate::batcher::entries::Entry;
use crate::error::RateLimited;

const SECOND: Duration = Duration::from_secs(1);
const MINUTE: Duration = Duration::from_secs(60);

/// The workspace and the name of an access key.
type KeyName = (WorkspaceId, String);

/// The limiters of a node.
#[derive(Debug)]
pub(super) struct Rates {
    messages: Limiter<KeyName>,
    strands_of_key: Limiter<KeyName>,
    /// By the first bytes of the anchor, so that the number of buckets is bounded. Two anchors
    /// rarely share a bucket, and the workspace's secret hides which.
    strands_of_anchor: Limiter<[u8; 2]>,
}

impl Rates {
    pub(super) fn new(config: &IngestConfig) -> Self {
        Self {
            messages: Limiter::new(config.key_messages_per_second_max, SECOND),
            strands_of_key: Limiter::new(config.key_new_strands_per_minute_max, MINUTE),
            strands_of_anchor: Limiter::new(config.anchor_new_strands_per_minute_max, MINUTE),
        }
    }

    fn limit_strands(&self) -> bool {
        self.strands_of_key.is_enabled() || self.strands_of_anchor.is_enabled()
    }
}

impl Admission {
    /// Rejects a request if its key has exceeded the rate of messages.
    pub(super) fn check_messages(
        &self,
        workspace: &Workspace,
        caller: &Caller,
        messages: usize,
    ) -> Result<(), Error> {
        let limiter = &self.rates.load().messages;
        let (limit, max) = match caller.messages_per_second {
            0 => ("key_messages_per_second_max", limiter.max()),
            own => ("messages_per_second", f64::from(own)),
        };
        if max == 0.0 {
            return Ok(());
        }
        let key = (caller.workspace, caller.source.clone());
        match limiter.admit(key, max, messages, Instant::now()) {
            Some(seconds) => Err(self.limited(workspace, caller, limit, seconds)),
            None => Ok(()),
        }
    }

    /// Rejects a request with a public key if the key, or one of the anchors, has exceeded its rate
    /// of new strands.
    pub(super) async fn check_new_strands(
        &self,
        workspace: &Workspace,
        caller: &Caller,
        entries: &[Entry],
    ) -> Result<(), Error> {
        if caller.trust != Trust::Public || !self.rates.load().limit_strands() {
            return Ok(());
        }
        let new = self.new_strands(workspace.id, entries).await?;
        if new.is_empty() {
            return Ok(());
        }
        let Rates { strands_of_key, strands_of_anchor, .. } = &**self.rates.load();
        let now = Instant::now();
        let key = (caller.workspace, caller.source.clone());
        if let Some(seconds) = strands_of_key.wait(&key, now) {
            return Err(self.limited(workspace, caller, "key_new_strands_per_minute_max", seconds));
        }
        let waits = new.keys().filter_map(|anchor| strands_of_anchor.wait(&bucket(anchor), now));
        if let Some(seconds) = waits.max() {
            let limit = "anchor_new_strands_per_minute_max";
            return Err(self.limited(workspace, caller, limit, seconds));
        }
        strands_of_key.take(key, new.values().sum(), now);
        for (anchor, strands) in new {
            strands_of_anchor.take(bucket(&anchor), strands, now);
        }
        Ok(())
    }

    /// The number of strands without a row on this node, by anchor.
    async fn new_strands(
        &self,
        workspace: WorkspaceId,
        entries: &[Entry],
    ) -> Result<BTreeMap<IdentifierId, usize>, Error> {
        let messages = entries.iter().flat_map(|entry| &entry.batch.messages.messages);
        let strands: BTreeSet<_> =
            messages.map(|message| (message.anchor, message.strand)).collect();
        let stored = |&(anchor, strand): &_| (Anchor::new(workspace, anchor), strand);
        let stored = Vec::from_iter(strands.iter().map(stored));
        let known =
            self.local.read_rows(move |view| Anchor::read_strands(&stored, view, |_| ())).await?;
        let mut new = BTreeMap::new();
        for ((anchor, _), known) in strands.into_iter().zip(known) {
            if known.is_none() {
                *new.entry(anchor).or_default() += 1;
            }
        }
        Ok(new)
    }

    fn limited(
        &self,
        workspace: &Workspace,
        caller: &Caller,
        limit: &'static str,
        retry_after_seconds: u64,
    ) -> Error {
        let labels = [workspace.name.as_str(), caller.label(), limit];
        self.metrics.rate_refusals.with_label_values(&labels).inc();
        RateLimited { key: caller.source.clone(), limit, retry_after_seconds }.into()
    }
}

fn bucket(anchor: &IdentifierId) -> [u8; 2] {
    [anchor.0[0], anchor.0[1]]
}
