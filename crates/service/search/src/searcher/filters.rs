//! The filter for open matters, and the notes on filters that cannot match anybody.

use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;

use acquaint_profile::{Timestamp, Zone};
use tantivy::collector::Count;

use super::Searcher;
use super::matchers::NumberMatcher;
use super::ranking::Quality;
use super::terms_query::{Lookup, Scope, TermMatcher, TermsQuery};
use crate::field::{Selector, plain};
use crate::index::{Class, DUE, Terms};
use crate::query::{Clause, Node, Value};
use crate::span::{sortable, term_start};
use crate::{Error, Field, Measure};

/// The names of scores.
pub(super) const SCORES: [&str; 4] = ["nps", "csat", "ces", "sentiment"];
/// The fields that every workspace has.
const FIXED: [&str; 7] = ["id", "name", "note", "text", "event", "channel", "product"];

/// A filter such as `open:ticket` or `overdue:any`.
pub(super) struct OpenFilter {
    /// The field of the kind of matter. None for any kind.
    pub(super) field: Option<String>,
    is_overdue: bool,
}

impl OpenFilter {
    /// None for any other clause: `overdue:true` can mean a trait.
    pub(super) fn of(clause: &Clause) -> Option<Self> {
        let (name, Value::Word { text, .. }) = (plain(clause.field.as_ref()?), &clause.value)
        else {
            return None;
        };
        let field = match text.to_lowercase().trim_end_matches('s') {
            "any" | "matter" => None,
            kind @ ("ticket" | "promise" | "feedback") => Some(Field::Open(kind).to_string()),
            _ => return None,
        };
        let is_overdue = name == "overdue";
        (is_overdue || name == "open").then_some(Self { field, is_overdue })
    }

    /// The matchers of due days and due times. A matter thus becomes overdue without a change of
    /// the index.
    pub(super) fn matchers(&self, now: i64, zone: &Zone) -> Vec<Arc<dyn TermMatcher>> {
        let today = zone.day(Timestamp(now)).start().0;
        let matcher = |are_moments: bool, past: Bound<i64>| -> Arc<dyn TermMatcher> {
            let to = if self.is_overdue { past } else { Bound::Unbounded };
            let to = to.map(|time| sortable(time as f64));
            let name = term_start(DUE, are_moments);
            Arc::new(NumberMatcher { name, from: Bound::Unbounded, to })
        };
        vec![matcher(false, Bound::Excluded(today)), matcher(true, Bound::Included(now))]
    }
}

/// Finds the profiles that have a value in a field.
#[derive(Debug)]
struct PresenceMatcher;

impl TermMatcher for PresenceMatcher {
    fn lookups(&self, terms: Terms) -> Vec<Lookup> {
        vec![Lookup::Prefix(terms.start(Class::Present, ""))]
    }

    fn quality(&self, class: Class, _: &str, _: Field<'_>) -> Option<Quality> {
        (class == Class::Present).then_some(Quality::EXACT)
    }
}

impl Searcher<'_> {
    /// The notes on the filters in a part of a query. If a customer is known to match the part, its
    /// required filters need no check.
    pub(super) fn filter_notes(
        &self,
        part: &Node,
        has_match: bool,
    ) -> Result<BTreeSet<String>, Error> {
        let (parts, has_match) = match part {
            Node::All(parts) => (&parts[..], has_match),
            Node::Any(parts) => (&parts[..], false),
            Node::Not(part) => return self.filter_notes(part, false),
            Node::Clause(_) if has_match => return Ok(BTreeSet::new()),
            Node::Clause(clause) => return Ok(self.filter_note(clause)?.into_iter().collect()),
        };
        let mut notes = BTreeSet::new();
        for part in parts {
            notes.extend(self.filter_notes(part, has_match)?);
        }
        Ok(notes)
    }

    fn filter_note(&self, clause: &Clause) -> Result<Option<String>, Error> {
        let Some(name) = &clause.field else {
            return Ok(None);
        };
        let hidden = |sees: bool| {
            (!sees).then(|| format!("the filter `{name}` matches no customer: it is not visible"))
        };
        if let Some(measure) = Measure::parse(name) {
            return Ok(hidden(self.visibility.sees_measure(measure)));
        }
        if OpenFilter::of(clause).is_some() {
            return Ok(hidden(self.visibility.sees(Field::Open(""))));
        }
        let plain = plain(name);
        if FIXED.contains(&plain.as_str()) || self.has_field(name)? {
            return Ok(None);
        }
        Ok(Some(match plain.as_str() {
            "open" | "overdue" => {
                format!("unknown value of `{name}`: expected ticket, promise, feedback or any")
            }
            _ => format!("the filter `{name}` matches no customer: none has such a field"),
        }))
    }

    /// Whether a customer has the field. Hidden fields and customers do not count.
    fn has_field(&self, name: &str) -> Result<bool, Error> {
        let selector = Selector::new(Some(name));
        let scope = Scope { terms: self.terms, selector, visibility: self.visibility.clone() };
        let query =
            TermsQuery { field: self.index.schema.keys, scope, matcher: Arc::new(PresenceMatcher) };
        Ok(self.index.searcher.search(&self.visible(Box::new(query)), &Count)? > 0)
    }
}
