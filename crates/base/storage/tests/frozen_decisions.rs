//! The frozen bytes of a rollup that keeps the decisions of browsers apart.

use acquaint_profile::rollup::{PartReader, Parts};
use acquaint_profile::{Monoid, Rollup, Trust, Value};
use acquaint_storage::codec;
use acquaint_storage::row::{RefoldSumsRow, RollupRow};
use serde_json::json;

use crate::frozen::check;
use crate::samples;

#[test]
fn decisions_are_frozen() {
    let mut message = samples::tracked();
    message.trust = Trust::Public;
    let context = json!({"consent": {"categoryPreferences": {"ads": false, "analytics": true}}});
    message.context = Value::map_from_json("", context).unwrap();
    let rollup = Rollup::of(&message).with_decisions(&message);
    let row = RollupRow::new(rollup.clone(), false);
    check(&[("decisions", row.clone())]);
    for parts in [Parts::default(), Parts { traits: true, ..Parts::default() }] {
        let read = RollupRow::decode_parts(&codec::encode(&row), &PartReader::new(parts)).unwrap();
        assert!(!rollup.decisions.is_empty() && read.rollup.decisions == rollup.decisions);
    }
    let (total, day) = ((rollup, true), (Rollup::empty(), false));
    check(&[("decisions", RefoldSumsRow { last: None, total, day })]);
}
