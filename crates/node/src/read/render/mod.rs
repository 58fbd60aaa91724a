//! Profiles and interactions as JSON.
//!
//! - Lists are sorted and times have the form of RFC 3339, so equal profiles give equal bytes.
//! - A renderer needs to know what the caller may see: a [`Disclosed`] customer.

mod identifiers;
mod profile;
mod statements;

use std::collections::BTreeMap;

use acquaint_api::profiles::{InteractionBody, Section};
use acquaint_profile::{
    Day, Flags, Identifier, IdentifierId, Interaction, Kind, ProfileId, Trust, Value,
};

use crate::ingest::notes;
use crate::privacy::Disclosed;

pub(crate) use identifiers::identifiers;
pub(crate) use profile::{ProfileJson, ProfileLine};

/// The text of a profile id.
pub(crate) fn profile_id(id: acquaint_identity::IdentifierId) -> String {
    ProfileId(IdentifierId(id.0)).to_string()
}

/// A day as a date, `2026-01-31`.
pub(crate) fn date(day: Day) -> String {
    day.to_string()
}

/// The body of an interaction in an export. It has no time of receipt, because this differs between
/// runs. The day is there if it counts as evidence.
pub(crate) fn exported(disclosed: &Disclosed<'_>, interaction: &Interaction) -> InteractionBody {
    let is_evidence = interaction.trust != Trust::Server;
    InteractionBody {
        received: None,
        received_on: is_evidence.then(|| date(interaction.received.day())),
        withheld: disclosed.withheld(|_| false, true),
        ..self::interaction(disclosed, interaction)
    }
}

/// The body of an interaction that is visible. Without the consent of the customer, none is.
pub(crate) fn interaction(disclosed: &Disclosed<'_>, interaction: &Interaction) -> InteractionBody {
    let has = |flag| interaction.flags.contains(flag);
    let context = disclosed.shows_context().then_some(&interaction.context);
    InteractionBody {
        message_id: disclosed.message_id(interaction.message_id.as_str()).into_owned(),
        kind: interaction.kind.as_str().to_owned(),
        event: disclosed.event(interaction).map(|event| disclosed.text(event).into_owned()),
        channel: interaction.channel.to_string(),
        time: interaction.time.to_string(),
        received: Some(interaction.received.to_string()),
        received_on: None,
        identifiers: identifiers_of(disclosed, interaction),
        traits: json(disclosed, traits(disclosed, interaction)),
        properties: json(disclosed, properties(disclosed, interaction)),
        context: json(disclosed, context.into_iter().flatten()),
        source: interaction.source.clone(),
        trust: interaction.trust.as_str().to_owned(),
        order_source: (has(Flags::ORDER_SOURCE) || has(Flags::NO_ORDER_SOURCE))
            .then(|| has(Flags::ORDER_SOURCE)),
        notes: notes(interaction.flags),
        withheld: Vec::new(),
    }
}

fn identifiers_of(disclosed: &Disclosed<'_>, interaction: &Interaction) -> Vec<String> {
    let Some(names) = disclosed.names(Section::Identifiers) else {
        return Vec::new();
    };
    let identifiers = interaction.identifiers.iter();
    let identifiers = identifiers.filter(|one| names.include(one.namespace.as_str()));
    let text = |one: &Identifier| {
        let value = disclosed.identifier(one.namespace.as_str(), &one.value);
        format!("{}:{value}", one.namespace)
    };
    identifiers.map(text).collect()
}

/// The visible traits of an interaction. Those of a group message belong to the group.
fn traits<'a>(
    disclosed: &Disclosed<'a>,
    interaction: &'a Interaction,
) -> impl Iterator<Item = (&'a String, &'a Value)> {
    let is_of_group = interaction.kind == Kind::Group;
    let shows_group = is_of_group && disclosed.shows_all(Section::Groups);
    let shows_preferences = disclosed.shows_all(Section::Preferences);
    let names = disclosed.names(Section::Traits).filter(|_| !is_of_group);
    interaction.traits.iter().filter(move |(name, value)| {
        let is_visible = names.is_some_and(|names| names.include(name));
        match value {
            // A map with this name states preferences.
            Value::Map(_) if *name == "preferences" && !is_of_group => shows_preferences,
            _ => shows_group || is_visible,
        }
    })
}

/// The visible properties of an interaction.
fn properties<'a>(
    disclosed: &Disclosed<'a>,
    interaction: &'a Interaction,
) -> impl Iterator<Item = (&'a String, &'a Value)> {
    let is_visible = disclosed.shows_properties(interaction);
    let shows_sentiment = disclosed.shows_all(Section::Sentiment);
    let properties = interaction.properties.iter();
    properties.filter(move |(name, _)| is_visible && (shows_sentiment || *name != "sentiment"))
}

fn json<'a>(
    disclosed: &Disclosed<'_>,
    values: impl Iterator<Item = (&'a String, &'a Value)>,
) -> BTreeMap<String, serde_json::Value> {
    let one = |(name, value): (&'a String, &'a Value)| {
        (disclosed.text(name).into_owned(), disclosed.value(name, value).to_json())
    };
    values.map(one).collect()
}
