//! The triggers that fired for a profile with data of both customers, and their webhooks.
//!
//! - Transitions are kept for some days. Of earlier ones, only the last entry into each segment is.
//! - The record of a delivery names no customer. A trigger counts as delivered if the progress of
//!   its webhook has passed it, and no dead letter has it.

use std::collections::BTreeSet;

use acquaint_access::Action;
use acquaint_api::changes::WebhookBody;
use acquaint_api::experience::TransitionBody;
use acquaint_api::limits::{WEBHOOK_DEAD_LETTERS_MAX, WEBHOOKS_MAX};
use acquaint_api::review::wrong_merge::{ExposingTriggerBody, ExposingWebhookBody, ReportGap};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId, Timestamp};
use acquaint_replica::last_transitions;
use acquaint_storage::row::{
    DeadLetterRow, ExperienceRow, StandingsRow, SubscriptionRow, TransitionsRow, WebhookRow,
};
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read};
use serde_json::Value;

use super::gaps::Gaps;
use super::history::History;
use crate::audit;

/// The rows of transitions in one read.
const PAGE_ROWS: usize = 64;

const EXPIRED: &str = "Some triggers of the period have expired. Of these, only the last entry \
    into each segment is listed.";
const INFERRED: &str = "No delivery is recorded by customer. A webhook is listed by its age and \
    its progress, and may have missed a message. Readers of the feed of changes are like webhooks.";

/// A trigger that has fired.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Trigger {
    time: Timestamp,
    /// The number of its row. 0 if that has expired.
    number: u64,
    profile: IdentifierId,
    segment: Option<String>,
    is_entry: bool,
}

impl Trigger {
    pub(super) fn body(&self) -> ExposingTriggerBody {
        ExposingTriggerBody {
            segment: self.segment.clone(),
            entered: self.is_entry,
            time: self.time.to_string(),
            profile_id: ProfileId(self.profile).to_string(),
        }
    }

    fn is(&self, sent: &TransitionBody) -> bool {
        self.segment.as_ref() == Some(&sent.segment)
            && sent.profile_id == ProfileId(self.profile).to_string()
            && sent.since == self.time.to_string()
    }
}

/// The triggers of the periods, earliest first.
pub(super) fn fired(
    context: &ReadContext<'_>,
    history: &History,
    (since, until): (Timestamp, Timestamp),
    gaps: &mut Gaps,
) -> Result<BTreeSet<Trigger>, Error> {
    let workspace = context.workspace.id;
    let mut triggers = BTreeSet::new();
    let oldest = KeyRange::transitions(workspace);
    let oldest = context.view.scan::<TransitionsRow>(&oldest, Order::Ascending, 1)?.pop();
    // The last row never expires, so without any row nothing has ever fired.
    let Some((Key::Transitions { number, .. }, oldest)) = oldest else { return Ok(triggers) };
    if number > 1 && since < oldest.time {
        gaps.add(ReportGap::TriggersExpired, EXPIRED);
        triggers.extend(last_entries(context, history, oldest.time)?);
    }
    gaps.bounded(context, "triggers", || {
        let first = Key::Transitions { workspace, number: first_since(context, number, since)? };
        let mut range = KeyRange::transitions(workspace).starting_at(&first);
        loop {
            let page = context.view.scan::<TransitionsRow>(&range, Order::Ascending, PAGE_ROWS)?;
            for (key, row) in &page {
                let Key::Transitions { number, .. } = key else { continue };
                triggers.extend(triggers_in(context, history, *number, row));
            }
            match page.last() {
                Some((key, row)) if row.time < until => range = range.after(key),
                _ => return Ok(()),
            }
        }
    })?;
    Ok(triggers)
}

/// The number of the first row at a time or later. The rows are in the order of their times.
fn first_since(context: &ReadContext<'_>, oldest: u64, time: Timestamp) -> Result<u64, Error> {
    let workspace = context.workspace.id;
    let mut low = oldest;
    let mut high = last_transitions(workspace, &context.view)?.map_or(oldest, |(number, _)| number);
    while low < high {
        let number = low.midpoint(high);
        match context.view.get::<TransitionsRow>(&Key::Transitions { workspace, number })? {
            Some(row) if row.time < time => low = number + 1,
            _ => high = number,
        }
    }
    Ok(low)
}

fn triggers_in(
    context: &ReadContext<'_>,
    history: &History,
    number: u64,
    row: &TransitionsRow,
) -> Vec<Trigger> {
    let stretches = Vec::from_iter(history.stretches.iter().filter(|one| one.covers(row.time)));
    let mut triggers = Vec::new();
    for customer in &row.customers {
        // An exit has the profile id of its entry, which can be one from before the merge.
        if stretches.iter().any(|stretch| stretch.ids.contains(&customer.profile)) {
            let fired = customer.transitions.iter().filter(|one| one.fired);
            triggers.extend(fired.map(|one| Trigger {
                time: row.time,
                number,
                profile: customer.profile,
                segment: segment_name(context, one.segment),
                is_entry: one.is_member,
            }));
        }
    }
    triggers
}

