//! Texts, numbers and times. All times are in the zone of the workspace.

use acquaint_api::profiles::Thousandths;
use acquaint_context::clean;
pub(crate) use acquaint_profile::readable::{counted, grouped as number};
use jiff::Timestamp;
use maud::{Markup, html};
use serde_json::Value;

use super::terms::kind;
use super::{local, zone_name};

/// The characters of one value on a page, at most.
const CHARS_MAX: usize = 2_000;
const DAY_FORMAT: &str = "%-d %b %Y";
const MINUTE_FORMAT: &str = "%-d %b %Y, %H:%M";

/// Text from outside. Invisible characters are shown, and its direction affects no other text.
pub(crate) fn text(text: &str) -> Markup {
    html! { bdi { (clean(text, CHARS_MAX)) } }
}

/// A name such as `email_marketing` or `firstName`, in words.
pub(crate) fn spaced(name: &str) -> Markup {
    text(&name_text(name))
}

pub(crate) fn name_text(name: &str) -> String {
    // `iPhone` and `PayPal` keep their spelling.
    let is_camel_case = name.chars().take(2).all(char::is_lowercase) && !name.contains(' ');
    let mut words = String::new();
    let mut follows_lower_case = false;
    for letter in name.replace('_', " ").chars() {
        if is_camel_case && follows_lower_case && letter.is_ascii_uppercase() {
            words.push(' ');
        }
        words.push(if is_camel_case { letter.to_ascii_lowercase() } else { letter });
        follows_lower_case = letter.is_lowercase();
    }
    words
}

/// A message of the API as a sentence. Parts between backticks are code.
pub(crate) fn sentence(message: &str) -> Markup {
    html! {
        @for (number, part) in as_sentence(message).split('`').enumerate() {
            @if number % 2 == 0 { (part) } @else { code { (part) } }
        }
        "."
    }
}

/// A clean message with a capital, and without its full stop.
pub(super) fn as_sentence(message: &str) -> String {
    let mut message = clean(message.trim_end_matches('.'), CHARS_MAX);
    // An identifier at the beginning keeps its spelling.
    let is_key = message.split(' ').next().is_some_and(|word| word.contains([':', '_']));
    if let Some(initial) = message.get_mut(..1).filter(|_| !is_key) {
        initial.make_ascii_uppercase();
    }
    message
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
        Value::String(text) => return time_text(text).unwrap_or_else(|| text.clone()),
        Value::Bool(holds) => return if *holds { "yes" } else { "no" }.to_owned(),
        Value::Null => return "none".to_owned(),
        Value::Array(items) => items.iter().map(nested).collect(),
        Value::Object(members) => members
            .iter()
            .map(|(name, value)| format!("{}: {}", name_text(name), nested(value)))
            .collect(),
        other => return other.to_string(),
    };
    parts.join(", ")
}

/// An identifier `namespace:value`, or a profile id. Its tooltip has the form to type.
pub(crate) fn identifier(key: &str) -> Markup {
    html! {
        span.key title=(clean(key, CHARS_MAX)) {
            @if let Some((namespace, value)) = key.split_once(':') {
                span.quiet { (text(&kind(namespace))) } " " (text(value))
            } @else {
                (text(key))
            }
        }
    }
}

/// A decimal amount with separators, and its currency if that is known.
pub(crate) fn amount(decimal: impl ToString, currency: &str) -> Markup {
    let decimal = decimal.to_string();
    let whole = decimal.trim_start_matches('-').split('.').next().unwrap_or_default();
    let grouped = whole.parse().map_or_else(|_| whole.to_owned(), number);
    let unit = if currency == "XXX" { "" } else { currency };
    text(&format!("{} {unit}", decimal.replacen(whole, &grouped, 1)))
}

/// A score with at most two decimals.
pub(crate) fn score(score: Thousandths) -> String {
    ((score.0 as f64 / 10.0).round() / 100.0).to_string()
}

/// A length of time in the largest unit of which it has two: `90 minutes`, `3 days`.
pub(crate) fn duration(seconds: u64) -> String {
    const DAY: u64 = 86_400;
    const UNITS: [(u64, &str); 4] =
        [(365 * DAY, "year"), (DAY, "day"), (3_600, "hour"), (60, "minute")];
    let fits = |(length, _): &(u64, &str)| seconds == *length || seconds >= 2 * length;
    let (length, unit) = UNITS.into_iter().find(fits).unwrap_or((1, "second"));
    counted(seconds.saturating_add(length / 2) / length, unit)
}

pub(crate) fn day(time: &str) -> Markup {
    formatted(time, DAY_FORMAT)
}

pub(crate) fn minute(time: &str) -> Markup {
    formatted(time, MINUTE_FORMAT)
}

/// A text in words, if all of it is a day or a time of RFC 3339.
pub(crate) fn time_text(text: &str) -> Option<String> {
    // An order number such as 20260301 would parse, too.
    if text.get(4..5) != Some("-") {
        return None;
    }
    Some(match text.parse::<Timestamp>() {
        Ok(time) => format!("{} {}", local(time).strftime(MINUTE_FORMAT), zone_name()),
        Err(_) => {
            let midnight: Timestamp = format!("{text}T00:00Z").parse().ok()?;
            midnight.strftime(DAY_FORMAT).to_string()
        }
    })
}

fn formatted(time: &str, format: &str) -> Markup {
    if let Ok(shown) = time.parse::<Timestamp>().map(local) {
        let exact = format!("{} {}", shown.strftime("%-d %b %Y, %H:%M:%S"), zone_name());
        return html! { time datetime=(time) title=(exact) { (shown.strftime(format)) } };
    }
    // A day is the same in every zone.
    match format!("{time}T00:00Z").parse::<Timestamp>() {
        Ok(midnight) => html! { time datetime=(time) { (midnight.strftime(format)) } },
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
    fn names_and_values_are_written_for_people() {
        assert_eq!(["userID", "due_at", "iPhone"].map(name_text), ["user id", "due at", "iPhone"]);
        let sent = serde_json::json!({"dueAt": "2026-12-30T07:51:57.539+01:00", "paid": true});
        assert_eq!(plain(&sent), "due at: 30 Dec 2026, 06:51 UTC, paid: yes");
    }

    #[test]
    fn times_are_in_the_zone_of_the_workspace() {
        let zone = acquaint_profile::Zone::named("America/Los_Angeles").unwrap_or_default();
        let shown = async { ["2026-03-01T05:00:00Z", "2026-03-01"].map(|time| day(time).0) };
        let shown = futures::FutureExt::now_or_never(crate::view::in_zone(zone, shown));
        let [time, whole_day] = shown.unwrap_or_default();
        assert!(time.contains(">28 Feb 2026<") && whole_day.contains(">1 Mar 2026<"), "{time}");
    }

    #[test]
    fn numbers_are_written_for_people() {
        assert_eq!(counted(1, "day"), "1 day");
        assert_eq!(amount("-1033.60", "XXX").0, "<bdi>-1,033.60</bdi>");
        let lengths = [0, 3_600, 5_400, 250_000].map(duration);
        assert_eq!(lengths, ["0 seconds", "1 hour", "90 minutes", "3 days"]);
        assert_eq!(counted(1_002_030, "day"), "1,002,030 days");
        assert_eq!([9_000, -333].map(|value| score(Thousandths(value))), ["9", "-0.33"]);
    }
}
