//! `acquaint key`: access keys, which are changed while the nodes run.
//!
//! A new secret is the only output on standard output, so that a script can store it. It is never
//! shown again.

mod import;

use acquaint_api::keys::{
    AdministratorBody, KeyBody, KeyKind, KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody,
};
use clap::{Args, Subcommand, ValueEnum};

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, minute, printable, table};

/// The arguments of `key`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create a token, a write key or an identity secret
    Create(Create),
    /// List the keys of the workspace, without their secrets
    List(List),
    /// Give a key a new secret; the earlier one stays valid for a time
    Rotate(Rotate),
    /// Revoke a key on every node
    Revoke(Revoke),
    /// Create the keys of a configuration file that the cluster does not have
    Import(import::Import),
}

#[derive(Debug, Args)]
struct Create {
    /// Label of the key, such as its holder
    name: String,
    /// Use of the key
    #[arg(long, value_enum, default_value_t = Kind::Token)]
    kind: Kind,
    /// Scope of a token, such as profiles:read; repeatable
    #[arg(long = "scope", value_name = "SCOPE", value_delimiter = ',')]
    scopes: Vec<String>,
    /// Purpose for which a token may read, such as support; repeatable; by default all
    #[arg(long = "purpose", value_name = "PURPOSE", value_delimiter = ',')]
    purposes: Vec<String>,
    /// Only servers have this write key; by default anyone can read it, as in a page
    #[arg(long)]
    server: bool,
    /// Average number of messages per second on each node
    #[arg(long, value_name = "NUMBER", default_value_t = 0, hide_default_value = true)]
    messages_per_second: u32,
    /// Time until the key expires, such as 90d or 12h; by default it does not
    #[arg(long, value_name = "TIME", value_parser = seconds)]
    valid_for: Option<u32>,
    #[command(flatten)]
    connection: Connection,
}

/// The use of a key.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Kind {
    /// Uses the API, with scopes
    Token,
    /// Sends messages
    Write,
    /// Hashes logins in your backend
    Identity,
}

#[derive(Debug, Args)]
struct List {
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Rotate {
    /// Id of the key, as `acquaint key list` prints it
    id: String,
    /// Time for which the earlier secret stays valid, such as 24h; 0s ends it at once
    #[arg(long, value_name = "TIME", default_value = "24h", value_parser = seconds)]
    overlap: u32,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Revoke {
    /// Id of the key, as `acquaint key list` prints it
    id: String,
    #[command(flatten)]
    connection: Connection,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Create(arguments) => {
            let client = arguments.connection.client()?;
            print_secret(&client.create_key(&arguments.into()).await?, "created")?;
        }
        Command::List(arguments) => {
            let keys = arguments.connection.client()?.keys().await?;
            match arguments.json {
                true => terminal::print_json(&keys)?,
                false => terminal::print(&text(&keys))?,
            }
        }
        Command::Rotate(Rotate { id, overlap, connection }) => {
            let rotation = RotateKeyBody { overlap_seconds: overlap };
            print_secret(&connection.client()?.rotate_key(&id, &rotation).await?, "rotated")?;
        }
        Command::Revoke(Revoke { id, connection }) => {
            connection.client()?.revoke_key(&id).await?;
            terminal::print(&format!("revoked {}\n", printable(&id)))?;
        }
        Command::Import(arguments) => import::run(&arguments).await?,
    }
    Ok(Exit::Success)
}

impl From<Create> for NewKeyBody {
    fn from(create: Create) -> Self {
        Self {
            kind: match create.kind {
                Kind::Token => KeyKind::Token,
                Kind::Write => KeyKind::Write,
                Kind::Identity => KeyKind::Identity,
            },
            name: create.name,
            id: None,
            server: create.server,
            scopes: create.scopes,
            purposes: create.purposes,
            messages_per_second: create.messages_per_second,
            valid_seconds: create.valid_for,
            secret: None,
        }
    }
}

fn print_secret(created: &KeySecretBody, what: &str) -> anyhow::Result<()> {
    terminal::restrict_output();
    let id = printable(&created.key.id);
    eprintln!("{what} {id}; store its secret now, since it is not shown again:");
    terminal::print(&format!("{}\n", created.secret))?;
    print_administrator(created);
    Ok(())
}

/// Hands over the token that comes with the first key. Standard output has only the asked secret,
/// because a script can put that into a page.
fn print_administrator(created: &KeySecretBody) {
    if let Some(AdministratorBody { id, secret }) = &created.administrator {
        eprintln!(
            "this is the first key, so every request needs one from now on; the token `{}` has \
             every scope, and is not shown again either:\nexport ACQUAINT_TOKEN={}",
            printable(id),
            printable(secret)
        );
    }
}

/// Parses a time of whole seconds, minutes, hours or days.
pub(super) fn seconds(text: &str) -> Result<u32, String> {
    let expected =
        || format!("invalid time `{text}`: expected a number with s, m, h or d, such as 90d");
    let unit = text.chars().last().ok_or_else(expected)?;
    let unit_seconds = match unit {
        's' => 1,
        'm' => 60,
        'h' => 3_600,
        'd' => 86_400,
        _ => return Err(expected()),
    };
    let number: u32 = text[..text.len() - 1].parse().map_err(|_| expected())?;
    number.checked_mul(unit_seconds).ok_or_else(|| format!("time `{text}` exceeds limit 49710d"))
}

fn text(body: &KeysBody) -> String {
    if body.keys.is_empty() {
        return "no keys yet\n".to_owned();
    }
    let heading = ["id", "name", "kind", "may", "state", "expires", "last used"];
    table(heading, body.keys.iter().map(row))
}

fn row(key: &KeyBody) -> [String; 7] {
    let time = |time: &Option<String>| time.as_deref().map_or_else(|| "never".to_owned(), minute);
    let may = match key.kind {
        KeyKind::Token => key.scopes.join(" "),
        KeyKind::Write => format!("send as {}", key.trust),
        KeyKind::Identity => "verify logins".to_owned(),
    };
    [
        printable(&key.id),
        printable(&key.name),
        key.kind.as_str().to_owned(),
        printable(&may),
        key.state.as_str().to_owned(),
        time(&key.expires),
        time(&key.last_used),
    ]
}

#[cfg(test)]
mod tests {
    use acquaint_api::keys::KeyState;

    use super::*;

    #[test]
    fn times_have_units() {
        for (text, expected) in [
            ("0s", Some(0)),
            ("90m", Some(5_400)),
            ("2d", Some(172_800)),
            ("12", None),
            ("d", None),
        ] {
            assert_eq!(seconds(text).ok(), expected, "{text}");
        }
        assert_eq!(seconds("5000000d"), Err("time `5000000d` exceeds limit 49710d".to_owned()));
        assert!(seconds("5€").is_err());
    }

    #[test]
    fn a_row_shows_the_rights_of_a_key() {
        let key = KeyBody {
            id: "desk".to_owned(),
            name: "Agent desk".to_owned(),
            kind: KeyKind::Token,
            state: KeyState::Valid,
            trust: "server".to_owned(),
            scopes: vec!["facts:read".to_owned(), "profiles:read".to_owned()],
            purposes: Vec::new(),
            messages_per_second: 0,
            secrets: 1,
            created: None,
            expires: Some("2027-01-02T03:04:05.000Z".to_owned()),
            revoked: None,
            last_used: None,
        };
        let expected = "\
id    name        kind   may                       state  expires               last used
desk  Agent desk  token  facts:read profiles:read  valid  2027-01-02 03:04 UTC  never
";
        assert_eq!(text(&KeysBody { keys: vec![key] }), expected);
    }
}
