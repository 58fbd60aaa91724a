//! Observes the memberships that a replica applies, and the moment at which it is dropped.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_consensus::{At, Machine, NodeId};
use acquaint_storage::row::MembershipRow;
use acquaint_storage::{Batch, Error, GroupId, LogMeta, StateMeta, Store, codec};
use bytes::Bytes;

use super::Cluster;
use crate::audit::Event;

/// The voters of a group at the last entry that any replica has applied.
#[derive(Clone, Default)]
pub(super) struct Voters {
    index: u64,
    /// One set, or the old and the new one during a change.
    pub(super) sets: Vec<BTreeSet<NodeId>>,
}

/// A state machine with its observer.
pub(super) struct Observed {
    pub(super) machine: Arc<dyn Machine>,
    pub(super) cluster: Cluster,
    pub(super) node: NodeId,
    pub(super) group: GroupId,
    pub(super) store: Store,
}

impl Observed {
    fn note_voters(&self, index: u64) -> Result<(), Error> {
        if index > self.cluster.voters(self.group).index
            && let Some(bytes) = self.store.state_meta(self.group, StateMeta::Membership)?
        {
            let sets = codec::decode::<MembershipRow>(&bytes)?.members.voters;
            let sets = sets.into_iter().map(|set| set.into_iter().map(NodeId).collect()).collect();
            self.cluster.inner.lock().voters.insert(self.group, Voters { index, sets });
        }
        Ok(())
    }
}

impl Machine for Observed {
    fn apply(&self, at: At, command: &[u8], batch: &mut Batch<'_>) -> Result<Bytes, Error> {
        self.machine.apply(at, command, batch)
    }

    fn is_brief(&self, command: &[u8]) -> bool {
        self.machine.is_brief(command)
    }

    fn refresh(&self) -> Result<(), Error> {
        self.machine.refresh()
    }

    fn restored(&self) -> Result<(), Error> {
        let (node, group, cluster) = (self.node, self.group, &self.cluster);
        if self.store.state_meta(group, StateMeta::Applied)?.is_none() {
            cluster.trace.say(&format!("node {node} drops {group}"));
            cluster.faults.add("replica dropped");
            let is_voter = cluster.voters(group).sets.iter().any(|set| set.contains(&node));
            cluster.audit.check(&Event::Dropped { node, group, is_voter });
        } else if self.store.log_meta(group, LogMeta::Dropped)?.is_some() {
            cluster.faults.add("snapshot on a former host");
        }
        self.machine.restored()
    }

    fn published(&self, index: u64) {
        if let Err(error) = self.note_voters(index) {
            self.cluster.fail(format!("cannot read the store of node {}: {error}", self.node));
        }
        self.machine.published(index);
    }
}
