//! A query with its meaning: which fields, how much tolerance, which ranges.
//!
//! A plan gives a query for the index, and can judge a single profile. A test compares the two.

use std::ops::{Bound, RangeBounds};

use acquaint_profile::Timestamp;
use tantivy::query::{BooleanQuery, ConstScoreQuery, Occur, Query, RangeQuery, TermQuery};
use tantivy::schema::IndexRecordOption;
use tantivy::{Score, Term};

use super::measures::MeasureQuery;
use super::text_clause::TextClause;
use super::values::{Found, Values};
use crate::Measure;
use crate::index::{Class, Snapshot, Terms};
use crate::query::bare;

/// The score of a filter.
const NO_POINTS: Score = 0.0;

/// A part of a query.
pub(super) enum Plan {
    /// Every part matches.
    All(Vec<Plan>),
    /// At least this number of parts match.
    Some(Vec<Plan>, usize),
    /// The part does not match.
    Not(Box<Plan>),
    /// A text matches.
    Text(TextClause),
    /// A measure is in a range. It adds nothing to a score.
    Measure(Measure, Bound<i64>, Bound<i64>),
    /// A text matches, and adds nothing to a score.
    Filter(TextClause),
}

impl Plan {
    /// The query for the index. Its score is the sum of the points.
    pub(super) fn query(&self, index: &Snapshot, terms: Terms) -> tantivy::Result<Box<dyn Query>> {
        Ok(match self {
            Self::All(parts) => {
                let mut queries = vec![(Occur::Must, everyone(index, terms))];
                for part in parts {
                    queries.push(match part {
                        Self::Not(part) => (Occur::MustNot, part.query(index, terms)?),
                        part => (Occur::Must, part.query(index, terms)?),
                    });
                }
                Box::new(BooleanQuery::new(queries))
            }
            Self::Some(parts, required) => {
                let queries: tantivy::Result<_> =
                    parts.iter().map(|part| part.query(index, terms)).collect();
                Box::new(BooleanQuery::union_with_minimum_required_clauses(queries?, *required))
            }
            Self::Not(part) => Box::new(BooleanQuery::new(vec![
                (Occur::Must, everyone(index, terms)),
                (Occur::MustNot, part.query(index, terms)?),
            ])),
            Self::Text(clause) => clause.query(index)?,
            Self::Filter(clause) => Box::new(ConstScoreQuery::new(clause.query(index)?, 0.0)),
            Self::Measure(measure, from, to) => {
                let range = MeasureQuery::new(index, *measure, *from, *to);
                Box::new(ConstScoreQuery::new(Box::new(range), NO_POINTS))
            }
        })
    }

    /// The words that a partial match of one profile does without.
    pub(super) fn unmatched(&self, values: &Values<'_>) -> Vec<String> {
        match self {
            Self::All(parts) => parts.iter().flat_map(|part| part.unmatched(values)).collect(),
            // The sides of `OR` are lists, so only the words of a partial plan are texts here.
            Self::Some(parts, _) => {
                let missed = parts
                    .iter()
                    .filter_map(Self::optional)
                    .filter(|text| text.find(values).is_none());
                missed.map(|text| bare(&text.text).to_owned()).collect()
            }
            _ => Vec::new(),
        }
    }

    /// The text, if a partial match can do without it.
    pub(super) fn optional(&self) -> Option<&TextClause> {
        match self {
            Self::Text(text) if text.is_optional => Some(text),
            _ => None,
        }
    }

    /// The matches in one profile. None if it does not match.
    pub(super) fn find(&self, values: &Values<'_>) -> Option<Vec<Found>> {
        match self {
            Self::All(parts) => {
                let found: Option<Vec<_>> = parts.iter().map(|part| part.find(values)).collect();
                Some(found?.into_iter().flatten().collect())
            }
            Self::Some(parts, required) => {
                let found: Vec<_> = parts.iter().filter_map(|part| part.find(values)).collect();
                (found.len() >= *required).then(|| found.into_iter().flatten().collect())
            }
            Self::Not(part) => part.find(values).is_none().then(Vec::new),
            Self::Text(clause) => clause.find(values),
            Self::Filter(clause) => clause
                .find(values)
                .map(|found| found.into_iter().map(|found| Found { points: 0, ..found }).collect()),
            Self::Measure(measure, from, to) => {
                let value = values.document.measure(*measure)?;
                (*from, *to).contains(&value).then(Vec::new)
            }
        }
    }
}

/// A query for every profile of the workspace, without points.
pub(super) fn everyone(index: &Snapshot, terms: Terms) -> Box<dyn Query> {
    with_key(index, &terms.start(Class::Everyone, ""))
}

/// A query for the profiles with a key, without points.
fn with_key(index: &Snapshot, key: &str) -> Box<dyn Query> {
    let term = Term::from_field_text(index.schema.keys, key);
    let query = Box::new(TermQuery::new(term, IndexRecordOption::Basic));
    Box::new(ConstScoreQuery::new(query, NO_POINTS))
}

/// The customers who have granted a consent that has not expired at `now`.
pub(super) fn with_consent(
    index: &Snapshot,
    terms: Terms,
    purpose: &str,
    now: Timestamp,
) -> Box<dyn Query> {
    let until =
        |time| Term::from_field_text(index.schema.keys, &terms.consent_until(purpose, time));
    let later =
        RangeQuery::new(Bound::Excluded(until(now)), Bound::Included(until(Timestamp(i64::MAX))));
    let either =
        BooleanQuery::union(vec![with_key(index, &terms.consent(purpose)), Box::new(later)]);
    Box::new(ConstScoreQuery::new(Box::new(either), NO_POINTS))
}
