//! `--runs`: lists the runs that have stored messages.

use acquaint_api::imports::{ImportRunBody, ImportRunsBody, ImportsQuery};
use acquaint_client::Client;
use acquaint_import::with_retries;
use anyhow::Context;

use crate::connect::url_flag;
use crate::terminal::{self, grouped, program, table};

/// Reads all pages, and prints the runs.
pub(super) async fn list(client: &Client, retries_max: u32, json: bool) -> anyhow::Result<()> {
    let mut all = ImportRunsBody::default();
    loop {
        let query = ImportsQuery::at(all.next.take());
        let page = with_retries(retries_max, || client.import_runs(&query)).await;
        all.add(page.context("cannot list the runs")?.0);
        if all.next.is_none() {
            break;
        }
    }
    if json {
        return terminal::print_json(&all);
    }
    if all.runs.is_empty() {
        return Ok(terminal::print("no run has stored messages\n")?);
    }
    let text = table(["RUN", "BEGAN", "SOURCE", "MESSAGES", "CONTENT"], all.runs.iter().map(row));
    let command = format!("{} import --undo RUN{}", program(), url_flag(client.address()));
    Ok(terminal::print(&format!("{text}to take a run back: {command}\n"))?)
}

fn row(run: &ImportRunBody) -> [String; 5] {
    let snapshot = run.snapshot.iter().map(|name| format!("snapshot {name}"));
    let events = run.events.iter().map(|(event, count)| format!("{} {event}", grouped(*count)));
    let content = Vec::from_iter(snapshot.chain(events)).join(", ");
    [&run.run, &run.began, &run.source, &grouped(run.messages), &content]
        .map(|text| terminal::printable(text))
}
