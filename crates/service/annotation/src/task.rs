//! The loop of one workspace: find texts, begin attempts within the limits, report the progress.
//!
//! - New texts come before stored ones, and a part of the day's tokens is kept for them.
//! - While the endpoint fails, one attempt runs at a time.

use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_config::AnnotationConfig;
use acquaint_error::Error;
use acquaint_ingest::Occasion;
use acquaint_profile::Timestamp;
use acquaint_storage::command::{
    AnnotatorChange, AnnotatorReport, AnnotatorRow, RegistryCommand, TextCounts,
};
use tokio::task::JoinSet;

use crate::attempt::{Assignment, Attempt, Outcome};
use crate::endpoint::{Failure, RETRY_AFTER_MAX};
use crate::pace::Pace;
use crate::queue::Ticket;
use crate::sources::{NewTexts, StoredTexts};

/// The longest pause of the loop, in which changes gather.
const TICK: Duration = Duration::from_millis(100);
/// The pause after an error of the node itself.
const ERROR_PAUSE: Duration = Duration::from_secs(1);
/// The shortest time between two reports.
const REPORT_INTERVAL_MS: u64 = 1_000;
/// The longest one.
pub(crate) const HEARTBEAT_MS: u64 = 60_000;
/// The share of the day's tokens from which stored texts wait.
const HISTORY_PERCENT: u64 = 80;

/// The tokens of a day from which stored texts wait.
pub(crate) fn history_tokens_max(config: &AnnotationConfig) -> u64 {
    (u64::from(config.tokens_per_day) * HISTORY_PERCENT).div_ceil(100)
}

/// The source of a text.
#[derive(Clone, Copy)]
enum Origin {
    New,
    Stored { requested: Timestamp },
}

/// An attempt that has ended.
struct Ended {
    origin: Origin,
    attempt: Attempt,
    result: Result<Outcome, Failure>,
}

/// The state of the loop.
pub(crate) struct Task {
    assignment: Arc<Assignment>,
    report: AnnotatorReport,
    new: NewTexts,
    stored: Option<StoredTexts>,
    pace: Pace,
    running: JoinSet<Ended>,
}

impl Task {
    /// Continues after the latest report of any node.
    pub(crate) async fn resume(assignment: Assignment) -> Result<Self, Error> {
        let Assignment { local, workspace, model, .. } = &assignment;
        local.barrier().await?;
        let row = AnnotatorRow::read(*workspace, &local.store().view())?;
        let mut report = row.report.unwrap_or_else(|| model.first_report.clone());
        let mut pace = Pace::new(model.endpoint.config.requests_per_minute, Instant::now());
        let pause_ms = report.retry_at.and_then(|end| u64::try_from(end.0 - now().0).ok());
        // Only a wrong clock makes a pause longer than any that the model can ask for.
        match pause_ms.map(Duration::from_millis).filter(|pause| *pause <= RETRY_AFTER_MAX) {
            Some(pause) => pace.fail(Some(pause), Instant::now()),
            None => report.retry_at = None,
        }
        let (new, running) = (NewTexts::new(&assignment, &report), JoinSet::new());
        Ok(Self { assignment: Arc::new(assignment), report, new, stored: None, pace, running })
    }

    /// Runs until it is aborted, or an attempt is lost. The worker then resumes it.
    pub(crate) async fn run(mut self) {
        loop {
            let pause = self.step().await.unwrap_or_else(|error| {
                self.note_failure(error.to_string());
                ERROR_PAUSE
            });
            let mut next = tokio::select! {
                Some(ended) = self.running.join_next() => Some(ended),
                () = tokio::time::sleep(pause) => None,
            };
            while let Some(ended) = next {
                let Ok(ended) = ended else { return };
                self.settle(ended);
                next = self.running.try_join_next();
            }
        }
    }

    /// Returns the pause before the next step.
    async fn step(&mut self) -> Result<Duration, Error> {
        let Assignment { local, workspace, .. } = &*self.assignment;
        let row = AnnotatorRow::read(*workspace, &local.store().view())?;
        let today = local.clock().steady().day();
        self.follow_history(&row);
        if self.report.day != today {
            (self.report.day, self.report.tokens) = (today, 0);
        }
        self.write_report(&row).await?;

        let mut has_more = self.new.search(&self.assignment).await?;
        if let Some(stored) = &mut self.stored {
            has_more |= stored.search(&self.assignment, &self.new).await?;
        }
        let is_idle = self.stored.is_none() && self.new.queue.oldest().is_none();
        if is_idle || !self.pace.is_failing() {
            self.report.failure = None;
        }
        while let Some((origin, ticket)) = self.next_ticket() {
            self.begin(origin, ticket);
        }
        Ok(match self.pace.wait(Instant::now()) {
            _ if has_more => Duration::ZERO,
            Duration::ZERO => TICK,
            wait => wait.min(TICK),
        })
    }

    /// Begins or ends a pass, as the registry says.
    fn follow_history(&mut self, row: &AnnotatorRow) {
        let wanted = row.history.filter(|pass| pass.is_running());
        let own = self.stored.as_ref().map(|stored| stored.pass.requested);
        if own != wanted.map(|pass| pass.requested) {
            self.stored = wanted.map(|pass| StoredTexts::new(self.assignment.workspace, pass));
        }
    }

