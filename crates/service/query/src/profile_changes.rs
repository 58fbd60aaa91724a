//! The changes of profile ids alone: the feed of the identity group in the form of release 25b63bb.
//!
//! The upper bits of a cursor's index mark its cluster and generation. The cursors of that release
//! have no mark, so they are expired.

use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::changes::ChangeBody;
use acquaint_api::limits::{CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX};
use acquaint_api::profiles::{ProfileChangeBody, ProfileChangeCursor, ProfileChangesBody};
use acquaint_api::{ErrorCode, TokenOrigin};
use acquaint_error::Error;
use acquaint_feed::{Feed, FeedCursor, NextChange};
use acquaint_identity::ProfileChange;
use acquaint_storage::row::{AllChanged, FeedChange};

use crate::options::page_size;
use crate::{Query, ReadContext, changes};

/// The bits of a cursor for the log index.
const INDEX_BITS: u32 = 44;
/// The log entries that one page reads.
const ENTRIES_MAX: usize = 5_000;

impl Query {
    /// The changes after a cursor or after `now`. Without one, the oldest that this node has.
    pub async fn profile_changes(
        self: &Arc<Self>,
        caller: &Caller,
        cursor: Option<&str>,
        limit: Option<usize>,
    ) -> Result<ProfileChangesBody, Error> {
        let limit = page_size(limit, CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX)?;
        let (mark, is_now) = (mark(self.local.origin()), cursor == Some("now"));
        let given =
            cursor.filter(|_| !is_now).map(str::parse::<ProfileChangeCursor>).transpose()?;
        let read = move |_: &Query, context: &ReadContext<'_>| {
            let (workspace, group) = (context.workspace.id, context.workspace.identity_group);
            let (index, seq) = match given {
                Some(given) if (given.index ^ mark) >> INDEX_BITS != 0 => return Err(expired()),
                Some(given) => (given.index ^ mark, given.seq),
                None if is_now => (Feed::new(vec![group]).end(&context.view)?.at(group), 0),
                None => (Feed::start(workspace, group, &context.view)?, 0),
            };
            let mut page = page(context, ProfileChangeCursor { index, seq }, limit)?;
            page.cursor.index |= mark;
            context.count_json(page)
        };
        self.read(caller, Action::ReadChanges, read).await
    }
}

fn mark(origin: TokenOrigin) -> u64 {
    let [a, b, c, d, ..] = origin.cluster;
    let number = u32::from_be_bytes([a, b, c, d]).wrapping_add(origin.generation);
    (1 << 63) | (u64::from(number) << INDEX_BITS)
}

fn expired() -> Error {
    let message = "the changes after this cursor are not available: get a new one with \
                   `cursor=now`, export all data, and continue from that cursor";
    Error::refused(ErrorCode::CursorExpired, message)
}

fn page(
    context: &ReadContext<'_>,
    cursor: ProfileChangeCursor,
    limit: usize,
) -> Result<ProfileChangesBody, Error> {
    let group = context.workspace.identity_group;
    let after = FeedCursor::from_iter([(group, cursor.index)]);
    let rows = Feed::new(vec![group]).of_workspace(context.workspace.id, &after, &context.view)?;
    let mut rows = rows.ok_or_else(expired)?;
    let mut page = ProfileChangesBody { changes: Vec::new(), cursor, more: true };
    for _ in 0..ENTRIES_MAX {
        let changes = match rows.next_change()? {
            NextChange::Change(FeedChange::Profiles { changes, .. }) => changes,
            // The feed does not have the ids of so large a change.
            NextChange::Change(FeedChange::All(AllChanged::TooMany)) | NextChange::Lost => {
                return Err(expired());
            }
            NextChange::Change(_) => Vec::new(),
            NextChange::End => {
                (page.cursor.index, page.more) = (rows.cursor().0.at(group), false);
                break;
            }
        };
        for change in changes.into_iter().skip(page.cursor.seq as usize) {
            if page.changes.len() == limit || !page.changes.is_empty() && context.is_half_spent() {
                return Ok(page);
            }
            page.changes.push(body(context, change)?);
            page.cursor.seq += 1;
        }
        page.cursor = ProfileChangeCursor { index: rows.cursor().0.at(group), seq: 0 };
        if context.is_half_spent() {
            break;
        }
    }
    Ok(page)
}

fn body(context: &ReadContext<'_>, change: ProfileChange) -> Result<ProfileChangeBody, Error> {
    let (cause, ..) = changes::cause(change.cause);
    let ChangeBody { kind, old, new, fact, sample_message_ids, .. } =
        changes::of_profiles(context, change)?;
    Ok(ProfileChangeBody { kind, old, new, cause, fact, sample_message_ids })
}
