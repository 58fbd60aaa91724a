//! Access keys, which are changed at run time.
//!
//! - The response to a creation or a rotation is the only place that shows the secret.
//! - The holder of `keys:admin` can grant every scope of its workspace. Only a holder of
//!   `cluster:admin` can grant that scope.
//! - The last key that can create others cannot be revoked.
//! - Requests without a key are accepted until the cluster has any key. The first one comes with a
//!   token that can do everything, so that its author is not locked out.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::{Action, Caller, Operation, Scope, now};
use acquaint_api::ErrorCode;
use acquaint_api::audit::Surface;
use acquaint_api::keys::{
    AdministratorBody, KeyBody, KeyKind, KeySecretBody, KeyState, KeysBody, NewKeyBody,
    RotateKeyBody,
};
use acquaint_api::limits::{KEY_NAME_BYTES_MAX, KEY_PURPOSES_MAX};
use acquaint_config::{IDENTITY_SECRET_CHARACTERS_MIN, Secret};
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_profile::{IdentitySecret, Interaction, Timestamp, WorkspaceId};
use acquaint_replica::proposals::accepted;
use acquaint_storage::KeyDigest;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{AccessKeyRow, AccessRight};
use data_encoding::HEXLOWER;
use rand::RngExt;

use crate::Node;
use crate::authentication::ANONYMOUS;

/// The label of the token that comes with the first key.
const ADMINISTRATOR: &str = "Administrator";
/// The validity of a token for the recovery of access.
const RECOVERY_VALID_SECONDS: u32 = 86_400;

/// A key that is not stored yet.
struct NewKey {
    row: AccessKeyRow,
    secret: String,
}

impl NewKey {
    fn entry(&self) -> (KeyDigest, AccessKeyRow) {
        (KeyDigest::of(&self.secret), self.row.clone())
    }
}

impl Node {
    /// The access keys of the caller's workspace, without their secrets.
    pub async fn list_keys(&self, caller: &Caller) -> Result<KeysBody, Error> {
        let keys = async { Ok(self.keys(caller)) };
        self.audit.audited_read(caller, Action::ListKeys, keys).await
    }

    fn keys(&self, caller: &Caller) -> KeysBody {
        let mut by_id: BTreeMap<String, Vec<AccessKeyRow>> = BTreeMap::new();
        for (_, row) in self.local.workspaces().access_keys(caller.workspace) {
            by_id.entry(row.id.clone()).or_default().push(row);
        }
        let now = now().0;
        KeysBody { keys: by_id.values().filter_map(|rows| body(rows, now)).collect() }
    }

    /// Creates an access key. Every node accepts it as soon as it has applied the command.
    pub async fn create_key(
        &self,
        caller: &Caller,
        request: &NewKeyBody,
    ) -> Result<KeySecretBody, Error> {
        let new = self.new_key(caller, request)?;
        let is_lasting_administrator = request.valid_seconds.is_none()
            && request.scopes.iter().any(|scope| scope == Scope::ClusterAdmin.as_str());
        if caller.source == ANONYMOUS && self.anonymous().is_some() && !is_lasting_administrator {
            return self.create_first_key(caller, new).await;
        }
        let (secret, key) = new.entry();
        let command = RegistryCommand::CreateAccessKey { secret, key };
        self.change_key(caller, Action::CreateKey.on(&new.row.id), command).await?;
        Ok(KeySecretBody {
            key: self.key(caller, &new.row.id)?,
            secret: new.secret,
            administrator: None,
        })
    }

    /// Closes an open cluster with a key and a token that can do everything. One command adds both,
    /// so no failure leaves the cluster closed without the token.
    async fn create_first_key(&self, caller: &Caller, new: NewKey) -> Result<KeySecretBody, Error> {
        let mut administrator = self.new_key(caller, &unrestricted_token(ADMINISTRATOR, None))?;
        if administrator.row.id == new.row.id {
            administrator.row.id.push_str("-2");
        }
        let command = RegistryCommand::ImportAccessKeys(vec![new.entry(), administrator.entry()]);
        self.change_key(caller, Action::CreateKey.on(&new.row.id), command).await?;
        if self.authenticate_token(&administrator.secret).is_none() {
            return Err(Error::conflict(
                "cannot create the first key: another request has just created one",
            ));
        }
        Ok(KeySecretBody {
            key: self.key(caller, &new.row.id)?,
            secret: new.secret,
            administrator: Some(AdministratorBody {
                id: administrator.row.id,
                secret: administrator.secret,
            }),
        })
    }

