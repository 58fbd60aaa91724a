//! Compares two records field by field. The order of the two does not matter.

use std::borrow::Cow;

use acquaint_identity::NameRules;

use crate::field::FIELDS;
use crate::{Field, Record};

/// A probability for each [`Level`].
pub(crate) type Shares = [f64; 6];

/// The agreement of two values, the closest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The values are equal.
    Equal,
    /// They are two forms: a nickname, a part of a double name, day and month exchanged.
    Variant,
    /// One character is added, omitted, changed or swapped.
    Typo,
    /// A few characters differ.
    Similar,
    /// One value is only an initial or a year, which agrees.
    Partial,
    /// They have nothing in common.
    Different,
}

impl Level {
    /// The name in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Equal => "equal",
            Self::Variant => "variant",
            Self::Typo => "typo",
            Self::Similar => "similar",
            Self::Partial => "partial",
            Self::Different => "different",
        }
    }

    pub(crate) fn agrees(self) -> bool {
        self <= Self::Typo
    }
}

/// Two values and their level.
pub(crate) type Compared<'r> = (Level, [&'r str; 2]);

/// The fields that both records have.
pub(crate) struct Comparison<'r>([Option<Compared<'r>>; FIELDS]);

impl<'r> Comparison<'r> {
    pub(crate) fn of(a: &'r Record, b: &'r Record, names: &NameRules) -> Self {
        let closest = |field, of_a, of_b| {
            let pairs = a.values(of_a).flat_map(|a| b.values(of_b).map(move |b| [a, b]));
            let compared = pairs.map(|[a, b]| (level(field, a, b, names), [a, b]));
            compared.min_by_key(|&(level, [a, b])| (level, a.min(b), a.max(b)))
        };
        let mut all = Self(Field::ALL.map(|field| closest(field, field, field)));
        all.compare_spelled_last_names(a, b, names);
        // Values get into each other's field.
        for (main, other) in
            [(Field::LastName, Field::FirstName), (Field::Street, Field::AddressLine)]
        {
            if all.agrees(main) || all.agrees(other) {
                continue;
            }
            let crossed = [(main, other), (other, main)].into_iter().filter_map(|(x, y)| {
                let found = closest(main, x, y).filter(|(level, _)| level.agrees())?;
                Some((found, closest(other, y, x)))
            });
            let best = crossed.min_by_key(|&((level, [a, b]), _)| (level, a.min(b)));
            if let Some((found, rest)) = best {
                (all.0[main as usize], all.0[other as usize]) = (Some(found), rest);
            }
        }
        all.divide_names_alike(a, b);
        all.drop_implied(a, b);
        all
    }

    /// Bayer and Bauer differ in one letter, but in two once `ue` is read as an umlaut.
    fn compare_spelled_last_names(&mut self, a: &Record, b: &Record, names: &NameRules) {
        let spelled @ [x, y] = [a, b].map(Record::spelled_last_name);
        if let Some((found, plain)) = &mut self.0[Field::LastName as usize]
            && !found.agrees()
            && spelled != *plain
            && level(Field::LastName, x, y, names) == Level::Typo
        {
            *found = Level::Typo;
        }
    }

    /// One full name can be divided in two ways.
    fn divide_names_alike(&mut self, a: &'r Record, b: &'r Record) {
        let parts = [Field::FirstName, Field::LastName];
        let whole = |of: &'r Record, order: [Field; 2]| {
            order.into_iter().flat_map(|part| letters(of.get(part)))
        };
        if [parts, [parts[1], parts[0]]]
            .into_iter()
            .any(|order| whole(a, order).eq(whole(b, order)))
        {
            for part in parts.into_iter().filter(|part| a.has(*part) || b.has(*part)) {
                self.0[part as usize] = Some((Level::Equal, [a.get(part), b.get(part)]));
            }
        }
    }

    /// Removes agreements that follow from the name, which would count it twice.
    fn drop_implied(&mut self, a: &Record, b: &Record) {
        if self.agrees(Field::FirstName) && self.agrees(Field::Gender) {
            self.0[Field::Gender as usize] = None;
        }
        let has_name = |of: &Record, address: &str| {
            let mut words = [Field::FirstName, Field::LastName]
                .into_iter()
                .flat_map(|part| of.get(part).split(' '));
            words.any(|word| word.len() > 1 && address.contains(word))
        };
        if let Some((Level::Variant | Level::Similar, [x, y])) = self.get(Field::Email)
            && has_name(a, x)
            && has_name(b, y)
        {
            self.0[Field::Email as usize] = None;
        }
    }

    pub(crate) fn get(&self, field: Field) -> Option<Compared<'r>> {
        self.0[field as usize]
    }

    pub(crate) fn level(&self, field: Field) -> Option<Level> {
        self.get(field).map(|(level, _)| level)
    }

    pub(crate) fn agrees(&self, field: Field) -> bool {
        self.level(field).is_some_and(Level::agrees)
    }
}

fn level(field: Field, a: &str, b: &str, names: &NameRules) -> Level {
    match field {
        Field::FirstName | Field::LastName if a.is_ascii() != b.is_ascii() => {
            name(field, &latin(a), &latin(b), names)
        }
        Field::FirstName | Field::LastName => name(field, a, b, names),
        Field::BirthDate => date(a, b),
        _ if a == b => Level::Equal,
        Field::Suffix | Field::Gender => Level::Different,
        Field::Email => email(a, b),
        Field::HouseNumber if digits(a).eq(digits(b)) => Level::Variant,
        Field::PostalCode if is_part(a, b, 3) => Level::Variant,
        Field::HouseNumber
        | Field::PostalCode
        | Field::Phone
        | Field::NationalId
        | Field::Number => match (edits(a, b, 2), a.len().min(b.len())) {
            (Some(1), 2..) => Level::Typo,
            _ if is_part(a, b, 7) => Level::Variant,
            (Some(2), 6..) => Level::Similar,
            _ => Level::Different,
        },
        _ => match spelling(a, b) {
            Level::Typo => Level::Typo,
            _ if is_part(a, b, 4) => Level::Variant,
            level => level,
        },
    }
}

