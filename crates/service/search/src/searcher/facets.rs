//! Counts the values of a field among the profiles that match.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_api::search::FacetValue;
use tantivy::TantivyError;

use super::page::Page;
use super::terms_query::{Scope, after, for_each_doc};
use crate::Error;
use crate::field::SEPARATOR;
use crate::index::{Class, Snapshot, Terms, last_member};

/// The values of one facet in a response, at most.
const VALUES_SHOWN_MAX: usize = 20;
/// The values of one facet that are counted, at most. A field with more is no facet.
const VALUES_COUNTED_MAX: usize = 10_000;

/// The most frequent values of a field. `name` is `channel`, `event` or the name of a trait.
pub(super) fn count(
    name: &str,
    scope: &Scope,
    index: &Snapshot,
    page: &Page,
) -> Result<Vec<FacetValue>, Error> {
    let start = scope.terms.start(Class::Value, &format!("{}{SEPARATOR}", last_member(name)));
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    for (segment, matching) in &page.all {
        let keys = index.searcher.segment_reader(*segment).inverted_index(index.schema.keys)?;
        let range = keys.terms().range().ge(&start).lt(after(&start));
        let mut terms = range.into_stream().map_err(TantivyError::from)?;
        while terms.advance() {
            let Some((_, content, field)) = Terms::parse(terms.key()) else {
                continue;
            };
            let Some((_, value)) = content.split_once(SEPARATOR).filter(|_| scope.includes(field))
            else {
                continue;
            };
            let mut count = 0;
            for_each_doc(&keys, terms.value(), |doc| count += u64::from(matching.contains(doc)))?;
            if count > 0 {
                *counts.entry(value.to_owned()).or_default() += count;
            }
            if counts.len() > VALUES_COUNTED_MAX {
                return Err(Error::Invalid(format!(
                    "cannot count the facet `{name}`: it has more than {VALUES_COUNTED_MAX} values"
                )));
            }
        }
    }
    let mut values: Vec<FacetValue> =
        counts.into_iter().map(|(value, count)| FacetValue { value, count }).collect();
    values.sort_by_key(|value| Reverse(value.count));
    values.truncate(VALUES_SHOWN_MAX);
    Ok(values)
}
