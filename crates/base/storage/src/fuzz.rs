//! Fuzz targets: the keys and values of a store. The corpus is the frozen bytes of every type.

use std::fmt::Debug;
use std::fs;
use std::path::Path;

use acquaint_fuzz::Target;
use acquaint_identity::Vertex;
use data_encoding::HEXLOWER;

use crate::codec::{self, Stored, VALUE_BYTES_MAX};
use crate::command::{
    AnchorsCommand, AnchorsOutcome, IdentityCommand, IdentityOutcome, RegistryCommand,
    RegistryOutcome,
};
use crate::keys::{FORMAT_MARKER_KEY, Meta, NODE_KEY, log_key, parse_log_key};
use crate::row::{
    AccessKeyRow, AttemptsRow, AuditExtentRow, AuditRow, AuditedCustomerRow, DeadLetterRow,
    DeliveryRow, EntryRow, ErasureRow, FeedChangeRow, FeedCursor, FeedEntryRow, FeedPosition,
    FeedSpan, FenceRow, Head, IdentityRow, InteractionRow, MemberRow, MembershipRow, NodeRow,
    NotableRow, OfThingRow, OutboxRecord, PayloadRow, PositionRow, QuotasRow, ReadingRow,
    RefoldSumsRow, RefoldsRow, RollupRow, SeenRow, SettingRow, SourceRow, StandingsRow,
    StoredBytesRow, StrandInteractionRow, StrandRow, SubscriptionRow, TransitionsRow, VoteRow,
    WatermarkRow, WebhookRow, WorkspaceNameRow, WorkspaceRow,
};
use crate::store::compression::{Compressor, Expander};
use crate::{Family, GroupId, Key, Manifest, SlotMap, describe, expanded_record};

/// The memory for a value with a damaged length, and for the value in its place.
const BYTES_MAX: u64 = 2 * VALUE_BYTES_MAX as u64;

const GROUPS: [GroupId; 3] = [GroupId::Registry, GroupId::Identity(0), GroupId::Anchors(2)];

/// Decodes a value. What decodes must survive another encoding.
fn is_value<T: Stored + PartialEq + Debug>(bytes: &[u8]) -> bool {
    let Ok(value) = codec::decode::<T>(bytes) else { return false };
    assert_eq!(codec::decode::<T>(&codec::encode(&value)).ok().as_ref(), Some(&value));
    true
}

/// The names of stored types, each with its [`is_value`].
macro_rules! types {
    ($($name:ident),+ $(,)?) => {
        &[$(($name::NAME, is_value::<$name>)),+]
    };
}

