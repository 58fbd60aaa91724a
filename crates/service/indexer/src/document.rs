//! The searchable content of a profile.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::{ReadContext, is_complete, timeline};
use acquaint_error::Error;
use acquaint_feed_reader::Customer;
use acquaint_identity::ProfileView;
use acquaint_profile::reading::{plain_name, readable};
use acquaint_profile::rollup::Tally;
use acquaint_profile::{
    FIRST_NAME_TRAITS, FULL_NAME_TRAITS, IdentifierId, Interaction, LAST_NAME_TRAITS, Profile,
    ProfileId, Timestamp, purpose_key,
};
use acquaint_search::{Activity, Named, Passages, Period, ProfileDocument, VALUES_MAX};

use crate::story_cache::Stories;
use crate::visibility::text_origin;

/// The latest interactions whose texts are indexed in full, even if they are not notable.
const INTERACTIONS_MAX: usize = 50;
/// The namespace whose identifiers are indexed in the form in which they match.
const PHONE: &str = "phone";
/// The code of amounts without a currency.
const NO_CURRENCY: &str = "XXX";
/// Traits that are also identifiers, which are indexed already.
const IDENTIFIER_TRAITS: [&str; 2] = ["email", "phone"];

/// The document of a profile from a time on, within the limits of the index.
pub(crate) fn document(
    context: &ReadContext<'_>,
    customer: &Customer,
    stories: Stories<'_>,
    at: Timestamp,
) -> Result<ProfileDocument, Error> {
    let (view, folded) = (&customer.view, customer.folded(context)?);
    let id = ProfileId(IdentifierId(view.canonical.0));
    let mut document = stories.document(context, id, view, folded)?;
    add_identifiers(&mut document, context, view);
    add_traits(&mut document, context, &folded.profile);
    add_companies(&mut document, &folded.profile);
    add_scores(&mut document, &folded.profile);
    add_preferences(&mut document, &folded.profile, at);
    if is_complete(view, folded) {
        add_consents(&mut document, &folded.profile);
    }
    let orders = Orders::of(context, &folded.profile);
    document.set_activity(activity_with(context, view, &folded.profile, &orders));
    document.currency = orders.currency;
    if folded.has_texts {
        let disclosed = context.disclosed_of(view, folded);
        timeline::latest(context, &disclosed, folded, INTERACTIONS_MAX, |interaction| {
            add_texts(&mut document, interaction);
            // The texts are not larger than their rows, which the page counts.
            Ok(0)
        })?;
    }
    document.bound();
    Ok(document)
}

