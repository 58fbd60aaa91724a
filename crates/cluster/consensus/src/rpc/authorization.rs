//! The senders from which a node accepts a request.
//!
//! | request | accepted sender |
//! |---|---|
//! | append, vote, transfer, stream | the candidate or leader that the vote names |
//! | diverged | the leader of the group |
//! | confirmed | the leader or a voter of the group |
//! | propose, change, compare | a member of the group, or a node of its layout |
//! | call | the same, on any node |
//! | reads of indexes and digests, probes, clocks | every node of the cluster |
//!
//! The transport has authenticated the sender. These checks bound the damage of a removed node, and
//! of a node that sends requests for another one.

use acquaint_transport::NodeId;

use crate::group::Group;
use crate::placement::Topic;
use crate::rpc::protocol::Request;
use crate::runtime::Runtime;

/// Returns the reason to refuse a request for a group.
pub(crate) fn refusal_of<R: Runtime>(
    group: &Group<R>,
    from: NodeId,
    request: &Request,
) -> Option<String> {
    let id = group.id();
    let is_known = || {
        group.goal().is_some_and(|goal| goal.nodes.contains_key(&from))
            || group.members().contains(from)
    };
    let is_accepted = match request {
        Request::Append { vote, .. }
        | Request::Vote { vote, .. }
        | Request::TransferLeader { from: vote, .. }
        | Request::Stream { vote, .. } => {
            let reason = || format!("the vote is that of node {}, not of node {from}", vote.node);
            return (vote.node != from.0).then(reason);
        }
        Request::Diverged { .. } => {
            let reason = || format!("node {from} does not lead {id}");
            return (group.leader() != Some(from)).then(reason);
        }
        Request::Confirmed { .. } => {
            group.leader() == Some(from) || group.members().voters.contains(&from)
        }
        // Only the leader is sure to know every member. Other nodes redirect the request.
        Request::Propose { .. } | Request::Change { .. } | Request::Compare { .. } => {
            !group.is_leader() || is_known()
        }
        Request::Call { topic, .. } => *topic == Topic::Clock || is_known(),
        Request::ReadIndexes { .. }
        | Request::Digest { .. }
        | Request::Progress { .. }
        | Request::Describe { .. }
        | Request::Leave { .. }
        | Request::Probe
        | Request::WouldLead { .. } => true,
    };
    (!is_accepted).then(|| format!("node {from} is not a member of {id}"))
}
