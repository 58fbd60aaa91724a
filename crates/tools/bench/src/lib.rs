//! An open-loop load generator for nodes, clusters, floors and peers.
//!
//! ```text
//! Source ─► Work ─► Session ─► latency from the intended start, service time, errors
//!   one of each for a connection; `drive` runs all of them and adds the results up
//! ```
//!
//! - At a given rate every operation has an intended start on a schedule. Latency counts from
//!   there, so a stall is charged to every operation that it delays (correction for coordinated
//!   omission). At full speed each connection sends its next operation after the answer.
//! - A refusal is never a measurement: it is counted as an error, by its code.
//! - Workloads are deterministic: a seed, a run number and a connection give the same requests.
//! - The crate depends on no other crate of Acquaint and speaks HTTP only. [`Session`] is the
//!   door for peers that speak something else.

mod client;
mod driver;
mod error;
mod population;
mod results;
mod run;
mod settings;
mod workloads;

pub use client::{
    Answer, Context, Device, Endpoint, Expect, ExternalId, HttpOperation, HttpSession, Message,
    Properties, Target, Traits, Wire, get_request, post_request,
};
pub use driver::{Pace, Plan, Session, Work, drive};
pub use error::BenchError;
pub use population::{
    ANCHORS, Additions, Customer, Loaded, Population, Regular, Talker, load, send_messages,
};
pub use results::{Latencies, LatencySummary, Machine, Measured, Report};
pub use run::{run, run_mirrored, run_with};
pub use settings::Settings;
pub use workloads::{Generator, Ingest, Keys, Kind, Traffic, Workload, is_shared_identifier};