    /// The next text, if the limits allow a request.
    fn next_ticket(&mut self) -> Option<(Origin, Ticket)> {
        let config = &self.assignment.model.endpoint.config;
        let running_max = if self.pace.is_failing() { 1 } else { config.concurrent_requests };
        let free = (running_max as usize).saturating_sub(self.running.len());
        let is_spent = self.report.tokens >= config.tokens_per_day.into();
        if free == 0 || is_spent || !self.pace.wait(Instant::now()).is_zero() {
            return None;
        }
        if let Some(ticket) = self.new.queue.take() {
            return Some((Origin::New, ticket));
        }
        // The last of several places stays free for a new text.
        let has_place = free > 1 || self.running.is_empty();
        let has_tokens = self.report.tokens < history_tokens_max(config);
        let stored = self.stored.as_mut().filter(|_| has_place && has_tokens)?;
        Some((Origin::Stored { requested: stored.pass.requested }, stored.queue.take()?))
    }

    fn begin(&mut self, origin: Origin, ticket: Ticket) {
        self.pace.begin(Instant::now());
        let occasion = match origin {
            Origin::New => Occasion::Live,
            Origin::Stored { .. } => Occasion::History,
        };
        let (assignment, mut attempt) = (Arc::clone(&self.assignment), Attempt::new(ticket));
        self.running.spawn(self.assignment.local.background().track_future(async move {
            let result = attempt.run(&assignment, occasion).await;
            Ended { origin, attempt, result }
        }));
    }

    fn settle(&mut self, Ended { origin, attempt, result }: Ended) {
        self.pay(&attempt);
        let outcome = result.as_ref().ok().copied();
        self.assignment.model.metrics.count(outcome, attempt.tokens);
        match result {
            Ok(_) if attempt.requests == 0 => {}
            Ok(_) => self.pace.succeed(Instant::now()),
            Err(failure) => self.pause(failure),
        }
        match (origin, &mut self.stored) {
            (Origin::New, _) => {
                self.new.queue.settle(attempt.ticket, outcome.is_some());
                count(outcome, &mut self.report.counts);
            }
            (Origin::Stored { requested }, Some(stored)) if stored.pass.requested == requested => {
                stored.queue.settle(attempt.ticket, outcome.is_some());
                count(outcome, &mut stored.pass.counts);
            }
            (Origin::Stored { .. }, _) => {}
        }
    }

    /// Counts the cost of an attempt. One request was counted at its beginning.
    fn pay(&mut self, attempt: &Attempt) {
        self.report.tokens = self.report.tokens.saturating_add(attempt.tokens);
        if attempt.requests == 0 {
            self.pace.refund();
        }
        for _ in 1..attempt.requests {
            self.pace.begin(Instant::now());
        }
    }

    fn pause(&mut self, failure: Failure) {
        self.pace.fail(failure.retry_after, Instant::now());
        let pause_ms = failure.retry_after.and_then(|pause| i64::try_from(pause.as_millis()).ok());
        let end = pause_ms.map(|pause_ms| Timestamp(now().0 + pause_ms));
        self.report.retry_at = self.report.retry_at.max(end);
        self.note_failure(failure.reason);
    }

    fn note_failure(&mut self, reason: String) {
        if self.report.failure.as_ref() != Some(&reason) {
            let workspace = &self.assignment.model.workspace;
            tracing::warn!(workspace, reason, "cannot annotate; trying again");
            self.report.failure = Some(reason);
        }
    }

    /// Reports to the registry, if it is time. A cursor alone waits for the heartbeat.
    async fn write_report(&mut self, row: &AnnotatorRow) -> Result<(), Error> {
        self.new.describe(&mut self.report);
        let pass = self.stored.as_mut().map(StoredTexts::progress);
        let report = &mut self.report;
        report.time = now();
        if let Some(last) = &row.report {
            let has_news = pass.is_some() && pass != row.history
                || (report.counts, report.tokens) != (last.counts, last.tokens)
                || report.waiting_since != last.waiting_since
                || report.failure != last.failure
                || report.retry_at != last.retry_at;
            let interval_ms = if has_news { REPORT_INTERVAL_MS } else { HEARTBEAT_MS };
            if report.time.0.abs_diff(last.time.0) < interval_ms {
                return Ok(());
            }
        }
        let change = AnnotatorChange::Report(report.clone(), pass);
        let Assignment { local, workspace, .. } = &*self.assignment;
        local.register(RegistryCommand::ChangeAnnotator { workspace: *workspace, change }).await?;
        Ok(())
    }
}

fn count(outcome: Option<Outcome>, counts: &mut TextCounts) {
    match outcome {
        Some(Outcome::Annotated) => counts.annotated += 1,
        Some(Outcome::Dropped) => counts.dropped += 1,
        Some(Outcome::Withheld) => counts.withheld += 1,
        Some(Outcome::Gone) | None => {}
    }
}
