//! Completes the extent of a profile with the steps that name only an order, a ticket or the like.
//!
//! ```text
//! notable rows of the profile ─► names of things ─► those with steps ─► their holders ─► parts
//! ```
//!
//! - The steps of a thing are stored under an anchor of their own, which becomes a further part of
//!   the profile. Every reader of parts thus has them: the fold, the timeline and the story.
//! - A workspace that has never had such a step, or an order that can move, reads nothing for them.
//! - The rows here have a limit of their own, and leave the budget of a read as they found it.

pub(crate) mod thing;

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::reading::{Reading, Shelf, ThingEntry, Tie};
use acquaint_profile::{Day, IdentifierId, StrandId, Strength};
use acquaint_storage::row::{AddedInteractions, InteractionRow, NotableRow};
use acquaint_storage::{Anchor, NotableRange, Order, Read, Span};

use self::thing::{HOLDERS_MAX, Thing, ThingMessage};
use crate::fold::extent::{Part, extent};
use crate::fold::kept::TimelinePosition;
use crate::fold::{after, astray};
use crate::timeline::Merge;
use crate::{Attribution, ReadContext, TimelineOptions};

/// The rows or keys in one read.
const PAGE_ROWS: usize = 256;
/// The size for which a row counts against the limit of a profile.
const ROW_BYTES: usize = 128;
/// The anchors of a changed thing whose customers are reported.
const REPORTED_ANCHORS_MAX: usize = 1_024;

type ProfileId = acquaint_identity::IdentifierId;
/// The messages about a thing, by their customers.
type Holders = BTreeMap<ProfileId, BTreeSet<TimelinePosition>>;

/// A thing that has steps, or an order that can move.
pub struct Held {
    /// Its key in the index.
    pub thing: IdentifierId,
    /// The anchor of its steps, if it has any.
    pub steps: Option<IdentifierId>,
    /// The messages by which it was found.
    pub own: BTreeSet<TimelinePosition>,
}

/// Entries of the index by the names of their things.
#[derive(Default)]
struct Named(BTreeMap<String, (ThingEntry, BTreeSet<TimelinePosition>)>);

impl Named {
    fn add(&mut self, position: TimelinePosition, entries: Vec<ThingEntry>) {
        for entry in entries {
            let tie = entry.tie;
            let own = self.0.entry(entry.name.clone()).or_insert((entry, BTreeSet::new()));
            own.1.insert(position);
            // One placement that can move is a reason to read the thing.
            if tie == Tie::PlacesMovable {
                own.0.tie = tie;
            }
        }
    }
}

