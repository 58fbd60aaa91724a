//! Tests of the matcher. The expected verdicts are model-labelled.

mod holds;
mod reading;
mod surveys;

use acquaint_identity::NameRules;

use crate::{Reading, Record, Role};

/// The record of `name=value;name=value`.
pub(crate) fn record(text: &str) -> Record {
    let traits = text.split(';').filter_map(|one| one.split_once('='));
    let traits: Vec<_> = traits.map(|(name, value)| (Role::of(name), value)).collect();
    Reading { names: NameRules::standard(), is_month_first: true }.record(&traits)
}
