//! `acquaint cluster init`: a new cluster, of one node or with further ones.

use anyhow::bail;
use clap::Args;

use super::join::Joining;
use super::names::Names;
use super::start::{until_open, until_ready};
use crate::connect::{Connection, scheme};
use crate::exit::Exit;
use crate::terminal;

#[derive(Debug, Args)]
pub(super) struct Init {
    /// Addresses of further nodes, which then join; with them, the command can be repeated
    #[arg(long = "join", value_name = "URL", num_args = 1..)]
    others: Vec<String>,
    #[command(flatten)]
    connection: Connection,
}

pub(super) async fn init(arguments: Init) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let first = until_open(&client).await?;
    let mut others = Vec::new();
    for url in &arguments.others {
        let other = arguments.connection.client_of(url)?;
        // A first node that has lost its disk must not begin a second cluster beside the old one.
        if until_open(&other).await?.formed && !first.formed {
            bail!(
                "cannot create a cluster: the node at {} already belongs to one; add the node at {} \
                 to it with `{} cluster join`",
                other.address(),
                client.address(),
                terminal::program()
            );
        }
        others.push(other);
    }
    // An interrupted command with --join continues. Without it, the node refuses a repetition.
    if !first.formed || others.is_empty() {
        client.form_cluster().await?;
    }
    let formed = until_ready(&client).await?;
    let (cluster, address) = (formed.cluster.as_deref().unwrap_or("?"), client.address());
    let node = Names::read(&client).await.unwrap_or_default().node(formed.node.unwrap_or_default());
    terminal::print(&format!("cluster {cluster} is formed; {node} serves at {address}\n"))?;
    if others.is_empty() {
        terminal::print(&format!(
            "next: start the other nodes and add each of them with\n  \
             {} cluster join --url {}://<new-node> --member {address}\n",
            terminal::program(),
            scheme(address)
        ))?;
    }
    for new in others {
        Joining { new, member: client.clone() }.join(false).await?;
    }
    Ok(Exit::Success)
}
