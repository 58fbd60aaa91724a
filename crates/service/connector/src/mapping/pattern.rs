//! A regular expression of a mapping, and its matches as jq describes them.

use std::error::Error as _;

use regex_automata::PatternID;
use regex_automata::nfa::thompson::{BuildError, Config, NFA};
use regex_automata::util::syntax;

use super::Value;
use super::budget::{Budget, Stop};
use super::search::Search;
use super::value::Member;

/// The largest automaton. Each repetition of `\w` takes about 18 KiB.
const AUTOMATON_BYTES_MAX: usize = 4 << 20;
/// The most groups. Each path of a search keeps the positions of all.
const GROUPS_MAX: usize = 16;

/// A compiled regular expression.
#[derive(Debug)]
pub(super) struct Pattern {
    automaton: NFA,
    finds_all: bool,
}

impl Pattern {
    pub(super) fn new(text: &str, flags: &str, finds_all: bool) -> Result<Self, String> {
        if let Some(flag) = flags.chars().find(|flag| !"gisx".contains(*flag)) {
            return Err(format!("unknown flag `{flag}`: expected g, i, s or x"));
        }
        let syntax = syntax::Config::new()
            .case_insensitive(flags.contains('i'))
            .ignore_whitespace(flags.contains('x'))
            .dot_matches_new_line(flags.contains('s'));
        let limit = Config::new().nfa_size_limit(Some(AUTOMATON_BYTES_MAX));
        let automaton = NFA::compiler().syntax(syntax).configure(limit).build(text);
        let automaton = automaton.map_err(|error| reason(&error))?;
        if automaton.group_info().all_group_len() - 1 > GROUPS_MAX {
            return Err(format!("number of groups exceeds limit {GROUPS_MAX}"));
        }
        Ok(Self { automaton, finds_all: finds_all || flags.contains('g') })
    }

    /// The text as a list: strings for the parts between the matches, and objects for the matches.
    pub(super) fn search(&self, text: &str, budget: &Budget) -> Result<Value, Stop> {
        let mut search = Search::new(&self.automaton, text, budget)?;
        let mut parts = Vec::new();
        // The end of the last match in bytes and in characters, and the start of the next search.
        let (mut end, mut end_chars, mut from) = (0, 0, 0);
        while (self.finds_all || parts.is_empty()) && from <= text.len() {
            let Some(slots) = search.find(from)? else { break };
            let [Some(start), Some(stop), ..] = *slots else { break };
            if stop == end && !parts.is_empty() {
                // An empty match at the end of the last one is none.
                from = stop + 1;
                continue;
            }
            let start_chars = end_chars + text[end..start].chars().count();
            parts.push(Value::text(&text[end..start], budget)?);
            parts.push(self.describe(text, &slots, (start, start_chars), budget)?);
            (end, end_chars, from) = (stop, start_chars + text[start..stop].chars().count(), stop);
        }
        parts.push(Value::text(&text[end..], budget)?);
        Value::list(parts, budget)
    }

    /// A match as `{offset, length, string, captures}`. It starts at this byte and character.
    fn describe(
        &self,
        text: &str,
        slots: &[Option<usize>],
        (start, start_chars): (usize, usize),
        budget: &Budget,
    ) -> Result<Value, Stop> {
        let group = |ends: &[Option<usize>]| -> Result<Vec<Member>, Stop> {
            let values = match *ends {
                [Some(from), Some(to)] => {
                    budget.read(to - start)?;
                    let offset = Value::count(start_chars + text[start..from].chars().count());
                    let own = &text[from..to];
                    [offset, Value::count(own.chars().count()), Value::text(own, budget)?]
                }
                _ => [Value::Integer(-1), Value::count(0), Value::Null],
            };
            Ok(["offset", "length", "string"].map(Into::into).into_iter().zip(values).collect())
        };
        let names = self.automaton.group_info().pattern_names(PatternID::ZERO);
        let mut captures = Vec::new();
        for (ends, name) in slots.chunks(2).zip(names).skip(1) {
            let name = name.map_or(Ok(Value::Null), |name| Value::text(name, budget))?;
            captures
                .push(Value::object([group(ends)?, vec![("name".into(), name)]].concat(), budget)?);
        }
        let captures = vec![("captures".into(), Value::list(captures, budget)?)];
        Value::object([group(&slots[..2])?, captures].concat(), budget)
    }
}

fn reason(error: &BuildError) -> String {
    match (error.size_limit(), error.source()) {
        (Some(limit), _) => {
            format!("size of a compiled regular expression in bytes exceeds limit {limit}")
        }
        (None, Some(syntax)) => syntax.to_string(),
        (None, None) => error.to_string(),
    }
}
