//! Clients that load the cluster, and their records.

mod answers;
mod client;
mod customers;
mod records;

pub(crate) use client::{Client, start};
pub use records::Operations;
pub(crate) use records::{BoardKey, Records};
