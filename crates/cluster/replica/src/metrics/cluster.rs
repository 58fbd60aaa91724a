//! The metrics of the groups and of the connections to other nodes.
//!
//! The crates below count without any knowledge of metrics. The counts are read for each scrape.

use std::time::Duration;

use acquaint_api::cluster::WorkerBody;
use acquaint_consensus::runtime::Instant as _;
use acquaint_consensus::{Consensus, Count, Counters, Role, Runtime, Status};
use acquaint_transport::{Lane, TcpTransport};
use prometheus::{
    Counter, Gauge, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry,
};

use super::{registered, signed};

/// The counter of the consensus layer that a metric reads.
type Counted = fn(&Counters) -> &Count;

/// The metrics of the groups and of the connections to other nodes.
#[derive(Debug)]
pub struct ClusterMetrics {
    leader: IntGaugeVec,
    term: IntGaugeVec,
    committed_index: IntGaugeVec,
    log_entries: IntGaugeVec,
    in_flight_bytes: IntGaugeVec,
    lag_entries: IntGaugeVec,
    unconfirmed_seconds: IntGaugeVec,
    /// The metrics that copy a counter of the consensus layer.
    counters: Vec<(IntCounter, Counted)>,
    /// The metrics that copy a sum of microseconds, in seconds.
    durations: Vec<(Counter, Counted)>,
    outbox_retries: IntCounter,
    step_retries: IntCounter,
    staleness_seconds: Gauge,
    peer_bytes: IntCounterVec,
    peer_frames: IntCounterVec,
    peer_connects: IntCounterVec,
    peer_connected: IntGaugeVec,
    peer_reachable: IntGaugeVec,
    peer_callers_refused: IntCounter,
    peer_certificate_expires: IntGauge,
}

