//! An order is its id.

use acquaint_profile::rollup::ORDER_ENTRIES_MAX;
use acquaint_profile::{Flags, Interaction, OrderRules, Profile, Sequence, Timestamp, fold};

use crate::{DEFAULT, profile, script, story};

const PLACED: &str = r#"shop: Order Completed {"order_id": "7", "revenue": 80, "currency": "EUR", "products": [{"product_id": "k", "name": "Kettle", "price": 30, "quantity": 2}]}"#;

/// The states and the totals after the order above and these lines.
fn after(lines: &str, rules: OrderRules<'_>) -> String {
    let sent = script(&format!("{PLACED}\n{lines}"));
    let states: Vec<_> = story(&sent, rules).orders.iter().map(|one| one.state).collect();
    let totals = profile(&sent).orders(rules).into_iter().map(|(currency, of)| {
        let sum = of.counted;
        format!(" {currency} {}:{} -{}:{}", sum.orders, sum.revenue, sum.refunds, sum.refunded)
    });
    format!("{states:?}{}", String::from_iter(totals))
}

#[test]
fn later_messages_change_the_order() {
    let table = r##"
        pos: order_completed {"orderId": 7, "total": "80,00 €"} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Updated {"order_id": "#7", "revenue": 50} => [Updated] EUR 1:50.00 -0:0.00
        shop: Order Updated {"order_id": 7, "status": "Shipped"} => [Shipped] EUR 1:80.00 -0:0.00
        dhl: Parcel Delivered {"order_id": 7} | shop: Order Shipped {"order_id": 7} => [Shipped] EUR 1:80.00 -0:0.00
        shop: Order Canceled {"order_id": 7} | shop: Order Refunded {"order_id": 7} => [Cancelled] EUR 0:0.00 -0:0.00
        shop: Order Refunded {"order_id": 7} | pay: Order Refunded {"order_id": 7} => [Refunded] EUR 1:80.00 -1:80.00
        shop: Order Refunded {"order_id": 7, "total": -20} | pay: Order Refunded {"order_id": 7, "total": 20} => [PartiallyRefunded] EUR 1:80.00 -1:20.00
        shop: Order Refunded {"order_id": 7, "total": 40} | shop: Order Refunded {"order_id": 7, "total": 40} => [Refunded] EUR 1:80.00 -2:80.00
        shop: Order Refunded {"order_id": 7, "total": 5, "refund_id": 1} | shop: Order Refunded {"order_id": 7, "total": 5, "refund_id": 1} => [PartiallyRefunded] EUR 1:80.00 -1:5.00
        shop: Order Refunded {"order_id": 7, "total": 10, "refund_id": 1} | shop: Order Refunded {"order_id": 7, "total": 25, "refund_id": 1} => [PartiallyRefunded] EUR 1:80.00 -1:25.00
        shop: Order Refunded {"order_id": 7, "total": 25, "refund_id": 1} | pay: Order Refunded {"order_id": 7, "total": 10, "refund_id": 1} => [PartiallyRefunded] EUR 1:80.00 -1:10.00
        shop: Order Completed {"order_id": 7, "status": "canceled"} | shop: Order Updated {"order_id": 7, "status": "shipped"} => [Shipped] EUR 1:80.00 -0:0.00
        shop: Order Refunded {"order_id": 7, "total": 20} | shop: Order Refunded {"order_id": 7} => [Refunded] EUR 1:80.00 -2:80.00
        shop: Order Refunded {"order_id": 7, "products": [{"product_id": "k", "quantity": 1}]} => [PartiallyRefunded] EUR 1:80.00 -1:30.00
        shop: Order Refunded {"order_id": 7, "total": "a lot"} => [PartiallyRefunded] EUR 1:80.00 -1:0.00
        shop: Order Refunded {"order_id": 7, "total": 9, "currency": "USD"} => [PartiallyRefunded] EUR 1:80.00 -0:0.00 USD 0:0.00 -1:9.00
        shop: Order Refunded {"order_id": 8} => [Refunded, Placed] EUR 1:80.00 -0:0.00
        web: Order Cancelled {"order_id": 7} | web: Order Completed {"order_id": 7, "revenue": 1} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Completed {"order_id": "undefined", "total": "5 EUR"} | shop: Order Completed {"order_id": "undefined", "total": "5 EUR"} => [Placed, Placed, Placed] EUR 3:90.00 -0:0.00
        shop: Order Refunded {"order_id": 7, "total": 15} | shop: Order Refunded {"order_id": 7, "total": 80} => [Refunded] EUR 1:80.00 -2:80.00
        shop: Order Completed {"order_id": "C7", "total": "-30 EUR"} => [PartiallyRefunded, Placed] EUR 1:80.00 -1:30.00
        shop: Credit Note Issued {"order_id": 7, "total": 30} => [PartiallyRefunded] EUR 1:80.00 -1:30.00
        shop: Order Cancelled {"order_id": 7} | shop: Order Shipped {"order_id": 7} => [Shipped] EUR 1:80.00 -0:0.00
        shop: Order Cancelled {"order_id": 7} | shop: Order Paid {"order_id": 7} => [Updated] EUR 1:80.00 -0:0.00
        shop: Order Cancelled {"order_id": 7} | shop: Order Updated {"order_id": 7, "status": "refunded"} => [Cancelled] EUR 0:0.00 -0:0.00
        shop: Order Cancelled {"order_id": 7} | web: Order Completed {"order_id": 7} => [Cancelled] EUR 0:0.00 -0:0.00
        shop: Order Updated {"order_id": 7, "status": "unavailable"} => [Updated] EUR 0:0.00 -0:0.00
        shop: Order Completed {"total": "5 EUR", "status": "Failed"} => [Placed, Placed] EUR 1:80.00 -0:0.00
        shop: Order Completed {"order_id": 7, "status": "processing", "payment_status": "pending"} => [Placed] EUR 0:0.00 -0:0.00
        shop: Order Completed {"order_id": 7, "status": "delivered"} | shop: Order Shipped {"order_id": 7} => [Delivered] EUR 1:80.00 -0:0.00
        shop: Order Completed {"order_id": 7, "status": "canceled"} | shop: Order Shipped {"order_id": 7} => [Cancelled] EUR 0:0.00 -0:0.00
    "##;
    for row in table.trim().lines() {
        let (lines, expected) = row.split_once(" => ").unwrap();
        assert_eq!(after(&lines.replace(" | ", "\n"), DEFAULT), expected, "{lines}");
    }
}

