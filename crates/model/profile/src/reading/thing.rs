//! Things: the orders, payments, refunds, tickets and conversations that have an id.
//!
//! ```text
//! step that names nobody ─► name of its thing ◄─ messages of the customers who hold the thing
//! ```
//!
//! - Only a server makes a customer the holder of a thing.
//! - A step without a customer never begins a thing, and is never the customer's word.
//! - Names are frozen, because messages are stored under them.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;
use xxhash_rust::xxh3::xxh3_64;

use super::{
    CONVERSATION_IDS, ContactStep, MatterKind, MatterStep, ORDER_IDS, OrderStep, Reading, Role,
    Side, WORDS, is_unique,
};
use crate::{Identifier, IdentifierId, Interaction, Trust, Value, digest};

/// The start of the id that a connector gives a placement if its shop can move the order to another
/// customer. It follows the name of the connector.
const MOVABLE: &str = ":order:";
/// The letters of a made id. Without digits, no mask takes it for a phone number.
const LETTERS: &[u8; 16] = b"bcdfghjkmnpqrstz";
/// Their number in an id.
const ID_LETTERS: u32 = 7;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Order,
    Payment,
    Refund,
    Ticket,
    Conversation,
}

/// The relation of a message to a thing. Steps come last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Tie {
    /// Its customer places the order.
    Places,
    /// The same, and a later placement for another customer moves the order.
    PlacesMovable,
    /// It is any other message of a customer about an order, a payment or a refund.
    Concerns,
    /// Its customer has the ticket or the conversation.
    Joins,
    /// The ticket or the conversation moves away from its customer.
    Leaves,
    /// It is revoked, so only an erasure follows it.
    Revoked,
    /// It names nobody.
    Step,
    /// It names nobody, and the ticket or the conversation moves.
    MovingStep,
}

/// The hashes by which a step is recognised as the copy of a message that names its customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fingerprint {
    /// That of the standard name of the event.
    pub event: [u8; 4],
    /// That of the message id. None for a turn of a conversation that has no words.
    pub message: Option<[u8; 4]>,
}

/// The entry of a message in the index of things.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ThingEntry {
    /// The name of the thing, such as `order/shop/1001`.
    pub name: String,
    /// The relation of the message to it.
    pub tie: Tie,
    /// The fingerprint of the message.
    pub fingerprint: Fingerprint,
}

impl Kind {
    fn as_str(self) -> &'static str {
        match self {
            Self::Order => "order",
            Self::Payment => "payment",
            Self::Refund => "refund",
            Self::Ticket => "ticket",
            Self::Conversation => "conversation",
        }
    }

    /// The name of the thing with this id. Unlike a customer's vendor id, it has no colon.
    fn name(self, system: &str, id: &str) -> String {
        let escaped = |text: &str| text.replace('%', "%25").replace('/', "%2F").replace(':', "%3A");
        let name = match is_unique(id) {
            true => format!("{}/{}", self.as_str(), escaped(id)),
            false => format!("{}/{}/{}", self.as_str(), escaped(system), escaped(id)),
        };
        // The steps have it as an identifier, which is in this form.
        if name.is_ascii() { name } else { name.nfc().collect() }
    }
}

impl Tie {
    /// All ties, in the order of their numbers in keys.
    pub const ALL: [Self; 8] = [
        Self::Places,
        Self::PlacesMovable,
        Self::Concerns,
        Self::Joins,
        Self::Leaves,
        Self::Revoked,
        Self::Step,
        Self::MovingStep,
    ];

    /// Whether its message names nobody.
    pub fn is_step(self) -> bool {
        self >= Self::Step
    }
}

impl Fingerprint {
    fn of(reading: &Reading<'_>) -> Self {
        let hash = |text: &str| {
            let [a, b, c, d, ..] = digest::plain(b"acquaint fingerprint 1", text.as_bytes());
            [a, b, c, d]
        };
        let is_bare = matches!(reading.role, Role::Contact(_)) && reading.value(WORDS).is_none();
        let message = (!is_bare).then(|| hash(reading.interaction.message_id.as_str()));
        Self { event: hash(&reading.event), message }
    }

    /// Whether a step with this fingerprint adds nothing to a message of the same thing and time.
    pub fn repeats(self, own: Self) -> bool {
        self.event == own.event && (self.message.is_none() || self.message == own.message)
    }
}

impl ThingEntry {
    /// The key of its thing in the index. Replicas compute it, so it needs no secret.
    pub fn thing(&self) -> IdentifierId {
        IdentifierId(digest::plain(b"acquaint thing 1", self.name.as_bytes()))
    }
}

/// Whether a vendor id is the name of a thing.
pub fn is_name_of_thing(value: &str) -> bool {
    value.contains('/') && !value.contains(':')
}

impl Interaction {
    /// Whether it comes from a shop that reports a moved order only under its new customer.
    pub fn may_move_order(&self) -> bool {
        let own = self.message_id.as_str().strip_prefix(self.source.as_str());
        self.trust == Trust::Server && own.is_some_and(|own| own.starts_with(MOVABLE))
    }
}

