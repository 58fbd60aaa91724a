//! Results of a three-node cluster on this machine, beside etcd with three members.

use std::path::Path;

use acquaint_bench::{Population, Settings, Target, Workload, load};
use acquaint_testing::{Server, binary};

use super::backlog::drained;
use super::contender::{Heading, Runs, measure, reason};
use super::lookups::{CONNECTIONS, settings};
use super::node::{runs as contender, target_of, use_program};
use super::options::Options;
use super::peers::{Peer, etcd_puts, if_installed};
use super::results::{Part, Row};
use crate::nodes;
use crate::peers::Etcd;

/// Divisible by three, so that every node has the same number.
pub(crate) const SINGLES_CONNECTIONS: usize = 63;
/// The number of customers: enough for hot lookups.
const PROFILES_MAX: usize = 10_000;

/// A three-node cluster with its own population.
pub(crate) struct Cluster {
    options: Options,
    _servers: [Server; 3],
    target: Target,
    etcd: Peer<Etcd>,
}

/// The number of customers of a cluster.
pub(crate) fn profiles(options: &Options) -> usize {
    options.profiles.min(PROFILES_MAX)
}

/// Starts a cluster of a program, and loads its population.
pub(crate) async fn loaded_nodes(
    program: &Path,
    options: &Options,
) -> Result<([Server; 3], Target), String> {
    let servers = nodes::three_with(|server| use_program(server, program)).await;
    let target = target_of(&servers.each_ref());
    let population = Population { profiles: profiles(options), talkers: 0, seed: 1 };
    load(&target, population).await.map_err(reason)?;
    drained(&target).await?;
    Ok((servers, target))
}

impl Cluster {
    pub(crate) async fn start(dir: &Path, options: &Options) -> Result<Self, String> {
        let (servers, target) = loaded_nodes(&binary(), options).await?;
        Ok(Self {
            options: Options { profiles: profiles(options), ..options.clone() },
            _servers: servers,
            target,
            etcd: if_installed(Etcd::start(dir).await)?,
        })
    }

    /// The version of the peer.
    pub(crate) fn etcd_version(&self) -> Peer<String> {
        self.etcd.as_ref().map(|etcd| etcd.version.clone()).map_err(Clone::clone)
    }

    /// Single messages through all nodes, beside puts through all etcd members.
    pub(crate) async fn singles(&self, runs: &mut Runs) -> Result<Row, String> {
        let settings = settings(&self.options, Workload::IngestKnown, SINGLES_CONNECTIONS);
        let contenders = vec![
            contender("three nodes", &self.target, settings),
            etcd_puts(&self.etcd, &self.options, SINGLES_CONNECTIONS),
        ];
        let heading = Heading {
            id: "cluster-ingest-known-1",
            part: Part::Cluster,
            title: "known people, single messages through all nodes",
            unit: "messages/s",
            connections: SINGLES_CONNECTIONS,
        };
        measure(heading, contenders, self.options.rounds, runs).await
    }

    /// All results of three nodes.
    pub(crate) async fn rows(&self, runs: &mut Runs) -> Result<Vec<Row>, String> {
        let mut rows = vec![self.singles(runs).await?];
        let lines = [
            (
                Workload::IngestKnown,
                100,
                9,
                "cluster-ingest-known-100",
                "known people, batches of 100 through all nodes",
                "messages/s",
            ),
            (
                Workload::LookupHot,
                1,
                CONNECTIONS,
                "cluster-lookup-hot",
                "1,000 customers through all nodes",
                "lookups/s",
            ),
            (
                Workload::LookupStrong,
                1,
                CONNECTIONS,
                "cluster-lookup-strong",
                "1,000 customers through all nodes, consistency=strong",
                "lookups/s",
            ),
        ];
        for (workload, batch, connections, id, title, unit) in lines {
            let settings = Settings { batch, ..settings(&self.options, workload, connections) };
            let heading = Heading { id, part: Part::Cluster, title, unit, connections };
            let contenders = vec![contender("three nodes", &self.target, settings)];
            rows.push(measure(heading, contenders, self.options.rounds, runs).await?);
        }
        Ok(rows)
    }
}
