//! Reads the log of transitions, for the feed and for webhooks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Disclosure, now};
use acquaint_api::ErrorCode;
use acquaint_api::changes::ChangeCursor;
use acquaint_api::experience::{
    TransitionBody, TransitionCause, TransitionKind, TransitionsBody, TransitionsQuery,
};
use acquaint_api::limits::{CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX, CHANGES_WAIT_SECONDS_MAX};
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_query::{ReadContext, is_complete, page_size, profile_key};
use acquaint_replica::last_transitions;
use acquaint_storage::row::{
    MembershipCause, PendingMessage, SubscriptionRow, Transition, TransitionsRow,
};
use acquaint_storage::{GroupId, Key, KeyRange, MessageHash, Order, Read};
use serde_json::{Value, json};
use tokio::time::{Instant, timeout_at};

use crate::Segments;
use crate::definitions::readable;
use crate::evaluator::recorder::is_of_identity;
use crate::members::identifier;
use crate::segments::invalid;

/// The rows that one page reads.
const ROWS_MAX: usize = 256;
/// The place of the number in a cursor. No group has it, so the two feeds refuse each other's.
const PLACE: u16 = u16::MAX;

/// The result of the search for a message to a webhook.
pub enum NextMessage {
    /// The message to send.
    Message(PendingMessage),
    /// There is nothing to send up to this progress. With true, the search has not ended.
    None(FeedCursor, bool),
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
            let read = self.query.read(caller, Action::ReadTransitions, move |_, context| {
                query.segment.as_ref().map(|name| readable(context, name)).transpose()?;
                segments.page(context, after, limit, |name, fired| {
                    query.segment.as_ref().is_none_or(|own| own == name)
                        && query.fired.is_none_or(|own| own == fired)
                })
            });
            let (page, number) = read.await?.ok_or_else(|| {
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

    /// The progress of a webhook that has received all triggers so far.
    pub fn end_of_transitions(&self, workspace: WorkspaceId) -> Result<FeedCursor, Error> {
        let last = last_transitions(workspace, &self.local.store().view())?;
        Ok(progress(last.map_or(0, |(number, _)| number)))
    }

    /// The next message of a webhook.
    pub fn triggers(
        &self,
        (workspace, webhook): (WorkspaceId, u64),
        SubscriptionRow(names): &SubscriptionRow,
        sent: &FeedCursor,
    ) -> Result<NextMessage, Error> {
        let known = self.local.workspace(workspace)?;
        let context = ReadContext::new(&self.local, &known, Disclosure::everything(), None)?;
        let wanted = |name: &str, fired| fired && (names.contains(name) || names.contains("*"));
        // A restore leaves no progress.
        let page = sent
            .groups()
            .next()
            .map(|(_, after)| self.page(&context, Some(after), CHANGES_PAGE_DEFAULT, wanted));
        let (mut body, end) = match page.transpose()?.flatten() {
            None => (
                json!({"type": "segments.missed", "data": {}}),
                self.end_of_transitions(workspace)?,
            ),
            Some((mut page, number)) => {
                let mut batch = Vec::new();
                for change in std::mem::take(&mut page.changes) {
                    // The consent can have been withdrawn while the receiver was down.
                    let purpose = &known.experience.row.segments[&change.segment].purpose;
                    if has_granted(&context, &change.profile_id, purpose.as_deref())? {
                        batch.push(audience_event(&context, &change)?);
                        page.changes.push(change);
                    }
                }
                if batch.is_empty() {
                    return Ok(NextMessage::None(progress(number), page.more));
                }
                (
                    json!({"type": "segments.changed", "data": page, "batch": batch}),
                    progress(number),
                )
            }
        };
        body["timestamp"] = now().to_string().into();
        let id = format!("msg_{}", MessageHash::of(&format!("{webhook:x} {body}")));
        Ok(NextMessage::Message(PendingMessage { id, body: body.to_string(), end }))
    }

    /// The visible transitions after a row, with the number of the last row. None if some are
    /// deleted.
    fn page(
        &self,
        context: &ReadContext<'_>,
        mut after: Option<u64>,
        limit: usize,
        is_wanted: impl Fn(&str, bool) -> bool,
    ) -> Result<Option<(TransitionsBody, u64)>, Error> {
        let (workspace, experience) = (context.workspace.id, &context.workspace.experience);
        let disclosure = context.disclosure();
        let visible =
            experience.row.segments.iter().filter(|(name, _)| experience.shows(name, disclosure));
        let visible: BTreeMap<_, _> =
            visible.map(|(name, row)| (row.id, (name, row.revision))).collect();
        let range = KeyRange::transitions(workspace)
            .after(&Key::Transitions { workspace, number: after.unwrap_or(0) });
        let rows = context.view.scan::<TransitionsRow>(&range, Order::Ascending, ROWS_MAX)?;
        let (mut changes, mut examined, mut more) = (Vec::new(), 0, rows.len() == ROWS_MAX);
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
                let Some((name, revision)) = visible.get(&transition.segment) else { continue };
                // An earlier definition can have read other data.
                let is_earlier = row.revision < *revision
                    || !transition.is_member && transition.cause == MembershipCause::Definition;
                if !is_wanted(name, transition.fired)
                    || is_earlier && disclosure.restriction().is_some()
                {
                    continue;
                }
                examined += 1;
                let profile_id = ProfileId(customer.profile).to_string();
                if !has_granted(context, &profile_id, disclosure.consent())? {
                    continue;
                }
                let (kind, cause) = kind_and_cause(transition);
                let previous =
                    customer.previous.iter().filter(|_| is_of_identity(transition.cause));
                changes.push(TransitionBody {
                    id: format!("tr_{:x}_{number}_{place}", row.time.0),
                    segment: (*name).clone(),
                    kind,
                    profile_id,
                    previous_ids: previous.map(|id| ProfileId(*id).to_string()).collect(),
                    since: row.time.to_string(),
                    cause,
                    fired: transition.fired,
                    position: row.position.parse().map_err(|error| {
                        Error::Inconsistent(format!("position of a transition: {error}"))
                    })?,
                });
            }
        }
        let number = after.unwrap_or(0);
        Ok(Some((TransitionsBody { changes, cursor: self.cursor_text(number), more }, number)))
    }

