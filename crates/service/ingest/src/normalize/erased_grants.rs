//! Keeps the effect of an opt-out after its erasure: a grant of unknown age does not lift it.

use acquaint_api::tracking::Note;
use acquaint_profile::rollup::{Consent, FactNotTaken};
use acquaint_profile::{FactEvent, Flags, Rollup, Value};

use super::Normalized;

const CATEGORIES: &str = "categoryPreferences";

/// Removes the doubtful grants of refused purposes. An event that is such a grant is an error, with
/// the detail of its rejection.
pub(super) fn withhold(
    one: &mut Normalized,
    was_refused: impl Fn(&str) -> bool,
) -> Result<(), &'static str> {
    let message = &mut one.message.interaction;
    let rollup = Rollup::of(message);
    let consents = rollup.consents.entries.iter();
    let doubtful = consents.filter(|(_, entry)| matches!(entry.value, Consent::Doubtful(_)));
    let mut purposes = Vec::from_iter(doubtful.map(|(key, _)| key.subject.as_str()));
    purposes.retain(|purpose| was_refused(purpose));
    if purposes.is_empty() {
        return Ok(());
    }
    let stated = message.properties.get("purpose").and_then(Value::as_str);
    if message.fact_event() == Some(FactEvent::ConsentUpdated)
        && stated.is_some_and(|stated| purposes.contains(&stated.trim()))
    {
        return Err("the grant has no certain time, and names an erased person who had refused");
    }
    if let Some(Value::Map(consent)) = message.context.get_mut("consent")
        && let Some(Value::Map(categories)) = consent.get(CATEGORIES)
    {
        let (mut members, mut categories) = (consent.unpack(), categories.unpack());
        categories.retain(|purpose, _| !purposes.contains(&purpose.as_str()));
        members.insert(CATEGORIES.to_owned(), Value::Map(categories.into()));
        *consent = members.into();
    }
    one.note(Flags::FACT_NOT_TAKEN, Note::FactNotTaken);
    one.facts_not_taken.push(FactNotTaken {
        member: "context.consent.categoryPreferences".into(),
        expected: "a certain time of the grant, since it names an erased person who had refused",
    });
    Ok(())
}
