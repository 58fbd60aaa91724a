//! Reads the log of a group from whichever node has the entries.
//!
//! - A node returns only entries that it has applied, since later ones may never be committed.
//! - After a move, the old host has the entries before the snapshot, and the new one the rest.
//! - Without a layout no other node is asked, because this one holds every group.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{NodeId, Service, Topic};
use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_replica::LocalReplica;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::{Error as StorageError, GroupId, Store};
use bytes::Bytes;
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};

use crate::archive::objects::PAGE_BYTES;

/// The longest wait for the entries of one node.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Serialize, Deserialize)]
struct Question {
    first: u64,
    last: u64,
    /// With 0, the reply has only the checksum.
    bytes_max: usize,
}

#[derive(Serialize, Deserialize)]
struct Reply {
    applied: u64,
    /// That of the first entry, if the log has it.
    checksum: Option<u32>,
    entries: Vec<Bytes>,
}

impl Stored for Question {
    const NAME: &'static str = "LogQuestion";
    const VERSION: u8 = 1;
}

impl Stored for Reply {
    const NAME: &'static str = "LogReply";
    const VERSION: u8 = 1;
}

/// The logs of this node, for the one that writes a restore point.
pub(super) struct LogService(pub(super) Weak<LocalReplica>);

impl Service for LogService {
    fn answer(
        self: Arc<Self>,
        _from: NodeId,
        group: GroupId,
        question: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, String>> {
        Box::pin(async move {
            let local = self.0.upgrade().ok_or("it has stopped")?;
            let question = codec::decode(&question).map_err(|error| error.to_string())?;
            let reply = ask(&local, group, local.id(), question).await;
            Ok(codec::encode(&reply.map_err(|error| error.to_string())?).into())
        })
    }
}

fn read(store: &Store, group: GroupId, question: Question) -> Result<Reply, Error> {
    let Question { first, last, bytes_max } = question;
    let applied = store.own_view().applied(group)?;
    let rows = match store.read_log(group, first..last.min(applied) + 1, bytes_max.min(PAGE_BYTES))
    {
        Err(StorageError::LogHole { .. }) => Vec::new(),
        rows => rows?,
    };
    let checksum = rows.first().map(|(_, entry)| crc32fast::hash(entry));
    let entries = rows.into_iter().filter(|_| bytes_max > 0).map(|(_, entry)| Bytes::from(entry));
    Ok(Reply { applied, checksum, entries: entries.collect() })
}

async fn ask(
    local: &Arc<LocalReplica>,
    id: GroupId,
    node: NodeId,
    question: Question,
) -> Result<Reply, Error> {
    if node == local.id() {
        let own = move |local: &Arc<LocalReplica>| read(local.store(), id, question);
        return local.run_at(Priority::Background, local, own).await?;
    }
    let question = codec::encode(&question).into();
    let reply = local.group(id)?.ask_node(node, Topic::Log, question, ANSWER_TIMEOUT).await?;
    Ok(codec::decode(&reply)?)
}

/// The checksum of a committed entry, if the replica that answers has it.
pub(super) async fn checksum(
    local: &Arc<LocalReplica>,
    id: GroupId,
    index: u64,
) -> Result<Option<u32>, Error> {
    let (group, question) =
        (local.group(id)?, Question { first: index, last: index, bytes_max: 0 });
    if group.is_local() {
        return Ok(ask(local, id, local.id(), question).await?.checksum);
    }
    let (_, reply) = group.ask_host(index, Topic::Log, codec::encode(&question).into()).await?;
    Ok(codec::decode::<Reply>(&reply)?.checksum)
}

/// One or more committed entries from `first` on. `None` if no running node has that one any more.
pub(super) async fn entries(
    local: &Arc<LocalReplica>,
    id: GroupId,
    (first, last): (u64, u64),
    bytes_max: usize,
) -> Result<Option<Vec<Bytes>>, Error> {
    let group = local.group(id)?;
    let mut nodes = if group.goal().is_some() { group.hosts() } else { Vec::new() };
    nodes.retain(|node| *node != local.id());
    nodes.insert(0, local.id());
    let (mut is_purged, mut failure) = (false, None);
    for node in nodes {
        match ask(local, id, node, Question { first, last, bytes_max }).await {
            Ok(reply) if reply.entries.is_empty() => is_purged |= reply.applied >= first,
            Ok(reply) => return Ok(Some(reply.entries)),
            Err(error) => {
                // A gap costs less than the wait for a node that is down.
                let is_down = group.description().is_some_and(|found| {
                    found.leader != node
                        && !found.followers.iter().any(|one| one.node == node && one.is_alive())
                });
                failure = failure.or((!is_down).then_some(error));
            }
        }
    }
    match failure {
        Some(error) => Err(error),
        None if is_purged => Ok(None),
        None => Err(Error::Unavailable {
            message: format!("cannot archive {id}: no node that responds has entry {first}"),
        }),
    }
}
