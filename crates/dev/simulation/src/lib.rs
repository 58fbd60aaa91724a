//! Runs a cluster in one thread and in virtual time, under random faults, and checks invariants.
//!
//! ```text
//!            seed ─► settings, delays, faults, clients
//!                          │
//!  clients ─► nodes (production consensus and stores) ◄─ network ◄─ nemesis
//!     │            │ every applied command, every inspection
//!     ▼            ▼
//!  histories     audit ─► invariants
//! ```
//!
//! - Equal seeds give equal runs, so a failure is repeated by its seed.
//! - Only time, random numbers and the network are simulated. Everything else is the production
//!   code: openraft, logs, snapshots, membership, read barriers, forwarding, RocksDB.
//! - At the end of a run all faults are removed, and the cluster must recover within a time limit.
//!   It must also serve under one more partition: see `progress`.

mod audit;
mod clients;
mod cluster;
mod driver;
mod fault_counts;
mod faults;
mod invariants;
mod machines;
mod network;
mod placement;
mod profiles;
mod progress;
mod run;
mod runtime;
mod scenario;
mod settings;
mod trace;

pub use crate::clients::Operations;
pub use crate::network::Counts;
pub use crate::run::{Outcome, run, run_with_layouts};