#[test]
fn a_failed_refund_is_neither_in_the_story_nor_in_the_totals() {
    let table = r#"
        shop: Order Refunded {"order_id": 7, "total": 80} | pay: Refund Failed {"order_id": 7, "amount": 80} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Refunded {"order_id": 7} | pay: Refund Failed {"order_id": 7, "amount": 80} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Refunded {"order_id": 7, "total": 30} | pay: Refund Failed {"order_id": 7, "amount": 20} => [PartiallyRefunded] EUR 1:80.00 -1:30.00
        shop: Order Refunded {"order_id": 7, "total": 30} | pay: Refund Failed {"order_id": 8} => [PartiallyRefunded] EUR 1:80.00 -1:30.00
        shop: Order Refunded {"order_id": 7, "total": 30} | web: Refund Failed {"order_id": 7} => [PartiallyRefunded] EUR 1:80.00 -1:30.00
        pay: Refund Failed {"order_id": 7} | shop: Order Refunded {"order_id": 7, "total": 30} => [PartiallyRefunded] EUR 1:80.00 -1:30.00
        shop: Order Refunded {"order_id": 7, "total": 5, "refund_id": "a"} | shop: Order Refunded {"order_id": 7, "total": 9, "refund_id": "b"} | pay: Refund Failed {"refund_id": "a"} => [PartiallyRefunded] EUR 1:80.00 -1:9.00
        shop: Order Refunded {"order_id": 7, "total": 5} | shop: Order Refunded {"order_id": 7, "total": 5} | pay: Refund Failed {"order_id": 7, "amount": 5, "refund_id": "a"} | pay: Refund Failed {"order_id": 7, "amount": 5, "refund_id": "a"} => [PartiallyRefunded] EUR 1:80.00 -1:5.00
        shop: Order Refunded {"order_id": 7, "total": 80, "refund_id": "part"} | pay: Refund Failed {"order_id": 7, "amount": 80} | shop: Order Refunded {"order_id": 7, "total": 20, "refund_id": "part"} => [PartiallyRefunded] EUR 1:80.00 -1:20.00
        shop: Order Refunded {"order_id": 7, "total": 5} | pay: Order Refunded {"order_id": 7, "total": 5} | pay: Refund Failed {"order_id": 7, "amount": 5} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Refunded {"order_id": 7, "total": 5} | web: Order Refunded {"order_id": 7, "total": 6} | pay: Refund Failed {"order_id": 7} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Refunded {"order_id": 7, "total": 5, "refund_id": "a"} | shop: Order Refunded {"order_id": 7, "total": 0, "refund_id": "a"} => [Placed] EUR 1:80.00 -0:0.00
        shop: Order Refunded {"total": "5 EUR", "refund_id": "a"} | pay: Refund Failed {"refund_id": "a"} => [Placed] EUR 1:80.00 -0:0.00
    "#;
    for row in table.trim().lines() {
        let (lines, expected) = row.split_once(" => ").unwrap();
        assert_eq!(after(&lines.replace(" | ", "\n"), DEFAULT), expected, "{lines}");
    }
}

