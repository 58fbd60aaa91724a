//! The use cases of senders.

use acquaint_api::ErrorCode;
use acquaint_api::limits::BATCH_MESSAGES_MAX;
use acquaint_api::tracking::{Message, Report};
use acquaint_error::Error;
use acquaint_ingest::{IngestOptions, Messages};
use acquaint_query::LookupOptions;
use bytes::Bytes;

use super::Authorized;
use super::authorized::Running;
use super::scopes::Ingest;

/// The messages with these texts, if one batch may have them.
pub(super) fn batch(messages: &[&str]) -> Result<Messages, Error> {
    let count = messages.len();
    if count > BATCH_MESSAGES_MAX {
        let message =
            format!("batch of {count} messages exceeds the limit of {BATCH_MESSAGES_MAX}");
        return Err(Error::refused(ErrorCode::TooLarge, message));
    }
    let messages: Vec<_> = messages.iter().map(|text| Message::from_text(text)).collect();
    Ok(Box::new(messages.into_iter()))
}

impl Authorized<Ingest> {
    /// Ingests messages, and returns a verdict for each.
    pub fn ingest<'a>(
        &'a self,
        messages: Messages,
        options: &'a IngestOptions,
    ) -> Running<'a, Report> {
        Box::pin(self.node.ingest.ingest_all(&self.caller, messages, options))
    }

    /// The customer who proves a login, as JSON.
    pub fn own_profile<'a>(
        &'a self,
        user_id: &'a str,
        identity_hash: &'a str,
        options: &'a LookupOptions,
    ) -> Running<'a, Bytes> {
        self.recent(self.node.query.lookup_own(&self.caller, user_id, identity_hash, options))
    }
}
