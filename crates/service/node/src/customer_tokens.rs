//! Tokens for one customer. Nothing is stored: a token has its grant, encrypted.
//!
//! ```text
//! acqc_ base64url( workspace | nonce | ChaCha20-Poly1305( grant ) )
//! ```
//!
//! - The key follows from the secret of the workspace, so every node can open a token.
//! - Each request authenticates the parent again. A token thus ends with it, and never has more.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::{Action, Caller, Confinement, Disclosure, Scope, Workspace, now};
use acquaint_api::audit::Surface;
use acquaint_api::keys::customer_tokens::{
    CUSTOMER_TOKEN_ID_PREFIX, CUSTOMER_TOKEN_PREFIX, CUSTOMER_TOKEN_SECONDS_DEFAULT,
    CUSTOMER_TOKEN_SECONDS_MAX, CustomerTokenBody, CustomerTokenRequest,
};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::profile_key;
use acquaint_error::Error;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::KeyDigest;
use bincode::config::standard;
use bincode::serde::{decode_from_slice, encode_to_vec};
use data_encoding::{BASE64URL_NOPAD, HEXLOWER};
use parking_lot::RwLock;
use rand::RngExt;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hmac;
use serde::{Deserialize, Serialize};

use crate::Node;

/// The scopes that such a token can have.
const SCOPES: [Scope; 3] = [Scope::ProfilesRead, Scope::ProfilesMasked, Scope::Ingest];
/// It separates the key from all other uses of a workspace's secret, and names the form of a grant.
const KEY_LABEL: &[u8] = b"acquaint customer token 2";

/// The content of a token.
#[derive(Serialize, Deserialize)]
struct Grant {
    parent: Parent,
    customer: String,
    purpose: Option<String>,
    /// Whether it has each of [`SCOPES`].
    scopes: [bool; SCOPES.len()],
    until_ms: i64,
}

/// The credential that has requested a token.
#[derive(Serialize, Deserialize)]
enum Parent {
    /// An access key, by its digest.
    Key([u8; 32]),
    /// A token of the OAuth issuer.
    Issued(String),
    /// None, as the cluster has no keys.
    Open,
}

/// The key of each workspace that has used such a token. Deriving it takes longer than opening one.
#[derive(Default)]
pub(crate) struct TokenKeys(RwLock<BTreeMap<WorkspaceId, Arc<LessSafeKey>>>);

