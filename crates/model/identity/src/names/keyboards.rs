//! Letters that keyboards and input methods write in different ways.
//!
//! - Each rule joins two ways to write one name, and no two names. So the long vowel mark of
//!   Japanese and the vowel signs of Indian scripts stay.
//! - Unicode's decompositions are applied before. These rules are those that it lacks.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Groups of Chinese characters. The first of a group stands for the others.
const HAN_VARIANTS: &str = include_str!("../../../../../config/names/han_variants.txt");

static COMMON_HAN: LazyLock<BTreeMap<char, char>> = LazyLock::new(|| {
    let groups = HAN_VARIANTS.split_whitespace().filter_map(|group| {
        let mut letters = group.chars();
        let common = letters.next()?;
        Some(letters.map(move |variant| (variant, common)))
    });
    groups.flatten().collect()
});

/// Latin letters, and those of Cyrillic and Greek that look the same in upper or lower case.
const LOOKALIKES: [(&str, &str); 2] =
    [("abcehijkmoptxy", "авсеніјкмортху"), ("abehikmnoptxyz", "αβεηικμνορτχυζ")];

/// Sequences that look or sound as one letter: two Thai `e`, and Hindi's nasals before a consonant
/// of their class, which are also written as a dot.
const SEQUENCES: [(&str, &str, &str); 6] = [
    ("เเ", "", "แ"),
    ("ङ्", "कखगघ", "ं"),
    ("ञ्", "चछजझ", "ं"),
    ("ण्", "टठडढ", "ं"),
    ("न्", "चछजझटठडढतथदध", "ं"),
    ("म्", "पफबभ", "ं"),
];

/// The combining form of a Japanese sound mark that was typed as a character of its own.
pub(super) fn combining_form(letter: char) -> char {
    match letter {
        '\u{309b}' => '\u{3099}',
        '\u{309c}' => '\u{309a}',
        _ => letter,
    }
}

/// Appends the common spelling of a lower-case letter to a text.
pub(super) fn push_common_letter(letter: char, text: &mut String) {
    const KATAKANA_DISTANCE: u32 = 0x60;
    if let Some(plain) = plain(letter) {
        return text.push_str(plain);
    }
    let common = match letter {
        // Forms in Japan ask for Hiragana or for Katakana.
        '\u{30a1}'..='\u{30f6}' => char::from_u32(u32::from(letter) - KATAKANA_DISTANCE),
        // These marks repeat a character: 佐々木 is 佐佐木.
        '々' | 'ゝ' | 'ヽ' => {
            text.chars().next_back().filter(|previous| *previous >= '\u{3040}')
        }
        '\u{3400}'.. => COMMON_HAN.get(&letter).copied(),
        _ => None,
    };
    text.push(common.unwrap_or(letter));
}

/// The plain letters for a letter that is no combination of a letter and a mark.
fn plain(letter: char) -> Option<&'static str> {
    Some(match letter {
        'ə' | 'ǝ' => "a",
        'æ' => "ae",
        'ɓ' => "b",
        'đ' | 'ð' | 'ɖ' | 'ɗ' => "d",
        'ɛ' => "e",
        'ƒ' => "f",
        'ǥ' => "g",
        'ħ' => "h",
        'ɨ' => "i",
        'ƙ' => "k",
        'ł' => "l",
        'ŋ' | 'ɲ' => "n",
        'ø' | 'ɔ' => "o",
        'œ' => "oe",
        'ŧ' => "t",
        'þ' => "th",
        'ʉ' => "u",
        'ƴ' => "y",
        'ƶ' => "z",
        'ґ' => "г",
        // Arabic letters with further forms on the keyboards of Persian, Urdu, Sindhi and Kurdish.
        'ٱ' => "ا",
        'ى' | 'ی' | 'ے' => "ي",
        'ک' | 'ڪ' => "ك",
        'ں' => "ن",
        'ة' | 'ۃ' | 'ہ' | 'ھ' | 'ە' => "ه",
        'ँ' => "ं",
        // Older input methods write these letters as a consonant, a virama and a joiner.
        'ৎ' => "ত্",
        'ൺ' => "ണ്",
        'ൻ' => "ന്",
        'ർ' => "ര്",
        'ൽ' => "ല്",
        'ൾ' => "ള്",
        _ => return None,
    })
}

/// The usual shape of a letter that has another one at the end of a word, or a small one that forms
/// of banks do not allow. It is only used to compare, so that a stored name stays readable.
pub(super) fn usual_shape(letter: char) -> char {
    match letter {
        // In Unicode, the usual shape follows the other one.
        'ך' | 'ם' | 'ן' | 'ף' | 'ץ' | 'ぁ' | 'ぃ' | 'ぅ' | 'ぇ' | 'ぉ' | 'っ' | 'ゃ' | 'ゅ'
        | 'ょ' => char::from_u32(u32::from(letter) + 1).unwrap_or(letter),
        'ゖ' => 'け',
        _ => letter,
    }
}

/// The common spelling of a word whose letters have theirs.
pub(super) fn common_word(word: &str) -> String {
    let mut common = in_one_alphabet(word).unwrap_or_else(|| word.to_owned());
    for (sequence, followers, letter) in SEQUENCES {
        let is_followed = |at: &usize| {
            let next = common[at + sequence.len()..].chars().next();
            followers.is_empty() || next.is_some_and(|next| followers.contains(next))
        };
        let places: Vec<usize> =
            common.match_indices(sequence).map(|(at, _)| at).filter(is_followed).collect();
        for at in places.into_iter().rev() {
            common.replace_range(at..at + sequence.len(), letter);
        }
    }
    common
}

/// The word without letters that were typed before the layout of the keyboard was switched, such as
/// the Latin C of `Cергей`. None if it has no such letters.
fn in_one_alphabet(word: &str) -> Option<String> {
    let latin_count = word.chars().filter(char::is_ascii).count();
    if latin_count == 0 {
        return None;
    }
    LOOKALIKES.iter().find_map(|(latin, other)| {
        let pairs = || latin.chars().zip(other.chars());
        let to_latin = |letter: char| match letter.is_ascii() {
            true => Some(letter),
            false => pairs().find(|pair| pair.1 == letter).map(|pair| pair.0),
        };
        let to_other = |letter: char| match letter.is_ascii() {
            true => pairs().find(|pair| pair.0 == letter).map(|pair| pair.1),
            false => Some(letter),
        };
        let as_latin: Option<String> = word.chars().map(to_latin).collect();
        let is_of_other = word.matches(|_| true).any(|letter| script(letter) == script(other));
        let as_other = word.chars().map(to_other).collect::<Option<_>>().filter(|_| is_of_other);
        let is_mostly_latin = 2 * latin_count > word.chars().count();
        if is_mostly_latin { as_latin.or(as_other) } else { as_other.or(as_latin) }
    })
}

/// A number for the script in which a word begins.
pub(super) fn script(word: &str) -> u32 {
    match word.chars().next().map_or(0, u32::from) {
        ..0x370 => 0,
        0x400..0x530 => 0x400,
        0x600..0x700 | 0x750..0x780 => 0x600,
        0x3040..0x3100 => 0x3040,
        0x3400..0xa000 | 0x2_0000.. => 0x3400,
        0xac00..0xd7b0 => 0xac00,
        // Most other alphabets have one block of 128 characters.
        other => other & !0x7f,
    }
}
