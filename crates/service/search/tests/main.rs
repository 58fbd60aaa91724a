//! The tests of the index and its results.

mod amendments;
mod index;
mod judged;
