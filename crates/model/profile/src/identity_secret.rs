//! The secret that proves the login of a public message.

use std::fmt;

use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit, Mac};
use serde::{Deserialize, Serialize};
use sha2::Sha256;

/// A secret that a workspace shares with its own servers. A server hashes the login of a visitor
/// under it, and the page sends the hash together with the login.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentitySecret(String);

impl IdentitySecret {
    /// A secret from its text. The bytes of the text are the key of the hash.
    pub fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }

    /// The HMAC-SHA-256 of a `userId` in lower-case hexadecimal. It depends on every byte of the
    /// `userId`.
    pub fn hash(&self, user_id: &str) -> String {
        HEXLOWER.encode(&self.hmac(user_id).finalize().into_bytes())
    }

    /// Whether `hash` is the hash of `user_id`. The duration of the comparison reveals nothing.
    pub fn proves(&self, user_id: &str, hash: &str) -> bool {
        let hash = HEXLOWER.decode(hash.as_bytes());
        hash.is_ok_and(|hash| self.hmac(user_id).verify_slice(&hash).is_ok())
    }

    fn hmac(&self, user_id: &str) -> Hmac<Sha256> {
        let mut hmac: Hmac<Sha256> =
            Hmac::new_from_slice(self.0.as_bytes()).expect("HMAC takes keys of any length");
        hmac.update(user_id.as_bytes());
        hmac
    }
}

impl fmt::Debug for IdentitySecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("IdentitySecret(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_exact_hash_of_the_exact_login_proves_it() {
        let secret = IdentitySecret::new("a-secret-of-at-least-32-characters");
        // From `printf %s ada | openssl dgst -sha256 -hmac a-secret-of-at-least-32-characters`.
        let hash = "7e0bcbdfd27973fbd3cd8d9f83f9275d7eed5fe86b645158fc3fef81d556cbd0";
        assert_eq!(secret.hash("ada"), hash);
        for (user_id, given, expected) in [
            ("ada", hash, true),
            ("Ada", hash, false),
            ("ada ", hash, false),
            ("ada", &hash[..62], false),
            ("ada", &hash.to_uppercase(), false),
            ("ada", "", false),
        ] {
            assert_eq!(secret.proves(user_id, given), expected, "{user_id} {given}");
        }
    }
}
