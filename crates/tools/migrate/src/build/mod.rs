//! Builds one store with all groups from old primary data, through the living state machines.
//!
//! ```text
//! registry   rows ─► log
//! identity   rules ─► facts ─► log                                        ┌─► evidence ─► steps
//! anchors    rules of reading ─► interactions ─► tombstones ─► log ─► revocations
//! ```
//!
//! - Each group is read from one old copy: its rows, and then its whole log. An entry that was not
//!   committed counts too, since its sender got no answer, which permits both outcomes.
//! - The groups of one line are built in parallel. The result depends on the old data and the
//!   configuration alone.
//! - The commands of a group have indexes above those of its old log.
//! - Each batch holds the progress of its group, so a build goes on after a crash.

mod anchors;
#[cfg(test)]
mod edited_tests;
mod evidence;
mod first_release;
mod group_build;
mod identity;
mod imported_orders;
mod messages;
mod registry;
mod rules;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZero;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::thread;

use acquaint_access::Workspace;
use acquaint_backup::Offline;
use acquaint_config::Config;
use acquaint_profile::WorkspaceId;
use acquaint_replica::Workspaces;
use acquaint_storage::row::FeedCursor;
use acquaint_storage::{GroupId, KeyRange, Slot, SlotMap, Store};
use xxhash_rust::xxh3::xxh3_64;

use self::first_release::FirstRelease;
use self::group_build::{Checkpoint, GroupBuild};
use crate::Error;
use crate::old::OldStore;
use crate::progress::Progress;
use crate::settle::Findings;

/// The old store that counts for each group.
pub(crate) type Copies<'a> = BTreeMap<GroupId, &'a OldStore>;

/// The data that the builds of all groups share.
struct Build<'a> {
    copies: &'a Copies<'a>,
    slot_map: SlotMap,
    store: &'a Store,
    config: &'a Config,
    progress: &'a Progress,
    fingerprint: u64,
    /// Empty until the registry is built.
    workspaces: BTreeMap<WorkspaceId, Arc<Workspace>>,
    /// Those of them in which all orders of servers are imported ones.
    switched_back: BTreeSet<WorkspaceId>,
    /// `None` for the data of any later release.
    first_release: Option<FirstRelease>,
}

/// Fills a store, or goes on with an interrupted build in it. The identity groups then have all
/// evidence, and the outboxes are empty. The store has no node and no Raft state.
pub(crate) fn build(
    copies: &Copies<'_>,
    slot_map: SlotMap,
    store: Store,
    config: &Config,
    progress: &Progress,
) -> Result<(Offline, Findings), Error> {
    let fingerprint = fingerprint(copies, config)?;
    discard_outdated(&store, fingerprint)?;
    let mut build = Build {
        copies,
        slot_map,
        store: &store,
        config,
        progress,
        fingerprint,
        workspaces: BTreeMap::new(),
        switched_back: BTreeSet::new(),
        first_release: None,
    };
    build.run()?;
    let mut findings = Findings::default();
    for group in slot_map.identities() {
        findings.facts_left_out.append(&mut build.checkpoint(group)?.facts_left_out);
    }
    let applied = build.applied()?;
    Ok((Offline::new(store.clone(), slot_map, applied)?, findings))
}

/// A hash of all that a build depends on. An old node that has run since has longer logs.
fn fingerprint(copies: &Copies<'_>, config: &Config) -> Result<u64, Error> {
    let mut text = format!("{:?}", config.workspaces);
    for (group, copy) in copies {
        let node = copy.node()?.map(|row| (row.cluster, row.generation, row.node));
        text += &format!("{:?}", (group, node, copy.applied(*group)?, copy.last(*group)?));
    }
    Ok(xxh3_64(text.as_bytes()))
}

/// Empties a store, unless it has an interrupted build from the same data.
fn discard_outdated(store: &Store, fingerprint: u64) -> Result<(), Error> {
    // The registry is built first.
    match Checkpoint::read(store, GroupId::Registry)? {
        Some(earlier) if earlier.fingerprint == fingerprint => {
            tracing::info!("resuming the conversion");
            return Ok(());
        }
        Some(_) => tracing::info!("the old data or the configuration has changed: converting anew"),
        None => {}
    }
    // The checkpoints go first, so that a crash in between leaves nothing to go on with.
    store.delete_rows(&KeyRange::local())?;
    Ok(store.delete_rows(&KeyRange::replicated())?)
}

