//! Makes the messages of webhooks from triggers, and checks them before each attempt.
//!
//! - An entry is sent only while its customer exists and has the consent.
//! - An exit is always sent. That of an erased customer has only the profile id.
//! - A dead letter arrives out of order, so it loses the triggers that later ones have reversed.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Disclosure, now};
use acquaint_api::experience::{TransitionBody, TransitionKind};
use acquaint_api::limits::CHANGES_PAGE_DEFAULT;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::{ProfileId, Timestamp, WorkspaceId};
use acquaint_replica::last_transitions;
use acquaint_storage::row::{Audience, PendingMessage, SubscriptionRow};
use acquaint_storage::{GroupId, MessageHash};
use serde_json::{Value, json};

use crate::Segments;
use crate::members::identifier;
use crate::profile_id::{has_granted, standings_of, successor};
use crate::transitions::Page;

/// The result of the search for a message to a webhook.
pub enum NextMessage {
    /// The message to send.
    Message(PendingMessage),
    /// There is nothing to send up to this progress. With true, the search has not ended.
    None(FeedCursor, bool),
    /// It is not known yet.
    Later,
}

/// The kind of an attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Attempt {
    /// The message is the next one.
    InOrder,
    /// The message is a dead letter.
    Replay,
}

/// The triggers of a message that cannot be sent as they are, by their ids.
#[derive(Default)]
struct Corrections {
    dropped: BTreeSet<String>,
    anonymous: BTreeSet<String>,
}

impl Segments {
    /// The progress of a webhook that has received all triggers so far.
    pub fn end_of_transitions(&self, workspace: WorkspaceId) -> Result<FeedCursor, Error> {
        let last = last_transitions(workspace, &self.local.store().view())?;
        Ok(progress(last.map_or(0, |(number, _)| number)))
    }

    /// Waits a moment for the transitions of all acknowledged messages, and returns whether they
    /// are recorded. A restored webhook begins after them, because they are no news.
    async fn has_recorded(&self, workspace: WorkspaceId) -> Result<bool, Error> {
        if !self.local.config().experience.enabled {
            return Ok(true);
        }
        self.local.catch_up().await?;
        let is_current = self.catch_up(workspace, Some(0)).await?.is_some();
        Ok(is_current && !self.results.evaluated.borrow().unrecorded.contains(&workspace))
    }

    /// The next message of a webhook.
    pub async fn next_triggers(
        self: &Arc<Self>,
        (workspace, webhook): (WorkspaceId, u64),
        subscription: SubscriptionRow,
        sent: FeedCursor,
    ) -> Result<NextMessage, Error> {
        if sent == FeedCursor::default() && !self.has_recorded(workspace).await? {
            return Ok(NextMessage::Later);
        }
        let read = move |segments: &Arc<Self>| {
            segments.triggers((workspace, webhook), &subscription, &sent)
        };
        let next = self.local.run_blocking(self, read).await??;
        let NextMessage::Message(PendingMessage { id, body, end }) = next else { return Ok(next) };
        // The registry stores no entry that may not be sent.
        Ok(match self.sendable(workspace, body, Attempt::InOrder).await? {
            Some(body) => NextMessage::Message(PendingMessage { id, body, end }),
            None => NextMessage::None(end, true),
        })
    }

    fn triggers(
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
            Some(Page { body, number, .. }) if body.changes.is_empty() => {
                return Ok(NextMessage::None(progress(number), body.more));
            }
            Some(Page { body, number, anonymous }) => {
                let event = |change: &TransitionBody| {
                    audience_event(&context, change, anonymous.contains(&change.id))
                };
                let batch = body.changes.iter().map(event).collect::<Result<Vec<_>, _>>()?;
                (
                    json!({"type": "segments.changed", "data": body, "batch": batch}),
                    progress(number),
                )
            }
        };
        body["timestamp"] = now().to_string().into();
        let id = format!("msg_{}", MessageHash::of(&format!("{webhook:x} {body}")));
        Ok(NextMessage::Message(PendingMessage { id, body: body.to_string(), end }))
    }

    /// The body of a message with the triggers that may be sent now. None if there are none.
    pub async fn sendable(
        self: &Arc<Self>,
        workspace: WorkspaceId,
        text: String,
        attempt: Attempt,
    ) -> Result<Option<String>, Error> {
        let broken = |error| Error::Inconsistent(format!("a message of a webhook: {error}"));
        let mut body: Value = serde_json::from_str(&text).map_err(broken)?;
        if body["type"] != "segments.changed" {
            return Ok(Some(text));
        }
        let changes: Vec<TransitionBody> =
            serde_json::from_value(body["data"]["changes"].clone()).map_err(broken)?;
        let (count, changes) = (changes.len(), Arc::new(changes));
        let mut corrections = self.corrections(workspace, &changes, attempt).await?;
        if !corrections.dropped.is_empty() && self.local.config().experience.enabled {
            // Once the withdrawal is recorded, a new grant is a new entry.
            self.catch_up(workspace, None).await?;
            corrections = self.corrections(workspace, &changes, attempt).await?;
        }
        if corrections.dropped.len() == count {
            return Ok(None);
        }
        if corrections.dropped.is_empty() && corrections.anonymous.is_empty() {
            return Ok(Some(text));
        }
        corrections.apply(&mut body);
        Ok(Some(body.to_string()))
    }

    async fn corrections(
        self: &Arc<Self>,
        workspace: WorkspaceId,
        changes: &Arc<Vec<TransitionBody>>,
        attempt: Attempt,
    ) -> Result<Corrections, Error> {
        let known = self.local.workspace(workspace)?;
        let needs_consent = |change: &TransitionBody| {
            let segment = known.experience().row.segments.get(&change.segment);
            change.kind == TransitionKind::Entered
                && segment.is_some_and(|one| one.purpose.is_some())
        };
        if changes.iter().any(needs_consent) {
            // Another node can have acknowledged the withdrawal.
            self.local.catch_up().await?;
        }
        let changes = Arc::clone(changes);
        let read = move |segments: &Arc<Self>| {
            let context =
                ReadContext::new(&segments.local, &known, Disclosure::everything(), None)?;
            let mut corrections = Corrections::default();
            for change in changes.iter() {
                let is_erased = segments.is_erased_since(workspace, change)?;
                if is_dropped(&context, change, is_erased, attempt)? {
                    corrections.dropped.insert(change.id.clone());
                } else if is_erased {
                    corrections.anonymous.insert(change.id.clone());
                }
            }
            Ok(corrections)
        };
        self.local.run_blocking(self, read).await?
    }

    fn is_erased_since(
        &self,
        workspace: WorkspaceId,
        change: &TransitionBody,
    ) -> Result<bool, Error> {
        let erased = self.erased(workspace, IdentifierId(profile_of(change)?.0.0));
        let since = Timestamp::parse_rfc3339(&change.since).unwrap_or(Timestamp::MIN);
        Ok(erased.is_some_and(|erased| erased.time >= since))
    }
}

