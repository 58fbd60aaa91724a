//! Checks the workspaces of a configuration: unique names and keys, valid secrets, rules and
//! privacy policies.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{Interaction, Namespaces};

use super::access::{TrustClass, WorkspaceConfig};

/// The minimum length of an identity secret. A visitor knows the hash of an own login, and can
/// search for a short secret offline.
pub const IDENTITY_SECRET_CHARACTERS_MIN: usize = 32;

/// The longest name of a connector. It is a part of each message id.
const CONNECTOR_NAME_BYTES_MAX: usize = 32;

/// A key of the configuration, and the reason to reject its value.
type Problem = (&'static str, String);

/// Checks all workspaces.
pub(crate) fn check(workspaces: &[WorkspaceConfig]) -> Result<(), Problem> {
    let mut names = BTreeSet::new();
    let mut secrets = BTreeSet::new();
    for workspace in workspaces {
        let name = &workspace.name;
        if !names.insert(name) {
            return Err(("workspace", format!("two workspaces are named `{name}`")));
        }
        check_secrets(workspace)?;
        check_rules(workspace)?;
        check_sources(workspace)?;
        check_connectors(workspace)?;
        let invalid =
            |reason| ("aliases", format!("invalid aliases of workspace `{name}`: {reason}"));
        workspace.aliases.check().map_err(invalid)?;
        let invalid =
            |reason| ("opt_outs", format!("invalid opt-outs of workspace `{name}`: {reason}"));
        workspace.opt_outs.check().map_err(invalid)?;
        let invalid = |reason| {
            (
                "consent_purposes",
                format!("invalid consent purposes of workspace `{name}`: {reason}"),
            )
        };
        workspace.check_consent_purposes().map_err(invalid)?;
        let invalid = |reason| {
            ("trait_rules", format!("invalid trait rules of workspace `{name}`: {reason}"))
        };
        crate::trait_rules::check(&workspace.trait_rules).map_err(invalid)?;
        for secret in workspace.credentials() {
            if !secrets.insert(secret.expose()) {
                let message = format!(
                    "a key, token or identity secret of workspace `{name}` is used twice: generate \
                     a new one, as with `openssl rand -hex 32`"
                );
                return Err(("workspace", message));
            }
        }
    }
    Ok(())
}

fn check_secrets(workspace: &WorkspaceConfig) -> Result<(), Problem> {
    let name = &workspace.name;
    if workspace.secret.is_some() && workspace.secret_bytes().is_none() {
        let message = format!(
            "invalid secret of workspace `{name}`: expected 64 hexadecimal digits, as from `openssl rand -hex 32`"
        );
        return Err(("secret", message));
    }
    let min = IDENTITY_SECRET_CHARACTERS_MIN;
    for (number, secret) in (1..).zip(&workspace.identity_secrets) {
        if secret.expose().chars().count() < min {
            let message = format!(
                "identity secret {number} of workspace `{name}` is too short: expected at least {min} characters, as from `openssl rand -hex 32`"
            );
            return Err(("identity_secrets", message));
        }
    }
    Ok(())
}

/// Checks the privacy policy, and the configured purposes that it must have.
fn check_privacy(workspace: &WorkspaceConfig, namespaces: &Namespaces) -> Result<(), Problem> {
    let Some(file) = &workspace.privacy else {
        return Ok(());
    };
    let invalid = |message: String| {
        let path = file.path().display();
        ("privacy", format!("{path} of workspace `{}`: {message}", workspace.name))
    };
    let policy = file.policy(namespaces).map_err(invalid)?;
    let of_tokens = workspace.tokens.iter().flat_map(|token| &token.purposes);
    let of_connectors = workspace.connectors.iter().flat_map(|connector| &connector.purpose);
    let of_model = workspace.annotation.iter().flat_map(|annotation| &annotation.purpose);
    let mut purposes = of_tokens.chain(of_connectors).chain(of_model);
    purposes.try_for_each(|purpose| policy.check(purpose)).map_err(invalid)
}

/// Checks the namespaces, and the files that refer to them.
fn check_rules(workspace: &WorkspaceConfig) -> Result<(), Problem> {
    let name = &workspace.name;
    let namespaces = workspace.all_namespaces();
    let namespaces = namespaces.map_err(|error| {
        let message = format!("invalid namespaces of workspace `{name}`: {error}");
        ("workspace", message)
    })?;
    check_privacy(workspace, &namespaces)?;
    let Some(file) = &workspace.identity_rules else {
        return Ok(());
    };
    let rules = file.rules(&namespaces);
    rules.map(drop).map_err(|error| {
        let path = file.path().display();
        let message = format!("{path} of workspace `{name}`: {error}");
        ("identity_rules", message)
    })
}

/// Checks the names of connectors. Each is a source of its own.
fn check_connectors(workspace: &WorkspaceConfig) -> Result<(), Problem> {
    let keys = workspace.write_keys.iter().map(|key| key.name.clone());
    let tokens = workspace.tokens.iter().map(|token| token.author());
    let mut sources: BTreeSet<String> = keys.chain(tokens).collect();
    let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-');
    for connector in &workspace.connectors {
        let (name, max) = (&connector.name, CONNECTOR_NAME_BYTES_MAX);
        let problem = if !(1..=max).contains(&name.len()) || !name.bytes().all(is_allowed) {
            format!("an invalid name: expected 1 to {max} lower-case letters, digits, `_` or `-`")
        } else if !sources.insert(name.clone()) {
            "the name of a key, a token or another connector: choose another name".to_owned()
        } else {
            continue;
        };
        let message = format!("connector `{name}` of workspace `{}` has {problem}", workspace.name);
        return Err(("workspace", message));
    }
    Ok(())
}

/// Checks the names of keys and tokens. The name is the source of messages and the author of facts,
/// so keys that share one must have the same trust.
fn check_sources(workspace: &WorkspaceConfig) -> Result<(), Problem> {
    let keys = (1..).zip(&workspace.write_keys);
    let keys = keys.map(|(number, entry)| ("write_key", number, entry.trust, entry.name.clone()));
    let tokens = (1..).zip(&workspace.tokens);
    let tokens =
        tokens.map(|(number, entry)| ("token", number, TrustClass::Server, entry.author()));
    let mut names = BTreeMap::new();
    for (kind, number, trust, name) in keys.chain(tokens) {
        let max = Interaction::SOURCE_BYTES_MAX;
        let problem = if name.len() > max {
            format!("has an invalid name `{name}`: expected 1 to {max} bytes")
        } else if *names.entry(name.clone()).or_insert(trust) != trust {
            format!("has the name `{name}` of a key with another trust: choose another name")
        } else {
            continue;
        };
        let message = format!("{kind} {number} of workspace `{}` {problem}", workspace.name);
        return Err(("workspace", message));
    }
    Ok(())
}
