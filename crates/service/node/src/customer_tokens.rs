//! Tokens for one customer. Nothing is stored: a token has its grant, encrypted.
//!
//! ```text
//! acqc_ base64url( workspace | nonce | ChaCha20-Poly1305( grant as JSON ) )
//! ```
//!
//! - The key follows from the secret of the workspace, so every node can open a token.
//! - Each request authenticates the parent again. A token thus ends with it, and never has more.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Confinement, Disclosure, Scope, Workspace, now};
use acquaint_api::keys::customer_tokens::{
    CUSTOMER_TOKEN_PREFIX, CUSTOMER_TOKEN_SECONDS_DEFAULT, CUSTOMER_TOKEN_SECONDS_MAX,
    CustomerTokenBody, CustomerTokenRequest,
};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_query::profile_key;
use acquaint_storage::KeyDigest;
use data_encoding::{BASE64URL_NOPAD, HEXLOWER};
use rand::Rng;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hmac;
use serde::{Deserialize, Serialize};

use crate::Node;

/// The scopes that such a token can have.
const SCOPES: [Scope; 3] = [Scope::ProfilesRead, Scope::ProfilesMasked, Scope::Ingest];
/// It separates the key from all other uses of a workspace's secret, and names the form of a grant.
const KEY_LABEL: &[u8] = b"acquaint customer token 1";

/// The content of a token.
#[derive(Serialize, Deserialize)]
struct Grant {
    parent: Parent,
    customer: String,
    purpose: Option<String>,
    scopes: BTreeSet<Scope>,
    until_ms: i64,
}

/// The credential that has requested a token.
#[derive(Serialize, Deserialize)]
enum Parent {
    /// An access key, by its digest in base64url.
    Key(String),
    /// A token of the OAuth issuer.
    Issued(String),
    /// None, as the cluster has no keys.
    Open,
}

impl Node {
    /// Creates a token for one customer. `bearer` is the token of the caller.
    pub(crate) async fn create_customer_token(
        &self,
        caller: &Caller,
        bearer: Option<&str>,
        request: &CustomerTokenRequest,
    ) -> Result<CustomerTokenBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let parent = match bearer {
            Some(token) if self.local.workspaces().holder_of_token(token).is_some() => {
                Parent::Key(BASE64URL_NOPAD.encode(&KeyDigest::of(token).0))
            }
            Some(token) if self.issuer.is_some() => Parent::Issued(token.to_owned()),
            _ => Parent::Open,
        };
        let (grant, nonce) = (Grant::new(parent, caller, request)?, rand::rng().random());
        let holder = grant.holder(caller.clone(), nonce)?;
        // An unknown purpose, or one of several that is not named, would fail each read.
        Disclosure::to(&holder, &workspace)?;
        let key = profile_key(&grant.customer)?;
        self.query
            .read(&holder, Action::CreateCustomerToken, move |_, context| context.vertex(&key))
            .await?;
        let mut body = CustomerTokenBody::default();
        (body.id, body.token) = (token_id(nonce), grant.sealed(&workspace, nonce)?);
        body.expires_at = Timestamp(grant.until_ms).to_string();
        body.scopes = grant.scopes.iter().map(|scope| scope.as_str().to_owned()).collect();
        body.purpose = holder.purposes.first().cloned();
        Ok(body)
    }

    /// The caller with a token for one customer, while it and its parent are valid.
    pub(crate) fn holder_of_customer_token(&self, token: &str) -> Option<Caller> {
        let text = token.strip_prefix(CUSTOMER_TOKEN_PREFIX)?;
        let mut bytes = BASE64URL_NOPAD.decode(text.as_bytes()).ok()?;
        let (workspace, rest) = bytes.split_first_chunk_mut()?;
        let (nonce, sealed) = rest.split_first_chunk_mut::<NONCE_LEN>()?;
        let workspace = self.local.workspaces().get(WorkspaceId(u32::from_be_bytes(*workspace)))?;
        let json = key(&workspace)?.open_in_place(
            Nonce::assume_unique_for_key(*nonce),
            Aad::empty(),
            sealed,
        );
        let grant: Grant = serde_json::from_slice(json.ok()?).ok()?;
        let parent = match &grant.parent {
            Parent::Key(digest) => {
                let digest = BASE64URL_NOPAD.decode(digest.as_bytes()).ok()?.try_into().ok()?;
                self.local.workspaces().holder_of_digest(KeyDigest(digest))
            }
            Parent::Issued(token) => self.holder_of_issued(token),
            Parent::Open => self.anonymous(),
        };
        let parent =
            parent.filter(|parent| parent.workspace == workspace.id && now().0 < grant.until_ms);
        grant.holder(parent?, *nonce).ok()
    }
}

