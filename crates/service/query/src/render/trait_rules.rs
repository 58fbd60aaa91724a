//! The rules that have chosen the values of traits.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acquaint_access::{Disclosed, Workspace};
use acquaint_api::profiles::TraitRuleBody;
use acquaint_profile::rollup::TraitRule;

/// The rule for a trait, if it has one.
pub(crate) fn of_trait(workspace: &Workspace, name: &str) -> Option<TraitRuleBody> {
    let rule = TraitRule::of(&workspace.trait_rules, name)?;
    Some(TraitRuleBody {
        sources: rule.sources.clone(),
        keep: rule.keep.as_str().to_owned(),
        ignore_empty: rule.ignore_empty,
    })
}

/// The rules for visible traits, by the names that the caller sees.
pub(super) fn of_traits<'a>(
    workspace: &Workspace,
    disclosed: &'a Disclosed<'a>,
    names: impl Iterator<Item = &'a str>,
) -> BTreeMap<Cow<'a, str>, TraitRuleBody> {
    names
        .filter_map(|name| of_trait(workspace, name).map(|rule| (disclosed.text(name), rule)))
        .collect()
}