impl<'a> Build<'a> {
    fn run(&mut self) -> Result<(), Error> {
        let identities = Vec::from_iter(self.slot_map.identities());
        let anchors = Vec::from_iter((0..self.slot_map.anchors_groups).map(GroupId::Anchors));

        registry::build(self, &mut self.group(GroupId::Registry)?)?;
        let workspaces = Workspaces::open(self.store.clone())?.all().into_iter();
        self.workspaces = workspaces.map(|workspace| (workspace.id, workspace)).collect();
        self.switched_back = self.checkpoint(GroupId::Registry)?.switched_back;
        if self.old(GroupId::Registry)?.is_first_release() {
            self.first_release = Some(FirstRelease::new(self)?);
        }

        // The anchors need the facts, since they keep no revocation without one.
        self.in_parallel(&identities, |group| identity::build(self, group))?;
        let slots = SlotProgress::new(self.progress, "converting interactions", 1);
        self.in_parallel(&anchors, |group| anchors::build(self, group, &slots))?;
        if let Some(first_release) = &self.first_release {
            first_release.finish(self)?;
        }

        let aligned = self.align_revocations()?;
        self.in_parallel(&anchors, |group| {
            group.at.index = aligned.at(group.id);
            anchors::finish(group)
        })?;
        let slots = SlotProgress::new(self.progress, "resolving identities", identities.len());
        self.in_parallel(&identities, |group| evidence::deliver(self, group, &slots))
    }

    /// Completes the work of a node that has stopped between a fact and its revocations. It can be
    /// repeated. Returns the index of the last command of each group.
    fn align_revocations(&self) -> Result<FeedCursor, Error> {
        let mut offline = Offline::new(self.store.clone(), self.slot_map, self.applied()?)?;
        offline.align_revocations()?;
        Ok(offline.applied)
    }

    fn old(&self, group: GroupId) -> Result<&'a OldStore, Error> {
        match self.copies.get(&group) {
            Some(copy) if copy.is_whole(group)? => Ok(*copy),
            Some(copy) => Err(Error::Refused(format!(
                "cannot convert {group} in {}: its node has stopped during the install of a snapshot",
                copy.path().display()
            ))),
            None => Err(Error::Refused(format!("cannot convert {group}: no store has it"))),
        }
    }

    /// The build of a group, from its last checkpoint.
    fn group(&self, group: GroupId) -> Result<GroupBuild<'a>, Error> {
        GroupBuild::new(self.store, group, self.old(group)?, self.checkpoint(group)?)
    }

    fn checkpoint(&self, group: GroupId) -> Result<Checkpoint, Error> {
        if let Some(checkpoint) = Checkpoint::read(self.store, group)? {
            return Ok(checkpoint);
        }
        let index = self.old(group)?.last(group)?.map_or(0, |last| last.index);
        Ok(Checkpoint { fingerprint: self.fingerprint, index, ..Checkpoint::default() })
    }

    /// The index of the last command of each group.
    fn applied(&self) -> Result<FeedCursor, Error> {
        let groups = self.slot_map.groups().into_iter();
        groups.map(|group| Ok((group, self.checkpoint(group)?.index))).collect()
    }

    fn workspace(&self, id: WorkspaceId) -> Result<&Workspace, Error> {
        self.workspaces.get(&id).map(Arc::as_ref).ok_or_else(|| {
            Error::Refused(format!(
                "cannot convert workspace {id}: the registry lacks it; use the directories of all \
                 members, or another restore point"
            ))
        })
    }

    /// The workspaces of an identity group.
    fn workspaces_of(&self, group: GroupId) -> impl Iterator<Item = &Workspace> {
        self.workspaces.values().map(Arc::as_ref).filter(move |one| one.identity_group == group)
    }

    /// Does some work on each group, with a thread for each core.
    fn in_parallel(
        &self,
        groups: &[GroupId],
        work: impl Fn(&mut GroupBuild<'a>) -> Result<(), Error> + Sync,
    ) -> Result<(), Error> {
        let next = AtomicUsize::new(0);
        let worker = || -> Result<(), Error> {
            while let Some(&group) = groups.get(next.fetch_add(1, Ordering::Relaxed)) {
                let done = self.group(group).and_then(|mut group| work(&mut group));
                // After a failure, no other thread begins a further group.
                done.inspect_err(|_| next.store(groups.len(), Ordering::Relaxed))?;
            }
            Ok(())
        };
        let cores = thread::available_parallelism().map_or(1, NonZero::get);
        thread::scope(|scope| {
            let threads = Vec::from_iter((0..cores.min(groups.len())).map(|_| scope.spawn(worker)));
            threads.into_iter().try_for_each(|thread| {
                thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            })
        })
    }
}

/// The progress of a step in which several groups pass through slots.
struct SlotProgress<'a> {
    progress: &'a Progress,
    step: &'static str,
    done: AtomicU64,
    all: u64,
}

impl<'a> SlotProgress<'a> {
    /// That of a step which passes each slot so many times.
    fn new(progress: &'a Progress, step: &'static str, passes: usize) -> Self {
        Self {
            progress,
            step,
            done: AtomicU64::new(0),
            all: u64::from(Slot::COUNT) * passes as u64,
        }
    }

    fn add(&self, slots: u16) {
        let before = self.done.fetch_add(slots.into(), Ordering::Relaxed);
        self.progress.report(self.step, before + u64::from(slots), self.all);
    }
}

/// The error of a command that the living code has rejected, although it cannot be wrong.
fn unexpected(outcome: &impl std::fmt::Debug) -> Error {
    let message = format!("unexpected outcome in the conversion: {outcome:?}");
    acquaint_error::Error::Inconsistent(message).into()
}
