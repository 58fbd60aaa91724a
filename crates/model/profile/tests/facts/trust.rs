//! Statements of public keys beside those of servers.

use acquaint_profile::rollup::{Consent, Entry};
use acquaint_profile::{Flags, Interaction, Monoid, Profile, Rollup, Timestamp};
use serde_json::{Value as Json, json};

use super::{at, message, profile};

/// The customer's facts as JSON: value, or `value!claimed` if a public key contradicts it.
fn facts(profile: &Profile, time: Timestamp) -> Json {
    let beside = |value: Json, claimed: Option<Json>| match claimed {
        Some(claimed) => json!(format!("{value}!{claimed}")),
        None => value,
    };
    let granted = |entry: &Entry<Consent>| json!(entry.value == Consent::Granted);
    let consents = profile.consents().map(|held| {
        (held.subject.to_owned(), beside(granted(held.entry), held.claimed.map(granted)))
    });
    let preferences = profile.preferences(time).into_iter().map(|held| {
        let claimed = held.claimed.map(|claim| claim.value.value.to_json());
        (held.subject.topic.clone(), beside(held.entry.value.value.to_json(), claimed))
    });
    let traits = profile.traits().map(|(name, entry)| (name.to_owned(), entry.value.to_json()));
    let groups = profile.groups().map(|(name, group)| {
        (
            name.to_owned(),
            group.value.unpack().values().next().map_or(Json::Null, |plan| plan.to_json()),
        )
    });
    consents.chain(preferences).chain(traits).chain(groups).collect()
}

/// One message for each kind of fact, with its value.
fn say(trust: &str, time: &str, value: Json) -> Vec<Interaction> {
    let given = |members: Json| {
        let mut given =
            json!({"trust": trust, "time": format!("{time}T00:00:00Z"), "source": trust});
        given.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
        given
    };
    let granted = json!({"categoryPreferences": {"ads": value}});
    let traits = json!({"city": value, "preferences": {"diet": {"value": value}}});
    vec![
        message("identify", given(json!({"traits": traits, "context": {"consent": granted}}))),
        message("group", given(json!({"event": "acme", "traits": {"plan": value}}))),
    ]
}

#[test]
fn a_public_key_changes_no_statement_of_a_server() {
    let all = |value: Json| json!({"ads": value, "diet": value, "city": value, "acme": value});
    let apart = |value: bool, claimed: Json| {
        let both = json!(format!("{value}!{claimed}"));
        json!({"ads": both, "diet": both, "city": value, "acme": value})
    };
    let (early, late) = ("2025-01-01", "2025-02-01");
    let cases = [
        (
            say("public", late, json!(true)),
            say("server", early, json!(false)),
            apart(false, json!(true)),
        ),
        (
            say("public", late, json!(false)),
            say("server", early, json!(true)),
            // A later opt-out holds from any sender.
            json!({"ads": false, "diet": "true!false", "city": true, "acme": true}),
        ),
        (
            say("public", early, json!(true)),
            say("server", late, json!(false)),
            apart(false, json!(true)),
        ),
        // A message that proves its login has the word of a server.
        (
            say("public", late, json!(true)),
            say("verified", early, json!(false)),
            apart(false, json!(true)),
        ),
        (say("verified", late, json!(true)), say("server", early, json!(false)), all(json!(true))),
        (say("server", late, json!(true)), say("verified", early, json!(false)), all(json!(true))),
        // Statements of one kind follow their times, and equal ones do not contradict.
        (say("public", late, json!(true)), say("public", early, json!(false)), all(json!(true))),
        (say("public", late, json!(true)), say("server", early, json!(true)), all(json!(true))),
    ];
    for (one, other, expected) in cases {
        for messages in [[one.clone(), other.clone()], [other.clone(), one.clone()]] {
            let profile = profile(&messages.concat());
            assert_eq!(facts(&profile, at("2025-06-01T00:00:00Z")), expected, "{messages:?}");
        }
    }
}

#[test]
fn a_removal_is_a_statement() {
    let removed = |trust| {
        message(
            "identify",
            json!({"trust": trust, "time": "2025-02-01T00:00:00Z", "traits":
        {"city": null, "preferences": {"diet": {"value": null}}}}),
        )
    };
    let given = |trust| {
        message(
            "identify",
            json!({"trust": trust, "traits":
        {"city": "Ulm", "preferences": {"diet": {"value": "vegan"}}}}),
        )
    };
    let time = at("2025-06-01T00:00:00Z");
    let by_public = profile(&[given("server"), removed("public")]);
    assert_eq!(facts(&by_public, time), json!({"city": "Ulm", "diet": "\"vegan\"!null"}));
    let by_server = profile(&[given("public"), removed("server")]);
    assert_eq!(facts(&by_server, time), json!({}));
}

