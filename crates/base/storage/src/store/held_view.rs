//! A view that a node holds for the reads of another one.

use std::ops::ControlFlow;

use bytes::Bytes;

use super::remote::{RangeRead, RowAnswer, RowQuestion};
use super::{ReadBudget, Store, View};
use crate::Error;

/// The size at which an answer takes no further row.
const ANSWER_BYTES_MAX: usize = 1 << 20;
/// The size of an answer that may be made without a thread of its own.
const BRIEF_BYTES_MAX: u64 = 64 << 10;

self_cell::self_cell!(
    struct Owned {
        owner: Store,
        #[not_covariant]
        dependent: View,
    }
);

/// A view of this node's own rows, with its store.
pub struct HeldView(Owned);

impl HeldView {
    /// Takes a view.
    pub fn new(store: Store) -> Self {
        Self(Owned::new(store, |store| store.own_view()))
    }

    /// Answers a question. It can wait for the disk.
    pub fn answer(&mut self, question: &RowQuestion) -> Result<RowAnswer, Error> {
        self.within(question, u64::MAX, false)
    }

    /// The same answer, if it is small and in memory.
    pub fn answer_at_once(&mut self, question: &RowQuestion) -> Option<RowAnswer> {
        self.within(question, BRIEF_BYTES_MAX, true).ok()
    }

    fn within(
        &mut self,
        question: &RowQuestion,
        bytes_max: u64,
        memory_only: bool,
    ) -> Result<RowAnswer, Error> {
        self.0.with_dependent_mut(|_, view| {
            view.limit(ReadBudget { bytes_max, memory_only, cancelled: None });
            match question {
                RowQuestion::Keys(keys) => values(view, keys),
                RowQuestion::Range(read) => rows(view, read),
                RowQuestion::Applied(group) => view.applied(*group).map(RowAnswer::Applied),
            }
        })
    }
}

fn values(view: &View<'_>, keys: &[Vec<u8>]) -> Result<RowAnswer, Error> {
    let mut values = Vec::new();
    for key in keys.iter().take_while(|_| view.spent() < ANSWER_BYTES_MAX as u64) {
        view.spend(key.len())?;
        values.push(view.get_own(key, |value| Ok(Bytes::copy_from_slice(value)))?);
    }
    Ok(RowAnswer::Values(values))
}

fn rows(view: &View<'_>, read: &RangeRead) -> Result<RowAnswer, Error> {
    let (mut rows, mut bytes, mut is_full) = (Vec::new(), 0, false);
    view.read_range(&read.range, read.order, read.wanted, &mut |key, value| {
        let value = if read.wanted.has_values { value } else { &[] };
        rows.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
        bytes += key.len() + value.len();
        is_full = rows.len() >= read.wanted.rows_max || bytes >= ANSWER_BYTES_MAX;
        if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    Ok(RowAnswer::Rows(rows, is_full))
}
