//! Readable output for any key and value, used by `acquaint inspect`.
//!
//! - The secrets of workspaces are not printed. Of the digest of an access key, only the first
//!   bytes are printed.
//! - Data that cannot be decoded is printed as hexadecimal with the reason, so that a damaged store
//!   can be inspected.

use std::{fmt::Debug, ops::ControlFlow};

use acquaint_identity::Vertex;
use rocksdb::ReadOptions;

use crate::row::Head;
use crate::{
    Anchor, Error, GroupId, Key, KeyRange, Order, SlotMap, Store,
    codec::{self, Stored},
    command::{AnchorsCommand, IdentityCommand, RegistryCommand},
    keys::{FORMAT_MARKER_KEY, Meta, NODE_KEY, hex, parse_log_key},
    row::{
        AccessKeyRow, AttemptsRow, AuditExtentRow, AuditRow, AuditedCustomerRow, DeadLetterRow,
        DeliveryRow, EntryRow, ErasureRow, FeedChangeRow, FeedCursor, FeedEntryRow, FenceRow,
        IdentityRow, InteractionRow, MemberRow, MembershipRow, NodeRow, NotableRow, OfThingRow,
        OutboxRecord, PayloadRow, PositionRow, QuotasRow, ReadingRow, RefoldSumsRow, RefoldsRow,
        RollupRow, SeenRow, SettingRow, SourceRow, StandingsRow, StoredBytesRow,
        StrandInteractionRow, StrandRow, SubscriptionRow, TransitionsRow, VoteRow, WatermarkRow,
        WebhookRow, WorkspaceNameRow, WorkspaceRow,
    },
    snapshot::InstallRow,
    store::{
        engine::{LOG, META, STATE, family, for_each},
        format_marker::FormatMarker,
    },
};

/// The maximum number of bytes printed of an undecoded value.
const OPAQUE_BYTES_MAX: usize = 64;

/// A column family of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// The rows, whichever column family holds them.
    Data,
    /// The Raft logs of all groups.
    Log,
    /// The metadata of each group.
    Meta,
}

impl Family {
    /// All column families.
    pub const ALL: [Self; 3] = [Self::Meta, Self::Log, Self::Data];

    /// The name of the column family.
    pub fn name(self) -> &'static str {
        match self {
            Self::Data => "data",
            Self::Log => LOG,
            Self::Meta => META,
        }
    }
}

impl Store {
    /// The number of records in which RocksDB holds the rows. This reads all of them.
    pub fn count_records(&self) -> Result<u64, Error> {
        let mut count = 0;
        for name in STATE {
            let mut options = ReadOptions::default();
            options.set_total_order_seek(true);
            let records = self.db().raw_iterator_cf_opt(family(self.db(), name)?, options);
            for_each(records, Order::Ascending, self.read_error("read a range"), |_, _| {
                count += 1;
                ControlFlow::Continue(())
            })?;
        }
        Ok(count)
    }

    /// Calls `row` with each key and value that starts with `prefix`, until it breaks. A head or
    /// a vertex is given as its parts, each with the key that it would have as a loose row.
    pub fn inspect(
        &self,
        family_to_show: Family,
        prefix: &[u8],
        mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        let range = KeyRange::with_prefix(prefix.to_vec());
        match family_to_show {
            Family::Data => {
                return self.view().sweep(&range, |key, value| match parts(key, value) {
                    Some(parts) => {
                        parts.iter().try_for_each(|(key, part)| row(&key.encode(), part))
                    }
                    None => row(key, value),
                });
            }
            Family::Log => return self.for_each_log(&range, Order::Ascending, row),
            Family::Meta => {}
        }
        let mut options = ReadOptions::default();
        options.set_iterate_lower_bound(prefix);
        let rows = self.db().raw_iterator_cf_opt(family(self.db(), META)?, options);
        for_each(rows, Order::Ascending, self.read_error("read a range"), |key, value| {
            if key.starts_with(prefix) { row(key, value) } else { ControlFlow::Break(()) }
        })
    }
}

/// The parts of a head or a vertex. A damaged one has none, so that it is shown as it is.
fn parts(key: &[u8], value: &[u8]) -> Option<Vec<(Key, Vec<u8>)>> {
    match Key::decode(key).ok()? {
        Key::Head { workspace, anchor, .. } => {
            Some(Anchor::new(workspace, anchor).parts(&codec::decode(value).ok()?))
        }
        Key::Vertex { group, workspace, epoch, vertex } => {
            let encoded = |(row, value)| {
                (Key::identity(group, workspace, epoch, row), codec::encode(&IdentityRow(value)))
            };
            Some(codec::decode::<Vertex>(value).ok()?.rows(vertex).map(encoded).collect())
        }
        _ => None,
    }
}