#[test]
fn a_public_preference_holds_after_the_trusted_one_has_expired() {
    let diet = |trust, value, expires: Json| {
        message(
            "identify",
            json!({"trust": trust, "traits":
        {"preferences": {"diet": {"value": value, "expires_at": expires}}}}),
        )
    };
    let both = [
        diet("server", "vegan", json!("2025-03-01T00:00:00Z")),
        diet("public", "meat", json!("2025-05-01T00:00:00Z")),
    ];
    let profile = profile(&both);
    let expected = [
        (
            "2025-02-28T00:00:00Z",
            json!({"diet": "\"vegan\"!\"meat\""}),
            Some("2025-03-01T00:00:00Z"),
        ),
        ("2025-03-01T00:00:00Z", json!({"diet": "meat"}), Some("2025-05-01T00:00:00Z")),
        ("2025-05-01T00:00:00Z", json!({}), None),
    ];
    for (time, held, until) in expected {
        assert_eq!(facts(&profile, at(time)), held, "{time}");
        assert_eq!(profile.valid_until(at(time)), until.map(at), "{time}");
    }
}

/// An order, or a refund with a negative amount.
fn purchase(trust: &str, currency: &str, amount: i64) -> Interaction {
    let event = if amount < 0 { "Order Refunded" } else { "Order Completed" };
    let properties = json!({"total": amount, "currency": currency});
    message("track", json!({"event": event, "trust": trust, "properties": properties}))
}

#[test]
fn orders_of_servers_count_in_place_of_others() {
    let lines = |messages: &[Interaction], apart: bool| {
        let orders = profile(messages).order_sums(apart).into_iter();
        let line = orders.map(|(currency, of)| {
            let counted = of.counted;
            format!(
                "{currency} {} {} -{} {}",
                counted.orders, counted.revenue, counted.refunds, of.claimed
            )
        });
        line.collect::<Vec<_>>().join(", ")
    };
    let (server, public) = (purchase("server", "EUR", 9), purchase("public", "EUR", 9));
    let verified = purchase("verified", "EUR", 9);
    let cases = [
        (
            vec![server.clone(), public.clone(), verified.clone()],
            "EUR 1 9.00 -0 2",
            "EUR 1 9.00 -0 2",
        ),
        (vec![server.clone(), server.clone()], "EUR 2 18.00 -0 0", "EUR 2 18.00 -0 0"),
        (vec![public.clone(), verified], "EUR 2 18.00 -0 0", "EUR 0 0.00 -0 2"),
        (
            vec![server, purchase("public", "USD", 5)],
            "EUR 1 9.00 -0 0, USD 0 0.00 -0 1",
            "EUR 1 9.00 -0 0, USD 0 0.00 -0 1",
        ),
        // A refund of a server does not replace the orders of the shop.
        (vec![public, purchase("server", "EUR", -9)], "EUR 1 9.00 -1 0", "EUR 0 0.00 -1 1"),
        (vec![purchase("public", "EUR", -9)], "EUR 0 0.00 -1 0", ""),
    ];
    for (messages, together, apart) in cases {
        assert_eq!(lines(&messages, false), together, "{messages:?}");
        assert_eq!(lines(&messages, true), apart, "{messages:?}");
    }
}

#[test]
fn a_configured_source_decides_before_trust() {
    let of = |trust: &str, flag: Flags| {
        let mut order = purchase(trust, "EUR", 9);
        order.flags = flag;
        order
    };
    let listed = of("public", Flags::ORDER_SOURCE);
    let missing = of("server", Flags::NO_ORDER_SOURCE);
    let orders = profile(&[listed.clone(), listed, missing]).order_sums(false);
    let orders = orders.values().next().unwrap();
    assert_eq!((orders.counted.orders, orders.claimed), (2, 1));
}

#[test]
fn a_rollup_overrules_what_public_keys_say_of_the_same() {
    let rollup = |messages: &[Interaction]| {
        let mut sum = Rollup::empty();
        messages.iter().for_each(|message| sum.merge(&Rollup::of(message)));
        sum
    };
    let time = "2025-01-01";
    let server = rollup(&say("server", time, json!(true)));
    // The server's value must not matter, or a public key could find it by trying.
    for value in [json!(false), json!(true)] {
        for message in say("public", time, value) {
            assert!(server.overrules(&Rollup::of(&message)), "{message:?}");
        }
    }
    let orders = rollup(&[purchase("server", "EUR", 9)]);
    let refunds = rollup(&[purchase("server", "EUR", -9)]);
    let public = rollup(&say("public", time, json!(true)));
    let order = rollup(&[purchase("public", "USD", 9)]);
    assert!(orders.overrules(&order));
    for (held, other) in [
        (&server, rollup(&say("server", time, json!(false)))),
        (&server, rollup(&say("verified", time, json!(false)))),
        (&server, order.clone()),
        (&refunds, order),
        (&public, rollup(&say("public", time, json!(false)))),
        (&Rollup::empty(), rollup(&say("public", time, json!(false)))),
    ] {
        assert!(!held.overrules(&other), "{other:?}");
    }
}
