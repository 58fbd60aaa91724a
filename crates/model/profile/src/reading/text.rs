//! Text as a person would read it: without markup, and without the mail that a reply quotes.

/// Tags that separate lines.
const BLOCKS: &[&str] = &[
    "p",
    "br",
    "div",
    "li",
    "ul",
    "ol",
    "tr",
    "td",
    "table",
    "hr",
    "h1",
    "h2",
    "h3",
    "html",
    "body",
    "blockquote",
];
/// Further tags that only HTML has. Text without a known tag, such as `size <m>`, is no HTML.
const INLINE: &[&str] = &["/b", "/i", "/a", "/em", "/strong", "/span"];
/// Elements whose content is not a part of the message.
const UNREAD: &[&str] = &["head", "style", "script", "blockquote"];
/// The ends of lines that introduce a quoted mail.
const QUOTING: &[&str] = &["wrote:", "a écrit :", "escribió:", "original message-----"];
/// The longest name of a character, such as `&thetasym;`.
const ENTITY_BYTES_MAX: usize = 12;

/// The words of a message in one line. A message that only quotes keeps the quotation.
pub fn readable(text: &str) -> String {
    let markup = without_markup(text);
    let text = decoded(markup.as_deref().unwrap_or(text));
    let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    // With marks, the sender may have answered between the quoted lines.
    let is_quoted = |line: &str| line.starts_with("> ") || line.starts_with(">>") || line == ">";
    let has_marks = lines.iter().any(|line| is_quoted(line));
    let own = lines.iter().copied().take_while(|line| has_marks || !introduces_quote(line));
    let own: Vec<&str> = own.filter(|line| !is_quoted(line) && !introduces_quote(line)).collect();
    let lines = if own.is_empty() { lines } else { own };
    lines.iter().flat_map(|line| line.split_whitespace()).collect::<Vec<_>>().join(" ")
}

fn introduces_quote(line: &str) -> bool {
    let begins = ["On ", "Am ", "Le ", "El ", "-----"].iter().any(|one| line.starts_with(one));
    // "On Monday your courier wrote:" is a sentence of the sender.
    let is_own = [" you ", " your ", " I ", " my "].iter().any(|word| line.contains(word));
    begins
        && !is_own
        && (QUOTING.iter().any(|end| line.to_lowercase().ends_with(end))
            || line.contains(" schrieb ") && line.ends_with(':'))
}

/// The text of HTML. `None` if it is no HTML, or has no text.
fn without_markup(html: &str) -> Option<String> {
    let (start, rest) = html.split_once('<')?;
    let (mut text, mut is_html, mut unread) = (start.to_owned(), false, 0_usize);
    for part in rest.split('<') {
        let is_tag = part.starts_with(|c: char| c.is_ascii_alphabetic() || matches!(c, '/' | '!'));
        let tag = part.split_once('>').filter(|_| is_tag).map(|(tag, after)| {
            let name = tag.split_whitespace().next().unwrap_or_default().trim_end_matches('/');
            (name.to_ascii_lowercase(), after)
        });
        let Some((name, after)) = tag.filter(|(name, _)| !name.contains('@')) else {
            text.extend(["<", part].into_iter().filter(|_| unread == 0));
            continue;
        };
        let element = name.trim_start_matches('/');
        is_html |= BLOCKS.contains(&element) || INLINE.contains(&name.as_str());
        if BLOCKS.contains(&element) {
            text.push('\n');
        }
        if UNREAD.contains(&element) {
            unread = if element == name { unread + 1 } else { unread.saturating_sub(1) };
        }
        if unread == 0 {
            text.push_str(after);
        }
    }
    (is_html && !text.trim().is_empty()).then_some(text)
}

/// A text with characters in place of their names in HTML. Any other `&` stays.
fn decoded(text: &str) -> String {
    let mut parts = text.split('&');
    let mut decoded = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let named = part.split_once(';').filter(|(name, _)| name.len() <= ENTITY_BYTES_MAX);
        let letter = named.and_then(|(name, after)| match name {
            "apos" => Some(("'".to_owned(), after)),
            _ => Some((htmlescape::decode_html(&format!("&{name};")).ok()?, after)),
        });
        match letter {
            Some((letter, after)) => decoded.extend([letter.as_str(), after]),
            None => decoded.extend(["&", part]),
        }
    }
    decoded
}
