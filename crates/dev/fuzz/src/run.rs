//! The test process: it starts child processes, and collects their results.

use std::process::{Command, Output, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;

use crate::child::{self, CRASH, Journal, Work};
use crate::report::{Crash, Report};
use crate::target::Target;

/// The variable with the seconds for each target. Without it, the target names its executions.
const SECONDS_VARIABLE: &str = "ACQUAINT_TEST_FUZZ_SECONDS";

/// The variable with the first seed, which is otherwise 0.
const SEED_VARIABLE: &str = "ACQUAINT_TEST_FUZZ_SEED";

/// The child processes of a part, one after the other. An abort ends one.
const PROCESSES_MAX: usize = 3;

/// Runs a target, in the test process or in its child.
pub(crate) fn run(target: &Target, function: &dyn Fn(&[u8]) -> bool) -> Report {
    if let Some(work) = Work::of_this_process() {
        child::perform(target, function, &work);
    }
    for input in &target.mutator.corpus {
        let text = HEXLOWER.encode(input);
        assert!(function(input), "{}: an input of the corpus is not accepted: {text}", target.name);
    }
    let current = thread::current();
    let test = current.name().expect("a test runs in a thread with its name");
    let first = number_from(SEED_VARIABLE).unwrap_or(0);
    let seconds = number_from(SECONDS_VARIABLE);
    // A long run uses the whole machine. A short one is a test beside others.
    let processes = match seconds {
        Some(_) => thread::available_parallelism().map_or(1, usize::from) as u64,
        None => 1,
    };
    let run = &Run {
        target,
        test,
        executions: if seconds.is_some() { u64::MAX } else { target.executions },
        end: seconds.map(|seconds| Instant::now() + Duration::from_secs(seconds)),
        step: processes,
    };
    let mut report = Report { name: target.name, ..Report::default() };
    thread::scope(|scope| {
        let parts: Vec<_> =
            (0..processes).map(|number| scope.spawn(move || run.part(first + number))).collect();
        for part in parts {
            report.merge(part.join().expect("a part of the run ends"));
        }
    });
    assert!(report.executions > 0, "the child process did not run the test `{test}`");
    report
}

/// The state that all parts of a run share.
struct Run<'a> {
    target: &'a Target,
    test: &'a str,
    executions: u64,
    end: Option<Instant>,
    /// The distance between the seeds of a part.
    step: u64,
}

impl Run<'_> {
    /// Executes the seeds from `first`, in one child process after the other.
    fn part(&self, first: u64) -> Report {
        let journal = tempfile::NamedTempFile::new().expect("a temporary file can be created");
        let mut report = Report::default();
        let mut seed = first;
        for _ in 0..PROCESSES_MAX {
            let time = self.end.map(|end| end.saturating_duration_since(Instant::now()));
            if report.executions >= self.executions || time.is_some_and(|time| time.is_zero()) {
                break;
            }
            let work = Work {
                first: seed,
                step: self.step,
                executions: self.executions - report.executions,
                time,
                journal: journal.path().to_owned(),
            };
            let output = self.child(&work);
            let done = Journal::read(&work.journal).expect("the child writes its journal");
            let mut crashes = self.crashes(&output);
            let has_ended = output.status.success();
            if !has_ended {
                crashes.push(self.crash(done.seed, death(&output)));
            }
            let Journal { executions, accepted, .. } = done;
            report.merge(Report { name: self.target.name, executions, accepted, crashes });
            if has_ended {
                break;
            }
            seed = done.seed + self.step;
        }
        report
    }

    /// Begins this test again in a child process.
    fn child(&self, work: &Work) -> Output {
        let program = std::env::current_exe().expect("a process knows its program");
        let mut command = Command::new(program);
        command.args([self.test, "--exact", "--nocapture", "--include-ignored"]);
        command.env(child::WORK_VARIABLE, work.to_text()).stdin(Stdio::null());
        command.output().expect("the test program can be started again")
    }

    /// The crashes that the child survived.
    fn crashes(&self, output: &Output) -> Vec<Crash> {
        let text = String::from_utf8_lossy(&output.stderr);
        let lines = text.lines().filter_map(|line| line.strip_prefix(CRASH)?.split_once(' '));
        let crash = |(seed, reason): (&str, &str)| {
            self.crash(seed.parse().expect("the child writes the seed"), reason.to_owned())
        };
        lines.map(crash).collect()
    }

    fn crash(&self, seed: u64, reason: String) -> Crash {
        Crash { seed, reason, input: self.target.mutator.input(seed) }
    }
}

/// The reason of an abort: the last words of the process, or else its status.
fn death(output: &Output) -> String {
    let text = String::from_utf8_lossy(&output.stderr);
    let last = text.lines().rfind(|line| !line.is_empty() && !line.starts_with(CRASH));
    last.map_or_else(|| output.status.to_string(), str::to_owned)
}

fn number_from(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} is a number")))
}
