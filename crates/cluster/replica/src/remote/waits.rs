//! The state of an anchors group that requests depend on, from this node or from a host.

use std::pin::pin;
use std::time::Duration;

use acquaint_consensus::runtime::Instant as _;
use acquaint_consensus::{Group, Runtime, Topic};
use acquaint_error::Error;
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{GroupId, codec};
use futures::future::BoxFuture;

use super::host::last_evidence;
use super::question::{Question, Reply, unexpected};
use crate::replica::Replica;

/// The longest wait for news. An entry without changes makes none.
const NEWS_WAIT_MAX: Duration = Duration::from_millis(50);

impl<R: Runtime> Replica<R> {
    /// The last row in the outbox of anchors group `number`, of all or up to a log index.
    pub(crate) async fn last_evidence(
        &self,
        number: u16,
        until: Option<u64>,
    ) -> Result<Option<FeedPosition>, Error> {
        let group = self.group(GroupId::Anchors(number))?;
        if group.is_local() {
            let last = last_evidence(self.backlog(number)?.0.outbox(), until)?;
            if group.is_local() {
                return Ok(last);
            }
        }
        match ask(group, Question::LastEvidence { until }).await? {
            Reply::LastEvidence(last, gaps) => {
                self.watermarks.skip(number, &gaps);
                Ok(last)
            }
            _ => Err(unexpected()),
        }
    }

    /// The approximate size of one replica of a group on disk.
    pub async fn group_bytes(&self, id: GroupId) -> Result<u64, Error> {
        let (group, store, map) = (self.group(id)?, self.store.clone(), self.slot_map);
        if group.is_local() {
            return Ok(group.blocking(move || store.group_bytes(id, &map)).await??);
        }
        match ask(group, Question::Bytes).await? {
            Reply::Bytes(bytes) => Ok(bytes),
            _ => Err(unexpected()),
        }
    }

    /// Waits until the feed has everything that reads on this node show. Only a copy can lag.
    #[inline(never)]
    pub fn wait_feed(&self, within: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let placed = self.consensus.groups().filter(|group| group.goal().is_some());
            let ends: Vec<_> = placed.map(|group| (group.id(), group.applied())).collect();
            let began = R::Instant::now();
            for (group, end) in ends {
                let copied = async {
                    let mut news = self.feed_news.subscribe();
                    while self.store.view().feed_span(group)?.through < end {
                        let _ = R::timeout(NEWS_WAIT_MAX, pin!(news.changed())).await;
                    }
                    Ok::<_, Error>(())
                };
                let left = within.saturating_sub(began.elapsed());
                R::timeout(left, copied).await.map_err(|_| Error::Unavailable {
                    message: format!("this node has not received the changes of {group} in time"),
                })??;
            }
            Ok(())
        })
    }
}

async fn ask<R: Runtime>(group: &Group<R>, question: Question) -> Result<Reply, Error> {
    let (_, reply) = Box::pin(group.ask_host(0, Topic::Rows, question.encode())).await?;
    Ok(codec::decode(&reply)?)
}
