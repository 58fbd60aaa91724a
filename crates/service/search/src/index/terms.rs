//! The terms of the index: `workspace | class | content | separator | field`.
//!
//! | class | content |
//! |---|---|
//! | word | a word of a text, in each of its forms; it has a position |
//! | digits | three adjacent digits of a phone number, or its last two and an end mark |
//! | start | the first one or two letters of a name |
//! | sound | the sound of a name |
//! | joined | adjacent words of a name without their gaps |
//! | present | nothing: the profile has a value in the field |
//! | whole | an identifier, a reference or a profile id, without punctuation |
//! | address | a domain, an email address or a URL within a value |
//! | number | the name of a trait or a score, and its value in an order that can be searched |
//! | value | the name of a field, and its value for facets |
//! | consent | a consent that the customer has granted, with its expiry if it has one |
//! | edition, everyone | keys by which documents are deleted and selected |
//! | activity | the mark by which an activity finds that it can amend the document |
//!
//! - Every term begins with its workspace, so no search reads a term of another one.
//! - The field is at the end, so one range of terms has a word in all fields.

use std::ops::Range;

use acquaint_profile::{ProfileId, Timestamp, WorkspaceId};
use data_encoding::HEXLOWER;

use super::tokenizer::{BREAK, SAME_PLACE, TERM_END};
use crate::ProfileDocument;
use crate::field::{Field, SEPARATOR, plain, printable};
use crate::span::{number_term, sortable, term_start};
use crate::text::{self, Word, compact};

/// The namespace of phone numbers.
pub(crate) const PHONE: &str = "phone";
/// The name of the number that is the due time of a matter. No trait has it.
pub(crate) const DUE: &str = "#due";
/// The letters of a word such as `van` or `Mc`, which begins a family name.
const PARTICLE_CHARS_MAX: usize = 3;
/// The digits in one term of a phone number.
const DIGITS: usize = 3;
/// The end mark of a phone number.
const END: char = '$';
/// The letters at the start of a name that have terms of their own.
pub(crate) const START_CHARS_MAX: usize = 2;
/// The letters of a name that an identifier continues with a number.
const NUMBERED_NAME_CHARS_MIN: usize = 3;
/// The limit of a value that facets count.
const FACET_BYTES_MAX: usize = 48;
/// The size of the workspace, class and field in most terms.
const FRAME_BYTES_USUAL: usize = 32;
/// The size of the words of a small document, and that of its other terms.
const TERMS_BYTES_USUAL: usize = 1_024;

/// The class of a term. The letters are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Class {
    Word,
    Digits,
    Start,
    Sound,
    Joined,
    Present,
    Whole,
    Address,
    Number,
    Value,
    Consent,
    Edition,
    Everyone,
    Activity,
}

impl Class {
    const ALL: [Self; 14] = [
        Self::Word,
        Self::Digits,
        Self::Start,
        Self::Sound,
        Self::Joined,
        Self::Present,
        Self::Whole,
        Self::Address,
        Self::Number,
        Self::Value,
        Self::Consent,
        Self::Edition,
        Self::Everyone,
        Self::Activity,
    ];

    fn letter(self) -> char {
        match self {
            Self::Word => 'w',
            Self::Digits => 'd',
            Self::Start => 's',
            Self::Sound => 'o',
            Self::Joined => 'j',
            Self::Present => 'p',
            Self::Whole => 'i',
            Self::Address => 'u',
            Self::Number => 'n',
            Self::Value => 'v',
            Self::Consent => 'c',
            Self::Edition => 'e',
            Self::Everyone => 'a',
            Self::Activity => 'y',
        }
    }

    /// Whether its terms have positions.
    fn has_positions(self) -> bool {
        matches!(self, Self::Word | Self::Digits)
    }
}

/// The terms of a workspace.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Terms(pub(crate) WorkspaceId);

impl Terms {
    /// A term without a field, or the start of terms with one.
    pub(crate) fn start(self, class: Class, content: &str) -> String {
        let mut term = String::with_capacity(content.len() + FRAME_BYTES_USUAL);
        self.append_start(&mut term, class, content);
        term
    }

