//! Words with typing errors, found in the dictionary of the index without reading all of it.

use std::cell::Cell;
use std::sync::{Arc, LazyLock};

use levenshtein_automata::{DFA, Distance, LevenshteinAutomatonBuilder, SINK_STATE};
use tantivy_fst::Automaton;

use super::ranking::Quality;
use crate::field::SEPARATOR;
use crate::index::{Class, Terms};

/// The length from which one error counts as a typing error.
const ONE_TYPO_CHARS_MIN: usize = 4;
/// The length from which two errors do, if the first letter is right.
const TWO_TYPOS_CHARS_MIN: usize = 8;
/// The length from which a beginning may have an error.
const PREFIX_CHARS_MIN: usize = 5;

/// The limit of the words of a query that can have errors, in bytes of their normalized forms. The
/// automata take about 100 KB for each byte.
const QUERY_BYTES_MAX: usize = 128;

/// The tables for one and for two errors. Adjacent letters in the wrong order are one error.
static BUILDERS: LazyLock<[LevenshteinAutomatonBuilder; 2]> =
    LazyLock::new(|| [1, 2].map(|errors| LevenshteinAutomatonBuilder::new(errors, true)));

/// The words that differ from another one by typing errors.
#[derive(Clone)]
pub(super) struct Typos {
    automaton: Arc<DFA>,
    /// The first letter, if it must be right.
    first: Option<char>,
    quality: Quality,
}

/// The size of the words of a query that have automata.
#[derive(Default)]
pub(super) struct TypoBudget(Cell<usize>);

impl TypoBudget {
    /// The typing errors of a word. It has none if it exceeds the rest of the budget.
    pub(super) fn typos(&self, word: &str, is_prefix: bool) -> Vec<Typos> {
        let spent = self.0.get() + word.len();
        let typos = if spent <= QUERY_BYTES_MAX { Typos::of(word, is_prefix) } else { Vec::new() };
        if !typos.is_empty() {
            self.0.set(spent);
        }
        typos
    }
}

impl Typos {
    /// The typing errors that count for a word. `is_prefix` is whether the word may be incomplete.
    fn of(word: &str, is_prefix: bool) -> Vec<Self> {
        let length = word.chars().count();
        // A different digit is a different number.
        if length < ONE_TYPO_CHARS_MIN || word.contains(|letter: char| letter.is_ascii_digit()) {
            return Vec::new();
        }
        let [one, two] = &*BUILDERS;
        let first = word.chars().next();
        let typos =
            |automaton, first, quality| Self { automaton: Arc::new(automaton), first, quality };
        let mut all = vec![typos(one.build_dfa(word), None, Quality::ONE_TYPO)];
        if length >= TWO_TYPOS_CHARS_MIN {
            all.push(typos(two.build_dfa(word), first, Quality::TWO_TYPOS));
        }
        if is_prefix && length >= PREFIX_CHARS_MIN {
            all.push(typos(one.build_prefix_dfa(word), first, Quality::PREFIX_TYPO));
        }
        all
    }

    /// The quality of a word. None if it has more errors.
    pub(super) fn quality(&self, word: &str) -> Option<Quality> {
        let is_near = matches!(self.automaton.eval(word), Distance::Exact(_));
        let is_first_right = self.first.is_none_or(|first| word.starts_with(first));
        (is_near && is_first_right).then_some(self.quality)
    }

    /// The automaton for the terms of a workspace.
    pub(super) fn terms(&self, terms: Terms) -> TermAutomaton {
        TermAutomaton {
            prefix: terms.start(Class::Word, "").into_bytes(),
            first: self.first,
            automaton: Arc::clone(&self.automaton),
        }
    }
}

/// Accepts the terms of a workspace with a near word, in every field.
pub(super) struct TermAutomaton {
    prefix: Vec<u8>,
    first: Option<char>,
    automaton: Arc<DFA>,
}

impl TermAutomaton {
    /// The start of all accepted terms.
    pub(super) fn range_start(&self) -> String {
        let mut start = String::from_utf8_lossy(&self.prefix).into_owned();
        start.extend(self.first);
        start
    }
}

/// The part of a term that was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    /// Bytes of the prefix.
    Prefix(usize),
    /// A part of the word, as a state of its automaton.
    Word(u32),
    /// A near word and its separator.
    Field,
    /// A term that is not accepted.
    Refused,
}

impl Automaton for TermAutomaton {
    type State = State;

    fn start(&self) -> State {
        State::Prefix(0)
    }

    fn is_match(&self, state: &State) -> bool {
        *state == State::Field
    }

    fn can_match(&self, state: &State) -> bool {
        *state != State::Refused
    }

    fn will_always_match(&self, state: &State) -> bool {
        *state == State::Field
    }

    fn accept(&self, state: &State, byte: u8) -> State {
        match *state {
            State::Prefix(read) if self.prefix.get(read) == Some(&byte) => {
                match read + 1 == self.prefix.len() {
                    true => State::Word(self.automaton.initial_state()),
                    false => State::Prefix(read + 1),
                }
            }
            State::Prefix(_) | State::Refused => State::Refused,
            State::Field => State::Field,
            State::Word(state) if char::from(byte) == SEPARATOR => {
                match self.automaton.distance(state) {
                    Distance::Exact(_) => State::Field,
                    Distance::AtLeast(_) => State::Refused,
                }
            }
            State::Word(state) => match self.automaton.transition(state, byte) {
                SINK_STATE => State::Refused,
                state => State::Word(state),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use acquaint_profile::WorkspaceId;

    use super::*;
    use crate::Field;

    fn best(word: &str, is_prefix: bool, other: &str) -> Option<Quality> {
        Typos::of(word, is_prefix).iter().filter_map(|typos| typos.quality(other)).max()
    }

    #[test]
    fn longer_words_may_have_more_errors() {
        for (word, other, expected) in [
            ("anna", "anan", Some(Quality::ONE_TYPO)),
            ("anna", "hanna", Some(Quality::ONE_TYPO)),
            ("anna", "hannah", None),
            ("ann", "anna", None),
            ("schroeder", "schroder", Some(Quality::ONE_TYPO)),
            ("kowalska", "kovalsca", Some(Quality::TWO_TYPOS)),
            ("kowalska", "govalska", None),
            ("1234567", "1234568", None),
        ] {
            assert_eq!(best(word, false, other), expected, "{word} {other}");
        }
        assert_eq!(best("kowla", true, "kowalska"), Some(Quality::PREFIX_TYPO));
        assert_eq!(best("kowla", false, "kowalska"), None);
    }

    #[test]
    fn the_automaton_accepts_the_terms_of_near_words() {
        let terms = Terms(WorkspaceId(1));
        let automaton = Typos::of("anna", false)[0].terms(terms);
        let accepts = |term: String| {
            let state = term
                .bytes()
                .fold(Automaton::start(&automaton), |state, byte| automaton.accept(&state, byte));
            automaton.is_match(&state)
        };
        assert!(accepts(terms.in_field(Class::Word, "ana", Field::Name)));
        assert!(!accepts(terms.in_field(Class::Word, "peter", Field::Name)));
        assert!(!accepts(terms.in_field(Class::Start, "anna", Field::Name)));
        assert!(!accepts(Terms(WorkspaceId(2)).in_field(Class::Word, "anna", Field::Name)));
    }
}
