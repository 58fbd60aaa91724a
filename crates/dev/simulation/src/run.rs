//! A run: a cluster with clients and faults, followed by a recovery without faults.

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_consensus::{NodeId, Runtime, runtime::Instant};
use acquaint_history::{Bounds, MessageSet, linearizable, sessions};
use acquaint_storage::GroupId;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::audit::{Audit, Event, FinalState};
use crate::clients::{self, Operations, Records};
use crate::cluster::{Cluster, members};
use crate::faults::Nemesis;
use crate::network::{Counts, Network};
use crate::placement::{growth, interruptions, reference, settled};
use crate::runtime::{self, HostInstant, HostRuntime};
use crate::scenario::Scenario;
use crate::settings::{KEYS, Settings};
use crate::trace::Trace;
use crate::{profiles, progress};

/// The time limit for the recovery.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(180);
/// The approximate interval between inspections of the replicas.
const INSPECTION_INTERVAL: Duration = Duration::from_millis(100);

/// The result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The seed.
    pub seed: u64,
    /// The virtual duration.
    pub virtual_time: Duration,
    /// The initial number of nodes.
    pub nodes: u64,
    /// The operations of the clients.
    pub operations: Operations,
    /// The number of injected faults and of notable events, by kind.
    pub faults: BTreeMap<&'static str, u64>,
    /// Statistics of network messages.
    pub messages: Counts,
    /// The number of checked events.
    pub events: u64,
    /// A digest of all events. Equal seeds give equal digests.
    pub trace: u64,
    /// The first violation of an invariant.
    pub broken: Option<String>,
}

/// Runs a seed. With `verbose`, prints the events.
#[must_use]
pub fn run(seed: u64, verbose: bool) -> Outcome {
    run_as(seed, false, verbose)
}

/// Runs a seed on nine nodes in three zones, with changing layouts.
#[must_use]
pub fn run_with_layouts(seed: u64, verbose: bool) -> Outcome {
    run_as(seed, true, verbose)
}

fn run_as(seed: u64, has_layouts: bool, verbose: bool) -> Outcome {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let mut runtime = HostRuntime::with_seed(rng.random());
    let settings = match has_layouts {
        true => Settings::draw_with_layouts(seed, &mut rng),
        false => Settings::draw(&mut rng),
    };
    let outcome = runtime.block_on(simulate(seed, settings, rng, verbose));
    // The remaining tasks are dropped with the runtime, in a fixed order.
    drop(runtime);
    outcome
}

async fn simulate(seed: u64, settings: Settings, mut rng: ChaCha8Rng, verbose: bool) -> Outcome {
    let trace = Trace::default();
    if verbose {
        trace.set_verbose();
    }
    trace.say(&format!("{settings:?}"));
    let network = Network::new(ChaCha8Rng::from_rng(&mut rng), trace.clone());
    let audit = Audit::new(trace.clone());
    let cluster = Cluster::form(
        settings,
        network.clone(),
        audit.clone(),
        trace.clone(),
        ChaCha8Rng::from_rng(&mut rng),
    )
    .await;
    if cluster.settings.scenario == Scenario::Profiles {
        set_up(&cluster).await;
    }
    let records = Records::new();
    runtime::spawn_outside(members::run(cluster.clone()));
    let mut nemesis = Nemesis { cluster: cluster.clone(), rng: ChaCha8Rng::from_rng(&mut rng) };
    let Settings { has_layouts, has_faults, .. } = *cluster.settings;
    if has_layouts {
        growth::grow(&cluster, &mut nemesis, &mut rng).await;
        let second = Nemesis { cluster: cluster.clone(), rng: ChaCha8Rng::from_rng(&mut rng) };
        runtime::spawn_outside(interruptions::run(second));
    }
    clients::start(&cluster, &records, &mut rng);
    run_faults(&cluster, &mut nemesis, &mut rng).await;
    if has_layouts && has_faults && audit.broken().is_none() {
        // Before the loss of a zone, which leaves each group two voters.
        growth::settle(&cluster, &mut nemesis, &mut rng).await;
        progress::check(&cluster, &records, seed, &mut rng).await;
        growth::lose_zone(&cluster, &mut nemesis, &records, &mut rng).await;
    }
    if audit.broken().is_none() {
        recover(&cluster, &mut nemesis, &records).await;
    }
    if !has_layouts && audit.broken().is_none() {
        progress::check(&cluster, &records, seed, &mut rng).await;
        recover(&cluster, &mut nemesis, &records).await;
    }
    if audit.broken().is_none() {
        check_final_state(&cluster, &records).await;
    }
    if audit.broken().is_none() {
        check_histories(&audit, &records);
    }
    if !has_faults && records.operations().refused > 0 {
        audit.fail(format!("requests failed without a fault: {:?}", records.operations()));
    }
    let virtual_time = runtime::virtual_time();
    for node in cluster.nodes() {
        cluster.crash(node);
    }
    let (digest, _) = trace.digest();
    Outcome {
        seed,
        virtual_time,
        nodes: cluster.settings.nodes,
        operations: records.operations(),
        faults: cluster.faults.counts(),
        messages: network.counts(),
        events: audit.events(),
        trace: digest,
        broken: audit.broken(),
    }
}

/// Sets up the state machines of the product.
async fn set_up(cluster: &Cluster) {
    let map = cluster.settings.slot_map();
    let set_up = cluster
        .at(NodeId(1), move |node| async move { profiles::set_up(node.consensus(), map).await });
    if let Some(Err(error)) = set_up.await {
        cluster.fail(format!("cannot create the workspace: {error}"));
    }
}

