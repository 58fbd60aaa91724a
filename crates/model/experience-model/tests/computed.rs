//! Computed traits: each operator, the clock, the limits, and invalid definitions.

use acquaint_experience_model::{ComputedTrait, Definitions};
use acquaint_profile::{Interaction, Timestamp};
use serde_json::{Value as Json, json};

use crate::support::{DAY, HOUR, NOW, answer, event, message, order, with_customer};

#[derive(Debug, PartialEq)]
struct Found {
    value: Json,
    is_truncated: bool,
    next_change: Option<Timestamp>,
}

/// A trait at a time. The narrow history of a lookup, in another order, must give the same.
fn found(sent: &[Interaction], definition: &Json, now: i64) -> Found {
    let parsed = ComputedTrait::parse(definition).unwrap();
    let all = Definitions::default().computing([("own".to_owned(), parsed.clone())].into());
    let reversed = Vec::from_iter(sent.iter().rev().cloned());
    let [whole, narrow] = [(sent, &all), (&reversed, &all.only_computed())].map(|(sent, known)| {
        with_customer(sent, known, |customer| {
            let moment = customer.at(Timestamp(now));
            let computed = moment.computed(&parsed);
            let value = computed.value.map(|value| value.to_json()).unwrap_or_default();
            Found { value, is_truncated: computed.is_truncated, next_change: moment.next_change() }
        })
    });
    assert_eq!(whole, narrow);
    whole
}

/// An event for each value, an hour apart.
fn viewed(values: &Json) -> Vec<Interaction> {
    let numbered = (0..).zip(values.as_array().unwrap());
    numbered.map(|(hour, value)| message(hour * HOUR, "Viewed", json!({"it": value}))).collect()
}

fn of_views(op: &str) -> Json {
    json!({"of": {"did": "Viewed"}, "op": op, "property": "it"})
}

#[test]
fn each_operator_has_its_value() {
    let numbers = json!([0.1, "0.2", "many", null, -10]);
    let words = json!([" ", "b", ["a", "c"], "b", "a", "d", null]);
    for (op, values, expected, without_values) in [
        ("sum", &numbers, json!(-9.7), json!(0)),
        ("mean", &numbers, json!(-3.233333), Json::Null),
        ("min", &numbers, json!(-10), Json::Null),
        ("max", &numbers, json!(0.2), Json::Null),
        ("first", &words, json!("b"), Json::Null),
        ("last", &words, json!("d"), Json::Null),
        ("most_frequent", &words, json!("a"), Json::Null),
        ("unique", &words, json!(["b", "a", "c", "d"]), json!([])),
        ("recent", &words, json!(["d", "a", "b", "c"]), json!([])),
        ("unique_count", &json!([7, "7", "é", "e\u{301}", "É"]), json!(3), json!(0)),
    ] {
        assert_eq!(found(&viewed(values), &of_views(op), NOW).value, expected, "{op}");
        assert_eq!(found(&viewed(&json!([""])), &of_views(op), NOW).value, without_values, "{op}");
    }
    let latest = json!({"of": {"did": "viewed", "where": {"it": "b"}}, "op": "last"});
    assert_eq!(found(&viewed(&words), &latest, NOW).value, "1970-01-01T03:00:00.000Z");
}

#[test]
fn orders_and_answers_count_as_everywhere() {
    let cancelled = message(3, "Order Cancelled", json!({"order_id": 2}));
    let spent = json!({"of": {"did": "Order Completed"}, "op": "sum", "property": "revenue"});
    assert_eq!(found(&[order(1, 30), order(2, 5), cancelled], &spent, NOW).value, 30);
    let asked_twice =
        [answer(1, "nps", 1), answer(2, "nps", 2), event(3, "Survey Sent"), answer(4, "nps", 3)];
    let answers = json!({"of": {"did": "Survey Answered"}, "op": "count"});
    assert_eq!(found(&asked_twice, &answers, NOW).value, 2);
}

#[test]
fn a_value_changes_at_the_announced_instant() {
    let sent = viewed(&json!([1, 2, 4]));
    let sum =
        json!({"of": {"did": "Viewed", "between": ["48h", "24h"]}, "op": "sum", "property": "it"});
    let (mut known, mut values) = (found(&sent, &sum, DAY / 2), Vec::new());
    while let Some(Timestamp(instant)) = known.next_change {
        assert_eq!(found(&sent, &sum, instant - 1), known);
        known = found(&sent, &sum, instant);
        values.push(known.value.clone());
    }
    assert_eq!(values, [1, 3, 7, 6, 4, 0]);
}

