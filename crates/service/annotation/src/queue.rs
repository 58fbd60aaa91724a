//! The texts that need a request, with marks of progress between them.
//!
//! Requests end in any order. A mark is reached when all texts before it are closed, so a node that
//! continues from it misses none.

use std::collections::{BTreeMap, VecDeque};

use acquaint_profile::Timestamp;
use acquaint_storage::Key;

use crate::scan::Found;

/// The open texts from which no further ones are searched.
const OPEN_ENOUGH: usize = 256;
/// The same limit for the marks behind an open text.
const MARKS_ENOUGH: usize = 16_384;

/// A text that needs a request.
#[derive(Debug)]
pub(crate) struct Ticket {
    number: u64,
    pub(crate) key: Key,
    /// Its failures at times when the endpoint answered another text.
    pub(crate) strikes: u32,
}

/// A queue with marks of the type `M`.
#[derive(Debug)]
pub(crate) struct Queue<M> {
    next_number: u64,
    waiting: VecDeque<Ticket>,
    /// The texts that wait, or whose request runs.
    open: BTreeMap<u64, Found>,
    /// Each mark with the number of the first text after it.
    marks: BTreeMap<u64, M>,
}

impl<M> Queue<M> {
    pub(crate) fn new() -> Self {
        let (open, marks) = (BTreeMap::new(), BTreeMap::new());
        Self { next_number: 0, waiting: VecDeque::new(), open, marks }
    }

    pub(crate) fn has_room(&self) -> bool {
        self.open.len() < OPEN_ENOUGH && self.marks.len() < MARKS_ENOUGH
    }

    pub(crate) fn push(&mut self, found: Found) {
        let number = self.next_number;
        self.next_number += 1;
        self.waiting.push_back(Ticket { number, key: found.key.clone(), strikes: 0 });
        self.open.insert(number, found);
    }

    pub(crate) fn mark(&mut self, mark: M) {
        self.marks.insert(self.next_number, mark);
    }

    pub(crate) fn take(&mut self) -> Option<Ticket> {
        self.waiting.pop_front()
    }

    /// Closes a text, or puts it behind the others so that it holds up none.
    pub(crate) fn settle(&mut self, ticket: Ticket, is_done: bool) {
        if is_done {
            self.open.remove(&ticket.number);
        } else {
            self.waiting.push_back(ticket);
        }
    }

    pub(crate) fn is_open(&self, key: &Key) -> bool {
        self.open.values().any(|found| found.key == *key)
    }

    /// The earliest receipt of an open text.
    pub(crate) fn oldest(&self) -> Option<Timestamp> {
        self.open.values().map(|found| found.received).min()
    }

    /// Removes the marks that are reached, and returns the last of them.
    pub(crate) fn reached(&mut self) -> Option<M> {
        let first_open = self.open.keys().next().copied().unwrap_or(self.next_number);
        let ahead = self.marks.split_off(&(first_open + 1));
        std::mem::replace(&mut self.marks, ahead).into_values().next_back()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_waits_for_all_texts_before_it() {
        let mut queue = Queue::new();
        for name in ["a", "b", "c"] {
            queue.push(Found { key: Key::Setting { name: name.into() }, received: Timestamp(0) });
            queue.mark(name);
        }
        // The first text fails once, and the last one too.
        let reached = [false, true, false, true, true].map(|is_done| {
            let ticket = queue.take().expect("a text waits");
            queue.settle(ticket, is_done);
            queue.reached()
        });
        assert_eq!(reached, [None, None, None, Some("b"), Some("c")]);
    }
}