#[test]
fn the_later_step_of_an_undated_batch_wins() {
    let mut sent = script(
        r#"shop: Order Completed {"order_id": 7, "total": 80}
        shop: Order Cancelled {"order_id": 7}
        shop: Order Completed {"order_id": 7, "total": 50}"#,
    );
    for (one, receipt) in sent.iter_mut().zip(1..) {
        (one.time, one.sequence) = (Timestamp(0), Sequence::new(None, receipt));
    }
    let totals = profile(&sent).orders(DEFAULT).pop_first().unwrap().1.counted;
    assert_eq!(totals.revenue.to_string(), "50.00");
}

#[test]
fn an_imported_order_counts_beside_those_of_pages() {
    let mut sent = script(
        r#"import: Order Completed {"order_id": 1, "total": 10}
        web: Order Completed {"order_id": 2, "total": 150}"#,
    );
    let revenue = |sent: &[Interaction]| {
        profile(sent).orders(DEFAULT).pop_first().unwrap().1.counted.revenue.to_string()
    };
    assert_eq!(revenue(&sent), "10.00");
    sent[0].flags |= Flags::ORDER_SOURCE;
    assert_eq!(revenue(&sent), "160.00");
}

#[test]
fn settings_decide_whose_orders_count_and_join() {
    let lines = r#"pos: Order Completed {"order_id": 7, "total": "75 EUR"}
        web: Order Completed {"order_id": 8, "total": "1 EUR"}
        dhl: Order Shipped {"order_id": 7}"#;
    let [shop, pos, all] = ["shop", "pos", "*"].map(|name| [name.to_owned()].into());
    for (rules, expected) in [
        (OrderRules { sources: &shop, ..DEFAULT }, "[Shipped, Placed] EUR 1:80.00"),
        (OrderRules { sources: &all, ..DEFAULT }, "[Shipped, Placed] EUR 2:76.00"),
        (OrderRules { separate: &pos, ..DEFAULT }, "[Shipped, Placed, Placed] EUR 2:155.00"),
    ] {
        assert_eq!(after(lines, rules), format!("{expected} -0:0.00"));
    }
}

#[test]
fn an_order_has_its_parcels_and_reasons() {
    let lines = r#"shop: Order Shipped {"order_id": 7, "trackingNumber": 340434, "carrier": "DHL"}
        shop: Order Shipped {"order_id": 7, "shipment": {"tracking_number": "1Z9"}}
        shop: Order Refunded {"order_id": 7, "reason": "leaks", "products": [{"product_id": "k"}]}"#;
    let order = story(&script(&format!("{PLACED}\n{lines}")), DEFAULT).orders.remove(0);
    let parcels = order.parcels.iter().map(|one| (one.number.as_str(), one.carrier.as_deref()));
    assert_eq!(Vec::from_iter(parcels), [("340434", Some("DHL")), ("1Z9", None)]);
    let refund = order.steps.last().unwrap();
    assert_eq!(refund.reason.as_deref(), Some("leaks"));
    assert_eq!(refund.products[0].name.as_deref(), Some("Kettle"));
}

/// The profile of a long history. Adding each message to the whole sum would take long.
fn in_parts(sent: &[Interaction]) -> Profile {
    fold(sent.chunks(100).map(|part| profile(part).rollup))
}

