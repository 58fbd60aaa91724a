//! The last step of a message: its derived ids, which depend on the lines before it, and its text.

use std::collections::VecDeque;
use std::io;

use acquaint_api::imports::TABLE_MEMBER;
use acquaint_api::limits::MESSAGE_BYTES_MAX;
use acquaint_api::tracking::RejectReason;
use serde_json::Value;

use super::contact_id::ContactIds;
use super::entry::{Entry, Reject};
use super::float_ids;
use super::message_id::MessageIds;
use crate::mapping::steps::tickets;
use crate::mapping::{Draft, Members, object, row_state, vendor_ids};

/// The remarks on one line that are reported.
const REMARKS_MAX: usize = 10;

/// The finished messages of a file.
#[derive(Default)]
pub(crate) struct Entries {
    pub(crate) ready: VecDeque<Result<Entry, Reject>>,
    /// The first id of an order, a ticket or an account that has lost its `.0`.
    pub(super) float_id: Option<String>,
    /// The hash by which contacts name their table.
    pub(super) table: Option<String>,
    message_ids: MessageIds,
    contact_ids: ContactIds,
}

impl Entries {
    /// Finishes the messages of a line. `content` is the text that its id is derived from.
    pub(crate) fn add(&mut self, line: u64, draft: Draft, content: &str) -> io::Result<()> {
        let Draft { mut message, further, mut remarks, vendor_id, has_cells, .. } = draft;
        let state = row_state::take(&mut message);
        self.message_ids.ensure(&mut message, content)?;
        row_state::add(&mut message, state);
        if has_cells {
            self.mend_ids(&mut message);
        }
        mark_undated_consent(&mut message);
        // The node corrects clocks by `sentAt`. The time at which the line was first sent would
        // move the timestamps to the day of the import.
        message.remove("sentAt");
        self.contact_ids.ensure(&mut message)?;
        if let Some(id) = vendor_id {
            vendor_ids::add(&mut message, &id);
        }
        self.name_table(&mut message);
        let json = serde_json::to_string(&message)?;
        if json.len() > MESSAGE_BYTES_MAX {
            let detail =
                format!("message of {} bytes exceeds limit {MESSAGE_BYTES_MAX}", json.len());
            self.ready.push_back(Err(Reject::new(line, RejectReason::TooLarge, detail, content)));
            return Ok(());
        }
        remarks.truncate(REMARKS_MAX);
        self.ready.push_back(Ok(Entry { remarks, ..Entry::new(line, json) }));
        for mut event in further {
            let state = row_state::take(&mut event);
            let content = tickets::content_of(&event)?;
            self.message_ids.ensure(&mut event, &content)?;
            row_state::add(&mut event, state);
            if has_cells {
                self.mend_ids(&mut event);
            }
            event.extend(
                message.get("anonymousId").map(|id| ("anonymousId".to_owned(), id.clone())),
            );
            self.add_further(line, serde_json::to_string(&event)?);
        }
        Ok(())
    }

    fn name_table(&self, message: &mut Members) {
        if let Some(table) = &self.table
            && message.get("type").is_some_and(|kind| kind == "identify")
            && let Ok(context) = object(message, "context")
        {
            context.insert(TABLE_MEMBER.to_owned(), table.as_str().into());
        }
    }

    fn mend_ids(&mut self, message: &mut Members) {
        let mended = float_ids::mend(message);
        self.float_id = self.float_id.take().or(mended);
    }

    /// Adds a complete message to those of a line that has one already.
    pub(crate) fn add_further(&mut self, line: u64, json: String) {
        self.ready.push_back(Ok(Entry { is_further: true, ..Entry::new(line, json) }));
    }
}

/// Tells the node that an event on a consent has no time. It would count as a decision of today.
fn mark_undated_consent(message: &mut Members) {
    let text = |member: &str| message.get(member).and_then(Value::as_str).unwrap_or_default();
    let is_undated = text("timestamp").is_empty() && text("originalTimestamp").is_empty();
    if is_undated && text("event").to_lowercase().contains("consent") {
        let context = message.entry("context").or_insert(Value::Null);
        // PHP writes an empty list for an empty map.
        if context.as_array().is_some_and(Vec::is_empty) {
            *context = Value::Null;
        }
        if context.is_null() || context.is_object() {
            context["undated"] = true.into();
        }
    }
}
