//! Finds domains, email addresses and URLs in a text.
//!
//! An address is compared in lower case, without a scheme, `www.` and the punctuation around it.

use std::ops::Range;

use super::is_unspaced;

/// The limit of an address. A longer URL is found without its query, and by its domain.
const ADDRESS_BYTES_MAX: usize = 512;
/// The limit of the labels of a domain.
const LABELS_MAX: usize = 8;
const WWW: &str = "www.";

/// The places of an address and its parts in a text.
struct Address {
    whole: Range<usize>,
    domain: Range<usize>,
    /// The start of the query or the fragment of a URL, or else its end.
    path_end: usize,
}

/// The first address of a text, in the form in which it is compared.
pub(crate) fn first_address(text: &str) -> Option<String> {
    addresses(text).next().map(|address| text[address.whole].to_lowercase())
}

/// All that finds the addresses of a text, with its place: each as a whole, a URL without its
/// query, the domain, and the domains above it.
pub(crate) fn address_forms(text: &str) -> Vec<(String, Range<usize>)> {
    let mut places = Vec::new();
    for Address { whole, domain, path_end } in addresses(text) {
        places.extend([whole.clone(), whole.start..path_end, domain.clone()]);
        let dots = text[domain.clone()].rmatch_indices('.').skip(1);
        places.extend(dots.map(|(dot, _)| domain.start + dot + 1..domain.end));
    }
    places.dedup();
    places.retain(|place| place.len() <= ADDRESS_BYTES_MAX);
    places.into_iter().map(|place| (text[place.clone()].to_lowercase(), place)).collect()
}

fn addresses(text: &str) -> impl Iterator<Item = Address> {
    // Most texts have a dot only at the end of a sentence.
    let has_inner_dot = text.split('.').skip(1).any(|rest| rest.starts_with(char::is_alphabetic));
    let searched = if has_inner_dot { text } else { "" };
    let mut offset = 0;
    searched.split_inclusive(is_border).filter_map(move |piece| {
        let start = offset;
        offset += piece.len();
        address(piece.trim_end_matches(is_border), start)
    })
}

/// Whether no address has the character.
fn is_border(letter: char) -> bool {
    is_unspaced(letter) || !(letter.is_alphanumeric() || "@.-_+'/:?#&=%~".contains(letter))
}

/// Reads a piece without borders, which begins at `offset` in its text.
fn address(piece: &str, offset: usize) -> Option<Address> {
    let is_punctuation = |letter: char| !letter.is_alphanumeric();
    let piece = piece.trim_end_matches(is_punctuation);
    let end = offset + piece.len();
    // A colon before the first dot ends a scheme or a label: `https:`, `mailto:`, `Email:`.
    let scheme_end = piece[..piece.find('.')?].rfind(':').unwrap_or(0);
    let whole = without_www(piece[scheme_end..].trim_start_matches(is_punctuation));
    let start = end - whole.len();

    let authority = whole.split(['/', '?', '#', ':']).next()?;
    let domain = authority.rsplit('@').next()?;
    let domain_end = start + authority.len();
    let page = whole.split(['?', '#']).next()?.trim_end_matches(is_punctuation);
    is_domain(domain).then(|| Address {
        whole: start..end,
        domain: domain_end - domain.len()..domain_end,
        path_end: start + page.len(),
    })
}

fn without_www(text: &str) -> &str {
    match text.split_at_checked(WWW.len()) {
        Some((start, rest)) if start.eq_ignore_ascii_case(WWW) => rest,
        _ => text,
    }
}

/// Whether the text has the form of a domain, unlike `3.50` and `e.g`.
fn is_domain(text: &str) -> bool {
    let is_label = |label: &str| {
        !label.is_empty() && label.chars().all(|letter| letter.is_alphanumeric() || letter == '-')
    };
    let is_top = |label: &str| label.starts_with(char::is_alphabetic) && label.chars().count() > 1;
    (2..=LABELS_MAX).contains(&text.split('.').count())
        && text.split('.').all(is_label)
        && text.rsplit('.').next().is_some_and(is_top)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_found_with_their_domains() {
        for (text, expected) in [
            ("Ask <mailto:A.B@eu.X.example>.", "a.b@eu.x.example eu.x.example x.example"),
            ("(https://WWW.x.example/a/?b=1)", "x.example/a/?b=1 x.example/a x.example"),
            ("http://x.example:81/, @münchen.example!", "x.example:81 x.example münchen.example"),
            ("宛先はann@x.exampleです。", "ann@x.example x.example"),
            ("It is 3.50, e.g. so...or not. ann@x", ""),
        ] {
            let forms: Vec<_> = address_forms(text).into_iter().map(|(form, _)| form).collect();
            assert_eq!(forms.join(" "), expected);
            assert_eq!(first_address(text).as_ref(), forms.first());
        }
    }
}
