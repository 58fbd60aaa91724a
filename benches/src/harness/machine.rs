//! Facts about a run: commit, versions and disk.

use std::path::Path;
use std::process::Command;

use acquaint_testing::{binary, repository};

use super::options::Options;

/// The name of the measured program among the versions.
pub(crate) const PROGRAM: &str = "acquaint";
/// Git pathspecs that exclude the files that the benchmarks write.
const WITHOUT_RESULTS: [&str; 5] = [
    ":!README.md",
    ":!benches/history.ndjson",
    ":!benches/results",
    ":!docs/benchmarks.md",
    ":!docs/pictures/benchmarks-*",
];

/// The first line of a program's output, or `unknown`.
pub fn first_line(program: &str, arguments: &[&str]) -> String {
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
pub fn commit_in(tree: &str) -> String {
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