impl Grant {
    fn new(parent: Parent, caller: &Caller, request: &CustomerTokenRequest) -> Result<Self, Error> {
        let invalid = |message: String| Error::refused(ErrorCode::InvalidRequest, message);
        let seconds = request.seconds.unwrap_or(CUSTOMER_TOKEN_SECONDS_DEFAULT);
        if !(1..=CUSTOMER_TOKEN_SECONDS_MAX).contains(&seconds) {
            return Err(invalid(format!(
                "`seconds` must be between 1 and {CUSTOMER_TOKEN_SECONDS_MAX}"
            )));
        }
        if matches!(profile_key(&request.customer)?, ProfileKey::Profile(_)) {
            let message = "`customer` must be an identifier: a profile id can pass to another person in an un-merge";
            return Err(invalid(message.to_owned()));
        }
        let expected = || SCOPES.map(Scope::as_str).join(", ");
        let scope = |name: &String| {
            let known = SCOPES.into_iter().find(|scope| scope.as_str() == name);
            known.ok_or_else(|| {
                invalid(format!(
                    "a token for one customer cannot have the scope `{name}`: expected {}",
                    expected()
                ))
            })
        };
        let scopes = match request.scopes.as_deref() {
            None if caller.is_masked() => BTreeSet::from([Scope::ProfilesMasked]),
            None => BTreeSet::from([Scope::ProfilesRead]),
            Some([]) => return Err(invalid(format!("`scopes` is empty: expected {}", expected()))),
            Some(names) => names.iter().map(scope).collect::<Result<_, _>>()?,
        };
        let (customer, purpose) = (request.customer.clone(), request.purpose.clone());
        Ok(Self {
            parent,
            customer,
            purpose,
            scopes,
            until_ms: now().0 + i64::from(seconds) * 1_000,
        })
    }

    /// The caller with this grant. Fails if the parent lacks any of it.
    fn holder(&self, parent: Caller, nonce: [u8; NONCE_LEN]) -> Result<Caller, Error> {
        for scope in &self.scopes {
            let is_held = match scope {
                Scope::ProfilesMasked => parent.may(Scope::ProfilesRead),
                scope => parent.scopes.contains(scope),
            };
            if !is_held {
                return Err(Error::refused(
                    ErrorCode::Forbidden,
                    format!("the token lacks the scope `{scope}`"),
                ));
            }
        }
        let confinement =
            Confinement { token_id: token_id(nonce), key: profile_key(&self.customer)? };
        Ok(Caller {
            scopes: Arc::new(self.scopes.clone()),
            confinement: Some(Arc::new(confinement)),
            ..parent.for_purpose(self.purpose.as_deref())?
        })
    }

    fn sealed(&self, workspace: &Workspace, nonce: [u8; NONCE_LEN]) -> Result<String, Error> {
        let seal = || {
            let (mut bytes, unique) =
                (serde_json::to_vec(self).ok()?, Nonce::assume_unique_for_key(nonce));
            key(workspace)?.seal_in_place_append_tag(unique, Aad::empty(), &mut bytes).ok()?;
            Some([&workspace.id.0.to_be_bytes()[..], &nonce, &bytes].concat())
        };
        let bytes =
            seal().ok_or_else(|| Error::refused(ErrorCode::Internal, "cannot seal the token"))?;
        Ok(format!("{CUSTOMER_TOKEN_PREFIX}{}", BASE64URL_NOPAD.encode(&bytes)))
    }
}

fn key(workspace: &Workspace) -> Option<LessSafeKey> {
    let secret = hmac::Key::new(hmac::HMAC_SHA256, workspace.secret.bytes());
    let key = UnboundKey::new(&CHACHA20_POLY1305, hmac::sign(&secret, KEY_LABEL).as_ref());
    key.ok().map(LessSafeKey::new)
}

fn token_id(nonce: [u8; NONCE_LEN]) -> String {
    format!("ct_{}", HEXLOWER.encode(&nonce))
}
