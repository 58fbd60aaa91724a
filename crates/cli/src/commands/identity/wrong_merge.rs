//! `acquaint identity wrong-merge`: who saw the data of two people while they were one customer.

use acquaint_api::review::wrong_merge::{WrongMergeBody, WrongMergeQuery};
use clap::Args;

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, minute, printable, wrapped};

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// One customer: an identifier as namespace:value, or a profile id
    a: String,
    /// The other one [default: the customer who has left this profile last]
    b: Option<String>,
    #[command(flatten)]
    connection: Connection,
    /// Print the signed report as JSON, which `acquaint verify` checks
    #[arg(long)]
    json: bool,
}

pub(super) async fn run(Arguments { a, b, connection, json }: Arguments) -> anyhow::Result<Exit> {
    let report = connection.client()?.wrong_merge(&WrongMergeQuery { a, b }).await?;
    match json {
        true => terminal::print_json(&report)?,
        false => terminal::print(&text(&report))?,
    }
    Ok(Exit::Success)
}

fn text(report: &WrongMergeBody) -> String {
    let mut text = format!("Report of a wrong merge, made {}\n", minute(&report.time));
    for (heading, sentences) in report.outline(&minute) {
        text.push_str(&format!("\n{heading}\n"));
        for sentence in sentences {
            let lines = wrapped(&printable(&sentence.replace('`', "")), "    ");
            text.push_str(&format!("  - {}", lines.trim_start()));
        }
    }
    text
}
