//! The meaning of conditions, and the instants at which they change.

use acquaint_experience_model::{Definitions, ROUTINE_MAX, WORK_MAX};
use acquaint_profile::{Interaction, Timestamp, Trust};
use serde_json::{Value as Json, json};

use crate::support::*;

fn evaluate(sent: &[Interaction], when: &Json, at: i64) -> (bool, Option<i64>) {
    with_customer(sent, &Definitions::default().with("tested", condition(when)), |customer| {
        let moment = customer.at(Timestamp(at));
        (moment.is_member("tested"), moment.next_change().map(|next| next.0))
    })
}

#[track_caller]
fn check(sent: &[Interaction], when: Json, expected: bool) {
    assert_eq!(evaluate(sent, &when, NOW).0, expected, "{when}");
}

/// Checks that a condition takes a value at an instant, and that a timer is due at it.
#[track_caller]
fn flips(sent: &[Interaction], when: Json, edge: i64, to: bool) {
    assert_eq!(evaluate(sent, &when, edge - 1), (!to, Some(edge)), "{when}");
    assert_eq!([0, 1].map(|ms| evaluate(sent, &when, edge + ms).0), [to; 2], "{when}");
}

#[test]
fn windows_end_at_their_instant() {
    let (sent, did) = ([order(NOW, 10)], "order-completed");
    flips(&sent, json!({"did": did, "within": "1d"}), TODAY + DAY, false);
    flips(&sent, json!({"did": did, "within": "30d"}), TODAY + 30 * DAY, false);
    flips(&sent, json!({"did": did, "within": "24h"}), NOW + DAY, false);
    flips(&sent, json!({"did_not": did, "within": "1m"}), NOW + 60_000, true);
    flips(&sent, json!({"did": did, "between": ["2w", "1h"]}), NOW + HOUR, true);
    flips(&sent, json!({"did": did, "between": ["2w", "1h"]}), TODAY + 14 * DAY, false);
    flips(&sent, json!({"last_did": did, "before": "3d"}), TODAY + 3 * DAY, true);
    flips(
        &sent,
        json!({"did": did, "then_not": "Order Shipped", "within": "2d"}),
        NOW + 2 * DAY,
        true,
    );
    flips(&sent, json!({"seen": false, "within": "2h"}), NOW + 2 * HOUR, true);
    flips(&sent, json!({"stage": "purchase"}), TODAY + 180 * DAY, false);
    flips(&sent, json!({"measure": "rfm.recency", "is": 5}), TODAY + 31 * DAY, false);
    flips(&sent, json!({"measure": "days_since_order", "more_than": 9}), TODAY + 10 * DAY, true);
}

#[test]
fn a_leap_day_has_an_anniversary_every_year() {
    let (sent, when) = ([order(NOW, 10)], json!({"measure": "days_since_anniversary", "is": 0}));
    assert_eq!(evaluate(&sent, &when, NOW), (false, Some(TODAY + 365 * DAY)));
    flips(&sent, when.clone(), TODAY + 365 * DAY, true);
    flips(&sent, when.clone(), TODAY + 366 * DAY, false);
    flips(&sent, when, TODAY + 1_461 * DAY, true);
}

#[test]
fn stated_times_pass_at_their_instant() {
    let (end, noon) = (NOW + 2 * DAY, "2024-03-02T12:00:00Z");
    let sent = [
        message(NOW, "identify", json!({"renews": noon})),
        message(NOW, "Promise Made", json!({"what": "a call", "due_at": noon})),
        message(
            NOW,
            "Consent Updated",
            json!({"purpose": "sms", "granted": true, "expires_at": noon}),
        ),
        message(
            NOW,
            "Preference Stated",
            json!({"topic": "size", "value": "M", "expires_at": noon}),
        ),
    ];
    flips(&sent, json!({"measure": "overdue_promises", "is": 1}), end, true);
    flips(&sent, json!({"measure": "friction", "is": 20}), end, true);
    flips(&sent, json!({"consent": "sms"}), end, false);
    flips(&sent, json!({"preference": "Size", "is": "M"}), end, false);
    flips(&sent, json!({"trait": "renews", "within_next": "2d"}), TODAY + DAY, true);
    flips(&sent, json!({"trait": "renews", "within_next": "2d"}), TODAY + 3 * DAY, false);
    flips(&sent, json!({"trait": "renews", "within_next": "1h"}), end - HOUR, true);
    flips(&sent, json!({"trait": "renews", "within_last": "1h"}), end, true);
}

