//! The harness of the tests that use Acquaint as a client does: from outside.
//!
//! Tests start the built `acquaint` binary with a data directory of its own, send it HTTP requests,
//! kill it, and check its responses and exports. The harness does not link the store, so a test
//! cannot pass by knowing more than a client knows.
//!
//! - [`Server`] is one node as a child process; dropping it kills the process.
//! - [`form_cluster`] joins servers into a cluster.
//! - [`certificate`] issues certificates that the clients of the harness trust.
//! - [`RecordingProxy`] stands between a real SDK and the node, records requests and injects
//!   faults.
//! - [`Writer`] is a client that retries while nodes fail; its [`SentMessages`] find lost and
//!   repeated messages in an export.
//! - [`Observer`]s write and read at every consistency level; their [`Observations`] check the
//!   guarantees.
//! - [`FailoverClients`] switch to the next node when theirs refuses connections.
//! - [`PoweredServer`] runs on a disk whose power a test can cut; [`faults`] injects faults into
//!   clusters.
//! - [`stream`] provides messages to import; [`skip`] reports why a test cannot run.
//! - [`sized`] gives a slow test a short size for `make test`, and a full one for the long runs.
//!
//! A test that draws random numbers prints its seed first and reads it from the environment, so
//! that a failure can be repeated.

mod address;
mod agent;
mod certificates;
mod clients;
mod environment;
#[cfg(target_os = "linux")]
pub mod faults;
mod nodes;
mod processor_time;
mod recording_proxy;
mod repository;
mod same_bytes;
mod script;
mod sdk;
mod sequences;
mod skip;
pub mod stream;
mod table;

pub use address::free_address;
pub use agent::AgentClient;
pub use certificates::{CLUSTER, certificate, client_builder, write_certificate};
pub use clients::{
    FailoverClients, FailoverReport, ImportOptions, Key, Observations, Observer, SentMessages,
    Writer, import,
};
pub use environment::{number_from, seed_from, sized};
#[cfg(target_os = "linux")]
pub use faults::{Isolation, Network, isolated};
#[cfg(target_os = "linux")]
pub use nodes::PoweredServer;
pub use nodes::{
    Host, Server, ServerOptions, TOKEN, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER, apply_layout, binary,
    form_cluster, join_cluster, run_command,
};
pub use processor_time::{
    processor_time, total_processor_time, until_descendants_idle, until_idle,
};
pub use recording_proxy::{ProxyFault, RecordedRequest, RecordingProxy};
pub use repository::repository;
pub use same_bytes::assert_same_bytes;
pub use script::write_script;
pub use sdk::{Sdk, SdkRun, cache as sdk_cache};
pub use sequences::{export_without_sequences, without_sequences};
pub use skip::skip;
pub use table::table;
