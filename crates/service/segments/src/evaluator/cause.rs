//! Finds out why the segments of a customer have changed.
//!
//! It compares two evaluations, and does not ask what led to the second. A message therefore fires
//! also if a scan or a timer reaches its customer before the feed does.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_feed::{Feed, NextChange};
use acquaint_identity::{Cause, IdentifierId};
use acquaint_profile::Timestamp;
use acquaint_query::ReadContext;
use acquaint_storage::row::{ExperienceRow, FeedChange, MembershipCause};

use crate::rows::CustomerRow;

/// The changes of identity that one step reads, and the profile ids that it keeps of them.
const CHANGES_ENOUGH: usize = 100_000;
const IDS_ENOUGH: usize = 4_096;
/// The previous ids of one profile.
const PREVIOUS_MAX: usize = 32;

/// The profiles that a profile was merged or split from.
#[derive(Clone, Default)]
pub(crate) struct Origin {
    pub(crate) ids: BTreeSet<IdentifierId>,
    is_by_operator: bool,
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
            for change in changes.into_iter().filter(|change| !change.old.is_empty()) {
                let is_by_operator = matches!(change.cause, Cause::Fact(_) | Cause::Undo(_));
                let mut origin = Origin { ids: BTreeSet::new(), is_by_operator };
                for id in &change.old {
                    let earlier = lineage.origins.remove(id);
                    origin.is_by_operator |= earlier.as_ref().is_some_and(|one| one.is_by_operator);
                    let ids = earlier.map_or_else(|| [*id].into(), |earlier| earlier.ids);
                    origin.ids.extend(ids.into_iter().take(PREVIOUS_MAX - origin.ids.len()));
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
    /// Those of its other previous ids.
    pub(crate) others: Vec<CustomerRow>,
    pub(crate) origin: Option<&'a Origin>,
    /// The revision of the last complete scan. After one, a customer without any row is new.
    pub(crate) built: Option<u32>,
    /// The receipt before which a message is no news, in milliseconds since 1970.
    pub(crate) not_before: i64,
}

impl Before<'_> {
    fn rows(&self) -> impl Iterator<Item = &CustomerRow> {
        self.own.into_iter().chain(&self.others)
    }

    fn cause(&self, new: &CustomerRow, at: Timestamp, history_ms: i64) -> MembershipCause {
        let is_known = self.rows().next().is_some();
        let has_message = new.live.0 > self.rows().map(|row| row.live.0).sum()
            || new.live.1 > self.rows().map(|row| row.live.1).max().unwrap_or(0);
        let has_grown = new.interactions > self.rows().map(|row| row.interactions).sum();
        // Identity can merge a step after the message that has caused it.
        let is_recent = !has_grown && at.0 - new.live.1 <= history_ms;
        match self.origin.filter(|_| is_known) {
            _ if !is_known && self.built.is_none() => MembershipCause::Rebuild,
            Some(origin) if origin.is_by_operator || has_message || is_recent => {
                MembershipCause::Identity
            }
            Some(_) => MembershipCause::Import,
            // Other identity rules also move old messages to a customer.
            None if has_message && new.live.1 >= self.not_before => MembershipCause::Message,
            None if has_grown && !has_message => MembershipCause::Import,
            None if self.own.and_then(|own| own.timer).is_some_and(|timer| timer <= at) => {
                MembershipCause::Time
            }
            None => MembershipCause::Rebuild,
        }
    }

    /// Gives a new row the causes of its segments.
    pub(crate) fn explain(
        &self,
        new: &mut CustomerRow,
        definitions: &ExperienceRow,
        at: Timestamp,
        history_ms: i64,
    ) {
        let cause = self.cause(new, at, history_ms);
        let revision = self.rows().map(|row| row.revision).min();
        for segment in definitions.segments.values() {
            let id = segment.id;
            let is_member = new.segments.contains(&id);
            let was_member = self.rows().any(|row| row.segments.contains(&id));
            let was_own = self.own.is_some_and(|own| own.segments.contains(&id));
            if is_member == was_member && is_member == was_own {
                if let Some(own) = self.own {
                    new.causes.extend(own.causes.get_key_value(&id));
                    new.forfeited.extend(own.forfeited.get(&id));
                }
                continue;
            }
            let is_redefined = match revision {
                Some(revision) => revision < segment.revision,
                None if cause == MembershipCause::Message => new.live.1 <= segment.changed_ms,
                None => self.built.is_some_and(|built| built < segment.revision),
            };
            let cause = match is_member == was_member {
                true => MembershipCause::Succession,
                false if is_redefined => MembershipCause::Definition,
                false => cause,
            };
            new.causes.insert(id, cause);
            new.forfeited.extend((!is_member && !was_own).then_some(id));
        }
    }
}
