//! Records the operations of clients and checks them for linearizability and session guarantees.
//!
//! ```text
//! clients ─► Recorder ─► one history per key ─► linearizable(model, history)
//!                   └──► steps of each session ─► sessions(steps)
//! ```
//!
//! - An operation with a response took effect once, between its begin and its end. One with an
//!   unknown outcome took effect at any time after its begin, or never. One that failed never takes
//!   effect: record a failure only when that is certain.
//! - A violation is reported as the shortest part of the history that shows it, drawn over time.
//! - The checker is exact. If it cannot decide within its bound, it reports that, and the check
//!   does not pass.
//!
//! For tests only. Without dependencies, so that any test can link it.

mod linearizable;
mod model;
mod models;
mod number_set;
mod operation;
mod recorder;
mod search;
mod sessions;
mod shrink;
mod violation;

pub use crate::linearizable::{Bounds, linearizable};
pub use crate::model::Model;
pub use crate::models::{
    Counter, CounterInput, CounterOutput, MessageSet, Register, RegisterInput, RegisterOutput,
    SetInput, SetOutput,
};
pub use crate::number_set::NumberSet;
pub use crate::operation::{Operation, Outcome};
pub use crate::recorder::{Clock, Pending, Recorder};
pub use crate::sessions::{Guarantee, Position, SessionViolation, Step, Stepped, sessions};
pub use crate::violation::{CheckError, Violation};
