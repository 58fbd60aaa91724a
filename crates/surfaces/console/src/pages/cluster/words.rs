//! The groups, workers and roles of a cluster, for a reader who does not operate it.

use acquaint_api::cluster::{NodeBody, NodeRole};

/// The kinds of workers, each with its task.
const TASKS: &[(&str, &str)] = &[
    ("annotator", "Have a language model read texts"),
    ("audit-pruner", "Delete old audit records"),
    ("audit-writer", "Write the audit log"),
    ("automatic-merges", "Merge duplicates"),
    ("backup-bases", "Make full backups"),
    ("backup-inspector", "Check the backup"),
    ("backup-points", "Back up recent changes"),
    ("clock", "Check the clocks of the servers"),
    ("comparison", "Compare the copies of the data"),
    ("disk-watcher", "Compare the free disk space of the servers"),
    ("eraser", "Erase customers"),
    ("erasure-tracker", "Follow the progress of erasures"),
    ("evidence-delivery", "Pass on new links between identifiers"),
    ("feed-copier", "Fetch changes from other servers"),
    ("feed-trimmer", "Shorten the list of recent changes"),
    ("identity-steps", "Merge and split profiles"),
    ("issuer-keys", "Keep single sign-on up to date"),
    ("layout", "Spread the data over the servers"),
    ("matcher", "Find duplicates"),
    ("measure-gauges", "Report measures to monitoring"),
    ("membership", "Keep this server in the cluster"),
    ("refolder", "Recalculate profiles"),
    ("retention", "Delete expired data"),
    ("scrub", "Clear deleted data from the files"),
    ("search-feeder", "Find the changes for the search"),
    ("search-indexer", "Keep the search up to date"),
    ("segment-evaluator", "Keep segments up to date"),
    ("source-counts", "Count the messages of sources"),
    ("startup", "Apply the settings at the start"),
    ("story-rules", "Apply changed rules for profiles"),
    ("verifier", "Check the files for damage"),
    ("webhook-sender", "Send webhooks"),
];

/// The task of a worker such as `evidence-delivery/anchors-0`.
pub(super) fn task(worker: &str) -> &'static str {
    let kind = worker.split_once('/').map_or(worker, |(kind, _)| kind);
    TASKS.iter().find(|(name, _)| *name == kind).map_or("Other work", |(_, task)| task)
}

/// The data of a group. Its number stays that of the name in commands.
pub(super) fn part(group: &str) -> String {
    match group.split_once('-') {
        Some(("anchors", number)) => format!("Interactions, part {number}"),
        Some(("identity", number)) => format!("Identities, part {number}"),
        _ if group == "registry" => "Settings".to_owned(),
        _ => group.to_owned(),
    }
}

pub(super) fn role(node: &NodeBody) -> &'static str {
    match node.role {
        NodeRole::Admitted => "no data yet",
        NodeRole::Learner if node.read_replica => "copy for reading",
        NodeRole::Learner => "receives copies",
        NodeRole::Voter => "full member",
    }
}

/// `1500` as `1.5 kB`.
pub(super) fn size(bytes: u64) -> String {
    let units = [(1e12, "TB"), (1e9, "GB"), (1e6, "MB"), (1e3, "kB")];
    match units.into_iter().find(|(length, _)| bytes as f64 >= *length) {
        Some((length, unit)) => format!("{:.1} {unit}", bytes as f64 / length),
        None => format!("{bytes} bytes"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_sizes_are_written_for_people() {
        assert_eq!(["registry", "anchors-1"].map(part), ["Settings", "Interactions, part 1"]);
        assert_eq!(["automatic-merges/1", "new"].map(task), ["Merge duplicates", "Other work"]);
        assert_eq!([999, 1_500_000].map(size), ["999 bytes", "1.5 MB"]);
    }
}
