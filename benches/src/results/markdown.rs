//! The report as Markdown.

use std::fmt::Write;

use super::pictures::Picture;
use super::prose;
use super::row::{NODE, Row};
use super::run::{Conditions, Run};
use super::sections::{LEADING, OTHERS, RATIOS, Section};
use super::text::{self, digits, duration, grouped, number, spread_text};
use crate::harness::benchmark::Benchmark;
use crate::harness::machine::PROGRAM;

const BOLD: &str = "**";
const NONE: &str = "–";

/// The whole report, with a table for each of its sections that has rows.
pub fn report(
    run: &Run,
    before: Option<&Run>,
    benchmarks: &[Benchmark],
    pictures: &[Picture],
) -> String {
    let sections = |text: &mut String, sections: &[Section]| {
        for section in sections {
            let (name, rows) = (section.benchmark, section.rows(run));
            let benchmark = benchmarks.iter().find(|one| one.name == name && !rows.is_empty());
            let Some(Benchmark { heading, note, .. }) = benchmark else { continue };
            let _ = write!(text, "\n## {heading}\n\n{note}\n\n`make bench ONE={name}`:\n");
            table(text, &rows, before);
            for picture in pictures.iter().filter(|picture| picture.benchmark == name) {
                let _ = write!(text, "\n![{}](pictures/{})\n", picture.alternative, picture.file);
            }
        }
    };
    let mut text = opening(run);
    sections(&mut text, &LEADING);
    ratios(&mut text, run, before);
    sections(&mut text, &OTHERS);
    text.push_str(prose::ACCURACY);
    text.push_str(prose::METHOD);
    machine(&mut text, &run.conditions, before.map(|before| &before.conditions));
    text
}

/// The origin of the figures. A benchmark that was measured apart from the run has its own
/// conditions among the settings, under its name.
fn opening(run: &Run) -> String {
    let Conditions { commit, date, machine, settings, .. } = &run.conditions;
    let mut text = format!(
        "# Benchmarks\n\n\
         `make bench` writes this page. Its tables are from one run of commit {commit} on {}, with \
         {} profiles on one machine with {} cores.\n",
        date.split('T').next().unwrap_or(date),
        grouped(run.conditions.profiles as f64),
        machine.cores,
    );
    let mut missing = Vec::new();
    for section in LEADING.iter().chain(&OTHERS) {
        let name = section.benchmark;
        if section.rows(run).is_empty() {
            missing.push(format!("`{name}`"));
        } else if let Some((_, own)) = settings.iter().find(|(of, _)| of == name) {
            let _ = writeln!(text, "The benchmark `{name}` was measured apart from it ({own}).");
        }
    }
    if !missing.is_empty() {
        let _ = writeln!(text, "The run lacks these benchmarks: {}.", missing.join(", "));
    }
    text + "\n[`full.json`](../benches/results/full.json) has every result and setting, also those \
            of backups, erasures, imports and the console.\nThe [method](#method) is at the end. \
            [Measuring](operating/measuring.md) explains how to measure your own store.\n"
}

fn size(run: &Conditions) -> String {
    format!(
        "{} profiles; {} rounds of {} s for each contender; {:.0} minutes in all",
        grouped(run.profiles as f64),
        run.rounds,
        run.seconds,
        run.minutes
    )
}

/// A warning that names the conditions in which two runs differ. None if they are equal.
fn unequal_conditions(now: &Conditions, then: &Conditions) -> Option<String> {
    let machine = |run: &Conditions| {
        (run.machine.processor.clone(), run.machine.cores, run.machine.kernel.clone())
    };
    // The reported memory of equal machines differs slightly.
    let memory_gib = |run: &Conditions| run.machine.memory_bytes.div_ceil(1 << 30);
    let other_versions = |run: &Conditions| -> Vec<(String, String)> {
        run.versions.iter().filter(|(name, _)| name != PROGRAM).cloned().collect()
    };
    let conditions = [
        ("machine", machine(now) == machine(then)),
        ("memory", memory_gib(now) == memory_gib(then)),
        ("disk", now.disk == then.disk),
        ("versions of compiler, RocksDB or peers", other_versions(now) == other_versions(then)),
        ("method", now.method == then.method),
        ("Cargo profile", now.cargo_profile == then.cargo_profile),
        ("settings", (&now.settings, &now.switches) == (&then.settings, &then.switches)),
        ("number of profiles", now.profiles == then.profiles),
        ("number of rounds", now.rounds == then.rounds),
        ("length of a round", now.seconds.total_cmp(&then.seconds).is_eq()),
    ];
    let unequal: Vec<&str> =
        conditions.iter().filter(|(_, is_equal)| !is_equal).map(|(name, _)| *name).collect();
    (!unequal.is_empty()).then(|| {
        format!(
            "\n**The factors include other differences of the runs:** {}.\n",
            unequal.join(", ")
        )
    })
}

