//! The default for groups that only a public key has claimed.
//!
//! Each leaf of a segment or a stage gets the field before it is parsed and stored, so a stored
//! definition says what it reads.

use serde_json::Value as Json;

/// The field of a leaf that says whether it reads claimed groups.
pub const CLAIMS: &str = "claims";

/// Gives the leaves on accounts that lack the field this value for it.
pub fn complete_claims(when: &mut Json, reads_claims: bool) {
    if when.get("group").is_some() {
        if when.get(CLAIMS).is_none() {
            when[CLAIMS] = reads_claims.into();
        }
        return;
    }
    for (name, inner) in when.as_object_mut().into_iter().flatten() {
        match (name.as_str(), inner) {
            ("all" | "any", Json::Array(parts)) => {
                parts.iter_mut().for_each(|part| complete_claims(part, reads_claims));
            }
            ("not", inner) => complete_claims(inner, reads_claims),
            _ => {}
        }
    }
}
