//! Quotes and other marks that programs leave around a value.

/// Opening and closing quotes, as text, and as URLs, JSON, HTML and spreadsheets encode them. The
/// last ones are debug output of Swift, MongoDB, JSON and Python.
const QUOTES: [(&str, &str); 18] = [
    ("\"", "\""),
    ("'", "'"),
    ("`", "`"),
    ("\u{201c}", "\u{201d}"),
    ("\u{201e}", "\u{201c}"),
    ("\u{2018}", "\u{2019}"),
    ("\u{ab}", "\u{bb}"),
    ("%22", "%22"),
    ("%27", "%27"),
    ("\\\"", "\\\""),
    ("&quot;", "&quot;"),
    ("&#39;", "&#39;"),
    ("=\"", "\""),
    ("Optional(", ")"),
    ("ObjectId(", ")"),
    ("[\"", "\"]"),
    ("b'", "'"),
    ("u'", "'"),
];

/// The value without quotes around it, and without the apostrophe that spreadsheets put before a
/// number. A value of nothing but quotes remains as it is.
pub(super) fn unquoted(text: &str) -> &str {
    let mut inner = text.trim();
    loop {
        let stripped = QUOTES.iter().find_map(|(open, close)| {
            let rest = inner.strip_prefix(open)?.strip_suffix(close)?.trim();
            (!rest.is_empty()).then_some(rest)
        });
        let number = || {
            let rest = inner.strip_prefix(['\'', '\u{2018}', '\u{2019}'])?;
            rest.starts_with(|first: char| first == '+' || first.is_ascii_digit()).then_some(rest)
        };
        match stripped.or_else(number) {
            Some(rest) => inner = rest,
            None => return inner,
        }
    }
}

/// A whole number without the `.0` that programs add if they read it as a floating point number.
pub(super) fn whole_number(text: &str) -> Option<&str> {
    let (whole, fraction) = text.split_once('.')?;
    let digits = whole.strip_prefix('+').unwrap_or(whole);
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    let is_zero = !fraction.is_empty() && fraction.bytes().all(|byte| byte == b'0');
    (is_number && is_zero).then_some(whole)
}
