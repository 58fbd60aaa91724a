//! Probabilistic matching of people who share no identifier, after Fellegi and Sunter.
//!
//! ```text
//! traits ─► Record ─┬─► PopulationScan: candidate pairs ─► levels ─► Model ─► pairs ─► plan
//!                   └─► People: the candidates for one record ─┘
//! ```
//!
//! - There is no IO, no clock and no randomness: the same records give the same scores.
//! - A score is a probability. Whether a pair may be merged unseen is a rule ([`Hold`]), which no
//!   estimate can overrule. An operator can accept some of them.

mod blocking;
mod comparison;
mod field;
mod frequencies;
#[cfg(test)]
mod fuzz;
mod hold;
mod model;
mod people;
mod plan;
mod reading;
mod record;
mod survey;
#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests;
mod training;

pub use comparison::Level;
pub use field::Field;
pub use hold::{Hold, Holds};
pub use model::{Model, Part, Score};
pub use people::People;
pub use plan::{GROUP_MAX, Verdict, groups, plan};
pub use reading::{Reading, Role};
pub use record::Record;
pub use survey::{PROBABILITY_MIN, Pair, PopulationScan};
