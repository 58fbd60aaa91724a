//! `acquaint cluster add-learner`, `promote`, `remove`, `transfer-leader` and `drain`: single
//! changes.

use std::time::{Duration, Instant};

use acquaint_api::ErrorCode;
use acquaint_api::cluster::{DrainBody, TransferBody};
use acquaint_client::Client;
use anyhow::bail;
use clap::Args;

use super::layout::{command_line, follow_node};
use super::layout_text::warnings_text;
use super::names::Node;
use super::start::POLL;
use crate::connect::{Connection, url_flag};
use crate::exit::Exit;
use crate::terminal::{self, counted};

/// The time limit for a node to transfer its leaderships.
const DRAINED_WITHIN: Duration = Duration::from_secs(60);

#[derive(Debug, Args)]
pub(super) struct OfNode {
    /// Name or id of the node, as `acquaint cluster status` prints them
    node: String,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
pub(super) struct TransferLeader {
    /// Name of the group, for example registry, identity-0 or anchors-3
    group: String,
    /// Name or id of the new leader
    node: String,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
pub(super) struct Drain {
    /// Name or id of the node, as `acquaint cluster status` prints them
    node: String,
    /// End the draining: the node may lead again
    #[arg(long)]
    off: bool,
    #[command(flatten)]
    connection: Connection,
}

pub(super) async fn add_learner(arguments: OfNode) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let node = Node::find(&client, &arguments.node).await?;
    client.add_learner(node.id).await?;
    let (program, url) = (terminal::program(), url_flag(client.address()));
    terminal::print(&format!(
        "{node} is a learner\n\
         next: when `{program} cluster status{url}` shows that it has caught up, make it a voter with\n  \
         {program} cluster promote {}{url}\n",
        arguments.node
    ))?;
    Ok(Exit::Success)
}

pub(super) async fn promote(arguments: OfNode) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let node = Node::find(&client, &arguments.node).await?;
    client.promote_node(node.id).await?;
    let mut groups = "every group";
    if has_layout(&client).await {
        follow_node(&client, node.id).await?;
        groups = "its share of the groups";
    }
    terminal::print(&format!("{node} votes in {groups}\n"))?;
    Ok(Exit::Success)
}

pub(super) async fn remove(arguments: OfNode) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let node = Node::find(&client, &arguments.node).await?;
    let mut removed = client.remove_node(node.id).await;
    let is_refused =
        matches!(&removed, Err(error) if error.code() == Some(ErrorCode::ClusterConflict));
    if is_refused && has_layout(&client).await {
        // If the layout no longer has the node, only its moves are in the way.
        let groups = client.layout().await?.current.groups;
        if groups.iter().all(|group| !group.voters.contains(&node.id)) {
            follow_node(&client, node.id).await?;
            removed = client.remove_node(node.id).await;
        }
    }
    removed?;
    if has_layout(&client).await
        && let Ok(layouts) = client.layout().await
    {
        eprint!("{}", warnings_text(layouts.current.warnings.iter()));
    }
    terminal::print(&format!(
        "{node} is removed, and its id is not reused\n\
         next: stop its process. To use the machine again, start it with an empty data directory and join it as a new node\n"
    ))?;
    Ok(Exit::Success)
}

async fn has_layout(client: &Client) -> bool {
    client.cluster().await.is_ok_and(|cluster| cluster.layout.is_some())
}

pub(super) async fn transfer_leader(arguments: TransferLeader) -> anyhow::Result<Exit> {
    let (client, group) = (arguments.connection.client()?, &arguments.group);
    let node = Node::find(&client, &arguments.node).await?;
    client.transfer_leader(group, &TransferBody { to: node.id }).await?;
    terminal::print(&format!("{node} leads {group}\n"))?;
    Ok(Exit::Success)
}

pub(super) async fn drain(arguments: Drain) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let node = Node::find(&client, &arguments.node).await?;
    client.drain_node(node.id, &DrainBody { draining: !arguments.off }).await?;
    if arguments.off {
        terminal::print(&format!("{node} may lead again\n"))?;
        return Ok(Exit::Success);
    }
    let (cluster, plan) = (client.cluster().await?, command_line(&client, "plan"));
    let may_lead = |id: &u64| cluster.nodes.iter().any(|one| one.node == *id && !one.draining);
    let mut led = cluster.groups.iter().filter(|group| group.leader == Some(node.id));
    if let Some(group) = led.find(|group| !group.voters.iter().any(may_lead)) {
        terminal::print(&format!(
            "{node} is drained, but no other voter can lead {}\n\
             next: before you stop it, move its groups away with\n  {plan}\n",
            group.group
        ))?;
        return Ok(Exit::Success);
    }
    until_drained(&client, node.id).await?;
    terminal::print(&format!(
        "{node} leads no group and can be stopped\n\
         next: after its restart, let it lead again with\n  \
         {} cluster drain {} --off{}\n",
        terminal::program(),
        arguments.node,
        url_flag(client.address())
    ))?;
    if cluster.layout.is_some() {
        terminal::print(&format!("or move its groups to other nodes with\n  {plan}\n"))?;
    }
    Ok(Exit::Success)
}

async fn until_drained(client: &Client, number: u64) -> anyhow::Result<()> {
    let started = Instant::now();
    let mut reported = 0;
    loop {
        let nodes = client.cluster().await?.nodes;
        let Some(node) = nodes.into_iter().find(|node| node.node == number) else {
            bail!("node {number} is no longer a member");
        };
        if node.leads == 0 {
            return Ok(());
        }
        let leads = counted(node.leads.into(), "group");
        if started.elapsed() > DRAINED_WITHIN {
            bail!(
                "node {number} still leads {leads} after {} s: check the other nodes with `{} cluster status`",
                DRAINED_WITHIN.as_secs(),
                terminal::program()
            );
        }
        if reported != node.leads {
            reported = node.leads;
            eprintln!("node {number} still leads {leads}");
        }
        tokio::time::sleep(POLL).await;
    }
}