    /// Checks a request, and gives its key an id and a secret.
    fn new_key(&self, caller: &Caller, request: &NewKeyBody) -> Result<NewKey, Error> {
        if request.valid_seconds.is_some() {
            self.local.clock().check("create a key that expires")?;
        }
        // A rotation takes the secret with the latest time for the present one.
        let now = self.local.clock().steady().0;
        let secret = match &request.secret {
            Some(secret) => checked_secret(request.kind, secret)?,
            None => new_secret(request.kind),
        };
        let right = right(caller, request, &secret)?;
        if request.name.is_empty() || request.name.len() > KEY_NAME_BYTES_MAX {
            return Err(invalid(format!(
                "invalid `name`: expected 1 to {KEY_NAME_BYTES_MAX} bytes"
            )));
        }
        let purposes = purposes(request)?;
        // Such a token would fail on each read.
        let policy = Arc::clone(&self.local.workspace(caller.workspace)?.privacy);
        purposes.iter().try_for_each(|purpose| policy.check(purpose)).map_err(invalid)?;
        let row = AccessKeyRow {
            name: request.name.clone(),
            purposes,
            messages_per_second: request.messages_per_second,
            created_ms: Some(now),
            expires_ms: request.valid_seconds.map(|seconds| now + i64::from(seconds) * 1_000),
            ..AccessKeyRow::new(caller.workspace, self.new_id(caller.workspace, request)?, right)
        };
        Ok(NewKey { row, secret })
    }

    /// Gives an access key a new secret. The earlier ones are accepted for a time.
    pub async fn rotate_key(
        &self,
        caller: &Caller,
        id: &str,
        request: &RotateKeyBody,
    ) -> Result<KeySecretBody, Error> {
        let known = self.key(caller, id)?;
        self.check_grant(caller, &known)?;
        if known.state == KeyState::Removed {
            return Err(Error::conflict(format!(
                "cannot rotate `{id}`: it was removed from the configuration"
            )));
        }
        self.local.clock().check("rotate a key")?;
        let secret = new_secret(known.kind);
        let at_ms = now().0;
        let rotation = RegistryCommand::RotateAccessKey {
            workspace: caller.workspace,
            id: id.to_owned(),
            secret: KeyDigest::of(&secret),
            identity_secret: (known.kind == KeyKind::Identity)
                .then(|| IdentitySecret::new(secret.as_str())),
            at_ms,
            until_ms: at_ms + i64::from(request.overlap_seconds) * 1_000,
        };
        self.change_key(caller, Action::RotateKey.on(id), rotation).await?;
        Ok(KeySecretBody { key: self.key(caller, id)?, secret, administrator: None })
    }

    /// Revokes an access key. Every node refuses it as soon as it has applied the command. Revoking
    /// it twice is not an error.
    pub async fn revoke_key(&self, caller: &Caller, id: &str) -> Result<(), Error> {
        let known = self.key(caller, id)?;
        self.check_grant(caller, &known)?;
        let can_create =
            |key: &KeyBody| key.state == KeyState::Valid && Scope::can_create_keys(&key.scopes);
        let others = self.keys(caller).keys;
        if can_create(&known) && !others.iter().any(|key| key.id != id && can_create(key)) {
            return Err(Error::conflict(format!(
                "cannot revoke `{id}`: it is the last key with the scope `keys:admin`; create another one first"
            )));
        }
        let revocation = RegistryCommand::RevokeAccessKey {
            workspace: caller.workspace,
            id: id.to_owned(),
            at_ms: now().0,
        };
        self.change_key(caller, Action::RevokeKey.on(id), revocation).await
    }

    /// Creates a token that can do everything, for the operator of this machine who has lost all
    /// others.
    pub async fn recover_keys(&self) -> Result<KeySecretBody, Error> {
        let Some(workspace) = self.local.workspaces().all().into_iter().next() else {
            return Err(Error::conflict("the cluster has no workspace yet"));
        };
        let caller = Caller {
            workspace: workspace.id,
            source: "recovery".to_owned(),
            trust: Trust::Server,
            scopes: Arc::new(BTreeSet::from([Scope::ClusterAdmin])),
            purposes: Arc::default(),
            messages_per_second: 0,
            reason: "all tokens are lost".to_owned(),
            surface: Surface::Api,
            confinement: None,
            proof: None,
        };
        let request = unrestricted_token("recovery", Some(RECOVERY_VALID_SECONDS));
        self.create_key(&caller, &request).await
    }

