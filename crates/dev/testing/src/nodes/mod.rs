//! Nodes as child processes, alone and in clusters.

mod cluster;
mod configuration;
#[cfg(target_os = "linux")]
mod powered;
mod server;

pub use cluster::{apply_layout, form_cluster, join_cluster, run_command};
pub use configuration::{ServerOptions, TOKEN, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER};
#[cfg(target_os = "linux")]
pub use powered::PoweredServer;
pub use server::{Host, Server, binary};
