//! Finds out why the segments of a customer have changed.
//!
//! It compares two evaluations, and does not ask what led to the second. A message therefore fires
//! also if a scan or a timer reaches its customer before the feed does.
//! Whatever erasure, retention or other identity rules have done is a rebuild.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_feed::{Feed, NextChange};
use acquaint_identity::{Cause, IdentifierId};
use acquaint_profile::Timestamp;
use acquaint_query::ReadContext;
use acquaint_replica::Clock;
use acquaint_storage::row::{ExperienceRow, FeedChange, MembershipCause, SegmentRow};
use serde::{Deserialize, Serialize};

use crate::evaluator::maintenance::News;
use crate::rows::{CustomerRow, WorkspaceProgress};

/// The changes of identity that one step reads, and the profile ids that it keeps of them.
const CHANGES_ENOUGH: usize = 100_000;
const IDS_ENOUGH: usize = 4_096;
/// The previous ids of one profile.
const PREVIOUS_MAX: usize = 32;

/// The profiles that a profile was merged or split from.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Origin {
    pub(crate) ids: BTreeSet<IdentifierId>,
    is_by_operator: bool,
    is_by_maintenance: bool,
    /// Whether one of them has become several.
    is_split: bool,
}

impl Origin {
    fn add(&mut self, other: &Self) {
        self.is_by_operator |= other.is_by_operator;
        self.is_by_maintenance |= other.is_by_maintenance;
        self.is_split |= other.is_split;
        self.ids.extend(other.ids.iter().take(PREVIOUS_MAX - self.ids.len()));
    }
}

/// The merges and splits of a customer since the last evaluation.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Ancestry {
    origin: Option<Origin>,
    /// The rows of the other previous ids.
    others: BTreeMap<IdentifierId, CustomerRow>,
}

impl Ancestry {
    pub(crate) fn new(origin: Origin, others: BTreeMap<IdentifierId, CustomerRow>) -> Self {
        Self { origin: Some(origin), others }
    }

    /// Adds earlier merges and splits of the customer with this id.
    pub(crate) fn add(&mut self, id: IdentifierId, earlier: Self) {
        if let Some(origin) = &earlier.origin {
            self.origin.get_or_insert_default().add(origin);
        }
        let others = earlier.others.into_iter().filter(|(other, _)| *other != id);
        self.others.extend(others.take(PREVIOUS_MAX - self.others.len()));
    }

    /// The previous ids other than this one. None without a merge or a split.
    pub(crate) fn previous(&self, id: IdentifierId) -> Option<Vec<IdentifierId>> {
        Some(self.origin.as_ref()?.ids.iter().copied().filter(|other| *other != id).collect())
    }
}

/// The merges and splits up to the view of an evaluation, which is ahead of the feed's cursor.
#[derive(Default)]
pub(crate) struct Lineage {
    pub(crate) origins: BTreeMap<IdentifierId, Origin>,
    /// All old and new ids.
    pub(crate) ids: BTreeSet<IdentifierId>,
}

impl Lineage {
    /// Reads those after a log index, and advances it.
    pub(crate) fn read(
        context: &ReadContext<'_>,
        index: &mut u64,
        is_being_erased: impl Fn(IdentifierId) -> bool,
    ) -> Result<Self, Error> {
        let (mut lineage, group) = (Self::default(), context.workspace.identity_group);
        let (feed, after) = (Feed::new(vec![group]), [(group, *index)].into_iter().collect());
        *index = feed.end(&context.view)?.at(group);
        let Some(mut rows) = feed.of_workspace(context.workspace.id, &after, &context.view)? else {
            return Ok(lineage);
        };
        let mut read = 0;
        while let NextChange::Change(change) = rows.next_change()? {
            let FeedChange::Profiles { changes, .. } = change else { continue };
            read += changes.len() + 1;
            for change in changes.into_iter().filter(|change| !change.old.is_empty()) {
                let is_by_operator = matches!(change.cause, Cause::Fact(_) | Cause::Undo(_));
                // An erasure also withdraws the facts about its person.
                let is_by_maintenance = matches!(
                    change.cause,
                    Cause::Retracted(_) | Cause::Rules(_)
                ) || matches!(change.cause, Cause::Fact(id) | Cause::Undo(id) if id.is_of_safeguard())
                    || change.old.iter().any(|id| is_being_erased(*id));
                let mut origin = Origin {
                    ids: BTreeSet::new(),
                    is_by_operator,
                    is_by_maintenance,
                    is_split: change.new.len() > 1,
                };
                for id in &change.old {
                    let first = || Origin { ids: [*id].into(), ..Origin::default() };
                    origin.add(&lineage.origins.remove(id).unwrap_or_else(first));
                }
                lineage.origins.extend(change.new.iter().map(|id| (*id, origin.clone())));
                lineage.ids.extend(change.old.union(&change.new));
            }
            if read >= CHANGES_ENOUGH || lineage.ids.len() >= IDS_ENOUGH {
                *index = rows.cursor().0.at(group);
                break;
            }
        }
        Ok(lineage)
    }
}

/// The state of a customer before an evaluation.
pub(crate) struct Before<'a> {
    /// The row of the same id.
    pub(crate) own: Option<&'a CustomerRow>,
    pub(crate) ancestry: &'a Ancestry,
    /// After a complete scan, a customer without any row is new.
    pub(crate) progress: &'a WorkspaceProgress,
    pub(crate) news: News,
}

