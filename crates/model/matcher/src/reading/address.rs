//! Reads a street with its number, or a whole address in one text.

use super::{Values, is_among, is_digit, plain_vowels, words};
use crate::Field;

/// The kinds of streets and the words between, which are abbreviated or omitted.
const KINDS: &str = "street st road rd avenue ave av avda avenida lane ln drive dr court ct place \
    pl boulevard blvd bd crescent cres close circuit circle cir terrace way square sq highway hwy \
    parkway pkwy strasse str straat rue chemin calle via viale rua ul ulica ulitsa de la du des \
    del the no nr";
/// The kinds that end the name of a street without a space.
const ENDINGS: [&str; 4] = ["strasse", "straat", "street", "str"];
/// The words before the number of a flat.
const UNITS: &str = "apt apartment flat unit suite ste floor app appt whg wohnung piso";
/// The limit of a word such as `NY`, which is no name of a city.
const REGION_CHARS_MAX: usize = 2;

/// Fills the fields of the address that have no value yet.
pub(super) fn read(text: &str, values: &mut Values) {
    let mut has_street = false;
    for line in text.replace('#', " unit ").split([',', '\n', ';']) {
        let mut words = words(line);
        if let Some(at) =
            words.windows(2).position(|two| is_among(&two[0], UNITS) && two[1].contains(is_digit))
        {
            values.offer(Field::AddressLine, words.drain(at..at + 2).skip(1).collect());
        }
        let (numbers, mut names): (Vec<_>, Vec<_>) =
            words.into_iter().partition(|word| match has_street {
                true => word.contains(is_digit),
                false => is_house_number(word),
            });
        let code = numbers.concat();
        if !has_street {
            has_street = !names.is_empty();
            values.offer(Field::Street, name(&names));
            let mut numbers = numbers.into_iter();
            values.offer(Field::HouseNumber, numbers.next().unwrap_or_default());
            values.offer(
                Field::PostalCode,
                numbers.rfind(|number| number.len() > 3).unwrap_or_default(),
            );
        } else {
            values.offer(if code.len() > 3 { Field::PostalCode } else { Field::HouseNumber }, code);
            values.offer(
                Field::Region,
                names.pop_if(|last| last.len() <= REGION_CHARS_MAX).unwrap_or_default(),
            );
            values.offer(Field::City, plain_vowels(&names.concat()));
        }
    }
}

/// Whether a word is `12` or `12b`, and not `12th`.
fn is_house_number(word: &str) -> bool {
    word.starts_with(is_digit) && word.trim_start_matches(is_digit).len() <= 1
}

/// The words that distinguish a street or a building, without spaces.
pub(super) fn name(words: &[String]) -> String {
    let own = words.iter().filter(|word| !is_among(word, KINDS) && !is_among(word, UNITS));
    let own: String = own
        .map(|word| match word.as_str() {
            "north" | "south" | "east" | "west" => &word[..1],
            _ => ENDINGS.iter().find_map(|ending| word.strip_suffix(ending)).unwrap_or(word),
        })
        .collect();
    plain_vowels(&if own.is_empty() { words.concat() } else { own })
}