    fn cursor_text(&self, number: u64) -> String {
        ChangeCursor { origin: self.local.origin(), groups: [(PLACE, number)].into() }.to_string()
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

fn progress(number: u64) -> FeedCursor {
    [(GroupId::Registry, number)].into_iter().collect()
}

/// The present customer of a profile id, also after a merge.
fn successor(
    context: &ReadContext<'_>,
    id: &str,
) -> Result<Option<acquaint_identity::ProfileView>, Error> {
    match context.profile(&profile_key(id)?) {
        Err(Error::Refused { .. } | Error::Shared { .. }) => Ok(None),
        found => found.map(Some),
    }
}

fn has_granted(context: &ReadContext<'_>, id: &str, purpose: Option<&str>) -> Result<bool, Error> {
    let Some(purpose) = purpose else { return Ok(true) };
    context.view.refund(context.view.spent());
    let Some(view) = successor(context, id)? else { return Ok(false) };
    let folded = context.fold(&view)?;
    Ok(is_complete(&view, &folded) && folded.profile.has_granted(purpose, now()))
}

/// A trigger as the track call that Segment sends for its audiences.
fn audience_event(context: &ReadContext<'_>, change: &TransitionBody) -> Result<Value, Error> {
    let has_entered = change.kind == TransitionKind::Entered;
    let view = successor(context, &change.profile_id)?;
    let of = |namespace| identifier(context, view.as_ref()?, namespace);
    Ok(json!({
        "type": "track",
        "event": if has_entered { "Audience Entered" } else { "Audience Exited" },
        "messageId": change.id,
        "userId": of("user_id"),
        "anonymousId": of("anonymous_id"),
        "timestamp": change.since,
        "properties": {change.segment.as_str(): has_entered, "audience_key": change.segment},
    }))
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
