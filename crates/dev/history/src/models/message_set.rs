//! A set to which messages are only added.

use crate::model::Model;
use crate::number_set::NumberSet;

/// A set of numbered messages, empty at first. Adding a message twice has no further effect.
pub struct MessageSet;

/// The input of a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SetInput {
    /// Adds a message.
    Add(u32),
    /// Reads all messages.
    Read,
}

/// The output of a set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetOutput {
    /// The message was added, or was already there.
    Added,
    /// All messages.
    Seen(NumberSet),
}

impl Model for MessageSet {
    type Input = SetInput;
    type Output = SetOutput;
    type State = NumberSet;

    const READS_SHOW_CHANGES: bool = true;

    fn initial(&self) -> NumberSet {
        NumberSet::new()
    }

    fn step(
        &self,
        state: &NumberSet,
        input: &SetInput,
        output: Option<&SetOutput>,
    ) -> Option<NumberSet> {
        match (input, output) {
            (SetInput::Add(message), None | Some(SetOutput::Added)) => {
                let mut state = state.clone();
                state.insert(*message);
                Some(state)
            }
            (SetInput::Read, None) => Some(state.clone()),
            (SetInput::Read, Some(SetOutput::Seen(seen))) => (seen == state).then(|| state.clone()),
            _ => None,
        }
    }

    fn is_read(&self, input: &SetInput) -> bool {
        matches!(input, SetInput::Read)
    }

    fn shows(&self, output: &SetOutput, change: &SetInput) -> bool {
        match (output, change) {
            (SetOutput::Seen(seen), SetInput::Add(message)) => seen.contains(*message),
            _ => false,
        }
    }
}
