//! Every merge is told with its time, rule and message, and the doubtful ones come first.

use serde_json::{Value, json};

use crate::review::all;
use crate::{Surface, TOKEN};

const PHONE: &str = "+12015550100";

/// A message of a day and an hour in March 2026. Each guest has a browser of her own.
fn message(id: &str, (day, hour): (u8, u8), mut members: Value) -> Value {
    if let (None, Some(address)) = (members.get("userId"), members["traits"]["email"].as_str()) {
        let browser = format!("browser-{}", address.replace('@', "-"));
        members["anonymousId"] = json!(browser);
    }
    members["type"] = json!("identify");
    members["messageId"] = json!(id);
    members["timestamp"] = json!(time((day, hour)));
    members
}

fn time((day, hour): (u8, u8)) -> String {
    format!("2026-03-{day:02}T{hour:02}:00:00.000Z")
}

async fn send(surface: &Surface, messages: impl IntoIterator<Item = Value>) {
    let answer = surface.track("/v1/batch", &json!({"batch": Vec::from_iter(messages)})).await;
    assert_eq!(answer.status, 200, "{answer:?}");
}

/// A mother, and two orders of her daughter as a guest with the mother's name and phone.
fn family() -> [Value; 3] {
    let traits = |email| json!({"email": email, "name": "Eva Holt", "phone": PHONE});
    [
        message("sign-up", (1, 8), json!({"userId": "eva", "traits": traits("eva@example.com")})),
        message("order-1", (3, 10), json!({"traits": traits("sunny04@example.com")})),
        message("order-2", (3, 11), json!({"traits": traits("sunny04@example.com")})),
    ]
}

/// A customer who browses first, and signs in an hour later.
fn visitor(number: usize) -> [Value; 2] {
    let browser = format!("b-{number}");
    let login = json!({"anonymousId": browser, "userId": format!("u-{number}")});
    [
        message(&format!("visit-{number}"), (2, 8), json!({"anonymousId": browser})),
        message(&format!("login-{number}"), (2, 9), login),
    ]
}

async fn state(surface: &Surface, kind: &str, keys: &Value) -> Value {
    let fact =
        json!({"kind": kind, "a": keys[0], "b": keys[1], "author": "ops", "reason": "a test"});
    let answer = surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await;
    assert_eq!(answer.status, 201, "{answer:?}");
    answer.json()
}

