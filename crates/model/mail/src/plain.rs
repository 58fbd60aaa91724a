//! The forms that programs give to plain text: flowed lines, and signatures of PGP.

/// Joins the lines of a paragraph in `format=flowed` (RFC 3676). With `deletes_space`, the space at
/// the end of a line is no part of the text.
pub(crate) fn unflowed(text: &str, deletes_space: bool) -> String {
    let mut whole = String::with_capacity(text.len());
    // The depth of quotation of a line that goes on.
    let mut open = None;
    for line in text.lines() {
        let quoted = line.trim_start_matches('>');
        let depth = line.len() - quoted.len();
        let words = quoted.strip_prefix(' ').unwrap_or(quoted);
        let is_signature = words == "-- ";
        if open != Some(depth) || is_signature {
            whole.extend(["\n", &line[..depth], if depth > 0 { " " } else { "" }]);
        }
        let goes_on = words.ends_with(' ') && !is_signature;
        whole.push_str(&words[..words.len() - usize::from(goes_on && deletes_space)]);
        open = goes_on.then_some(depth);
    }
    whole
}

/// The text within a cleartext signature (RFC 9580), or else the whole text.
pub(crate) fn unsigned(text: String) -> String {
    let mut lines = text.lines().skip_while(|line| line.trim().is_empty());
    if lines.next().map(str::trim_end) != Some("-----BEGIN PGP SIGNED MESSAGE-----") {
        return text;
    }
    let signed = lines.skip_while(|line| line.starts_with("Hash:") || line.starts_with("Charset:"));
    let signed = signed.take_while(|line| !line.starts_with("-----BEGIN PGP SIGNATURE"));
    Vec::from_iter(signed.map(|line| line.strip_prefix("- ").unwrap_or(line))).join("\n")
}
