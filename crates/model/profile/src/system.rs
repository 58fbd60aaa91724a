//! Systems: an id belongs to the system that has given it out.
//!
//! Each source is a system, unless its message names another one. But a page, a warehouse and an
//! import repeat the ids of a shop, so the messages of one customer with an equal id are about one
//! thing, unless two systems have each begun a thing of their own under it:
//!
//! ```text
//! shop-us  places #1001 for 80 ─┬─► series 0        shop-eu  places #1001 for 30 ──► series 1
//! page     places #1001 for 80 ─┤
//! carrier  delivers #1001 ──────┘
//! ```
//!
//! The result depends on the set of messages alone, and a public key changes no series of a server.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::Timestamp;
use crate::reading::System;
use crate::rollup::Sender;

/// The number of a system's earliest beginnings under one id that are compared.
const BEGINNINGS_MAX: usize = 8;

/// The degree to which two beginnings under one id agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// They are two things.
    Different,
    /// They are one thing, unless two connectors report them.
    Similar,
    /// They are one thing.
    Same,
}

impl Likeness {
    /// The likeness of two beginnings that have a title, such as a subject or a plan. An id that is
    /// unique in all systems decides alone.
    pub fn of_titled(is_unique_id: bool, has_one_title: bool, has_one_time: bool) -> Self {
        match (has_one_title, has_one_time) {
            _ if is_unique_id => Self::Same,
            (true, true) => Self::Same,
            (true, false) | (false, true) => Self::Similar,
            (false, false) => Self::Different,
        }
    }
}

/// A message that names an order, a ticket or a conversation by its id.
pub trait Mention {
    /// The sender.
    fn sender(&self) -> &Sender;
    /// The time.
    fn time(&self) -> Timestamp;
    /// Whether it places, opens or starts the thing.
    fn begins(&self) -> bool;
    /// Compares two that begin.
    fn likeness(&self, other: &Self) -> Likeness;
}

/// A system, by whether its sender is public and by its name. Servers come first.
type Name<'a> = (bool, &'a str);

/// The degree to which a sender keeps its ids apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Firmness {
    Source,
    Connector,
    Named,
    /// The workspace has declared that the source shares no id.
    Separate,
}

impl Firmness {
    fn of(sender: &Sender, separate: &BTreeSet<String>) -> Self {
        match sender.system {
            _ if separate.contains(&sender.source) => Self::Separate,
            System::Source => Self::Source,
            System::Connector => Self::Connector,
            System::Named(_) => Self::Named,
        }
    }

    /// Whether two systems can speak of one thing.
    fn may_share_with(self, other: Self) -> bool {
        match self.max(other) {
            Self::Separate => false,
            Self::Named => self.min(other) == Self::Source,
            Self::Source | Self::Connector => true,
        }
    }
}

/// A thing that servers have begun.
struct Thing<'a, M> {
    /// The greatest firmness of its systems.
    firmness: Firmness,
    /// Never empty.
    beginnings: Vec<&'a M>,
}

impl<M: Mention> Thing<'_, M> {
    /// The likeness of the best two beginnings, if it is enough for one thing.
    fn agreement(&self, other: &Self) -> Option<Likeness> {
        let are_connectors = self.firmness.min(other.firmness) == Firmness::Connector;
        let needed = if are_connectors { Likeness::Same } else { Likeness::Similar };
        let mut best = Likeness::Different;
        for own in &self.beginnings {
            for one in &other.beginnings {
                best = best.max(M::likeness(own, one));
            }
        }
        (self.firmness.may_share_with(other.firmness) && best >= needed).then_some(best)
    }

    fn begun(&self) -> Timestamp {
        self.beginnings.iter().map(|one| one.time()).min().unwrap_or(Timestamp::MIN)
    }
}

/// The series of each of a customer's mentions of one id. Those of a series are about one thing.
/// Mentions must be sorted by time, and then by content. `separate` sources share no id.
pub fn series<M: Mention>(mentions: &[M], separate: &BTreeSet<String>) -> Vec<usize> {
    if mentions.windows(2).all(|pair| name(&pair[0]) == name(&pair[1])) {
        return vec![0; mentions.len()];
    }
    let (things, of_system) = begun_things(mentions, separate);
    // Steps without a begun thing stay together, unless their system keeps its ids apart.
    let mut unbegun: Vec<Option<Name<'_>>> = Vec::new();
    let mut series = Vec::with_capacity(mentions.len());
    for mention in mentions {
        let firmness = Firmness::of(mention.sender(), separate);
        let own = of_system.get(&name(mention)).copied();
        let begun = own.or_else(|| latest_thing(&things, firmness, mention.time()));
        series.push(begun.unwrap_or_else(|| {
            let system = (firmness >= Firmness::Named).then(|| name(mention));
            if !unbegun.contains(&system) {
                unbegun.push(system);
            }
            things.len() + unbegun.iter().take_while(|known| **known != system).count()
        }));
    }
    series
}

fn name<M: Mention>(mention: &M) -> Name<'_> {
    let sender = mention.sender();
    match &sender.system {
        System::Named(name) => (sender.public, name.as_str()),
        System::Source | System::Connector => (sender.public, sender.source.as_str()),
    }
}

/// The things that servers have begun, and that of each system which begins one of them.
fn begun_things<'a, M: Mention>(
    mentions: &'a [M],
    separate: &BTreeSet<String>,
) -> (Vec<Thing<'a, M>>, BTreeMap<Name<'a>, usize>) {
    let mut by_system: BTreeMap<Name<'a>, Thing<'a, M>> = BTreeMap::new();
    for mention in mentions.iter().filter(|one| one.begins()) {
        let firmness = Firmness::of(mention.sender(), separate);
        let own =
            by_system.entry(name(mention)).or_insert(Thing { firmness, beginnings: Vec::new() });
        own.firmness = own.firmness.max(firmness);
        if own.beginnings.len() < BEGINNINGS_MAX {
            own.beginnings.push(mention);
        }
    }
    let mut things: Vec<Thing<'a, M>> = Vec::new();
    let mut of_system = BTreeMap::new();
    // The firmest come first, or an import that resembles two shops would join their orders.
    let mut systems = Vec::from_iter(by_system);
    systems.sort_by_key(|((is_public, _), own)| (*is_public, Reverse(own.firmness)));
    for (name @ (is_public, _), own) in systems {
        let agreeing = things
            .iter()
            .enumerate()
            .filter_map(|(place, thing)| Some((thing.agreement(&own)?, Reverse(place))));
        match agreeing.max() {
            Some((_, Reverse(known))) => {
                of_system.insert(name, known);
                if !is_public {
                    things[known].beginnings.extend(own.beginnings);
                }
            }
            // A page has no ids of its own. It often has another amount than its shop.
            None if is_public => {}
            None => {
                of_system.insert(name, things.len());
                things.push(own);
            }
        }
    }
    (things, of_system)
}

/// The thing of a step from a system that has begun none: the latest before it, or else the first.
fn latest_thing<M: Mention>(
    things: &[Thing<'_, M>],
    firmness: Firmness,
    time: Timestamp,
) -> Option<usize> {
    let shared = things.iter().enumerate().filter(|(_, one)| one.firmness.may_share_with(firmness));
    let shared = Vec::from_iter(shared.map(|(place, thing)| (thing.begun(), place)));
    let earlier = shared.iter().filter(|(begun, _)| *begun <= time).max();
    earlier.or(shared.iter().min()).map(|(_, place)| *place)
}
