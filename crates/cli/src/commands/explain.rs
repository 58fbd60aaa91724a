//! `acquaint explain`: the links between two identifiers, or all links of one customer.

use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use acquaint_api::profiles::{
    ExplanationBody, ExplanationVerdict, GraphBody, LinkBody, RefusalBody, Share, SinceBody,
};
use anyhow::Context;
use clap::Args;

use crate::connect::{self, Connection, ReadArguments};
use crate::exit::Exit;
use crate::terminal::{self, counted, fitted, minute, printable, withheld_text};

const PENDING: &str = "identity resolution is pending: the result may change shortly";

/// The arguments of an explanation.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Identifier as namespace:value, or a profile id (pf_…)
    #[arg(value_parser = connect::key)]
    a: String,
    /// Second identifier; without it, all links of the customer are printed
    #[arg(value_parser = connect::key)]
    b: Option<String>,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Write a drawing of the customer's identifiers and links; - for standard output
    #[arg(long, value_name = "FILE", conflicts_with_all = ["b", "json"])]
    svg: Option<PathBuf>,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let at = arguments.reading.into();
    if let Some(path) = &arguments.svg {
        write(path, &client.picture(&arguments.a, &at).await?)?;
    } else if let Some(b) = &arguments.b {
        let explanation = client.explain(&arguments.a, b, &at).await?;
        let is_unknown = explanation.verdict == ExplanationVerdict::Unknown;
        match arguments.json {
            true => terminal::print_json(&explanation)?,
            // The same as after the lookup of an unknown identifier.
            false if is_unknown => eprintln!("acquaint: {}", printable(&explanation.summary)),
            false => terminal::print(&fitted(&explanation_text(&explanation)))?,
        }
        if is_unknown {
            return Ok(Exit::NotFound);
        }
    } else {
        let graph = client.graph(&arguments.a, &at).await?;
        terminal::note_claims(&graph.claims);
        match arguments.json {
            true => terminal::print_json(&graph)?,
            false => terminal::print(&fitted(&graph_text(&graph)))?,
        }
    }
    Ok(Exit::Success)
}

fn write(path: &Path, drawing: &str) -> anyhow::Result<()> {
    if path.as_os_str() == "-" {
        return Ok(terminal::print(drawing)?);
    }
    let write = || {
        let mut file = File::create(path)?;
        // An earlier drawing keeps its mode when it is replaced.
        terminal::restrict(&file);
        file.write_all(drawing.as_bytes())
    };
    write().with_context(|| format!("cannot write {}", path.display()))?;
    eprintln!("wrote {}", path.display());
    Ok(())
}

/// All links of a customer.
fn graph_text(graph: &GraphBody) -> String {
    let members = graph.nodes.iter().filter(|node| node.share != Share::None);
    let omitted: u64 = graph.omitted.iter().map(|omitted| omitted.count).sum();
    let count = counted(members.count() as u64 + omitted, "identifier");
    let mut lines = vec![format!("{}: {count}", graph.id)];
    lines.extend(graph.links.iter().map(link));
    let left = graph.omitted.iter();
    lines.extend(left.map(|left| format!("  and {} more of {}", left.count, left.namespace)));
    lines.extend(graph.refusals.iter().map(refusal));
    if graph.refusals_omitted > 0 {
        let more = counted(graph.refusals_omitted, "refused link");
        lines.push(format!("  and {more}"));
    }
    if graph.truncated {
        lines.push("the customer is too large to show whole: some links are missing".to_owned());
    }
    if !graph.withheld.is_empty() {
        lines.push(withheld_text(&graph.withheld));
    }
    if graph.pending {
        lines.push(PENDING.to_owned());
    }
    lines.push(String::new());
    lines.join("\n")
}

/// The links or refusals between two identifiers.
fn explanation_text(explanation: &ExplanationBody) -> String {
    let mut lines = vec![printable(&explanation.summary)];
    lines.extend(explanation.path.iter().map(link));
    lines.extend(explanation.refusals.iter().map(refusal));
    if !explanation.withheld.is_empty() {
        lines.push(withheld_text(&explanation.withheld));
    }
    if explanation.pending {
        lines.push(PENDING.to_owned());
    }
    lines.push(String::new());
    lines.join("\n")
}

/// An accepted link: its ends, its evidence and its beginning.
pub(super) fn link(link: &LinkBody) -> String {
    let mut text =
        format!("  {} = {}\n    rule {}", printable(&link.a), printable(&link.b), link.rule);
    if let Some(through) = &link.through {
        text.push_str(&format!(", through {}", printable(through)));
    }
    if let Some(fact) = &link.fact {
        text.push_str(&format!(", fact {fact}"));
    }
    text.push_str(&days(link.days, &link.first_day, &link.last_day));
    text.push_str(&evidence(&link.sources, &link.sample_message_ids));
    if link.weakest {
        text.push_str(" (weakest link)");
    }
    text.push_str(&format!("\n    {}", since(&link.since)));
    if link.claimed {
        text.push_str("; only a page claims it");
    }
    text
}

