//! `acquaint identity changes`: the changes of profile ids. Scripts read its lines, which keep the
//! words of release 25b63bb.

use acquaint_api::changes::ChangeCause;
use acquaint_api::limits::CHANGES_PAGE_DEFAULT;
use acquaint_api::profiles::ProfileChangeBody;
use clap::Args;

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, printable};

/// The arguments of `identity changes`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    #[command(flatten)]
    connection: Connection,
    /// The cursor of the previous page, or `now`; by default the oldest changes
    #[arg(long, value_name = "CURSOR")]
    cursor: Option<String>,
    /// The maximum number of changes, up to 1,000
    #[arg(long, value_name = "NUMBER", default_value_t = CHANGES_PAGE_DEFAULT)]
    limit: usize,
    /// Print the response as JSON
    #[arg(long)]
    json: bool,
}

pub(super) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Arguments { connection, cursor, limit, json } = arguments;
    let page = connection.client()?.profile_changes(cursor.as_deref(), Some(limit)).await?;
    if json {
        terminal::print_json(&page)?;
    } else {
        let lines: String = page.changes.iter().map(line).collect();
        let more = if page.more { "there are more" } else { "no more by now" };
        terminal::print(&format!("{lines}{more}: go on with --cursor {}\n", page.cursor))?;
    }
    Ok(Exit::Success)
}

fn line(change: &ProfileChangeBody) -> String {
    let [old, new] = [&change.old, &change.new]
        .map(|ids| if ids.is_empty() { "nobody".to_owned() } else { ids.join(", ") });
    let fact = change.fact.as_deref().unwrap_or_default();
    let cause = match change.cause {
        ChangeCause::Message => "by messages",
        ChangeCause::Retraction => "as messages were taken back",
        ChangeCause::Fact => &format!("by fact {fact}"),
        ChangeCause::Undo => &format!("as fact {fact} was undone"),
        ChangeCause::Rules => "by other rules",
        _ => "by work that an earlier change left",
    };
    let messages = match change.sample_message_ids.as_slice() {
        [] => String::new(),
        ids => format!(" ({})", printable(&ids.join(", "))),
    };
    format!("{}: {old} → {new}, {cause}{messages}\n", change.kind.as_str())
}
