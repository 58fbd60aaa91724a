//! Estimates the memory of parsed JSON from its text, before any is allocated.

use super::split::string_length;

/// The first node of an object, which has room for eleven members.
const OBJECT_BYTES: usize = 576;
/// The first allocation of a list, which has room for four items.
const LIST_BYTES: usize = 128;
/// A further name or value, in a container that is half full.
const SLOT_BYTES: usize = 64;

/// The approximate memory of this text as a `serde_json::Value`. The text need not be valid.
pub fn parsed_bytes(json: &[u8]) -> usize {
    let (mut bytes, mut at) = (json.len(), 0);
    while let Some(byte) = json.get(at) {
        match byte {
            b'"' => at += string_length(&json[at..]).unwrap_or(json.len()) - 1,
            b'{' => bytes += OBJECT_BYTES,
            b'[' => bytes += LIST_BYTES,
            b',' | b':' => bytes += SLOT_BYTES,
            _ => {}
        }
        at += 1;
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_structure_outside_of_strings_counts() {
        for (json, structure) in
            [("", 0), (r#""{[\",:""#, 0), (r#"{"{":0}"#, 640), ("[1,2]", 192), (r#"["{\"#, 128)]
        {
            assert_eq!(parsed_bytes(json.as_bytes()), json.len() + structure, "{json}");
        }
    }
}
