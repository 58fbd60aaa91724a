//! Answers the nodes that do not hold a group.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_consensus::runtime::Instant as _;
use acquaint_consensus::{Group, NodeId, Runtime, Service};
use acquaint_error::Error;
use acquaint_feed::{Backlog, FeedCopy, Outbox, Watermarks};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{GroupId, HeldView, RowQuestion, SlotMap, Store, codec};
use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::Mutex;

use super::question::{Question, Reply};

/// The longest wait for a new entry before an empty feed is sent.
pub(super) const FEED_WAIT_MAX: Duration = Duration::from_secs(1);
/// The time after which a view ends whose node does not name it any more.
const VIEW_LEASE: Duration = Duration::from_secs(30);
/// The views that a node holds for all others.
const VIEWS_MAX: usize = 32_768;

/// A view by its node, its number there, and its group.
type ViewId = (NodeId, u64, GroupId);
type SharedView = Arc<Mutex<HeldView>>;

/// The replicas of this node, for the others.
pub(crate) struct Host<R: Runtime> {
    pub(crate) store: Store,
    pub(crate) slot_map: SlotMap,
    pub(crate) groups: BTreeMap<GroupId, Group<R>>,
    pub(crate) backlogs: Vec<Arc<Backlog>>,
    pub(crate) watermarks: Arc<Watermarks>,
    /// The views, each with the start of its lease.
    pub(crate) views: Mutex<BTreeMap<ViewId, (SharedView, R::Instant)>>,
}

impl<R: Runtime> Service for Host<R> {
    fn answer(
        self: Arc<Self>,
        from: NodeId,
        group: GroupId,
        question: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, String>> {
        Box::pin(async move {
            let reply = self.reply(from, group, &question).await;
            Ok(codec::encode(&reply.map_err(|error| error.to_string())?).into())
        })
    }
}

impl<R: Runtime> Host<R> {
    /// Ends the views of nodes that are gone.
    pub(super) fn expire_views(&self) {
        self.views.lock().retain(|_, (_, renewed)| renewed.elapsed() < VIEW_LEASE);
    }

    async fn reply(&self, from: NodeId, id: GroupId, question: &[u8]) -> Result<Reply, Error> {
        let group = self.groups.get(&id).ok_or_else(|| unavailable("unknown group"))?;
        let (store, map) = (self.store.clone(), self.slot_map);
        match codec::decode(question)? {
            Question::Rows { view, is_first, rows } => {
                read(group, self.view((from, view, id), is_first)?, rows).await
            }
            Question::Keep { views, below } => {
                self.keep(from, &views, below);
                Ok(Reply::Kept)
            }
            Question::Feed { after, waits } => {
                if waits {
                    // Without a new entry, the reply still has the backlog.
                    let _ = group.wait_own(after.saturating_add(1), FEED_WAIT_MAX).await;
                }
                let (backlog, delivered) = self.backlog(id)?;
                let read = move || {
                    let copy = FeedCopy::read(&store, id, after)?;
                    Ok(Reply::Feed { copy, waiting_rows: backlog.rows(delivered)? })
                };
                group.blocking(read).await?
            }
            Question::LastEvidence { until } => {
                let last = last_evidence(self.backlog(id)?.0.outbox(), until)?;
                let gaps = match id {
                    GroupId::Anchors(number) => self.watermarks.gaps(number),
                    _ => Vec::new(),
                };
                Ok(Reply::LastEvidence(last, gaps))
            }
            Question::Bytes => {
                Ok(Reply::Bytes(group.blocking(move || store.group_bytes(id, &map)).await??))
            }
        }
    }

    fn view(&self, id: ViewId, is_first: bool) -> Result<SharedView, Error> {
        let mut views = self.views.lock();
        if is_first {
            if views.len() >= VIEWS_MAX {
                return Err(unavailable(&format!("number of views exceeds limit {VIEWS_MAX}")));
            }
            let view = Arc::new(Mutex::new(HeldView::new(self.store.clone())));
            views.insert(id, (view, R::Instant::now()));
        }
        let (view, _) = views.get(&id).ok_or_else(|| unavailable("the view has ended"))?;
        Ok(Arc::clone(view))
    }

    /// `kept` is in ascending order.
    fn keep(&self, from: NodeId, kept: &[u64], below: u64) {
        self.views.lock().retain(|&(node, number, _), (_, renewed)| {
            let is_kept = node == from && kept.binary_search(&number).is_ok();
            if is_kept {
                *renewed = R::Instant::now();
            }
            is_kept || node != from || number >= below
        });
    }

    fn backlog(&self, id: GroupId) -> Result<(Arc<Backlog>, FeedPosition), Error> {
        let mut all = (0..).zip(&self.backlogs);
        let found = all.find(|(number, _)| GroupId::Anchors(*number) == id);
        let (number, backlog) = found.ok_or_else(|| unavailable("the group has no outbox"))?;
        Ok((Arc::clone(backlog), self.watermarks.at(number)))
    }
}

async fn read<R: Runtime>(
    group: &Group<R>,
    view: SharedView,
    rows: RowQuestion,
) -> Result<Reply, Error> {
    let at_once = view.try_lock().and_then(|mut view| view.answer_at_once(&rows));
    Ok(Reply::Rows(match at_once {
        Some(answer) => answer,
        None => group.blocking(move || view.lock().answer(&rows)).await??,
    }))
}

pub(super) fn last_evidence(
    outbox: &Outbox,
    until: Option<u64>,
) -> Result<Option<FeedPosition>, Error> {
    Ok(until.map_or_else(|| outbox.last(), |index| outbox.last_until(index))?)
}

fn unavailable(message: &str) -> Error {
    Error::Unavailable { message: message.to_owned() }
}
