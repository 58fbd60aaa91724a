//! The text and the names of the attachments, from the MIME parts of a mail.
//!
//! The library reads only headers and single encodings. Given a whole mail, it would decode every
//! attachment, and follow attached mails to any depth.

use std::borrow::Cow;

use mail_parser::{Encoding, Message, MessageParser};

use crate::{Error, charset, plain, quotes};

/// The limit of the headers of a mail or a part.
pub(crate) const HEADERS_BYTES_MAX: usize = 256 << 10;
/// The bytes of a text part that are decoded.
const PART_BYTES_MAX: usize = 1 << 20;
/// The parts that are read, and their depth.
const PARTS_MAX: usize = 100;
const DEPTH_MAX: usize = 8;

/// The content of the parts so far.
#[derive(Default)]
pub(crate) struct Content<'a> {
    /// The text, with its quotations.
    pub(crate) text: String,
    pub(crate) attachments: Vec<String>,
    /// The first attached mail.
    pub(crate) attached_mail: Option<&'a [u8]>,
    /// Whether a limit has left something out.
    pub(crate) is_truncated: bool,
    parts: usize,
}

impl<'a> Content<'a> {
    pub(crate) fn of(mail: &'a [u8]) -> Self {
        let mut content = Self::default();
        content.text = content.read(mail, 0);
        content
    }

    /// Returns the text of a part, and notes its attachments.
    fn read(&mut self, part: &'a [u8], depth: usize) -> String {
        self.parts += 1;
        let is_within_limits = self.parts <= PARTS_MAX && depth <= DEPTH_MAX;
        let Some((headers, body)) = is_within_limits.then(|| split(part).ok()).flatten() else {
            self.is_truncated = true;
            return String::new();
        };
        let Some(headers) = headers else { return self.decode(None, body) };
        let media = headers.content_type();
        let kind = media.map_or("text", |media| media.ctype());
        let subtype = media.and_then(|media| media.subtype()).unwrap_or("plain");
        let is_attached = headers.content_disposition().is_some_and(|one| one.is_attachment());
        match (kind, subtype) {
            ("multipart", _) => {
                let boundary = media.and_then(|media| media.attribute("boundary"));
                let parts = between(body, boundary.unwrap_or_default());
                self.is_truncated |= parts.is_empty();
                let mut texts: Vec<String> =
                    parts.into_iter().map(|part| self.read(part, depth + 1)).collect();
                texts.retain(|text| !text.trim().is_empty());
                if subtype == "alternative" {
                    texts.truncate(1);
                }
                texts.join("\n")
            }
            ("text", "plain" | "html") if !is_attached => self.decode(Some(&headers), body),
            ("application", signature) if signature.ends_with("-signature") => String::new(),
            _ => {
                if (kind, subtype) == ("message", "rfc822") {
                    self.attached_mail.get_or_insert(body);
                }
                self.attachments.extend(headers.attachment_name().map(str::to_owned));
                String::new()
            }
        }
    }

    /// The text of a part that is plain text or HTML.
    fn decode(&mut self, headers: Option<&Message<'_>>, body: &[u8]) -> String {
        self.is_truncated |= body.len() > PART_BYTES_MAX;
        let encoding = headers.and_then(|headers| headers.root_part().content_transfer_encoding());
        let bytes =
            unwrapped(&body[..body.len().min(PART_BYTES_MAX)], encoding.unwrap_or_default());
        let media = headers.and_then(|headers| headers.content_type());
        let parameter = |name| media.and_then(|media| media.attribute(name));
        if media.and_then(|media| media.subtype()) == Some("html") {
            let named =
                parameter("charset").map(str::to_owned).or_else(|| charset::of_html(&bytes));
            return quotes::text_of_html(&charset::decode(&bytes, named.as_deref()));
        }
        let text = charset::decode(&bytes, parameter("charset"));
        let is = |name, value| parameter(name).is_some_and(|own| own.eq_ignore_ascii_case(value));
        plain::unsigned(match is("format", "flowed") {
            true => plain::unflowed(&text, is("delsp", "yes")),
            false => text,
        })
    }
}

/// A body without its transfer encoding. One that does not have this encoding stays as it is.
fn unwrapped<'a>(body: &'a [u8], encoding: &str) -> Cow<'a, [u8]> {
    match encoding.trim().to_ascii_lowercase().as_str() {
        "base64" => {
            // Some lists add their footer after the last line of base64.
            let is_encoded = |line: &&[u8]| {
                line.trim_ascii().iter().all(|c| c.is_ascii_alphanumeric() || b"+/=".contains(c))
            };
            match lines(body).take_while(is_encoded).map(<[u8]>::len).sum() {
                0 => body.into(),
                length => Encoding::Base64.decode(&body[..length]),
            }
        }
        "quoted-printable" => Encoding::QuotedPrintable.decode(body),
        _ => body.into(),
    }
}

/// The headers of a mail or a part, if it has any, and its body.
pub(crate) fn split(part: &[u8]) -> Result<(Option<Message<'_>>, &[u8]), Error> {
    let mut length = 0;
    for line in lines(part) {
        length += line.len();
        if length > HEADERS_BYTES_MAX {
            return Err(Error::LongHeaders);
        }
        if matches!(line, b"\n" | b"\r\n") {
            break;
        }
    }
    let (headers, body) = part.split_at(length);
    Ok((MessageParser::default().parse_headers(headers), body))
}

/// The parts between the lines with a boundary; one more than are read, at most.
pub(crate) fn between<'a>(body: &'a [u8], boundary: &str) -> Vec<&'a [u8]> {
    let (mut parts, mut start, mut place) = (Vec::new(), None, 0);
    for line in lines(body) {
        let marked = line.trim_ascii_end().strip_prefix(b"--");
        let ending = marked.and_then(|rest| rest.strip_prefix(boundary.trim_end().as_bytes()));
        if let Some(ending @ (b"" | b"--")) = ending {
            parts.extend(start.map(|start| &body[start..place]));
            if ending == b"--" || parts.len() > PARTS_MAX {
                return parts;
            }
            start = Some(place + line.len());
        }
        place += line.len();
    }
    parts.extend(start.map(|start| &body[start..]));
    parts
}

fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split_inclusive(|byte| *byte == b'\n')
}
