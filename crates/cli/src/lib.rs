//! The `acquaint` program: it starts nodes, and is a client of the HTTP API for everything else.
//!
//! - `serve` and `demo` start a node, `inspect` opens a store read-only, `generate` and `config
//!   check` need no node. All other commands send HTTP requests, as any client could.
//! - Results go to standard output, progress and warnings to standard error, so output can be
//!   piped.
//! - Text output is for people and may change; `--json` is for programs and keeps its form.
//! - The exit code is one of [`Exit`], documented in `acquaint --help` and `docs/reference/cli.md`.

mod arguments;
mod commands;
mod config_source;
mod connect;
mod exit;
mod input;
mod supervisor;
mod terminal;

pub use arguments::Arguments;
pub use exit::Exit;

/// Runs one command to its end.
pub async fn run(arguments: Arguments) -> Exit {
    acquaint_node::OpenFiles::raise();
    match arguments.command.run().await {
        Ok(exit) => exit,
        Err(error) => {
            let exit = Exit::of(&error);
            if exit != Exit::Success {
                eprintln!("acquaint: {}", terminal::error_chain(&error));
                if let Some(advice) = connect::advice(&error) {
                    eprintln!("acquaint: {advice}");
                }
            }
            exit
        }
    }
}
