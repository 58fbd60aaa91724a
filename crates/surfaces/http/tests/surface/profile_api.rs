//! Segment's Profile API, as a service uses it: a token as the Basic user name, and cursors.

use acquaint_http::Options;
use serde_json::{Value, json};

use crate::{BASIC, KEYS, Surface, TOKEN};

const PROFILES: &str = "/v1/spaces/spa_1/collections/users/profiles";
/// `token-that-reads:` in base64.
const READER: &str = "Basic dG9rZW4tdGhhdC1yZWFkczo=";

async fn with(messages: Value) -> Surface {
    let surface = Surface::open().await;
    let sent = surface.track("/v1/batch", &json!({"batch": messages})).await;
    assert!(sent.status == 200 && !sent.text.contains("rejected"), "{sent:?}");
    surface
}

/// All pages of a resource.
async fn pages(surface: &Surface, path: &str) -> Vec<Value> {
    let (mut url, mut pages) = (format!("{PROFILES}/{path}"), Vec::new());
    loop {
        let answer = surface.ask(&format!("GET {url}"), READER, "").await;
        assert_eq!(answer.status, 200, "{url}: {answer:?}");
        let cursor = answer.json()["cursor"].take();
        pages.push(answer.json());
        if cursor["has_more"] != true {
            return pages;
        }
        url = cursor["url"].as_str().unwrap().to_owned();
    }
}

/// One member of all items of a list.
async fn column(surface: &Surface, path: &str, member: &str) -> Vec<Value> {
    let pages = pages(surface, path).await;
    let items = pages.iter().flat_map(|page| page["data"].as_array().unwrap());
    items.map(|item| item[member].clone()).collect()
}

#[tokio::test]
async fn computed_traits_replace_sent_ones() {
    let surface = with(json!([
        {"type": "identify", "userId": "ada", "traits": {"top": "forged", "unset": "forged", "age": 3}},
        {"type": "track", "userId": "ada", "event": "Viewed", "properties": {"category": "tents"}},
    ])).await;
    for (name, property) in [("top", "category"), ("unset", "brand")] {
        let body = json!({"of": {"did": "Viewed"}, "op": "last", "property": property}).to_string();
        let stored = surface.ask(&format!("PUT /v1/computed-traits/{name}"), TOKEN, body).await;
        assert_eq!(stored.status, 200, "{stored:?}");
    }
    for (query, expected) in [
        ("", json!({"age": 3, "top": "tents"})),
        ("class=computed_trait", json!({"top": "tents"})),
        ("class=audience", json!({})),
        ("include=age,unset", json!({"age": 3})),
    ] {
        let found = pages(&surface, &format!("user_id:ada/traits?{query}")).await;
        assert_eq!(found[0]["traits"], expected, "{query}");
    }
}

#[tokio::test]
async fn traits_have_pages_and_segments_are_audiences() {
    let mut traits: Value = (0..20).map(|number| (format!("ä &+{number}"), number)).collect();
    (traits["firstName"], traits["vip"]) = (json!("Ada"), json!(true));
    let time = "2025-01-01T00:00:00.000Z";
    let message = json!({"type": "identify", "userId": "ada", "traits": traits, "timestamp": time});
    let surface = with(json!([message])).await;
    for (name, first_name) in [("adas", "Ada"), ("vip", "Bo")] {
        let body = json!({"when": {"trait": "firstName", "is": first_name}}).to_string();
        surface.ask(&format!("PUT /v1/segments/{name}"), TOKEN, body).await;
    }
    (traits["adas"], traits["vip"]) = (json!(true), json!(false));
    let all = pages(&surface, "user_id:ada/traits").await;
    assert_eq!(all[2]["cursor"]["next"], "");
    let all = all.iter().map(|page| page["traits"].as_object().unwrap());
    assert_eq!(all.clone().map(|page| page.len()).collect::<Vec<_>>(), [10, 10, 3]);
    assert_eq!(all.flat_map(Clone::clone).collect::<Value>(), traits);
    let verbose = json!({"value": "Ada", "source_id": "backend", "updated_at": time});
    for (query, expected) in [
        ("limit=500&next=&%3Acollection=users", traits),
        ("class=audience", json!({"adas": true, "vip": false})),
        ("class=computed_trait", json!({})),
        ("include=adas,first_name,absent", json!({"adas": true, "first_name": "Ada"})),
        ("include=firstName&verbose=True", json!({"firstName": verbose})),
    ] {
        let found = pages(&surface, &format!("user_id:ada/traits?{query}")).await;
        assert_eq!(found[0]["traits"], expected, "{query}");
    }
}

#[tokio::test]
async fn events_are_those_of_the_timeline_in_both_orders() {
    // The tablet is Bo's in the middle of the month. Many events have equal times.
    let mut messages = Vec::new();
    for number in 0..270 {
        let day = number % 27 + 1;
        let user = (number < 135).then_some(if (10..19).contains(&day) { "bo" } else { "ada" });
        messages.push(json!({"type": "track", "event": format!("E{}", number % 2), "userId": user,
            "anonymousId": "tablet", "timestamp": format!("2025-01-{day:02}T12:00:00Z")}));
    }
    let surface = with(messages.into()).await;
    for (query, of_timeline) in [
        ("limit=100", ""),
        ("limit=7&include=E1,E7", "event=E1"),
        ("exclude=E1", "event=E0"),
        (
            "start=2025-01-08&end=2025-01-21T13:00:00+01:00",
            "from=2025-01-08T00:00:00Z&to=2025-01-21T12:00:00Z",
        ),
    ] {
        let path = format!("/v1/profiles/user_id:ada/timeline?limit=1000&{of_timeline}");
        let timeline = surface.get(&path).await.json();
        let all = timeline["interactions"].as_array().unwrap().iter();
        let mut expected: Vec<Value> = all.map(|one| one["messageId"].clone()).collect();
        assert!(expected.len() >= 40, "{query}");
        for sort in ["desc", "asc"] {
            let path = format!("user_id:ada/events?{query}&sort={sort}");
            assert_eq!(column(&surface, &path, "message_id").await, expected, "{path}");
            expected.reverse();
        }
    }
}

