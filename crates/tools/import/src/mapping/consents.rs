//! The consents of a row.
//!
//! - Of several columns for one purpose, a refusal wins.
//! - The absence of an opt-out is no grant.
//! - A decision with a time of its own becomes an event at that time. A refusal never gets the
//!   time of a grant: a later grant would then outrank it.

use serde_json::{Value, json};

use super::csv_target::boolean;
use super::draft::{Draft, Members, object};
use super::words::WORDS;

/// The member of a draft with the times of its opt-outs; `null` for one without a time.
const OPT_OUTS: &str = "optout_time";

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
