//! Reports tests that cannot run on this machine.
//!
//! - A skipped test passes, so every skip is reported: on standard output, and in the file that
//!   `tests/run.sh` reads at the end.
//! - In CI, a skip that is not listed in `tests/allowed-skips.txt` fails the run.

use std::io::Write;

/// Prints `SKIP <name>: <reason>` and adds it to the summary of the run. The caller then returns.
pub fn skip(name: &str, reason: &str) {
    println!("SKIP {name}: {reason}");
    let Some(path) = std::env::var_os("ACQUAINT_TEST_SKIPS_FILE") else {
        return;
    };
    let mut file = std::fs::OpenOptions::new()
        .create(true)
        .append(true)
        .open(path)
        .expect("the list of skips can be written");
    writeln!(file, "{name}: {reason}").expect("the list of skips can be written");
}
