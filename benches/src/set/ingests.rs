//! Results of ingest, each beside the same work in PostgreSQL, and of mixed load.

use acquaint_bench::{Kind, Pace, Settings, Workload};

use super::contender::{Heading, Runs, measure};
use super::lookups::settings;
use super::node::Node;
use super::options::Options;
use super::peers::{Peer, Write, postgres_writes};
use super::results::{Part, Row};
use super::store::fdatasync;
use crate::peers::Postgres;

/// Clients that send single messages.
pub(crate) const SINGLES_CONNECTIONS: usize = 64;
pub(crate) const BATCHES_CONNECTIONS: usize = 8;
pub(crate) const LARGE_CONNECTIONS: usize = 4;
const MIXED_CONNECTIONS: usize = 16;
const STEADY_SHARE: f64 = 0.5;

/// The contenders of ingest.
pub(crate) struct Ingests<'a> {
    pub(crate) options: &'a Options,
    pub(crate) node: &'a Node,
    pub(crate) postgres: &'a Peer<Postgres>,
}

/// The number of connections for a batch size.
fn connections_of(batch: usize) -> usize {
    match batch {
        1 => SINGLES_CONNECTIONS,
        1_000 => LARGE_CONNECTIONS,
        _ => BATCHES_CONNECTIONS,
    }
}

/// The people of a workload, for titles.
fn people(workload: Workload) -> &'static str {
    match workload {
        Workload::IngestNew => "new people",
        Workload::IngestNewAndKnown => "new and known people in turn",
        Workload::IngestMerge => "every third message joins two profiles",
        Workload::IngestOmnichannel => "eight channels",
        Workload::IngestSameDay => "known people on the same day",
        _ => "known people",
    }
}

impl Ingests<'_> {
    fn settings(&self, workload: Workload, batch: usize) -> Settings {
        Settings { batch, ..settings(self.options, workload, connections_of(batch)) }
    }

    /// One kind of messages in batches of one size.
    pub(crate) async fn row(
        &self,
        workload: Workload,
        batch: usize,
        runs: &mut Runs,
    ) -> Result<Row, String> {
        let (kind, connections) =
            (Kind::of(workload, self.options.profiles), connections_of(batch));
        let peer =
            |write| postgres_writes(self.postgres, self.options, write, kind, batch, connections);
        let mut contenders =
            vec![self.node.runs(self.settings(workload, batch)), peer(Write::Merge)];
        let is_simple = matches!(
            workload,
            Workload::IngestNew | Workload::IngestKnown | Workload::IngestNewAndKnown
        );
        if is_simple && matches!(batch, 1 | 100) {
            contenders.push(peer(Write::Insert));
        }
        let heading = Heading {
            id: &format!("{workload}-{batch}"),
            part: Part::Ingest,
            title: &format!("{}, batches of {batch}", people(workload)),
            unit: "messages/s",
            connections,
        };
        measure(heading, contenders, self.options.rounds, runs).await
    }

    /// One client that waits for each response, beside consecutive fdatasync calls.
    async fn one_client(&self, workload: Workload, runs: &mut Runs) -> Result<Row, String> {
        let settings = settings(self.options, workload, 1);
        let kind = Kind::of(workload, self.options.profiles);
        let contenders = vec![
            self.node.runs(settings),
            fdatasync(self.node.server.dir(), self.options.time.mul_f64(0.5)),
            postgres_writes(self.postgres, self.options, Write::Merge, kind, 1, 1),
        ];
        let heading = Heading {
            id: &format!("{workload}-one-client"),
            part: Part::Ingest,
            title: &format!("{}, one client, one message at a time", people(workload)),
            unit: "messages/s",
            connections: 1,
        };
        measure(heading, contenders, self.options.rounds, runs).await
    }

    /// All results of ingest.
    pub(crate) async fn rows(&self, runs: &mut Runs) -> Result<Vec<Row>, String> {
        let mut rows = vec![self.one_client(Workload::IngestKnown, runs).await?];
        for workload in [
            Workload::IngestKnown,
            Workload::IngestNew,
            Workload::IngestMerge,
            Workload::IngestOmnichannel,
        ] {
            for batch in [1, 10, 100, 1_000] {
                rows.push(self.row(workload, batch, runs).await?);
            }
        }
        rows.push(self.row(Workload::IngestNewAndKnown, 100, runs).await?);
        rows.push(self.one_client(Workload::IngestSameDay, runs).await?);
        for batch in [1, 100] {
            rows.push(self.row(Workload::IngestSameDay, batch, runs).await?);
        }
        Ok(rows)
    }

    /// Lookups and messages on the same connections.
    pub(crate) async fn mixed(&self, runs: &mut Runs) -> Result<Vec<Row>, String> {
        let mut rows = Vec::new();
        for (workload, title) in [
            (Workload::Mixed95, "95 % lookups, 5 % messages"),
            (Workload::Mixed50, "50 % lookups, 50 % messages"),
        ] {
            let settings = settings(self.options, workload, MIXED_CONNECTIONS);
            let heading = Heading {
                id: workload.name(),
                part: Part::Mixed,
                title,
                unit: "operations/s",
                connections: MIXED_CONNECTIONS,
            };
            let contenders = vec![self.node.runs(settings)];
            rows.push(measure(heading, contenders, self.options.rounds, runs).await?);
        }
        Ok(rows)
    }

    /// Single messages at half of the highest rate, for tail latencies.
    pub(crate) async fn at_a_rate(&self, full: &Row, runs: &mut Runs) -> Result<Row, String> {
        let highest = full.rate()?;
        let rate = (highest * STEADY_SHARE).round();
        let settings =
            Settings { pace: Pace::Rate(rate), ..self.settings(Workload::IngestKnown, 1) };
        let heading = Heading {
            id: "rate-ingest-known",
            part: Part::Rates,
            title: &format!(
                "known people, single messages, {rate:.0}/s asked (half of full speed)"
            ),
            unit: "messages/s",
            connections: SINGLES_CONNECTIONS,
        };
        let contenders = vec![self.node.runs(settings)];
        measure(heading, contenders, self.options.rounds, runs).await
    }
}
