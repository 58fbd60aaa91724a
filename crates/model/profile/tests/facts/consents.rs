//! Consents by purpose.

use acquaint_profile::rollup::Consent::{Granted, Refused};
use acquaint_profile::{ConsentPurposes, Interaction, Trust, same_purpose};
use serde_json::json;

use super::{at, message, profile, track};

fn check(messages: &[Interaction], expected: &[(&str, acquaint_profile::rollup::Consent)]) {
    let profile = profile(messages);
    let consents: Vec<_> =
        profile.consents().map(|held| (held.subject, held.entry.value)).collect();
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

/// Statements on successive days.
fn decisions(all: &[(&str, bool)]) -> Vec<Interaction> {
    let decision = |(day, (purpose, granted)): (u8, &(&str, bool))| Interaction {
        time: at(&format!("2025-01-{day:02}T00:00:00Z")),
        ..track("Consent Updated", json!({"purpose": purpose, "granted": granted}))
    };
    (1..).zip(all).map(decision).collect()
}

#[test]
fn spellings_of_a_purpose_are_one_consent() {
    let spellings = ["Email Marketing", "email-marketing", "emailMarketing", "E-Mail  marketing"];
    for spelling in spellings {
        let sent = decisions(&[("email_marketing", true), (spelling, false), (spelling, true)]);
        check(&sent[..2], &[("email_marketing", Refused)]);
        check(&sent, &[("email_marketing", Granted)]);
        assert!(profile(&sent[..1]).has_granted(spelling, at("2026-01-01T00:00:00Z")));
    }
    let sent =
        decisions(&[("Credit Check", false), ("credit_check", true), ("CreditCheck", false)]);
    check(&sent[..1], &[("Credit Check", Refused)]);
    check(&sent, &[("credit_check", Refused)]);
    assert!(same_purpose("List 1-2", "list1_2") && !same_purpose("list_1_2", "list_12"));
}

#[test]
fn a_public_key_lifts_and_renames_nothing_by_another_spelling() {
    let mut sent = decisions(&[("Credit Check", false), ("credit_check", true)]);
    sent[1].trust = Trust::Public;
    check(&sent, &[("Credit Check", Refused)]);
    let mut sent = decisions(&[("marketing", false), ("newsletter", true)]);
    sent[1].trust = Trust::Public;
    check(&sent, &[("marketing", Refused), ("newsletter", Refused)]);
}

#[test]
fn an_opt_out_of_marketing_refuses_all_marketing_until_a_later_grant() {
    let purposes = ["analytics", "club", "newsletter", "offers_by_law", "partner_offers", "sms"];
    let granted = |later: &[(&str, bool)]| {
        let all = [&purposes.map(|purpose| (purpose, true))[..], later].concat();
        let mut profile = profile(&decisions(&all));
        let (marketing, other) = (["Club".into()].into(), ["offers_by_law".into()].into());
        profile.purposes = ConsentPurposes { marketing, other }.into();
        let is_granted = |purpose: &&str| profile.has_granted(purpose, at("2026-01-01T00:00:00Z"));
        Vec::from_iter(purposes.into_iter().filter(is_granted)).join(" ")
    };
    let all = purposes.join(" ");
    assert_eq!(granted(&[]), all);
    assert_eq!(granted(&[("Marketing", false)]), "analytics offers_by_law");
    assert_eq!(granted(&[("marketing", false), ("sms", true)]), "analytics offers_by_law sms");
    assert_eq!(granted(&[("marketing", false), ("Marketing", true)]), all);
    assert_eq!(granted(&[("sms", false), ("marketing", true)]), all.replace(" sms", ""));
    // A cookie banner grants `marketing`, which subscribes nobody.
    let banner = profile(&decisions(&[("marketing", true)]));
    assert!(!banner.has_granted("email_marketing", at("2026-01-01T00:00:00Z")));
}