/// The readable form of a key and of its value.
pub fn describe(family: Family, key: &[u8], value: &[u8]) -> (String, String) {
    match family {
        Family::Data => match Key::decode(key) {
            Ok(decoded) => (decoded.to_string(), describe_row(&decoded, value)),
            Err(error) => (error.to_string(), opaque(value)),
        },
        Family::Log => match parse_log_key(key) {
            Ok((group, index)) => (format!("{group} log {index}"), describe_entry(group, value)),
            Err(error) => (error.to_string(), opaque(value)),
        },
        Family::Meta if key == FORMAT_MARKER_KEY => {
            ("store".to_owned(), show::<FormatMarker>(value))
        }
        Family::Meta if key == NODE_KEY => ("node".to_owned(), show::<NodeRow>(value)),
        Family::Meta => match Meta::parse(key) {
            Ok((group, meta)) => (format!("{group} {}", meta.name()), describe_meta(meta, value)),
            Err(error) => (error.to_string(), opaque(value)),
        },
    }
}

fn describe_meta(meta: Meta, value: &[u8]) -> String {
    match meta {
        Meta::Applied | Meta::Committed | Meta::Purged | Meta::Installed | Meta::Dropped => {
            show::<PositionRow>(value)
        }
        Meta::Copied => show::<crate::row::FeedSpan>(value),
        Meta::Installing => show::<InstallRow>(value),
        Meta::Membership => show::<MembershipRow>(value),
        Meta::Vote => show::<VoteRow>(value),
    }
}

/// Decodes a command with the type of the group's state machine.
fn describe_entry(group: GroupId, value: &[u8]) -> String {
    match codec::decode::<EntryRow>(value) {
        Ok(EntryRow { position, payload: PayloadRow::Command(command) }) if command.is_empty() => {
            format!("{position:?} mark for a digest")
        }
        Ok(EntryRow { position, payload: PayloadRow::Command(command) }) => {
            let command = match group {
                GroupId::Registry => show::<RegistryCommand>(&command),
                GroupId::Identity(_) => show::<IdentityCommand>(&command),
                GroupId::Anchors(_) => show::<AnchorsCommand>(&command),
            };
            format!("{position:?} {command}")
        }
        _ => show::<EntryRow>(value),
    }
}

fn describe_row(key: &Key, value: &[u8]) -> String {
    match key {
        Key::Head { .. } => show::<Head>(value),
        Key::Vertex { .. } => show::<Vertex>(value),
        Key::Interaction { .. } => show::<InteractionRow>(value),
        Key::Seen { .. } => show::<SeenRow>(value),
        Key::Rollup { .. } | Key::RollupOverflow { .. } => show::<RollupRow>(value),
        Key::Strand { .. } => show::<StrandRow>(value),
        Key::StrandInteraction { .. } => show::<StrandInteractionRow>(value),
        Key::Outbox { .. } => show::<OutboxRecord>(value),
        Key::Watermark { .. } => show::<WatermarkRow>(value),
        Key::Identity { .. } => show::<IdentityRow>(value),
        Key::Workspace { .. } => show::<WorkspaceRow>(value),
        Key::WorkspaceName { .. } => show::<WorkspaceNameRow>(value),
        Key::AccessKey { .. } => show::<AccessKeyRow>(value),
        Key::Setting { .. } => show::<SettingRow>(value),
        Key::Node { .. } => show::<MemberRow>(value),
        Key::Source { .. } => show::<SourceRow>(value),
        Key::Slots { .. } => show::<SlotMap>(value),
        Key::Quotas { .. } => show::<QuotasRow>(value),
        Key::Notable { .. } => show::<NotableRow>(value),
        Key::OfThing { .. } => show::<OfThingRow>(value),
        Key::Aliases { .. } => show::<ReadingRow>(value),
        Key::Refolds { .. } => show::<RefoldsRow>(value),
        Key::RefoldSums { .. } => show::<RefoldSumsRow>(value),
        Key::StoredBytes { .. } => show::<StoredBytesRow>(value),
        Key::FeedEntry { .. } => show::<FeedEntryRow>(value),
        Key::FeedChange { .. } => show::<FeedChangeRow>(value),
        Key::FeedMark { .. } => show::<FeedCursor>(value),
        Key::AuditRecord { .. } => show::<AuditRow>(value),
        Key::AuditedCustomer { .. } => show::<AuditedCustomerRow>(value),
        Key::AuditExtent { .. } => show::<AuditExtentRow>(value),
        Key::Webhook { .. } => show::<WebhookRow>(value),
        Key::Attempts { .. } => show::<AttemptsRow>(value),
        Key::Delivery { .. } => show::<DeliveryRow>(value),
        Key::Transitions { .. } => show::<TransitionsRow>(value),
        Key::Subscription { .. } => show::<SubscriptionRow>(value),
        Key::Erasure { .. } => show::<ErasureRow>(value),
        Key::Fence { .. } => show::<FenceRow>(value),
        Key::Standings { .. } => show::<StandingsRow>(value),
        Key::DeadLetter { .. } => show::<DeadLetterRow>(value),
    }
}

fn show<T: Stored + Debug>(value: &[u8]) -> String {
    match codec::decode::<T>(value) {
        Ok(row) => format!("{row:?}"),
        Err(error) => format!("{error}: {}", opaque(value)),
    }
}

/// The first bytes of a value as hexadecimal.
fn opaque(value: &[u8]) -> String {
    let shown = &value[..value.len().min(OPAQUE_BYTES_MAX)];
    let more = if shown.len() < value.len() { "…" } else { "" };
    format!("{} bytes {}{more}", value.len(), hex(shown))
}
