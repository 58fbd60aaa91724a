//! The identifiers with their true owners.
//!
//! - Values become matching keys, as on a node, so that their spelling does not matter: a phone
//!   number without a country code is read in a region, a mailbox loses its plus tag.
//! - Rows with the same matching key are one identifier, with the owners of all of them.

use std::collections::{BTreeMap, BTreeSet};
use std::io::BufRead;
use std::ops::Range;

use acquaint_profile::{Form, Identifier, MatchingKey, Namespaces, Region};

use super::numbering::Numbering;
use super::table::Table;
use crate::error::EvaluationError;

/// Common names of built-in namespaces.
const OTHER_NAMES: [(&str, &str); 2] = [("idfa", "advertising_id"), ("gaid", "advertising_id")];

/// Separates the owners in a cell.
const OWNER_DELIMITER: char = ';';

/// Identifiers with their owners, numbered.
///
/// Each identifier has one vertex for each owner, and a last one for all other persons.
#[derive(Debug, Default)]
pub struct Owners {
    persons: Numbering,
    numbers: BTreeMap<MatchingKey, u32>,
    /// The vertices of each identifier, by its number.
    identifiers: Vec<Range<u32>>,
    vertices: Vec<Vertex>,
    /// Rows with a placeholder or a malformed value.
    pub(super) unusable: u64,
    /// Whether the owners come from a file, which may be empty.
    pub(super) is_given: bool,
}

/// An identifier in the hands of one owner.
#[derive(Clone, Copy, Debug)]
struct Vertex {
    /// `None` for the persons who do not own it.
    owner: Option<u32>,
    /// Whether the identifier is a person's own, unlike a device or a browser.
    describes_person: bool,
}

/// The rows of one matching key.
#[derive(Default)]
struct Merged {
    owners: BTreeSet<u32>,
    describes_person: bool,
}

impl Owners {
    /// Reads `ns`, `value` and `owners`.
    ///
    /// # Errors
    /// The file is malformed, or names an unknown namespace.
    pub fn read(
        file: &str,
        reader: Box<dyn BufRead + Send>,
        region: &Region,
    ) -> Result<Self, EvaluationError> {
        Self::of(Table::new(file, reader)?, region)
    }

    fn of(mut table: Table, region: &Region) -> Result<Self, EvaluationError> {
        let namespace_column = table.column("ns")?;
        let value_column = table.column("value")?;
        let owners_column = table.column("owners")?;
        let namespaces = Namespaces::builtin();
        let mut found = Self { is_given: true, ..Self::default() };
        let mut by_key: BTreeMap<MatchingKey, Merged> = BTreeMap::new();
        while let Some(row) = table.row()? {
            let given = row.filled(namespace_column)?;
            let ours = OTHER_NAMES.iter().find(|(other, _)| *other == given);
            let name = ours.map_or(given, |(_, ours)| ours);
            let Some((_, spec)) = namespaces.get(name) else {
                let known: Vec<&str> = namespaces.iter().map(|spec| spec.name.as_str()).collect();
                let why = format!("unknown namespace `{given}`: expected {}", known.join(", "));
                return Err(row.wrong(namespace_column, why).into());
            };
            let Ok(identifier) = Identifier::parse(spec, row.filled(value_column)?) else {
                found.unusable += 1;
                continue;
            };
            let owners = row.cell(owners_column).split(OWNER_DELIMITER).map(str::trim);
            let owners = owners.filter(|owner| !owner.is_empty());
            let merged = by_key.entry(identifier.matching_key(spec, region)).or_default();
            merged.owners.extend(owners.map(|owner| found.persons.number(owner)));
            merged.describes_person |= spec.form != Form::Uuid;
        }
        for (key, merged) in by_key {
            found.add(key, &merged);
        }
        Ok(found)
    }

    fn add(&mut self, key: MatchingKey, Merged { owners, describes_person }: &Merged) {
        let first = self.vertices();
        let vertex = |owner, describes_person| Vertex { owner, describes_person };
        self.vertices.extend(owners.iter().map(|owner| vertex(Some(*owner), *describes_person)));
        self.vertices.push(vertex(None, false));
        self.numbers.insert(key, count(&self.identifiers));
        self.identifiers.push(first..self.vertices());
    }

    /// The number of a person with this name in the file.
    pub(super) fn person(&self, name: &str) -> Option<u32> {
        self.persons.find(name)
    }

    /// The number of an identifier.
    pub(super) fn number(&self, key: &MatchingKey) -> Option<u32> {
        self.numbers.get(key).copied()
    }

