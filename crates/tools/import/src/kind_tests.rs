//! Subscriptions, conversations, the events of a mailer, and the parts that no name shows.

#![allow(clippy::unwrap_used)]

use serde_json::{Value, json};

use crate::guess_tests::{answered, effect, messages};

/// The event, the day and one property of each message.
fn events(table: &str, answers: &[&str], property: &str) -> Vec<String> {
    let brief = |one: &Value| {
        let parts = [&one["event"], &one["timestamp"], &one["properties"][property]];
        let [event, time, value] = parts.map(|part| part.as_str().unwrap_or("-"));
        format!("{event} {time:.10} {value}")
    };
    messages(answered(table, answers)).iter().map(brief).collect()
}

#[test]
fn a_subscription_has_a_start_a_plan_and_an_end() {
    let rows =
        "S1,7,Pro,2025-01-05,2025-09-05\nS2,8,Basic,2025-02-01,\nS3,7,Basic,2025-10-01,2999-01-01";
    let expected = [
        "Subscription Started 2025-01-05 Pro",
        "Subscription Ended 2025-09-05 Pro",
        "Subscription Started 2025-02-01 Basic",
        "Subscription Started 2025-10-01 Basic",
    ];
    let table = format!("subscription_id,customer_id,plan,start_date,end_date\n{rows}");
    assert_eq!(events(&table, &[], "plan"), expected);
    let table = format!("umowa,id_klienta,plan,poczatek,koniec\n{rows}");
    assert_eq!(events(&table, &["subscriptions"], "plan"), expected);
}

#[test]
fn the_status_of_a_subscription_outranks_its_end_and_changes_no_id() {
    let table = |status: &str| {
        format!("sub_id,customer_id,start_date,end_date,status\n1,7,2025-01-05,2025-09-05,{status}")
    };
    assert_eq!(effect(&table("Active"), &[])["events"], json!({"Subscription Started": 1}));
    let [running, cancelled] =
        ["Active", "Cancelled"].map(|one| messages(answered(&table(one), &[])));
    assert_eq!(
        (&running[0]["messageId"], &cancelled[1]["event"]),
        (&cancelled[0]["messageId"], &json!("Subscription Cancelled"))
    );
    assert_eq!(effect(&table("zak"), &["zak=paused"])["events"]["Subscription Paused"], 1);
    let churn = "sub_id,customer_id,start_date,churned\n1,7,2025-01-05,yes\n2,8,2025-01-06,no";
    let ends = events(churn, &[], "day");
    assert_eq!(ends[1], "Subscription Cancelled 2025-01-05 unknown, on or after this one");
    assert_eq!(ends.len(), 3);
}

#[test]
fn a_chat_has_words_and_sides() {
    let table = |header: &str, [one, two]: [&str; 2]| {
        format!(
            "{header}\n7,{one},TIME,It is too loud\n7,{two},TIME,Which one is it?\n7,{one},TIME,The red K2"
        )
    };
    let sides =
        ["customer", "agent", "customer"].map(|side| format!("Chat Message 2025-03-01 {side}"));
    for (header, values, answers) in [
        ("customer_id,direction,created_at,text", ["in", "out"], [].as_slice()),
        ("customer_id,kto,kiedy,tresc", ["customer", "agent"], &[]),
        ("customer_id,kto,kiedy,tresc", ["zak", "zek"], &["conversations", "zak=customer"]),
    ] {
        let table = table(header, values);
        assert_eq!(events(&table, answers, "from"), sides, "{table}");
        assert_eq!(events(&table, answers, "text")[0], "Chat Message 2025-03-01 It is too loud");
    }
}

