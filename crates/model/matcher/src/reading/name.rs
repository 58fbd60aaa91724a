//! Reads the first names, the last names and the generation.

use acquaint_identity::{NameFields, NameRules};

use super::{Role, Values, compact, gender, plain_vowels};
use crate::Field;
use crate::record::Spelling;

/// Reads the name from the text of each role.
pub(super) fn read<'t>(
    text: impl Fn(Role) -> &'t str,
    names: &NameRules,
    values: &mut Values,
) -> Spelling {
    let suffix = match compact(text(Role::Suffix)).as_str() {
        "i" => Some("i"),
        other => generation(&format!("{other}.")),
    };
    values.offer(Field::Suffix, suffix.unwrap_or_default().to_owned());
    let roles = [Role::FirstName, Role::LastName, Role::FullName];
    let [first, mut last, mut full] = roles.map(|role| without_generation(text(role), values));
    // Beside a first name, `name` has the last name.
    if !first.is_empty() && last.is_empty() {
        last = std::mem::take(&mut full);
    }
    if let Some(rest) = before_final_i(&last) {
        last = rest.to_owned();
        values.offer(Field::Suffix, "i".to_owned());
    }
    if let Some(rest) = without_first_generation(&full) {
        full = rest;
        values.offer(Field::Suffix, "i".to_owned());
    }
    let has_ambiguous_i =
        [&first, &full].iter().any(|name| name.split([' ', ',']).skip(1).any(is_bare_i));
    // Mrs John Holt is not Mr John Holt. A single letter is an initial.
    let titled = [&first, &full].into_iter().filter_map(|name| name.split_once(' '));
    for (title, _) in titled.filter(|(title, _)| names.titles.contains(&compact(title))) {
        values.offer(Field::Gender, gender(title).to_owned());
    }
    let (mut first, mut last) = parts(&first, &last, &full, names);
    if last.is_empty() && !full.is_empty() && first.chars().all(|letter| letter >= '\u{3040}') {
        // Chinese, Japanese and Korean names begin with the family name, and have no space.
        let family = if first.chars().count() > 3 { 2 } else { 1 };
        let end = first.char_indices().nth(family).map_or(0, |(at, _)| at);
        last = first.drain(..end).collect();
    }
    for (name, role) in [(&mut first, Role::MiddleName), (&mut last, Role::SecondLastName)] {
        let further = alone(text(role), names);
        if !name.is_empty() && !further.is_empty() && !name.ends_with(&format!(" {further}")) {
            *name = format!("{name} {further}");
        }
    }
    values.0[Field::FirstName as usize] = first;
    let plain = plain_vowels(&last);
    let last_name = (last != plain).then_some(last);
    values.0[Field::LastName as usize] = plain;
    Spelling { last_name, has_ambiguous_i }
}

/// The first and the last names, without titles and stand-ins.
fn parts(first: &str, last: &str, full: &str, names: &NameRules) -> (String, String) {
    let read = |first, full| {
        let name =
            names.read(&NameFields { first: Some(first), last: Some(last), full: Some(full) })?;
        Some((name.first().to_owned(), name.last().to_owned()))
    };
    if first.is_empty()
        && last.is_empty()
        && let Some((last, first)) = full.split_once(',')
    {
        let (first, last) = (alone(first, names), alone(last, names));
        if !first.is_empty() {
            return (first, last);
        }
    }
    let found = read(first, full).filter(|(first, _)| !first.is_empty() || full.is_empty());
    // Identity reads a full name only if it knows the first name.
    found.or_else(|| read(full, "").filter(|_| first.is_empty())).unwrap_or_else(|| {
        // It also takes Jane Doe for a stand-in. With an address she is a person, and not John.
        let (first, last) = full.split_once(' ').unwrap_or((first, last));
        let (first, last) = (alone(first, names), alone(last, names));
        if NameRules::is_first_name(&first) { (first, last) } else { Default::default() }
    })
}

/// The words of one part of a name.
fn alone(text: &str, names: &NameRules) -> String {
    let name = names.read(&NameFields { last: Some(text), ..NameFields::default() });
    name.map(|name| name.last().to_owned()).unwrap_or_default()
}

/// Moves a generation out of a name. As its first word, `Sr.` is a Spanish title.
fn without_generation(name: &str, values: &mut Values) -> String {
    let mut rest = String::new();
    for word in name.split_inclusive([' ', ',']) {
        match generation(word).filter(|_| !rest.is_empty()) {
            Some(suffix) => {
                values.offer(Field::Suffix, suffix.to_owned());
                rest.extend(word.matches(','));
            }
            None => rest.push_str(word),
        }
    }
    rest.trim_end_matches([' ', ',']).to_owned()
}

/// A full name without the `I` that follows its last name. None if it has no such `I`.
fn without_first_generation(full: &str) -> Option<String> {
    match full.split_once(',') {
        // `Otis Brandt I`, but not `Otis I`.
        None => before_final_i(full).filter(|name| name.contains(' ')).map(str::to_owned),
        // `Otis Brandt, I`, but not `de Vries, I`.
        Some((name, rest)) if is_bare_i(rest.trim()) => {
            let (first, _) = name.split_once(' ')?;
            NameRules::is_first_name(&compact(first)).then(|| name.to_owned())
        }
        // `Brandt I, Otis`, but not `Brandt, Otis I`.
        Some((last, first)) => Some(format!("{},{first}", before_final_i(last)?)),
    }
}

/// The words before an `I` that ends a name.
fn before_final_i(name: &str) -> Option<&str> {
    let (rest, word) = name.rsplit_once([' ', ','])?;
    is_bare_i(word).then(|| rest.trim_end_matches([' ', ',']))
}

/// With a dot, `I` is always an initial.
fn is_bare_i(word: &str) -> bool {
    word.eq_ignore_ascii_case("i")
}

fn generation(word: &str) -> Option<&'static str> {
    // Without a dot, Jun and Sen are names.
    Some(match (compact(word).as_str(), word.contains('.')) {
        ("jr" | "jnr" | "junior" | "filho" | "fils" | "hijo", _) | ("jun", true) => "jr",
        ("sr" | "snr" | "senior" | "pere" | "padre", _) | ("sen", true) => "sr",
        ("1st", _) => "i",
        ("ii" | "2nd", _) => "ii",
        ("iii" | "3rd", _) => "iii",
        ("iv" | "4th", _) => "iv",
        _ => return None,
    })
}
