//! Tests of the data that expires, and of the data that must stay.

use super::*;
use crate::backup::fails;

fn consent(days: i64, granted: bool, mut members: Value) -> Value {
    members["properties"] =
        json!({"purpose": "ads", "granted": granted, "banner": "expired-detail"});
    event("Consent Updated", days, members)
}

pub(super) fn sweep(server: &Server, periods: &str) -> Value {
    let body = succeeds(at(server, &format!("retention set {periods} --yes --wait --json")));
    body.parse::<Value>().unwrap()["counts"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn expiry_equals_an_import_under_the_same_periods() {
    let order = |days, id| {
        event(
            "Order Completed",
            days,
            json!({"userId": "ada", "properties": {"order_id": id, "total": 5}}),
        )
    };
    let page =
        json!({"userId": "ada", "context": {"traits": {"plan": "gold"}, "ip": "expired-detail"}});
    let mut messages = vec![
        order(400, "expired-detail"),
        order(200, "kept"),
        consent(300, true, json!({"userId": "ada"})),
    ];
    messages.extend([150, 140, 130].map(|days| event("Viewed", days, page.clone())));
    messages.extend([20, 40].map(|days| event("Viewed", days, json!({"anonymousId": "active"}))));
    messages.extend([35, 40].map(|days| event("Viewed", days, json!({"anonymousId": "idle"}))));
    messages.extend(customer("ada"));
    let mut server = node_with(&messages).await;
    let (periods, before) =
        ("--interactions 100 --orders 365 --anonymous 30", server.export().await);
    assert!(succeeds(at(&server, "retention show")).contains("retention is off"));
    fails(at(&server, &format!("retention set {periods}")), "5 interactions removed");
    fails(at(&server, "retention set --orders 0 --yes"), "between 1 and 36500");
    assert_eq!(server.export().await, before);

    assert_eq!(
        sweep(&server, periods),
        json!({"removed": 5, "reduced": 2, "anonymous": 1, "links": 0})
    );
    let export = String::from_utf8(server.export().await).unwrap();
    assert!(
        !export.contains("expired-detail") && export.contains("gold") && export.contains("kept"),
        "{export}"
    );
    assert!(!is_known(&server, "anonymous_id:idle").await);
    assert_eq!(send(&server, &messages[..3]).await, ["expired", "duplicate", "duplicate"]);
    let mut model = node_with(&[]).await;
    sweep(&model, periods);
    messages.reverse();
    send(&model, &messages).await;
    sweep(&model, periods);
    assert_same_rows(&mut model, &mut server, "no exception").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_outlives_its_message_and_its_link() {
    let login = |days, user: &str, browser: &str| {
        event("Signed In", days, json!({"userId": user, "anonymousId": browser}))
    };
    let mut messages = vec![
        consent(300, true, json!({"userId": "ada"})),
        consent(250, false, json!({"anonymousId": "laptop"})),
        consent(250, false, json!({"anonymousId": "visitor"})),
        // The later grant of the partner must not pass to her with the tablet.
        consent(240, false, json!({"userId": "eve"})),
        consent(220, true, json!({"anonymousId": "tablet"})),
        login(250, "joe", "joe-browser"),
    ];
    messages.extend((250..255).map(|days| login(days, "ada", "laptop")));
    messages.extend(
        [(230, "eve"), (220, "bob"), (210, "eve"), (200, "bob"), (5, "eve")]
            .map(|(days, user)| login(days, user, "tablet")),
    );
    let server = node_with(&messages).await;
    let counts = sweep(&server, "--interactions 100 --anonymous 30");
    assert_eq!((&counts["removed"], &counts["links"]), (&json!(4), &json!(1)), "{counts}");
    assert!(!is_known(&server, "user_id:joe").await);
    for key in ["user_id:ada", "user_id:eve", "anonymous_id:visitor"] {
        let profile = server.get(&format!("/v1/profiles/{key}")).await.1;
        assert_eq!(profile["consents"][0]["granted"], false, "{profile}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_anchor_is_folded_again_beside_ingest() {
    let view = |days, bytes| {
        event(
            "Viewed",
            days,
            json!({"anonymousId": "kiosk", "context": {"page": "x".repeat(bytes)}}),
        )
    };
    let mut kept: Vec<_> = (0..500).map(|number| view(1 + number % 5, 10_000)).collect();
    let mut server = node_with(&kept).await;
    send(&server, &Vec::from_iter((0..600).map(|number| view(5_000 + number % 7, 1)))).await;
    call(&server, "PUT /v1/retention", json!({"interactionsDays": 4_000})).await;
    // Each has a day of its own, which the pages have passed.
    for days in 10..4_000 {
        kept.push(view(days, 1));
        send(&server, &kept[kept.len() - 1..]).await;
        if server.get("/v1/retention").await.1["sweeping"] == false {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    let mut model = node_with(&kept).await;
    assert_same_rows(&mut model, &mut server, "no exception").await;
    let days = |rows: Vec<(String, String)>| {
        let (_, row) = rows.into_iter().find(|(_, row)| row.starts_with("StrandRow")).unwrap();
        row.split("days:").nth(1).unwrap().split('}').next().unwrap().to_owned()
    };
    assert_eq!(days(rows(&mut server).await), days(rows(&mut model).await));
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn the_next_day_sweeps_and_a_wrong_clock_does_not() {
    let clock = acquaint_testing::faults::WrongClock::build();
    let mut server = node_with(
        &[(9, "old"), (1, "new")]
            .map(|(days, user)| event("Viewed", days, json!({"userId": user}))),
    )
    .await;
    assert_eq!(sweep(&server, "--interactions 10")["removed"], 0);
    for (days, paused) in [(2, 0.0), (900, 1.0)] {
        server.stop().await;
        server.set_environment(clock.environment(days * 86_400));
        server.restart().await;
        until(&server, "the sweep", async || {
            let retention = server.get("/v1/retention").await.1;
            retention["counts"]["removed"] == 1 && retention["sweeping"] == false
        })
        .await;
        assert_eq!(metric(&server, "acquaint_retention_paused").await, paused);
        assert!(is_known(&server, "user_id:new").await && !is_known(&server, "user_id:old").await);
    }
}
