//! One thing in the index, and the rules by which its steps reach customers.
//!
//! | thing | its steps belong to |
//! |---|---|
//! | order, payment, refund | the one customer who has placed it, or else is named with it |
//! | ticket, conversation | each customer from their first own message, until it moves away |
//!
//! An order that a shop has moved belongs to the customer of the placement with the latest version.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_profile::reading::{Fingerprint, Tie};
use acquaint_profile::{IdentifierId, Interaction, Timestamp};
use acquaint_storage::row::{InteractionRow, OfThingRow};
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read, Slot};

use super::PAGE_ROWS;
use crate::ReadContext;
use crate::fold::astray;
use crate::fold::kept::TimelinePosition;

/// The anchors with messages about a thing. With more, an id is that of a faulty mapping.
pub const HOLDERS_MAX: usize = 8;

/// A message about a thing.
#[derive(Clone, Copy)]
pub struct ThingMessage {
    /// The anchor that it is stored under.
    pub anchor: IdentifierId,
    /// Its position there.
    pub position: TimelinePosition,
    /// Its relation to the thing.
    pub tie: Tie,
    fingerprint: Fingerprint,
}

/// The messages about a thing.
#[derive(Default)]
pub struct Thing {
    /// Those that name a customer.
    pub holders: Vec<ThingMessage>,
    /// Those that name nobody, oldest first.
    pub steps: Vec<ThingMessage>,
    /// Those of the customers whom a shop has taken the order from.
    pub former: Vec<ThingMessage>,
    /// Whether a limit has ended the read. All lists can then lack messages.
    pub is_cut: bool,
}

impl ThingMessage {
    /// The key of its interaction.
    pub fn key(&self, context: &ReadContext<'_>) -> Key {
        let (time, row) = self.position;
        let (workspace, anchor) = (context.workspace.id, self.anchor);
        Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row }
    }

    /// Its interaction.
    pub fn row(&self, context: &ReadContext<'_>) -> Result<InteractionRow, Error> {
        context.view.get(&self.key(context))?.ok_or_else(astray)
    }
}

impl Thing {
    /// Reads the thing with this key from all groups, until it has enough for `is_enough`. That
    /// gets each message that names a customer.
    pub fn read(
        context: &ReadContext<'_>,
        id: IdentifierId,
        rows_left: &mut usize,
        mut is_enough: impl FnMut(&ThingMessage) -> bool,
    ) -> Result<Self, Error> {
        let mut thing = Self::default();
        for group in (0..context.anchors_groups).map(GroupId::Anchors) {
            let mut next = Some(KeyRange::of_thing(group, context.workspace.id, &id));
            while let Some(range) = next.take() {
                let page = context.view.scan::<OfThingRow>(&range, Order::Ascending, PAGE_ROWS)?;
                next = page.get(PAGE_ROWS - 1).map(|(key, _)| range.after(key));
                for (key, OfThingRow(fingerprint)) in page {
                    let Key::OfThing { tie, anchor, time, row, .. } = key else { continue };
                    let message = ThingMessage { anchor, position: (time, row), tie, fingerprint };
                    let list = if tie.is_step() { &mut thing.steps } else { &mut thing.holders };
                    list.push(message);
                    *rows_left = rows_left.saturating_sub(1);
                    if *rows_left == 0 || !tie.is_step() && is_enough(&message) {
                        return Ok(Self { is_cut: true, ..thing });
                    }
                }
            }
        }
        thing.steps.sort_unstable_by_key(|step| step.position);
        thing.follow_move(context)?;
        Ok(thing)
    }

    /// The same with all messages.
    pub fn read_whole(context: &ReadContext<'_>, id: IdentifierId) -> Result<Self, Error> {
        let mut rows_left = usize::MAX;
        Self::read(context, id, &mut rows_left, |_| false)
    }

