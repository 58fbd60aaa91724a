//! No guess of an import lets a grant outrank an opt-out.

#![allow(clippy::unwrap_used)]

use serde_json::{Value, json};

use crate::file_tests::proposing;
use crate::guess_tests::{answered, messages, open};

/// Tables in which `WHEN` is the time of an opt-out.
const OPT_OUTS: [&str; 5] = [
    "Email,Unsubscribed at\na@example.com,WHEN",
    "Email,Newsletter,Updated\na@example.com,no,WHEN",
    "Email,Newsletter,Consent updated\na@example.com,no,WHEN",
    "email,type,created,campaign\na@example.com,OPEN,TIME,x\na@example.com,UNSUBSCRIBE,WHEN,x",
    "messageId,userId,event,timestamp\nm-1,ann,Unsubscribed,WHEN",
];

fn in_berlin(table: &str) -> Vec<Value> {
    let mut settings = proposing();
    settings.answer(&("--timezone", "Europe/Berlin".to_owned())).unwrap();
    let file = open(table, &settings);
    assert!(file.questions().is_empty(), "{table}: {:?}", file.questions());
    messages(file)
}

#[test]
fn an_opt_out_counts_at_the_last_moment_that_its_time_can_mean() {
    for table in OPT_OUTS {
        for (when, expected) in [
            ("2025-06-01", "2025-06-01T21:59:59.999Z"),
            ("1 June 2025", "2025-06-01T21:59:59.999Z"),
            ("01.06.2025 00:00", "2025-06-01T21:59:59.999Z"),
            ("2025-06-01 14:30", "2025-06-01T12:30:00Z"),
            ("2025-06-01T00:00:00Z", "2025-06-01T00:00:00Z"),
            // The clock showed this time twice.
            ("2025-10-26 02:30", "2025-10-26T01:30:00Z"),
        ] {
            let last = in_berlin(&table.replace("WHEN", when)).pop().unwrap();
            assert_eq!(last["timestamp"], expected, "{table}: {when}");
        }
    }
}

#[test]
fn without_a_zone_an_opt_out_counts_when_its_day_has_ended_everywhere() {
    let end = "2025-06-02T11:59:59.999Z";
    for table in OPT_OUTS {
        let file = answered(&table.replace("WHEN", "2025-06-01"), &[]);
        assert!(file.flags().contains(&("--timezone", "unknown".to_owned())), "{table}");
        assert_eq!(messages(file).pop().unwrap()["timestamp"], end, "{table}");
    }
    // An alias of the workspace can make an opt-out of this event.
    let found = messages(answered("userId,event,timestamp\nann,Left List,2025-06-01", &[]));
    assert_eq!(found[0]["timestamp"], "2025-06-01T00:00:00Z");
    assert_eq!(found[0]["context"]["optOutTimestamp"], end);
}

#[test]
fn a_grant_in_an_unknown_zone_is_doubtful() {
    let mut settings = proposing();
    settings.answer(&("--timezone", "unknown".to_owned())).unwrap();
    for column in ["Updated", "Consent updated"] {
        let table = format!("Email,Newsletter,{column}\na@example.com,yes,2025-06-01 14:30");
        let grant = messages(open(&table, &settings)).pop().unwrap();
        assert_eq!(grant["context"]["undated"], true, "{column}");
    }
}

#[test]
fn the_rest_of_a_row_counts_at_the_start_of_its_day() {
    let start = "2025-05-31T22:00:00Z";
    let found = in_berlin("Email,Newsletter,SMS opt-in,Updated\na@example.com,yes,no,2025-06-01");
    assert_eq!(found[0]["timestamp"], start);
    assert_eq!(found[1]["properties"], json!({"purpose": "sms_marketing", "granted": false}));
    assert_eq!(found.len(), 2);
    let found = in_berlin("Email,Newsletter,Consent updated\na@example.com,yes,2025-06-01");
    assert_eq!(found[1]["timestamp"], start);
}

#[test]
fn the_zone_of_an_opt_out_with_a_clock_time_is_a_question() {
    for table in OPT_OUTS {
        answered(&table.replace("WHEN", "2025-06-01 14:30"), &["--timezone"]);
        answered(&table.replace("WHEN", "2025-06-01"), &[]);
    }
    answered("Email,Unsubscribed at (UTC)\na@example.com,2025-06-01 14:30", &[]);
}

#[test]
fn a_tag_that_reads_like_an_opt_out_is_a_question() {
    let table = "Email,Tags\na@example.com,vip; unsubscribed\nb@example.com,vip";
    let found = messages(answered(table, &["optout."]));
    let decisions = |message: &Value| message["context"]["consent"]["categoryPreferences"].clone();
    assert_eq!(decisions(&found[0]), json!({"email_marketing": false}));
    assert_eq!(decisions(&found[1]), Value::Null);
    assert_eq!(found[0]["traits"]["tags"], json!(["vip", "unsubscribed"]));
    assert_eq!(decisions(&messages(answered(table, &["traits.tags"]))[0]), Value::Null);
}