#[test]
fn three_hundred_orders_that_are_reported_twice_count_once() {
    let order =
        |number| format!("shop: Order Completed {{\"order_id\": {number}, \"total\": 1}}\n");
    let whole = in_parts(&script(&String::from_iter((0..300).chain(0..300).map(order))));
    assert_eq!(whole.orders(DEFAULT).pop_first().unwrap().1.counted.orders, 300);
    assert_eq!(whole.rollup.truncated().next(), None);
}

#[test]
fn beyond_the_limit_totals_are_sums_and_are_marked() {
    let order =
        |number| format!("shop: Order Completed {{\"order_id\": {number}, \"total\": 1}}\n");
    for (count, marks) in [(ORDER_ENTRIES_MAX, vec![]), (ORDER_ENTRIES_MAX + 40, vec!["orders"])] {
        let mut sent = script(&String::from_iter((0..count).map(order)));
        let forwards = in_parts(&sent);
        assert_eq!(Vec::from_iter(forwards.rollup.truncated()), marks);
        assert_eq!(forwards.orders(DEFAULT).pop_first().unwrap().1.counted.orders, count as u64);
        sent.reverse();
        assert_eq!(in_parts(&sent), forwards);
    }
}

/// Each message has its day, its event and further properties. Each order has its net amount.
#[test]
fn time_decides_on_states_and_renewals() {
    let table = r#"
        0 Order Completed | 1 Order Shipped | 1 Order Cancelled => none
        0 Order Completed,"status":"paid" | 0 Order Completed,"status":"pending" => 10
        0 Order Completed | 30 Subscription Renewed | 31 Subscription Renewed | 60 Subscription Renewed => 10, 10, 10
        0 Order Completed | 30 Subscription Renewed | 35 Order Refunded => 10, 0
        0 Order Completed | 7 Order Completed,"renewal":true | 8 Order Cancelled => 10, none
        0 Order Completed | 31 Order Completed => 10, 10 TakenAsRenewal
        0 Order Completed | 2 Order Completed => 10
        0 Order Completed | 200 Order Completed => 10 TakenAsRepetition
        0 Order Completed | 1 Order Cancelled | 30 Order Completed => 10
        0 Order Completed | 30 Invoice Paid => 10 TakenAsRepetition
        0 Order Completed | 1 Invoice Paid,"revenue":4,"invoice_id":1 | 2 Invoice Paid,"revenue":6,"invoice_id":2 => 10
        0 Order Completed | 0 Invoice Paid | 30 Invoice Paid => 10, 10
        0 Invoice Paid,"invoice_id":1 | 1 Invoice Paid,"invoice_id":2 | 40 Invoice Paid,"invoice_id":2 => 10, 10
    "#;
    for row in table.trim().lines() {
        let (messages, expected) = row.trim().split_once(" => ").unwrap();
        let sent = Vec::from_iter(messages.split(" | ").map(|message| {
            let (day, rest) = message.split_once(' ').unwrap();
            let (event, more) = rest.split_at(rest.find(',').unwrap_or(rest.len()));
            let mut one =
                script(&format!(r#"shop: {event} {{"order_id":7,"total":10{more}}}"#)).remove(0);
            one.time = Timestamp(day.parse::<i64>().unwrap() * 86_400_000);
            one
        }));
        let orders = story(&sent, DEFAULT).orders.into_iter().rev().map(|order| {
            let money = order.settlement;
            let net = (money.amount.unwrap().0 - money.refunded.0) / 1_000_000;
            let doubt = money.doubt.map(|doubt| format!(" {doubt:?}")).unwrap_or_default();
            if money.counts() { format!("{net}{doubt}") } else { "none".to_owned() }
        });
        assert_eq!(Vec::from_iter(orders).join(", "), expected, "{messages}");
    }
}

#[test]
fn deliveries_displace_no_order_from_the_ledger() {
    let steps = (0..ORDER_ENTRIES_MAX).flat_map(|number| {
        ["Completed", "Shipped", "Delivered"]
            .map(|step| format!("shop: Order {step} {{\"order_id\": {number}}}\n"))
    });
    assert_eq!(in_parts(&script(&String::from_iter(steps))).rollup.truncated().next(), None);
}
