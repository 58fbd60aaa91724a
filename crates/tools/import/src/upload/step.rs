//! One step of the transfer of an upload, and its rejected rows.
//!
//! Batches are sent one after the other, so the progress is one position in the file.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use acquaint_api::imports::ImportRun;
use acquaint_api::tracking::{Report, VerdictKind};
use acquaint_api::{ErrorCode, Service, ServiceError};

use super::wording::of_reject;
use super::{Progress, UNPACKED_BYTES_MAX, Upload, exceeds, refusal};
use crate::replay::check_time;
use crate::transfer::{Answered, Batch, count};
use crate::{Error, Lines, Reject, Summary};

pub(super) const BATCH_MESSAGES_MAX: usize = 500;
/// The first step is short, so that its user soon sees progress.
const FIRST_ITEMS: usize = 1_000;
/// A step sends this multiple of all earlier ones, so that the file travels few times.
const GROWTH: usize = 3;
/// The messages and rejects that a step holds in memory.
const STEP_BYTES_MAX: usize = 16 << 20;
/// The time after which a step begins no further batch.
const SEND_TIME_MAX: Duration = Duration::from_secs(8);
/// The size of the rejected rows with their explanations.
const REJECTS_BYTES_MAX: u64 = 2 * UNPACKED_BYTES_MAX;
const QUOTA_WAIT_MIN: Duration = Duration::from_millis(250);

/// The batches of one step.
#[derive(Default)]
pub(super) struct Part {
    pub(super) batches: Vec<Batch>,
    pub(super) is_last: bool,
}

impl Part {
    /// Earlier lines are read too, because derived ids depend on them.
    pub(super) fn after(done: usize, lines: Lines) -> Result<Self, Error> {
        let end = done + FIRST_ITEMS.max(GROWTH * done);
        let (mut part, mut bytes, begun) = (Self::default(), 0, Instant::now());
        for (index, item) in lines.enumerate() {
            let line = item?;
            check_time(begun)?;
            if index < done {
                continue;
            }
            if index == end || bytes > STEP_BYTES_MAX {
                return Ok(part);
            }
            bytes += match &line {
                Ok(entry) => entry.json.len() + entry.remarks.concat().len(),
                Err(reject) => reject.content.len() + reject.detail.len(),
            };
            let open = part.batches.pop_if(|last| last.has_room_for(&line, BATCH_MESSAGES_MAX));
            let mut batch = open.unwrap_or_default();
            batch.add(line);
            part.batches.push(batch);
        }
        Ok(Self { is_last: true, ..part })
    }
}

/// The receiver of the batches of a step.
pub(super) struct Step<'a> {
    service: &'a dyn Service,
    run: ImportRun,
    end: Instant,
}

impl<'a> Step<'a> {
    pub(super) fn begin(service: &'a dyn Service, run: ImportRun) -> Self {
        Self { service, run, end: Instant::now() + SEND_TIME_MAX }
    }

    pub(super) fn is_over(&self) -> bool {
        Instant::now() > self.end
    }

    /// Stores a batch, and counts its verdicts.
    pub(super) async fn send(
        &self,
        batch: Batch,
        retries: u64,
        progress: &mut Progress,
    ) -> Result<Answered, ServiceError> {
        let rows = Vec::from_iter(batch.entries.iter().map(|entry| entry.json.as_str()));
        let report = self.store(&rows).await.inspect_err(|error| {
            progress.is_uncertain |= error.code() != ErrorCode::RateLimited;
        })?;
        let items = batch.entries.len() + batch.rejects.len();
        let (answered, mut summary) = (Answered { batch, report, retries }, Summary::default());
        count(&answered, &mut summary, progress).map_err(refusal)?;
        progress.advance(items, &summary);
        Ok(answered)
    }

