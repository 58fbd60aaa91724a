//! Decodes the frozen bytes of all primary rows and of all commands.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_storage::row::{FenceRow, MembershipRow, PositionRow, SeenRow};
use acquaint_storage::{Batch, GroupId, Key, SlotMap, Store, StoreOptions};

use super::fixtures::{files, lines};
use super::keys::{self, Place};
use super::{Release, anchors, entry, identity, registry, value};
use crate::Error;

const RELEASE: Release = Release::Later;

/// The frozen key of each kind in the registry, by its letter.
fn registry_keys() -> BTreeMap<u8, Key> {
    let files = files().into_iter().filter(|file| file.starts_with("keys."));
    let all = files.flat_map(|file| lines(&file)).map(|(_, key)| key);
    let own = all.filter(|key| key.starts_with(&keys::REGISTRY));
    own.map(|key| (key[2], keys::registry(&key).unwrap())).collect()
}

/// The letter in the keys of a type of the registry.
fn kind(name: &str) -> u8 {
    match name {
        "AccessKeyRow" => b'k',
        "AttemptsRow" => b'p',
        "AuditExtentRow" => b'h',
        "AuditRow" => b'a',
        "AuditedCustomerRow" => b'j',
        "DeadLetterRow" => b'x',
        "DeliveryRow" => b'v',
        "ErasureRow" => b'e',
        "MemberRow" => b'd',
        "QuotasRow" => b'q',
        "SettingRow" => b't',
        "SourceRow" => b'u',
        "StandingsRow" => b'm',
        "SubscriptionRow" => b'r',
        "TransitionsRow" => b'z',
        "WebhookRow" => b'w',
        "WorkspaceNameRow" => b'n',
        "WorkspaceRow" => b'y',
        other => panic!("no reader is tested with {other}"),
    }
}

fn decode(name: &str, bytes: &[u8], batch: &mut Batch<'_>) -> Result<(), Error> {
    let place = Place { slot: 0, workspace: WorkspaceId(1), anchor: IdentifierId([1; 16]) };
    match name {
        "AnchorsCommand" => anchors::command(RELEASE, bytes).map(drop),
        "IdentityCommand" => identity::command(RELEASE, bytes).map(drop),
        "RegistryCommand" => registry::command(RELEASE, bytes).map(drop),
        "InteractionRow" => anchors::message(RELEASE, place, bytes).map(drop),
        "RefoldsRow" => anchors::revoked_sources(bytes).map(drop),
        "IdentityRow" => match bytes[2] {
            12 => identity::fact(RELEASE, bytes).map(drop),
            13 => identity::rules(RELEASE, bytes).map(drop),
            18 => identity::epochs(bytes).map(drop),
            // The other rows are computed again.
            _ => Ok(()),
        },
        "EntryRow" => entry(bytes).map(drop),
        "NodeRow" => super::files::node(bytes).map(drop),
        "FenceRow" => value::decode::<FenceRow>("FenceRow", bytes).map(drop),
        "MembershipRow" => value::decode::<MembershipRow>("MembershipRow", bytes).map(drop),
        "PositionRow" => value::decode::<PositionRow>("PositionRow", bytes).map(drop),
        "SeenRow" => value::decode::<SeenRow>("SeenRow", bytes).map(drop),
        "SlotMap" => value::decode::<SlotMap>("SlotMap", bytes).map(drop),
        other => registry::carry_over(RELEASE, &registry_keys()[&kind(other)], bytes, batch),
    }
}

/// It fails if a living type has changed that stands for an old one. That type then needs a twin.
#[test]
fn every_frozen_value_is_decoded() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let mut batch = store.batch(GroupId::Registry);
    let mut decoded = 0;
    for file in files() {
        let Some((name, _)) = file.split_once(".v") else { continue };
        for (sample, bytes) in lines(&file) {
            decode(name, &bytes, &mut batch)
                .unwrap_or_else(|error| panic!("{sample} in {file}: {error}"));
            decoded += 1;
        }
    }
    assert!(decoded > 150, "only {decoded} values");
    assert_eq!(batch.len(), registry_keys().len(), "each kind of the registry has a living row");
}

#[test]
fn an_unreleased_version_or_a_longer_value_is_an_error() {
    let (_, mut bytes) = lines("RegistryCommand.v1.txt").remove(0);
    bytes.push(0);
    let longer = registry::command(RELEASE, &bytes).unwrap_err().to_string();
    assert!(longer.ends_with("1 unexpected bytes follow it"), "{longer}");
    bytes[0] = 3;
    let later = registry::command(RELEASE, &bytes).unwrap_err().to_string();
    assert!(later.ends_with("no release has written version 3"), "{later}");
}
