//! Reads the public keys of an issuer.

use std::net::IpAddr;
use std::time::Duration;

use jsonwebtoken::DecodingKey;
use jsonwebtoken::jwk::{Jwk, PublicKeyUse};
use reqwest::redirect::Policy;
use reqwest::{Client, Url};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::Error;

const DOCUMENT_BYTES_MAX: usize = 256 << 10;
const REQUEST_TIME_MAX: Duration = Duration::from_secs(10);

/// A public key for signatures.
pub(crate) struct PublicKey {
    pub(crate) id: Option<String>,
    pub(crate) key: DecodingKey,
}

#[derive(Deserialize)]
struct Metadata {
    issuer: String,
    jwks_uri: String,
}

#[derive(Deserialize)]
struct KeySet {
    /// Parsed one by one, so that a key of an unknown kind does not hide the others.
    keys: Vec<serde_json::Value>,
}

/// Parses an address that a machine on the way cannot answer for.
///
/// # Errors
///
/// Fails for an address with a password, and for one of another machine without TLS.
pub fn check_address(address: &str) -> Result<Url, Error> {
    let is_safe = |url: &Url| {
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let is_local = host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        url.password().is_none()
            && (url.scheme() == "https" || (url.scheme() == "http" && is_local))
    };
    Url::parse(address).ok().filter(is_safe).ok_or_else(|| Error::Address(address.to_owned()))
}

/// The signature keys that an issuer publishes now.
pub(crate) async fn keys(issuer: &str) -> Result<Vec<PublicKey>, Error> {
    let mut oauth = check_address(issuer)?;
    let path = oauth.path().trim_end_matches('/');
    oauth.set_path(&format!("/.well-known/oauth-authorization-server{path}"));
    let open_id = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    let metadata: Metadata = match document(oauth.as_str()).await {
        Ok(metadata) => metadata,
        Err(_) => document(&open_id).await?,
    };
    if metadata.issuer != issuer {
        let reason = format!("its metadata names the issuer `{}`", metadata.issuer);
        return Err(Error::Document { address: issuer.to_owned(), reason });
    }
    let KeySet { keys } = document(&metadata.jwks_uri).await?;
    let keys = keys.into_iter().filter_map(|key| serde_json::from_value::<Jwk>(key).ok());
    let keys = keys.filter(|jwk| jwk.common.public_key_use != Some(PublicKeyUse::Encryption));
    let usable =
        |jwk| Some(PublicKey { key: DecodingKey::from_jwk(&jwk).ok()?, id: jwk.common.key_id });
    Ok(keys.filter_map(usable).collect())
}

async fn document<T: DeserializeOwned>(address: &str) -> Result<T, Error> {
    download(check_address(address)?).await.map_err(|error| {
        let causes = std::iter::successors(Some(&*error), |cause| cause.source());
        let reason = causes.last().map(ToString::to_string).unwrap_or_default();
        Error::Document { address: address.to_owned(), reason }
    })
}

async fn download<T: DeserializeOwned>(url: Url) -> Result<T, Box<dyn std::error::Error>> {
    acquaint_tls::install_default_provider();
    let client = Client::builder()
        .user_agent(concat!("acquaint/", env!("CARGO_PKG_VERSION")))
        .timeout(REQUEST_TIME_MAX)
        .redirect(Policy::none());
    // A machine without any authority can still use plain HTTP.
    let client = if url.scheme() == "http" { client.tls_certs_only([]) } else { client };
    let mut response = client.build()?.get(url).send().await?.error_for_status()?;
    let mut bytes = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        bytes.extend_from_slice(&chunk);
        if bytes.len() > DOCUMENT_BYTES_MAX {
            return Err(format!("the document exceeds limit {DOCUMENT_BYTES_MAX} bytes").into());
        }
    }
    Ok(serde_json::from_slice(&bytes)?)
}
