//! A tracking message, as the SDKs send it.
//!
//! The parser accepts the differences between the SDKs:
//!
//! - `null` counts as absent, and a number as an id is converted to text. Whole numbers beyond 64
//!   bits are text everywhere, so that they keep their digits.
//! - Unused members (`_metadata`, `integrations`, `writeKey`) are ignored.
//! - An identifier of another type (a list, an object, a boolean) is left out, with a note.
//! - Any other used member of a wrong type rejects the message, so that no data is lost silently.

use std::fmt;

use serde_json::{Map, Value};

use super::json::{self, ReadJson, read_json};
use super::{Note, Recorded, RejectReason, Rejection};
use crate::limits::{MESSAGE_BYTES_MAX, MESSAGE_ID_CHARS_MAX};

/// The type of a message: one of the six calls of the tracking API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MessageKind {
    /// Identifies a customer.
    Identify,
    /// Reports an event.
    Track,
    /// Reports a page view.
    Page,
    /// Reports a screen view in an app.
    Screen,
    /// Adds a customer to a group.
    Group,
    /// Links two ids of a customer.
    Alias,
}

impl MessageKind {
    /// The text of the kind, as in `type`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Identify => "identify",
            Self::Track => "track",
            Self::Page => "page",
            Self::Screen => "screen",
            Self::Group => "group",
            Self::Alias => "alias",
        }
    }

    /// Returns the kind with this text.
    pub fn parse(text: &str) -> Option<Self> {
        [Self::Identify, Self::Track, Self::Page, Self::Screen, Self::Group, Self::Alias]
            .into_iter()
            .find(|kind| kind.as_str() == text)
    }
}

impl fmt::Display for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// A message with its original members. No value is canonical yet.
#[derive(Debug, Clone, PartialEq)]
pub struct Message {
    /// The type.
    pub kind: MessageKind,
    /// `messageId`, at most 100 characters.
    pub message_id: Option<String>,
    /// `userId`.
    pub user_id: Option<String>,
    /// `anonymousId`.
    pub anonymous_id: Option<String>,
    /// `previousId` of an alias.
    pub previous_id: Option<String>,
    /// `groupId` of a group call.
    pub group_id: Option<String>,
    /// `event` of a track call.
    pub event: Option<String>,
    /// `name` of a page or screen.
    pub name: Option<String>,
    /// `category` of a page or screen.
    pub category: Option<String>,
    /// The top-level `channel`, which some SDKs send in addition to `context.channel`.
    pub channel: Option<String>,
    /// `traits`.
    pub traits: Map<String, Value>,
    /// `properties`.
    pub properties: Map<String, Value>,
    /// `context`, with the defaults of the batch, without `identityHash`.
    pub context: Map<String, Value>,
    /// `context.identityHash`, which proves the `userId`. It is a credential, so it is in no other
    /// member, and is never stored.
    pub identity_hash: Option<String>,
    /// The unparsed `timestamp`.
    pub timestamp: Option<String>,
    /// The unparsed `originalTimestamp`.
    pub original_timestamp: Option<String>,
    /// The unparsed `sentAt` of the message, else of the batch.
    pub sent_at: Option<String>,
    /// Notes on the values that the parser left out.
    pub notes: Vec<Note>,
    /// The decisions of the node that first received the message. Only a message of an export has
    /// them, and only a caller with the scope `restore` can send it.
    pub recorded: Option<Box<Recorded>>,
}

/// Parses the text of one message within its size limit.
///
/// # Errors
///
/// Rejects text that is too large or not valid JSON.
pub fn parse_message(text: &[u8]) -> Result<ReadJson, Rejection> {
    if text.len() > MESSAGE_BYTES_MAX {
        // Only the id is parsed: the whole message can take a hundred times its size.
        let members = json::members(text).unwrap_or_default();
        let id = members.iter().rfind(|(name, id)| name == "messageId" && id.starts_with(b"\""));
        let id = id.and_then(|(_, id)| Some(read_json(id).ok()?.value.as_str()?.to_owned()));
        let id = id.filter(|id| id.chars().count() <= MESSAGE_ID_CHARS_MAX);
        let detail = format!(
            "message of {} bytes exceeds the limit of {MESSAGE_BYTES_MAX} bytes",
            text.len()
        );
        return Err(reject(id, RejectReason::TooLarge, detail));
    }
    read_json(text).map_err(|error| {
        reject(None, RejectReason::InvalidJson, format!("invalid JSON in the message: {error}"))
    })
}

