//! The client of an OpenAI-compatible chat endpoint.
//!
//! - It follows no redirect and uses no proxy, so a text reaches the configured host only.
//! - The reason of a failure has neither the URL nor a customer's text, which a server can repeat.

use std::error::Error as _;
use std::time::Duration;

use acquaint_access::now;
use acquaint_config::AnnotationConfig;
use acquaint_error::Error;
use acquaint_profile::{Inference, Timestamp};
use jiff::fmt::rfc2822::DateTimeParser;
use reqwest::redirect::Policy;
use reqwest::{Client, ClientBuilder, Response, Url};
use serde_json::{Value, json};

use crate::question::Question;

const PATH: &str = "/chat/completions";
const RESPONSE_BYTES_MAX: usize = 256 << 10;
const MESSAGE_CHARACTERS_MAX: usize = 200;
pub(crate) const RETRY_AFTER_MAX: Duration = Duration::from_secs(3_600);
/// A text of no customer, which every working endpoint answers.
const PROBE: &str = "Thank you, the parcel has arrived.";

/// A language model behind a URL.
#[derive(Debug)]
pub struct Endpoint {
    pub(crate) config: AnnotationConfig,
    pub(crate) question: Question,
    url: Url,
    client: Client,
}

/// The result of a request.
#[derive(Debug)]
pub struct Reply {
    /// The answer. `None` if it is malformed or outside the schema.
    pub answer: Result<Option<Inference>, Failure>,
    /// The tokens that the endpoint reports, or else an estimate.
    pub tokens: u64,
}

/// A request without an answer.
#[derive(Debug)]
pub struct Failure {
    /// The cause, for operators.
    pub reason: String,
    /// Whether the text can be the cause.
    pub blame: Blame,
    /// The pause that the endpoint asks for.
    pub retry_after: Option<Duration>,
}

/// The possible causes of a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blame {
    /// Any text would have failed.
    Service,
    /// The request is refused, because of its text or of the configuration.
    Request,
    /// The server has failed or was too slow, perhaps because of the text.
    Unknown,
}

impl Failure {
    pub(crate) fn new(blame: Blame, reason: String) -> Self {
        Self { reason, blame, retry_after: None }
    }
}

impl Endpoint {
    /// Checks the URL and creates the client, without a connection.
    pub fn new(config: &AnnotationConfig) -> Result<Self, Error> {
        let url = completions_url(&config.url).ok_or_else(|| {
            let expected = "expected http(s)://host/path without a user or a password";
            Error::Configuration(format!("invalid `url` of the annotation: {expected}"))
        })?;
        acquaint_tls::install_default_provider();
        let build = |builder: ClientBuilder| {
            builder
                .user_agent(concat!("acquaint/", env!("CARGO_PKG_VERSION")))
                .timeout(Duration::from_secs(config.timeout_seconds.into()))
                .redirect(Policy::none())
                .no_proxy()
                .build()
        };
        // A machine without any authority can still use plain HTTP.
        let client = build(Client::builder())
            .or_else(|_| build(Client::builder().tls_certs_only([])))
            .map_err(|error| Error::Configuration(format!("cannot create a client: {error}")))?;
        Ok(Self { config: config.clone(), question: Question::new(&config.topics), url, client })
    }

    /// Asks about a fixed text. If this fails too, no customer's text has caused a failure.
    pub async fn probe(&self) -> Reply {
        self.ask(PROBE).await
    }

    /// Asks about a text, once.
    pub async fn ask(&self, text: &str) -> Reply {
        match self.exchange(text).await {
            Ok(reply) => reply,
            Err(error) if error.is_connect() => {
                let reason = format!("cannot connect to the endpoint: {}", cause(&error));
                Reply { answer: Err(Failure::new(Blame::Service, reason)), tokens: 0 }
            }
            Err(error) => {
                let reason = format!("no response of the endpoint: {}", cause(&error));
                // The model may have done the work.
                let tokens = self.question.tokens(text);
                Reply { answer: Err(Failure::new(Blame::Unknown, reason)), tokens }
            }
        }
    }

    async fn exchange(&self, text: &str) -> reqwest::Result<Reply> {
        let mut request = self.client.post(self.url.clone()).json(&self.request_body(text));
        if let Some(key) = &self.config.key {
            request = request.bearer_auth(key.expose());
        }
        let response = request.send().await?;
        if !response.status().is_success() {
            return Ok(Reply { answer: Err(refusal(response, text == PROBE).await), tokens: 0 });
        }
        let body = bounded_json(response).await?;
        let reported = body["usage"]["total_tokens"].as_u64().filter(|tokens| *tokens > 0);
        let message = &body["choices"][0]["message"];
        let answer = if message.is_object() {
            match message["content"].as_str().and_then(|content| self.question.read(content)) {
                None if body["choices"][0]["finish_reason"] == "length" => {
                    Err(self.cut_short(message["content"].as_str().unwrap_or_default()))
                }
                answer => Ok(answer),
            }
        } else {
            // Such as the page of a gateway during an outage, which must not use up the texts.
            let reason = "the response of the endpoint is no chat completion".to_owned();
            Err(Failure::new(Blame::Unknown, reason))
        };
        Ok(Reply { answer, tokens: reported.unwrap_or_else(|| self.question.tokens(text)) })
    }

