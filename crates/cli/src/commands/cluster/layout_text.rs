//! A layout and its moves as text.

use acquaint_api::cluster::{LayoutBody, LayoutGroupBody, LayoutNodeBody, MoveStep};
use indicatif::HumanBytes;

use crate::terminal::{counted, printable, table};

pub(super) fn layout_text(layout: &LayoutBody) -> String {
    let mut text = match (layout.version, layout.replicas) {
        (0, _) => "no layout: every node holds every group".to_owned(),
        (version, None) => format!("layout {version}: full replication"),
        (version, Some(count)) => format!("layout {version}: {}", counted(count.into(), "replica")),
    };
    if layout.bytes_per_second_max > 0 {
        text += &format!(", each transfer at most {}/s", HumanBytes(layout.bytes_per_second_max));
    }
    text += "\n\n";
    if !layout.nodes.is_empty() {
        let heading = ["node", "zone", "role", "anchors groups", "holds", "capacity"];
        text += &table(heading, layout.nodes.iter().map(|node| node_row(layout, node)));
        text += "\n";
    }
    let groups = layout.groups.iter().map(|group| group_row(layout, group));
    text += &table(["group", "size", "voters", "moves"], groups);
    format!("{text}\n{}{}", warnings_text(layout.warnings.iter()), progress_text(layout))
}

pub(super) fn warnings_text<'a>(warnings: impl Iterator<Item = &'a String>) -> String {
    warnings.fold(String::new(), |text, warning| format!("{text}! {}\n", printable(warning)))
}

/// The work that is left, with a line for each running transfer.
pub(super) fn progress_text(layout: &LayoutBody) -> String {
    if layout.moves.is_empty() {
        return "nothing to move\n".to_owned();
    }
    let copies = layout.moves.iter().filter(|one| one.step == MoveStep::Copy).count();
    let mut text = format!(
        "{} to move in {}, and {}\n",
        HumanBytes(layout.move_bytes),
        counted(copies as u64, "transfer"),
        counted((layout.moves.len() - copies) as u64, "other change")
    );
    for one in &layout.moves {
        let group = layout.groups.iter().find(|group| group.group == one.group);
        if let (Some(copied), Some(group)) = (one.copied_bytes.map(HumanBytes), group) {
            let (name, node) = (printable(&one.group), one.node);
            text += &format!("  {name} to node {node}: {copied} of about {}\n", size(group.bytes));
        }
    }
    text
}

fn size(bytes: Option<u64>) -> String {
    bytes.map_or("unknown".to_owned(), |bytes| HumanBytes(bytes).to_string())
}

fn node_row(layout: &LayoutBody, node: &LayoutNodeBody) -> [String; 6] {
    let role = match layout.groups.iter().any(|group| group.voters.contains(&node.node)) {
        true => "voter",
        false if node.read_replica => "read replica",
        false => "learner",
    };
    [
        node.node.to_string(),
        printable(&node.zone),
        role.to_owned(),
        node.anchors_groups.to_string(),
        size(Some(node.bytes)),
        size((node.capacity_bytes > 0).then_some(node.capacity_bytes)),
    ]
}

fn group_row(layout: &LayoutBody, group: &LayoutGroupBody) -> [String; 4] {
    let voter = |id: &u64| match layout.nodes.iter().find(|node| node.node == *id) {
        Some(node) if !node.zone.is_empty() => format!("{id} ({})", printable(&node.zone)),
        _ => id.to_string(),
    };
    let voters: Vec<String> = group.voters.iter().map(voter).collect();
    let mut moves = Vec::new();
    for step in
        [MoveStep::Copy, MoveStep::CatchUp, MoveStep::Promote, MoveStep::Demote, MoveStep::Drop]
    {
        let same = layout.moves.iter().filter(|one| one.group == group.group && one.step == step);
        let nodes: Vec<String> = same.map(|one| one.node.to_string()).collect();
        moves
            .extend((!nodes.is_empty()).then(|| format!("{} {}", step.phrase(), nodes.join(", "))));
    }
    [printable(&group.group), size(group.bytes), voters.join(", "), moves.join("; ")]
}