impl ReadContext<'_> {
    /// The parts of a profile with those of its things, and whether a limit has left some out.
    pub(crate) fn parts(&self, profile: &ProfileView) -> Result<(Vec<Part>, bool), Error> {
        let parts = extent(&self.workspace.namespaces, profile);
        if !self.workspace.has_things() {
            return Ok((parts, false));
        }
        self.apart(|| self.with_things(parts))
    }

    fn with_things(&self, mut parts: Vec<Part>) -> Result<(Vec<Part>, bool), Error> {
        let mut rows_left = self.part_bytes_max / ROW_BYTES;
        let mut of_things = Vec::new();
        for held in self.held_in(&parts, &mut rows_left)? {
            let mut others = BTreeSet::new();
            let thing = Thing::read(self, held.thing, &mut rows_left, |one| {
                let is_other = one.tie != Tie::Revoked && !held.own.contains(&one.position);
                others.extend(is_other.then_some(one.anchor));
                others.len() > HOLDERS_MAX
            })?;
            // Both placements can be those of one customer, under two addresses.
            if !thing.owners().any(|one| held.own.contains(&one.position)) {
                for moved in thing.former.iter().filter(|one| held.own.contains(&one.position)) {
                    for part in parts.iter_mut().filter(|part| part.anchor == moved.anchor) {
                        part.without.insert(moved.position);
                    }
                }
            }
            let taken =
                BTreeSet::from_iter(thing.steps_of(&held.own).iter().map(|one| one.position));
            if let Some(anchor) = held.steps.filter(|_| !taken.is_empty()) {
                let all = thing.steps.iter().map(|one| one.position);
                let without = all.filter(|position| !taken.contains(position)).collect();
                of_things.push(Part {
                    is_thing: true,
                    without,
                    ..Part::whole(anchor, Strength::Strong)
                });
            }
        }
        parts.append(&mut of_things);
        Ok((parts, rows_left == 0))
    }

    /// The things that the messages in these parts name, if they have steps or can move.
    pub fn held_in(&self, parts: &[Part], rows_left: &mut usize) -> Result<Vec<Held>, Error> {
        let mut named = Named::default();
        // The other half is for the messages of the things.
        let reserved = *rows_left / 2;
        let mut own_left = *rows_left - reserved;
        for part in parts {
            match part.strand {
                Some(_) => self.name_in_strand(part, &mut named, &mut own_left)?,
                None => self.name_in_anchor(part, &mut named, &mut own_left)?,
            }
        }
        // Without all own messages, those of the customer would look like those of another.
        if own_left == 0 {
            *rows_left = 0;
            return Ok(Vec::new());
        }
        *rows_left = reserved + own_left;
        self.with_steps(named)
    }

    fn name_in_anchor(
        &self,
        part: &Part,
        named: &mut Named,
        rows_left: &mut usize,
    ) -> Result<(), Error> {
        let anchor = self.anchor(part.anchor);
        let mut next = Some(NotableRange::OfServers(None));
        while let Some(range) = next.filter(|_| *rows_left > 0) {
            let page = anchor.notable(range, Order::Ascending, PAGE_ROWS, &self.view)?;
            next = page.get(PAGE_ROWS - 1).map(|(last, _)| NotableRange::OfServers(Some(*last)));
            *rows_left = rows_left.saturating_sub(page.len());
            for (place, NotableRow { mut things }) in page {
                things.retain(|entry| !entry.tie.is_step() && part.has(place.position));
                named.add(place.position, things);
            }
        }
        Ok(())
    }

    /// The same for a strand, which has no index of notable interactions.
    fn name_in_strand(
        &self,
        part: &Part,
        named: &mut Named,
        rows_left: &mut usize,
    ) -> Result<(), Error> {
        let options = TimelineOptions { limit: PAGE_ROWS, ..TimelineOptions::default() };
        let mut merge = Merge::new(self, std::slice::from_ref(part), &options, Order::Descending)?;
        while *rows_left > 0
            && let Some((position, key)) = merge.take(1)?.pop()
        {
            let row = self.apart(|| self.view.get::<InteractionRow>(&key)?.ok_or_else(astray))?;
            let reading = Reading::of(&row.interaction, &self.workspace.story.aliases);
            // All messages of a strand have the same trust.
            if reading.is_public() {
                break;
            }
            *rows_left -= 1;
            named.add(position, reading.things());
        }
        Ok(())
    }

    /// Leaves out the things that nothing can be added to. One point read decides on each.
    fn with_steps(&self, named: Named) -> Result<Vec<Held>, Error> {
        let workspace = self.workspace;
        let anchor_of =
            |entry: &ThingEntry| Some(workspace.thing(&entry.name)?.id(&workspace.secret));
        let named = named.0.into_values();
        let named: Vec<_> =
            named.filter_map(|(entry, own)| Some((anchor_of(&entry)?, entry, own))).collect();
        let mut exist = Vec::new();
        for page in named.chunks(PAGE_ROWS) {
            let anchors = Vec::from_iter(page.iter().map(|(anchor, ..)| self.anchor(*anchor)));
            exist.extend(Anchor::have_totals(&anchors, &self.view)?);
        }
        let mut held = Vec::new();
        for ((anchor, entry, own), has_steps) in named.into_iter().zip(exist) {
            if has_steps || entry.tie == Tie::PlacesMovable {
                held.push(Held { thing: entry.thing(), steps: has_steps.then_some(anchor), own });
            }
        }
        Ok(held)
    }

    /// The things through which an entry of the feed can change other customers than its own.
    pub fn things_behind(
        &self,
        anchor: IdentifierId,
        strand: StrandId,
        day: Day,
    ) -> Result<Vec<IdentifierId>, Error> {
        if !self.workspace.has_things() {
            return Ok(Vec::new());
        }
        if strand == AddedInteractions::OF_THING {
            return Ok(vec![anchor]);
        }
        if strand == AddedInteractions::OF_VERSION {
            let mut rows_left = self.part_bytes_max / ROW_BYTES;
            let order = self.apart(|| Thing::read(self, anchor, &mut rows_left, |_| false))?;
            return Ok(Vec::from_iter((!order.former.is_empty()).then_some(anchor)));
        }
        let held = self.apart(|| self.with_steps(self.named_on(anchor, day)?))?;
        Ok(held.into_iter().map(|held| held.thing).collect())
    }

    /// The things in the messages that servers have sent for an anchor and a day.
    fn named_on(&self, anchor: IdentifierId, day: Day) -> Result<Named, Error> {
        let mut named = Named::default();
        let (anchor, span) =
            (self.anchor(anchor), Span::between(Some(day.start()), Some(after(day))));
        let rows_max = self.part_bytes_max / ROW_BYTES / Shelf::ALL.len();
        for shelf in Shelf::ALL {
            let range = NotableRange::Shelf(false, shelf, span);
            for (place, notable) in
                anchor.notable(range, Order::Descending, rows_max, &self.view)?
            {
                named.add(place.position, notable.things);
            }
        }
        Ok(named)
    }

    /// The profile ids of the customers who have a message about a thing.
    pub fn holders_of(&self, thing: IdentifierId) -> Result<BTreeSet<ProfileId>, Error> {
        Ok(self.with_holders(thing)?.1.into_keys().collect())
    }

    /// The steps of a thing that belong to exactly one customer, each with the profile id.
    pub fn owners_of_steps(
        &self,
        thing: IdentifierId,
    ) -> Result<BTreeMap<TimelinePosition, ProfileId>, Error> {
        let (thing, holders) = self.with_holders(thing)?;
        let mut owners: BTreeMap<TimelinePosition, Option<ProfileId>> = BTreeMap::new();
        // The steps of an id with more reach nobody.
        if holders.len() <= HOLDERS_MAX {
            for (id, own) in holders {
                for step in thing.steps_of(&own) {
                    owners.entry(step.position).and_modify(|one| *one = None).or_insert(Some(id));
                }
            }
        }
        Ok(owners.into_iter().filter_map(|(position, id)| Some((position, id?))).collect())
    }

    /// A thing, and the messages about it by the profile ids of their customers.
    fn with_holders(&self, thing: IdentifierId) -> Result<(Thing, Holders), Error> {
        let mut rows_left = self.part_bytes_max / ROW_BYTES;
        let mut anchors = BTreeSet::new();
        let is_enough = |one: &ThingMessage| {
            anchors.insert(one.anchor);
            anchors.len() >= REPORTED_ANCHORS_MAX
        };
        let thing = self.apart(|| Thing::read(self, thing, &mut rows_left, is_enough))?;
        let mut messages = Vec::from_iter(thing.holders.iter().chain(&thing.former).copied());
        messages.sort_unstable_by_key(|one| (one.anchor, one.position));
        let (mut attribution, mut holders) = (Attribution::default(), Holders::new());
        // An anchor changes hands by day.
        let place = |one: &ThingMessage| (one.anchor, one.position.0.day());
        for of_day in messages.chunk_by(|a, b| place(a) == place(b)) {
            let (anchor, day) = place(&of_day[0]);
            let owner = || attribution.of(self, anchor, of_day[0].row(self)?.strand, day);
            if let Some(id) = self.apart(owner)? {
                holders.entry(id).or_default().extend(of_day.iter().map(|one| one.position));
            }
        }
        Ok((thing, holders))
    }
}
