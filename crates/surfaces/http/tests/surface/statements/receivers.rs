//! A statement reaches its customer and no other, in random households.

use std::collections::{BTreeMap, BTreeSet};

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::{DAY, PUBLIC, ago};
use crate::{BASIC, Surface, TOKEN};

const SEEDS: u64 = 12;
const NAMES: [&str; 3] = ["Greta", "Hugo", "Yusuf"];

/// Three people who own, share and hand on browsers, devices, phones and mailboxes. Returns all
/// their identifiers, and every profile id that one of them has had.
async fn household(surface: &Surface, seed: u64, rng: &mut StdRng) -> BTreeSet<String> {
    let (mut keys, is_in_turn) = (BTreeSet::new(), seed.is_multiple_of(2));
    for (person, name) in (0..).zip(NAMES) {
        let mut owner = |share| if rng.random_bool(share) { 9 } else { person };
        let browser = format!("b-{seed}-{}", owner(0.7));
        let device = format!("d-{seed}-{}", owner(0.5));
        let phone = format!("+1202555{:03}{}", 100 + seed, owner(0.5));
        let email = format!("box{}@house{seed}.example", owner(0.3));
        let user = rng.random_bool(0.5).then(|| format!("u-{seed}-{person}"));
        let page = json!({"type": "page", "anonymousId": browser, "timestamp": ago(90 * DAY)});
        let key = if seed % 3 == 2 { PUBLIC } else { BASIC };
        surface.batch(key, &[page]).await;
        let id_of = async |key: &str| surface.profile(key).await["id"].as_str().map(str::to_owned);
        let own = [
            ("anonymous_id", &browser),
            ("device_id", &device),
            ("phone", &phone),
            ("email", &email),
        ];
        let own = own.into_iter().chain(user.as_ref().map(|user| ("user_id", user)));
        let own: Vec<String> =
            own.map(|(namespace, value)| format!("{namespace}:{value}")).collect();
        keys.extend(id_of(&own[0]).await);
        let visits = [0, 1, 2].map(|visit| {
            let days = if is_in_turn { 30 - 10 * person - visit } else { rng.random_range(0..9) };
            json!({"type": "identify", "userId": user, "anonymousId": browser,
                "timestamp": ago(days * DAY), "context": {"device": {"id": device}},
                "traits": {"firstName": name, "email": email, "phone": phone}})
        });
        surface.batch(key, &visits).await;
        keys.extend(id_of(own.last().unwrap()).await);
        keys.extend(own);
    }
    keys
}

/// States a word through one of the surfaces. Returns whether that succeeded.
async fn state(surface: &Surface, way: &str, key: &str, word: &str) -> bool {
    let put = async |credential, part: &str, body| {
        let answer = surface.put(credential, &format!("{key}/{part}/{word}"), body).await;
        assert!([200, 403, 409].contains(&answer.status.as_u16()), "{answer:?}");
        assert!(answer.status != 200 || answer.json()["effective"] == true, "{answer:?}");
        answer.status == 200
    };
    let arguments = match way {
        "preference" => return put(BASIC, "preferences", json!({"value": 1})).await,
        "public" => return put(PUBLIC, "preferences", json!({"value": 1})).await,
        "grant" => return put(TOKEN, "consents", json!({"granted": true})).await,
        "refusal" => return put(TOKEN, "consents", json!({"granted": false})).await,
        "event" => {
            let line = format!("POST /v1/profiles/{key}/statements");
            return surface.ask(&line, TOKEN, json!({"event": word}).to_string()).await.status
                == 200;
        }
        "set_preference" => json!({"customer": key, "topic": word, "value": 1}),
        "record_opt_out" => json!({"customer": key, "purpose": word}),
        _ => json!({"customer": key, "event": word, "channel": "email", "text": "cannot pay"}),
    };
    surface.tool(way, arguments).await.is_ok()
}

