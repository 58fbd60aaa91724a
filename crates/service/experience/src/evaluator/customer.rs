//! The evaluation of one customer. It writes nothing, so any thread of a step can do it.
//!
//! ```text
//! record continued? ─ no ─► all segments, and the contribution
//!        │ yes
//!        ├─► segments: those that are new, or all if one reads a new message or its timer is due
//!        └─► contribution: if there is a new message, or its timer is due
//! ```

use std::collections::BTreeMap;

use acquaint_customer_view::{Depth, Folded, ReadContext, is_complete};
use acquaint_error::Error;
use acquaint_experience_model::{Entry, Moment, WORK_MAX};
use acquaint_experience_rows::accounts::Affiliation;
use acquaint_experience_rows::customers::{CustomerRow, Encoded, Rows, WorkspaceProgress};
use acquaint_experience_rows::queues::Queued;
use acquaint_experience_rows::records::Records;
use acquaint_experience_rows::{HasExperience, Write};
use acquaint_feed_reader::{Change, Customer};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::{MessageId, Timestamp};
use acquaint_query::{Record, account_ties, current_record, past_in, past_without_events};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::row::MembershipCause;

use crate::Segments;
use crate::accounts::AccountChanges;
use crate::evaluator::backlog::Waiting;
use crate::evaluator::cause::{Ancestry, Before, Lineage};
use crate::evaluator::named::NamedCauses;

/// The work of a customer's segments up to which each can be decided apart. Near the budget, the
/// result of one depends on what those before it have spent.
const APART_WORK_MAX: usize = WORK_MAX / 16;

/// The state before a step.
pub(crate) struct Evaluator<'a> {
    pub(crate) segments: &'a Segments,
    pub(crate) rows: &'a Rows<'a>,
    /// Whether the step deletes all records.
    pub(crate) clears_records: bool,
    pub(crate) progress: &'a WorkspaceProgress,
    /// Whether the step has begun with a backlog.
    pub(crate) has_backlog: bool,
    pub(crate) accounts: &'a AccountChanges<'a>,
    pub(crate) lineage: &'a Lineage,
    pub(crate) named: &'a NamedCauses,
    pub(crate) at: Timestamp,
    pub(crate) history_ms: i64,
    /// The start of the step by the real clock.
    pub(crate) began: Timestamp,
}

/// The change of the rows of one profile id.
pub(crate) struct Evaluated {
    pub(crate) old: Option<CustomerRow>,
    /// None if the id has ended.
    pub(crate) new: Option<CustomerRow>,
    /// None if it stays as it is.
    pub(crate) affiliation: Option<Option<Affiliation>>,
    /// Whether it has no new message, so that its statements about accounts are old ones.
    pub(crate) is_rebuilt: bool,
    /// Its row, its record, and the end of its place in the backlog.
    pub(crate) writes: Vec<Write>,
}

/// The stored results of a customer.
struct Stored<'a> {
    row: CustomerRow,
    encoded: Encoded<'a>,
}

/// A new row with its stored form.
struct NewRow {
    row: CustomerRow,
    bytes: Vec<u8>,
    affiliation: Option<Option<Affiliation>>,
    is_rebuilt: bool,
}

/// The receipts of a customer's interactions, in milliseconds since 1970.
#[derive(Default)]
struct Receipts {
    last_ms: i64,
    /// The interactions and annotations that were no history.
    live: u64,
    last_live_ms: i64,
    live_annotations: u64,
}

impl Receipts {
    fn add(&mut self, Entry { time, arrival, .. }: &Entry, history_ms: i64) {
        // A message that names nobody does not show that an erased person has returned.
        if !arrival.is_by_id {
            self.last_ms = self.last_ms.max(time.0 + arrival.delay_ms);
        }
        if arrival.delay_ms > history_ms || arrival.is_line {
            return;
        }
        // A live annotation is news like a message. One of history is in no count, so it is none.
        let annotation = arrival.annotation_delay_ms.filter(|delay_ms| *delay_ms <= history_ms);
        self.live_annotations += u64::from(annotation.is_some());
        for delay_ms in annotation.into_iter().chain([arrival.delay_ms]) {
            self.live += 1;
            self.last_live_ms = self.last_live_ms.max(time.0 + delay_ms);
        }
    }
}

