//! The groups whose state a snapshot is replacing.
//!
//! An install deletes the rows of a group, adds new ones, and then writes the applied position. A
//! view that is taken in between contains a part of the state, or none of it. A missing row means
//! nothing there, so reads of these rows fail with [`Error::Replacing`].
//!
//! - A view knows which groups were being replaced when it was taken: a lock orders the two. A view
//!   from before the install keeps the old state.
//! - After a failed install the state remains unreadable. The next start repeats the install.

use std::sync::Arc;

use parking_lot::{Mutex, RwLock};

use super::remote::RemoteGroups;
use crate::{Error, GroupId, KeyRange, SlotMap};

/// A step of an install, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InstallStep {
    /// The marker is on disk. The old state is complete.
    Marked,
    /// The old rows are deleted.
    Deleted,
    /// The new rows are present, with the old applied position.
    Ingested,
    /// The new state is complete.
    Done,
}

type OnStep = Arc<dyn Fn(InstallStep) + Send + Sync>;

/// The groups whose state is being replaced.
#[derive(Default)]
pub(crate) struct Replacements {
    /// With the remote groups, which a view needs of the same moment.
    groups: RwLock<(Replaced, Option<Arc<RemoteGroups>>)>,
    on_step: Mutex<Option<OnStep>>,
}

/// The groups that were being replaced when a view was taken. Usually there are none.
#[derive(Clone, Default)]
pub(crate) struct Replaced(Option<Arc<[Replacement]>>);

#[derive(Clone)]
struct Replacement {
    group: GroupId,
    ranges: Vec<KeyRange>,
}

impl Replacements {
    /// Calls `take`, and returns its result with the groups that are replaced or remote meanwhile.
    pub(crate) fn during<T>(
        &self,
        take: impl FnOnce() -> T,
    ) -> (T, (Replaced, Option<Arc<RemoteGroups>>)) {
        let groups = self.groups.read();
        (take(), groups.clone())
    }

    /// Makes the state of a group unreadable. Call this before its first row is deleted.
    pub(crate) fn begin(&self, group: GroupId, map: &SlotMap) {
        let added = Replacement { group, ranges: map.ranges(group) };
        self.change(group, Some(added));
    }

    /// Makes the new state of a group readable.
    pub(crate) fn end(&self, group: GroupId) {
        self.change(group, None);
    }

    fn change(&self, group: GroupId, added: Option<Replacement>) {
        let (groups, _) = &mut *self.groups.write();
        let others = groups.0.iter().flat_map(|known| known.iter());
        let others = others.filter(|known| known.group != group).cloned();
        let next: Arc<[Replacement]> = others.chain(added).collect();
        groups.0 = (!next.is_empty()).then_some(next);
    }

    /// Changes the remote groups of later views.
    pub(crate) fn change_remote(&self, change: impl FnOnce(&mut Option<Arc<RemoteGroups>>)) {
        change(&mut self.groups.write().1);
    }

    /// Sets the function that is called after each step.
    pub(crate) fn on_step(&self, call: impl Fn(InstallStep) + Send + Sync + 'static) {
        *self.on_step.lock() = Some(Arc::new(call));
    }

    /// Reports a completed step.
    pub(crate) fn reached(&self, step: InstallStep) {
        let on_step = self.on_step.lock().clone();
        if let Some(on_step) = on_step {
            on_step(step);
        }
    }
}

impl Replaced {
    /// Fails if the row with this key belongs to one of the groups.
    pub(crate) fn check_key(&self, key: &[u8]) -> Result<(), Error> {
        self.check(|range| range.from.as_slice() <= key && key < range.to.as_slice())
    }

    /// Fails if a row in this range belongs to one of the groups.
    pub(crate) fn check_range(&self, asked: &KeyRange) -> Result<(), Error> {
        self.check(|range| range.from < asked.to && asked.from < range.to)
    }

    fn check(&self, includes: impl Fn(&KeyRange) -> bool) -> Result<(), Error> {
        let Some(groups) = &self.0 else {
            return Ok(());
        };
        match groups.iter().find(|replaced| replaced.ranges.iter().any(&includes)) {
            Some(replaced) => Err(Error::Replacing { group: replaced.group }),
            None => Ok(()),
        }
    }
}
