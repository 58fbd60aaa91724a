//! `acquaint cluster join`: makes a new node a voter or a read replica, in one command.
//!
//! ```text
//! new node            member
//!    │── addresses ──────►│  admitted: it has a node id
//!    │◄─ admission ───────│
//!    │                    │  learner: every group replicates to it
//!    │◄─ snapshots, log ──│
//!    │                    │  voter, once it has caught up
//! ```
//!
//! - An interrupted command can be repeated; it continues at the step that was reached.
//! - A node that refuses its admission is removed again.
//! - Under a layout, a node stays a learner until a plan gives it groups.

use std::fmt;
use std::time::{Duration, Instant};

use acquaint_api::ErrorCode;
use acquaint_api::cluster::{AdmitBody, ClusterBody, NodeBody, NodeRole};
use acquaint_client::{Client, ClientError};
use anyhow::{Context, bail};
use clap::Args;

use super::layout::{command_line, follow_node};
use super::names::Names;
use super::start::{POLL, until_caught_up, until_open, until_ready};
use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, grouped};

/// The time limit for one change of the membership.
const CHANGED_WITHIN: Duration = Duration::from_secs(120);
/// The interval between two lines of progress.
const REPORT_INTERVAL: Duration = Duration::from_secs(2);

/// The result for a read replica.
const READS: &str = "is a learner and has caught up: it serves as a read replica";

#[derive(Debug, Args)]
pub(super) struct Join {
    /// Address of a member of the cluster
    #[arg(long, value_name = "URL")]
    member: String,
    /// Make the node a read replica: it has all data and no vote
    #[arg(long)]
    read_replica: bool,
    /// The same as --read-replica
    #[arg(long)]
    learner: bool,
    /// The node that joins
    #[command(flatten)]
    connection: Connection,
}

pub(super) async fn join(arguments: Join) -> anyhow::Result<Exit> {
    let joining = Joining {
        new: arguments.connection.client()?,
        member: arguments.connection.client_of(&arguments.member)?,
    };
    joining.join(arguments.read_replica || arguments.learner).await?;
    Ok(Exit::Success)
}

/// The two nodes of a join.
pub(super) struct Joining {
    pub(super) new: Client,
    pub(super) member: Client,
}

impl Joining {
    /// Takes the new node through all steps, and prints its role.
    pub(super) async fn join(&self, as_read_replica: bool) -> anyhow::Result<()> {
        let new = until_open(&self.new).await.context("cannot read the status of the new node")?;
        let reads = as_read_replica || new.read_replica;
        let number = self.number(new).await?;
        let role = if self.member.cluster().await?.layout.is_some() {
            self.enter_layout(number, reads).await?
        } else {
            self.add(number).await?;
            self.catch_up(number, reads).await?;
            until_ready(&self.new).await?;
            let votes = !reads || self.seen(number).await?.role == NodeRole::Voter;
            if votes { "votes in every group" } else { READS }.to_owned()
        };
        let node = Names::read(&self.member).await.unwrap_or_default().node(number);
        Ok(terminal::print(&format!("{node} at {} {role}\n", self.new.address()))?)
    }

    /// The id of the new node. Admits the node if it has none.
    async fn number(&self, new: ClusterBody) -> anyhow::Result<u64> {
        let cluster =
            until_caught_up(&self.member).await.context("cannot read the status of the member")?;
        if !cluster.formed {
            bail!(
                "the node at {} belongs to no cluster: `{} cluster init --url {0}` creates one",
                self.member.address(),
                terminal::program()
            );
        }
        if new.formed {
            return self.number_of_member(&new, &cluster);
        }
        let (Some(peer_address), Some(http_address)) = (new.peer_address, new.http_address) else {
            bail!(
                "the node at {} has no peer address: set cluster.peer_listen, and also \
                 cluster.peer_address and cluster.http_address if other nodes use other addresses",
                self.new.address()
            );
        };
        let address = AdmitBody { peer_address, http_address };
        let admission = self.member.admit_node(&address).await?;
        let number = admission.node;
        eprintln!("admitted as node {number} of cluster {}", admission.cluster);
        if let Err(error) = self.new.join_cluster(&admission).await {
            if error.code() == Some(ErrorCode::ClusterConflict) {
                self.withdraw(number).await;
            }
            return Err(error.into());
        }
        Ok(number)
    }

    /// Takes an admission back, unless the node has joined after all.
    async fn withdraw(&self, number: u64) {
        if self.new.cluster().await.is_ok_and(|new| !new.formed) {
            match self.member.remove_node(number).await {
                Ok(()) => eprintln!("the admission of node {number} is withdrawn"),
                Err(error) => eprintln!("cannot remove node {number} again: {error}"),
            }
        }
    }

