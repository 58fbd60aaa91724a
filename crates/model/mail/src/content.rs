//! The text and the names of the attachments, from the MIME parts of a mail.
//!
//! The library reads only headers and single texts. Given a whole mail, it would decode every
//! attachment, and follow attached mails to any depth.

use mail_parser::{Message, MessageParser, MimeHeaders, PartType};

use crate::{Error, quotes};

/// The limit of the headers of a mail or a part.
pub(crate) const HEADERS_BYTES_MAX: usize = 256 << 10;
/// The limit of the pieces of parameters in them, as in `filename*1=`. The library compares each
/// with all others.
pub(crate) const PIECES_MAX: usize = 256;
/// The bytes of a text part that are decoded.
const PART_BYTES_MAX: usize = 1 << 20;
/// The parts that are read, and their depth.
const PARTS_MAX: usize = 100;
const DEPTH_MAX: usize = 8;

/// The content of the parts so far.
#[derive(Default)]
pub(crate) struct Content {
    /// The text, with its quotations.
    pub(crate) text: String,
    pub(crate) attachments: Vec<String>,
    /// Whether a limit has left something out.
    pub(crate) is_truncated: bool,
    parts: usize,
}

impl Content {
    pub(crate) fn of(mail: &[u8]) -> Self {
        let mut content = Self::default();
        content.text = content.read(mail, 0);
        content
    }

    /// Returns the text of a part, and notes its attachments.
    fn read(&mut self, part: &[u8], depth: usize) -> String {
        self.parts += 1;
        let is_within_limits = self.parts <= PARTS_MAX && depth <= DEPTH_MAX;
        let Some((headers, body)) = is_within_limits.then(|| split(part).ok()).flatten() else {
            self.is_truncated = true;
            return String::new();
        };
        let Some(headers) = headers else { return self.decode(part) };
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
            ("text", "plain" | "html") if !is_attached => self.decode(part),
            _ => {
                self.attachments.extend(headers.attachment_name().map(str::to_owned));
                String::new()
            }
        }
    }

    /// The text of a part that is plain text or HTML.
    fn decode(&mut self, part: &[u8]) -> String {
        self.is_truncated |= part.len() > PART_BYTES_MAX;
        // A part need not have any header, but a mail must.
        let mail = [b"MIME-Version: 1.0\n", &part[..part.len().min(PART_BYTES_MAX)]].concat();
        let parsed = MessageParser::default().parse(&mail);
        match parsed.as_ref().and_then(|parsed| parsed.part(0)).map(|part| &part.body) {
            Some(PartType::Text(text)) => text.to_string(),
            Some(PartType::Html(html)) => quotes::text_of_html(html),
            _ => String::new(),
        }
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
    if headers.split(|byte| *byte == b'=').filter(|piece| piece.contains(&b'*')).count()
        > PIECES_MAX
    {
        return Err(Error::ManyPieces);
    }
    let headers = MessageParser::default().parse_headers(headers);
    Ok((headers.filter(|headers| !headers.parts.is_empty()), body))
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
