//! Changes the layout again and again, and interrupts one step of a move each time.
//!
//! Most steps take a few milliseconds, so a fault at a random time would miss them.

use std::time::Duration;

use acquaint_consensus::{NodeId, Role};
use acquaint_storage::GroupId;
use acquaint_storage::row::Hosts;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};

use crate::cluster::{Cluster, layouts};
use crate::faults::Nemesis;
use crate::runtime::{self, virtual_time};

/// The longest wait for a step, and the interval between two looks for it.
const WAIT_MAX: Duration = Duration::from_secs(5);
const INTERVAL: Duration = Duration::from_millis(2);
/// The longest pause before the next layout.
const PAUSE_MAX: Duration = Duration::from_secs(8);

/// A step of a move.
#[derive(Clone, Copy)]
enum Step {
    Snapshot,
    CatchUp,
    Handover,
    Joint,
    Demoted,
    Removed,
}

/// The steps, each with the name of its interruption.
const STEPS: [(Step, &str); 6] = [
    (Step::Snapshot, "fault in a snapshot"),
    (Step::CatchUp, "fault in a catch-up"),
    (Step::Handover, "fault in a handover"),
    (Step::Joint, "fault in a change of voters"),
    (Step::Demoted, "fault before a removal"),
    (Step::Removed, "fault before a drop"),
];

/// Runs until the end of the phase with faults.
pub(crate) async fn run(mut nemesis: Nemesis) {
    let (cluster, mut steps) = (nemesis.cluster.clone(), STEPS);
    steps.shuffle(&mut nemesis.rng);
    for (step, name) in steps.into_iter().cycle() {
        if virtual_time() >= cluster.settings.fault_phase {
            return;
        }
        change_layout(&mut nemesis);
        if cluster.settings.has_faults
            && let Some(nodes) = wait_for(&cluster, step).await
        {
            cluster.trace.say(&format!("{name}: {nodes:?}"));
            cluster.faults.add(name);
            let node = nodes[nemesis.rng.random_range(0..nodes.len())];
            match nemesis.rng.random_range(0..5) {
                0 | 1 => nemesis.crash_node(node),
                2 | 3 => nemesis.isolate(&[node]),
                _ => change_layout(&mut nemesis),
            }
        }
        runtime::wait(nemesis.rng.random_range(Duration::ZERO..PAUSE_MAX)).await;
    }
}

/// Chooses new hosts, those before the last change, or a single one for the first board.
fn change_layout(Nemesis { cluster, rng }: &mut Nemesis) {
    let mut places = layouts::across_zones(cluster, rng);
    let earlier = cluster.layouts.lock().all.iter().nth_back(1).cloned();
    match (rng.random_range(0..6), earlier) {
        (0 | 1, Some(earlier)) => places = earlier.groups,
        (2, _) => {
            let voters = cluster.nodes().choose(rng).map(|node| node.0).into_iter().collect();
            places.insert(GroupId::Anchors(0), Hosts { voters, ..Hosts::default() });
        }
        _ => {}
    }
    cluster.faults.add("layout");
    layouts::publish(cluster, places, rng);
}

async fn wait_for(cluster: &Cluster, step: Step) -> Option<[NodeId; 2]> {
    let end = cluster.settings.fault_phase.min(virtual_time() + WAIT_MAX);
    while virtual_time() < end {
        if let Some(nodes) = cluster.settings.boards().find_map(|id| find(cluster, id, step)) {
            return Some(nodes);
        }
        runtime::wait(INTERVAL).await;
    }
    None
}

/// A node that is at this step, and the leader.
fn find(cluster: &Cluster, board: GroupId, step: Step) -> Option<[NodeId; 2]> {
    let hosts = cluster.layouts.lock().hosts(board)?;
    let groups: Vec<_> =
        cluster.all_running().iter().filter_map(|node| node.group(board)).collect();
    let leader = groups.iter().find(|group| group.is_leader())?;
    let members = leader.members();
    let found = groups.iter().find(|group| {
        let node = group.node_id();
        let (is_wanted, is_member) = (hosts.contains(node.0), members.contains(node));
        match step {
            Step::Snapshot => is_wanted && is_member && group.is_empty(),
            Step::CatchUp => is_wanted && is_member && !group.is_empty() && !group.is_local(),
            Step::Handover => {
                let leaves = !hosts.voters.contains(&leader.node_id().0);
                leaves && is_wanted && group.status().role == Role::Candidate
            }
            Step::Joint => is_wanted && members.is_changing,
            Step::Demoted => !is_wanted && members.learners.contains(&node),
            Step::Removed => !is_member && !group.is_empty(),
        }
    });
    Some([found?.node_id(), leader.node_id()])
}
