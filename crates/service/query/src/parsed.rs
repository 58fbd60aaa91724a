//! Parses responses for readers within the node.
//!
//! - The types of the API hold values as trees, which can take a hundred times their text. The
//!   trees of a response have half of `read.bytes_max`.
//! - A profile beyond that loses its largest entries, and `truncated` names their sections. So one
//!   sender of large values hides no other data.

use std::collections::BTreeMap;

use acquaint_api::profiles::LookupBody;
use acquaint_api::tracking::json::parsed_bytes;
use acquaint_customer_view::unwritten;
use acquaint_error::Error;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};

use crate::Query;

/// The sections with values that senders have written.
const SECTIONS: [&str; 5] = ["traits", "preferences", "groups", "computed", "interactions"];

/// An object whose members are not parsed.
type Object = BTreeMap<String, Box<RawValue>>;

/// The entries of a section.
#[derive(Serialize)]
#[serde(untagged)]
enum Entries {
    Named(Object),
    Listed(Vec<Box<RawValue>>),
}

impl Entries {
    fn of(section: &RawValue) -> Result<Self, Error> {
        let json = section.get().as_bytes();
        if json.starts_with(b"{") {
            body(json).map(Self::Named)
        } else {
            body(json).map(Self::Listed)
        }
    }

    fn sizes(&self) -> Vec<usize> {
        match self {
            Self::Named(entries) => entries.values().map(|entry| size(entry)).collect(),
            Self::Listed(entries) => entries.iter().map(|entry| size(entry)).collect(),
        }
    }

    /// Keeps the entries for which `kept` has true, in their order.
    fn retain(&mut self, mut kept: impl Iterator<Item = bool>) {
        match self {
            Self::Named(entries) => entries.retain(|_, _| kept.next() == Some(true)),
            Self::Listed(entries) => entries.retain(|_| kept.next() == Some(true)),
        }
    }
}

/// Parses a body that the node has written.
pub fn body<'a, T: Deserialize<'a>>(json: &'a [u8]) -> Result<T, Error> {
    serde_json::from_slice(json)
        .map_err(|error| Error::Inconsistent(format!("cannot read a written response: {error}")))
}

/// The weight of an interaction on a page that will be parsed. A page has a quarter of the budget.
pub(crate) fn page_weight(json: &[u8]) -> usize {
    json.len().max(parsed_bytes(json) / 2)
}

impl Query {
    /// The JSON of a profile, without the entries that exceed the budget of a read when parsed.
    pub fn reduce_for_parsing(&self, profile: Bytes) -> Result<Bytes, Error> {
        let budget = self.local.config().read.bytes_max;
        if fits(parsed_bytes(&profile), budget) {
            return Ok(profile);
        }
        Ok(Bytes::copy_from_slice(reduced(&profile, budget)?.get().as_bytes()))
    }
}

/// Parses a batch lookup. If it exceeds the budget, each profile has an equal share.
pub fn profiles(json: &[u8], budget: u64) -> Result<LookupBody, Error> {
    #[derive(Serialize, Deserialize)]
    struct Lookup {
        answers: Vec<Object>,
    }

    if fits(parsed_bytes(json), budget) {
        return body(json);
    }
    let mut lookup: Lookup = body(json)?;
    let share = budget / lookup.answers.len().max(1) as u64;
    for profile in lookup.answers.iter_mut().filter_map(|answer| answer.get_mut("profile")) {
        *profile = reduced(profile.get().as_bytes(), share)?;
    }
    body(written(&lookup)?.get().as_bytes())
}

/// A profile with the smallest entries that fit.
fn reduced(json: &[u8], budget: u64) -> Result<Box<RawValue>, Error> {
    let mut profile: Object = body(json)?;
    let (mut sections, mut ranked) = (Vec::new(), Vec::new());
    for name in SECTIONS {
        let Some(section) = profile.remove(name) else { continue };
        let entries = Entries::of(&section)?;
        let sizes = entries.sizes();
        ranked.extend(sizes.iter().enumerate().map(|(index, size)| (*size, sections.len(), index)));
        sections.push((name, entries, vec![false; sizes.len()]));
    }
    ranked.sort_unstable();
    let mut bytes = 0;
    for (size, section, index) in ranked {
        bytes += size;
        let (_, _, kept) = &mut sections[section];
        kept[index] = fits(bytes, budget);
    }
    let truncated = profile.get("truncated").map(|names| body(names.get().as_bytes()));
    let mut truncated: Vec<String> = truncated.transpose()?.unwrap_or_default();
    for (name, mut entries, kept) in sections {
        if kept.contains(&false) && !truncated.iter().any(|known| known == name) {
            truncated.push(name.to_owned());
        }
        entries.retain(kept.into_iter());
        profile.insert(name.to_owned(), written(&entries)?);
    }
    profile.insert("truncated".to_owned(), written(&truncated)?);
    written(&profile)
}

pub(crate) fn fits(bytes: usize, budget: u64) -> bool {
    bytes as u64 <= budget / 2
}

fn size(entry: &RawValue) -> usize {
    parsed_bytes(entry.get().as_bytes())
}

fn written(value: &impl Serialize) -> Result<Box<RawValue>, Error> {
    to_raw_value(value).map_err(unwritten)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_api::profiles::ProfileBody;
    use serde_json::json;

    use super::*;

    #[test]
    fn the_largest_entries_are_left_out_and_their_section_is_named() {
        let whole = json!({"id": "pf_1", "preferences": [], "truncated": ["fold"], "pending": false,
            "traits": {"cart": vec![json!({"": 0}); 100], "plan": "gold"}});
        let read = |budget| -> ProfileBody {
            body(reduced(whole.to_string().as_bytes(), budget).unwrap().get().as_bytes()).unwrap()
        };
        assert_eq!(json!(read(1 << 20)), whole);
        let cut = read(1 << 16);
        assert_eq!(json!(cut.traits), json!({"plan": "gold"}));
        assert_eq!(cut.truncated, ["fold", "traits"]);

        let many = json!({"answers": vec![json!({"key": "pf_1", "profile": whole}); 16]});
        let many = profiles(many.to_string().as_bytes(), 1 << 20).unwrap();
        assert!(many.answers.iter().all(|answer| answer.profile.as_ref() == Some(&cut)));
    }
}
