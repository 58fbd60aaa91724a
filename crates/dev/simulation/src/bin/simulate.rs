//! Runs random seeds on all processors for a number of virtual hours, and prints a summary.
//!
//! ```text
//! simulate --hours 10 --minutes 30    ten virtual cluster-hours, at most half an hour of real time
//! simulate --seed 42                  one seed, with all events (RUST_LOG=debug for more)
//! simulate --layouts                  nine nodes, between which the groups move
//! ```

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::catch_unwind;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use acquaint_simulation::{Outcome, run, run_with_layouts};
use clap::Parser;
use tracing_subscriber::EnvFilter;

/// The number of failed seeds after which the program stops.
const FAILED_MAX: usize = 5;

/// Simulates clusters under random faults.
#[derive(Parser)]
struct Arguments {
    /// Virtual cluster-hours to run
    #[arg(long, default_value_t = 1.0)]
    hours: f64,
    /// Real minutes after which no new seed starts
    #[arg(long, default_value_t = 600.0)]
    minutes: f64,
    /// The first seed; the next ones follow. By default it comes from the clock
    #[arg(long)]
    from: Option<u64>,
    /// Runs only this seed and prints its events
    #[arg(long)]
    seed: Option<u64>,
    /// Runs nine nodes in three zones, with changing layouts
    #[arg(long)]
    layouts: bool,
}

impl Arguments {
    fn run(&self, seed: u64, verbose: bool) -> Outcome {
        if self.layouts { run_with_layouts(seed, verbose) } else { run(seed, verbose) }
    }
}

/// The totals of all seeds.
#[derive(Default)]
struct Total {
    seeds: u64,
    virtual_time: Duration,
    writes: u64,
    reads: u64,
    messages: u64,
    faults: BTreeMap<&'static str, u64>,
    failed: Vec<u64>,
}

impl Total {
    fn add(&mut self, outcome: &Outcome) {
        self.seeds += 1;
        self.virtual_time += outcome.virtual_time;
        self.writes += outcome.operations.writes;
        self.reads += outcome.operations.reads;
        self.messages += outcome.messages.sent;
        for (kind, count) in &outcome.faults {
            *self.faults.entry(kind).or_default() += count;
        }
        for (kind, count) in [
            ("message lost", outcome.messages.lost),
            ("connection broken", outcome.messages.broken),
            ("message refused", outcome.messages.refused),
        ] {
            *self.faults.entry(kind).or_default() += count;
        }
    }

    fn line(&self, took: Duration) -> String {
        let faults = self.faults.iter().map(|(kind, count)| format!("{kind} {count}"));
        format!(
            "simulate: {} seeds, {:.2} virtual cluster-hours in {:.0} s, {} writes and {} reads, {} messages; {}; {} failed",
            self.seeds,
            self.virtual_time.as_secs_f64() / 3_600.0,
            took.as_secs_f64(),
            self.writes,
            self.reads,
            self.messages,
            faults.collect::<Vec<_>>().join(", "),
            self.failed.len(),
        )
    }
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    match arguments.seed {
        Some(seed) => {
            let filter = EnvFilter::try_from_default_env().unwrap_or(EnvFilter::new("off"));
            tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).init();
            let outcome = arguments.run(seed, true);
            println!("{outcome:#?}");
            exit_code(outcome.broken.is_none())
        }
        None => many(&arguments),
    }
}

fn many(arguments: &Arguments) -> ExitCode {
    let from = arguments.from.unwrap_or_else(new_seed);
    println!("simulate: seeds from {from}");
    let (next, total) = (AtomicU64::new(from), Mutex::new(Total::default()));
    let began = Instant::now();
    let desired = Duration::from_secs_f64(arguments.hours * 3_600.0);
    let is_stopped = || {
        let total = total.lock().unwrap_or_else(PoisonError::into_inner);
        total.virtual_time >= desired
            || total.failed.len() >= FAILED_MAX
            || began.elapsed().as_secs_f64() >= arguments.minutes * 60.0
    };
    let work = || {
        while !is_stopped() {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            let ended = catch_unwind(|| arguments.run(seed, false));
            let mut total = total.lock().unwrap_or_else(PoisonError::into_inner);
            let broken = match &ended {
                Ok(outcome) => {
                    total.add(outcome);
                    outcome.broken.clone()
                }
                Err(panic) => Some(format!("panic: {}", text(&**panic))),
            };
            if let Some(broken) = broken {
                total.failed.push(seed);
                let mode = if arguments.layouts { " LAYOUTS=1" } else { "" };
                println!(
                    "seed {seed}: {broken}\n  repeat it with: make simulate{mode} SEED={seed}"
                );
            }
        }
    };
    let threads = thread::available_parallelism().map_or(1, |threads| threads.get());
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(work);
        }
    });
    let total = total.into_inner().unwrap_or_else(PoisonError::into_inner);
    println!("{}", total.line(began.elapsed()));
    exit_code(total.failed.is_empty())
}

/// A new seed from the clock.
fn new_seed() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.map_or(1, |since| since.as_secs() * 1_000_000)
}

fn text(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<&str>().copied();
    text.or_else(|| panic.downcast_ref::<String>().map(String::as_str)).unwrap_or("no text")
}

fn exit_code(is_fine: bool) -> ExitCode {
    match is_fine {
        true => ExitCode::SUCCESS,
        false => ExitCode::FAILURE,
    }
}
