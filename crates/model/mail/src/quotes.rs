//! The sender's own words: a text without quoted mails and without its signature.
//!
//! - Lines with `>` go, with the line that introduces them. Answers between them stay.
//! - A quotation without marks lasts to the end. It begins with `On … wrote:`, with a rule such as
//!   `-----Original Message-----`, or with the headers that Outlook writes.

use mail_parser::decoders::html::html_to_text;

/// The verbs of the line before a quotation.
const WROTE: &str = "wrote|writes|schrieb|a écrit|escribió|escreveu|ha scritto|schreef|skrev|\
                     kirjoitti|napisał|pisze|napsal|yazdı|написал|пишет|写道";
/// The first words of that line.
const ON: &str = "on|am|le|el|em|il|op|den|dne|w";
/// The words in a rule above a quoted mail.
const RULES: &str = "original message|forwarded message|reply message|reply above this line|\
                     ursprüngliche nachricht|original-nachricht|weitergeleitete nachricht|\
                     message d'origine|message transféré|mensaje original|mensagem original|\
                     messaggio originale|oorspronkelijk bericht|исходное сообщение";
/// The labels of the quoted headers.
const FROM: &str = "from|von|de|da|van|från|fra|od|от|发件人|差出人";
const DATE: &str = "date|datum|fecha|data|дата";
const SENT: &str = "sent|gesendet|envoyé|enviado|enviado el|enviada em|inviato|verzonden|skickat|\
                    sendt|wysłano|отправлено|发送时间|送信日時";
const TO: &str = "to|an|à|a|para|aan|till|til|do|кому|收件人|宛先";
const SUBJECT: &str = "subject|betreff|objet|asunto|assunto|oggetto|onderwerp|ämne|emne|temat|\
                       тема|主题|件名";
/// The elements of HTML that are lines.
const BLOCKS: &str = "div|tr|li|hr|h1|h2|h3|h4";

/// The lines in which quoted headers are looked for.
const HEADER_LINES: usize = 8;
/// The longest line that introduces a quotation.
const INTRODUCTION_BYTES_MAX: usize = 400;

/// The words of the sender, with single blank lines and without control characters.
pub(crate) fn own_words(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let (mut own, mut rest) = (Vec::new(), lines.as_slice());
    while let [line, later @ ..] = rest {
        if *line == "-- " || is_rule(line) || are_headers(rest) {
            break;
        }
        if let Some(after) = after_introduction(rest) {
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
    while own.last().is_some_and(|line| line.chars().all(|c| matches!(c, '_' | '-'))) {
        own.pop();
    }
    own.join("\n").trim().replace(|c: char| c.is_control() && c != '\n', " ")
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
    is_drawn && has_any(RULES, line)
}

/// Whether the lines begin with the headers of a mail. The `From:`, `To:` and `Date:` of a journey
/// are none.
fn are_headers(lines: &[&str]) -> bool {
    let has = |labels: &str, line: &str| {
        let label = line.split_once([':', '：']).map(|(label, _)| label.trim().trim_matches('*'));
        label.is_some_and(|label| is_any(labels, label.trim()))
    };
    let is_near = |labels: &str| lines.iter().take(HEADER_LINES).any(|line| has(labels, line));
    let forms = [[FROM, SENT, TO], [FROM, SENT, SUBJECT], [FROM, DATE, SUBJECT]];
    [FROM, DATE, SUBJECT].iter().any(|labels| has(labels, lines[0]))
        && forms.into_iter().any(|form| form.into_iter().all(is_near))
}

/// The lines after `On 3 May, Lou wrote:`, if they begin with it. It can be wrapped once.
fn after_introduction<'a>(lines: &'a [&'a str]) -> Option<&'a [&'a str]> {
    let begins = |line: &str| line.split_whitespace().next().is_some_and(|word| is_any(ON, word));
    let is_open = begins(lines[0]) || lines[0].trim_end().ends_with('<');
    let is_wrapped = is_open && lines.get(1).is_some_and(|next| !begins(next));
    (1..=1 + usize::from(is_wrapped)).find_map(|count| {
        let (first, after) = lines.split_at(count);
        if !first[count - 1].trim_end().ends_with([':', '：']) {
            return None;
        }
        let line = first.join(" ");
        if line.len() > INTRODUCTION_BYTES_MAX || first.iter().any(|line| is_marked(line)) {
            return None;
        }
        // `On Monday the courier wrote:` is a part of the sender's story.
        let is_dated = line.chars().filter(char::is_ascii_digit).count() >= 5;
        let (has_verb, has_address) = (has_any(WROTE, &line), line.contains('@'));
        let introduces = match begins_with_mark(after) {
            true => has_verb || has_address,
            false => has_verb && is_dated && (has_address || begins(&line)),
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
        let is_end = piece.starts_with('/');
        let mut words = piece.trim_start_matches('/').split(|c: char| !c.is_ascii_alphanumeric());
        let name = words.next().unwrap_or_default().to_ascii_lowercase();
        let mut before = "";
        match name.as_str() {
            "blockquote" if is_end => {
                depth = depth.saturating_sub(1);
                before = "<br>&gt;<br>";
            }
            "blockquote" => depth += 1,
            "td" | "th" => before = " ",
            name if is_any(BLOCKS, name) && !kept.ends_with("</div>") => before = "<br>",
            _ => {}
        }
        if depth > 0 {
            continue;
        }
        // The library knows these elements only without attributes.
        match (name.as_str(), piece.split_once('>')) {
            ("br" | "head" | "style" | "script", Some((_, text))) if !is_end => {
                kept.extend(["<", &name, ">", text]);
            }
            _ => kept.extend([before, "<", piece]),
        }
    }
    html_to_text(&kept)
}