#[test]
fn values_compare_exactly() {
    let traits = json!({
        "big": 9_007_199_254_740_993_i64, "small": -1e-9, "zip": "10115", "name": "Zoe\u{308} Weiß",
        "tags": ["a", "b"], "pets": [{"age": 1}, {"age": 9}], "gone": null,
    });
    let sent = [message(NOW, "identify", traits)];
    check(
        &sent,
        json!({"trait": "big", "more_than": 9_007_199_254_740_992_i64, "at_most": 1e40}),
        true,
    );
    check(&sent, json!({"trait": "small", "less_than": 0, "more_than": -1.1e-9}), true);
    check(&sent, json!({"trait": "zip", "is": 10_115}), true);
    check(&sent, json!({"trait": "zip", "at_least": 1}), true);
    check(&sent, json!({"trait": "name", "starts_with": "Zo\u{eb}"}), true);
    check(&sent, json!({"trait": "name", "ends_with": "WEISS"}), false);
    check(&sent, json!({"trait": "name", "ends_with": "WEISS", "fold": true}), true);
    check(&sent, json!({"trait": "tags", "is": "b"}), true);
    check(&sent, json!({"trait": "tags", "is_not": "b"}), false);
    check(&sent, json!({"trait": "pets.age", "is": 9.0}), true);
    check(&sent, json!({"trait": "pets.age", "at_least": 2, "at_most": 8}), false);
    check(&sent, json!({"trait": "gone", "exists": false, "is_not": 1, "not_in": ["a"]}), true);
    check(&sent, json!({"measure": "nps.last", "at_most": 6}), false);
}

#[test]
fn an_order_of_browser_and_server_is_one_event() {
    let sent = order(NOW - HOUR, 40);
    let copy = Interaction { trust: Trust::Public, source: "web".into(), ..sent.clone() };
    let retry = Interaction { time: Timestamp(NOW), ..sent.clone() };
    let when = json!({
        "did": "Order Completed", "where": {"category": "camping"}, "times": 1,
        "sum": "revenue", "is": 40, "after": "2024-01-01",
    });
    check(&[copy, retry, sent], when, true);
}

#[test]
fn clicks_hide_no_other_event() {
    let (click, clicks) = (event(NOW, "Product Viewed"), ROUTINE_MAX as i64 + 5);
    let mut sent = vec![event(NOW - DAY, "Signed Up"), order(NOW - DAY, 5)];
    sent.extend((0..clicks).map(|ms| Interaction { time: Timestamp(NOW - ms), ..click.clone() }));
    let when = json!({"all": [
        {"did": "Signed Up", "within": "7d"},
        {"first_did": "Signed Up", "within": "7d"},
        {"did": "Order Completed", "where": {"total": 5}},
        {"did": "Product Viewed", "times": clicks},
    ]});
    with_customer(&sent, &Definitions::default().with("tested", condition(&when)), |customer| {
        assert!(customer.is_truncated() && customer.at(Timestamp(NOW)).is_member("tested"));
    });
}

