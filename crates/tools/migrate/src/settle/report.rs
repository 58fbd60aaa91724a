//! The report of a conversion: what the new defaults change, and the step for each change.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use acquaint_node::Node;
use serde::{Deserialize, Serialize};

use super::changes::{Counts, FILE, Kind};
use super::{Findings, keys};
use crate::Error;

/// The name of the file with the text of the report.
const TEXT_FILE: &str = "report.txt";

/// The changes in all workspaces.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    workspaces: Vec<WorkspaceReport>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct WorkspaceReport {
    name: String,
    /// The number of lines of each kind in the file of profiles.
    changes: BTreeMap<String, u64>,
    facts_left_out: u64,
    /// The erasures whose removal or search goes on after the start.
    open_erasures: u64,
    keys_to_check: Vec<String>,
}

impl Report {
    /// The folder of the report in a data directory.
    pub const DIRECTORY: &str = "conversion-report";

    pub(super) fn new(node: &Node, found: &Findings, counts: &Counts) -> Self {
        let registry = node.local.workspaces();
        let mut workspaces = Vec::new();
        for workspace in registry.all() {
            let own = counts.iter().filter(|((name, _), _)| *name == workspace.name);
            let open_erasures = registry.erasures().read(workspace.id, |own| {
                own.open.values().filter(|progress| progress.searched().is_none()).count() as u64
            });
            workspaces.push(WorkspaceReport {
                name: workspace.name.clone(),
                changes: own.map(|((_, kind), count)| (kind.clone(), *count)).collect(),
                facts_left_out: found.facts_left_out.get(&workspace.id).copied().unwrap_or(0),
                open_erasures: open_erasures.unwrap_or(0),
                keys_to_check: keys::of_unknown_origin(&registry.access_keys(workspace.id)),
            });
        }
        Self { workspaces }
    }

    pub(super) fn save(&self, directory: &Path) -> Result<(), Error> {
        let path = directory.join(TEXT_FILE);
        let write = || {
            let mut options = OpenOptions::new();
            let mut file =
                options.write(true).create(true).truncate(true).mode(0o600).open(&path)?;
            writeln!(file, "{self}")?;
            file.sync_data()
        };
        write().map_err(Error::io("write", &path))
    }
}

impl WorkspaceReport {
    /// Each finding with its step.
    fn findings(&self) -> Vec<(String, &'static str)> {
        let mut findings = Vec::new();
        for kind in Kind::ALL {
            if let Some(count) = self.changes.get(kind.name()) {
                let (subject, step) = words(kind);
                findings.push((format!("{subject}: {count} ({})", kind.name()), step));
            }
        }
        if let count @ 1.. = self.facts_left_out {
            let step = "The log names each with its reason. State those again that you still need.";
            findings.push((format!("Operator facts that are left out: {count}"), step));
        }
        if let count @ 1.. = self.open_erasures {
            let step = "They go on after the start. `acquaint erasures list` shows their receipts.";
            findings
                .push((format!("Erasures that still remove or search messages: {count}"), step));
        }
        if !self.keys_to_check.is_empty() {
            let ids = self.keys_to_check.join(", ");
            let step = "They stay valid. If you have removed one from the configuration file, end \
                        it with `acquaint key revoke`.";
            findings.push((format!("Rotated keys that the file does not have: {ids}"), step));
        }
        findings
    }
}

/// The subject of a kind of change, and the step for it.
fn words(kind: Kind) -> (&'static str, &'static str) {
    match kind {
        Kind::Claims => (
            "Profiles whose reads leave out a part that only a page or a chat has linked",
            "Nothing is deleted. Send these links from a server, or set `trust_pages`.",
        ),
        Kind::Regrouped => (
            "Profiles that are divided or joined differently, by their old ids",
            "Check them with `acquaint explain`. Their opt-outs hold for every part.",
        ),
        Kind::GrantOfBrowser => (
            "Grants that now bind only their browser",
            "Send grants from a server or with a proved login, or set `trust_pages`.",
        ),
        Kind::GrantEnded => (
            "Grants that an opt-out now ends",
            "Update the lists that you have taken from this workspace.",
        ),
        Kind::OptOutCopied => (
            "Opt-outs that were copied to a customer",
            "None is needed. A later grant of the customer stands.",
        ),
        Kind::Crowd => (
            "Addresses with more customers than an opt-out reaches",
            "State the opt-out for each of their customers.",
        ),
    }
}

impl Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for workspace in &self.workspaces {
            writeln!(f, "Workspace `{}`", workspace.name)?;
            let findings = workspace.findings();
            if findings.is_empty() {
                writeln!(f, "  The new defaults change no profile and no grant.")?;
            }
            for (finding, step) in findings {
                writeln!(f, "  {finding}\n    Step: {step}")?;
            }
        }
        write!(f, "The profile ids are in {}/{FILE} in the data directory.", Self::DIRECTORY)
    }
}
