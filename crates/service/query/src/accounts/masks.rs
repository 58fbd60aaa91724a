//! Finds identifiers in texts that can be about any member of an account.

use std::collections::BTreeSet;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::Value;

/// The different words that are looked up.
const WORDS_MAX: usize = 256;

/// The words of these values that identify somebody. Beyond the limit, it returns all.
pub(super) fn identifying_words<'v>(
    context: &ReadContext<'_>,
    values: impl IntoIterator<Item = &'v Value>,
) -> Result<Vec<String>, Error> {
    let (mut words, mut found) = (BTreeSet::new(), Vec::new());
    values.into_iter().for_each(|value| add_words(value, &mut words));
    for (place, word) in words.into_iter().enumerate() {
        if place >= WORDS_MAX || context.apart(|| context.is_identifier(&word))? {
            found.push(word);
        }
    }
    Ok(found)
}

fn add_words(value: &Value, words: &mut BTreeSet<String>) {
    match value {
        Value::String(text) => {
            let parts =
                text.split(|letter: char| letter.is_whitespace() || ",;/=:'".contains(letter));
            let parts = parts.map(|part| part.trim_matches(|one: char| !one.is_alphanumeric()));
            words.extend(parts.map(str::to_owned));
        }
        Value::List(items) => items.iter().for_each(|item| add_words(&item, words)),
        Value::Map(members) => members.iter().for_each(|(_, one)| add_words(&one, words)),
        _ => {}
    }
}