#[tokio::test]
async fn the_resources_have_the_documented_members() {
    let [first, second, last] = [1, 2, 3].map(|day| format!("2025-01-0{day}T00:00:00.000Z"));
    let surface = with(json!([
        {"type": "page", "anonymousId": "tab", "name": "Home", "messageId": "m1", "timestamp": first},
        {"type": "identify", "userId": "ada", "anonymousId": "tab", "messageId": "m2",
         "timestamp": second, "context": {"device": {"id": "d-1", "type": "ios"}}},
        {"type": "group", "userId": "ada", "groupId": "acme", "messageId": "m3", "timestamp": last},
    ]))
    .await;
    let ids = "ios.id:d-1/external_ids?limit=1";
    assert_eq!(column(&surface, ids, "type").await, ["user_id", "ios.id", "anonymous_id"]);
    assert_eq!(column(&surface, ids, "first_message_id").await, ["m2", "m2", "m1"]);
    let read = async |resource| pages(&surface, &format!("user_id:ada/{resource}")).await.remove(0);
    assert_eq!(
        read("external_ids?include=user_id").await["data"],
        json!([{"id": "ada", "type": "user_id", "collection": "users", "encoding": "none",
            "source_id": "backend", "created_at": second, "first_message_id": "m2"}])
    );
    let metadata = read("metadata").await;
    assert_eq!(
        metadata["metadata"],
        json!({"created_at": first, "updated_at": last, "expires_at": null, "first_message_id": "m1",
            "last_message_id": "m3", "first_source_id": "backend", "last_source_id": "backend"})
    );
    let tab =
        json!({"id": "tab", "type": "anonymous_id", "collection": "users", "encoding": "none"});
    assert_eq!(
        read("events").await["data"],
        json!([{"type": "track", "event": "Page Viewed", "properties": {"name": "Home"},
            "context": {}, "message_id": "m1", "source_id": "backend", "timestamp": first,
            "external_ids": [tab], "related": {"users": metadata["segment_id"]}}])
    );
    assert_eq!(read("links").await["data"][0]["external_ids"][0]["id"], "acme");
}

#[tokio::test]
async fn errors_have_the_codes_of_segment() {
    let person = |user| {
        let traits = json!({"email": "we@x.example", "firstName": user});
        json!({"type": "page", "userId": user, "traits": traits})
    };
    let surface = with(json!([person("ada"), person("ada"), person("bert"), person("carl")])).await;
    let check = async |path: &str, authorization: &str, status: u16, code: &str| {
        let answer = surface.ask(&format!("GET {PROFILES}/{path}"), authorization, "").await;
        assert_eq!(answer.failure(), (status, code.to_owned()), "{path}: {answer:?}");
    };
    for resource in ["traits", "external_ids", "events", "metadata", "links"] {
        for id in ["user_id:eve", "ga_client_id:1", "user_id:null", "email:we@x.example"] {
            check(&format!("{id}/{resource}"), READER, 404, "not_found").await;
        }
        for authorization in ["", BASIC] {
            let path = format!("user_id:ada/{resource}");
            check(&path, authorization, 401, "authentication_error").await;
        }
    }
    let next = pages(&surface, "user_id:ada/events?limit=1").await[0]["cursor"]["next"].take();
    let reversed = format!("events?sort=asc&next={}", next.as_str().unwrap());
    let invalid = "traits?limit=0 traits?limit=x traits?class=x events?start=soon events?next=x";
    for resource in invalid.split(' ').chain([reversed.as_str()]) {
        check(&format!("user_id:ada/{resource}"), READER, 400, "validation_error").await;
    }
    check("ada/traits", READER, 400, "validation_error").await;
}

#[tokio::test]
async fn the_default_ids_of_segment_find_their_customer() {
    let settings = "\"shop\"\nemail_in_properties = true\n\
        namespace = [{ name = 'push_token', strength = 'weak', after = 'anonymous_id' }]";
    let message = json!({"userId": "ada", "event": "Seen",
        "properties": {"email": "ada@example.com"},
        "context": {"device": {"type": "ios", "token": "push-1"}, "externalIds": [
            {"type": "phone_number", "id": "+12055228041"},
            {"type": "ios.id", "id": "device-1"},
            {"type": "android.id", "id": "in\u{7}valid"}]}});
    for (config, of_settings) in [(KEYS.to_owned(), 404), (KEYS.replace("\"shop\"", settings), 200)]
    {
        let surface = Surface::with(&config, Options::default()).await;
        assert_eq!(surface.track("/v1/track", &message).await.status, 200);
        for (id, status) in [
            ("phone_number:%2B12055228041", 200),
            ("ios.id:device-1", 200),
            ("ios.push_token:push-1", of_settings),
            ("email:ada@example.com", of_settings),
        ] {
            let answer = surface.ask(&format!("GET {PROFILES}/{id}/traits"), READER, "").await;
            assert_eq!(answer.status, status, "{id}: {answer:?}");
        }
    }
}
