//! The compact form of a value, in which each of its ids, times and names stands once. Frozen.
//!
//! Rows repeat their key, each other and a few words. A general codec spends three bytes on each
//! repetition, and rows have one every ten bytes. This one spends two, and none between them on
//! text and small numbers.
//!
//! ```text
//! first byte   then                  stands for
//! 0x00..=0x7F                        itself
//! 0x80..=0x97  1 to 24 bytes         these bytes
//! 0x98         length - 1, bytes     up to 256 of them
//! 0x99..=0x9F                        4 to 10 zeros
//! 0xA0..=0xB3  place / 2             4 to 23 bytes of the dictionary
//! 0xB4..=0xFB  low byte of distance  4 to 21 earlier bytes, at a distance of up to 1,024
//! 0xFC..=0xFE  length - 4, the same  up to 259 earlier bytes, at a distance of up to 768
//! 0xFF         length - 4, distance  the same at a distance of two bytes, little endian
//! ```
//!
//! - The *earlier bytes* begin with the key of the record. A distance is stored less one.
//! - A value depends on its key and the dictionary alone. Deleting a record therefore deletes all
//!   that it has said, and changes no other.
//! - Any bytes have a compact form. The writer is free in its choice of repetitions.

mod dictionary;
mod read;
mod runs;
#[cfg(test)]
mod tests;
mod write;

pub(crate) use read::{Expander, expand};
#[cfg(test)]
pub(crate) use tests::sample_of_every_code;
pub(crate) use write::Compactor;

/// The first byte of a loose row or a log entry in the compact form. Any other is the version of a
/// plain value.
pub(crate) const COMPACT: u8 = 0xFF;

/// The first bytes of the codes.
const BYTES: u8 = 0x80;
const MANY_BYTES: u8 = 0x98;
const ZEROS: u8 = 0x99;
const WORD: u8 = 0xA0;
const NEAR: u8 = 0xB4;
const LONG: u8 = 0xFC;
const FAR: u8 = 0xFF;

/// The shortest repetition.
const COPY_MIN: usize = 4;
/// The codes of each length of a near repetition: one for each high byte of its distance.
const NEAR_PAGES: usize = 4;