    /// Stores messages, and waits for the quota of the caller while the step has time.
    async fn store(&self, messages: &[&str]) -> Result<Option<Report>, ServiceError> {
        if messages.is_empty() {
            return Ok(None);
        }
        loop {
            let error = match self.service.ingest_in_run(self.run, messages).await {
                Ok(report) => return Ok(Some(report)),
                Err(error) => error,
            };
            let wait = error.retry_after().unwrap_or_default().max(QUOTA_WAIT_MIN);
            let has_time = Instant::now() + wait < self.end;
            if error.code() != ErrorCode::RateLimited || !has_time {
                return Err(error);
            }
            tokio::time::sleep(wait).await;
        }
    }

    async fn store_memberships(&self, progress: &mut Progress) -> Result<(), ServiceError> {
        let messages = Vec::from_iter(progress.memberships.iter().map(String::as_str));
        self.store(&messages).await?;
        progress.memberships.clear();
        Ok(())
    }
}

impl Upload {
    /// Sends the next rows. After an error, `progress` is the point from which to continue.
    pub async fn send(
        &self,
        service: &dyn Service,
        run: ImportRun,
        progress: &mut Progress,
    ) -> Result<(), ServiceError> {
        if let Some(plan) = self.plan(service, run, Some(&progress.seal)).await? {
            return super::snapshot::send(service, run, plan, progress).await;
        }
        let (seal, done) = (progress.seal.clone(), progress.items as usize);
        let part = self.read(move |upload, file| {
            upload.check_seal(&file, &seal)?;
            let mut lines = file.lines;
            lines.name_table(upload.name.as_ref());
            Part::after(done, lines)
        });
        let Part { batches, is_last } = part.await?;
        let step = Step::begin(service, run);
        let retries = u64::from(progress.is_uncertain);
        step.store_memberships(progress).await?;
        for batch in batches {
            if step.is_over() {
                return Ok(());
            }
            let answered = step.send(batch, retries, progress).await?;
            progress.memberships = self.memberships(&answered);
            step.store_memberships(progress).await?;
        }
        (progress.is_complete, progress.is_uncertain) = (is_last, false);
        Ok(())
    }

    /// The messages that put the customers of the stored rows on the list.
    fn memberships(&self, Answered { batch, report, .. }: &Answered) -> Vec<String> {
        let (Some(list), Some(answer)) = (&self.list, report) else { return Vec::new() };
        let judged = batch.entries.iter().zip(&answer.verdicts);
        judged
            .filter(|(entry, verdict)| {
                !entry.is_further && verdict.verdict != VerdictKind::Rejected
            })
            .filter_map(|(entry, _)| list.membership(&entry.json))
            .collect()
    }

    /// The rejected rows as CSV, in the form of `--rejects`.
    pub async fn rejected_rows(&self, progress: Progress) -> Result<String, ServiceError> {
        let rows = self.read(move |upload, file| {
            upload.check_seal(&file, &progress.seal)?;
            rejected_rows(file.lines, &progress)
        });
        rows.await
    }
}

fn rejected_rows(mut lines: Lines, progress: &Progress) -> Result<String, Error> {
    let Some(rows) = lines.keep_rows() else { return Ok(String::new()) };
    let mut causes = HashMap::new();
    for cause in &progress.causes {
        causes.extend(cause.lines.iter().map(|line| (*line, cause)));
    }
    let (mut text, begun) = (rows.header(), Instant::now());
    for item in lines.take(progress.items as usize) {
        check_time(begun)?;
        match item? {
            Err(reject) => text += &rows.row(&Reject { detail: of_reject(&reject), ..reject }),
            Ok(entry) => match causes.remove(&entry.line) {
                Some(cause) => {
                    text +=
                        &rows.row(&Reject::new(entry.line, cause.reason, cause.text.clone(), ""));
                }
                None => drop(rows.take(entry.line)),
            },
        }
        if text.len() as u64 > REJECTS_BYTES_MAX {
            return Err(exceeds(&format!("{} MiB of rejected rows", REJECTS_BYTES_MAX >> 20)));
        }
    }
    Ok(text)
}
