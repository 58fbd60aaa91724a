//! The check of the file of `--environment`, which systemd reads for the nodes.
//!
//! - systemd ignores an assignment to an invalid name, and writes it into its log with the value.
//! - An error names the number of a line and never its text, which can be a secret.

/// Checks that each line is empty, a comment, or `NAME=value`.
pub(super) fn check(text: &str) -> Result<(), String> {
    for (line, number) in text.lines().zip(1..) {
        if let Some(fault) = fault(line.trim_ascii()) {
            return Err(format!("line {number} of the file of --environment {fault}"));
        }
    }
    Ok(())
}

fn fault(line: &str) -> Option<&'static str> {
    if line.is_empty() || line.starts_with(['#', ';']) {
        return None;
    }
    match line.split_once('=') {
        Some((name, _)) if is_name(name.trim_ascii_end()) => None,
        _ if line.starts_with('\u{feff}') => {
            Some("begins with a byte order mark: save the file without one")
        }
        _ if line.split_ascii_whitespace().next() == Some("export") => {
            Some("begins with `export`, which systemd does not read: remove this word")
        }
        _ => Some("is not NAME=value, with a name of letters, digits and `_`"),
    }
}

fn is_name(name: &str) -> bool {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    name.starts_with(|first: char| !first.is_ascii_digit()) && name.chars().all(is_allowed)
}
