//! The times at which the profile of one customer had data of another.
//!
//! ```text
//! event ─► past graph ─► profiles of each customer ─► do they have the other, or her messages?
//! ```
//!
//! - A customer is who she is now. Her messages are those that her profile has now, and her earlier
//!   profiles are those of her logins and mailboxes.
//! - A state that has lasted less than a millisecond is left out. It lies within one request.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::{Part, extent};
use acquaint_identity::{Explanation, KeyId, Lookup, Member, ProfileView, Rules, Scope, Step};
use acquaint_profile::{Day, IdentifierId, Namespaces, Timestamp};

use super::epochs::Epoch;
use super::inputs::Inputs;
use super::past_graph::{Event, PastGraph, events};

/// A time in which a profile had data of both customers.
pub(super) struct Period {
    pub(super) since: Timestamp,
    pub(super) began: Event,
    pub(super) ended: Option<(Timestamp, Event)>,
    /// Whether they were one profile at any moment of it.
    pub(super) is_merged: bool,
    /// The link that made them one.
    pub(super) link: Option<Step>,
    pub(super) profiles: BTreeSet<IdentifierId>,
}

/// A time in which one profile id of a customer had data of the other.
pub(super) struct Stretch {
    /// The place of the customer among the two.
    pub(super) customer: usize,
    pub(super) profile: IdentifierId,
    /// The ids of its identifiers. Each is a profile id that led to it.
    pub(super) ids: BTreeSet<IdentifierId>,
    pub(super) since: Timestamp,
    pub(super) until: Timestamp,
}

impl Stretch {
    pub(super) fn covers(&self, time: Timestamp) -> bool {
        (self.since..self.until).contains(&time)
    }
}

/// The past of one or two customers.
#[derive(Default)]
pub(super) struct History {
    pub(super) periods: Vec<Period>,
    pub(super) stretches: Vec<Stretch>,
    /// The customer of each message of the inputs, if it has one of the two.
    pub(super) owners: Vec<Option<usize>>,
    /// The messages that the other's profile had, each with the first such time.
    pub(super) shown: BTreeMap<usize, Timestamp>,
    /// The identifiers that have left a profile of the two, each with the last such time.
    pub(super) left: BTreeMap<IdentifierId, Timestamp>,
    /// Whether the replay has ended in other profiles than those of today.
    pub(super) differs: bool,
}

impl History {
    /// Replays the inputs for the customers with these present profiles.
    pub(super) fn of(
        namespaces: &Namespaces,
        views: &[ProfileView],
        inputs: &Inputs,
        epochs: &[Epoch],
    ) -> Self {
        let parts = Vec::from_iter(views.iter().map(|view| extent(namespaces, view)));
        let owners = inputs.messages.iter().map(|message| {
            parts.iter().position(|parts| parts.iter().any(|part| message.is_in(part)))
        });
        let present_rules = &epochs[epochs.len() - 1].rules;
        let mut replay = Replay {
            namespaces,
            inputs,
            graph: PastGraph::new(inputs, epochs),
            customers: views.iter().map(|view| Customer::of(view, present_rules)).collect(),
            open: BTreeMap::new(),
            history: Self { owners: owners.collect(), ..Self::default() },
        };
        for moment in events(inputs, epochs).chunk_by(|a, b| a.0 == b.0) {
            moment.iter().for_each(|(time, event)| replay.advance(*time, *event));
            replay.note_departures(moment[0].0);
        }
        let differs = replay.customers.iter().zip(views).any(|(customer, view)| {
            customer.profiles.iter().any(|(last, _)| ids(last) != ids(view))
        });
        Self { differs, ..replay.history }
    }

    /// Whether a profile id had data of both customers at a time.
    pub(super) fn was_mixed(&self, profile: IdentifierId, time: Timestamp) -> bool {
        self.stretches.iter().any(|stretch| stretch.profile == profile && stretch.covers(time))
    }

    /// Whether a period has any time from the first to the last one.
    pub(super) fn overlaps(&self, first: Timestamp, last: Timestamp) -> bool {
        self.stretches.iter().any(|stretch| stretch.since <= last && first < stretch.until)
    }

    /// The beginning of the first period, and the end of the last one.
    pub(super) fn span(&self) -> Option<(Timestamp, Timestamp)> {
        let until = self.periods.last()?.ended.map_or(Timestamp::MAX, |(time, _)| time);
        Some((self.periods.first()?.since, until))
    }
}

/// The members that stand for the person of a profile. A phone or a device does so only if she has
/// nothing else, since it can have been another's before.
pub(super) fn persons<'v>(view: &'v ProfileView, rules: &Rules) -> Vec<&'v Member> {
    let names_her = |member: &&Member| {
        member.vertex == view.root
            || member.scope == Scope::All && rules.namespace(member.rank).layer == 0
    };
    view.members.iter().filter(names_her).collect()
}

