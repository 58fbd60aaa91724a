//! The nodes of the cluster, as rows of the registry.
//!
//! - The id of a node is the index of the command that admitted it, so it is unique. The first node
//!   has id 1, an index that no command can have.
//! - A node is known from its admission until its removal. A removed node cannot announce itself
//!   again.
//! - New commands wait for every node that has started. One that was admitted and never started
//!   does not hold them back: if its program is too old, it cannot join (see `announce`).

use acquaint_consensus::{At, NodeId};
use acquaint_storage::command::{FIRST_COMMANDS, NODES_MAX, RegistryOutcome};
use acquaint_storage::row::{MemberRow, SettingRow};
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read};

use super::peer_proof;
use super::registry::refused;

/// The id of the node that forms a cluster.
pub const FIRST_NODE: u64 = 1;
/// The setting with the highest version of commands that may be proposed.
pub const COMMANDS: &str = "commands";
/// The longest address.
const ADDRESS_BYTES_MAX: usize = 256;

pub(super) fn admit(
    at: At,
    peer_address: String,
    http_address: String,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    if peer_address.len().max(http_address.len()) > ADDRESS_BYTES_MAX {
        return Ok(refused("address exceeds the limit of 256 bytes"));
    }
    let known = members(batch)?;
    for (node, member) in &known {
        if member.peer_address == peer_address && member.commands > 0 {
            return Ok(refused(format!(
                "address {peer_address} belongs to node {node}: remove that node first, if it is gone"
            )));
        }
    }
    // A node that was admitted with this address and never started is replaced.
    let unused = |member: &MemberRow| member.peer_address == peer_address;
    let replaced = known.iter().filter(|(_, member)| unused(member));
    let count = known.len() - replaced.clone().count();
    if count >= NODES_MAX {
        return Ok(refused(format!("number of nodes exceeds the limit of {NODES_MAX}")));
    }
    for (node, _) in replaced {
        batch.delete(&Key::Node { node: node.0 });
        peer_proof::remove(node.0, batch);
    }
    let member = MemberRow {
        peer_address,
        http_address,
        program: String::new(),
        commands: 0,
        draining: false,
    };
    batch.put(&Key::Node { node: at.index }, &member);
    Ok(RegistryOutcome::Admitted { node: at.index })
}

pub(super) fn announce(
    node: u64,
    mut member: MemberRow,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let key = Key::Node { node };
    match batch.get::<MemberRow>(&key)? {
        Some(known) => member.draining = known.draining,
        None if node == FIRST_NODE && members(batch)?.is_empty() => {}
        None => return Ok(RegistryOutcome::UnknownNode),
    }
    if let Some(reason) = too_old(member.commands, allowed_commands(batch)?) {
        return Ok(refused(reason));
    }
    batch.put(&key, &member);
    Ok(RegistryOutcome::Done)
}

pub(super) fn set_draining(
    node: u64,
    draining: bool,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let key = Key::Node { node };
    let Some(mut member) = batch.get::<MemberRow>(&key)? else {
        return Ok(RegistryOutcome::UnknownNode);
    };
    member.draining = draining;
    batch.put(&key, &member);
    Ok(RegistryOutcome::Done)
}

pub(super) fn forget(node: u64, batch: &mut Batch<'_>) -> Result<RegistryOutcome, Error> {
    // Repeating this changes nothing.
    batch.delete(&Key::Node { node });
    batch.delete(&super::layout::site_key(node));
    peer_proof::remove(node, batch);
    Ok(RegistryOutcome::Done)
}

pub(super) fn allow_commands(
    version: u16,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let known = allowed_commands(batch)?;
    if known > version {
        return Ok(refused(format!("commands of version {known} are already allowed")));
    }
    let members = members(batch)?;
    let mut older = older_than(version, members.iter().map(|(node, member)| (*node, member)));
    if let Some((node, member)) = older.next() {
        return Ok(refused(format!(
            "node {node} only supports commands up to version {}",
            member.commands
        )));
    }
    let key = Key::Setting { name: COMMANDS.to_owned() };
    batch.put(&key, &SettingRow::Commands(version));
    Ok(RegistryOutcome::Done)
}

/// The highest version of commands that may be proposed.
pub(crate) fn allowed_commands(rows: &impl Read) -> Result<u16, Error> {
    let key = Key::Setting { name: COMMANDS.to_owned() };
    match rows.get(&key)? {
        Some(SettingRow::Commands(version)) => Ok(version),
        _ => Ok(FIRST_COMMANDS),
    }
}

/// The nodes that have started and do not know the commands of this version.
pub(crate) fn older_than<'a>(
    version: u16,
    members: impl Iterator<Item = (NodeId, &'a MemberRow)>,
) -> impl Iterator<Item = (NodeId, &'a MemberRow)> {
    members.filter(move |(_, member)| (1..version).contains(&member.commands))
}

/// The reason why a program cannot run in the cluster: it does not know all commands in use.
pub fn too_old(known: u16, used: u16) -> Option<String> {
    (known < used).then(|| {
        format!(
            "the program of this node is too old: it knows commands up to version {known}, and the \
             cluster uses version {used}; start a newer program"
        )
    })
}

/// The nodes of the cluster.
pub fn members(rows: &impl Read) -> Result<Vec<(NodeId, MemberRow)>, Error> {
    let rows = rows.scan::<MemberRow>(&KeyRange::nodes(), Order::Ascending, NODES_MAX)?;
    let members = rows.into_iter().filter_map(|(key, row)| match key {
        Key::Node { node } => Some((NodeId(node), row)),
        _ => None,
    });
    Ok(members.collect())
}
