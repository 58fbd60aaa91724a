//! A regular expression of a mapping.
//!
//! At worst a search takes the size of the automaton times the length of the rest of the text. It
//! cannot be interrupted, so it pays this price first.

use regex::{Captures, Regex, RegexBuilder};

use super::Value;
use super::budget::{Budget, Stop};

/// The sizes of automata that have a price. The library only says whether one fits a limit.
const SIZES: [usize; 5] = [1 << 10, 4 << 10, 16 << 10, 64 << 10, 256 << 10];
/// The bytes of an automaton that cost one step for each byte of a text.
const BYTES_PER_STEP: usize = 256;
/// The most groups. Each state of a search keeps the positions of all.
const GROUPS_MAX: usize = 16;

/// A compiled regular expression.
#[derive(Debug)]
pub(super) struct Pattern {
    regex: Regex,
    steps_per_byte: usize,
    finds_all: bool,
}

impl Pattern {
    pub(super) fn new(text: &str, flags: &str, finds_all: bool) -> Result<Self, String> {
        if let Some(flag) = flags.chars().find(|flag| !"gisx".contains(*flag)) {
            return Err(format!("unknown flag `{flag}`: expected g, i, s or x"));
        }
        let finds_all = finds_all || flags.contains('g');
        let mut builder = RegexBuilder::new(text);
        builder.case_insensitive(flags.contains('i')).ignore_whitespace(flags.contains('x'));
        builder.dot_matches_new_line(flags.contains('s'));
        for size in SIZES {
            match builder.size_limit(size).dfa_size_limit(16 * size.min(16 << 10)).build() {
                Ok(regex) if regex.captures_len() - 1 > GROUPS_MAX => {
                    return Err(format!("number of groups exceeds limit {GROUPS_MAX}"));
                }
                Ok(regex) => {
                    return Ok(Self { regex, steps_per_byte: size / BYTES_PER_STEP, finds_all });
                }
                Err(regex::Error::CompiledTooBig(_)) => {}
                Err(error) => return Err(error.to_string()),
            }
        }
        let [.., limit] = SIZES;
        Err(format!("size of a compiled regular expression in bytes exceeds limit {limit}"))
    }

    /// The text as a list: strings for the parts between the matches, and objects for the matches.
    pub(super) fn search(&self, text: &str, budget: &Budget) -> Result<Value, Stop> {
        let (mut parts, mut end) = (Vec::new(), 0);
        let mut matches = self.regex.captures_iter(text);
        while self.finds_all || parts.is_empty() {
            budget.step((text.len() - end + 1) * self.steps_per_byte)?;
            let Some(found) = matches.next() else { break };
            parts.push(Value::text(&text[end..found.get_match().start()], budget)?);
            parts.push(self.describe(&found, budget)?);
            end = found.get_match().end();
        }
        parts.push(Value::text(&text[end..], budget)?);
        Value::list(parts, budget)
    }

    /// A match as `{groups, named}`. The first group is the whole match.
    fn describe(&self, found: &Captures<'_>, budget: &Budget) -> Result<Value, Stop> {
        let (mut groups, mut named) = (Vec::new(), Vec::new());
        for (group, name) in found.iter().zip(self.regex.capture_names()) {
            let text =
                group.map_or(Ok(Value::Null), |group| Value::text(group.as_str(), budget))?;
            budget.allocate(name.map_or(0, str::len))?;
            named.extend(name.map(|name| (name.into(), text.clone())));
            groups.push(text);
        }
        let (groups, named) = (Value::list(groups, budget)?, Value::object(named, budget)?);
        Value::object(vec![("groups".into(), groups), ("named".into(), named)], budget)
    }
}
