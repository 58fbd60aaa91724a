//! Tests of the groups of a node through the public interface, one property per file. A single
//! binary, so that RocksDB is linked once.

#![allow(clippy::unwrap_used)]

mod cluster;
mod crash;
mod cut_links;
mod departure;
mod fail_stop;
mod forged;
mod ledger;
mod limits;
mod log_first;
mod older_disk;
mod over_tcp;
mod purge;
mod restart;
mod shared_fsync;
mod simulation;
mod snapshot;
mod streaming;
mod transfer;
mod wires;
