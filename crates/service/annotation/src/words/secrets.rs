//! Removes what could open an account from a text: the details of links, and named passwords.

const REMOVED: &str = "***";
/// The words that announce a secret, in lower case.
const LABELS: [&str; 13] = [
    "password",
    "passwort",
    "kennwort",
    "passcode",
    "passe",
    "contraseña",
    "senha",
    "pw",
    "pwd",
    "pin",
    "token",
    "login",
    "username",
];
/// The words between such a word and its secret.
const VERBS: [&str; 6] = ["is", "was", "ist", "lautet", "est", "es"];

/// What the words so far say of the next one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Next {
    Ordinary,
    /// It can be a secret, as after "my password is". It can also be "wrong".
    Doubtful,
    Secret,
}

/// A text of an unknown customer as a model may get it.
pub fn without_contacts(text: &str) -> String {
    without_secrets(&acquaint_access::without_contacts(text))
}

pub(super) fn without_secrets(text: &str) -> String {
    let (mut result, mut next) = (String::with_capacity(text.len()), Next::Ordinary);
    for piece in text.split_inclusive(char::is_whitespace) {
        let word = piece.trim_end();
        let (name, value) = word.split_once([':', '=']).unwrap_or((word, ""));
        let (plain, is_assigned) = (name.to_lowercase(), name.len() < word.len());
        let continues = next != Next::Ordinary && (name.is_empty() || VERBS.contains(&&*plain));
        let is_announcing = continues || LABELS.contains(&&*plain);
        if let Some(site) = site(word) {
            result.extend([site.as_str(), "/", REMOVED]);
        } else if is_announcing && !value.is_empty() {
            result.extend([&word[..word.len() - value.len()], REMOVED]);
        } else if !is_announcing && is_secret(word, next) {
            result.push_str(REMOVED);
        } else {
            result.push_str(word);
        }
        result.push_str(&piece[word.len()..]);
        next = match is_announcing && value.is_empty() {
            true if is_assigned || next == Next::Secret => Next::Secret,
            true => Next::Doubtful,
            false => Next::Ordinary,
        };
    }
    result
}

fn is_secret(word: &str, next: Next) -> bool {
    let is_unusual = |(place, letter): (usize, char)| {
        !(letter.is_lowercase() || "'’-".contains(letter) || place == 0 && letter.is_uppercase())
    };
    let mut letters = word.trim_end_matches(['.', ',', '!', '?']).char_indices();
    next == Next::Secret || next == Next::Doubtful && letters.any(is_unusual)
}

/// The start of a link up to its host, if more follows. A token can be in the path, too.
fn site(word: &str) -> Option<String> {
    let start = word.find("://").map_or(0, |place| place + "://".len());
    let (scheme, rest) = word.split_at(start);
    let (authority, details) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let host = authority.rsplit('@').next().unwrap_or_default();
    let is_domain = host.rsplit_once('.').is_some_and(|(_, ending)| {
        ending.len() > 1 && ending.chars().all(|letter| letter.is_ascii_alphabetic())
    });
    let has_user = start > 0 && host != authority;
    ((start > 0 || is_domain) && details.len() > 1 || has_user).then(|| format!("{scheme}{host}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_and_passwords_lose_their_secrets() {
        for (text, expected) in [
            ("See https://shop.example/reset?token=a1 now", "See https://shop.example/*** now"),
            ("(http://shop.example/r/Zx9#k) fails", "(http://shop.example/*** fails"),
            ("shop.example?key=1 and app://in/k1", "shop.example/*** and app://in/***"),
            ("ftp://ada:s3cret@files.example", "ftp://files.example/***"),
            ("My password is hunter2.\nHelp", "My password is ***\nHelp"),
            ("Login: bob Passwort : sommer PIN=1234", "Login: *** Passwort : *** PIN=***"),
        ] {
            assert_eq!(without_secrets(text), expected);
        }
        for text in [
            "My password is wrong, and the login doesn't work.",
            "Is shop.example down? See https://shop.example/ for 3.50/kg and/or less",
        ] {
            assert_eq!(without_secrets(text), text);
        }
    }
}
