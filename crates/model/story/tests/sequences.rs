//! The later step wins within a millisecond, but the arrival of a webhook decides nothing.

use acquaint_profile::{Interaction, Sequence, Timestamp};

use crate::{DEFAULT, profile, script, story};

/// The messages of one batch. They state one time, or none if there are no microseconds. Their ids
/// descend, so they would give the opposite order.
fn batch(lines: &str, microseconds: Option<u16>) -> Vec<Interaction> {
    let mut sent = script(lines);
    for (one, receipt) in sent.iter_mut().zip(1_u64..) {
        one.time = Timestamp(0);
        one.sequence = Sequence::new(microseconds, receipt);
        one.message_id = format!("m{}", 9 - receipt).parse().unwrap();
    }
    sent
}

/// The revenue and the refunded sum in the profile. The story must have the same amount.
fn money(sent: &[Interaction]) -> [String; 2] {
    let totals = profile(sent).orders(DEFAULT).pop_first().unwrap().1.counted;
    assert_eq!(story(sent, DEFAULT).orders[0].settlement.amount, Some(totals.revenue));
    [totals.revenue.to_string(), totals.refunded.to_string()]
}

#[test]
fn the_later_version_of_a_step_holds() {
    let lines = r#"shop: Order Updated {"order_id": 7, "total": 70}
        shop: Order Updated {"order_id": 7, "total": 60}
        shop: Order Refunded {"order_id": 7, "refund_id": 1, "refund_amount": 5}
        shop: Order Refunded {"order_id": 7, "refund_id": 1, "refund_amount": 8}
        shop: Order Completed {"order_id": 7, "total": 90}"#;
    // The placement still comes first, since all state the same time.
    assert_eq!(money(&batch(lines, Some(0))), ["60.00", "8.00"]);

    let lines = r#"shop: Order Completed {"order_id": 7, "total": 70, "products": [{"name": "Mug"}]}
        shop: Order Completed {"order_id": 7, "total": 60, "products": [{"name": "Cup"}]}"#;
    let sent = batch(lines, Some(0));
    assert_eq!(money(&sent), ["60.00", "0.00"]);
    assert_eq!(story(&sent, DEFAULT).orders[0].products[0].name.as_deref(), Some("Cup"));
}

#[test]
fn the_versions_of_a_connector_or_a_table_arrive_in_any_order() {
    for prefix in ["shop:", "line-"] {
        for totals in [[70, 60], [60, 70]] {
            let line =
                |total| format!(r#"shop: Order Completed {{"order_id": 7, "total": {total}}}"#);
            let mut sent = batch(&totals.map(line).join("\n"), Some(0));
            for (one, total) in sent.iter_mut().zip(totals) {
                one.message_id = format!("{prefix}{total}").parse().unwrap();
            }
            assert_eq!(money(&sent), ["70.00", "0.00"], "{prefix} {totals:?}");
        }
    }
}

#[test]
fn the_customer_waits_after_the_last_word_of_an_undated_batch() {
    let chat = r#"desk: Chat Message Sent {"conversation_id": 1, "from": "customer", "text": "Where is it?"}
        desk: Chat Message Sent {"conversation_id": 1, "from": "agent", "text": "On its way"}
        desk: Chat Message Sent {"conversation_id": 1, "from": "customer", "text": "Until when?"}"#;
    let waits = |sent: &[Interaction]| story(sent, DEFAULT).conversations[0].waiting.is_some();
    assert!(waits(&batch(chat, None)));
    assert!(!waits(&batch(chat, None)[..2]));
    // A transcript can have one time for all its messages, in any order.
    assert!(!waits(&batch(chat, Some(0))));

    let ticket = r#"desk: Ticket Opened {"id": 1}
        desk: Ticket Replied {"id": 1}
        desk: Ticket Replied {"id": 1, "from": "customer"}"#;
    let waits = |sent: &[Interaction]| story(sent, DEFAULT).matters[0].waiting.is_some();
    assert!(waits(&batch(ticket, None)));
    assert!(!waits(&batch(ticket, None)[..2]));
}
