//! An id belongs to its system.

use acquaint_profile::{Interaction, Timestamp};

use crate::{DEFAULT, profile, script, story};

/// Messages from `day source: Event {properties}`. Sources that begin with `store` are
/// connectors.
fn messages(row: &str) -> Vec<Interaction> {
    let numbered = row.trim().split(" | ").zip(0_u32..);
    Vec::from_iter(numbered.map(|(message, number)| {
        let (day, line) = message.split_once(' ').unwrap();
        let mut one = script(line).remove(0);
        one.time = Timestamp(day.parse::<i64>().unwrap() * 86_400_000);
        let prefix = if one.source.starts_with("store") { one.source.as_str() } else { "m" };
        one.message_id = format!("{prefix}:{number}").parse().unwrap();
        one
    }))
}

/// Each row has the net amounts of its orders, lowest first.
#[test]
fn two_shops_have_two_orders_and_one_shop_has_one() {
    let table = r#"
        0 store-us: Order Completed {"order_id": 7, "total": 80} | 0 store-eu: Order Completed {"order_id": 7, "total": 30} => [30, 80]
        0 store-us: Order Completed {"order_id": 7, "total": 80} | 9 store-eu: Order Completed {"order_id": 7, "total": 80} => [80, 80]
        0 us: Order Completed {"order_id": 7, "total": 80} | 1 eu: Order Completed {"order_id": 7, "total": 30} | 2 us: Order Refunded {"order_id": 7, "total": 5} => [30, 75]
        0 us: Order Completed {"order_id": 7, "total": 80} | 9 eu: Order Completed {"order_id": 7, "total": 30} | 3 pay: Order Refunded {"order_id": 7, "total": 5} => [30, 75]
        0 shop: Order Completed {"order_id": 7, "total": 80} | 3 web: Order Completed {"order_id": 7, "total": 30} => [80]
        0 shop: Order Completed {"order_id": 7, "total": 80} | 1 erp: Order Completed {"order_id": 7, "total": 67} => [67]
        0 shop: Order Completed {"order_id": 7, "total": 80} | 4 erp: Order Completed {"order_id": 7, "total": 80} => [80]
        0 import: Order Completed {"order_id": 7, "total": 30} | 0 store: Order Completed {"order_id": 7, "total": 80} => [80]
        0 import: Order Completed {"order_id": 7, "total": 80} | 2 store: Order Refunded {"order_id": 7, "total": 5} => [75]
        0 import: Order Completed {"order_id": 7, "total": 80} | 0 import: Order Refunded {"order_id": 7, "total": 25, "refund_id": "part"} | 2 store: Order Refunded {"order_id": 7, "total": 10, "refund_id": "part"} => [55]
        0 import: Order Completed {"order_id": 7, "total": 80} | 0 import: Order Refunded {"order_id": 7, "total": 25, "refund_id": "part"} | 2 store: Order Refunded {"order_id": 7, "total": 10, "refund_id": "part"} | 3 store: Order Refunded {"order_id": 7, "total": 15, "refund_id": "b"} | 4 store: Order Refunded {"order_id": 7, "total": 5, "refund_id": "c"} => [50]
        0 import: Order Completed {"order_id": 7, "total": 80} | 0 import: Order Refunded {"order_id": 7, "total": 25, "refund_id": "part"} | 2 store: Order Refunded {"order_id": 7, "total": 15, "refund_id": "b", "total_refunded": 25} => [55]
        0 import: Order Completed {"order_id": 7, "total": 80} | 0 import: Order Refunded {"order_id": 7, "total": 25, "refund_id": "part"} | 2 store: Order Refunded {"order_id": 7, "total": 10, "refund_id": "part", "total_refunded": 10} | 4 store: Order Refunded {"order_id": 7, "total": 5, "refund_id": "c", "total_refunded": 30} => [50]
        0 import: Order Completed {"order_id": 7, "total": 80} | 2 store: Order Refunded {"order_id": 7, "total": 15, "refund_id": "b", "total_refunded": 25} | 3 import: Order Refunded {"order_id": 7, "total": 25, "refund_id": "part"} => [55]
        0 import: Order Completed {"order_id": 7, "total": 80} | 0 store-us: Order Completed {"order_id": 7, "total": 80} | 5 store-eu: Order Completed {"order_id": 7, "total": 30} => [30, 80]
        0 import: Order Completed {"order_id": 7, "total": 80} | 0 store-us: Order Completed {"order_id": 7, "total": 80} | 0 store-eu: Order Completed {"order_id": 7, "total": 30} | 1 import: Order Refunded {"order_id": 7, "total": 5} => [30, 75]
        0 import: Order Completed {"order_id": 7, "total": 80, "id_system": "us"} | 0 import: Order Completed {"order_id": 7, "total": 80, "id_system": "eu"} => [80, 80]
        0 shop: Order Completed {"order_id": 7, "total": 80} | 3 erp: Order Completed {"order_id": 7, "total": 30, "id_system": "shop"} => [30]
        0 shop: Order Completed {"order_id": 7, "total": 80} | 3 web: Order Completed {"order_id": 7, "total": 30, "id_system": "eu"} => [80]
        0 shop: Order Completed {"order_id": "a-long-and-unique-id", "total": 80} | 3 erp: Order Completed {"order_id": "a-long-and-unique-id", "total": 30} => [30]
    "#;
    for (row, expected) in table.lines().filter_map(|line| line.split_once(" => ")) {
        let sent = messages(row);
        let orders = story(&sent, DEFAULT).orders.into_iter().map(|order| order.settlement);
        let net = orders.map(|money| (money.amount.unwrap().0 - money.refunded.0) / 1_000_000);
        let mut net = Vec::from_iter(net);
        net.sort_unstable();
        assert_eq!(format!("{net:?}"), expected, "{row}");

        let totals = profile(&sent).orders(DEFAULT).pop_first().unwrap().1.counted;
        assert_eq!(totals.orders, net.len() as u64, "{row}");
        assert_eq!((totals.revenue.0 - totals.refunded.0) / 1_000_000, net.iter().sum::<i128>());
    }
}

