//! `acquaint webhook`: the addresses that receive the changes of customers.
//!
//! A new secret is the only output on standard output, so that a script can store it.

use acquaint_api::changes::{
    DeadLetterBody, NewWebhookBody, WebhookBody, WebhookSecretBody, WebhooksBody,
};
use acquaint_api::keys::RotateKeyBody;
use clap::{Args, Subcommand};

use super::key::seconds;
use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, minute, printable, table};

/// The arguments of `webhook`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Send the changes from now on to an address
    Create {
        /// Address, such as https://shop.example.com/hooks/customers
        #[arg(value_name = "URL")]
        address: String,
        /// Send the triggers of these segments instead, or with '*' those of all
        #[arg(long = "segment", value_name = "NAMES", value_delimiter = ',')]
        segments: Vec<String>,
        #[command(flatten)]
        connection: Connection,
    },
    /// List the webhooks with their last failures
    List {
        /// Print the response of the API as JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        connection: Connection,
    },
    /// Give a webhook a new secret
    Rotate {
        #[command(flatten)]
        webhook: Webhook,
        /// Time for which the earlier secret signs too, such as 24h; 0s ends it at once
        #[arg(long, value_name = "TIME", default_value = "24h", value_parser = seconds)]
        overlap: u32,
    },
    /// Delete a webhook
    Delete(Webhook),
    /// List the messages that a webhook did not deliver in time
    DeadLetters {
        #[command(flatten)]
        webhook: Webhook,
        /// Print the response of the API as JSON
        #[arg(long)]
        json: bool,
    },
    /// Send the dead letters of a webhook again, and enable a disabled one
    Replay(Webhook),
}

#[derive(Debug, Args)]
struct Webhook {
    /// Id of the webhook, as `acquaint webhook list` prints it
    id: String,
    #[command(flatten)]
    connection: Connection,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Create { address, segments, connection } => {
            let webhook = NewWebhookBody { url: address, segments };
            print_secret(&connection.client()?.create_webhook(&webhook).await?, "created")?;
        }
        Command::Rotate { webhook: Webhook { id, connection }, overlap } => {
            let rotation = RotateKeyBody { overlap_seconds: overlap };
            print_secret(&connection.client()?.rotate_webhook(&id, &rotation).await?, "rotated")?;
        }
        Command::List { json, connection } => {
            let webhooks = connection.client()?.webhooks().await?;
            match json {
                true => terminal::print_json(&webhooks)?,
                false => terminal::print(&text(&webhooks))?,
            }
        }
        Command::Delete(Webhook { id, connection }) => {
            connection.client()?.delete_webhook(&id).await?;
            terminal::print(&format!("deleted {}\n", printable(&id)))?;
        }
        Command::DeadLetters { webhook: Webhook { id, connection }, json } => {
            let letters = connection.client()?.dead_letters(&id).await?;
            if json {
                terminal::print_json(&letters)?;
            } else if letters.dead_letters.is_empty() {
                terminal::print("no dead letters\n")?;
            } else {
                let rows = letters.dead_letters.iter().map(letter);
                terminal::print(&table(["id", "given up", "error"], rows))?;
            }
        }
        Command::Replay(Webhook { id, connection }) => {
            connection.client()?.replay_webhook(&id).await?;
            terminal::print(&format!("sending the dead letters of {} again\n", printable(&id)))?;
        }
    }
    Ok(Exit::Success)
}

fn print_secret(body: &WebhookSecretBody, what: &str) -> anyhow::Result<()> {
    let id = printable(&body.webhook.id);
    eprintln!("{what} {id}; store its secret now, since it is not shown again:");
    terminal::print(&format!("{}\n", body.secret))?;
    Ok(())
}

fn letter(letter: &DeadLetterBody) -> [String; 3] {
    [printable(&letter.id), minute(&letter.time), printable(&letter.error)]
}

fn text(body: &WebhooksBody) -> String {
    if body.webhooks.is_empty() {
        return "no webhooks yet\n".to_owned();
    }
    let heading = ["id", "address", "failing since", "last error", "dead letters"];
    table(heading, body.webhooks.iter().map(row))
}

fn row(webhook: &WebhookBody) -> [String; 5] {
    let state = if webhook.disabled { "disabled until a replay: " } else { "" };
    [
        printable(&webhook.id),
        printable(&match &webhook.segments[..] {
            [] => webhook.url.clone(),
            names => format!("{} (segments: {})", webhook.url, names.join(", ")),
        }),
        webhook.failing_since.as_deref().map_or_else(|| "-".to_owned(), minute),
        format!("{state}{}", printable(webhook.last_error.as_deref().unwrap_or("-"))),
        webhook.dead_letters.to_string(),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_shows_the_last_failure() {
        let webhook = |failing: bool| WebhookBody {
            id: "wh_1".to_owned(),
            url: "https://a.example/".to_owned(),
            created: "2027-01-01T03:04:05.000Z".to_owned(),
            failing_since: failing.then(|| "2027-01-02T03:04:05.000Z".to_owned()),
            last_error: failing.then(|| "no response: it took too long".to_owned()),
            dead_letters: 0,
            disabled: false,
            segments: Vec::new(),
        };
        let expected = "\
id    address             failing since         last error                     dead letters
wh_1  https://a.example/  2027-01-02 03:04 UTC  no response: it took too long  0
wh_1  https://a.example/  -                     -                              0
";
        assert_eq!(text(&WebhooksBody { webhooks: vec![webhook(true), webhook(false)] }), expected);
    }
}
