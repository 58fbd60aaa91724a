//! The data of one customer in a report: all that the other's profile had, and all that may be the
//! other's.
//!
//! A note or a consent that was given to a profile of both is stored under one of its identifiers.
//! After the split it stays there, whomever it was meant for.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::review::wrong_merge::{
    ExposedConsentBody, ExposedCustomerBody, ExposedDataBody, ExposedItemBody, ExposedNoteBody,
};
use acquaint_customer_view::{Part, ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{Member, ProfileView};
use acquaint_profile::reading::{CONVERSATION_IDS, ORDER_IDS, Reading, Role, WORDS};
use acquaint_profile::rollup::Consent;
use acquaint_profile::{IdentifierId, Interaction, Rollup, Timestamp};
use acquaint_query::customer_name;

use super::gaps::Gaps;
use super::history::{History, ids};
use super::inputs::Inputs;
use crate::export::chunks::Ended;
use crate::subject::for_each_interaction;

/// The characters of a note that a report has.
const NOTE_CHARS_MAX: usize = 160;

/// The earliest time of each order or conversation, and the time since which it was shown.
type Items = BTreeMap<String, (Timestamp, Timestamp)>;

/// The sum of some messages.
#[derive(Default)]
struct Content {
    interactions: u64,
    orders: Items,
    conversations: Items,
    properties: BTreeSet<String>,
    traits: BTreeSet<String>,
    preferences: BTreeSet<String>,
    /// The latest grant and the latest opt-out of each purpose.
    consents: BTreeMap<(String, bool), (Timestamp, ExposedConsentBody)>,
    notes: Vec<ExposedNoteBody>,
}

/// The bodies of the customers with these profiles.
pub(super) fn customers(
    context: &ReadContext<'_>,
    views: &[ProfileView],
    (inputs, history): (&Inputs, &History),
    gaps: &mut Gaps,
) -> Result<Vec<ExposedCustomerBody>, Error> {
    let mut bodies = Vec::new();
    for (place, view) in views.iter().enumerate() {
        let mut shown = Content::default();
        let mut doubtful = Content::default();
        gaps.bounded(context, "messages", || {
            for (at, message) in inputs.messages.iter().enumerate() {
                if history.periods.is_empty() || history.owners[at] != Some(place) {
                    continue;
                }
                let interaction = message.interaction(context)?;
                // A copy of an opt-out says nothing that its original does not say.
                if let Some(since) = history.shown.get(&at)
                    && !interaction.is_opt_out_copy()
                {
                    shown.add(context, &interaction, *since);
                }
                if is_doubtful(place, &interaction, (inputs, history)) {
                    doubtful.add(context, &interaction, interaction.received);
                }
            }
            Ok(())
        })?;
        let mut name = None;
        // A person whose messages are all revoked has no profile to fold.
        if context.resolve(|resolver| resolver.resolve(view.canonical))?.is_some() {
            let folded = context.apart(|| context.fold(view))?;
            name = customer_name(&folded.profile, &context.disclosed_apart());
            let steps = || add_steps(context, &folded.parts, history, &mut shown);
            gaps.bounded(context, "messages", steps)?;
        }
        let identifiers = shown_identifiers(context, views, place, history);
        bodies.push(ExposedCustomerBody {
            profile_id: profile_id(view.canonical),
            key: key(context, view),
            name,
            shown: shown.into_body(identifiers, gaps),
            doubtful_notes: gaps.listed("notes", doubtful.notes),
            doubtful_consents: gaps
                .listed("consents", doubtful.consents.into_values().map(|(_, one)| one)),
        });
    }
    Ok(bodies)
}

/// The identifier by which a report names a customer.
pub(super) fn key(context: &ReadContext<'_>, view: &ProfileView) -> String {
    let has_id = |member: &&Member| member.identifiers.iter().any(|one| one.id == view.canonical);
    match view.members.iter().find(has_id) {
        Some(member) => context.label(member.vertex, member.rank, &member.key),
        None => profile_id(view.canonical),
    }
}

/// Adds the steps of a customer's orders and tickets that name nobody, such as a note under the id
/// of a ticket. They are no evidence, so the replay lacks them. A common profile had them all.
fn add_steps(
    context: &ReadContext<'_>,
    parts: &[Part],
    history: &History,
    shown: &mut Content,
) -> Result<(), Ended> {
    let of_things = Vec::from_iter(parts.iter().filter(|part| part.is_thing).cloned());
    for_each_interaction(context, &of_things, |step| {
        let mut merges = history.periods.iter().filter(|period| period.is_merged);
        let first = merges.find(|one| one.ended.is_none_or(|(until, _)| step.received < until));
        if let Some(period) = first {
            shown.add(context, step, period.since.max(step.received));
        }
        Ok(())
    })
}

/// Whether a message of a customer can have been meant for the other.
fn is_doubtful(
    customer: usize,
    message: &Interaction,
    (inputs, history): (&Inputs, &History),
) -> bool {
    let mut own = history.stretches.iter().filter(|stretch| stretch.customer == customer);
    let is_of_period = own.any(|stretch| stretch.covers(message.received));
    // A split leaves copies of earlier opt-outs with both. A copy has the times of its original.
    let has_original = || {
        inputs.messages.iter().zip(&history.owners).any(|(other, owner)| {
            *owner == Some(1 - customer)
                && (other.position.0, other.received) == (message.time, message.received)
        })
    };
    !message.is_taken_back() && (is_of_period || message.is_opt_out_copy() && has_original())
}

/// The identifiers of a customer that a profile of the other had, and has no longer.
fn shown_identifiers(
    context: &ReadContext<'_>,
    views: &[ProfileView],
    customer: usize,
    history: &History,
) -> Vec<String> {
    let of_other = views.get(1 - customer).map(ids).unwrap_or_default();
    let stretches = history.stretches.iter().filter(|stretch| stretch.customer != customer);
    let had = BTreeSet::from_iter(stretches.flat_map(|stretch| &stretch.ids));
    let was_shown = |member: &&Member| {
        let mut own = member.identifiers.iter().map(|one| IdentifierId(one.id.0));
        own.any(|id| had.contains(&id) && !of_other.contains(&id))
    };
    let members = views[customer].members.iter().filter(was_shown);
    members.map(|member| context.label(member.vertex, member.rank, &member.key)).collect()
}

impl Content {
    fn add(&mut self, context: &ReadContext<'_>, message: &Interaction, since: Timestamp) {
        let reading = Reading::of(message, &context.workspace.story.aliases);
        self.interactions += 1;
        self.add_story(&reading, since);

        let rollup = Rollup::of(message).with_opt_out(&reading, &context.workspace.opt_outs);
        self.traits.extend(rollup.traits.entries.into_keys().map(|key| key.subject));
        let topics = rollup.preferences.entries.keys().map(|key| key.subject.name().to_owned());
        self.preferences.extend(topics);
        for (key, entry) in rollup.consents.entries {
            let consent = ExposedConsentBody {
                purpose: key.subject,
                granted: entry.value != Consent::Refused,
                time: entry.time.to_string(),
                source: entry.source,
                message_id: entry.message_id.as_str().to_owned(),
            };
            let place = (consent.purpose.clone(), consent.granted);
            if self.consents.get(&place).is_none_or(|(time, _)| *time <= entry.time) {
                self.consents.insert(place, (entry.time, consent));
            }
        }
    }

    /// Adds the order, the conversation or the note of a message.
    fn add_story(&mut self, reading: &Reading<'_>, since: Timestamp) {
        let message = reading.interaction;
        let of_day = || format!("{} {}", message.channel.as_str(), message.time.day());
        let id = |names: &[&str]| reading.id(names).map(|id| id.into_owned());
        let (items, id) = match reading.role {
            Role::Order(_) => {
                let id = id(ORDER_IDS).unwrap_or_else(|| message.message_id.as_str().to_owned());
                (&mut self.orders, id)
            }
            Role::Matter(kind, _) => {
                let id = id(kind.ids()).or_else(|| id(CONVERSATION_IDS));
                (&mut self.conversations, id.unwrap_or_else(of_day))
            }
            Role::Contact(_) if !reading.is_internal() => {
                (&mut self.conversations, id(CONVERSATION_IDS).unwrap_or_else(of_day))
            }
            // An internal message in a conversation is a note, as in the story.
            Role::Note | Role::Contact(_) => return self.notes.push(note(reading)),
            _ => return,
        };
        let known = items.entry(id).or_insert((message.time, since));
        *known = (known.0.min(message.time), known.1.min(since));
        self.properties.extend(reading.properties.iter().map(|one| one.given.to_owned()));
    }

    fn into_body(self, identifiers: Vec<String>, gaps: &mut Gaps) -> ExposedDataBody {
        ExposedDataBody {
            interactions: self.interactions,
            orders: gaps.listed("orders", earliest_first(self.orders)),
            conversations: gaps.listed("conversations", earliest_first(self.conversations)),
            properties: gaps.listed("details", self.properties),
            traits: gaps.listed("traits", self.traits),
            preferences: gaps.listed("preferences", self.preferences),
            identifiers: gaps.listed("identifiers", identifiers),
            consents: gaps.listed("consents", self.consents.into_values().map(|(_, one)| one)),
            notes: gaps.listed("notes", self.notes),
        }
    }
}

fn note(reading: &Reading<'_>) -> ExposedNoteBody {
    let message = reading.interaction;
    let words = message.notes().next().or_else(|| reading.value(WORDS)?.as_str());
    ExposedNoteBody {
        text: words.unwrap_or_default().chars().take(NOTE_CHARS_MAX).collect(),
        time: message.time.to_string(),
        source: message.source.clone(),
        message_id: message.message_id.as_str().to_owned(),
    }
}

fn earliest_first(items: Items) -> impl Iterator<Item = ExposedItemBody> {
    let mut items = Vec::from_iter(items);
    items.sort_by_key(|(_, (time, _))| *time);
    items.into_iter().map(|(id, (time, since))| ExposedItemBody {
        id,
        time: time.to_string(),
        shown_since: since.to_string(),
    })
}
