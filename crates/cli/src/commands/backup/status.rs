//! `acquaint backup status` and `forget`: whether the backup can be restored, as a node knows it.

use acquaint_api::cluster::BackupBody;

use crate::exit::Exit;
use crate::terminal::{self, counted, printable, program};

/// Prints the state. It is a failure unless the last point can be restored.
pub(super) fn print(status: &BackupBody, json: bool) -> anyhow::Result<Exit> {
    match json {
        true => terminal::print_json(status)?,
        false => terminal::print(&text(status))?,
    }
    let is_well = status.problem.is_none() && status.restore_point.is_some();
    Ok(if is_well { Exit::Success } else { Exit::Failure })
}

fn text(status: &BackupBody) -> String {
    let mut lines = vec![match status.url.as_str() {
        "" => "this node has no backup: backup.url is not set".to_owned(),
        url => format!("backup in {url}"),
    }];
    let row = |name: &str, value: &String| format!("  {name:<15}{value}");
    lines.extend(status.restore_point.iter().map(|time| row("restore point", time)));
    lines.extend(status.base.iter().map(|time| row("base", time)));
    lines.extend(status.writing.map(|base| row("writing", &counted(base.rows, "row"))));
    lines.extend(status.problem.iter().map(|problem| format!("! {problem}")));
    lines.extend(status.base_error.iter().map(|error| format!("! the last base: {error}")));
    lines.extend(warnings(status));
    lines.iter().map(|line| printable(line) + "\n").collect()
}

/// The places in which pruned data can remain.
pub(super) fn warnings(status: &BackupBody) -> impl Iterator<Item = String> {
    let restarted = status.restarted.as_ref().map(|time| {
        format!(
            "! the backup began anew in an empty target at {time}: once the earlier one is \
             deleted, run `{} backup forget`",
            program()
        )
    });
    let versions =
        "! the bucket keeps versions, also of pruned data: let noncurrent versions expire";
    restarted.into_iter().chain(status.versioned.then(|| versions.to_owned()))
}
