//! Finds out why the segments of a customer have changed.
//!
//! The feed names the causes of merges and splits, and tells maintenance from messages. Two rows
//! show whether a message has reached the customer, so it fires once: also if a scan or a timer
//! comes before the feed. Time and definitions are causes that only the evaluator knows.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::customers::{CustomerRow, WorkspaceProgress};
use acquaint_feed::{Feed, NextChange};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::Timestamp;
use acquaint_replica::Clock;
use acquaint_storage::row::{Causes, ExperienceRow, FeedChange, MembershipCause, SegmentRow};
use serde::{Deserialize, Serialize};

use crate::evaluator::named::NamedCauses;

/// The changes of identity that one step reads, and the profile ids that it keeps of them.
const CHANGES_ENOUGH: usize = 100_000;
const IDS_ENOUGH: usize = 4_096;
/// The previous ids of one profile.
const PREVIOUS_MAX: usize = 32;

/// The profiles that a profile was merged or split from.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Origin {
    pub(crate) ids: BTreeSet<IdentifierId>,
    causes: Causes,
    /// Whether one of them has become several.
    is_split: bool,
}

impl Origin {
    fn add(&mut self, other: &Self) {
        self.causes.add(other.causes);
        self.is_split |= other.is_split;
        self.ids.extend(other.ids.iter().take(PREVIOUS_MAX - self.ids.len()));
    }
}

/// The merges and splits of a customer since the last evaluation, and the causes of all changes.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Ancestry {
    origin: Option<Origin>,
    /// The rows of the other previous ids.
    others: BTreeMap<IdentifierId, CustomerRow>,
    causes: Causes,
}

impl Ancestry {
    pub(crate) fn new(origin: Origin, others: BTreeMap<IdentifierId, CustomerRow>) -> Self {
        Self { causes: origin.causes, origin: Some(origin), others }
    }

    /// Adds the causes that the feed names for the customer at present.
    pub(crate) fn add_named(&mut self, named: &NamedCauses, customer: &ProfileView) {
        let previous = self.origin.iter().flat_map(|origin| &origin.ids);
        self.causes.add(named.of(customer, previous.copied()));
    }

    /// Adds earlier merges and splits of the customer with this id.
    pub(crate) fn add(&mut self, id: IdentifierId, earlier: Self) {
        if let Some(origin) = &earlier.origin {
            self.origin.get_or_insert_default().add(origin);
        }
        self.causes.add(earlier.causes);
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
    pub(crate) fn read(context: &ReadContext<'_>, index: &mut u64) -> Result<Self, Error> {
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
            for (place, change) in changes.iter().enumerate().filter(|(_, one)| !one.old.is_empty())
            {
                let causes = rows.causes().at(place);
                let mut origin =
                    Origin { ids: BTreeSet::new(), causes, is_split: change.new.len() > 1 };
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
}

impl Before<'_> {
    fn rows(&self) -> impl Iterator<Item = &CustomerRow> {
        self.own.into_iter().chain(self.ancestry.others.values())
    }

    /// The cause of the differences to a new row. A copy of an opt-out is in none of its counts.
    pub(crate) fn cause(
        &self,
        new: &CustomerRow,
        has_opt_out_copy: bool,
        at: Timestamp,
    ) -> MembershipCause {
        use MembershipCause::{Identity, Import, Message, Rebuild, Time};
        let (named, is_known) = (self.named(), self.rows().next().is_some());
        if !is_known && self.progress.built.is_none() {
            // The first scan finds every customer without a row. Only later messages are new.
            let is_named_live = named.has(Causes::LIVE) && !named.has(Causes::IMPORT);
            let has_message = is_named_live && new.live > 0 || new.live_ms > self.progress.began_ms;
            return if has_message { Message } else { Rebuild };
        }
        // Only maintenance gives a customer old messages that are no news. Without it a gain is
        // new, also if the feed has named it before identity knew its customer.
        let is_maintained = named.has(Causes::MAINTENANCE);
        let is_new = |cause: Causes| !is_maintained || named.has(cause);
        let interactions: u64 = self.rows().map(|row| row.interactions).sum();
        let may_be_copy = |cause: Causes| has_opt_out_copy && !is_maintained && named.has(cause);
        let has_grown = new.interactions > interactions || may_be_copy(Causes::IMPORT);
        let has_message =
            is_new(Causes::LIVE) && self.has_gained_live(new) || may_be_copy(Causes::LIVE);
        let Some(origin) = self.ancestry.origin.as_ref().filter(|_| is_known) else {
            let is_due = self.own.and_then(|own| own.timer).is_some_and(|timer| timer <= at);
            return if has_message {
                Message
            } else if has_grown && is_new(Causes::IMPORT) {
                Import
            } else if is_due && !(is_maintained && new.interactions != interactions) {
                // A sweep that has added and removed nothing does not hide the end of a window.
                Time
            } else {
                Rebuild
            };
        };
        if has_message || origin.causes.has(Causes::LIVE.with(Causes::OPERATOR)) {
            Identity
        } else if origin.causes.has(Causes::IMPORT) {
            Import
        } else {
            Rebuild
        }
    }

    /// The causes that the feed has named for the changes since the old rows.
    fn named(&self) -> Causes {
        let is_current = self.own.is_some_and(|own| own.edition == self.progress.edition);
        match self.progress.is_maintained && !is_current {
            true => self.ancestry.causes.with(Causes::MAINTENANCE),
            false => self.ancestry.causes,
        }
    }

    /// Whether a new row has a live message that the old ones lack. The receipt shows it after a
    /// removal, and the number for a message that a later one has overtaken.
    fn has_gained_live(&self, new: &CustomerRow) -> bool {
        new.live_ms > self.rows().map(|row| row.live_ms).max().unwrap_or(0)
            || new.live > self.rows().map(|row| row.live).sum()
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
            // The scan has not met this customer, however long ago its message was received.
            (None, Some(built)) if built >= segment.revision => false,
            // A change of the future is that of a fast clock, and came before this message.
            _ if cause == MembershipCause::Message => {
                let ahead_ms = segment.changed_ms.saturating_sub(new.known_ms);
                new.live_ms <= segment.changed_ms && ahead_ms <= Clock::TOLERANCE_MS
            }
            (None, Some(_)) => true,
            (None, None) => self.progress.began_ms <= segment.changed_ms,
        }
    }
}
