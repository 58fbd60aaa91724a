//! The reasons for which a pair is only proposed, whatever its score.

use std::collections::BTreeSet;

use acquaint_identity::NameRules;

use crate::comparison::{Comparison, latin, name};
use crate::{Field, Level, Record};

/// The years between two birth dates from which they can be those of a parent and a child.
const GENERATION_YEARS: u32 = 12;
/// The letters of a name up to which any changed letter is likely to give another name.
const SHORT_NAME_CHARS: usize = 4;

/// Several reasons, the most serious first.
pub type Holds = BTreeSet<Hold>;

/// A reason not to merge a pair unseen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hold {
    /// An operator has separated them.
    Separated,
    /// The first names differ.
    FirstNames,
    /// The birth dates differ.
    BirthDates,
    /// The generations differ.
    Suffixes,
    /// The genders differ.
    Genders,
    /// The national ids differ, and first name and birth date are not both equal.
    NationalIds,
    /// The difference of the first names can be a typing error or a twin.
    PossibleTwin,
    /// Too many profiles resemble each other, or one is too large to be checked.
    TooLarge,
    /// Too few fields agree.
    LittleEvidence,
    /// The score rests on traits of a public key.
    PublicSource,
    /// The score has fallen below the threshold since the survey.
    LowScore,
    /// One of them also resembles somebody who contradicts the other.
    Chain,
}

impl Hold {
    /// All reasons, in order.
    pub const ALL: [Self; 12] = [
        Self::Separated,
        Self::FirstNames,
        Self::BirthDates,
        Self::Suffixes,
        Self::Genders,
        Self::NationalIds,
        Self::PossibleTwin,
        Self::TooLarge,
        Self::LittleEvidence,
        Self::PublicSource,
        Self::LowScore,
        Self::Chain,
    ];

    /// The reason with this name in the API.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|hold| hold.as_str() == name)
    }

    /// The name in the API.
    pub fn as_str(self) -> &'static str {
        let (name, _) = self.describe();
        name
    }

    /// Whether an operator can accept it in bulk. A sample shows only the values of pairs, so it
    /// cannot settle a reason that lies elsewhere.
    pub fn is_acceptable(self) -> bool {
        match self {
            Self::FirstNames
            | Self::BirthDates
            | Self::Suffixes
            | Self::Genders
            | Self::NationalIds
            | Self::PossibleTwin
            | Self::LittleEvidence => true,
            Self::Separated
            | Self::TooLarge
            | Self::PublicSource
            | Self::LowScore
            | Self::Chain => false,
        }
    }

    /// The name in the API, and a sentence.
    pub fn describe(self) -> (&'static str, &'static str) {
        match self {
            Self::Separated => ("separated", "an operator has separated them"),
            Self::FirstNames => ("first_names", "the first names differ"),
            Self::BirthDates => ("birth_dates", "the birth dates differ"),
            Self::Suffixes => ("suffixes", "the suffixes differ, as those of father and son"),
            Self::Genders => ("genders", "the genders differ"),
            Self::NationalIds => ("national_ids", "the national ids differ"),
            Self::PossibleTwin => {
                ("possible_twin", "the first names can be a typing error or those of twins")
            }
            Self::LittleEvidence => {
                ("little_evidence", "too few fields agree to rule out a namesake or a relative")
            }
            Self::PublicSource => ("public_source", "the score rests on traits from a public key"),
            Self::LowScore => ("low_score", "the score has fallen below the threshold"),
            Self::Chain => ("chain", "one also resembles somebody who contradicts the other"),
            Self::TooLarge => ("too_large", "there are too many profiles or identifiers to check"),
        }
    }

    /// The signs that two records are two people. No chain of pairs may join them either.
    pub fn conflicts(a: &Record, b: &Record, names: &NameRules) -> Holds {
        let pair = Comparison::of(a, b, names);
        let is = |field, level| pair.level(field) == Some(level);
        let same_birth = is(Field::BirthDate, Level::Equal);
        let same_id = is(Field::NationalId, Level::Equal);
        let same_name = matches!(pair.level(Field::FirstName), Some(Level::Equal | Level::Variant));
        let name_differs = matches!(
            pair.level(Field::FirstName),
            Some(Level::Typo | Level::Similar | Level::Different)
        );
        let birth_differs = pair.get(Field::BirthDate).is_some_and(|(level, dates)| {
            let [a, b] =
                dates.map(|date| date.get(..4).and_then(|year| year.parse().ok()).unwrap_or(0_u32));
            match level {
                Level::Equal | Level::Variant | Level::Partial => false,
                Level::Typo => a.abs_diff(b) >= GENERATION_YEARS || name_differs && !same_id,
                Level::Similar | Level::Different => true,
            }
        });
        // A father often has no suffix.
        let one_suffix = a.has(Field::Suffix) != b.has(Field::Suffix) && !same_birth && !same_id;
        let suffix_differs =
            is(Field::Suffix, Level::Different) || may_be_elder(a, b) || may_be_elder(b, a);
        let id_differs = match pair.level(Field::NationalId) {
            None | Some(Level::Equal | Level::Variant) => false,
            Some(Level::Typo) => !same_name,
            Some(_) => !same_name || !same_birth,
        };
        let signs = [
            (birth_differs, Self::BirthDates),
            (one_suffix || suffix_differs, Self::Suffixes),
            (is(Field::Gender, Level::Different), Self::Genders),
            (id_differs, Self::NationalIds),
        ];
        let signs = signs.into_iter().filter_map(|(applies, hold)| applies.then_some(hold));
        signs.chain(first_names(&pair, same_id, names)).collect()
    }

    /// Whether two records agree in too little to be merged for their own sake.
    pub fn lacks_evidence(a: &Record, b: &Record, names: &NameRules) -> bool {
        let pair = Comparison::of(a, b, names);
        let count = |fields: &[Field]| fields.iter().filter(|field| pair.agrees(**field)).count();
        let is_equal = |field| pair.level(field) == Some(Level::Equal);
        let is_personal = is_equal(Field::BirthDate) || is_equal(Field::NationalId);
        let contacts = count(&[Field::Street, Field::Email, Field::Phone, Field::Number]);
        let all = contacts
            + count(&[Field::BirthDate, Field::NationalId])
            + usize::from(is_equal(Field::PostalCode));
        match count(&[Field::FirstName, Field::LastName]) {
            2 => !is_personal && contacts == 0 && all < 2,
            1 => !is_personal || all < 2,
            _ => !is_equal(Field::NationalId) || all < 3,
        }
    }
}

