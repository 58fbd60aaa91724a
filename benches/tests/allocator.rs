//! The floors have the allocator of the node. A slower one would raise the ratios.

#![cfg(all(target_os = "linux", target_env = "gnu"))]
#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_testing::binary;

#[test]
fn node_and_benchmarks_allocate_with_jemalloc() {
    for program in [binary(), env!("CARGO_BIN_EXE_bench").into()] {
        let mut command = Command::new(&program);
        let output = command.env("MALLOC_CONF", "stats_print:true").output().unwrap();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(errors.contains("jemalloc statistics"), "{}: {errors}", program.display());
    }
}