    fn append_start(self, text: &mut String, class: Class, content: &str) {
        HEXLOWER.encode_append(&self.0.0.to_be_bytes(), text);
        text.push(class.letter());
        text.push_str(content);
    }

    /// The term of a content in a field.
    pub(crate) fn in_field(self, class: Class, content: &str, field: Field<'_>) -> String {
        let mut term = self.start(class, content);
        term.push(SEPARATOR);
        field.append_to(&mut term);
        term
    }

    /// The term of a single profile, by which it is found and deleted.
    pub(crate) fn profile(self, id: ProfileId) -> String {
        self.in_field(Class::Whole, &compact(&id.to_string()), Field::Id)
    }

    /// The term of the customers who have granted a consent.
    pub(crate) fn consent(self, purpose: &str) -> String {
        self.start(Class::Consent, &printable(purpose).collect::<String>())
    }

    /// The same for a grant that expires. The terms of a purpose have the order of their times.
    pub(crate) fn consent_until(self, purpose: &str, expires: Timestamp) -> String {
        format!("{}{SEPARATOR}{:016x}", self.consent(purpose), expires.0.max(0))
    }

    /// The class, the content and the field of a term that has a field.
    pub(crate) fn parse(term: &[u8]) -> Option<(Class, &str, Field<'_>)> {
        const WORKSPACE_BYTES: usize = 8;
        let mut letters = std::str::from_utf8(term).ok()?.get(WORKSPACE_BYTES..)?.chars();
        let letter = letters.next()?;
        let class = Class::ALL.into_iter().find(|class| class.letter() == letter)?;
        let (content, field) = letters.as_str().rsplit_once(SEPARATOR)?;
        Some((class, content, Field::decode(field)?))
    }
}

/// A term of a value, with the part of the value that it stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ValueTerm {
    pub(crate) class: Class,
    pub(crate) content: String,
    /// Whether it is another form of the term before it.
    pub(crate) is_form: bool,
    pub(crate) start: usize,
    pub(crate) end: usize,
}

/// The terms of a value in a field. The index has them, and searches compare the values of found
/// profiles by them.
pub(crate) fn value_terms(field: Field<'_>, value: &str) -> Vec<ValueTerm> {
    let mut terms = Vec::new();
    let words = field_words(field, value);
    // These are no forms of a word: `Anna` would be the beginning of `Ann Adams`.
    for first in (0..words.len()).filter(|_| field.is_name()) {
        let start = words[first].start;
        terms.extend(text::without_gaps(&words[first..]).map(|(content, end)| ValueTerm {
            class: Class::Joined,
            content,
            is_form: false,
            start,
            end,
        }));
    }
    for Word { start, end, forms } in words {
        let mut add = |class, content: &str, is_form| {
            terms.push(ValueTerm { class, content: content.to_owned(), is_form, start, end });
        };
        for (index, form) in forms.iter().enumerate() {
            add(Class::Word, form, index > 0);
        }
        for form in forms.iter().filter(|_| field == Field::Name) {
            let ends = form.char_indices().skip(1).map(|(end, _)| end).chain([form.len()]);
            ends.take(START_CHARS_MAX).for_each(|end| add(Class::Start, &form[..end], false));
            text::sound(form).iter().for_each(|sound| add(Class::Sound, sound, false));
        }
    }
    add_whole_terms(field, value, &mut terms);
    add_address_terms(field, value, &mut terms);
    terms
}

fn add_address_terms(field: Field<'_>, value: &str, terms: &mut Vec<ValueTerm>) {
    for (content, Range { start, end }) in text::address_forms(value) {
        let has_whole_term = matches!(field, Field::Identifier(_)) && end - start == value.len();
        if !has_whole_term {
            terms.push(ValueTerm { class: Class::Address, content, is_form: false, start, end });
        }
    }
}

