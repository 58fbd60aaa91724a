//! The refusals in messages that their anchors alone would not put in force.
//!
//! - A refusal by a shared address is copied to its customers. The ids of the copies follow from
//!   the message, so a retry adds none.
//! - A past visit speaks for its visitor alone. Copies depend on the customers that are known at
//!   arrival, so they would make the history of a site depend on the order of its import.
//! - An undated line of an import has the id of every equal line before it. Its refusal is stated
//!   again if the customer has granted the consent since.
//! - The refusal of a public key gets no copy, but a note if it has no effect.

use std::collections::BTreeMap;

use acquaint_access::{Caller, Workspace};
use acquaint_api::ProfileKey;
use acquaint_api::tracking::{Note, Report, VerdictKind};
use acquaint_error::Error;
use acquaint_profile::rollup::StatementKey;
use acquaint_profile::{Flags, Interaction, Kind, MessageId, Trust, Value};
use acquaint_query::{Addressee, ReadContext};
use acquaint_replica::rollups::rollup_in;

use super::plan::after_all;
use super::{LOGIN, new_id};
use crate::Ingest;
use crate::admission::Permit;
use crate::named_contacts::without_name;
use crate::normalize::Normalizer;

/// The messages whose customers one read finds.
const READ_MESSAGES_MAX: usize = 128;
/// The number of copies at which a read ends earlier.
const READ_COPIES_MAX: usize = 256;
/// The prefix of the anonymous id that an import gives to a line with addresses only.
const CONTACT: &str = "contact-";
/// The channels on which an anonymous id names a visitor. RudderStack's apps say `mobile`.
const VISIT_CHANNELS: [&str; 3] = ["web", "app", "mobile"];
/// The age at arrival beyond which a visit is past.
const VISIT_AGE_MS_MAX: i64 = 86_400_000;

/// The refusals of one message.
pub(crate) struct Refusal {
    /// The index of the message in its request.
    pub(crate) index: usize,
    /// The event `Consent Updated` with the origin of the message, and without properties.
    draft: Interaction,
    purposes: Vec<String>,
    /// Whether the message speaks for an address, and not for a login or a visit.
    is_by_address: bool,
    /// Whether the message is an undated line, so that a duplicate can be a new refusal.
    is_renewable: bool,
}

impl Refusal {
    /// The refusals of a message, if they may need copies.
    pub(crate) fn of(workspace: &Workspace, index: usize, message: &Interaction) -> Option<Self> {
        let is_refusal = message.is_refusal()
            || message
                .tracked_event()
                .is_some_and(|event| workspace.story.aliases.is_opt_out(event));
        let is_line = message.message_id.is(MessageId::LINE);
        let is_contact = message.identifiers.iter().any(|one| one.value.starts_with(CONTACT));
        let is_past_visit = VISIT_CHANNELS.contains(&message.channel.as_str())
            && message.received.0 - message.time.0 > VISIT_AGE_MS_MAX;
        let is_by_address = message.identifiers.anchor().namespace.as_str() != LOGIN
            && (is_refusal && !is_past_visit || is_contact);
        let is_renewable = is_line && message.time == message.received;
        let is_of_server = message.trust == Trust::Server && (is_by_address || is_renewable);
        if !(is_of_server || message.trust == Trust::Public && is_refusal) {
            return None;
        }
        let purposes = rollup_in(workspace, message).ok()?.refused().map(str::to_owned).collect();
        let mut draft = Interaction {
            kind: Kind::Track,
            event: Some("Consent Updated".to_owned()),
            traits: BTreeMap::new(),
            properties: BTreeMap::new(),
            context: BTreeMap::new(),
            flags: Flags::NONE.with_rollup_version(message.flags.rollup_version()),
            ..message.clone()
        };
        draft.set_import_run(message.import_run());
        Some(Self { index, draft, purposes, is_by_address, is_renewable })
    }

    fn key(&self) -> ProfileKey {
        let anchor = self.draft.identifiers.anchor();
        let (namespace, value) = (anchor.namespace.as_str().to_owned(), anchor.value.clone());
        ProfileKey::Identifier { namespace, value }
    }

