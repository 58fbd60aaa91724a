//! A disk that does not respond: calls neither complete nor fail until it resumes.
//!
//! The calls are kept with their replies, so the session continues to take others.

use parking_lot::Mutex;

type Call = Box<dyn FnOnce() + Send>;

/// The calls that wait while the disk does not respond.
#[derive(Default)]
pub(super) struct Hang(Mutex<State>);

#[derive(Default)]
struct State {
    is_on: bool,
    calls: Vec<Call>,
}

impl std::fmt::Debug for Hang {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let state = self.0.lock();
        f.debug_struct("Hang")
            .field("is_on", &state.is_on)
            .field("calls", &state.calls.len())
            .finish()
    }
}

impl Hang {
    pub(super) fn begin(&self) {
        self.0.lock().is_on = true;
    }

    /// Completes the waiting calls in their order.
    pub(super) fn end(&self) {
        let calls = {
            let mut state = self.0.lock();
            state.is_on = false;
            std::mem::take(&mut state.calls)
        };
        calls.into_iter().for_each(|call| call());
    }

    pub(super) fn is_on(&self) -> bool {
        self.0.lock().is_on
    }

    /// The number of waiting calls.
    pub(super) fn calls(&self) -> usize {
        self.0.lock().calls.len()
    }

    /// Makes a call now, or when the disk resumes.
    pub(super) fn call(&self, call: impl FnOnce() + Send + 'static) {
        {
            let mut state = self.0.lock();
            if state.is_on {
                return state.calls.push(Box::new(call));
            }
        }
        call();
    }
}
