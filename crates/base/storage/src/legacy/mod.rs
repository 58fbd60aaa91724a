//! Reads the primary data of a store of release 25b63bb, in today's types.
//!
//! - The result is that of the rows and of all later log entries. An entry that was not committed
//!   counts, too: its sender got no answer, which permits both outcomes.
//! - Stored interactions are read in pages. Everything else is held in memory.
//! - No row is written.

mod frozen;
mod identity;
pub(crate) mod staging;

use std::collections::BTreeMap;

use acquaint_profile::{IdentifierId, Interaction, StrandId, WorkspaceId};

use crate::row::{AccessKeyRow, EntryRow, NodeRow, PayloadRow, PositionRow, WorkspaceRow};
use crate::{
    Error, GroupId, Key, KeyDigest, KeyRange, MessageHash, Order, Read, RowBytes, Slot, StateMeta,
    Store, codec,
};

pub use frozen::LegacyRules;
pub use identity::LegacyIdentity;
pub use staging::Staging;

/// The interactions of a page. One has up to about 100 KiB.
const PAGE_ROWS: usize = 512;
/// The log entries that are read at once.
const LOG_BYTES_MAX: usize = 4 << 20;

/// A store of release 25b63bb.
pub struct LegacyStore {
    /// The store itself.
    pub store: Store,
    /// Its node.
    pub node: NodeRow,
    /// The workspaces.
    pub workspaces: Vec<WorkspaceRow>,
    /// The access keys of its last start.
    pub keys: Vec<(KeyDigest, AccessKeyRow)>,
    /// The rules and facts of each workspace.
    pub identities: BTreeMap<WorkspaceId, LegacyIdentity>,
    /// The interactions that are only in the logs, by their dedup marks.
    unapplied: BTreeMap<Key, (WorkspaceId, Interaction)>,
}

/// The progress of [`LegacyStore::next_page`].
#[derive(Default)]
pub struct PageCursor {
    slot: u16,
    stored: Option<Key>,
}

/// The encoded node of a store of release 25b63bb. `None` if a later release has written it.
pub(crate) fn legacy_node(store: &Store) -> Result<Option<Vec<u8>>, Error> {
    let Some(node) = store.node_bytes()?.filter(|bytes| bytes.first() == Some(&1)) else {
        return Ok(None);
    };
    let workspaces = all(store, &KeyRange::workspaces())?;
    let is_later = workspaces.iter().any(|(_, row)| codec::decode::<WorkspaceRow>(row).is_ok());
    Ok((!is_later).then_some(node))
}

impl LegacyStore {
    /// Reads a store. `None` if a later release has written it.
    pub fn read(store: &Store) -> Result<Option<Self>, Error> {
        let Some(node) = legacy_node(store)? else {
            return Ok(None);
        };
        let mut legacy = Self {
            store: store.clone(),
            node: codec::decode(&node)?,
            workspaces: Vec::new(),
            keys: Vec::new(),
            identities: BTreeMap::new(),
            unapplied: BTreeMap::new(),
        };
        for (_, row) in all(store, &KeyRange::workspaces())? {
            legacy.workspaces.push(frozen::decode::<frozen::Workspace>(&row)?.into());
        }
        for (key, row) in all(store, &KeyRange::access_keys())? {
            if let Key::AccessKey { digest } = Key::decode(&key)? {
                legacy.keys.push((digest, frozen::decode::<frozen::AccessKey>(&row)?.into()));
            }
        }
        unapplied(store, GroupId::Registry, |command| legacy.apply_registry(command))?;
        legacy.identities = identity::read(store, &legacy.workspaces)?;
        for number in 0..legacy.node.slot_map.anchors_groups {
            unapplied(store, GroupId::Anchors(number), |command| legacy.apply_anchors(command))?;
        }
        Ok(Some(legacy))
    }

    fn apply_registry(&mut self, command: &[u8]) -> Result<(), Error> {
        match codec::variant(command) {
            Some(frozen::DEFINE_WORKSPACE) => {
                let new = WorkspaceRow::from(frozen::fields::<frozen::Workspace>(command)?);
                if !self.workspaces.iter().any(|one| one.id == new.id || one.name == new.name) {
                    self.workspaces.push(new);
                }
            }
            Some(frozen::SET_ACCESS_KEYS) => {
                let keys: Vec<(KeyDigest, frozen::AccessKey)> = frozen::fields(command)?;
                self.keys = keys.into_iter().map(|(digest, key)| (digest, key.into())).collect();
            }
            // The others concern the members of the old cluster.
            _ => {}
        }
        Ok(())
    }