impl ClusterMetrics {
    /// Declares and registers all metrics.
    pub(super) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let gauges = |name: &str, help: &str, labels: &[&str]| {
            registered(registry, IntGaugeVec::new(Opts::new(name, help), labels)?)
        };
        let by_group = |name, help| gauges(name, help, &["group"]);
        let counts = |name: &str, help: &str, labels: &[&str]| {
            registered(registry, IntCounterVec::new(Opts::new(name, help), labels)?)
        };
        Ok(Self {
            leader: by_group("acquaint_group_leader", "1 if this node leads the group, else 0.")?,
            term: by_group(
                "acquaint_group_term",
                "Raft term; it grows with every election, so fast growth is a problem.",
            )?,
            committed_index: by_group(
                "acquaint_group_committed_index",
                "Highest log index that is known to be committed.",
            )?,
            log_entries: by_group("acquaint_group_log_entries", "Entries in the log.")?,
            in_flight_bytes: by_group(
                "acquaint_group_in_flight_bytes",
                "Bytes of commands that are accepted and not applied yet.",
            )?,
            lag_entries: gauges(
                "acquaint_group_replication_lag_entries",
                "Log entries that a follower lacks; reported by the leader.",
                &["group", "node"],
            )?,
            unconfirmed_seconds: by_group(
                "acquaint_group_unconfirmed_seconds",
                "Time since a leader with a majority last answered this node.",
            )?,
            counters: counters(registry)?,
            durations: durations(registry)?,
            outbox_retries: registered(
                registry,
                IntCounter::new("acquaint_outbox_retries_total", "Errors of evidence deliveries.")?,
            )?,
            step_retries: registered(
                registry,
                IntCounter::new(
                    "acquaint_identity_step_retries_total",
                    "Errors of identity steps.",
                )?,
            )?,
            staleness_seconds: registered(
                registry,
                Gauge::new(
                    "acquaint_staleness_seconds",
                    "Upper bound of this replica's staleness; -1 until it is known.",
                )?,
            )?,
            peer_bytes: counts(
                "acquaint_peer_bytes_total",
                "Bytes sent to and received from other nodes.",
                &["lane", "direction"],
            )?,
            peer_frames: counts(
                "acquaint_peer_frames_total",
                "Requests, answers and signs of life sent to other nodes.",
                &["lane"],
            )?,
            peer_connects: counts(
                "acquaint_peer_connects_total",
                "Attempts to connect to other nodes, by result.",
                &["lane", "result"],
            )?,
            peer_connected: gauges(
                "acquaint_peer_connected",
                "Open connections from this node to another one.",
                &["node"],
            )?,
            peer_reachable: gauges(
                "acquaint_peer_reachable",
                "1 if another node answers the probes of this one, else 0.",
                &["node"],
            )?,
            peer_callers_refused: registered(
                registry,
                IntCounter::new(
                    "acquaint_peer_callers_refused_total",
                    "Connections rejected on the peer port: no valid certificate, another cluster, a removed node.",
                )?,
            )?,
            peer_certificate_expires: registered(
                registry,
                IntGauge::new(
                    "acquaint_peer_certificate_expires_seconds",
                    "Time when the certificate for other nodes expires, in seconds since 1970; 0 without TLS.",
                )?,
            )?,
        })
    }

    /// Reads the status of the groups.
    pub fn read<R: Runtime>(&self, consensus: &Consensus<R>) {
        // Removes the lag of followers that no longer exist.
        self.lag_entries.reset();
        for group in consensus.groups() {
            self.read_group(&group.status());
            if let Some(age) = consensus.unconfirmed_for(group.id()) {
                let gauge = self.unconfirmed_seconds.with_label_values(&[group.id().to_string()]);
                gauge.set(signed(age.as_secs()));
            }
        }
        self.peer_reachable.reset();
        for (node, answers) in consensus.connectivity().answers {
            self.peer_reachable.with_label_values(&[node.to_string()]).set(answers.into());
        }
        for (metric, count) in &self.counters {
            raise(metric, count(consensus.counters()).get());
        }
        for (metric, micros) in &self.durations {
            let micros = micros(consensus.counters()).get();
            let seconds = Duration::from_micros(micros).as_secs_f64();
            // Another scrape may have raised it further meanwhile.
            metric.inc_by((seconds - metric.get()).max(0.0));
        }
        let age = consensus.last_read_point().map(|reached| reached.began.elapsed());
        let seconds = age.map_or(-1.0, |age| age.as_secs_f64());
        self.staleness_seconds.set(seconds);
    }

    /// Reads the errors of the workers that also have a metric of their own.
    pub fn read_workers(&self, workers: &[WorkerBody]) {
        for (metric, name) in
            [(&self.outbox_retries, "evidence-delivery/"), (&self.step_retries, "identity-steps/")]
        {
            let named = workers.iter().filter(|worker| worker.name.starts_with(name));
            raise(metric, named.map(|worker| worker.errors).sum());
        }
    }

    fn read_group(&self, status: &Status) {
        let group = status.group.to_string();
        let set = |metric: &IntGaugeVec, value: u64| {
            metric.with_label_values(&[group.as_str()]).set(signed(value));
        };
        set(&self.leader, u64::from(status.role == Role::Leader));
        set(&self.term, status.term);
        set(&self.committed_index, status.committed.unwrap_or(0));
        let purged = status.purged.unwrap_or(0);
        set(&self.log_entries, status.last_log.unwrap_or(0).saturating_sub(purged));
        set(&self.in_flight_bytes, status.in_flight_bytes);
        for follower in &status.followers {
            let node = follower.node.to_string();
            self.lag_entries
                .with_label_values(&[group.as_str(), node.as_str()])
                .set(signed(follower.lag_entries));
        }
    }

    /// Reads the statistics of the transport.
    pub fn read_transport(&self, transport: &TcpTransport) {
        for lane in Lane::ALL {
            let (stats, name) = (transport.stats(lane), lane.name());
            let bytes = |direction| self.peer_bytes.with_label_values(&[name, direction]);
            raise(&bytes("sent"), stats.bytes_sent());
            raise(&bytes("received"), stats.bytes_received());
            raise(&self.peer_frames.with_label_values(&[name]), stats.frames_sent());
            let connects = |result| self.peer_connects.with_label_values(&[name, result]);
            raise(&connects("connected"), stats.connects());
            raise(&connects("failed"), stats.dials_failed());
            raise(&connects("refused"), stats.dials_refused());
        }
        raise(&self.peer_callers_refused, transport.callers_refused());
        let expires = transport.certificate_expires_at().unwrap_or_default();
        self.peer_certificate_expires.set(expires);
        self.peer_connected.reset();
        for peer in transport.peers() {
            let node = peer.node.to_string();
            self.peer_connected
                .with_label_values(&[node.as_str()])
                .set(signed(peer.connected.len() as u64));
        }
    }
}

