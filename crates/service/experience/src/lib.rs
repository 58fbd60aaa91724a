//! The experience of customers: segments, their transitions, measures, queues and accounts.
//!
//! ```text
//! feed, timers, scan ─► complete the record, evaluate ─► local row ─► members, measures
//!                                                           │ on the leader of the identity group
//!                        standings in the registry ◄─ difference ─► transitions ─► webhooks
//! ```
//!
//! `docs/internals/segments.md` has the reasons.

mod accounts;
mod catalog;
mod computed;
mod consent_purposes;
mod definitions;
mod evaluator;
mod forecast;
mod gauges;
mod journey;
mod masks;
mod measures;
mod members;
mod metrics;
mod overview;
mod population;
mod profile_id;
mod queues;
mod scrub;
mod segments;
mod transitions;

pub use evaluator::SegmentEvaluator;
pub use gauges::MeasureGauges;
pub use segments::Segments;
pub use transitions::triggers::{Attempt, NextMessage};