    /// The failure of an answer that has reached its limit of tokens.
    fn cut_short(&self, content: &str) -> Failure {
        let is_newer = self.config.parameters.contains_key("max_completion_tokens");
        let name = if is_newer { "max_completion_tokens" } else { "max_tokens" };
        let reason = format!(
            "the model has reached its limit of tokens before its answer: raise `{name}` in \
             `parameters`, or turn its thinking off"
        );
        // A model that is still thinking would use up every long text. An answer that has begun and
        // does not end can be the fault of its text, and the probe decides.
        let has_begun = content.trim_start().starts_with('{');
        Failure::new(if has_begun { Blame::Unknown } else { Blame::Service }, reason)
    }

    fn request_body(&self, text: &str) -> Value {
        let mut body = json!(self.config.parameters);
        body["model"] = json!(self.config.model);
        body["messages"] = json!([
            {"role": "system", "content": self.question.instructions},
            {"role": "user", "content": text},
        ]);
        body["response_format"] = json!({
            "type": "json_schema",
            "json_schema": {"name": "annotation", "strict": true, "schema": self.question.schema()},
        });
        body
    }
}

fn completions_url(configured: &str) -> Option<Url> {
    let mut url = Url::parse(configured).ok()?;
    let base = url.path().trim_end_matches('/').trim_end_matches(PATH).to_owned();
    url.set_path(&(base + PATH));
    let has_login = !url.username().is_empty() || url.password().is_some();
    (matches!(url.scheme(), "http" | "https") && !has_login).then_some(url)
}

/// The body of a response. It is null if it is too large, or no JSON.
async fn bounded_json(mut response: Response) -> reqwest::Result<Value> {
    let mut bytes = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        if bytes.len() + chunk.len() > RESPONSE_BYTES_MAX {
            return Ok(Value::Null);
        }
        bytes.extend_from_slice(&chunk);
    }
    Ok(serde_json::from_slice(&bytes).unwrap_or_default())
}

async fn refusal(response: Response, is_probe: bool) -> Failure {
    let status = response.status().as_u16();
    let header = response.headers().get("retry-after");
    let retry_after = header.and_then(|value| retry_after(value.to_str().ok()?, now()));
    let (blame, advice) = match status {
        _ if retry_after.is_some() => (Blame::Service, ""),
        400 | 413 | 422 => (Blame::Request, ""),
        401 => (Blame::Service, ": check `key`"),
        300..=399 | 404 | 405 => (Blame::Service, ": check `url` and `model`"),
        429 | 503 => (Blame::Service, ""),
        _ => (Blame::Unknown, ""),
    };
    let mut reason = format!("the endpoint responds with the status {status}{advice}");
    if is_probe
        && blame == Blame::Request
        && let Ok(body) = bounded_json(response).await
        && let Some(message) = body["error"]["message"].as_str().or(body["message"].as_str())
    {
        reason.push_str(": ");
        reason.extend(message.chars().filter(|one| !one.is_control()).take(MESSAGE_CHARACTERS_MAX));
    }
    Failure { reason, blame, retry_after }
}

/// The pause in a header `Retry-After`, which has seconds or a date.
fn retry_after(header: &str, now: Timestamp) -> Option<Duration> {
    let pause = match header.parse::<f64>() {
        Ok(seconds) => Duration::try_from_secs_f64(seconds).ok()?,
        Err(_) => {
            let end = DateTimeParser::new().parse_timestamp(header).ok()?;
            Duration::from_millis(u64::try_from(end.as_millisecond() - now.0).ok()?)
        }
    };
    Some(pause.min(RETRY_AFTER_MAX))
}

/// The first cause of an error. The errors around it repeat the URL.
fn cause(error: &reqwest::Error) -> String {
    let first = std::iter::successors(error.source(), |&cause| cause.source()).last();
    first.map_or_else(|| "unknown cause".to_owned(), ToString::to_string)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_is_the_base_or_the_route() {
        for path in ["/v1", "/v1/", "/v1/chat/completions"] {
            let url = completions_url(&format!("https://example.com{path}?v=1")).expect(path);
            assert_eq!(url.as_str(), "https://example.com/v1/chat/completions?v=1");
        }
        for url in ["", "example.com:80/v1", "ftp://example.com", "https://a:b@example.com"] {
            assert_eq!(completions_url(url), None, "{url}");
        }
    }

    #[test]
    fn retry_after_has_seconds_or_a_date() {
        for (header, seconds) in [
            ("120", Some(120)),
            ("Thu, 01 Jan 1970 00:01:10 GMT", Some(60)),
            ("Thu, 01 Jan 1970 00:00:01 GMT", None),
            ("999999999", Some(3_600)),
            ("-1", None),
            ("NaN", None),
            ("soon", None),
        ] {
            assert_eq!(retry_after(header, Timestamp(10_000)), seconds.map(Duration::from_secs));
        }
    }
}
