//! A person in the form in which people are compared.

use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::Field;
use crate::field::FIELDS;

/// The limit of the characters of one field. The rest does not count.
const FIELD_CHARS_MAX: usize = 160;
/// The information that can single out a person: more than a usual first and last name have.
const BITS_MIN: f64 = 21.0;

/// The normalized values of a person. Records have the order of their values.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Record {
    /// The values of the fields, followed by [`Spelling::last_name`].
    text: Box<str>,
    ends: [u16; FIELDS],
    /// See [`Spelling::has_ambiguous_i`].
    pub(crate) has_ambiguous_i: bool,
}

/// The details of a name that its normalized values lose.
pub(crate) struct Spelling {
    /// The last name with its `ae`, `oe` and `ue`, if it has any.
    pub(crate) last_name: Option<String>,
    /// Whether an `I` was read as an initial, but can be a generation: `Otis I Brandt`.
    pub(crate) has_ambiguous_i: bool,
}

impl Record {
    pub(crate) fn new(values: &[String; FIELDS], spelling: Spelling) -> Self {
        let mut text = String::new();
        let ends = values.each_ref().map(|value| {
            text.extend(value.chars().take(FIELD_CHARS_MAX));
            text.len() as u16
        });
        text.extend(spelling.last_name.unwrap_or_default().chars().take(FIELD_CHARS_MAX));
        Self { text: text.into(), ends, has_ambiguous_i: spelling.has_ambiguous_i }
    }

    /// The last name with its `ae`, `oe` and `ue`.
    pub(crate) fn spelled_last_name(&self) -> &str {
        match &self.text[usize::from(self.ends[FIELDS - 1])..] {
            "" => self.get(Field::LastName),
            spelled => spelled,
        }
    }

    /// The value of a field, or an empty text.
    pub fn get(&self, field: Field) -> &str {
        let start = (field as usize).checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.text[usize::from(start)..usize::from(self.ends[field as usize])]
    }

    /// Whether a field has a value.
    pub fn has(&self, field: Field) -> bool {
        !self.get(field).is_empty()
    }

    /// Whether it says something of a person, and not only of a place.
    pub fn is_personal(&self) -> bool {
        self.is_named() || self.fields().any(Field::is_code)
    }

    /// Whether it has a part of a name, a birth date or a national id.
    pub fn is_named(&self) -> bool {
        [Field::FirstName, Field::LastName, Field::BirthDate, Field::NationalId]
            .into_iter()
            .any(|field| self.has(field))
    }

    /// Whether it has enough values to single out a person.
    pub fn is_sufficient(&self) -> bool {
        let bits = |field: Field| match (field, self.get(field).len()) {
            (Field::Suffix | Field::Gender | Field::Region | Field::HouseNumber, _) => 0.0,
            // An initial, or a year.
            (_, 1) | (Field::BirthDate, ..=4) => 4.0,
            _ => -field.of_strangers()[0].log2(),
        };
        self.is_personal() && self.fields().map(bits).sum::<f64>() >= BITS_MIN
    }

    /// The fields with a value.
    pub fn fields(&self) -> impl Iterator<Item = Field> {
        Field::ALL.into_iter().filter(|field| self.has(*field))
    }

    /// The values of a field.
    pub(crate) fn values(&self, field: Field) -> impl Iterator<Item = &str> {
        let count = if field.is_code() { usize::MAX } else { 1 };
        self.get(field).splitn(count, ' ').filter(|value| !value.is_empty())
    }
}

/// The hash of a value in a field. Names have one space of values, since they get exchanged.
pub(crate) fn term(field: Field, value: &str) -> u64 {
    let field = match field {
        Field::LastName => Field::FirstName,
        Field::AddressLine => Field::Street,
        other => other,
    };
    xxh3_64_with_seed(value.as_bytes(), field as u64)
}
