//! Ranks the texts of one customer by a question.
//!
//! ```text
//! texts ─► words ─► corpus ─┐
//!                           ├─► languages ─► terms ─► BM25 with neighbours ─► hits, excerpts
//! question ─► words ────────┘
//! ```
//!
//! - Nothing is stored. A corpus is built for one read, from what its caller may see.
//! - Each different word is compared with the question once, however often it occurs.
//! - There is no model, clock or IO: equal texts give equal hits.

mod corpus;
mod excerpt;
#[cfg(test)]
mod fuzz;
mod language;
mod question;
mod ranking;
#[cfg(test)]
mod tests;
mod words;

pub use corpus::Corpus;
pub use language::asks_for_earlier;
pub use ranking::{Hit, Ranking};
