//! The signatures of the documents that a workspace answers for: receipts and reports.
//!
//! - A signature is a compact JWS (EdDSA). Its payload is the document without the signature.
//! - The key follows from the secret of the workspace, so every node and every restore has it.

use acquaint_access::Workspace;
use acquaint_error::Error;
use data_encoding::BASE64URL_NOPAD;
use ring::hkdf;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};
use serde::Serialize;
use serde_json::Value;

const HEADER: &[u8] = br#"{"alg":"EdDSA"}"#;

/// The signing key of a workspace.
pub struct Signer(Ed25519KeyPair);

/// The reason why a document is not the one that was signed.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unverified {
    /// The document is no receipt and no report.
    #[error("it has no signature")]
    Unsigned,
    /// The public key is no key.
    #[error("the public key is invalid: expected 43 characters of base64url")]
    InvalidKey,
    /// The signature is damaged, or that of another workspace.
    #[error("this key has not made its signature")]
    OtherKey,
    /// The signature is valid for another content.
    #[error("it was changed after it was signed")]
    Changed,
}

impl Signer {
    /// The key of a workspace.
    pub fn of(workspace: &Workspace) -> Result<Self, Error> {
        Self::from_secret(workspace.secret.bytes())
    }

    fn from_secret(secret: &[u8]) -> Result<Self, Error> {
        let secret = hkdf::Salt::new(hkdf::HKDF_SHA256, b"acquaint receipt 1").extract(secret);
        let mut seed = [0; 32];
        let derived = secret.expand(&[], hkdf::HKDF_SHA256).and_then(|key| key.fill(&mut seed));
        derived.map_err(unsigned)?;
        Ed25519KeyPair::from_seed_unchecked(&seed).map(Self).map_err(unsigned)
    }

    /// The key that verifies its signatures, in base64url.
    pub fn public_key(&self) -> String {
        BASE64URL_NOPAD.encode(self.0.public_key().as_ref())
    }

    /// The value for the member `signature`, which the document does not have yet.
    pub fn sign(&self, document: &impl Serialize) -> Result<String, Error> {
        let encode = |bytes: &[u8]| BASE64URL_NOPAD.encode(bytes);
        let payload = serde_json::to_vec(document).map_err(unsigned)?;
        let signed = format!("{}.{}", encode(HEADER), encode(&payload));
        Ok(format!("{signed}.{}", encode(self.0.sign(signed.as_bytes()).as_ref())))
    }
}

/// Checks that the owner of a public key has signed exactly this document.
pub fn verify(document: &Value, public_key: &str) -> Result<(), Unverified> {
    let decode = |text: &str| BASE64URL_NOPAD.decode(text.as_bytes()).ok();
    let key = decode(public_key).filter(|key| key.len() == 32).ok_or(Unverified::InvalidKey)?;
    let mut content = document.clone();
    let jws = content.as_object_mut().and_then(|members| members.remove("signature"));
    let jws = jws.as_ref().and_then(Value::as_str).ok_or(Unverified::Unsigned)?;

    let (signed, signature) = jws.rsplit_once('.').ok_or(Unverified::OtherKey)?;
    let signature = decode(signature).ok_or(Unverified::OtherKey)?;
    let checked = UnparsedPublicKey::new(&ED25519, key).verify(signed.as_bytes(), &signature);
    checked.map_err(|_| Unverified::OtherKey)?;

    // People read the members beside the signature, so these must be its payload.
    let payload = signed.split_once('.').and_then(|(_, payload)| decode(payload));
    let payload = payload.and_then(|bytes| serde_json::from_slice::<Value>(&bytes).ok());
    if payload == Some(content) { Ok(()) } else { Err(Unverified::Changed) }
}

fn unsigned(error: impl std::fmt::Display) -> Error {
    Error::Inconsistent(format!("cannot sign a document: {error}"))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_signed_content_verifies_and_only_with_its_key() {
        let signer = Signer::from_secret(&[1; 32]).unwrap();
        let key = signer.public_key();
        let mut document = json!({"workspace": "shop", "reads": [1, 2]});
        assert_eq!(verify(&document, &key), Err(Unverified::Unsigned));
        document["signature"] = signer.sign(&document).unwrap().into();
        assert_eq!(verify(&document, &key), Ok(()));

        let other = Signer::from_secret(&[2; 32]).unwrap().public_key();
        assert_eq!(verify(&document, &other), Err(Unverified::OtherKey));
        assert_eq!(verify(&document, "key"), Err(Unverified::InvalidKey));
        for (member, value, expected) in [
            ("reads", json!([1]), Unverified::Changed),
            ("added", json!(true), Unverified::Changed),
            ("signature", json!("a.b.c"), Unverified::OtherKey),
            ("signature", json!(""), Unverified::OtherKey),
        ] {
            let mut changed = document.clone();
            changed[member] = value;
            assert_eq!(verify(&changed, &key), Err(expected), "{member}");
        }
    }
}
