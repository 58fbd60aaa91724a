//! The entries that the followers of one group have confirmed to this node.
//!
//! Raft assumes that a follower keeps what it has confirmed. One that returns with an older disk
//! does not, and openraft would count it as caught up and send it the same entries for ever.
//!
//! - A follower keeps a confirmed entry while the leader stays, and a committed one for ever.
//! - A conflict is compared with what was confirmed before its request was sent, so the order of
//!   requests and answers does not matter.
//! - The follower compares a reminder with its own log before it stops: see `group::lost_entries`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_transport::{Lane, NodeId, Transport};
use parking_lot::Mutex;

use crate::group::membership::Members;
use crate::log::encoding;
use crate::rpc::client::ask;
use crate::rpc::protocol::{Answer, Request};
use crate::runtime::Runtime;
use crate::type_config::{LogId, Vote};

/// The time limit for the answer to a reminder. The next conflict repeats it.
const REMINDER_TIMEOUT: Duration = Duration::from_secs(2);

/// The confirmations since the start of this node.
pub(crate) struct Confirmations {
    group: GroupId,
    transport: Arc<dyn Transport>,
    followers: Arc<Mutex<BTreeMap<NodeId, Confirmed>>>,
}

/// The confirmations of one follower.
#[derive(Clone, Copy, Default)]
struct Confirmed {
    /// The latest term in which this node has led it.
    term: u64,
    /// The last entry that it has confirmed in this term.
    in_term: Option<LogId>,
    /// The last committed entry that it has confirmed in any term.
    committed: Option<LogId>,
    /// Whether it lacks one of them.
    is_lost: bool,
}

impl Confirmed {
    fn last(&self) -> Option<LogId> {
        self.in_term.max(self.committed)
    }
}

impl Confirmations {
    pub(crate) fn new(group: GroupId, transport: Arc<dyn Transport>) -> Self {
        Self { group, transport, followers: Arc::default() }
    }

    /// Notes a request of this leader, and returns the last entry that its receiver must have.
    pub(crate) fn expect(
        &self,
        node: NodeId,
        vote: Vote,
        committed: Option<LogId>,
    ) -> Option<LogId> {
        let mut followers = self.followers.lock();
        let (known, term) = (followers.entry(node).or_default(), vote.leader_id.term);
        if term < known.term {
            return None;
        }
        if term > known.term {
            (known.term, known.in_term) = (term, None);
        }
        known.committed = known.committed.max(known.in_term.min(committed));
        known.last()
    }

    /// Notes that a follower has the log up to `last` on its disk.
    pub(crate) fn confirm(&self, node: NodeId, vote: Vote, last: Option<LogId>) {
        if let Some(known) = self.followers.lock().get_mut(&node)
            && known.term == vote.leader_id.term
        {
            known.is_lost &= last < known.last();
            known.in_term = known.in_term.max(last);
        }
    }

    /// Forgets a node that becomes a member again.
    pub(crate) fn forget(&self, node: NodeId) {
        self.followers.lock().remove(&node);
    }

    /// Releases former members from keeping committed entries.
    pub(crate) fn retain(&self, members: &Members) {
        let mut followers = self.followers.lock();
        let former = followers.iter_mut().filter(|(node, _)| !members.contains(**node));
        former.for_each(|(_, known)| known.committed = None);
    }

    /// Whether a follower lacks entries that it has confirmed.
    pub(crate) fn has_lost(&self, node: NodeId) -> bool {
        self.of(node).is_lost
    }

    /// Notes that a follower lacks an entry that it has confirmed, and asks it to stop.
    pub(crate) fn note_loss<R: Runtime>(&self, node: NodeId) {
        if !std::mem::replace(&mut self.followers.lock().entry(node).or_default().is_lost, true) {
            tracing::error!(group = %self.group, node = node.0, "a node has returned with an older disk: replace it");
        }
        self.remind::<R>(node);
    }

    /// Reminds a candidate or a voter whose log ends too early. Its message may only be late.
    pub(crate) fn check_log_end<R: Runtime>(&self, node: NodeId, last: Option<LogId>) {
        if last < self.of(node).committed {
            self.remind::<R>(node);
        }
    }

    fn of(&self, node: NodeId) -> Confirmed {
        self.followers.lock().get(&node).copied().unwrap_or_default()
    }

    fn remind<R: Runtime>(&self, node: NodeId) {
        let Confirmed { committed: Some(entry), .. } = self.of(node) else { return };
        let (group, transport) = (self.group, self.transport.clone());
        let followers = self.followers.clone();
        // In a task of its own, because openraft cancels a heartbeat after a short time.
        let _detached = R::spawn(async move {
            let request = Request::Confirmed { group, entry: encoding::position(entry) };
            let answer = ask(&*transport, node, Lane::Control, &request, REMINDER_TIMEOUT).await;
            // This node has missed that the group moved away from the follower and back.
            if answer == Ok(Answer::Dropped) {
                followers.lock().entry(node).or_default().committed = None;
            }
        });
    }
}
