//! A counter: the sum of all additions.

use crate::model::Model;

/// A counter with the initial value zero.
pub struct Counter;

/// The input of a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CounterInput {
    /// Adds a number.
    Add(u64),
    /// Reads the sum.
    Read,
}

/// The output of a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CounterOutput {
    /// The number was added.
    Added,
    /// The sum, after the addition if there was one.
    Sum(u64),
}

impl Model for Counter {
    type Input = CounterInput;
    type Output = CounterOutput;
    type State = u64;

    fn initial(&self) -> u64 {
        0
    }

    fn step(
        &self,
        state: &u64,
        input: &CounterInput,
        output: Option<&CounterOutput>,
    ) -> Option<u64> {
        let after = match input {
            CounterInput::Add(more) => state + more,
            CounterInput::Read => *state,
        };
        let fits = match output {
            None => true,
            Some(CounterOutput::Added) => !self.is_read(input),
            Some(CounterOutput::Sum(sum)) => *sum == after,
        };
        fits.then_some(after)
    }

    fn is_read(&self, input: &CounterInput) -> bool {
        matches!(input, CounterInput::Read)
    }
}
