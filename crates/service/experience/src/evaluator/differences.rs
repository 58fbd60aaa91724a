//! Collects the differences between local rows and standings, for one command.
//!
//! An id without a row leads to its customer through the graph, which can be ahead of the rows.
//! Such an id waits until the rows have followed.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use acquaint_experience_rows::customers::{CustomerRow, Rows, WorkspaceProgress};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::{ProfileId, Timestamp};
use acquaint_storage::row::{Audience, CustomerTransitions, Standing, StandingsRow};

use crate::Segments;
use crate::evaluator::backlog::Waiting;
use crate::evaluator::cause::Lineage;
use crate::evaluator::standing::{Comparison, Cover, Present};
use crate::profile_id::{
    Destination, destination, is_of_identity, standings_of, stored, successor,
};

/// The earlier ids of a customer with an open entry. A further one gets its exit at once.
const MERGED_MAX: usize = 256;

/// The differences so far.
pub(crate) struct Differences<'a> {
    segments: &'a Segments,
    context: &'a ReadContext<'a>,
    rows: &'a Rows<'a>,
    progress: WorkspaceProgress,
    at: Timestamp,
    /// The ids with a merge or a split that the rows lack. None until they are needed.
    unsettled: Option<BTreeSet<IdentifierId>>,
    /// The standings that were read, and what they are now.
    standings: BTreeMap<IdentifierId, [StandingsRow; 2]>,
    pub(crate) customers: Vec<CustomerTransitions>,
    /// The ids that must be compared again.
    pub(crate) later: BTreeSet<IdentifierId>,
    /// The standings, transitions and ids so far.
    pub(crate) entries: usize,
}

/// The customer to whom a profile id leads.
enum Holder {
    Customer(IdentifierId, Box<CustomerRow>),
    Nobody,
    Unsettled,
}

impl<'a> Differences<'a> {
    pub(crate) fn new(
        segments: &'a Segments,
        context: &'a ReadContext<'a>,
        rows: &'a Rows<'a>,
        at: Timestamp,
    ) -> Result<Self, Error> {
        Ok(Self {
            segments,
            context,
            rows,
            progress: rows.progress()?,
            at,
            unsettled: None,
            standings: BTreeMap::new(),
            customers: Vec::new(),
            later: BTreeSet::new(),
            entries: 0,
        })
    }

    /// Compares a profile id, and the earlier ids whose exits follow it.
    pub(crate) fn add(&mut self, id: IdentifierId) -> Result<(), Error> {
        self.compare(id)?;
        // Its next comparison needs the earlier ids that have left it.
        let is_deferred = self.is_waiting(id)? || self.later.contains(&id);
        for merged in self.standings(id)?.merged.clone() {
            let earlier = IdentifierId(merged.0);
            let has_left = self.compare(earlier)? != Some(id) && !self.later.contains(&earlier);
            if has_left && !is_deferred {
                self.standings(id)?.merged.remove(&merged);
                self.entries += 1;
            }
        }
        Ok(())
    }

    /// The standings that have changed.
    pub(crate) fn changed(&self) -> Vec<(acquaint_profile::IdentifierId, StandingsRow)> {
        let changed = self.standings.iter().filter(|(_, [before, now])| before != now);
        changed.map(|(id, [_, now])| (stored(*id), now.clone())).collect()
    }

    fn standings(&mut self, id: IdentifierId) -> Result<&mut StandingsRow, Error> {
        let stored = match self.standings.remove(&id) {
            Some(known) => known,
            None => {
                let row = standings_of(&self.context.view, self.rows.workspace, id)?;
                [row.clone(), row]
            }
        };
        Ok(&mut self.standings.entry(id).or_insert(stored)[1])
    }

    /// Compares one id. Returns the other customer on whom an open entry of it depends.
    fn compare(&mut self, id: IdentifierId) -> Result<Option<IdentifierId>, Error> {
        // Its row can be behind the standings of an earlier leader. Its evaluation adds it again.
        if self.is_waiting(id)? {
            return Ok(None);
        }
        let before = self.standings(id)?.clone();
        let (holder, row) = match self.holder(id, &before)? {
            Holder::Customer(holder, row) => (holder, Some(row)),
            Holder::Nobody => (id, None),
            Holder::Unsettled => {
                self.later.insert(id);
                return Ok(None);
            }
        };
        let (present, previous) = match row.as_deref() {
            Some(row) if holder == id => (Present::Own(row), row.previous.as_slice()),
            Some(row) => (Present::Merged(row), &[][..]),
            None => (Present::Gone, &[][..]),
        };
        let (view, workspace) = (&self.context.view, self.context.workspace);
        let earlier = previous.iter().map(|id| standings_of(view, workspace.id, *id));
        let earlier = &earlier.collect::<Result<Vec<_>, _>>()?;
        let cover = match present {
            Present::Own(row) => self.cover(id, row, &before, earlier)?,
            _ => Some(Cover::default()),
        };
        let Some(cover) = &cover else {
            self.later.insert(id);
            return Ok(None);
        };
        let comparison = Comparison { present, earlier, cover, at: self.at };
        let (now, transitions) = comparison.run(&workspace.experience().row, &before);
        if now != before.segments {
            self.entries += 1 + now.len() + before.merged.len() + transitions.len();
        }
        if !transitions.is_empty() {
            let is_named = transitions.iter().any(|one| is_of_identity(one.cause));
            let previous =
                Vec::from_iter(previous.iter().filter(|_| is_named).copied().map(stored));
            self.entries += previous.len();
            self.customers.push(CustomerTransitions { profile: stored(id), previous, transitions });
        }
        let is_open = holder != id && now.values().any(|one| one.audience != Audience::Outside);
        self.standings(id)?.segments = now;
        if is_open && self.standings(holder)?.merged.insert(stored(id)) {
            let own = self.standings(holder)?;
            self.entries += own.segments.len() + own.merged.len();
        }
        Ok(is_open.then_some(holder))
    }

