//! A bucket of S3, configured by the `AWS_` variables.
//!
//! `object_store` gets its HTTP client and its hashes from here. Its own client would enable HTTP/2
//! for every other user of `reqwest`, such as webhooks, and its default hashes need aws-lc.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use http::StatusCode;
use http_body_util::BodyExt;
use object_store::aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey as Setting};
use object_store::client::{
    CryptoProvider, DigestAlgorithm, DigestContext, HmacContext, HttpClient, HttpConnector,
    HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpResponseBody, HttpService, Signer,
    SigningAlgorithm,
};
use object_store::{ClientOptions, Result, RetryConfig};
use ring::{digest, hmac};

use crate::Error;

const CONNECT_TIME_MAX: Duration = Duration::from_secs(5);

/// The time limit of a request, and of its repetitions.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(60);

/// The repetitions of a failed request, which take a few seconds together.
const RETRIES_MAX: usize = 6;

/// The part of the body of an error that is shown.
const ERROR_BYTES_MAX: usize = 512;

/// The bucket with this name. This sends no request.
pub(super) fn bucket(name: &str) -> Result<AmazonS3, Error> {
    let variables = std::env::vars_os()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
    let builder = settings(variables);
    check(&builder)?;
    let retry = RetryConfig {
        max_retries: RETRIES_MAX,
        retry_timeout: REQUEST_TIME_MAX,
        ..RetryConfig::default()
    };
    let builder = builder
        .with_bucket_name(name)
        .with_retry(retry)
        .with_http_connector(Http(client()?))
        .with_crypto_provider(Arc::new(Ring));
    Ok(builder.build()?)
}

/// The settings in the variables. Uploads have a checksum, which Object Lock requires, unless
/// `AWS_CHECKSUM_ALGORITHM` is `none`.
fn settings(variables: impl Iterator<Item = (String, String)>) -> AmazonS3Builder {
    let (mut builder, mut checksum) = (AmazonS3Builder::new(), "sha256".to_owned());
    for (name, value) in variables.filter(|(name, _)| name.starts_with("AWS_")) {
        match name.to_ascii_lowercase().parse() {
            Ok(Setting::Checksum) => checksum = value.to_ascii_lowercase(),
            Ok(setting) => builder = builder.with_config(setting, value),
            Err(_) => {}
        }
    }
    if checksum == "none" { builder } else { builder.with_config(Setting::Checksum, checksum) }
}

fn client() -> Result<reqwest::Client, Error> {
    acquaint_tls::install_default_provider();
    let client = || {
        reqwest::Client::builder()
            .user_agent(concat!("acquaint/", env!("CARGO_PKG_VERSION")))
            .connect_timeout(CONNECT_TIME_MAX)
            .timeout(REQUEST_TIME_MAX)
    };
    let built = match std::env::var_os("AWS_CA_BUNDLE").filter(|path| !path.is_empty()) {
        Some(path) => client().tls_certs_only(authorities(path.as_ref())?).build(),
        // A machine without any authority can still use plain HTTP.
        None => client().build().or_else(|_| client().tls_certs_only([]).build()),
    };
    built.map_err(|error| Error::Target(error.to_string()))
}

fn authorities(path: &Path) -> Result<Vec<reqwest::Certificate>, Error> {
    let text = std::fs::read(path).map_err(Error::io("read AWS_CA_BUNDLE", path))?;
    let found = reqwest::Certificate::from_pem_bundle(&text).ok();
    found.filter(|found| !found.is_empty()).ok_or_else(|| {
        Error::Target(format!("AWS_CA_BUNDLE {} has no certificate in PEM", path.display()))
    })
}

/// Requires a source of credentials, without which the library would ask the metadata service of a
/// cloud. Also refuses the values with which it would panic while it signs a request.
fn check(builder: &AmazonS3Builder) -> Result<(), Error> {
    let value = |setting| builder.get_config_value(&setting);
    let has = |setting| value(setting).is_some();
    let has_credentials = has(Setting::AccessKeyId)
        || (has(Setting::WebIdentityTokenFile) && has(Setting::RoleArn))
        || has(Setting::ContainerCredentialsRelativeUri)
        || (has(Setting::ContainerCredentialsFullUri)
            && has(Setting::ContainerAuthorizationTokenFile))
        || has(Setting::MetadataEndpoint);
    let is_url = |text: String| {
        let url = reqwest::Url::parse(&text);
        url.is_ok_and(|url| ["http", "https"].contains(&url.scheme()))
            && text.parse::<http::Uri>().is_ok()
    };
    let is_word = |text: String| text.bytes().all(|byte| byte.is_ascii_graphic());
    let problem = if !has_credentials {
        "there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
    } else if ![Setting::Endpoint, Setting::S3Endpoint].into_iter().filter_map(value).all(is_url) {
        "invalid AWS_ENDPOINT_URL: expected a form like https://s3.example.com"
    } else if ![Setting::AccessKeyId, Setting::Region, Setting::Token]
        .into_iter()
        .filter_map(value)
        .all(is_word)
    {
        "AWS_ACCESS_KEY_ID, AWS_REGION or AWS_SESSION_TOKEN contains a space or a line break"
    } else {
        return Ok(());
    };
    Err(Error::Target(problem.to_owned()))
}

