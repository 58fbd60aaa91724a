//! The texts that name a customer in requests and responses.

use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId};

/// The types of ids that Segment names differently, with their namespaces.
pub const ID_TYPES: [(&str, &str); 7] = [
    ("ios.id", "device_id"),
    ("android.id", "device_id"),
    ("ios.idfa", "advertising_id"),
    ("android.idfa", "advertising_id"),
    ("ios.push_token", "push_token"),
    ("android.push_token", "push_token"),
    ("phone_number", "phone"),
];

/// The text of a profile id.
pub fn profile_id(id: acquaint_identity::IdentifierId) -> String {
    ProfileId(IdentifierId(id.0)).to_string()
}

/// The namespace for a type of Segment's ids. Any other type is returned as it is.
pub fn namespace_of(kind: &str) -> &str {
    ID_TYPES.iter().find(|(known, _)| *known == kind).map_or(kind, |(_, namespace)| namespace)
}

/// Parses the key of a customer.
pub fn profile_key(text: &str) -> Result<ProfileKey, Error> {
    text.parse().map_err(|error: acquaint_api::ProfileKeyError| {
        Error::refused(ErrorCode::InvalidKey, error.to_string())
    })
}