/// The ids of the identifiers of a profile.
pub(super) fn ids(view: &ProfileView) -> BTreeSet<IdentifierId> {
    let identifiers = view.members.iter().flat_map(|member| &member.identifiers);
    identifiers.map(|identifier| IdentifierId(identifier.id.0)).collect()
}

/// A customer during the replay.
struct Customer<'a> {
    persons: Vec<&'a Member>,
    /// Her profiles at this moment. There are several before her own identifiers have met.
    profiles: Vec<(ProfileView, Vec<Part>)>,
    /// Whether they have changed within this millisecond.
    has_changed: bool,
    /// Their identifiers before it.
    earlier_ids: BTreeSet<IdentifierId>,
    /// Her messages so far, by anchor and day.
    messages: BTreeMap<(IdentifierId, Day), Vec<usize>>,
}

impl<'a> Customer<'a> {
    fn of(view: &'a ProfileView, rules: &Rules) -> Self {
        Self {
            persons: persons(view, rules),
            profiles: Vec::new(),
            has_changed: false,
            earlier_ids: BTreeSet::new(),
            messages: BTreeMap::new(),
        }
    }

    /// The vertices of her person. Each epoch has its own matching keys.
    fn vertices(&self, rules: &Rules) -> Vec<KeyId> {
        let vertex = |member: &&Member| {
            Some(rules.matching.key_of(member.rank, &member.identifiers.first()?.canonical).vertex)
        };
        self.persons.iter().filter_map(vertex).collect()
    }

    /// Her messages so far that some parts have.
    fn messages_in(&self, parts: &[Part], inputs: &Inputs) -> Vec<usize> {
        let all_days = [Day(0)..=Day(u32::MAX)];
        let mut found = Vec::new();
        for part in parts {
            for days in part.days.as_deref().unwrap_or(&all_days) {
                let range = (part.anchor, *days.start())..=(part.anchor, *days.end());
                let of_days = self.messages.range(range).flat_map(|(_, of_day)| of_day).copied();
                found.extend(of_days.filter(|at| inputs.messages[*at].is_in(part)));
            }
        }
        found
    }
}

struct Replay<'a> {
    namespaces: &'a Namespaces,
    inputs: &'a Inputs,
    graph: PastGraph<'a>,
    customers: Vec<Customer<'a>>,
    /// The places of the stretches that have not ended, by customer and profile id.
    open: BTreeMap<(usize, IdentifierId), usize>,
    history: History,
}

