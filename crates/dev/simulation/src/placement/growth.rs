//! Grows a cluster from one node to three zones, and takes a zone away.

use std::time::Duration;

use acquaint_consensus::NodeId;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::MemberRow;
use rand::RngExt;
use rand::rngs::ChaCha8Rng;

use super::settled;
use crate::clients::Records;
use crate::cluster::{Cluster, Running, layouts};
use crate::faults::Nemesis;
use crate::runtime;
use crate::scenario::Scenario;

const NODES: u64 = 9;
const ZONE_NODES: usize = 3;
/// The time limit for each condition, and the pause between two checks of it.
const TIMEOUT: Duration = Duration::from_secs(180);
const PAUSE: Duration = Duration::from_millis(500);

/// Adds the other nodes, and waits until they have carried out a first layout.
pub(crate) async fn grow(cluster: &Cluster, nemesis: &mut Nemesis, rng: &mut ChaCha8Rng) {
    let admitted = match cluster.settings.scenario {
        Scenario::Boards => Some(Ok((2..=NODES).map(NodeId).collect())),
        Scenario::Profiles => cluster.at(NodeId(1), admit).await,
    };
    let Some(Ok(nodes)) = admitted else {
        return cluster.fail(format!("cannot admit the nodes: {admitted:?}"));
    };
    for node in nodes {
        cluster.seat(node);
        cluster.start(node).await;
        cluster.want(|desired| desired.extend([node]));
    }
    cluster.layouts.lock().zones = cluster.nodes().chunks(ZONE_NODES).map(Vec::from).collect();
    settle(cluster, nemesis, rng).await;
}

/// The registry chooses the ids.
async fn admit(first: Running) -> Result<Vec<NodeId>, String> {
    let member = MemberRow {
        peer_address: "node-1".to_owned(),
        http_address: String::new(),
        program: String::new(),
        commands: u16::MAX,
        draining: false,
    };
    first.register(RegistryCommand::Announce { node: first.node.0, member }).await?;
    let mut nodes = Vec::new();
    for number in 2..=NODES {
        let (peer_address, http_address) = (format!("host-{number}"), String::new());
        let command =
            RegistryCommand::Admit { peer_address, http_address, key: [0; 32], expires_ms: 0 };
        match first.register(command).await? {
            RegistryOutcome::Admitted { node } => nodes.push(NodeId(node)),
            other => return Err(format!("{other:?}")),
        }
    }
    Ok(nodes)
}

/// Removes the disks of a zone under load, and then moves the groups to the other zones.
pub(crate) async fn lose_zone(
    cluster: &Cluster,
    nemesis: &mut Nemesis,
    records: &Records,
    rng: &mut ChaCha8Rng,
) {
    wait_while(cluster, nemesis, || settled::pending(cluster)).await;
    let lost = {
        let zones = &mut cluster.layouts.lock().zones;
        let number = rng.random_range(0..zones.len());
        zones.remove(number)
    };
    lost.iter().for_each(|node| cluster.wipe(*node));
    cluster.faults.add("zone lost");
    // Answers from before the loss are still on their way.
    runtime::wait(PAUSE).await;
    let before = records.acknowledged();
    let silent = || {
        let now = records.acknowledged();
        let grown = now.iter().filter(|(key, messages)| before.get(*key) != Some(*messages));
        let grown: Vec<_> = grown.map(|((board, _), _)| *board).collect();
        let board = cluster.settings.boards().find(|board| !grown.contains(board))?;
        Some(format!("{board} takes no write after the loss of a zone"))
    };
    wait_while(cluster, nemesis, silent).await;
    cluster.want(|desired| desired.retain(|node| !lost.contains(node)));
    settle(cluster, nemesis, rng).await;
}

/// Publishes a layout, and waits until the groups have moved.
pub(crate) async fn settle(cluster: &Cluster, nemesis: &mut Nemesis, rng: &mut ChaCha8Rng) {
    layouts::publish(cluster, layouts::across_zones(cluster, rng), rng);
    wait_while(cluster, nemesis, || settled::pending(cluster)).await;
}

/// Waits without faults until nothing is pending.
async fn wait_while(
    cluster: &Cluster,
    nemesis: &mut Nemesis,
    pending: impl Fn() -> Option<String>,
) {
    let end = runtime::virtual_time() + TIMEOUT;
    while cluster.audit.broken().is_none() {
        nemesis.heal_all().await;
        runtime::wait(PAUSE).await;
        cluster.inspect();
        let Some(what) = pending() else { return };
        if runtime::virtual_time() > end {
            cluster.trace.say(&cluster.describe());
            cluster.fail(format!("after {TIMEOUT:?} without faults, {what}"));
        }
    }
}
