//! A mail, reduced to what its message needs.
//!
//! The forms of its ids are frozen: with others, a repeated import would add all mails again.

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use mail_parser::{AddressList, DateTime, HeaderForm, Message};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::content::{Content, split};
use crate::quotes::{Envelope, Quoted};
use crate::skip::header;
use crate::{Error, Skip, charset, opt_out, quotes};

/// The limits of the parts of a message. Together they stay below its own, even if JSON escapes
/// every character.
const TEXT_BYTES_MAX: usize = 12_000;
const FORWARDED_BYTES_MAX: usize = 4_000;
const LINE_BYTES_MAX: usize = 254;
const ATTACHMENTS_MAX: usize = 10;
/// The recipients that are read.
const RECIPIENTS_MAX: usize = 100;
/// The start of a text in which the sender's words are looked for.
const SEARCHED_BYTES_MAX: usize = 256 << 10;
/// The starts of the subject of a forward.
const FORWARD_MARKS: [&str; 9] = ["fwd", "fw", "wg", "tr", "rv", "enc", "doorst", "转发", "転送"];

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
    /// Whether a limit has left something out.
    pub is_truncated: bool,
    /// Whether its folder or its flags make it a draft or spam.
    pub is_put_aside: bool,
    /// Whether the mailbox is known to have an earlier mail of its thread.
    pub has_known_thread: bool,
    /// Its writer, also behind a list that has put its own address in `From`.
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
    /// The same if it turns out to be that of a form.
    pub(crate) skip_of_form: Option<Skip>,
    /// The person who has reported a mail as spam, if this is the report.
    pub(crate) complainant: Option<String>,
    pub(crate) subject: Option<String>,
    pub(crate) text: String,
    pub(crate) attachments: Vec<String>,
    pub(crate) forward: Option<Forward>,
}

/// The mail that a mail forwards.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Forward {
    pub(crate) from: Option<String>,
    pub(crate) text: String,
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
        let earliest =
            [headers.references(), headers.in_reply_to()].into_iter().find_map(|ids| ids?.first());
        let recipients = [headers.to(), headers.cc(), headers.bcc()].into_iter();
        let recipients = Vec::from_iter(recipients.flat_map(addresses).take(RECIPIENTS_MAX));
        let mailboxes = ["delivered-to", "x-original-to", "envelope-to"].into_iter();
        let list = list(&headers);
        let original = original_sender(&headers).filter(|_| list.as_ref() == Some(&from));
        let (subject, name) = readable_headers(&headers, &raw[..raw.len() - body.len()]);
        // Such a list also adds its name, as in `Ann via Help`.
        let own_name = |name: String| match name.rsplit_once(" via ") {
            Some((own, _)) if list.as_ref() == Some(&from) => own.trim_matches('\'').to_owned(),
            _ => name,
        };
        let name = name.map(own_name);
        let (from, sender_name) = original.unwrap_or((from, name));

        let content = Content::of(raw);
        let is_forward = subject.as_deref().is_some_and(is_of_forward);
        let reply_to = addresses(headers.reply_to()).next();
        let envelope = Envelope {
            refers: is_forward || earliest.is_some(),
            recipients: &recipients,
            writers: [Some(&from), reply_to.as_ref()].map(|one| one.filter(|_| !is_forward)),
        };
        let text = start(&content.text, SEARCHED_BYTES_MAX);
        let mut words = quotes::own_words(text, envelope);
        // Without a word of the sender, the quoted mail is the reason for writing.
        let mut forward = (is_forward || words.is_empty())
            .then(|| quotes::quoted(text, envelope).or_else(|| attached(content.attached_mail?)))
            .flatten()
            .filter(|forward| !forward.words.is_empty());
        if let Some(own) = forward.take_if(|forward| forward.from.as_ref() == Some(&from)) {
            words = format!("{words}\n\n{}", own.words).trim_start().to_owned();
        }
        let forward = forward.filter(|_| is_forward || earliest.is_none());
        // Together they stay within the limit of the text.
        let text_bytes_max = TEXT_BYTES_MAX - forward.as_ref().map_or(0, |_| FORWARDED_BYTES_MAX);
        let is_truncated = content.is_truncated
            || words.len() > text_bytes_max
            || forward.as_ref().is_some_and(|one| one.words.len() > FORWARDED_BYTES_MAX)
            || content.attachments.len() > ATTACHMENTS_MAX;
        let attachments = content.attachments.iter().take(ATTACHMENTS_MAX);
        Ok(Self {
            id,
            key: own_key,
            thread: earliest.map_or(own_key, key),
            time: time(&headers),
            is_truncated,
            is_put_aside: false,
            has_known_thread: false,
            from,
            sender_name,
            reply_to,
            recipients,
            mailboxes: mailboxes.filter_map(|name| address(&header(&headers, name)?)).collect(),
            list,
            skip,
            skip_of_form: Skip::of_form(&headers),
            complainant: opt_out::complainant(&headers, body),
            subject,
            text: start(&words, text_bytes_max).to_owned(),
            attachments: attachments.map(|name| line(name)).collect(),
            forward: forward.map(|Quoted { from, words }| Forward {
                from,
                text: start(&words, FORWARDED_BYTES_MAX).to_owned(),
            }),
        })
    }

    /// The addresses of the sender and of all receivers.
    pub fn addresses(&self) -> impl Iterator<Item = &str> {
        let all = [&self.from].into_iter().chain(&self.recipients).chain(&self.mailboxes);
        all.map(String::as_str).filter(|address| !address.is_empty())
    }
}

