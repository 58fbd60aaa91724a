//! The old keys of primary data.
//!
//! ```text
//! section (2)                  kind (1)           fields
//! 0x0000..=0x0FFF  a slot      i interaction      workspace anchor time row
//!                              m dedup mark       workspace anchor message strand
//! 0x1000 | k       identity-k  g input            workspace 0 table …
//! 0x2000 | k       anchors-k   e fence, f refolds, l slots
//! 0x3000           registry    see `registry`
//! ```
//!
//! Numbers are big endian. A time has its sign bit flipped.

use acquaint_identity::SourceId;
use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::{AuditClass, GroupId, InteractionId, Key, KeyDigest, NameHash};

use super::value::broken;
use crate::Error;

/// The kinds of the rows of a slot.
pub(super) const INTERACTION: u8 = b'i';
pub(super) const SEEN: u8 = b'm';

/// The kinds of the own rows of an anchors group.
pub(super) const FENCE: u8 = b'e';
pub(super) const REFOLDS: u8 = b'f';
pub(super) const SLOTS: u8 = b'l';

/// The tables of the inputs of an identity graph.
pub(super) const FACT: u8 = b'k';
pub(super) const RULES: u8 = b'm';
pub(super) const EPOCHS: u8 = b'r';

/// The section of the registry.
pub(super) const REGISTRY: [u8; 2] = [0x30, 0];

/// The length of the key of an anchor's row, up to the end of the anchor.
pub(super) const ANCHOR_BYTES: usize = 23;

/// The number of a group, with which the keys of its log and its metadata begin. Except for the
/// registry, it is also the section of its own rows.
pub(super) fn number(group: GroupId) -> [u8; 2] {
    let number = match group {
        GroupId::Registry => 0,
        GroupId::Identity(k) => 0x1000 | k,
        GroupId::Anchors(k) => 0x2000 | k,
    };
    number.to_be_bytes()
}

/// The key of the only row of a kind in a group, or of its metadata.
pub(super) fn of_group(group: GroupId, kind: u8) -> [u8; 3] {
    let [high, low] = number(group);
    [high, low, kind]
}

/// The start of the keys of a kind in a slot.
pub(super) fn of_slot(slot: u16, kind: u8) -> [u8; 3] {
    let [high, low] = slot.to_be_bytes();
    [high, low, kind]
}

/// The start of the keys in a table of inputs, which have the epoch 0.
pub(super) fn of_inputs(group: GroupId, workspace: WorkspaceId, table: u8) -> Vec<u8> {
    [&of_group(group, b'g')[..], &workspace.0.to_be_bytes(), &[0; 4], &[table]].concat()
}

/// The key of an interaction.
pub(super) fn of_interaction(place: &Place, time: Timestamp, row: InteractionId) -> Vec<u8> {
    let slot = of_slot(place.slot, INTERACTION);
    let time = (time.0 as u64 ^ SIGN).to_be_bytes();
    [&slot[..], &place.workspace.0.to_be_bytes(), &place.anchor.0, &time, &row.0].concat()
}

const SIGN: u64 = 1 << 63;

/// The anchor to which a row belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Place {
    pub(crate) slot: u16,
    pub(crate) workspace: WorkspaceId,
    pub(crate) anchor: IdentifierId,
}

/// The anchor in the key of a row of a slot, and the rest of the key.
pub(super) fn place(key: &[u8]) -> Result<(Place, &[u8]), Error> {
    let mut fields = Fields(key);
    let slot = u16::from_be_bytes(fields.array()?);
    let [_kind] = fields.array()?;
    let place = Place { slot, workspace: fields.workspace()?, anchor: fields.identifier()? };
    Ok((place, fields.0))
}

/// The living key of a row of the registry.
pub(crate) fn registry(key: &[u8]) -> Result<Key, Error> {
    let mut of = Fields(key.strip_prefix(&REGISTRY).ok_or_else(|| wrong("unknown section"))?);
    let [kind] = of.array()?;
    let key = match kind {
        b'd' => Key::Node { node: of.number()? },
        b'k' => Key::AccessKey { digest: KeyDigest(of.array()?) },
        b'n' => Key::WorkspaceName { name: NameHash(of.array()?) },
        b't' => Key::Setting { name: of.text()? },
        _ => of_workspace(kind, of.workspace()?, &mut of)?,
    };
    if of.0.is_empty() { Ok(key) } else { Err(wrong("unexpected bytes follow its last field")) }
}

/// The keys of the registry that begin with a workspace.
fn of_workspace(kind: u8, workspace: WorkspaceId, of: &mut Fields<'_>) -> Result<Key, Error> {
    Ok(match kind {
        b'a' => {
            Key::AuditRecord { workspace, class: of.class()?, time: of.time()?, id: of.number()? }
        }
        b'e' => Key::Erasure { workspace, id: NameHash(of.array()?) },
        b'h' => Key::AuditExtent { workspace, class: of.class()? },
        b'j' => Key::AuditedCustomer {
            workspace,
            customer: of.identifier()?,
            time: of.time()?,
            id: of.number()?,
            class: of.class()?,
        },
        b'm' => Key::Standings { workspace, profile: of.identifier()? },
        b'p' => Key::Attempts { workspace, webhook: of.number()? },
        b'q' => Key::Quotas { workspace },
        b'r' => Key::Subscription { workspace, webhook: of.number()? },
        b'u' => Key::Source { workspace, source: SourceId(of.array()?), node: of.number()? },
        b'v' => Key::Delivery { workspace, webhook: of.number()? },
        b'w' => Key::Webhook { workspace, id: of.number()? },
        b'x' => Key::DeadLetter { workspace, webhook: of.number()?, number: of.number()? },
        b'y' => Key::Workspace { id: workspace },
        b'z' => Key::Transitions { workspace, number: of.number()? },
        _ => return Err(wrong(format!("the registry has no kind {kind}"))),
    })
}

fn wrong(reason: impl Into<String>) -> Error {
    broken("key", reason)
}

/// The fields of a key that are not read yet.
pub(super) struct Fields<'a>(pub(super) &'a [u8]);

impl Fields<'_> {
    pub(super) fn array<const N: usize>(&mut self) -> Result<[u8; N], Error> {
        let (field, rest) = self.0.split_first_chunk().ok_or_else(|| wrong("it is too short"))?;
        self.0 = rest;
        Ok(*field)
    }

    pub(super) fn number(&mut self) -> Result<u64, Error> {
        self.array().map(u64::from_be_bytes)
    }

    fn workspace(&mut self) -> Result<WorkspaceId, Error> {
        Ok(WorkspaceId(u32::from_be_bytes(self.array()?)))
    }

    fn identifier(&mut self) -> Result<IdentifierId, Error> {
        self.array().map(IdentifierId)
    }

    fn time(&mut self) -> Result<Timestamp, Error> {
        Ok(Timestamp((self.number()? ^ SIGN) as i64))
    }

    fn class(&mut self) -> Result<AuditClass, Error> {
        match self.array()? {
            [0] => Ok(AuditClass::Changes),
            [1] => Ok(AuditClass::Lookups),
            [class] => Err(wrong(format!("audit records have no class {class}"))),
        }
    }

    fn text(&mut self) -> Result<String, Error> {
        let rest = std::mem::take(&mut self.0);
        String::from_utf8(rest.to_vec()).map_err(|_| wrong("its name is not UTF-8"))
    }
}
