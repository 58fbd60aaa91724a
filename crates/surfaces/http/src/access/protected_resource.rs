//! The node as an OAuth resource server: the metadata that leads clients to the issuer (RFC 9728).
//!
//! Without an issuer there is no metadata and no challenge names any, so a client with a static
//! token never begins an OAuth flow.

use acquaint_node::config::OAuthConfig;
use axum::http::header::WWW_AUTHENTICATE;
use axum::http::{HeaderValue, Uri};
use axum::response::Response;
use serde_json::{Value, json};

/// The description of the node for OAuth clients.
pub(crate) struct ProtectedResource {
    /// The metadata document.
    pub(crate) metadata: Value,
    /// The address of the document.
    address: String,
    /// The scopes that a client should request, separated by spaces.
    scopes: String,
    /// The text that the issuer has before the name of each scope.
    prefix: String,
}

impl ProtectedResource {
    /// The description, if an issuer is configured.
    pub(crate) fn of(config: &OAuthConfig) -> Option<Self> {
        let resource: Uri = config.resource.parse().ok().filter(|_| config.is_enabled())?;
        let (scheme, host) = (resource.scheme()?, resource.authority()?);
        let path = resource.path().trim_end_matches('/');
        let prefix = &config.scope_prefix;
        let scopes: Vec<String> =
            config.scopes.iter().map(|scope| format!("{prefix}{}", scope.as_str())).collect();
        Some(Self {
            metadata: json!({
                "resource": config.resource,
                "resource_name": "Acquaint",
                "authorization_servers": [config.issuer],
                "scopes_supported": scopes,
                "bearer_methods_supported": ["header"],
            }),
            address: format!("{scheme}://{host}/.well-known/oauth-protected-resource{path}"),
            scopes: scopes.join(" "),
            prefix: prefix.clone(),
        })
    }

    /// Adds the issuer's names of the scopes, and the metadata, to a challenge for a bearer token.
    pub(crate) fn complete_challenge(&self, response: &mut Response) {
        let Some(challenge) = response.headers_mut().get_mut(WWW_AUTHENTICATE) else { return };
        let (text, prefix) = (challenge.to_str().unwrap_or_default(), &self.prefix);
        let start = match text.split_once(r#" scope=""#) {
            Some((error, lacking)) => {
                format!(r#"{error} scope="{prefix}{}"#, lacking.replace(' ', &format!(" {prefix}")))
            }
            None if text == "Bearer" => format!(r#"Bearer scope="{}""#, self.scopes),
            None if text.starts_with("Bearer") => format!(r#"{text}, scope="{}""#, self.scopes),
            None => return,
        };
        let complete = format!(r#"{start}, resource_metadata="{}""#, self.address);
        if let Ok(complete) = HeaderValue::try_from(complete) {
            *challenge = complete;
        }
    }
}
