//! The views that other nodes hold for the reads of this one.
//!
//! - The first read of a group chooses a host. Later reads use its view, also if the group moves.
//! - The end of a view costs no message. Several times a second, each host gets the list of those
//!   that are still in use.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{NodeId, TokioRuntime, Topic};
use acquaint_error::Error;
use acquaint_storage::{
    Error as StorageError, GroupId, RemoteRows, RemoteView, RowAnswer, RowQuestion, codec,
};
use futures::future::{join_all, try_join_all};
use parking_lot::Mutex;
use tokio::runtime::Handle;

use super::question::{Question, Reply, unexpected};
use crate::replica::Replica;

/// The pause between two lists of views, and the longest wait for a host to take one.
const KEEP_INTERVAL: Duration = Duration::from_millis(100);
const KEEP_TIMEOUT: Duration = Duration::from_millis(500);
/// The longest wait for the rows of one question, with all attempts.
const READ_TIMEOUT: Duration = Duration::from_secs(8);

/// The way from the store of a node to the other nodes.
#[derive(Clone)]
pub(crate) struct Views {
    /// The replica has the store, which has this.
    replica: Weak<Replica<TokioRuntime>>,
    runtime: Handle,
    open: Arc<Mutex<Open>>,
}

#[derive(Default)]
struct Open {
    /// The number of the next view.
    next: u64,
    /// The hosts of each view.
    views: BTreeMap<u64, BTreeMap<GroupId, NodeId>>,
    /// The hosts of views that have ended since the last list.
    ended: BTreeSet<NodeId>,
    /// Whether a task sends the lists.
    is_kept: bool,
}

struct View {
    views: Views,
    number: u64,
}

impl Views {
    /// Lets the views of a replica's store read remote groups, on the current runtime.
    pub(crate) fn connect(replica: &Arc<Replica<TokioRuntime>>) {
        let (runtime, open) = (Handle::current(), Arc::default());
        let views = Self { replica: Arc::downgrade(replica), runtime, open };
        replica.store.read_remote_with(Box::new(views));
    }

    /// Sends the lists while there are views.
    async fn keep(self) {
        loop {
            tokio::time::sleep(KEEP_INTERVAL).await;
            let Some((hosts, list)) = self.open.lock().next_list() else { return };
            let replica = self.replica.upgrade();
            let registry =
                replica.and_then(|replica| replica.group(GroupId::Registry).ok().cloned());
            let Some(registry) = registry else { return };
            let send = |node| registry.ask_node(node, Topic::Rows, list.encode(), KEEP_TIMEOUT);
            // The lease covers a lost list.
            join_all(hosts.into_iter().map(send)).await;
        }
    }

    async fn read(&self, view: u64, id: GroupId, rows: RowQuestion) -> Result<RowAnswer, Error> {
        let stopped = || Error::Unavailable { message: "this node has stopped".to_owned() };
        let replica = self.replica.upgrade().ok_or_else(stopped)?;
        let group = replica.group(id)?;
        replica.metrics.layout.remote_reads.inc();
        let host = self.open.lock().views.get(&view).and_then(|hosts| hosts.get(&id).copied());
        let question = Question::Rows { view, is_first: host.is_none(), rows }.encode();
        let reply = match (host, id) {
            (Some(host), _) => group.ask_node(host, Topic::Rows, question, READ_TIMEOUT).await?,
            (None, GroupId::Anchors(number)) => {
                // The graph on this node refers to the interactions up to here.
                let index = replica.watermarks.highest(number).index;
                let (host, reply) = group.ask_host(index, Topic::Rows, question).await?;
                self.open.lock().views.entry(view).or_default().insert(id, host);
                reply
            }
            (None, _) => return Err(Error::Inconsistent(format!("{id} is on every node"))),
        };
        match codec::decode(&reply)? {
            Reply::Rows(answer) => Ok(answer),
            _ => Err(unexpected()),
        }
    }
}

impl Open {
    /// The next list with its receivers. `None` ends the task.
    fn next_list(&mut self) -> Option<(BTreeSet<NodeId>, Question)> {
        self.is_kept = !self.views.is_empty() || !self.ended.is_empty();
        let mut hosts = std::mem::take(&mut self.ended);
        hosts.extend(self.views.values().flat_map(BTreeMap::values));
        let views = self.views.keys().copied().collect();
        self.is_kept.then_some((hosts, Question::Keep { views, below: self.next }))
    }
}

impl RemoteRows for Views {
    fn view(&self) -> Box<dyn RemoteView> {
        let mut open = self.open.lock();
        let number = open.next;
        open.next += 1;
        open.views.insert(number, BTreeMap::new());
        if !std::mem::replace(&mut open.is_kept, true) {
            self.runtime.spawn(self.clone().keep());
        }
        Box::new(View { views: self.clone(), number })
    }
}

impl RemoteView for View {
    fn ask(
        &mut self,
        questions: Vec<(GroupId, RowQuestion)>,
    ) -> Result<Vec<RowAnswer>, StorageError> {
        let Self { views, number } = &*self;
        let reads = questions.into_iter().map(|(group, rows)| async move {
            let read = tokio::time::timeout(READ_TIMEOUT, views.read(*number, group, rows));
            let reason = match read.await {
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(Error::Consensus(acquaint_consensus::Error::NoHost { reason, .. }))) => {
                    reason
                }
                Ok(Err(error)) => error.to_string(),
                Err(_) => format!("no answer within {READ_TIMEOUT:?}"),
            };
            Err(StorageError::Unreachable { group, reason })
        });
        // Most readers have a thread of their own. The others pass their tasks on first.
        tokio::task::block_in_place(|| views.runtime.block_on(try_join_all(reads)))
    }
}

impl Drop for View {
    fn drop(&mut self) {
        let mut open = self.views.open.lock();
        let hosts = open.views.remove(&self.number).unwrap_or_default();
        open.ended.extend(hosts.into_values());
    }
}
