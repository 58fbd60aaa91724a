//! Gives the messages of old connectors the marks that today's presets write.
//!
//! | messages | amendment |
//! |---|---|
//! | of Chatwoot and Intercom, and a number in a profile of Zendesk | `context.typedByVisitor` |
//! | Intercom's grant | the event `Opt-In Requested` |
//! | the steps of a Zendesk ticket without a public comment | `properties.internal` |
//! | the note of a refund in Shopify | `internal_reason` in place of `reason` |
//! | the text of a mail among staff | `summary` in place of `text` |
//! | an imported order with a derived id | the flag by which it counts beside those of pages |
//!
//! - The id, the time, the identifiers and the trust of a message stay, and so does its strand.
//! - An amended message is not amended again.

mod message;
#[cfg(test)]
mod tests;
mod trust;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use acquaint_config::Config;
use acquaint_profile::{FactEvent, Interaction, MessageId};

use self::message::Message;

pub(crate) use message::insert;
pub(crate) use trust::SourceTrust;

const TYPED: &str = "typedByVisitor";
const INTERNAL: &str = "internal";
/// The private tickets that are remembered. The steps of one follow each other closely.
const TICKETS_MAX: usize = 262_144;

/// A system whose preset has changed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum System {
    Chatwoot,
    Intercom,
    Shopify,
    Zendesk,
}

impl System {
    fn named(name: &str) -> Option<Self> {
        match name {
            "chatwoot" => Some(Self::Chatwoot),
            "intercom" => Some(Self::Intercom),
            "shopify" => Some(Self::Shopify),
            "zendesk" => Some(Self::Zendesk),
            _ => None,
        }
    }

    /// The system that has sent a message, as far as its content shows that.
    fn of(message: &impl Message) -> Option<Self> {
        let of_id = |id: &str| Self::named(id.split_once(':')?.0.trim_end_matches("-conversation"));
        // A guest of a shop has no vendor id. No other preset lists the products of a refund.
        let is_refund =
            || ["refund_id", "products"].iter().all(|one| message.property(one).is_some());
        let named = message.vendor_ids().into_iter().find_map(of_id);
        named.or_else(|| is_refund().then_some(Self::Shopify))
    }
}

/// A connector of the configuration.
#[derive(Clone, Copy)]
struct Connector {
    /// None for another preset, and for a mapping of the operator, which has not changed.
    system: Option<System>,
    /// Whether the system checks the addresses that its visitors type.
    is_verified: bool,
}

/// The amendments for one workspace. Without a configuration, the content of a message decides.
#[derive(Default)]
pub(crate) struct Amendments {
    connectors: BTreeMap<String, Connector>,
    /// The source and the id of each ticket that has had no public comment so far.
    private_tickets: Mutex<BTreeSet<(String, String)>>,
}

impl Amendments {
    /// Those for the connectors of a configured workspace.
    pub(crate) fn new(config: &Config, workspace: &str) -> Self {
        let own = config.workspaces.iter().filter(|one| one.name == workspace);
        let connectors = own.flat_map(|one| &one.connectors).map(|one| {
            let preset = one.preset.as_deref().filter(|_| one.mapping.is_none());
            let is_verified = one.options.get("verified").and_then(toml::Value::as_bool);
            let system = preset.and_then(System::named);
            (one.name.clone(), Connector { system, is_verified: is_verified == Some(true) })
        });
        Self { connectors: connectors.collect(), ..Self::default() }
    }

    /// Amends an interaction, and returns whether it has changed. Those of one anchor must come in
    /// the order of their times.
    pub(crate) fn interaction(&self, interaction: &mut Interaction) -> bool {
        self.amend(interaction)
    }

    /// The same for the object in a line of an export.
    pub(crate) fn line(&self, interaction: &mut serde_json::Value) -> bool {
        self.amend(interaction)
    }

