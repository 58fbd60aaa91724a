//! The floors have the allocator of the node. A slower one would raise the ratios.
//!
//! Development builds have no jemalloc, so scripts stand in for optimised programs.

#![cfg(all(target_os = "linux", target_env = "gnu"))]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use acquaint_benches::harness::program::{check_allocator, profile};
use acquaint_testing::write_script;

const WITH_JEMALLOC: &str =
    "#!/bin/sh\n[ \"$MALLOC_CONF\" != stats_print:true ] || echo Begin jemalloc statistics >&2\n";
const WITHOUT_JEMALLOC: &str = "#!/bin/sh\n";

/// A script in a directory of Cargo's output.
fn built(target: &Path, directory: &str, text: &str) -> PathBuf {
    let directory = target.join(directory);
    fs::create_dir(&directory).unwrap();
    let program = directory.join("acquaint");
    write_script(&program, text);
    program
}

#[test]
fn an_optimised_program_without_jemalloc_is_not_measured() {
    let target = tempfile::tempdir().unwrap();
    let program = built(target.path(), "measure", WITHOUT_JEMALLOC);
    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    let output = command.arg("conversations").env("ACQUAINT_TEST_BIN", program).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(errors.contains("acquaint is built without the feature `jemalloc`"), "{errors}");
}

#[test]
fn other_programs_are_accepted_and_have_the_profile_of_their_directory() {
    let target = tempfile::tempdir().unwrap();
    let copy = target.path().join("acquaint");
    write_script(&copy, WITHOUT_JEMALLOC);
    for (program, expected) in [
        (built(target.path(), "measure", WITH_JEMALLOC), "measure"),
        (built(target.path(), "tune", WITH_JEMALLOC), "tune"),
        (built(target.path(), "debug", WITHOUT_JEMALLOC), "dev"),
        (copy, "unknown"),
    ] {
        assert_eq!(profile(&program), expected);
        assert_eq!(check_allocator(&program), Ok(()));
    }
}
