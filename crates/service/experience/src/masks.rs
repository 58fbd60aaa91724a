//! Removes identifiers from the texts that operators write, and from the names that senders choose.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use serde_json::Value;

/// The channels that the program itself names, and other usual ones.
pub(crate) const USUAL_CHANNELS: [&str; 14] = [
    "web", "app", "server", "email", "sms", "chat", "call", "phone", "store", "mobile", "browser",
    "push", "social", "whatsapp",
];
/// The words of a description that are looked up. Further ones are left out.
const WORDS_MAX: usize = 100;

/// A description as the caller may see it. No customer belongs to it, so each word is looked up.
pub(crate) fn description(context: &ReadContext<'_>, text: &str) -> Result<String, Error> {
    if !context.disclosure().hides_identifiers() {
        return Ok(text.to_owned());
    }
    let kept: usize = text.split_inclusive(char::is_whitespace).take(WORDS_MAX).map(str::len).sum();
    let words = text[..kept].split_whitespace().flat_map(|word| {
        let word = word.trim_matches(|letter: char| !letter.is_alphanumeric());
        // A key is written as `user_id:u-1`.
        [word, word.split_once([':', '=']).map_or(word, |(_, value)| value)]
    });
    let mut known = Vec::new();
    for word in BTreeSet::from_iter(words) {
        context.view.refund(context.view.spent());
        known.extend(context.is_identifier(word)?.then_some(word));
    }
    let disclosed = context.disclosure().of_customer(context.workspace, known, true);
    Ok(disclosed.text(&text[..kept]).into_owned() + if kept < text.len() { "…" } else { "" })
}

/// Removes addresses and phone numbers from all texts of a document.
pub(crate) fn redact(json: &mut Value, disclosed: &Disclosed<'_>) {
    match json {
        Value::String(text) => *text = disclosed.text(text).into_owned(),
        Value::Array(items) => items.iter_mut().for_each(|item| redact(item, disclosed)),
        Value::Object(members) => members.values_mut().for_each(|one| redact(one, disclosed)),
        _ => {}
    }
}