    /// Revocations follow from the facts, so only new messages matter.
    fn apply_anchors(&mut self, command: &[u8]) -> Result<(), Error> {
        if codec::variant(command) != Some(frozen::INGEST) {
            return Ok(());
        }
        let (workspace, messages): (_, Vec<frozen::IngestMessage>) = frozen::fields(command)?;
        let view = self.store.view();
        for (interaction, _, strand, anchor, _, testimony) in messages {
            let interaction = interaction.current(testimony);
            let mark = dedup_mark(workspace, anchor, strand, interaction.message_id.as_str());
            if !view.contains(&mark)? {
                self.unapplied.entry(mark).or_insert((workspace, interaction));
            }
        }
        Ok(())
    }

    /// The interaction of a message, by the ids that the release gave to its anchor and strand.
    pub fn interaction(
        &self,
        workspace: WorkspaceId,
        anchor: IdentifierId,
        strand: StrandId,
        message_id: &str,
    ) -> Result<Option<Interaction>, Error> {
        let (view, mark) = (self.store.view(), dedup_mark(workspace, anchor, strand, message_id));
        let Some((time, row)) = view.get_bytes(&mark, frozen::decode)? else {
            return Ok(self.unapplied.get(&mark).map(|(_, interaction)| interaction.clone()));
        };
        let key = Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row };
        view.get_bytes(&key, interaction_of)
    }

    /// The next interactions, with the trust that their evidence had. Empty after the last one.
    pub fn next_page(
        &mut self,
        cursor: &mut PageCursor,
    ) -> Result<Vec<(WorkspaceId, Interaction)>, Error> {
        let (view, mut page) = (self.store.view(), Vec::new());
        while let Some(slot) = Slot::new(cursor.slot) {
            let range =
                cursor.stored.iter().fold(KeyRange::slot_interactions(slot), KeyRange::after);
            for (key, row) in view.scan_bytes(&range, Order::Ascending, PAGE_ROWS - page.len())? {
                if let Key::Interaction { workspace, .. } = cursor.stored.insert(Key::decode(&key)?)
                {
                    page.push((*workspace, interaction_of(&row)?));
                }
            }
            if page.len() == PAGE_ROWS {
                return Ok(page);
            }
            cursor.slot += 1;
        }
        let unapplied = std::iter::from_fn(|| self.unapplied.pop_first());
        page.extend(unapplied.map(|(_, one)| one).take(PAGE_ROWS - page.len()));
        Ok(page)
    }
}

impl PageCursor {
    /// The share of the slots that are read.
    pub fn percent(&self) -> u32 {
        u32::from(self.slot) * 100 / u32::from(Slot::COUNT)
    }
}

fn interaction_of(row: &[u8]) -> Result<Interaction, Error> {
    let (interaction, _, testimony, _): frozen::InteractionRow = frozen::decode(row)?;
    Ok(interaction.current(testimony))
}

fn dedup_mark(workspace: WorkspaceId, anchor: IdentifierId, strand: StrandId, id: &str) -> Key {
    let (slot, message) = (Slot::of(&anchor), MessageHash::of(id));
    Key::Seen { slot, workspace, anchor, message, strand: Some(strand) }
}

fn all(store: &Store, range: &KeyRange) -> Result<Vec<RowBytes>, Error> {
    store.view().scan_bytes(range, Order::Ascending, usize::MAX)
}

/// Calls `apply` with each command after the applied position of a group.
fn unapplied(
    store: &Store,
    group: GroupId,
    mut apply: impl FnMut(&[u8]) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut next = match store.state_meta(group, StateMeta::Applied)? {
        Some(applied) => codec::decode::<PositionRow>(&applied)?.index + 1,
        None => 0,
    };
    let end = store.last_log(group)?.map_or(0, |(last, _)| last + 1);
    while next < end {
        for (index, entry) in store.read_log(group, next..end, LOG_BYTES_MAX)? {
            if let PayloadRow::Command(command) = codec::decode::<EntryRow>(&entry)?.payload {
                apply(&command)?;
            }
            next = index + 1;
        }
    }
    Ok(())
}