#[test]
fn a_reached_limit_is_marked() {
    let many = viewed(&(0..101).collect());
    let long = viewed(&["a", "b", "c"].map(|letter| letter.repeat(3_000)).into());
    for (sent, op, items, is_truncated) in [
        (&many[..100], "unique", 100, false),
        (&many, "unique", 100, true),
        (&many, "recent", 5, false),
        (&long, "recent", 2, true),
    ] {
        let list = found(sent, &of_views(op), NOW);
        assert_eq!(
            (list.value.as_array().unwrap().len(), list.is_truncated),
            (items, is_truncated)
        );
    }
    let large = found(&viewed(&json!(["a".repeat(9_000)])), &of_views("last"), NOW);
    assert_eq!((large.value, large.is_truncated), (Json::Null, true));

    let one = ComputedTrait::parse(&of_views("last")).unwrap();
    let full = (0..100).map(|number| (number.to_string(), one.clone())).collect();
    let full = Definitions::default().computing(full);
    assert!(full.check_computed("99", &one).is_ok() && full.check_computed("100", &one).is_err());
}

#[test]
fn an_invalid_definition_names_its_place() {
    for (field, value, pointer) in [
        ("op", json!("most_frequnt"), "/op"),
        ("op", json!("count"), "/property"),
        ("property", json!(" "), "/property"),
        ("limit", json!(0), "/limit"),
        ("limit", json!(101), "/limit"),
        ("says", json!("a".repeat(1_025)), "/says"),
        ("of", json!({}), "/of"),
        ("of", json!({"did": "A", "times": 2}), "/of/times"),
        ("of", json!({"did": "A", "within": "soon"}), "/of/within"),
    ] {
        let mut definition = of_views("recent");
        definition[field] = value;
        assert_eq!(ComputedTrait::parse(&definition).unwrap_err().pointer, pointer);
    }
}

#[test]
fn a_lookup_has_the_touchpoint_of_an_order() {
    let last =
        json!({"of": {"did": "Order Completed"}, "op": "last", "property": "order.touchpoint"});
    assert_eq!(found(&[order(NOW - DAY, 10)], &last, NOW).value, "order");
}

#[test]
fn other_events_take_out_what_they_agree_in() {
    let view =
        |hour, id: Json, kind| message(hour * HOUR, "Viewed", json!({"id": id, "kind": kind}));
    let bought = json!({"order_id": 1, "total": 5, "products": [{"id": "7"}, {"id": "stove"}]});
    let sent = [
        view(1, json!(7), "tents"),
        view(2, json!("lamp"), "lights"),
        view(3, json!(["stove", "pan"]), "kitchen"),
        message(4 * HOUR, "Order Completed", bought),
    ];
    let value = |unless: &Json, op: &str, property: Option<&str>, now| {
        let mut definition = json!({"of": {"did": "Viewed", "unless": unless}, "op": op});
        property.into_iter().for_each(|name| definition["property"] = name.into());
        found(&sent, &definition, now)
    };
    let unless = json!({"did": "Order Completed", "same": "id"});
    assert_eq!(value(&unless, "unique", Some("id"), NOW).value, json!(["lamp", "pan"]));
    assert_eq!(value(&unless, "unique", Some("kind"), NOW).value, json!(["lights"]));
    assert_eq!(value(&unless, "count", None, NOW).value, 1);

    let lately = json!({"did": "Order Completed", "within": "2h"});
    let before = value(&lately, "unique_count", Some("id"), 5 * HOUR);
    assert_eq!((before.value, before.next_change), (json!(2), Some(Timestamp(6 * HOUR))));
    assert_eq!(value(&lately, "unique_count", Some("id"), 6 * HOUR).value, 4);
    let without_property = json!({"of": {"did": "Viewed", "unless": lately}, "op": "count"});
    let error = ComputedTrait::parse(&without_property).unwrap_err().to_string();
    assert!(error.contains("/of/unless/same"), "{error}");
}
