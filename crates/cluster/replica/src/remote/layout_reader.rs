//! Passes the layout of the registry on to the groups of a node.

use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{Consensus, Goal, Runtime};
use acquaint_error::Error;
use acquaint_storage::Store;
use tokio::sync::watch;

use super::host::Host;
use crate::machine::{layout::layout, members::members};
use crate::worker::{Progress, Worker};

/// The pause between two searches for views whose lease has ended.
const INTERVAL: Duration = Duration::from_secs(5);

/// The layout in a store, with the nodes of the cluster.
pub(crate) fn goal(store: &Store) -> Result<Option<Goal>, Error> {
    let view = store.view();
    let Some(layout) = layout(&view)? else { return Ok(None) };
    let nodes = members(&view)?.into_iter().map(|(node, row)| (node, row.peer_address));
    Ok(Some(Goal { layout, nodes: nodes.collect() }))
}

/// The worker that reads the layout after each change of the registry.
pub(crate) struct LayoutReader<R: Runtime> {
    pub(crate) consensus: Weak<Consensus<R>>,
    pub(crate) host: Arc<Host<R>>,
    pub(crate) registered: watch::Receiver<u64>,
}

impl<R: Runtime> Worker for LayoutReader<R> {
    fn name(&self) -> String {
        "layout".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(consensus) = self.consensus.upgrade() else { return Ok(Progress::Finished) };
        self.host.expire_views();
        if let Some(goal) = goal(&self.host.store)? {
            consensus.set_goal(goal);
        }
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        // Either end of the wait begins the next round.
        let _ = R::timeout(INTERVAL, pin!(self.registered.changed())).await;
    }
}
