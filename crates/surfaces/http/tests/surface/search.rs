//! The search finds customers by what a caller says.

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::disclosure::from_now;
use crate::{KEYS, Surface, TOKEN};

fn identify(user: &str, traits: Value) -> Value {
    json!({"type": "identify", "userId": user, "traits": traits})
}

fn track(user: &str, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": user, "event": event, "properties": properties,
        "timestamp": from_now(-60_000).to_string()})
}

async fn send(surface: &Surface, messages: &[Value]) {
    let sent = surface.track("/v1/batch", &json!({"batch": messages})).await;
    assert!(sent.status == 200 && !sent.text.contains("rejected"), "{sent:?}");
}

async fn search_with(surface: &Surface, parameters: &str, query: &str) -> Value {
    let route = format!("POST /v1/search?consistency=strong{parameters}");
    surface.ask(&route, TOKEN, json!({"query": query}).to_string()).await.json()
}

async fn search(surface: &Surface, query: &str) -> Value {
    search_with(surface, "", query).await
}

/// Compares the user ids of all customers that each query finds, and how they match.
async fn check(surface: &Surface, users: &str, matching: &str, queries: &[&str]) {
    let mut wrong = Vec::new();
    for query in queries {
        let found = search(surface, query).await;
        let customers = found["customers"].as_array().into_iter().flatten();
        let mut ids: Vec<_> = customers
            .map(|one| &one["identifiers"][0].as_str().unwrap()["user_id:".len()..])
            .collect();
        ids.sort_unstable();
        if ids.join(" ") != users || found["matching"] != matching {
            wrong.push(format!("`{query}`: {found}"));
        }
    }
    assert!(wrong.is_empty(), "expected {users} ({matching})\n{}", wrong.join("\n"));
}

async fn shop() -> Surface {
    let directory = tempfile::tempdir().unwrap();
    let policy = directory.path().join("privacy.toml");
    let purposes = r#"
        purpose.desk = {fields = ["identifiers", "interactions"]}
        purpose.post = {fields = ["identifiers", "orders", "interactions"], events = ["Order Shipped"]}
        purpose.ads = {fields = ["identifiers", "traits"], consent = "ads"}"#;
    std::fs::write(&policy, purposes).unwrap();
    let config = KEYS.replace("\"shop\"", &format!("\"shop\"\nprivacy = {policy:?}"));
    let surface = Surface::with(&config, Options::default()).await;
    let order = json!({"order_id": "WS-884213", "revenue": 30, "currency": "EUR",
        "products": [{"name": "Copper Kettle", "sku": "KT-77"}]});
    let parcel = json!({"order_id": "WS-884213", "tracking_number": "1Z999AA10123456784"});
    let greta = json!({"name": "Greta Lindqvist", "postcode": "10115", "phone": "+12025550147",
        "email": "gl@example.com"});
    let messages = [
        identify("u1", greta),
        identify("u2", json!({"name": "Sol Okoro", "company": {"name": "Tidewater"}})),
        json!({"type": "group", "userId": "u1", "groupId": "g7", "traits": {"name": "Brandes Bau"}}),
        track("u1", "Order Completed", order),
        track("u1", "Order Shipped", parcel),
        track("u1", "Ticket Opened", json!({"ticket_id": 50771, "subject": "Dented lid"})),
        track("u1", "Promise Made", json!({"id": "P-9", "what": "a call", "due": "2020-01-01"})),
        track("u1", "Flight Booked", json!({"bookingRef": "QXZKLM"})),
        track("u1", "Live Chat Message Sent", json!({"message_body": "<p>The lamp hums</p>"})),
        track("u1", "Survey Answered", json!({"survey": "nps", "score": 3, "sentiment": -0.5})),
        track("u2", "Order Completed", json!({"order_id": "WS-884214", "revenue": 5})),
        track("u2", "Promise Made", json!({"what": "a voucher", "due": "2099-01-01"})),
        track("u2", "Survey Answered", json!({"survey": "nps", "score": 9})),
    ];
    send(&surface, &messages).await;
    surface
}

#[tokio::test]
async fn a_story_is_found_however_many_clicks_follow() {
    let surface = shop().await;
    let click =
        |number| track("u1", "Product Viewed", json!({"description": "velvet", "n": number}));
    send(&surface, &(0..100).map(click).collect::<Vec<_>>()).await;
    let numbers = ["WS-884213", "ws884213", "ws 884213", "#884213", "order_id:\"WS-884213\""];
    let others =
        ["1Z 999 AA1 01 2345 6784", "parcel:1Z999AA10123456784", "50771", "booking:qxzklm"];
    let words = ["product:kettle", "KT-77", "dented", "lamp hums", "company:brandes", "brandesbau"];
    check(&surface, "u1", "exact", &[&numbers[..], &others, &words].concat()).await;
    check(&surface, "u2", "exact", &["company:tidewater"]).await;
    check(&surface, "", "exact", &["WS-884215", "QXZKLN", "ticket:884213", "velvet"]).await;
    let greta = &search(&surface, "greta").await["customers"][0];
    assert_eq!(
        json!([greta["orders"], greta["revenue"], greta["currency"]]),
        json!([1, "30.00", "EUR"])
    );
}

