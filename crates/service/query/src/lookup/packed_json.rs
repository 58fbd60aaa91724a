//! The compressed JSON of a profile. It exists only in memory, so its form can change freely.

use bytes::Bytes;
use lz4_flex::block::{
    compress_into_with_dict, decompress_into_with_dict, get_maximum_output_size,
};

/// The names in every profile. They are most of a small one, which repeats too little by itself.
const DICTIONARY: &[u8] = concat!(
    r#"{"id":"pf_","identifiers":[{"namespace":"user_id","value":""},{"namespace":"email","#,
    r#""value":""},{"namespace":"anonymous_id","value":""}],"traits":{"email":"","firstName":"","#,
    r#""lastName":"","phone":""},"preferences":[],"consents":[],"seen":{"first":"20.000Z","#,
    r#""last":"20Z","byChannel":{"web":{"first":"20Z"}},"interactions":1},"channels":{"web":1},"#,
    r#""events":{"Order Completed":1},"kinds":{"identify":1,"page":1,"track":1},"groups":{},"#,
    r#""orders":{"USD":{"orders":1,"revenue":"","refunds":0,"refunded":"0.00"}},"surveys":{},"#,
    r#""activeDays":{"count":1,"first":"20"},"pending":false,"link":"server"}"#,
)
.as_bytes();

pub(super) struct PackedJson {
    packed: Box<[u8]>,
    json_bytes: usize,
}

impl PackedJson {
    /// None if the compression fails.
    pub(super) fn new(json: &[u8]) -> Option<Self> {
        let mut buffer = vec![0; get_maximum_output_size(json.len())];
        let end = compress_into_with_dict(json, &mut buffer, DICTIONARY).ok()?;
        Some(Self { packed: buffer[..end].into(), json_bytes: json.len() })
    }

    /// The compressed size.
    pub(super) fn bytes(&self) -> usize {
        self.packed.len()
    }

    /// None if the decompression fails.
    pub(super) fn unpack(&self) -> Option<Bytes> {
        let mut json = vec![0; self.json_bytes];
        decompress_into_with_dict(&self.packed, &mut json, DICTIONARY).ok()?;
        Some(json.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_text_returns_unchanged() {
        let numbers = (0..30_000_u64).map(|number| (number * number).to_string());
        let long = [DICTIONARY, numbers.collect::<String>().as_bytes(), DICTIONARY].concat();
        for end in (0..1_000).chain([65_000, 66_000, long.len()]) {
            let unpacked = PackedJson::new(&long[..end]).and_then(|packed| packed.unpack());
            assert_eq!(unpacked.as_deref(), Some(&long[..end]));
        }
    }
}
