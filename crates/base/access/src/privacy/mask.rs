//! Masks of identifiers: recognizable for who knows the identifier, and of little use for others.
//!
//! | kind | identifier | mask |
//! |---|---|---|
//! | phone | `+15550109999` | `+1 *** 9999` |
//! | email | `ada@example.com` | `a***@example.com` |
//! | others | `customer-17` | `c******` |
//!
//! - A mask depends on what it shows, and on the class of the length. Otherwise equal identifiers
//!   have equal masks.
//! - What a mask shows is never most of an identifier: a short number has no visible end.

use acquaint_profile::Form;

/// The visible digits at the end of a phone number.
const PHONE_DIGITS_SHOWN: usize = 4;
/// The fewest digits of a national number whose end is visible.
const PHONE_DIGITS_MIN: usize = 8;
/// The fewest characters of an identifier whose first one is visible.
const CHARACTERS_MIN: usize = 4;

/// The mask of a value in a namespace with this form.
pub(super) fn masked(form: Form, value: &str) -> String {
    match form {
        Form::Phone => phone(value),
        Form::Email | Form::Login if is_address(value) => email(value),
        _ => other(value),
    }
}

/// The mask of a phone number: country code and last digits.
pub(super) fn phone(value: &str) -> String {
    // The digits after `x` are an extension.
    let number = value.split('x').next().unwrap_or_default();
    let digits: String = number.chars().filter(char::is_ascii_digit).collect();
    let is_international = number.trim_start().starts_with('+');
    let code_digits = if is_international { country_code_digits(&digits) } else { 0 };
    let (code, national) = digits.split_at(code_digits.min(digits.len()));
    let start = match code.is_empty() || national.is_empty() {
        true => String::new(),
        false => format!("+{code} "),
    };
    match national.len() {
        length if length < PHONE_DIGITS_MIN => format!("{start}***"),
        length => format!("{start}*** {}", &national[length - PHONE_DIGITS_SHOWN..]),
    }
}

/// The length of the country code at the start of an international number, as in ITU-T E.164.
fn country_code_digits(digits: &str) -> usize {
    match digits.as_bytes() {
        [b'1' | b'7', ..] => 1,
        [b'2', b'0' | b'7', ..]
        | [b'3', b'0'..=b'4' | b'6' | b'9', ..]
        | [b'4', b'0' | b'1' | b'3'..=b'9', ..]
        | [b'5', b'1'..=b'8', ..]
        | [b'6', b'0'..=b'6', ..]
        | [b'8', b'1' | b'2' | b'4' | b'6', ..]
        | [b'9', b'0'..=b'5' | b'8', ..] => 2,
        _ => 3,
    }
}

/// Whether a text has the form of an email address.
pub(super) fn is_address(text: &str) -> bool {
    text.rsplit_once('@').is_some_and(|(mailbox, domain)| {
        !mailbox.is_empty() && domain.contains('.') && !domain.starts_with('.')
    })
}

/// The mask of an email address: the first character and the domain.
pub(super) fn email(value: &str) -> String {
    let (mailbox, domain) = value.rsplit_once('@').unwrap_or((value, ""));
    let first: String = mailbox.chars().take(1).collect();
    format!("{first}***@{domain}")
}

/// The mask of any other identifier: the first character, and the class of the length.
pub(super) fn other(value: &str) -> String {
    let characters = value.chars().count();
    let asterisks = match characters {
        0..=8 => 3,
        9..=24 => 6,
        _ => 9,
    };
    let first = value.chars().take(usize::from(characters >= CHARACTERS_MIN));
    first.chain(std::iter::repeat_n('*', asterisks)).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn masks() {
        for (form, value, expected) in [
            (Form::Phone, "+15550109999", "+1 *** 9999"),
            (Form::Phone, "+4930123456789", "+49 *** 6789"),
            (Form::Phone, "+3545551234", "+354 ***"),
            (Form::Phone, "0305550199x12", "*** 0199"),
            (Form::Phone, "5550199", "***"),
            (Form::Phone, "+", "***"),
            (Form::Email, "ada@example.com", "a***@example.com"),
            (Form::Email, "a@example.com", "a***@example.com"),
            (Form::Login, "ada@example.com", "a***@example.com"),
            (Form::Login, "u-1", "***"),
            (Form::Login, "@ada.lovelace", "@******"),
            (Form::Verbatim, "customer-17", "c******"),
            (Form::Uuid, "7d1b7e5e-3b0a-4c1c-9f43-2b8f6f8a2d11", "7*********"),
            (Form::CaseFolded, "", "***"),
        ] {
            assert_eq!(masked(form, value), expected, "{value}");
        }
    }

    proptest! {
        /// Two numbers that differ only in their hidden digits have the same mask.
        #[test]
        fn a_phone_mask_hides_the_middle(a in "[0-9]{6}", b in "[0-9]{6}", end in "[0-9]{4}") {
            let number = |hidden: &str| phone(&format!("+1{hidden}{end}"));
            prop_assert_eq!(number(&a), number(&b));
            prop_assert_eq!(number(&a), format!("+1 *** {end}"));
        }

        #[test]
        fn an_email_mask_hides_the_mailbox(a in "[a-z.]{0,20}", b in "[a-z.]{0,20}") {
            let address = |rest: &str| email(&format!("m{rest}@example.com"));
            prop_assert_eq!(address(&a), address(&b));
        }

        /// Only the first character and the class of the length are visible.
        #[test]
        fn other_masks_hide_all_but_the_start(a in "[!-~]{9,23}", b in "[!-~]{9,23}") {
            prop_assert_eq!(other(&format!("c{a}")), other(&format!("c{b}")));
        }

        #[test]
        fn no_mask_contains_its_identifier(value in "[!-)+-~]{1,40}") {
            for form in [Form::Phone, Form::Email, Form::Login, Form::Verbatim, Form::Uuid] {
                let mask = masked(form, &value);
                prop_assert!(!mask.contains(&value), "{} {}", value, mask);
            }
        }
    }
}
