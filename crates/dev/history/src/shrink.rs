//! Reduces a history that is not linearizable to a readable part.
//!
//! Only irrelevant operations are removed: later ones, those that changed nothing, and, if reads
//! show changes, changes that no read shows. The rest is a part of the history and still not
//! linearizable.

use crate::linearizable::{Bounds, History, search};
use crate::model::Model;
use crate::operation::{Operation, Outcome};
use crate::search::Found;
use crate::violation::Violation;

pub(crate) fn shrink<M: Model>(
    model: &M,
    history: &[Operation<M::Input, M::Output>],
    bounds: Bounds,
) -> Violation {
    let mut shrinking = Shrinking { model, bounds, shrinks: 0, history: history.to_vec() };
    shrinking.end_early();
    shrinking.leave_out();
    shrinking.finish(history.len())
}

struct Shrinking<'a, M: Model> {
    model: &'a M,
    bounds: Bounds,
    shrinks: usize,
    /// The smallest failing history so far.
    history: History<M>,
}

impl<M: Model> Shrinking<'_, M> {
    fn fits(&mut self, history: &[Operation<M::Input, M::Output>]) -> bool {
        self.shrinks += 1;
        let found = search(self.model, history, self.bounds.configurations_max);
        // An undecided history proves less than the previous one.
        !matches!(found, Found::Nothing(_))
    }

    /// Ends the history at the first response after which it fails. Every prefix of a linearizable
    /// history is linearizable.
    fn end_early(&mut self) {
        let mut ends: Vec<u64> = self
            .history
            .iter()
            .filter(|operation| matches!(operation.outcome, Outcome::Done(_)))
            .map(|operation| operation.end)
            .collect();
        ends.sort_unstable();
        let (mut fits, mut fails) = (0, ends.len());
        while fits + 1 < fails {
            let middle = fits + (fails - fits) / 2;
            let shorter = until(&self.history, ends[middle - 1]);
            match self.fits(&shorter) {
                true => fits = middle,
                false => fails = middle,
            }
        }
        if let Some(end) = fails.checked_sub(1).and_then(|at| ends.get(at)) {
            self.history = until(&self.history, *end);
        }
    }

    /// Removes operations, in pieces of decreasing size.
    fn leave_out(&mut self) {
        let mut piece = self.history.len().div_ceil(2);
        while piece > 0 {
            let mut from = 0;
            while from < self.history.len() && self.shrinks < self.bounds.shrinks_max {
                let smaller = self.without(from, piece);
                if smaller.len() < self.history.len() && !self.fits(&smaller) {
                    self.history = smaller;
                } else {
                    from += piece;
                }
            }
            piece /= 2;
        }
    }

    fn without(&self, from: usize, piece: usize) -> History<M> {
        let range = from..from + piece;
        let kept = self.history.iter().enumerate();
        kept.filter(|(at, operation)| !(range.contains(at) && self.is_innocent(operation)))
            .map(|(_, operation)| operation.clone())
            .collect()
    }

    fn is_innocent(&self, operation: &Operation<M::Input, M::Output>) -> bool {
        let model = self.model;
        if matches!(operation.outcome, Outcome::Failed) || model.is_read(&operation.input) {
            return true;
        }
        let mut outputs = self.history.iter().filter_map(Operation::output);
        M::READS_SHOW_CHANGES
            && operation.output().is_none()
            && !outputs.any(|output| model.shows(output, &operation.input))
    }

    fn finish(self, operations: usize) -> Violation {
        let found = search(self.model, &self.history, self.bounds.configurations_max);
        let (order, state) = match found {
            Found::Nothing(deepest) => (deepest.order, format!("{:?}", deepest.state)),
            Found::Order | Found::GaveUp => (Vec::new(), "unknown".to_owned()),
        };
        Violation::new(operations, &self.history, &order, state)
    }
}

/// The history at an earlier time: operations without a response until then have unknown outcomes.
fn until<I: Clone, O: Clone>(history: &[Operation<I, O>], moment: u64) -> Vec<Operation<I, O>> {
    let begun = history.iter().filter(|operation| operation.begin <= moment);
    begun
        .cloned()
        .map(|mut operation| {
            // A failed operation took no effect, even if its client did not know yet.
            let is_failed = matches!(operation.outcome, Outcome::Failed);
            if operation.end > moment && !is_failed {
                operation.outcome = Outcome::Unknown;
                operation.end = u64::MAX;
            }
            operation
        })
        .collect()
}