#[tokio::test]
async fn pasted_text_finds_its_customer() {
    let surface = shop().await;
    let exact =
        ["Re: my lamp", "AW:lamp", "lamp hums :(", "tel:+12025550147", "mailto:gl@example.com"];
    check(&surface, "u1", "exact", &exact).await;
    let mail = format!("Subject: late\n\n{} (WS-884213)", "nothing has arrived yet. ".repeat(40));
    let partial = [
        "Hi, where is my order 884213? It should have come last week",
        "This is Greta Lindqvist calling about a \"free\" delivery yesterday -Greta",
        "ring back tomorrow morning under (202) 555-0147",
        "Re: [#P-9] still broken after repair",
        "https://shop.example/orders/WS-884213?x=1",
        &mail,
    ];
    check(&surface, "u1", "partial", &partial).await;
    check(&surface, "", "exact", &["where is my order WS-1", "where is my order"]).await;
    assert!(search(&surface, &mail).await["notes"][0].to_string().contains("plain text, without"));
    for (query, error) in [
        ("orders: 3", "expected a value"),
        ("greta orders:> 5", "expected a number"),
        (&"b ".repeat(5_001), "10000"),
    ] {
        assert!(search(&surface, query).await["error"].to_string().contains(error));
    }
}

#[tokio::test]
async fn names_are_found_in_each_spelling() {
    let surface = Surface::open().await;
    let names = "Maeve O’Dwyer,Orla O Dwyer,Joost van der Linde,Sanne Vanderlinde,Jörg Bär,\
        Joerg Baer,Ann Adams";
    let named = |(user, name)| identify(&format!("u{user}"), json!({"name": name}));
    send(&surface, &names.split(',').enumerate().map(named).collect::<Vec<_>>()).await;
    check(&surface, "u0 u1", "exact", &["O'Dwyer", "odwyer", "o dwyer", "dwyer"]).await;
    check(&surface, "u2 u3", "exact", &["vanderlinde", "van der linde", "vander linde", "vanderl"])
        .await;
    check(&surface, "u4 u5", "exact", &["Jörg Bär", "joerg baer", "BA\u{308}R"]).await;
    check(&surface, "u6", "exact", &["A D A M S", "a-d-a-m-s", "annadams"]).await;
    check(&surface, "u3", "similar", &["Vand Sanne"]).await;
}

#[tokio::test]
async fn filters_select_by_scores_and_open_matters() {
    let surface = shop().await;
    let first = ["nps:<7", "nps:3", "sentiment:-0.5", "open:ticket", "overdue:any"];
    check(&surface, "u1", "exact", &first).await;
    check(&surface, "u2", "exact", &["nps:9..10", "open:promise -overdue:promise"]).await;
    send(&surface, &[track("u1", "Promise Kept", json!({"id": "P-9"}))]).await;
    check(&surface, "", "exact", &["overdue:any"]).await;
    for query in ["npx:<7", "-postcod:10115", "greta OR tier:gold", "open:door", "csat:>0"] {
        assert!(search(&surface, query).await["notes"][0].is_string(), "{query}");
    }
    for query in ["nps:<1", "postcode:1", "open:feedback", "order:1", "orders:9", "text:zzzz"] {
        let found = search(&surface, query).await;
        assert!(found["total"] == 0 && found["notes"].is_null(), "{query}: {found}");
    }
}

#[tokio::test]
async fn a_match_reveals_nothing_that_a_purpose_hides() {
    let surface = shop().await;
    let queries = "884213 1Z999AA10123456784 kettle 50771 brandes nps:<7 sentiment:<0 open:ticket";
    for (purpose, visible) in [("desk", "50771 open:ticket"), ("post", "884213 1Z999AA10123456784")]
    {
        for query in queries.split(' ') {
            let found = search_with(&surface, &format!("&purpose={purpose}"), query).await;
            assert_eq!(found["total"], u64::from(visible.contains(query)), "{purpose} {query}");
            assert!(purpose == "post" || !found.to_string().contains("revenue"), "{found}");
        }
    }
    for purpose in ["&purpose=desk", "&purpose=ads"] {
        let notes = async |query| search_with(&surface, purpose, query).await["notes"].to_string();
        assert_eq!(
            notes("postcode:1").await,
            notes("absent:1").await.replace("absent", "postcode")
        );
    }
}

