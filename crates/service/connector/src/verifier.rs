//! Checks that a request comes from the holder of a secret.
//!
//! Tokens and signatures are compared by their digests, so the duration reveals nothing.

use data_encoding::{BASE64, BASE64_NOPAD, HEXLOWER_PERMISSIVE};
use ring::digest::{SHA256, digest};
use ring::hmac;
use ring::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};

use crate::protocol::{Encoding, HEADER_PART, Scheme};
use crate::request::fields;
use crate::{Error, Protocol, Request};

/// The parameter of the query that can have the token.
pub(crate) const TOKEN_PARAMETER: &str = "token";
/// The most signatures of a header that are compared.
const SIGNATURES_MAX: usize = 16;
/// The DER of a public key of P-256 before its point, in base64, and the size of the point.
const P256_KEY_START: &str = "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE";
const P256_KEY_BYTES: usize = 91;
const P256_POINT_BYTES: usize = 65;

/// The secrets of a connector, with their use.
pub struct Verifier {
    protocol: Protocol,
    keys: Vec<Vec<u8>>,
    /// The spellings of the URL that the sender may have signed, without the query.
    urls: Vec<String>,
    verify_token: Option<String>,
}

impl Verifier {
    /// A verifier that accepts each of the secrets.
    pub fn new(
        protocol: &Protocol,
        secrets: &[&str],
        url: Option<&str>,
        verify_token: Option<&str>,
    ) -> Result<Self, Error> {
        let invalid = |reason: &str| Error::Definition(reason.to_owned());
        if protocol.challenge && verify_token.is_none() {
            return Err(invalid("missing `verify_token`: the handshake of the system has one"));
        }
        let urls = match url {
            Some(url) => spellings(url).ok_or_else(|| {
                invalid("invalid `url`: expected https://HOST/PATH or http://HOST/PATH")
            })?,
            None if protocol.signs("url") => {
                return Err(invalid("missing `url`: the signature covers the URL of the webhook"));
            }
            None => Vec::new(),
        };
        let key = |secret: &&str| match protocol.signature {
            Scheme::EcdsaP256 => public_point(secret)
                .ok_or_else(|| invalid("invalid secret: expected a public key of P-256 in base64")),
            _ if protocol.base64_secret => decoded_key(secret).ok_or_else(|| {
                invalid("invalid secret: expected base64, with or without `whsec_`")
            }),
            _ => Ok(secret.as_bytes().to_vec()),
        };
        Ok(Self {
            protocol: protocol.clone(),
            keys: secrets.iter().map(key).collect::<Result<_, _>>()?,
            urls,
            verify_token: verify_token.map(str::to_owned),
        })
    }

    /// The configured URL without the parts that can have a secret.
    pub fn url(&self) -> Option<&str> {
        self.urls.first().map(String::as_str)
    }

    /// The reply to a GET, with which a system tests the URL.
    pub fn handshake(&self, request: &Request) -> Result<String, Error> {
        if let Some(expected) = self.verify_token.as_ref().filter(|_| self.protocol.challenge) {
            let given = request.parameter("hub.verify_token").unwrap_or_default();
            if !is_same(given.as_bytes(), expected.as_bytes()) {
                return Err(refused(
                    "`hub.verify_token` is not the `verify_token` of the connector",
                ));
            }
            return Ok(request.parameter("hub.challenge").unwrap_or_default().into_owned());
        }
        if self.protocol.signature == Scheme::Token {
            self.verify_token(request)?;
        } else if self.protocol.signs("fields") && !request.query.is_empty() {
            // Such a system can send an event as a query, and success would say that it is stored.
            return Err(Error::Body("events need the method POST".to_owned()));
        }
        Ok(String::new())
    }

