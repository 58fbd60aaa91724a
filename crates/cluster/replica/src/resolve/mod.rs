//! The way from evidence to the identity graph, and the waits for it.

pub(crate) mod evidence_delivery;
pub mod identity_steps;
mod upcoming_rows;
pub(crate) mod visibility;
