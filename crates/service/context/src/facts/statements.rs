//! Preferences and consents. What a customer refuses is to be avoided.

use acquaint_api::profiles::{PreferenceBody, ProfileBody};

use super::{Fact, value_text, words_of};
use crate::calendar::Calendar;
use crate::section::Section;

/// The weight of an inferred preference, in percent of a stated one.
const INFERRED_WEIGHT: u64 = 50;

pub(super) fn add(profile: &ProfileBody, calendar: &Calendar, facts: &mut Vec<Fact>) {
    let preferences = profile.preferences.as_deref().unwrap_or_default();
    facts.extend(preferences.iter().filter_map(preference));
    for consent in profile.consents.iter().flatten() {
        let purpose = words_of(&consent.purpose);
        let claimed = match &consent.claimed {
            Some(claim) => format!("; {} claims the opposite", claim.source),
            None => String::new(),
        };
        let (section, state) =
            match (consent.granted, consent.expires_at.as_deref().map(|time| calendar.day(time))) {
                (true, None) => (Section::Consents, "granted".to_owned()),
                (true, Some(day)) => (Section::Consents, format!("granted until {day}")),
                (false, None) => (Section::Avoid, "refused".to_owned()),
                (false, Some(day)) => (Section::Avoid, format!("expired on {day}")),
            };
        let fact = Fact::new(section, format!("{purpose}: {state}{claimed}"));
        facts.push(fact.of(&consent.time, &consent.source));
    }
}

fn preference(preference: &PreferenceBody) -> Option<Fact> {
    let mut text = format!("{}: {}", words_of(&preference.topic), value_text(&preference.value)?);
    if let Some(scope) = &preference.scope {
        text += &format!(" for {}", words_of(scope));
    }
    if !preference.stated {
        text += ", inferred";
    }
    if let Some(claim) = &preference.claimed {
        let value = value_text(&claim.value).unwrap_or_else(|| "nothing".to_owned());
        text += &format!("; {} claims {value}", claim.source);
    }
    let fact = Fact::new(Section::Preferences, text).of(&preference.time, &preference.source);
    Some(if preference.stated { fact } else { fact.weighing(INFERRED_WEIGHT) })
}
