//! `acquaint account`: companies and households with their members.

use acquaint_api::accounts::{AccountQuery, AccountsQuery};
use clap::{Args, Subcommand};

use crate::connect::Reader;
use crate::exit::Exit;
use crate::terminal::{account_text, accounts_text, show_times_in};

/// The arguments of `account`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List or search the accounts
    List(List),
    /// Show an account with its traits, its members and their open matters
    Show(Show),
}

#[derive(Debug, Args)]
struct List {
    /// Words that the id or the traits contain
    words: Vec<String>,
    /// Only accounts of this kind, such as company or household
    #[arg(long, value_name = "KIND")]
    kind: Option<String>,
    /// Accounts per page, at most 200; by default 50
    #[arg(long, value_name = "NUMBER")]
    limit: Option<usize>,
    /// Cursor of the page, as the previous page printed it
    #[arg(long, value_name = "CURSOR", allow_hyphen_values = true)]
    page: Option<String>,
    #[command(flatten)]
    reader: Reader,
}

#[derive(Debug, Args)]
struct Show {
    /// Id of the account: the groupId of its messages
    #[arg(value_parser = id)]
    id: String,
    /// Only members with an open matter, the latest matter first
    #[arg(long)]
    open: bool,
    /// Members per page, at most 200; by default 50
    #[arg(long, value_name = "NUMBER")]
    limit: Option<usize>,
    /// Cursor of the page, as the previous page printed it
    #[arg(long, value_name = "CURSOR", allow_hyphen_values = true)]
    page: Option<String>,
    #[command(flatten)]
    reader: Reader,
}

/// The node checks an id, unless it would be another address of the API.
fn id(text: &str) -> Result<String, &'static str> {
    match text {
        "" | "." | ".." => Err("an id in a URL cannot be empty or consist of dots"),
        _ => Ok(text.to_owned()),
    }
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::List(arguments) => list(arguments).await,
        Command::Show(Show { id, open, limit, page, reader }) => {
            let (client, at, output) = reader.open()?;
            let account = client.account(&id, &AccountQuery { open, limit, page }, &at).await?;
            show_times_in(account.time_zone.as_deref());
            output.print(&account, account_text)
        }
    }
}

async fn list(List { words, kind, limit, page, reader }: List) -> anyhow::Result<Exit> {
    let (client, at, output) = reader.open()?;
    let q = (!words.is_empty()).then(|| words.join(" "));
    let mut query = AccountsQuery { q, kind, limit, page };
    // One request searches a bounded number of accounts, so an empty page is not the end.
    loop {
        let found = client.accounts(&query, &at).await?;
        if !found.accounts.is_empty() || found.next.is_none() {
            return output.print(&found, accounts_text);
        }
        query.page = found.next;
    }
}
