//! An opt-out by an address reaches its customers in every order, and its copies are no
//! interactions.

use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use super::lasting::{PHONE, stop};
use super::{DAY, PUBLIC, ago, decision, with};
use crate::{BASIC, Surface, TOKEN};

const COUPLE: [&str; 2] = ["Greta", "Paul"];

fn contact(id: &str, traits: &Value, days: i64) -> Value {
    json!({"anonymousId": id, "timestamp": ago(days * DAY), "context": {"traits": traits}})
}

#[tokio::test]
async fn an_opt_out_by_an_address_reaches_a_couple_in_every_order() {
    let surface = Surface::open().await;
    for seed in 0..24 {
        let email = format!("home{seed}@example.com");
        let address = json!({"email": email});
        let (has_logins, key) = (seed % 4 != 0, if seed % 3 == 0 { PUBLIC } else { BASIC });
        let opt_out =
            with(contact(&format!("mailer{seed}"), &address, 0), json!({"timestamp": ago(600)}));
        let mut messages = vec![(key, decision(false, opt_out))];
        if seed % 4 == 1 {
            // It reaches nobody, because the address is shared.
            let later = json!({"timestamp": ago(60)});
            messages.push((
                BASIC,
                decision(true, with(contact(&format!("form{seed}"), &address, 0), later)),
            ));
        }
        let ids = COUPLE.map(|name| format!("{name}{seed}"));
        for (name, id) in COUPLE.into_iter().zip(&ids) {
            let traits = json!({"firstName": name, "email": email});
            for days in [9, 8] {
                let login = json!({"userId": has_logins.then_some(id)});
                messages.push((BASIC, decision(true, with(contact(id, &traits, days), login))));
            }
        }
        messages.shuffle(&mut StdRng::seed_from_u64(seed));
        for (key, message) in messages {
            surface.batch(key, &[message]).await;
        }
        for id in ids {
            let key = format!("{}:{id}", if has_logins { "user_id" } else { "anonymous_id" });
            assert_eq!(surface.granted(&key).await, false, "seed {seed}: {key}");
        }
    }
}

#[tokio::test]
async fn a_later_sharer_gets_the_opt_out_of_a_number_however_it_was_stated() {
    let texts = json!({"purpose": "sms_marketing", "granted": false});
    for is_statement in [true, false] {
        let surface = Surface::open().await;
        surface.identify("Greta", json!({"firstName": "Greta", "phone": PHONE})).await;
        if is_statement {
            surface
                .put(
                    TOKEN,
                    &format!("phone:{PHONE}/consents/sms_marketing"),
                    json!({"granted": false}),
                )
                .await;
        } else {
            let row = contact("shop", &json!({"email": "greta@example.com", "phone": PHONE}), 0);
            surface.batch(BASIC, &[decision(false, with(row, json!({"properties": texts})))]).await;
        }
        surface.identify("Paul", json!({"firstName": "Paul", "phone": PHONE})).await;
        for name in COUPLE {
            let consent = surface.profile(&format!("user_id:{name}")).await["consents"][0].take();
            assert_eq!(consent["granted"], false, "{name} {is_statement}");
        }
    }
}

#[tokio::test]
async fn copies_are_not_counted_and_a_timeline_has_the_opt_out_once() {
    for (customers, is_statement) in [(1, false), (1, true), (2, false)] {
        let surface = Surface::open().await;
        for name in &COUPLE[..customers] {
            surface.identify(name, json!({"firstName": name, "phone": PHONE})).await;
        }
        let count = json!({"of": {"did": "Consent Updated"}, "op": "count"}).to_string();
        surface.ask("PUT /v1/computed-traits/decisions", TOKEN, count).await;
        match is_statement {
            true => drop(surface.decide(&format!("phone:{PHONE}"), false).await),
            false => drop(surface.batch(TOKEN, &[stop("stop")]).await),
        }
        // The original under a shared number is nobody's.
        let own = u64::from(customers == 1);
        let profile = surface.profile("user_id:Greta").await;
        assert_eq!(profile["consents"][0]["granted"], false, "{profile}");
        assert_eq!(profile["seen"]["interactions"], 3 + own, "{profile}");
        assert_eq!(profile["events"]["Consent Updated"].as_u64().unwrap_or(0), own, "{profile}");
        assert_eq!(profile["interactions"].as_array().unwrap().len(), 4, "{profile}");
        let computed = surface.get("/v1/profiles/user_id:Greta?fields=computed").await.json();
        assert_eq!(computed["computed"]["decisions"], own, "{computed}");

        let (mut shown, mut page) = (0, String::new());
        loop {
            let path = "/v1/profiles/user_id:Greta/timeline?event=Consent%20Updated&limit=1";
            let answer = surface.get(&format!("{path}{page}")).await.json();
            shown += answer["interactions"].as_array().unwrap().len();
            let Some(next) = answer["next"].as_str() else { break };
            page = format!("&page={next}");
        }
        assert_eq!(shown, 1);
        let sources = surface.get("/v1/sources").await.json();
        let mut sources = sources["sources"].as_array().unwrap().iter();
        let source = sources.find(|one| one["name"] == "everything").unwrap();
        assert_eq!(source["accepted"], 1, "{source}");
    }
}

#[tokio::test]
async fn a_repeated_state_hides_no_opt_out_from_later_sharers() {
    let (surface, address) = (Surface::open().await, json!({"email": "home@example.com"}));
    let mut order = with(contact("shop", &address, 3), json!({"type": "track", "event": "Paid"}));
    order["context"]["consent"] = json!({"categoryPreferences": {"ads": false}});
    surface.batch(BASIC, &[decision(false, contact("mailer", &address, 5)), order]).await;
    for name in COUPLE {
        surface.grant(name).await;
        surface.identify(name, with(json!({"firstName": name}), address.clone())).await;
    }
    for name in COUPLE {
        assert_eq!(surface.granted(&format!("user_id:{name}")).await, false, "{name}");
    }
}

#[tokio::test]
async fn the_copy_that_a_page_has_caused_can_be_taken_back() {
    let surface = Surface::open().await;
    surface.grant("ann").await;
    surface.batch(TOKEN, &[with(stop("stop"), json!({"timestamp": ago(DAY)}))]).await;
    let claim = json!({"type": "identify", "userId": "ann", "traits": {"phone": PHONE}});
    surface.batch(PUBLIC, &[claim]).await;
    assert_eq!(surface.granted("user_id:ann").await, false);
    tokio::time::sleep(std::time::Duration::from_millis(5)).await;
    surface.fact(json!({"kind": "revoke_opt_outs", "source": "web", "from": ago(60)})).await;
    assert_eq!(surface.granted("user_id:ann").await, true);
}

#[tokio::test]
async fn a_state_without_new_evidence_reaches_the_sharers_of_its_address() {
    let (surface, address) = (Surface::open().await, json!({"email": "home@example.com"}));
    for name in COUPLE {
        surface.grant(name).await;
        surface.identify(name, with(json!({"firstName": name}), address.clone())).await;
    }
    let mut view = with(contact("shop", &address, 3), json!({"type": "page"}));
    surface.batch(BASIC, &[with(view.clone(), json!({"messageId": "first"}))]).await;
    view["context"]["consent"] = json!({"categoryPreferences": {"ads": false}});
    surface.batch(BASIC, &[view]).await;
    for name in COUPLE {
        assert_eq!(surface.granted(&format!("user_id:{name}")).await, false, "{name}");
    }
}