    /// The cover of a customer. None if the graph has a split that the row lacks.
    fn cover(
        &mut self,
        id: IdentifierId,
        row: &CustomerRow,
        before: &StandingsRow,
        earlier: &[StandingsRow],
    ) -> Result<Option<Cover>, Error> {
        let mut cover = Cover::default();
        let may_enter = |segment: &u32| {
            let place = before.segments.get(segment).map_or(Audience::Outside, |one| one.audience);
            matches!(place, Audience::Outside | Audience::Covered)
        };
        if !row.segments.iter().any(may_enter) {
            return Ok(Some(cover));
        }
        let merged = earlier.iter().chain([before]).flat_map(|one| &one.merged);
        let mut others = BTreeSet::from_iter(merged.map(|one| IdentifierId(one.0)));
        others.extend(&row.previous);
        others.remove(&id);
        for other in others {
            let open = self.open_entries(other)?;
            let is_listed = before.merged.contains(&stored(other));
            if open.is_empty() && !is_listed {
                continue;
            }
            match destination(self.context, ProfileId(stored(other)))? {
                Destination::Customer(view) if view.canonical == id => cover.segments.extend(open),
                // An id ends only through maintenance, which fires no entry.
                Destination::Nobody => {}
                _ if self.is_unsettled(id)? => return Ok(None),
                Destination::Customer(_) | Destination::Shared => cover.has_parted |= is_listed,
            }
        }
        Ok(Some(cover))
    }

    /// The segments in which the entry of an id has fired.
    fn open_entries(&mut self, id: IdentifierId) -> Result<Vec<u32>, Error> {
        let is_open = |one: &Standing| one.audience == Audience::Entered;
        let standings = self.standings(id)?.segments.iter();
        Ok(standings.filter(|(_, one)| is_open(one)).map(|(segment, _)| *segment).collect())
    }

    fn holder(&mut self, id: IdentifierId, before: &StandingsRow) -> Result<Holder, Error> {
        if let Some(row) = self.rows.customer(id)? {
            return Ok(self.unless_erased(id, row));
        }
        let is_held = |one: &Standing| one.since.is_some() || one.audience != Audience::Outside;
        if !before.segments.values().any(is_held) {
            return Ok(Holder::Nobody);
        }
        let Some(ProfileView { canonical, .. }) = successor(self.context, ProfileId(stored(id)))?
        else {
            return Ok(if self.is_unsettled(id)? { Holder::Unsettled } else { Holder::Nobody });
        };
        let is_behind = self.is_unsettled(canonical)? || self.is_waiting(canonical)?;
        let Some(row) = self.rows.customer(canonical)?.filter(|_| !is_behind) else {
            return Ok(Holder::Unsettled);
        };
        let merged = &self.standings(canonical)?.merged;
        let has_room = merged.len() < MERGED_MAX || merged.contains(&stored(id));
        Ok(if has_room { self.unless_erased(canonical, row) } else { Holder::Nobody })
    }

    /// A row from before or during the erasure of its customer counts as none.
    fn unless_erased(&self, id: IdentifierId, row: CustomerRow) -> Holder {
        match self.segments.erased(self.rows.workspace, id) {
            Some(erased) if erased.time.0 > row.known_ms => Holder::Nobody,
            _ => Holder::Customer(id, Box::new(row)),
        }
    }

    fn is_waiting(&self, id: IdentifierId) -> Result<bool, Error> {
        Ok(self.progress.backlog.is_some() && Waiting::get(self.rows, id)?.is_some())
    }

    fn is_unsettled(&mut self, id: IdentifierId) -> Result<bool, Error> {
        if self.unsettled.is_none() {
            let mut index = self.progress.lineage;
            self.unsettled = Some(Lineage::read(self.context, &mut index)?.ids);
        }
        Ok(self.unsettled.as_ref().is_some_and(|ids| ids.contains(&id)))
    }
}
