//! Texts, numbers and times. All times are in UTC.

use acquaint_api::profiles::Thousandths;
use acquaint_context::clean;
use jiff::Timestamp;
use maud::{Markup, html};
use serde_json::Value;

/// The characters of one value on a page, at most.
const CHARS_MAX: usize = 2_000;

/// Text from outside. Invisible characters are shown, and its direction affects no other text.
pub(crate) fn text(text: &str) -> Markup {
    html! { bdi { (clean(text, CHARS_MAX)) } }
}

/// A name such as `email_marketing`, in words.
pub(crate) fn spaced(name: &str) -> Markup {
    text(&name.replace('_', " "))
}

/// A message of the API as a sentence. Parts between backticks are code.
pub(crate) fn sentence(message: &str) -> Markup {
    let mut message = clean(message, CHARS_MAX);
    // An identifier at the beginning keeps its spelling.
    let is_key = message.split(' ').next().is_some_and(|word| word.contains([':', '_']));
    if let Some(initial) = message.get_mut(..1).filter(|_| !is_key) {
        initial.make_ascii_uppercase();
    }
    html! {
        @for (number, part) in message.trim_end_matches('.').split('`').enumerate() {
            @if number % 2 == 0 { (part) } @else { code { (part) } }
        }
        "."
    }
}

/// A JSON value, without the punctuation of JSON.
pub(crate) fn value(value: &Value) -> Markup {
    text(&plain(value))
}

pub(super) fn plain(value: &Value) -> String {
    let nested = |value: &Value| match value {
        Value::Array(_) | Value::Object(_) => format!("({})", plain(value)),
        _ => plain(value),
    };
    let parts: Vec<String> = match value {
        Value::String(text) => return text.clone(),
        Value::Array(items) => items.iter().map(nested).collect(),
        Value::Object(members) => {
            members.iter().map(|(name, value)| format!("{name}: {}", nested(value))).collect()
        }
        other => return other.to_string(),
    };
    parts.join(", ")
}

/// An identifier `namespace:value`, or a profile id.
pub(crate) fn identifier(key: &str) -> Markup {
    html! {
        span.key {
            @if let Some((namespace, value)) = key.split_once(':') {
                span.quiet { (text(namespace)) ":" } (text(value))
            } @else {
                (text(key))
            }
        }
    }
}

/// A number with separators: `1,234`.
pub(crate) fn number(count: u64) -> String {
    match count / 1_000 {
        0 => count.to_string(),
        thousands => format!("{},{:03}", number(thousands), count % 1_000),
    }
}

/// A number with a noun that has a regular plural.
pub(crate) fn counted(count: u64, noun: &str) -> String {
    format!("{} {noun}{}", number(count), if count == 1 { "" } else { "s" })
}

/// A score with at most two decimals.
pub(crate) fn score(score: Thousandths) -> String {
    ((score.0 as f64 / 10.0).round() / 100.0).to_string()
}

pub(crate) fn day(time: &str) -> Markup {
    formatted(time, "%-d %b %Y")
}

pub(crate) fn minute(time: &str) -> Markup {
    formatted(time, "%-d %b %Y, %H:%M")
}

fn formatted(time: &str, format: &str) -> Markup {
    let parsed = time.parse::<Timestamp>().or_else(|_| format!("{time}T00:00Z").parse());
    match parsed {
        Ok(parsed) => html! { time datetime=(time) title=(time) { (parsed.strftime(format)) } },
        Err(_) => text(time),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hostile_text_is_only_text() {
        assert_eq!(text("<b>\u{202e}").0, r"<bdi>&lt;b&gt;\u{202e}</bdi>");
        assert_eq!(sentence("no `<i>`").0, "No <code>&lt;i&gt;</code>.");
        assert_eq!(sentence("über").0, "über.");
        assert_eq!(day("\"><a").0, "<bdi>&quot;&gt;&lt;a</bdi>");
    }

    #[test]
    fn numbers_are_written_for_people() {
        assert_eq!(counted(1, "day"), "1 day");
        assert_eq!(counted(1_002_030, "day"), "1,002,030 days");
        assert_eq!([9_000, -333].map(|value| score(Thousandths(value))), ["9", "-0.33"]);
    }
}