fn machine(text: &mut String, run: &Conditions, before: Option<&Conditions>) {
    let machine = &run.machine;
    let gib = machine.memory_bytes as f64 / (1_u64 << 30) as f64;
    let mut facts = vec![
        ("command".to_owned(), format!("`{}`", run.command)),
        ("commit".to_owned(), run.commit.clone()),
        ("Cargo profile".to_owned(), run.cargo_profile.clone()),
        ("method".to_owned(), run.method.to_string()),
        ("date".to_owned(), run.date.clone()),
        ("processor".to_owned(), format!("{}, {} cores", machine.processor, machine.cores)),
        ("memory".to_owned(), format!("{gib:.1} GiB")),
        ("kernel".to_owned(), machine.kernel.clone()),
        ("disk".to_owned(), run.disk.clone()),
        ("size".to_owned(), size(run)),
    ];
    facts.extend(run.versions.iter().cloned());
    if let Some(before) = before {
        let run = format!("commit {}, {}; {}", before.commit, before.date, size(before));
        facts.push(("before".to_owned(), run));
    }
    facts.extend(run.settings.iter().filter(|(name, _)| name == NODE).cloned());
    facts.extend(run.switches.iter().cloned());
    text.push_str("\n### Machine and versions\n");
    let line = |(name, value): (String, String)| [Some(name), Some(value.replace('|', "/"))];
    cells(text, ["condition", "value"], &facts.into_iter().map(line).collect::<Vec<_>>());
}

fn ratios(text: &mut String, run: &Run, before: Option<&Run>) {
    text.push_str("\n## Ratios\n");
    text.push_str(prose::RATIOS);
    text.extend(before.and_then(|before| unequal_conditions(&run.conditions, &before.conditions)));
    let mut lines = Vec::new();
    for (id, other, what) in RATIOS {
        let Some(row) = run.row(id) else { continue };
        let now = row.ratio(other);
        let then = before.and_then(|before| before.row(id)?.ratio(other));
        let factor = now.zip(then).and_then(|(now, then)| now.factor_since(then));
        lines.push([
            Some(what.to_owned()),
            Some(other.to_owned()),
            Some(now.map_or(NONE.into(), |ratio| spread_text(ratio, BOLD, digits))),
            then.map(|ratio| spread_text(ratio, "", digits)),
            factor.map(|factor| format!("{factor:.2}")),
        ]);
    }
    cells(text, ["what", "beside", "ratio", "before", "factor"], &lines);
}

fn table(text: &mut String, rows: &[&Row], before: Option<&Run>) {
    let line = |row: &&Row| {
        let latency = row.node().latency.as_ref();
        let earlier = before.and_then(|before| before.row(&row.id));
        let others: Vec<String> =
            row.others().iter().map(|figure| text::other(row, figure, BOLD)).collect();
        [
            Some(row.title.clone()),
            row.connections.map(|connections| connections.to_string()),
            Some(text::node(row, BOLD)),
            latency.map(|latency| duration(latency.p50_us)),
            latency.map(|latency| duration(latency.p99_us)),
            earlier.and_then(|one| one.node().spread()).map(|then| spread_text(then, "", number)),
            earlier.and_then(|one| row.factor_since(one)).map(|factor| format!("{factor:.2}")),
            (!others.is_empty()).then(|| others.join("<br>")),
        ]
    };
    let heads = [
        "what",
        "clients",
        "node",
        "p50",
        "p99",
        "before",
        "factor of ratio",
        "ratio to the other (its value)",
    ];
    cells(text, heads, &rows.iter().map(line).collect::<Vec<_>>());
}

/// A table without the columns that are empty.
fn cells<const N: usize>(text: &mut String, heads: [&str; N], lines: &[[Option<String>; N]]) {
    let is_used = |column: &usize| lines.iter().any(|line| line[*column].is_some());
    let columns: Vec<usize> = (0..N).filter(is_used).collect();
    let heads: Vec<&str> = columns.iter().map(|column| heads[*column]).collect();
    let _ = write!(text, "\n| {} |\n|{}\n", heads.join(" | "), "---|".repeat(heads.len()));
    for line in lines {
        let cell = |column: &usize| line[*column].as_deref().unwrap_or(NONE);
        let _ = writeln!(text, "| {} |", columns.iter().map(cell).collect::<Vec<_>>().join(" | "));
    }
}
