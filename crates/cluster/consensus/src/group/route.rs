//! Finds the nodes of a group, and asks them for what this node does not hold.
//!
//! - Only a leader with a lease describes its group.
//! - A question goes to the leader, which has applied all that was acknowledged. Any other replica
//!   that has applied the floor can answer too.

use std::sync::Arc;
use std::time::Duration;

use acquaint_transport::{Lane, NodeId};
use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;

use super::Group;
use super::status::Description;
use crate::error::Error;
use crate::placement::{Goal, Topic};
use crate::rpc::client::ask;
use crate::rpc::protocol::{Answer, ReadIndex, Refusal, Request};
use crate::runtime::{Instant, Runtime};

/// The longest wait for a description, and of a replica for the index in a question.
const WAIT_MAX: Duration = Duration::from_secs(1);
/// The longest wait for one replica, before the next is asked.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// The time for which a described leader counts, and for which a failed node is asked last.
const MEMORY: Duration = Duration::from_secs(4);

/// The knowledge of this node about the nodes of a group.
pub(super) struct Route<R: Runtime> {
    described: Option<Arc<Description>>,
    /// The first search since then that found no leader.
    missed: Option<R::Instant>,
    failed: Option<(NodeId, R::Instant)>,
}

impl<R: Runtime> Route<R> {
    pub(super) fn new() -> Self {
        Self { described: None, missed: None, failed: None }
    }

    pub(super) fn leader(&self) -> Option<NodeId> {
        let is_recent = self.missed.is_none_or(|since| since.elapsed() < MEMORY);
        Some(self.described.as_ref().filter(|_| is_recent)?.leader)
    }
}

impl<R: Runtime> Group<R> {
    /// The layout of this node.
    #[must_use]
    pub fn goal(&self) -> Option<Arc<Goal>> {
        self.inner.placement.goal.read().clone()
    }

    /// The last result of [`locate`](Self::locate). Under a layout, it is renewed every second.
    #[must_use]
    pub fn description(&self) -> Option<Arc<Description>> {
        self.inner.route.lock().described.clone()
    }

