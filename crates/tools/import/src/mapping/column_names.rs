//! The names of columns: their compared form, and the names of their traits.

use std::collections::HashMap;

/// Ends of the names of codes, which have digits and are no numbers.
const CODES: [&str; 13] = [
    "nr",
    "nummer",
    "number",
    "code",
    "plz",
    "postleitzahl",
    "zip",
    "phone",
    "fax",
    "sku",
    "reference",
    "name",
    "address",
];
/// The same, as words of their own.
const CODE_WORDS: [&str; 3] = ["id", "ids", "no"];

/// ASCII letters in lower case and digits, without the ending of a custom field of Salesforce.
pub(crate) fn comparable(name: &str) -> String {
    let mut text = any_ascii::any_ascii(name.trim_end_matches("__c"));
    text.retain(|character| character.is_ascii_alphanumeric());
    text.make_ascii_lowercase();
    text
}

/// The names by which `--map` tells equal columns apart: `Note`, `Note#2`.
pub(crate) fn numbered(names: &[&str]) -> Vec<String> {
    let mut counts = HashMap::new();
    let numbered = names.iter().map(|name| {
        match *counts.entry(name).and_modify(|count| *count += 1).or_insert(1) {
            1 => (*name).to_owned(),
            count => format!("{name}#{count}"),
        }
    });
    numbered.collect()
}

/// Whether the column has codes, such as postal codes.
pub(crate) fn is_code(name: &str) -> bool {
    let (compared, words) = (comparable(name), member(name));
    let compared = compared.trim_end_matches(char::is_numeric);
    let last = words.rsplit('_').next().unwrap_or_default();
    CODES.iter().any(|code| compared.ends_with(code))
        || CODE_WORDS.contains(&last)
        || name.ends_with("Id")
}

/// The name of a trait for the column.
pub(crate) fn member(name: &str) -> String {
    let lower = name.to_lowercase();
    let words = lower.split(|character: char| !character.is_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    match words.is_empty() {
        true => "column".to_owned(),
        false => words.join("_"),
    }
}
