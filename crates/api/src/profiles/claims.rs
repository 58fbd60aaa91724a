//! A profile with the other profiles that claim its address.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;

use super::{Assurance, KeyLink, ProfileBody};

/// The answer to a lookup, with the members that [`ProfileBody`] lacks.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClaimedProfileBody {
    /// The profile.
    #[serde(flatten)]
    pub profile: ProfileBody,
    /// The ids of the profiles that only a page connects with the address in the key.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub claimed_by: Vec<String>,
    /// With the story, the time zone of the workspace, unless it is UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// The time of the response, and the link of the key.
    #[serde(flatten)]
    pub assurance: Assurance,
}

impl ClaimedProfileBody {
    /// The name of `claimed_by` in JSON, and in the `truncated` of the profile.
    pub const CLAIMED_BY: &str = "claimedBy";
}

/// The text is read twice. A flattened member would be buffered as a tree, which takes several
/// times the memory of a large profile.
impl<'de> Deserialize<'de> for ClaimedProfileBody {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Claims {
            #[serde(default)]
            claimed_by: Vec<String>,
            time_zone: Option<String>,
            valid_until: Option<String>,
            link: Option<KeyLink>,
            #[serde(default)]
            own_messages_only: bool,
            #[serde(default)]
            claims: Vec<String>,
        }

        let json = Box::<RawValue>::deserialize(deserializer)?;
        let Claims { claimed_by, time_zone, valid_until, link, own_messages_only, claims } =
            serde_json::from_str(json.get()).map_err(D::Error::custom)?;
        let profile = serde_json::from_str(json.get()).map_err(D::Error::custom)?;
        let assurance = Assurance { valid_until, link, own_messages_only, claims };
        Ok(Self { profile, claimed_by, time_zone, assurance })
    }
}

impl From<ProfileBody> for ClaimedProfileBody {
    fn from(profile: ProfileBody) -> Self {
        Self { profile, claimed_by: Vec::new(), time_zone: None, assurance: Assurance::default() }
    }
}
