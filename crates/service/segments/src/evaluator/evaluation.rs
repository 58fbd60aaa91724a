//! One step in one workspace: its changed customers, its due timers, and a page of its scan.
//!
//! - A customer is evaluated from stored data alone, so a step can be repeated, and a new build
//!   gives the same members and measures.
//! - Rows, timers, sums and progress are one write.

use std::collections::BTreeSet;

use acquaint_access::{Workspace, now};
use acquaint_error::Error;
use acquaint_follower::{ChangedProfile, WorkspaceChanges};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::{Interaction, MessageId, Timestamp};
use acquaint_query::{Depth, ReadContext, is_complete};
use acquaint_replica::STOPPING;
use acquaint_storage::DerivedStore;

use crate::Segments;
use crate::evaluator::cause::{Before, Lineage};
use crate::rows::{CustomerRow, Encoded, Rows, Scan, WorkspaceProgress, encode};

/// The customers of a scan in one step, and those of timers. New messages wait for them.
const CUSTOMERS_MAX: usize = 256;
/// The rows that the second part of a scan examines in one step.
const ROWS_MAX: usize = 8_192;
/// The time that a message can take from its receipt to its profile.
const ARRIVAL_MS_MAX: i64 = 10_000;

struct Evaluation<'a> {
    segments: &'a Segments,
    context: &'a ReadContext<'a>,
    /// The rows before the step.
    rows: Rows<'a>,
    progress: WorkspaceProgress,
    lineage: Lineage,
    at: Timestamp,
    history_ms: i64,
    evaluated: BTreeSet<IdentifierId>,
    writes: Vec<(Vec<u8>, Option<Vec<u8>>)>,
}

/// Does a step. Returns the new progress and the evaluated ids.
pub(crate) fn step(
    segments: &Segments,
    store: &DerivedStore,
    workspace: &Workspace,
    mut changes: WorkspaceChanges,
    is_end_of_feed: bool,
) -> Result<(WorkspaceProgress, BTreeSet<IdentifierId>), Error> {
    let began = now();
    let context = &ReadContext::for_derived_data(&segments.local, workspace)?;
    let rows = Rows { view: store.view(), workspace: workspace.id };
    let (mut progress, revision) = (rows.progress()?, workspace.experience.row.evaluated);
    if progress.edition == 0 {
        let end = segments.local.replica().feed.end(&context.view)?;
        progress.lineage = end.at(workspace.identity_group);
    }
    let is_stale = std::mem::take(&mut changes.all) || progress.edition == 0;
    if is_stale || progress.revision != revision {
        progress.is_stale |= is_stale;
        progress.edition += 1;
        (progress.revision, progress.scan) = (revision, Some(Scan::Profiles(None)));
    }
    let mut step = Evaluation {
        segments,
        context,
        rows,
        lineage: Lineage::read(context, &mut progress.lineage)?,
        progress,
        at: segments.now(),
        history_ms: i64::from(segments.local.config().experience.history_seconds) * 1_000,
        evaluated: BTreeSet::new(),
        writes: Vec::new(),
    };
    // First, because evaluations set new timers.
    let mut ids = step.take_timers()?;
    ids.append(&mut step.lineage.ids);
    changes.for_each_profile(context, |profile| match profile {
        ChangedProfile::Customer(view) => step.evaluate(view.canonical, Some(&view)),
        ChangedProfile::Ended(id) => step.evaluate(IdentifierId(id.0.0), None),
    })?;
    step.evaluate_all(ids)?;
    step.scan_profiles()?;
    step.scan_rows()?;
    let Evaluation { rows, mut progress, evaluated, mut writes, .. } = step;
    progress.members.retain(|_, members| *members > 0);
    if is_end_of_feed && !progress.is_stale {
        progress.current_ms = began.0;
    }
    writes.push((rows.progress_key(), Some(encode(&progress)?)));
    store.write(writes)?;
    Ok((progress, evaluated))
}

