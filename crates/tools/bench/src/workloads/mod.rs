//! The workloads: their names, and the requests of each connection.

mod generator;
mod ingest;
mod omnichannel;
mod traffic;
mod workload;
mod zipf;

pub(crate) use generator::{Common, talkers_of};
pub use generator::{Generator, Keys};
pub use ingest::{Ingest, Kind};
pub use omnichannel::is_shared_identifier;
pub use traffic::Traffic;
pub use workload::Workload;
