//! Normalizes a tracking message into a command. Everything nondeterministic is determined here.
//!
//! - The result is a pure value, so replicas that apply it at any time agree.
//! - A rejection is permanent: the same bytes are always rejected with the same reason.
//! - Every omission or change is reported, as a note in the verdict and a flag of the interaction.

pub(crate) mod annotation;
pub(crate) mod candidates;
pub(crate) mod consents;
pub(crate) mod contribution;
mod erased_grants;
pub(crate) mod fence;
#[cfg(test)]
mod fuzz;
mod login_proof;
pub(crate) mod message_id;
pub(crate) mod order_sources;
mod receipt;
pub(crate) mod receipt_numbers;
pub(crate) mod rudderstack;
pub(crate) mod time;
mod time_text;
mod vendor_ids;

use std::collections::BTreeMap;

use acquaint_access::Workspace;
use acquaint_api::imports::ImportRun;
use acquaint_api::tracking::{Message, MessageKind, Note, Recorded, RejectReason, Rejection};
use acquaint_customer_view::notes;
use acquaint_identity::Trust;
use acquaint_profile::reading::{ACCOUNT_IN_CONTEXT, Reading};
use acquaint_profile::rollup::{self, FactNotTaken};
use acquaint_profile::{
    Channel, Error as ValueError, Flags, Identifier, IdentifierId, Identifiers, Interaction, Kind,
    MessageId, Strength, Timestamp, Value, strand_id,
};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::Causes;
use acquaint_story::Due;
use serde_json::{Map, Value as Json};

use self::candidates::{Role, candidates};
use self::message_id::Delivery;
use self::receipt::Receipt;
pub(crate) use self::vendor_ids::Origin;
use crate::things;

/// The values that all messages of a request share.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Normalizer<'a> {
    pub(crate) workspace: &'a Workspace,
    pub(crate) source: &'a str,
    pub(crate) origin: Origin,
    /// The trust class of the sender's key.
    pub(crate) trust: Trust,
    /// Whether the sender may send messages of an export.
    pub(crate) may_restore: bool,
    /// Whether `properties.email` of an event identifies its customer.
    pub(crate) email_in_properties: bool,
    pub(crate) received: Timestamp,
    /// The number of the receipt of the first message. The others have the next ones.
    pub(crate) first_receipt: u64,
    /// For the ids of messages that have none.
    pub(crate) delivery: &'a Delivery,
    /// The run whose mark the messages get.
    pub(crate) import_run: Option<ImportRun>,
    /// The age at its receipt beyond which a message is history, in milliseconds.
    pub(crate) history_ms: i64,
}

/// A message that can be proposed.
#[derive(Debug)]
pub(crate) struct Normalized {
    pub(crate) message: IngestMessage,
    pub(crate) notes: Vec<Note>,
    /// The facts of the message that are invalid.
    pub(crate) facts_not_taken: Vec<FactNotTaken>,
    /// The id of the matter that it opens without naming one.
    pub(crate) matter_id: Option<String>,
}