/// Each row has the numbers of its tickets, of the open ones, and of its conversations.
#[test]
fn two_help_desks_have_two_tickets_and_conversations() {
    let table = r#"
        0 old: Ticket Opened {"ticket_id": 7, "subject": "Lid"} | 1 new: Ticket Opened {"ticket_id": 7, "subject": "Bill"} | 2 old: Ticket Solved {"ticket_id": 7} => 2 1 0
        0 import: Ticket Opened {"ticket_id": 7, "subject": "Lid"} | 0 store: Ticket Opened {"ticket_id": 7, "subject": "The lid"} => 1 1 0
        0 import: Ticket Opened {"ticket_id": 7, "subject": "Lid"} | 2 store: Ticket Solved {"ticket_id": 7} => 1 0 0
        0 store-a: Ticket Opened {"ticket_id": 7} | 2 store-b: Ticket Solved {"ticket_id": 7} => 1 0 0
        0 store-a: Conversation Started {"conversation_id": 7} | 2 store-b: Conversation Started {"conversation_id": 7} => 0 0 2
        0 bot: Conversation Started {"conversation_id": 7} | 2 desk: Conversation Started {"conversation_id": 7} => 0 0 1
        0 import: Message Received {"conversation_id": 7, "text": "a", "id_system": "old"} | 2 import: Message Received {"conversation_id": 7, "text": "b", "id_system": "new"} => 0 0 2
    "#;
    for (row, expected) in table.lines().filter_map(|line| line.split_once(" => ")) {
        let told = story(&messages(row), DEFAULT);
        let open = told.matters.iter().filter(|matter| matter.is_open()).count();
        let found = format!("{} {open} {}", told.matters.len(), told.conversations.len());
        assert_eq!(found, expected, "{row}");
    }
}
