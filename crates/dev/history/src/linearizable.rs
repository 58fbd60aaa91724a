//! The check for linearizability: is there an order in which the operations took effect?

use crate::model::Model;
use crate::operation::{Operation, Outcome};
use crate::search::{Found, Item, Search};
use crate::shrink::shrink;
use crate::violation::CheckError;

/// A history of the operations of a model.
pub(crate) type History<M> = Vec<Operation<<M as Model>::Input, <M as Model>::Output>>;

/// The limits of a check.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    /// The limit of configurations in the search. A linearizable history needs about as many as it
    /// has operations.
    pub configurations_max: usize,
    /// The limit of smaller histories that are tried to explain a violation.
    pub shrinks_max: usize,
}

impl Default for Bounds {
    fn default() -> Self {
        Bounds { configurations_max: 1_000_000, shrinks_max: 400 }
    }
}

/// Checks whether a history of one key is linearizable: every operation takes effect at one moment
/// between its begin and its end.
///
/// # Errors
/// A violation, or that the search reached a bound.
pub fn linearizable<M: Model>(
    model: &M,
    history: &[Operation<M::Input, M::Output>],
    bounds: Bounds,
) -> Result<(), CheckError> {
    let configurations_max = bounds.configurations_max;
    match search(model, history, configurations_max) {
        Found::Order => Ok(()),
        Found::GaveUp => Err(CheckError::Undecided { configurations_max }),
        Found::Nothing(_) => {
            Err(CheckError::NotLinearizable(Box::new(shrink(model, history, bounds))))
        }
    }
}

pub(crate) fn search<M: Model>(
    model: &M,
    history: &[Operation<M::Input, M::Output>],
    configurations_max: usize,
) -> Found<M> {
    let items = history
        .iter()
        .enumerate()
        .filter_map(|(at, operation)| item(model, history, at, operation))
        .collect();
    Search::new(model, items, configurations_max).run()
}

/// The operations that the search has to order.
fn item<M: Model>(
    model: &M,
    history: &[Operation<M::Input, M::Output>],
    at: usize,
    operation: &Operation<M::Input, M::Output>,
) -> Option<Item<M>> {
    let deadline = match operation.outcome {
        Outcome::Failed => return None,
        Outcome::Done(_) => Some(operation.end),
        // A read without a response has no result to check.
        Outcome::Unknown if model.is_read(&operation.input) => return None,
        Outcome::Unknown if M::READS_SHOW_CHANGES => {
            Some(first_shown(model, history, &operation.input)?)
        }
        Outcome::Unknown => None,
    };
    Some(Item {
        at,
        input: operation.input.clone(),
        output: operation.output().cloned(),
        begin: operation.begin,
        deadline,
    })
}

/// The end of the first response that shows a change.
fn first_shown<M: Model>(
    model: &M,
    history: &[Operation<M::Input, M::Output>],
    change: &M::Input,
) -> Option<u64> {
    let showing = history
        .iter()
        .filter(|operation| operation.output().is_some_and(|output| model.shows(output, change)));
    showing.map(|operation| operation.end).min()
}
