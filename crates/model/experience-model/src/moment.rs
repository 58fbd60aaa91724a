//! A customer at one time.
//!
//! - Results depend on the time only through [`Moment::has_passed`], which records the earliest
//!   instant that it has denied. Before this instant, every evaluation takes the same path.
//! - The present knows all stored interactions, so a sender's fast clock delays nothing.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use acquaint_profile::{Day, Profile, Timestamp};

use crate::journey::Journey;
use crate::span::Span;
use crate::work::Work;
use crate::{Customer, Zone};

/// A customer at one time.
pub struct Moment<'a> {
    pub(crate) customer: &'a Customer<'a>,
    /// Code that reads it also asks `has_passed` for the instant at which the result changes.
    pub(crate) at: Timestamp,
    pub(crate) is_past: bool,
    /// The profile with the traits, preferences and consents of this time.
    pub(crate) stated: &'a Profile,
    /// The results of segments. None if one is undecided.
    pub(crate) memberships: RefCell<BTreeMap<&'a str, Option<bool>>>,
    pub(crate) work: Rc<Work>,
    pub(crate) journey: OnceCell<Journey<'a>>,
    next: Cell<Option<Timestamp>>,
}

impl Customer<'_> {
    /// The customer at present.
    pub fn at(&self, now: Timestamp) -> Moment<'_> {
        Moment {
            customer: self,
            at: now,
            is_past: false,
            stated: self.profile,
            memberships: RefCell::default(),
            work: Rc::new(Work::new()),
            journey: OnceCell::new(),
            next: Cell::new(None),
        }
    }

    /// The customer without later interactions. It lacks what these have replaced or cancelled,
    /// which only the replay of the [stages](Moment::stage) restores.
    pub fn as_of(&self, past: Timestamp) -> Moment<'_> {
        Moment { is_past: true, ..self.at(past) }
    }
}

impl Moment<'_> {
    /// The earliest instant at which time alone can change a result that was asked for so far.
    pub fn next_change(&self) -> Option<Timestamp> {
        self.next.get()
    }

    /// Whether a condition that was asked for so far needed more work than its budget had.
    pub fn is_over_budget(&self) -> bool {
        self.work.has_refused()
    }

    /// The units of work that conditions have needed so far.
    pub fn work(&self) -> usize {
        self.work.spent()
    }

    pub(crate) fn has_passed(&self, instant: Timestamp) -> bool {
        if instant > self.at && self.next.get().is_none_or(|next| instant < next) {
            self.next.set(Some(instant));
        }
        instant <= self.at
    }

    /// Whether an interaction with this time counts.
    pub(crate) fn knows(&self, time: Timestamp) -> bool {
        !self.is_past || self.has_passed(time)
    }

    pub(crate) fn is_within(&self, time: Timestamp, span: Span) -> bool {
        !self.has_passed(span.end(time, self.zone()))
    }

    pub(crate) fn today(&self) -> Day {
        self.has_passed(self.zone().midnight(self.at, 1));
        self.zone().day(self.at)
    }

    pub(crate) fn zone(&self) -> &Zone {
        self.customer.zone()
    }

    /// The known ones of items in the order of time, within a window if there is one.
    pub(crate) fn window<'i, T>(
        &self,
        items: &'i [T],
        span: Option<Span>,
        time: impl Fn(&T) -> Timestamp,
    ) -> &'i [T] {
        let known = &items[..items.partition_point(|item| self.knows(time(item)))];
        span.map_or(known, |span| self.split(known, span, time).1)
    }

    /// The items before a window, and those in it.
    pub(crate) fn split<'i, T>(
        &self,
        items: &'i [T],
        span: Span,
        time: impl Fn(&T) -> Timestamp,
    ) -> (&'i [T], &'i [T]) {
        items.split_at(items.partition_point(|item| !self.is_within(time(item), span)))
    }
}