/// Adds the terms that stand for a value as a whole.
fn add_whole_terms(field: Field<'_>, value: &str, terms: &mut Vec<ValueTerm>) {
    let mut add = |class, content| {
        let (start, end) = (0, value.len());
        terms.push(ValueTerm { class, content, is_form: false, start, end });
    };
    if let Field::Identifier(_)
    | Field::Trait(_)
    | Field::Preference(..)
    | Field::Reference(..)
    | Field::Score(_)
    | Field::Company = field
    {
        add(Class::Present, String::new());
    }
    match field {
        Field::Id | Field::Reference(..) => add(Class::Whole, compact(value)),
        Field::Open(_) => {
            let never = || term_start(DUE, true) + &sortable(f64::MAX);
            add(Class::Number, number_term(DUE, value).unwrap_or_else(never));
        }
        Field::Identifier(namespace) => {
            add(Class::Whole, compact(value));
            if namespace == PHONE {
                let parts = phone_parts(&phone_digits(value), true);
                parts.into_iter().for_each(|part| add(Class::Digits, part));
            }
        }
        Field::Trait(path) | Field::Score(path) => {
            let name = last_member(path);
            number_term(&name, value).into_iter().for_each(|term| add(Class::Number, term));
            facet_value(&name, value).into_iter().for_each(|value| add(Class::Value, value));
        }
        Field::Event(_) => {
            facet_value("event", value).into_iter().for_each(|value| add(Class::Value, value));
        }
        Field::Channel => {
            facet_value("channel", value).into_iter().for_each(|value| add(Class::Value, value));
        }
        _ => {}
    }
}

/// The content of a term for facets, if the value is short enough.
fn facet_value(name: &str, value: &str) -> Option<String> {
    let value = value.trim();
    let is_counted =
        (1..=FACET_BYTES_MAX).contains(&value.len()) && !value.contains(char::is_control);
    is_counted.then(|| format!("{name}{SEPARATOR}{value}"))
}

/// The terms of a document.
pub(super) struct DocumentTerms {
    /// The terms with positions, as the tokenizer reads them.
    pub(super) words: String,
    /// The other terms in the same form. A repeated one counts once.
    pub(super) keys: String,
}

impl DocumentTerms {
    pub(super) fn of(document: &ProfileDocument) -> Self {
        let terms = Terms(document.workspace);
        let id = document.id.to_string();
        let mut keys = Vec::from([
            terms.start(Class::Everyone, ""),
            terms.start(Class::Edition, &document.edition.to_string()),
        ]);
        keys.extend(document.activity_mark().map(|mark| terms.start(Class::Activity, &mark)));
        keys.extend(document.consents.iter().map(|consent| terms.consent(consent)));
        let expiring = document.expiring_consents.iter();
        keys.extend(expiring.map(|(consent, expires)| terms.consent_until(consent, *expires)));
        let text = || String::with_capacity(TERMS_BYTES_USUAL);
        let mut all = Self { words: text(), keys: text() };
        for key in keys {
            all.keys.push_str(&key);
            all.keys.push(TERM_END);
        }
        for (field, value) in document.values(&id) {
            all.add(terms, field, value);
        }
        all
    }

    fn add(&mut self, terms: Terms, field: Field<'_>, value: &str) {
        let mut end = String::with_capacity(FRAME_BYTES_USUAL);
        end.push(SEPARATOR);
        field.append_to(&mut end);
        end.push(TERM_END);
        for ValueTerm { class, content, is_form, .. } in value_terms(field, value) {
            let text = if class.has_positions() { &mut self.words } else { &mut self.keys };
            if is_form && class.has_positions() {
                text.push(SAME_PLACE);
            }
            terms.append_start(text, class, &content);
            text.push_str(&end);
        }
        self.words.push(BREAK);
    }
}

/// The last member of the path of a trait, by which numbers and facets are found.
pub(crate) fn last_member(path: &str) -> String {
    plain(path).rsplit('.').next().unwrap_or_default().to_owned()
}

