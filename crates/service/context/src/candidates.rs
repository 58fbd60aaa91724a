//! The customers that an identifier can mean, and the question that tells them apart.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::context::CandidateBody;
use acquaint_api::profiles::ProfileBody;

use crate::facts::{name, trait_value, value_text};

/// Traits that customers know by heart, easiest first. Each has its name in a question.
const TRAITS: [(&str, &str); 12] = [
    ("postcode", "postcode"),
    ("postalCode", "postcode"),
    ("postal_code", "postcode"),
    ("zip", "postcode"),
    ("city", "city"),
    ("country", "country"),
    ("company", "company"),
    ("store", "store"),
    ("language", "language"),
    ("plan", "plan"),
    ("birthYear", "year of birth"),
    ("tier", "customer group"),
];
/// Traits whose members count as traits.
const NESTED: [&str; 2] = ["address", "company"];
/// A character in values that are masked.
const MASK: char = '*';

/// The candidates with the traits in which they differ.
pub(crate) fn bodies(profiles: &[ProfileBody]) -> Vec<CandidateBody> {
    let known: Vec<_> = profiles.iter().map(traits).collect();
    let differs = |label: &str| {
        let values: BTreeSet<_> = known.iter().map(|traits| traits.get(label)).collect();
        values.len() > 1
    };
    let body = |(profile, traits): (&ProfileBody, &BTreeMap<&str, String>)| CandidateBody {
        id: profile.id.clone(),
        name: name(profile),
        traits: (traits.iter().filter(|(label, _)| differs(label)))
            .map(|(label, value)| ((*label).to_owned(), value.clone()))
            .collect(),
        last_seen: profile.seen.as_ref().and_then(|seen| seen.last.clone()),
    };
    profiles.iter().zip(&known).map(body).collect()
}

/// The question that tells customers apart, from a trait that all of them have. The one with most
/// different values is best. The question names no value, since the caller is one of them at most.
pub fn question(candidates: &[CandidateBody]) -> Option<String> {
    let mut best = (1, None);
    for (_, label) in TRAITS {
        let values = candidates.iter().map(|candidate| candidate.traits.get(label));
        let count = values.collect::<Option<BTreeSet<_>>>().map_or(0, |values| values.len());
        if count > best.0 {
            best = (count, Some(label));
        }
    }
    best.1.map(|label| format!("What is your {label}?"))
}

fn traits(profile: &ProfileBody) -> BTreeMap<&'static str, String> {
    let find = |name: &str| {
        let all = profile.traits.as_ref()?;
        let own = all.get(name).map(trait_value).filter(|value| !value.is_object());
        let mut nested = NESTED.iter().filter_map(|outer| all.get(*outer).map(trait_value));
        let nested = || nested.find_map(|outer| outer.get(name));
        own.or_else(nested).filter(|value| !value.is_object())
    };
    let mut found = BTreeMap::new();
    for (name, label) in TRAITS {
        let value = find(name).and_then(value_text);
        if let Some(value) = value.filter(|value| !value.contains(MASK)) {
            found.entry(label).or_insert(value);
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use acquaint_api::profiles::TraitBody;
    use serde_json::{Value, json};

    use super::*;

    fn profile(id: &str, traits: &Value) -> ProfileBody {
        let traits = traits.as_object().into_iter().flatten();
        let traits = traits.map(|(name, value)| (name.clone(), TraitBody::Plain(value.clone())));
        ProfileBody { id: id.to_owned(), traits: Some(traits.collect()), ..Default::default() }
    }

    #[test]
    fn the_question_is_about_a_trait_that_all_have() {
        let check = |traits: &[Value], expected: Option<&str>| {
            let profiles: Vec<_> = traits.iter().map(|traits| profile("pf_1", traits)).collect();
            assert_eq!(question(&bodies(&profiles)).as_deref(), expected, "{traits:?}");
        };
        let (berlin, bonn) = (json!({"city": "Berlin"}), json!({"city": "Bonn"}));
        check(&[berlin.clone(), bonn], Some("What is your city?"));
        check(&[berlin.clone(), berlin.clone()], None);
        check(&[berlin, json!({"plan": "pro"})], None);
        let at = |code: &str| json!({"address": {"postcode": code}, "city": "Berlin"});
        check(&[at("10115"), at("80331")], Some("What is your postcode?"));
        check(&[at("1***5"), at("80331")], None);
        let four = [at("10115"), at("10117"), at("10119"), at("10178")];
        check(&four, Some("What is your postcode?"));
    }
}
