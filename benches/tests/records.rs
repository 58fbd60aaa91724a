//! The files that successful runs of `bench` write: the history and the report.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::process::Command;

use acquaint_testing::{assert_same_bytes, repository, skip};
use serde_json::{Value, json};

const LOOKUP_DELAY: &str = "ACQUAINT_TEST_LOOKUP_DELAY_MS";
const DELAY_MS: f64 = 20.0;
/// The connections of the benchmarks of lookups.
const CONNECTIONS: f64 = 16.0;

fn bench(mode: &str, out: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    command.args([mode, "--out"]).arg(out).current_dir(repository());
    command
}

fn read_json(path: &Path) -> Value {
    serde_json::from_slice(&fs::read(path).unwrap()).unwrap()
}

/// A slow machine only lowers the rates, so the limit holds on any machine.
#[test]
fn a_quick_run_records_eight_ratios_and_shows_delayed_lookups() {
    let directory = tempfile::tempdir().unwrap();
    let out = directory.path().join("new");
    let output = bench("quick", &out)
        .envs([("BENCH_PROFILES", "50"), ("BENCH_SECONDS", "0.5"), ("BENCH_ROUNDS", "1")])
        .env(LOOKUP_DELAY, DELAY_MS.to_string())
        .env_remove("ACQUAINT_TEST_BIN")
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");

    let entry = read_json(&out.join("history.ndjson"));
    let is_shared =
        option_env!("ROCKSDB_LIB_DIR").is_some() && option_env!("ROCKSDB_STATIC").is_none();
    assert_eq!(entry["rocksdb"], if is_shared { "shared" } else { "static" });
    assert_eq!(entry["cargo_profile"], "dev");
    let switch = json!([LOOKUP_DELAY, DELAY_MS.to_string()]);
    assert!(entry["switches"].as_array().unwrap().contains(&switch), "{entry}");
    let rate_max = CONNECTIONS * 1_000.0 / DELAY_MS;
    for name in [
        "hot lookup",
        "mid-conversation lookup",
        "lookup of all customers",
        "a message and its lookup",
    ] {
        assert!(entry["rates"][name][0].as_f64().unwrap() <= rate_max, "{entry}");
    }
    let costs = entry["costs"].as_array().unwrap();
    let ids: Vec<&str> = costs.iter().map(|cost| cost["id"].as_str().unwrap()).collect();
    assert_eq!(ids, ["load", "hot", "uniform", "hundred", "context", "singles", "batches"]);
    assert_eq!(costs[0]["items"], 250 * 4 + 512 * 24 + 1);
    let ratios = entry["ratios"].as_object().unwrap();
    assert_eq!(ratios.len(), 8, "{entry}");
    for (name, _) in ratios.iter().filter(|(_, ratio)| !ratio.is_number()) {
        skip("a_quick_run_records_eight_ratios", entry["missing"][name].as_str().unwrap());
    }
}

#[test]
fn the_published_report_has_the_recorded_results() {
    let out = tempfile::tempdir().unwrap();
    let results = read_json(&repository().join("benches/results/full.json"));
    let mut command = bench("report", out.path());
    let published = fs::read_to_string(repository().join("docs/benchmarks.md")).unwrap();
    if published.contains("\n| before |") {
        let (_, before) = results["command"].as_str().unwrap().split_once("--before ").unwrap();
        command.args(["--before", before.trim_end_matches('"')]);
    }
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");

    let read = |folder: &Path| fs::read(folder.join("benchmarks.md")).unwrap();
    assert_same_bytes(&read(out.path()), &read(&repository().join("docs")), "docs/benchmarks.md");
}

#[test]
fn a_resumed_run_measures_only_its_missing_sections() {
    let out = tempfile::tempdir().unwrap();
    let path = out.path().join("results.json");
    let mut results = read_json(&repository().join("benches/results/full.json"));
    results["sections"] = json!([
        {"heading": "Kept", "note": "", "subcommand": "help", "output": "1 ms"},
        {"heading": "Broken", "note": "", "subcommand": "fast"},
        {"heading": "New", "note": "", "subcommand": "help"},
    ]);
    fs::write(&path, results.to_string()).unwrap();
    let errors = |commit: &str| {
        let mut command = bench("resume", out.path());
        let output = command.arg("--json").arg(&path).env("BENCH_COMMIT", commit).output().unwrap();
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    };
    assert!(errors("another").contains("cannot resume the run of"));
    assert!(errors(results["commit"].as_str().unwrap()).contains("the report lacks `fast`"));

    assert!(read_json(&path)["sections"][2]["output"].is_string());
    let page = fs::read_to_string(out.path().join("benchmarks.md")).unwrap();
    for part in ["```text\n1 ms\n```", "\"fast\"` did not complete", "```text\nUsage: bench"] {
        assert!(page.contains(part), "{part}");
    }
    assert!(!page.contains("## Other measurements"));
}
