//! Keeps erased people and expired messages out, before their bytes reach a log.
//!
//! | message | effect |
//! |---|---|
//! | has a tombstone, which suppresses or is later than any of its times | is rejected |
//! | was removed by an erasure, also under a shared identifier | is a duplicate |
//! | has a tombstone, and can be of any age | is rejected until the person has returned |
//! | has a tombstone, and a grant of unknown age that the person had refused | loses the grant |
//! | is older than a tombstone whose identifier is only in its texts | loses the identifier |

use acquaint_api::tracking::{Note, RejectReason, Rejection};
use acquaint_mentions::{in_texts, remove_from_texts};
use acquaint_profile::{Flags, Identifier, IdentifierId, Timestamp, WIDE_PURPOSES, purpose_key};
use acquaint_replica::{Erasures, WorkspaceErasures};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::{MessagePrefix, Tombstone};
use acquaint_storage::{InteractionId, MessageHash};

use super::time::SenderTime;
use super::{Normalized, Normalizer, erased_grants};
use crate::expiry;

/// The relation of an admitted message to the erasures.
#[derive(Default)]
pub(crate) enum Standing {
    /// None.
    #[default]
    Free,
    /// An erasure has removed it. It is not stored again.
    Removed,
    /// It is stored only if one of these erased identifiers has a message again.
    NeedsReturn(Vec<Identifier>),
}

/// An identifier of a message with its tombstone, and the id under which that is kept.
type Marked<'m> = (&'m Identifier, IdentifierId, Tombstone);

impl Normalizer<'_> {
    /// Applies the erasures and the retention to a message.
    pub(crate) fn admit(
        &self,
        erasures: &Erasures,
        sent: SenderTime,
        mut one: Normalized,
    ) -> Result<(Normalized, Standing), Rejection> {
        let fenced = erasures.read(self.workspace.id, |own| self.fence(own, sent, &mut one));
        let (fenced, mut rejection) = (fenced.unwrap_or(Ok(Standing::Free)), None);
        if let Err(detail) = fenced {
            rejection = Some((RejectReason::Erased, detail));
        } else if let Some(retention) = &self.workspace.retention
            && expiry::is_expired(self.workspace, retention, &one.message.interaction)
        {
            let interaction = &mut one.message.interaction;
            // A link may carry an opt-out to its customer. The next sweep decides on it.
            if !expiry::reduce(self.workspace, interaction) && interaction.identifiers.len() == 1 {
                rejection =
                    Some((RejectReason::Expired, "the message is older than the retention period"));
            }
            one.matter_id = None;
            if !one.notes.contains(&Note::Reduced) {
                one.notes.push(Note::Reduced);
            }
        }
        let Some((reason, detail)) = rejection else {
            return Ok((one, fenced.unwrap_or_default()));
        };
        let message_id = Some(one.message.interaction.message_id.to_string());
        Err(Rejection { message_id, reason, detail: detail.to_owned() })
    }

    /// Whether a tombstone rejects a message.
    pub(crate) fn is_erased(&self, erasures: &Erasures, message: &IngestMessage) -> bool {
        let is_erased = erasures.read(self.workspace.id, |own| {
            let rejects =
                |tombstone: &Tombstone| tombstone.rejects(message.interaction.time, message.by_day);
            self.marked(own, message).iter().any(|(_, _, tombstone)| rejects(tombstone))
        });
        is_erased == Some(true)
    }

    /// The error is the detail of a rejection.
    fn fence(
        &self,
        own: &WorkspaceErasures,
        sent: SenderTime,
        one: &mut Normalized,
    ) -> Result<Standing, &'static str> {
        let IngestMessage { interaction, anchor, strand, by_day, .. } = &one.message;
        let time = sent.earliest.map_or(interaction.time, |sent| sent.min(interaction.time));
        let mut marked = self.marked(own, &one.message);
        if marked.iter().any(|(_, _, tombstone)| tombstone.rejects(time, *by_day)) {
            return Err("the message names an erased person");
        }
        let id = || InteractionId::of(MessageHash::of(interaction.message_id.as_str()), strand);
        if own.has_removed(*anchor, || id().into())
            || own.has_removed(*anchor, || MessagePrefix::first_half(id()))
        {
            return Ok(Standing::Removed);
        }
        // Another customer can log in on the device of an erased person. The id that an import
        // derives is no device, and is the only tombstone of a person at a shared address.
        marked.retain(|(one, _, tombstone)| *by_day || !tombstone.is_device || is_derived(one));
        let mut standing = Standing::Free;
        if sent.is_unknown && !marked.is_empty() {
            let settled = marked.iter().filter(|(_, _, tombstone)| !own.is_pending(tombstone));
            standing = Standing::NeedsReturn(settled.map(|(one, ..)| (*one).clone()).collect());
        }
        let ids = Vec::from_iter(marked.into_iter().map(|(_, id, _)| id));
        if !ids.is_empty() {
            erased_grants::withhold(one, |purpose| {
                let mut names = vec![purpose_key(purpose)];
                let covers = |wide: &&str| self.workspace.consent_purposes.covers(wide, purpose);
                names.extend(WIDE_PURPOSES.into_iter().filter(covers).map(purpose_key));
                let mut pseudonyms = names.iter().map(|name| self.workspace.secret.pseudonym(name));
                pseudonyms.any(|name| ids.iter().any(|id| own.had_refused(*id, &name)))
            })?;
        }
        if own.before(None).next().is_some_and(|(latest, _)| time <= latest) {
            self.clean_texts(own, time, one);
        }
        Ok(standing)
    }

    fn marked<'m>(&self, own: &WorkspaceErasures, message: &'m IngestMessage) -> Vec<Marked<'m>> {
        let identifiers = message.interaction.identifiers.iter().zip(&message.identifiers);
        let ids = identifiers.flat_map(|(one, hashed)| {
            [Some(IdentifierId(hashed.id.0)), self.workspace.matching_id(one)].map(|id| (one, id))
        });
        ids.filter_map(|(one, id)| Some((one, id?, *own.tombstones.get(&id?)?))).collect()
    }

    /// Does to a late message of somebody else what the erasure would have done.
    fn clean_texts(&self, own: &WorkspaceErasures, time: Timestamp, one: &mut Normalized) {
        let is_erased = |one: &Identifier| {
            own.tombstones
                .get(&self.workspace.common_id(one))
                .is_some_and(|tombstone| time <= tombstone.time)
        };
        let interaction = &mut one.message.interaction;
        let erased = in_texts(self.workspace, interaction, &is_erased).identifiers;
        if !erased.is_empty() {
            remove_from_texts(self.workspace, interaction, &Vec::from_iter(&erased));
            one.note(Flags::VALUE_DROPPED, Note::ValueDropped);
        }
    }
}

/// Whether an import has derived the identifier from the others of its row.
fn is_derived(identifier: &Identifier) -> bool {
    identifier.namespace.as_str() == "anonymous_id" && identifier.value.starts_with("contact-")
}

impl Normalized {
    /// Records an omission.
    pub(super) fn note(&mut self, flag: Flags, note: Note) {
        self.message.interaction.flags |= flag;
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }
}
