//! The one format of results, and its forms for people.
//!
//! A [`run::Run`] has its conditions and its [`row::Row`]s. It is the content of
//! `benches/results/full.json`, and a line of `benches/history.ndjson`.

pub mod change;
pub mod markdown;
pub mod pictures;
mod prose;
pub mod readme;
pub mod row;
pub mod run;
mod sections;
pub mod text;
