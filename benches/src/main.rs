//! The entry point of the `bench` program; the library has everything else.

use std::process::ExitCode;

fn main() -> ExitCode {
    acquaint_benches::main()
}
