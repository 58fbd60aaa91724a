//! The sender's own words: a text without quoted mails and without its signature.
//!
//! - Lines with `>` go, with the line that introduces them. Answers between them stay.
//! - A quotation without marks lasts to the end. It begins with `On … wrote:`, with a rule such as
//!   `-----Original Message-----`, or with the headers that Outlook writes, in any language.

use mail_parser::decoders::html::html_to_text;

use crate::footers::{begins_footer, is_trailer};
use crate::mail::address;

/// The verbs of the line before a quotation.
const WROTE: &str = "wrote|writes|schrieb|a écrit|escribió|escreveu|ha scritto|schreef|skrev|\
                     kirjoitti|napisał|pisze|napsal|yazdı|написал|пишет|写道";
/// The first words of that line.
const ON: &str = "on|am|le|el|em|il|op|den|dne|w";
/// The words in a rule above a quoted mail.
const RULES: &str = "original message|forwarded message|reply message|reply above this line|\
                     ursprüngliche nachricht|original-nachricht|weitergeleitete nachricht|\
                     message d'origine|message transféré|mensaje original|mensagem original|\
                     messaggio originale|oorspronkelijk bericht|исходное сообщение|\
                     - next part -";
/// The labels of the quoted headers.
const FROM: &str = "from|von|de|da|van|från|fra|od|от|发件人|差出人";
const DATE: &str = "date|datum|fecha|data|дата";
const SENT: &str = "sent|gesendet|envoyé|enviado|enviado el|enviada em|inviato|verzonden|skickat|\
                    sendt|wysłano|отправлено|发送时间|送信日時";
const TO: &str = "to|an|à|a|para|aan|till|til|do|кому|收件人|宛先";
const SUBJECT: &str = "subject|betreff|objet|asunto|assunto|oggetto|onderwerp|ämne|emne|temat|\
                       тема|主题|件名";

/// The lines in which quoted headers are looked for.
const HEADER_LINES: usize = 8;
/// The longest line that introduces a quotation.
const INTRODUCTION_BYTES_MAX: usize = 400;
/// The fewest lines of headers in an unknown language, and their longest label.
const LABELLED_LINES_MIN: usize = 3;
const LABEL_CHARS_MAX: usize = 20;

/// The facts about a mail that tell quoted headers from the fields of a form.
#[derive(Clone, Copy)]
pub(crate) struct Envelope<'a> {
    /// Whether it is a reply or a forward.
    pub(crate) refers: bool,
    pub(crate) recipients: &'a [String],
    /// The addresses of its own writer, who can give them in a labelled line.
    pub(crate) writers: [Option<&'a String>; 2],
}

/// A mail within the text of another.
pub(crate) struct Quoted {
    pub(crate) from: Option<String>,
    pub(crate) words: String,
}

/// The words of the sender, with single blank lines and without control characters.
pub(crate) fn own_words(text: &str, envelope: Envelope<'_>) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let (mut own, mut rest) = (Vec::new(), lines.as_slice());
    while let [line, later @ ..] = rest {
        if are_headers(rest, envelope) {
            // Its rule can be in any language too.
            let rule = own.iter().rposition(|line: &&str| !line.is_empty());
            own.truncate(rule.filter(|at| own[*at].starts_with("---")).unwrap_or(own.len()));
            break;
        }
        let has_words = || own.iter().any(|line| !line.is_empty());
        if *line == "-- " || is_rule(line) || begins_footer(rest, has_words) {
            break;
        }
        if let Some(after) = after_introduction(rest, envelope) {
            if !begins_with_mark(after) {
                break;
            }
            rest = after;
            continue;
        }
        if !is_marked(line) {
            own.push(line.trim());
        }
        rest = later;
    }
    own.dedup_by(|a, b| a.is_empty() && b.is_empty());
    while own.last().is_some_and(|line| is_trailer(line)) {
        own.pop();
    }
    own.join("\n").trim().replace(|c: char| c.is_control() && c != '\n', " ")
}

