//! Facts about a run: commit, versions and disk.

use std::path::Path;
use std::process::Command;

use acquaint_testing::{binary, repository};

use crate::options::Options;

/// The name of the measured program among the versions.
pub(crate) const PROGRAM: &str = "acquaint";
/// Git pathspecs that exclude the files that the benchmarks write.
const WITHOUT_RESULTS: [&str; 4] = [
    ":!benches/history.ndjson",
    ":!benches/results",
    ":!docs/benchmarks.md",
    ":!docs/pictures/benchmarks-*",
];

/// The first line of a program's output, or `unknown`.
fn first_line(program: &str, arguments: &[&str]) -> String {
    let output = Command::new(program).args(arguments).current_dir(repository()).output();
    let text = output.ok().filter(|output| output.status.success());
    let text = text.map(|output| String::from_utf8_lossy(&output.stdout).into_owned());
    let line = text.as_deref().and_then(|text| text.lines().next());
    line.unwrap_or("unknown").trim().to_owned()
}

/// The commit of the measured binary.
pub(crate) fn commit(options: &Options) -> String {
    if let Ok(commit) = std::env::var("BENCH_COMMIT") {
        return commit;
    }
    if options.has_other_program {
        return "unknown (ACQUAINT_TEST_BIN)".to_owned();
    }
    commit_in(&repository().display().to_string())
}

/// The commit of a work tree. Results of earlier runs do not count as changes.
fn commit_in(tree: &str) -> String {
    let commit = first_line("git", &["-C", tree, "rev-parse", "--short=12", "HEAD"]);
    let status = ["-C", tree, "status", "--porcelain", "--untracked-files=no", "--"];
    let changed = first_line("git", &[&status[..], &WITHOUT_RESULTS].concat());
    match changed.as_str() {
        "unknown" => commit,
        _ => format!("{commit} with changes"),
    }
}

/// The time in seconds, and the date in UTC.
pub(crate) fn date() -> String {
    first_line("date", &["-u", "+%Y-%m-%dT%H:%M:%SZ"])
}

/// The node and the compiler with their versions.
pub(crate) fn versions() -> Vec<(String, String)> {
    let node = binary().display().to_string();
    vec![
        (PROGRAM.to_owned(), first_line(&node, &["--version"])),
        ("rustc".to_owned(), first_line("rustc", &["--version"])),
    ]
}

/// The device and the file system of a directory, from the mount table.
pub(crate) fn disk(dir: &Path) -> String {
    let mounts = std::fs::read_to_string("/proc/mounts").unwrap_or_default();
    let dir = dir.canonicalize().unwrap_or_else(|_| dir.to_owned());
    let mount = |line: &str| {
        let mut fields = line.split(' ');
        let (device, point, kind) = (fields.next()?, fields.next()?, fields.next()?);
        dir.starts_with(point).then(|| (point.len(), format!("{kind} on {device}")))
    };
    let longest = mounts.lines().filter_map(mount).max();
    longest.map_or_else(|| "unknown".to_owned(), |(_, text)| text)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::fs;

    use super::*;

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
}
