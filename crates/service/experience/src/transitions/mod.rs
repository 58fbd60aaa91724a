//! Reads the log of transitions, for the feed and for webhooks.

pub(crate) mod triggers;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller};
use acquaint_api::ErrorCode;
use acquaint_api::changes::ChangeCursor;
use acquaint_api::experience::{
    TransitionBody, TransitionCause, TransitionKind, TransitionReason, TransitionsBody,
    TransitionsQuery,
};
use acquaint_api::limits::{CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX, CHANGES_WAIT_SECONDS_MAX};
use acquaint_customer_view::{ReadContext, page_size};
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use acquaint_profile::{ProfileId, purpose_key};
use acquaint_storage::row::{ExperienceRow, MembershipCause, Silence, Transition, TransitionsRow};
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read};
use tokio::time::{Instant, timeout_at};

use crate::Segments;
use crate::definitions::readable;
use crate::profile_id::{has_granted, is_of_identity};
use crate::segments::invalid;

/// The rows that one page reads.
const ROWS_MAX: usize = 256;
/// The place of the number in a cursor. No group has it, so the two feeds refuse each other's.
const PLACE: u16 = u16::MAX;

/// A page of transitions.
pub(crate) struct Page {
    pub(crate) body: TransitionsBody,
    /// The number of the last row.
    pub(crate) number: u64,
    /// The ids of the transitions whose customers are gone.
    pub(crate) anonymous: BTreeSet<String>,
}

impl Segments {
    /// A page of the transitions after a cursor. It waits for some as long as the query says.
    pub async fn transitions(
        self: &Arc<Self>,
        caller: &Caller,
        query: &TransitionsQuery,
    ) -> Result<TransitionsBody, Error> {
        let limit = page_size(query.limit, CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX)?;
        let wait = query.wait.unwrap_or(0);
        if wait > CHANGES_WAIT_SECONDS_MAX {
            return Err(invalid(format!(
                "`wait` exceeds the limit of {CHANGES_WAIT_SECONDS_MAX} seconds"
            )));
        }
        let Some(cursor) = &query.cursor else {
            self.catch_up(caller.workspace, None).await?;
            let end = async {
                let cursor = self
                    .cursor_text(self.end_of_transitions(caller.workspace)?.at(GroupId::Registry));
                Ok(TransitionsBody { cursor, ..TransitionsBody::default() })
            };
            return self.audit.audited_read(caller, Action::ReadTransitions, end).await;
        };
        let mut after = (cursor != "start").then(|| self.number_in(cursor)).transpose()?;
        if wait == 0 {
            self.catch_up(caller.workspace, None).await?;
        }
        let deadline = Instant::now() + Duration::from_secs(wait);
        let mut news = self.local.replica().feed_news.subscribe_to(caller.workspace);
        loop {
            news.mark_unchanged();
            let (segments, query) = (Arc::clone(self), query.clone());
            let read = self.reads.read(caller, Action::ReadTransitions, move |context| {
                let live = query.segment.as_ref().filter(|name| !is_retired(context, name));
                live.map(|name| readable(context, name)).transpose()?;
                segments.page(context, after, limit, |name, fired| {
                    query.segment.as_ref().is_none_or(|own| own == name)
                        && query.fired.is_none_or(|own| own == fired)
                })
            });
            let Page { body: page, number, .. } = read.await?.ok_or_else(|| {
                let message = "the transitions after this cursor are deleted: get a new cursor with a \
                               request without one, and read the members again";
                Error::refused(ErrorCode::CursorExpired, message)
            })?;
            if !page.changes.is_empty() || page.more {
                return Ok(page);
            }
            // Every message is news, and most cause no transition.
            let next = Key::Transitions { workspace: caller.workspace, number: number + 1 };
            while !self.local.store().view().contains(&next)? {
                if self.local.is_stopping()
                    || !matches!(timeout_at(deadline, news.changed()).await, Ok(Ok(())))
                {
                    return Ok(page);
                }
            }
            after = Some(number);
        }
    }

