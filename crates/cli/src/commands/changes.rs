//! `acquaint changes`: the changes of customers, as another system receives them.

use acquaint_api::changes::{ChangeBody, ChangeCause, ChangeCursor, ChangesBody, ChangesQuery};
use acquaint_api::limits::{CHANGES_PAGE_DEFAULT, CHANGES_WAIT_SECONDS_MAX};
use clap::Args;

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, printable};

/// The arguments of `changes`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    connection: Connection,
    /// Cursor that the previous page printed; without it, the changes from now on
    #[arg(long, value_name = "CURSOR")]
    cursor: Option<ChangeCursor>,
    /// Print changes until interrupted
    #[arg(long)]
    follow: bool,
    /// Changes after which a page ends, at most 1,000
    #[arg(long, value_name = "NUMBER", default_value_t = CHANGES_PAGE_DEFAULT)]
    limit: usize,
    /// Print each response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let limit = Some(arguments.limit);
    let mut query = ChangesQuery { cursor: arguments.cursor, limit, ..ChangesQuery::default() };
    loop {
        let page = client.changes(&query).await?;
        if arguments.json {
            terminal::print_json(&page)?;
        } else if !page.changes.is_empty() {
            terminal::print(&text(&page))?;
        }
        if !arguments.follow {
            let end = if page.more { "more changes" } else { "no more changes yet" };
            eprintln!("{end}: continue with --cursor {}", page.cursor);
            return Ok(Exit::Success);
        }
        query.cursor = Some(page.cursor);
        query.wait_seconds = CHANGES_WAIT_SECONDS_MAX;
    }
}

fn text(page: &ChangesBody) -> String {
    page.changes.iter().map(|change| line(change) + "\n").collect()
}

fn line(change: &ChangeBody) -> String {
    let ids = |ids: &[String]| match ids.is_empty() {
        true => "none".to_owned(),
        false => ids.join(", "),
    };
    let fact = change.fact.as_deref().unwrap_or_default();
    let cause = change.cause.map(|cause| match cause {
        ChangeCause::Message => "new messages".to_owned(),
        ChangeCause::Retraction => "revoked messages".to_owned(),
        ChangeCause::Fact => format!("fact {fact}"),
        ChangeCause::Undo => format!("fact {fact} undone"),
        ChangeCause::Step => "pending work of an earlier change".to_owned(),
        ChangeCause::Rules => "new rules".to_owned(),
        ChangeCause::OrderSources => "orders of other sources count".to_owned(),
        ChangeCause::TooMany => "one change of very many profiles".to_owned(),
        ChangeCause::Missed => "earlier changes are deleted".to_owned(),
    });
    let messages = printable(&change.sample_message_ids.join(", "));
    let sections = printable(&change.sections.join(", "));
    let details: Vec<String> = cause
        .into_iter()
        .chain((!messages.is_empty()).then_some(messages))
        .chain((!sections.is_empty()).then_some(sections))
        .collect();
    let profiles = match (&change.old, &change.new) {
        (old, new) if old.is_empty() && new.is_empty() => "every profile".to_owned(),
        (old, new) if old == new => ids(new),
        (old, new) => format!("{} → {}", ids(old), ids(new)),
    };
    let details =
        if details.is_empty() { String::new() } else { format!(" ({})", details.join("; ")) };
    format!("{}: {profiles}{details}", change.kind.as_str())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_line_has_the_profiles_and_the_reason() {
        for (change, expected) in [
            (
                serde_json::json!({"kind": "merged", "old": ["pf_a", "pf_b"], "new": ["pf_a"], "cause": "message", "sampleMessageIds": ["m1"]}),
                "merged: pf_a, pf_b → pf_a (new messages; m1)",
            ),
            (
                serde_json::json!({"kind": "gone", "old": ["pf_a"], "new": [], "cause": "undo", "fact": "be26"}),
                "gone: pf_a → none (fact be26 undone)",
            ),
            (
                serde_json::json!({"kind": "updated", "old": ["pf_a"], "new": ["pf_a"], "cause": "message", "sections": ["traits", "activeDays"]}),
                "updated: pf_a (new messages; traits, activeDays)",
            ),
            (
                serde_json::json!({"kind": "everything", "old": [], "new": [], "cause": "rules"}),
                "everything: every profile (new rules)",
            ),
        ] {
            assert_eq!(line(&serde_json::from_value(change).unwrap()), expected);
        }
    }
}