    async fn change_key(
        &self,
        caller: &Caller,
        operation: Operation,
        command: RegistryCommand,
    ) -> Result<(), Error> {
        let change = async { accepted(self.local.register(command).await?) };
        self.audit.audited_change(caller, operation, change).await
    }

    fn key(&self, caller: &Caller, id: &str) -> Result<KeyBody, Error> {
        let known = self.keys(caller).keys.into_iter().find(|key| key.id == id);
        known.ok_or_else(|| {
            let message = format!("unknown key `{id}`: GET /v1/keys lists the keys");
            Error::refused(ErrorCode::KeyNotFound, message)
        })
    }

    /// Refuses a caller that could use the key to obtain a scope that it may not grant.
    fn check_grant(&self, caller: &Caller, key: &KeyBody) -> Result<(), Error> {
        key.scopes.iter().try_for_each(|scope| may_grant(caller, scope).map(drop))
    }

    /// The id of a new key: the given one, or one derived from the label that no key has.
    fn new_id(&self, workspace: WorkspaceId, request: &NewKeyBody) -> Result<String, Error> {
        let max = Interaction::SOURCE_BYTES_MAX;
        let workspace_name = &self.local.workspace(workspace)?.name;
        let is_connector = |id: &str| self.connectors.find(workspace_name, id).is_some();
        if let Some(id) = &request.id {
            if id.is_empty() || id.len() > max {
                return Err(invalid(format!("invalid `id`: expected 1 to {max} bytes")));
            }
            if is_connector(id) {
                return Err(invalid(format!("invalid `id`: `{id}` is the name of a connector")));
            }
            return Ok(id.clone());
        }
        let keys = self.local.workspaces().access_keys(workspace);
        let taken: BTreeSet<&str> = keys.iter().map(|(_, row)| row.id.as_str()).collect();
        let base = slug(&request.name);
        let numbered = (2..).map(|number: usize| format!("{base}-{number}"));
        let mut ids = std::iter::once(base.clone()).chain(numbered);
        Ok(ids.find(|id| !taken.contains(id.as_str()) && !is_connector(id)).unwrap_or(base))
    }
}

/// The request for a token that can do everything.
fn unrestricted_token(name: &str, valid_seconds: Option<u32>) -> NewKeyBody {
    NewKeyBody {
        kind: KeyKind::Token,
        name: name.to_owned(),
        id: None,
        server: false,
        scopes: Scope::unrestricted().map(|scope| scope.as_str().to_owned()).collect(),
        purposes: Vec::new(),
        messages_per_second: 0,
        valid_seconds,
        secret: None,
    }
}

fn invalid(message: impl Into<String>) -> Error {
    Error::refused(ErrorCode::InvalidRequest, message)
}

/// The label in lower-case letters, digits and hyphens. Room for a number remains.
fn slug(name: &str) -> String {
    const CHARACTERS_MAX: usize = 40;
    let mut slug = String::new();
    for letter in name.chars().flat_map(char::to_lowercase) {
        if slug.len() == CHARACTERS_MAX {
            break;
        }
        match letter {
            'a'..='z' | '0'..='9' => slug.push(letter),
            _ if slug.ends_with('-') || slug.is_empty() => {}
            _ => slug.push('-'),
        }
    }
    let slug = slug.trim_end_matches('-');
    if slug.is_empty() { "key".to_owned() } else { slug.to_owned() }
}

/// A random secret. Its prefix lets scanners of source code find leaked keys.
fn new_secret(kind: KeyKind) -> String {
    let random: [u8; 24] = rand::rng().random();
    let prefix = match kind {
        KeyKind::Write => "acqw",
        KeyKind::Token => "acqt",
        KeyKind::Identity => "acqi",
    };
    format!("{prefix}_{}", HEXLOWER.encode(&random))
}

fn checked_secret(kind: KeyKind, secret: &str) -> Result<String, Error> {
    let min = match kind {
        KeyKind::Identity => IDENTITY_SECRET_CHARACTERS_MIN,
        KeyKind::Write | KeyKind::Token => Secret::CHARACTERS_MIN,
    };
    if secret.chars().count() < min || secret.trim() != secret {
        return Err(invalid(format!(
            "invalid `secret`: expected at least {min} characters, without spaces at the ends"
        )));
    }
    Ok(secret.to_owned())
}