impl Corrections {
    fn apply(&self, body: &mut Value) {
        let has =
            |ids: &BTreeSet<String>, id: &Value| id.as_str().is_some_and(|id| ids.contains(id));
        if let Some(changes) = body["data"]["changes"].as_array_mut() {
            changes.retain(|change| !has(&self.dropped, &change["id"]));
            let anonymous = changes.iter_mut().filter(|change| has(&self.anonymous, &change["id"]));
            for change in anonymous.filter_map(Value::as_object_mut) {
                change.remove("previousIds");
            }
        }
        if let Some(events) = body["batch"].as_array_mut() {
            events.retain(|event| !has(&self.dropped, &event["messageId"]));
            for event in events.iter_mut().filter(|event| has(&self.anonymous, &event["messageId"]))
            {
                (event["userId"], event["anonymousId"]) = (Value::Null, Value::Null);
            }
        }
    }
}

fn is_dropped(
    context: &ReadContext<'_>,
    change: &TransitionBody,
    is_erased: bool,
    attempt: Attempt,
) -> Result<bool, Error> {
    let (id, is_entry) = (profile_of(change)?, change.kind == TransitionKind::Entered);
    // The purpose of a deleted segment is unknown, so only its exits are sent.
    let Some(segment) = context.workspace.experience().row.segments.get(&change.segment) else {
        return Ok(is_entry);
    };
    if attempt == Attempt::Replay {
        let standings = standings_of(&context.view, context.workspace.id, IdentifierId(id.0.0))?;
        let audience = standings.segments.get(&segment.id).map(|standing| standing.audience);
        if is_entry != (audience == Some(Audience::Entered)) {
            return Ok(true);
        }
    }
    Ok(is_entry && (is_erased || !has_granted(context, id, segment.purpose.as_deref())?))
}

fn profile_of(change: &TransitionBody) -> Result<ProfileId, Error> {
    let broken = |_| Error::Inconsistent("a trigger has an invalid profile id".to_owned());
    change.profile_id.parse().map_err(broken)
}

fn progress(number: u64) -> FeedCursor {
    [(GroupId::Registry, number)].into_iter().collect()
}

/// A trigger as the track call that Segment sends for its audiences.
fn audience_event(
    context: &ReadContext<'_>,
    change: &TransitionBody,
    is_anonymous: bool,
) -> Result<Value, Error> {
    let (id, has_entered) = (profile_of(change)?, change.kind == TransitionKind::Entered);
    let view = if is_anonymous { None } else { successor(context, id)? };
    let view = view.map(|whole| context.without_claims(&whole)).transpose()?;
    let of = |namespace| {
        // The identifier behind the profile id comes first, so that an exit after a merge names
        // the one of its entry.
        let view = view.as_ref()?;
        let members = view.members.iter().filter(|one| context.namespace(one.rank.0) == namespace);
        let own = members.flat_map(|member| &member.identifiers).find(|one| one.id.0 == id.0.0);
        own.map(|one| one.canonical.as_str()).or_else(|| identifier(context, view, namespace))
    };
    let login = match &view {
        Some(view) if has_entered || view.canonical.0 == id.0.0 => context.present_login(view)?,
        _ => of("user_id"),
    };
    Ok(json!({
        "type": "track",
        "event": if has_entered { "Audience Entered" } else { "Audience Exited" },
        "messageId": change.id,
        "profileId": change.profile_id,
        "userId": login,
        "anonymousId": of("anonymous_id"),
        "timestamp": change.since,
        "properties": {change.segment.as_str(): has_entered, "audience_key": change.segment},
    }))
}
