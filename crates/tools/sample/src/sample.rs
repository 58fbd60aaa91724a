//! The stream of messages in order of arrival, with the customer behind each.

use std::io::{self, Write};

use crate::calendar::{DAY_MS, HOUR_MS};
use crate::customer::Population;
use crate::journey::Journey;
use crate::line::Line;
use crate::names::Names;
use crate::options::Options;
use crate::rng::Rng;
use crate::sharing;
use crate::showcase::Showcase;

/// One of so many messages is delivered twice.
const DUPLICATE_ONE_IN: u64 = 80;
/// One of so many messages arrives hours or days late.
const LATE_ONE_IN: u64 = 50;
/// The activity of the showcase. That of the others is from 5 to 400.
const SHOWCASE_WEIGHT: u64 = 240;

/// A generated stream.
pub struct Sample {
    pub(crate) lines: Vec<Line>,
    /// The number of lines that repeat an earlier message.
    pub duplicates: usize,
    /// The customer to look up.
    pub showcase: Showcase,
}

/// Generates a sample of the year 2025.
pub fn generate(options: &Options) -> Sample {
    let mut population = Population::new(options, Names::Invented);
    sharing::share(&mut population.customers, options.seed);
    build(options, &population, SHOWCASE_WEIGHT, |journey| journey.run())
}

/// Generates a sample whose year ends at this time. Its customers have everyday names and whole
/// stories: deliveries, conversations, tickets and promises. Another end changes only the times.
pub fn generate_until(options: &Options, end: jiff::Timestamp) -> Sample {
    let population = Population::new(options, Names::Everyday);
    build(options, &population, 2 * SHOWCASE_WEIGHT, |journey| journey.run_until(end))
}

fn build(
    options: &Options,
    population: &Population,
    showcase_weight: u64,
    run: impl Fn(Journey<'_>),
) -> Sample {
    let budgets = population.budgets(options.interactions, showcase_weight);
    let mut lines = Vec::with_capacity(options.interactions as usize);
    for (customer, budget) in population.customers.iter().zip(budgets) {
        run(Journey::new(customer, options.seed, budget, &mut lines));
    }
    let duplicates = disorder(&mut lines, options.seed);
    Sample { duplicates, showcase: population.showcase(), lines }
}

/// Delays and repeats some lines, then sorts all by arrival. Returns the number of repeated lines.
fn disorder(lines: &mut Vec<Line>, seed: u64) -> usize {
    let mut rng = Rng::new(seed, "disorder", 0);
    let mut repeats = Vec::new();
    for line in lines.iter_mut() {
        if rng.one_in(LATE_ONE_IN) {
            line.arrival_ms += rng.between(HOUR_MS as u64, 10 * DAY_MS as u64) as i64;
        }
        if rng.one_in(DUPLICATE_ONE_IN) {
            repeats.push(Line {
                arrival_ms: line.arrival_ms + rng.between(1, 2 * HOUR_MS as u64) as i64,
                json: line.json.clone(),
                message_id: line.message_id.clone(),
                ..*line
            });
        }
    }
    let duplicates = repeats.len();
    lines.append(&mut repeats);
    lines.sort_by(|left, right| {
        (left.arrival_ms, &left.message_id).cmp(&(right.arrival_ms, &right.message_id))
    });
    duplicates
}

impl Sample {
    /// The lines in order of arrival, each one message of the tracking API.
    pub fn lines(&self) -> impl ExactSizeIterator<Item = &str> {
        self.lines.iter().map(|line| line.json.as_str())
    }

    /// The channel of each line.
    pub fn channels(&self) -> impl Iterator<Item = &'static str> {
        self.lines.iter().map(|line| line.channel)
    }

    /// Writes the messages as NDJSON.
    ///
    /// # Errors
    /// The output fails.
    pub fn write(&self, mut output: impl Write) -> io::Result<()> {
        for line in self.lines() {
            output.write_all(line.as_bytes())?;
            output.write_all(b"\n")?;
        }
        output.flush()
    }

    /// Writes the customer behind each message as CSV: the truth for an evaluation.
    ///
    /// # Errors
    /// The output fails.
    pub fn write_truth(&self, mut output: impl Write) -> io::Result<()> {
        writeln!(output, "messageId,customer,household,channel")?;
        for line in &self.lines {
            writeln!(
                output,
                "{},c{:06},h{:06},{}",
                line.message_id, line.customer, line.household, line.channel
            )?;
        }
        output.flush()
    }
}
