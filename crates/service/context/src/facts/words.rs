//! Values in words.

use acquaint_api::profiles::TraitBody;
pub(crate) use acquaint_profile::readable::counted;
use serde_json::Value;

use crate::fence::clean;

/// The longest text of a value.
const VALUE_CHARS_MAX: usize = 160;

/// The text of a value. None for null and empty text.
pub(crate) fn value_text(value: &Value) -> Option<String> {
    let text = match value {
        Value::Null => return None,
        Value::String(text) => clean(text, VALUE_CHARS_MAX),
        Value::Array(values) => values.iter().filter_map(value_text).collect::<Vec<_>>().join(", "),
        Value::Object(members) => {
            let members = members.iter().filter_map(|(name, value)| {
                Some(format!("{} {}", clean(name, VALUE_CHARS_MAX), value_text(value)?))
            });
            members.collect::<Vec<_>>().join(", ")
        }
        value => value.to_string(),
    };
    (!text.is_empty()).then(|| clean(&text, 2 * VALUE_CHARS_MAX))
}

/// The value of a trait, with or without its source.
pub(crate) fn trait_value(body: &TraitBody) -> &Value {
    match body {
        TraitBody::Sourced(known) => &known.value,
        TraitBody::Plain(value) => value,
    }
}

/// A channel that a reader knows. `server` only says that a backend has named none.
pub(super) fn named_channel(channel: &str) -> Option<&str> {
    Some(channel).filter(|channel| *channel != "server")
}

/// A name such as `sms_marketing` in words.
pub(crate) fn words_of(name: &str) -> String {
    clean(&name.replace('_', " "), VALUE_CHARS_MAX)
}