/// The words of a value, with the forms that they have in its field. A first name of two words is
/// often written as one, and an address often has a number after the name.
fn field_words(field: Field<'_>, value: &str) -> Vec<Word> {
    if let Field::Identifier(_) = field
        && let Some(ends) = text::uuid_ends(value)
    {
        return ends.into();
    }
    let mut words = match field {
        // A profile id is copied as a whole, and the others are only filters.
        Field::Id | Field::Score(_) | Field::Open(_) => return Vec::new(),
        Field::Reference(..) => return text::reference_words(value),
        _ => text::written_out_words(value),
    };
    if let Field::Identifier(_) = field {
        for word in &mut words {
            let name = word.main().trim_end_matches(|letter: char| letter.is_ascii_digit());
            if name.chars().count() >= NUMBERED_NAME_CHARS_MIN {
                word.add_form(name.to_owned());
            }
        }
    }
    if field == Field::Name
        && let [first, second, _, ..] = words.as_mut_slice()
    {
        let joined = format!("{}{}", first.main(), second.main());
        first.add_form(joined);
    }
    for index in (1..words.len()).filter(|_| field == Field::Name) {
        // The beginning `vanderl` finds van der Linde, and `dwyer` finds O'Dwyer.
        let word = &words[index];
        let is_particle = (2..=PARTICLE_CHARS_MAX).contains(&word.main().len());
        let joined = text::without_gaps(&words[index..])
            .last()
            .filter(|_| is_particle && word.main().is_ascii());
        let rest =
            value[word.start..word.end].split_once(['\'', '’']).map(|(_, rest)| compact(rest));
        for form in joined.map(|(form, _)| form).into_iter().chain(rest) {
            words[index].add_form(form);
        }
    }
    words
}

/// The digits of a phone number without the prefixes that people write or omit: `+`, `00`, and the
/// zero of national numbers.
pub(crate) fn phone_digits(text: &str) -> String {
    let text = text.replace("(0)", "");
    let digits: String = compact(&text).chars().filter(char::is_ascii_digit).collect();
    digits.trim_start_matches('0').to_owned()
}

/// The terms of adjacent digits. `is_end` is whether the number ends with them.
pub(crate) fn phone_parts(digits: &str, is_end: bool) -> Vec<String> {
    let mut marked = digits.to_owned();
    if is_end {
        marked.push(END);
    }
    let last = (marked.len() + 1).saturating_sub(DIGITS);
    (0..last).map(|start| marked[start..start + DIGITS].to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use acquaint_profile::{IdentifierId, ProfileId};

    use super::*;
    use crate::Named;

    #[test]
    fn a_term_is_parsed() {
        let term = Terms(WorkspaceId(3)).in_field(Class::Word, "anna", Field::Trait("a.b"));
        assert_eq!(term, "00000003wanna\u{1f}ta.b");
        assert_eq!(Terms::parse(term.as_bytes()), Some((Class::Word, "anna", Field::Trait("a.b"))));
        assert_eq!(Terms::parse(b"00000003a"), None);
        assert_eq!(Terms::parse(b""), None);
    }

    #[test]
    fn phone_numbers_have_parts() {
        assert_eq!(phone_digits("+49 (0)170 12"), "4917012");
        assert_eq!(phone_digits("0170-12"), "17012");
        assert_eq!(phone_digits("0049170"), "49170");
        assert_eq!(phone_parts("1234", false), ["123", "234"]);
        assert_eq!(phone_parts("1234", true), ["123", "234", "34$"]);
        assert_eq!(phone_parts("12", true), ["12$"]);
        assert!(phone_parts("1", true).is_empty() && phone_parts("", false).is_empty());
    }

    #[test]
    fn a_document_has_the_terms_of_its_values() {
        let mut document = ProfileDocument::new(WorkspaceId(1), ProfileId(IdentifierId([7; 16])));
        document.names.push("Anna Lena Vogt".to_owned());
        document.identifiers.push(Named::new("phone", "+4912"));
        document.traits.push(Named::new("address.floor", "3"));
        let terms = DocumentTerms::of(&document);
        let words: Vec<&str> = terms.words.split(TERM_END).collect();
        assert!(words.contains(&"00000001wanna\u{1f}n"), "{words:?}");
        assert!(words.contains(&"\r00000001wannalena\u{1f}n"), "{words:?}");
        for key in [
            "00000001a",
            "00000001e0",
            "00000001san\u{1f}n",
            "00000001i4912\u{1f}iphone",
            "00000001nfloor\u{1f}c008000000000000\u{1f}taddress.floor",
            "00000001vfloor\u{1f}3\u{1f}taddress.floor",
        ] {
            assert!(terms.keys.split(TERM_END).any(|own| own == key), "{key:?} {:?}", terms.keys);
        }
    }
}
