//! The options of connectors. Those of a preset are checked at the start, because a mistake in one
//! would silently lose events.

use toml::{Table, Value};

use crate::Error;

/// The values that an option can have.
#[derive(Clone, Copy)]
enum Kind {
    Flag,
    Time,
    Name,
    Ids,
    Addresses,
    Orders,
    Purposes,
    Scales,
    Variables,
}

/// Each option, with the presets that have it.
const OPTIONS: &[(&str, Kind, &[&str])] = &[
    ("agents_reply", Kind::Flag, &["twilio", "whatsapp"]),
    ("bots", Kind::Ids, &["chatwoot", "intercom", "zendesk"]),
    ("company", Kind::Addresses, &["mail"]),
    ("imported_until", Kind::Time, &["shopify", "stripe", "zendesk"]),
    ("installation", Kind::Name, &["chatwoot"]),
    ("lists", Kind::Purposes, &["intercom", "mailchimp", "sendgrid"]),
    ("orders", Kind::Orders, &["stripe"]),
    ("scales", Kind::Scales, &["typeform"]),
    ("test", Kind::Flag, &["shopify", "stripe"]),
    ("variables", Kind::Variables, &["elevenlabs"]),
    ("verified", Kind::Flag, &["chatwoot", "intercom", "zendesk"]),
];

/// Refuses an option that the preset does not have, and a value that it cannot use.
pub(crate) fn check(preset: &str, options: &Table) -> Result<(), Error> {
    let known = || OPTIONS.iter().filter(|(.., presets)| presets.contains(&preset));
    for (name, value) in options {
        let Some((_, kind, _)) = known().find(|(known, ..)| known == name) else {
            let names = Vec::from_iter(known().map(|(name, ..)| *name)).join(", ");
            return Err(Error::Definition(format!("unknown `options.{name}`: expected {names}")));
        };
        if !kind.allows(value) {
            let reason = format!("invalid `options.{name}`: expected {}", kind.description());
            return Err(Error::Definition(reason));
        }
    }
    Ok(())
}

/// The options with each time of TOML as a text, since JSON has no times.
pub(crate) fn with_plain_times(options: &Table) -> Table {
    options.iter().map(|(name, value)| (name.clone(), plain(value))).collect()
}

fn plain(value: &Value) -> Value {
    match value {
        Value::Datetime(time) => time.to_string().into(),
        Value::Array(items) => Value::Array(items.iter().map(plain).collect()),
        Value::Table(table) => Value::Table(with_plain_times(table)),
        other => other.clone(),
    }
}

impl Kind {
    fn allows(self, value: &Value) -> bool {
        match (self, value) {
            (Self::Flag, Value::Boolean(_)) | (Self::Variables, Value::Table(_)) => true,
            (Self::Time, Value::String(text)) => text.parse::<jiff::Timestamp>().is_ok(),
            (Self::Name, _) => is_name(value),
            (Self::Ids, Value::Array(ids)) => ids.iter().all(|id| id.is_integer() || is_name(id)),
            (Self::Addresses, Value::Array(addresses)) => addresses.iter().all(is_name),
            (Self::Orders, Value::String(text)) => {
                matches!(text.as_str(), "none" | "charges" | "invoices")
            }
            (Self::Purposes, Value::Table(lists)) => lists.values().all(is_name),
            (Self::Scales, Value::Table(scales)) => scales.iter().all(|(survey, scale)| {
                matches!(survey.as_str(), "nps" | "csat" | "ces")
                    && scale.as_str().is_some_and(is_scale)
            }),
            _ => false,
        }
    }

    fn description(self) -> &'static str {
        match self {
            Self::Flag => "true or false, without quotes",
            Self::Time => "a time with an offset, such as 2027-01-15T08:00:00Z",
            Self::Name => "a name",
            Self::Ids => "a list of ids",
            Self::Addresses => "a list of the company's addresses or domains",
            Self::Orders => "none, charges or invoices",
            Self::Purposes => r#"the purposes of lists, such as { "17" = "offers" }"#,
            Self::Scales => r#"the scales of nps, csat or ces, such as { csat = "0-10" }"#,
            Self::Variables => "a table",
        }
    }
}

fn is_name(value: &Value) -> bool {
    value.as_str().is_some_and(|text| !text.trim().is_empty())
}

fn is_scale(text: &str) -> bool {
    let ends = text.strip_suffix(" effort").unwrap_or(text).split_once('-');
    let ends = ends.and_then(|(min, max)| min.parse::<u8>().ok().zip(max.parse().ok()));
    ends.is_some_and(|(min, max)| min < max && max <= 100)
}
