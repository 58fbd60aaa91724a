//! Steps that name nobody.

use acquaint_profile::reading::{Aliases, Reading};
use acquaint_story::{Holdings, Report, is_name_of_thing, thing_of_step};

use crate::script;

/// Messages are stored under these names, so no line of this table may change.
#[test]
fn the_names_of_things_are_frozen() {
    let table = r##"
        shop: Order Delivered {"order_id": "#1001"} => order/shop/1001
        a/b: Order Cancelled {"order_id": "x:1%"} => order/a%2Fb/x%3A1%25
        pay: Order Refunded {"order_id": "ch_0123456789abc"} => order/ch_0123456789abc
        dhl: Delivery Failed {"order_id": 7} => order/dhl/7
        pay: Refund Failed {"order_id": 7, "payment_id": 8, "refund_id": 9} => order/pay/7
        pay: Refund Failed {"payment_id": 8, "refund_id": 9} => payment/pay/8
        pay: Refund Failed {"refund_id": 9} => refund/pay/9
        desk: Ticket Solved {"ticket_id": 7, "conversation_id": 8} => ticket/desk/7
        desk: Ticket Solved {"conversation_id": 8} => conversation/desk/8
        desk: Message Sent {"ticket_id": 7, "conversation_id": 8, "from": "agent"} => conversation/desk/8
        desk: Conversation Ended {"conversation_id": 8} => conversation/desk/8
        shop: Order Completed {"order_id": 7} => none
        shop: Order Refunded {"total": 7} => none
        pay: Payment Failed {"payment_id": 8} => none
        desk: Ticket Opened {"ticket_id": 7} => none
        desk: Ticket Replied {"ticket_id": 7, "from": "customer"} => none
        desk: Message Received {"conversation_id": 8} => none
        desk: Message Sent {"conversation_id": 8, "text": "Whose words?"} => none
        shop: Consent Updated {"order_id": 7, "purpose": "mail", "granted": false} => none
    "##;
    for (line, expected) in table.lines().filter_map(|line| line.split_once(" => ")) {
        let name = thing_of_step(&Reading::of(&script(line)[0], &Aliases::default()));
        assert!(name.as_deref().is_none_or(is_name_of_thing), "{line}");
        assert_eq!(name.as_deref().unwrap_or("none"), expected, "{line}");
    }
}

/// The minutes of the steps that the customer gets. Their lines have `"by_id": true`.
fn taken(lines: &str) -> Vec<i64> {
    let (all, aliases, mut holdings) = (script(lines), Aliases::default(), Holdings::default());
    let readings = all.iter().map(|one| Reading::of(one, &aliases));
    let (mut steps, own): (Vec<_>, Vec<_>) =
        readings.partition(|one| one.value(&["by_id"]).is_some());
    own.iter().for_each(|one| holdings.add(&Report::of(one, one)));
    steps.retain(|step| {
        holdings.0.get_mut(&thing_of_step(step).unwrap()).is_some_and(|own| own.takes(step))
    });
    steps.iter().map(|step| step.interaction.time.0 / 60_000).collect()
}

#[test]
fn a_customer_has_the_steps_of_a_case_from_an_own_message_until_it_moves() {
    let reply = r#"desk: Ticket Replied {"ticket_id": 7, "from": "agent", "by_id": true}"#;
    let opened = r#"desk: Ticket Opened {"ticket_id": 7}"#;
    let own_move = r#"desk: Ticket Closed {"ticket_id": 7, "moved": true}"#;
    let any_move = r#"desk: Ticket Closed {"ticket_id": 7, "moved": true, "by_id": true}"#;
    let solved = r#"desk: Ticket Solved {"ticket_id": 7}"#;
    for (lines, expected) in [
        (vec![reply, opened, reply], vec![2]),
        (vec![opened, solved, reply], vec![2]),
        (vec![opened, reply, own_move, reply], vec![1]),
        (vec![opened, any_move, reply, any_move, opened, reply], vec![1, 5]),
        (vec![r#"other: Ticket Opened {"ticket_id": 7}"#, reply], vec![]),
    ] {
        assert_eq!(taken(&lines.join("\n")), expected, "{lines:?}");
    }
    let refund = r#"shop: Order Refunded {"order_id": "a-long-and-unique-id", "by_id": true}"#;
    let placed = r#"Order Completed {"order_id": "a-long-and-unique-id"}"#;
    assert_eq!(taken(&format!("{refund}\nimport: {placed}")), [0]);
    assert!(taken(&format!("{refund}\nweb: {placed}")).is_empty(), "a public key holds nothing");
}
