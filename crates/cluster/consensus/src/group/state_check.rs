//! The comparison of replica states: see `state::digest`.

use std::time::Duration;

use acquaint_storage::StateDigest;
use acquaint_transport::NodeId;
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};

use crate::error::Error;
use crate::group::Group;
use crate::group::comparison::{Comparison, diverged};
use crate::group::propose::RetryPolicy;
use crate::rpc::protocol::{Answer, Request};
use crate::runtime::{Instant, Runtime};

/// The interval at which a replica is asked for its digest.
const PAUSE: Duration = Duration::from_millis(200);
/// The time limit of one answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

impl<R: Runtime> Group<R> {
    /// Takes a digest of every replica at the same log position and compares them. Replicas that
    /// differ stop.
    #[inline(never)]
    pub fn compare(&self) -> BoxFuture<'_, Result<Comparison, Error>> {
        Box::pin(async move {
            // Comparisons are repeatable.
            let attempt = |_within| self.compare_once();
            self.with_retry(attempt, RetryPolicy::Repeatable).await
        })
    }

    async fn compare_once(&self) -> Result<Comparison, Error> {
        let Some(leader) = self.remote_leader()? else {
            return self.compare_here().await;
        };
        let request = Request::Compare { group: self.id() };
        let within = self.limits().digest_timeout;
        match self.forward(leader, &request, within).await? {
            Answer::Compared(comparison) => Ok(comparison),
            other => Err(self.unexpected_answer(other)),
        }
    }

    /// Compares the replicas from this node. Fails if it is not the leader.
    pub(crate) async fn compare_here(&self) -> Result<Comparison, Error> {
        let within = self.limits().propose_timeout;
        let index = self.propose_here(Bytes::new(), within).await?.index;
        let members = self.members();
        let nodes = members.voters.union(&members.learners);
        let asked = nodes.map(|node| async move { (*node, self.digest_of(*node, index).await) });
        let digests = join_all(asked).await.into_iter().collect();
        let comparison = Comparison {
            group: self.id(),
            index,
            diverged: diverged(&digests, self.node_id()),
            digests,
        };
        self.counters().digests_compared.add();
        if !comparison.agrees() {
            self.counters().digests_differed.add();
            tracing::error!(group = %self.id(), index, ?comparison.digests, "replicas of a group differ");
            self.stop_diverged(&comparison).await;
        }
        Ok(comparison)
    }

    async fn stop_diverged(&self, comparison: &Comparison) {
        let group = self.id();
        let index = comparison.index;
        for &node in &comparison.diverged {
            if node == self.node_id() {
                self.report_diverged(node, index);
                continue;
            }
            let request = Request::Diverged { group, index };
            let told = self.ask(node, &request, ANSWER_TIMEOUT);
            let error = match told.await {
                Ok(Answer::Done) => continue,
                // After a change of the leader. The next comparison finds the replica again.
                Ok(other) => format!("{other:?}"),
                Err(error) => error.to_string(),
            };
            tracing::error!(%group, node = node.0, error, "cannot notify a diverged replica");
        }
    }

    /// Stops this node because its state differs from the other replicas.
    pub(crate) fn report_diverged(&self, found_by: NodeId, index: u64) {
        self.report(format!(
            "the state of {} at index {index} differs from the other replicas, as node {found_by} reports: \
             remove this node, and join again with an empty data directory",
            self.id()
        ));
    }

    /// Polls one replica for its digest.
    async fn digest_of(&self, node: NodeId, index: u64) -> Option<StateDigest> {
        let began = R::Instant::now();
        while began.elapsed() < self.limits().digest_timeout {
            let found = if node == self.node_id() {
                self.state().digests.at(index)
            } else {
                let group = self.id();
                let request = Request::Digest { group, index };
                let answer = self.ask(node, &request, ANSWER_TIMEOUT);
                match answer.await {
                    Ok(Answer::Digest(digest)) => digest,
                    // An unreachable replica has no digest to compare.
                    _ => return None,
                }
            };
            if found.is_some() {
                return found;
            }
            R::sleep(PAUSE).await;
        }
        None
    }
}
