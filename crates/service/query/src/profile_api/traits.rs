//! The traits of a customer with its computed traits and audiences.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::{Caller, Disclosure, now};
use acquaint_api::ProfileKey;
use acquaint_api::profiles::WithheldBody;
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::{Answer, Parameters, invalid, names};
use crate::{LookupOptions, Query, parsed};

pub(super) const TRAITS_DEFAULT: usize = 10;
pub(super) const TRAITS_MAX: usize = 200;

/// A verbose lookup, whose values stay text.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Profile<'a> {
    #[serde(borrow)]
    traits: BTreeMap<String, Trait<'a>>,
    #[serde(borrow)]
    computed: BTreeMap<String, Option<&'a RawValue>>,
    /// Absent if the customer has not given the consent that the caller needs.
    segments: Option<BTreeSet<String>>,
    withheld: Vec<WithheldBody>,
    truncated: Vec<String>,
    #[serde(rename = "ownMessagesOnly")]
    own_messages_only: bool,
    claims: Vec<String>,
}

#[derive(Clone, Serialize, Deserialize)]
struct Trait<'a> {
    #[serde(borrow)]
    value: &'a RawValue,
    #[serde(rename(serialize = "source_id"))]
    source: String,
    #[serde(rename(serialize = "updated_at"))]
    time: String,
}

pub(super) async fn traits(
    query: &Arc<Query>,
    caller: &Caller,
    key: &ProfileKey,
    asked: &Parameters,
) -> Result<Answer, Error> {
    let included: BTreeSet<String> = names(&asked.include);
    let limit = asked.limit(TRAITS_DEFAULT.max(included.len()), TRAITS_MAX)?;
    let is_verbose = asked.is_verbose()?;
    let (mut audiences, mut defined) = match asked.class.as_str() {
        "" => (audiences(query, caller)?, computed_names(query, caller)?),
        "audience" => (audiences(query, caller)?, Vec::new()),
        "computed_trait" => (Vec::new(), computed_names(query, caller)?),
        _ => return Err(invalid("class", "audience or computed_trait")),
    };
    audiences.retain(|(name, _)| included.is_empty() || included.contains(name));
    defined.retain(|name| included.is_empty() || included.contains(name));
    let fields = [
        asked.class.is_empty().then_some("traits"),
        audiences.first().map(|_| "segments"),
        defined.first().map(|_| "computed"),
    ];
    let options = LookupOptions::new(Some(fields.into_iter().flatten()), true, 0)?;
    let json = query.lookup(caller, key, &options).await?;
    let Profile { mut traits, computed, segments, withheld, truncated, own_messages_only, claims } =
        parsed::body(&json)?;
    if !included.is_empty() {
        traits = select(&traits, included);
    }
    let time = now().to_string();
    for name in defined {
        // A sent trait never stands in for a computed one that is hidden or has no value.
        traits.remove(&name);
        if let Some(value) = computed.get(&name).copied().flatten() {
            traits.insert(name, Trait { value, source: "computed".into(), time: time.clone() });
        }
    }
    for (name, is_visible) in audiences {
        // Anyone with a write key can send a trait with the name of an audience.
        traits.remove(&name);
        if let Some(own) = segments.as_ref().filter(|_| is_visible) {
            let value = if own.contains(&name) { RawValue::TRUE } else { RawValue::FALSE };
            traits.insert(name, Trait { value, source: "segments".into(), time: time.clone() });
        }
    }
    let (page, cursor) = asked.page(traits, limit);
    let answer = if is_verbose {
        Answer::new("traits", &BTreeMap::from_iter(page), Some(cursor), withheld)?
    } else {
        let values: BTreeMap<_, _> = page.iter().map(|(name, one)| (name, one.value)).collect();
        Answer::new("traits", &values, Some(cursor), withheld)?
    };
    Ok(Answer { truncated, own_messages_only, claims, ..answer })
}

fn computed_names(query: &Query, caller: &Caller) -> Result<Vec<String>, Error> {
    let workspace = query.local.workspace(caller.workspace)?;
    Ok(workspace.experience().definitions.computed().keys().cloned().collect())
}

/// The enabled segments, and whether the caller may see each.
fn audiences(query: &Query, caller: &Caller) -> Result<Vec<(String, bool)>, Error> {
    let workspace = query.local.workspace(caller.workspace)?;
    let (experience, disclosure) = (workspace.experience(), Disclosure::to(caller, &workspace)?);
    let enabled = experience.enabled();
    Ok(enabled.map(|(name, _)| (name.clone(), experience.shows(name, &disclosure))).collect())
}

/// The traits with these names. The SDKs send `firstName`, and services ask for `first_name`.
fn select<'a>(
    traits: &BTreeMap<String, Trait<'a>>,
    names: BTreeSet<String>,
) -> BTreeMap<String, Trait<'a>> {
    let with_trait = |name: String| {
        let found = traits.get(&name).or_else(|| traits.get(&camel_case(&name)))?;
        Some((name, found.clone()))
    };
    names.into_iter().filter_map(with_trait).collect()
}

pub(super) fn camel_case(name: &str) -> String {
    let mut words = name.split('_');
    let mut joined = words.next().unwrap_or_default().to_owned();
    for mut letters in words.map(str::chars) {
        joined.push(letters.next().map_or('_', |first| first.to_ascii_uppercase()));
        joined.extend(letters);
    }
    joined
}
