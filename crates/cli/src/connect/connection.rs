//! The node that a command sends its requests to, and the credentials.

use std::path::PathBuf;

use acquaint_api::{ErrorCode, ServiceError, Successors};
use acquaint_client::{Client, ClientCertificates, ClientError};
use clap::Args;

use super::Fault;
use crate::terminal::quoted;

/// The default address: a node on this machine.
pub(crate) const DEFAULT_URL: &str = "http://127.0.0.1:8080";

/// The node and the credentials.
#[derive(Debug, Args)]
pub(crate) struct Connection {
    /// Address of the node
    #[arg(
        long,
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_URL",
        default_value = DEFAULT_URL,
        value_name = "URL"
    )]
    url: String,
    /// Token of the API, if the node requires one; prefer the variable, since other users can see
    /// command lines
    #[arg(
        long,
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_TOKEN",
        hide_env_values = true,
        value_name = "TOKEN"
    )]
    token: Option<String>,
    /// File with the token, if no token is given
    #[arg(
        long = "token-file",
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_TOKEN_FILE",
        value_name = "FILE",
        value_parser = read_token
    )]
    token_of_file: Option<String>,
    /// Write key for imports, if the node requires one
    #[arg(
        long,
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_WRITE_KEY",
        hide_env_values = true,
        value_name = "KEY"
    )]
    write_key: Option<String>,
    /// Reason of the request, for the audit log; also that of a new fact or of new rules
    #[arg(long, global = true, help_heading = "Connection", value_name = "TEXT")]
    reason: Option<String>,
    #[command(flatten)]
    certificates: Certificates,
}

/// The certificate files for nodes with `https` addresses.
#[derive(Debug, Args)]
pub(crate) struct Certificates {
    /// Authorities that issue the certificates of the nodes (PEM); those of the system by default
    #[arg(
        long,
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_CA_FILE",
        value_name = "FILE"
    )]
    ca_file: Option<PathBuf>,
    /// Certificate of this client, if the nodes require one
    #[arg(
        long,
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_CLIENT_CERTIFICATE_FILE",
        value_name = "FILE"
    )]
    client_certificate_file: Option<PathBuf>,
    /// Private key of this certificate
    #[arg(
        long,
        global = true,
        help_heading = "Connection",
        env = "ACQUAINT_CLIENT_KEY_FILE",
        value_name = "FILE"
    )]
    client_key_file: Option<PathBuf>,
}

impl Connection {
    pub(crate) fn client(&self) -> Result<Client, ClientError> {
        self.client_of(&self.url)
    }

    /// A client of another node, with the same credentials.
    pub(crate) fn client_of(&self, url: &str) -> Result<Client, ClientError> {
        let certificates = ClientCertificates {
            ca_file: self.certificates.ca_file.clone(),
            certificate_file: self.certificates.client_certificate_file.clone(),
            key_file: self.certificates.client_key_file.clone(),
        };
        let client = Client::with_certificates(url, &certificates)?;
        let client = client.with_token(self.token.clone().or_else(|| self.token_of_file.clone()));
        Ok(client.with_write_key(self.write_key.clone()).with_reason(self.reason.as_deref()))
    }

    /// The reason of the request, or else this text.
    pub(crate) fn reason_or(&self, default: &str) -> String {
        self.reason.as_deref().unwrap_or(default).to_owned()
    }
}

/// The token in a file.
fn read_token(path: &str) -> Result<String, String> {
    let text = std::fs::read_to_string(path).map_err(|error| format!("cannot read it: {error}"))?;
    match text.trim() {
        "" => Err("the file is empty: expected a token".to_owned()),
        token => Ok(token.to_owned()),
    }
}

/// The flag that selects the node at this address, with the space before it. The default address
/// needs none.
pub(crate) fn url_flag(address: &str) -> String {
    match address == DEFAULT_URL {
        true => String::new(),
        false => format!(" --url {}", quoted(address)),
    }
}

/// The scheme of an address, for hints at other nodes of its cluster.
pub(crate) fn scheme(address: &str) -> &str {
    address.split_once("://").map_or("http", |(scheme, _)| scheme)
}

/// Advice on an error, where its message has none.
pub(crate) fn advice(error: &anyhow::Error) -> Option<String> {
    // A context, for example, reports the errors of its client as those of the service.
    if let Some(ServiceError::NoResponse { source, .. }) = error.downcast_ref() {
        return Some(Fault::of(source.downcast_ref()?).advice());
    }
    let error = error.downcast_ref::<ClientError>()?;
    match (error, error.code()) {
        (ClientError::Connection { source, .. } | ClientError::Setup(source), _) => {
            Some(Fault::of(source).advice())
        }
        (_, Some(ErrorCode::Unauthorized | ErrorCode::Forbidden)) => Some(
            "set ACQUAINT_TOKEN (reads, facts, exports, cluster changes) or ACQUAINT_WRITE_KEY (imports) to a configured credential with the necessary scope".into(),
        ),
        _ => error.successors().map(successors),
    }
}

/// The customers who share an identifier.
fn successors(successors: &Successors) -> String {
    let more = if successors.more { ", and more" } else { "" };
    match successors.profiles.is_empty() {
        true => "no customer was seen with this identifier".into(),
        false => format!("the identifier is shared by {}{more}", successors.profiles.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn customers_who_share_an_identifier_are_listed() {
        let check = |profiles: &[&str], more: bool, expected: &str| {
            let error = ClientError::Refused {
                status: 409,
                code: Some(ErrorCode::IdentifierShared),
                message: "shared".into(),
                retry_after: None,
                successors: Some(Successors {
                    profiles: profiles.iter().map(ToString::to_string).collect(),
                    more,
                }),
            };
            assert_eq!(advice(&error.into()).as_deref(), Some(expected));
        };
        check(&["pf_a", "pf_b"], true, "the identifier is shared by pf_a, pf_b, and more");
        check(&["pf_a"], false, "the identifier is shared by pf_a");
        check(&[], false, "no customer was seen with this identifier");
    }
}
