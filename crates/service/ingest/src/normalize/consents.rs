//! The consents in a tracking message, as far as its time and its receivers depend on them.

use acquaint_api::tracking::{Message, MessageKind};
use acquaint_profile::reading::Aliases;
use acquaint_profile::{FactEvent, MessageId};
use serde_json::Value;

/// The start of the events with which Segment's consent tools report a decision.
const BANNER_EVENT: &str = "Segment Consent Preference";

/// The kinds of consents in a message.
pub(crate) struct Consents {
    pub(crate) has_grant: bool,
    pub(crate) has_opt_out: bool,
    /// Whether the message reports a decision as it is made. Other messages repeat a state of
    /// unknown age, and so does a line of an import.
    pub(crate) are_live: bool,
}

impl Consents {
    pub(crate) fn of(message: &Message, aliases: &Aliases) -> Self {
        let event = message.event.as_deref().filter(|_| message.kind == MessageKind::Track);
        let is_update = event.and_then(FactEvent::of) == Some(FactEvent::ConsentUpdated);
        let own = is_update.then(|| message.properties.get("granted")).flatten();
        let consent = message.context.get("consent");
        let categories = consent.and_then(|consent| consent["categoryPreferences"].as_object());
        let has = |granted| {
            let mut all = categories.into_iter().flat_map(|all| all.values()).chain(own);
            all.any(|one| *one == Value::Bool(granted))
        };
        let is_decision = is_update || event.is_some_and(is_banner);
        let are_live = is_decision && !is_imported(message);
        let is_opt_out = event.is_some_and(|event| aliases.is_opt_out(event));
        Self { has_grant: has(true), has_opt_out: has(false) || is_opt_out, are_live }
    }

    pub(crate) fn has_any(&self) -> bool {
        self.has_grant || self.has_opt_out
    }
}

/// Whether an event is the decision in a consent tool.
pub(crate) fn is_banner(event: &str) -> bool {
    event.starts_with(BANNER_EVENT)
}

/// Whether the message is a line of an import.
pub(crate) fn is_imported(message: &Message) -> bool {
    message.message_id.as_ref().is_some_and(|id| id.starts_with(MessageId::LINE))
        || is_undated(message)
}

/// Whether the sender says that the time of the message is not that of its consents.
pub(crate) fn is_undated(message: &Message) -> bool {
    message.context.get("undated") == Some(&Value::Bool(true))
}
