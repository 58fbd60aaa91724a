//! The scripts of the repository: measurements in Python or JavaScript, and installers.

use std::io::{BufRead, BufReader};
use std::process::{Command, ExitStatus, Stdio};

use acquaint_testing::{binary, repository};

use crate::results::row::Row;

/// Runs a script on the measured program, and passes on each row that it prints.
pub(crate) fn measure(
    script: &str,
    arguments: &[String],
    mut record: impl FnMut(Row),
) -> Result<(), String> {
    let failed = |error: std::io::Error| format!("cannot run {script}: {error}");
    let mut command = command(script);
    let child = command.arg(binary()).args(arguments).stdout(Stdio::piped()).spawn();
    let mut child = child.map_err(failed)?;
    // The script runs to its end after a bad line too, so that it stops its node.
    let mut problem = None;
    for line in BufReader::new(child.stdout.take().expect("its output is piped")).lines() {
        match line.map_err(failed).and_then(|line| row(&line)) {
            Ok(row) => record(row),
            Err(reason) => problem = problem.or(Some(reason)),
        }
    }
    succeeded(script, child.wait())?;
    problem.map_or(Ok(()), Err)
}

fn row(line: &str) -> Result<Row, String> {
    match serde_json::from_str::<Row>(line) {
        Ok(row) if !row.figures.is_empty() => Ok(row),
        Ok(_) => Err(format!("cannot read the row `{line}`: it has no figure")),
        Err(error) => Err(format!("cannot read the row `{line}`: {error}")),
    }
}

/// Installs the missing tools for a purpose of `deploy/install-tools.sh`.
/// Its output is no result, so it goes to standard error.
pub(crate) fn install(purpose: &str) -> Result<(), String> {
    let script = "deploy/install-tools.sh";
    succeeded(script, command(script).arg(purpose).stdout(std::io::stderr()).status())
}

/// A command that runs a script, by its path in the repository.
fn command(script: &str) -> Command {
    let mut command = Command::new(match script.rsplit('.').next() {
        Some("py") => "python3",
        Some("mjs") => "node",
        _ => "sh",
    });
    command.arg(repository().join(script)).env("PYTHONDONTWRITEBYTECODE", "1");
    command
}

fn succeeded(script: &str, status: std::io::Result<ExitStatus>) -> Result<(), String> {
    match status {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(format!("cannot complete {script}: {status}")),
        Err(error) => Err(format!("cannot run {script}: {error}")),
    }
}
