//! Generated histories of a correct store pass, and fail once an output is changed.

use acquaint_history::{
    Bounds, CheckError, Clock, Counter, CounterInput, CounterOutput, MessageSet, Model, Operation,
    Outcome, Recorder, Register, RegisterInput, RegisterOutput, SetInput, SetOutput, linearizable,
};
use proptest::prelude::*;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

/// A correct store: each operation takes effect at a random moment between its begin and its end.
pub(crate) trait Simulated: Model {
    fn ask(&self, rng: &mut ChaCha8Rng, number: u32) -> Self::Input;
    fn answer(&self, state: &mut Self::State, input: &Self::Input) -> Self::Output;
}

impl Simulated for MessageSet {
    fn ask(&self, rng: &mut ChaCha8Rng, number: u32) -> SetInput {
        match rng.random_range(0..2) {
            0 => SetInput::Read,
            _ => SetInput::Add(number),
        }
    }

    fn answer(&self, state: &mut Self::State, input: &SetInput) -> SetOutput {
        match input {
            SetInput::Read => SetOutput::Seen(state.clone()),
            SetInput::Add(message) => {
                state.insert(*message);
                SetOutput::Added
            }
        }
    }
}

impl Simulated for Register<u32> {
    fn ask(&self, rng: &mut ChaCha8Rng, number: u32) -> RegisterInput<u32> {
        match rng.random_range(0..2) {
            0 => RegisterInput::Read,
            // Values repeat, so that one can be mistaken for another.
            _ => RegisterInput::Write(number % 7),
        }
    }

    fn answer(&self, state: &mut Self::State, input: &RegisterInput<u32>) -> RegisterOutput<u32> {
        match input {
            RegisterInput::Read => RegisterOutput::Value(*state),
            RegisterInput::Write(value) => {
                *state = Some(*value);
                RegisterOutput::Written
            }
        }
    }
}

impl Simulated for Counter {
    fn ask(&self, rng: &mut ChaCha8Rng, _number: u32) -> CounterInput {
        match rng.random_range(0..2) {
            0 => CounterInput::Read,
            _ => CounterInput::Add(1 + rng.random_range(0..3)),
        }
    }

    fn answer(&self, state: &mut Self::State, input: &CounterInput) -> CounterOutput {
        if let CounterInput::Add(more) = input {
            *state += more;
        }
        CounterOutput::Sum(*state)
    }
}

pub(crate) type HistoryOf<M> = Vec<Operation<<M as Model>::Input, <M as Model>::Output>>;

/// Runs clients against a correct store. About `unknown` percent of the outcomes are unknown.
pub(crate) fn generate<M: Simulated>(
    model: &M,
    rng: &mut ChaCha8Rng,
    clients: u64,
    operations: u32,
    unknown: u64,
) -> HistoryOf<M> {
    let recorder = Recorder::new(Clock::default());
    let mut state = model.initial();
    let mut pending: Vec<_> = (0..clients).map(|_| None).collect();
    let mut begun = 0;
    while begun < operations {
        let client = rng.random_range(0..clients);
        let slot = &mut pending[usize::try_from(client).unwrap()];
        match slot.take() {
            None => {
                let input = model.ask(rng, begun);
                let operation = recorder.begin(client, (), input.clone());
                begun += 1;
                *slot = Some((operation, input, None));
            }
            Some((operation, input, None)) => match rng.random_range(0..100) < unknown {
                // Half of the unknown operations took effect.
                true => {
                    if rng.random_range(0..2) == 0 {
                        model.answer(&mut state, &input);
                    }
                    recorder.end(operation, Outcome::Unknown);
                }
                false => {
                    let output = model.answer(&mut state, &input);
                    *slot = Some((operation, input, Some(output)));
                }
            },
            Some((operation, _, Some(output))) => recorder.end(operation, Outcome::Done(output)),
        }
    }
    recorder.histories().remove(&()).unwrap_or_default()
}

fn accepted<M: Simulated>(model: &M, seed: u64, unknown: u64) -> Result<(), CheckError> {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let clients = 1 + rng.random_range(0..10);
    let history = generate(model, &mut rng, clients, 200, unknown);
    linearizable(model, &history, Bounds::default())
}

fn is_refused(history: &HistoryOf<MessageSet>) -> bool {
    let refused = linearizable(&MessageSet, history, Bounds::default());
    matches!(refused, Err(CheckError::NotLinearizable(_)))
}

proptest! {
    #[test]
    fn every_history_of_a_correct_store_passes(seed: u64) {
        accepted(&MessageSet, seed, 10)?;
        accepted(&Register::default(), seed, 3)?;
        accepted(&Counter, seed, 0)?;
    }

    /// A read that lacks a message which was acknowledged before it began is rejected, and so is a
    /// read with a message that was sent after it ended.
    #[test]
    fn a_missing_or_future_message_is_detected(seed: u64) {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let clients = 1 + rng.random_range(0..10);
        let history = generate(&MessageSet, &mut rng, clients, 200, 10);
        let (mut lost, mut foreseen) = (history.clone(), history.clone());
        let (mut is_lost, mut is_foreseen) = (false, false);
        for (at, read) in history.iter().enumerate() {
            let Some(SetOutput::Seen(seen)) = read.output() else { continue };
            for write in &history {
                let SetInput::Add(message) = write.input else { continue };
                let is_acknowledged = matches!(write.outcome, Outcome::Done(_));
                let mut seen = seen.clone();
                if !is_lost && is_acknowledged && write.end < read.begin {
                    seen.remove(message);
                    lost[at].outcome = Outcome::Done(SetOutput::Seen(seen));
                    is_lost = true;
                } else if !is_foreseen && write.begin > read.end {
                    seen.insert(message);
                    foreseen[at].outcome = Outcome::Done(SetOutput::Seen(seen));
                    is_foreseen = true;
                }
            }
        }
        prop_assert!(is_lost && is_foreseen, "the history is too small to be changed");
        prop_assert!(is_refused(&lost));
        prop_assert!(is_refused(&foreseen));
    }
}

#[test]
fn ten_thousand_operations_of_ten_clients_stay_within_the_default_bounds() {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    let set = generate(&MessageSet, &mut rng, 10, 10_000, 5);
    let register = generate(&Register::default(), &mut rng, 10, 10_000, 0);
    linearizable(&MessageSet, &set, Bounds::default()).unwrap();
    linearizable(&Register::default(), &register, Bounds::default()).unwrap();
}
