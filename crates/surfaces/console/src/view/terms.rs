//! The terms of the API in the words of a service desk.

use maud::{Markup, html};

use super::text::{as_sentence, identifier, name_text, sentence, text, time_text};

/// Names of the API, each with its words.
const TERMS: [(&str, &str); 19] = [
    ("nps", "NPS"),
    ("csat", "satisfaction"),
    ("CSAT", "satisfaction"),
    ("ces", "effort score"),
    ("CES", "effort score"),
    ("RFM", "as a buyer"),
    ("risk", "risk of leaving"),
    ("emotion", "sentiment"),
    ("peak–end", "mean of strongest and latest"),
    ("friction", "recent problems"),
    ("channel", "usual channel"),
    ("fold", "older records"),
    ("seen", "visits"),
    ("activeDays", "days with activity"),
    ("identify", "Details received"),
    ("page", "Page viewed"),
    ("screen", "Screen viewed"),
    ("group", "Account named"),
    ("alias", "Identifiers linked"),
];
/// Those that mean nothing else within a sentence.
const IN_SENTENCES: [&str; 5] = ["nps", "csat", "CSAT", "ces", "peak–end"];

/// The notes on messages, and the reasons of a rejection whose names say too little.
const REMARKS: [(&str, &str); 15] = [
    ("time_clamped", "time in the future"),
    ("time_dropped", "unreadable time"),
    ("time_doubtful", "consent of unknown age"),
    ("value_dropped", "invalid value left out"),
    ("fact_not_taken", "invalid detail not in the profile"),
    ("id_derived", "sent without an id"),
    ("placeholder_dropped", "placeholder instead of an identifier"),
    ("identity_unverified", "login not proven"),
    ("no_op", "no effect"),
    ("kept_apart", "overruled"),
    ("revoked", "source taken back"),
    ("reduced", "too old to keep in full"),
    ("invalid_member", "invalid field"),
    ("not_an_object", "not a message"),
    ("value_over_bound", "value too large"),
];

/// A note on a message, or the reason of its rejection.
pub(crate) fn remark(name: &str) -> Markup {
    text(&words_in(&REMARKS, name))
}

/// The name of a survey, a measure, a section of a profile or a type of message.
pub(crate) fn term(name: &str) -> String {
    words_in(&TERMS, name)
}

fn words_in(table: &[(&str, &str)], name: &str) -> String {
    let known = table.iter().find(|(term, _)| *term == name);
    known.map_or_else(|| name_text(name), |(_, words)| (*words).to_owned())
}

/// A list of fields such as `traits.firstName`.
pub(crate) fn fields(names: &[impl AsRef<str>]) -> Markup {
    let words = names.iter().map(|name| match name.as_ref().split_once('.') {
        Some((section, part)) => format!("{} ({})", term(section), name_text(part)),
        None => term(name.as_ref()),
    });
    text(&Vec::from_iter(words).join(", "))
}

/// The kind of an identifier, such as `login` for `user_id`.
pub(crate) fn kind(namespace: &str) -> String {
    name_text(acquaint_graph_svg::short_noun(namespace))
}

/// The same in the plural.
pub(crate) fn kinds(namespace: &str) -> String {
    let (_, plural) = acquaint_graph_svg::nouns(namespace);
    if plural == namespace { format!("values of {}", name_text(namespace)) } else { plural.into() }
}

/// The name of a source. An open node gives all senders one, which reads like a customer's.
pub(crate) fn source(name: &str) -> &str {
    if name == "anonymous" { "a sender without a key" } else { name }
}

/// The name of a channel. `server` only says that the sender has named none.
pub(crate) fn channel(name: &str) -> String {
    words_in(&[("server", "other"), ("pos", "till"), ("sms", "SMS")], name)
}

/// A text of the node in which each phrase of a table is replaced by its words.
pub(crate) fn rephrased(message: &str, table: &[(&str, &str)]) -> String {
    table.iter().fold(message.to_owned(), |text, (phrase, words)| text.replace(phrase, words))
}

