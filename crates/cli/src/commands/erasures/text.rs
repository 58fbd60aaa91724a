//! Previews, receipts and rounds of the scrub as text.

use acquaint_api::erasure::{
    ErasureBody, ErasureCounts, ErasurePreviewBody, ErasureStepBody, ErasuresBody,
};
use acquaint_api::scrub::{ScrubBody, ScrubNodeBody};

use crate::terminal::{counted, grouped, minute, printable, program, quoted, table, wrapped};

pub(super) fn counts(counts: &ErasureCounts) -> String {
    let ErasureCounts { profiles, identifiers, interactions, .. } = *counts;
    let all = [(profiles, "profile"), (identifiers, "identifier"), (interactions, "interaction")];
    all.map(|(count, noun)| counted(count, noun)).join(", ")
}

pub(super) fn preview(body: &ErasurePreviewBody) -> String {
    let mut text = format!("to erase: {}\n", counts(&body.counts));
    for one in &body.identifiers {
        let kept = if one.has_fact {
            "stays in an operator fact"
        } else {
            "shared: others keep their data"
        };
        let treatment = one.mode.map_or(kept, |mode| mode.as_str());
        text += &format!("  {} ({treatment})\n", printable(&one.key));
    }
    for safeguard in &body.safeguards {
        text += &format!("  safeguard: {}\n", printable(&safeguard.says()));
    }
    for key in &body.unknown {
        text += &format!("! {} has no profile: check its spelling\n", printable(key));
    }
    text
}

pub(super) fn receipt(body: &ErasureBody) -> String {
    let mut text = format!("erasure {}: {}\n", printable(&body.id), status(body));
    let mut line = |name: &str, value: String| text += &format!("  {name:<10} {value}\n");
    line("mode", mode(body));
    line("requested", minute(&body.requested));
    line("extent", counts(&body.counts));
    line("answers", step(&body.answers));
    line("search", step(&body.search));
    line("files", step(&body.files));
    for node in &body.nodes {
        let open = if node.removed { "removed without a scrub" } else { "not scrubbed yet" };
        let done = node.scrubbed.as_ref().map(|time| format!("scrubbed {}", minute(time)));
        line("", format!("node {}: {}", node.node, done.as_deref().unwrap_or(open)));
    }
    line("backups", step(&body.backups));
    text += &exceptions(&body.exceptions);
    if body.files.done.is_none() {
        text += &format!("to free the files now: {} erasures scrub --wait\n", program());
    }
    text
}

pub(super) fn exceptions(sentences: &[String]) -> String {
    let sentences = sentences.iter().map(|one| wrapped(&printable(one), "  "));
    let text: String = sentences.collect();
    if text.is_empty() { text } else { format!("out of reach:\n{text}") }
}

pub(super) fn list(body: &ErasuresBody) -> String {
    if body.erasures.is_empty() && body.next.is_none() {
        return "no erasures\n".to_owned();
    }
    let rows = body.erasures.iter().map(|one| {
        let interactions = grouped(one.counts.interactions);
        [printable(&one.id), minute(&one.requested), mode(one), status(one), interactions]
    });
    let next =
        body.next.as_ref().map(|page| format!("continue with list --page {}\n", quoted(page)));
    table(["id", "requested", "mode", "status", "interactions"], rows) + &next.unwrap_or_default()
}

pub(super) fn scrub(body: &ScrubBody) -> String {
    let Some(started) = &body.started else { return "no scrub yet\n".to_owned() };
    let state = if body.complete { "complete" } else { "in progress" };
    let mut text = format!("scrub of {}: {state}\n", minute(started));
    for node in &body.nodes {
        text += &match node.scrubbed.as_ref().filter(|_| node.round >= body.round) {
            Some(time) => format!("  node {}: scrubbed {}\n", node.node, minute(time)),
            None => format!("  {}\n", open_node(node)),
        };
    }
    text
}

pub(super) fn open_node(node: &ScrubNodeBody) -> String {
    format!("node {}: {}", node.node, printable(node.activity.as_deref().unwrap_or("not finished")))
}

fn status(body: &ErasureBody) -> String {
    format!("{}{}", body.status.as_str(), if body.overdue { ", overdue" } else { "" })
}

fn mode(body: &ErasureBody) -> String {
    format!("{}{}", body.mode.as_str(), if body.lifted.is_some() { ", lifted" } else { "" })
}

fn step(step: &ErasureStepBody) -> String {
    match &step.done {
        Some(time) => format!("done {}", minute(time)),
        None => format!("due {}", minute(&step.due)),
    }
}