fn counters(registry: &Registry) -> Result<Vec<(IntCounter, Counted)>, prometheus::Error> {
    let counters: [(&str, &str, Counted); 14] = [
        (
            "acquaint_peer_requests_refused_total",
            "Requests of other nodes that came from the wrong node, such as a removed one.",
            |counters| &counters.requests_refused,
        ),
        (
            "acquaint_forwarded_total",
            "Requests forwarded to a leader on another node.",
            |counters| &counters.forwarded,
        ),
        (
            "acquaint_forwards_failed_total",
            "Forwarded requests that were refused or not answered.",
            |counters| &counters.forwards_failed,
        ),
        (
            "acquaint_forwards_received_total",
            "Requests that other nodes forwarded to this one.",
            |counters| &counters.forwards_received,
        ),
        (
            "acquaint_proposals_repeated_total",
            "Proposals repeated after a refusal or without a response.",
            |counters| &counters.proposals_repeated,
        ),
        (
            "acquaint_proposals_total",
            "Commands that this node proposed as a leader and applied.",
            |counters| &counters.proposals,
        ),
        ("acquaint_applied_entries_total", "Applied log entries.", |counters| {
            &counters.applied_entries
        }),
        ("acquaint_barrier_readers_total", "Reads that waited for a read barrier.", |counters| {
            &counters.barrier_readers
        }),
        (
            "acquaint_barrier_rounds_total",
            "Rounds of messages for read barriers; waiting reads share a round.",
            |counters| &counters.barrier_rounds,
        ),
        (
            "acquaint_snapshots_sent_total",
            "Snapshots of groups that another node has installed.",
            |counters| &counters.snapshots_sent,
        ),
        (
            "acquaint_snapshots_failed_total",
            "Failed attempts to send a snapshot; they are repeated.",
            |counters| &counters.snapshots_failed,
        ),
        (
            "acquaint_snapshots_installed_total",
            "Snapshots of groups installed on this node.",
            |counters| &counters.snapshots_installed,
        ),
        (
            "acquaint_digests_compared_total",
            "Comparisons of the replicas of a group, made by this node as leader.",
            |counters| &counters.digests_compared,
        ),
        (
            "acquaint_digests_differed_total",
            "Comparisons that found a different state; raise an alarm, the affected nodes stop.",
            |counters| &counters.digests_differed,
        ),
    ];
    let declared = counters.into_iter().map(|(name, help, counted)| {
        Ok((registered(registry, IntCounter::new(name, help)?)?, counted))
    });
    declared.collect()
}

fn durations(registry: &Registry) -> Result<Vec<(Counter, Counted)>, prometheus::Error> {
    let durations: [(&str, &str, Counted); 2] = [
        (
            "acquaint_proposals_seconds_total",
            "Total commit latency of the proposed commands; divide by their number for the mean.",
            |counters| &counters.proposals_micros,
        ),
        (
            "acquaint_apply_seconds_total",
            "Total time of applying log entries after their commit.",
            |counters| &counters.apply_micros,
        ),
    ];
    let declared = durations.into_iter().map(|(name, help, counted)| {
        Ok((registered(registry, Counter::new(name, help)?)?, counted))
    });
    declared.collect()
}

/// Raises a counter to a count from elsewhere.
fn raise(counter: &IntCounter, count: u64) {
    counter.inc_by(count.saturating_sub(counter.get()));
}