impl Before<'_> {
    fn rows(&self) -> impl Iterator<Item = &CustomerRow> {
        self.own.into_iter().chain(self.ancestry.others.values())
    }

    /// The cause of the differences to a new row. `received_ms` is the customer's last receipt.
    pub(crate) fn cause(
        &self,
        new: &CustomerRow,
        received_ms: i64,
        at: Timestamp,
        history_ms: i64,
    ) -> MembershipCause {
        use MembershipCause::{Identity, Import, Message, Rebuild, Time};
        let (origin, is_known) = (self.ancestry.origin.as_ref(), self.rows().next().is_some());
        if !is_known && self.progress.built.is_none() {
            return if new.live_ms > self.progress.began_ms { Message } else { Rebuild };
        }
        let further_live = new.live.saturating_sub(self.rows().map(|row| row.live).sum());
        let interactions: u64 = self.rows().map(|row| row.interactions).sum();
        let has_lost = new.interactions < interactions + further_live;
        let has_gained = self.rows().all(|row| new.interactions > row.interactions);
        // The feed reports removed evidence like new evidence. But a removal merges nobody.
        let is_removal = self.news.is_maintained
            && origin.is_none_or(|one| !one.is_by_operator)
            && (has_lost || origin.is_some() && !has_gained);
        if is_removal || origin.is_some_and(|one| one.is_by_maintenance) {
            return Rebuild;
        }
        // Maintenance also moves old messages to a customer.
        let is_fresh = new.live_ms >= self.news.since_ms;
        let has_message = is_fresh
            && (further_live > 0
                || new.live_ms > self.rows().map(|row| row.live_ms).max().unwrap_or(0));
        let (has_grown, may_be_import) =
            (new.interactions > interactions, received_ms >= self.news.since_ms);
        // Identity can merge a step after the message that has caused it.
        let is_recent = is_fresh && !has_grown && at.0 - new.live_ms <= history_ms;
        match origin.filter(|_| is_known) {
            Some(origin) if origin.is_by_operator || has_message || is_recent => Identity,
            Some(_) if may_be_import => Import,
            Some(_) => Rebuild,
            None if has_message => Message,
            None if has_grown && may_be_import => Import,
            None if self.own.and_then(|own| own.timer).is_some_and(|timer| timer <= at) => Time,
            None => Rebuild,
        }
    }

    /// Gives a new row the causes of its segments and of their audiences.
    pub(crate) fn explain(
        &self,
        new: &mut CustomerRow,
        definitions: &ExperienceRow,
        cause: MembershipCause,
    ) {
        let is_split = self.ancestry.origin.as_ref().is_some_and(|origin| origin.is_split);
        for segment in definitions.segments.values() {
            let (id, is_redefined) = (segment.id, self.is_redefined(segment, new, cause));
            let cause = if is_redefined { MembershipCause::Definition } else { cause };
            let is_member = |row: &CustomerRow| row.segments.contains(&id);
            if let Some(cause) = self.change(new, is_member, cause) {
                new.causes.insert(id, cause);
                new.forfeited
                    .extend((!is_member(new) && !self.own.is_some_and(is_member)).then_some(id));
            } else if let Some(own) = self.own {
                new.causes.extend(own.causes.get_key_value(&id));
                new.forfeited.extend(own.forfeited.get(&id));
            }
            let admission = match self.change(new, |row| row.was_in_audience(segment), cause) {
                // Each part of a split needs its own entry. The standings show which one has it.
                _ if is_split && new.was_in_audience(segment) => Some(cause),
                // The trigger can have another purpose.
                None if is_redefined && is_member(new) => Some(cause),
                None => self.kept_admission(id, new, cause),
                changed => changed,
            };
            new.admissions.extend(admission.map(|cause| (id, cause)));
        }
    }

    /// The cause of the last change in an audience. After a loss by maintenance it is no news any
    /// more: the lost part can have the customer's entry.
    fn kept_admission(
        &self,
        segment: u32,
        new: &CustomerRow,
        cause: MembershipCause,
    ) -> Option<MembershipCause> {
        let own = self.own?;
        let kept = *own.admissions.get(&segment)?;
        let has_lost = cause == MembershipCause::Rebuild && new.interactions < own.interactions;
        Some(if has_lost && kept != MembershipCause::Succession { cause } else { kept })
    }

    /// The cause of the change in a set of customers, if there is one.
    fn change(
        &self,
        new: &CustomerRow,
        is_in: impl Fn(&CustomerRow) -> bool,
        cause: MembershipCause,
    ) -> Option<MembershipCause> {
        match is_in(new) {
            now if now != self.rows().any(&is_in) => Some(cause),
            now if now != self.own.is_some_and(&is_in) => Some(MembershipCause::Succession),
            _ => None,
        }
    }

    fn is_redefined(
        &self,
        segment: &SegmentRow,
        new: &CustomerRow,
        cause: MembershipCause,
    ) -> bool {
        match (self.rows().map(|row| row.revision).min(), self.progress.built) {
            (Some(revision), _) => revision < segment.revision,
            // A change of the future is that of a fast clock, and came before this message.
            _ if cause == MembershipCause::Message => {
                let ahead_ms = segment.changed_ms.saturating_sub(new.known_ms);
                new.live_ms <= segment.changed_ms && ahead_ms <= Clock::TOLERANCE_MS
            }
            (None, Some(built)) => built < segment.revision,
            (None, None) => self.progress.began_ms <= segment.changed_ms,
        }
    }
}
