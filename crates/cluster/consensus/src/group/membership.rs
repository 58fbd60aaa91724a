//! Members of a group, and changes of the membership.
//!
//! - A new node starts as a *learner*, and becomes a *voter* once it has caught up. Only voters
//!   count for a majority.
//! - Changes go through the log of the group, one at a time. Any node accepts a change and forwards
//!   it to the leader.
//! - The id of a node is never reused. Only a layout brings a node back into a group.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_transport::NodeId;
use openraft::{BasicNode, ChangeMembers};
use serde::{Deserialize, Serialize};

use crate::type_config::StoredMembership;

/// A change of the membership or the leadership of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Adds a node as a learner. Does nothing if it is a member.
    AddLearner {
        /// The node.
        node: NodeId,
        /// Its peer address.
        address: String,
    },
    /// Makes learners voters.
    Promote {
        /// The learners.
        nodes: BTreeSet<NodeId>,
    },
    /// Removes a node from the group.
    Remove {
        /// The node.
        node: NodeId,
    },
    /// Transfers the leadership to another voter.
    TransferLeader {
        /// The new leader.
        to: NodeId,
    },
}

/// The members of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members {
    /// The voters. During a change of voters these are the old and the new ones.
    pub voters: BTreeSet<NodeId>,
    /// The learners, which receive entries but do not vote.
    pub learners: BTreeSet<NodeId>,
    /// The peer address of each member.
    pub addresses: BTreeMap<NodeId, String>,
    /// Whether a change of voters is in progress.
    pub is_changing: bool,
}

impl Members {
    pub(crate) fn of(stored: &StoredMembership) -> Self {
        let membership = stored.membership();
        let address = |(id, node): (&NodeId, &BasicNode)| (*id, node.addr.clone());
        Members {
            voters: membership.voter_ids().collect(),
            learners: membership.non_write_voter_ids().collect(),
            addresses: membership.nodes().map(address).collect(),
            is_changing: membership.get_joint_config().len() > 1,
        }
    }

    /// Whether a node is a voter or a learner.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        self.voters.contains(&node) || self.learners.contains(&node)
    }
}

/// The next step of a change in openraft's terms. `None` if nothing is left to do.
pub(crate) fn step(change: &Change, members: &Members) -> Option<ChangeMembers<NodeId, BasicNode>> {
    match change {
        Change::AddLearner { node, address } => (!members.contains(*node)).then(|| {
            let node = (*node, BasicNode::new(address));
            ChangeMembers::AddNodes([node].into())
        }),
        // An interrupted change of voters is completed by requesting it again.
        Change::Promote { nodes } => (members.is_changing || !nodes.is_subset(&members.voters))
            .then(|| ChangeMembers::AddVoterIds(nodes.clone())),
        Change::Remove { node } if members.voters.contains(node) || members.is_changing => {
            Some(ChangeMembers::RemoveVoters([*node].into()))
        }
        Change::Remove { node } => {
            (members.learners.contains(node)).then(|| ChangeMembers::RemoveNodes([*node].into()))
        }
        Change::TransferLeader { .. } => None,
    }
}