    fn amend(&self, message: &mut impl Message) -> bool {
        if hide_staff_mail(message) || mark_imported_order(message) {
            return true;
        }
        // A connector begins the id of each message with its name. An import does not.
        let rest = message.id().strip_prefix(message.source());
        if !rest.is_some_and(|rest| rest.starts_with(':')) {
            return false;
        }
        let by_content = || Connector { system: System::of(message), is_verified: false };
        let configured = self.connectors.get(message.source()).copied();
        let Connector { system, is_verified } = configured.unwrap_or_else(by_content);
        match system {
            Some(System::Chatwoot) if !is_verified => claim_address(message),
            Some(System::Intercom) if !is_verified => {
                let was_grant = request_opt_in(message);
                claim_address(message) || was_grant
            }
            Some(System::Shopify) => hide_refund_note(message),
            Some(System::Zendesk) if message.event().is_some() => self.hide_private_step(message),
            Some(System::Zendesk) => {
                !is_verified && message.has_trait("phone") && mark_typed(message)
            }
            Some(System::Chatwoot | System::Intercom) | None => false,
        }
    }

    /// Marks the steps of a ticket from its opening up to its first public comment.
    fn hide_private_step(&self, step: &mut impl Message) -> bool {
        let Some(ticket) = step.property("ticket_id") else { return false };
        let ticket = (step.source().to_owned(), ticket.to_string());
        let mut private = self.private_tickets.lock().unwrap_or_else(PoisonError::into_inner);
        match step.event() {
            // The preset has always left out the description of a private ticket.
            Some("Ticket Opened") if step.property("text").is_none() => {
                if private.len() == TICKETS_MAX {
                    private.clear();
                }
                private.insert(ticket.clone());
            }
            Some("Ticket Replied") => drop(private.remove(&ticket)),
            _ => {}
        }
        let lacks_mark = private.contains(&ticket) && step.property(INTERNAL).is_none();
        if lacks_mark {
            step.mark_properties(INTERNAL);
        }
        lacks_mark
    }
}

/// An import says nothing about who reports new orders.
fn mark_imported_order(message: &mut impl Message) -> bool {
    let is_imported_order = message.id().starts_with(MessageId::LINE)
        && message.event().and_then(FactEvent::of) == Some(FactEvent::OrderCompleted);
    is_imported_order && message.mark_order_source()
}

/// Makes the address in a message of a chat a claim.
fn claim_address(message: &mut impl Message) -> bool {
    let names_customer = message.has_context("externalIds") || message.has_context("traits");
    // A text proves the number that it comes from.
    let is_text = matches!(message.channel(), "sms" | "whatsapp")
        && message.has_trait("phone")
        && !message.has_trait("email");
    (names_customer || message.event().is_none()) && !is_text && mark_typed(message)
}

fn mark_typed(message: &mut impl Message) -> bool {
    let lacks_mark = !message.has_context(TYPED);
    message.mark_context(TYPED);
    lacks_mark
}

/// A visitor who has typed the address of another person must not lift their opt-out.
fn request_opt_in(message: &mut impl Message) -> bool {
    let is_grant = message.event() == Some("Consent Updated")
        && message.property("granted") == Some(true.into());
    if is_grant {
        message.replace_event("Opt-In Requested");
    }
    is_grant
}

fn hide_refund_note(message: &mut impl Message) -> bool {
    let is_note = message.property("refund_id").is_some()
        && message.property("reason").is_some_and(|reason| reason != "the refund has failed");
    if is_note {
        message.rename_property("reason", "internal_reason");
    }
    is_note
}

/// The copy of a reply for its whole thread has words only if no customer has received them.
fn hide_staff_mail(message: &mut impl Message) -> bool {
    let is_among_staff = message.event() == Some("Email Sent")
        && message.id().ends_with("-thread")
        && message.id().contains("mail-")
        && message.property("text").is_some();
    if is_among_staff {
        message.rename_property("text", "summary");
    }
    is_among_staff
}
