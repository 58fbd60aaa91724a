//! Finds the wording of an opt-out in a text.
//!
//! ```text
//! text ─► clauses ─► words without fillers ─► runs of the words of opt-outs ─► certainty
//! ```
//!
//! A wording is clear only if its clause says nothing else. Connectors refuse a consent for it, so
//! a doubt makes it possible, and leaves the decision to an employee.

use serde::{Deserialize, Serialize};

use super::vocabulary::{EMAIL, Media, PHONE, SMS, WHATSAPP, Word, is_letter};
use crate::text::clipped;

/// The characters that end a clause.
const PUNCTUATION: [char; 9] = ['.', ',', '!', '?', ';', ':', '\n', '–', '—'];
/// The longest quotation of a clause.
const WORDS_CHARS_MAX: usize = 160;
/// The most words of a keyword, such as `stop promotions`.
const KEYWORD_WORDS_MAX: usize = 2;

/// The certainty that a text refuses the messages of its own channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Certainty {
    /// It may be an opt-out, or is one from another channel.
    Possible,
    /// It is a keyword that can also be a request, such as `cancel`.
    Ambiguous,
    /// It is a sentence such as `Please stop texting me`.
    Clear,
    /// It is only a keyword such as `STOP`.
    Keyword,
}

/// The wording of an opt-out.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Wording {
    /// The certainty.
    pub certainty: Certainty,
    /// The first clause that has it.
    pub words: String,
    /// The media that it names, or else that of its channel.
    pub(super) media: Media,
}

/// A clause that asks for no further messages.
struct Found {
    media: Media,
    is_clear: bool,
    /// Whether it is only `stop`, which can mean anything that another clause names.
    is_bare: bool,
}

impl Wording {
    /// The wording in a text that has arrived on this channel.
    pub fn of(text: &str, channel: &str) -> Option<Self> {
        let own = medium_of_channel(channel);
        let (mut words, mut found, mut first) = (Vec::new(), Vec::new(), None);
        let (mut count, mut has_others, mut has_end) = (0, false, false);
        for clause in text.split(PUNCTUATION) {
            count += read(clause, &mut words);
            has_end |= matches!(words[..], [Word::Cancel | Word::End]);
            match find(&words) {
                Some(one) => {
                    first.get_or_insert(clause);
                    found.push(one);
                }
                None => has_others |= !words.is_empty(),
            }
        }
        let wording = |certainty, words: &str, media| {
            Some(Self {
                certainty,
                words: clipped(words.trim().to_owned(), WORDS_CHARS_MAX),
                media,
            })
        };
        let Some(first) = first else {
            if has_end && count == 1 {
                return wording(Certainty::Ambiguous, text, own);
            }
            // A signature can follow a keyword without any punctuation.
            let is_possible = text.starts_with("STOP ") || text.eq_ignore_ascii_case("remove");
            return is_possible.then(|| wording(Certainty::Possible, text, own)).flatten();
        };
        let media = |one: &Found| match one.media {
            0 => own,
            // People say "text" for WhatsApp too.
            named if own == WHATSAPP && named & SMS != 0 => named & !SMS | WHATSAPP,
            named => named,
        };
        let is_clear = found.iter().any(|one| {
            one.is_clear && !(one.is_bare && has_others) && (own == 0 || media(one) & own != 0)
        });
        let certainty = match is_clear {
            true if count <= KEYWORD_WORDS_MAX && !has_others && is_terse(text) => {
                Certainty::Keyword
            }
            true => Certainty::Clear,
            false => Certainty::Possible,
        };
        wording(certainty, first, found.iter().map(media).fold(0, |all, one| all | one))
    }
}

fn medium_of_channel(channel: &str) -> Media {
    match channel {
        "sms" => SMS,
        "whatsapp" => WHATSAPP,
        "email" => EMAIL,
        "phone" | "call" | "voice" => PHONE,
        _ => 0,
    }
}

fn spellings(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character| !is_letter(character)).filter(|spelling| !spelling.is_empty())
}

fn is_terse(text: &str) -> bool {
    spellings(text).all(|spelling| Word::of(spelling) != Word::Filler)
}