#[test]
fn each_event_of_a_mailer_is_known_or_asked_for() {
    let table = |last: &str| {
        let rows = ["OPEN", "Clicked Email", "sent", "open", last];
        "zqa,zqb,zqc\n".to_owned() + &rows.map(|one| format!("a@b.example,{one},TIME")).join("\n")
    };
    let expected =
        json!({"Email Opened": 2, "Email Link Clicked": 1, "Email Sent": 1, "Unsubscribed": 1});
    assert_eq!(effect(&table("UNSUBSCRIBE"), &["traits.email"])["events"], expected);
    let answers = ["traits.email", "wypisany=Unsubscribed"];
    assert_eq!(effect(&table("wypisany"), &answers)["events"], expected);
    let wide =
        "email,sent_at,opened,clicked,unsubscribed\na@b.example,TIME,1,0,0\nc@d.example,TIME,1,1,1";
    let wide = effect(wide, &[]);
    assert_eq!(
        wide["events"],
        json!({"Email Sent": 2, "Email Opened": 2, "Email Link Clicked": 1})
    );
    assert_eq!(wide["consents"]["email_marketing"]["refused"], 1);
}

#[test]
fn the_statuses_of_other_tables_are_no_events_of_a_mailer() {
    for table in [
        "order_id,customer_id,order_date,status\n1,7,TIME,sent\n2,7,TIME,delivered",
        "customer_id,channel,event_type,event_time\n7,sms,open,TIME\n7,sms,click,TIME",
    ] {
        let kind =
            crate::guess_tests::open(table, &crate::file_tests::proposing()).proposal.unwrap().kind;
        assert_ne!(kind, Some(crate::Kind::Mailings), "{table}");
    }
}

#[test]
fn tickets_in_an_unknown_language_need_only_their_kind() {
    let table = "zqa,cliente_id,zqb,zqc,zqd,zqe\nT1,7,2025-03-01,2025-03-04,Fechado,A rede caiu ontem\n\
                 T2,7,2025-03-05,,Aberto,A conta veio errada";
    let expected = [
        "Ticket Opened 2025-03-01 T1",
        "Ticket Solved 2025-03-04 T1",
        "Ticket Opened 2025-03-05 T2",
    ];
    assert_eq!(events(table, &["tickets"], "ticket_id"), expected);
    assert_eq!(
        events(table, &["tickets"], "first_response")[1],
        "Ticket Solved 2025-03-04 unknown"
    );
}

#[test]
fn a_value_with_the_name_of_a_column_makes_no_header_of_its_row() {
    let table = "zqa,zqb,zqc,zqd\n7,TIME,MO,Post\n8,TIME,ID,Email\n9,TIME,MT,Post";
    let proposal =
        crate::guess_tests::open(table, &crate::file_tests::proposing()).proposal.unwrap();
    assert_eq!(proposal.columns[0].key, "zqa");
}

#[test]
fn a_request_with_its_answer_is_a_transcript() {
    for header in
        ["user_message,bot_response", "message,agent_reply", "Lead's message,Ivy's message"]
    {
        let table = format!("user_id,timestamp,{header}\n7,TIME,Is it open today?,Yes it is open.");
        let kind: &[&str] = if header.starts_with("message") { &["conversations"] } else { &[] };
        let table = if kind.is_empty() {
            table
        } else {
            table + "\n7,TIME,And on next Sunday?,No it is not."
        };
        let expected =
            "Chat Message 2025-03-01 Customer: Is it open today?\nAnswer: Yes it is open.";
        assert_eq!(events(&table, kind, "transcript")[0], expected, "{header}");
    }
}

#[test]
fn scores_without_a_name_or_a_time_are_no_contacts_in_silence() {
    let table = "cliente_id,nps,comentarios\n7,9,muy bien\n8,3,";
    assert_eq!(effect(table, &["answers"])["events"], json!({"Survey Answered": 2}));
}

#[test]
fn addresses_under_an_unknown_name_are_a_question() {
    for (cell, name) in [("p@b.example", "email"), ("+12025550142", "phone")] {
        let table = format!("customer_id,zq\n7,{cell}");
        for own in [name, "zq"] {
            let first = &messages(answered(&table, &[&format!("zq=traits.{own}")]))[0];
            assert_eq!(first["traits"], json!({own: cell}));
        }
    }
}

