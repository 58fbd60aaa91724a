//! The child process, which a crash may end.
//!
//! - It writes each seed to its journal before it executes it. After an abort, the test process
//!   finds the seed there.
//! - A thread watches the executions, and aborts the process if one does not end.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Seek, Write};
use std::panic::{self, AssertUnwindSafe};
use std::path::{Path, PathBuf};
use std::process;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use crate::report::place;
use crate::target::Target;

/// The variable with the work of a child process.
pub(crate) const WORK_VARIABLE: &str = "ACQUAINT_TEST_FUZZ_WORK";

/// The start of the line with which a child reports a crash that it survives.
pub(crate) const CRASH: &str = "crash ";

/// The time after which an execution ends the process, as a multiple of its limit.
const PATIENCE: u32 = 20;

/// The last panic. Only the thread of the test panics.
static LAST_PANIC: Mutex<String> = Mutex::new(String::new());

/// The seeds that a child process executes.
pub(crate) struct Work {
    pub(crate) first: u64,
    pub(crate) step: u64,
    pub(crate) executions: u64,
    pub(crate) time: Option<Duration>,
    pub(crate) journal: PathBuf,
}

impl Work {
    /// The text for [`WORK_VARIABLE`].
    pub(crate) fn to_text(&self) -> String {
        let time = self.time.map_or(u64::MAX, |time| time.as_millis() as u64);
        let Self { first, step, executions, journal, .. } = self;
        format!("{first} {step} {executions} {time} {}", journal.display())
    }

    /// The work of this process, if it is a child.
    pub(crate) fn of_this_process() -> Option<Self> {
        let text = std::env::var(WORK_VARIABLE).ok()?;
        let mut parts = text.splitn(5, ' ');
        let mut number = || parts.next().and_then(|part| part.parse::<u64>().ok());
        let (first, step, executions, time) = (number()?, number()?, number()?, number()?);
        let time = (time < u64::MAX).then(|| Duration::from_millis(time));
        Some(Self { first, step, executions, time, journal: PathBuf::from(parts.next()?) })
    }
}

/// The progress of a child process.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Journal {
    /// The seed of the last execution that began.
    pub(crate) seed: u64,
    /// The executions that began.
    pub(crate) executions: u64,
    /// The inputs that were accepted.
    pub(crate) accepted: u64,
}

impl Journal {
    fn write(self, file: &mut File) -> io::Result<()> {
        let numbers = [self.seed, self.executions, self.accepted].map(u64::to_le_bytes);
        file.rewind()?;
        file.write_all(&numbers.concat())
    }

    /// Reads the journal of a child. An empty one is that of a child that executed nothing.
    pub(crate) fn read(path: &Path) -> io::Result<Self> {
        let bytes = std::fs::read(path)?;
        let (numbers, _) = bytes.as_chunks();
        let mut numbers = numbers.iter().map(|number| u64::from_le_bytes(*number));
        let mut next = || numbers.next().unwrap_or_default();
        Ok(Self { seed: next(), executions: next(), accepted: next() })
    }
}

/// Does the work, and ends the process.
pub(crate) fn perform(target: &Target, function: &dyn Fn(&[u8]) -> bool, work: &Work) -> ! {
    panic::set_hook(Box::new(|panic| {
        let text = panic.to_string().replace('\n', " ");
        *LAST_PANIC.lock().expect("no panic while it is locked") = text;
    }));
    let begun = watch(target.time_max * PATIENCE);
    let mut file = File::create(&work.journal).expect("the journal can be written");
    let mut journal = Journal::default();
    let mut known = BTreeSet::new();
    let start = Instant::now();
    let seeds = (0..work.executions).map(|number| work.first + number * work.step);
    for seed in seeds {
        if work.time.is_some_and(|time| start.elapsed() > time) {
            break;
        }
        journal = Journal { seed, executions: journal.executions + 1, ..journal };
        journal.write(&mut file).expect("the journal can be written");
        let input = target.mutator.input(seed);
        begun.fetch_add(1, Ordering::Relaxed);
        match execute(target, function, &input) {
            Ok(accepted) => journal.accepted += u64::from(accepted),
            Err(reason) if known.insert(place(&reason).to_owned()) => {
                eprintln!("{CRASH}{seed} {reason}");
            }
            Err(_) => {}
        }
    }
    journal.write(&mut file).expect("the journal can be written");
    process::exit(0)
}

/// Executes the function once. An error is the reason of a crash.
fn execute(
    target: &Target,
    function: &dyn Fn(&[u8]) -> bool,
    input: &[u8],
) -> Result<bool, String> {
    let mut outcome = Ok(false);
    let run = || panic::catch_unwind(AssertUnwindSafe(|| function(input)));
    let began = Instant::now();
    let memory = allocation_counter::measure(|| outcome = run());
    let mut took = began.elapsed();
    // A busy machine can delay any execution, so a slow one has to be slow again.
    for _ in 0..2 {
        if outcome.is_ok() && took > target.time_max {
            let again = Instant::now();
            outcome = run();
            took = took.min(again.elapsed());
        }
    }
    let accepted =
        outcome.map_err(|_| LAST_PANIC.lock().expect("no panic while it is locked").clone())?;
    if memory.bytes_max > target.bytes_max {
        return Err(format!("too much memory: {} bytes", memory.bytes_max));
    }
    if took > target.time_max {
        return Err(format!("too slow: {} ms", took.as_millis()));
    }
    Ok(accepted)
}

/// Aborts the process when an execution has not ended after `patience`. Returns the number of
/// executions that began, for the caller to count.
fn watch(patience: Duration) -> Arc<AtomicU64> {
    let begun = Arc::new(AtomicU64::new(0));
    let watched = Arc::clone(&begun);
    thread::spawn(move || {
        let mut last = 0;
        loop {
            thread::sleep(patience);
            let now = watched.load(Ordering::Relaxed);
            if now == last && now > 0 {
                eprintln!("no end: still running after {} ms", patience.as_millis());
                process::abort();
            }
            last = now;
        }
    });
    begun
}
