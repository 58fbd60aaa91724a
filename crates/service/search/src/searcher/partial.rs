//! Plans for a query that no customer matches in all words.

use std::sync::Arc;

use super::matchers::IdentifierMatcher;
use super::plan::Plan;
use super::planner::{Planner, is_number};
use super::text_clause::Way;
use crate::index::phone_digits;
use crate::query::{is_filler, is_key};

/// The digits of a phone number that name a customer by themselves.
const KEY_DIGITS_MIN: usize = 7;

/// The part of the words that is enough for a partial match.
#[derive(Clone, Copy)]
pub(super) enum Enough {
    /// Half of them.
    Half,
    /// A whole identifier, a whole reference, or two adjacent words of a name.
    Key,
}

impl Planner<'_> {
    /// The plan that needs only some words of another. Fillers do not count.
    pub(super) fn partial(&self, plan: Plan, enough: Enough) -> Plan {
        let (mut words, mut others) = (Vec::new(), Vec::new());
        divide(plan, &mut words, &mut others);
        if words.is_empty() {
            return Plan::All(others);
        }
        words.retain(|word| word.optional().is_some_and(|word| !is_filler(&word.text)));
        let required = match enough {
            Enough::Half => words.len().div_ceil(2).max(1),
            Enough::Key => {
                others.push(self.any_key(&words));
                // The words only rank: a key can be a part of one that does not match.
                words.push(Plan::All(Vec::new()));
                1
            }
        };
        others.push(Plan::Some(words, required));
        Plan::All(others)
    }

    fn any_key(&self, words: &[Plan]) -> Plan {
        let texts: Vec<&str> =
            words.iter().filter_map(|word| Some(word.optional()?.text.as_str())).collect();
        let links = texts.iter().filter(|text| text.contains("://"));
        let in_links = links.flat_map(|link| link.split(['/', '?', '=', '&', '#']));
        let keys = texts.iter().copied().chain(in_links).filter(|text| is_key(text)).map(|text| {
            let whole = IdentifierMatcher::new(text, false);
            let mut ways = Vec::from_iter(whole.map(|one| Way::Identifier(Arc::new(one), 1)));
            let digits = phone_digits(text);
            if is_number(text) && digits.len() >= KEY_DIGITS_MIN {
                ways.push(Way::Digits(digits, 1));
            }
            self.text_clause(text, None, ways)
        });
        let numbers = texts.iter().filter(|text| is_key(text) && is_number(text));
        let numbers = numbers.map(|text| self.phrase(text, Some("reference")));
        let names = texts.windows(2).map(|pair| self.phrase(&pair.join(" "), Some("name")));
        Plan::Some(keys.chain(numbers).chain(names).map(Plan::Filter).collect(), 1)
    }
}

/// Divides a plan into the words that can be missing, also in brackets, and the other parts.
fn divide(plan: Plan, words: &mut Vec<Plan>, others: &mut Vec<Plan>) {
    match plan {
        Plan::All(parts) => parts.into_iter().for_each(|part| divide(part, words, others)),
        word if word.optional().is_some() => words.push(word),
        other => others.push(other),
    }
}