impl Message {
    /// The member of the context with the time that an event has if it is an opt-out, by which an
    /// import states the end of a day. It is not stored.
    pub const OPT_OUT_TIME: &str = "optOutTimestamp";

    /// The detail of the rejection of a message that names no customer.
    pub const WITHOUT_IDENTIFIER: &str =
        "missing identifier: a message requires `userId` or `anonymousId`";

    /// Reads a message of a batch from the text of a JSON object.
    ///
    /// # Errors
    ///
    /// Rejects text that is too large, not valid JSON, or not a message.
    pub fn from_text(text: &str) -> Result<Self, Rejection> {
        match Self::from_export(text.as_bytes()) {
            Some(exported) => exported,
            None => Self::from_read(parse_message(text.as_bytes())?, None),
        }
    }

    /// Reads a message as [`Message::from_json`] does, with a note if its text was repaired.
    ///
    /// # Errors
    ///
    /// Rejects JSON that is not a valid message.
    pub fn from_read(read: ReadJson, kind: Option<MessageKind>) -> Result<Self, Rejection> {
        let mut message = Self::from_json(read.value, kind)?;
        if read.is_repaired {
            message.notes.push(Note::ValueDropped);
        }
        Ok(message)
    }

    /// Reads a message from JSON. The endpoint gives the `kind`; in a batch, the member `type`
    /// does.
    ///
    /// # Errors
    ///
    /// Rejects JSON that is not a valid message.
    pub fn from_json(value: Value, kind: Option<MessageKind>) -> Result<Self, Rejection> {
        let message = Self::unchecked(value, kind)?;
        message.check_identifiers()?;
        message.check_event()?;
        Ok(message)
    }

    /// Reads a message that the mapping of a connector has made. It needs neither `userId` nor
    /// `anonymousId`: an address, a number or a vendor id can name its customer.
    ///
    /// # Errors
    ///
    /// Rejects text that is too large, not valid JSON, or not a message.
    pub fn from_connector(text: &[u8]) -> Result<Self, Rejection> {
        let read = parse_message(text)?;
        let mut message = Self::unchecked(read.value, None)?;
        if message.kind == MessageKind::Alias {
            message.check_identifiers()?;
        }
        message.check_event()?;
        message.notes.extend(read.is_repaired.then_some(Note::ValueDropped));
        Ok(message)
    }

    /// Reads a message that may lack required members.
    fn unchecked(value: Value, kind: Option<MessageKind>) -> Result<Self, Rejection> {
        let Value::Object(mut members) = value else {
            return Err(reject(
                None,
                RejectReason::NotAnObject,
                "invalid message: expected a JSON object",
            ));
        };
        let message_id = take_message_id(&mut members)?;
        Self::from_members(members, kind, message_id.clone()).map_err(|mut rejection| {
            rejection.message_id = message_id;
            rejection
        })
    }

    fn from_members(
        mut members: Map<String, Value>,
        kind: Option<MessageKind>,
        message_id: Option<String>,
    ) -> Result<Self, Rejection> {
        let kind = match kind {
            Some(kind) => kind,
            None => take_kind(&mut members)?,
        };
        let members = &mut members;
        let mut context = take_map(members, "context")?;
        let mut notes = Vec::new();
        let mut take_id = |members: &mut _, name| {
            let id = take_id(members, name);
            if id.is_err() && !notes.contains(&Note::PlaceholderDropped) {
                notes.push(Note::PlaceholderDropped);
            }
            id.unwrap_or_default()
        };
        Ok(Self {
            kind,
            message_id,
            user_id: take_id(members, "userId"),
            anonymous_id: take_id(members, "anonymousId"),
            previous_id: take_id(members, "previousId"),
            group_id: take_id(members, "groupId"),
            event: take_text(members, "event")?,
            name: take_text(members, "name")?,
            category: take_text(members, "category")?,
            channel: take_text(members, "channel")?,
            timestamp: take_time(members, "timestamp"),
            original_timestamp: take_time(members, "originalTimestamp"),
            sent_at: take_time(members, "sentAt"),
            traits: take_map(members, "traits")?,
            properties: take_map(members, "properties")?,
            identity_hash: take_text(&mut context, "identityHash")?,
            context,
            notes,
            recorded: None,
        })
    }

