//! The tests of the benchmark programs.

mod allocator;
mod compare;
mod failures;
mod records;