/// The subject and the name of the sender. Some programs write them as bytes of any character set.
fn readable_headers(headers: &Message<'_>, bytes: &[u8]) -> (Option<String>, Option<String>) {
    let read = |headers: &Message<'_>| {
        let name = headers.from().and_then(|from| from.first()?.name());
        (headers.subject().filter(|subject| !subject.is_empty()).map(line), name.map(line))
    };
    if std::str::from_utf8(bytes).is_ok() {
        return read(headers);
    }
    // Programs write raw headers in the character set of the body. These are known to be no UTF-8.
    let of_body = headers.content_type().and_then(|one| one.attribute("charset"));
    let text = charset::decode(bytes, of_body.filter(|label| !label.eq_ignore_ascii_case("utf-8")));
    split(text.as_bytes())
        .ok()
        .and_then(|(decoded, _)| decoded.as_ref().map(read))
        .unwrap_or_else(|| read(headers))
}

/// The address and the name that Google Groups has taken out of `From`.
fn original_sender(headers: &Message<'_>) -> Option<(String, Option<String>)> {
    let parsed = |name: &'static str| {
        let parsed = headers.headers().all(name).next()?.parse_as(HeaderForm::Addresses);
        let first = parsed.value().as_address()?.first()?;
        Some((address(first.address()?)?, first.name().map(line)))
    };
    parsed("X-Original-From").or_else(|| parsed("X-Original-Sender"))
}

fn is_of_forward(subject: &str) -> bool {
    let mark = subject.split_once([':', '：']).map(|(mark, _)| mark.trim().to_lowercase());
    mark.is_some_and(|mark| FORWARD_MARKS.contains(&mark.as_str()))
}

/// The writer and the words of an attached mail.
fn attached(raw: &[u8]) -> Option<Quoted> {
    let from = addresses(split(raw).ok()?.0?.from()).next();
    let (text, envelope) =
        (Content::of(raw).text, Envelope { refers: true, recipients: &[], writers: [None; 2] });
    Some(Quoted { from, words: quotes::own_words(start(&text, SEARCHED_BYTES_MAX), envelope) })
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

pub(crate) fn key(message_id: &str) -> u64 {
    Sha256::digest(message_id).first_chunk().copied().map_or(0, u64::from_be_bytes).max(1)
}

fn time(headers: &Message<'_>) -> Option<String> {
    let received = || headers.all_received().find_map(|one| timestamp(one.date()?));
    Some(written(headers).or_else(received)?.to_string())
}

/// The time in `Date`. The library reads many damaged ones, but not the valid `10:00 GMT`.
fn written(headers: &Message<'_>) -> Option<Timestamp> {
    let exact = DateTimeParser::new().parse_timestamp(header(headers, "date").unwrap_or_default());
    exact.ok().or_else(|| timestamp(headers.date()?))
}

fn timestamp(date: DateTime) -> Option<Timestamp> {
    date.is_valid().then(|| Timestamp::from_second(date.to_timestamp()).ok())?
}

fn list(headers: &Message<'_>) -> Option<String> {
    let links = header(headers, "list-post")?;
    address(links.split_once("mailto:")?.1.split(['>', '?']).next()?)
}

pub(crate) fn addresses(field: Option<AddressList<'_>>) -> impl Iterator<Item = String> {
    field.into_iter().flat_map(|list| list.mailboxes()).filter_map(|one| address(one.address()?))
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
    &text[..text.floor_char_boundary(bytes_max)]
}