/// The link of the only merge.
async fn only_link(surface: &Surface) -> Value {
    let merges = all(surface, "merges", 100).await;
    assert_eq!(merges.len(), 1, "{merges:#?}");
    merges[0]["link"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_who_never_had_a_profile_is_told_in_any_order() {
    for order in [[0, 1, 2], [2, 1, 0], [2, 0, 1]] {
        let surface = Surface::open().await;
        for number in order {
            send(&surface, [family()[number].clone()]).await;
        }
        let first = all(&surface, "merges", 100).await.remove(0);
        assert_eq!(first["doubts"], json!(["guest", "shared_thing"]), "{first:#}");
        assert_eq!((&first["kind"], &first["time"]), (&json!("merged"), &json!(time((3, 10)))));
        let link = &first["link"];
        assert_eq!(link["b"], "email:sunny04@example.com");
        assert_eq!(link["rule"], "same_asset_layer_1");
        assert_eq!(link["since"]["messageId"], "order-1");
        assert_eq!(link["since"]["source"], "backend");
        assert_eq!((&link["claimed"], &link["since"]["orEarlier"]), (&json!(false), &json!(false)));

        let why = surface.get("/v1/explain?a=user_id:eva&b=email:sunny04@example.com").await.json();
        assert_eq!(why["path"].as_array().unwrap().last().unwrap()["since"], link["since"]);
        let finding = surface.get("/v1/identity/doctor").await.json()["findings"][0].take();
        assert_eq!((&finding["code"], &finding["count"]), (&json!("doubtful_merge"), &json!(1)));
        assert_eq!(finding["merges"], json!([first]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_keys_of_a_merge_end_it_or_confirm_it() {
    for (kind, verdict) in [("never_link", "refused"), ("must_link", "same_profile")] {
        let surface = Surface::open().await;
        send(&surface, family()).await;
        let keys = all(&surface, "merges", 100).await[0]["keys"].clone();
        let fact = state(&surface, kind, &keys).await;
        let why = surface.get("/v1/explain?a=user_id:eva&b=email:sunny04@example.com").await.json();
        assert_eq!(why["verdict"], verdict);
        let merges = all(&surface, "merges", 100).await;
        assert!(merges.iter().all(|one| one["doubts"].is_null()), "{merges:#?}");
        let decided = merges.iter().find(|one| one["fact"] == fact["id"]).unwrap();
        assert_eq!((&decided["cause"], &decided["time"]), (&json!("fact"), &fact["time"]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_doubtful_merges_of_the_workspace_come_before_all_others() {
    let surface = Surface::open().await;
    send(&surface, (0..40).flat_map(visitor).chain(family())).await;
    let named = |name| json!({"name": name});
    let with_tablet = |id, day, user| {
        message(id, (day, 8), json!({"userId": user, "context": {"device": {"id": "tablet"}}}))
    };
    send(
        &surface,
        [
            message("ada", (4, 8), json!({"userId": "u-7", "traits": named("Ada Lund")})),
            message("form", (5, 8), json!({"anonymousId": "b-7", "traits": named("Nora Berg")})),
            with_tablet("monday", 9, "u-1"),
            with_tablet("tuesday", 10, "u-2"),
        ],
    )
    .await;
    let mut merges = all(&surface, "merges", 100).await;
    assert_eq!(all(&surface, "merges", 3).await, merges);
    // The tablet can have left its first user, if the two messages were resolved apart.
    merges.retain(|one| one["kind"] == "merged");
    let gravest = Vec::from_iter(merges.iter().map(|one| one["doubts"][0].as_str()));
    let doubts = ["different_name", "guest", "shared_thing", "shared_thing"].map(Some);
    assert_eq!(gravest[..4], doubts, "{merges:#?}");
    assert_eq!(gravest[4..], [None; 39], "each other browser is listed once");
    assert_eq!(merges[0]["names"], json!(["Ada Lund", "Nora Berg"]));
    for merge in &merges[4..] {
        let browser = merge["link"]["b"].as_str().unwrap();
        let login = browser.replace("anonymous_id:b", "login");
        assert_eq!(merge["link"]["since"]["messageId"], login);
        assert_eq!(merge["link"]["rule"], "owned");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_that_came_with_another_name_is_doubtful() {
    let surface = Surface::open().await;
    let ada = json!({"userId": "ada", "traits": {"name": "Ada Lund"}});
    let stray = json!({"userId": "ada", "anonymousId": "b", "traits": {"name": "Nora Berg"}});
    let days = [("1", 1, ada.clone()), ("2", 2, ada), ("stray", 3, stray)];
    send(&surface, days.map(|(id, day, members)| message(id, (day, 8), members))).await;
    let merge = all(&surface, "merges", 100).await.remove(0);
    assert_eq!(merge["names"], json!(["Ada Lund", "Nora Berg"]), "{merge:#}");
    assert_eq!(merge["link"]["since"]["messageId"], "stray");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_pairs_in_doubt_come_before_obvious_relatives() {
    let surface = Surface::open().await;
    let person = |home: usize, name: Option<&str>| {
        let id = format!("{}-{home}", name.unwrap_or("guest"));
        let traits = json!({"email": format!("{id}@example.com"), "firstName": name,
            "phone": format!("+120155501{home:02}")});
        message(&id, (1, 8), json!({"traits": traits}))
    };
    let second = |home| person(home, (home > 2).then_some("Nora"));
    send(&surface, (0..20).flat_map(|home| [person(home, Some("Ada")), second(home)])).await;
    let pairs = all(&surface, "candidates", 2).await;
    let rules = Vec::from_iter(pairs.iter().map(|one| one["refusal"]["rule"].as_str().unwrap()));
    assert_eq!(rules, [&["uncorroborated"; 3][..], &["first_names"; 17]].concat());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_that_an_operator_has_joined_is_no_doubt() {
    let surface = Surface::open().await;
    let login = json!({"userId": "ada", "traits": {"name": "Ada Lund"}});
    let guest = json!({"traits": {"email": "post@example.com", "name": "Nora Berg"}});
    send(&surface, [message("a", (1, 8), login), message("b", (2, 8), guest)]).await;
    state(&surface, "must_link", &json!(["user_id:ada", "email:post@example.com"])).await;
    let merges = all(&surface, "merges", 100).await;
    assert!(!merges.is_empty() && merges.iter().all(|one| one["doubts"].is_null()), "{merges:#?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn aliases_and_owners_of_phones_are_merges_too() {
    let surface = Surface::open().await;
    let alias = json!({"type": "alias", "messageId": "renamed", "timestamp": time((2, 8)),
        "userId": "new", "previousId": "old"});
    send(&surface, [message("first", (1, 8), json!({"userId": "old"})), alias]).await;
    let link = only_link(&surface).await;
    assert_eq!((&link["rule"], &link["since"]["messageId"]), (&json!("alias"), &json!("renamed")));

    let surface = Surface::open().await;
    let call = message("call", (2, 8), json!({"userId": "u", "traits": {"phone": PHONE}}));
    send(&surface, [message("first", (1, 8), json!({"userId": "u"})), call]).await;
    let link = only_link(&surface).await;
    assert_eq!((&link["rule"], &link["since"]["messageId"]), (&json!("owned"), &json!("call")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_that_has_ended_is_still_told() {
    let surface = Surface::open().await;
    let [mother, order, _] = family();
    let guest = json!({"traits": {"email": "sunny04@example.com"}});
    for one in [mother, message("newsletter", (2, 8), guest), order] {
        send(&surface, [one]).await;
    }
    let recent =
        async || surface.get("/v1/identity/merges?recent=true").await.json()["merges"].take();
    let before = recent().await;
    assert_eq!(before[0]["link"]["since"]["messageId"], "order-1", "{before:#}");
    state(&surface, "never_link", &before[0]["keys"]).await;
    let after = recent().await;
    assert_eq!((&after[0]["kind"], &after[1]["kind"]), (&json!("split"), &json!("merged")));
    let [a, b] = [0, 1].map(|at| after[0]["separated"][at].as_str().unwrap());
    let report = surface.get(&format!("/v1/identity/wrong-merge?a={a}&b={b}")).await.json();
    assert_eq!(report["periods"][0]["merged"], true, "{report:#}");
    assert_eq!(after[1]["link"]["rule"], "same_asset_layer_1");
    assert_eq!((&after[1]["time"], &after[1]["keys"]), (&json!(time((3, 10))), &Value::Null));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_over_a_claim_says_so() {
    let surface = Surface::open().await;
    for one in visitor(1) {
        // `browser-write-key:` in base64.
        let page = "Basic YnJvd3Nlci13cml0ZS1rZXk6";
        assert_eq!(surface.ask("POST /v1/identify", page, one.to_string()).await.status, 200);
    }
    let link = only_link(&surface).await;
    assert_eq!((&link["claimed"], &link["since"]["source"]), (&json!(true), &json!("web")));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_message_is_unknown() {
    let surface = Surface::open().await;
    let set = surface.ask("PUT /v1/retention", TOKEN, r#"{"interactionsDays": 30}"#).await;
    assert_eq!(set.status, 200, "{set:?}");
    let [mother, mut order, _] = family();
    order["type"] = json!("track");
    order["event"] = json!("Called");
    order["context"] = json!({"traits": order["traits"].take()});
    send(&surface, [mother, order]).await;
    let since = all(&surface, "merges", 100).await[0]["link"]["since"].take();
    assert_eq!(since, json!({"time": time((3, 10)), "orEarlier": true, "unknown": "expired"}));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_message_is_unknown() {
    let surface = Surface::open().await;
    let address = json!({"traits": {"email": "eva@example.com"}});
    let alone = [message("a", (1, 8), json!({"userId": "eva"})), message("b", (1, 9), address)];
    send(&surface, alone).await;
    // An erasure leaves such a safeguard in the place of the message that had both.
    let id = "ff00019b76da7c0000000000acc0a147";
    let fact = json!({"id": id, "kind": "safeguard", "author": "erasure", "reason": "a test",
        "time": time((5, 8)),
        "safeguard": {"effect": "together", "keys": ["user_id:eva", "email:eva@example.com"]}});
    let stated = surface.ask(&format!("PUT /v1/facts/{id}"), TOKEN, fact.to_string()).await;
    assert_eq!(stated.status, 200, "{stated:?}");
    let since = only_link(&surface).await["since"].take();
    assert_eq!(since, json!({"time": time((5, 8)), "orEarlier": true, "unknown": "erased"}));
}

#[tokio::test(flavor = "multi_thread")]
async fn masks_and_purposes_hold() {
    let surface = Surface::open().await;
    send(&surface, family()).await;
    let key =
        json!({"kind": "token", "name": "masked", "scopes": ["facts:read", "profiles:masked"]});
    let key = surface.ask("POST /v1/keys", TOKEN, key.to_string()).await.json();
    let masked = format!("Bearer {}", key["secret"].as_str().unwrap());
    for route in ["GET /v1/identity/merges", "GET /v1/identity/doctor"] {
        let text = surface.ask(route, &masked, "").await.text;
        assert!(text.contains("shared_thing"), "{text}");
        assert!(
            !["sunny04@", PHONE, "order-1", "\"keys\""].iter().any(|value| text.contains(value)),
            "{text}"
        );
    }

    let policy = json!({"policy": "[purpose.links]\nfields = [\"identifiers\", \"traits\"]\n"});
    assert_eq!(surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await.status, 200);
    let page = surface.get("/v1/identity/merges?purpose=links").await.json();
    let since = &page["merges"][0]["link"]["since"];
    assert_eq!(*since, json!({"orEarlier": false, "unknown": "withheld"}));
}
