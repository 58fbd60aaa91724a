//! The entry point of the `acquaint` program; the library has everything else.

use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;

/// The allocator of the Rust code and of RocksDB: see `docs/internals/write-path.md`.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// The time limit for the remaining threads to close the store. A store that stays open recovers
/// as after a crash.
const CLOSE_TIME_MAX: Duration = Duration::from_secs(5);

fn main() -> ExitCode {
    let arguments = acquaint_cli::Arguments::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    match runtime {
        Ok(runtime) => {
            let exit = runtime.block_on(acquaint_cli::run(arguments));
            if exit == acquaint_cli::Exit::Node {
                // The node was not shut down.
                exit.now();
            }
            // A thread that is blocked on standard input must not delay the exit.
            runtime.shutdown_background();
            if !acquaint_storage::wait_until_closed(CLOSE_TIME_MAX) {
                tracing::warn!("shutdown time exceeded: the store is still open");
                exit.now();
            }
            exit.into()
        }
        Err(error) => {
            eprintln!("acquaint: cannot start threads: {error}");
            acquaint_cli::Exit::Failure.into()
        }
    }
}
