//! Compiles the lists of names.
//!
//! - The lists are compared in the spelling in which names are stored, so a file may write them in
//!   any letter case and with accents.

use std::collections::BTreeSet;

use super::bounds::{NAME_LIST_MAX, NICKNAME_BYTES_MAX, NICKNAME_GROUPS_MAX, NICKNAMES_MAX};
use super::compile::check_length;
use super::error::InvalidKey;
use super::sections::RulesFile;
use crate::names::NameRules;

/// Compiles the sections `names` and `nicknames`.
pub(super) fn compile(file: &RulesFile) -> Result<NameRules, InvalidKey> {
    let names = &file.names;
    Ok(NameRules {
        titles: list("titles", &names.titles, &names.also_titles, phrase)?,
        stand_ins: list("stand_ins", &names.stand_ins, &names.also_stand_ins, phrase)?,
        default_birth_dates: list(
            "default_birth_dates",
            &names.default_birth_dates,
            &names.also_default_birth_dates,
            date,
        )?,
        nickname_list: file.nicknames.list,
        nicknames: nicknames(file)?,
    })
}

fn list(
    key: &str,
    own: &[String],
    also: &[String],
    read: fn(&str) -> Result<String, String>,
) -> Result<BTreeSet<String>, InvalidKey> {
    let mut all = BTreeSet::new();
    for (path, items) in [(format!("names.{key}"), own), (format!("names.also_{key}"), also)] {
        for item in items {
            all.insert(read(item).map_err(|message| InvalidKey::at(&path, message))?);
        }
        check_length(&path, all.len(), NAME_LIST_MAX)?;
    }
    Ok(all)
}

fn phrase(text: &str) -> Result<String, String> {
    let phrase = NameRules::spelled(text);
    let words = phrase.split(' ').count();
    if phrase.is_empty() || text.len() > NICKNAME_BYTES_MAX || words > NameRules::PHRASE_WORDS_MAX {
        return Err(format!(
            "invalid phrase `{text}`: expected 1 to {} words, at most {NICKNAME_BYTES_MAX} bytes",
            NameRules::PHRASE_WORDS_MAX
        ));
    }
    Ok(phrase)
}

fn date(text: &str) -> Result<String, String> {
    let fits = |(at, byte): (usize, u8)| match at {
        4 | 7 => byte == b'-',
        _ => byte.is_ascii_digit(),
    };
    if text.len() != 10 || !text.bytes().enumerate().all(fits) {
        return Err(format!("invalid date `{text}`: expected a date like 1900-01-01"));
    }
    Ok(text.to_owned())
}

fn nicknames(file: &RulesFile) -> Result<Vec<BTreeSet<String>>, InvalidKey> {
    let names = &file.nicknames;
    let mut sets = Vec::new();
    for (path, groups) in
        [("nicknames.groups", &names.groups), ("nicknames.also_groups", &names.also_groups)]
    {
        for group in groups {
            if group.len() < 2 {
                return Err(InvalidKey::at(path, "invalid group: expected at least two names"));
            }
            check_length(path, group.len(), NICKNAMES_MAX)?;
            let names: Result<BTreeSet<String>, String> =
                group.iter().map(|name| nickname(name)).collect();
            sets.push(names.map_err(|message| InvalidKey::at(path, message))?);
        }
        check_length(path, sets.len(), NICKNAME_GROUPS_MAX)?;
    }
    Ok(sets)
}

/// A single word, since names are compared word by word.
fn nickname(text: &str) -> Result<String, String> {
    let name = NameRules::spelled(text);
    let is_word = !name.is_empty() && !name.contains(' ');
    if !is_word || text.len() > NICKNAME_BYTES_MAX {
        return Err(format!(
            "invalid name `{text}`: expected one word of at most {NICKNAME_BYTES_MAX} bytes"
        ));
    }
    Ok(name)
}