    /// Asks for the leader's description. `None` if no leader answers.
    #[inline(never)]
    pub fn locate(&self) -> BoxFuture<'_, Option<Arc<Description>>> {
        Box::pin(async move {
            let known = self.leader();
            let mut found = self.first_description(Vec::from_iter(known)).await;
            if found.is_none() {
                let others = self.nodes().into_iter().filter(|node| Some(*node) != known).collect();
                found = self.first_description(others).await;
            }
            let mut route = self.inner.route.lock();
            match &found {
                Some(found) => (route.described, route.missed) = (Some(found.clone()), None),
                None => route.missed = route.missed.or(Some(R::Instant::now())),
            }
            found
        })
    }

    /// Looks for the leader, if no log tells this node of a new one.
    pub(crate) async fn relocate(&self) {
        if !self.is_local() {
            Box::pin(self.locate()).await;
        }
    }

    async fn first_description(&self, nodes: Vec<NodeId>) -> Option<Arc<Description>> {
        let mut asked = FuturesUnordered::new();
        for node in nodes {
            asked.push(self.description_of(node));
        }
        loop {
            if let Answer::Described(description) = asked.next().await? {
                return Some(description);
            }
        }
    }

    async fn description_of(&self, node: NodeId) -> Answer {
        if node == self.node_id() {
            return self.describe().await;
        }
        let request = Request::Describe { group: self.id() };
        let answer = self.links().unless_silent::<R>(node, self.ask(node, &request, WAIT_MAX));
        answer.await.unwrap_or(Answer::Refused(Refusal::NoGroup))
    }

    pub(crate) async fn describe(&self) -> Answer {
        if !self.is_leader() || !matches!(self.read_index(true).await, ReadIndex::At(_)) {
            return Answer::Refused(Refusal::NotLeader { leader: None });
        }
        let status = self.own_status();
        Answer::Described(Arc::new(Description {
            leader: self.node_id(),
            term: status.term,
            applied: self.own_applied(),
            layout: self.goal().map_or(0, |goal| goal.layout.version),
            members: self.own_members(),
            followers: status.followers,
        }))
    }

    /// The nodes that probably hold the group, in the order in which to ask them.
    #[must_use]
    pub fn hosts(&self) -> Vec<NodeId> {
        let (members, goal) = (self.members(), self.goal());
        let planned = goal.iter().filter_map(|goal| goal.layout.groups.get(&self.id()));
        let planned = planned.flat_map(|hosts| &hosts.voters).copied().map(NodeId);
        let known = self.leader().into_iter().chain(members.voters).chain(members.learners);
        let mut hosts = distinct(known.chain(planned));
        let failed = self.inner.route.lock().failed.filter(|(_, at)| at.elapsed() < MEMORY);
        let has_failed = |node| failed.is_some_and(|(failed, _)| failed == node);
        hosts.sort_by_cached_key(|node| (self.links().is_silent(*node), has_failed(*node)));
        hosts
    }

    /// The hosts, and then all other nodes.
    #[must_use]
    pub fn nodes(&self) -> Vec<NodeId> {
        let goal = self.goal();
        let others = goal.iter().flat_map(|goal| goal.nodes.keys().copied());
        distinct(self.hosts().into_iter().chain(others))
    }

    /// Asks a replica that has applied `index` and all that this node has shown. Later reads on
    /// this node are not older than the answer.
    #[inline(never)]
    pub fn ask_host(
        &self,
        index: u64,
        topic: Topic,
        question: Bytes,
    ) -> BoxFuture<'_, Result<(NodeId, Bytes), Error>> {
        Box::pin(async move {
            let (index, mut asked) = (index.max(self.shown()).max(1), Vec::new());
            let mut error = self.no_host("none is known".to_owned());
            for is_second in [false, true] {
                if is_second && let Some(found) = self.locate().await {
                    asked.retain(|node| *node != found.leader);
                }
                for node in self.hosts() {
                    if asked.contains(&node) {
                        continue;
                    }
                    match self.call(node, index, topic, question.clone(), ANSWER_TIMEOUT).await {
                        Ok((shown, answer)) => {
                            self.reach(shown, self.limits().propose_timeout).await?;
                            return Ok((node, answer));
                        }
                        Err(failure) => error = failure,
                    }
                    asked.push(node);
                }
            }
            Err(error)
        })
    }

    /// Asks one node, whatever it holds. It can be this one.
    #[inline(never)]
    pub fn ask_node(
        &self,
        node: NodeId,
        topic: Topic,
        question: Bytes,
        within: Duration,
    ) -> BoxFuture<'_, Result<Bytes, Error>> {
        Box::pin(async move { Ok(self.call(node, 0, topic, question, within).await?.1) })
    }

    async fn call(
        &self,
        node: NodeId,
        index: u64,
        topic: Topic,
        question: Bytes,
        within: Duration,
    ) -> Result<(u64, Bytes), Error> {
        let answer = if node == self.node_id() {
            Ok(self.serve(node, index, topic, question).await)
        } else {
            let request = Request::Call { group: self.id(), index, topic, question };
            ask(&**self.transport(), node, Lane::Forward, &request, within).await
        };
        Err(self.no_host(match answer {
            Ok(Answer::Served { shown, answer }) => return Ok((shown, answer)),
            Ok(Answer::Refused(Refusal::Rejected { reason })) => format!("node {node}: {reason}"),
            Ok(other) => format!("unexpected answer from node {node}: {other:?}"),
            Err(error) => {
                self.inner.route.lock().failed = Some((node, R::Instant::now()));
                error.to_string()
            }
        }))
    }

    /// Answers a question. With an index above 0, the answer is from a state that includes it.
    pub(crate) async fn serve(
        &self,
        from: NodeId,
        index: u64,
        topic: Topic,
        question: Bytes,
    ) -> Answer {
        let is_behind = || index > 0 && (self.is_closed() || self.own_applied() < index);
        let behind = || format!("it has not applied entry {index}");
        if is_behind() && (self.own_applied() == 0 || self.wait_own(index, WAIT_MAX).await.is_err())
        {
            return Answer::Refused(Refusal::Rejected { reason: behind() });
        }
        let service = self.inner.placement.services.read().get(&topic).cloned();
        let answer = match service {
            Some(service) => service.answer(from, self.id(), question).await,
            None if topic == Topic::Index => Ok(Bytes::new()),
            None => Err("it is not running".to_owned()),
        };
        match answer {
            // The node has begun to drop the group meanwhile.
            Ok(_) if is_behind() => Answer::Refused(Refusal::Rejected { reason: behind() }),
            Ok(answer) => Answer::Served { shown: self.shown(), answer },
            Err(reason) => Answer::Refused(Refusal::Rejected { reason }),
        }
    }

    fn no_host(&self, reason: String) -> Error {
        Error::NoHost { group: self.id(), reason }
    }
}

fn distinct(nodes: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
    let mut seen = std::collections::BTreeSet::new();
    nodes.filter(|node| seen.insert(*node)).collect()
}
