//! The HTTP client of all webhooks.

use std::error::Error as _;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use reqwest::redirect::Policy;
use reqwest::{Client, ClientBuilder, Url};

use crate::client::address::{self, PublicHosts};
use crate::client::{Error, Message, Refused, Secret};

/// The longest time from the connection to the status of the response.
const TIME_MAX: Duration = Duration::from_secs(15);

/// Sends messages to any webhook. Cloning it is cheap.
#[derive(Clone, Debug)]
pub(crate) struct Sender {
    client: Client,
    allow_private: bool,
}

impl Sender {
    /// Creates the client. With `allow_private`, it sends to private addresses too, also without
    /// TLS.
    ///
    /// # Errors
    ///
    /// Fails if the machine cannot create an HTTP client.
    pub(crate) fn new(allow_private: bool) -> Result<Self, Error> {
        acquaint_tls::install_default_provider();
        let build = |builder: ClientBuilder| {
            let builder = builder
                .user_agent(concat!("acquaint/", env!("CARGO_PKG_VERSION")))
                .timeout(TIME_MAX)
                .redirect(Policy::none())
                .no_proxy();
            match allow_private {
                true => builder.build(),
                false => builder.dns_resolver(Arc::new(PublicHosts)).build(),
            }
        };
        // A machine without any authority can still use plain HTTP.
        let client = build(Client::builder())
            .or_else(|_| build(Client::builder().tls_certs_only([])))
            .map_err(Error::Client)?;
        Ok(Self { client, allow_private })
    }

    /// Checks an address, without a connection.
    ///
    /// # Errors
    ///
    /// Fails if the address is no URL that a webhook may have.
    pub(crate) fn check(&self, address: &str) -> Result<(), Error> {
        let url = Url::parse(address).map_err(|_| Error::Address("expected https://host/path"))?;
        address::check(&url, self.allow_private)
    }

    /// Sends a message once, with a signature for each secret.
    ///
    /// # Errors
    ///
    /// Fails if the receiver does not respond with a status from 200 to 299.
    pub(crate) async fn send(
        &self,
        address: &str,
        secrets: &[Secret],
        message: &Message,
    ) -> Result<(), Refused> {
        // The configuration can have changed since the webhook was created.
        self.check(address).map_err(|error| Refused::without_response(error.to_string()))?;
        let time = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
        let sign = |secret: &Secret| secret.sign(&message.id, time, &message.body);
        let signatures: Vec<String> = secrets.iter().map(sign).collect();
        let request = self
            .client
            .post(address)
            .header("content-type", "application/json")
            .header("webhook-id", &message.id)
            .header("webhook-timestamp", time)
            .header("webhook-signature", signatures.join(" "))
            .body(message.body.clone());
        let response = request.send().await.map_err(|error| {
            Refused::without_response(format!("no response: {}", cause(&error)))
        })?;
        if response.status().is_success() {
            return Ok(());
        }
        let retry_after = response.headers().get("retry-after");
        let retry_after = retry_after.and_then(|value| value.to_str().ok()?.parse().ok());
        Err(Refused {
            reason: format!("the response has the status {}", response.status().as_u16()),
            retry_after: retry_after.map(Duration::from_secs),
            is_gone: response.status() == reqwest::StatusCode::GONE,
        })
    }
}

/// The first cause of an error. The errors around it repeat the address.
fn cause(error: &reqwest::Error) -> String {
    if error.is_timeout() {
        return "it took too long".to_owned();
    }
    let mut cause = error.source();
    while let Some(next) = cause.and_then(|cause| cause.source()) {
        cause = Some(next);
    }
    cause.map_or_else(|| "the request failed".to_owned(), ToString::to_string)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use axum::Router;
    use axum::http::{HeaderMap, StatusCode};
    use axum::response::{IntoResponse, Redirect};
    use axum::routing::post;

    use super::*;

    async fn receiver() -> String {
        let accept = async |headers: HeaderMap, body: String| {
            let signed = headers.contains_key("webhook-signature") && body == "{}";
            if signed { StatusCode::NO_CONTENT } else { StatusCode::BAD_REQUEST }
        };
        let busy = async || (StatusCode::SERVICE_UNAVAILABLE, [("retry-after", "7")]);
        let moved = async || Redirect::temporary("/accept").into_response();
        let router = Router::new()
            .route("/accept", post(accept))
            .route("/busy", post(busy))
            .route("/moved", post(moved));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        format!("http://localhost:{}", address.port())
    }

    #[tokio::test]
    async fn only_a_status_of_success_accepts_a_message() {
        let (receiver, secret) = (receiver().await, [Secret::new([7; Secret::BYTES])]);
        let message = Message { id: "msg_1".to_owned(), body: "{}".to_owned() };
        let sender = Sender::new(true).unwrap();
        let send =
            async |path: &str| sender.send(&format!("{receiver}{path}"), &secret, &message).await;
        assert_eq!(send("/accept").await, Ok(()));
        let busy = send("/busy").await.unwrap_err();
        assert_eq!(busy.reason, "the response has the status 503");
        assert_eq!(busy.retry_after, Some(Duration::from_secs(7)));
        assert_eq!(send("/moved").await.unwrap_err().reason, "the response has the status 307");
        let closed = sender.send("http://127.0.0.1:9/", &secret, &message).await.unwrap_err();
        assert!(closed.reason.contains("refused"), "{}", closed.reason);
    }

    /// A host name can point to another address after its check, so each connection is checked.
    #[tokio::test]
    async fn a_host_name_cannot_lead_into_a_private_network() {
        let secret = [Secret::new([7; Secret::BYTES])];
        let message = Message { id: "msg_1".to_owned(), body: "{}".to_owned() };
        let sender = Sender::new(false).unwrap();
        let refused = sender.send("https://localhost:1/", &secret, &message).await.unwrap_err();
        assert!(refused.reason.contains("private address"), "{}", refused.reason);
    }
}
