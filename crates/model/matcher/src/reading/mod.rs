//! Reads a record from traits, as different systems name and write them.

mod address;
mod birth_date;
mod name;
mod role;

use acquaint_identity::NameRules;

use crate::comparison::latin;
use crate::field::FIELDS;
use crate::{Field, Record};

pub use role::Role;

/// The limit of the values of one kind of code.
const CODES_MAX: usize = 3;
/// The characters of the shortest code.
const CODE_CHARS_MIN: usize = 4;
/// The last digits of a phone number, which are the same with and without its prefixes.
const PHONE_DIGITS: usize = 9;
/// The texts that stand for a missing value.
const MISSING: [&str; 8] = ["na", "nan", "null", "none", "unknown", "undefined", "unbekannt", "0"];

/// The conventions of a workspace.
#[derive(Clone, Copy, Debug)]
pub struct Reading<'a> {
    /// The titles, stand-ins and nicknames.
    pub names: &'a NameRules,
    /// Whether `05/06/1984` is in May.
    pub is_month_first: bool,
}

/// The values of a record while it is read.
#[derive(Default)]
struct Values([String; FIELDS]);

impl Values {
    /// Sets a field, unless it has a value.
    fn offer(&mut self, field: Field, value: String) {
        if self.0[field as usize].is_empty() && !MISSING.contains(&value.as_str()) {
            self.0[field as usize] = value;
        }
    }

    fn add_code(&mut self, field: Field, code: &str) {
        let codes = &mut self.0[field as usize];
        let is_filler = code.bytes().all(|byte| Some(byte) == code.bytes().next());
        let is_new = codes.split(' ').all(|known| known != code);
        if code.len() >= CODE_CHARS_MIN
            && !is_filler
            && is_new
            && codes.split(' ').count() < CODES_MAX
        {
            codes.push_str(if codes.is_empty() { "" } else { " " });
            codes.push_str(code);
        }
    }

    fn add_number(&mut self, field: Field, text: &str) {
        let number = compact(text);
        if number.contains(is_digit) {
            self.add_code(field, &number);
        }
    }
}

impl Reading<'_> {
    /// The record of these values. Of several names or addresses, the first one counts.
    pub fn record(&self, traits: &[(Role, &str)]) -> Record {
        let mut values = Values::default();
        let all = |role| {
            let own = traits.iter().filter(move |(own, _)| *own == role);
            own.map(|(_, text)| text.trim()).filter(|text| !text.is_empty())
        };
        for &(role, text) in traits {
            // Spreadsheets export whole numbers in this form.
            let text = text.trim().trim_end_matches(".0");
            match role {
                Role::Gender => values.offer(Field::Gender, gender(text).to_owned()),
                Role::City => values.offer(Field::City, place(text)),
                Role::Region => values.offer(Field::Region, place(text)),
                Role::BirthPlace => values.offer(Field::BirthPlace, place(text)),
                Role::Company => values.offer(Field::Company, place(text)),
                Role::PostalCode => values.offer(Field::PostalCode, compact(text)),
                Role::HouseNumber => values.offer(Field::HouseNumber, compact(text)),
                Role::AddressLine => values.offer(Field::AddressLine, address::name(&words(text))),
                Role::Email if text.contains('@') => {
                    values.add_code(Field::Email, &text.to_lowercase().replace(' ', ""));
                }
                Role::Phone => {
                    let digits: String = latin(text).matches(is_digit).collect();
                    values.add_code(
                        Field::Phone,
                        &digits[digits.len().saturating_sub(PHONE_DIGITS)..],
                    );
                }
                Role::NationalId => values.add_number(Field::NationalId, text),
                Role::Number => values.add_number(Field::Number, text),
                _ => {}
            }
        }
        // A whole date is better than a year.
        let dates = all(Role::BirthDate).filter_map(|text| birth_date::read(text, self));
        values
            .offer(Field::BirthDate, dates.min_by_key(|date| date.len() != 8).unwrap_or_default());
        all(Role::Street).take(1).for_each(|text| address::read(text, &mut values));
        let spelling =
            name::read(|role| all(role).next().unwrap_or_default(), self.names, &mut values);
        Record::new(&values.0, spelling)
    }
}

fn is_digit(letter: char) -> bool {
    letter.is_ascii_digit()
}

/// The words and numbers of a text, in Latin lower case.
fn words(text: &str) -> Vec<String> {
    let text = latin(text);
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_ascii_lowercase).collect()
}

fn compact(text: &str) -> String {
    words(text).concat()
}

fn place(text: &str) -> String {
    plain_vowels(&compact(text))
}

/// A text in which `Mueller` is `Muller`, as `Müller` is.
fn plain_vowels(text: &str) -> String {
    let (mut plain, mut previous) = (String::with_capacity(text.len()), ' ');
    for (at, letter) in text.char_indices() {
        if letter != 'e' || !matches!(previous, 'a' | 'o' | 'u') || at + 1 == text.len() {
            plain.push(letter);
        }
        previous = letter;
    }
    plain
}

/// Whether a list of words contains one.
fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|own| own == word)
}

fn gender(text: &str) -> &'static str {
    const MALE: &str =
        "m male man mr herr mannlich homme monsieur masculin masculino hombre maschio";
    const FEMALE: &str = "f w v k female woman mrs ms miss frau weiblich femme madame feminin femenino \
        feminino mujer femmina vrouw";
    match compact(text) {
        word if is_among(&word, MALE) => "m",
        word if is_among(&word, FEMALE) => "f",
        _ => "",
    }
}
