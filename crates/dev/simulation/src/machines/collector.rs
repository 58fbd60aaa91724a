//! The collector: a state machine that accepts every message once, however often it is delivered.

use std::sync::Arc;

use acquaint_consensus::{At, Machine, NodeId};
use acquaint_identity::{KeyId, RowKey};
use acquaint_profile::WorkspaceId;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::{Batch, Error, GroupId, Key, KeyRange, Order, Read, Store};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::command::{Command, Parcel};
use super::{Tally, digest};
use crate::audit::{Applied, Audit, Effect};

/// The limit of listed messages.
const COLLECTED_MAX: usize = 1_000_000;
/// The rows borrow the keys of vertices: the messages in one workspace, and the tally in another.
const TAKEN: WorkspaceId = WorkspaceId(1);
const TALLY: WorkspaceId = WorkspaceId(2);
const EPOCH: u32 = 1;

/// The state machine of the collector.
pub(crate) struct Collector {
    node: NodeId,
    audit: Audit,
}

/// The last index of a board's outbox that was received.
#[derive(Default, Serialize, Deserialize)]
struct Watermark {
    index: u64,
}

/// The number of accepted deliveries of a message. More than one is an error.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Collected {
    /// The number of the board.
    pub(crate) from: u16,
    pub(crate) key: u8,
    pub(crate) message: u32,
    pub(crate) times: u32,
}

impl Stored for Watermark {
    const NAME: &'static str = "Watermark";
    const VERSION: u8 = 1;
}

impl Stored for Collected {
    const NAME: &'static str = "Collected";
    const VERSION: u8 = 1;
}

impl Collector {
    pub(crate) fn machine(node: NodeId, audit: Audit) -> Arc<dyn Machine> {
        Arc::new(Collector { node, audit })
    }

    fn take(at: At, from: GroupId, parcels: &[Parcel], batch: &mut Batch<'_>) -> Result<(), Error> {
        let key = watermark_key(at.group, from);
        let mut watermark: Watermark = batch.get(&key)?.unwrap_or_default();
        for parcel in parcels {
            if parcel.index <= watermark.index {
                continue;
            }
            watermark.index = parcel.index;
            let key = taken_key(at.group, from, parcel);
            let before: Collected = batch.get(&key)?.unwrap_or_default();
            let taken = Collected {
                from: from.number(),
                key: parcel.key,
                message: parcel.message,
                times: before.times + 1,
            };
            batch.put(&key, &taken);
        }
        batch.put(&key, &watermark);
        Ok(())
    }
}

impl Machine for Collector {
    fn apply(&self, at: At, bytes: &[u8], batch: &mut Batch<'_>) -> Result<Bytes, Error> {
        if let Command::Deliver { from, parcels } = codec::decode(bytes)? {
            Self::take(at, from, &parcels, batch)?;
        }
        let tally = Tally::count(&tally_key(at.group), at.index, bytes, batch)?;
        self.audit.applied(&Applied {
            node: self.node,
            at,
            command: digest(0, bytes),
            effect: Effect::Nothing,
            tally,
        });
        Ok(Bytes::copy_from_slice(&at.index.to_be_bytes()))
    }
}

/// The last index of a board's outbox that was received.
pub(crate) fn watermark(store: &Store, collector: GroupId, from: GroupId) -> Result<u64, Error> {
    let row = store.view().get::<Watermark>(&watermark_key(collector, from))?;
    Ok(row.map_or(0, |row| row.index))
}

/// All collected messages.
pub(crate) fn collected(store: &Store, collector: GroupId) -> Result<Vec<Collected>, Error> {
    let range = KeyRange::identity_epoch(collector, TAKEN, EPOCH);
    let rows = store.view().scan::<Collected>(&range, Order::Ascending, COLLECTED_MAX)?;
    Ok(rows.into_iter().map(|(_, taken)| taken).collect())
}

fn watermark_key(identity: GroupId, from: GroupId) -> Key {
    Key::Watermark { identity, from }
}

fn tally_key(group: GroupId) -> Key {
    vertex_key(group, TALLY, 0)
}

fn taken_key(group: GroupId, from: GroupId, parcel: &Parcel) -> Key {
    let message = u128::from(parcel.key) << 32 | u128::from(parcel.message);
    vertex_key(group, TAKEN, u128::from(from.number()) << 64 | message)
}

fn vertex_key(group: GroupId, workspace: WorkspaceId, number: u128) -> Key {
    Key::identity(group, workspace, EPOCH, RowKey::Vertex { vertex: KeyId(number.to_be_bytes()) })
}
