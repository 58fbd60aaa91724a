//! The bounded set of a customer's events.

use std::collections::{BTreeMap, VecDeque};

use acquaint_profile::Kind;
use acquaint_profile::reading::{Questionnaire, Reading, Role, plain_name};
use acquaint_story::Report;

use super::{Event, Statements};
use crate::Definitions;
use crate::account::Memberships;
use crate::condition::{IN_CONTEXT, Paths};

/// The routine events that a history keeps of servers, and as many of public keys.
pub const ROUTINE_MAX: usize = 10_000;
/// The same for notable events.
pub const NOTABLE_MAX: usize = 8_000;

/// The newest events of a customer. Clicks displace no orders, and public keys nothing of a server.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct History {
    /// The events by whether they are routine, and whether they are public. Each list is sorted.
    shelves: BTreeMap<(bool, bool), VecDeque<Event>>,
    /// The statements that stages read, in any order. Its reader limits their number.
    pub statements: Vec<Statements>,
    /// Whether older events are missing.
    pub truncated: bool,
    /// Whether the customer has only ids of browsers and devices.
    pub is_anonymous: bool,
    /// The accounts, if a condition reads them.
    pub accounts: Memberships,
    /// The paths of the properties in the events that a preview is about.
    pub(crate) properties: Paths,
}

impl History {
    /// Adds an interaction, in any order and any number of times. `shown` is the same one as the
    /// reader may see it. The history serves only conditions of these definitions.
    pub fn add(&mut self, sent: &Reading<'_>, shown: &Reading<'_>, definitions: &Definitions) {
        if !is_event(sent) || !sent.interaction.is_counted() {
            return;
        }
        let is_routine = sent.role == Role::Routine;
        if definitions.is_narrow && is_routine && !is_watched(sent, definitions) {
            return;
        }
        let shelf = self.shelves.entry((is_routine, sent.is_public())).or_default();
        let event = Event::of(sent, shown, definitions);
        if event.names().any(|one| definitions.previewed.contains(one)) {
            shown.properties.iter().for_each(|one| self.properties.add(one.given, one.value));
            let context = &shown.interaction.context;
            for (name, value) in IN_CONTEXT.iter().filter_map(|name| context.get_key_value(*name)) {
                self.properties.add(&format!("context.{name}"), value);
            }
        }
        // Most readers add the oldest or the latest event, which moves no other.
        if let Err(place) = shelf.binary_search(&event) {
            shelf.insert(place, event);
        }
        self.truncated |= drop_oldest(shelf, is_routine);
    }

    /// The history of these events, as [`add`](Self::add) would make it. It is fastest if the
    /// oldest event comes first.
    pub(crate) fn of(events: impl Iterator<Item = Event>, definitions: &Definitions) -> Self {
        let mut lists: [[Vec<Event>; 2]; 2] = Default::default();
        for event in events {
            let is_routine = event.role == Role::Routine;
            let is_read = || {
                event.questionnaire.is_some()
                    || event.names().any(|name| definitions.watched.contains_key(name))
            };
            if !(definitions.is_narrow && is_routine) || is_read() {
                lists[usize::from(is_routine)][usize::from(event.is_public)].push(event);
            }
        }
        let mut history = Self::default();
        for (is_routine, lists) in [false, true].into_iter().zip(lists) {
            for (is_public, mut list) in [false, true].into_iter().zip(lists) {
                if !list.is_empty() {
                    list.sort();
                    list.dedup();
                    let mut shelf = VecDeque::from(list);
                    history.truncated |= drop_oldest(&mut shelf, is_routine);
                    history.shelves.insert((is_routine, is_public), shelf);
                }
            }
        }
        history
    }

    /// The approximate size in memory.
    pub fn size_bytes(&self) -> usize {
        self.events().map(Event::size_bytes).sum()
    }

    /// The reports of its notable events.
    pub fn reports(&self) -> impl Iterator<Item = &Report> {
        let notable = self.shelves.iter().filter(|((is_routine, _), _)| !is_routine);
        notable.flat_map(|(_, shelf)| shelf).filter_map(|event| event.report.as_deref())
    }

    pub(crate) fn events(&self) -> impl Iterator<Item = &Event> {
        self.shelves.values().flatten()
    }
}

/// Whether an interaction is an event, or the view of a page or a screen.
pub(crate) fn is_event(reading: &Reading<'_>) -> bool {
    matches!(reading.interaction.kind, Kind::Track | Kind::Page | Kind::Screen)
}

/// Keeps a shelf within its limit. Returns whether it has dropped an event.
fn drop_oldest(shelf: &mut VecDeque<Event>, is_routine: bool) -> bool {
    let surplus = shelf.len().saturating_sub(if is_routine { ROUTINE_MAX } else { NOTABLE_MAX });
    shelf.drain(..surplus);
    surplus > 0
}

/// Whether definitions read a routine event. A sent survey decides which answers count.
fn is_watched(sent: &Reading<'_>, definitions: &Definitions) -> bool {
    let has = |name: &str| definitions.watched.contains_key(name);
    has(&sent.event)
        || has(sent.interaction.kind.as_str())
        || sent.interaction.tracked_event().is_some_and(|given| has(&plain_name(given)))
        || Questionnaire::of(sent).is_some()
}
