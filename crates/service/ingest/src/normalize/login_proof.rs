//! The proof of the login in a public message, `context.identityHash`.
//!
//! - A server of the workspace computes the hash of `userId` under an identity secret, after the
//!   customer has logged in. The page adds the hash to its messages.
//! - The proof covers `userId` alone. A message with another login has no valid proof, because the
//!   hash does not say that both belong together. An alias has none for the same reason.

use acquaint_access::Workspace;
use acquaint_api::tracking::{Message, MessageKind};
use acquaint_profile::{Identifier, Identifiers};

const LOGIN: &str = "user_id";

/// Whether a message proves its login. `None` if it has no login or no hash.
pub(crate) fn is_valid(
    workspace: &Workspace,
    message: &Message,
    identifiers: &Identifiers,
) -> Option<bool> {
    let (user_id, hash) = (message.user_id.as_ref()?, message.identity_hash.as_ref()?);
    let is_valid = message.kind != MessageKind::Alias
        && is_only_login(workspace, user_id, identifiers)
        && workspace.identity_secrets.iter().any(|secret| secret.proves(user_id, hash));
    Some(is_valid)
}

/// Whether `user_id` is a login, and the only one among the identifiers. A placeholder such as
/// `guest` is none, and the message can name another login beside it.
fn is_only_login(workspace: &Workspace, user_id: &str, identifiers: &Identifiers) -> bool {
    let mut logins = identifiers.iter().filter(|one| one.namespace.as_str() == LOGIN);
    let (Some(login), None) = (logins.next(), logins.next()) else {
        return false;
    };
    let spec = workspace.namespaces.get(LOGIN).map(|(_, spec)| spec);
    spec.is_some_and(|spec| Identifier::parse(spec, user_id).is_ok_and(|own| own == *login))
}