/// Whether a copy of an opt-out decides one of the consents of a customer.
fn has_opt_out_copy(folded: &Folded) -> bool {
    let mut consents = folded.profile.consents();
    consents.any(|held| held.entry.message_id.is(MessageId::COPY))
}

impl Evaluator<'_> {
    fn records(&self) -> Records<'_> {
        Records { view: &self.rows.view, workspace: self.rows.workspace }
    }

    /// Evaluates a profile id, or deletes its rows if it has no customer. That of a changed account
    /// `is_dependent`.
    pub(crate) fn evaluate(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
        customer: Option<&Customer>,
        change: Option<Change>,
        is_dependent: bool,
    ) -> Result<Evaluated, Error> {
        let bytes = self.rows.view.get(&self.rows.customer_key(id))?;
        let encoded = bytes.as_deref().map(Encoded::read).transpose()?;
        let old =
            encoded.map(|encoded| encoded.row().map(|row| Stored { row, encoded })).transpose()?;
        let waiting = self.waiting(id)?;
        let mut writes = Vec::from_iter(waiting.iter().flat_map(|one| one.delete(self.rows, id)));
        let Some(customer) = customer else {
            writes.extend(self.records().delete(id)?);
            writes.extend(old.is_some().then(|| (self.rows.customer_key(id), None)));
            let old = old.map(|old| old.row);
            return Ok(Evaluated {
                old,
                new: None,
                affiliation: Some(None),
                is_rebuilt: true,
                writes,
            });
        };

        let (folded, ancestry) =
            (customer.folded(context)?, self.ancestry(&customer.view, waiting)?);
        let is_outdated = self.clears_records || change == Some(Change::Revision);
        let mut record =
            current_record(context, self.records(), &customer.view, folded, is_outdated)?;
        writes.extend(record.writes()?);
        // After a merge or a split, the row of this id is that of another customer.
        let is_same = ancestry.previous(id).is_none() && !is_dependent;
        let kept = match old.as_ref().filter(|_| is_same) {
            Some(old)
                if self.keeps_consents(&old.row, &customer.view, folded)
                    && self.keeps_segments(context, &old.row, &record, folded)? =>
            {
                Some(old)
            }
            _ => None,
        };
        let has_messages = record.added().is_none_or(|added| added.len() > 0);
        let new = match kept.filter(|old| !has_messages && !self.is_due(old.row.timer)) {
            Some(old) => self.with_new_segments(context, customer, old, record)?,
            None => {
                let (own, kept) = (old.as_ref().map(|old| &old.row), kept.map(|old| &old.row));
                let before = Before { own, ancestry: &ancestry, progress: self.progress };
                self.whole_row(context, customer, &before, kept, record)?
            }
        };
        if bytes.as_ref() != Some(&new.bytes) {
            writes.push((self.rows.customer_key(id), Some(new.bytes)));
        }
        let (old, affiliation) = (old.map(|old| old.row), new.affiliation);
        Ok(Evaluated { old, new: Some(new.row), affiliation, is_rebuilt: new.is_rebuilt, writes })
    }

    /// The writes that add a changed id to the backlog, and the time since which it waits there.
    pub(crate) fn defer(
        &self,
        customer: &ProfileView,
        change: Option<Change>,
    ) -> Result<(Vec<Write>, Timestamp), Error> {
        let id = customer.canonical;
        let known = self.waiting(id)?;
        let since = known.as_ref().map_or(self.at, |known| known.since);
        let waiting = Waiting { since, ancestry: self.ancestry(customer, known)? };
        let mut writes = Vec::from(waiting.put(self.rows, id)?);
        // No later step hears of this revision, and lookups take the record for free of it.
        if change == Some(Change::Revision) {
            writes.extend(self.records().delete(id)?);
        }
        Ok((writes, since))
    }

    fn is_due(&self, timer: Option<Timestamp>) -> bool {
        timer.is_some_and(|timer| timer <= self.at)
    }

    /// The granted purposes of a customer, each with its end.
    fn grants(&self, view: &ProfileView, folded: &Folded) -> Vec<(String, Option<Timestamp>)> {
        let granted = folded.profile.consents().filter(|held| held.entry.value.is_granted(self.at));
        // The part of a profile that was not read could have an opt-out.
        let granted = granted.filter(|_| is_complete(view, folded));
        granted.map(|held| (held.subject.to_owned(), held.entry.value.expires())).collect()
    }

    /// Whether no consent has changed without a message in the record: by the copy of an opt-out,
    /// or by the proof of a link.
    fn keeps_consents(&self, old: &CustomerRow, view: &ProfileView, folded: &Folded) -> bool {
        !has_opt_out_copy(folded) && old.consents == self.grants(view, folded)
    }

    /// Whether the segments that a row has decided still have these results.
    fn keeps_segments(
        &self,
        context: &ReadContext<'_>,
        old: &CustomerRow,
        record: &Record<'_>,
        folded: &Folded,
    ) -> Result<bool, Error> {
        let Some(added) = record.added() else { return Ok(false) };
        let experience = context.workspace.experience();
        let is_apart = old.undecided.is_empty() && old.work <= APART_WORK_MAX;
        if !is_apart || old.revision < experience.row.configured || self.is_due(old.segments_timer)
        {
            return Ok(false);
        }
        for (entry, interaction) in added {
            // In a history at its limit, each message displaces an old one.
            if old.is_truncated {
                return Ok(false);
            }
            // Most workspaces have no segment, and the rollup of a message takes time.
            if experience.enabled().next().is_none() {
                break;
            }
            let stated = rollup_in(context.workspace, interaction);
            if experience.definitions.segments_read(entry, &stated, &folded.profile) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The row of a customer of whom nothing has changed. Only new definitions are evaluated.
    fn with_new_segments(
        &self,
        context: &ReadContext<'_>,
        changed: &Customer,
        Stored { row: old, encoded }: &Stored<'_>,
        record: Record<'_>,
    ) -> Result<NewRow, Error> {
        let (view, folded) = (&changed.view, changed.folded(context)?);
        let experience = context.workspace.experience();
        let definitions = &experience.definitions;
        let mut new = experience.enabled().filter(|(_, segment)| segment.revision > old.revision);
        let ancestry = Ancestry::default();
        let before = Before { own: Some(old), ancestry: &ancestry, progress: self.progress };
        let mut row = CustomerRow {
            revision: self.progress.revision,
            edition: self.progress.edition,
            causes: BTreeMap::new(),
            forfeited: Default::default(),
            admissions: BTreeMap::new(),
            ..old.clone()
        };
        let past = if new.any(|(name, _)| definitions.reads_history(name)) {
            past_in(context, record, view, folded, definitions, Depth::Notable, |_| ())?
        } else {
            past_without_events(context, view, folded, definitions)?
        };
        if !self.decide(context, &past.customer().at(self.at), Some(old), &mut row) {
            let record = current_record(context, self.records(), view, folded, false)?;
            return self.whole_row(context, changed, &before, None, record);
        }
        row.timer = row.timer.into_iter().chain(row.segments_timer).min();
        before.explain(&mut row, &experience.row, MembershipCause::Rebuild);
        let bytes = encoded.with_row(&row)?;
        Ok(NewRow { bytes, row, affiliation: None, is_rebuilt: true })
    }

    /// Evaluates the contribution and the segments, except for those that are `kept`.
    fn whole_row(
        &self,
        context: &ReadContext<'_>,
        changed: &Customer,
        before: &Before<'_>,
        kept: Option<&CustomerRow>,
        record: Record<'_>,
    ) -> Result<NewRow, Error> {
        self.segments.gauges.evaluations.inc();
        let (view, folded) = (&changed.view, changed.folded(context)?);
        let (experience, mut receipts) = (context.workspace.experience(), Receipts::default());
        let note = |entry: &Entry| receipts.add(entry, self.history_ms);
        let past =
            past_in(context, record, view, folded, &experience.definitions, Depth::Notable, note)?;
        let known_ms = self.known_ms(view.canonical, receipts.last_ms);
        let customer = past.customer();
        let previous = before.ancestry.previous(view.canonical);
        let mut row = CustomerRow {
            revision: self.progress.revision,
            edition: self.progress.edition,
            is_truncated: customer.is_truncated(),
            previous: previous.or_else(|| Some(before.own?.previous.clone())).unwrap_or_default(),
            consents: self.grants(view, folded),
            interactions: folded.profile.rollup.seen.count + receipts.live_annotations,
            live: receipts.live,
            live_ms: receipts.last_live_ms,
            known_ms,
            ..CustomerRow::default()
        };
        // The new message can be the first that displaces an old one.
        let kept = kept.filter(|_| !row.is_truncated);
        let mut moment = customer.at(self.at);
        if !self.decide(context, &moment, kept, &mut row) {
            moment = customer.at(self.at);
            self.decide(context, &moment, None, &mut row);
        }
        row.queued = Queued::of(&moment);
        let contribution = moment.contribution();
        // The end of a consent is an exit from an audience.
        let ends = row.consents.iter().filter_map(|(_, end)| *end);
        row.timer = ends.chain(moment.next_change()).chain(row.segments_timer).min();

        let ties = account_ties(context, view, folded)?;
        let own_cause = before.cause(&row, has_opt_out_copy(folded), self.at);
        let cause = match own_cause {
            MembershipCause::Rebuild => {
                self.accounts.news_of(&ties.all)?.unwrap_or(MembershipCause::Rebuild)
            }
            own => own,
        };
        before.explain(&mut row, &experience.row, cause);
        let shares = customer.shares(&ties.all, context.workspace.order_rules());
        let affiliation = (folded.has_groups() || !shares.is_empty()).then(|| {
            let consents = row.consents.iter().map(|(purpose, _)| purpose.clone()).collect();
            Affiliation { ties: ties.clone(), shares, consents }
        });
        Ok(NewRow {
            bytes: Encoded::write(&row, &contribution)?,
            row,
            affiliation: Some(affiliation),
            is_rebuilt: own_cause == MembershipCause::Rebuild,
        })
    }

    /// Gives a row its segments. Those that a `kept` row has under their present definitions are
    /// not evaluated. Returns false if the work is too large for that, so that all must be.
    fn decide(
        &self,
        context: &ReadContext<'_>,
        moment: &Moment<'_>,
        kept: Option<&CustomerRow>,
        row: &mut CustomerRow,
    ) -> bool {
        row.segments.clear();
        row.undecided.clear();
        for (name, segment) in context.workspace.experience().enabled() {
            let membership = match kept.filter(|kept| kept.revision >= segment.revision) {
                Some(kept) => Some(kept.segments.contains(&segment.id)),
                None => {
                    self.segments.gauges.decisions.inc();
                    moment.membership(name)
                }
            };
            row.segments.extend((membership == Some(true)).then_some(segment.id));
            row.undecided.extend(membership.is_none().then_some(segment.id));
        }
        row.work = moment.work() + kept.map_or(0, |kept| kept.work);
        let kept_timer = kept.and_then(|kept| kept.segments_timer);
        row.segments_timer = moment.next_change().into_iter().chain(kept_timer).min();
        kept.is_none() || row.undecided.is_empty() && row.work <= APART_WORK_MAX
    }

    fn waiting(&self, id: IdentifierId) -> Result<Option<Waiting>, Error> {
        if self.has_backlog { Waiting::get(self.rows, id) } else { Ok(None) }
    }

    /// The changes of this step with their causes, and those for which the customer has waited.
    fn ancestry(
        &self,
        customer: &ProfileView,
        waiting: Option<Waiting>,
    ) -> Result<Ancestry, Error> {
        let mut ancestry = self.merges_and_splits(customer.canonical, waiting)?;
        ancestry.add_named(self.named, customer);
        Ok(ancestry)
    }

    fn merges_and_splits(
        &self,
        id: IdentifierId,
        waiting: Option<Waiting>,
    ) -> Result<Ancestry, Error> {
        let mut ancestry = waiting.map(|waiting| waiting.ancestry).unwrap_or_default();
        let Some(origin) = self.lineage.origins.get(&id) else { return Ok(ancestry) };
        let mut others = BTreeMap::new();
        for other in origin.ids.iter().copied().filter(|other| *other != id) {
            others.extend(self.rows.customer(other)?.map(|row| (other, row)));
            if let Some(waiting) = self.waiting(other)? {
                ancestry.add(id, waiting.ancestry);
            }
        }
        ancestry.add(id, Ancestry::new(origin.clone(), others));
        Ok(ancestry)
    }

    /// The time of the last erasure that a new row is free of, or a later one.
    fn known_ms(&self, id: IdentifierId, received_ms: i64) -> i64 {
        match self.segments.erased(self.rows.workspace, id) {
            // Only a message after the request shows that the person has returned.
            Some(erased) if erased.is_pending || erased.time > self.began => received_ms.max(1),
            _ => self.began.0,
        }
    }
}
