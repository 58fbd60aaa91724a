//! The default for groups that only a public key has claimed.
//!
//! A stored leaf without `claims` reads them, as it did when it was written. Each new leaf
//! therefore gets the field before it is parsed and stored.

use serde_json::Value as Json;

/// The field of a leaf that says whether it reads claimed groups.
pub const CLAIMS: &str = "claims";

/// Adds `"claims": false` to the leaves on accounts that lack the field, except to those that the
/// `stored` condition has too. Returns whether a leaf now has the field.
pub fn exclude_claims(when: &mut Json, stored: &Json) -> bool {
    let mut kept = Vec::new();
    for_each_leaf(&mut stored.clone(), &mut |leaf| kept.push(leaf.clone()));
    let mut has_field = false;
    for_each_leaf(when, &mut |leaf| {
        if leaf.get(CLAIMS).is_none() && !kept.contains(leaf) {
            leaf[CLAIMS] = false.into();
        }
        has_field |= leaf.get(CLAIMS).is_some();
    });
    has_field
}

fn for_each_leaf(when: &mut Json, visit: &mut dyn FnMut(&mut Json)) {
    if when.get("group").is_some() {
        return visit(when);
    }
    for (name, inner) in when.as_object_mut().into_iter().flatten() {
        match (name.as_str(), inner) {
            ("all" | "any", Json::Array(parts)) => {
                parts.iter_mut().for_each(|part| for_each_leaf(part, visit));
            }
            ("not", inner) => for_each_leaf(inner, visit),
            _ => {}
        }
    }
}
