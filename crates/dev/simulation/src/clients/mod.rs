//! Clients that load the cluster, and their records.

mod answers;
mod client;
mod customers;
mod records;

pub(crate) use client::start;
pub use records::Operations;
pub(crate) use records::{BoardKey, Records};