/// The level of two names of one or more words.
pub(crate) fn name(field: Field, a: &str, b: &str, names: &NameRules) -> Level {
    if is_initial(a) || is_initial(b) {
        return if a.chars().next() == b.chars().next() {
            Level::Partial
        } else {
            Level::Different
        };
    }
    if letters(a).eq(letters(b)) {
        return Level::Equal;
    }
    if !a.contains(' ') && !b.contains(' ') {
        return match spelling(a, b) {
            _ if field == Field::FirstName && names.are_forms(a, b) => Level::Variant,
            Level::Different if is_part(a, b, 4) => Level::Similar,
            level => level,
        };
    }
    let whole = spelling(&a.replace(' ', ""), &b.replace(' ', ""));
    let word = |(a, b)| name(field, a, b, names);
    let has = |all: &str, one: &str| all.split(' ').any(|word| word == one);
    let is_within = |a: &str, b: &str| a.split(' ').all(|word| has(b, word));
    if field == Field::FirstName {
        let mut levels = a.split(' ').zip(b.split(' ')).map(word);
        let first = levels.next().unwrap_or(Level::Different).max(Level::Variant);
        let in_order = levels.filter(|level| *level != Level::Partial).fold(first, Level::max);
        if in_order != Level::Different {
            return whole.min(in_order);
        }
    } else if is_within(a, b) || is_within(b, a) {
        return Level::Variant;
    }
    let is_shared = a.split(' ').any(|word| word.len() > 3 && has(b, word));
    if is_shared { whole.min(Level::Similar) } else { whole }
}

fn date(a: &str, b: &str) -> Level {
    match (a.as_bytes(), b.as_bytes()) {
        (year @ [_, _, _, _], date) | (date, year @ [_, _, _, _]) if date.starts_with(year) => {
            Level::Partial
        }
        _ if a == b => Level::Equal,
        (x, y) if x.len() != 8 || y.len() != 8 => Level::Different,
        (x, y) if (&x[..4], &x[4..6], &x[6..]) == (&y[..4], &y[6..], &y[4..6]) => Level::Variant,
        (x, y) => match x.iter().zip(y).filter(|(x, y)| x != y).count() {
            1 | 2 if edits(a, b, 1).is_some() => Level::Typo,
            2 => Level::Similar,
            _ => Level::Different,
        },
    }
}

fn email(a: &str, b: &str) -> Level {
    let [(x, x_domain), (y, y_domain)] = [a, b].map(|one| one.split_once('@').unwrap_or((one, "")));
    if x == y {
        return if edits(x_domain, y_domain, 1).is_some() { Level::Typo } else { Level::Variant };
    }
    match spelling(x, y) {
        // Namesakes get addresses that differ in a digit or a dot.
        Level::Typo
            if x_domain == y_domain && x.matches(is_no_letter).eq(y.matches(is_no_letter)) =>
        {
            Level::Typo
        }
        Level::Typo => Level::Similar,
        _ if x.len().min(y.len()) > 5 && edits(a, b, 2).is_some() => Level::Similar,
        _ => Level::Different,
    }
}

fn is_no_letter(letter: char) -> bool {
    !letter.is_alphabetic()
}

/// The level of two unequal texts by their edit distance. A third may differ in similar ones.
fn spelling(a: &str, b: &str) -> Level {
    let length = a.chars().count().max(b.chars().count());
    match edits(a, b, (length / 3).min(4)) {
        Some(..=1) => Level::Typo,
        Some(_) => Level::Similar,
        None => Level::Different,
    }
}

/// The edit distance, unless it exceeds a limit.
fn edits(a: &str, b: &str, limit: usize) -> Option<usize> {
    // Most pairs are strangers, and already the counts of their characters are too far apart.
    let mut counts = [0_i16; 64];
    a.chars().for_each(|letter| counts[letter as usize % 64] += 1);
    b.chars().for_each(|letter| counts[letter as usize % 64] -= 1);
    let apart: i16 = counts.iter().map(|count| count.abs()).sum();
    let longer = counts.iter().sum::<i16>().abs();
    let is_near = (apart + longer) as usize <= 2 * limit;
    is_near.then(|| strsim::osa_distance(a, b)).filter(|edits| *edits <= limit)
}

/// Whether one text begins or ends with the other, which has at least this length.
fn is_part(a: &str, b: &str, chars_min: usize) -> bool {
    let (short, long) = if a.len() < b.len() { (a, b) } else { (b, a) };
    (long.starts_with(short) || long.ends_with(short)) && short.chars().count() >= chars_min
}

/// Whether a name is one letter. A character of a script without letter case can be a whole name.
fn is_initial(name: &str) -> bool {
    name.starts_with(char::is_lowercase) && name.chars().nth(1).is_none()
}

fn letters(name: &str) -> impl Iterator<Item = u8> {
    name.bytes().filter(|byte| *byte != b' ')
}

fn digits(text: &str) -> impl Iterator<Item = u8> {
    text.bytes().filter(u8::is_ascii_digit)
}

/// A text that is in lower case, in Latin letters.
pub(crate) fn latin(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return text.into();
    }
    any_ascii::any_ascii(text).to_ascii_lowercase().replace(['\'', '`'], "").into()
}
