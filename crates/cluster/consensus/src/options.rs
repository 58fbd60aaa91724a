//! Options of the groups of a node. Every limit has its unit last in its name.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::{GroupId, SlotMap, Store};
use acquaint_transport::{Alone, NodeId, Transport};
use openraft::{Config, SnapshotPolicy};

use crate::error::Error;
use crate::machine::Machine;
use crate::placement::Goal;

/// The entries in one message to a follower, at most. Their bytes are limited by the log reader.
const PAYLOAD_ENTRIES_MAX: u64 = 1_024;

/// The threads for blocking work: log writes, applies, snapshots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Threading {
    /// Dedicated threads: one writes the logs of all groups, and each group has one for applying.
    Threads,
    /// The calling thread. For the simulation, which has a single thread and virtual time.
    Inline,
}

/// The configuration of the groups of a node.
pub struct Options {
    /// The id of this node in every group. It is never reused.
    pub node_id: NodeId,
    /// The store for the logs and states of all groups.
    pub store: Store,
    /// The assignment of slots to groups. A snapshot of a group contains the rows of its slots.
    pub slot_map: SlotMap,
    /// The groups and their state machines.
    pub groups: Vec<(GroupId, Arc<dyn Machine>)>,
    /// The transport to the other nodes.
    pub transport: Arc<dyn Transport>,
    /// The members of a new cluster with their addresses, used if the groups are empty. With
    /// `None`, empty groups wait until a cluster adds this node.
    pub form: Option<BTreeMap<NodeId, String>>,
    /// The layout at the start. With `None`, every node holds every group.
    pub goal: Option<Goal>,
    /// The threads for blocking work.
    pub threading: Threading,
    /// The interval of the leader's heartbeats, and of the probes of links.
    pub heartbeat_interval: Duration,
    /// The shortest time before a follower starts an election. It counts from the end of the last
    /// leader's lease, which lasts `election_timeout_max` after its last message. A follower whose
    /// link to the leader is broken waits only for the lease.
    pub election_timeout_min: Duration,
    /// The longest time before an election, and the duration of a leader's lease. Each election
    /// draws a random time between the two.
    pub election_timeout_max: Duration,
    /// The time limit of a proposal, retries included.
    pub propose_timeout: Duration,
    /// The time limit for storing entries on a follower.
    pub append_timeout: Duration,
    /// The time limit for a majority to confirm the leader before a strong read.
    pub read_index_timeout: Duration,
    /// The time limit of a read barrier over all groups.
    pub barrier_timeout: Duration,
    /// The interval of beacons, which measure the staleness of this node without readers.
    pub beacon_interval: Duration,
    /// The time limit of a leadership transfer.
    pub transfer_timeout: Duration,
    /// The time limit for the digests of all replicas.
    pub digest_timeout: Duration,
    /// The time limit for the recovery of the groups at the start.
    pub start_timeout: Duration,
    /// The time limit for installing a snapshot. Each 4 MiB add a second.
    pub snapshot_timeout: Duration,
    /// Snapshots sent at the same time, at most.
    pub snapshots_at_once_max: usize,
    /// The bandwidth limit of one snapshot transfer, unless the layout has one.
    pub snapshot_bytes_per_second_max: u64,
    /// The largest command.
    pub command_bytes_max: u64,
    /// The bytes of commands that a group may have in flight.
    pub in_flight_bytes_max: u64,
    /// The bytes of written entries that a group keeps in memory for its readers.
    pub tail_bytes_max: u64,
    /// The bytes of entries applied in one write to the store.
    pub apply_batch_bytes_max: u64,
    /// The applied entries that a log keeps, so that followers can catch up after a pause.
    pub log_keep_entries: u64,
    /// The approximate size limit of a log, whatever the number of its entries.
    pub log_keep_bytes_max: u64,
    /// The size up to which a log grows for a member that receives a snapshot or catches up. For a
    /// larger group, the limit is the size of the group.
    pub receiver_log_bytes_max: u64,
    /// The duration of a write to the disk after which this node gives up its leaderships.
    pub disk_stall_max: Duration,
    /// The duration of a write to the disk after which this node stops.
    pub disk_stall_exit: Duration,
    /// The interval of log purges. Zero disables them.
    pub purge_interval: Duration,
}

impl Options {
    /// Options with defaults for everything but the identity, the store and the groups.
    #[must_use]
    pub fn new(
        node_id: NodeId,
        store: Store,
        slot_map: SlotMap,
        groups: Vec<(GroupId, Arc<dyn Machine>)>,
    ) -> Self {
        Options {
            node_id,
            store,
            slot_map,
            groups,
            transport: Arc::new(Alone),
            form: Some(BTreeMap::from([(node_id, String::new())])),
            goal: None,
            threading: Threading::Threads,
            heartbeat_interval: Duration::from_millis(250),
            election_timeout_min: Duration::from_millis(1_000),
            election_timeout_max: Duration::from_millis(2_000),
            propose_timeout: Duration::from_secs(20),
            append_timeout: Duration::from_secs(3),
            read_index_timeout: Duration::from_secs(1),
            barrier_timeout: Duration::from_secs(5),
            beacon_interval: Duration::from_secs(1),
            transfer_timeout: Duration::from_secs(5),
            digest_timeout: Duration::from_secs(600),
            start_timeout: Duration::from_secs(120),
            snapshot_timeout: Duration::from_secs(600),
            snapshots_at_once_max: 2,
            snapshot_bytes_per_second_max: 64 << 20,
            command_bytes_max: 16 << 20,
            in_flight_bytes_max: 64 << 20,
            tail_bytes_max: 4 << 20,
            apply_batch_bytes_max: 4 << 20,
            log_keep_entries: 200_000,
            log_keep_bytes_max: 256 << 20,
            receiver_log_bytes_max: 1 << 30,
            disk_stall_max: Duration::from_secs(5),
            disk_stall_exit: Duration::from_secs(60),
            purge_interval: Duration::from_secs(10),
        }
    }

    /// The equivalent configuration of openraft.
    pub(crate) fn raft_config(&self) -> Result<Arc<Config>, Error> {
        let millis = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
        let election_timeout_max = millis(self.election_timeout_max);
        let config = Config {
            cluster_name: "acquaint".to_string(),
            heartbeat_interval: millis(self.heartbeat_interval),
            // Replicated entries count as heartbeats.
            heartbeat_min_interval: Some(millis(self.heartbeat_interval)),
            election_timeout_min: millis(self.election_timeout_min),
            election_timeout_max,
            install_snapshot_timeout: millis(self.snapshot_timeout),
            // Snapshots and purges are triggered by `Group::purge`.
            snapshot_policy: SnapshotPolicy::Never,
            max_payload_entries: PAYLOAD_ENTRIES_MAX,
            max_in_snapshot_log_to_keep: u64::MAX,
            enable_pre_vote: Some(true),
            quorum_loss_probe_interval: Some(election_timeout_max.saturating_mul(2)),
            // A restarted leader must win a new term. In its old term it could write a different
            // entry at an index that a follower already has.
            enable_leader_restore: Some(false),
            ..Config::default()
        };
        let config = config.validate().map_err(|error| Error::Config(error.to_string()))?;
        Ok(Arc::new(config))
    }
}
