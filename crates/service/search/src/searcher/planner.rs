//! Gives a query its meaning.

use std::ops::Bound;
use std::sync::Arc;

use acquaint_api::search::Matching;
use acquaint_identity::NameRules;

use super::filters::{OpenFilter, SCORES};
use super::matchers::{AddressMatcher, IdentifierMatcher, NameMatcher, NumberMatcher, WordMatcher};
use super::plan::Plan;
use super::terms_query::{Scope, TermMatcher};
use super::text_clause::{TextClause, Way, WordPart};
use super::typos::TypoBudget;
use crate::field::{Selector, plain};
use crate::index::{Terms, last_member, phone_digits};
use crate::query::{Clause, End, Node, QueryError, Value};
use crate::span::{Span, sortable, term_start};
use crate::text::{JOINED_WORDS_MAX, Word, first_address, words, written_out_words};
use crate::{Measure, Visibility};

/// The digits from which a text can be a part of a phone number.
const PHONE_DIGITS_MIN: usize = 3;
/// The digits from which several numbers in a row are one phone number.
const SPACED_PHONE_DIGITS_MIN: usize = 6;
/// The letters of a group in a number that is read aloud, as in `JJD 0001 23`.
const GROUP_CHARS_MAX: usize = 3;
/// The factor of money in the index.
const MILLIONTHS: f64 = 1e6;

/// Makes plans for the queries of one caller.
pub(super) struct Planner<'a> {
    pub(super) terms: Terms,
    pub(super) visibility: &'a Visibility,
    pub(super) names: &'a NameRules,
    /// The tolerance.
    pub(super) matching: Matching,
    pub(super) typos: TypoBudget,
    /// The time of the search, in milliseconds.
    pub(super) now: i64,
}

/// A text of a query without a field.
struct FreeText<'q> {
    text: &'q str,
    is_prefix: bool,
}

