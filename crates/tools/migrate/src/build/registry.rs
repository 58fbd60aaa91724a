//! Builds the registry. Its rows are carried over, and its log is applied at the old indexes,
//! because audit records, scrub rounds and the ids of nodes contain them.

use acquaint_storage::row::AccessKeyRow;
use acquaint_storage::{Key, KeyDigest, KeyRange, Order, Read};

use super::group_build::{GroupBuild, Stage};
use super::{Build, first_release, imported_orders};
use crate::Error;
use crate::old::keys;
use crate::old::registry::{OldRegistryCommand, carry_over, command};

pub(super) fn build(build: &Build<'_>, group: &mut GroupBuild<'_>) -> Result<(), Error> {
    let old = group.old;
    build.progress.report("converting the registry", 0, 1);
    group.stage(Stage::Settings, |group| {
        let after = group.at.after.clone();
        for row in old.registry_rows(&after)? {
            let (key, bytes) = row?;
            carry_over(old.release(), &keys::registry(&key)?, &bytes, &mut group.batch)?;
            group.count(bytes.len());
            group.at.after = key;
            group.save_if_full()?;
        }
        Ok(())
    })?;
    group.replay_log(|group, index, bytes| match command(old.release(), bytes)? {
        // The living machine rejects what the old one has rejected.
        Some(OldRegistryCommand::Living(living)) => group.apply_at(index, &*living).map(drop),
        Some(OldRegistryCommand::SetAccessKeys(keys)) => replace_keys(group, &keys),
        None => Ok(()),
    })?;
    if old.is_first_release() {
        group.stage(Stage::FirstRelease, |group| first_release::set_order_sources(build, group))?;
    }
    group.stage(Stage::ImportedOrders, |group| imported_orders::switch_back(build, group))?;
    build.progress.report("converting the registry", 1, 1);
    Ok(())
}

fn replace_keys(
    group: &mut GroupBuild<'_>,
    keys: &[(KeyDigest, AccessKeyRow)],
) -> Result<(), Error> {
    let known = group.batch.scan_bytes(&KeyRange::access_keys(), Order::Ascending, usize::MAX)?;
    for (key, _) in known {
        group.batch.delete(&Key::decode(&key)?);
    }
    for (digest, row) in keys {
        group.batch.put(&Key::AccessKey { digest: *digest }, row);
    }
    Ok(())
}
