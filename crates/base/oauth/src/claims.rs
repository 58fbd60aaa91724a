//! The audience and the scopes of a token, in the claims where its issuer has them.

use std::collections::BTreeSet;

use jsonwebtoken::errors::ErrorKind;
use serde_json::Value;

/// The audience that Keycloak gives to tokens for which none was configured.
const DEFAULT_AUDIENCE: &str = "account";

/// The claim with the app roles of Entra ID. A person's roles are in the tokens of every client,
/// and in ID tokens, so they do not say what the holder of a token may do.
const APP_ROLES: &str = "roles";

/// The form of the tokens of an issuer.
#[derive(Debug)]
pub struct TokenForm {
    /// The values of `aud` that name this resource.
    pub audiences: BTreeSet<String>,
    /// The clients whose tokens need no audience.
    pub clients: BTreeSet<String>,
    /// The claims with scopes. A dot leads into an object.
    pub scope_claims: BTreeSet<String>,
    /// The text before the name of a scope. A token for one of the audiences can leave it out.
    pub scope_prefix: String,
}

/// The claims of a valid token.
#[derive(Debug)]
pub struct Grant {
    /// The person or program that the token was issued for.
    pub subject: String,
    /// The end of the token, in seconds since 1970.
    pub exp: u64,
    /// Whether the claims show that the subject is a program. In doubt it is a person.
    pub is_of_program: bool,
    scopes: Vec<String>,
}

impl Grant {
    /// Whether the token has a scope.
    pub fn has_scope(&self, name: &str) -> bool {
        self.scopes.iter().any(|scope| scope == name)
    }
}

impl TokenForm {
    /// The grant in verified claims, if they are meant for this resource.
    pub(crate) fn grant(&self, claims: &Value) -> Result<Grant, ErrorKind> {
        let is_in = |known: &BTreeSet<String>, claim: &Value| {
            claim.as_str().is_some_and(|text| known.contains(text))
        };
        let audiences = items(&claims["aud"]);
        let is_addressed = audiences.iter().any(|one| is_in(&self.audiences, one));
        // A token for another resource is not accepted from any client.
        let is_of_client = audiences.iter().all(|one| one == DEFAULT_AUDIENCE)
            && is_in(&self.clients, claims.get("client_id").unwrap_or(&claims["azp"]));
        if !is_addressed && !is_of_client {
            return Err(ErrorKind::InvalidAudience);
        }
        let mut scopes = Vec::new();
        let paths = self
            .scope_claims
            .iter()
            .filter(|path| *path != APP_ROLES || !is_of_entra_person(claims));
        for claim in paths.filter_map(|path| nested(claims, path)) {
            let words: Vec<&str> = match claim {
                Value::String(words) => words.split(' ').collect(),
                list => items(list).iter().filter_map(Value::as_str).collect(),
            };
            for word in words {
                let name = word.strip_prefix(&self.scope_prefix).or(is_addressed.then_some(word));
                scopes.extend(name.map(str::to_owned));
            }
        }
        let subject = claims["sub"].as_str().ok_or(ErrorKind::InvalidSubject)?.to_owned();
        let exp = claims["exp"].as_u64().unwrap_or_default();
        Ok(Grant { subject, exp, is_of_program: is_of_program(claims), scopes })
    }
}

/// Whether a client has got the token for itself.
///
/// Its subject is then the client (RFC 9068, and `cid` at Okta), or its object id at Entra ID.
/// Auth0 names the grant, and Keycloak has a service account for each client.
fn is_of_program(claims: &Value) -> bool {
    let is_subject = |name: &str| claims.get(name) == Some(&claims["sub"]);
    let client = claims["azp"].as_str().map(str::to_lowercase);
    let user = claims["preferred_username"].as_str();
    let account = user.and_then(|name| name.strip_prefix("service-account-"));
    ["client_id", "azp", "cid", "oid"].into_iter().any(is_subject)
        || claims["gty"] == "client-credentials"
        || account.is_some() && account == client.as_deref()
}

/// Whether Entra ID has issued the token for a person. The subject of a program is its object id.
/// An ID token can lack the object id, but has the token id `uti`.
fn is_of_entra_person(claims: &Value) -> bool {
    match claims.get("oid") {
        Some(object_id) => *object_id != claims["sub"],
        None => claims.get("uti").is_some(),
    }
}

/// The items of a claim that is a list, one value, or absent.
fn items(claim: &Value) -> &[Value] {
    match claim {
        Value::Array(list) => list,
        Value::Null => &[],
        one => std::slice::from_ref(one),
    }
}

/// The claim at a path. A name can have dots of its own, as a URL has.
fn nested<'a>(claims: &'a Value, path: &str) -> Option<&'a Value> {
    let inside = |(dot, _)| nested(claims.get(&path[..dot])?, &path[dot + 1..]);
    claims.get(path).or_else(|| path.match_indices('.').find_map(inside))
}
