//! Proposes commands. Every command of this node passes here.
//!
//! - The version gate: a command of version N is proposed only if the registry allows N. The
//!   registry does so when every node has announced that it can apply it. Nodes of version N and
//!   N+1 can therefore run together, and the older ones never find an unknown command in their log.
//! - The gate is checked before the proposal, and never when a command is applied. The meaning of a
//!   command therefore does not depend on it.
//! - The leader has applied a command when its proposal returns, and this node may not have. Use
//!   cases propose through `LocalReplica::propose`, which waits for both.

use acquaint_consensus::Group;
use acquaint_consensus::runtime::Runtime;
use acquaint_error::Error;
use acquaint_storage::command::{Command, FIRST_COMMANDS, RegistryOutcome};
use acquaint_storage::{Store, codec};
use bytes::Bytes;

use crate::machine::members::{allowed_commands, members, older_than};

/// A command that the leader of its group has applied.
pub struct Committed<T> {
    /// The log index of its entry.
    pub index: u64,
    /// Its outcome.
    pub outcome: T,
}

/// Proposes a command, and returns once the leader has applied it.
pub(crate) async fn propose<R: Runtime, C: Command>(
    store: &Store,
    group: &Group<R>,
    command: &C,
) -> Result<Committed<C::Outcome>, Error> {
    let applied = group.propose(admitted(store, command)?).await?;
    Ok(Committed { index: applied.index, outcome: codec::decode(&applied.outcome)? })
}

/// The same for an idempotent command, which is repeated if its fate is unknown.
pub async fn propose_repeatable<R: Runtime, C: Command>(
    store: &Store,
    group: &Group<R>,
    command: &C,
) -> Result<Committed<C::Outcome>, Error> {
    let applied = group.propose_repeatable(admitted(store, command)?).await?;
    Ok(Committed { index: applied.index, outcome: codec::decode(&applied.outcome)? })
}

/// The result of a command that the registry either executes or refuses.
pub fn accepted(outcome: RegistryOutcome) -> Result<(), Error> {
    match outcome {
        RegistryOutcome::Done => Ok(()),
        RegistryOutcome::Refused { reason } => Err(Error::conflict(reason)),
        other => Err(unexpected(&other)),
    }
}

/// The error for an outcome that a command cannot have.
pub fn unexpected(outcome: &RegistryOutcome) -> Error {
    Error::Inconsistent(format!("unexpected outcome of the registry: {outcome:?}"))
}

/// The highest version of commands that may be proposed.
pub fn allowed(store: &Store) -> Result<u16, Error> {
    Ok(allowed_commands(&store.view())?)
}

/// What to do so that the newest commands that some node knows can be used. None if they are.
pub fn waiting_upgrade(store: &Store) -> Result<Option<String>, Error> {
    let newest = members(&store.view())?.iter().map(|(_, member)| member.commands).max();
    match newest {
        Some(newest) if newest > allowed(store)? => {
            let older = older_nodes(store, newest)?;
            Ok(older.map(|nodes| {
                format!(
                    "commands of version {newest} wait for every node: upgrade or remove node {nodes}"
                )
            }))
        }
        _ => Ok(None),
    }
}

/// The bytes of a command, if every node can apply it.
fn admitted<C: Command>(store: &Store, command: &C) -> Result<Bytes, Error> {
    check_allowed(store, command.since())?;
    Ok(codec::encode(command).into())
}

/// Checks that every node can apply the commands of a version.
fn check_allowed(store: &Store, since: u16) -> Result<(), Error> {
    // The first version needs no lookup.
    if since > FIRST_COMMANDS && since > allowed(store)? {
        return Err(too_new(store, since)?);
    }
    Ok(())
}

fn too_new(store: &Store, since: u16) -> Result<Error, Error> {
    let message = match older_nodes(store, since)? {
        Some(nodes) => format!(
            "the request needs a newer version on every node: upgrade or remove node {nodes}"
        ),
        None => {
            "the cluster has just been upgraded: repeat the request in a few seconds".to_owned()
        }
    };
    Ok(Error::conflict(message))
}

/// The nodes that do not know the commands of a version, if there are any.
fn older_nodes(store: &Store, version: u16) -> Result<Option<String>, Error> {
    let members = members(&store.view())?;
    let older = older_than(version, members.iter().map(|(node, member)| (*node, member)));
    let older: Vec<String> = older.map(|(node, _)| node.to_string()).collect();
    Ok((!older.is_empty()).then(|| older.join(", ")))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_api::ErrorCode;
    use acquaint_storage::codec::Stored;
    use acquaint_storage::row::{MemberRow, SettingRow};
    use acquaint_storage::{GroupId, Key, StoreOptions};
    use serde::{Deserialize, Serialize};

    use super::*;
    use crate::machine::members::COMMANDS;

    const NEXT: u16 = FIRST_COMMANDS + 1;

    /// A command of a newer program.
    #[derive(Serialize, Deserialize)]
    struct Later(u16);

    impl Stored for Later {
        const NAME: &'static str = "Later";
        const VERSION: u8 = 1;
    }

    impl Command for Later {
        type Outcome = RegistryOutcome;

        fn since(&self) -> u16 {
            self.0
        }
    }

    #[test]
    fn a_command_is_proposed_once_every_node_can_apply_it() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let has = |node: u64, commands: u16| {
            let member = MemberRow {
                peer_address: format!("127.0.0.1:{node}"),
                http_address: String::new(),
                program: String::new(),
                commands,
                draining: false,
            };
            let mut batch = store.batch(GroupId::Registry);
            batch.put(&Key::Node { node }, &member);
            batch.commit().unwrap();
        };
        let refused = |since| {
            let error = admitted(&store, &Later(since)).unwrap_err();
            assert_eq!(error.code(), ErrorCode::ClusterConflict);
            error.to_string()
        };
        (1..=3).for_each(|node| has(node, if node == 2 { NEXT } else { FIRST_COMMANDS }));
        // Admitted and never started.
        has(4, 0);
        assert!(admitted(&store, &Later(FIRST_COMMANDS)).is_ok());
        assert!(refused(NEXT).ends_with("remove node 1, 3"));
        let waiting = waiting_upgrade(&store).unwrap().unwrap();
        assert!(waiting.ends_with("upgrade or remove node 1, 3"), "{waiting}");
        (1..=3).for_each(|node| has(node, NEXT));
        assert_eq!(waiting_upgrade(&store).unwrap(), None);
        // Every node has announced the version, but the registry does not allow it yet.
        assert!(refused(NEXT).contains("has just been upgraded"));
        let mut batch = store.batch(GroupId::Registry);
        let name = COMMANDS.to_owned();
        batch.put(&Key::Setting { name }, &SettingRow::Commands(NEXT));
        batch.commit().unwrap();
        assert!(admitted(&store, &Later(NEXT)).is_ok());
        assert!(refused(NEXT + 1).contains("remove node 1, 2, 3"));
    }
}