/// Whether the `I` of one name stands against the generation of the other, which has no such
/// initial: Otis I Brandt and Otis II Brandt.
fn may_be_elder(one: &Record, other: &Record) -> bool {
    let mut middle_names = other.get(Field::FirstName).split(' ').skip(1);
    let is_initial = other.has_ambiguous_i || middle_names.any(|name| name.starts_with('i'));
    let is_later = !matches!(other.get(Field::Suffix), "" | "i" | "sr");
    one.has_ambiguous_i && !one.has(Field::Suffix) && is_later && !is_initial
}

fn first_names(pair: &Comparison<'_>, same_id: bool, names: &NameRules) -> Holds {
    let Some((level, [a, b])) = pair.get(Field::FirstName) else { return Holds::new() };
    match level {
        Level::Equal => return Holds::new(),
        Level::Different => return Holds::from([Hold::FirstNames]),
        _ => {}
    }
    let [a, b] =
        if a.is_ascii() == b.is_ascii() { [a.into(), b.into()] } else { [a, b].map(latin) };
    let words = a.split(' ').zip(b.split(' ')).filter_map(|(a, b)| {
        let are_two = names.are_two_first_names(a, b);
        let is_doubtful = match name(Field::FirstName, a, b, names) {
            Level::Equal | Level::Partial => false,
            Level::Different => return Some(Hold::FirstNames),
            Level::Similar if are_two => return Some(Hold::FirstNames),
            Level::Variant => !same_id && differ_in_ending(a, b),
            Level::Typo => are_two || !same_id && !is_slip(a, b),
            Level::Similar => !same_id,
        };
        is_doubtful.then_some(Hold::PossibleTwin)
    });
    words.collect()
}

/// The letters before the first difference, and the differing letters of both words, fewer first.
fn difference<'w>(a: &'w [u8], b: &'w [u8]) -> (&'w [u8], [&'w [u8]; 2]) {
    let start = a.iter().zip(b).take_while(|(a, b)| a == b).count();
    let (x, y) = (&a[start..], &b[start..]);
    let end = x.iter().rev().zip(y.iter().rev()).take_while(|(x, y)| x == y).count();
    let mut rests = [&x[..x.len() - end], &y[..y.len() - end]];
    rests.sort_by_key(|rest| (rest.len(), *rest));
    (&a[..start], rests)
}

/// Whether two forms of a name can be those of siblings: Luis and Luisa, Leo and Leon.
fn differ_in_ending(a: &str, b: &str) -> bool {
    let (a, b) = (latin(a), latin(b));
    let (same, rests) = difference(a.as_bytes(), b.as_bytes());
    same.len() + rests[1].len() == a.len().max(b.len())
        && matches!(
            rests,
            [b"", b"a" | b"e" | b"n" | b"o" | b"le" | b"la" | b"ne" | b"na"]
                | [b"a" | b"i", b"e" | b"o"]
        )
}

/// Whether one edit is a slip of the finger. Parents vary the first letter, a vowel or the ending.
fn is_slip(a: &str, b: &str) -> bool {
    let has_known = NameRules::is_first_name(a) || NameRules::is_first_name(b);
    let (a, b) = (latin(a), latin(b));
    let (same, rests) = difference(a.as_bytes(), b.as_bytes());
    let length = a.len().max(b.len());
    let is_inner = !same.is_empty() && same.len() + 1 < length && length > SHORT_NAME_CHARS;
    let is_vowel = |letter: &u8| b"aeiouy".contains(letter);
    match rests {
        [[], [doubled]] if same.last() == Some(doubled) => true,
        [[a, b], [c, d]] => (a, b) == (d, c) && (has_known || length > SHORT_NAME_CHARS + 1),
        [[], [_]] => has_known && is_inner,
        [[x], [y]] => has_known && is_inner && !(is_vowel(x) && is_vowel(y)),
        _ => false,
    }
}
