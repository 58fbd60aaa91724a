//! The result of a run.

use std::fmt;
use std::fs::OpenOptions;
use std::io::{self, Write};

use data_encoding::HEXLOWER;

/// The variable with the path of a file to which each target adds its row of the table.
const TABLE_VARIABLE: &str = "ACQUAINT_TEST_FUZZ_TABLE";

/// The executions of a target, and the crashes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The name of the target.
    pub name: &'static str,
    /// The number of executions.
    pub executions: u64,
    /// The executions whose input was accepted.
    pub accepted: u64,
    /// The crashes, one for each place in the code.
    pub crashes: Vec<Crash>,
}

/// An input that makes the function crash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Crash {
    /// The seed of the input.
    pub seed: u64,
    /// The kind of the crash, its place, and the message.
    pub reason: String,
    /// The input.
    pub input: Vec<u8>,
}

impl Crash {
    /// The reason up to the message, which can differ with each input.
    pub(crate) fn place(&self) -> &str {
        place(&self.reason)
    }
}

/// The part of a reason before the message.
pub(crate) fn place(reason: &str) -> &str {
    reason.split_once(": ").map_or(reason, |(place, _)| place)
}

impl Report {
    /// Adds the result of a part of the run.
    pub(crate) fn merge(&mut self, other: Self) {
        self.executions += other.executions;
        self.accepted += other.accepted;
        for crash in other.crashes {
            if self.crashes.iter().all(|known| known.place() != crash.place()) {
                self.crashes.push(crash);
            }
        }
    }

    /// Adds the row of this target to the table of `make fuzz`, if there is one.
    pub(crate) fn write_row(&self) -> io::Result<()> {
        let Some(path) = std::env::var_os(TABLE_VARIABLE) else {
            return Ok(());
        };
        let mut table = OpenOptions::new().create(true).append(true).open(path)?;
        let Self { name, executions, accepted, crashes } = self;
        writeln!(table, "{name}\t{executions}\t{accepted}\t{}", crashes.len())
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, executions, accepted, crashes } = self;
        write!(
            f,
            "{name}: {executions} executions, {accepted} accepted, {} crashes",
            crashes.len()
        )?;
        for Crash { seed, reason, input } in crashes {
            write!(f, "\n  seed {seed}: {reason}\n  input {}", HEXLOWER.encode(input))?;
        }
        Ok(())
    }
}
