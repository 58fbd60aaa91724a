//! A story is a function of the set of interactions, and the totals agree with it.

use acquaint_profile::{Interaction, OrderRules, Timestamp, Trust, fold};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use serde_json::json;

use crate::{DEFAULT, profile, script, story};

const HALF_MONTH_MS: i64 = 15 * 86_400_000;
const EVENTS: &[&str] = &[
    "Order Completed",
    "Order Completed",
    "Order Updated",
    "Order Shipped",
    "Order Cancelled",
    "Order Refunded",
    "Order Refunded",
    "Order Paid",
    "Order Failed",
    "Invoice Paid",
    "Subscription Renewed",
    "Credit Note Issued",
    "Promise Made",
    "Promise Kept",
    "Ticket Opened",
    "Ticket Solved",
    "Live Chat Message Sent",
    "Live Chat Message Received",
    "Payment Failed",
    "Refund Failed",
];

/// Interactions with few ids and times, so that many collide.
fn interactions() -> impl Strategy<Value = Vec<Interaction>> {
    let number = || prop::option::weighted(0.8, 1..4);
    let one = (select(&["shop", "pos", "web"][..]), select(EVENTS), number(), number(), 0..6_i64);
    prop::collection::vec(one, 0..30).prop_map(|drawn| {
        let lines = drawn.iter().map(|(source, event, id, total, _)| {
            let properties = json!({"order_id": id, "id": id, "conversation_id": id, "total": total, "text": total});
            format!("{source}: {event} {properties}\n")
        });
        let timed = script(&String::from_iter(lines)).into_iter().zip(&drawn);
        timed.map(|(one, drawn)| Interaction { time: Timestamp(drawn.4 * HALF_MONTH_MS), ..one }).collect()
    })
}

#[test]
fn the_invoices_of_a_page_do_not_part_a_refund_from_its_total() {
    let mut sent = script(
        r#"web: Invoice Paid {"order_id": 1}
        shop: Order Updated {"order_id": 1, "total": 1}
        web: Invoice Paid {"order_id": 1}
        shop: Order Refunded {"order_id": 1}"#,
    );
    (0..).zip(&mut sent).for_each(|(at, one)| one.time = Timestamp(at * HALF_MONTH_MS));
    let rules = OrderRules { servers_only: true, ..DEFAULT };
    let totals = profile(&sent).orders(rules).into_values().next().unwrap().counted;
    assert_eq!(totals.refunded.0, 1_000_000);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(61), ..ProptestConfig::with_cases(400) })]

    #[test]
    fn arrival_and_anchors_do_not_show(
        (sent, shuffled) in interactions().prop_flat_map(|all| (Just(all.clone()), Just(all).prop_shuffle())),
        size in 1..10_usize,
    ) {
        prop_assert_eq!(story(&sent, DEFAULT), story(&shuffled, DEFAULT));
        prop_assert_eq!(profile(&sent), fold(shuffled.chunks(size).map(|own| profile(own).rollup)));
    }

    #[test]
    fn the_totals_are_those_of_the_orders(
        sent in interactions(),
        sources in prop::collection::btree_set("shop|web|\\*", 0..2),
        separate in prop::collection::btree_set("pos", 0..2),
    ) {
        let rules = OrderRules { sources: &sources, separate: &separate, servers_only: false };
        let totals = profile(&sent).orders(rules).into_values().next().unwrap_or_default().counted;
        let orders = story(&sent, rules).orders;
        let settled = || orders.iter().map(|order| &order.settlement);
        let amounts = settled().filter(|one| one.counts()).map(|one| one.amount.unwrap_or_default().0);
        prop_assert_eq!((totals.orders, totals.revenue.0), (amounts.clone().count() as u64, amounts.sum()));
        let refunds = settled().flat_map(|one| &one.refunds).map(|one| one.amount.0);
        prop_assert_eq!(totals.refunded.0, refunds.sum::<i128>());
        prop_assert!(settled().all(|one| one.amount.is_none_or(|amount| one.refunded <= amount)));
    }

    #[test]
    fn a_second_system_that_reports_the_same_changes_no_total(mut sent in interactions()) {
        sent.retain(|one| one.source == "shop" && one.properties["id"].to_json().is_number());
        // Without the id of its refund, a repeated failure is another one.
        sent.retain(|one| one.event.as_deref() != Some("Refund Failed"));
        let once = profile(&sent).orders(DEFAULT);
        sent.extend(sent.clone().into_iter().map(|one| Interaction { source: "pos".into(), ..one }));
        prop_assert_eq!(profile(&sent).orders(DEFAULT), once);
    }

    #[test]
    fn a_public_key_changes_no_order_of_a_server(sent in interactions()) {
        let rules = OrderRules { servers_only: true, ..DEFAULT };
        let own = Vec::from_iter(sent.iter().filter(|one| one.trust == Trust::Server).cloned());
        let sums = |all| profile(all).orders(rules).into_values().next().unwrap_or_default().counted;
        prop_assert_eq!(sums(&sent), sums(&own));
        let all = story(&sent, rules).orders;
        for order in story(&own, rules).orders {
            prop_assert!(order.settlement.placed.is_none() || all.contains(&order), "{order:?}");
        }
    }
}
