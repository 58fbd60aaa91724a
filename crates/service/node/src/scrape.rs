//! Sets the gauges for a scrape.
//!
//! A node with a hung disk must report this, and not appear to be down. Gauges that need the store
//! are therefore read on another thread, and keep their last values if that takes too long.

use std::sync::Arc;
use std::time::Duration;

use acquaint_api::cluster::{NodeRole, WorkerState};
use acquaint_error::Error;
use acquaint_replica::members::members;
use acquaint_replica::{Metrics, identity_steps, proof_of, signed};
use acquaint_storage::GroupId;
use acquaint_storage::row::PeerProofRow;

use crate::Node;

/// The longest wait of a scrape for the store.
const STORE_TIME_MAX: Duration = Duration::from_millis(500);

impl Node {
    /// The metrics, with current gauges.
    pub async fn metrics(self: &Arc<Self>) -> &Metrics {
        // At most one thread waits for the disk.
        if let Ok(turn) = Arc::clone(&self.local.counters().reading_store).try_lock_owned() {
            let read = self.local.run_blocking(self, move |node| {
                let _turn = turn;
                node.read_store_gauges()
            });
            if let Ok(Err(error) | Ok(Err(error))) =
                tokio::time::timeout(STORE_TIME_MAX, read).await
            {
                tracing::warn!(%error, "cannot read the metrics of the store");
            }
        }
        self.read_memory_gauges();
        self.local.counters()
    }

    fn read_memory_gauges(&self) {
        let (metrics, consensus) = (self.local.counters(), self.local.replica().consensus());
        metrics.cluster.read(consensus);
        if let Some(transport) = self.transport() {
            metrics.cluster.read_transport(transport);
        }
        for group in self.local.groups() {
            metrics
                .applied_index
                .with_label_values(&[group.id().to_string()])
                .set(signed(group.applied()));
        }
        let workers = self.workers().workers;
        metrics.cluster.read_workers(&workers);
        for worker in workers {
            let is_retrying = worker.state == WorkerState::Retrying;
            metrics.worker_retrying.with_label_values(&[worker.name]).set(is_retrying.into());
        }
        metrics.disk_stall_seconds.set(consensus.disk_stalled().unwrap_or_default().as_secs_f64());
        metrics.store_damaged.set(self.local.store().damage().is_some().into());
        self.segments.read_metrics();
        self.lifecycle.read_metrics();
        self.reads.read_metrics();
        self.query.read_metrics();
        self.audit.read_metrics();
        metrics.outbox_limit_rows.set(signed(self.local.config().ingest.outbox_rows_max));
    }

    fn read_layout_gauges(&self) -> Result<(), Error> {
        let (metrics, survey) = (&self.local.counters().layout, self.own_survey()?);
        let (id, config) = (self.local.id(), self.local.config());
        let role = match survey.role(id) {
            NodeRole::Learner if survey.is_read_replica(id) => "read_replica",
            role => role.as_str(),
        };
        metrics.node.reset();
        let labels = [id.to_string(), config.cluster.zone.clone(), role.to_owned()];
        metrics.node.with_label_values(&labels).set(1);
        metrics.capacity_bytes.set(signed(self.capacity_bytes));
        metrics.version.set(signed(survey.layout.as_ref().map_or(0, |layout| layout.version)));
        let mut moves = Vec::new();
        for group in self.local.groups() {
            metrics.held.with_label_values(&[group.id().to_string()]).set(group.is_local().into());
            let hosts = survey.layout.as_ref().and_then(|layout| layout.groups.get(&group.id()));
            if let Some(hosts) = hosts.filter(|_| group.is_leader()) {
                moves.extend(survey.moves(group.id(), hosts));
            }
        }
        metrics.moves.set(signed(moves.len() as u64));
        let copied: u64 = moves.iter().filter_map(|one| one.copied_bytes).sum();
        metrics.copied_bytes.set(signed(copied));
        Ok(())
    }

    fn read_member_names(&self) -> Result<(), Error> {
        let (view, mut named) = (self.local.store().view(), Vec::new());
        for (node, _) in members(&view)? {
            // The name is empty for a node that has connected without TLS.
            if let Some(PeerProofRow::Certificate(name)) = proof_of(node, &view)?
                && !name.is_empty()
            {
                named.push([node.to_string(), name]);
            }
        }
        self.member_info.reset();
        for labels in named {
            self.member_info.with_label_values(&labels).set(1);
        }
        Ok(())
    }

    fn read_store_gauges(&self) -> Result<(), Error> {
        self.read_member_names()?;
        let (metrics, replica, store) =
            (self.local.counters(), self.local.replica(), self.local.store());
        metrics.store.read(&store.statistics()?);
        metrics.disk_free_bytes.set(signed(store.disk_space()?.free_bytes));
        self.read_layout_gauges()?;
        self.search.read_metrics();
        for number in 0..self.local.slot_map().anchors_groups {
            let gauge = metrics
                .outbox_waiting_rows
                .with_label_values(&[GroupId::Anchors(number).to_string()]);
            gauge.set(signed(replica.waiting_rows(number)?));
        }
        for (reader, entries) in replica.feed_holds.lags(&replica.feed.end(&store.view())?) {
            metrics.feed_lag_entries.with_label_values(&[reader]).set(signed(entries));
        }
        self.usage.read_metrics()?;
        self.annotations.read_metrics()?;
        let pending =
            identity_steps::pending_of_all(store, self.local.workspaces(), self.local.epochs())?;
        metrics.identity_pending.set(signed(pending));
        Ok(())
    }
}
