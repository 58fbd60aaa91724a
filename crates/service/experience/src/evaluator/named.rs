//! The causes that the feed names for the changes that a step can see.
//!
//! ```text
//! feed  ───────────┬──────────────────────────┬───►
//!        cursor of the evaluator       end of its view
//!                  └─ causes by anchor and id ─┘
//! ```
//!
//! A view is ahead of the cursor, so an evaluation can include a change that only a later step
//! reports. Its cause is therefore read ahead, and kept until the cursor has passed it.

use std::collections::{HashMap, VecDeque};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_feed::{Feed, FeedCursor, NextChange};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_storage::row::{AllChanged, CauseList, Causes, FeedChange};

/// The anchors and profile ids with causes of their own: about 25 MiB. The causes of further ones
/// count for all customers.
const SUBJECTS_MAX: usize = 450_000;

/// The named causes of a workspace.
#[derive(Default)]
pub(crate) struct NamedCauses {
    /// The end of each read that the cursor has not passed.
    reads: VecDeque<FeedCursor>,
    /// The number of the passed ones.
    passed: u64,
    subjects: HashMap<[u8; 16], Marks>,
    of_all: Marks,
}

/// For each cause the number of the last read that had it. The first read has number 1.
#[derive(Clone, Copy, Default)]
struct Marks([u64; Causes::EACH.len()]);

impl Marks {
    fn set(&mut self, causes: Causes, read: u64) {
        for (mark, cause) in self.0.iter_mut().zip(Causes::EACH) {
            if causes.has(cause) {
                *mark = read;
            }
        }
    }

    fn after(self, passed: u64) -> Causes {
        let open = self.0.into_iter().zip(Causes::EACH).filter(|(mark, _)| *mark > passed);
        open.fold(Causes::NONE, |all, (_, cause)| all.with(cause))
    }
}

impl NamedCauses {
    /// Forgets the causes up to a cursor. Their customers are evaluated, or wait with them.
    pub(crate) fn pass(&mut self, cursor: &FeedCursor) {
        let before = self.passed;
        while self.reads.front().is_some_and(|end| cursor.includes(end)) {
            self.reads.pop_front();
            self.passed += 1;
        }
        if self.reads.is_empty() {
            // This also frees the memory of a backlog.
            *self = Self::default();
        } else if self.passed > before {
            self.subjects.retain(|_, marks| marks.after(self.passed) != Causes::NONE);
        }
    }

    /// Adds the causes between a cursor and the end of a view. Those of lost rows stay unknown.
    pub(crate) fn read(
        &mut self,
        feed: &Feed,
        context: &ReadContext<'_>,
        cursor: &FeedCursor,
    ) -> Result<(), Error> {
        let mut from = cursor.clone();
        self.reads.back().iter().for_each(|end| from.advance(end));
        let read = self.passed + self.reads.len() as u64 + 1;
        if let Some(mut rows) = feed.of_workspace(context.workspace.id, &from, &context.view)? {
            while let NextChange::Change(change) = rows.next_change()? {
                self.add(&change, rows.causes(), read);
            }
        }
        from.advance(&feed.end(&context.view)?);
        self.reads.push_back(from);
        Ok(())
    }

    fn add(&mut self, change: &FeedChange, causes: &CauseList, read: u64) {
        match change {
            FeedChange::Interactions(added) => {
                for (place, one) in added.iter().enumerate() {
                    self.mark(one.anchor.0, causes.at(place), read);
                }
            }
            FeedChange::Profiles { changes, members } => {
                for (place, change) in changes.iter().enumerate() {
                    change.new.iter().for_each(|id| self.mark(id.0, causes.at(place), read));
                }
                for (place, id) in members.iter().enumerate() {
                    self.mark(id.0, causes.at(changes.len() + place), read);
                }
            }
            // Derived data is the same for all purposes.
            FeedChange::All(AllChanged::Policy) => {}
            FeedChange::All(AllChanged::TooMany) => self.of_all.set(causes.union(), read),
            FeedChange::All(
                AllChanged::Rules(_) | AllChanged::OrderSources | AllChanged::ConsentPurposes,
            ) => {
                self.of_all.set(Causes::MAINTENANCE, read);
            }
        }
    }

    fn mark(&mut self, subject: [u8; 16], causes: Causes, read: u64) {
        match self.subjects.len() < SUBJECTS_MAX {
            true => self.subjects.entry(subject).or_default().set(causes, read),
            false => self.subjects.get_mut(&subject).unwrap_or(&mut self.of_all).set(causes, read),
        }
    }

    /// Those of the changes that can have reached every customer.
    pub(crate) fn of_all(&self) -> Causes {
        self.of_all.after(self.passed)
    }

    /// Those of a customer who has come from these profile ids.
    pub(crate) fn of(
        &self,
        customer: &ProfileView,
        previous: impl Iterator<Item = IdentifierId>,
    ) -> Causes {
        let identifiers = customer.members.iter().flat_map(|member| &member.identifiers);
        let anchors = identifiers.filter(|one| one.is_anchor).map(|one| one.id);
        let shared = customer.strands.iter().map(|part| part.anchor);
        let subjects = anchors.chain(shared).chain(previous).chain([customer.canonical]);
        let marks = subjects.filter_map(|id| self.subjects.get(&id.0));
        marks.fold(self.of_all(), |all, marks| all.with(marks.after(self.passed)))
    }
}
