//! The names and addresses of fictional customers.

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
const EVERYDAY_FIRST: &str = "\
    Adam Aisha Alex Alice Amir Anna Ben Carlos Carmen Chloe Clara Daniel David Diego Elena \
    Elif Emily Emma Eric Fatima Felix Frank George Grace Hannah Henry Ingrid Isabel Ivan Jack \
    James Jonas Julia Karen Kenji Laura Leo Liam Linda Lucas Marco Maria Martin Maya Mei \
    Michael Nadia Nina Noah Olivia Omar Oscar Paul Peter Priya Rachel Ravi Rosa Ruth Samuel \
    Sarah Simon Sofia Thomas Victor Yusuf Zoe";
const EVERYDAY_FAMILY: &str = "\
    Adams Ahmed Allen Andersen Baker Bauer Becker Bennett Brooks Brown Campbell Carter Chen \
    Clark Cohen Collins Cooper Costa Davis Diaz Dubois Edwards Evans Fischer Foster Garcia \
    Gomez Green Gupta Hall Hansen Harris Hoffmann Hughes Jansen Johnson Keller Kelly Khan Kim \
    Klein Kowalski Larsen Lewis Lopez Martinez Meyer Miller Mitchell Moore Morgan Murphy \
    Nelson Nguyen Novak Okafor Parker Patel Perez Reed Richter Rivera Roberts Rossi Sanchez \
    Santos Schmidt Schneider Scott Silva Singh Smith Stewart Sullivan Tanaka Taylor Torres \
    Turner Wagner Walker Wang Watson Weber Wilson Wright Yilmaz";

/// No other household has it, so a search for the showcase finds no namesake.
const SHOWCASE_FAMILY: &str = "Young";

/// The kind of names in a sample.
#[derive(Clone, Copy)]
pub(crate) enum Names {
    /// Syllables for first names, pairs of words from nature for last names.
    Invented,
    /// Common first and last names, paired at random.
    Everyday,
}

impl Names {
    pub(crate) fn first(self, rng: &mut Rng) -> String {
        match self {
            Self::Invented => {
                format!("{}{}{}", rng.pick(&FIRST), rng.pick(&MIDDLE), rng.pick(&LAST))
            }
            Self::Everyday => one_of(rng, EVERYDAY_FIRST),
        }
    }

    pub(crate) fn family(self, rng: &mut Rng, household: u32) -> String {
        match self {
            Self::Invented => format!("{}{}", rng.pick(&FAMILY_FIRST), rng.pick(&FAMILY_LAST)),
            Self::Everyday if household == 0 => SHOWCASE_FAMILY.to_owned(),
            Self::Everyday => one_of(rng, EVERYDAY_FAMILY),
        }
    }
}

fn one_of(rng: &mut Rng, words: &str) -> String {
    rng.pick(&Vec::from_iter(words.split(' '))).to_owned()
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