/// A type by name, and whether bytes are one of its values.
type NamedType = (&'static str, fn(&[u8]) -> bool);

const TYPES: &[NamedType] = types![
    AccessKeyRow,
    ReadingRow,
    AnchorsCommand,
    AnchorsOutcome,
    AuditExtentRow,
    AuditRow,
    AuditedCustomerRow,
    DeadLetterRow,
    DeliveryRow,
    AttemptsRow,
    EntryRow,
    FeedChangeRow,
    FeedCursor,
    FeedEntryRow,
    FeedPosition,
    IdentityCommand,
    IdentityOutcome,
    IdentityRow,
    InteractionRow,
    Manifest,
    FeedSpan,
    MemberRow,
    MembershipRow,
    NodeRow,
    NotableRow,
    OfThingRow,
    OutboxRecord,
    PositionRow,
    QuotasRow,
    RegistryCommand,
    RegistryOutcome,
    RollupRow,
    SeenRow,
    SettingRow,
    SlotMap,
    SourceRow,
    RefoldsRow,
    RefoldSumsRow,
    StoredBytesRow,
    StrandInteractionRow,
    StrandRow,
    VoteRow,
    WatermarkRow,
    WebhookRow,
    WorkspaceNameRow,
    WorkspaceRow,
    StandingsRow,
    ErasureRow,
    FenceRow,
    SubscriptionRow,
    TransitionsRow,
    Head,
    Vertex,
];

/// The lines of a frozen file: a name, and bytes.
fn frozen(file: &str) -> Vec<(String, Vec<u8>)> {
    // Read at run time, because several work trees can share a target directory.
    let crate_dir =
        std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets the directory of the crate");
    let text = fs::read_to_string(Path::new(&crate_dir).join("tests/frozen").join(file));
    let text = text.expect("a frozen file is text");
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    let decode = |bytes: &str| HEXLOWER.decode(bytes.as_bytes()).expect("it is hexadecimal");
    lines.map(|(name, bytes)| (name.to_owned(), decode(bytes))).collect()
}

/// The frozen values, each with the index of its type.
fn values() -> Vec<(u8, Vec<u8>)> {
    let values = frozen("values.txt").into_iter().map(|(sample, bytes)| {
        let name = sample.split('.').next().unwrap_or_default();
        let index = (0..).zip(TYPES).find(|(_, (known, _))| *known == name);
        (index.unwrap_or_else(|| panic!("{name} is not in the table of types")).0, bytes)
    });
    values.collect()
}

#[test]
fn stored_values() {
    let corpus = values().into_iter().map(|(index, value)| [vec![index], value].concat());
    Target::new("stored values", corpus, 10_000).bytes_max(BYTES_MAX).test(|input| {
        let Some((index, value)) = input.split_first() else { return false };
        TYPES[usize::from(*index) % TYPES.len()].1(value)
    });
}

#[test]
fn compressed_records() {
    let record = |value: &[u8]| Compressor::default().record(value).to_vec();
    let corpus = values().into_iter().map(|(_, value)| record(&value));
    Target::new("compressed records", corpus, 10_000).bytes_max(BYTES_MAX).test(|input| {
        assert_eq!(Expander::default().value(&record(input)).ok(), Some(input));
        let expanded = expanded_record(input);
        let value = Expander::default().value(input).map(<[u8]>::to_vec);
        value.is_ok_and(|value| {
            assert!(value == input || value == expanded);
            true
        })
    });
}

/// Keys of every family and kind.
fn keys() -> Vec<(Family, Vec<u8>)> {
    let data = frozen("keys.txt").into_iter().map(|(_, key)| (Family::Data, key));
    let logs = GROUPS.map(|group| (Family::Log, log_key(group, 300).to_vec()));
    let kinds = [
        Meta::Applied,
        Meta::Committed,
        Meta::Installing,
        Meta::Membership,
        Meta::Purged,
        Meta::Vote,
    ];
    let metas = kinds.map(|kind| (Family::Meta, kind.key(GroupId::Anchors(2)).to_vec()));
    let of_store = [FORMAT_MARKER_KEY, NODE_KEY].map(|key| (Family::Meta, key.to_vec()));
    data.chain(logs).chain(metas).chain(of_store).collect()
}

/// Whether the key is one of this family. A key has one encoding.
fn is_key(family: Family, key: &[u8]) -> bool {
    let encoded = match family {
        Family::Data => Key::decode(key).map(|decoded| decoded.encode()),
        Family::Log => parse_log_key(key).map(|(group, index)| log_key(group, index).to_vec()),
        Family::Meta if key == FORMAT_MARKER_KEY || key == NODE_KEY => return true,
        Family::Meta => Meta::parse(key).map(|(group, kind)| kind.key(group).to_vec()),
    };
    encoded.is_ok_and(|encoded| {
        assert_eq!(encoded, key);
        true
    })
}

#[test]
fn stored_keys() {
    let index = |family| Family::ALL.iter().position(|known| *known == family).unwrap_or(0) as u8;
    let corpus = keys().into_iter().map(|(family, key)| [vec![index(family)], key].concat());
    Target::new("stored keys", corpus, 50_000).test(|input| {
        let Some((index, key)) = input.split_first() else { return false };
        let family = Family::ALL[usize::from(*index) % Family::ALL.len()];
        describe(family, key, &[]);
        is_key(family, key)
    });
}

#[test]
fn inspected_values() {
    let keys = keys();
    // A value is described if it belongs under one of the keys.
    let is_described = |value: &[u8]| {
        let descriptions = keys.iter().map(|(family, key)| describe(*family, key, value).1);
        // Each key has to be tried, so this does not stop at the first.
        descriptions.filter(|text| !text.contains("cannot decode")).count() > 0
    };
    let command = |(_, value): (u8, Vec<u8>)| {
        let position = PositionRow { term: 300, node: 1, index: 70_000 };
        codec::encode(&EntryRow { position, payload: PayloadRow::Command(value.into()) })
    };
    let commands = values().into_iter().map(command);
    let rows = values().into_iter().map(|(_, value)| value);
    // Outcomes have no key.
    let corpus = rows.chain(commands).filter(|value| is_described(value));
    let target = Target::new("inspected values", corpus, 2_000).bytes_max(BYTES_MAX);
    target.test(is_described);
}
