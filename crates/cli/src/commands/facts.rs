//! `acquaint facts`: the facts about identity that operators add.

use acquaint_api::ReadOptions;
use acquaint_api::profiles::{FactBody, FactRequest, FactStatement, RevocationBody};
use clap::{Args, Subcommand};

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, counted, printable};

/// The reason of a fact without another one.
const REASON: &str = "added on the command line";

/// The arguments of `facts`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the facts in force
    List(List),
    /// Add a fact
    Add(Add),
    /// Undo a fact, as if it had never been added
    Undo(Undo),
}

#[derive(Debug, Args)]
struct List {
    #[command(flatten)]
    connection: Connection,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
struct Add {
    #[command(subcommand)]
    statement: Statement,
    /// Author of the fact
    #[arg(long, global = true, value_name = "NAME", default_value = "cli")]
    author: String,
    /// Print the response of the API as JSON
    #[arg(long, global = true)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Statement {
    /// Put two identifiers into one profile
    MustLink {
        /// Identifier as namespace:value
        a: String,
        /// Second identifier
        b: String,
    },
    /// Keep two identifiers in different profiles
    NeverLink {
        /// Identifier as namespace:value
        a: String,
        /// Second identifier
        b: String,
    },
    /// Ignore an identifier in identity resolution
    Block {
        /// Identifier as namespace:value
        key: String,
    },
    /// Take an identifier out of its profile, as a customer of its own
    Split {
        /// Identifier as namespace:value
        key: String,
    },
    /// Ignore the identity evidence of a source; its interactions stay
    Revoke {
        /// Name of the write key or import, as `acquaint explain` prints it
        source: String,
        /// Take back its interactions instead, with preferences, grants and notes; refusals stay
        #[arg(long)]
        statements: bool,
    },
    /// Take back the opt-outs that a public key has sent in a period; proved ones stay
    RevokeOptOuts {
        /// Name of the write key
        source: String,
        /// Start of the period in which they were received, such as 2026-01-31T12:00:00Z
        #[arg(long, value_name = "TIME")]
        from: String,
        /// End of the period [default: now]
        #[arg(long, value_name = "TIME")]
        to: Option<String>,
    },
    /// Ignore the identity evidence of one message; the interaction stays
    RevokeMessage {
        /// Any identifier of the message
        key: String,
        /// Message id
        message: String,
    },
}

#[derive(Debug, Args)]
struct Undo {
    /// Id of the fact, as `acquaint facts list` prints it
    id: String,
    #[command(flatten)]
    connection: Connection,
}

impl From<Statement> for FactStatement {
    fn from(statement: Statement) -> Self {
        match statement {
            Statement::MustLink { a, b } => Self::MustLink { a, b },
            Statement::NeverLink { a, b } => Self::NeverLink { a, b },
            Statement::Block { key } => Self::Block { key },
            Statement::Split { key } => Self::Split { key },
            Statement::Revoke { source, statements: false } => Self::Revoke { source },
            Statement::Revoke { source, statements: true } => {
                Self::RevokeStatements { source, effect: None }
            }
            Statement::RevokeOptOuts { source, from, to } => {
                Self::RevokeOptOuts { source, from, to, effect: None }
            }
            Statement::RevokeMessage { key, message } => Self::RevokeMessage { key, message },
        }
    }
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::List(list) => {
            let facts = list.connection.client()?.facts(&ReadOptions::default()).await?;
            if list.json {
                terminal::print_json(&facts)?;
                return Ok(Exit::Success);
            }
            let mut text: String = facts.facts.iter().map(line).collect();
            if facts.facts.is_empty() {
                text.push_str("no facts\n");
            }
            if facts.truncated {
                text.push_str("the list is truncated\n");
            }
            terminal::print(&text)?;
        }
        Command::Add(add) => {
            let request = FactRequest {
                statement: add.statement.into(),
                author: add.author,
                reason: add.connection.reason_or(REASON),
            };
            let fact = add.connection.client()?.state_fact(&request).await?;
            match add.json {
                true => terminal::print_json(&fact)?,
                false => terminal::print(&line(&fact))?,
            }
        }
        Command::Undo(undo) => {
            undo.connection.client()?.undo_fact(&undo.id).await?;
            terminal::print(&format!("undone: {}\n", printable(&undo.id)))?;
        }
    }
    Ok(Exit::Success)
}

pub(super) fn line(fact: &FactBody) -> String {
    let statement = match &fact.statement {
        FactStatement::MustLink { a, b } => format!("must-link {a} {b}"),
        FactStatement::NeverLink { a, b } => format!("never-link {a} {b}"),
        FactStatement::Block { key } => format!("block {key}"),
        FactStatement::Split { key } => format!("split {key}"),
        FactStatement::Revoke { source } => format!("revoke {source}"),
        FactStatement::RevokeStatements { source, effect } => {
            format!("revoke {source} --statements{}", effect.map(effect_text).unwrap_or_default())
        }
        FactStatement::RevokeOptOuts { source, from, to, effect } => {
            let to = to.as_ref().map(|to| format!(" --to {to}")).unwrap_or_default();
            let effect = effect.map(effect_text).unwrap_or_default();
            format!("revoke-opt-outs {source} --from {from}{to}{effect}")
        }
        FactStatement::RevokeMessage { key, message } => {
            format!("revoke-message {key} {message}")
        }
        FactStatement::Safeguard { safeguard } => format!("safeguard: {}", safeguard.says()),
    };
    let line =
        format!("{}  {}  {statement}  ({}: {})", fact.id, fact.time, fact.author, fact.reason);
    format!("{}\n", printable(&line))
}

fn effect_text(effect: RevocationBody) -> String {
    format!(
        ": {} taken back, {} kept{}",
        counted(effect.interactions, "interaction"),
        counted(effect.refusals_kept, "refusal"),
        if effect.pending { ", in progress" } else { "" }
    )
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Program {
        #[command(flatten)]
        facts: Arguments,
    }

    #[test]
    fn a_fact_is_listed_as_it_was_added() {
        for words in [["split", "email:a@example.com"], ["revoke", "web"]] {
            let given = ["facts", "add"].into_iter().chain(words);
            let program = Program::try_parse_from(given).unwrap();
            let Command::Add(add) = program.facts.command else {
                unreachable!("the words say add")
            };
            let fact = FactBody {
                id: "0a".into(),
                statement: add.statement.into(),
                author: add.author,
                reason: add.connection.reason_or(REASON),
                time: "2026-01-02T03:04:05Z".into(),
            };
            let expected = format!("  {}  (cli: added on the command line)\n", words.join(" "));
            assert!(line(&fact).ends_with(&expected), "{}", line(&fact));
        }
    }

    #[test]
    fn the_url_may_precede_or_follow_the_statement() {
        let words = ["add", "never-link", "user_id:a", "user_id:b"];
        let url = ["--url", "http://127.0.0.1:9"];
        let after: Vec<&str> = words.iter().chain(&url).copied().collect();
        let before: Vec<&str> = words[..1].iter().chain(&url).chain(&words[1..]).copied().collect();
        for given in [after, before] {
            let program = Program::try_parse_from(["facts"].into_iter().chain(given)).unwrap();
            let Command::Add(add) = program.facts.command else {
                unreachable!("the words say add")
            };
            let client = add.connection.client().unwrap();
            assert!(client.address().starts_with("http://127.0.0.1:9"));
        }
    }
}
