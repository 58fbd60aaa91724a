//! A message of the export, reduced to its identifiers, its names and its kinds of content.
//!
//! The kinds come from the code that fills a profile, so a message is an order here exactly if a
//! story shows it as one. A workspace's own names of events are not known.

use std::collections::BTreeMap;

use acquaint_api::profiles::InteractionBody;
use acquaint_profile::reading::{Aliases, MatterKind, OptOut, Reading, Role};
use acquaint_profile::rollup::standard_trait;
use acquaint_profile::{
    Error, Flags, Identifier, Identifiers, Interaction, Namespaces, Rollup, Sequence, Timestamp,
    Trust, Value,
};
use serde::Serialize;

/// A kind of content that only its own person should see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Content {
    /// A step of an order.
    Order,
    /// A step of a conversation or of a ticket.
    Conversation,
    /// A trait of the customer.
    Trait,
    /// A grant or an opt-out.
    Consent,
}

impl Content {
    /// All kinds.
    pub const ALL: [Self; 4] = [Self::Order, Self::Conversation, Self::Trait, Self::Consent];

    /// The name in a report.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Order => "order",
            Self::Conversation => "conversation",
            Self::Trait => "trait",
            Self::Consent => "consent",
        }
    }
}

/// A first name, last name or birth date in lower case, under the name of its standard trait.
pub(super) type Name = (&'static str, String);

/// The thing that an identifier stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Thing {
    Login,
    /// An address, a number, a card, or a value of a workspace's own namespace.
    Contact,
    Device,
    Browser,
}

impl Thing {
    pub(super) fn of(namespace: &str) -> Self {
        match namespace {
            "user_id" => Self::Login,
            "device_id" | "advertising_id" | "push_token" => Self::Device,
            "anonymous_id" => Self::Browser,
            _ => Self::Contact,
        }
    }
}

/// A matching key, numbered within one export.
#[derive(Clone, Copy, Debug)]
pub(super) struct Key {
    pub(super) number: u32,
    pub(super) namespace: u32,
    pub(super) thing: Thing,
}

impl Key {
    /// Whether it is a person's own, unlike a device or a browser.
    pub(super) fn describes_person(&self) -> bool {
        matches!(self.thing, Thing::Login | Thing::Contact)
    }
}

/// A message that both the truth and the export have.
#[derive(Debug)]
pub(super) struct Message {
    /// `None` if no person is behind it.
    pub(super) person: Option<u32>,
    pub(super) time: Timestamp,
    /// The strongest first.
    pub(super) keys: Vec<Key>,
    pub(super) names: Vec<Name>,
    /// Empty for a page view or a click.
    pub(super) content: Vec<Content>,
}

impl Message {
    pub(super) fn read(
        body: InteractionBody,
        person: Option<u32>,
        keys: Vec<Key>,
        namespaces: &Namespaces,
    ) -> Result<Self, Error> {
        let interaction = interaction(body, namespaces)?;
        let rollup = Rollup::of(&interaction);
        let aliases = Aliases::default();
        let reading = Reading::of(&interaction, &aliases);
        let has = |content: &Content| match content {
            Content::Order => matches!(reading.role, Role::Order(_)),
            Content::Conversation => {
                matches!(reading.role, Role::Contact(_) | Role::Matter(MatterKind::Ticket, _))
            }
            Content::Trait => !rollup.traits.entries.is_empty(),
            Content::Consent => {
                !rollup.consents.entries.is_empty() || OptOut::of(&reading.event).is_some()
            }
        };
        let content = Content::ALL.into_iter().filter(has).collect();
        Ok(Self { person, time: interaction.time, keys, names: names(&rollup), content })
    }
}

/// The interaction of a line, as far as its content depends on it.
fn interaction(body: InteractionBody, namespaces: &Namespaces) -> Result<Interaction, Error> {
    // Identifiers do not change the content, and the real ones can be of unknown namespaces.
    let stand_in: Identifier = "anonymous_id:scored".parse()?;
    Ok(Interaction {
        message_id: body.message_id.parse()?,
        kind: body.kind.parse()?,
        event: body.event,
        channel: body.channel.parse()?,
        time: Timestamp::parse_rfc3339(&body.time)?,
        sequence: Sequence::NONE,
        received: Timestamp(0),
        identifiers: Identifiers::new(namespaces, vec![stand_in])?,
        traits: values(body.traits)?,
        properties: values(body.properties)?,
        context: values(body.context)?,
        source: body.source,
        trust: Trust::Server,
        flags: Flags::default(),
    })
}

fn values(members: BTreeMap<String, serde_json::Value>) -> Result<BTreeMap<String, Value>, Error> {
    members.into_iter().map(|(name, value)| Ok((name, Value::from_json(value)?))).collect()
}

/// The names among the traits. They are compared as text, so that no identity rule has a say.
fn names(rollup: &Rollup) -> Vec<Name> {
    let mut names = Vec::new();
    for (key, entry) in &rollup.traits.entries {
        let Some(text) = entry.value.as_str() else { continue };
        let text = text.trim().to_lowercase();
        match standard_trait(&key.subject) {
            Some(field @ ("firstName" | "lastName" | "birthday")) => names.push((field, text)),
            Some("name") => {
                let mut words = text.split_whitespace().map(str::to_owned);
                names.extend(words.next().map(|first| ("firstName", first)));
                names.extend(words.next_back().map(|last| ("lastName", last)));
            }
            _ => {}
        }
    }
    names
}
