//! An interaction as JSON.
//!
//! Members and order are those of [`InteractionBody`](acquaint_api::profiles::InteractionBody).
//! Values stay packed: as trees they can take a hundred times their size.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acquaint_access::{Disclosed, DisclosedValue};
use acquaint_api::profiles::{AnnotationBody, ExportLine, Section, WithheldBody};
use acquaint_api::tracking::Note;
use acquaint_customer_view::{notes, unwritten};
use acquaint_error::Error;
use acquaint_profile::{
    Day, Flags, Identifier, Interaction, Kind, Sequence, Timestamp, Trust, Value,
};
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};

use super::profile::{Text, number};

type Members<'a> = BTreeMap<Cow<'a, str>, DisclosedValue<'a>>;

/// The serialized form of a visible interaction.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct InteractionJson<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    profile_id: Option<String>,
    message_id: Cow<'a, str>,
    #[serde(rename = "type")]
    kind: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<Cow<'a, str>>,
    channel: &'a str,
    time: Text<Timestamp>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sequence: Option<Text<Sequence>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    received: Option<Text<Timestamp>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    received_on: Option<Text<Day>>,
    identifiers: Vec<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    traits: Members<'a>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    properties: Members<'a>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    context: Members<'a>,
    source: &'a str,
    trust: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    order_source: Option<bool>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    notes: Vec<Note>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    withheld: Vec<WithheldBody>,
    #[serde(skip_serializing_if = "Option::is_none")]
    annotation: Option<AnnotationBody>,
    #[serde(skip_serializing_if = "Option::is_none")]
    format: Option<u32>,
}

/// A line of an export.
#[derive(Serialize)]
pub struct InteractionLine<'a> {
    interaction: InteractionJson<'a>,
}

/// The line of an interaction in an export. Of its receipt it has what an import must keep: the
/// sequence, and the day if it counts as evidence.
pub fn exported<'a>(
    disclosed: &Disclosed<'a>,
    profile_id: Option<String>,
    interaction: &'a Interaction,
) -> InteractionLine<'a> {
    let is_evidence = interaction.trust != Trust::Server;
    let mut interaction = InteractionJson {
        format: Some(ExportLine::FORMAT),
        profile_id,
        sequence: (interaction.sequence != Sequence::NONE).then_some(Text(interaction.sequence)),
        received: None,
        received_on: is_evidence.then(|| Text(interaction.received.day())),
        withheld: disclosed.withheld(|_| false, true),
        ..json(disclosed, interaction)
    };
    if let Some(annotation) = &mut interaction.annotation {
        annotation.received = None;
    }
    InteractionLine { interaction }
}

/// The JSON of an interaction that is visible. Without the consent of the customer, none is.
pub fn interaction(
    disclosed: &Disclosed<'_>,
    interaction: &Interaction,
) -> Result<Box<RawValue>, Error> {
    let mut json = json(disclosed, interaction);
    json.annotation.take_if(|annotation| annotation.revoked);
    to_raw_value(&json).map_err(unwritten)
}

/// The same with all that is stored: also with a revoked annotation.
pub fn stored_interaction(
    disclosed: &Disclosed<'_>,
    interaction: &Interaction,
) -> Result<Box<RawValue>, Error> {
    to_raw_value(&json(disclosed, interaction)).map_err(unwritten)
}

fn json<'a>(disclosed: &Disclosed<'a>, interaction: &'a Interaction) -> InteractionJson<'a> {
    let disclosed = &disclosed.within(interaction);
    let has = |flag| interaction.flags.contains(flag);
    let context = disclosed.shows_context().then(|| interaction.sent_context());
    InteractionJson {
        format: None,
        profile_id: None,
        message_id: disclosed.message_id(interaction.message_id.as_str()),
        kind: interaction.kind.as_str(),
        event: disclosed.event(interaction).map(|event| disclosed.text(event)),
        channel: interaction.channel.as_str(),
        time: Text(interaction.time),
        sequence: None,
        received: Some(Text(interaction.received)),
        received_on: None,
        identifiers: identifiers_of(disclosed, interaction),
        traits: members(disclosed, traits(disclosed, interaction)),
        properties: members(disclosed, disclosed.properties(interaction)),
        context: members(disclosed, context.into_iter().flatten()),
        source: &interaction.source,
        trust: interaction.trust.as_str(),
        order_source: (has(Flags::ORDER_SOURCE) || has(Flags::NO_ORDER_SOURCE))
            .then(|| has(Flags::ORDER_SOURCE)),
        notes: notes(interaction.flags),
        withheld: Vec::new(),
        annotation: annotation(disclosed, interaction),
    }
}

fn annotation(disclosed: &Disclosed<'_>, original: &Interaction) -> Option<AnnotationBody> {
    let shown = disclosed.annotation(original)?;
    let id = shown.message_id(&original.message_id);
    Some(AnnotationBody {
        message_id: disclosed.message_id(id.as_str()).into_owned(),
        source: shown.source,
        received: Some(shown.received.to_string()),
        sentiment: shown.inference.sentiment.map(number),
        emotion: shown.inference.emotion,
        topic: shown.inference.topic,
        leaving: shown.inference.leaving,
        revoked: shown.is_revoked,
    })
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
pub fn traits<'a>(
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

fn members<'a>(
    disclosed: &Disclosed<'_>,
    values: impl Iterator<Item = (&'a String, &'a Value)>,
) -> Members<'a> {
    values.map(|(name, value)| (disclosed.text(name), disclosed.value(name, value))).collect()
}
