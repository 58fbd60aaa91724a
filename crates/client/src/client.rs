//! A connection to one node, and the calls that only an HTTP client has.
//!
//! - The client retries only statements. Otherwise a caller decides with
//!   [`ClientError::is_retryable`]. Sending messages again is safe if they have ids and times.
//! - An `https` address needs a certificate of the node that the operating system trusts, or
//!   [`ClientCertificates`].

use std::time::Duration;

use acquaint_api::ReadOptions;
use acquaint_api::audit::{SURFACE_HEADER, Surface};
use acquaint_api::cluster::AdmissionBody;
use acquaint_api::profiles::HealthBody;
use reqwest::header::HeaderValue;
use reqwest::{Method, RequestBuilder, Response, StatusCode, Url};
use serde::de::DeserializeOwned;

use crate::error::{no_response, refused, unreadable};
use crate::{ClientCertificates, ClientError};

/// The maximum time to connect.
const CONNECT_TIME_MAX: Duration = Duration::from_secs(10);
/// The maximum pause of the server within a response.
const READ_TIME_MAX: Duration = Duration::from_secs(120);

/// An HTTP client of one node. Cloning it is cheap.
#[derive(Clone, Debug)]
pub struct Client {
    http: reqwest::Client,
    base: Url,
    token: Option<String>,
    write_key: Option<String>,
    /// The reason of the requests, for the audit log.
    reason: Option<HeaderValue>,
    /// Whether the requests are those of the tools of an agent.
    is_for_agent: bool,
}

impl Client {
    /// Creates a client of the node at an address such as `http://127.0.0.1:8080`.
    ///
    /// # Errors
    ///
    /// Fails if the address is not an HTTP URL.
    pub fn new(address: &str) -> Result<Self, ClientError> {
        Self::with_certificates(address, &ClientCertificates::default())
    }

    /// Creates a client with certificates, for an address such as `https://node-1.internal:8080`.
    ///
    /// # Errors
    ///
    /// Fails if the address is not an HTTP URL, or a certificate cannot be used.
    pub fn with_certificates(
        address: &str,
        certificates: &ClientCertificates,
    ) -> Result<Self, ClientError> {
        let invalid = || ClientError::Address(address.to_owned());
        let base = Url::parse(address).map_err(|_| invalid())?;
        if !matches!(base.scheme(), "http" | "https") || base.host_str().is_none() {
            return Err(invalid());
        }
        install_provider();
        let http = reqwest::Client::builder()
            .user_agent(concat!("acquaint/", env!("CARGO_PKG_VERSION")))
            .connect_timeout(CONNECT_TIME_MAX)
            .read_timeout(READ_TIME_MAX);
        // A machine without any authority can still use plain HTTP.
        let http = if base.scheme() == "http" { http.tls_certs_only([]) } else { http };
        let http = certificates.apply(http)?.build().map_err(ClientError::Setup)?;
        Ok(Self { http, base, token: None, write_key: None, reason: None, is_for_agent: false })
    }

    /// Whether its token is one for a single customer.
    pub(crate) fn has_customer_token(&self) -> bool {
        let prefix = acquaint_api::keys::customer_tokens::CUSTOMER_TOKEN_PREFIX;
        self.token.as_ref().is_some_and(|token| token.starts_with(prefix))
    }

    /// Sets the access token.
    #[must_use]
    pub fn with_token(mut self, token: Option<String>) -> Self {
        self.token = token;
        self
    }

    /// Sets the write key for [`send`](Self::send), which otherwise uses the token.
    #[must_use]
    pub fn with_write_key(mut self, write_key: Option<String>) -> Self {
        self.write_key = write_key;
        self
    }

    /// Sets the reason of all requests, for the audit log. Line breaks become spaces.
    #[must_use]
    pub fn with_reason(mut self, reason: Option<&str>) -> Self {
        let reason = reason.map(|reason| reason.replace(char::is_control, " "));
        self.reason = reason.and_then(|reason| HeaderValue::from_bytes(reason.as_bytes()).ok());
        self
    }

    /// Declares that an agent makes the requests. The audit log then has each read of a customer,
    /// with the surface `mcp`.
    #[must_use]
    pub fn for_agent(mut self) -> Self {
        self.is_for_agent = true;
        self
    }

    /// The address of the node.
    pub fn address(&self) -> &str {
        self.base.as_str().trim_end_matches('/')
    }

    /// Returns the health of the node.
    pub async fn ready(&self) -> Result<HealthBody, ClientError> {
        self.read(self.request(Method::GET, &["health", "ready"])).await
    }

    /// Returns the metrics in the text format of Prometheus.
    ///
    /// # Errors
    ///
    /// Fails while the node is starting.
    pub async fn metrics(&self) -> Result<String, ClientError> {
        self.text(self.request(Method::GET, &["metrics"])).await
    }

