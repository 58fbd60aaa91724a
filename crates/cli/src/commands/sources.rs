//! `acquaint sources`: what became of the messages of each write key and import.

use acquaint_api::tracking::{LeftOutBody, SourceBody, SourcesBody};
use clap::Args;

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, grouped, minute, printable, table};

/// The arguments of `sources`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    connection: Connection,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let sources = arguments.connection.client()?.sources().await?;
    match arguments.json {
        true => terminal::print_json(&sources)?,
        false => terminal::print(&text(&sources))?,
    }
    Ok(Exit::Success)
}

fn text(body: &SourcesBody) -> String {
    let left_out = &body.left_out;
    if body.sources.is_empty() {
        return "no messages yet\n".to_owned();
    }
    let heading = ["source", "trust", "accepted", "duplicate", "rejected", "notes", "last message"];
    let mut text = table(heading, body.sources.iter().map(row));
    let remarks: Vec<_> = body.sources.iter().flat_map(remarks).collect();
    if !remarks.is_empty() {
        let heading = ["source", "verdict", "reason or note", "messages", "latest id", "detail"];
        text.push_str(&format!("\n{}", table(heading, remarks)));
        text.push_str(&format!("\n`{} identity doctor` says what to do\n", terminal::program()));
    }
    text.extend(body.sources.iter().filter_map(|source| connector(source, left_out)));
    if body.truncated {
        text.push_str("\nthe list is truncated\n");
    }
    text
}

fn row(source: &SourceBody) -> [String; 7] {
    [
        printable(&source.name),
        source.trust.clone(),
        grouped(source.accepted),
        grouped(source.duplicate),
        grouped(source.rejected),
        grouped(source.notes.iter().map(|note| note.messages).sum()),
        source.last_seen.as_deref().map_or_else(|| "never".to_owned(), minute),
    ]
}

/// The URL of a connector, its events on the node, and what it has left out of them.
fn connector(source: &SourceBody, left_out: &[LeftOutBody]) -> Option<String> {
    let connector = source.connector.as_ref()?;
    let title = printable(&format!("connector {}: {}", source.name, connector.url));
    if connector.events.is_empty() {
        return Some(format!("\n{title}\n"));
    }
    let rows = connector.events.iter().map(|events| {
        let failure = printable(events.failure.as_deref().unwrap_or_default());
        [printable(&events.outcome), grouped(events.count), minute(&events.last_seen), failure]
    });
    let events = table(["outcome", "events", "last event", "failure"], rows);
    let own = left_out.iter().filter(|one| one.connector == source.name);
    let reasons = Vec::from_iter(own.map(|one| {
        [
            printable(&one.outcome),
            grouped(one.count),
            minute(&one.last_seen),
            printable(&one.reason),
        ]
    }));
    if reasons.is_empty() {
        return Some(format!("\n{title}\n{events}"));
    }
    let reasons = table(["outcome", "left out", "last time", "reason"], reasons);
    Some(format!("\n{title}\n{events}\n{reasons}"))
}

/// The reasons and notes of a source, each with the id of its latest message.
fn remarks(source: &SourceBody) -> impl Iterator<Item = [String; 6]> {
    let rejected = source.reasons.iter().map(|reason| ("rejected", reason));
    let noted = source.notes.iter().map(|note| ("accepted", note));
    rejected.chain(noted).map(|(verdict, remark)| {
        let latest = remark.latest.first();
        let id = latest.and_then(|sample| sample.message_id.as_deref()).unwrap_or("(no id)");
        let detail = latest.and_then(|sample| sample.detail.as_deref()).unwrap_or_default();
        [
            printable(&source.name),
            verdict.to_owned(),
            printable(&remark.kind),
            grouped(remark.messages),
            printable(id),
            printable(detail),
        ]
    })
}

#[cfg(test)]
mod tests {
    use acquaint_api::tracking::{RemarkBody, SampleBody};

    use super::*;

    #[test]
    fn a_source_is_listed_with_its_problems() {
        let sample = SampleBody {
            message_id: Some("m-7".to_owned()),
            received: "2026-01-02T03:04:05.000Z".to_owned(),
            detail: Some("missing identifier".to_owned()),
        };
        let reason =
            RemarkBody { kind: "missing_identifier".to_owned(), messages: 2, latest: vec![sample] };
        let web = SourceBody {
            name: "web".to_owned(),
            trust: "public".to_owned(),
            accepted: 1_200,
            rejected: 2,
            reasons: vec![reason],
            last_seen: Some("2026-01-02T03:04:05.000Z".to_owned()),
            ..SourceBody::default()
        };
        let expected = "\
source  trust   accepted  duplicate  rejected  notes  last message
web     public  1,200     0          2         0      2026-01-02 03:04 UTC

source  verdict   reason or note      messages  latest id  detail
web     rejected  missing_identifier  2         m-7        missing identifier

`acquaint identity doctor` says what to do
";
        let body = SourcesBody { sources: vec![web], ..SourcesBody::default() };
        assert_eq!(text(&body), expected);
        assert_eq!(text(&SourcesBody::default()), "no messages yet\n");
    }
}
