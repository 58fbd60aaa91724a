//! The protocol of a system: the proof of the sender, the format, and the expected replies.

use serde::Deserialize;

use crate::{Error, preset};

/// The value of `signature` that stands for the keys of [`STANDARD_KEYS`].
const STANDARD: &str = "standard-webhooks";
const STANDARD_KEYS: &str = r#"
signature = "hmac-sha256"
header = "webhook-signature"
prefix = "v1,"
encoding = "base64"
signed = "{header:webhook-id}.{timestamp}.{body}"
timestamp_header = "webhook-timestamp"
base64_secret = true
"#;
/// The start of a part of `signed` that names a header.
pub(crate) const HEADER_PART: &str = "header:";

/// The keys of `presets/NAME.toml`, and of `protocol` in the configuration.
#[derive(Clone, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Protocol {
    pub(crate) signature: Scheme,
    /// The header with the signatures or the token.
    pub(crate) header: Option<String>,
    /// The text before each signature.
    pub(crate) prefix: String,
    pub(crate) encoding: Encoding,
    /// Whether the key is the base64 in the secret, after any `whsec_`.
    pub(crate) base64_secret: bool,
    /// The signed text, with `{body}`, `{timestamp}`, `{url}`, `{fields}` and `{header:NAME}`.
    pub(crate) signed: String,
    /// The header with the timestamp. By default, that of the signature.
    pub(crate) timestamp_header: Option<String>,
    pub(crate) timestamp_prefix: String,
    pub(crate) age_s_max: u64,
    /// A header that chooses SHA-256 if it names it.
    pub(crate) sha256_header: Option<String>,
    /// Whether a GET has `hub.verify_token`, and expects its `hub.challenge`.
    pub(crate) challenge: bool,
    pub(crate) body: Format,
    /// A mapping from the context of a customer to the reply.
    pub(crate) answer: Option<String>,
    /// The body of a successful reply.
    pub reply: String,
    /// The media type of a successful reply.
    pub reply_type: String,
    /// The status after which the system sends an event again.
    pub retry_status: u16,
}

/// The proof of the sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Scheme {
    Token,
    HmacSha1,
    HmacSha256,
    HmacSha512,
    EcdsaP256,
}

/// The encoding of a signature.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Encoding {
    Hex,
    Base64,
}

/// The format of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Format {
    Json,
    Form,
    Mail,
}

impl Default for Protocol {
    fn default() -> Self {
        Self {
            signature: Scheme::Token,
            header: None,
            prefix: String::new(),
            encoding: Encoding::Hex,
            base64_secret: false,
            signed: "{body}".to_owned(),
            timestamp_header: None,
            timestamp_prefix: String::new(),
            age_s_max: 300,
            sha256_header: None,
            challenge: false,
            body: Format::Json,
            answer: None,
            reply: r#"{"success":true}"#.to_owned(),
            reply_type: "application/json".to_owned(),
            retry_status: 503,
        }
    }
}

impl Protocol {
    /// The protocol of a preset or the default one, with some keys replaced.
    pub fn new(preset: Option<&str>, changes: &toml::Table) -> Result<Self, Error> {
        let invalid = |reason: &str| Error::Definition(format!("invalid protocol: {reason}"));
        let text = preset.map(preset::find).transpose()?.map_or("", |preset| preset.protocol);
        let parse = |text: &str| text.parse::<toml::Table>().map_err(|one| invalid(one.message()));
        let (mut keys, mut changes) = (parse(text)?, changes.clone());
        if changes.get("signature").and_then(toml::Value::as_str) == Some(STANDARD) {
            changes.remove("signature");
            keys.extend(parse(STANDARD_KEYS)?);
        }
        keys.extend(changes);
        let protocol = keys.try_into::<Self>().map_err(|error| invalid(error.message()))?;
        protocol.check().map_err(invalid)?;
        Ok(protocol)
    }

    fn check(&self) -> Result<(), &'static str> {
        if !(400..600).contains(&self.retry_status) {
            return Err("expected a `retry_status` from 400 to 599");
        }
        if !self.reply_type.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
            return Err("expected a media type in `reply_type`");
        }
        if self.signature == Scheme::Token {
            return Ok(());
        }
        if self.header.is_none() {
            return Err("a signature needs `header`");
        }
        let is_known = |name: &str| {
            ["", "body", "timestamp", "url", "fields"].contains(&name)
                || name.strip_prefix(HEADER_PART).is_some_and(|header| !header.is_empty())
        };
        if !self.signed_parts().all(|(_, name)| is_known(name)) {
            return Err("unknown part of `signed`: expected {body}, {timestamp}, {url}, \
                        {fields} or {header:NAME}");
        }
        if !(self.signs("body") || (self.signs("fields") && self.body == Format::Form)) {
            return Err("`signed` needs {body}, or {fields} of a form");
        }
        let has_timestamp = self.timestamp_header.is_some() || !self.timestamp_prefix.is_empty();
        if has_timestamp != self.signs("timestamp") {
            return Err(
                "{timestamp} in `signed` goes with `timestamp_header` or `timestamp_prefix`",
            );
        }
        Ok(())
    }

    /// Each literal text of `signed`, with the name in braces after it. The last name can be empty.
    pub(crate) fn signed_parts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.signed.split_inclusive('}').map(|part| {
            part.strip_suffix('}').and_then(|open| open.rsplit_once('{')).unwrap_or((part, ""))
        })
    }

    pub(crate) fn signs(&self, part: &str) -> bool {
        self.signature != Scheme::Token && self.signed_parts().any(|(_, name)| name == part)
    }

    /// Whether the start of a longer body is enough: that of a mail, which no signature covers.
    pub fn reads_start(&self) -> bool {
        self.body == Format::Mail && self.signature == Scheme::Token
    }

    /// Whether the connector replies with the context of a customer.
    pub fn answers(&self) -> bool {
        self.answer.is_some()
    }
}
