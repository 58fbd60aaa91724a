//! Passes everything that is observed of the cluster to all invariants.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_consensus::{At, NodeId, Status};
use acquaint_history::NumberSet;
use acquaint_storage::row::EntryRow;
use acquaint_storage::{GroupId, LogMeta, Store, codec};
use parking_lot::Mutex;

use crate::clients::BoardKey;
use crate::invariants::{self, Invariant};
use crate::machines::{Collected, Tally, digest};
use crate::trace::Trace;

/// The limit of log bytes that one inspection reads.
const INSPECTION_BYTES_MAX: usize = 64 << 20;

/// Checks the invariants of a cluster. Clones share their state.
#[derive(Clone)]
pub(crate) struct Audit {
    inner: Arc<Mutex<Inner>>,
}

struct Inner {
    invariants: Vec<Box<dyn Invariant>>,
    broken: Option<String>,
    trace: Trace,
    /// The last inspected log index of each replica that can no longer change.
    inspected: BTreeMap<(NodeId, GroupId), u64>,
    /// The number of events that the invariants have checked.
    events: u64,
}

/// An observation of the cluster.
pub(crate) enum Event<'a> {
    /// A replica applied a command.
    Applied(&'a Applied),
    /// A replica was inspected.
    Inspected(&'a Inspection),
    /// A client received an acknowledgement for the command at this index, which `held` of the
    /// voters have in their logs.
    Acknowledged { at: At, held: usize, voters: usize },
    /// A node answered a read from its state at this index of the group.
    Read { at: At, key: u8, seen: &'a NumberSet },
    /// A node answered a lookup of a customer.
    Looked(&'a Look),
    /// A node listed the operator facts. Before that, it had answered that it took some.
    Listed { node: NodeId, answered: &'a NumberSet, seen: &'a NumberSet },
    /// A node lost its disk and will not return, so earlier observations of it no longer count.
    Wiped { node: NodeId },
    /// A node dropped its replica of a group. A later one begins empty.
    Dropped { node: NodeId, group: GroupId, is_voter: bool },
    /// A node showed the state at an index. It had shown `before` when the read began.
    Shown { node: NodeId, at: At, before: u64 },
    /// All faults are over and the cluster has recovered.
    FinalState(&'a FinalState),
}

/// A command that a replica applied.
pub(crate) struct Applied {
    pub(crate) node: NodeId,
    pub(crate) at: At,
    /// The digest of the command.
    pub(crate) command: u64,
    pub(crate) effect: Effect,
    /// The tally of the group after the command.
    pub(crate) tally: Tally,
}

/// The effect of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Nothing,
    Pinned { key: u8, message: u32 },
}

/// A replica at one moment.
pub(crate) struct Inspection {
    pub(crate) node: NodeId,
    pub(crate) group: GroupId,
    pub(crate) status: Status,
    /// The last applied index in the store.
    pub(crate) applied: u64,
    /// The last purged index in the store.
    pub(crate) purged: u64,
    /// The last index in the log.
    pub(crate) last_log: u64,
    /// The entries that may have changed since the last inspection.
    pub(crate) entries: Vec<SeenEntry>,
}

/// An entry of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SeenEntry {
    pub(crate) index: u64,
    pub(crate) term: u64,
    /// The node that wrote it as leader.
    pub(crate) leader: NodeId,
    /// The digest of the payload.
    pub(crate) payload: u64,
}

/// A lookup of a customer, with the messages that were answered before it began.
pub(crate) struct Look {
    pub(crate) node: NodeId,
    pub(crate) key: BoardKey,
    pub(crate) is_strong: bool,
    /// The messages that this node has answered, when its lookups showed them.
    pub(crate) answered_here: NumberSet,
    /// The messages that any node has answered, with any condition.
    pub(crate) answered: NumberSet,
    /// The messages in the response. `None` if the customer is unknown.
    pub(crate) seen: Option<NumberSet>,
}

/// The state of the recovered cluster.
pub(crate) struct FinalState {
    /// The messages of each board and key, by node.
    pub(crate) pinned: BTreeMap<(GroupId, u8), BTreeMap<NodeId, NumberSet>>,
    /// The collected messages with their number of deliveries, by node.
    pub(crate) collected: BTreeMap<NodeId, Vec<Collected>>,
    /// The messages that clients know to be acknowledged.
    pub(crate) acknowledged: BTreeMap<(GroupId, u8), NumberSet>,
}

impl Audit {
    pub(crate) fn new(trace: Trace) -> Self {
        let inner = Inner {
            invariants: invariants::all(),
            broken: None,
            trace,
            inspected: BTreeMap::new(),
            events: 0,
        };
        Audit { inner: Arc::new(Mutex::new(inner)) }
    }

    pub(crate) fn applied(&self, applied: &Applied) {
        let Applied { node, at, .. } = applied;
        let numbers = [node.0, u64::from(at.group.number()), at.index, applied.command];
        self.inner.lock().trace.note("apply", &numbers);
        self.check(&Event::Applied(applied));
    }

    /// Checks an event against every invariant.
    pub(crate) fn check(&self, event: &Event<'_>) {
        let mut inner = self.inner.lock();
        if let Event::Wiped { node } = event {
            inner.inspected.retain(|(of, _), _| of != node);
        }
        if let Event::Dropped { node, group, .. } = event {
            inner.inspected.remove(&(*node, *group));
        }
        inner.events += 1;
        let mut broken = None;
        for invariant in &mut inner.invariants {
            if let Err(what) = invariant.check(event) {
                broken = broken.or(Some(format!("{}: {what}", invariant.name())));
            }
        }
        if let Some(broken) = broken {
            drop(inner);
            self.fail(broken);
        }
    }

    /// Inspects a replica.
    ///
    /// # Errors
    /// The store cannot be read.
    pub(crate) fn inspect(
        &self,
        node: NodeId,
        status: Status,
        applied: u64,
        store: &Store,
    ) -> Result<(), acquaint_storage::Error> {
        let group = status.group;
        let before = self.inner.lock().inspected.get(&(node, group)).copied();
        let purged = store.log_meta(group, LogMeta::Purged)?;
        let purged = purged.map(|bytes| codec::decode(&bytes)).transpose()?;
        let purged = purged.map_or(0, |row: acquaint_storage::row::PositionRow| row.index);
        let last_log = store.last_log(group)?.map_or(purged, |(index, _)| index);
        let from = before.unwrap_or(0).max(purged) + 1;
        let rows = store.read_log(group, from..last_log + 1, INSPECTION_BYTES_MAX)?;
        let entries = rows.iter().map(|(index, row)| seen_entry(*index, row));
        let entries = entries.collect::<Result<Vec<_>, _>>()?;
        let fixed = status.committed.unwrap_or(0).min(last_log);
        self.inner.lock().inspected.insert((node, group), fixed);
        self.check(&Event::Inspected(&Inspection {
            node,
            group,
            status,
            applied,
            purged,
            last_log,
            entries,
        }));
        Ok(())
    }

    /// Stops the run with a violation.
    pub(crate) fn fail(&self, broken: String) {
        let mut inner = self.inner.lock();
        inner.trace.say(&format!("BROKEN {broken}"));
        inner.broken.get_or_insert(broken);
    }

    /// The first violation.
    pub(crate) fn broken(&self) -> Option<String> {
        self.inner.lock().broken.clone()
    }

    /// The number of checked events.
    pub(crate) fn events(&self) -> u64 {
        self.inner.lock().events
    }
}

fn seen_entry(index: u64, row: &[u8]) -> Result<SeenEntry, acquaint_storage::Error> {
    let entry: EntryRow = codec::decode(row)?;
    Ok(SeenEntry {
        index,
        term: entry.position.term,
        leader: NodeId(entry.position.node),
        payload: digest(0, row),
    })
}
