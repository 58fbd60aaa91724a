//! Benchmarks, each beside its floor and its peers.
//!
//! - A number alone says little: every program also measures the floor, which is the best possible
//!   result of this machine for the same work, and prints the ratio.
//! - Reports begin with rows, bytes and cache sizes, because all results depend on them.
//! - Results are medians of several rounds, with their spread.
//! - Node, floor and peers have the same driver and client, from `acquaint-bench`.
//! - Client, floors and engines have the allocator of the node.

mod floor;
pub mod identity;
pub mod nodes;
pub mod peers;

pub use floor::{FloorServer, floor_server_if_asked, sync_rate};
// Linking jemalloc replaces `malloc` in every program with this library. A `#[global_allocator]`
// here would conflict with the one that counts allocations in `make bench-memory`.
use tikv_jemallocator as _;

/// A number from an environment variable, or the default.
pub fn setting(name: &str, default: usize) -> usize {
    match std::env::var(name) {
        Err(_) => default,
        Ok(text) => text.parse().unwrap_or_else(|_| panic!("{name} is a number")),
    }
}

/// The size of all files in a directory.
pub fn bytes_below(dir: &std::path::Path) -> u64 {
    let Ok(entries) = std::fs::read_dir(dir) else {
        return 0;
    };
    let size = |entry: std::io::Result<std::fs::DirEntry>| {
        let path = entry.ok()?.path();
        if path.is_dir() {
            return Some(bytes_below(&path));
        }
        Some(path.metadata().ok()?.len())
    };
    entries.filter_map(size).sum()
}
