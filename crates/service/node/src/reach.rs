//! The groups that a node can work with, and whether they are enough for it to serve.
//!
//! - A group that is lost for all nodes leaves them ready: no other node would serve better.
//! - A node is not ready if others serve better: it is separated from most of the cluster, behind
//!   its leaders, or kept from one of them by a cut link.

use std::time::Duration;

use acquaint_consensus::{Consensus, Group, TokioRuntime};
use acquaint_storage::GroupId;

/// The age of the last read index at which a group counts as lost, and the time after which a node
/// counts as behind. It is longer than an election and the failed attempt before it.
pub(crate) const LOST_AFTER: Duration = Duration::from_secs(15);
/// The same age if most voters of the group are silent too.
const SILENT_LOST_AFTER: Duration = Duration::from_secs(4);

/// The state of a group for this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Contact {
    Confirmed,
    /// An election is under way, or has no majority.
    NoLeader,
    /// No leader with a majority has answered for this time.
    Lost(Duration),
}

/// The contact of a node with its cluster.
pub(crate) struct Reach {
    groups: Vec<(GroupId, Contact)>,
    /// The pairs of running nodes that do not reach each other.
    cuts: Vec<(u64, u64)>,
    is_at_cut: bool,
    behind: Option<Duration>,
}

impl Reach {
    /// The present state. A node without peers only needs to lead its groups.
    pub(crate) fn of(consensus: &Consensus<TokioRuntime>, node: u64, has_peers: bool) -> Self {
        let contact = |group: &Group<TokioRuntime>| {
            let limit = if group.reaches_majority() { LOST_AFTER } else { SILENT_LOST_AFTER };
            match consensus.unconfirmed_for(group.id()) {
                Some(age) if has_peers && age > limit => Contact::Lost(age),
                _ if group.leader().is_none() => Contact::NoLeader,
                _ => Contact::Confirmed,
            }
        };
        let cuts = consensus.connectivity().cuts.into_iter();
        let cuts: Vec<_> = cuts.map(|(one, other)| (one.0, other.0)).collect();
        Self {
            groups: consensus.groups().map(|group| (group.id(), contact(group))).collect(),
            is_at_cut: cuts.iter().any(|(one, other)| [*one, *other].contains(&node)),
            cuts,
            behind: consensus.behind_for().filter(|time| has_peers && *time > LOST_AFTER),
        }
    }

    /// Whether clients should use this node.
    pub(crate) fn serves(&self) -> bool {
        let is_main_part = self.confirmed().any(|group| group == GroupId::Registry)
            || self.confirmed().count() * 2 > self.groups.len();
        let has_lost = self.groups.iter().any(|(_, contact)| matches!(contact, Contact::Lost(_)));
        is_main_part && self.behind.is_none() && !(self.is_at_cut && has_lost)
    }

    /// Whether any group takes messages from this node.
    pub(crate) fn takes_messages(&self) -> bool {
        self.confirmed().any(|group| matches!(group, GroupId::Anchors(_)))
    }

    /// The sentences for an operator. There may be some although the node serves.
    pub(crate) fn problems(&self) -> Vec<String> {
        let (mut problems, mut lost, mut age) = (Vec::new(), Vec::new(), Duration::MAX);
        for (group, contact) in &self.groups {
            match contact {
                Contact::Confirmed => {}
                Contact::NoLeader => problems.push(format!("{group} has no leader")),
                Contact::Lost(time) => {
                    lost.push(group.to_string());
                    age = age.min(*time);
                }
            }
        }
        if !lost.is_empty() {
            problems.push(format!(
                "no read index of {} for {} s: the leader or a majority of the voters is down or \
                 unreachable; writes to these groups and strong reads fail, and other reads \
                 do once their data is older than read.staleness_ms_max",
                lost.join(", "),
                age.as_secs()
            ));
        }
        problems.extend(
            self.behind.map(|time| {
                format!("this node has been behind its leaders for {} s", time.as_secs())
            }),
        );
        problems.extend(self.cuts.iter().map(|(one, other)| {
            format!("the link between node {one} and node {other} is cut, and both are running")
        }));
        problems
    }

    fn confirmed(&self) -> impl Iterator<Item = GroupId> {
        let confirmed = self.groups.iter().filter(|(_, contact)| *contact == Contact::Confirmed);
        confirmed.map(|(group, _)| *group)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GROUPS: [GroupId; 4] =
        [GroupId::Registry, GroupId::Identity(0), GroupId::Anchors(0), GroupId::Anchors(1)];

    fn without(lost: &[GroupId]) -> Reach {
        let contact = |group| match lost.contains(&group) {
            true => (group, Contact::Lost(LOST_AFTER)),
            false => (group, Contact::Confirmed),
        };
        Reach { groups: GROUPS.map(contact).into(), cuts: vec![], is_at_cut: false, behind: None }
    }

    #[test]
    fn one_lost_group_leaves_a_node_ready_and_is_named() {
        for group in GROUPS {
            let reach = without(&[group]);
            assert!(reach.serves() && reach.takes_messages(), "{group}");
            assert!(reach.problems()[0].starts_with(&format!("no read index of {group} for 15 s")));
        }
        assert!(!without(&GROUPS[2..]).takes_messages());
    }

    #[test]
    fn a_node_does_not_serve_if_others_serve_better() {
        assert!(!without(&GROUPS).serves());
        assert!(!without(&GROUPS[..3]).serves());
        assert!(!Reach { behind: Some(LOST_AFTER), ..without(&[]) }.serves());
        assert!(!Reach { is_at_cut: true, ..without(&GROUPS[3..]) }.serves());
        assert!(Reach { is_at_cut: true, ..without(&[]) }.serves());
    }
}