    /// The visible transitions after a row. None if some are deleted.
    pub(crate) fn page(
        &self,
        context: &ReadContext<'_>,
        mut after: Option<u64>,
        limit: usize,
        is_wanted: impl Fn(&str, bool) -> bool,
    ) -> Result<Option<Page>, Error> {
        let (workspace, experience) = (context.workspace.id, context.workspace.experience());
        let disclosure = context.disclosure();
        let visible =
            experience.row.segments.iter().filter(|(name, _)| experience.shows(name, disclosure));
        let visible: BTreeMap<_, _> =
            visible.map(|(key, row)| (row.id, (ExperienceRow::name_in(key), row))).collect();
        let range = KeyRange::transitions(workspace)
            .after(&Key::Transitions { workspace, number: after.unwrap_or(0) });
        let rows = context.view.scan::<TransitionsRow>(&range, Order::Ascending, ROWS_MAX)?;
        let (mut changes, mut examined, mut more) = (Vec::new(), 0, rows.len() == ROWS_MAX);
        let mut anonymous = BTreeSet::new();
        for (key, row) in rows {
            let Key::Transitions { number, .. } = key else { continue };
            if after.is_some_and(|after| number != after + 1) {
                return Ok(None);
            }
            // The view can be ahead of the definitions of this read.
            if examined >= limit || row.revision > experience.row.revision {
                more = true;
                break;
            }
            after = Some(number);
            let all = row
                .customers
                .iter()
                .flat_map(|own| own.transitions.iter().map(move |one| (own, one)));
            for (place, (customer, transition)) in all.enumerate() {
                let Some((name, segment)) = visible.get(&transition.segment) else { continue };
                // An earlier definition can have read other data.
                let is_earlier = row.revision < segment.revision
                    || !transition.is_member && transition.cause == MembershipCause::Definition;
                if !is_wanted(name, transition.fired)
                    || is_earlier && disclosure.restriction().is_some()
                {
                    continue;
                }
                examined += 1;
                // A reader who has seen the entry needs the exit, also without the consent.
                let is_owed = transition.fired
                    && !transition.is_member
                    && (transition.is_anonymous
                        || segment.purpose.as_deref().map(purpose_key)
                            == disclosure.consent().map(purpose_key));
                let profile = ProfileId(customer.profile);
                if !is_owed && !has_granted(context, profile, disclosure.consent())? {
                    continue;
                }
                context.noted(acquaint_identity::IdentifierId(customer.profile.0));
                let id = format!("tr_{:x}_{number}_{place}", row.time.0);
                anonymous.extend(transition.is_anonymous.then(|| id.clone()));
                let (kind, cause) = kind_and_cause(transition);
                let previous =
                    customer.previous.iter().filter(|_| is_of_identity(transition.cause));
                changes.push(TransitionBody {
                    id,
                    segment: (*name).to_owned(),
                    kind,
                    profile_id: profile.to_string(),
                    previous_ids: previous.map(|id| ProfileId(*id).to_string()).collect(),
                    since: row.time.to_string(),
                    cause,
                    fired: transition.fired,
                    reason: reason(transition),
                    audience_only: transition.is_of_audience,
                    position: row.position.parse().map_err(|error| {
                        Error::Inconsistent(format!("position of a transition: {error}"))
                    })?,
                });
            }
        }
        let number = after.unwrap_or(0);
        let body = TransitionsBody { changes, cursor: self.cursor_text(number), more };
        Ok(Some(Page { body, number, anonymous }))
    }

    fn cursor_text(&self, number: u64) -> String {
        let groups = [(PLACE, number)].into();
        ChangeCursor { origin: self.local.origin(), groups, derived: None }.to_string()
    }

    fn number_in(&self, cursor: &str) -> Result<u64, Error> {
        let refused =
            |why: String| Error::refused(ErrorCode::InvalidToken, format!("`cursor`: {why}"));
        let cursor = cursor.parse::<ChangeCursor>().map_err(|error| refused(error.to_string()))?;
        self.local.check_origin("cursor", cursor.origin)?;
        let number = cursor.groups.get(&PLACE).copied().filter(|number| *number < u64::MAX);
        number.ok_or_else(|| refused("it belongs to /v1/changes".to_owned()))
    }
}

/// Whether a deleted segment had this name, and the caller may read its exits.
fn is_retired(context: &ReadContext<'_>, name: &str) -> bool {
    let experience = context.workspace.experience();
    let mut retired = experience.row.segments.keys().filter(|key| ExperienceRow::is_retired(key));
    retired.any(|key| {
        ExperienceRow::name_in(key) == name && experience.shows(key, context.disclosure())
    })
}

fn reason(transition: &Transition) -> Option<TransitionReason> {
    if transition.cause == MembershipCause::Succession {
        return Some(TransitionReason::IdChanged);
    }
    Some(match transition.silence? {
        Silence::Consent => TransitionReason::NoConsent,
        Silence::Cooldown => TransitionReason::Cooldown,
        Silence::Once => TransitionReason::Once,
        Silence::Backfill => TransitionReason::NoBackfill,
        Silence::Maintenance => TransitionReason::Maintenance,
        Silence::Disabled => TransitionReason::Disabled,
        Silence::NoEntry => TransitionReason::NoEntry,
    })
}

pub(crate) fn kind_and_cause(transition: &Transition) -> (TransitionKind, TransitionCause) {
    let kind = match (transition.cause, transition.is_member) {
        (MembershipCause::Succession, true) => TransitionKind::Inherited,
        (MembershipCause::Succession, false) => TransitionKind::Ended,
        (_, true) => TransitionKind::Entered,
        (_, false) => TransitionKind::Exited,
    };
    let cause = match transition.cause {
        MembershipCause::Message => TransitionCause::Message,
        MembershipCause::Time => TransitionCause::Time,
        MembershipCause::Identity | MembershipCause::Succession => TransitionCause::Identity,
        MembershipCause::Definition => TransitionCause::Definition,
        MembershipCause::Import => TransitionCause::Import,
        MembershipCause::Rebuild => TransitionCause::Rebuild,
    };
    (kind, cause)
}