/// The same with only the identifiers and the traits. No other trait displaces a needed one.
pub fn person_document(
    context: &ReadContext<'_>,
    view: &ProfileView,
    profile: &Profile,
    is_needed: impl Fn(&str) -> bool,
) -> ProfileDocument {
    let mut document =
        ProfileDocument::new(context.workspace.id, ProfileId(IdentifierId(view.canonical.0)));
    add_identifiers(&mut document, context, view);
    add_traits(&mut document, context, profile);
    if document.traits.len() >= VALUES_MAX {
        document.traits.clear();
        for (name, entry) in profile.traits() {
            document.add_trait(name, &entry.value);
            document
                .traits
                .retain(|one| is_needed(&one.name) && !document.person_traits.contains(one));
        }
    }
    document.bound();
    document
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

fn add_traits(document: &mut ProfileDocument, context: &ReadContext<'_>, profile: &Profile) {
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
    for (name, entry) in profile.traits() {
        match is_known(name) {
            true => document.add_person_trait(name, &entry.value),
            false => document.add_trait(name, &entry.value),
        }
    }
    // The first entry of a name is in force. A verified login proves nothing about a name.
    let mut previous = None;
    for (key, entry) in &profile.rollup.traits.entries {
        if previous.replace(&key.subject) != Some(&key.subject)
            && (key.public || context.workspace.public_sources.contains(&entry.source))
        {
            document.public_traits.push(key.subject.clone());
        }
    }
}

fn add_companies(document: &mut ProfileDocument, profile: &Profile) {
    for (id, traits) in profile.groups() {
        let names = traits
            .value
            .iter()
            .filter(|(name, _)| matches!(&*plain_name(name), "name" | "company" | "company_name"));
        document.companies.extend(names.filter_map(|(_, name)| Some(name.as_str()?.to_owned())));
        document.companies.push(id.to_owned());
    }
}

fn add_scores(document: &mut ProfileDocument, profile: &Profile) {
    let surveys = profile.rollup.surveys.scores();
    let surveys = surveys.iter().map(|(survey, scores)| (survey.as_str(), scores));
    for (name, scores) in surveys.chain([("sentiment", &profile.rollup.sentiment)]) {
        document
            .scores
            .extend(scores.last.iter().map(|last| Named::new(name, last.value.to_string())));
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
    document.consents = granted.map(|held| purpose_key(held.subject)).collect();
    let expiring = profile
        .consents()
        .filter_map(|held| Some((purpose_key(held.subject), held.entry.value.expires()?)));
    document.expiring_consents = expiring.collect();
}

/// The part of a document that routine events change.
pub(crate) fn activity(
    context: &ReadContext<'_>,
    view: &ProfileView,
    profile: &Profile,
) -> Activity {
    activity_with(context, view, profile, &Orders::of(context, profile))
}

fn activity_with(
    context: &ReadContext<'_>,
    view: &ProfileView,
    profile: &Profile,
    orders: &Orders,
) -> Activity {
    let rollup = &profile.rollup;
    let (events, channels) = (rollup.events.entries.iter(), rollup.channels.entries.iter());
    Activity {
        workspace: context.workspace.id,
        edition: 0,
        id: ProfileId(IdentifierId(view.canonical.0)),
        events: latest_first(events.map(|(name, tally)| (name.as_str(), tally))),
        channels: latest_first(channels.map(|(name, tally)| (name.as_str(), tally))),
        first_seen: rollup.seen.first,
        last_seen: rollup.seen.last,
        interactions: rollup.seen.count,
        orders: orders.count,
        revenue: orders.revenue,
    }
}

/// The number of all orders, and their value in the most used currency.
#[derive(Default)]
struct Orders {
    count: u64,
    revenue: i64,
    currency: Option<String>,
}

impl Orders {
    fn of(context: &ReadContext<'_>, profile: &Profile) -> Self {
        let mut sum = Self::default();
        let mut most = 0;
        for (currency, orders) in profile.orders(context.workspace.order_rules()) {
            sum.count += orders.counted.orders;
            if orders.counted.orders > most {
                most = orders.counted.orders;
                sum.revenue = i64::try_from(orders.counted.revenue.0).unwrap_or(i64::MAX);
                sum.currency = Some(currency.to_string()).filter(|code| code != NO_CURRENCY);
            }
        }
        sum
    }
}

/// The names, latest use first.
fn latest_first<'a>(names: impl Iterator<Item = (&'a str, &'a Tally)>) -> Vec<String> {
    let names: BTreeSet<_> = names.map(|(name, tally)| (Reverse(tally.last), name)).collect();
    names.into_iter().map(|(_, name)| name.to_owned()).collect()
}

/// Adds the notes and texts of an interaction, unless the story has them.
fn add_texts(document: &mut ProfileDocument, interaction: &Interaction) {
    let event = interaction.event.as_deref();
    let add = |texts: &mut Vec<Named>, story: &Passages, text: &str| {
        let named = Named::new(text_origin(interaction.kind, event), readable(text));
        if !story.has_whole(&named) && !texts.contains(&named) {
            texts.push(named);
        }
    };
    interaction.notes().for_each(|note| add(&mut document.notes, &document.story_notes, note));
    // The description of a viewed product would make each click a write.
    for text in interaction.own_texts() {
        add(&mut document.texts, &document.story_texts, text);
    }
}
