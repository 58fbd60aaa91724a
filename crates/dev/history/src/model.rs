//! The sequential specification of a store.

use std::fmt::Debug;
use std::hash::Hash;

/// A sequential specification. A history is linearizable if some order of its operations follows
/// it.
pub trait Model {
    /// The input of an operation.
    type Input: Clone + Debug;
    /// The output of an operation.
    type Output: Clone + Debug;
    /// The state of the store.
    type State: Clone + Debug + Eq + Hash;

    /// Whether a read shows exactly the changes before it, in any order. The search then knows
    /// which changes come before which read. A change with an unknown outcome that no read shows
    /// can be left out; one that is shown took effect before that read.
    const READS_SHOW_CHANGES: bool = false;

    /// The initial state.
    fn initial(&self) -> Self::State;

    /// The state after an operation, or `None` if the output is impossible. Without an output, the
    /// response is unknown, and any output is possible.
    fn step(
        &self,
        state: &Self::State,
        input: &Self::Input,
        output: Option<&Self::Output>,
    ) -> Option<Self::State>;

    /// Whether the operation is a read.
    fn is_read(&self, input: &Self::Input) -> bool;

    /// Whether an output shows that a change took effect. Called only if reads show changes.
    fn shows(&self, _output: &Self::Output, _change: &Self::Input) -> bool {
        false
    }
}