#[test]
fn work_beyond_the_budget_leaves_a_segment_undecided() {
    let search = |ms: i64| message(NOW - ms, "Searched", json!({"text": "é".repeat(10_000)}));
    let sent = Vec::from_iter((0..120).map(search));
    let never = |leaves| {
        let test = json!({"text": {"starts_with": "a", "fold": true}});
        condition(&json!({"all": vec![json!({"did_not": "Searched", "where": test}); leaves]}))
    };
    let definitions = Definitions::default()
        .with("cheap", never(8))
        .with("costly", never(64))
        .with("opposite", condition(&json!({"not": {"in_segment": "costly"}})))
        .with("other", condition(&json!({"did": "Searched"})));
    with_customer(&sent, &definitions, |customer| {
        let moment = customer.at(Timestamp(NOW));
        let results = ["cheap", "costly", "opposite", "other"].map(|name| moment.membership(name));
        assert_eq!(results, [Some(true), None, None, Some(true)]);
        assert!(moment.is_over_budget() && moment.work() <= WORK_MAX);
    });
}

#[test]
fn an_explanation_marks_the_deciding_leaves() {
    let when = condition(&json!({"all": [
        {"seen": true},
        {"not": {"any": [{"trait": "tier", "is": "gold"}, {"measure": "nps.last", "at_most": 6}]}},
    ]}));
    let explained =
        with_customer(&[answer(TODAY, "nps", 3)], &Definitions::default(), |customer| {
            customer.at(Timestamp(NOW)).explain(&when)
        });
    let deciding = explained.leaves.iter().filter(|leaf| leaf.decides);
    let deciding = Vec::from_iter(deciding.map(|leaf| (&*leaf.pointer, &leaf.value, leaf.since)));
    assert_eq!(deciding, [("/when/all/1/not/any/1", &json!(3), Some(Timestamp(TODAY)))]);
    assert!(!explained.holds);
}

#[test]
fn values_are_read_as_people_send_them() {
    for (value, mut test, expected) in [
        (json!(" 30 "), json!({"at_least": 10}), true),
        (json!("4"), json!({"at_least": 10}), false),
        (json!("30.0"), json!({"is_not": 30}), false),
        (json!("1.299,50 €"), json!({"in": ["none", 1299.5]}), true),
        (json!("9007199254740993"), json!({"is": 9_007_199_254_740_992_i64}), false),
        (json!("1.000"), json!({"at_least": 0}), false),
        (json!(30), json!({"is": "30"}), true),
        (json!("1234"), json!({"is": "01234"}), false),
        (json!(10_115), json!({"starts_with": "10"}), true),
        (json!("True"), json!({"is": true}), true),
        (json!(" "), json!({"exists": false}), true),
        (json!(""), json!({"is_not": ""}), true),
        (json!("1958-03-01"), json!({"before": "1960-01-01"}), true),
        (json!("2024-02-28 10:00:00+01:00"), json!({"within_last": "2d"}), true),
        (json!("02/03/2024"), json!({"after": "2000-01-01"}), false),
    ] {
        test["trait"] = json!("own");
        check(&[message(NOW, "identify", json!({"own": value}))], test, expected);
    }
}

#[test]
fn a_birthday_recurs() {
    for born in ["1958-03-10", "1990-03-10T00:00:00+09:00", "--03-10"] {
        let sent = [message(NOW, "identify", json!({"birthday": born, "joined": born}))];
        for year in [0, 365 * DAY] {
            let soon = json!({"trait": "birthday", "within_next": "7d"});
            flips(&sent, soon.clone(), TODAY + year + 4 * DAY, true);
            flips(&sent, soon, TODAY + year + 11 * DAY, false);
        }
        check(&sent, json!({"trait": "birthday", "within_last": "6570d"}), false);
        check(&sent, json!({"trait": "joined", "within_next": "2w"}), false);
        check(&sent, json!({"trait": "joined", "within_next": "2w", "yearly": true}), true);
    }
}

