//! Exports of one table over time: the later one wins, and a repeated one adds nothing.

use super::undo::{import, import_text, profile, undo};
use super::*;

const TICKETS: &str = "userId,properties.ticket_id,timestamp,ticket.status,ticket.solved";
const SUBSCRIPTIONS: &str = "userId,properties.subscription_id,timestamp,subscription.status";
const ORDERS: &str =
    "userId,properties.order_id,timestamp,properties.revenue:number,order.status,order.refunded";
const BEGUN: &str = "2025-03-01T10:00:00Z";
const SOLVED: &str = "2025-03-02T10:00:00Z";

/// Imports a table twice. Returns the summary of the first run, after which nothing is added.
fn export(server: &Server, text: &str) -> Value {
    let first = import_text(server, "table.csv", text, "");
    let again = import_text(server, "table.csv", text, "");
    assert_eq!([&again["accepted"], &again["further"]], [0, 0], "{text}");
    first
}

/// A table of events with one row about Ada's thing 7.
fn table(header: &str, event: &str, cells: &str) -> String {
    format!("event,{header}\n{event},ada,7,{BEGUN},{cells}\n")
}

async fn read(server: &Server, path: &str) -> Value {
    call(server, &format!("GET /v1/profiles/user_id:ada{path}"), Value::Null).await
}