/// Injects faults and inspects the replicas.
async fn run_faults(cluster: &Cluster, nemesis: &mut Nemesis, rng: &mut ChaCha8Rng) {
    let mut next = rng.random_range(Duration::ZERO..cluster.settings.pause);
    while runtime::virtual_time() < cluster.settings.fault_phase && cluster.audit.broken().is_none()
    {
        runtime::wait(rng.random_range(Duration::from_millis(5)..INSPECTION_INTERVAL * 2)).await;
        cluster.inspect();
        if cluster.settings.has_faults && runtime::virtual_time() >= next {
            nemesis.inject();
            next =
                runtime::virtual_time() + rng.random_range(Duration::ZERO..cluster.settings.pause);
        }
    }
}

/// Removes all faults and waits until the cluster has recovered.
async fn recover(cluster: &Cluster, nemesis: &mut Nemesis, records: &Records) {
    records.end();
    let began = HostInstant::now();
    let mut pending = String::new();
    while began.elapsed() < RECOVERY_TIMEOUT && cluster.audit.broken().is_none() {
        // Repeat this, because delayed events still happen: nodes start, links heal, a node is
        // added.
        nemesis.heal_all().await;
        runtime::wait(INSPECTION_INTERVAL * 5).await;
        cluster.inspect();
        match pending_recovery(cluster, records) {
            Ok(None) => return,
            Ok(Some(what)) => pending = what,
            Err(error) => cluster.fail(format!("cannot read a store: {error}")),
        }
    }
    cluster.trace.say(&cluster.describe());
    cluster.fail(format!("the cluster did not recover within {RECOVERY_TIMEOUT:?}: {pending}"));
}

fn pending_recovery(
    cluster: &Cluster,
    records: &Records,
) -> Result<Option<String>, acquaint_storage::Error> {
    if records.running_clients() > 0 {
        return Ok(Some(format!("{} clients are still running", records.running_clients())));
    }
    if let Some(what) = settled::pending(cluster) {
        return Ok(Some(what));
    }
    if !cluster.settings.has_layouts && !members::are_as_desired(cluster) {
        return Ok(Some("the members are not as desired".to_owned()));
    }
    for group in cluster.settings.groups() {
        let Some((leader, leading)) = cluster.leader(group) else {
            return Ok(Some(format!("{group} has no leader")));
        };
        let last = leading.status().last_log.unwrap_or(0);
        for running in cluster.all_running() {
            let applied = running.applied(group)?;
            let is_remote = running.group(group).is_some_and(|group| !group.is_local());
            if !is_remote && applied != last {
                let (node, leader) = (running.node, leader.node);
                return Ok(Some(format!(
                    "node {node} is at {applied} of {group}, and its leader {leader} at {last}"
                )));
            }
        }
        let is_board = matches!(group, GroupId::Anchors(_));
        if is_board && !cluster.settings.scenario.is_delivered(&leader.store, group)? {
            return Ok(Some(format!("the outbox of {group} is not empty")));
        }
    }
    Ok(None)
}

/// Checks the final state, and compares the states of the replicas.
async fn check_final_state(cluster: &Cluster, records: &Records) {
    match read_final_state(cluster, records) {
        Ok(final_state) => {
            cluster.audit.check(&Event::FinalState(&final_state));
            if cluster.settings.has_layouts
                && cluster.settings.scenario == Scenario::Profiles
                && let Err(error) = reference::check(cluster, records, &final_state).await
            {
                cluster.fail(error.to_string());
            }
        }
        Err(error) => cluster.fail(format!("cannot read a store: {error}")),
    }
    for id in cluster.settings.groups() {
        let Some((leader, _)) = cluster.leader(id) else {
            continue;
        };
        let compared = cluster.at(leader.node, move |running| async move {
            match running.group(id) {
                Some(group) => group.compare().await.map_err(|error| error.to_string()),
                None => Err("no such group".to_owned()),
            }
        });
        match compared.await {
            Some(Ok(comparison)) if comparison.agrees() => {
                let missing = comparison.digests.values().any(Option::is_none);
                if missing {
                    cluster.fail(format!("a replica of {id} has no digest: {comparison:?}"));
                }
            }
            other => cluster.fail(format!("the replicas of {id} differ: {other:?}")),
        }
    }
}

fn read_final_state(
    cluster: &Cluster,
    records: &Records,
) -> Result<FinalState, acquaint_storage::Error> {
    let (settings, map) = (&cluster.settings, cluster.settings.slot_map());
    let mut final_state = FinalState {
        pinned: BTreeMap::new(),
        collected: BTreeMap::new(),
        acknowledged: records.acknowledged(),
    };
    for running in cluster.all_running() {
        let _views = cluster.views_of_leaders(&running);
        for board in settings.boards() {
            for key in 0..KEYS {
                let messages = settings.scenario.pinned(&running.store, map, (board, key))?;
                let by_node = final_state.pinned.entry((board, key)).or_default();
                by_node.insert(running.node, messages);
            }
        }
        let collected = (settings.scenario).collected(&running.store, map, settings.boards())?;
        final_state.collected.insert(running.node, collected);
    }
    Ok(final_state)
}

fn check_histories(audit: &Audit, records: &Records) {
    for ((group, key), history) in records.strong.histories() {
        if let Err(refusal) = linearizable(&MessageSet, &history, Bounds::default()) {
            audit.fail(format!("strong operations on key {key} of {group}: {refusal}"));
        }
    }
    if let Err(went_back) = sessions(&records.steps()) {
        audit.fail(format!("sessions: {went_back}"));
    }
}