    /// Whether the refusal of a public key meets a server's decision under any anchor, or is by a
    /// shared address.
    fn is_kept_apart(&self, context: &ReadContext<'_>) -> Result<bool, Error> {
        match context.addressee(&self.key()) {
            Ok(customer) => {
                let mut known = customer.profile.rollup.consents.entries.keys();
                Ok(known.any(|key| !key.public && self.purposes.contains(&key.subject)))
            }
            Err(Error::Shared { .. }) => context.is_address(&self.key()),
            Err(Error::Refused { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// The interactions that put the refusals in force.
    fn copies(&self, context: &ReadContext<'_>) -> Result<Vec<Interaction>, Error> {
        let key = self.key();
        // The address can belong to another of the people whom a list names at it.
        let is_named = self.draft.identifiers.iter().any(|one| without_name(one).is_some());
        let customers = match context.profile(&key) {
            Ok(_) if self.is_renewable || is_named => vec![context.addressee(&key)?],
            Err(Error::Shared { .. }) if self.is_by_address => {
                context.sharers(&key)?.unwrap_or_default()
            }
            Ok(_) | Err(Error::Shared { .. } | Error::Refused { .. }) => Vec::new(),
            Err(error) => return Err(error),
        };
        let copies = customers.iter().flat_map(|customer| {
            self.purposes.iter().filter_map(move |purpose| self.copy(purpose, customer))
        });
        Ok(copies.collect())
    }

    /// The refusal of one purpose for a customer who lacks it.
    fn copy(&self, purpose: &str, customer: &Addressee) -> Option<Interaction> {
        let mut copy =
            Interaction { identifiers: customer.identifiers.clone(), ..self.draft.clone() };
        let key = StatementKey { subject: purpose.to_owned(), public: false };
        let held = customer.profile.rollup.consents.entries.get(&key);
        if self.is_renewable {
            if held.is_some_and(|held| !held.value.is_granted(copy.received)) {
                return None;
            }
            (copy.time, copy.message_id) = (after_all(copy.time, held), new_id(MessageId::COPY));
        } else if held.is_some_and(|held| held.message_id == copy.message_id) {
            return None;
        } else {
            let origin =
                format!("{}\n{}\n{purpose}", copy.message_id, self.draft.identifiers.anchor());
            copy.message_id = MessageId::derived_as(MessageId::COPY, origin.as_bytes());
        }
        copy.properties.insert("purpose".to_owned(), Value::String(key.subject));
        copy.properties.insert("granted".to_owned(), Value::Bool(false));
        Some(copy)
    }
}

/// The result of one read.
#[derive(Default)]
struct Copies {
    interactions: Vec<Interaction>,
    /// The index of the message of each interaction.
    indexes: Vec<usize>,
    /// The messages whose address has too many customers, with the limit in words.
    failures: Vec<(usize, String)>,
    /// The messages of a public key without effect.
    kept_apart: Vec<usize>,
    /// The refusals for the next read.
    rest: Vec<Refusal>,
}

impl Copies {
    fn read(context: &ReadContext<'_>, refusals: Vec<Refusal>) -> Result<Self, Error> {
        let mut found = Self { rest: refusals, ..Self::default() };
        for _ in 0..READ_MESSAGES_MAX {
            let has_room = found.interactions.len() < READ_COPIES_MAX;
            let Some(refusal) = found.rest.pop_if(|_| has_room) else { break };
            if refusal.draft.trust == Trust::Public {
                found.kept_apart.extend(refusal.is_kept_apart(context)?.then_some(refusal.index));
                continue;
            }
            match refusal.copies(context) {
                Err(Error::Shared { message, .. }) => found.failures.push((refusal.index, message)),
                copies => found.interactions.extend(copies?),
            }
            found.indexes.resize(found.interactions.len(), refusal.index);
        }
        Ok(found)
    }
}

impl Ingest {
    /// Stores the copies of the refusals of a stored request, and completes its report.
    pub(crate) async fn pass_on(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        mut refusals: Vec<Refusal>,
        permit: &mut Permit<'_>,
        report: &mut Report,
    ) -> Result<(), Error> {
        refusals.retain_mut(|refusal| {
            let verdict = &report.verdicts[refusal.index];
            refusal.is_renewable &= verdict.verdict == VerdictKind::Duplicate;
            match caller.is_public() {
                true => !verdict.notes.contains(&Note::KeptApart),
                false => refusal.is_renewable || refusal.is_by_address,
            }
        });
        // The messages are stored, so the error must be one that asks for a retry.
        let unknown = |error: Error| Error::Unavailable {
            message: format!("cannot pass a refusal on to its customers: {error}"),
        };
        if !refusals.is_empty() && !caller.is_public() {
            self.local.barrier().await.map_err(unknown)?;
        }
        while !refusals.is_empty() {
            let read = self.query.read_for_write(caller, |context| Copies::read(context, refusals));
            let Copies { interactions, indexes, failures, kept_apart, rest } =
                read.await.map_err(unknown)?;
            refusals = rest;
            kept_apart
                .into_iter()
                .for_each(|index| report.verdicts[index].notes.push(Note::KeptApart));
            for (index, reason) in failures {
                let verdict = &mut report.verdicts[index];
                match &mut verdict.detail {
                    Some(detail) => *detail = format!("{detail}; {reason}"),
                    None => {
                        verdict.notes.push(Note::FactNotTaken);
                        verdict.detail = Some(reason);
                    }
                }
            }
            if interactions.is_empty() {
                continue;
            }
            let stored = self
                .store_statements(caller, normalizer, interactions, permit)
                .await
                .map_err(unknown)?;
            report.position.groups.extend(stored.position.groups);
            for (index, copy) in indexes.into_iter().zip(stored.verdicts) {
                let verdict = &mut report.verdicts[index];
                let is_line =
                    verdict.message_id.as_ref().is_some_and(|id| id.starts_with(MessageId::LINE));
                if is_line && copy.verdict == VerdictKind::Accepted {
                    verdict.verdict = VerdictKind::Accepted;
                }
            }
        }
        Ok(())
    }
}
