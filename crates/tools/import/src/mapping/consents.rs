//! The consents of a row.
//!
//! - Of several columns for one purpose, a refusal wins.
//! - The absence of an opt-out is no grant.
//! - A decision with a time of its own becomes an event at that time. A refusal never gets the
//!   time of a grant: a later grant would then outrank it.
//! - An opt-out with only a day counts at its end, and a grant at its start.

use acquaint_api::tracking::Message;
use acquaint_profile::FactEvent;
use acquaint_profile::reading::Aliases;
use serde_json::{Value, json};

use super::csv_target::boolean;
use super::draft::{Draft, Members, object};
use super::words::WORDS;

/// The member of a draft with the times of its opt-outs; `null` for one without a time.
const OPT_OUTS: &str = "optout_time";

/// The events of the kinds of tables, beside those of facts. No alias makes opt-outs of them.
const OWN_EVENTS: [&str; 5] =
    ["Ticket Opened", "Ticket Solved", "Subscription Started", "Chat Message", "Email Sent"];

/// The meaning of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// Yes or no to the name of the column.
    Plain(bool),
    /// A grant or a refusal, whatever the name of the column.
    Decided(bool),
    Undecided,
}

impl Answer {
    pub(crate) fn of(text: &str) -> Result<Self, String> {
        let is_tick = ["x", "X", "✓", "✔"].contains(&text);
        match boolean(text) {
            Some(yes) => Ok(Self::Plain(yes)),
            None if is_tick => Ok(Self::Plain(true)),
            None if WORDS.granted.has(text) => Ok(Self::Decided(true)),
            None if WORDS.refused.has(text) => Ok(Self::Decided(false)),
            None if WORDS.undecided.has(text) => Ok(Self::Undecided),
            None => Err(format!(
                "invalid consent `{text}`: expected yes, no, or a word such as subscribed, \
                 unsubscribed or pending"
            )),
        }
    }
}

fn decisions(message: &mut Members) -> Result<&mut Members, String> {
    object(object(object(message, "context")?, "consent")?, "categoryPreferences")
}

pub(crate) fn put(message: &mut Members, purpose: &str, granted: bool) -> Result<(), String> {
    let held = decisions(message)?.entry(purpose).or_insert(true.into());
    *held = (granted && *held == true).into();
    Ok(())
}

pub(crate) fn opt_out(message: &mut Members, purpose: &str, time: Value) -> Result<(), String> {
    let held = object(message, OPT_OUTS)?.entry(purpose).or_insert(Value::Null);
    if held.is_null() {
        *held = time;
    }
    put(message, purpose, false)
}

/// Whether a status or a tag is a word such as `unsubscribed`.
pub(crate) fn is_opt_out_word(value: &str) -> bool {
    WORDS.subscriptions.has(value) && WORDS.refused.has(value)
}

/// Whether a message is an event such as `Unsubscribed`, or a `Consent Updated` that is no grant.
pub(crate) fn is_opt_out_event(message: &Members) -> bool {
    let Some(event) = message.get("event").and_then(Value::as_str) else { return false };
    let is_grant = message.get("properties").is_some_and(|all| all["granted"] == true);
    Aliases::default().is_opt_out(event)
        || FactEvent::of(event) == Some(FactEvent::ConsentUpdated) && !is_grant
}

/// The purposes that the columns of a row refuse.
pub(crate) fn refused(message: &Members) -> impl Iterator<Item = &String> {
    stated(message).filter(|(_, granted)| **granted == false).map(|(purpose, _)| purpose)
}

/// Whether a column of a row grants a consent, or its event does.
pub(super) fn has_grant(message: &Members) -> bool {
    stated(message).any(|(_, granted)| *granted == true)
        || message.get("properties").is_some_and(|all| all["granted"] == true)
}

fn stated(message: &Members) -> impl Iterator<Item = (&String, &Value)> {
    let all = message.get("context").map(|all| &all["consent"]["categoryPreferences"]);
    all.and_then(Value::as_object).into_iter().flatten()
}

/// Lets the opt-outs of a row count at the last moment that their time can mean.
pub(crate) fn delay_opt_outs(draft: &mut Draft) {
    let times = std::mem::take(&mut draft.latest);
    let latest = |message: &Members| times.get(message.get("timestamp")?.as_str()?).cloned();
    for event in &mut draft.further {
        if let Some(time) = latest(event).filter(|_| is_opt_out_event(event)) {
            event.insert("timestamp".to_owned(), time);
        }
    }
    let Some(time) = latest(&draft.message) else { return };
    if is_opt_out_event(&draft.message) {
        // Its id stays that of the start of the day, under which an earlier import can have it.
        draft.stands_for.get_or_insert_with(|| draft.message.clone());
        draft.message.insert("timestamp".to_owned(), time);
        return;
    }
    let event = draft.message.get("event").and_then(Value::as_str);
    // Only the node knows whether an alias makes an opt-out of another event.
    if event.is_some_and(|event| FactEvent::of(event).is_none() && !OWN_EVENTS.contains(&event)) {
        draft.stands_for.get_or_insert_with(|| draft.message.clone());
        if let Ok(context) = object(&mut draft.message, "context") {
            context.insert(Message::OPT_OUT_TIME.to_owned(), time.clone());
        }
    }
    // The traits, the grants and the order of the row stay at the start.
    for purpose in Vec::from_iter(refused(&draft.message).cloned()) {
        let properties = json!({"purpose": purpose, "granted": false});
        draft.add_event("Consent Updated", Some(&time), properties);
    }
}

/// Moves the decisions with a time of their own to events.
pub(crate) fn date(draft: &mut Draft) -> Result<(), String> {
    let times = ["consent_time", "optin_time", OPT_OUTS].map(|name| draft.message.remove(name));
    let has_any = draft.message.get("context").is_some_and(|all| all.get("consent").is_some());
    if !has_any || times.iter().all(Option::is_none) {
        return Ok(());
    }
    let [either, grants, refusals] = times.map(Option::unwrap_or_default);
    for (purpose, granted) in std::mem::take(decisions(&mut draft.message)?) {
        let own = if granted == true { &grants } else { &refusals };
        match own.get(&purpose).or(either.get(&purpose)).filter(|time| !time.is_null()) {
            None => put(&mut draft.message, &purpose, granted == true)?,
            time => draft.add_event(
                "Consent Updated",
                time,
                json!({"purpose": purpose, "granted": granted}),
            ),
        }
    }
    if decisions(&mut draft.message)?.is_empty() {
        object(&mut draft.message, "context")?.remove("consent");
    }
    Ok(())
}
