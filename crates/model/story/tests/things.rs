//! Steps that name nobody.

use acquaint_profile::reading::{Aliases, Reading, is_name_of_thing};

use crate::script;

/// Messages are stored under these names, so no line of this table may change.
#[test]
fn the_names_of_things_are_frozen() {
    let table = r##"
        shop: Order Delivered {"order_id": "#1001"} => order/shop/1001
        a/b: Order Cancelled {"order_id": "x:1%"} => order/a%2Fb/x%3A1%25
        pay: Order Refunded {"order_id": "ch_0123456789abc"} => order/ch_0123456789abc
        dhl: Delivery Failed {"order_id": 7} => order/dhl/7
        dhl: Delivery Failed {"order_id": 7, "id_system": "shop"} => order/shop/7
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
        let name = Reading::of(&script(line)[0], &Aliases::default()).thing_of_step();
        assert!(name.as_deref().is_none_or(is_name_of_thing), "{line}");
        assert_eq!(name.as_deref().unwrap_or("none"), expected, "{line}");
    }
}

#[test]
fn only_a_server_gives_a_customer_a_thing() {
    let table = r#"
        shop: Order Completed {"order_id": 7, "payment_id": 8} => Places order/shop/7, Concerns payment/shop/8
        pay: Order Refunded {"order_id": 7, "id_system": "shop"} => Concerns order/shop/7
        old: Order Completed {"order_id": "a-long-and-unique-id"} => Places order/a-long-and-unique-id
        desk: Ticket Opened {"ticket_id": 7, "conversation_id": 8} => Joins ticket/desk/7, Joins conversation/desk/8
        desk: Ticket Closed {"ticket_id": 7, "moved": true} => Leaves ticket/desk/7
        web: Order Completed {"order_id": 7} => none
        shop: Song Played {"genre": "jazz"} => none
    "#;
    for (line, expected) in table.lines().filter_map(|line| line.split_once(" => ")) {
        let entries = Reading::of(&script(line)[0], &Aliases::default()).things();
        let found = Vec::from_iter(entries.iter().map(|one| format!("{:?} {}", one.tie, one.name)));
        assert_eq!(if found.is_empty() { "none".to_owned() } else { found.join(", ") }, expected);
    }
}