/// Replaces `words` by those of a clause without its fillers, and returns the number of all.
fn read(clause: &str, words: &mut Vec<Word>) -> usize {
    words.clear();
    let (mut count, mut is_personal, mut is_instruction) = (0, false, false);
    for spelling in spellings(clause) {
        let mut word = Word::of(spelling);
        is_personal |= word == Word::I;
        // "Reply STOP to opt out" and "To unsubscribe, …" are the words of the company.
        is_instruction |= word == Word::Click && words.is_empty() && !is_personal
            || count == 0 && spelling.eq_ignore_ascii_case("to");
        count += 1;
        if let Some(pair) = words.last().and_then(|last| last.before(word)) {
            words.pop();
            word = pair;
        }
        words.extend((!word.is_filler()).then_some(word));
    }
    if is_instruction || matches!(words[..], [Word::Medium(SMS), Word::Stop, Word::Unsubscribe]) {
        words.fill(Word::Other);
    }
    count
}

/// The request in a clause.
fn find(clause: &[Word]) -> Option<Found> {
    let mut start = 0;
    for end in 0..=clause.len() {
        // One unknown word can describe the messages, as in "stop sending me these silly texts".
        let is_described = end > start && matches!(clause[end - 1], Word::Send | Word::RemoveMe);
        if clause.get(end).is_some_and(|word| !word.is_other() || is_described) {
            continue;
        }
        let run = &clause[start..end];
        let is_whole = run.len() == clause.len() && !run.iter().any(|word| word.is_other());
        if let Some(is_clear) = asks(run, is_whole, end == clause.len()) {
            let media = run.iter().fold(0, |all, word| match word {
                Word::Medium(media) => all | media,
                _ => all,
            });
            let is_bare = run.iter().all(|word| *word == Word::Stop);
            return Some(Found { media, is_clear: is_clear && is_whole, is_bare });
        }
        start = end + 1;
    }
    None
}

/// Whether a run of words asks clearly for no further messages. None if it does not ask for that.
fn asks(run: &[Word], is_whole: bool, is_last: bool) -> Option<bool> {
    use Word::{
        Cancel, Consent, Dont, End, List, Medium, More, No, Number, Receive, Remove, RemoveMe,
        Send, Stop, Unsubscribe, Want, WrongNumber,
    };
    let has = |word| run.contains(&word);
    let medium = run.iter().rposition(|word| matches!(word, Medium(_)));
    let precedes_medium = |word| medium.is_some_and(|medium| run[..medium].contains(&word));
    let verb =
        run.iter().position(|one| [Stop, Unsubscribe, Cancel, Remove, RemoveMe].contains(one));
    // "Don't stop texting me", "I do not want to unsubscribe"
    if verb.is_some_and(|verb| matches!(run[..verb], [.., Dont] | [.., Dont | No, Want])) {
        return None;
    }
    // "Non-stop texts", "it will not stop"
    if run.windows(2).any(|pair| pair == [No, Stop]) {
        return (is_whole || medium.is_some()).then_some(false);
    }
    // Without a wish, "I don't get your texts" is a complaint.
    let is_report = has(Receive) && !has(Want);
    let removes = has(Remove) || has(RemoveMe);
    let is_clear = has(Unsubscribe)
        || precedes_medium(Stop)
        || is_whole && has(Stop) && run.iter().all(|word| matches!(word, Stop | Send | No | More))
        || precedes_medium(Dont) && !is_report
        || has(No) && medium.is_some() && (has(More) || has(Want)) && !is_report
        || (removes || has(Stop)) && has(Consent)
        || matches!(run, [.., Remove, End])
        || has(List) && (has(RemoveMe) || removes && (has(Number) || medium.is_some()))
        || precedes_medium(RemoveMe)
        || is_whole
            && matches!(run, [RemoveMe] | [Dont, Want, Receive] | [Dont, Want, Receive, More]);
    let is_possible = precedes_medium(Cancel)
        || is_last && medium.is_some() && matches!(run, [.., Stop])
        || has(Remove) && has(List)
        || is_whole && matches!(run, [Remove, Number] | [WrongNumber] | [Dont, Send, More])
        || is_whole && matches!(run, [Medium(EMAIL), Cancel] | [No | End, Medium(_)]);
    (is_clear || is_possible).then_some(is_clear)
}
