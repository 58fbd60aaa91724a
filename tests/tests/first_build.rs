//! The first build on a machine: `deploy/rocksdb.sh` compiles RocksDB and prints its progress.
//!
//! - A substitute for cargo writes the files that the script counts and keeps.
//! - After a failure nothing remains that a later run would take for the library.

#![allow(clippy::unwrap_used)]

use std::path::Path;
use std::process::{Command, Output};

use acquaint_testing::{repository, write_script};

/// Writes three object files in three seconds, then the library.
const CARGO: &str = r#"#!/bin/sh
while [ "$1" != --target-dir ]; do shift; done
out="$2/release/build/librocksdb-sys-1/out"
mkdir -p "$out"
for file in a b c; do : >"$out/$file.o"; sleep 1; done
[ -n "${BROKEN:-}" ] && exit 7
: >"$out/librocksdb.a"
"#;

/// Copies what the script reads, with the substitute for cargo.
fn prepare(folder: &Path) {
    std::fs::create_dir_all(folder.join("deploy/release")).unwrap();
    for file in ["deploy/rocksdb.sh", "deploy/release/checksum-flags.sh", "Cargo.lock"] {
        std::fs::copy(repository().join(file), folder.join(file)).unwrap();
    }
    write_script(&folder.join("cargo"), CARGO);
}

fn script(folder: &Path) -> Command {
    let mut script = Command::new("sh");
    script.arg(folder.join("deploy/rocksdb.sh")).env("CARGO", folder.join("cargo"));
    script.env("TOOLS_CACHE", folder.join("cache")).env("PROGRESS_SECONDS", "1");
    script.env("ROCKSDB", "compiled");
    script
}

fn compile(folder: &Path, broken: &str) -> Output {
    script(folder).env("BROKEN", broken).output().unwrap()
}

/// Creates the folder of a library, as `micromamba create --prefix` does.
const MICROMAMBA: &str = r#"#!/bin/sh
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/lib"
"#;

#[test]
fn a_build_of_conda_forge_needs_no_compiler() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    prepare(folder);
    write_script(&folder.join("micromamba"), MICROMAMBA);
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap());
    let config = |choice: &str| {
        let mut script = script(folder);
        let output = script.env("PATH", &path).env("ROCKSDB", choice).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        std::fs::read_to_string(folder.join(".cargo/config.toml")).unwrap()
    };
    for choice in ["", "conda-forge"] {
        let config = config(choice);
        assert!(config.contains("rpath") && !config.contains("ROCKSDB_STATIC"), "{config}");
    }
    // An optimised build has its own library, and leaves the one for development in use.
    let output = script(folder).arg("env").env_remove("RUSTFLAGS").output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    let value =
        |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).unwrap().to_owned();
    assert!(Path::new(&value("ROCKSDB_LIB_DIR=")).join("librocksdb.a").is_file());
    assert_eq!([value("ROCKSDB_STATIC="), value("RUSTFLAGS=")], ["1", ""]);
    assert!(config("").contains("rpath"));
    // A compiled library stays in use.
    for choice in ["compiled", "conda-forge"] {
        let config = config(choice);
        assert!(!config.contains("rpath") && config.contains("ROCKSDB_STATIC"), "{config}");
    }
}

#[test]
fn the_first_build_prints_its_progress() {
    let folder = tempfile::tempdir().unwrap();
    prepare(folder.path());
    let failed = compile(folder.path(), "yes");
    assert_eq!(failed.status.code(), Some(7), "{failed:?}");
    for lines in [true, false] {
        let output = compile(folder.path(), "");
        assert!(output.status.success(), "{output:?}");
        let text = String::from_utf8_lossy(&output.stdout);
        assert_eq!(text.contains("files compiled after"), lines, "only the first time: {text}");
    }
}
