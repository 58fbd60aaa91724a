//! A sample of a fictional shop: the messages of its customers, for the demo, tests and benchmarks.
//!
//! All data is fictional: names are random, email addresses end in `example.com` or
//! `.example`, and phone numbers are in the 555 exchange. The stream has the properties of real
//! ones: eight channels, shared household tablets and mailboxes, store kiosks and staff
//! tablets, typing errors, several spellings of a phone number, recycled numbers, changed
//! addresses, duplicates and late arrivals.
//!
//! - The same [`Options`] give the same bytes on every machine: no clock, no hash map, no float
//!   sum.
//! - The sample has exactly `interactions` distinct messages, and duplicates in addition.
//! - Lines are in order of arrival, which differs from the order of time.
//! - The first customer is the showcase: it uses every channel and shares no identifier.
//! - [`generate`] is for tests and benchmarks, so a test holds its bytes. It also has landlines,
//!   family cards and calls for others. [`generate_until`] is for people to look at.

mod calendar;
mod catalog;
mod customer;
mod journey;
mod line;
mod names;
mod options;
mod rng;
mod sample;
mod sharing;
mod showcase;
mod spelling;
#[cfg(test)]
mod tests;
mod words;

pub use options::{CUSTOMERS_MAX, INTERACTIONS_MAX, Options};
pub use sample::{Sample, generate, generate_until};
pub use showcase::Showcase;
