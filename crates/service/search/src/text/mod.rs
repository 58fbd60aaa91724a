//! Text in the form in which it is compared.
//!
//! ```text
//! "Anna-Lena Иванова" ─► words ─► anna (annalena) · lena · иванова (ivanova)
//!                                     └ sound: anlna ┘
//! ```
//!
//! - A word has a main form and may have others. Two words match if one has a form of the other.
//! - Letter case and accents do not matter. The rules are those with which identity compares names.
//! - A word in another script also has a form in Latin letters.
//! - Scripts without spaces have one word for each character.

mod addresses;
#[cfg(test)]
mod fuzz;
mod latin;
mod sound;
mod spellings;
mod words;

pub(crate) use addresses::{address_forms, first_address};
pub(crate) use latin::latin;
pub(crate) use sound::sound;
pub(crate) use spellings::{JOINED_WORDS_MAX, reference_words, without_gaps, written_out_words};
pub(crate) use words::{Word, compact, is_unspaced, uuid_ends, words};
