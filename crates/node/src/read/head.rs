//! The head of a profile's JSON: the members that most messages do not change.
//!
//! ```text
//! {"id":…,"identifiers":…  ,"traits":…,"preferences":…,"consents":…  ,"seen":…,"pending":…  }
//!  identity                 facts                                     rest
//! ```
//!
//! - A lookup copies the unchanged parts from the last response.
//! - The result has the same bytes as the serialization of the whole object.

use serde::Serialize;

/// The ends of the first two parts of a profile's JSON, in bytes.
#[derive(Clone, Copy)]
pub(super) struct Head {
    identity_end: usize,
    facts_end: usize,
}

/// The parts of an earlier head that are unchanged.
#[derive(Default)]
pub(super) struct Unchanged<'a> {
    identity: Option<&'a [u8]>,
    facts: Option<&'a [u8]>,
}

impl Head {
    /// The parts of `json` for a response with the same profile view, disclosure and options.
    pub(super) fn unchanged(self, json: &[u8], has_same_facts: bool) -> Unchanged<'_> {
        let facts = has_same_facts.then(|| &json[self.identity_end..self.facts_end]);
        Unchanged { identity: Some(&json[..self.identity_end]), facts }
    }

    /// Writes the members of three objects as one object into an empty buffer. The first of them
    /// must have a member.
    pub(super) fn write(
        json: &mut Vec<u8>,
        [identity, facts, rest]: &[impl Serialize; 3],
        unchanged: &Unchanged<'_>,
    ) -> serde_json::Result<Self> {
        let identity_end = append(json, identity, unchanged.identity)?;
        let facts_end = append(json, facts, unchanged.facts)?;
        append(json, rest, None)?;
        json.push(b'}');
        Ok(Self { identity_end, facts_end })
    }
}

/// Appends the members of `part` to an open object, and returns their end.
fn append(
    json: &mut Vec<u8>,
    part: &impl Serialize,
    known: Option<&[u8]>,
) -> serde_json::Result<usize> {
    if let Some(known) = known {
        json.extend_from_slice(known);
        return Ok(json.len());
    }
    let start = json.len();
    serde_json::to_writer(&mut *json, part)?;
    // The closing brace of the part is removed. Its opening brace becomes the comma before its
    // members, if it has any.
    json.pop();
    if json.len() == start + 1 {
        json.pop();
    } else if start > 0 {
        json[start] = b',';
    }
    Ok(json.len())
}
