//! Doubt never grants a consent.

use serde_json::{Value, json};

use super::{DAY, PUBLIC, ago, decision, with};
use crate::{BASIC, Surface, TOKEN};

const PHONE: &str = "+12025550171";

fn categories(granted: bool) -> Value {
    json!({"consent": {"categoryPreferences": {"ads": granted}}})
}

#[tokio::test]
async fn a_doubtful_grant_lifts_no_refusal() {
    let surface = Surface::open().await;
    let (yesterday, old) = (ago(DAY), ago(3 * DAY));
    let late = |library: &str| json!({"timestamp": old, "sentAt": old, "context": {"library": {"name": library}}});
    let cases = [
        (json!({"timestamp": yesterday, "messageId": "zzz"}), false),
        (late("analytics-swift"), false),
        (late("analytics-kotlin"), false),
        (late("Analytics-CSharp"), false),
        (late("another"), true),
        (json!({"timestamp": ago(-240)}), true),
        (json!({"timestamp": ago(-DAY)}), true),
        (json!({"timestamp": ago(-DAY), "sentAt": ago(-DAY)}), true),
        (json!({"timestamp": ago(9), "originalTimestamp": old}), true),
        (json!({"timestamp": "last spring"}), true),
        (json!({"sentAt": old}), true),
        (json!({"messageId": "line-1"}), true),
        (json!({"context": {"undated": true}}), true),
        (json!({"type": "page", "context": categories(true)}), true),
    ];
    for (number, (members, is_noted)) in cases.into_iter().enumerate() {
        for is_first in [true, false] {
            let user = format!("u-{number}-{is_first}");
            let (key, login) = (format!("user_id:{user}"), json!({"userId": user}));
            let grant = [decision(true, with(members.clone(), login.clone()))];
            if is_first {
                surface.batch(BASIC, &grant).await;
                assert_eq!(surface.granted(&key).await, true, "alone it counts: {members}");
            }
            surface
                .batch(BASIC, &[decision(false, json!({"userId": user, "timestamp": yesterday}))])
                .await;
            let verdicts = surface.batch(BASIC, &grant).await.to_string();
            assert_eq!(verdicts.contains("time_doubtful"), is_noted, "{members}");
            assert_eq!(surface.granted(&key).await, false, "{members}");
            surface.batch(BASIC, &[decision(true, login)]).await;
            assert_eq!(surface.granted(&key).await, true, "a live grant is certain: {members}");
        }
    }
    let moved = surface.profile("user_id:u-4-false").await["interactions"][1].take();
    assert_eq!(moved["context"]["originalTimestamp"], old, "{moved}");
    assert!(moved["notes"].to_string().contains("time_corrected"), "{moved}");
}

#[tokio::test]
async fn an_opt_out_from_a_slow_clock_ends_the_grant_before_it() {
    let surface = Surface::open().await;
    surface.batch(BASIC, &[decision(true, json!({"userId": "ann", "timestamp": ago(120)}))]).await;
    let slow = ago(240);
    let members = json!({"userId": "ann", "anonymousId": "tab", "timestamp": slow, "sentAt": slow});
    surface.batch(PUBLIC, &[decision(false, members)]).await;
    assert_eq!(surface.granted("user_id:ann").await, false);
}

#[tokio::test]
async fn of_two_anchors_at_one_time_the_refusal_holds() {
    let surface = Surface::open().await;
    let traits = json!({"email": "ada@example.com"});
    let guest = json!({"anonymousId": "form", "messageId": "a", "context": {"traits": traits}});
    let login = json!({"userId": "ada", "messageId": "z"});
    surface.batch(BASIC, &[decision(false, guest), decision(true, login)]).await;
    surface.identify("ada", traits).await;
    assert_eq!(surface.granted("user_id:ada").await, false);
}

#[tokio::test]
async fn a_decision_follows_one_of_a_fast_clock() {
    let surface = Surface::open().await;
    for (granted, ahead) in [(true, 1), (true, 120), (false, 1), (false, 120)] {
        let user = format!("u-{granted}-{ahead}");
        surface
            .batch(BASIC, &[decision(granted, json!({"userId": user, "timestamp": ago(-ahead)}))])
            .await;
        let key = format!("user_id:{user}");
        assert_eq!(surface.decide(&key, !granted).await.json()["effective"], true);
        assert_eq!(surface.granted(&key).await, !granted, "{user}");
    }
}

#[tokio::test]
async fn an_equal_line_of_a_later_list_is_a_new_refusal() {
    let surface = Surface::open().await;
    for (id, time, is_new) in
        [("line-1", None, true), ("own", None, false), ("line-2", Some(ago(DAY)), false)]
    {
        let line = [
            json!({"type": "identify", "userId": id, "messageId": id, "timestamp": time, "context": categories(false)}),
        ];
        let key = format!("user_id:{id}");
        surface.batch(BASIC, &line).await;
        for _ in 0..2 {
            assert_eq!(surface.batch(BASIC, &line).await[0]["verdict"], "duplicate");
            surface.decide(&key, true).await;
            assert_eq!(
                surface.batch(BASIC, &line).await[0]["verdict"] == "accepted",
                is_new,
                "{id}"
            );
            assert_eq!(surface.granted(&key).await, !is_new, "{id}");
        }
    }
}

