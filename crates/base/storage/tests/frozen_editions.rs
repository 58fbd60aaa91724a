//! The frozen bytes of the editions, and of the rollups that each gives for the same messages.

use acquaint_profile::reading::{Aliases, Edition, OptOuts, Reading};
use acquaint_profile::{Rollup, Value, fold};
use acquaint_storage::command::AnchorsCommand;
use acquaint_storage::row::{ReadingRow, RollupRow};
use serde_json::json;

use crate::frozen::{check, check_file};
use crate::samples::{self, WORKSPACE};

fn rollup(edition: Edition) -> RollupRow {
    let sent = [
        ("Order Completed", json!({"order_id": 1, "total": 5, "status": "pending"})),
        ("Order Paid", json!({"order_id": 1})),
        ("Order Shipped", json!({"order_id": 1, "total": 5})),
        ("Order Completed", json!({"order_id": 2, "total": 6, "status": "voided"})),
        ("Order Completed", json!({"order_id": "C1", "total": -2})),
        ("Order Completed", json!({"total": 7, "status": "failed"})),
        ("Invoice Paid", json!({"invoice_id": 3, "amount": 8})),
        ("Subscription Renewed", json!({"subscription_id": 4, "amount": 9})),
    ];
    let rollups = sent.map(|(event, properties)| {
        let mut one = samples::tracked();
        one.event = Some(event.to_owned());
        one.properties = Value::map_from_json("", properties).unwrap();
        Rollup::of(&one).with_story(&Reading::by(edition, &one, &Aliases::default()))
    });
    RollupRow::new(fold(rollups).rollup, false)
}

#[test]
fn editions_are_frozen() {
    let (edition, opt_outs) = (Edition::Second, Some(OptOuts::default()));
    check(&[("second", ReadingRow { opt_outs, edition, ..ReadingRow::default() })]);
    let command = AnchorsCommand::ReadByEdition { workspace: WORKSPACE, edition };
    check_file("AnchorsCommand.v1.editions.txt", &[("second", command)]);
    let rollups = [("first", rollup(Edition::First)), ("second", rollup(edition))];
    check_file("RollupRow.editions.txt", &rollups);
}