    /// Whether this is an alias from an id to itself. analytics.js sends such messages, which have
    /// no effect.
    pub fn is_no_op(&self) -> bool {
        self.kind == MessageKind::Alias
            && self.user_id.is_some()
            && self.user_id == self.previous_id
    }

    fn check_identifiers(&self) -> Result<(), Rejection> {
        let identified = match self.kind {
            MessageKind::Alias => self.user_id.is_some() && self.previous_id.is_some(),
            // Only the node knows whether the properties have the id of an order or the like.
            MessageKind::Track if !self.properties.is_empty() => true,
            _ => self.user_id.is_some() || self.anonymous_id.is_some(),
        };
        if !identified {
            let detail = match self.kind {
                MessageKind::Alias => {
                    "missing identifier: an alias requires `userId` and `previousId`"
                }
                _ => Self::WITHOUT_IDENTIFIER,
            };
            return Err(reject(self.message_id.clone(), RejectReason::MissingIdentifier, detail));
        }
        Ok(())
    }

    fn check_event(&self) -> Result<(), Rejection> {
        if self.kind == MessageKind::Track && self.event.is_none() {
            return Err(reject(
                self.message_id.clone(),
                RejectReason::MissingEvent,
                "missing event: a track message requires `event`",
            ));
        }
        Ok(())
    }
}

fn reject(
    message_id: Option<String>,
    reason: RejectReason,
    detail: impl Into<String>,
) -> Rejection {
    Rejection { message_id, reason, detail: detail.into() }
}

fn take_kind(members: &mut Map<String, Value>) -> Result<MessageKind, Rejection> {
    let given = members.remove("type");
    given.as_ref().and_then(Value::as_str).and_then(MessageKind::parse).ok_or_else(|| {
        let detail = "unknown `type`: expected identify, track, page, screen, group or alias";
        reject(None, RejectReason::UnknownType, detail)
    })
}

fn take_message_id(members: &mut Map<String, Value>) -> Result<Option<String>, Rejection> {
    // Two ids with a replaced character may have been different.
    let id = take_id(members, "messageId").unwrap_or_default();
    match id.filter(|id| !id.contains(char::REPLACEMENT_CHARACTER)) {
        Some(id) if id.chars().count() > MESSAGE_ID_CHARS_MAX => {
            let detail =
                format!("`messageId` exceeds the limit of {MESSAGE_ID_CHARS_MAX} characters");
            Err(reject(None, RejectReason::InvalidMessageId, detail))
        }
        id => Ok(id),
    }
}

/// Another type than that of an identifier.
struct NoIdentifier;

/// Takes a string, or the text of a number, because many databases use numeric ids.
fn take_id(members: &mut Map<String, Value>, name: &str) -> Result<Option<String>, NoIdentifier> {
    match members.remove(name) {
        None | Some(Value::Null) => Ok(None),
        Some(Value::String(text)) => Ok(Some(text).filter(|text| !text.is_empty())),
        Some(Value::Number(number)) => Ok(Some(number.to_string())),
        Some(Value::Bool(_) | Value::Array(_) | Value::Object(_)) => Err(NoIdentifier),
    }
}

/// Takes a time, which is parsed later. A value of another type is taken as its JSON text.
fn take_time(members: &mut Map<String, Value>, name: &str) -> Option<String> {
    match members.remove(name)? {
        Value::Null => None,
        Value::String(text) => Some(text).filter(|text| !text.is_empty()),
        other => Some(other.to_string()),
    }
}

/// Takes a string. `null` and the empty string count as absent.
fn take_text(members: &mut Map<String, Value>, name: &str) -> Result<Option<String>, Rejection> {
    match members.remove(name) {
        None | Some(Value::Null) => Ok(None),
        Some(Value::String(text)) if text.is_empty() => Ok(None),
        Some(Value::String(text)) => Ok(Some(text)),
        Some(_) => {
            let detail = format!("invalid type of `{name}`");
            Err(reject(None, RejectReason::InvalidMember, detail))
        }
    }
}

