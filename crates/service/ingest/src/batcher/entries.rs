//! Divides the messages of a request into log entries: one command per group, within the limits of
//! an entry.

use std::collections::BTreeMap;

use acquaint_profile::{Interaction, Value, WorkspaceId};
use acquaint_replica::Workspaces;
use acquaint_storage::command::{IngestBatch, IngestMessage};
use acquaint_storage::{GroupId, Slot, SlotMap};

use super::gather::Batch;

/// The approximate size of an entry. The log, the network and the apply loop process whole entries.
const ENTRY_BYTES_MAX: usize = 1 << 20;
/// The same if the cluster has several workspaces. It also holds while the others are silent: their
/// next message waits for the entry in flight.
const SHARED_ENTRY_BYTES_MAX: usize = 128 << 10;
/// The size of a message without its values: ids, hashes and evidence.
pub(crate) const MESSAGE_BYTES: usize = 512;
/// The size of a trait, a property or a member of the context, without its name and its content.
const MEMBER_BYTES: usize = 8;
/// The additional size of such a member in memory. The nodes of a map are half full.
const MEMBER_MEMORY_BYTES: usize = 112;
/// The members whose memory even the smallest map allocates.
const MEMBERS_MIN: usize = 6;

/// The approximate size of an entry in a cluster with these workspaces.
pub(crate) fn entry_bytes_max(workspaces: &Workspaces) -> usize {
    if workspaces.are_several() { SHARED_ENTRY_BYTES_MAX } else { ENTRY_BYTES_MAX }
}

/// The messages of one command, with their indexes in the request.
#[derive(Debug)]
pub(crate) struct Entry {
    pub(crate) group: GroupId,
    /// The number of the anchors group.
    pub(crate) number: u16,
    pub(crate) indexes: Vec<usize>,
    pub(crate) batch: Batch,
}

/// Collects messages by group.
pub(crate) struct Entries {
    workspace: WorkspaceId,
    slot_map: SlotMap,
    messages_max: usize,
    bytes_max: usize,
    open: BTreeMap<GroupId, Gathered>,
    full: Vec<Entry>,
    bytes: usize,
    memory_bytes: usize,
}

#[derive(Default)]
struct Gathered {
    indexes: Vec<usize>,
    messages: Vec<IngestMessage>,
    bytes: usize,
}

impl Entries {
    pub(crate) fn new(
        workspace: WorkspaceId,
        slot_map: SlotMap,
        messages_max: usize,
        bytes_max: usize,
    ) -> Self {
        let (open, full) = (BTreeMap::new(), Vec::new());
        Self { workspace, slot_map, messages_max, bytes_max, open, full, bytes: 0, memory_bytes: 0 }
    }

    /// The approximate size of all messages in the log.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// The approximate size of all messages in memory.
    pub(crate) fn memory_bytes(&self) -> usize {
        self.memory_bytes
    }

    /// Adds the message with this index in the request.
    pub(crate) fn push(&mut self, index: usize, message: IngestMessage) {
        let group = self.slot_map.group_of(Slot::of(&message.anchor));
        let bytes = weight(&message.interaction);
        self.bytes += bytes;
        self.memory_bytes += bytes + structure_bytes(&message.interaction);
        let gathered = self.open.entry(group).or_default();
        let full = gathered.messages.len() >= self.messages_max
            || gathered.bytes.saturating_add(bytes) > self.bytes_max;
        if full && !gathered.messages.is_empty() {
            let whole = std::mem::take(gathered);
            self.full.push(entry(self.workspace, group, whole));
        }
        gathered.indexes.push(index);
        gathered.messages.push(message);
        gathered.bytes += bytes;
    }

    /// The entries. Messages of the same group keep their order.
    pub(crate) fn finish(self) -> Vec<Entry> {
        let workspace = self.workspace;
        let mut entries = self.full;
        let open = self.open.into_iter();
        entries.extend(open.map(|(group, gathered)| entry(workspace, group, gathered)));
        entries
    }
}

fn entry(workspace: WorkspaceId, group: GroupId, gathered: Gathered) -> Entry {
    let number = match group {
        GroupId::Anchors(number) => number,
        // The slot map assigns slots to anchors groups only.
        GroupId::Registry | GroupId::Identity(_) => 0,
    };
    Entry {
        group,
        number,
        indexes: gathered.indexes,
        batch: Batch {
            messages: IngestBatch { workspace, messages: gathered.messages },
            bytes: gathered.bytes,
        },
    }
}

fn maps(interaction: &Interaction) -> impl Iterator<Item = &BTreeMap<String, Value>> {
    [&interaction.traits, &interaction.properties, &interaction.context].into_iter()
}

fn weight(interaction: &Interaction) -> usize {
    maps(interaction)
        .flatten()
        .map(|(name, value)| MEMBER_BYTES + name.len() + value.heap_bytes())
        .fold(MESSAGE_BYTES, usize::saturating_add)
}

/// The size of an interaction in memory beyond its weight. Nested values are packed, and add none.
fn structure_bytes(interaction: &Interaction) -> usize {
    let allocated = maps(interaction).filter(|map| !map.is_empty());
    allocated.map(|map| map.len().max(MEMBERS_MIN) * MEMBER_MEMORY_BYTES).sum()
}