#[derive(Clone, Debug)]
struct Http(reqwest::Client);

impl HttpConnector for Http {
    fn connect(&self, _: &ClientOptions) -> Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait::async_trait]
impl HttpService for Http {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        // This kind is always repeated, which every request of a backup allows.
        let failed =
            |error: reqwest::Error| HttpError::new(HttpErrorKind::Request, error.without_url());
        let request = request.map(reqwest::Body::wrap).try_into().map_err(failed)?;
        let mut response = self.0.execute(request).await.map_err(failed)?;
        let status = response.status();
        // The library hides the status in its errors, so an outage is told from a refusal here.
        if status.is_server_error() && status != StatusCode::NOT_IMPLEMENTED
            || [StatusCode::TOO_MANY_REQUESTS, StatusCode::REQUEST_TIMEOUT].contains(&status)
        {
            let body = response.chunk().await.ok().flatten().unwrap_or_default();
            let body = String::from_utf8_lossy(&body[..body.len().min(ERROR_BYTES_MAX)]);
            let cause = std::io::Error::other(format!("status {status}: {}", body.trim()));
            return Err(HttpError::new(HttpErrorKind::Request, cause));
        }
        let response: http::Response<reqwest::Body> = response.into();
        Ok(response.map(|body| HttpResponseBody::new(body.map_err(failed))))
    }
}

#[derive(Debug)]
struct Ring;

/// A running hash, and its result.
struct Hashing<C, T>(C, Option<T>);

fn unsupported() -> object_store::Error {
    object_store::Error::NotSupported { source: "requests to S3 are signed with SHA-256".into() }
}

impl CryptoProvider for Ring {
    fn digest(&self, algorithm: DigestAlgorithm) -> Result<Box<dyn DigestContext>> {
        let DigestAlgorithm::Sha256 = algorithm else { return Err(unsupported()) };
        Ok(Box::new(Hashing(digest::Context::new(&digest::SHA256), None)))
    }

    fn hmac(&self, algorithm: DigestAlgorithm, secret: &[u8]) -> Result<Box<dyn HmacContext>> {
        let DigestAlgorithm::Sha256 = algorithm else { return Err(unsupported()) };
        let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
        Ok(Box::new(Hashing(hmac::Context::with_key(&key), None)))
    }

    fn sign(&self, _: SigningAlgorithm, _: &[u8]) -> Result<Box<dyn Signer>> {
        Err(unsupported())
    }
}

impl DigestContext for Hashing<digest::Context, digest::Digest> {
    fn update(&mut self, data: &[u8]) {
        self.0.update(data);
    }

    fn finish(&mut self) -> Result<&[u8]> {
        Ok(digest::Digest::as_ref(self.1.insert(self.0.clone().finish())))
    }
}

impl HmacContext for Hashing<hmac::Context, hmac::Tag> {
    fn update(&mut self, data: &[u8]) {
        self.0.update(data);
    }

    fn finish(&mut self) -> Result<&[u8]> {
        Ok(hmac::Tag::as_ref(self.1.insert(self.0.clone().sign())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uploads_have_a_checksum_unless_it_is_turned_off() {
        let checksum = |value: Option<&str>| {
            let variable = value.map(|value| ("AWS_CHECKSUM_ALGORITHM".into(), value.into()));
            settings(variable.into_iter()).get_config_value(&Setting::Checksum)
        };
        assert_eq!(checksum(None).as_deref(), Some("sha256"));
        assert_eq!(checksum(Some("CRC64NVME")).as_deref(), Some("crc64nvme"));
        assert_eq!(checksum(Some("none")), None);
    }

    /// No client is built here.
    #[test]
    fn incomplete_settings_are_refused() {
        let local = AmazonS3Builder::new().with_endpoint("http://127.0.0.1:1");
        let complete = local.clone().with_access_key_id("id");
        assert!(check(&complete).is_ok());
        for (builder, problem) in [
            (local.with_config(Setting::RoleArn, "role"), "no credentials"),
            (complete.clone().with_endpoint("localhost:1"), "AWS_ENDPOINT_URL"),
            (complete.with_access_key_id("id\n"), "line break"),
        ] {
            assert!(check(&builder).is_err_and(|error| error.to_string().contains(problem)));
        }
    }
}
