//! Customer experience: measures, journeys, computed traits, and the conditions of segments.
//!
//! ```text
//! interactions or their entries ─► history ─┐                       ┌─► measures, stage
//!                                           ├─► customer ─► moment ─┼─► members, explanations
//!                                  profile ─┘                       └─► contribution ─► sums
//! ```
//!
//! - Every result is a function of the definitions, the set of a customer's interactions, and a
//!   time. Merges, un-merges and revocations are therefore exact.
//! - A [`Moment`] records the first instant at which time alone can change one of its results.
//! - This crate is pure: no clock, no IO. Only the forecast and confidence intervals use floats.

pub mod account;
mod condition;
mod customer;
mod definitions;
mod evaluation;
mod forecast;
mod invalid;
mod journey;
mod measures;
mod moment;
mod number;
mod population;
mod record;
mod replay;
mod settings;
mod span;
mod stock;
mod work;
mod zone;

pub use acquaint_profile::Zone;
pub use acquaint_story::Thread;
pub use condition::{ComputedTrait, Condition, customer_measures};
pub use customer::{Comment, Customer, History, NOTABLE_MAX, ROUTINE_MAX, Statements};
pub use definitions::{Definitions, SEGMENTS_MAX};
pub use evaluation::{Computed, Coverage, Explanation, FieldCoverage, Finding, Term, TermKind};
pub use forecast::{Buyers, Fit, Holdout, Parameters};
pub use invalid::Invalid;
pub use journey::Stage;
pub use measures::{About, BadExperience, Emotion, Measures, Points, Reason, Score, Task, Worth};
pub use moment::Moment;
pub use number::Number;
pub use population::{
    By, Contribution, Figure, Interval, Measure, Outcome, Outline, Question, Selection, Share, Sum,
    UsedMeasures, Witness,
};
pub use record::{Arrival, Basis, Entry, PageError};
pub use settings::Settings;
pub use stock::{Stock, stock};
pub use work::WORK_MAX;
