//! Compares last names: double names, particles, forms by gender, and typing errors.

use super::Agreement;
use super::keyboards::script;
use super::person_name::words;
use super::slip::is_swapped_or_doubled;
use super::spelling::{is_initial, is_same};

/// Words that stand before or between last names, and identify none.
const PARTICLES: [&str; 44] = [
    "af", "al", "av", "ben", "bin", "bint", "binti", "da", "dal", "das", "de", "degli", "dei",
    "del", "dela", "della", "dem", "den", "der", "des", "di", "do", "dos", "du", "el", "ibn", "la",
    "las", "le", "los", "mac", "mc", "san", "st", "te", "ten", "ter", "van", "von", "zu", "ال",
    "بن", "بنت", "בן",
];

/// The limit of words that another source writes as one: van der Berg, Vanderberg.
const JOINED_WORDS_MAX: usize = 3;

/// The shortest last name in which a typing error is recognised. Meyer is Meier, but Lee is not
/// Lea.
const SLIP_CHARS_MIN: usize = 5;
/// The shortest last name that two letters of difference leave in doubt.
const TWO_SLIPS_CHARS_MIN: usize = 8;
/// The shortest rest of a last name without its ending or its particle.
const STEM_CHARS_MIN: usize = 3;

/// The endings of a man's last name, and those that it has for a woman: Slavic and Baltic names,
/// and Greek ones, in Latin letters and in their own.
const GENDERED_ENDINGS: [(&str, &str); 21] = [
    ("ov", "ova"),
    ("ev", "eva"),
    ("in", "ina"),
    ("ki kii kij kiy ky kyi kyy", "ka kaia kaja kaya"),
    ("oi oj oy yi yj yy", "aia aja aya"),
    ("ny ly ry", "na la ra"),
    (" a e o", "ova"),
    ("ek", "kova"),
    ("ec", "cova"),
    ("el", "lova"),
    ("as is ys us ius", "iene aite yte ute iute uviene"),
    ("ins ons ans", "ina ona ane"),
    ("os is", "ou"),
    ("is", "i"),
    ("as", "a"),
    ("οσ ησ", "ου η"),
    ("ασ", "α"),
    ("ов ев", "ова ева"),
    ("ин ын", "ина ына"),
    ("ий ой ый", "ая"),
    ("ий и", "а"),
];

/// Compares last names. A double name agrees with each of its parts. A name with a typing error
/// agrees with the correct one.
pub(super) fn compare(a: &str, b: &str) -> Agreement {
    if a.is_empty() || b.is_empty() {
        return Agreement::Compatible;
    }
    let agrees = |a: &str, b: &str| {
        let is_abbreviated = is_initial(a) && b.starts_with(a) || is_initial(b) && a.starts_with(b);
        // Sasha Ivanov and Sasha Ivanova can be a couple.
        is_abbreviated || is_same(a, b) || is_slip(a, b) && !are_gendered_forms(a, b)
    };
    let is_one = is_same(a, b) || any_parts(a, b, agrees) || has_joined(a, b) || has_joined(b, a);
    if is_one { Agreement::Same } else { Agreement::Different }
}

/// Whether two last names are surely two. Some that [`compare`] does not take for one are in doubt:
/// forms by gender, further typing errors, and names in two scripts.
pub(super) fn are_two(a: &str, b: &str) -> bool {
    let is_in_doubt = |a: &str, b: &str| {
        are_gendered_forms(a, b) || may_be_slip(a, b) || is_within(a, b) || is_within(b, a)
    };
    compare(a, b) == Agreement::Different && script(a) == script(b) && !any_parts(a, b, is_in_doubt)
}

/// Whether a part of one name and a part of the other pass a test.
fn any_parts(a: &str, b: &str, test: impl Fn(&str, &str) -> bool) -> bool {
    parts(a).any(|a| parts(b).any(|b| test(a, b)))
}

/// The words that identify a last name. The last one always does, since Le and Das are names too.
fn parts(name: &str) -> impl Iterator<Item = &str> {
    let (before, last) = name.rsplit_once(' ').unwrap_or(("", name));
    words(before).filter(|word| !is_particle(word) && !is_initial(word)).chain([last])
}

/// Whether a word only stands before or between names.
pub(super) fn is_particle(word: &str) -> bool {
    PARTICLES.contains(&word)
}

/// Whether a word of `joined` is several successive words of `spaced`.
fn has_joined(joined: &str, spaced: &str) -> bool {
    let spaced: Vec<&str> = words(spaced).collect();
    let mut runs = (2..=JOINED_WORDS_MAX).flat_map(|length| spaced.windows(length));
    runs.any(|run| {
        let is_name = run.last().is_some_and(|last| !is_particle(last));
        is_name && words(joined).any(|word| is_same(word, &run.concat()))
    })
}

/// Whether `long` is `short` with a particle or a second name, written without a gap: Alhassan and
/// Hassan, Adlerholt and Holt.
fn is_within(short: &str, long: &str) -> bool {
    const NAME_CHARS_MIN: usize = 4;
    let is_name = |word: &str| word.chars().count() >= NAME_CHARS_MIN;
    let (before, after) = (long.strip_suffix(short), long.strip_prefix(short));
    let has_particle = before.is_some_and(is_particle);
    has_particle && short.chars().count() >= STEM_CHARS_MIN
        || is_name(short) && before.or(after).is_some_and(is_name)
}

/// Whether the words are the forms of one last name for a man and for a woman.
fn are_gendered_forms(a: &str, b: &str) -> bool {
    let is_pair = |man: &str, woman: &str| {
        GENDERED_ENDINGS.iter().any(|(of_men, of_women)| {
            let stems = of_men.split(' ').filter_map(|ending| man.strip_suffix(ending));
            let mut endings = stems
                .filter(|stem| stem.chars().count() >= STEM_CHARS_MIN)
                .filter_map(|stem| woman.strip_prefix(stem));
            endings.any(|ending| of_women.split(' ').any(|known| known == ending))
        })
    };
    is_pair(a, b) || is_pair(b, a)
}

/// Whether one last name is the other with one letter added, omitted, changed or swapped.
fn is_slip(a: &str, b: &str) -> bool {
    let is_long = |text: &str| text.chars().count() >= SLIP_CHARS_MIN;
    is_long(a)
        && is_long(b)
        && a.chars().next() == b.chars().next()
        && strsim::osa_distance(a, b) == 1
}

/// Whether one last name can be the other, mistyped or misheard.
fn may_be_slip(a: &str, b: &str) -> bool {
    let mut letters = [a, b].map(|word| word.chars().collect::<Vec<char>>());
    letters.sort_by_key(Vec::len);
    let [short, long] = letters;
    match strsim::osa_distance(a, b) {
        1 if long.len() >= SLIP_CHARS_MIN => true,
        1 => short.len() >= STEM_CHARS_MIN && is_swapped_or_doubled(&short, &long),
        2 => short.len() >= TWO_SLIPS_CHARS_MIN && short[0] == long[0],
        _ => false,
    }
}