/// The entries before a time that the standings of the profiles still know.
fn last_entries(
    context: &ReadContext<'_>,
    history: &History,
    before: Timestamp,
) -> Result<Vec<Trigger>, Error> {
    let mut triggers = Vec::new();
    for stretch in &history.stretches {
        let profile = stretch.profile;
        let key = Key::Standings { workspace: context.workspace.id, profile };
        for (id, standing) in context.view.get::<StandingsRow>(&key)?.unwrap_or_default().segments {
            let fired = standing.fired.filter(|time| *time < before && stretch.covers(*time));
            triggers.extend(fired.map(|time| Trigger {
                time,
                number: 0,
                profile,
                segment: segment_name(context, id),
                is_entry: true,
            }));
        }
    }
    Ok(triggers)
}

fn segment_name(context: &ReadContext<'_>, id: u32) -> Option<String> {
    let mut segments = context.workspace.stored_experience.row.segments.iter();
    let (key, _) = segments.find(|(_, segment)| segment.id == id)?;
    Some(ExperienceRow::name_in(key).to_owned())
}

/// The webhooks that were told of the profile or of its triggers.
pub(super) fn webhooks(
    context: &ReadContext<'_>,
    (since, until): (Timestamp, Timestamp),
    triggers: &BTreeSet<Trigger>,
    shows_hosts: bool,
    gaps: &mut Gaps,
) -> Result<Vec<ExposingWebhookBody>, Error> {
    let workspace = context.workspace.id;
    let range = KeyRange::webhooks(workspace);
    let mut bodies = Vec::new();
    for (key, row) in context.view.scan::<WebhookRow>(&range, Order::Ascending, WEBHOOKS_MAX)? {
        let Key::Webhook { id, .. } = key else { continue };
        let subscription = Key::Subscription { workspace, webhook: id };
        let SubscriptionRow(names) = context.view.get(&subscription)?.unwrap_or_default();
        let is_for_it = |one: &&Trigger| {
            let is_named = one.segment.as_ref().is_some_and(|name| names.contains(name));
            row.created <= one.time && (is_named || names.contains("*"))
        };
        let own = Vec::from_iter(triggers.iter().filter(is_for_it));
        let has_changes = names.is_empty() && row.created < until;
        if own.is_empty() && !has_changes {
            continue;
        }
        let dead = context.apart(|| dead_triggers(context, id))?;
        let is_delivered = |one: &&&Trigger| {
            one.number <= row.sent.at(GroupId::Registry) && !dead.iter().any(|sent| one.is(sent))
        };
        let delivered = own.iter().filter(is_delivered).count();
        let segments = BTreeSet::from_iter(own.iter().filter_map(|one| one.segment.clone()));
        bodies.push(ExposingWebhookBody {
            id: WebhookBody::id_of(id),
            host: host(&row.url).filter(|_| shows_hosts),
            changes: has_changes,
            segments: segments.into_iter().collect(),
            delivered: delivered as u64,
            undelivered: (own.len() - delivered) as u64,
        });
        gaps.add(ReportGap::DeliveriesInferred, INFERRED);
    }
    note_deleted(context, since, gaps)?;
    Ok(bodies)
}

/// The triggers in the dead letters of a webhook.
fn dead_triggers(context: &ReadContext<'_>, webhook: u64) -> Result<Vec<TransitionBody>, Error> {
    let range = KeyRange::dead_letters(context.workspace.id, webhook);
    let letters =
        context.view.scan::<DeadLetterRow>(&range, Order::Ascending, WEBHOOK_DEAD_LETTERS_MAX)?;
    // The other letters have changes of customers.
    let triggers = |letter: &DeadLetterRow| -> Option<Vec<TransitionBody>> {
        let mut body: Value = serde_json::from_str(&letter.body).ok()?;
        serde_json::from_value(body.pointer_mut("/data/changes")?.take()).ok()
    };
    Ok(letters.iter().filter_map(|(_, letter)| triggers(letter)).flatten().collect())
}

/// The host of an address. Its path and its query can have a secret.
fn host(url: &str) -> Option<String> {
    let (_, rest) = url.split_once("://")?;
    rest.split(['/', '?', '#', '\\']).next().map(str::to_owned)
}

/// Names the webhooks that were deleted since a time. Nothing else of them remains.
fn note_deleted(context: &ReadContext<'_>, since: Timestamp, gaps: &mut Gaps) -> Result<(), Error> {
    let mut deleted = Vec::new();
    gaps.bounded(context, "deleted webhooks", || {
        audit::for_each_change(context, Action::DeleteWebhook, since, |_, id| deleted.push(id))
    })?;
    for id in gaps.listed("deleted webhooks", deleted) {
        let says =
            format!("The webhook `{id}` was deleted since. It may have received the profile.");
        gaps.add(ReportGap::WebhookDeleted, says);
    }
    Ok(())
}
