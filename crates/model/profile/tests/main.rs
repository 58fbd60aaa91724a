//! The tests of facts, their laws and their frozen forms.

mod facts;
mod frozen;
mod laws;
