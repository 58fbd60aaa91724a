//! `bench headroom` with real nodes and peers.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_testing::skip;

#[test]
fn every_load_has_the_ratio_of_its_rates() {
    let output = Command::new(env!("CARGO_BIN_EXE_bench"))
        .arg("headroom")
        .envs([("BENCH_PROFILES", "50"), ("BENCH_SECONDS", "0.5"), ("BENCH_ROUNDS", "1")])
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let table = String::from_utf8(output.stdout).unwrap();
    let lines: Vec<&str> = table.lines().skip(1).collect();
    assert_eq!(lines.len(), 6, "{table}");
    for line in lines {
        if line.contains("MISSING") {
            skip("every_load_has_the_ratio_of_its_rates", line);
            continue;
        }
        let figures = line.split_once(" / ").unwrap().0.split_whitespace();
        let figures: Vec<f64> = figures.filter_map(|word| word.parse().ok()).collect();
        let [ratio, _, _, node, other] = *figures.last_chunk().unwrap();
        // Each figure is rounded to its last digit.
        assert!((ratio * other - node).abs() <= 1.0 + ratio + other / 1_000.0, "{table}");
    }
}