/// The trust class of a source.
pub(crate) fn trust(class: &str) -> &str {
    match class {
        "server" => "trusted",
        "verified" => "website or app, login proven",
        "public" => "website or app, unverified",
        other => other,
    }
}

/// A text that the node has composed, with its days and terms in words.
pub(crate) fn plainly(message: &str) -> String {
    let words = message.split(' ').map(|word| {
        let (bare, punctuation) = without_punctuation(word);
        let plain = match bare {
            _ if IN_SENTENCES.contains(&bare) => term(bare),
            _ if is_namespace(bare) => acquaint_graph_svg::short_noun(bare).to_owned(),
            _ => time_text(bare).unwrap_or_else(|| bare.to_owned()),
        };
        plain + punctuation
    });
    Vec::from_iter(words).join(" ")
}

/// A sentence of the node about links. Its identifiers look like all others on a page.
pub(crate) fn explanation(message: &str) -> Markup {
    let message = as_sentence(&plainly(&with_nouns(message)));
    html! {
        @for (place, word) in message.split(' ').enumerate() {
            @let (bare, punctuation) = without_punctuation(word);
            @if place > 0 { " " }
            @if bare.split_once(':').is_some_and(|(namespace, _)| is_namespace(namespace)) {
                (identifier(bare)) (punctuation)
            } @else {
                (word)
            }
        }
        "."
    }
}

/// The same without markup, for the drawing of an identity.
pub(crate) fn explanation_text(message: &str) -> String {
    let message = plainly(&with_nouns(message));
    let words = message.split(' ').map(|word| match word.split_once(':') {
        Some((name, value)) if is_namespace(name) => format!("{} {value}", kind(name)),
        _ => word.to_owned(),
    });
    Vec::from_iter(words).join(" ")
}

/// A finding about identifiers, whose names between backticks are code.
pub(crate) fn finding(message: &str) -> Markup {
    sentence(&with_nouns(message))
}

/// `3 values of user_id` as `3 logins`.
fn with_nouns(message: &str) -> String {
    for (phrase, is_plural) in [("values of ", true), ("value of ", false)] {
        let Some((before, rest)) = message.split_once(phrase) else { continue };
        let (name, _) = without_punctuation(rest.split(' ').next().unwrap_or_default());
        let namespace = name.trim_matches('`');
        if is_namespace(namespace) {
            let (one, many) = acquaint_graph_svg::nouns(namespace);
            return [before, if is_plural { many } else { one }, &rest[name.len()..]].concat();
        }
    }
    message.into()
}

fn is_namespace(word: &str) -> bool {
    acquaint_graph_svg::nouns(word) != (word, word)
}

fn without_punctuation(word: &str) -> (&str, &str) {
    word.split_at(word.trim_end_matches([',', '.', ';', ':', ')']).len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_of_the_node_has_days_and_nouns() {
        assert_eq!(plainly("2026-03-01 low csat"), "1 Mar 2026 low satisfaction");
        assert_eq!(plainly("order 20260301, A-2026-03-01"), "order 20260301, A-2026-03-01");
        assert_eq!(with_nouns("with 30 values of user_id, and"), "with 30 logins, and");
        assert_eq!(with_nouns("1 value of `device_id` is"), "1 device is");
        assert_eq!(with_nouns("3 values of `pass`"), "3 values of `pass`");
        assert_eq!(explanation("both have a user_id, <b>").0, "Both have a login, &lt;b&gt;.");
    }

    #[test]
    fn drawings_and_channels_have_no_internal_names() {
        assert_eq!(
            explanation_text("both have a user_id, user_id:7"),
            "both have a login, login 7"
        );
        assert_eq!(["server", "pos", "live_chat"].map(channel), ["other", "till", "live chat"]);
    }

    #[test]
    fn fields_have_no_internal_names() {
        let shown = fields(&["activeDays", "traits.firstName"]).0;
        assert_eq!(shown, "<bdi>days with activity, traits (first name)</bdi>");
    }
}
