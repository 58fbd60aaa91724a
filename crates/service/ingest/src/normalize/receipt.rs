//! The values of an interaction that depend on the sender and on the time of receipt.
//!
//! - A tracking message gets them from the key of its sender, the clock and the settings of the
//!   workspace.
//! - A message of an export has them already ([`Recorded`]). They are used unchanged, so that the
//!   interaction is the same on another node. This needs the scope `restore`.

use acquaint_access::Scope;
use acquaint_api::tracking::{Message, Recorded, RejectReason};
use acquaint_identity::Trust;
use acquaint_profile::{Flags, Form, Identifier, Identifiers, Interaction, Sequence, Timestamp};

use super::{Normalizer, Origin, Refused, invalid, time};
use crate::things;

/// The values of one interaction.
pub(crate) struct Receipt {
    pub(crate) time: Timestamp,
    pub(crate) sequence: Sequence,
    pub(crate) received: Timestamp,
    pub(crate) identifiers: Identifiers,
    pub(crate) source: String,
    pub(crate) trust: Trust,
    pub(crate) flags: Flags,
    /// The rejection of a message that names nobody, unless it turns out to have a thing.
    pub(crate) without_thing: Option<Refused>,
}

impl Receipt {
    /// The receipt of a message from its sender, with this index in its batch.
    pub(crate) fn new(
        normalizer: &Normalizer<'_>,
        message: &Message,
        index: usize,
    ) -> Result<Self, Refused> {
        let aliases = &normalizer.workspace.story.aliases;
        time::check_form(message, aliases)
            .map_err(|detail| (RejectReason::InvalidTime, detail.to_owned()))?;
        let zone = normalizer.workspace.zone();
        let retry_ms = normalizer.delivery.retry_ms;
        let resolved = time::resolve(message, normalizer.received, retry_ms, aliases, zone);
        let mut flags = resolved.flags;
        let (identifiers, without_thing) = customer_or_thing(normalizer, message, &mut flags)?;
        let trust = normalizer.trust_of(message, &identifiers, &mut flags);
        Ok(Self {
            time: resolved.time,
            sequence: Sequence::new(resolved.microseconds, normalizer.first_receipt + index as u64),
            received: normalizer.received,
            identifiers,
            source: normalizer.source.to_owned(),
            trust,
            flags,
            without_thing,
        })
    }

    /// The first receipt of a message of an export.
    pub(crate) fn recorded(
        normalizer: &Normalizer<'_>,
        message: &Message,
        recorded: &Recorded,
    ) -> Result<Self, Refused> {
        if !normalizer.may_restore {
            let detail = format!(
                "a message of an export requires a token with the scopes `{}` and `{}`",
                Scope::Ingest,
                Scope::Restore
            );
            return Err((RejectReason::NotAllowed, detail));
        }
        let trust = match recorded.trust.as_str() {
            "public" => Trust::Public,
            "verified" => Trust::Verified,
            "server" => Trust::Server,
            _ => return Err(member("trust", "public, verified or server")),
        };
        let received = match (trust, &recorded.received_on) {
            // The day is no evidence, because that of the message is.
            (Trust::Server, _) => normalizer.received,
            (_, Some(day)) => time_of("receivedOn", &format!("{day}T00:00:00Z"))?,
            (_, None) => return Err(member("receivedOn", "a day such as 2026-01-31")),
        };
        if !(1..=Interaction::SOURCE_BYTES_MAX).contains(&recorded.source.len()) {
            let expected = format!("1 to {} bytes", Interaction::SOURCE_BYTES_MAX);
            return Err(member("source", &expected));
        }
        let time = time_of("time", message.timestamp.as_deref().unwrap_or_default())?;
        let sequence = match &recorded.sequence {
            Some(text) => text.parse().map_err(|_| member("sequence", "that of an export"))?,
            None => Sequence::NONE,
        };
        let identifiers = identifiers(normalizer, &recorded.identifiers)?;
        let mut flags = match recorded.order_source {
            Some(true) => Flags::ORDER_SOURCE,
            Some(false) => Flags::NO_ORDER_SOURCE,
            None => Flags::NONE,
        };
        if things::are_of_thing(normalizer.workspace, &identifiers) {
            if trust != Trust::Server {
                let detail = "a message without a customer needs the trust `server`";
                return Err((RejectReason::MissingIdentifier, detail.to_owned()));
            }
            flags |= Flags::BY_ID;
        }
        let source = recorded.source.clone();
        Ok(Self {
            time,
            sequence,
            received,
            identifiers,
            source,
            trust,
            flags,
            without_thing: None,
        })
    }
}

