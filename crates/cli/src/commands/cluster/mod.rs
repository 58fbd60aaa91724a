//! `acquaint cluster`: creates a cluster, changes its members, and shows its status.
//!
//! ```text
//! setup ─► serve ─► init ─► (serve, join)… ─► status, layout, drain, compare, … ─► remove
//! ```

mod compare;
mod init;
mod join;
mod layout;
mod layout_text;
mod members;
mod names;
mod recover;
mod setup;
mod start;
mod status;
mod workspaces;

use clap::{Args, Subcommand};

use crate::exit::Exit;

/// The arguments of `cluster`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Write the configurations, certificates, secrets and units of a production cluster
    Setup(setup::Setup),
    /// Create a cluster on the node at --url, which other nodes can join
    Init(init::Init),
    /// Add the node at --url to the cluster of the node at --member, as a voter or a read replica
    Join(join::Join),
    /// Show the nodes and the Raft groups, as one node sees them
    Status(status::Status),
    /// Spread the groups over the nodes, by zone and capacity
    Layout(layout::Layout),
    /// Start the replication to an admitted node, without a vote
    AddLearner(members::OfNode),
    /// Make a learner that has caught up a voter
    Promote(members::OfNode),
    /// Remove a node from the cluster permanently
    Remove(members::OfNode),
    /// Transfer the leadership of a group to a node
    TransferLeader(members::TransferLeader),
    /// Move all leaderships away from a node before it is stopped; undo with --off
    Drain(members::Drain),
    /// Compare the state digests of all replicas
    Compare(compare::Compare),
    /// Make a stopped survivor of a lost majority the first node of a new cluster
    Recover(recover::Recover),
    /// Show the workspaces with their sizes and quotas
    Workspaces(workspaces::Workspaces),
    /// Change quotas of a workspace, without a restart
    SetQuotas(workspaces::SetQuotas),
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Setup(arguments) => setup::setup(arguments),
        Command::Init(arguments) => init::init(arguments).await,
        Command::Join(arguments) => join::join(arguments).await,
        Command::Status(arguments) => status::status(arguments).await,
        Command::Layout(arguments) => layout::layout(arguments).await,
        Command::AddLearner(arguments) => members::add_learner(arguments).await,
        Command::Promote(arguments) => members::promote(arguments).await,
        Command::Remove(arguments) => members::remove(arguments).await,
        Command::TransferLeader(arguments) => members::transfer_leader(arguments).await,
        Command::Drain(arguments) => members::drain(arguments).await,
        Command::Compare(arguments) => compare::compare(arguments).await,
        Command::Recover(arguments) => recover::recover(&arguments).await,
        Command::Workspaces(arguments) => workspaces::workspaces(arguments).await,
        Command::SetQuotas(arguments) => workspaces::set_quotas(arguments).await,
    }
}