fn since(since: &SinceBody) -> String {
    let mut parts = Vec::new();
    if let Some(time) = &since.time {
        let bound = if since.or_earlier { " or earlier" } else { "" };
        parts.push(format!("since {}{bound}", minute(time)));
    }
    if let (Some(id), Some(source)) = (&since.message_id, &since.source) {
        parts.push(format!("by message {} from {}", printable(id), printable(source)));
    }
    parts.extend(since.unknown.map(|reason| format!("its message is unknown: {}", reason.says())));
    parts.join(", ")
}

/// A refused link: its ends, the reason and its evidence.
pub(super) fn refusal(refusal: &RefusalBody) -> String {
    let mut text = format!(
        "  {} ≠ {}\n    refused by {}: {}",
        printable(&refusal.a),
        printable(&refusal.b),
        refusal.rule,
        printable(&refusal.detail)
    );
    if let Some(fact) = &refusal.fact {
        text.push_str(&format!(", fact {fact}"));
    }
    text.push_str(&days(refusal.days, &refusal.first_day, &refusal.last_day));
    text.push_str(&evidence(&refusal.sources, &refusal.sample_message_ids));
    text
}

fn days(days: u64, first: &Option<String>, last: &Option<String>) -> String {
    let mut text = match days {
        0 => return String::new(),
        days => format!(": {}", counted(days, "day")),
    };
    match (first, last) {
        (Some(first), Some(last)) if first != last => {
            text.push_str(&format!(" from {first} to {last}"));
        }
        (Some(day), _) => text.push_str(&format!(" on {day}")),
        _ => {}
    }
    text
}

/// The sources and some messages.
fn evidence(sources: &[String], messages: &[String]) -> String {
    let mut text = String::new();
    for (word, names) in [("from", sources), ("for example in", messages)] {
        if !names.is_empty() {
            text.push_str(&format!(", {word} {}", printable(&names.join(", "))));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use expect_test::expect;

    use super::*;

    #[test]
    fn a_path_lists_its_links_with_their_evidence() {
        let explanation = serde_json::from_value(serde_json::json!({
            "a": "email:a@example.com", "b": "user_id:u1", "verdict": "same_profile", "summary": "one customer",
            "path": [{ "a": "email:a@example.com", "b": "user_id:u1", "rule": "same_asset_layer_2", "days": 2,
                       "firstDay": "2025-01-01", "lastDay": "2025-02-01", "sources": ["web"], "sampleMessageIds": ["m1"],
                       "through": "device_id:d1", "weakest": true,
                       "since": { "time": "2025-01-01T08:00:00.000Z", "orEarlier": true, "unknown": "expired" } }],
            "refusals": [], "pending": false
        }));
        expect![[r#"
            one customer
              email:a@example.com = user_id:u1
                rule same_asset_layer_2, through device_id:d1: 2 days from 2025-01-01 to 2025-02-01, from web, for example in m1 (weakest link)
                since 2025-01-01 08:00 UTC or earlier, its message is unknown: it has expired
        "#]].assert_eq(&explanation_text(&explanation.unwrap()));
    }

    #[test]
    fn a_customer_is_listed_with_refused_and_omitted_links() {
        let graph = serde_json::from_value(serde_json::json!({
            "id": "pf_x",
            "nodes": [{ "key": "user_id:u1", "namespace": "user_id", "value": "u1", "layer": 0, "share": "all" },
                      { "key": "user_id:u2", "namespace": "user_id", "value": "u2", "layer": 0, "share": "none" }],
            "links": [],
            "refusals": [{ "a": "user_id:u1", "b": "user_id:u2", "rule": "never_link", "detail": "ops said so", "days": 1,
                           "firstDay": "2025-01-01", "lastDay": "2025-01-01", "sources": ["web"], "sampleMessageIds": ["m1"],
                           "fact": "be26" }],
            "omitted": [{ "namespace": "anonymous_id", "layer": 3, "count": 12 }],
            "refusalsOmitted": 0, "truncated": false, "pending": false
        }));
        expect![[r#"
            pf_x: 13 identifiers
              and 12 more of anonymous_id
              user_id:u1 ≠ user_id:u2
                refused by never_link: ops said so, fact be26: 1 day on 2025-01-01, from web, for example in m1
        "#]].assert_eq(&graph_text(&graph.unwrap()));
    }
}