    /// Forms a cluster with the node as its only member.
    ///
    /// # Errors
    ///
    /// Fails if the node already belongs to a cluster.
    pub async fn form_cluster(&self) -> Result<(), ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "cluster", "init"])).await
    }

    /// Makes the node a member of the cluster that has admitted it.
    ///
    /// # Errors
    ///
    /// Fails if the node already belongs to a cluster.
    pub async fn join_cluster(&self, admission: &AdmissionBody) -> Result<(), ClientError> {
        let request = self.authorized(Method::POST, &["v1", "cluster", "join"]);
        self.read(request.json(admission)).await
    }

    /// A request without a credential.
    pub(crate) fn request(&self, method: Method, path: &[&str]) -> RequestBuilder {
        let mut url = self.base.clone();
        // An HTTP URL always has a path.
        if let Ok(mut segments) = url.path_segments_mut() {
            segments.pop_if_empty().extend(path);
        }
        self.http.request(method, url)
    }

    /// A request with the token.
    pub(crate) fn authorized(&self, method: Method, path: &[&str]) -> RequestBuilder {
        let mut request = self.request(method, path);
        if let Some(reason) = &self.reason {
            request = request.header("acquaint-reason", reason);
        }
        if self.is_for_agent {
            request = request.header(SURFACE_HEADER, Surface::Mcp.as_str());
        }
        match &self.token {
            Some(token) => request.bearer_auth(token),
            None => request,
        }
    }

    /// A request with the write key, else with the token.
    pub(crate) fn tracking(&self, path: &[&str]) -> RequestBuilder {
        match &self.write_key {
            Some(key) => self.request(Method::POST, path).basic_auth(key, Some("")),
            None => self.authorized(Method::POST, path),
        }
    }

    /// A request with these messages.
    pub(crate) fn batch<'a>(&self, messages: impl IntoIterator<Item = &'a str>) -> RequestBuilder {
        let messages: Vec<&str> = messages.into_iter().collect();
        let body = format!("{{\"batch\":[{}]}}", messages.join(","));
        self.tracking(&["v1", "batch"]).header("content-type", "application/json").body(body)
    }

    /// Sends a request and reads the body of the response.
    pub(crate) async fn read<T: DeserializeOwned>(
        &self,
        request: RequestBuilder,
    ) -> Result<T, ClientError> {
        let response = self.call(request).await?;
        let url = response.url().to_string();
        let is_empty = response.status() == StatusCode::NO_CONTENT;
        let body = response.bytes().await.map_err(|source| no_response(&self.base, source))?;
        // The JSON of `()`, the type of a response without a body.
        let json: &[u8] = if is_empty { b"null" } else { &body };
        serde_json::from_slice(json).map_err(|error| unreadable(&url, &error, &body))
    }

    /// Sends a request and reads the response as text.
    pub(crate) async fn text(&self, request: RequestBuilder) -> Result<String, ClientError> {
        let text = self.call(request).await?.text().await;
        text.map_err(|source| no_response(&self.base, source))
    }

    /// Sends a request and returns a successful response.
    pub(crate) async fn call(&self, request: RequestBuilder) -> Result<Response, ClientError> {
        let response = request.send().await.map_err(|source| no_response(&self.base, source))?;
        if response.status().is_success() {
            return Ok(response);
        }
        let status = response.status();
        let retry_after = response
            .headers()
            .get("retry-after")
            .and_then(|value| value.to_str().ok()?.parse().ok())
            .map(Duration::from_secs);
        let body = response.bytes().await.map_err(|source| no_response(&self.base, source))?;
        Err(refused(status, retry_after, &body))
    }
}

/// Selects the cryptography of TLS, unless the process has done so.
#[expect(deprecated, reason = "post-quantum algorithms need a library with a C build")]
fn install_provider() {
    // An error means that there is a default already.
    let _ = rustls::crypto::ring::default_provider().install_default();
}

/// The query string of the read options.
pub(crate) fn parameters(at: &ReadOptions) -> Vec<(&'static str, String)> {
    let given = [
        ("consistency", at.consistency.map(|level| level.to_string())),
        ("after", at.after.as_ref().map(ToString::to_string)),
        ("max_staleness", at.max_staleness_ms.map(|limit| limit.to_string())),
        ("purpose", at.purpose.clone()),
        ("proof", at.proof.map(|proof| proof.to_string())),
    ];
    given.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn only_http_addresses_are_accepted() {
        for address in ["", "localhost:8080", "ftp://example.com", "https://"] {
            assert!(Client::new(address).is_err(), "{address}");
        }
        let client = Client::new("http://127.0.0.1:8080/").unwrap();
        assert_eq!(client.address(), "http://127.0.0.1:8080");
    }

    #[test]
    fn a_key_is_encoded_as_one_segment() {
        let client = Client::new("http://127.0.0.1:8080/base/").unwrap();
        let key = "social:a/b?c#d%20 é";
        let request = client.authorized(Method::GET, &["v1", "profiles", key]);
        let url = request.build().unwrap().url().to_string();
        let expected = "http://127.0.0.1:8080/base/v1/profiles/social:a%2Fb%3Fc%23d%2520%20%C3%A9";
        assert_eq!(url, expected);
    }
}