impl Planner<'_> {
    /// The plan of a query, or of a part of one.
    pub(super) fn node(&self, node: &Node) -> Result<Plan, QueryError> {
        Ok(match node {
            Node::All(parts) => Plan::All(self.all(parts)?),
            Node::Any(parts) => {
                let parts: Result<_, _> = parts.iter().map(|part| self.node(part)).collect();
                Plan::Some(parts?, 1)
            }
            Node::Not(part) => Plan::Not(Box::new(self.node(part)?)),
            Node::Clause(clause) => self.clause(clause)?,
        })
    }

    /// Adjacent words without a field know each other: two can be one compound, and several numbers
    /// a phone number.
    fn all(&self, parts: &[Node]) -> Result<Vec<Plan>, QueryError> {
        let mut plans = Vec::new();
        let mut run: Vec<FreeText<'_>> = Vec::new();
        for part in parts {
            match free_text(part) {
                Some(word) => run.push(word),
                None => {
                    plans.extend(self.run(&std::mem::take(&mut run)));
                    plans.push(self.node(part)?);
                }
            }
        }
        plans.extend(self.run(&run));
        Ok(plans)
    }

    /// Plans for adjacent words.
    fn run(&self, run: &[FreeText<'_>]) -> Vec<Plan> {
        let mut texts: Vec<(String, bool)> = Vec::new();
        let mut index = 0;
        while index < run.len() {
            let numbers = run[index..].iter().take_while(|word| is_number(word.text));
            let numbers: Vec<&str> = numbers.map(|word| word.text).collect();
            let joined = numbers.join(" ");
            let length = match phone_digits(&joined).len() >= SPACED_PHONE_DIGITS_MIN {
                true => numbers.len().max(1),
                false => 1,
            };
            let parts: Vec<&str> =
                run[index..index + length].iter().map(|word| word.text).collect();
            texts.push((parts.join(" "), run[index + length - 1].is_prefix));
            index += length;
        }
        let all: Vec<Vec<Word>> = texts.iter().map(|(text, _)| written_out_words(text)).collect();
        let flat: Vec<&Word> = all.iter().flatten().collect();
        let mut first = 0;
        let mut plans = Vec::new();
        for ((text, is_prefix), own) in texts.iter().zip(&all) {
            let around = Around { all: &flat, first };
            let text = self.text(text, own, *is_prefix, None, &around);
            plans.push(Plan::Text(TextClause { is_optional: true, ..text }));
            first += own.len();
        }
        plans
    }

    fn clause(&self, clause: &Clause) -> Result<Plan, QueryError> {
        let field = clause.field.as_deref();
        let measure = field.and_then(Measure::parse);
        if let Some(measure) = measure {
            return self.measure(measure, clause);
        }
        if let Some(open) = OpenFilter::of(clause) {
            let part = WordPart {
                word: "open".to_owned(),
                matchers: open.matchers(self.now, self.visibility.zone()),
            };
            let ways = vec![Way::Words(vec![part])];
            return Ok(Plan::Filter(self.text_clause("open", open.field.as_deref(), ways)));
        }
        let name = field.unwrap_or_default();
        let is_score = SCORES.contains(&plain(name).as_str());
        Ok(match &clause.value {
            Value::Word { text, .. } if is_score && Span::number(text).is_some() => {
                let end = End { text: text.clone(), is_included: true };
                Plan::Filter(self.numbers(name, Some(&end), Some(&end), clause.column)?)
            }
            Value::Word { text, is_prefix } => {
                let own = written_out_words(text);
                let flat: Vec<&Word> = own.iter().collect();
                let around = Around { all: &flat, first: 0 };
                Plan::Text(self.text(text, &own, *is_prefix, field, &around))
            }
            Value::Phrase(text) => Plan::Text(self.phrase(text, field)),
            Value::Range { from, to } => {
                Plan::Filter(self.numbers(name, from.as_ref(), to.as_ref(), clause.column)?)
            }
        })
    }

    fn scope(&self, field: Option<&str>) -> Scope {
        let selector = Selector::new(field);
        Scope { terms: self.terms, selector, visibility: self.visibility.clone() }
    }

    /// A text without spaces, or a phone number with them.
    fn text(
        &self,
        text: &str,
        own: &[Word],
        is_prefix: bool,
        field: Option<&str>,
        around: &Around<'_>,
    ) -> TextClause {
        let last = own.len().saturating_sub(1);
        let parts = own.iter().enumerate().map(|(index, word)| {
            let is_prefix = is_prefix && index == last;
            // The request says whether the last word is complete.
            let may_begin = own.len() == 1 && around.first + 1 < around.all.len();
            self.word(
                &text[word.start..word.end],
                word,
                is_prefix,
                may_begin,
                &around.compounds(index),
            )
        });
        let mut ways = vec![Way::Words(parts.collect())];
        // The beginning of a single word is already found as a word.
        let matcher = IdentifierMatcher::new(text, is_prefix && own.len() > 1);
        ways.extend(matcher.map(|matcher| Way::Identifier(Arc::new(matcher), own.len())));
        let matcher = first_address(text).map(|address| AddressMatcher { address });
        ways.extend(matcher.map(|matcher| Way::Identifier(Arc::new(matcher), own.len())));
        let digits = phone_digits(text);
        if is_number(text) && digits.len() >= PHONE_DIGITS_MIN {
            ways.push(Way::Digits(digits, own.len()));
        }
        self.text_clause(text, field, ways)
    }

    pub(super) fn text_clause(
        &self,
        text: &str,
        field: Option<&str>,
        ways: Vec<Way>,
    ) -> TextClause {
        TextClause { text: text.to_owned(), scope: self.scope(field), ways, is_optional: false }
    }

    fn word(
        &self,
        text: &str,
        word: &Word,
        is_prefix: bool,
        may_begin: bool,
        compounds: &[String],
    ) -> WordPart {
        let is_similar = self.matching != Matching::Exact;
        let typos = is_similar.then_some(&self.typos);
        let mut matcher = WordMatcher::new(word, compounds, is_prefix, typos, self.names);
        if is_similar && may_begin {
            matcher.add_beginnings(word);
        }
        let names = NameMatcher::new(word, compounds, is_prefix, is_similar);
        let matchers: Vec<Arc<dyn TermMatcher>> = vec![Arc::new(matcher), Arc::new(names)];
        WordPart { word: text.to_owned(), matchers }
    }

    pub(super) fn phrase(&self, text: &str, field: Option<&str>) -> TextClause {
        let own = words(text);
        let way = match &own[..] {
            [word] => Way::Words(vec![WordPart {
                word: text.to_owned(),
                matchers: vec![Arc::new(WordMatcher::exact(word))],
            }]),
            own => Way::Phrase(own.iter().map(|word| word.main().to_owned()).collect()),
        };
        let mut ways = vec![way];
        // A reference, and an identifier that is a UUID, do not have all of their words.
        let whole = IdentifierMatcher::new(text, false)
            .filter(|_| own.len() > 1 && text.contains(char::is_numeric));
        ways.extend(whole.map(|whole| Way::Identifier(Arc::new(whole), own.len())));
        self.text_clause(text, field, ways)
    }

    /// A filter for traits with a number or a date in a range.
    fn numbers(
        &self,
        field: &str,
        from: Option<&End>,
        to: Option<&End>,
        column: usize,
    ) -> Result<TextClause, QueryError> {
        let expected = "expected a number such as 10 or a date such as 2026-01-31";
        let zone = self.visibility.zone();
        let mut matchers: Vec<Arc<dyn TermMatcher>> = Vec::new();
        for are_moments in [false, true] {
            let span = if are_moments { Span::of_trait } else { Span::on_the_clock };
            let read =
                |end: &End| span(&end.text, zone).ok_or_else(|| QueryError::new(column, expected));
            matchers.push(Arc::new(NumberMatcher {
                name: term_start(&last_member(field), are_moments),
                from: bound(from, read, true)?.map(sortable),
                to: bound(to, read, false)?.map(sortable),
            }));
        }
        let part = WordPart { word: field.to_owned(), matchers };
        Ok(self.text_clause(field, Some(field), vec![Way::Words(vec![part])]))
    }

    fn measure(&self, measure: Measure, clause: &Clause) -> Result<Plan, QueryError> {
        let read = |end: &End| {
            let span = if measure.is_time() {
                Span::time(&end.text, self.visibility.zone())
            } else {
                Span::number(&end.text)
            };
            span.ok_or_else(|| {
                let expected =
                    if measure.is_time() { "a time such as 2026-01-31" } else { "a number" };
                QueryError::new(clause.column, format!("expected {expected} after `{measure}:`"))
            })
        };
        let equal = |text: &String| Some(End { text: text.clone(), is_included: true });
        let (from, to) = match &clause.value {
            Value::Range { from, to } => (from.clone(), to.clone()),
            Value::Word { text, .. } | Value::Phrase(text) => (equal(text), equal(text)),
        };
        let from = bound(from.as_ref(), read, true)?;
        let to = bound(to.as_ref(), read, false)?;
        if !self.visibility.sees_measure(measure) {
            // Like a profile without this measure.
            return Ok(Plan::Some(Vec::new(), 1));
        }
        let factor = if measure == Measure::Revenue { MILLIONTHS } else { 1.0 };
        Ok(Plan::Measure(measure, whole(from, factor, true), whole(to, factor, false)))
    }
}

