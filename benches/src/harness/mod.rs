//! The parts that all benchmarks share: their declaration, selection, size and turns.

pub mod benchmark;
pub(crate) mod conditions;
pub mod contender;
pub mod filter;
pub mod machine;
pub mod options;
pub mod program;
pub(crate) mod scripts;
pub mod steal;
