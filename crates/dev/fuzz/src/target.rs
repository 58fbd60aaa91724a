//! A function to test, with its corpus and its limits.

use std::time::Duration;

use crate::mutator::Mutator;
use crate::report::Report;
use crate::run;

/// The default of [`Target::bytes_max`].
const BYTES_MAX: u64 = 64 << 20;

/// The default of [`Target::time_max`], for endless work. Other tests keep the machine busy.
const TIME_MAX: Duration = Duration::from_secs(10);

/// A function to test with changed inputs.
#[derive(Debug)]
pub struct Target {
    pub(crate) name: &'static str,
    pub(crate) mutator: Mutator,
    pub(crate) executions: u64,
    pub(crate) bytes_max: u64,
    pub(crate) time_max: Duration,
}

impl Target {
    /// A target with this corpus. A normal test run executes it `executions` times.
    pub fn new(
        name: &'static str,
        corpus: impl IntoIterator<Item = impl Into<Vec<u8>>>,
        executions: u64,
    ) -> Self {
        let corpus: Vec<Vec<u8>> = corpus.into_iter().map(Into::into).collect();
        assert!(!corpus.is_empty(), "{name} has no corpus");
        let mutator = Mutator { corpus };
        Self { name, mutator, executions, bytes_max: BYTES_MAX, time_max: TIME_MAX }
    }

    /// Sets the memory that an execution may use, by default 64 MiB.
    #[must_use]
    pub fn bytes_max(mut self, bytes_max: u64) -> Self {
        self.bytes_max = bytes_max;
        self
    }

    /// Sets the time that an execution may take, by default ten seconds.
    #[must_use]
    pub fn time_max(mut self, time_max: Duration) -> Self {
        self.time_max = time_max;
        self
    }

    /// Tests the function, which returns whether it accepts an input.
    ///
    /// # Panics
    ///
    /// Panics with the report if an input makes the function crash.
    pub fn test(self, function: impl Fn(&[u8]) -> bool) {
        let report = self.run(function);
        report.write_row().expect("the table can be written");
        assert!(report.crashes.is_empty(), "{report}");
        println!("{report}");
    }

    /// Runs the function as [`test`](Self::test) does, and returns the report. Call it once in a
    /// test: the child process begins the test again, and ends here.
    ///
    /// # Panics
    ///
    /// Panics if the function does not accept the whole corpus.
    pub fn run(self, function: impl Fn(&[u8]) -> bool) -> Report {
        run::run(&self, &function)
    }
}