impl TokenKeys {
    fn of(&self, workspace: &Workspace) -> Option<Arc<LessSafeKey>> {
        if let Some(known) = self.0.read().get(&workspace.id) {
            return Some(Arc::clone(known));
        }
        let secret = hmac::Key::new(hmac::HMAC_SHA256, workspace.secret.bytes());
        let key = UnboundKey::new(&CHACHA20_POLY1305, hmac::sign(&secret, KEY_LABEL).as_ref());
        let key = Arc::new(LessSafeKey::new(key.ok()?));
        self.0.write().insert(workspace.id, Arc::clone(&key));
        Some(key)
    }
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
                Parent::Key(KeyDigest::of(token).0)
            }
            Some(token) if self.issuer.is_some() => Parent::Issued(token.to_owned()),
            _ => Parent::Open,
        };
        let mut grant = Grant::new(parent, caller, request)?;
        grant.until_ms = grant.until_ms.min(self.expiry_of(&grant.parent).unwrap_or(i64::MAX));
        let nonce = rand::rng().random();
        let holder = grant.holder(caller.clone(), nonce)?;
        // An unknown purpose, or one of several that is not named, would fail each read.
        Disclosure::to(&holder, &workspace)?;
        let key = profile_key(&grant.customer)?;
        self.reads
            .read(&holder, Action::CreateCustomerToken, move |context| context.vertex(&key))
            .await?;
        let mut body = CustomerTokenBody::default();
        (body.id, body.token) =
            (token_id(nonce), grant.sealed(&self.token_keys, &workspace, nonce)?);
        body.expires_at = Timestamp(grant.until_ms).to_string();
        body.scopes = grant.scopes().map(|scope| scope.as_str().to_owned()).collect();
        body.purpose = holder.purposes.first().cloned();
        Ok(body)
    }

    /// The time at which a parent expires, in milliseconds since 1970.
    fn expiry_of(&self, parent: &Parent) -> Option<i64> {
        match parent {
            Parent::Key(digest) => self.local.workspaces().expiry_of(KeyDigest(*digest)),
            Parent::Issued(token) => {
                let seconds = self.issuer.as_ref()?.verify(token).ok()?.exp;
                i64::try_from(seconds).ok()?.checked_mul(1_000)
            }
            Parent::Open => None,
        }
    }

    /// The caller with a token for one customer, while it and its parent are valid.
    pub(crate) fn holder_of_customer_token(&self, token: &str) -> Option<Caller> {
        let text = token.strip_prefix(CUSTOMER_TOKEN_PREFIX)?;
        let mut bytes = BASE64URL_NOPAD.decode(text.as_bytes()).ok()?;
        let (workspace, rest) = bytes.split_first_chunk_mut()?;
        let (nonce, sealed) = rest.split_first_chunk_mut::<NONCE_LEN>()?;
        let workspace = self.local.workspaces().get(WorkspaceId(u32::from_be_bytes(*workspace)))?;
        let opened = self.token_keys.of(&workspace)?.open_in_place(
            Nonce::assume_unique_for_key(*nonce),
            Aad::empty(),
            sealed,
        );
        let (grant, _): (Grant, _) = decode_from_slice(opened.ok()?, standard()).ok()?;
        let parent = match &grant.parent {
            Parent::Key(digest) => self.local.workspaces().holder_of_digest(KeyDigest(*digest)),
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
            scopes: SCOPES.map(|scope| scopes.contains(&scope)),
            until_ms: now().0 + i64::from(seconds) * 1_000,
        })
    }

    fn scopes(&self) -> impl Iterator<Item = Scope> {
        SCOPES.into_iter().zip(self.scopes).filter_map(|(scope, has)| has.then_some(scope))
    }

    /// The caller with this grant. Fails if the parent lacks any of it.
    fn holder(&self, parent: Caller, nonce: [u8; NONCE_LEN]) -> Result<Caller, Error> {
        for scope in self.scopes() {
            let is_held = match scope {
                Scope::ProfilesMasked => parent.may(Scope::ProfilesRead),
                // A parent that demands proof loses nothing: such a token always does.
                Scope::ProfilesRead => parent.may(scope) && !parent.is_masked(),
                scope => parent.may(scope),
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
            scopes: Arc::new(self.scopes().collect()),
            surface: Surface::CustomerToken,
            confinement: Some(Arc::new(confinement)),
            proof: None,
            ..parent.for_purpose(self.purpose.as_deref())?
        })
    }

    fn sealed(
        &self,
        keys: &TokenKeys,
        workspace: &Workspace,
        nonce: [u8; NONCE_LEN],
    ) -> Result<String, Error> {
        let seal = || {
            let (mut bytes, unique) =
                (encode_to_vec(self, standard()).ok()?, Nonce::assume_unique_for_key(nonce));
            keys.of(workspace)?.seal_in_place_append_tag(unique, Aad::empty(), &mut bytes).ok()?;
            Some([&workspace.id.0.to_be_bytes()[..], &nonce, &bytes].concat())
        };
        let bytes =
            seal().ok_or_else(|| Error::refused(ErrorCode::Internal, "cannot seal the token"))?;
        Ok(format!("{CUSTOMER_TOKEN_PREFIX}{}", BASE64URL_NOPAD.encode(&bytes)))
    }
}

fn token_id(nonce: [u8; NONCE_LEN]) -> String {
    let mut id = String::with_capacity(3 + 2 * NONCE_LEN);
    id.push_str(CUSTOMER_TOKEN_ID_PREFIX);
    HEXLOWER.encode_append(&nonce, &mut id);
    id
}
