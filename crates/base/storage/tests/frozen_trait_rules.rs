//! The frozen bytes of the rules for traits, and of the rollups that they give.

use acquaint_profile::rollup::{Keep, TraitRule, TraitRules};
use acquaint_profile::{Monoid, Rollup, Value};
use acquaint_storage::command::{AnchorsCommand, RegistryCommand};
use acquaint_storage::row::{ReadingRow, RefoldSumsRow, RollupRow, SettingRow};
use serde_json::json;

use crate::frozen::{check, check_file};
use crate::samples::{self, WORKSPACE};

#[test]
fn trait_rules_are_frozen() {
    let mut message = samples::tracked();
    let traits = json!({"a": null, "b": " ", "c": [], "d": {}, "e": 0, "f": false, "free": ""});
    message.traits = Value::map_from_json("", traits).unwrap();
    let sources = vec![message.source.clone(), "crm".to_owned()];
    let rule = TraitRule { sources, keep: Keep::Oldest, ignore_empty: true };
    let rules = TraitRules::from_iter(('a'..='f').map(|name| (name.into(), rule.clone())));
    let mut rollup = Rollup::of(&message);
    rollup.apply_trait_rules(&rules);
    assert!(rollup.traits.entries.keys().map(|key| &key.subject).eq(["e", "f", "free"]));

    check(&[("ranked", RollupRow::new(rollup.clone(), false))]);
    let (total, day) = ((rollup, true), (Rollup::empty(), false));
    check(&[("ranked", RefoldSumsRow { last: None, total, day })]);
    check(&[("rules", ReadingRow { trait_rules: rules.clone(), ..ReadingRow::default() })]);
    let setting = SettingRow::TraitRules(rules.clone());
    check_file("SettingRow.v1.trait-rules.txt", &[("rules", setting)]);
    let command = RegistryCommand::SetTraitRules { workspace: WORKSPACE, rules: rules.clone() };
    check_file("RegistryCommand.v1.trait-rules.txt", &[("set", command)]);
    let command = AnchorsCommand::RankTraits { workspace: WORKSPACE, rules };
    check_file("AnchorsCommand.v1.trait-rules.txt", &[("rank", command)]);
}
