//! `acquaint generate`: the interactions of a fictional shop as a file.

use std::fs::File;
use std::io::BufWriter;
use std::path::{Path, PathBuf};

use acquaint_sample::{Options, Sample, generate, generate_until};
use anyhow::Context;
use clap::Args;
use jiff::Timestamp;

use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, grouped, quoted};

/// The arguments of a sample.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Number of customers
    #[arg(long, value_name = "NUMBER", default_value_t = Options::default().customers)]
    customers: u32,
    /// Number of distinct interactions, without duplicates; by default 30 per customer
    #[arg(long, value_name = "NUMBER")]
    interactions: Option<u32>,
    /// Seed of the sample; each seed gives another shop
    #[arg(long, value_name = "NUMBER", default_value_t = Options::default().seed)]
    seed: u64,
    /// Generate the sample of the demo, with everyday names, deliveries, tickets and promises. Its
    /// year ends at this time (RFC 3339, or now)
    #[arg(long, value_name = "TIME", value_parser = end)]
    until: Option<Timestamp>,
    /// Output file, or - for standard output
    #[arg(long, short, visible_alias = "output", value_name = "FILE", default_value = "-")]
    out: PathBuf,
    /// Also write the customer behind each message, as CSV
    #[arg(long, value_name = "FILE")]
    truth: Option<PathBuf>,
    /// Print the summary as JSON
    #[arg(long)]
    json: bool,
}

fn end(text: &str) -> Result<Timestamp, &'static str> {
    let time = if text == "now" { Some(Timestamp::now()) } else { text.parse().ok() };
    let year = |time: &Timestamp| time.to_zoned_datetime(jiff::tz::TimeZone::UTC).year();
    time.filter(|time| (2001..3000).contains(&year(time)))
        .ok_or("expected now, or a time from 2001 to 2999 such as 2026-01-31T12:00:00Z")
}

pub(crate) fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let per_customer = Options::default().interactions / Options::default().customers;
    let options = Options {
        customers: arguments.customers,
        interactions: arguments
            .interactions
            .unwrap_or(arguments.customers.saturating_mul(per_customer)),
        seed: arguments.seed,
    };
    options.check().map_err(InvalidArguments)?;
    let sample =
        arguments.until.map_or_else(|| generate(&options), |end| generate_until(&options, end));
    if let Some(path) = &arguments.truth {
        let file = create(path)?;
        sample.write_truth(file).with_context(|| format!("cannot write {}", path.display()))?;
    }
    if arguments.out.as_os_str() == "-" {
        sample.write(BufWriter::new(std::io::stdout().lock()))?;
        return Ok(Exit::Success);
    }
    sample
        .write(create(&arguments.out)?)
        .with_context(|| format!("cannot write {}", arguments.out.display()))?;
    print_summary(&arguments, &options, &sample)?;
    Ok(Exit::Success)
}

fn create(path: &Path) -> anyhow::Result<BufWriter<File>> {
    let file = File::create(path).with_context(|| format!("cannot write {}", path.display()))?;
    Ok(BufWriter::new(file))
}

fn print_summary(arguments: &Arguments, options: &Options, sample: &Sample) -> anyhow::Result<()> {
    if arguments.json {
        return terminal::print_json(&serde_json::json!({
            "customers": options.customers,
            "interactions": options.interactions,
            "duplicates": sample.duplicates,
            "seed": options.seed,
            "showcase": sample.showcase,
        }));
    }
    let program = terminal::program();
    let mut text = format!(
        "wrote {} interactions of {} customers and {} duplicates to {}\nimport:   {program} import {}\nlook up:  {}\n",
        grouped(options.interactions.into()),
        grouped(options.customers.into()),
        grouped(sample.duplicates as u64),
        arguments.out.display(),
        quoted(&arguments.out.to_string_lossy()),
        sample.showcase.name,
    );
    for key in &sample.showcase.keys {
        text.push_str(&format!("          {program} lookup {}\n", quoted(key)));
    }
    terminal::print(&text)?;
    Ok(())
}
