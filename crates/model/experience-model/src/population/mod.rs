//! The measures of a population.
//!
//! ```text
//! customer ─► marks by day ─► terms of one question ─► cells by group ─► figures
//! ```
//!
//! Terms are integers, so a sum does not depend on the order of its customers.

mod contribution;
mod interval;
mod kinds;
mod measure;
mod outline;
mod question;
mod selection;
mod share;
mod sum;
mod witness;

pub use contribution::Contribution;
pub use interval::Interval;
pub use measure::Measure;
pub use outline::{Outline, UsedMeasures};
pub use question::{By, Question};
pub use selection::Selection;
pub use share::Share;
pub use sum::{Figure, Outcome, Sum};
pub use witness::Witness;
