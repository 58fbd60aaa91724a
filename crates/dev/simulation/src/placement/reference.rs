//! Compares the profiles of every node with those of a single node, and the feeds with each other.

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Duration;

use acquaint_consensus::NodeId;
use acquaint_ingest::Ack;
use acquaint_storage::GroupId;
use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;

use crate::audit::{Audit, FinalState};
use crate::clients::Records;
use crate::cluster::Cluster;
use crate::driver::Driver;
use crate::network::Network;
use crate::settings::Settings;
use crate::{profiles, runtime};

/// The time for deferred identity work, and for the last copies of the feeds.
const WAIT: Duration = Duration::from_secs(5);

type Checked = Result<(), Box<dyn Error + Send + Sync>>;

/// Checks a cluster that has recovered.
pub(crate) async fn check(cluster: &Cluster, records: &Records, state: &FinalState) -> Checked {
    let settings = Settings { has_layouts: false, ..Settings::clone(&cluster.settings) };
    let (rng, trace) = (|| ChaCha8Rng::seed_from_u64(0), cluster.trace.clone());
    let (network, audit) = (Network::new(rng(), trace.clone()), Audit::new(trace.clone()));
    let single = Cluster::form(settings, network, audit, trace, rng()).await;
    let loaded = load(&single, records, state).await;
    runtime::wait(WAIT).await;
    let compared = loaded.and_then(|()| compare_profiles(cluster, &single, state));
    single.crash(NodeId(1));
    compared?;
    cluster.settings.boards().try_for_each(|board| compare_feeds(cluster, board, state))
}

/// Sends each stored message once.
async fn load(single: &Cluster, records: &Records, state: &FinalState) -> Checked {
    let (map, mut batches) = (single.settings.slot_map(), Vec::new());
    for (&key, by_node) in &state.pinned {
        for message in by_node.values().take(1).flat_map(|messages| messages.iter()) {
            batches.push(profiles::batch(map, key, message, records.padding(key, message)));
        }
    }
    let loaded = single.at(NodeId(1), move |node| async move {
        profiles::set_up(node.consensus(), map).await?;
        let driver = Driver(node.replica().ok_or("the single node has no replica")?);
        for batch in batches {
            driver.ingest(batch, Ack::Durable, WAIT).await?;
        }
        Checked::Ok(())
    });
    loaded.await.ok_or("the single node has stopped")?
}

fn compare_profiles(cluster: &Cluster, single: &Cluster, state: &FinalState) -> Checked {
    let single = single.running(NodeId(1)).ok_or("the single node has stopped")?;
    let map = cluster.settings.slot_map();
    for &key in state.pinned.keys() {
        let expected = profiles::profile(single.replica(), map, key)?;
        for running in cluster.all_running() {
            let _views = cluster.views_of_leaders(&running);
            let (node, found) = (running.node, profiles::profile(running.replica(), map, key)?);
            if found != expected {
                return Err(format!("node {node} has {found:?}, one node has {expected:?}").into());
            }
        }
    }
    Ok(())
}

/// A feed may begin anew only under faults, when no node that answers has its next rows.
fn compare_feeds(cluster: &Cluster, board: GroupId, state: &FinalState) -> Checked {
    let keys = state.pinned.iter().filter(|((of, _), _)| *of == board);
    let stored = keys.filter_map(|(_, by_node)| by_node.values().next());
    let messages: usize = stored.map(|messages| messages.len()).sum();
    let (mut all, mut feeds) = (BTreeMap::new(), Vec::new());
    for running in cluster.all_running() {
        let (after, changes) = profiles::feed(&running.store, board)?;
        all.extend(changes.clone());
        feeds.push((running.node, after, changes));
    }
    for (node, after, changes) in feeds {
        if !all.range(after + 1..).eq(&changes) {
            return Err(format!("the feed of {board} on node {node} differs after {after}").into());
        }
        if changes.len() == messages {
            cluster.faults.add("complete feed");
        } else if after > 0 && cluster.settings.has_faults {
            cluster.faults.add("feed begun anew");
        } else {
            let count = changes.len();
            return Err(format!("node {node} has {count} of {messages} changes of {board}").into());
        }
    }
    Ok(())
}
