//! An upload that is the next run of a snapshot.
//!
//! Each step compares the file with the state again, so its position is a line of the file.

use std::time::Duration;

use acquaint_api::imports::ImportRun;
use acquaint_api::{ErrorCode, Service, ServiceError};
use serde_json::Value;

use super::step::{BATCH_MESSAGES_MAX, Step};
use super::{List, Progress, Review, Upload, refusal};
use crate::Item;
use crate::snapshot::{Plan, State};
use crate::transfer::Batch;

/// The time for reading the state, which is a pass through the workspace.
const STATE_TIME_MAX: Duration = Duration::from_secs(20);

impl Upload {
    /// The work of a run, if the answers name a snapshot. With a seal, the upload must have it.
    pub(super) async fn plan(
        &self,
        service: &dyn Service,
        run: ImportRun,
        seal: Option<&str>,
    ) -> Result<Option<Plan>, ServiceError> {
        let settings = self.settings().map_err(refusal)?;
        let Some(name) = settings.snapshot else { return Ok(None) };
        let Ok(state) = tokio::time::timeout(STATE_TIME_MAX, State::read(service, &name, 0)).await
        else {
            let message = format!(
                "reading the snapshot exceeds the limit of {} seconds: use the command \
                 `acquaint import`",
                STATE_TIME_MAX.as_secs()
            );
            return Err(ServiceError::refused(ErrorCode::TooLarge, message));
        };
        let (state, seal) = (state?, seal.map(str::to_owned));
        let plan = self.read(move |upload, file| {
            seal.iter().try_for_each(|seal| upload.check_seal(&file, seal))?;
            let lines = file.lines.map(|item| on_list(item, upload.list.as_ref()));
            Plan::new((&name, settings.missing), run, state, lines)
        });
        plan.await.map(Some)
    }

    /// Adds the changes of a snapshot to a review, or its question.
    pub(super) async fn review_snapshot(
        &self,
        service: &dyn Service,
        review: &mut Review,
    ) -> Result<(), ServiceError> {
        let Some(plan) = self.plan(service, ImportRun::random(), None).await? else {
            return Ok(());
        };
        review.warnings.extend(plan.warning);
        if let Some(question) = plan.question {
            review.proposal.questions.push(question);
            review.ready = None;
        } else if let Some(ready) = &mut review.ready {
            ready.changes = Some(plan.changes);
            // The rejected rows are looked for in the whole file.
            ready.start.items = u32::MAX;
        }
        Ok(())
    }
}

/// Makes the membership in a list a trait of the row, so that a missing row leaves the list.
fn on_list(mut item: Item, list: Option<&List>) -> Item {
    if let (Ok(Ok(entry)), Some(list)) = (&mut item, list)
        && !entry.is_further
    {
        let mut message: Value = serde_json::from_str(&entry.json)?;
        message["traits"][list.trait_name()] = true.into();
        entry.json = message.to_string();
    }
    item
}

/// Sends the next changes, and after the last of them the next removals.
pub(super) async fn send(
    service: &dyn Service,
    run: ImportRun,
    plan: Plan,
    progress: &mut Progress,
) -> Result<(), ServiceError> {
    if let Some(question) = plan.question {
        // Another run has changed the state since the preview.
        return Err(ServiceError::refused(ErrorCode::InvalidRequest, question.reason));
    }
    let (step, retries) = (Step::begin(service, run), u64::from(progress.is_uncertain));
    let line_of = |item: &Result<crate::Entry, crate::Reject>| {
        item.as_ref().map_or_else(|reject| reject.line, |entry| entry.line)
    };
    let done = progress.line;
    let mut items = plan.items.into_iter().filter(|item| line_of(item) > done).peekable();
    while items.peek().is_some() {
        if step.is_over() {
            return Ok(());
        }
        // A line is done only when the batch with the last of its messages is.
        let (mut batch, mut last) = (Batch::default(), 0);
        while let Some(item) = items.next_if(|item| batch.has_room_for(item, BATCH_MESSAGES_MAX)) {
            last = line_of(&item);
            batch.add(item);
        }
        step.send(batch, retries, progress).await?;
        let is_whole = items.peek().is_none_or(|next| line_of(next) > last);
        progress.line = last - u64::from(!is_whole);
    }
    // The rows that have no verdict by now were not sent.
    progress.unchanged += u64::from(progress.rows).saturating_sub(progress.done()) as u32;
    let removed = progress.removed.get_or_insert_default();
    while plan.removals.send_next(service, 0, &mut progress.removal, removed).await? {
        if step.is_over() {
            return Ok(());
        }
    }
    (progress.is_complete, progress.is_uncertain) = (true, false);
    Ok(())
}
