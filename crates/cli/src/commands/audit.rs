//! `acquaint audit`: who read or changed what, and why.

use std::collections::VecDeque;

use acquaint_api::audit::{AuditLine, AuditQuery};
use anyhow::Context;
use clap::Args;

use crate::connect::{self, Connection, ReadArguments, each_line};
use crate::exit::Exit;
use crate::terminal::{self, counted, printable, table};

/// The rows of a table. The JSON has no limit.
const ROWS_MAX: usize = 1_000;

/// The arguments of `audit`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Only requests about this customer, also under another profile: an identifier as
    /// namespace:value, or a profile id (pf_…)
    #[arg(long, value_name = "KEY", value_parser = connect::key)]
    customer: Option<String>,
    /// Only requests with the access key that has this id
    #[arg(long, value_name = "ID")]
    key: Option<String>,
    /// Only requests with this action, such as read_profile
    #[arg(long, value_name = "ACTION")]
    action: Option<String>,
    /// Only requests at or after this time (RFC 3339)
    #[arg(long, value_name = "TIME")]
    from: Option<String>,
    /// Only requests before this time (RFC 3339)
    #[arg(long, value_name = "TIME")]
    to: Option<String>,
    /// Print one JSON object per line, in the form of the API
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Arguments { customer, key, action, from, to, json, connection, reading } = arguments;
    let query = AuditQuery { customer, key, action, from, to, at: reading.into() };
    let response = connection.client()?.audit(&query).await?;
    let (mut latest, mut omitted) = (VecDeque::new(), 0_u64);
    each_line(response, |line| {
        if json {
            terminal::print(&format!("{}\n", String::from_utf8_lossy(line)))?;
            return anyhow::Ok(());
        }
        let line: AuditLine =
            serde_json::from_slice(line).context("cannot read a record of the audit log")?;
        latest.push_back(line);
        if latest.len() > ROWS_MAX {
            latest.pop_front();
            omitted += 1;
        }
        Ok(())
    })
    .await?;
    if json {
        return Ok(Exit::Success);
    }
    if omitted > 0 {
        let omitted = counted(omitted, "earlier record");
        eprintln!("{omitted} left out: use --to or --json");
    }
    terminal::print(&text(latest))?;
    Ok(Exit::Success)
}

fn text(lines: VecDeque<AuditLine>) -> String {
    if lines.is_empty() {
        return "no records\n".to_owned();
    }
    let heading = ["time (UTC)", "key", "surface", "action", "about", "outcome", "reason"];
    table(heading, lines.iter().map(row))
}

fn row(line: &AuditLine) -> [String; 7] {
    // To the second.
    let time = line.time.get(..19).unwrap_or(&line.time).replacen('T', " ", 1);
    let action = match &line.repeats {
        Some(repeats) => format!("{} ({} times)", line.action, repeats.count),
        None => line.action.clone(),
    };
    let surface = line.surface.as_str().to_owned();
    let reason = line.reason.clone().unwrap_or_default();
    [time, line.key.clone(), surface, action, about(line), line.outcome.clone(), reason]
        .map(|text| printable(&text))
}

/// The object and the customers. The first is the profile that showed the wanted customer's data.
fn about(line: &AuditLine) -> String {
    if line.all_customers {
        return "all customers".to_owned();
    }
    let first = line.shown_as.first().or(line.customers.first());
    let customers = first.map(|first| match line.customers.len() {
        0 | 1 => first.clone(),
        count => format!("{first} and {} more", count - 1),
    });
    let mark = line.incomplete.then(|| "incomplete".to_owned());
    Vec::from_iter([line.object.clone(), customers, mark].into_iter().flatten()).join(", ")
}

#[cfg(test)]
mod tests {
    use acquaint_api::audit::{AuditRepeats, Surface};

    use super::*;

    #[test]
    fn a_request_is_a_row() {
        let line = |action: &str, customers: &[&str]| AuditLine {
            time: "2026-01-02T03:04:05.678Z".to_owned(),
            key: "agent-desk".to_owned(),
            surface: Surface::Api,
            action: action.to_owned(),
            customers: customers.iter().map(|&id| id.to_owned()).collect(),
            outcome: "ok".to_owned(),
            ..AuditLine::default()
        };
        let read = AuditLine {
            reason: Some("ticket 4711".to_owned()),
            shown_as: vec!["pf_b".to_owned()],
            ..line("read_profile", &["pf_a", "pf_b"])
        };
        let export = AuditLine { all_customers: true, ..line("export_customers", &[]) };
        let polls = AuditLine {
            surface: Surface::Console,
            object: Some("vip".to_owned()),
            repeats: Some(AuditRepeats { count: 9, since: String::new() }),
            ..line("read_members", &["pf_a"])
        };
        let expected = "\
time (UTC)           key         surface  action                  about            outcome  reason
2026-01-02 03:04:05  agent-desk  api      read_profile            pf_b and 1 more  ok       ticket 4711
2026-01-02 03:04:05  agent-desk  api      export_customers        all customers    ok
2026-01-02 03:04:05  agent-desk  console  read_members (9 times)  vip, pf_a        ok
";
        assert_eq!(text(VecDeque::from([read, export, polls])), expected);
        assert_eq!(text(VecDeque::new()), "no records\n");
    }
}
