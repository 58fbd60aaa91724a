//! The command line of `bench`.

#![allow(clippy::unwrap_used)]

use std::process::{Command, Output};

use acquaint_benches::set::sections::planned;

fn bench(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_bench")).args(arguments).output().unwrap()
}

#[test]
fn the_help_lists_subcommands_with_their_settings() {
    let output = bench(&[]);
    assert!(output.status.success(), "{output:?}");
    assert_eq!(output, bench(&["help"]));
    let help = String::from_utf8(output.stdout).unwrap();
    let line = help.lines().find(|line| line.starts_with("  identity ")).unwrap();
    assert!(line.contains("BENCH_IDENTIFIERS"), "{help}");
}

#[test]
fn unknown_words_are_named() {
    for (arguments, expected) in [
        (&["fast"][..], "bench: unknown subcommand `fast`: expected full, quick,"),
        (&["cluster", "idle"], "bench: unknown argument `idle`: expected none"),
        (&["report", "--out"], "bench: incomplete argument `--out`: expected"),
    ] {
        let output = bench(arguments);
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).starts_with(expected), "{output:?}");
    }
}

#[test]
fn each_section_of_the_report_names_a_subcommand() {
    let help = String::from_utf8(bench(&[]).stdout).unwrap();
    for section in planned(1_000) {
        let name = section.subcommand.split(' ').next().unwrap();
        assert!(help.contains(&format!("\n  {name} ")), "{name}");
    }
}
