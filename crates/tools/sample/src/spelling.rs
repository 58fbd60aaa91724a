//! Spelling variants and typing errors of phone numbers, names and addresses.

use crate::rng::Rng;

/// The area codes of the fictional numbers.
const AREAS: [u32; 40] = [
    201, 202, 206, 212, 213, 214, 215, 216, 303, 305, 310, 312, 313, 314, 323, 404, 408, 412, 415,
    425, 503, 510, 512, 602, 612, 617, 619, 646, 650, 702, 703, 713, 718, 720, 773, 804, 813, 816,
    858, 917,
];

/// The ten digits of a number. The first ones are 555-0100 to 555-0199 of each area, which are
/// reserved for fiction.
pub(crate) fn phone_digits(index: u32) -> String {
    let areas = AREAS.len() as u32;
    let area = AREAS[(index % areas) as usize];
    let line = (100 + index / areas) % 10_000;
    format!("{area}555{line:04}")
}

/// One of the common formats of a phone number.
pub(crate) fn phone(rng: &mut Rng, digits: &str) -> String {
    let (area, rest) = digits.split_at(3);
    let (exchange, line) = rest.split_at(3);
    match rng.below(6) {
        0 | 1 => format!("+1{digits}"),
        2 => format!("({area}) {exchange}-{line}"),
        3 => format!("{area}-{exchange}-{line}"),
        4 => format!("1 {area} {exchange} {line}"),
        _ => format!("{area}.{exchange}.{line}"),
    }
}

/// Swaps two letters, drops one or doubles one. The domain of an email address stays.
pub(crate) fn typo(rng: &mut Rng, text: &str) -> String {
    let (local, rest) = text.split_at(text.find('@').unwrap_or(text.len()));
    let mut letters: Vec<char> = local.chars().collect();
    if letters.len() < 3 {
        return text.to_owned();
    }
    let at = rng.between(1, letters.len() as u64 - 2) as usize;
    match rng.below(3) {
        0 => letters.swap(at, at + 1),
        1 => drop(letters.remove(at)),
        _ => letters.insert(at, letters[at]),
    }
    letters.into_iter().chain(rest.chars()).collect()
}
