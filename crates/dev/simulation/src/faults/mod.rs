//! Random faults and membership changes.

mod nemesis;
mod partition;

pub(crate) use nemesis::{Nemesis, OUTAGE};
pub(crate) use partition::Shape;
