//! The public id of a profile.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::{Error, IdentifierId};

/// The id of a profile: `pf_` and the id of one of its identifiers in lower-case base32 (26
/// characters).
///
/// Every identifier has a profile id, which always resolves to the identifier's current profile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ProfileId(pub IdentifierId);

impl ProfileId {
    /// The prefix of every profile id.
    pub const PREFIX: &str = "pf_";
}

impl fmt::Display for ProfileId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Without allocations: every response about a customer has an id.
        let mut text = [0; 26];
        data_encoding::BASE32_NOPAD.encode_mut(&self.0.0, &mut text);
        text.make_ascii_lowercase();
        f.write_str(Self::PREFIX)?;
        f.write_str(str::from_utf8(&text).map_err(|_| fmt::Error)?)
    }
}

impl FromStr for ProfileId {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let invalid = Error::Invalid {
            what: "profile id".into(),
            expected: "pf_ and 26 lower-case letters and digits from 2 to 7",
        };
        let Some(encoded) = text.strip_prefix(Self::PREFIX) else {
            return Err(invalid);
        };
        if encoded.bytes().any(|b| b.is_ascii_uppercase()) {
            return Err(invalid);
        }
        let bytes =
            data_encoding::BASE32_NOPAD.decode(encoded.to_ascii_uppercase().as_bytes()).ok();
        match bytes.and_then(|bytes| bytes.try_into().ok()) {
            Some(id) => Ok(ProfileId(IdentifierId(id))),
            None => Err(invalid),
        }
    }
}
