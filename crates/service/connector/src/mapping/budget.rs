//! The steps, the memory and the stack that one run may use.
//!
//! - An operation pays in proportion to its work, and before it if the result can be much larger
//!   than the operands.
//! - Freed memory is not given back, so the sum is an upper bound.
//! - `try` cannot catch a limit.
//! - The budget also collects the reasons of `ignore`, the only effect of a run beside its values.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use super::Value;
use crate::Error;

/// The bytes that one step reads or copies.
const BYTES_PER_STEP: usize = 16;
/// The longest reason to leave something out.
const REASON_CHARS_MAX: usize = 100;

/// The size of a budget.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// About a millisecond, for a thread that serves other requests too.
    Brief,
    /// The documented limits.
    Full,
}

/// The reason why a term emits no further values.
#[derive(Debug)]
pub(crate) enum Stop {
    /// An error whose text quotes nothing of the input.
    Fault(String),
    /// The value of `error`, which can quote the input.
    Raised(Value),
    /// A quantity, and the limit that it exceeds.
    Limit(&'static str, usize),
    /// The receiver of the values has stopped, and knows why.
    Receiver,
}

impl Stop {
    /// The error of a run that has reached this line of the mapping.
    pub(super) fn near(self, line: Option<usize>) -> Error {
        let place = line.map(|line| format!(", near line {line}")).unwrap_or_default();
        let (reason, raised) = match self {
            Self::Limit(what, limit) => {
                return Error::Limit(format!("{what} exceeds limit {limit}{place}"));
            }
            Self::Fault(reason) => (reason, None),
            Self::Raised(value) => ("the mapping called `error`".to_owned(), Some(value.json())),
            Self::Receiver => ("the mapping was stopped".to_owned(), None),
        };
        Error::Mapping { reason: reason + &place, raised }
    }
}

impl From<Stop> for Error {
    fn from(stop: Stop) -> Self {
        stop.near(None)
    }
}

/// The limits of one run, and its use of them. It stays on one thread.
pub(crate) struct Budget {
    steps: Cell<usize>,
    steps_max: usize,
    bytes: Cell<usize>,
    bytes_max: usize,
    stack_start: usize,
    stack_bytes_max: usize,
    left_out: RefCell<BTreeMap<String, u64>>,
}

impl Budget {
    pub(crate) fn new(effort: Effort) -> Self {
        // A thread has 2 MiB of stack.
        let (steps_max, bytes_max, stack_bytes_max) = match effort {
            Effort::Brief => (50_000, 1 << 20, 256 << 10),
            Effort::Full => (20_000_000, 128 << 20, 1 << 20),
        };
        let ((steps, bytes, left_out), stack_start) = (Default::default(), stack_address());
        Self { steps, steps_max, bytes, bytes_max, stack_start, stack_bytes_max, left_out }
    }

    /// Counts a part of the event that gives no message.
    pub(crate) fn leave_out(&self, reason: &str) -> Result<(), Stop> {
        let reason = String::from_iter(reason.chars().take(REASON_CHARS_MAX));
        self.allocate(size_of::<(String, u64)>() + reason.len())?;
        *self.left_out.borrow_mut().entry(reason.replace(char::is_control, " ")).or_default() += 1;
        Ok(())
    }

    /// The number of these parts by reason.
    pub(crate) fn into_left_out(self) -> BTreeMap<String, u64> {
        self.left_out.into_inner()
    }

    /// Pays for one step that can call others.
    pub(super) fn enter(&self) -> Result<(), Stop> {
        if self.stack_start.abs_diff(stack_address()) > self.stack_bytes_max {
            return Err(Stop::Limit("stack in bytes", self.stack_bytes_max));
        }
        self.step(1)
    }

    pub(super) fn step(&self, count: usize) -> Result<(), Stop> {
        self.steps.set(self.steps.get().saturating_add(count));
        if self.steps.get() > self.steps_max {
            return Err(Stop::Limit("number of steps", self.steps_max));
        }
        Ok(())
    }

    /// Pays for one pass over some bytes.
    pub(crate) fn read(&self, bytes: usize) -> Result<(), Stop> {
        self.step(bytes / BYTES_PER_STEP)
    }

    /// Pays for the comparisons of a sort of `count` items with this total size.
    pub(super) fn sort(&self, count: usize, bytes: usize) -> Result<(), Stop> {
        self.read(bytes.saturating_mul(count.max(2).ilog2() as usize))
    }

    /// Pays for new memory.
    pub(super) fn allocate(&self, bytes: usize) -> Result<(), Stop> {
        self.bytes.set(self.bytes.get().saturating_add(bytes));
        if self.bytes.get() > self.bytes_max {
            return Err(Stop::Limit("memory in bytes", self.bytes_max));
        }
        self.read(bytes)
    }

    /// Adds an item to a growing list.
    pub(super) fn push<T>(&self, list: &mut Vec<T>, item: T) -> Result<(), Stop> {
        self.allocate(size_of::<T>())?;
        list.push(item);
        Ok(())
    }
}

/// The top of the stack. A count of calls would not do: the size of a frame depends on the build.
fn stack_address() -> usize {
    let marker = 0_u8;
    std::ptr::from_ref(std::hint::black_box(&marker)).addr()
}
