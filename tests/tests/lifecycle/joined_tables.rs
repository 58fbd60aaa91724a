//! The tables of one system join, in any order.

use super::undo::{import_text, profile};
use super::*;
use crate::backup::fails;

const INVOICES: &str =
    "Invoice Number,Contact ID,Invoice Date,Grand Total\n9001,501,2026-03-01,40.00\n";

fn preview(server: &Server, text: &str) -> Value {
    import_text(server, "next.csv", text, "--dry-run")
}

fn first_flag(preview: &Value) -> &str {
    preview["questions"][0]["choices"][0]["flags"][0][1].as_str().unwrap_or_default()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_invoices_of_a_crm_find_its_contacts() {
    let server = node_with(&[]).await;
    let contacts =
        "Contact ID,Last Name,Contact Owner,Account ID,Email\n501,Ash,Bo,7,ann@example.com\n";
    import_text(&server, "contacts.csv", contacts, "--auto");
    assert_eq!(first_flag(&preview(&server, INVOICES)), "Contact ID=vendor.salesforce");

    let invoices = INVOICES.replace("Contact ID", "Contact");
    let as_login = import_text(&server, "i.csv", &invoices, "--dry-run --map Contact=userId");
    let missing = as_login["missing"].to_string();
    assert!(missing.contains("as the id in `salesforce`, but 0 as the login"), "{missing}");
    let flags = "--dry-run --map Contact=userId --new-ids Contact";
    let confirmed = import_text(&server, "i.csv", &invoices, flags);
    assert_eq!(confirmed["effect"]["customers"]["linesFound"], 0);
    let flags = "--auto --map Contact=vendor.salesforce";
    let right = import_text(&server, "i.csv", &invoices, &format!("{flags} --dry-run"));
    assert_eq!(right["effect"]["customers"]["linesFound"], 1);
    import_text(&server, "i.csv", &invoices, flags);
    assert!(profile(&server, "email:ann@example.com").await["orders"].to_string().contains("40"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_id_that_would_find_nobody_is_a_question() {
    let contacts = "id,name,email\n7,Ann Ash,ann@example.com\n8,Bo Elm,bo@example.com\n";
    let orders =
        "order_id,customer_id,order_date,total\n1,7,2026-03-01,9.50\n2,8,2026-03-02,5.00\n";

    let server = node_with(&[]).await;
    import_text(&server, "orders.csv", orders, "--auto");
    assert_eq!(first_flag(&preview(&server, contacts)), "id=userId");
    let mut command = at(&server, "import next.csv --auto");
    command.current_dir(server.dir());
    fails(command, "2 of 2 ids in `id` find a stored customer as the login");

    let server = node_with(&[]).await;
    import_text(&server, "contacts.csv", contacts, "--auto");
    let missing = preview(&server, orders)["missing"].to_string();
    assert!(missing.contains("2 of 2 ids in `customer_id` equal the trait `id`"), "{missing}");
    import_text(&server, "contacts.csv", contacts, "--auto --map id=vendor.erp");
    assert_eq!(first_flag(&preview(&server, orders)), "customer_id=vendor.erp");

    // These logins have other addresses, so the equal numbers are chance.
    let server = node_with(&[customer("7"), customer("8")].concat()).await;
    assert_eq!(preview(&server, contacts)["questions"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_table_without_replies_has_no_first_response() {
    let server = node_with(&[]).await;
    let day = |days: i64| jiff::Timestamp::now() - jiff::SignedDuration::from_hours(24 * days);
    let (opened, closed) = (day(9), day(6));
    let tickets = format!(
        "ticket_id,customer_id,subject,created_at,closed_at,first_response_minutes\n\
         T8,70,Lid,{opened},{closed},12\nT9,71,Pot,{opened},{closed},\n"
    );
    import_text(&server, "tickets.csv", &tickets, "--auto");
    for (measure, count) in [("first_response", 1), ("resolution", 2)] {
        let line = format!("GET /v1/measures/{measure}?within=30d&consistency=strong");
        let found = call(&server, &line, Value::Null).await;
        assert_eq!(found["n"], count, "{found}");
    }
    let story = call(&server, "GET /v1/profiles/user_id:71/context", Value::Null).await.to_string();
    assert!(!story.contains("slow") && !story.contains("waiting"), "{story}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_replies_of_a_chat_reach_the_customer_and_make_no_customer_of_their_writer() {
    let server = node_with(&[]).await;
    let chat = "conversation_id,user_id,role,message,timestamp\n\
                c1,7,customer,It is too loud,2026-03-01T10:00:00Z\n\
                c1,900,agent,Which one is it?,2026-03-01T10:05:00Z\n";
    assert_eq!(preview(&server, chat)["effect"]["lines"], 2);
    assert_eq!(import_text(&server, "chat.csv", chat, "--auto")["accepted"], 2);
    assert!(!is_known(&server, "user_id:900").await);
    let line = "GET /v1/profiles/user_id:7/conversations?consistency=strong";
    let story = call(&server, line, Value::Null).await.to_string();
    assert!(story.contains("Which one is it?") && !story.contains("waitingSince"), "{story}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_days_of_orders_are_a_question_in_a_workspace_with_a_zone() {
    let server = node_with(&[]).await;
    let orders = "order_id,customer_id,order_date,total\n1,7,2026-03-01,9.50\n";
    assert_eq!(preview(&server, orders)["questions"], json!([]));
    call(&server, "PUT /v1/experience/settings", json!({"time_zone": "America/Los_Angeles"})).await;
    assert_eq!(first_flag(&preview(&server, orders)), "America/Los_Angeles");
}