impl Normalizer<'_> {
    /// Normalizes the message with this index in its batch.
    pub(crate) fn normalize(
        &self,
        message: Message,
        index: usize,
    ) -> Result<Normalized, Rejection> {
        let given_id = message.message_id.clone();
        self.interaction(message, index)
            .map(|(interaction, trust)| self.command(interaction, trust))
            .map_err(|(reason, detail)| Rejection { message_id: given_id, reason, detail })
    }

    pub(crate) fn interaction(
        &self,
        mut message: Message,
        index: usize,
    ) -> Result<(Interaction, Trust), Refused> {
        let mut flags = notes::flags(&message.notes);
        let message_id = match &message.message_id {
            Some(given) => given.parse().map_err(invalid(RejectReason::InvalidMessageId))?,
            None => {
                flags |= Flags::ID_DERIVED;
                message_id::derive(&message, index, self.delivery)
            }
        };
        let receipt = match &message.recorded {
            Some(recorded) => Receipt::recorded(self, &message, recorded)?,
            None => Receipt::new(self, &message, index)?,
        };
        flags |= receipt.flags;
        let channel = channel(&message);
        let event = event(&message)?;
        candidates::keep_former_login(&mut message, &self.workspace.namespaces);
        let mut properties = values("properties", message.properties)?;
        if let Some(category) = message.category {
            properties.entry("category".to_owned()).or_insert(Value::String(category));
        }
        let is_recorded = message.recorded.is_some();
        if let (MessageKind::Track, Some(id)) = (message.kind, message.group_id) {
            message.context.entry(ACCOUNT_IN_CONTEXT).or_insert(id.into());
        }
        if !is_recorded {
            message.context.remove(Message::OPT_OUT_TIME);
        }
        let annotation = message.context.remove(Recorded::ANNOTATION);
        let mut interaction = Interaction {
            message_id,
            kind: kind(message.kind),
            event,
            channel,
            time: receipt.time,
            sequence: receipt.sequence,
            received: receipt.received,
            identifiers: receipt.identifiers,
            traits: values("traits", message.traits)?,
            properties,
            context: values("context", message.context)?,
            source: receipt.source,
            trust: of_interaction(receipt.trust),
            flags,
        };
        if let Some(rejection) = receipt.without_thing {
            interaction.identifiers =
                things::of_step(self.workspace, &interaction).ok_or(rejection)?;
            interaction.flags |= Flags::BY_ID;
        }
        if let Some(original) = message.timestamp.or(message.original_timestamp)
            && receipt.flags.contains(Flags::TIME_CORRECTED)
        {
            interaction
                .context
                .entry("originalTimestamp".to_owned())
                .or_insert(Value::String(original));
        }
        let had_reserved_member =
            interaction.set_import_run(self.import_run.map(ImportRun::number));
        if is_recorded {
            interaction.mark_restored();
        }
        if had_reserved_member || annotation.is_some() && !is_recorded {
            interaction.flags |= Flags::VALUE_DROPPED;
        }
        if let Some(annotation) = annotation.filter(|_| is_recorded) {
            interaction.set_annotation(Some(annotation::restored(annotation, self.received)?));
        }
        if !is_recorded {
            interaction.flags |= order_sources::flags(&self.workspace.order_sources, &interaction);
            interaction.flags |= order_sources::import_flags(self.workspace, &interaction);
        }
        Ok((interaction, receipt.trust))
    }

    /// The trust in a message: that of the key, or more if a public message proves its login.
    pub(crate) fn trust_of(
        &self,
        message: &Message,
        identifiers: &Identifiers,
        flags: &mut Flags,
    ) -> Trust {
        if self.trust != Trust::Public {
            return self.trust;
        }
        match login_proof::is_valid(self.workspace, message, identifiers) {
            Some(true) => Trust::Verified,
            Some(false) => {
                *flags |= Flags::IDENTITY_UNVERIFIED;
                Trust::Public
            }
            None => Trust::Public,
        }
    }

    /// The identifiers of a message in canonical form.
    pub(crate) fn identifiers(
        &self,
        message: &Message,
        flags: &mut Flags,
    ) -> Result<Identifiers, Refused> {
        let namespaces = &self.workspace.namespaces;
        let mut candidates = candidates(message, namespaces, self.email_in_properties);
        if self.trust == Trust::Public {
            candidates::drop_guessed_browser(message, &mut candidates);
        }
        vendor_ids::select(message, namespaces, self.origin, &mut candidates);
        let mut found = Vec::new();
        for candidate in candidates {
            let Some((_, spec)) = namespaces.get(&candidate.namespace) else {
                continue;
            };
            match Identifier::parse(spec, &candidate.value) {
                // Different identifiers become equal if a character is replaced.
                Ok(identifier) if identifier.value.contains(char::REPLACEMENT_CHARACTER) => {
                    *flags |= Flags::PLACEHOLDER_DROPPED;
                }
                Ok(identifier) => found.push(identifier),
                Err(error) if error.is_not_given() || candidate.role == Role::Attribute => {
                    *flags |= Flags::PLACEHOLDER_DROPPED;
                }
                Err(error) => return Err((RejectReason::InvalidIdentifier, error.to_string())),
            }
        }
        Identifiers::new(namespaces, found).map_err(|error| {
            let reason = match error {
                ValueError::TooManyIdentifiers { .. } => RejectReason::TooManyIdentifiers,
                _ => RejectReason::MissingIdentifier,
            };
            (reason, error.to_string())
        })
    }

    pub(crate) fn command(&self, mut interaction: Interaction, trust: Trust) -> Normalized {
        let (aliases, order_rules) = (&self.workspace.story.aliases, self.workspace.order_rules());
        // The replica reads every interaction. Only these can have a note that needs it earlier.
        let may_have_note = |event: &str| {
            aliases.is_about_matter(event)
                || !order_sources::counts(order_rules, &interaction)
                    && aliases.fact_event(event).is_some()
        };
        let (facts_not_taken, matter_id, is_kept_apart) =
            if interaction.tracked_event().is_some_and(may_have_note) {
                let reading = Reading::of(&interaction, aliases);
                let is_kept_apart = order_sources::is_kept_apart(order_rules, &reading);
                (facts_not_taken(&reading), reading.made_matter_id(), is_kept_apart)
            } else {
                (rollup::facts_not_taken(&interaction), None, false)
            };
        if !facts_not_taken.is_empty() {
            interaction.flags |= Flags::FACT_NOT_TAKEN;
        }
        let mut notes = notes(interaction.flags);
        notes.extend(is_kept_apart.then_some(Note::KeptApart));
        let anchor = interaction.identifiers.anchor();
        let strength =
            self.workspace.namespaces.get(anchor.namespace.as_str()).map(|(_, spec)| spec.strength);
        let identifiers = self.workspace.evidence_identifiers(&interaction);
        let ids = identifiers.iter().map(|one| IdentifierId(one.id.0));
        let ids: Vec<IdentifierId> = ids.collect();
        let is_history = interaction.message_id.is(MessageId::LINE)
            || interaction.received.0.saturating_sub(interaction.time.0) > self.history_ms;
        Normalized {
            message: IngestMessage {
                by_day: strength == Some(Strength::Weak),
                strand: strand_id(&ids, interaction.trust, interaction.is_from_mail()),
                // They are sorted by strength, and there is at least one.
                anchor: ids[0],
                identifiers,
                contribution: contribution::of(&interaction, trust),
                causes: if is_history { Causes::IMPORT } else { Causes::LIVE },
                interaction,
            },
            notes,
            facts_not_taken,
            matter_id,
        }
    }
}

