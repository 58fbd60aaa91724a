//! Email addresses: their canonical form, and the mailbox that they deliver to.

use unicode_normalization::UnicodeNormalization;

use super::canonical::{RAW_BYTES_MAX, composed, is_invisible, lower_case};
use super::quoting::unquoted;

/// Schemes that programs write before an address.
const SCHEMES: [&str; 3] = ["mailto:", "smtp:", "email:"];
/// Marks that separate the addresses of a list.
const SEPARATORS: [char; 7] = [',', ';', '|', '/', '\n', '\r', '\t'];

/// The address in a text, in lower case: without a scheme, a display name, quotes, and punctuation
/// around it.
pub(super) fn canonical(text: &str) -> Option<String> {
    // Keyboards for Chinese and Japanese write full-width letters and marks.
    let mut visible: String = match text.is_ascii() {
        true => text.to_owned(),
        false => text.chars().filter(|c| !is_invisible(*c)).nfkc().collect(),
    };
    if !visible.contains('@') {
        visible = visible.replace("%40", "@");
    }
    let mut address = visible.as_str();
    loop {
        let before = address;
        if let Some((_, rest)) = address.rsplit_once('<')
            && let Some((inner, _)) = rest.split_once('>')
        {
            address = inner;
        }
        address =
            unquoted(address).trim_matches(|c: char| c.is_whitespace() || "<>()[],;:/".contains(c));
        address = address.trim_end_matches('.');
        address = strip_scheme(address, &SCHEMES);
        // `mailto:` addresses may have a subject.
        if let Some(at) = address.find('@')
            && let Some(subject) = address[at..].find('?')
        {
            address = &address[..at + subject];
        }
        if address == before {
            break;
        }
    }
    let (mailbox, domain) = address.split_once('@')?;
    let is_plain = |c: char| !c.is_whitespace() && !"<>,;".contains(c);
    let is_of_domain = |c: char| !c.is_ascii() || c.is_ascii_alphanumeric() || "-_.".contains(c);
    let is_domain = domain.split('.').all(|label| !label.is_empty());
    let is_address = !mailbox.is_empty()
        && is_domain
        && domain.chars().all(is_of_domain)
        && mailbox.chars().all(is_plain);
    is_address.then(|| lower_case(address))
}

/// The text without a scheme, in any letter case, and without the slashes after it.
pub(super) fn strip_scheme<'a>(text: &'a str, schemes: &[&str]) -> &'a str {
    let has = |scheme: &&&str| {
        text.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    };
    schemes.iter().find(has).map_or(text, |scheme| text[scheme.len()..].trim_start_matches('/'))
}

/// The addresses of a field that contains several. A field with one address is returned unchanged.
pub(super) fn split(text: &str) -> Vec<&str> {
    if text.matches('@').count() < 2 {
        return vec![text];
    }
    let parts = text.split(SEPARATORS).filter(|part| part.contains('@'));
    let words = parts.flat_map(|part| {
        let words: Vec<&str> = part.split_whitespace().collect();
        // Without an `@` in each word, the part is an address with a display name, or none.
        if words.iter().all(|word| word.contains('@')) { words } else { vec![part] }
    });
    words.collect()
}

/// The mailbox that an address delivers to: without the plus tag and, for Google Mail, without dots
/// and under one domain.
pub(super) fn mailbox(email: &str) -> String {
    let email = address(email);
    let Some((mailbox, domain)) = email.split_once('@') else {
        return email;
    };
    let untagged = match mailbox.split_once('+') {
        Some((untagged, _)) if !untagged.is_empty() => untagged,
        _ => mailbox,
    };
    match domain {
        "gmail.com" | "googlemail.com" => {
            let undotted = untagged.replace('.', "");
            format!("{}@gmail.com", if undotted.is_empty() { untagged } else { &undotted })
        }
        _ => format!("{untagged}@{domain}"),
    }
}

/// The address in lower case, with an internationalised domain in its Unicode form. Browsers send
/// `xn--mnchen-3ya.example` for `münchen.example`.
pub(super) fn address(email: &str) -> String {
    let lower = composed(email.to_lowercase());
    match lower.split_once('@') {
        Some((mailbox, domain)) if !domain.is_ascii() || domain.contains("xn--") => {
            match idna::domain_to_unicode(domain) {
                (domain, Ok(())) => format!("{mailbox}@{domain}"),
                // The domain does not exist in this form, so it has no other spelling.
                (_, Err(_)) => lower,
            }
        }
        _ => lower,
    }
}

/// The address that a login is, if it could exist on the internet.
pub(super) fn of_login(login: &str) -> Option<String> {
    // Other logins can have an `@` that is encoded or of full width.
    let has_no_at = login.is_ascii() && !login.contains(['@', '%']);
    if has_no_at || login.len() > RAW_BYTES_MAX {
        return None;
    }
    let address = canonical(login)?;
    address.split_once('@').is_some_and(|(_, domain)| domain.contains('.')).then_some(address)
}
