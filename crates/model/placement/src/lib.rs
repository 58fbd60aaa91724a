//! The planner of layouts: a pure function from nodes and groups to the hosts of each group.
//!
//! [`plan`] has these aims, the most important first:
//!
//! 1. No zone has more voters of a group than the nodes make necessary.
//! 2. No node holds more than its capacity.
//! 3. The bytes are in proportion to the capacities, where the gain is worth a move.
//!
//! A second plan for the result moves nothing.

mod cluster;
mod plan;
mod search;
mod zones;

pub use cluster::{Group, Hosts, Kind, Node, Replicas};
pub use plan::{Error, Warning, held_bytes, plan, warnings};

#[cfg(test)]
mod tests;