/// The facts of an interaction that neither its profile nor its story has.
pub(crate) fn facts_not_taken(reading: &Reading<'_>) -> Vec<FactNotTaken> {
    let mut facts = rollup::facts_not_taken(reading.interaction);
    facts.extend(Due::of(reading).err());
    facts
}

/// The reason of a rejection, and its detail.
pub(crate) type Refused = (RejectReason, String);

pub(crate) fn invalid(reason: RejectReason) -> impl Fn(ValueError) -> Refused {
    move |error| (reason, error.to_string())
}

fn values(member: &str, json: Map<String, Json>) -> Result<BTreeMap<String, Value>, Refused> {
    Value::map_from_json(member, Json::Object(json)).map_err(invalid(RejectReason::ValueOverBound))
}

/// The channel that the sender names. If it is missing or invalid, the channel of the library.
fn channel(message: &Message) -> Channel {
    let named = message.context.get("channel").and_then(Json::as_str);
    let library = message
        .context
        .get("library")
        .and_then(|library| library.get("name"))
        .and_then(Json::as_str)
        .unwrap_or_default();
    named
        .or(message.channel.as_deref())
        .and_then(|name| name.parse().ok())
        .unwrap_or_else(|| Channel::of_library(library))
}

/// The name of the interaction: its event, its page or screen, or its group.
fn event(message: &Message) -> Result<Option<String>, Refused> {
    let named = match message.kind {
        MessageKind::Track => &message.event,
        MessageKind::Page | MessageKind::Screen => &message.name,
        MessageKind::Group => &message.group_id,
        MessageKind::Identify | MessageKind::Alias => &None,
    };
    match named {
        Some(name) if name.len() > Interaction::EVENT_BYTES_MAX => {
            let max = Interaction::EVENT_BYTES_MAX;
            let what = if message.kind == MessageKind::Group { "groupId" } else { "event name" };
            let detail = format!("{what} exceeds the limit of {max} bytes");
            Err((RejectReason::ValueOverBound, detail))
        }
        Some(name) => Ok(Some(name.clone())),
        None => Ok(None),
    }
}

fn of_interaction(trust: Trust) -> acquaint_profile::Trust {
    match trust {
        Trust::Public => acquaint_profile::Trust::Public,
        Trust::Verified => acquaint_profile::Trust::Verified,
        Trust::Server => acquaint_profile::Trust::Server,
    }
}

fn kind(kind: MessageKind) -> Kind {
    match kind {
        MessageKind::Identify => Kind::Identify,
        MessageKind::Track => Kind::Track,
        MessageKind::Page => Kind::Page,
        MessageKind::Screen => Kind::Screen,
        MessageKind::Group => Kind::Group,
        MessageKind::Alias => Kind::Alias,
    }
}