/// The first mail that a text quotes with its headers. Apple Mail also marks its lines.
pub(crate) fn quoted(text: &str, envelope: Envelope<'_>) -> Option<Quoted> {
    let unmarked = text.lines().map(|line| line.strip_prefix('>').map_or(line, str::trim_start));
    let lines = Vec::from_iter(unmarked);
    let rest = (0..lines.len()).map(|at| &lines[at..]).find(|rest| are_headers(rest, envelope))?;
    // A long list of recipients goes on without a label.
    let is_header = |line: &&&str| label(line).is_some() || line.contains('@');
    let (headers, body) = rest.split_at(rest.iter().take_while(is_header).count());
    let named = headers.iter().find(|line| label(line).is_some_and(|label| is_any(FROM, label)));
    let from = match named {
        Some(line) => addresses_in(line).next(),
        None => headers.iter().flat_map(|line| addresses_in(line)).next(),
    };
    Some(Quoted { from, words: own_words(&body.join("\n"), envelope) })
}

fn addresses_in(line: &str) -> impl Iterator<Item = String> {
    line.split(|c: char| c.is_whitespace() || "<>[](),;:：\"".contains(c)).filter_map(address)
}

fn is_marked(line: &str) -> bool {
    line.trim_start().starts_with('>')
}

fn begins_with_mark(lines: &[&str]) -> bool {
    lines.iter().find(|line| !line.trim().is_empty()).is_some_and(|line| is_marked(line))
}

fn is_rule(line: &str) -> bool {
    let line = line.trim();
    let is_drawn = ["--", "##-", "Begin "].iter().any(|start| line.starts_with(start));
    is_drawn && (has_any(RULES, line) || has_any(WROTE, line) && is_dated(line))
}

fn is_dated(line: &str) -> bool {
    line.chars().filter(char::is_ascii_digit).count() >= 5
}

/// The label of a line such as `Envoyé le : lundi`.
fn label(line: &str) -> Option<&str> {
    let label = line.split_once([':', '：'])?.0.trim().trim_matches('*').trim();
    let is_text = !label.contains(|c: char| c.is_ascii_digit() || matches!(c, '@' | '>' | ','));
    (is_text && (1..=LABEL_CHARS_MAX).contains(&label.chars().count())).then_some(label)
}

/// Whether the lines begin with the headers of a mail. The `From:`, `To:` and `Date:` of a journey
/// are none.
fn are_headers(lines: &[&str], envelope: Envelope<'_>) -> bool {
    label(lines[0]).is_some() && (have_known_labels(lines) || have_shape(lines, envelope))
}

/// Whether the lines are labelled, and have a sender and a time. The fields of a form can have
/// these too, but a form is no reply, and names its visitor where a quotation names a recipient.
fn have_shape(lines: &[&str], envelope: Envelope<'_>) -> bool {
    let count = lines.iter().take(HEADER_LINES).take_while(|line| label(line).is_some()).count();
    // A labelled line of the sender can stand directly above the headers.
    let begins = lines[0].contains('@') || has_time(lines[0]);
    let mut senders = lines[..count.min(2)].iter().flat_map(|line| addresses_in(line));
    count >= LABELLED_LINES_MIN
        && begins
        && lines[..count].iter().any(|line| has_time(line))
        && senders.any(|sender| {
            !envelope.writers.contains(&Some(&sender))
                && (envelope.refers || envelope.recipients.contains(&sender))
        })
}

/// Whether a line has a date with a time of day.
fn has_time(line: &str) -> bool {
    is_dated(line) && line.split([' ', ',', '\u{202f}']).any(is_clock)
}