    /// Sets the former customers of a moved order apart. The placements have the same time, so
    /// the versions of their records tell which is the later one, or else their arrival.
    fn follow_move(&mut self, context: &ReadContext<'_>) -> Result<(), Error> {
        let placements = || self.holders.iter().filter(|one| one.tie == Tie::PlacesMovable);
        let mut former: BTreeSet<IdentifierId> = placements().map(|one| one.anchor).collect();
        if former.len() < 2 || self.has_many_holders() {
            return Ok(());
        }
        // Two shops behind one connector can give two orders the same number.
        let mut latest = BTreeMap::new();
        for placement in placements() {
            let interaction = placement.row(context)?.interaction;
            // A message of an older release has no sequence.
            let arrival = (interaction.sequence, interaction.received, placement.anchor);
            let rank = Some((interaction.record_version(), arrival));
            let known = latest.entry(order_in_shop(&interaction).to_owned()).or_insert(None);
            *known = rank.max(known.take());
        }
        former.retain(|anchor| latest.values().flatten().all(|(_, (.., own))| own != anchor));
        self.former = self.holders.extract_if(.., |one| former.contains(&one.anchor)).collect();
        Ok(())
    }

    /// The anchors of its holders.
    pub fn anchors(&self) -> BTreeSet<IdentifierId> {
        let holders = self.holders.iter().filter(|one| one.tie != Tie::Revoked);
        holders.map(|one| one.anchor).collect()
    }

    /// Whether it has more holders than an order or a conversation can have.
    pub fn has_many_holders(&self) -> bool {
        self.anchors().len() > HOLDERS_MAX
    }

    /// The messages that make a customer the owner of an order, a payment or a refund.
    pub fn owners(&self) -> impl Iterator<Item = &ThingMessage> {
        let places = |one: &ThingMessage| matches!(one.tie, Tie::Places | Tie::PlacesMovable);
        let is_placed = self.holders.iter().any(places);
        let owns = move |one: &&ThingMessage| match is_placed {
            true => places(one),
            false => one.tie == Tie::Concerns,
        };
        self.holders.iter().filter(owns)
    }

    /// The steps that count for the customer with the messages at these positions.
    pub(super) fn steps_of(&self, own: &BTreeSet<TimelinePosition>) -> Vec<&ThingMessage> {
        let is_own = |one: &ThingMessage| own.contains(&one.position);
        let is_shared = self.holders.iter().any(|one| one.tie != Tie::Revoked && !is_own(one));
        // A refund of an order with two customers would count twice.
        let is_ambiguous = !self.owners().all(is_own) || is_shared && self.has_many_holders();
        if self.is_cut || is_ambiguous {
            return Vec::new();
        }
        let mut messages = Vec::from_iter(self.holders.iter().filter(|one| is_own(one)));
        messages.sort_unstable_by_key(|one| one.position);
        let mut steps = self.steps_after(&messages);
        steps.retain(|step| {
            let time = step.position.0;
            let later = &messages[messages.partition_point(|one| one.position.0 < time)..];
            let mut same_time = later.iter().take_while(|one| one.position.0 == time);
            !same_time.any(|one| step.fingerprint.repeats(one.fingerprint))
        });
        steps
    }

    /// The steps that follow from these messages of a customer, whoever else has the thing.
    pub fn steps_after(&self, own: &[&ThingMessage]) -> Vec<&ThingMessage> {
        if own.iter().any(|one| matches!(one.tie, Tie::Places | Tie::PlacesMovable | Tie::Concerns))
        {
            return self.steps.iter().collect();
        }
        let times = |tie: Tie| -> BTreeSet<Timestamp> {
            own.iter().filter(|one| one.tie == tie).map(|one| one.position.0).collect()
        };
        let joined = times(Tie::Joins);
        let mut left = times(Tie::Leaves);
        let mut taken = Vec::new();
        for step in &self.steps {
            let time = step.position.0;
            let has_case = joined.range(..=time).next_back() > left.range(..time).next_back();
            let moves = step.tie == Tie::MovingStep;
            // The customer who gets the case has a message of the same time as its move.
            if !has_case || moves && joined.contains(&time) {
                continue;
            }
            left.extend(moves.then_some(time));
            taken.push(step);
        }
        taken
    }
}

/// The shop's own id of an order that can move: `7` in the message id `store:order:7:paid`.
fn order_in_shop(placement: &Interaction) -> &str {
    let id = placement.message_id.as_str();
    let own = id.strip_prefix(placement.source.as_str());
    own.and_then(|own| own.split(':').nth(2)).unwrap_or(id)
}
