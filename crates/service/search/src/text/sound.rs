//! The sound of a name: a key that different spellings of a name share.
//!
//! Languages write one sound in many ways: Tchaikovsky, Tschaikowski, Chaykovskiy. The key has one
//! letter for each group of consonants that sound alike, and no vowels after the first letter. It
//! is coarse, so a match by sound ranks below all others.

/// The limit of the letters of a key.
const LETTERS_MAX: usize = 12;

/// Groups of letters that are one sound, longest first.
const GROUPS: [(&str, char); 14] = [
    ("tsch", 's'),
    ("sch", 's'),
    ("tch", 's'),
    ("tsh", 's'),
    ("ch", 'k'),
    ("ph", 'f'),
    ("sh", 's'),
    ("zh", 's'),
    ("sz", 's'),
    ("cz", 's'),
    ("ts", 's'),
    ("tz", 's'),
    ("ck", 'k'),
    ("ks", 'k'),
];

/// The key of a word in lower-case Latin letters. None if it is too short to have one.
pub(crate) fn sound(word: &str) -> Option<String> {
    if !word.bytes().all(|letter| letter.is_ascii_lowercase()) {
        return None;
    }
    let mut key = String::new();
    let mut rest = word;
    let mut previous = None;
    while let Some(letter) = rest.chars().next() {
        let (sound, length) = next_sound(rest, letter, rest.len() == word.len());
        rest = &rest[length..];
        // Two letters of one sound are one, unless a vowel separates them.
        if sound != previous {
            key.extend(sound);
        }
        previous = sound;
    }
    key.truncate(LETTERS_MAX);
    (key.len() > 1).then_some(key)
}

/// The sound at the start of `rest`, if it is kept, and its length.
fn next_sound(rest: &str, letter: char, is_first: bool) -> (Option<char>, usize) {
    // At the start of a word, `ch` before a vowel is the sound of Charles and Chaykovskiy.
    if is_first && rest.starts_with("ch") && rest[2..].starts_with(['a', 'e', 'i', 'o', 'u', 'y']) {
        return (Some('s'), 2);
    }
    if let Some((group, sound)) = GROUPS.iter().find(|(group, _)| rest.starts_with(group)) {
        return (Some(*sound), group.len());
    }
    let sound = match letter {
        'a' | 'e' | 'i' | 'o' | 'u' | 'y' | 'j' => is_first.then_some('a'),
        'h' => None,
        'b' | 'p' => Some('p'),
        'f' | 'v' | 'w' => Some('f'),
        'd' | 't' => Some('t'),
        'c' if rest[1..].starts_with(['e', 'i', 'y']) => Some('s'),
        'c' | 'g' | 'k' | 'q' | 'x' => Some('k'),
        's' | 'z' => Some('s'),
        'm' | 'n' => Some('n'),
        letter => Some(letter),
    };
    (sound, 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_a_name_sound_alike() {
        for names in [
            &["tchaikovsky", "tschaikowski", "chaykovskiy", "tchaikovski"][..],
            &["mohammed", "muhamad", "mhmd", "mohamed"],
            &["kim", "gim"],
            &["meyer", "maier", "mayr", "meier"],
            &["schmidt", "schmitt", "schmid"],
            &["catherine", "katharina", "katrin"],
            &["philip", "filip", "filipp"],
        ] {
            let keys: Vec<_> = names.iter().map(|name| sound(name)).collect();
            assert!(
                keys[0].is_some() && keys.iter().all(|key| *key == keys[0]),
                "{names:?} {keys:?}"
            );
        }
    }

    #[test]
    fn different_names_sound_different() {
        let names = ["anna", "martin", "thomas", "peter", "weber", "wagner", "mohammed"];
        for (index, name) in names.iter().enumerate() {
            for other in &names[index + 1..] {
                assert_ne!(sound(name), sound(other), "{name} {other}");
            }
        }
        for short in ["", "a", "li", "x1", "иван"] {
            assert!(sound(short).is_none_or(|key| key.len() > 1), "{short}");
        }
    }
}