async fn find_customer(surface: &Surface, query: &str) -> String {
    search(surface, "").await;
    let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
        "params": {"name": "find_customer", "arguments": {"query": query}}});
    let request = Request::post("/mcp")
        .header("accept", "application/json, text/event-stream")
        .header("authorization", TOKEN)
        .header("content-type", "application/json");
    let answer = surface.send(request.body(Body::from(call.to_string())).unwrap()).await;
    answer.json()["result"]["content"][0]["text"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn an_agent_is_told_how_closely_a_customer_matches() {
    let surface = shop().await;
    for (query, start, part) in [
        ("WS-884213", "", "found by order"),
        ("WS-88421", "No customer", "matches"),
        ("Lindq", "Similar match", "Greta Lindqvist"),
        ("Greta Hoffmann", "Partial match", "does not match: Hoffmann"),
        ("npx:<7", "", "none has such a field"),
    ] {
        let text = find_customer(&surface, query).await;
        assert!(
            text.starts_with(start)
                && text.contains("Confirm") == start.ends_with("match")
                && text.contains(part),
            "{query}: {text}"
        );
        // Only a customer who has the words as written comes with contact data.
        let has_contact_data =
            ["user_id:", "email:", "phone:"].iter().any(|key| text.contains(key));
        assert_eq!(has_contact_data, query == "WS-884213", "{query}: {text}");
    }
    send(&surface, &[identify("u3", json!({"name": "Greta Lindqvist", "postcode": "80331"}))])
        .await;
    let text = find_customer(&surface, "Greta Lindqvist").await;
    assert!(text.contains("question: What is your postcode?\n"), "{text}");
    check(&surface, "u3", "exact", &["Greta Lindqvist 80331"]).await;
}

/// The first highlight of each customer, with its matches in brackets.
async fn highlights(surface: &Surface, query: &str) -> Vec<String> {
    let marked = |fragment: &Value| {
        let text = fragment["text"].as_str().unwrap();
        if fragment["matches"] == true { format!("[{text}]") } else { text.to_owned() }
    };
    let first = |customer: &Value| {
        customer["highlights"][0]["fragments"].as_array().unwrap().iter().map(marked).collect()
    };
    search(surface, query).await["customers"].as_array().unwrap().iter().map(first).collect()
}

#[tokio::test]
async fn the_words_of_old_and_long_conversations_are_found() {
    let surface = shop().await;
    let routine = "Where is my parcel? ".repeat(70);
    let chat = |text: String| track("u2", "Live Chat Message Sent", json!({"text": text}));
    let turns = json!([{"text": routine}, {"text": "a zither"}]);
    let mut old = [
        chat(format!("{routine}Samovar! {routine}Ask bo@tea.example")),
        track("u2", "Call Completed", json!({"summary": "late", "transcript": turns})),
        track("u2", "Order Shipped", json!({"order_id": "7", "reason": "second samovar"})),
    ];
    for (days, message) in (100..).zip(&mut old) {
        message["timestamp"] = json!(from_now(-days * 86_400_000).to_string());
    }
    send(&surface, &old).await;
    let later: Vec<_> = (0..60).map(|number| chat(format!("{routine}{number}"))).collect();
    send(&surface, &later).await;

    check(&surface, "u2", "exact", &["samovar", "text:zither", "sol bo@tea.example"]).await;
    let excerpt = "…Where is my parcel? [Samovar]! Where is my parcel…";
    assert_eq!(highlights(&surface, "samovar").await, [excerpt]);
    // The purpose shows only the shipment, whose word a later chat has too.
    for (query, total) in [("samovar", 1), ("zither", 0), ("tea.example", 0)] {
        let found = search_with(&surface, "&purpose=post", query).await;
        assert!(found["total"] == total && !found.to_string().contains("Where"), "{found}");
    }
}

#[tokio::test]
async fn a_whole_address_comes_before_its_parts() {
    let surface = Surface::open().await;
    let chat = |user, text| track(user, "Live Chat Message Sent", json!({"text": text}));
    let messages = [
        identify("u1", json!({"name": "Ann Oak Example"})),
        identify("u2", json!({"email": "ann@oak.example"})),
        chat("u3", "Ask Ann@oak.example."),
        chat("u4", "See elm.example/a?b=1"),
        identify("u5", json!({"name": "Elm Example"})),
    ];
    send(&surface, &messages).await;
    let by_address = ["[ann@oak.example]", "Ask [Ann@oak.example].", "[Ann] [Oak] [Example]"];
    assert_eq!(highlights(&surface, "ann@oak.example").await, by_address);
    let by_domain = ["ann@[oak.example]", "Ask Ann@[oak.example].", "Ann [Oak] [Example]"];
    assert_eq!(highlights(&surface, "oak.example").await, by_domain);
    let by_url = highlights(&surface, "https://www.elm.example/a/").await;
    assert_eq!(by_url, ["See [elm.example/a]?b=1"]);
}
