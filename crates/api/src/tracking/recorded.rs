//! Messages of an export, which can be imported again.
//!
//! - Such a message is a line `{"interaction": {…}}` in place of a tracking message. It has the
//!   decisions of the node that first received it, because they depend on the sender and the time.
//! - A single message has no defaults, so those of a batch do not apply to it.

use super::{Message, MessageKind, Note, RejectReason, Rejection};
use crate::limits::EXPORTED_MESSAGE_BYTES_MAX;
use crate::profiles::{ExportedLine, InteractionBody};

/// The decisions of the node that first received a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recorded {
    /// The identifiers, each `namespace:value` in canonical form.
    pub identifiers: Vec<String>,
    /// The source.
    pub source: String,
    /// The trust class.
    pub trust: String,
    /// The place among the messages of its time, if it has one.
    pub sequence: Option<String>,
    /// The day of receipt, if it counts as evidence.
    pub received_on: Option<String>,
    /// Whether the source was in the list of order sources, if there was one.
    pub order_source: Option<bool>,
    /// Whether the opt-outs under its first identifier must reach the customers who have no copy of
    /// them. An export has these copies, so only a line with [`Self::LACKS_COPIES`] asks for it.
    pub lacks_copies: bool,
}

impl Recorded {
    /// The member of the context in which such a message has its annotation. Any other message
    /// loses a member of this name.
    pub const ANNOTATION: &str = "\0ann";
    /// The member of the context by which such a message asks for copies. It is not stored.
    pub const LACKS_COPIES: &str = "\0copies";
}

impl Message {
    /// Reads a message of an export. `None` if the text has another form.
    pub fn from_export(text: &[u8]) -> Option<Result<Self, Rejection>> {
        match ExportedLine::of(text)? {
            ExportedLine::Interaction(body) => Some(exported(body)),
            ExportedLine::Profile | ExportedLine::Fact(_) => None,
        }
    }
}

fn exported(text: &[u8]) -> Result<Message, Rejection> {
    let reject = |message_id, reason, detail: String| Err(Rejection { message_id, reason, detail });
    if text.len() > EXPORTED_MESSAGE_BYTES_MAX {
        let detail = format!(
            "exported message of {} bytes exceeds the limit of {EXPORTED_MESSAGE_BYTES_MAX} bytes",
            text.len()
        );
        return reject(None, RejectReason::TooLarge, detail);
    }
    // Numbers are read as they are: the first receipt has already made text of long ones.
    let mut body: InteractionBody = match serde_json::from_slice(text) {
        Ok(body) => body,
        Err(error) => {
            let detail = format!("invalid exported message: {error}");
            return reject(None, RejectReason::InvalidMember, detail);
        }
    };
    if !body.withheld.is_empty() {
        // Its identifiers are missing or masked, and would join strangers.
        let detail = "the exported message is incomplete: export it without a purpose, and with a \
                      token that sees identifiers";
        return reject(Some(body.message_id), RejectReason::InvalidMember, detail.to_owned());
    }
    let Some(kind) = MessageKind::parse(&body.kind) else {
        let detail = format!("unknown `type` of an exported message: `{}`", body.kind);
        return reject(Some(body.message_id), RejectReason::UnknownType, detail);
    };
    match body.annotation.take().and_then(|one| serde_json::to_value(one).ok()) {
        Some(annotation) => body.context.insert(Recorded::ANNOTATION.to_owned(), annotation),
        None => body.context.remove(Recorded::ANNOTATION),
    };
    let lacks_copies = body.context.remove(Recorded::LACKS_COPIES).is_some();
    let named = |kinds: &[MessageKind]| body.event.clone().filter(|_| kinds.contains(&kind));
    Ok(Message {
        kind,
        user_id: None,
        anonymous_id: None,
        previous_id: None,
        group_id: named(&[MessageKind::Group]),
        event: named(&[MessageKind::Track]),
        name: named(&[MessageKind::Page, MessageKind::Screen]),
        category: None,
        message_id: Some(body.message_id),
        channel: Some(body.channel),
        traits: body.traits.into_iter().collect(),
        properties: body.properties.into_iter().collect(),
        context: body.context.into_iter().collect(),
        identity_hash: None,
        timestamp: Some(body.time),
        original_timestamp: None,
        sent_at: None,
        // The node finds these again.
        notes: body
            .notes
            .into_iter()
            .filter(|note| !matches!(note, Note::FactNotTaken | Note::IdReused | Note::Revoked))
            .collect(),
        recorded: Some(Box::new(Recorded {
            identifiers: body.identifiers,
            source: body.source,
            trust: body.trust,
            sequence: body.sequence,
            received_on: body.received_on,
            order_source: body.order_source,
            lacks_copies,
        })),
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_line_of_an_export_is_one() {
        for (text, is_exported) in [
            (r#"{"interaction":{}}"#, true),
            (" {\"interaction\": {\"type\":\"page\"} } ", true),
            (r#"{"interaction":"click","type":"track"}"#, false),
            (r#"{"interaction":{},"type":"track","event":"e","userId":"u"}"#, false),
            (r#"{"type":"track","interaction":{}}"#, false),
            (r#"{"profile":{}}"#, false),
            (r#"{"fact":{}}"#, false),
            (r#"{"interactions":{}}"#, false),
            (r#"{"interaction":{}"#, false),
            ("{}", false),
            ("", false),
        ] {
            assert_eq!(Message::from_export(text.as_bytes()).is_some(), is_exported, "{text}");
        }
    }

    #[test]
    fn an_incomplete_message_is_rejected() {
        let line = json!({"interaction": {
            "messageId": "m", "type": "page", "channel": "web", "time": "2026-01-01T00:00:00.000Z",
            "identifiers": ["email:a***@example.com"], "source": "web", "trust": "server",
            "withheld": [{"field": "identifiers", "reason": "masked"}]}});
        let rejected = Message::from_export(line.to_string().as_bytes()).unwrap().unwrap_err();
        assert_eq!(rejected.reason, RejectReason::InvalidMember);
        assert_eq!(rejected.message_id.as_deref(), Some("m"));
    }

    #[test]
    fn a_message_keeps_its_members_and_its_decisions() {
        let line = json!({"interaction": {
            "profileId": "pf_x", "messageId": "m", "type": "page", "event": "Home", "channel": "web",
            "time": "2026-01-01T00:00:00.000Z", "identifiers": ["user_id:u"], "source": "web",
            "properties": {"n": 1.5}, "trust": "verified", "receivedOn": "2026-01-02",
            "orderSource": false, "notes": ["time_dropped", "fact_not_taken", "id_reused"]}});
        // A number is not read as text, however long it is.
        let text = line.to_string().replace("1.5", "150000000000000000000");
        let message = Message::from_export(text.as_bytes()).unwrap().unwrap();
        assert_eq!((message.name.as_deref(), &message.event), (Some("Home"), &None));
        assert!(message.properties["n"].is_number());
        assert_eq!(message.notes, [Note::TimeDropped]);
        let recorded = message.recorded.unwrap();
        assert_eq!((recorded.source.as_str(), recorded.trust.as_str()), ("web", "verified"));
        assert_eq!(recorded.received_on.as_deref(), Some("2026-01-02"));
        assert_eq!(recorded.order_source, Some(false));
    }
}
