//! Finds the workspaces in which only imports have ended the counting of orders from pages.
//!
//! Up to 0.3.0, an imported order was the first one of a server. A restored export has the mark of
//! a run too, and its orders can be those of real servers. So a message alone does not tell:
//!
//! | order of a server | counts as |
//! |---|---|
//! | with an id that an import has derived | imported |
//! | of a run whose messages all have one source, and the trust of a server | imported |
//! | any other | sent by a server |

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::Workspace;
use acquaint_profile::{FactEvent, Interaction, MessageId, Trust, WorkspaceId};
use acquaint_replica::Workspaces;
use acquaint_storage::row::{PayloadRow, WorkspaceRow};
use acquaint_storage::{GroupId, Key, Read};

use super::Build;
use super::group_build::GroupBuild;
use crate::Error;
use crate::old::anchors::{OldAnchorsCommand, OldMessage, command};

/// The orders of servers in one workspace, as far as they are read.
#[derive(Default)]
struct Senders {
    has_imported_order: bool,
    has_sent_order: bool,
    runs: BTreeMap<i64, Run>,
}

struct Run {
    source: String,
    is_restore: bool,
    /// Whether it has an order with an id of its own.
    has_order: bool,
}

impl Senders {
    fn add(&mut self, message: &Interaction, is_order: bool) {
        let is_derived = message.message_id.is(MessageId::LINE);
        let Some(number) = message.import_run() else {
            self.has_imported_order |= is_order && is_derived;
            self.has_sent_order |= is_order && !is_derived;
            return;
        };
        let run = self.runs.entry(number).or_insert_with(|| Run {
            source: message.source.clone(),
            is_restore: false,
            has_order: false,
        });
        run.is_restore |= message.trust != Trust::Server || message.source != run.source;
        run.has_order |= is_order && !is_derived;
        self.has_imported_order |= is_order;
        self.has_sent_order |= run.is_restore && run.has_order;
    }

    /// A workspace without any order of a server has lost them to retention or an erasure.
    fn are_only_imports(&self) -> bool {
        self.has_imported_order && !self.has_sent_order
    }
}

/// Whether a server has placed an order with this message.
pub(super) fn is_order_of_server(workspace: &Workspace, message: &Interaction) -> bool {
    let aliases = &workspace.story.aliases;
    let is_order =
        |event: &str| FactEvent::of(&aliases.event(event)) == Some(FactEvent::OrderCompleted);
    message.trust == Trust::Server
        && (message.is_order() || message.tracked_event().is_some_and(is_order))
}

/// Lets the orders of pages count again in these workspaces, and notes them in the checkpoint.
pub(super) fn switch_back(build: &Build<'_>, registry: &mut GroupBuild<'_>) -> Result<(), Error> {
    for id in switched_by_imports(build)? {
        let key = Key::Workspace { id };
        let Some(mut row) = registry.batch.get::<WorkspaceRow>(&key)? else { continue };
        row.order_sources.server_seen = false;
        registry.batch.put(&key, &row);
        registry.at.switched_back.insert(id);
        let workspace = &row.name;
        tracing::warn!(%workspace, "only imports have sent orders, so those of pages count again");
    }
    Ok(())
}

/// Reads the old messages, until a server's own order is found in each switched workspace.
fn switched_by_imports(build: &Build<'_>) -> Result<BTreeSet<WorkspaceId>, Error> {
    let mut open = BTreeMap::new();
    for workspace in Workspaces::open(build.store.clone())?.all() {
        let sources = &workspace.order_sources;
        if sources.server_seen && sources.names.is_empty() {
            open.insert(workspace.id, (workspace, Senders::default()));
        }
    }
    let mut needs_more = !open.is_empty();
    let mut add = |old: OldMessage| {
        if let Some((workspace, senders)) = open.get_mut(&old.workspace) {
            senders.add(&old.interaction, is_order_of_server(workspace, &old.interaction));
            if senders.has_sent_order {
                open.remove(&old.workspace);
            }
        }
        !open.is_empty()
    };
    for group in (0..build.slot_map.anchors_groups).map(GroupId::Anchors) {
        needs_more = needs_more && read_messages(build, group, &mut add)?;
    }
    open.retain(|_, (_, senders)| senders.are_only_imports());
    Ok(open.into_keys().collect())
}

/// Passes the stored and the logged messages of a group to `add`, as long as that returns true.
fn read_messages(
    build: &Build<'_>,
    group: GroupId,
    add: &mut impl FnMut(OldMessage) -> bool,
) -> Result<bool, Error> {
    let Some((first, last)) = build.slot_map.slots(group) else { return Ok(true) };
    let old = build.old(group)?;
    for slot in first.number()..=last.number() {
        for row in old.interactions(slot, &[])? {
            if !add(row?.2) {
                return Ok(false);
            }
        }
    }
    for entry in old.unapplied(group, 0)? {
        if let (_, PayloadRow::Command(bytes)) = entry?
            && !bytes.is_empty()
            && let Some(OldAnchorsCommand::Ingest(logged)) = command(old.release(), &bytes)?
            && !logged.into_iter().all(&mut *add)
        {
            return Ok(false);
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;
    use crate::build::tests::Sample;

    #[test]
    fn a_restored_order_is_one_of_a_server_and_an_imported_one_is_not() {
        let sample = Sample::of("3b70177d");
        let (old, _) = sample.open();
        let mut stored = (0..).flat_map(|slot| old.interactions(slot, &[]).unwrap());
        let any = stored.next().unwrap().unwrap().2.interaction;
        let are_only_imports = |messages: &[(&str, Option<i64>, &str)]| {
            let mut senders = Senders::default();
            for &(id, run, source) in messages {
                let trust = if source == "web" { Trust::Public } else { Trust::Server };
                let (message_id, source) = (id.parse().unwrap(), source.to_owned());
                let mut message = Interaction { message_id, source, trust, ..any.clone() };
                message.set_import_run(run);
                senders.add(&message, id.ends_with("order") && trust == Trust::Server);
            }
            senders.are_only_imports()
        };
        let page = ("page-order", None, "web");
        assert!(are_only_imports(&[page, ("line-order", None, "cli")]));
        assert!(are_only_imports(&[page, ("till-order", Some(1), "cli"), ("a", Some(1), "cli")]));
        assert!(are_only_imports(&[("line-order", Some(1), "cli"), ("view", Some(1), "web")]));
        assert!(!are_only_imports(&[page]));
        assert!(!are_only_imports(&[("line-order", Some(1), "cli"), ("order", None, "shop")]));
        assert!(!are_only_imports(&[("order", Some(1), "shop"), ("view", Some(1), "web")]));
        assert!(!are_only_imports(&[("a", Some(1), "crm"), ("order", Some(1), "shop")]));
    }
}