impl<'a> Reading<'a> {
    /// The name of the thing of a step that needs no customer.
    pub fn thing_of_step(&self) -> Option<String> {
        let id = |kind, names: &[&str]| Some((kind, self.id(names)?));
        let conversation = || id(Kind::Conversation, CONVERSATION_IDS);
        let (kind, id): (Kind, Cow<'_, str>) = match self.role {
            Role::Order(OrderStep::Placed)
            | Role::Matter(_, MatterStep::Opened)
            | Role::Contact(ContactStep::Started) => None,
            Role::Order(_) => id(Kind::Order, self.order_ids()),
            Role::Failure if self.event == "refund_failed" => id(Kind::Order, ORDER_IDS)
                .or_else(|| id(Kind::Payment, &["payment_id"]))
                .or_else(|| id(Kind::Refund, &["refund_id"])),
            Role::Failure => id(Kind::Order, ORDER_IDS),
            _ if self.side() == Some(Side::Customer) => None,
            Role::Matter(kind @ MatterKind::Ticket, _) => {
                id(Kind::Ticket, kind.ids()).or_else(conversation)
            }
            // Without a side, the words can be those of the customer.
            Role::Contact(ContactStep::Message) if self.side().is_none() => None,
            Role::Contact(_) => conversation().or_else(|| id(Kind::Ticket, &["ticket_id"])),
            _ => None,
        }?;
        Some(kind.name(&self.system(), &id))
    }

    /// The id of a matter that is opened without one. It depends only on the message id.
    pub fn made_matter_id(&self) -> Option<String> {
        let Role::Matter(kind, MatterStep::Opened) = self.role else { return None };
        let has_id = self.id(kind.ids()).is_some()
            || kind == MatterKind::Ticket && self.id(CONVERSATION_IDS).is_some();
        (!has_id).then(|| {
            let hash = xxh3_64(self.interaction.message_id.as_str().as_bytes());
            let letters =
                (0..ID_LETTERS).map(|at| char::from(LETTERS[(hash >> (4 * at)) as usize % 16]));
            format!("{}-{}", &kind.as_str()[..1], String::from_iter(letters))
        })
    }

    /// Whether it ends a case only because that has moved to another customer.
    pub fn is_move(&self) -> bool {
        let is_end = matches!(
            self.role,
            Role::Matter(_, MatterStep::Closed) | Role::Contact(ContactStep::Ended)
        );
        is_end && self.value(&["moved"]) == Some(&Value::Bool(true))
    }

    /// Its entries in the index of things. Only a notable message of a server has any.
    pub fn things(&self) -> Vec<ThingEntry> {
        if self.is_public() || self.role.shelf().is_none() {
            return Vec::new();
        }
        let entry = |name, tie| ThingEntry { name, tie, fingerprint: Fingerprint::of(self) };
        if self.interaction.is_by_id() {
            // A revoked step is still a record about the customer, but it moves nothing.
            let moves = self.is_move() && !self.interaction.is_taken_back();
            let name = self.interaction.identifiers.anchor().value.clone();
            return vec![entry(name, if moves { Tie::MovingStep } else { Tie::Step })];
        }
        // A visitor can dictate a statement to an agent, and so name the ticket of another.
        if self.is_statement() {
            return Vec::new();
        }
        let mut entries = Vec::new();
        for (kind, id) in self.held_ids() {
            let name = id.map(|id| kind.name(&self.system(), &id));
            // No step can be stored under a longer name.
            let name = name.filter(|name| name.len() <= Identifier::BYTES_MAX);
            entries.extend(name.map(|name| entry(name, self.tie_to(kind))));
        }
        entries
    }

    /// The ids in a message that names its customer, by the kinds of their things.
    fn held_ids(&self) -> Vec<(Kind, Option<Cow<'a, str>>)> {
        let payment = || (Kind::Payment, self.id(&["payment_id"]));
        let refund = || (Kind::Refund, self.id(&["refund_id"]));
        match self.role {
            Role::Order(_) => vec![(Kind::Order, self.id(self.order_ids())), payment(), refund()],
            Role::Matter(kind @ MatterKind::Ticket, _) => {
                let ticket = self.id(kind.ids()).or_else(|| self.made_matter_id().map(Cow::Owned));
                vec![(Kind::Ticket, ticket), (Kind::Conversation, self.id(CONVERSATION_IDS))]
            }
            Role::Matter(..) => Vec::new(),
            Role::Contact(_) => vec![
                (Kind::Ticket, self.id(&["ticket_id"])),
                (Kind::Conversation, self.id(CONVERSATION_IDS)),
            ],
            _ => vec![payment(), refund()],
        }
    }

    fn tie_to(&self, kind: Kind) -> Tie {
        let places = self.role == Role::Order(OrderStep::Placed);
        match kind {
            _ if self.interaction.is_taken_back() => Tie::Revoked,
            Kind::Ticket | Kind::Conversation if self.is_move() => Tie::Leaves,
            Kind::Ticket | Kind::Conversation => Tie::Joins,
            Kind::Order if places && self.interaction.may_move_order() => Tie::PlacesMovable,
            Kind::Order if places => Tie::Places,
            Kind::Order | Kind::Payment | Kind::Refund => Tie::Concerns,
        }
    }
}