impl Evaluation<'_> {
    fn take_timers(&mut self) -> Result<BTreeSet<IdentifierId>, Error> {
        let mut due = BTreeSet::new();
        if let Some(first) = self.progress.timer.take_if(|timer| *timer <= self.at) {
            self.rows.timers(first, |time, id| {
                if time <= self.at && due.len() < CUSTOMERS_MAX {
                    due.insert(id);
                } else {
                    self.progress.timer = Some(time);
                }
                self.progress.timer.is_none()
            })?;
        }
        Ok(due)
    }

    fn scan_profiles(&mut self) -> Result<(), Error> {
        let Some(Scan::Profiles(after)) = self.progress.scan else { return Ok(()) };
        let page = self.context.resolve(|resolver| resolver.profiles(after, CUSTOMERS_MAX))?;
        for view in &page {
            if self.context.is_customer(view)? {
                self.evaluate(view.canonical, Some(view))?;
            }
        }
        let next = page.last().map(|last| Scan::Profiles(Some(last.root)));
        self.progress.scan = next.or(Some(Scan::Rows(None)));
        Ok(())
    }

    fn scan_rows(&mut self) -> Result<(), Error> {
        let Some(Scan::Rows(after)) = self.progress.scan else { return Ok(()) };
        let (mut missed, mut read, mut next) = (BTreeSet::new(), 0, None);
        self.rows.customers(after, |id, encoded| {
            missed.extend((encoded.row()?.edition != self.progress.edition).then_some(id));
            read += 1;
            next =
                (read == ROWS_MAX || missed.len() == CUSTOMERS_MAX).then_some(Scan::Rows(Some(id)));
            Ok(next.is_none())
        })?;
        self.evaluate_all(missed)?;
        self.progress.scan = next;
        if next.is_none() {
            (self.progress.built, self.progress.is_stale) = (Some(self.progress.revision), false);
        }
        Ok(())
    }

    fn evaluate_all(&mut self, ids: BTreeSet<IdentifierId>) -> Result<(), Error> {
        for id in &ids - &self.evaluated {
            self.evaluate(id, self.context.customer(id)?.as_ref())?;
        }
        Ok(())
    }

    /// Replaces the row of a profile id, once in a step.
    fn evaluate(&mut self, id: IdentifierId, view: Option<&ProfileView>) -> Result<(), Error> {
        if self.segments.local.background().is_closed() {
            return Err(Error::Unavailable { message: STOPPING.to_owned() });
        }
        if !self.evaluated.insert(id) {
            return Ok(());
        }
        let old = self.rows.customer(id)?;
        let new = view.map(|view| self.row_of(view, old.as_ref())).transpose()?;
        let (new, bytes) = new.unzip();
        let timer = |row: &Option<CustomerRow>| row.as_ref().and_then(|row| row.timer);
        for (row, sign, value) in [(&old, -1, None), (&new, 1, Some(Vec::new()))] {
            let Some(row) = row else { continue };
            self.progress.count(row, sign);
            if let Some(time) = row.timer.filter(|_| timer(&old) != timer(&new)) {
                self.writes.push((self.rows.timer_key(time, id), value));
            }
        }
        self.progress.timer = self.progress.timer.into_iter().chain(timer(&new)).min();
        self.writes.push((self.rows.customer_key(id), bytes));
        Ok(())
    }

    /// The new row of a customer, also in its stored form.
    fn row_of(
        &self,
        view: &ProfileView,
        own: Option<&CustomerRow>,
    ) -> Result<(CustomerRow, Vec<u8>), Error> {
        let (experience, folded) = (&self.context.workspace.experience, self.context.fold(view)?);
        let mut live = (0, 0);
        let note = |one: &Interaction| {
            if one.received.0 - one.time.0 <= self.history_ms && !one.message_id.is(MessageId::LINE)
            {
                live = (live.0 + 1, one.received.0.max(live.1));
            }
        };
        let past =
            self.context.past(view, &folded, &experience.definitions, Depth::Notable, note)?;
        let customer = past.customer();
        let moment = customer.at(self.at);
        let segments = experience.enabled().filter(|(name, _)| moment.is_member(name));
        let segments = segments.map(|(_, segment)| segment.id).collect();
        let contribution = moment.contribution();
        let granted = folded.profile.consents().filter(|held| {
            is_complete(view, &folded) && folded.profile.has_granted(held.subject, self.at)
        });
        let origin = self.lineage.origins.get(&view.canonical);
        let others =
            origin.iter().flat_map(|origin| &origin.ids).filter(|id| **id != view.canonical);
        let previous: Vec<_> = others.copied().collect();
        let others = previous.iter().filter_map(|id| self.rows.customer(*id).transpose());
        let WorkspaceProgress { revision, edition, built, is_stale, current_ms, .. } =
            self.progress;
        let not_before = if is_stale { current_ms - ARRIVAL_MS_MAX } else { 0 };
        let before =
            Before { own, others: others.collect::<Result<_, _>>()?, origin, built, not_before };
        let mut row = CustomerRow {
            revision,
            edition,
            timer: moment.next_change(),
            is_truncated: customer.is_truncated(),
            segments,
            previous: own.filter(|_| origin.is_none()).map_or(previous, |own| own.previous.clone()),
            consents: granted
                .map(|held| (held.subject.clone(), held.entry.value.expires()))
                .collect(),
            interactions: folded.profile.rollup.seen.count,
            live,
            ..CustomerRow::default()
        };
        before.explain(&mut row, &experience.row, self.at, self.history_ms);
        let bytes = Encoded::write(&row, &contribution)?;
        Ok((row, bytes))
    }
}