async fn tier(server: &Server) -> Value {
    profile(server, "user_id:ada").await["traits"]["tier"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_contact_has_the_values_of_the_last_list() {
    for time in ["", BEGUN] {
        let server = node_with(&[]).await;
        for value in ["gold", "silver", "gold", "silver", "gold"] {
            let run = export(&server, &format!("userId,timestamp,traits.tier\nada,{time},{value}"));
            assert_eq!(run["accepted"], 1, "{value} {time}");
            assert_eq!(tier(&server).await, value, "{time}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_last_list_also_wins_in_a_restored_workspace() {
    let list = |value| format!("userId,traits.tier\nada,{value}");
    let original = node_with(&[]).await;
    for value in ["gold", "silver"] {
        export(&original, &list(value));
    }
    let exported = String::from_utf8(original.export().await).unwrap();
    let server = node_with(&[]).await;
    // The second run has only duplicates, and is no file with both rows either.
    for _ in 0..2 {
        import_text(&server, "export.ndjson", &exported, "");
    }
    for (value, accepted) in [("silver", 0), ("gold", 1)] {
        let run = import_text(&server, "list.csv", &list(value), "");
        assert_eq!(run["accepted"], accepted, "{value}");
        assert_eq!(tier(&server).await, value);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unchanged_list_takes_nothing_from_another_source_or_row() {
    let server = node_with(&[]).await;
    let lists = [
        "userId,traits.tier,traits.city\nada,gold,Bern\nada,silver,Bern",
        "userId,traits.tier,traits.club\nada,bronze,chess",
    ];
    for list in lists {
        export(&server, list);
    }
    call(&server, "POST /v1/identify", json!({"userId": "ada", "traits": {"tier": "staff"}})).await;
    for list in lists {
        assert_eq!(export(&server, list)["accepted"], 0, "{list}");
    }
    assert_eq!(tier(&server).await, "staff");
}

#[tokio::test(flavor = "multi_thread")]
async fn two_lists_that_disagree_correct_each_other_only_once() {
    let server = node_with(&[]).await;
    let send = |file: &str, value: &str| {
        import_text(&server, file, &format!("userId,traits.tier\nada,{value}"), "")
    };
    for (night, crm, accepted, expected) in [
        (1, "gold", [1, 1], "silver"),
        (2, "gold", [1, 1], "silver"),
        (3, "gold", [0, 0], "silver"),
        // The value that has changed last holds in the end.
        (4, "bronze", [1, 1], "silver"),
        (5, "bronze", [1, 0], "bronze"),
        (6, "bronze", [0, 0], "bronze"),
    ] {
        let runs =
            [send(&format!("crm-{night}.csv"), crm), send(&format!("shop-{night}.csv"), "silver")];
        assert_eq!([&runs[0]["accepted"], &runs[1]["accepted"]], accepted, "night {night}");
        assert_eq!(tier(&server).await, expected, "night {night}");
        if night == 3 {
            assert_eq!(runs[0]["notes"], json!({"kept_apart": 1}));
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_correction_goes_with_the_last_run_that_has_stated_it() {
    let server = node_with(&[]).await;
    let list = |value| format!("userId,traits.tier\nada,{value}");
    let runs = ["gold", "silver", "gold", "gold"]
        .map(|value| import_text(&server, "list.csv", &list(value), ""));
    for (run, expected) in [(&runs[2], "gold"), (&runs[3], "silver")] {
        undo(&server, run, "");
        assert_eq!(tier(&server).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_has_the_status_of_the_last_export() {
    for solved in ["", SOLVED] {
        let server = node_with(&[]).await;
        for (status, state, waits) in [
            ("Waiting on customer", "open", Some(false)),
            ("open", "open", Some(true)),
            ("solved", "closed", Some(false)),
            ("open", "open", None),
            ("solved", "closed", Some(false)),
            ("Waiting on customer", "open", Some(false)),
        ] {
            export(&server, &table(TICKETS, "Ticket Opened", &format!("{status},{solved}")));
            let ticket = read(&server, "/matters?id=7").await["matters"][0].take();
            assert_eq!(ticket["state"], state, "{status} {solved}: {ticket}");
            let is_waiting = !ticket["waitingSince"].is_null();
            assert!(waits.is_none_or(|waits| waits == is_waiting), "{status} {solved}: {ticket}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_history_an_older_export_and_a_log_reopen_nothing() {
    let header = format!("{TICKETS},ticket.updated");
    let row = |cells: &str| table(&header, "Ticket Opened", cells);
    let open = row(&format!("open,,{BEGUN}"));
    let solved = row(&format!("solved,{SOLVED},{SOLVED}"));
    let history = format!("{solved}Ticket Opened,ada,7,{BEGUN},open,,\n");
    let log = format!("event,userId,properties.ticket_id,timestamp\nTicket Solved,ada,7,{SOLVED}");
    let undated = row("open,,");
    for files in [vec![&history], vec![&solved, &open], vec![&undated, &log, &undated]] {
        let server = node_with(&[]).await;
        for file in &files {
            export(&server, file);
        }
        let page = read(&server, "/matters?id=7").await;
        assert_eq!(page["matters"][0]["state"], "closed", "{files:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_subscription_has_the_status_of_the_last_export() {
    let server = node_with(&[]).await;
    for status in ["cancelled", "running", "paused", "cancelled", "paused", "running"] {
        export(&server, &table(SUBSCRIPTIONS, "Subscription Started", status));
        let story = read(&server, "?fields=story").await["story"].take();
        assert_eq!(story["subscriptions"][0]["state"], status, "{story}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_has_the_money_of_the_last_export() {
    let server = node_with(&[]).await;
    for (cells, revenue, refunded) in [
        ("80,paid,10", 80.0, 10.0),
        ("80,paid,25", 80.0, 25.0),
        ("80,paid,10", 80.0, 10.0),
        ("80,paid,80", 80.0, 80.0),
        ("80,paid,25", 80.0, 25.0),
        ("60,paid,", 60.0, 0.0),
        ("60,cancelled,", 0.0, 0.0),
        ("80,paid,", 80.0, 0.0),
        ("80,pending,", 0.0, 0.0),
        ("80,paid,80", 80.0, 80.0),
    ] {
        export(&server, &table(ORDERS, "Order Completed", cells));
        let totals = read(&server, "").await["orders"]["XXX"].take();
        let sum =
            |name: &str| totals[name].as_str().map_or(0.0, |text| text.parse::<f64>().unwrap());
        assert_eq!([sum("revenue"), sum("refunded")], [revenue, refunded], "{cells}: {totals}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_that_are_stored_without_their_state_are_duplicates_and_can_be_corrected() {
    let server = node_with(&[]).await;
    let solved = table(TICKETS, "Ticket Opened", &format!("solved,{SOLVED}"));
    let scratch = node_with(&[]).await;
    export(&scratch, &solved);
    let timeline = read(&scratch, "/timeline").await;
    let unmarked = timeline["interactions"].as_array().unwrap().iter().map(|one| {
        json!({"type": "track", "userId": "ada", "messageId": one["messageId"],
            "event": one["event"], "timestamp": one["time"], "properties": one["properties"]})
    });
    assert_eq!(import(&server, &Vec::from_iter(unmarked))["accepted"], 2);
    assert_eq!(export(&server, &solved).get("undo"), None);
    export(&server, &table(TICKETS, "Ticket Opened", "open,"));
    assert_eq!(read(&server, "/matters?id=7").await["matters"][0]["state"], "open");
}
