//! An authorization server, and the check of its tokens.

use std::sync::Arc;

use arc_swap::ArcSwap;
use jsonwebtoken::{Validation, decode, decode_header, get_current_timestamp};
use quick_cache::sync::Cache;
use ring::digest::{SHA256, digest};
use serde_json::Value;
use tokio::sync::Notify;

use crate::claims::{Grant, TokenForm};
use crate::discovery::{self, PublicKey};
use crate::{Error, verifier};

/// The accepted difference between the clocks of the issuer and of this machine.
const CLOCK_SKEW_SECONDS: u64 = 30;
/// Tokens that need no second check of the signature. It costs as much as several lookups.
const VERIFIED_TOKENS_MAX: usize = 4_096;

/// An authorization server that issues tokens for one resource.
pub struct Issuer {
    address: String,
    form: TokenForm,
    keys: ArcSwap<Keys>,
    unknown_key: Notify,
}

/// The published keys, with the tokens that they have verified.
struct Keys {
    published: Vec<PublicKey>,
    verified: Cache<Vec<u8>, Arc<Grant>>,
}

impl Keys {
    fn new(published: Vec<PublicKey>) -> Arc<Self> {
        Arc::new(Self { published, verified: Cache::new(VERIFIED_TOKENS_MAX) })
    }
}

impl Issuer {
    /// An issuer without keys. It rejects all tokens until [`Issuer::read_keys`] has succeeded.
    pub fn new(address: &str, form: TokenForm) -> Self {
        // An error means that it is installed already.
        let _ = verifier::PROVIDER.install_default();
        Self {
            address: address.to_owned(),
            form,
            keys: ArcSwap::new(Keys::new(Vec::new())),
            unknown_key: Notify::new(),
        }
    }

    /// Replaces the keys by those that the issuer publishes now.
    ///
    /// # Errors
    ///
    /// Fails if a document of the issuer cannot be read. The keys are unchanged then.
    pub async fn read_keys(&self) -> Result<(), Error> {
        self.keys.store(Keys::new(discovery::keys(&self.address).await?));
        Ok(())
    }

    /// Completes when a token has named an unknown key, which may be a new one.
    pub async fn unknown_key(&self) {
        self.unknown_key.notified().await;
    }

    /// Checks a token.
    ///
    /// # Errors
    ///
    /// Fails unless this issuer has signed the token for this resource and the present time.
    pub fn verify(&self, token: &str) -> Result<Arc<Grant>, Error> {
        let (keys, hash) = (self.keys.load(), digest(&SHA256, token.as_bytes()));
        let verified = keys.verified.get(hash.as_ref());
        if let Some(grant) = verified.filter(|grant| get_current_timestamp() < grant.exp) {
            return Ok(grant);
        }
        let header = decode_header(token)?;
        let is_named = |key: &&PublicKey| header.kid.is_none() || key.id == header.kid;
        let Some(PublicKey { key, .. }) = keys.published.iter().find(is_named) else {
            self.unknown_key.notify_one();
            return Err(if keys.published.is_empty() { Error::NoKeys } else { Error::UnknownKey });
        };
        let mut validation = Validation::new_for_family(key.family());
        validation.set_issuer(&[&self.address]);
        // The form decides on the audience.
        validation.validate_aud = false;
        validation.set_required_spec_claims(&["exp", "iss", "sub"]);
        validation.validate_nbf = true;
        validation.leeway = CLOCK_SKEW_SECONDS;
        let claims = decode::<Value>(token, key, &validation)?.claims;
        let grant = Arc::new(self.form.grant(&claims).map_err(|kind| Error::Token(kind.into()))?);
        keys.verified.insert(hash.as_ref().to_vec(), Arc::clone(&grant));
        Ok(grant)
    }
}
