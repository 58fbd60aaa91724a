//! A context says what it has found, in the days of the workspace, and labels only with evidence.

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::{ADA, event};
use crate::tools::request;
use crate::{BASIC, Surface, TOKEN};

fn at(time: &str, name: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": "ada", "event": name, "properties": properties, "timestamp": time})
}

fn turn(hours_ago: i64, conversation: &str, side: &str, text: &str) -> Value {
    event(
        hours_ago,
        "Chat Message",
        json!({"conversation_id": conversation, "from": side, "text": text}),
    )
}

async fn in_zone(zone: &str) -> Surface {
    let (surface, settings) = (Surface::open().await, json!({"time_zone": zone}).to_string());
    assert_eq!(surface.ask("PUT /v1/experience/settings", TOKEN, settings).await.status, 200);
    surface
}

async fn card(surface: &Surface, query: &str) -> String {
    let context = surface.get(&format!("{ADA}/context?consistency=strong&{query}")).await;
    context.json()["text"].as_str().unwrap_or_else(|| panic!("{context:?}")).to_owned()
}

async fn timeline(surface: &Surface, mut arguments: Value) -> String {
    arguments["customer"] = "user_id:ada".into();
    let params = json!({"name": "customer_timeline", "arguments": arguments});
    let result = request(surface, TOKEN, "tools/call", params).await.json();
    result["result"]["content"][0]["text"].as_str().unwrap().to_owned()
}

/// Twelve orders of tea, and a kettle whose day in Berlin is 1 April.
async fn tea_shop() -> Surface {
    let order = |time: String, id: String, total: u32, name: &str| {
        let products = json!([{"name": name}]);
        at(
            &time,
            "Order Completed",
            json!({"order_id": id, "total": total, "currency": "EUR", "products": products}),
        )
    };
    let tea = |month| {
        order(format!("2025-{month:02}-10T12:00:00Z"), format!("T-{month:02}"), 30, "Green tea")
    };
    let (surface, mut messages) =
        (in_zone("Europe/Berlin").await, Vec::from_iter((1..=12).map(tea)));
    messages.extend([
        order("2025-03-31T22:30:00Z".into(), "K-1".into(), 74, "Kettle"),
        order("2025-04-20T12:00:00Z".into(), "W-1".into(), 55, "Whisk"),
        at("2025-05-02T12:00:00Z", "Order Cancelled", json!({"order_id": "W-1"})),
    ]);
    surface.batch(BASIC, &messages).await;
    surface
}

#[tokio::test]
async fn a_topic_counts_and_sums_all_matches_and_shows_each_once() {
    let surface = tea_shop().await;
    for budget in [200, 300, 600, 8_000] {
        let text = card(&surface, &format!("topic=tea&budget={budget}")).await;
        let counts =
            Vec::from_iter((1..=12).map(|month| text.matches(&format!("T-{month:02}:")).count()));
        assert!(counts.iter().all(|count| *count <= 1), "{text}");
        let shown: usize = counts.iter().sum();
        assert!(text.contains(&format!("topic:\n- 12 matches, 360 EUR, {shown} shown")), "{text}");
        assert_eq!(shown == 12, budget >= 600, "{text}");
    }
    for (query, expected) in [
        ("topic=samovar", "- no match; try other words\n"),
        ("topic=samovar%7Ckettle", "- 1 match, 74 EUR, 1 shown"),
        ("topic=black%20tea", "- no message has all the words"),
        ("topic=whisk", "1 cancelled and not summed, 1 shown\n- order W-1: cancelled"),
        ("from=2025-03-01&to=2025-03-31", "2025-03-31: 1 match, 30 EUR, 1 shown"),
        ("from=2025-04-01&to=2025-04-30", "3 matches, 104 EUR, 1 cancelled and not summed"),
        ("topic=tea&from=2025-11-10", "from 2025-11-10: 2 matches, 60 EUR"),
        ("to=2024-12-31", "to 2024-12-31: no match\n"),
    ] {
        let text = card(&surface, query).await;
        assert!(text.contains(expected), "{query}: {text}");
    }
    for query in
        ["from=March", "from=2025-04-02&to=2025-04-01", "to=2025-04-01&since=2025-01-01T00:00:00Z"]
    {
        let refused = surface.get(&format!("{ADA}/context?{query}")).await;
        assert_eq!(refused.failure(), (400, "invalid_request".to_owned()), "{query}");
    }
}