async fn profiles(surface: &Surface, keys: &BTreeSet<String>) -> BTreeMap<String, Value> {
    let request = json!({"keys": keys}).to_string();
    let answers = surface.ask("POST /v1/profiles/lookup", TOKEN, request).await.json();
    let profiles = answers["answers"].as_array().unwrap().iter().map(|one| one["profile"].clone());
    keys.iter().cloned().zip(profiles).collect()
}

#[tokio::test]
async fn a_statement_shows_at_its_key_and_at_no_other_customer() {
    let words = Vec::from_iter((0..200).map(|number| format!("word{number}x")));
    // Some households are known only to pages, and all keys of a customer must read the same.
    let declared =
        format!("name = \"shop\"\ntrust_pages = true\nconsent_purposes.other = {words:?}");
    let keys = crate::KEYS.replacen("name = \"shop\"", &declared, 1);
    let surface = Surface::with(&keys, Default::default()).await;
    let ways = [
        "preference",
        "public",
        "grant",
        "refusal",
        "event",
        "set_preference",
        "record_opt_out",
        "record_interaction",
    ];
    let mut covered = BTreeSet::new();
    for seed in 0..SEEDS {
        let mut rng = StdRng::seed_from_u64(seed);
        let keys = household(&surface, seed, &mut rng).await;
        let mut before = profiles(&surface, &keys).await;
        for (number, key) in keys.iter().chain(&keys).enumerate() {
            let (way, word) = (*ways.choose(&mut rng).unwrap(), format!("word{number}x"));
            let is_stored = state(&surface, way, key, &word).await;
            let (after, id) = (profiles(&surface, &keys).await, &before[key]["id"]);
            let is_address = key.starts_with("email") || key.starts_with("phone");
            let is_for_all =
                id.is_null() && is_address && matches!(way, "refusal" | "record_opt_out");
            let is_allowed = !(id.is_null() || way == "public" && key.starts_with("pf_"));
            assert_eq!(is_stored, is_allowed || is_for_all, "seed {seed}: {way} {key}");
            for (other, profile) in &after {
                let case = format!("seed {seed}: {way} {key}, seen at {other}");
                let is_meant = match key.split_once(':').filter(|_| is_for_all) {
                    Some((namespace, value)) => profile["traits"][namespace] == value,
                    None => is_stored && profile["id"] == *id,
                };
                assert_eq!(profile["identifiers"], before[other]["identifiers"], "{case}");
                assert_eq!(profile.to_string().contains(&word), is_meant, "{case}");
                assert!(is_meant || *profile == before[other], "{case}");
            }
            covered.insert((key[..2].to_owned(), id.is_null()));
            before = after;
        }
    }
    assert_eq!(covered.len(), 11, "each form of a key, and all but logins as shared: {covered:?}");
}

#[tokio::test]
async fn a_statement_stays_when_its_browser_gets_another_user() {
    let surface = Surface::open().await;
    let visit = |name: &str, days: i64| {
        json!({"type": "identify", "anonymousId": "tab", "timestamp": ago(days * DAY),
            "traits": {"firstName": name, "email": format!("{name}@example.com")}})
    };
    surface.batch(BASIC, &[visit("ann", 20), visit("ann", 19)]).await;
    surface.decide("anonymous_id:tab", true).await;
    surface.batch(BASIC, &[visit("bert", 1), visit("bert", 0)]).await;
    assert_eq!(surface.granted("email:ann@example.com").await, true);
    assert_eq!(surface.granted("email:bert@example.com").await, Value::Null);
}

#[tokio::test]
async fn a_statement_separates_no_logins_of_one_person() {
    let surface = Surface::open().await;
    let visit = |user: &str, days: i64| {
        json!({"type": "identify", "userId": user, "timestamp": ago(days * DAY),
            "traits": {"firstName": "Ann", "email": "ann@example.com"}})
    };
    surface
        .batch(BASIC, &[visit("old", 90), visit("old", 80), visit("new", 9), visit("new", 8)])
        .await;
    surface.decide("user_id:old", true).await;
    assert_eq!(surface.granted("user_id:new").await, true);
}
