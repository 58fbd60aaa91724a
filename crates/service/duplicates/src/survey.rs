//! Surveys a table in the background, and keeps the result until its records change.

use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_matcher::{Pair, PopulationScan, Record, groups};
use acquaint_priority::Priority;
use acquaint_profile::ProfileId;
use parking_lot::Mutex;

use crate::Duplicates;
use crate::duplicates::{WAIT_MAX, still_working};
use crate::table::Table;

/// The probability from which two records are more likely one person than not.
pub(crate) const LIKELY: f64 = 0.5;
/// The time from which a survey also serves later changes, for as long as it took. Otherwise a
/// repeated request would never get one in a workspace that keeps changing.
const SLOW: Duration = Duration::from_secs(10);

/// The result of a survey. Of people it has only the profile ids, which are keyed hashes.
pub(crate) struct Findings {
    pub(crate) survey: PopulationScan,
    /// The profile of each record, in order.
    pub(crate) ids: Vec<ProfileId>,
    /// The groups of the likely pairs.
    pub(crate) groups: Vec<(Vec<u32>, Vec<Pair>)>,
    /// The changes of the table that it includes.
    pub(crate) changes: u64,
    took: Duration,
    ended: Instant,
}

/// The last survey.
#[derive(Default)]
pub(crate) struct Latest {
    findings: Mutex<Option<Arc<Findings>>>,
    running: Arc<tokio::sync::Mutex<()>>,
}

/// The values that a survey sees.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sources {
    All,
    /// Public keys then have no influence on frequencies and weights either.
    Servers,
}

impl Table {
    /// The last survey, however old.
    pub(crate) fn findings(&self, sources: Sources) -> Option<Arc<Findings>> {
        self.surveys[sources as usize].findings.lock().clone()
    }

    /// Surveys the records, and keeps the result.
    fn survey(&self, sources: Sources) -> Arc<Findings> {
        let (began, state) = (Instant::now(), self.records.read());
        let seen = state.people.iter().map(|(id, all)| {
            let trusted = state.trusted.get(id).filter(|_| sources == Sources::Servers);
            (*id, Arc::clone(trusted.unwrap_or(all)))
        });
        let (ids, records): (Vec<_>, Vec<_>) = seen.filter(|(_, record)| record.is_named()).unzip();
        let (changes, serves_both) = (state.changes, state.trusted.is_empty());
        drop(state);
        let records: Vec<&Record> = records.iter().map(Arc::as_ref).collect();
        let survey = PopulationScan::of(&records, &self.conventions.names);
        let groups = groups(
            &survey.pairs[..survey.pairs.partition_point(|pair| pair.probability() >= LIKELY)],
        );
        let findings = Arc::new(Findings {
            survey,
            ids,
            groups,
            changes,
            took: began.elapsed(),
            ended: Instant::now(),
        });
        for served in [Sources::All, Sources::Servers] {
            if serves_both || served == sources {
                *self.surveys[served as usize].findings.lock() = Some(Arc::clone(&findings));
            }
        }
        findings
    }
}

impl Duplicates {
    /// A survey with all changes so far. If that takes longer than `patience`, the last one.
    pub(crate) async fn recent_survey(
        &self,
        table: &Arc<Table>,
        patience: Duration,
    ) -> Result<Arc<Findings>, Error> {
        let survey = self.survey(table, Sources::All);
        match table.findings(Sources::All) {
            Some(last) => tokio::time::timeout(patience, survey).await.unwrap_or(Ok(last)),
            None => survey.await,
        }
    }

    /// A survey with all changes so far.
    pub(crate) async fn survey(
        &self,
        table: &Arc<Table>,
        sources: Sources,
    ) -> Result<Arc<Findings>, Error> {
        let changes = table.records.read().changes;
        let serves = |last: &Arc<Findings>| {
            last.changes >= changes || last.took > SLOW.max(last.ended.elapsed())
        };
        let survey = async {
            let running = Arc::clone(&table.surveys[sources as usize].running).lock_owned().await;
            if let Some(last) = table.findings(sources).filter(serves) {
                return Ok(last);
            }
            let permit = Arc::clone(&self.surveys).acquire_owned().await;
            let (table, metrics) = (Arc::clone(table), &self.metrics);
            let (comparisons, seconds) =
                (metrics.comparisons.clone(), metrics.survey_seconds.clone());
            let (sender, receiver) = tokio::sync::oneshot::channel();
            // The thread holds nothing of the store, so a node that stops does not wait for it.
            let work = move || {
                let _held = (running, permit);
                Priority::Bulk.lower_this_thread();
                let findings = table.survey(sources);
                comparisons.inc_by(findings.survey.compared as u64);
                seconds.inc_by(findings.took.as_secs_f64());
                // This fails only if the request is gone.
                let _ = sender.send(findings);
            };
            std::thread::Builder::new()
                .name("survey".to_owned())
                .spawn(work)
                .map_err(Error::Thread)?;
            receiver
                .await
                .map_err(|_| Error::Inconsistent("a survey of duplicates panicked".to_owned()))
        };
        tokio::time::timeout(WAIT_MAX, survey).await.map_err(|_| still_working())?
    }
}
