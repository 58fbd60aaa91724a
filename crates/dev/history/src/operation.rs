//! An operation of a client.

/// The input and the outcome of an operation, with its times.
///
/// Times come from one [`Clock`](crate::Clock): an operation ended before another began if its end
/// is smaller than the other's begin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation<I, O> {
    /// The client.
    pub client: u64,
    /// The input.
    pub input: I,
    /// The outcome.
    pub outcome: Outcome<O>,
    /// The time of the request.
    pub begin: u64,
    /// The time of the response, or when the client gave up.
    pub end: u64,
}

/// The outcome of an operation, as far as its client knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome<O> {
    /// It took effect, with this output.
    Done(O),
    /// It did not take effect and never will.
    Failed,
    /// It may have taken effect, or may still do so.
    Unknown,
}

impl<I, O> Operation<I, O> {
    /// The output, if there was a response.
    pub fn output(&self) -> Option<&O> {
        match &self.outcome {
            Outcome::Done(output) => Some(output),
            Outcome::Failed | Outcome::Unknown => None,
        }
    }

    /// The latest time at which the operation took effect.
    pub(crate) fn deadline(&self) -> u64 {
        match self.outcome {
            Outcome::Done(_) => self.end,
            Outcome::Failed | Outcome::Unknown => u64::MAX,
        }
    }
}