/// Whether a word is a time of day such as `9:14`, `09.14` or `9h14`, and not a date.
fn is_clock(word: &str) -> bool {
    let word = word.trim_matches(|c: char| !c.is_ascii_digit());
    let parts = Vec::from_iter(word.split([':', '.', 'h']));
    let is_part = |part: &&str| part.len() <= 2 && part.parse::<u8>().is_ok_and(|own| own < 60);
    let has_form = parts.len() == 2 || parts.len() == 3 && word.contains(':');
    has_form && parts[1].len() == 2 && parts.iter().all(is_part)
}

fn have_known_labels(lines: &[&str]) -> bool {
    let has = |labels: &str, line: &str| label(line).is_some_and(|label| is_any(labels, label));
    let is_near = |labels: &str| lines.iter().take(HEADER_LINES).any(|line| has(labels, line));
    let forms = [[FROM, SENT, TO], [FROM, SENT, SUBJECT], [FROM, DATE, SUBJECT]];
    [FROM, DATE, SENT, SUBJECT].iter().any(|labels| has(labels, lines[0]))
        && forms.into_iter().any(|form| form.into_iter().all(is_near))
}

/// The lines after `On 3 May, Lou wrote:`, if they begin with it. It can be wrapped twice.
fn after_introduction<'a>(lines: &'a [&'a str], envelope: Envelope<'_>) -> Option<&'a [&'a str]> {
    let begins = |line: &str| line.split_whitespace().next().is_some_and(|word| is_any(ON, word));
    let wraps_max = match lines[0] {
        first if has_time(first) || begins(first) && first.contains(char::is_numeric) => 2,
        first => usize::from(begins(first) || first.trim_end().ends_with('<')),
    };
    // Below a sentence of the sender, the introduction has a start of its own.
    let is_start = |line: &str| begins(line) || has_time(lines[0]) && has_time(line);
    let may_wrap = |next: &&&str| !next.trim().is_empty() && !is_start(next);
    let wraps = lines[1..].iter().take(wraps_max).take_while(may_wrap).count();
    (1..=1 + wraps).find_map(|count| {
        let (first, after) = lines.split_at(count);
        let last = first[count - 1].trim_end();
        if !last.ends_with([':', '：']) && !last.ends_with("> wrote") {
            return None;
        }
        let line = first.join(" ");
        // The bracket of a wrapped address is no mark.
        let has_mark = first.iter().any(|line| is_marked(line) && line.trim() != ">:");
        if line.len() > INTRODUCTION_BYTES_MAX || has_mark {
            return None;
        }
        // `On Monday the courier wrote:` is a part of the sender's story.
        let (has_verb, has_address) = (has_any(WROTE, &line), line.contains('@'));
        let introduces = match begins_with_mark(after) {
            true => has_verb || has_address,
            false if has_verb => is_dated(&line) && (has_address || begins(&line)),
            false => envelope.refers && has_address && last.ends_with(">:") && has_time(&line),
        };
        introduces.then_some(after)
    })
}

fn is_any(list: &str, word: &str) -> bool {
    let word = word.to_lowercase();
    list.split('|').any(|known| known == word)
}

fn has_any(list: &str, line: &str) -> bool {
    let line = line.to_lowercase();
    list.split('|').any(|known| line.contains(known))
}

/// The text of HTML, with a marked line in place of each `blockquote`.
pub(crate) fn text_of_html(html: &str) -> String {
    let mut pieces = html.split('<');
    let mut kept = pieces.next().unwrap_or_default().to_owned();
    let mut depth = 0_usize;
    for piece in pieces {
        let mut words = piece.trim_start_matches('/').split(|c: char| !c.is_ascii_alphanumeric());
        let name = words.next().unwrap_or_default();
        let is_quotation = name.eq_ignore_ascii_case("blockquote");
        if is_quotation {
            depth = if piece.starts_with('/') { depth.saturating_sub(1) } else { depth + 1 };
        }
        if depth == 0 {
            kept.extend([if is_quotation { "<br>&gt;<br>" } else { "" }, "<", piece]);
        }
    }
    html_to_text(&kept)
}
