//! The searchable content of a profile.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::text_origin;
use acquaint_identity::ProfileView;
use acquaint_ingest::{FIRST_NAME_TRAITS, FULL_NAME_TRAITS, LAST_NAME_TRAITS};
use acquaint_profile::rollup::Tally;
use acquaint_profile::{IdentifierId, Interaction, Profile, ProfileId, Timestamp};
use acquaint_query::{ReadContext, is_complete, timeline};
use acquaint_replica::Error;
use acquaint_search::{Named, Period, ProfileDocument, VALUES_MAX};

/// The latest interactions whose texts are indexed.
const INTERACTIONS_MAX: usize = 50;
/// The namespace whose identifiers are indexed in the form in which they match.
const PHONE: &str = "phone";
/// Traits that are also identifiers, which are indexed already.
const IDENTIFIER_TRAITS: [&str; 2] = ["email", "phone"];

/// The document of a profile from a time on, within the limits of the index.
pub(crate) fn document(
    context: &ReadContext<'_>,
    view: &ProfileView,
    at: Timestamp,
) -> Result<ProfileDocument, Error> {
    let folded = context.fold(view)?;
    let id = ProfileId(IdentifierId(view.canonical.0));
    let mut document = ProfileDocument::new(context.workspace.id, id);
    add_identifiers(&mut document, context, view);
    add_traits(&mut document, &folded.profile);
    add_preferences(&mut document, &folded.profile, at);
    if is_complete(view, &folded) {
        add_consents(&mut document, &folded.profile);
    }
    add_counts(&mut document, context, &folded.profile);
    if folded.has_texts {
        let disclosed = context.disclosed_of(view, &folded);
        timeline::latest(context, &disclosed, view, &folded, INTERACTIONS_MAX, |interaction| {
            add_texts(&mut document, interaction);
            // The texts are not larger than their rows, which the page counts.
            Ok(0)
        })?;
    }
    document.bound();
    Ok(document)
}

fn add_identifiers(document: &mut ProfileDocument, context: &ReadContext<'_>, view: &ProfileView) {
    for member in &view.members {
        let namespace = context.namespace(member.rank.0);
        for identifier in &member.identifiers {
            if document.identifiers.len() == VALUES_MAX {
                return;
            }
            let value = if namespace == PHONE { &member.key } else { &identifier.canonical };
            let named = Named::new(namespace, value.as_str());
            if !document.identifiers.contains(&named) {
                document.identifiers.push(named);
            }
        }
    }
}

fn add_traits(document: &mut ProfileDocument, profile: &Profile) {
    let text = |names: &[&str]| {
        let mut traits = profile.traits().filter(|(name, _)| names.contains(name));
        traits.find_map(|(_, entry)| entry.value.as_str().map(str::trim)).unwrap_or_default()
    };
    let parts = [text(&FIRST_NAME_TRAITS), text(&LAST_NAME_TRAITS)].join(" ");
    for name in [parts.trim(), text(&FULL_NAME_TRAITS)] {
        if !name.is_empty() && !document.names.iter().any(|known| known == name) {
            document.names.push(name.to_owned());
        }
    }
    let is_known = |name: &str| {
        [&FIRST_NAME_TRAITS[..], &LAST_NAME_TRAITS, &FULL_NAME_TRAITS, &IDENTIFIER_TRAITS]
            .iter()
            .any(|names| names.contains(&name))
    };
    for (name, entry) in profile.traits().filter(|(name, _)| !is_known(name)) {
        document.add_trait(name, &entry.value);
    }
}

/// Adds the preferences with their periods. When one expires, another can take its place.
fn add_preferences(document: &mut ProfileDocument, profile: &Profile, at: Timestamp) {
    let mut periods = BTreeMap::new();
    let mut next = Some(at);
    while let Some(time) = next {
        next = profile.valid_until(time);
        let from = if time == at { Period::ALWAYS.from } else { time };
        let until = next.unwrap_or(Period::ALWAYS.until);
        for held in profile.preferences(time) {
            let own: &mut Vec<Period> =
                periods.entry((held.subject, &held.entry.value.value)).or_default();
            match own.last_mut() {
                Some(last) if last.until == from => last.until = until,
                _ => own.push(Period { from, until }),
            }
        }
    }
    for ((subject, value), own) in periods {
        own.into_iter().for_each(|period| document.add_preference(subject.name(), value, period));
    }
}

fn add_consents(document: &mut ProfileDocument, profile: &Profile) {
    let granted = profile.consents().filter(|held| held.entry.value.is_unlimited());
    document.consents = granted.map(|held| held.subject.clone()).collect();
    let expiring = profile
        .consents()
        .filter_map(|held| Some((held.subject.clone(), held.entry.value.expires()?)));
    document.expiring_consents = expiring.collect();
}

fn add_counts(document: &mut ProfileDocument, context: &ReadContext<'_>, profile: &Profile) {
    let rollup = &profile.rollup;
    let events = rollup.events.entries.iter();
    document.events = latest_first(events.map(|(name, tally)| (name.as_str(), tally)));
    let channels = rollup.channels.entries.iter();
    document.channels = latest_first(channels.map(|(name, tally)| (name.as_str(), tally)));
    document.first_seen = rollup.seen.first;
    document.last_seen = rollup.seen.last;
    document.interactions = rollup.seen.count;
    for orders in profile.orders(context.workspace.order_rules()).values() {
        document.orders += orders.counted.orders;
        let revenue = i64::try_from(orders.counted.revenue.0).unwrap_or(i64::MAX);
        document.revenue = document.revenue.max(revenue);
    }
}

/// The names, latest use first.
fn latest_first<'a>(names: impl Iterator<Item = (&'a str, &'a Tally)>) -> Vec<String> {
    let names: BTreeSet<_> = names.map(|(name, tally)| (Reverse(tally.last), name)).collect();
    names.into_iter().map(|(_, name)| name.to_owned()).collect()
}

/// Adds the notes and texts of an interaction. Interactions arrive latest first, so a text that is
/// sent again has the place of the latest.
fn add_texts(document: &mut ProfileDocument, interaction: &Interaction) {
    let add = |texts: &mut Vec<Named>, text: &str| {
        let named = Named::new(text_origin(interaction), text);
        if !texts.contains(&named) {
            texts.push(named);
        }
    };
    interaction.notes().for_each(|note| add(&mut document.notes, note));
    interaction.texts().for_each(|text| add(&mut document.texts, text));
}
