//! Reads boards that other nodes hold.
//!
//! A view of the product blocks until the host answers, which a single thread cannot do. Here a
//! host is first asked over the network to take a view, and the read then uses it directly.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_consensus::{NodeId, Service, Topic};
use acquaint_storage::{Error, GroupId, HeldView, RemoteRows, RemoteView, RowAnswer, RowQuestion};
use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::Mutex;

use super::{Cluster, Running};

/// A view, with the applied index of its board.
type ViewAt = (HeldView, u64);

/// The views that hosts have taken, by host and number.
#[derive(Default)]
pub(super) struct Held {
    next: u64,
    views: BTreeMap<(NodeId, Bytes), ViewAt>,
}

/// The views of other nodes through which a store reads at present.
#[derive(Clone, Default)]
pub(super) struct Borrowed(Arc<Mutex<BTreeMap<GroupId, ViewAt>>>);

/// Lets a node read every board. It keeps stores open, so it must not live across an await.
pub(crate) struct Views<'a>(&'a Running);

/// The service of a node that takes views.
pub(super) struct Lender(pub(super) Cluster, pub(super) NodeId);

impl Held {
    /// Ends the views of a node that crashes.
    pub(super) fn end(&mut self, node: NodeId) {
        self.views.retain(|(host, _), _| *host != node);
    }
}

impl Cluster {
    /// Asks a host of each remote board for a view, with the index that the product asks for.
    pub(crate) async fn views<'a>(&self, node: &'a Running) -> Result<Views<'a>, String> {
        let mut asked = BTreeMap::new();
        // A board can leave while another one is asked for.
        while let Some((number, group)) = (0..self.settings.boards).find_map(|number| {
            let group = node.group(GroupId::Anchors(number))?;
            (!group.is_local() && !asked.contains_key(&group.id())).then_some((number, group))
        }) {
            let index =
                node.replica().map_or(0, |replica| replica.watermarks.highest(number).index);
            let answer = group.ask_host(index, Topic::Index, Bytes::from_static(b"view")).await;
            asked.insert(group.id(), answer.map_err(|error| error.to_string())?);
        }
        let views = Views(node);
        for (board, key) in asked {
            let view = self.held.lock().views.remove(&key).ok_or("the host has crashed")?;
            if node.group(board).is_some_and(|group| !group.is_local()) {
                self.faults.add("remote view");
                node.borrowed.0.lock().insert(board, view);
            }
        }
        Ok(views)
    }

    /// The same without messages, for a cluster that has recovered.
    pub(crate) fn views_of_leaders<'a>(&self, node: &'a Running) -> Views<'a> {
        for (leader, group) in self.settings.boards().filter_map(|board| self.leader(board)) {
            let view = (HeldView::new(leader.store.clone()), group.own_applied());
            node.borrowed.0.lock().insert(group.id(), view);
        }
        Views(node)
    }
}

impl Views<'_> {
    /// The applied index of the state that reads of a board show.
    pub(crate) fn index(&self, board: GroupId) -> Result<u64, Error> {
        let remote = self.0.borrowed.0.lock().get(&board).map(|(_, index)| *index);
        remote.map_or_else(|| self.0.applied(board), Ok)
    }
}

impl Drop for Views<'_> {
    fn drop(&mut self) {
        self.0.borrowed.0.lock().clear();
    }
}

impl Lender {
    fn take_view(&self, board: GroupId) -> Result<Bytes, String> {
        let Self(cluster, node) = self;
        let running = cluster.running(*node).ok_or("it is starting")?;
        let index = running.applied(board).map_err(|error| error.to_string())?;
        let mut held = cluster.held.lock();
        held.next += 1;
        let number = Bytes::from(held.next.to_string());
        held.views.insert((*node, number.clone()), (HeldView::new(running.store.clone()), index));
        Ok(number)
    }
}

impl Service for Lender {
    fn answer(
        self: Arc<Self>,
        _from: NodeId,
        board: GroupId,
        question: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, String>> {
        // The product's own questions on this topic are empty.
        let answer = if question.is_empty() { Ok(question) } else { self.take_view(board) };
        Box::pin(std::future::ready(answer))
    }
}

impl RemoteRows for Borrowed {
    fn view(&self) -> Box<dyn RemoteView> {
        Box::new(self.clone())
    }
}

impl RemoteView for Borrowed {
    fn ask(&mut self, questions: Vec<(GroupId, RowQuestion)>) -> Result<Vec<RowAnswer>, Error> {
        let mut views = self.0.lock();
        let answers = questions.into_iter().map(|(group, question)| match views.get_mut(&group) {
            Some((view, _)) => view.answer(&question),
            None => Err(Error::Unreachable { group, reason: "no host was asked".to_owned() }),
        });
        answers.collect()
    }
}
