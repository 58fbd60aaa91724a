//! The addresses of a person in the texts of other messages.
//!
//! An erasure and a subject access search the stored messages for them ([`TextScan`]). An erasure
//! removes them, and so does ingest in a later message ([`remove_from_texts`]).

mod filter;
mod search;
mod texts;

pub use filter::{remove_from_texts, unique_name};
pub use search::{TextMention, TextScan};
pub use texts::{InTexts, in_texts};
