//! The commit of a run.

#![allow(clippy::unwrap_used)]

use std::fs;
use std::process::Command;

use acquaint_benches::harness::machine::{commit_in, first_line};

#[test]
fn results_are_not_changes_of_a_commit() {
    if first_line("git", &["--version"]) == "unknown" {
        return acquaint_testing::skip("results_are_not_changes_of_a_commit", "git is missing");
    }
    let tree = tempfile::tempdir().unwrap();
    let write = |names: &[&str], text: &str| {
        for path in names.iter().map(|name| tree.path().join(name)) {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
    };
    let source = ["benches/src/lib.rs"];
    let results = [
        "README.md",
        "benches/history.ndjson",
        "benches/results/full.json",
        "docs/benchmarks.md",
        "docs/pictures/benchmarks-ingest.svg",
    ];
    write(&source, "first");
    write(&results, "first");
    for line in ["init", "add .", "-c user.name=test -c user.email= commit -m first"] {
        let mut git = Command::new("git");
        // The settings of a user can sign commits, or name another repository.
        git.env_clear().env("PATH", std::env::var_os("PATH").unwrap());
        let output = git.args(line.split(' ')).current_dir(&tree).output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
    let commit = || commit_in(tree.path().to_str().unwrap());
    let clean = commit();
    assert_eq!(clean.len(), 12, "{clean}");

    write(&results, "second");
    assert_eq!(commit(), clean);
    write(&source, "second");
    assert_eq!(commit(), format!("{clean} with changes"));
}