#[tokio::test]
async fn every_part_of_the_timeline_takes_a_period_and_counts_all_pages() {
    let surface = tea_shop().await;
    let talks = ["2025-03-05", "2025-04-05"].map(|day| format!("{day}T12:00:00Z")).map(|time| {
        [
            at(&time, "Ticket Opened", json!({"ticket_id": time, "subject": "Lid"})),
            at(
                &time,
                "Chat Message",
                json!({"conversation_id": time, "from": "customer", "text": "Lid"}),
            ),
        ]
    });
    surface.batch(BASIC, &talks.concat()).await;
    for (show, expected) in [
        ("orders", "1 of 3 orders.\nIn all pages: 3 matches, 104 EUR, 1 cancelled"),
        ("matters", "1 of 1 matters"),
        ("conversations", "started 2025-04-05 14:00 CEST"),
        (
            "interactions",
            "5 matches (3 orders, 104 EUR, 1 cancelled and not summed; 1 conversation; 1 ticket)",
        ),
    ] {
        let arguments = json!({"show": show, "from": "2025-04-01", "to": "2025-04-30", "limit": 1});
        let text = timeline(&surface, arguments).await;
        assert!(text.contains(expected) && text.contains("(Europe/Berlin)"), "{text}");
    }
    let text = timeline(&surface, json!({"q": "kettle | tea", "limit": 2})).await;
    assert!(text.contains("13 matches, 434 EUR, 2 shown"), "{text}");

    let refund = json!({"order_id": "K-1", "total": 10, "currency": "EUR"});
    surface.batch(BASIC, &[at("2025-06-01T12:00:00Z", "Order Refunded", refund)]).await;
    let text = timeline(&surface, json!({"event": "Order Refunded"})).await;
    assert!(text.contains("1 match (1 Order Refunded, 10 EUR)"), "{text}");

    // A purpose without orders counts none of their money.
    let policy = json!({"policy": "[purpose.chat]\nfields = [\"interactions\"]"});
    surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await;
    let text = card(&surface, "from=2025-01-01&purpose=chat").await;
    assert!(!text.contains("EUR") && text.contains("withheld"), "{text}");
}

#[tokio::test]
async fn yesterday_is_the_day_before_in_the_workspace() {
    // In this zone it is between 03:00 and 04:00.
    let (now, hour) = (Timestamp::now(), Timestamp::now().as_second() / 3_600 % 24);
    let offset = (3 - hour + 35) % 24 - 11;
    let surface = in_zone(&format!("Etc/GMT{:+}", -offset)).await;
    let messages = [
        turn(29, "a", "customer", "Is the lid on its way?"),
        turn(5, "a", "agent", "Tomorrow at nine."),
    ];
    surface.batch(BASIC, &messages).await;
    let day = |back: i64| {
        (now + SignedDuration::from_hours(offset - 24 * back)).strftime("%Y-%m-%d").to_string()
    };
    for budget in [100, 600] {
        let text = card(&surface, &format!("budget={budget}")).await;
        assert!(
            text.lines().any(|line| line.contains("today is") && line.contains(&day(0))),
            "{text}"
        );
    }
    let text = card(&surface, "").await;
    assert!(text.contains(&format!("nine.\" (yesterday, {}", day(1))), "{text}");
    assert!(text.contains(&format!("way?\" ({}", day(2))), "{text}");
}

#[tokio::test]
async fn a_topic_keeps_replies_and_what_is_open() {
    let surface = Surface::open().await;
    let chats = (1..30).flat_map(|n: i64| {
        let (id, hours) = (n.to_string(), 2_000 + 48 * n);
        [
            turn(hours, &id, "customer", &format!("Where is parcel number {n}?")),
            turn(hours - 1, &id, "agent", "It comes soon."),
        ]
    });
    let tickets = (1..6).map(|n| {
        event(n, "Ticket Opened", json!({"ticket_id": n, "subject": format!("Wrong invoice {n}")}))
    });
    surface.batch(BASIC, &Vec::from_iter(chats.chain(tickets))).await;
    for budget in [250, 400, 600, 1_200] {
        let (plain, text) = (
            card(&surface, &format!("budget={budget}")).await,
            card(&surface, &format!("budget={budget}&topic=parcel")).await,
        );
        assert!(
            text.matches("open ticket").count() >= plain.matches("open ticket").count(),
            "{text}"
        );
        let lines = Vec::from_iter(text.lines());
        for pair in lines.windows(2).filter(|pair| pair[0].contains("Where is parcel")) {
            assert!(pair[1].contains("It comes soon."), "{text}");
        }
        assert!(budget < 600 || text.contains("29 matches") && text.contains("Where is"), "{text}");
    }
}

