//! The mails in a file: one, or those between the `From ` lines of an mbox.

use std::io::{self, BufRead, Read};

use crate::text::Source;

/// The bytes of a mail that are read. Its text comes before its attachments.
pub(super) const MAIL_BYTES_MAX: usize = 64 << 20;

const WEEKDAYS: [&[u8]; 7] = [b"Mon", b"Tue", b"Wed", b"Thu", b"Fri", b"Sat", b"Sun"];

/// The headers with which a saved mail begins, even if its `From` comes much later.
const FIRST_HEADERS: [&str; 7] =
    ["return-path", "received", "delivered-to", "mime-version", "message-id", "from", "date"];

/// The bytes of a mail.
pub(super) struct RawMail {
    /// The number of its first line.
    pub(super) line: u64,
    pub(super) bytes: Vec<u8>,
    pub(super) is_cut: bool,
}

/// A reader of mails.
pub(super) struct RawMails {
    source: Source,
    lines_read: u64,
    /// Whether the file has the name of an mbox, or has begun with a separator.
    is_mbox: bool,
}

impl RawMails {
    pub(super) fn new(source: Source, is_mbox: bool) -> Self {
        Self { source, lines_read: 0, is_mbox }
    }

    pub(super) fn next(&mut self) -> io::Result<Option<RawMail>> {
        let (mut mail, mut line) = (None, Vec::new());
        while self.read_line(&mut line)? {
            if mail.is_none() {
                let is_envelope = line.starts_with(b"From ") && !line.starts_with(b"From :");
                self.is_mbox |= is_envelope;
                if is_envelope || line.trim_ascii().is_empty() {
                    continue;
                }
            } else if self.is_mbox && is_separator(&line) {
                break;
            }
            let empty = RawMail { line: self.lines_read, bytes: Vec::new(), is_cut: false };
            let mail = mail.get_or_insert(empty);
            mail.is_cut |= mail.bytes.len() + line.len() > MAIL_BYTES_MAX;
            if !mail.is_cut {
                mail.bytes.extend_from_slice(if self.is_mbox { unescaped(&line) } else { &line });
            }
        }
        Ok(mail)
    }

    fn read_line(&mut self, line: &mut Vec<u8>) -> io::Result<bool> {
        line.clear();
        self.lines_read += 1;
        Ok(self.source.by_ref().take(MAIL_BYTES_MAX as u64).read_until(b'\n', line)? > 0)
    }
}

/// Whether a file begins as an mbox or a saved mail does.
pub(crate) fn is_mail(start: &[u8]) -> bool {
    let line = start.trim_ascii_start().split(|byte| *byte == b'\n').next().unwrap_or_default();
    let text = String::from_utf8_lossy(line).to_lowercase();
    let lines = start.trim_ascii_start().split(|byte| *byte == b'\n');
    let mut headers = lines.take_while(|line| !line.trim_ascii().is_empty());
    let is_header = |name: &str| name.bytes().all(|c| c.is_ascii_alphanumeric() || c == b'-');
    is_separator(line)
        || text.split_once(": ").is_some_and(|(name, _)| {
            FIRST_HEADERS.contains(&name)
                || is_header(name) && headers.any(|line| line.starts_with(b"From: "))
        })
}

/// Whether a line is `From SENDER Sun May 3 10:00:00 2026`, or Thunderbird's bare `From `. Not all
/// programs escape a sentence that begins with the word.
fn is_separator(line: &[u8]) -> bool {
    let Some(rest) = line.strip_prefix(b"From ") else { return false };
    let words = || rest.split(|byte| matches!(byte, b' ' | b',' | b'\r' | b'\n' | b'\t'));
    let is_year = |word: &[u8]| word.len() == 4 && word.iter().all(u8::is_ascii_digit);
    let has_time = words().skip(1).any(|word| WEEKDAYS.contains(&word))
        && words().any(is_year)
        && rest.contains(&b':');
    has_time || matches!(rest.trim_ascii(), b"" | b"-")
}

/// A line without the `>` that an mbox puts before `From `.
fn unescaped(line: &[u8]) -> &[u8] {
    let marks = line.iter().take_while(|byte| **byte == b'>').count();
    if marks > 0 && line[marks..].starts_with(b"From ") { &line[1..] } else { line }
}
