//! `acquaint cert`: the certificates of a cluster, without another program.
//!
//! ```text
//! create-ca ─► ca.crt, ca.key ─┬─ create-node ───► NAME.crt, NAME.key
//!                              └─ create-client ─► client.NAME.crt, client.NAME.key
//! ```
//!
//! - The key of the authority is needed only to issue certificates. No node reads it.
//! - Only the owner can read a key file. An existing file is replaced only with `--overwrite`.

mod files;

use std::path::PathBuf;

use acquaint_tls::{Authority, Issued, Validity};
use clap::{Args, Subcommand};

use self::files::Directory;
use crate::exit::Exit;
use crate::terminal;

/// The name of a cluster that is given none.
pub(super) const CLUSTER: &str = "acquaint";
/// The validity of an authority: ten years.
pub(super) const CA_DAYS: u32 = 3_650;
/// The validity of a certificate: a year.
pub(super) const DAYS: u32 = 365;

/// The arguments of `cert`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
#[expect(clippy::enum_variant_names, reason = "they are the words of the command line")]
enum Command {
    /// Create the authority of a cluster, which issues all other certificates
    CreateCa(CreateCa),
    /// Issue the certificate of a node, for its HTTP API and for other nodes
    CreateNode(CreateNode),
    /// Issue the certificate of an HTTP client, for nodes with tls.require_client_certificate
    CreateClient(CreateClient),
}

/// The location of the files.
#[derive(Debug, Args)]
struct Location {
    /// Directory of the certificates
    #[arg(long, default_value = "certs", value_name = "DIR")]
    dir: PathBuf,
    /// Replace existing files
    #[arg(long)]
    overwrite: bool,
}

#[derive(Debug, Args)]
struct CreateCa {
    /// Name of the cluster, a part of every certificate: lower-case letters, digits, `-` and `.`
    #[arg(long, default_value = CLUSTER, value_name = "NAME")]
    cluster: String,
    /// Number of days for which the authority is valid
    #[arg(long, default_value_t = CA_DAYS, value_name = "DAYS")]
    days: u32,
    #[command(flatten)]
    location: Location,
}

#[derive(Debug, Args)]
struct CreateNode {
    /// Name of the node, unique in the cluster and never changed
    name: String,
    /// Host names and IP addresses under which clients reach the node
    #[arg(required = true, value_name = "HOST")]
    hosts: Vec<String>,
    #[command(flatten)]
    issue: Issue,
}

#[derive(Debug, Args)]
struct CreateClient {
    /// Name of the client
    name: String,
    #[command(flatten)]
    issue: Issue,
}

#[derive(Debug, Args)]
struct Issue {
    /// Number of days for which the certificate is valid
    #[arg(long, default_value_t = DAYS, value_name = "DAYS")]
    days: u32,
    /// Private key of the authority; DIR/ca.key by default
    #[arg(long, value_name = "FILE")]
    ca_key: Option<PathBuf>,
    #[command(flatten)]
    location: Location,
}

pub(crate) fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::CreateCa(arguments) => create_ca(&arguments),
        Command::CreateNode(arguments) => {
            let CreateNode { name, hosts, issue } = arguments;
            let written = issue.write(&name, |authority, validity| {
                authority.issue_node(&name, &hosts, validity)
            })?;
            terminal::print(&format!(
                "{written}\nnext: set tls.certificate_file, tls.key_file and tls.ca_file of the node\n"
            ))?;
            Ok(Exit::Success)
        }
        Command::CreateClient(arguments) => {
            let CreateClient { name, issue } = arguments;
            let file = format!("client.{name}");
            let written = issue
                .write(&file, |authority, validity| authority.issue_client(&name, validity))?;
            terminal::print(&format!(
                "{written}\nnext: set ACQUAINT_CLIENT_CERTIFICATE_FILE and ACQUAINT_CLIENT_KEY_FILE\n"
            ))?;
            Ok(Exit::Success)
        }
    }
}

fn create_ca(arguments: &CreateCa) -> anyhow::Result<Exit> {
    let issued = Authority::create(&arguments.cluster, Validity::days(arguments.days))?;
    let directory = Directory::new(&arguments.location.dir, arguments.location.overwrite);
    let written = directory.write("ca", &issued)?;
    terminal::print(&format!(
        "{written}\n\
         keep the key of the authority away from the nodes: it can issue certificates for any name\n\
         next: {} cert create-node NAME HOST...\n",
        terminal::program()
    ))?;
    Ok(Exit::Success)
}

impl Issue {
    /// Issues a certificate and writes it. Returns a line about the files.
    fn write(
        &self,
        file: &str,
        issue: impl FnOnce(&Authority, Validity) -> Result<Issued, acquaint_tls::Error>,
    ) -> anyhow::Result<String> {
        let directory = Directory::new(&self.location.dir, self.location.overwrite);
        let authority = directory.authority(self.ca_key.as_deref())?;
        let issued = issue(&authority, Validity::days(self.days))?;
        directory.write(file, &issued)
    }
}
