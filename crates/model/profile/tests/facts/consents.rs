//! Consents by purpose.

use acquaint_profile::Interaction;
use acquaint_profile::rollup::Consent::{Granted, Refused};
use serde_json::json;

use super::{at, message, profile, track};

fn check(messages: &[Interaction], expected: &[(&str, acquaint_profile::rollup::Consent)]) {
    let profile = profile(messages);
    let consents: Vec<_> =
        profile.consents().map(|held| (held.subject.as_str(), held.entry.value)).collect();
    assert_eq!(consents, expected);
}

#[test]
fn the_newest_word_counts() {
    let given = track("Consent Updated", json!({"purpose": "email", "granted": true}));
    let mut taken = track("Consent Updated", json!({"purpose": "email", "granted": false}));
    taken.time = at("2025-02-01T00:00:00Z");
    check(&[taken, given], &[("email", Refused)]);
}

#[test]
fn of_two_words_of_one_moment_the_refusal_counts() {
    let given = track("Consent Updated", json!({"purpose": "email", "granted": true}));
    let taken = track("Consent Updated", json!({"purpose": "email", "granted": false}));
    check(&[given.clone(), taken.clone()], &[("email", Refused)]);
    check(&[taken, given], &[("email", Refused)]);
}

#[test]
fn every_message_may_carry_consents() {
    let consent = json!({"categoryPreferences": {"ads": false, "analytics": true, "other": "yes"}});
    check(
        &[message("page", json!({"context": {"consent": consent}}))],
        &[("ads", Refused), ("analytics", Granted)],
    );
}

#[test]
fn what_cannot_be_read_is_not_taken() {
    for properties in [
        json!({"granted": true}),
        json!({"purpose": "email"}),
        json!({"purpose": "email", "granted": "yes"}),
    ] {
        check(&[track("Consent Updated", properties)], &[]);
    }
}

#[test]
fn a_grant_ends_at_its_expiry_and_a_refusal_never() {
    let stated = |granted: bool, expires: Option<&str>| {
        let properties = json!({"purpose": "email", "granted": granted, "expires_at": expires});
        track("Consent Updated", properties)
    };
    let [before, end, later] = [2030, 2031, 2032].map(|year| format!("{year}-01-01T00:00:00Z"));
    // Of the statements of one moment, the one that allows least counts.
    let mut grants = [stated(true, None), stated(true, Some(&end)), stated(true, Some(&later))];
    for _ in 0..grants.len() {
        grants.rotate_left(1);
        let profile = profile(&grants);
        assert!(profile.has_granted("email", at(&before)));
        assert!(!profile.has_granted("email", at(&end)));
        assert_eq!(profile.valid_until(at(&before)), Some(at(&end)));
    }
    check(&[stated(false, Some(&end)), stated(true, Some(&end))], &[("email", Refused)]);
    check(&[stated(true, Some("soon"))], &[]);
}