#[test]
fn an_event_that_can_be_an_order_is_a_question() {
    let table = "user_id,event_name,event_time\n7,purchase,TIME";
    assert_eq!(effect(table, &["Order Completed"])["events"], json!({"Order Completed": 1}));
}

#[test]
fn an_abbreviated_zone_is_a_question() {
    let table = "Order ID,Customer ID,Total,Date\n1,7,5,2025-01-31 14:05 CST";
    let file = crate::guess_tests::open(table, &crate::file_tests::proposing());
    assert_eq!(file.questions()[0].choices[0].flags[0].0, "--timezone");
}

#[test]
fn no_opt_out_of_a_mailer_is_lost() {
    let log = "email,event,timestamp\na@b.example,sent,TIME\na@b.example,open,TIME\na@b.example,spam,TIME";
    assert_eq!(effect(log, &[])["events"]["Email Marked as Spam"], 1);
    let wide = "email,sent_at,opened,complained\na@b.example,TIME,yes,yes\nc@d.example,TIME,no,no";
    assert_eq!(effect(wide, &[])["consents"]["email_marketing"]["refused"], 1);
    for texts in [
        "phone,event,timestamp\n+12025550111,opt_out,TIME",
        "user_id,channel,event,timestamp\n7,sms,unsubscribe,TIME\n8,email,unsubscribe,TIME",
    ] {
        assert_eq!(effect(texts, &[])["consents"]["sms_marketing"]["refused"], 1, "{texts}");
    }
}

#[test]
fn a_subscription_starts_once_whatever_its_other_columns_say() {
    let id = |price: &str| {
        let table =
            format!("sub_id,customer_id,start_date,cancel_date,mrr\n1,7,2025-01-05,{price}");
        let sent = messages(answered(&table, &[]));
        assert_eq!(sent.len(), 1, "a cancellation in the future has not happened");
        sent[0]["messageId"].clone()
    };
    assert_eq!(id(",40"), id("2999-01-01,50"));
}

#[test]
fn tickets_that_name_their_order_are_no_orders() {
    let rows =
        (1..9).map(|row| format!("\n{row},{row}0,7,TIME,{}", ["aberto", "resolvido"][row % 2]));
    let table = format!("id,pedido_id,cliente_id,data_abertura,status{}", String::from_iter(rows));
    assert_eq!(
        effect(&table, &["tickets", "=timestamp"])["events"],
        json!({"Ticket Opened": 4, "Ticket Solved": 4})
    );
}

#[test]
fn a_sent_mail_can_have_its_name_in_the_event() {
    let rows = ["sent_weekly_digest", "email_open", "email_clickthrough"]
        .map(|one| format!("\n7,TIME,{one}"));
    let events = &effect(&format!("user_id,occurred_at,action{}", rows.concat()), &[])["events"];
    assert_eq!(*events, json!({"Email Sent": 1, "Email Opened": 1, "Email Link Clicked": 1}));
}

#[test]
fn a_discount_is_not_offered_as_the_amount() {
    let table = "order_id,customer_id,quantity,discount_rate\n1,7,2,0.10\n2,8,1,0.05";
    assert_eq!(effect(table, &["--orders-lack"])["orders"]["XXX"]["revenue"], "0.00");
}

#[test]
fn the_events_of_one_mail_are_no_duplicates_of_each_other() {
    let table = "user_id,message_id,event_name,time\n7,m1,Email Open,1735689600\n7,m1,Unsubscribe,1735689660";
    let sent = messages(answered(table, &[]));
    assert_eq!(sent[1]["event"], "Unsubscribed");
    assert_ne!(sent[0]["messageId"], sent[1]["messageId"]);
}

#[test]
fn ratings_of_tickets_are_no_open_tickets_in_silence() {
    let table = "csat_id,ticket_id,customer_id,agent_id,rating,submitted_at\n1,T1,7,A1,4,TIME";
    let file = crate::guess_tests::open(table, &crate::file_tests::proposing());
    assert_eq!(file.questions()[0].choices[0].flags, [("--kind", "answers".to_owned())]);
}
