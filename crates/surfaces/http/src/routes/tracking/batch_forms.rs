//! The three forms of a batch: the envelope of the SDKs, a bare list, and one message per line.
//!
//! - The content decides, since senders set `Content-Type` freely. The envelope is tried first.
//! - A body is NDJSON if one of its lines is a message. Every line that is not blank then counts.
//! - A broken envelope or list is never read as lines: its sender must learn that it has failed.

use std::collections::BTreeMap;

use acquaint_api::ErrorCode;
use acquaint_api::limits::{BATCH_MESSAGES_MAX, OBJECT_MEMBERS_MAX};
use acquaint_api::tracking::json::{items, members};
use serde::de::IgnoredAny;

use crate::failure::Failure;

/// An object with one of these members is meant as a message.
const MESSAGE_MEMBERS: [&str; 5] = ["type", "userId", "anonymousId", "event", "interaction"];
const BATCH_NAME: &[u8] = b"\"batch\"";

/// A batch that is split, but not parsed.
pub(super) struct BatchTexts<'a> {
    /// The members of the envelope. The other forms have none.
    pub(super) members: BTreeMap<String, &'a [u8]>,
    /// The messages.
    pub(super) list: Vec<&'a [u8]>,
}

impl<'a> BatchTexts<'a> {
    pub(super) fn of(body: &'a [u8]) -> Result<Self, Failure> {
        let members: BTreeMap<_, _> = members(body).unwrap_or_default().into_iter().collect();
        let texts = match members.get("batch") {
            Some(list) => Self { list: of_envelope(list)?, members },
            None => Self { list: without_envelope(body)?, members: BTreeMap::new() },
        };
        check_count(texts.list.len())?;
        Ok(texts)
    }
}

fn of_envelope(list: &[u8]) -> Result<Vec<&[u8]>, Failure> {
    items(list).ok_or_else(|| match serde_json::from_slice::<IgnoredAny>(list) {
        Ok(_) => invalid("invalid `batch`: expected a list of messages"),
        Err(error) => invalid_json(&error),
    })
}

fn without_envelope(body: &[u8]) -> Result<Vec<&[u8]>, Failure> {
    if let Some(list) = items(body) {
        return Ok(list);
    }
    match serde_json::from_slice::<IgnoredAny>(body) {
        Ok(_) if is_message(body) => Ok(vec![body.trim_ascii()]),
        Err(_) if is_ndjson(body) => {
            check_count(lines(body).count())?;
            Ok(lines(body).collect())
        }
        _ if members(body).is_some() => {
            Err(invalid("missing `batch`: expected a list of messages"))
        }
        Ok(_) if body.trim_ascii_start().starts_with(b"{") => {
            let message = format!("the batch exceeds the limit of {OBJECT_MEMBERS_MAX} members");
            Err(Failure::new(ErrorCode::TooLarge, message))
        }
        Ok(_) => Err(invalid("invalid batch: expected an object, a list or NDJSON")),
        Err(error) => Err(invalid_json(&error)),
    }
}

fn lines(body: &[u8]) -> impl Iterator<Item = &[u8]> {
    body.split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii).filter(|line| !line.is_empty())
}

/// Whether a line is a message, and none above it has begun a list of messages.
fn is_ndjson(body: &[u8]) -> bool {
    let mut early_lines = lines(body).take(BATCH_MESSAGES_MAX);
    early_lines.find(|line| is_message(line) || begins_list(line)).is_some_and(is_message)
}

fn is_message(text: &[u8]) -> bool {
    let members = members(text).unwrap_or_default();
    members.iter().any(|(name, _)| MESSAGE_MEMBERS.contains(&name.as_str()))
}

/// Whether a line has the start of a bare list, or of the list of an envelope.
fn begins_list(line: &[u8]) -> bool {
    let is_list = |text: &[u8]| {
        let content = text.strip_prefix(b"[").map(<[u8]>::trim_ascii_start);
        matches!(content, Some([] | [b'{', ..]))
    };
    let value_of_batch = |at: usize| {
        let rest = line[at..].strip_prefix(BATCH_NAME)?.trim_ascii_start();
        Some(rest.strip_prefix(b":")?.trim_ascii_start())
    };
    is_list(line) || (0..line.len()).filter_map(value_of_batch).any(is_list)
}

fn check_count(messages: usize) -> Result<(), Failure> {
    if messages > BATCH_MESSAGES_MAX {
        let message =
            format!("batch of {messages} messages exceeds the limit of {BATCH_MESSAGES_MAX}");
        return Err(Failure::new(ErrorCode::TooLarge, message));
    }
    Ok(())
}

fn invalid(message: &str) -> Failure {
    Failure::new(ErrorCode::InvalidRequest, message.to_owned())
}

pub(super) fn invalid_json(error: &serde_json::Error) -> Failure {
    Failure::new(ErrorCode::InvalidJson, format!("invalid JSON in the request body: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = r#"{"type":"page","userId":"u","properties":{"batch":"a","b":[{}]}}"#;

    /// The messages of a body. In both, `M` stands for a valid message.
    fn split(body: &str) -> Result<String, ErrorCode> {
        let body = body.replace('M', PAGE);
        let texts = BatchTexts::of(body.as_bytes()).map_err(|failure| failure.code)?;
        Ok(String::from_utf8_lossy(&texts.list.join(&b'|')).replace(PAGE, "M"))
    }

    #[test]
    fn every_form_gives_its_messages() {
        for (body, expected) in [
            ("{\"batch\":[\nM,\nM\n]}", "M|M"),
            (" [\nM,\n7\n]", "M|7"),
            ("[]", ""),
            ("M\n", "M"),
            ("M\r\n\r\n \nM", "M|M"),
            ("[warn] a\nM\n[1]", "[warn] a|M|[1]"),
            ("{\"event\":NaN}", "{\"event\":NaN}"),
            ("{\"type\":[\nM\n]}", "{\"type\":[\nM\n]}"),
        ] {
            assert_eq!(split(body).as_deref(), Ok(expected), "{body}");
        }
    }

    #[test]
    fn a_line_that_is_cut_anywhere_costs_no_other() {
        for end in 1..PAGE.len() {
            for place in 0..3 {
                let mut lines = ["M"; 3];
                lines[place] = &PAGE[..end];
                assert_eq!(split(&lines.join("\n")), Ok(lines.join("|")));
            }
        }
    }

    #[test]
    fn a_broken_document_is_not_read_as_lines() {
        for body in ["{\"batch\": [\nM\n", "{\n\"batch\":\n[M,\nM\n]", "[\nM\n", "a\nb", "MM"] {
            assert_eq!(split(body), Err(ErrorCode::InvalidJson), "{body}");
        }
    }

    #[test]
    fn every_form_has_the_limit_of_messages() {
        for (count, refusal) in
            [(BATCH_MESSAGES_MAX, None), (BATCH_MESSAGES_MAX + 1, Some(ErrorCode::TooLarge))]
        {
            assert_eq!(split(&"M\n\n".repeat(count)).err(), refusal);
            assert_eq!(split(&format!("[{}]", vec!["M"; count].join(","))).err(), refusal);
        }
    }
}