/// The identifiers of a message. A server's message without any gets provisional ones, with its
/// rejection.
fn customer_or_thing(
    normalizer: &Normalizer<'_>,
    message: &Message,
    flags: &mut Flags,
) -> Result<(Identifiers, Option<Refused>), Refused> {
    let missing = || (RejectReason::MissingIdentifier, Message::WITHOUT_IDENTIFIER.to_owned());
    // Only a connector can name a customer by an address alone.
    let lacks_id = normalizer.origin != Origin::Connector
        && message.user_id.is_none()
        && message.anonymous_id.is_none();
    let rejection = match normalizer.identifiers(message, flags) {
        Err((RejectReason::MissingIdentifier, _)) if lacks_id => missing(),
        Err(rejection @ (RejectReason::MissingIdentifier, _)) => rejection,
        _ if lacks_id => return Err(missing()),
        named => return Ok((named?, None)),
    };
    let is_server = normalizer.trust == Trust::Server;
    match is_server.then(|| things::provisional(normalizer.workspace)).flatten() {
        Some(provisional) => Ok((provisional, Some(rejection))),
        None => Err(rejection),
    }
}

/// The identifiers of an export. A value in another form shows that the workspace has other
/// settings, under which it could not be looked up.
fn identifiers(normalizer: &Normalizer<'_>, texts: &[String]) -> Result<Identifiers, Refused> {
    let namespaces = &normalizer.workspace.namespaces;
    let read = |text: &String| {
        let given: Identifier = text.parse()?;
        let (_, spec) = namespaces.require(given.namespace.as_str())?;
        let parsed = Identifier::parse(spec, &given.value);
        match was_canonical(spec.form, &given.value, &parsed) || parsed? == given {
            true => Ok(given),
            false => Err(acquaint_profile::Error::Invalid {
                what: format!("identifier `{text}`"),
                expected: "in canonical form: the workspace needs the settings of the export",
            }),
        }
    };
    let found: Result<Vec<Identifier>, _> = texts.iter().map(read).collect();
    found
        .and_then(|found| Identifiers::new(namespaces, found))
        .map_err(invalid(RejectReason::InvalidIdentifier))
}

/// Whether a store can have the value. An identifier keeps its spelling for ever, also when the
/// list of placeholders grows, or more is removed from new addresses and numbers.
fn was_canonical(
    form: Form,
    value: &str,
    parsed: &Result<Identifier, acquaint_profile::Error>,
) -> bool {
    let is_plain = (1..=Identifier::BYTES_MAX).contains(&value.len())
        && value.trim() == value
        && !value.contains(char::is_control);
    is_plain
        && match form {
            Form::Email => {
                let is_foreign = |c: char| c.is_ascii_uppercase() || " <>,;".contains(c);
                value.matches('@').count() == 1 && !value.contains(is_foreign)
            }
            Form::Phone => {
                let digits = value.strip_prefix('+').unwrap_or(value);
                (3..=32).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
            }
            _ => matches!(parsed, Err(acquaint_profile::Error::Placeholder { .. })),
        }
}

fn time_of(name: &str, text: &str) -> Result<Timestamp, Refused> {
    Timestamp::parse_rfc3339(text).map_err(|_| member(name, "a time of an export"))
}

fn member(name: &str, expected: &str) -> Refused {
    let detail = format!("invalid `{name}` of an exported message: expected {expected}");
    (RejectReason::InvalidMember, detail)
}
