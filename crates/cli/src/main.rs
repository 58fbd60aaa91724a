//! The entry point of the `acquaint` program; the library has everything else.

use std::io::Write;
use std::process::ExitCode;

use clap::Parser;

/// The allocator of the Rust code and of RocksDB: see decision 0045.
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> ExitCode {
    let arguments = acquaint_cli::Arguments::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    match runtime {
        Ok(runtime) => {
            let exit = runtime.block_on(acquaint_cli::run(arguments));
            // A program that `make tuned` has instrumented writes its counts at an ordinary exit.
            let is_instrumented = std::env::var_os("LLVM_PROFILE_FILE").is_some();
            if exit == acquaint_cli::Exit::Node {
                // The node was not shut down.
                exit.now();
            }
            if !is_instrumented {
                // Best effort, as at an ordinary exit.
                let _ = std::io::stdout().flush();
                // HTTP threads end in the background, and the last one closes the store.
                exit.now();
            }
            // A thread that is blocked on standard input must not delay the exit.
            runtime.shutdown_background();
            exit.into()
        }
        Err(error) => {
            eprintln!("acquaint: cannot start threads: {error}");
            acquaint_cli::Exit::Failure.into()
        }
    }
}
