//! The traits that hold the name of a customer.

/// Traits with a first name.
pub const FIRST_NAME_TRAITS: [&str; 4] = ["firstName", "first_name", "givenName", "given_name"];
/// Traits with a last name.
pub const LAST_NAME_TRAITS: [&str; 5] =
    ["lastName", "last_name", "familyName", "family_name", "surname"];
/// Traits with a full name.
pub const FULL_NAME_TRAITS: [&str; 3] = ["name", "fullName", "full_name"];
