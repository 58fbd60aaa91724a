//! A mail, reduced to what its message needs.
//!
//! The forms of its ids are frozen: with others, a repeated import would add all mails again.

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use mail_parser::{Address, DateTime, HeaderValue, Message};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::content::{Content, split};
use crate::skip::header;
use crate::{Error, Skip, opt_out, quotes};

/// The limits of the parts of a message. Together they stay below its own, even if JSON escapes
/// every character.
const TEXT_BYTES_MAX: usize = 12_000;
const LINE_BYTES_MAX: usize = 254;
const ATTACHMENTS_MAX: usize = 10;
/// The recipients that are read.
const RECIPIENTS_MAX: usize = 100;
/// The start of a text in which the sender's words are looked for.
const SEARCHED_BYTES_MAX: usize = 256 << 10;

/// A mail. Its addresses are in lower case.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mail {
    /// 32 hexadecimal digits that all copies of the mail share.
    pub id: String,
    /// A hash of its `Message-ID`, by which replies refer to it. It is never 0.
    pub key: u64,
    /// The key of the earliest mail to which it refers, or its own. It names the conversation.
    pub thread: u64,
    /// The time at which it was written or else received, RFC 3339.
    pub time: Option<String>,
    pub(crate) from: String,
    pub(crate) sender_name: Option<String>,
    pub(crate) reply_to: Option<String>,
    /// `To`, `Cc` and `Bcc`.
    pub(crate) recipients: Vec<String>,
    /// The mailboxes that servers have delivered it to.
    pub(crate) mailboxes: Vec<String>,
    /// The address of the list that has passed it on.
    pub(crate) list: Option<String>,
    pub(crate) skip: Option<Skip>,
    /// The person who has reported a mail as spam, if this is the report.
    pub(crate) complainant: Option<String>,
    pub(crate) subject: Option<String>,
    pub(crate) text: String,
    pub(crate) attachments: Vec<String>,
    pub(crate) is_truncated: bool,
}

impl Mail {
    /// Reads a mail in the form of RFC 5322, with MIME.
    pub fn parse(raw: &[u8]) -> Result<Self, Error> {
        let raw = raw.strip_prefix("\u{feff}".as_bytes()).unwrap_or(raw).trim_ascii_start();
        let (headers, body) = split(raw)?;
        let headers = headers.ok_or(Error::NoSender)?;
        let skip = Skip::of(&headers);
        let from = match addresses(headers.from()).next() {
            Some(address) => address,
            None if skip == Some(Skip::Bounce) => String::new(),
            None => return Err(Error::NoSender),
        };
        let id = id(&headers, &from, body);
        let own_key = key(headers.message_id().unwrap_or(&id));
        let earliest = first(headers.references()).or_else(|| first(headers.in_reply_to()));
        let recipients = [headers.to(), headers.cc(), headers.bcc()].into_iter();
        let mailboxes = ["delivered-to", "x-original-to", "envelope-to"].into_iter();
        let content = Content::of(raw);
        let words = quotes::own_words(start(&content.text, SEARCHED_BYTES_MAX));
        let attachments = content.attachments.iter().take(ATTACHMENTS_MAX);
        Ok(Self {
            id,
            key: own_key,
            thread: earliest.map_or(own_key, key),
            time: time(&headers),
            from,
            sender_name: headers.from().and_then(|from| from.first()?.name()).map(line),
            reply_to: addresses(headers.reply_to()).next(),
            recipients: recipients.flat_map(addresses).take(RECIPIENTS_MAX).collect(),
            mailboxes: mailboxes.filter_map(|name| address(&header(&headers, name)?)).collect(),
            list: list(&headers),
            skip,
            complainant: opt_out::complainant(&headers, body),
            subject: headers.subject().map(line),
            text: start(&words, TEXT_BYTES_MAX).to_owned(),
            attachments: attachments.map(|name| line(name)).collect(),
            is_truncated: content.is_truncated
                || words.len() > TEXT_BYTES_MAX
                || content.attachments.len() > ATTACHMENTS_MAX,
        })
    }

    /// The addresses of the sender and of all receivers.
    pub fn addresses(&self) -> impl Iterator<Item = &str> {
        let all = [&self.from].into_iter().chain(&self.recipients).chain(&self.mailboxes);
        all.map(String::as_str).filter(|address| !address.is_empty())
    }
}

fn id(headers: &Message<'_>, from: &str, body: &[u8]) -> String {
    let mut hash = Sha256::new();
    // Some programs give all their mails one `Message-ID`.
    let written = written(headers).map_or(0, Timestamp::as_second);
    hash.update(format!("{from}\n{written}\n"));
    match headers.message_id() {
        Some(given) => hash.update(given),
        None => {
            hash.update(headers.subject().unwrap_or_default());
            // Copies differ in the ends of their lines.
            body.split(u8::is_ascii_whitespace).for_each(|word| hash.update(word));
        }
    }
    data_encoding::HEXLOWER.encode(&hash.finalize()[..16])
}

fn key(message_id: &str) -> u64 {
    Sha256::digest(message_id).first_chunk().copied().map_or(0, u64::from_be_bytes).max(1)
}

fn first<'a>(ids: &'a HeaderValue<'_>) -> Option<&'a str> {
    ids.as_text_list()?.first().map(AsRef::as_ref)
}

fn time(headers: &Message<'_>) -> Option<String> {
    let received = || headers.received_all().find_map(|one| timestamp(&one.date?));
    Some(written(headers).or_else(received)?.to_string())
}

/// The time in `Date`. The library reads many damaged ones, but not the valid `10:00 GMT`.
fn written(headers: &Message<'_>) -> Option<Timestamp> {
    let exact = DateTimeParser::new().parse_timestamp(header(headers, "date").unwrap_or_default());
    exact.ok().or_else(|| timestamp(headers.date()?))
}

fn timestamp(date: &DateTime) -> Option<Timestamp> {
    date.is_valid().then(|| Timestamp::from_second(date.to_timestamp()).ok())?
}

fn list(headers: &Message<'_>) -> Option<String> {
    let links = header(headers, "list-post")?;
    address(links.split_once("mailto:")?.1.split(['>', '?']).next()?)
}

pub(crate) fn addresses(field: Option<&Address<'_>>) -> impl Iterator<Item = String> {
    field.into_iter().flat_map(Address::iter).filter_map(|one| address(one.address()?))
}

/// One address. A text with two would be two identifiers, and join their owners.
pub(crate) fn address(text: &str) -> Option<String> {
    let text = text.trim().trim_matches(['<', '>', '\'']).to_lowercase();
    let (name, domain) = text.split_once('@')?;
    let is_one = !name.is_empty() && !domain.is_empty() && !domain.contains('@');
    let is_plain = !text.contains(|c: char| c.is_whitespace() || c.is_control());
    (is_one && is_plain && text.len() <= LINE_BYTES_MAX).then_some(text)
}

fn line(text: &str) -> String {
    start(text.trim(), LINE_BYTES_MAX).replace(char::is_control, " ")
}

fn start(text: &str, bytes_max: usize) -> &str {
    (0..=bytes_max.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}
