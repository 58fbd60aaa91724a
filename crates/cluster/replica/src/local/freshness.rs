//! The consistency levels of reads.
//!
//! | level | the read includes |
//! |---|---|
//! | strong | everything that any node acknowledged before the read began |
//! | session | everything that the given position covers |
//! | local | everything that this node has applied; `max_staleness` bounds its age |
//!
//! - A read without `max_staleness` is at most `read.staleness_ms_max` old, at every level. The
//!   regular beacons prove that, so such a read waits for nothing on a healthy node.
//! - Strong reads share read barriers. They are linearizable for each anchor and for each vertex of
//!   the identity graph, but are no snapshot across groups.
//! - At every level, a response can report an upper bound of its staleness, and a position. The
//!   staleness is determined before the view is created, so the response is never staler than
//!   reported. The position is determined after the read, so a later read that includes it never
//!   shows older data ([`LocalReplica::position`]).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::cluster::Consistency;
use acquaint_api::{ErrorCode, Position, ReadOptions};
use acquaint_consensus::runtime::Instant as _;
use acquaint_consensus::{ReadPoint, TokioRuntime};
use acquaint_error::Error;
use futures::future::BoxFuture;

use crate::LocalReplica;

/// The longest wait of a stale node for its cluster. Its callers do better at another node.
const RECENT_WAIT_MAX: Duration = Duration::from_secs(2);

/// The guarantee that a read asks for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReadGuarantee {
    /// The consistency level: see [`Consistency::of`].
    pub consistency: Consistency,
    /// A position that the read must include at any level.
    pub after: Option<Position>,
    /// The maximum staleness, in milliseconds.
    pub max_staleness_ms: Option<u64>,
}

/// The freshness of a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Freshness {
    /// The consistency level.
    pub consistency: Consistency,
    /// An upper bound of the staleness, in milliseconds. None if it is unknown.
    pub age_ms: Option<u64>,
}

impl Freshness {
    fn of(at: &ReadGuarantee, age: Option<Duration>) -> Self {
        let age_ms = age.map(|age| u64::try_from(age.as_millis()).unwrap_or(u64::MAX));
        Self { consistency: at.consistency, age_ms }
    }
}

impl LocalReplica {
    /// Waits until this node can give the guarantee, and returns its freshness.
    pub async fn ensure_fresh(&self, at: &ReadGuarantee) -> Result<Freshness, Error> {
        if let Some(position) = &at.after {
            self.wait_position(position).await?;
        }
        let mut reached = self.replica().consensus().last_read_point();
        let age = reached.as_ref().map(|reached| reached.began.elapsed());
        let staleness_max = at.max_staleness_ms.map(Duration::from_millis);
        let is_stale = staleness_max.is_some_and(|max| age.is_none_or(|age| age > max));
        if at.consistency == Consistency::Strong || is_stale {
            // The barrier begins after the request, so it satisfies every staleness bound.
            reached = Some(self.barrier().await?);
        } else if !self.is_recent(age) {
            match staleness_max {
                // The caller accepts old data. Identity cannot catch up on a node that is cut off.
                Some(_) => return Ok(Freshness::of(at, age)),
                None => self.become_recent().await?,
            }
            reached = self.replica().consensus().last_read_point();
        } else if staleness_max.is_none() {
            return Ok(Freshness::of(at, age));
        }
        if at.consistency == Consistency::Strong || staleness_max.is_some() {
            self.replica().wait_all_identified(self.wait_max()).await?;
        }
        Ok(Freshness::of(at, reached.map(|reached| reached.began.elapsed())))
    }

    /// Whether data of this age is recent enough for a read without `max_staleness`.
    pub fn is_recent(&self, age: Option<Duration>) -> bool {
        let max = Duration::from_millis(self.config.load().read.staleness_ms_max);
        max.is_zero() || age.is_some_and(|age| age <= max)
    }

    /// Fails unless the replicas of this node are recent, or become so within a moment.
    #[inline(never)]
    fn become_recent(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let config = self.config();
            if config.cluster.is_alone() {
                // Nothing is written that this node lacks.
                return Ok(());
            }
            let attempt =
                async { self.has_recent_replicas().await || self.barrier().await.is_ok() };
            match tokio::time::timeout(RECENT_WAIT_MAX, attempt).await {
                Ok(true) => Ok(()),
                Ok(false) | Err(_) => Err(Error::Unavailable {
                    message: format!(
                        "cannot read: this node is cut off or behind, and its data can be older than \
                         read.staleness_ms_max ({} ms); ask another node, or accept older data with \
                         `max_staleness`",
                        config.read.staleness_ms_max
                    ),
                }),
            }
        })
    }

    /// Whether each group on this node has applied a recent read index. A lost group of other nodes
    /// fails only the reads that need it.
    async fn has_recent_replicas(&self) -> bool {
        let consensus = self.replica().consensus();
        for group in self.groups().filter(|group| group.is_local()) {
            let is_recent = self.is_recent(consensus.unconfirmed_for(group.id()));
            let Some(index) = consensus.last_read_index(group.id()).filter(|_| is_recent) else {
                return false;
            };
            if group.reach(index, RECENT_WAIT_MAX).await.is_err() {
                return false;
            }
        }
        true
    }

    /// Waits until lookups on this node include everything that was acknowledged before the call.
    /// Use cases that read before they write begin with it, because another node may have
    /// acknowledged what they read.
    pub async fn catch_up(&self) -> Result<(), Error> {
        self.barrier().await?;
        self.replica().wait_all_identified(self.wait_max()).await
    }

    /// Waits until this node has applied everything that was acknowledged before the call.
    #[inline(never)]
    pub fn barrier(&self) -> BoxFuture<'_, Result<Arc<ReadPoint<TokioRuntime>>, Error>> {
        Box::pin(async move {
            let waited =
                tokio::time::timeout(self.wait_max(), self.replica().consensus().barrier());
            match waited.await {
                Ok(Ok(reached)) => Ok(reached),
                Ok(Err(error)) => Err(Error::Barrier(error)),
                Err(_) => Err(Error::Unavailable {
                    message: "the groups did not confirm a read index in time".to_owned(),
                }),
            }
        })
    }

    /// The position of this node. It covers all reads that have ended.
    pub fn position(&self) -> Position {
        let groups = self.groups().map(|group| (group.id().number(), group.shown()));
        Position { groups: groups.collect(), ..self.start_of_position() }
    }

    /// A position that covers nothing yet.
    pub fn start_of_position(&self) -> Position {
        let (origin, slot_map) = (self.origin(), self.slot_map().version);
        Position { origin, slot_map, identified: true, groups: BTreeMap::new() }
    }
}

impl TryFrom<ReadOptions> for ReadGuarantee {
    type Error = Error;

    fn try_from(options: ReadOptions) -> Result<Self, Error> {
        let ReadOptions { consistency, after, max_staleness_ms, .. } = options;
        let level = Consistency::of(consistency, after.is_some(), max_staleness_ms.is_some());
        let consistency =
            level.map_err(|error| Error::refused(ErrorCode::InvalidRequest, error.to_string()))?;
        Ok(Self { consistency, after, max_staleness_ms })
    }
}