/// Takes an object. `null` counts as empty, and so does an empty list, which PHP writes for an
/// empty map.
fn take_map(members: &mut Map<String, Value>, name: &str) -> Result<Map<String, Value>, Rejection> {
    match members.remove(name) {
        None | Some(Value::Null) => Ok(Map::new()),
        Some(Value::Object(map)) => Ok(map),
        Some(Value::Array(list)) if list.is_empty() => Ok(Map::new()),
        Some(_) => Err(reject(
            None,
            RejectReason::InvalidMember,
            format!("invalid type of `{name}`: expected a JSON object"),
        )),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    fn rejected(value: Value, reason: RejectReason) {
        let rejection = Message::from_json(value.clone(), None).unwrap_err();
        assert_eq!(rejection.reason, reason, "{value}");
    }

    #[test]
    fn null_and_numeric_ids_are_accepted() {
        let value = json!({
            "type": "track", "event": "Seen", "userId": 42, "anonymousId": null, "messageId": "m1",
            "_metadata": {"bundled": []}, "integrations": {"All": true}, "traits": [], "context": null,
        });
        let message = Message::from_json(value, None).unwrap();
        assert_eq!(message.user_id.as_deref(), Some("42"));
        assert_eq!(message.anonymous_id, None);
        assert!(message.traits.is_empty() && message.context.is_empty());
    }

    #[test]
    fn an_identifier_of_another_type_is_left_out() {
        for member in ["userId", "previousId", "groupId"] {
            for value in [json!({"a": 1}), json!(["u"]), json!([]), json!(true), json!(false)] {
                let mut message = json!({"type": "page", "anonymousId": "a"});
                message[member] = value;
                let message = Message::from_json(message, None).unwrap();
                assert_eq!(message.notes, [Note::PlaceholderDropped], "{member}");
                assert_eq!((message.user_id, message.group_id), (None, None));
            }
        }
        let value = json!({"type": "page", "userId": "u", "messageId": ["m"], "sentAt": 7});
        let message = Message::from_json(value, None).unwrap();
        assert_eq!((message.message_id, message.sent_at.as_deref()), (None, Some("7")));
    }

    #[test]
    fn the_kind_of_the_endpoint_takes_precedence() {
        let value = json!({"type": "track", "userId": "u"});
        let message = Message::from_json(value, Some(MessageKind::Identify)).unwrap();
        assert_eq!(message.kind, MessageKind::Identify);
    }

    #[test]
    fn an_alias_to_itself_is_no_op() {
        let value = json!({"type": "alias", "userId": "u2", "previousId": "u2"});
        assert!(Message::from_json(value, None).unwrap().is_no_op());
        let value = json!({"type": "alias", "userId": "u2", "previousId": "u1"});
        assert!(!Message::from_json(value, None).unwrap().is_no_op());
    }

    #[test]
    fn rejections() {
        rejected(json!([]), RejectReason::NotAnObject);
        rejected(json!({"userId": "u"}), RejectReason::UnknownType);
        rejected(json!({"type": "Track", "userId": "u"}), RejectReason::UnknownType);
        rejected(json!({"type": "page"}), RejectReason::MissingIdentifier);
        rejected(
            json!({"type": "page", "userId": "", "anonymousId": null}),
            RejectReason::MissingIdentifier,
        );
        rejected(json!({"type": "alias", "userId": "u"}), RejectReason::MissingIdentifier);
        rejected(json!({"type": "track", "userId": "u"}), RejectReason::MissingEvent);
        rejected(json!({"type": "page", "userId": {"a": 1}}), RejectReason::MissingIdentifier);
        rejected(json!({"type": "page", "userId": true}), RejectReason::MissingIdentifier);
        rejected(
            json!({"type": "identify", "userId": "u", "traits": "x"}),
            RejectReason::InvalidMember,
        );
        let long = "é".repeat(MESSAGE_ID_CHARS_MAX + 1);
        rejected(
            json!({"type": "page", "userId": "u", "messageId": long}),
            RejectReason::InvalidMessageId,
        );
    }

    #[test]
    fn a_rejection_has_the_message_id() {
        let rejection =
            Message::from_json(json!({"type": "page", "messageId": "m7"}), None).unwrap_err();
        assert_eq!(rejection.message_id.as_deref(), Some("m7"));
    }
}