    /// Checks the proof of a request, and its age.
    pub fn verify(&self, request: &Request, now_s: i64) -> Result<(), Error> {
        let protocol = &self.protocol;
        if protocol.signature == Scheme::Token {
            return self.verify_token(request);
        }
        let header = protocol.header.as_deref().unwrap_or_default();
        let encoded = items(request, header, &protocol.prefix)?.take(SIGNATURES_MAX);
        let decode = |text: &str| encoding(protocol).decode(text.as_bytes()).ok();
        let signatures: Vec<_> = encoded.filter_map(decode).collect();
        let mut timestamp = None;
        if protocol.signs("timestamp") {
            let header = protocol.timestamp_header.as_deref().unwrap_or(header);
            let found = items(request, header, &protocol.timestamp_prefix)?.next();
            timestamp = Some(found.unwrap_or_default());
        }
        let urls = if protocol.signs("url") { self.urls.as_slice() } else { &[String::new()] };
        for url in urls {
            let text = signed_text(protocol, request, url, timestamp.unwrap_or_default());
            let text = text.map_err(|error| refused(error.to_string()))?;
            if self.keys.iter().any(|key| self.has_signed(key, &text, &signatures, request)) {
                return timestamp.map_or(Ok(()), |time| check_age(time, now_s, protocol.age_s_max));
            }
        }
        let keys = if protocol.signs("url") { "`secret` and `url`" } else { "`secret`" };
        Err(refused(format!("wrong signature in `{header}`: check {keys} of the connector")))
    }

    fn has_signed(&self, key: &[u8], text: &[u8], signatures: &[Vec<u8>], of: &Request) -> bool {
        let Some(algorithm) = algorithm(&self.protocol, of) else {
            let key = UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, key);
            return signatures.first().is_some_and(|signature| key.verify(text, signature).is_ok());
        };
        let expected = hmac::sign(&hmac::Key::new(algorithm, key), text);
        signatures.iter().any(|signature| is_same(signature, expected.as_ref()))
    }

    fn verify_token(&self, request: &Request) -> Result<(), Error> {
        let of_query = request.parameter(TOKEN_PARAMETER);
        let bearer = request.header("authorization").and_then(|text| text.strip_prefix("Bearer "));
        let of_header = self.protocol.header.as_ref().and_then(|name| request.header(name));
        let of_header = of_header.and_then(|text| text.strip_prefix(&self.protocol.prefix));
        let mut tokens = [of_query.as_deref(), bearer, of_header].into_iter().flatten();
        if tokens.any(|token| self.keys.iter().any(|key| is_same(token.as_bytes(), key))) {
            return Ok(());
        }
        Err(refused("missing or wrong token: expected the `secret` of the connector"))
    }
}

/// The headers with which the system of a preset proves a request.
pub fn sign(
    preset: &str,
    secret: &str,
    url: &str,
    body: &[u8],
    now_s: i64,
) -> Result<Vec<(String, String)>, Error> {
    let protocol = Protocol::new(Some(preset), &toml::Table::new())?;
    if protocol.signature == Scheme::Token {
        return Ok(vec![("authorization".to_owned(), format!("Bearer {secret}"))]);
    }
    let request = Request { body: body.to_vec(), ..Request::default() };
    let algorithm = algorithm(&protocol, &request).ok_or_else(|| {
        Error::Definition(format!("cannot sign for `{preset}` with a public key"))
    })?;
    let text = signed_text(&protocol, &request, url, &now_s.to_string())?;
    let tag = hmac::sign(&hmac::Key::new(algorithm, secret.as_bytes()), &text);
    let signature = format!("{}{}", protocol.prefix, encoding(&protocol).encode(tag.as_ref()));
    let timestamp = format!("{}{now_s}", protocol.timestamp_prefix);
    let header = protocol.header.clone().unwrap_or_default();
    Ok(match &protocol.timestamp_header {
        Some(other) => vec![(header, signature), (other.clone(), timestamp)],
        None if protocol.signs("timestamp") => vec![(header, format!("{timestamp},{signature}"))],
        None => vec![(header, signature)],
    })
}

fn refused(reason: impl Into<String>) -> Error {
    Error::Unauthorized(reason.into())
}

fn is_same(left: &[u8], right: &[u8]) -> bool {
    digest(&SHA256, left).as_ref() == digest(&SHA256, right).as_ref()
}

/// The items of a header that have a prefix, without it.
fn items<'a>(
    request: &'a Request,
    header: &str,
    prefix: &'a str,
) -> Result<impl Iterator<Item = &'a str>, Error> {
    // In Standard Webhooks, the comma belongs to an item.
    let separators: &[char] = if prefix.contains(',') { &[' '] } else { &[',', ';'] };
    let items = required(request, header)?.split(separators);
    Ok(items.filter_map(move |item| item.trim().strip_prefix(prefix)))
}

fn required<'a>(request: &'a Request, header: &str) -> Result<&'a str, Error> {
    request.header(header).ok_or_else(|| refused(format!("missing header `{header}`")))
}