    /// The vertex of an identifier in a message of this person: the only owner's, or the person's,
    /// or that of all others.
    pub(super) fn vertex(&self, identifier: u32, person: Option<u32>) -> u32 {
        let mut vertices = self.vertices_of(identifier);
        let others = vertices.end - 1;
        if others - vertices.start == 1 {
            return vertices.start;
        }
        let is_own = |vertex: &u32| person.is_some() && self.owner(*vertex) == person;
        vertices.find(is_own).unwrap_or(others)
    }

    /// All vertices of an identifier.
    pub(super) fn vertices_of(&self, identifier: u32) -> Range<u32> {
        self.identifiers[identifier as usize].clone()
    }

    /// The owner of a vertex.
    pub(super) fn owner(&self, vertex: u32) -> Option<u32> {
        self.vertices[vertex as usize].owner
    }

    /// Whether the vertex is an owner's login, address, number or card, and no device or browser.
    pub(super) fn describes_person(&self, vertex: u32) -> bool {
        self.vertices[vertex as usize].describes_person
    }

    /// The number of vertices.
    pub(super) fn vertices(&self) -> u32 {
        count(&self.vertices)
    }

    /// The number of identifiers with an owner.
    pub(super) fn owned(&self) -> u64 {
        self.identifiers.iter().filter(|vertices| vertices.len() > 1).count() as u64
    }
}

fn count<T>(list: &[T]) -> u32 {
    u32::try_from(list.len()).expect("four billion identifiers do not fit into memory")
}

#[cfg(test)]
pub(super) mod tests {
    #![allow(clippy::unwrap_used)]

    use super::super::table::tests::table;
    use super::*;

    /// The owners in a text.
    pub(crate) fn owners(text: &str) -> Owners {
        Owners::of(table(text.as_bytes()), &Region::default()).unwrap()
    }

    /// The number of an identifier as a message gives it.
    pub(crate) fn number(owners: &Owners, namespace: &str, value: &str) -> u32 {
        let namespaces = Namespaces::builtin();
        let (_, spec) = namespaces.get(namespace).unwrap();
        let identifier = Identifier::parse(spec, value).unwrap();
        owners.number(&identifier.matching_key(spec, &Region::default())).unwrap()
    }

    #[test]
    fn spellings_of_a_value_are_one_identifier() {
        let owners = owners(
            "ns,value,owners,cls\nphone,2125550123,p1,personal\nemail,annagilworth98@gmail.com,p1,personal\n\
             idfa,FF469412-FDE8-46AF-A654-94FFAB788720,p2,personal\n",
        );
        assert_eq!(owners.owned(), 3);
        for (namespace, value, owner) in [
            ("phone", "+1 (212) 555-0123", "p1"),
            ("email", "Anna.Gilworth98+shop@googlemail.com", "p1"),
            ("advertising_id", "ff469412-fde8-46af-a654-94ffab788720", "p2"),
        ] {
            let vertex = owners.vertex(number(&owners, namespace, value), None);
            assert_eq!(owners.owner(vertex), owners.person(owner), "{value}");
            assert_eq!(owners.describes_person(vertex), namespace != "advertising_id");
        }
    }

    #[test]
    fn a_shared_identifier_is_the_one_of_the_messages_person() {
        let owners = owners(
            "ns,value,owners\nuser_id,a,p1\nuser_id,b,p1;p2\nuser_id,c,\nemail,d@gmail.com,p1\nemail,d+x@gmail.com,p2\n\
             device_id,00000000-0000-0000-0000-000000000000,p3\n",
        );
        assert_eq!((owners.owned(), owners.unusable), (3, 1));
        let [p1, p2, p3] = ["p1", "p2", "p3"].map(|name| owners.person(name));
        for (namespace, value, seen_by) in [
            ("user_id", "a", [p1, p1, p1, p1]),
            ("user_id", "b", [p1, p2, None, None]),
            ("user_id", "c", [None; 4]),
            ("email", "d@gmail.com", [p1, p2, None, None]),
        ] {
            let identifier = number(&owners, namespace, value);
            let owner = |person| owners.owner(owners.vertex(identifier, person));
            assert_eq!([p1, p2, p3, None].map(owner), seen_by, "{value}");
        }
    }

    #[test]
    fn an_unknown_namespace_is_reported_with_its_position() {
        let table = table(b"ns,value,owners\nuser_id,a,p1\nlocker,7,p1\n");
        let error = Owners::of(table, &Region::default()).unwrap_err();
        let expected = "some.csv, line 3, column 1 (`ns`): unknown namespace `locker`: expected user_id, email";
        assert!(error.to_string().starts_with(expected), "{error}");
    }
}
