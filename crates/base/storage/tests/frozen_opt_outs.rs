//! The frozen bytes of the rules for opt-outs.

use acquaint_profile::reading::{Aliases, OptOuts};
use acquaint_storage::command::{AnchorsCommand, RegistryCommand};
use acquaint_storage::row::{ReadingRow, RefoldsRow, Selection, SettingRow, Sweep};

use crate::frozen::check_file;
use crate::samples::WORKSPACE;

#[test]
fn opt_outs_are_frozen() {
    let named = |own: &str, standard: &str| [(own.to_owned(), standard.to_owned())].into();
    let (workspace, selection) = (WORKSPACE, Selection::OptOuts);
    let opt_outs = OptOuts { lists: named("17", "newsletter"), ..OptOuts::default() };
    let aliases = Aliases { events: named("left", "unsubscribed"), ..Aliases::default() };
    let row = ReadingRow { aliases, opt_outs: Some(opt_outs.clone()), ..ReadingRow::default() };
    check_file("ReadingRow.v2.txt", &[("opt-outs", row)]);
    let sweeps = [Sweep { workspace, selection, slot: 7, after: None, anchor: None }].into();
    let refolds = RefoldsRow { sweeps, ..RefoldsRow::default() };
    check_file("RefoldsRow.v1.opt-outs.txt", &[("sweep", refolds)]);
    check_file("SettingRow.v1.opt-outs.txt", &[("lists", SettingRow::OptOuts(opt_outs.clone()))]);
    let command = RegistryCommand::SetOptOuts { workspace, opt_outs: opt_outs.clone() };
    check_file("RegistryCommand.v1.opt-outs.txt", &[("set", command)]);
    let command = AnchorsCommand::ReadOptOuts { workspace, opt_outs };
    check_file("AnchorsCommand.v1.opt-outs.txt", &[("read", command)]);
}

#[test]
fn consent_purposes_are_frozen() {
    let (marketing, other) = (["club".to_owned()].into(), ["credit_check".to_owned()].into());
    let purposes = acquaint_profile::ConsentPurposes { marketing, other };
    let setting = SettingRow::ConsentPurposes(purposes.clone());
    check_file("SettingRow.v1.consent-purposes.txt", &[("declared", setting)]);
    let command = RegistryCommand::SetConsentPurposes { workspace: WORKSPACE, purposes };
    check_file("RegistryCommand.v1.consent-purposes.txt", &[("set", command)]);
}
