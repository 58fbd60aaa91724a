//! Traits on which sources disagree. All their statements are old enough to expire.

use acquaint_testing::{TOKEN, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::checks::{logins, profile};
use super::run::Run;

/// The keys of the workspace.
pub(super) const RULES: &str = "trait_rules.campaign = { keep = 'oldest', ignore_empty = true }
trait_rules.tier = { sources = ['server'], ignore_empty = true }";

/// Sends statements under which both traits of each person are the person's number.
pub(super) async fn state(run: &Run) {
    let now = Timestamp::now();
    for (days, key, other) in [
        (58, WRITE_KEY_PUBLIC, Some("claimed")),
        (56, WRITE_KEY_SERVER, Some("")),
        (54, WRITE_KEY_SERVER, None),
        (52, WRITE_KEY_SERVER, Some("between")),
        (50, WRITE_KEY_SERVER, None),
        (48, WRITE_KEY_SERVER, Some("")),
        (46, TOKEN, Some("outranked")),
    ] {
        let messages = (0..).zip(&run.people.all).map(|(number, person)| {
            let value = other.map_or(json!(number), |other| json!(other));
            let time = now - SignedDuration::from_mins(days * 24 * 60 - number);
            json!({"type": "identify", "userId": person.login, "timestamp": format!("{time:.3}"),
                "traits": {"campaign": value, "tier": value}})
        });
        let request = run.server.http().post(run.server.url("/v1/batch"));
        let request = match key {
            TOKEN => request.bearer_auth(key),
            _ => request.basic_auth(key, Some("")),
        };
        let response = request.json(&json!({"batch": Vec::from_iter(messages)})).send().await;
        assert_eq!(response.unwrap().status(), 200);
    }
}

/// Law: a profile has the campaign of its first person, and the tier of its last one.
pub(super) async fn the_rules_decide(run: &Run) {
    let all = &run.people.all;
    for person in all.iter().filter(|person| !person.is_erased) {
        let profile = profile(&run.server, &format!("user_id:{}", person.login)).await;
        let (logins, traits) = (logins(&profile), &profile["traits"]);
        let numbers =
            Vec::from_iter((0..all.len()).filter(|one| logins.contains(&all[*one].login)));
        let expected = json!([numbers.first(), numbers.last()]);
        assert_eq!(json!([traits["campaign"], traits["tier"]]), expected, "{logins:?}");
    }
}
