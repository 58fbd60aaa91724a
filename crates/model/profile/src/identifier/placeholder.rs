//! Values that senders write where they have no identifier.
//!
//! - Two messages with such a value have nothing in common. As identifiers, these values would link
//!   strangers.

use super::quoting::unquoted;

/// Words for a missing value, in lower case.
const MISSING: [&str; 33] = [
    "-",
    "--",
    "-1",
    "?",
    "(none)",
    "(not set)",
    "(null)",
    "<null>",
    "[]",
    "\"\"",
    "\\n",
    "anonymous",
    "empty",
    "false",
    "guest",
    "inf",
    "infinity",
    "n/a",
    "na",
    "nan",
    "nil",
    "no",
    "none",
    "not set",
    "null",
    "true",
    "undefined",
    "unknown",
    "yes",
    "{}",
    "{0}",
    "''",
    "()",
];

/// Names of variables, and states of a login, by their letters and digits in lower case.
const NAMES: [&str; 62] = [
    "id",
    "uid",
    "userid",
    "username",
    "useremail",
    "email",
    "emailaddress",
    "phone",
    "phonenumber",
    "distinctid",
    "customerid",
    "clientid",
    "contactid",
    "accountid",
    "memberid",
    "externalid",
    "anonymousid",
    "deviceid",
    "visitorid",
    "sessionid",
    "profileid",
    "personid",
    "subscriberid",
    "loyaltyid",
    "loginid",
    "advertisingid",
    "idfa",
    "gaid",
    "currentuser",
    "currentuserid",
    "currentuseremail",
    "youruserid",
    "myuserid",
    "useridhere",
    "insertuserid",
    "yourid",
    "youremail",
    "notauthenticated",
    "unauthenticated",
    "notloggedin",
    "loggedout",
    "notsignedin",
    "signedout",
    "notidentified",
    "unidentified",
    "nouser",
    "nouserid",
    "noid",
    "noemail",
    "anonymoususer",
    "guestuser",
    "missing",
    "notavailable",
    "notapplicable",
    "notprovided",
    "notfound",
    "novalue",
    "nullnull",
    "undefinedundefined",
    "objectobject",
    "objectundefined",
    "objectnull",
];

/// The marks of templates that were not filled in.
const TEMPLATES: [(&str, &str); 9] = [
    ("{{", "}}"),
    ("${", "}"),
    ("#{", "}"),
    ("{%", "%}"),
    ("<%", "%>"),
    ("*|", "|*"),
    ("[[", "]]"),
    ("%%", "%%"),
    ("%!", ")"),
];

/// The marks around a name that a program should have replaced: `<user_id>`, `%USER_ID%`.
const AROUND_NAMES: [(char, char); 6] =
    [('{', '}'), ('<', '>'), ('[', ']'), ('(', ')'), ('%', '%'), ('$', '$')];

/// The MD5, SHA-1 and SHA-256 hashes of an empty text, `null`, `undefined`, `None` and `nan`.
const HASHES: [&str; 15] = [
    "d41d8cd98f00b204e9800998ecf8427e",
    "da39a3ee5e6b4b0d3255bfef95601890afd80709",
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
    "37a6259cc0c1dae299a7866489dff0bd",
    "2be88ca4242c76e8253ac62474851065032d6833",
    "74234e98afe7498fb5daf1f36ac2d78acc339464f950703b8c019892f982b90b",
    "5e543256c480ac577d30f76f9120eb74",
    "d5d4cd07616a542891b7ec2d0257b3a24b69856e",
    "eb045d78d273107348b0300c01d29b7552d622abbc6faf81b3ec55359aa9950c",
    "6adf97f83acf6453d4a6a4b1070f3754",
    "6eef6648406c333a4035cd5e60d0bf2ecf2606d7",
    "dc937b59892604f5a86ac96936cd7ff09e25f18ae6b758e8014a24c7fa039e91",
    "a3d2de7675556553a5f08e4c88d2c228",
    "11e623a37e87cf7995c466723ec99688d55cae8c",
    "9b2d5b4678781e53038e91ea5324530a03f27dc1d0e5f6c9bc9d493a23be9de0",
];

/// The times that a placeholder can be percent-encoded. A text can look encoded hundreds of times.
const ENCODINGS_MAX: usize = 3;

