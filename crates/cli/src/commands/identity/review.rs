//! `acquaint identity merges` and `candidates`: the decisions of the resolver that can be wrong,
//! each with the command that corrects it.

use acquaint_api::limits::REVIEW_PAGE_MAX;
use acquaint_api::review::{
    MergeBody, MergeCandidateBody, MergeCandidatesBody, MergedProfileBody, MergesBody, MergesQuery,
    ReviewQuery,
};
use clap::Args;

use crate::commands::explain;
use crate::connect::Reader;
use crate::exit::Exit;
use crate::terminal::{minute, printable, program, quoted};

const MORE: &str = "there can be more: raise --limit, or add --all\n";

/// The length of a list.
#[derive(Clone, Copy, Debug, Args)]
struct Length {
    /// Number of entries
    #[arg(long, value_name = "N", default_value_t = 20)]
    limit: usize,
    /// List all entries
    #[arg(long, conflicts_with = "limit")]
    all: bool,
}

impl Length {
    /// The size of the page that follows this number of entries. `None` if there are enough.
    fn page_after(self, entries: usize) -> Option<usize> {
        let left = if self.all { REVIEW_PAGE_MAX } else { self.limit.saturating_sub(entries) };
        (left > 0).then_some(left.min(REVIEW_PAGE_MAX))
    }
}

#[derive(Debug, Args)]
pub(super) struct Merges {
    /// List only the recent merges and splits, latest first
    #[arg(long)]
    recent: bool,
    #[command(flatten)]
    length: Length,
    #[command(flatten)]
    reader: Reader,
}

#[derive(Debug, Args)]
pub(super) struct Candidates {
    #[command(flatten)]
    length: Length,
    #[command(flatten)]
    reader: Reader,
}

pub(super) async fn merges(arguments: Merges) -> anyhow::Result<Exit> {
    let (client, at, output) = arguments.reader.open()?;
    let mut all = MergesBody::default();
    while let Some(limit) = arguments.length.page_after(all.merges.len()) {
        let recent = arguments.recent.then_some(true);
        let query = MergesQuery { limit: Some(limit), page: all.next.take(), recent };
        let page = client.merges(&query, &at).await?;
        all.merges.extend(page.merges);
        all.next = page.next;
        if all.next.is_none() {
            break;
        }
    }
    output.print(&all, |all| list(all.merges.iter().map(merge), "no merges\n", all.next.is_some()))
}

pub(super) async fn candidates(arguments: Candidates) -> anyhow::Result<Exit> {
    let (client, at, output) = arguments.reader.open()?;
    let mut all = MergeCandidatesBody::default();
    while let Some(limit) = arguments.length.page_after(all.candidates.len()) {
        let query = ReviewQuery { limit: Some(limit), page: all.next.take() };
        let page = client.merge_candidates(&query, &at).await?;
        all.candidates.extend(page.candidates);
        all.next = page.next;
        if all.next.is_none() {
            break;
        }
    }
    output.print(&all, |all| {
        list(all.candidates.iter().map(candidate), "no candidates\n", all.next.is_some())
    })
}

fn list(entries: impl Iterator<Item = String>, none: &str, has_more: bool) -> String {
    let text = entries.collect::<Vec<_>>().join("\n");
    match (has_more, text.is_empty()) {
        (true, _) => format!("{text}\n{MORE}"),
        (false, true) => none.to_owned(),
        (false, false) => text,
    }
}

/// A merge with its link, and the commands for the case that it is wrong.
pub(super) fn merge(merge: &MergeBody) -> String {
    let time = merge.time.as_deref().map(minute).unwrap_or_default();
    let doubts = Vec::from_iter(merge.doubts.iter().map(|doubt| doubt.says())).join(", ");
    let mut text = format!("{time}  {} {doubts}", merge.kind.as_str()).trim().to_owned();
    if let Some([own, other]) = &merge.names {
        text.push_str(&format!(": {} and {}", printable(own), printable(other)));
    }
    let mut lines = vec![text];
    lines.extend(merge.link.as_ref().map(explain::link));
    if merge.link.is_none() {
        lines.push(format!("  before: {}", profiles(&merge.old)));
        lines.push(format!("  after: {}", profiles(&merge.new)));
    }
    if let Some(keys) = &merge.keys {
        lines.push(format!("  if wrong: {}", command("facts add never-link", keys)));
        lines.push(format!("  and then: {}", command("identity wrong-merge", keys)));
    } else if let Some(ids) = &merge.separated {
        lines.push(format!("  report: {}", command("identity wrong-merge", ids)));
    }
    lines.join("\n") + "\n"
}

fn candidate(candidate: &MergeCandidateBody) -> String {
    let refusal = &candidate.refusal;
    let join = command("facts add must-link", &[refusal.a.clone(), refusal.b.clone()]);
    format!("{}\n  if one person: {join}\n", explain::refusal(refusal))
}

fn profiles(profiles: &[MergedProfileBody]) -> String {
    let names = profiles.iter().map(|one| printable(one.key.as_ref().unwrap_or(&one.id)));
    names.collect::<Vec<_>>().join(", ")
}

/// A command that can be pasted into a shell, whatever customers have written into its keys.
fn command(name: &str, keys: &[String; 2]) -> String {
    let [a, b] = keys.each_ref().map(|key| quoted(&printable(key)));
    format!("{} {name} {a} {b}", program())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use expect_test::expect;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_merge_is_printed_with_its_message_and_its_next_steps() {
        let (a, b) = ("user_id:eva", "email:o'neil@example.com");
        let body = json!({
            "kind": "merged", "cause": "message", "time": "2026-03-01T10:00:00.000Z",
            "link": {"a": a, "b": b, "rule": "same_asset_layer_1", "days": 1, "sources": [],
                "sampleMessageIds": [], "through": "phone:+12015550100", "weakest": false,
                "claimed": true,
                "since": {"time": "2026-03-01T10:00:00.000Z", "messageId": "o-2", "source": "web"}},
            "keys": [a, b], "doubts": ["guest", "shared_thing"],
            "old": [], "new": [], "truncated": false
        });
        expect![[r#"
            2026-03-01 10:00 UTC  merged with a guest, through a shared thing
              user_id:eva = email:o'neil@example.com
                rule same_asset_layer_1, through phone:+12015550100: 1 day
                since 2026-03-01 10:00 UTC, by message o-2 from web; only a page claims it
              if wrong: acquaint facts add never-link user_id:eva 'email:o'\''neil@example.com'
              and then: acquaint identity wrong-merge user_id:eva 'email:o'\''neil@example.com'
        "#]]
        .assert_eq(&merge(&serde_json::from_value(body).unwrap()));
    }
}