fn encoding(protocol: &Protocol) -> data_encoding::Encoding {
    match protocol.encoding {
        Encoding::Hex => HEXLOWER_PERMISSIVE,
        Encoding::Base64 => BASE64,
    }
}

fn algorithm(protocol: &Protocol, request: &Request) -> Option<hmac::Algorithm> {
    let settings = protocol.sha256_header.as_ref().and_then(|name| request.header(name));
    let names_sha256 = settings.is_some_and(|settings| settings.contains("SHA256"));
    match protocol.signature {
        Scheme::HmacSha1 if !names_sha256 => Some(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY),
        Scheme::HmacSha1 | Scheme::HmacSha256 => Some(hmac::HMAC_SHA256),
        Scheme::HmacSha512 => Some(hmac::HMAC_SHA512),
        Scheme::Token | Scheme::EcdsaP256 => None,
    }
}

fn signed_text(
    protocol: &Protocol,
    request: &Request,
    url: &str,
    timestamp: &str,
) -> Result<Vec<u8>, Error> {
    let mut text = Vec::new();
    for (literal, name) in protocol.signed_parts() {
        text.extend(literal.as_bytes());
        match name {
            "body" => text.extend(&request.body),
            "timestamp" => text.extend(timestamp.as_bytes()),
            "url" if request.query.is_empty() => text.extend(url.as_bytes()),
            "url" => text.extend(format!("{url}?{}", request.query).as_bytes()),
            "fields" => {
                let mut fields = fields(&request.body)?;
                fields.sort();
                fields.dedup();
                for (name, value) in fields {
                    text.extend(name.as_bytes());
                    text.extend(value.as_bytes());
                }
            }
            other => {
                if let Some(header) = other.strip_prefix(HEADER_PART) {
                    text.extend(required(request, header)?.as_bytes());
                }
            }
        }
    }
    Ok(text)
}

/// Checks a time in seconds, in milliseconds or of RFC 3339.
fn check_age(timestamp: &str, now_s: i64, age_s_max: u64) -> Result<(), Error> {
    /// A larger number of seconds would be after the year 5000.
    const SECONDS_MAX: i64 = 100_000_000_000;
    let sent_s = match timestamp.parse::<i64>() {
        Ok(milliseconds) if milliseconds > SECONDS_MAX => milliseconds / 1_000,
        Ok(seconds) => seconds,
        Err(_) => {
            let time = timestamp.parse::<jiff::Timestamp>();
            time.map_err(|_| refused("invalid timestamp of the signature"))?.as_second()
        }
    };
    if sent_s.abs_diff(now_s) > age_s_max {
        let reason = format!("age of the signature exceeds limit {age_s_max} s: check the clocks");
        return Err(refused(reason));
    }
    Ok(())
}

/// A URL without user, query and fragment: as it is, and with its port added or removed. Twilio
/// signs either.
fn spellings(url: &str) -> Option<Vec<String>> {
    let (scheme, rest) = url.split(['?', '#']).next()?.split_once("://")?;
    let (authority, path) = rest.split_once('/')?;
    let authority = authority.rsplit('@').next()?;
    let default_port = match scheme {
        "https" => 443,
        "http" => 80,
        _ => return None,
    };
    let other = match authority.rsplit_once(':') {
        Some((host, port)) if port.parse::<u16>().is_ok() => host.to_owned(),
        _ => format!("{authority}:{default_port}"),
    };
    Some([authority, &other].map(|authority| format!("{scheme}://{authority}/{path}")).into())
}

fn decoded_key(secret: &str) -> Option<Vec<u8>> {
    let base64 = secret.strip_prefix("whsec_").unwrap_or(secret).trim_end_matches('=');
    BASE64_NOPAD.decode(base64.as_bytes()).ok().filter(|key| !key.is_empty())
}

/// The point of a public key in base64 or PEM.
fn public_point(key: &str) -> Option<Vec<u8>> {
    let base64: String = key.lines().filter(|line| !line.starts_with("-----")).collect();
    let der = BASE64.decode(base64.as_bytes()).ok()?;
    let is_p256 = base64.starts_with(P256_KEY_START) && der.len() == P256_KEY_BYTES;
    is_p256.then(|| der[P256_KEY_BYTES - P256_POINT_BYTES..].to_vec())
}