#[test]
fn a_window_ends_at_the_midnight_of_its_zone() {
    let time = |text| Timestamp::parse_rfc3339(text).unwrap();
    let sent = [event(time("2024-03-30T00:30:00+01:00").0, "Signed In")];
    for mut when in [json!({"did": "Signed In", "after": "2024-03-30"}), json!({"active_days": 1})]
    {
        when["within"] = json!("2d");
        with_customer(&sent, &in_zone("Europe/Berlin").with("tested", condition(&when)), |one| {
            let moment = one.at(sent[0].time);
            assert!(moment.is_member("tested"));
            assert_eq!(moment.next_change(), Some(time("2024-04-01T00:00:00+02:00")));
        });
    }
}

#[test]
fn an_unpaid_order_ends_its_cart_and_its_invoice_keeps_its_name() {
    let pending = json!({"order_id": 1, "total": 9, "status": "pending"});
    let mut sent = vec![
        event(NOW - 3 * DAY, "Product Added"),
        message(NOW - 3 * DAY, "Order Completed", pending),
    ];
    check(&sent, json!({"did": "Order Completed"}), false);
    check(&sent, json!({"measure": "cart_abandoned", "is": false}), true);
    sent.push(message(NOW, "Invoice Paid", json!({"order_id": 1})));
    check(
        &sent,
        json!({"all": [{"did": "Order Completed", "times": 1}, {"did": "Invoice Paid"}]}),
        true,
    );
}

#[test]
fn a_period_has_its_start_and_not_its_end() {
    let did = "Order Completed";
    let day = json!({"did": did, "after": "2024-02-28", "before": "2024-02-29"});
    for (time, expected) in [(TODAY - DAY - 1, false), (TODAY - DAY, true), (TODAY, false)] {
        check(&[order(time, 10)], day.clone(), expected);
    }
    let sent = [message(NOW, "identify", json!({"renews": "2024-03-01"}))];
    check(&sent, json!({"trait": "renews", "after": "2024-03-01"}), true);
    check(&sent, json!({"trait": "renews", "before": "2024-03-01"}), false);
}

#[test]
fn a_promise_is_overdue_after_its_day_in_the_workspace() {
    let sent = [message(NOW - 9 * DAY, "Promise Made", json!({"due_at": "2024-02-29"}))];
    let overdue = condition(&json!({"measure": "overdue_promises", "at_least": 1}));
    with_customer(&sent, &in_zone("Pacific/Kiritimati").with("tested", overdue), |one| {
        let end = TODAY + 10 * HOUR;
        let results = [end - 1, end].map(|at| one.at(Timestamp(at)).is_member("tested"));
        assert_eq!(results, [false, true]);
    });
}

#[test]
fn a_sum_of_orders_has_one_currency() {
    let in_yen = json!({"order_id": "y", "total": 9_000, "currency": "JPY"});
    let sent = [order(NOW - 2, 10), order(NOW - 1, 20), message(NOW, "Order Completed", in_yen)];
    let mut sum = json!({"did": "Order Completed", "sum": "revenue", "is": 30});
    check(&sent, sum.clone(), true);
    sum["where"] = json!({"currency": "JPY"});
    sum["is"] = json!(9_000);
    check(&sent, sum, true);
}

#[test]
fn conditions_read_the_states_of_subscriptions_and_parcels() {
    let sent = [
        message(NOW - 9, "Subscription Started", json!({"plan": "pro"})),
        message(NOW - 8, "Subscription Started", json!({"plan": "extra"})),
        message(NOW - 7, "Subscription Paused", json!({"plan": "extra"})),
        message(NOW - 6, "Order Completed", json!({"order_id": 7})),
        message(NOW - 5, "Order Shipped", json!({"order_id": 7, "tracking_number": ["A", "B"]})),
        message(NOW - 4, "Order Delivered", json!({"order_id": 7, "tracking_number": "A"})),
    ];
    for name in ["running_subscriptions", "paused_subscriptions", "undelivered_parcels"] {
        check(&sent, json!({"measure": name, "is": 1}), true);
    }
    check(&sent, json!({"measure": "running_plans", "is": "pro"}), true);
    check(&sent, json!({"measure": "running_plans", "is": "extra"}), false);
}