    fn number_of_member(&self, new: &ClusterBody, cluster: &ClusterBody) -> anyhow::Result<u64> {
        if new.cluster != cluster.cluster {
            bail!(
                "the node at {} belongs to another cluster: start it with an empty data directory to add it to this one",
                self.new.address()
            );
        }
        let number = new.node.context("the status of the new node has no node id")?;
        if !cluster.nodes.iter().any(|node| node.node == number) {
            bail!(
                "node {number} was removed from the cluster, and node ids are not reused: start it with an empty data directory"
            );
        }
        eprintln!("already admitted as node {number}; continuing");
        Ok(number)
    }

    /// Adds the node to a cluster with a layout, and returns its role in words.
    async fn enter_layout(&self, number: u64, reads: bool) -> anyhow::Result<String> {
        self.add(number).await?;
        // It registers its program when it has the registry and the identity groups.
        let mut reported = Instant::now();
        while self.seen(number).await?.program.is_empty() {
            if reported.elapsed() > REPORT_INTERVAL {
                reported = Instant::now();
                eprintln!("waiting until node {number} has the registry and the identity groups");
            }
            tokio::time::sleep(POLL).await;
        }
        until_ready(&self.new).await?;
        let node = self.seen(number).await?;
        let role = if reads || node.read_replica {
            self.member.add_read_replica(number).await?;
            READS
        } else if node.role == NodeRole::Voter {
            "is a voter"
        } else if self.member.layout().await?.current.replicas.is_none() {
            self.member.promote_node(number).await?;
            "is a voter"
        } else {
            let plan = command_line(&self.member, "plan");
            return Ok(format!(
                "serves requests, and holds no anchors group yet\n\
                 next: when all new nodes have joined, give them their share with\n  {plan}"
            ));
        };
        follow_node(&self.member, number).await?;
        Ok(role.to_owned())
    }

    /// Makes the node a learner.
    async fn add(&self, number: u64) -> anyhow::Result<()> {
        if self.seen(number).await?.role != NodeRole::Admitted {
            return Ok(());
        }
        let started = Instant::now();
        loop {
            match self.member.add_learner(number).await {
                Ok(()) => return Ok(()),
                Err(error) if is_transient(&error) && started.elapsed() < CHANGED_WITHIN => {
                    eprintln!("retrying: {error}");
                    tokio::time::sleep(REPORT_INTERVAL).await;
                }
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Waits until the node has caught up, and makes it a voter.
    async fn catch_up(&self, number: u64, stays_learner: bool) -> anyhow::Result<()> {
        let mut reported = Instant::now();
        let mut caught_up_since = None;
        loop {
            let node = self.seen(number).await?;
            let has = self.applied().await?;
            let caught_up = node.caught_up.unwrap_or(has.is_some_and(Applied::is_all));
            if node.role == NodeRole::Voter || (stays_learner && caught_up) {
                return Ok(());
            }
            if caught_up {
                let since = *caught_up_since.get_or_insert_with(Instant::now);
                match self.member.promote_node(number).await {
                    Ok(()) => return Ok(()),
                    Err(error) if is_transient(&error) && since.elapsed() < CHANGED_WITHIN => {}
                    Err(error) => return Err(error.into()),
                }
            }
            if reported.elapsed() > REPORT_INTERVAL {
                reported = Instant::now();
                match has {
                    Some(has) => eprintln!("node {number} is catching up: {has}"),
                    None => eprintln!("node {number} does not respond yet"),
                }
            }
            tokio::time::sleep(POLL).await;
        }
    }

    /// The new node, as the member sees it.
    async fn seen(&self, number: u64) -> anyhow::Result<NodeBody> {
        let nodes = self.member.cluster().await?.nodes;
        let node = nodes.into_iter().find(|node| node.node == number);
        node.with_context(|| format!("node {number} is no longer a member"))
    }

    /// The replication progress of the new node; `None` while it does not respond.
    async fn applied(&self) -> anyhow::Result<Option<Applied>> {
        let member = self.member.cluster().await?;
        let Ok(new) = self.new.cluster().await else {
            return Ok(None);
        };
        let mut applied = Applied { has: 0, of: 0 };
        for replica in &member.groups {
            let of = replica.applied.unwrap_or_default();
            let own = new.groups.iter().find(|own| own.group == replica.group);
            let has = own.and_then(|own| own.applied).unwrap_or_default();
            applied.has += has.min(of);
            applied.of += of;
        }
        Ok(Some(applied))
    }
}

/// The entries that a node has applied, of those that the member has applied.
#[derive(Clone, Copy)]
struct Applied {
    has: u64,
    of: u64,
}

impl Applied {
    fn is_all(self) -> bool {
        self.has == self.of
    }
}

impl fmt::Display for Applied {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} entries", grouped(self.has), grouped(self.of))
    }
}

/// Whether a retry may succeed: another change is running, or the node does not respond yet.
fn is_transient(error: &ClientError) -> bool {
    error.is_retryable() || error.code() == Some(ErrorCode::ClusterConflict)
}