impl Replay<'_> {
    fn advance(&mut self, time: Timestamp, event: Event) {
        let has_changed = self.graph.apply(event) && self.look_up();
        let arrived = match event {
            Event::Message(at) => self.history.owners[at].map(|owner| (owner, at)),
            _ => None,
        };
        if let Some((owner, at)) = arrived {
            let message = &self.inputs.messages[at];
            let place = (message.place.0, message.position.0.day());
            self.customers[owner].messages.entry(place).or_default().push(at);
        }
        if self.customers.len() < 2 {
            return;
        }
        let was_mixed = !self.open.is_empty();
        if has_changed {
            self.compare_profiles(time);
        } else if let Some((owner, at)) = arrived {
            self.compare_message(time, owner, at);
        }
        match (was_mixed, !self.open.is_empty()) {
            (_, true) => self.continue_period(time, event, was_mixed),
            (true, false) => self.end_period(time, event),
            (false, false) => {}
        }
    }

    /// Notes the identifiers that have left, at the end of a millisecond.
    fn note_departures(&mut self, time: Timestamp) {
        for customer in self.customers.iter_mut().filter(|customer| customer.has_changed) {
            let now = BTreeSet::from_iter(customer.profiles.iter().flat_map(|(view, _)| ids(view)));
            self.history.left.extend(customer.earlier_ids.difference(&now).map(|id| (*id, time)));
            customer.earlier_ids = now;
            customer.has_changed = false;
        }
    }

    /// Reads the profiles of the customers again. Returns whether any has changed.
    fn look_up(&mut self) -> bool {
        let mut has_changed = false;
        for customer in &mut self.customers {
            let mut views: Vec<ProfileView> = Vec::new();
            for vertex in customer.vertices(self.graph.rules()) {
                if let Lookup::Profile(view) =
                    self.graph.resolve(|resolver| resolver.lookup(vertex))
                    && views.iter().all(|known| known.root != view.root)
                {
                    views.push(view);
                }
            }
            if customer.profiles.iter().map(|(view, _)| view).eq(&views) {
                continue;
            }
            let with_parts = |view: ProfileView| {
                let parts = extent(self.namespaces, &view);
                (view, parts)
            };
            customer.profiles = views.into_iter().map(with_parts).collect();
            customer.has_changed = true;
            has_changed = true;
        }
        has_changed
    }

    /// Finds the profiles that have data of the other customer, and ends the other stretches.
    fn compare_profiles(&mut self, time: Timestamp) {
        let mut mixed = BTreeSet::new();
        for (own, other) in [(0, 1), (1, 0)] {
            for at in 0..self.customers[own].profiles.len() {
                let (view, parts) = &self.customers[own].profiles[at];
                let other = &self.customers[other];
                let messages = other.messages_in(parts, self.inputs);
                let is_one = other.profiles.iter().any(|(hers, _)| hers.root == view.root);
                if is_one || !messages.is_empty() {
                    mixed.insert(self.show(time, own, at, &messages));
                }
            }
        }
        for (_, at) in self.open.extract_if(.., |key, _| !mixed.contains(key)) {
            self.history.stretches[at].until = time;
        }
    }

    /// Finds the profile of the other customer that a new message goes to, if there is one.
    fn compare_message(&mut self, time: Timestamp, owner: usize, message: usize) {
        let other = 1 - owner;
        let has_it = |(_, parts): &(ProfileView, Vec<Part>)| {
            parts.iter().any(|part| self.inputs.messages[message].is_in(part))
        };
        if let Some(at) = self.customers[other].profiles.iter().position(has_it) {
            self.show(time, other, at, &[message]);
        }
    }

    /// Notes that a profile of a customer has these messages of the other. Returns the key of its
    /// stretch.
    fn show(
        &mut self,
        time: Timestamp,
        customer: usize,
        at: usize,
        messages: &[usize],
    ) -> (usize, IdentifierId) {
        for message in messages {
            self.history.shown.entry(*message).or_insert(time);
        }
        let (view, _) = &self.customers[customer].profiles[at];
        let profile = IdentifierId(view.canonical.0);
        let stretches = &mut self.history.stretches;
        let place = *self.open.entry((customer, profile)).or_insert_with(|| {
            let ids = BTreeSet::new();
            stretches.push(Stretch { customer, profile, ids, since: time, until: Timestamp::MAX });
            stretches.len() - 1
        });
        stretches[place].ids.extend(ids(view));
        (customer, profile)
    }

    fn continue_period(&mut self, time: Timestamp, event: Event, has_begun: bool) {
        if !has_begun {
            self.history.periods.push(Period {
                since: time,
                began: event,
                ended: None,
                is_merged: false,
                link: None,
                profiles: BTreeSet::new(),
            });
        }
        let is_merged = self
            .open
            .keys()
            .any(|(customer, profile)| *customer == 0 && self.open.contains_key(&(1, *profile)));
        let was_merged = self.history.periods.last().is_some_and(|period| period.is_merged);
        let link = if is_merged && !was_merged { self.link(event) } else { None };
        let Some(period) = self.history.periods.last_mut() else { return };
        period.is_merged |= is_merged;
        period.link = period.link.take().or(link);
        period.profiles.extend(self.open.keys().map(|(_, profile)| *profile));
    }

    fn end_period(&mut self, time: Timestamp, event: Event) {
        let history = &mut self.history;
        if history.periods.pop_if(|period| period.since == time).is_some() {
            history.shown.retain(|_, since| *since != time);
            history.stretches.retain(|stretch| stretch.since != time);
        } else if let Some(period) = history.periods.last_mut() {
            period.ended = Some((time, event));
        }
    }

    /// The link that an event has made between the two, or else the weakest one between them.
    fn link(&self, event: Event) -> Option<Step> {
        let rules = self.graph.rules();
        let others = self.customers[1].vertices(rules);
        let own = self.customers[0].vertices(rules);
        let mut pairs = own.iter().flat_map(|a| others.iter().map(move |b| (*a, *b)));
        let (path, weakest) = pairs.find_map(|(a, b)| {
            match self.graph.resolve(|resolver| resolver.explain(a, b)) {
                Explanation::Linked { path, weakest } => Some((path, weakest)),
                _ => None,
            }
        })?;
        let is_between = |step: &&Step| {
            [&own, &others]
                .iter()
                .all(|side| !side.contains(&step.from) || !side.contains(&step.to))
        };
        let has_message = |step: &&Step| match event {
            Event::Message(at) => {
                let (_, strand) = self.inputs.messages[at].place;
                step.seen.strands.iter().any(|(_, seen)| seen.0 == strand.0)
            }
            _ => true,
        };
        path.iter().filter(is_between).find(has_message).or(path.get(weakest)).cloned()
    }
}
