//! Fictional names: syllables for first names, pairs of words from nature for last names.

use crate::rng::Rng;

const FIRST: [&str; 24] = [
    "Al", "Bre", "Cor", "Da", "El", "Fa", "Gwi", "Ha", "Il", "Jo", "Ka", "Lu", "Mi", "Na", "Or",
    "Pel", "Qua", "Ro", "Sy", "Ta", "Ul", "Ve", "Wi", "Zo",
];
const MIDDLE: [&str; 10] = ["", "", "la", "mi", "no", "ra", "ri", "so", "ve", "di"];
const LAST: [&str; 16] = [
    "bel", "cia", "dan", "fin", "lan", "lo", "mar", "nel", "ra", "ren", "ric", "ta", "ven", "wyn",
    "xa", "zel",
];
const FAMILY_FIRST: [&str; 28] = [
    "Amber", "Ash", "Birch", "Bramble", "Cedar", "Clover", "Copper", "Dapple", "Dusk", "Elder",
    "Fallow", "Fern", "Flint", "Frost", "Hazel", "Heather", "Juniper", "Larch", "Linden", "Marsh",
    "Moss", "Pebble", "Quill", "River", "Sorrel", "Thistle", "Willow", "Wren",
];
const FAMILY_LAST: [&str; 22] = [
    "acre", "bank", "beck", "brook", "combe", "croft", "dale", "fell", "field", "ford", "gate",
    "holt", "lock", "march", "mere", "moor", "ridge", "stead", "thorn", "vale", "wick", "wood",
];
const MAIL_DOMAINS: [&str; 6] =
    ["example.com", "example.org", "example.net", "mail.example", "post.example", "inbox.example"];

pub(crate) fn first_name(rng: &mut Rng) -> String {
    format!("{}{}{}", rng.pick(&FIRST), rng.pick(&MIDDLE), rng.pick(&LAST))
}

pub(crate) fn family_name(rng: &mut Rng) -> String {
    format!("{}{}", rng.pick(&FAMILY_FIRST), rng.pick(&FAMILY_LAST))
}

/// An email address, unique by its number.
pub(crate) fn email(rng: &mut Rng, first: &str, last: &str, number: u32) -> String {
    let (first, last) = (first.to_lowercase(), last.to_lowercase());
    let domain = rng.pick(&MAIL_DOMAINS);
    match rng.below(3) {
        0 => format!("{first}.{last}{number}@{domain}"),
        1 => format!("{}{last}.{number}@{domain}", &first[..1]),
        _ => format!("{last}_{first}{number}@{domain}"),
    }
}

/// The address of a household, unique by its number.
pub(crate) fn family_email(rng: &mut Rng, last: &str, number: u32) -> String {
    format!("family.{}{number}@{}", last.to_lowercase(), rng.pick(&MAIL_DOMAINS))
}

pub(crate) fn social_handle(rng: &mut Rng, first: &str, number: u32) -> String {
    let network = rng.pick(&["fotogram", "chirper"]);
    format!("{network}:{}_{number}", first.to_lowercase())
}