/// The words of a query around one of its texts.
struct Around<'w> {
    all: &'w [&'w Word],
    /// The index of the first word of the text.
    first: usize,
}

impl Around<'_> {
    /// The compounds of a word of the text with those beside it: a few words of a name, or all
    /// groups of a number or letters of a name that is spelled.
    fn compounds(&self, index: usize) -> Vec<String> {
        let place = self.first + index;
        let short = (2..=JOINED_WORDS_MAX).flat_map(|count| {
            ((place + 1).saturating_sub(count)..=place).map(move |first| first..first + count)
        });
        let long = [0, 1, GROUP_CHARS_MAX].map(|chars_max| {
            let is_group = |word: &&&Word| {
                word.main().len() <= chars_max || word.main().contains(char::is_numeric)
            };
            let (before, after) = self.all.split_at(place);
            let first = place - before.iter().rev().take_while(is_group).count();
            first..place + after.iter().take_while(is_group).count()
        });
        let long =
            long.into_iter().filter(|run| run.len() > JOINED_WORDS_MAX && run.contains(&place));
        let runs = short.chain(long).filter_map(|run| self.all.get(run));
        runs.map(|run| run.iter().map(|word| word.main()).collect()).collect()
    }
}

/// The text of a part without a field.
fn free_text(part: &Node) -> Option<FreeText<'_>> {
    match part {
        Node::Clause(Clause { field: None, value: Value::Word { text, is_prefix }, .. }) => {
            Some(FreeText { text, is_prefix: *is_prefix })
        }
        _ => None,
    }
}

/// Whether the text has digits, and no letters.
pub(super) fn is_number(text: &str) -> bool {
    text.contains(char::is_numeric) && !text.contains(char::is_alphabetic)
}

/// The bound of one end of a range. A period is inside the range as a whole, or not at all.
fn bound(
    end: Option<&End>,
    read: impl Fn(&End) -> Result<Span, QueryError>,
    is_lower: bool,
) -> Result<Bound<f64>, QueryError> {
    let Some(end) = end else {
        return Ok(Bound::Unbounded);
    };
    let span = read(end)?;
    Ok(match (is_lower, end.is_included) {
        (true, true) => Bound::Included(span.first),
        (true, false) => Bound::Excluded(span.last),
        (false, true) => Bound::Included(span.last),
        (false, false) => Bound::Excluded(span.first),
    })
}

/// The bound for whole numbers.
fn whole(bound: Bound<f64>, factor: f64, is_lower: bool) -> Bound<i64> {
    match bound {
        Bound::Unbounded => Bound::Unbounded,
        Bound::Included(value) if is_lower => Bound::Included((value * factor).ceil() as i64),
        Bound::Included(value) => Bound::Included((value * factor).floor() as i64),
        Bound::Excluded(value) if is_lower => Bound::Excluded((value * factor).floor() as i64),
        Bound::Excluded(value) => Bound::Excluded((value * factor).ceil() as i64),
    }
}
