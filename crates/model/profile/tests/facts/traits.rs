//! Traits and groups.

use acquaint_profile::Value;
use serde_json::{Value as Json, json};

use super::{message, profile};

fn check(messages: &[(&str, Json)], expected: Json) {
    let messages: Vec<_> =
        messages.iter().map(|(kind, given)| message(kind, given.clone())).collect();
    let traits: Json = profile(&messages)
        .traits()
        .map(|(name, entry)| (name.to_owned(), entry.value.to_json()))
        .collect();
    assert_eq!(traits, expected);
}

#[test]
fn the_last_writer_by_event_time_wins_then_by_message_id() {
    let late =
        json!({"time": "2025-01-02T00:00:00Z", "id": "a", "traits": {"city": "Ulm", "vip": true}});
    let early = json!({"time": "2025-01-01T00:00:00Z", "id": "z", "traits": {"city": "Bonn", "plan": "free"}});
    let tied = json!({"time": "2025-01-02T00:00:00Z", "id": "b", "traits": {"city": "Kiel"}});
    check(
        &[("identify", late), ("identify", early), ("identify", tied)],
        json!({"city": "Kiel", "plan": "free", "vip": true}),
    );
}

#[test]
fn null_takes_a_trait_back() {
    let given = json!({"time": "2025-01-01T00:00:00Z", "traits": {"city": "Ulm"}});
    let back = json!({"time": "2025-01-02T00:00:00Z", "traits": {"city": null}});
    check(&[("identify", back), ("identify", given)], json!({}));
}

#[test]
fn traits_come_from_the_context_too_and_those_of_the_message_win() {
    let given =
        json!({"traits": {"city": "Ulm"}, "context": {"traits": {"city": "Bonn", "name": "Ada"}}});
    check(&[("identify", given.clone())], json!({"city": "Ulm", "name": "Ada"}));
    check(&[("track", given)], json!({"city": "Ulm", "name": "Ada"}));
}

#[test]
fn traits_of_a_group_are_not_those_of_the_person() {
    let group = message(
        "group",
        json!({"event": "acme", "traits": {"name": "Acme"}, "context": {"traits": {"name": "Ada"}}}),
    );
    let profile = profile(&[group]);
    let (name, entry) = profile.traits().next().unwrap();
    assert_eq!((name, &entry.value), ("name", &Value::String("Ada".into())));
    let (id, group) = profile.groups().next().unwrap();
    assert_eq!((id, &group.value.unpack()["name"]), ("acme", &Value::String("Acme".into())));
    assert_eq!(profile.rollup.events.entries.len(), 0);
}

#[test]
fn source_and_time_are_kept() {
    let profile = profile(&[message("identify", json!({"traits": {"city": "Ulm"}}))]);
    let (_, entry) = profile.traits().next().unwrap();
    assert_eq!((entry.source.as_str(), entry.message_id.as_str()), ("shop", "m1"));
    assert_eq!(entry.time.to_string(), "2025-01-01T12:00:00.000Z");
}

#[test]
fn what_is_too_large_is_left_out_and_marked() {
    let large = json!({"traits": {"note": "x".repeat(4_096), "ok": 1, ("n".repeat(257)): 1}});
    let profile = profile(&[message("identify", large)]);
    assert_eq!(profile.traits().map(|(name, _)| name).collect::<Vec<_>>(), ["ok"]);
    assert_eq!(profile.rollup.truncated().collect::<Vec<_>>(), ["traits"]);
}

/// The members of a message of this day in January.
fn on(day: u8, mut given: Json) -> Json {
    given["time"] = json!(format!("2025-01-{day:02}T00:00:00Z"));
    given
}

#[test]
fn a_value_that_is_too_large_ends_the_earlier_one() {
    let fitting = "x".repeat(4_000);
    let first = on(1, json!({"traits": {"note": "Call in the morning", "bio": "Short"}}));
    let second = on(2, json!({"traits": {"note": "x".repeat(5_000), "bio": fitting}}));
    check(&[("identify", first), ("identify", second)], json!({"bio": fitting}));
}

#[test]
fn cached_traits_only_fill_gaps() {
    let stated = on(1, json!({"traits": {"city": "Tucson", "plan": null}}));
    let cached = |day, size| {
        on(day, json!({"context": {"traits": {"city": "Dayton", "plan": "free", "size": size}}}))
    };
    let beside = on(4, json!({"traits": {"age": 7}, "context": {"traits": {"city": "Dayton"}}}));
    check(
        &[
            ("identify", stated),
            ("page", cached(3, "m")),
            ("track", cached(2, "s")),
            ("identify", beside),
        ],
        json!({"age": 7, "city": "Tucson", "size": "m"}),
    );
}

#[test]
fn an_identify_without_traits_states_those_of_its_context() {
    let first = on(1, json!({"traits": {"city": "Dayton"}}));
    let second = on(2, json!({"context": {"traits": {"city": "Tucson"}}}));
    check(&[("identify", first), ("identify", second)], json!({"city": "Tucson"}));
}

#[test]
fn an_empty_field_states_nothing() {
    let known = json!({"city": "Ulm", "company": "Hale", "address": {"zip": "89073"}, "tags": [1]});
    let form = json!({"city": "", "company": " ", "address": {"zip": ""}, "tags": [], "fax": ""});
    check(
        &[
            ("identify", on(1, json!({"traits": known}))),
            ("identify", on(2, json!({"traits": form}))),
        ],
        json!({"city": "Ulm", "company": "Hale", "address": {"zip": "89073"}, "tags": []}),
    );
}

#[test]
fn the_spellings_of_a_standard_trait_have_one_value() {
    let first = json!({"firstName": "Ada", "lastName": "Hale", "dob": "1990-01-31"});
    let second = json!({"First Name": "Adele", "surname": null});
    let page = json!({"trust": "public", "traits": {"birth_date": "2000-01-01"}});
    let (first, second) = (on(1, json!({"traits": first})), on(2, json!({"traits": second})));
    check(
        &[("identify", first.clone()), ("identify", second), ("identify", on(3, page))],
        json!({"firstName": "Adele", "First Name": "Adele", "dob": "1990-01-31",
            "birth_date": "1990-01-31"}),
    );
    let profile = profile(&[message("identify", first)]);
    assert_eq!(profile.trait_named("given_name").unwrap().value.as_str(), Some("Ada"));
}

#[test]
fn cached_preferences_only_fill_gaps() {
    let stated = on(1, json!({"traits": {"preferences": {"diet": "vegan", "Shoe size": 40}}}));
    let old = json!({"diet": "any", "shoe_size": 38, "store": "Ulm"});
    let cached = on(2, json!({"context": {"traits": {"preferences": old}}}));
    let form = on(3, json!({"traits": {"preferences": {"diet": ""}}}));
    let messages = [("identify", stated), ("track", cached), ("identify", form)];
    let profile = profile(&messages.map(|(kind, given)| message(kind, given)));
    let held = profile.preferences(super::at("2025-02-01T00:00:00Z"));
    let values: Json = held.iter().map(|held| held.entry.value.value.to_json()).collect();
    assert_eq!(values, json!([40, "vegan", "Ulm"]));
}
