//! The headline figures of the README, which stand between two comments.

use std::fmt::Write;

use super::run::Run;
use super::text::{digits, duration, grouped, number};
use crate::servers::peers::{ETCD_PUT, POSTGRES_INDEXED, POSTGRES_LOOKUP, POSTGRES_MERGE};

const BEGIN: &str = "<!-- `make bench` writes the figures from here. -->\n";
const END: &str = "<!-- The figures end here. -->\n";

/// Another contender, and its name for a reader who has not seen the report.
type Other = (&'static str, &'static str);

const JOIN: Other = (POSTGRES_LOOKUP, "a PostgreSQL join");
const RESOLVER: Other = (POSTGRES_MERGE, "a simpler resolver in PostgreSQL");
const INDEXED: Other = (POSTGRES_INDEXED, "a simpler resolver in PostgreSQL with search indexes");

/// A row, its description, and the contenders beside it.
const HEADLINES: [(&str, &str, &[Other]); 9] = [
    (
        "live/sustained",
        "live traffic of customers with long histories, with ten segments",
        &[INDEXED],
    ),
    (
        "live/lookups",
        "p99 of 2,000 lookups a second, beside 500 such events a second",
        &[("the node without traffic", "the p99 without traffic")],
    ),
    ("lookups/hot", "lookups of 1,000 hot customers", &[JOIN]),
    ("lookups/uniform", "lookups of all customers, partly cached", &[JOIN]),
    (
        "growth/profiles/lookups",
        "the same among ten times as many profiles, mostly not cached",
        &[("a tenth of the profiles", "the rate in the smaller store")],
    ),
    ("ingest/known/1", "a burst of single messages of known people, 64 clients", &[RESOLVER]),
    ("ingest/new-and-known/100", "a burst of batches of 100, new and known people", &[RESOLVER]),
    (
        "sustained/full",
        "the same batches, sustained with search and measures",
        &[RESOLVER, (POSTGRES_INDEXED, "if it has search indexes")],
    ),
    ("cluster/singles", "a burst of single messages on three nodes", &[(ETCD_PUT, "etcd puts")]),
];

/// The README with the figures of a run. `None` if it has no place for them, or if the run lacks
/// one, so that a partial run leaves it alone.
pub fn with_figures(readme: &str, run: &Run) -> Option<String> {
    let (start, rest) = readme.split_once(BEGIN)?;
    let (_, end) = rest.split_once(END)?;
    Some(format!("{start}{BEGIN}\n{}\n{}\n{END}{end}", speed(run)?, accuracy(run)?))
}

fn speed(run: &Run) -> Option<String> {
    let conditions = &run.conditions;
    let mut text = format!(
        "These figures are from one run of commit {}. Nodes and load share {} cores. A store has\n\
         {} profiles, or a tenth of them on three nodes, and a hundredth under live traffic.\n\n\
         | workload | measured | relative to |\n|---|---|---|\n",
        conditions.commit,
        conditions.machine.cores,
        grouped(conditions.profiles as f64),
    );
    for (id, what, others) in HEADLINES {
        let row = run.row(id)?;
        let value = match (row.node().median()?, row.unit.as_str()) {
            (micros, "µs") => duration(micros),
            (value, unit) => format!("{} {unit}", number(value)),
        };
        let ratio = |(other, name): &Other| {
            row.ratio(other).map(|ratio| format!("{} × {name}", digits(ratio.median)))
        };
        let ratios: Vec<String> = others.iter().map(ratio).collect::<Option<_>>()?;
        let _ = writeln!(text, "| {what} | {value} | {} |", ratios.join("; "));
    }
    Some(text)
}

fn accuracy(run: &Run) -> Option<String> {
    let both = |id: &str| {
        let row = run.row(id)?;
        Some([row.node().median()?, row.others().first()?.median()?].map(number))
    };
    let [harm, flat_harm] = both("accuracy/harm")?;
    let [own, flat_own] = both("accuracy/own")?;
    Some(format!(
        "On a generated shop with family cards, landlines, recycled numbers and calls for others, {harm} % of\n\
         the customers have another person's order, conversation, trait or consent in their profile. The\n\
         profiles have {own} % of their customers' own content. Our implementation of the rules that Segment\n\
         documents gives {flat_harm} % and {flat_own} %.\n\
         [Four commands](docs/benchmarks.md#accuracy-of-identity) repeat the score.\n",
    ))
}
