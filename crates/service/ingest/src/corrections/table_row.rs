//! The messages of a run that an earlier export can contradict, and what they are about.

use acquaint_api::imports::{SNAPSHOT_MEMBER, STATE_MEMBER, TABLE_MEMBER};
use acquaint_api::tracking::{Message, MessageKind, VerdictKind};
use acquaint_profile::reading::{ID_SYSTEM, id_of};
use acquaint_profile::{IdentifierId, Interaction, Kind, MessageId, Value};
use acquaint_storage::command::IngestMessage;

/// The start of the id of a correction. It is that of a line too.
pub(super) const CORRECTION: &str = "line-correction-";

/// A ticket, a subscription or an order of one customer.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Thing {
    property: &'static str,
    id: String,
    system: Option<Value>,
}

impl Thing {
    fn of(step: &Interaction) -> Option<Self> {
        let names: &[&'static str] = match step.tracked_event()?.split_once(' ')?.0 {
            "Ticket" => &["ticket_id"],
            "Subscription" => &["subscription_id", "plan"],
            "Order" => &["order_id"],
            _ => return None,
        };
        names.iter().find_map(|&property| {
            let id = id_of(step.properties.get(property)?)?.into_owned();
            Some(Self { property, id, system: step.properties.get(ID_SYSTEM).cloned() })
        })
    }
}

/// The contact or the thing that an imported message is about.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    Contact,
    Thing(Thing),
}

impl Subject {
    pub(super) fn of(interaction: &Interaction) -> Option<Self> {
        let is_derived = interaction.message_id.is(MessageId::LINE);
        if interaction.kind == Kind::Identify {
            let is_of_snapshot = interaction.context.contains_key(SNAPSHOT_MEMBER);
            return (is_derived && !is_of_snapshot).then_some(Self::Contact);
        }
        let is_imported = is_derived || interaction.context.contains_key(STATE_MEMBER);
        is_imported.then(|| Thing::of(interaction)).flatten().map(Self::Thing)
    }
}

/// A message of an import that says how a contact or a thing is now.
pub(crate) struct TableRow {
    /// The index in its batch.
    pub(super) index: usize,
    pub(super) message: Message,
    pub(super) id: MessageId,
    pub(super) anchor: IdentifierId,
    pub(super) subject: Subject,
}

impl TableRow {
    /// A copy of a message of a run, if it can be one. The message loses the name of its table,
    /// unless it is a correction, so that equal rows are stored alike.
    pub(crate) fn candidate(message: &mut Message) -> Option<Message> {
        let is_contact = message.kind == MessageKind::Identify;
        if message.recorded.is_some() || !is_contact && !message.context.contains_key(STATE_MEMBER)
        {
            return None;
        }
        let copy = message.clone();
        if !message.message_id.as_ref().is_some_and(|id| id.starts_with(CORRECTION)) {
            message.context.remove(TABLE_MEMBER);
        }
        Some(copy)
    }

    pub(crate) fn of(index: usize, message: Message, normalized: &IngestMessage) -> Option<Self> {
        let subject = Subject::of(&normalized.interaction)?;
        let id = normalized.interaction.message_id.clone();
        Some(Self { index, message, id, anchor: normalized.anchor, subject })
    }

    /// Whether an earlier export can still prevail after this verdict.
    pub(super) fn is_in_doubt(&self, verdict: VerdictKind) -> bool {
        match verdict {
            VerdictKind::Duplicate => true,
            // A new contact is the latest one. A new step can have the time of its row.
            VerdictKind::Accepted => self.subject != Subject::Contact,
            VerdictKind::Rejected => false,
        }
    }
}