#[tokio::test]
async fn nothing_that_a_topic_finds_stands_twice() {
    let surface = Surface::open().await;
    let mail = format!(
        "My teapot is cracked. {}The teapot was a gift.",
        "I write this at length. ".repeat(20)
    );
    let identify = |hours, city| json!({"type": "identify", "userId": "ada", "traits": {"city": city}, "timestamp": event(hours, "", json!({}))["timestamp"]});
    let messages = [
        identify(900, "Bonn"),
        identify(800, "Teapot Hill"),
        event(500, "Promise Made", json!({"id": "p", "text": "a new teapot lid"})),
        event(400, "Promise Kept", json!({"id": "p"})),
        event(300, "Note Added", json!({"text": "collects each teapot"})),
        event(200, "Preference Stated", json!({"topic": "teapot", "value": "porcelain"})),
        event(100, "Ticket Opened", json!({"ticket_id": 1, "text": "the teapot drips"})),
        event(50, "Email Received", json!({"text": mail, "sender_name": "Ada L"})),
    ];
    surface.batch(BASIC, &messages).await;
    let text = card(&surface, "topic=teapot&budget=8000").await;
    for once in [
        "Teapot Hill",
        "promise kept: a new teapot lid",
        "teapot lid",
        "collects",
        "porcelain",
        "drips",
        "cracked",
        "Ada L",
    ] {
        assert_eq!(text.matches(once).count(), 1, "{once}: {text}");
    }
}

#[tokio::test]
async fn a_card_finds_a_step_that_names_nobody() {
    let surface = tea_shop().await;
    let parcel = json!({"order_id": "T-12", "tracking_number": "ZX9", "carrier": "Hermes"});
    let mut shipped = at("2025-12-12T12:00:00Z", "Order Shipped", parcel);
    shipped.as_object_mut().unwrap().remove("userId");
    surface.batch(BASIC, &[shipped]).await;
    for query in ["topic=hermes", "from=2025-12-12&to=2025-12-12"] {
        let text = card(&surface, query).await;
        assert!(text.contains("1 match") && text.contains("ZX9"), "{text}");
    }
    for query in ["topic=hermes&to=2025-12-11", "from=2025-12-12T12:00:01Z"] {
        assert!(card(&surface, query).await.contains("no match"), "{query}");
    }
    assert!(card(&surface, "topic=tea&budget=100").await.contains("today is"));
}

#[tokio::test]
async fn labels_have_evidence() {
    let surface = Surface::open().await;
    let payment = |month: i64| event(720 * month, "Payment Received", json!({"amount": 9}));
    surface.batch(BASIC, &Vec::from_iter((1..=40).map(payment))).await;
    let messages = [
        turn(4_800, "a", "customer", "Can I pay by card?"),
        turn(4_799, "a", "agent", "Yes."),
        event(75, "Ticket Opened", json!({"ticket_id": 7, "text": "The app is slow"})),
        event(72, "Ticket Solved", json!({"ticket_id": 7, "from": "agent", "text": "Update it"})),
    ];
    surface.batch(BASIC, &messages).await;
    let text = card(&surface, "budget=8000").await;
    assert!(text.contains("last contact:\n- ticket solved: The app is slow"), "{text}");
    assert!(!text.contains("awareness") && !text.contains("risk of leaving"), "{text}");

    surface
        .batch(BASIC, &[event(1, "Invoice Paid", json!({"invoice_id": "I-1", "amount": 9}))])
        .await;
    assert!(card(&surface, "").await.contains("- invoice I-1: paid, 9.00 ("));
}

#[tokio::test]
async fn support_sees_and_searches_the_open_matters_of_the_account() {
    let surface = Surface::open().await;
    let policy = json!({"policy": include_str!("../../../../../../config/privacy.toml")});
    assert_eq!(surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await.status, 200);
    let joins = |user: &str| json!({"type": "group", "userId": user, "groupId": "acme", "timestamp": "2025-01-01T00:00:00Z"});
    let mut messages = vec![joins("ada")];
    for n in 1..=9 {
        let subject = if n == 9 { "Webhooks fail" } else { "Slow report" };
        let mut ticket = event(n, "Ticket Opened", json!({"ticket_id": n, "subject": subject}));
        ticket["userId"] = format!("u{n}").into();
        messages.extend([joins(&format!("u{n}")), ticket]);
    }
    surface.batch(BASIC, &messages).await;
    let plain = card(&surface, "purpose=support").await;
    assert!(plain.contains("Slow report") && !plain.contains("Webhooks"), "{plain}");
    let found = card(&surface, "purpose=support&topic=webhook").await;
    assert!(
        found.contains("see under others in the account") && found.contains("Webhooks fail"),
        "{found}"
    );
    assert!(!card(&surface, "purpose=analytics&topic=webhook").await.contains("Webhooks"));
}
