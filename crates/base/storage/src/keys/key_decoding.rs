//! Reads a key from its bytes.

use acquaint_identity::{KeyId, SourceId};
use acquaint_profile::reading::{Shelf, Tie};
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};

use super::key::{FIRST_STRAND, INPUTS, Key, LOCAL, kind};
use super::key_bytes::{KeyReader, hex};
use super::{AuditClass, InteractionId, KeyDigest, MessageHash, NameHash, identity_key};
use crate::{Error, GroupId, Slot};

impl Key {
    /// Decodes a key.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        Self::read(bytes).map_err(|message| Error::BadKey { key: hex(bytes), message })
    }

    fn read(bytes: &[u8]) -> Result<Self, &'static str> {
        let mut reader = KeyReader::new(bytes);
        let section = reader.u16()?;
        let kind = reader.u8()?;
        let key = match Slot::new(section) {
            Some(slot) => Self::read_slot(slot, kind, &mut reader)?,
            None if section == LOCAL => Self::read_local(kind, &mut reader)?,
            None => {
                let group = GroupId::of_section(section).ok_or("unknown section")?;
                Self::read_group(group, kind, &mut reader)?
            }
        };
        reader.end()?;
        Ok(key)
    }

    fn read_slot(slot: Slot, kind: u8, reader: &mut KeyReader<'_>) -> Result<Self, &'static str> {
        let workspace = WorkspaceId(reader.u32()?);
        let anchor = IdentifierId(reader.array()?);
        match kind {
            kind::HEAD => Ok(Self::Head { slot, workspace, anchor }),
            kind::INTERACTION => {
                let (time, row) = (reader.time()?, InteractionId(reader.array()?));
                Ok(Self::Interaction { slot, workspace, anchor, time, row })
            }
            kind::SEEN => {
                let (message, strand) = (MessageHash(reader.array()?), reader.array()?);
                let strand = (strand != FIRST_STRAND).then_some(StrandId(strand));
                Ok(Self::Seen { slot, workspace, anchor, message, strand })
            }
            kind::NOTABLE => {
                let public =
                    *[false, true].get(usize::from(reader.u8()?)).ok_or("unknown trust")?;
                let shelf = *Shelf::ALL.get(usize::from(reader.u8()?)).ok_or("unknown shelf")?;
                let (time, row) = (reader.time()?, InteractionId(reader.array()?));
                Ok(Self::Notable { slot, workspace, anchor, public, shelf, time, row })
            }
            kind::ROLLUP => Ok(Self::Rollup { slot, workspace, anchor, day: reader.day()? }),
            kind::ROLLUP_OVERFLOW => {
                Ok(Self::RollupOverflow { slot, workspace, anchor, day: reader.day()? })
            }
            kind::STRAND => {
                Ok(Self::Strand { slot, workspace, anchor, strand: StrandId(reader.array()?) })
            }
            kind::STRAND_INTERACTION => Ok(Self::StrandInteraction {
                slot,
                workspace,
                anchor,
                strand: StrandId(reader.array()?),
                time: reader.time()?,
                row: InteractionId(reader.array()?),
            }),
            _ => Err("unknown kind for a slot"),
        }
    }

    fn read_group(
        group: GroupId,
        kind: u8,
        reader: &mut KeyReader<'_>,
    ) -> Result<Self, &'static str> {
        match (group, kind) {
            (GroupId::Anchors(_), kind::OUTBOX) => {
                Ok(Self::Outbox { group, index: reader.u64()?, seq: reader.u32()? })
            }
            (GroupId::Identity(_), kind::WATERMARK) => {
                let from = GroupId::from_number(reader.u16()?).ok_or("unknown group")?;
                Ok(Self::Watermark { identity: group, from })
            }
            (GroupId::Identity(_), kind::IDENTITY) => {
                let (workspace, epoch) = (WorkspaceId(reader.u32()?), reader.u32()?);
                let rest = reader.rest();
                if let [identity_key::RECORD, id @ ..] = rest {
                    let vertex = KeyId(id.try_into().map_err(|_| "expected the id of a vertex")?);
                    return Ok(Self::Vertex { group, workspace, epoch, vertex });
                }
                let row = identity_key::decode(rest)?;
                if row.is_input() != (epoch == INPUTS) {
                    return Err("the epoch does not fit the table");
                }
                Ok(Self::Identity { group, workspace, epoch, row })
            }
            (GroupId::Registry, kind::WORKSPACE) => {
                Ok(Self::Workspace { id: WorkspaceId(reader.u32()?) })
            }
            (GroupId::Registry, kind::WORKSPACE_NAME) => {
                Ok(Self::WorkspaceName { name: NameHash(reader.array()?) })
            }
            (GroupId::Registry, kind::ACCESS_KEY) => {
                Ok(Self::AccessKey { digest: KeyDigest(reader.array()?) })
            }
            (GroupId::Registry, kind::SETTING) => {
                let name =
                    std::str::from_utf8(reader.rest()).map_err(|_| "the name is not UTF-8")?;
                Ok(Self::Setting { name: name.to_owned() })
            }
            (GroupId::Registry, kind::NODE) => Ok(Self::Node { node: reader.u64()? }),
            (GroupId::Registry, kind::SOURCE) => Ok(Self::Source {
                workspace: WorkspaceId(reader.u32()?),
                source: SourceId(reader.array()?),
                node: reader.u64()?,
            }),
            (GroupId::Registry, kind::ERASURE) => Ok(Self::Erasure {
                workspace: WorkspaceId(reader.u32()?),
                id: NameHash(reader.array()?),
            }),
            (GroupId::Anchors(_), kind::OF_THING) => Ok(Self::OfThing {
                group,
                workspace: WorkspaceId(reader.u32()?),
                thing: IdentifierId(reader.array()?),
                tie: *Tie::ALL.get(usize::from(reader.u8()?)).ok_or("unknown tie")?,
                anchor: IdentifierId(reader.array()?),
                time: reader.time()?,
                row: InteractionId(reader.array()?),
            }),
            (GroupId::Anchors(_), kind::FENCE) => Ok(Self::Fence { group }),
            (GroupId::Anchors(_), kind::REFOLDS) => Ok(Self::Refolds { group }),
            (GroupId::Anchors(_), kind::REFOLD_SUMS) => Ok(Self::RefoldSums { group }),
            (GroupId::Anchors(_), kind::ALIASES) => {
                Ok(Self::Aliases { group, workspace: WorkspaceId(reader.u32()?) })
            }
            (GroupId::Anchors(_), kind::SLOTS) => Ok(Self::Slots { group }),
            (GroupId::Registry, kind::QUOTAS) => {
                Ok(Self::Quotas { workspace: WorkspaceId(reader.u32()?) })
            }
            (GroupId::Anchors(_), kind::STORED_BYTES) => {
                Ok(Self::StoredBytes { group, workspace: WorkspaceId(reader.u32()?) })
            }
            (GroupId::Registry, kind::AUDIT_RECORD) => {
                let (workspace, class) = (WorkspaceId(reader.u32()?), reader.u8()?);
                let class = AuditClass::from_byte(class)?;
                Ok(Self::AuditRecord { workspace, class, time: reader.time()?, id: reader.u64()? })
            }
            (GroupId::Registry, kind::AUDITED_CUSTOMER) => Ok(Self::AuditedCustomer {
                workspace: WorkspaceId(reader.u32()?),
                customer: IdentifierId(reader.array()?),
                time: reader.time()?,
                id: reader.u64()?,
                class: AuditClass::from_byte(reader.u8()?)?,
            }),
            (GroupId::Registry, kind::AUDIT_EXTENT) => {
                let (workspace, class) = (WorkspaceId(reader.u32()?), reader.u8()?);
                Ok(Self::AuditExtent { workspace, class: AuditClass::from_byte(class)? })
            }
            (GroupId::Registry, kind::WEBHOOK) => {
                Ok(Self::Webhook { workspace: WorkspaceId(reader.u32()?), id: reader.u64()? })
            }
            (GroupId::Registry, kind::ATTEMPTS) => {
                Ok(Self::Attempts { workspace: WorkspaceId(reader.u32()?), webhook: reader.u64()? })
            }
            (GroupId::Registry, kind::DELIVERY) => {
                Ok(Self::Delivery { workspace: WorkspaceId(reader.u32()?), webhook: reader.u64()? })
            }
            (GroupId::Registry, kind::TRANSITIONS) => Ok(Self::Transitions {
                workspace: WorkspaceId(reader.u32()?),
                number: reader.u64()?,
            }),
            (GroupId::Registry, kind::SUBSCRIPTION) => Ok(Self::Subscription {
                workspace: WorkspaceId(reader.u32()?),
                webhook: reader.u64()?,
            }),
            (GroupId::Registry, kind::STANDINGS) => Ok(Self::Standings {
                workspace: WorkspaceId(reader.u32()?),
                profile: IdentifierId(reader.array()?),
            }),
            (GroupId::Registry, kind::DEAD_LETTER) => Ok(Self::DeadLetter {
                workspace: WorkspaceId(reader.u32()?),
                webhook: reader.u64()?,
                number: reader.u64()?,
            }),
            _ => Err("unknown kind for this group"),
        }
    }

    fn read_local(kind: u8, reader: &mut KeyReader<'_>) -> Result<Self, &'static str> {
        let group =
            |reader: &mut KeyReader<'_>| GroupId::from_number(reader.u16()?).ok_or("unknown group");
        match kind {
            kind::FEED_ENTRY => Ok(Self::FeedEntry { group: group(reader)?, index: reader.u64()? }),
            kind::FEED_CHANGE => Ok(Self::FeedChange {
                workspace: WorkspaceId(reader.u32()?),
                group: group(reader)?,
                index: reader.u64()?,
            }),
            kind::FEED_MARK => Ok(Self::FeedMark { time: reader.time()? }),
            _ => Err("unknown kind for a node"),
        }
    }
}
