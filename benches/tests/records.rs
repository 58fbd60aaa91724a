//! The files that successful runs of `bench` write: the history and the report.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::process::Command;

use acquaint_benches::results::run::Run;
use acquaint_testing::{assert_same_bytes, repository, skip};

const LOOKUP_DELAY: &str = "ACQUAINT_TEST_LOOKUP_DELAY_MS";
const DELAY_MS: f64 = 20.0;
/// The connections of the benchmarks of lookups.
const CONNECTIONS: f64 = 16.0;

const PUBLISHED: &str = "benches/results/full.json";

fn bench(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    command.args(arguments).current_dir(repository()).env_remove("ACQUAINT_TEST_BIN");
    command
}

fn detail(run: &Run, id: &str, name: &str) -> f64 {
    let mut details = run.row(id).unwrap().node().details.iter();
    details.find(|(own, _)| own == name).unwrap().1
}

/// A slow machine only lowers the rates, so the limit holds on any machine.
#[test]
fn a_quick_run_records_its_ratios_and_shows_delayed_lookups() {
    let directory = tempfile::tempdir().unwrap();
    let history = directory.path().join("new/history.ndjson");
    let output = bench(&["quick", "--history", history.to_str().unwrap()])
        .envs([("BENCH_PROFILES", "250"), ("BENCH_SECONDS", "0.3"), ("BENCH_ROUNDS", "1")])
        .env(LOOKUP_DELAY, DELAY_MS.to_string())
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");

    let run = Run::read(&history).unwrap();
    let is_shared =
        option_env!("ROCKSDB_LIB_DIR").is_some() && option_env!("ROCKSDB_STATIC").is_none();
    let linkage = if is_shared { "shared" } else { "static" };
    assert!(run.conditions.versions.contains(&("RocksDB library".into(), linkage.into())));
    assert_eq!(run.conditions.cargo_profile, "dev");
    assert!(run.conditions.switches.contains(&(LOOKUP_DELAY.into(), DELAY_MS.to_string())));
    let value = |id| run.row(id).unwrap().node().median().unwrap();
    for id in ["lookups/hot", "lookups/mid-conversation", "lookups/uniform", "conversations/lookup"]
    {
        assert!(value(id) <= CONNECTIONS * 1_000.0 / DELAY_MS, "{id}: {run:?}");
    }
    assert!(value("live/lookups") >= DELAY_MS * 999.0, "{run:?}");

    let costs: Vec<&str> =
        run.rows.iter().filter_map(|row| row.id.strip_prefix("costs/")).collect();
    assert_eq!(costs, ["load", "hot", "uniform", "hundred", "context", "singles", "batches"]);
    assert_eq!(detail(&run, "costs/load", "measured"), f64::from(250 * 4 + 512 * 24 + 1));
    for id in ["live/sustained", "live/click/4", "live/click/2000"] {
        assert!(detail(&run, id, "decoded interactions") >= 1.0, "{id}: {run:?}");
        assert!(detail(&run, id, "written records") >= 2.0, "{id}: {run:?}");
        assert!(detail(&run, id, "written bytes") >= 200.0, "{id}: {run:?}");
    }
    let compared = run.rows.iter().filter(|row| row.benchmark() != "costs");
    assert_eq!(compared.clone().filter(|row| !row.others().is_empty()).count(), 10, "{run:?}");
    for (row, other) in compared.flat_map(|row| row.others().iter().map(move |one| (row, one))) {
        match &other.missing {
            Some(reason) => skip("a_quick_run_records_its_ratios", reason),
            None => assert!(row.ratio(&other.name).is_some(), "{row:?}"),
        }
    }
}

#[test]
fn the_published_report_has_the_recorded_results() {
    let out = tempfile::tempdir().unwrap();
    let mut command = bench(&["--json", PUBLISHED, "--resume", "--report"]);
    command.arg(out.path());
    let run = Run::read(&repository().join(PUBLISHED)).unwrap();
    if let Some((_, rest)) = run.conditions.command.split_once("--before ") {
        command.args(["--before", rest.split(' ').next().unwrap()]);
    }
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");

    let read = |folder: &Path| fs::read(folder.join("benchmarks.md")).unwrap();
    assert_same_bytes(&read(out.path()), &read(&repository().join("docs")), "docs/benchmarks.md");
}

#[test]
fn a_resumed_run_measures_only_its_missing_benchmarks() {
    let out = tempfile::tempdir().unwrap();
    let (json, folder) = (out.path().join("results.json"), out.path().join("report"));
    let run = |filters: &[&str], variable: (&str, &str)| {
        let mut command = bench(&["--json"]);
        command.arg(&json).arg("--report").arg(&folder).args(filters);
        command.envs([("BENCH_SECONDS", "0.05"), ("BENCH_COMMIT", "first"), variable]);
        let output = command.output().unwrap();
        let errors = String::from_utf8(output.stderr).unwrap();
        if output.status.success() { Ok(()) } else { Err(errors) }
    };
    let ids = || Run::read(&json).unwrap().rows.into_iter().map(|row| row.id).collect::<Vec<_>>();
    let usual = ("BENCH_ROUNDS", "3");

    // Without an earlier program, `compare` fails. So does a script with a word for a number.
    let errors =
        run(&["compare", "accounts", "floors/fdatasync", "--", "many"], usual).unwrap_err();
    assert!(errors.contains("cannot complete the run: it lacks accounts, compare"), "{errors}");
    assert_eq!(ids(), ["floors/fdatasync"]);
    assert!(!folder.join("benchmarks.md").exists());

    let kept = Run::read(&json).unwrap().rows.remove(0);
    let rest = ["floors", "identity/unmerge", "accounts", "--resume"];
    assert!(
        run(&rest, ("BENCH_COMMIT", "another")).unwrap_err().contains("resume the run of first")
    );
    assert!(run(&rest, ("BENCH_ROUNDS", "4")).unwrap_err().contains("resume with another size"));
    run(&["floors", "identity/unmerge", "--resume"], usual).unwrap();
    assert_eq!(ids(), ["floors/fdatasync", "identity/unmerge"]);
    assert_eq!(Run::read(&json).unwrap().rows[0], kept);
    let page = fs::read_to_string(folder.join("benchmarks.md")).unwrap();
    assert!(page.contains("## Cost of identity") && page.contains("| a fact separates"));
    assert!(!page.contains("## Lookups"), "{page}");
}