/// Whether the text is a placeholder, however it is quoted and encoded.
pub(super) fn is_placeholder(text: &str) -> bool {
    is_encoded_placeholder(text, ENCODINGS_MAX)
}

fn is_encoded_placeholder(text: &str, encodings_max: usize) -> bool {
    let text = unquoted(text);
    let is_word = |word: &&str| word.eq_ignore_ascii_case(text);
    text.is_empty()
        || is_zeros(text)
        || MISSING.iter().any(is_word)
        || HASHES.iter().any(is_word)
        || is_name(text)
        || is_template(text)
        || is_spreadsheet_error(text)
        || is_rounded(text)
        || encodings_max > 0
            && percent_decoded(text)
                .is_some_and(|decoded| is_encoded_placeholder(&decoded, encodings_max - 1))
}

fn is_zeros(text: &str) -> bool {
    text.bytes().all(|byte| byte == b'0' || byte == b'-') && text.bytes().any(|byte| byte == b'0')
}

/// Whether the text is the name of a variable: `userId`, `user_id`, `$user.id`.
fn is_name(text: &str) -> bool {
    const MARKS: &[u8] = b"_-.:$%#&<>{}[]()/|*=\\ ";
    let letters = text.bytes().filter(|byte| byte.is_ascii_alphanumeric() || !MARKS.contains(byte));
    // No name has a digit, and most ids have one.
    if text.bytes().any(|byte| byte.is_ascii_digit()) {
        return false;
    }
    let letters: Vec<u8> = letters.map(|byte| byte.to_ascii_lowercase()).collect();
    NAMES.iter().any(|name| letters == name.as_bytes())
}

fn is_template(text: &str) -> bool {
    if !text.bytes().any(|byte| b"{[<(%$*".contains(&byte)) {
        return false;
    }
    let is_open = |(open, close): &(&str, &str)| {
        text.split_once(open).is_some_and(|(_, rest)| rest.contains(close))
    };
    let is_around = |(open, close): &(char, char)| {
        let name = text.strip_prefix(*open).and_then(|rest| rest.strip_suffix(*close));
        name.is_some_and(|name| {
            let is_letter = |letter: char| letter.is_ascii_alphabetic() || "_-. ".contains(letter);
            !name.is_empty() && name.chars().all(is_letter)
        })
    };
    let is_format = text.len() == 2 && text.starts_with('%') && !text.ends_with('%');
    is_format || TEMPLATES.iter().any(is_open) || AROUND_NAMES.iter().any(is_around)
}

/// Whether the text is an error value of a spreadsheet: `#N/A`, `#REF!`, `#NAME?`, `#####`.
fn is_spreadsheet_error(text: &str) -> bool {
    let Some(error) = text.strip_prefix('#') else {
        return false;
    };
    let is_known = ["N/A", "N/V", "NV"].iter().any(|known| error.eq_ignore_ascii_case(known));
    let is_upper = error.bytes().all(|byte| !byte.is_ascii_lowercase());
    is_known || is_upper && error.ends_with(['!', '?']) || error.bytes().all(|byte| byte == b'#')
}

/// Whether the text is a number with an exponent, as `9.91214E+15`. Its last digits are lost, so
/// many ids have the same text. Ids such as `12e45` are no such number.
fn is_rounded(text: &str) -> bool {
    let Some((mantissa, exponent)) = text.split_once(['e', 'E']) else {
        return false;
    };
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let unsigned = exponent.strip_prefix('+').unwrap_or(exponent);
    let (whole, fraction) = mantissa.split_once(['.', ',']).unwrap_or((mantissa, "0"));
    let is_number = is_digits(whole) && is_digits(fraction) && is_digits(unsigned);
    is_number && (mantissa.len() > whole.len() || exponent.len() > unsigned.len())
}

/// The text with its percent-encoded ASCII characters decoded, if it has any.
fn percent_decoded(text: &str) -> Option<String> {
    let mut decoded = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('%') {
        let code = after.get(..2).and_then(|code| u8::from_str_radix(code, 16).ok());
        let code = code.filter(|code| code.is_ascii_graphic() || *code == b' ')?;
        decoded.push_str(before);
        decoded.push(char::from(code));
        rest = &after[2..];
    }
    decoded.push_str(rest);
    (decoded != text).then_some(decoded)
}
