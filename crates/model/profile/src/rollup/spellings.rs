//! The spellings of standard traits, such as `firstName` and `first_name`.
//!
//! A rollup keeps each spelling as it was sent. A profile gives all of them the value in force, so
//! that each program finds the trait under the name that it sends.

use super::{StatementKey, Traits};

/// The letters of the longest spelling.
const LETTERS_MAX: usize = 11;
/// The number of results of [`standard_trait`].
const STANDARD_TRAITS: usize = 5;

/// The standard trait that a name spells. Case, `_`, `-` and spaces do not matter.
pub fn standard_trait(name: &str) -> Option<&'static str> {
    let mut letters = [0; LETTERS_MAX];
    let mut length = 0;
    for byte in name.bytes().filter(|byte| !matches!(byte, b'_' | b'-' | b' ')) {
        *letters.get_mut(length)? = byte.to_ascii_lowercase();
        length += 1;
    }
    match &letters[..length] {
        b"firstname" | b"givenname" => Some("firstName"),
        b"lastname" | b"familyname" | b"surname" => Some("lastName"),
        b"name" | b"fullname" => Some("name"),
        b"birthday" | b"birthdate" | b"dateofbirth" | b"dob" => Some("birthday"),
        b"createdat" => Some("createdAt"),
        _ => None,
    }
}

/// Whether two names are those of one trait.
pub fn same_trait(name: &str, other: &str) -> bool {
    name == other || standard_trait(name).is_some_and(|one| standard_trait(other) == Some(one))
}

impl Traits {
    /// Gives each spelling of a standard trait the statement that holds among all of them.
    pub fn join_spellings(&mut self) {
        for standard in self.spelled_differently() {
            let is_spelling = |name: &str| standard_trait(name) == Some(standard);
            let keys = self.entries.keys().filter(|key| is_spelling(&key.subject));
            let names = Vec::from_iter(keys.map(|key| key.subject.clone()));
            for public in [false, true] {
                let all = self.entries.iter();
                let stated =
                    all.filter(|(key, _)| key.public == public && is_spelling(&key.subject));
                let entries = stated.map(|(_, entry)| entry);
                let best = entries.reduce(|best, one| if one.outranks(best) { one } else { best });
                let Some(best) = best.cloned() else { continue };
                for name in &names {
                    self.entries
                        .insert(StatementKey { subject: name.clone(), public }, best.clone());
                }
            }
        }
    }

    /// The standard traits with several spellings. Most profiles have none, and allocate nothing.
    fn spelled_differently(&self) -> Vec<&'static str> {
        let mut first: [Option<(&str, &str)>; STANDARD_TRAITS] = [None; STANDARD_TRAITS];
        let mut found = Vec::new();
        for name in self.entries.keys().map(|key| key.subject.as_str()) {
            let Some(standard) = standard_trait(name) else { continue };
            let place = first.iter_mut().find(|one| one.is_none_or(|(known, _)| known == standard));
            let place = place.expect("each standard trait has a place");
            let (_, spelling) = *place.get_or_insert((standard, name));
            if spelling != name && !found.contains(&standard) {
                found.push(standard);
            }
        }
        found
    }
}