fn right(caller: &Caller, request: &NewKeyBody, secret: &str) -> Result<AccessRight, Error> {
    if request.kind != KeyKind::Token && !request.scopes.is_empty() {
        return Err(invalid("only a token has `scopes`"));
    }
    Ok(match request.kind {
        KeyKind::Write if request.server => AccessRight::Write(Trust::Server),
        KeyKind::Write => AccessRight::Write(Trust::Public),
        KeyKind::Identity => AccessRight::VerifyLogins(IdentitySecret::new(secret)),
        KeyKind::Token => {
            let scopes = request.scopes.iter().map(|scope| may_grant(caller, scope));
            let scopes: BTreeSet<String> = scopes
                .map(|scope| scope.map(|scope| scope.as_str().to_owned()))
                .collect::<Result<_, _>>()?;
            if scopes.is_empty() {
                return Err(invalid(format!(
                    "a token needs `scopes`: expected some of {}",
                    names()
                )));
            }
            AccessRight::Token(scopes)
        }
    })
}

/// The scope with this name, if the caller may grant it.
fn may_grant(caller: &Caller, name: &str) -> Result<Scope, Error> {
    let Some(scope) = Scope::ALL.into_iter().find(|scope| scope.as_str() == name) else {
        return Err(invalid(format!("unknown scope `{name}`: expected {}", names())));
    };
    if scope == Scope::ClusterAdmin && !caller.may(scope) {
        let message = format!("only a token with the scope `{scope}` can grant it");
        return Err(Error::refused(ErrorCode::Forbidden, message));
    }
    Ok(scope)
}

fn names() -> String {
    Scope::ALL.map(Scope::as_str).join(", ")
}

fn purposes(request: &NewKeyBody) -> Result<BTreeSet<String>, Error> {
    if request.kind != KeyKind::Token && !request.purposes.is_empty() {
        return Err(invalid("only a token has `purposes`"));
    }
    let is_valid = |name: &String| !name.is_empty() && name.len() <= KEY_NAME_BYTES_MAX;
    if request.purposes.len() > KEY_PURPOSES_MAX || !request.purposes.iter().all(is_valid) {
        return Err(invalid(format!(
            "invalid `purposes`: expected at most {KEY_PURPOSES_MAX} names of 1 to {KEY_NAME_BYTES_MAX} bytes"
        )));
    }
    Ok(request.purposes.iter().cloned().collect())
}

/// The description of a key, given the rows of its secrets.
fn body(rows: &[AccessKeyRow], now_ms: i64) -> Option<KeyBody> {
    let newest = AccessKeyRow::present(rows)?;
    let secrets = rows.iter().filter(|row| row.is_valid(now_ms)).count();
    let (kind, trust, scopes) = match &newest.right {
        AccessRight::Write(trust) => (KeyKind::Write, *trust, Vec::new()),
        AccessRight::Token(scopes) => {
            (KeyKind::Token, Trust::Server, scopes.iter().cloned().collect())
        }
        AccessRight::VerifyLogins(_) => (KeyKind::Identity, Trust::Public, Vec::new()),
    };
    let is_removed = secrets == 0 && rows.iter().any(AccessKeyRow::is_removed);
    let time = |ms: Option<i64>| ms.map(|ms| Timestamp(ms).to_string());
    Some(KeyBody {
        id: newest.id.clone(),
        name: newest.name.clone(),
        kind,
        state: match (newest.revoked_ms, secrets) {
            (Some(_), _) => KeyState::Revoked,
            (None, 0) if is_removed => KeyState::Removed,
            (None, 0) => KeyState::Expired,
            (None, _) => KeyState::Valid,
        },
        trust: if trust == Trust::Public { "public" } else { "server" }.to_owned(),
        scopes,
        purposes: newest.purposes.iter().cloned().collect(),
        messages_per_second: newest.messages_per_second,
        secrets,
        created: time(newest.created_ms),
        expires: time(newest.expires_ms.filter(|_| !is_removed)),
        revoked: time(newest.revoked_ms),
        last_used: time(rows.iter().filter_map(|row| row.used_ms).max()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_derived_from_labels() {
        for (name, id) in [
            ("Web shop", "web-shop"),
            ("  POS -- Berlin (2) ", "pos-berlin-2"),
            ("Ä", "key"),
            ("---", "key"),
        ] {
            assert_eq!(slug(name), id, "{name}");
        }
        assert_eq!(slug(&"ab ".repeat(100)).len(), 40);
    }
}