#[tokio::test]
async fn a_refusal_by_a_shared_address_reaches_its_customers() {
    let surface = Surface::open().await;
    let couple = ["user_id:Greta", "user_id:Paul"];
    for name in ["Greta", "Paul"] {
        surface
            .identify(name, json!({"firstName": name, "phone": PHONE, "email": "home@example.com"}))
            .await;
    }
    let both = async || [surface.granted(couple[0]).await, surface.granted(couple[1]).await];
    let grant =
        async || (surface.decide(couple[0], true).await, surface.decide(couple[1], true).await);
    for key in [&format!("phone:{PHONE}"), "email:home@example.com"] {
        grant().await;
        let public =
            surface.put(PUBLIC, &format!("{key}/consents/ads"), json!({"granted": false})).await;
        assert!(public.status == 200 && !public.text.contains("customers"), "{public:?}");
        assert_eq!(both().await, [false; 2]);
        grant().await;
        assert_eq!(surface.decide(key, false).await.json()["customers"], 2);
        assert_eq!(surface.decide(key, true).await.status, 409);
        assert_eq!(both().await, [false; 2]);
    }
    let stop = decision(
        false,
        json!({"anonymousId": "sms", "messageId": "stop", "context": {"traits": {"phone": PHONE}}}),
    );
    let line = json!({"type": "identify", "anonymousId": "contact-1", "messageId": "row",
        "traits": {"email": "home@example.com"}, "context": categories(false)});
    for message in [[stop.clone()], [line]] {
        grant().await;
        surface.batch(BASIC, &message).await;
        assert_eq!(both().await, [false; 2]);
        grant().await;
        assert_eq!(surface.batch(BASIC, &message).await[0]["verdict"], "duplicate");
        assert_eq!(both().await, [true; 2]);
    }

    let crowd = Vec::from_iter((0..70).map(|number| format!("u{number}")));
    for user in &crowd {
        surface.identify(user, json!({"phone": PHONE})).await;
    }
    for is_statement in [true, false] {
        let grants = crowd.iter().map(|user| decision(true, json!({"userId": user})));
        surface.batch(BASIC, &Vec::from_iter(grants)).await;
        tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        if is_statement {
            assert_eq!(surface.decide(&format!("phone:{PHONE}"), false).await.status, 200);
        } else {
            surface.batch(BASIC, &[with(stop.clone(), json!({"messageId": "again"}))]).await;
        }
        for user in &crowd {
            assert_eq!(surface.granted(&format!("user_id:{user}")).await, false, "{user}");
        }
    }
    for user in ["v1", "v2", "v3", "v4", "v5", "v6"] {
        surface.identify(user, json!({"phone": PHONE})).await;
        assert_eq!(surface.granted(&format!("user_id:{user}")).await, false, "{user}");
    }
}

#[tokio::test]
async fn a_past_visit_and_a_banner_reach_all_customers_of_their_address() {
    let banner = json!({"event": "Segment Consent Preference Updated", "properties": {}});
    for (age, members) in [(9, json!({})), (2 * DAY, json!({})), (9, banner)] {
        for is_first in [true, false] {
            let surface = Surface::open().await;
            let email = "home@example.com";
            let context =
                with(json!({"channel": "web", "traits": {"email": email}}), categories(false));
            let visit =
                json!({"anonymousId": "browser-Greta", "timestamp": ago(age), "context": context});
            let mut batches = vec![vec![decision(false, with(visit, members.clone()))]];
            for name in ["Greta", "Paul"] {
                let login = json!({"userId": name, "anonymousId": format!("browser-{name}"),
                    "timestamp": ago(3 * DAY)});
                let traits =
                    json!({"type": "identify", "traits": {"firstName": name, "email": email}});
                batches.push(vec![with(traits, login.clone()), decision(true, login)]);
            }
            batches.rotate_left(usize::from(!is_first));
            for batch in batches {
                surface.batch(BASIC, &batch).await;
            }
            for key in ["user_id:Greta", "user_id:Paul"] {
                assert_eq!(surface.granted(key).await, false, "{key} {age} {members} {is_first}");
            }
        }
    }
}

#[tokio::test]
async fn a_refusal_stays_when_its_address_becomes_shared() {
    let surface = Surface::open().await;
    surface.identify("greta", json!({"firstName": "Greta", "email": "home@example.com"})).await;
    surface.decide("user_id:greta", true).await;
    surface.decide("email:home@example.com", false).await;
    surface.identify("paul", json!({"firstName": "Paul", "email": "home@example.com"})).await;
    assert_eq!(surface.granted("user_id:greta").await, false);
}

#[tokio::test]
async fn a_public_key_is_told_that_a_server_takes_precedence() {
    let surface = Surface::open().await;
    surface.identify("ada", json!({"email": "ada@example.com"})).await;
    for (part, first, second) in [
        ("consents/ads", json!({"granted": false}), json!({"granted": true})),
        ("preferences/size", json!({"value": "secret"}), json!({"value": "m"})),
    ] {
        surface.put(TOKEN, &format!("user_id:ada/{part}"), first).await;
        for key in ["user_id:ada", "email:ada@example.com"] {
            let answer = surface.put(PUBLIC, &format!("{key}/{part}"), second.clone()).await;
            assert_eq!(answer.json()["effective"], false, "{answer:?}");
            assert!(
                answer.text.contains("kept_apart") && !answer.text.contains("secret"),
                "{answer:?}"
            );
        }
    }
    let form = json!({"anonymousId": "form", "context": {"traits": {"email": "ada@example.com"}}});
    surface.batch(PUBLIC, &[decision(true, form)]).await;
    assert_eq!(surface.granted("user_id:ada").await, false, "under another anchor");
}
