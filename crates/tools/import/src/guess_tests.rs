//! Tables without a known layout have the right effect, or a question.

#![allow(clippy::unwrap_used)]

use std::io::Cursor;

use rand::prelude::*;
use serde_json::{Value, json};

use crate::file_tests::proposing;
use crate::{File, Kind, Settings};

pub(crate) fn open(table: &str, settings: &Settings) -> File {
    let text = table.replace("TIME", "2025-03-01T10:00:00Z");
    File::open(settings, Box::new(Cursor::new(text))).unwrap()
}

/// The file after exactly these answers, each a part of the flags of its choice.
pub(crate) fn answered(table: &str, answers: &[&str]) -> File {
    let mut settings = proposing();
    let mut file = open(table, &settings);
    for answer in answers {
        let mut choices = file.questions().iter().take(1).flat_map(|one| &one.choices);
        let choice = choices.find(|choice| format!("{:?}", choice.flags).contains(answer));
        let choice =
            choice.unwrap_or_else(|| panic!("{table:.300}: {answer}: {:?}", file.questions()));
        choice.flags.iter().for_each(|flag| settings.answer(flag).unwrap());
        file = file.reopen(&settings).unwrap();
    }
    assert!(file.questions().is_empty(), "{table:.300}: {:?}", file.questions());
    file
}

pub(crate) fn effect(table: &str, answers: &[&str]) -> Value {
    let effect = json!(answered(table, answers).preview(true).unwrap().effect);
    assert_eq!(effect["rejected"], 0, "{table:.300}: {effect}");
    effect
}

pub(crate) fn messages(file: File) -> Vec<Value> {
    let entries = file.lines.filter_map(|item| item.unwrap().ok());
    entries.map(|entry| serde_json::from_str(&entry.json).unwrap()).collect()
}

#[test]
fn the_columns_and_their_values_decide_the_kind() {
    for (table, kind) in [
        ("Email,Total Spent,Last Order Date\na@b.c,5,TIME", json!("contacts")),
        ("Email,Rating,Comment\na@b.c,Hot,call", json!("contacts")),
        ("Email,Rating,Comment\na@b.c,4,fine", json!("answers")),
        ("response_id,date,user_id,score,interaction_type\n1,TIME,u,4,Call", json!("answers")),
        ("order_id,customer_id,order_status\n1,u,delivered", json!("orders")),
        ("Order ID,Email,Total,Rating,Date\n1,a@b.c,9.5,4,TIME", json!("orders")),
        ("Order,Email,SKU,Price\n1,a@b.c,x,2\n1,a@b.c,y,3", json!("items")),
        ("payment_id,customer_id,amount\n1,u,2.5", json!("payments")),
        ("Id,Subject,Status,Requester email\n1,Late,Open,a@b.c", json!("tickets")),
        ("user_id,event_type,event_time,product,price\nu,view,TIME,Cup,2", json!("events")),
        ("Email,Amount,Date\na@b.c,5,TIME", Value::Null),
        ("Email,Page\na@b.c,a\na@b.c,b\na@b.c,c\na@b.c,d", Value::Null),
    ] {
        assert_eq!(json!(open(table, &proposing()).proposal.unwrap().kind), kind, "{table}");
    }
}

#[test]
fn contacts_become_members_of_accounts_on_request() {
    let rows = "Ida,ida@a.example,A1,Acme\nTom,tom@a.example,N/A,\nUna,una@b.example,0,";
    let table = |id, name| format!("Name,Email,{id},{name}\n{rows}");
    let groups =
        |file| Vec::from_iter(messages(file).into_iter().filter(|one| one["type"] == "group"));
    for (id, name) in
        [("Account ID", "Account Name"), ("companyId", "Company"), ("Firmen-Nr.", "Firma")]
    {
        let (mut settings, table) = (proposing(), table(id, name));
        let file = open(&table, &settings);
        let warnings = file.warnings.all().join("\n");
        let advice = format!("map it to groupId, and `{name}` to account.name");
        assert!(warnings.contains(&advice), "{warnings}");
        assert!(groups(file).is_empty());

        for target in [format!("{id}=groupId"), format!("{name}=account.name")] {
            settings.answer(&("--map", target)).unwrap();
        }
        let file = open(&table, &settings);
        assert!(!file.warnings.all().join("\n").contains("groupId"));
        let [group] = &groups(file)[..] else { panic!("{table}") };
        let members = [&group["groupId"], &group["traits"], &group["context"]["traits"]["email"]];
        assert_eq!(json!(members), json!(["A1", {"name": "Acme"}, "ida@a.example"]));
        assert_eq!(group["anonymousId"], messages(open(&table, &settings))[0]["anonymousId"]);
    }
}

#[test]
fn money_is_read_or_asked() {
    for (columns, rows, answers, expected) in [
        ("Item,Total", "1,Cup,30.00 1,Pot,30 2,Cup,8 2,Pot,8", [].as_slice(), "2 38.00 0.00"),
        ("Item,Total", "1,Cup,30 1,Pot,30", &["item.total"], "1 60.00 0.00"),
        ("Item,Total", "1,Cup,30 1,Pot,30", &["revenue"], "1 30.00 0.00"),
        ("Item,Total", "1,Cup,3 1,Pot,4 2,Cup,8 2,Pot,8", &["item.total"], "2 23.00 0.00"),
        ("Item,Order Total", "1,Cup,3 1,Pot,4", &["item.total"], "1 7.00 0.00"),
        ("Qty,Price", "1,2,5 C2,-1,5", &[], "1 10.00 5.00"),
        ("Qty,Price", "C1,-2,5 C2,-1,5", &["Order Refunded"], "0 0.00 15.00"),
        ("Total", "1,100 2,5 1,-30", &[], "2 105.00 30.00"),
        ("Total,Status", "1,100,paid 2,5,paid 1,-30,refunded", &[], "2 105.00 30.00"),
        ("Qty,Net Sum", "1,2,10 2,1,5 1,-2,-10", &["Net Sum=properties"], "2 15.00 10.00"),
        ("Total,Type", "1,100,Sale 1,30,Refund 1,30,Refund", &[], "1 100.00 60.00"),
        ("Total,Type", "1,9,Sale 2,3,Refund 3,70,Payout", &["--skip"], "1 9.00 3.00"),
        (
            "Total,Status",
            "1,1,paid 2,2,pending 3,4,failed 4,8,Returned 5,16,unbezahlt",
            &[],
            "2 9.00 8.00",
        ),
        ("Total,Status", "1,1,paid 2,2,lost", &["lost=cancelled"], "1 1.00 0.00"),
        ("Total,Status", "1,1,paid 2,2,lost", &["lost=counted"], "2 3.00 0.00"),
        ("Total,Status", "1,9,paid 2,2,refund", &["refund=credit"], "1 9.00 2.00"),
        (
            "Total,Status,Payment Status",
            "1,1,new,paid 2,2,new,refunded 3,4,new,failed",
            &[],
            "2 3.00 2.00",
        ),
        ("Total,Is Cancelled,Paid", "1,1,0,yes 2,2,1,yes 3,4,0,no", &[], "1 1.00 0.00"),
        ("Total,Delivery Status", "1,1,pending 2,2,cancelled", &["outcome"], "1 1.00 0.00"),
        ("Price,Status", "1,1,shipped 1,2,cancelled", &["--skip"], "1 1.00 0.00"),
        ("Order Date,Net Sum", "1,TIME,7.5", &["Net Sum"], "1 7.50 0.00"),
        ("Total,Status", "1,9,good 2,2,back", &["good=counted", "back=credit"], "1 9.00 2.00"),
        ("Total,Answer", "1,1,Approved 2,2,Declined", &["outcome"], "1 1.00 0.00"),
        ("Total,Type", "1,9,REC 2,2,CRED", &["outcome", "counted", "credit"], "1 9.00 2.00"),
        ("Total,is_test", "1,1,0 2,2,1", &[], "1 1.00 0.00"),
        ("Total,Status,Payment Status", "1,2,new,Chargeback", &["refunded"], "1 2.00 2.00"),
        ("Refund ID,Amount", "1,r,7", &["Order Refunded"], "0 0.00 7.00"),
        ("Refund ID,Refund Amount", "1,r,7", &["Order Refunded"], "0 0.00 7.00"),
        ("Qty,Price,Discount", "1,2,40,30", &["item.discount:"], "1 50.00 0.00"),
        ("Qty,Price,Discount", "1,2,40,-30", &["properties.discount"], "1 80.00 0.00"),
        ("Qty,Price,Discount", "1,1,40,30 1,1,40,30", &["order.discount"], "1 50.00 0.00"),
        ("Qty,Price,Discount", "1,1,40,3 1,1,40,4", &["file_discount"], "1 80.00 0.00"),
        ("Qty,Price,Discount", "1,2,40,0.25", &["discount_rate"], "1 60.00 0.00"),
        ("Qty,Price,Rabatt", "1,2,40,10%", &["discount_percent"], "1 72.00 0.00"),
        ("Qty,Price,Discount", "1,2,40,0.00", &[], "1 80.00 0.00"),
        ("Total,Discount", "1,50,30", &[], "1 50.00 0.00"),
        ("Qty,Price,Net Sum", "1,2,40,72", &["item.total"], "1 72.00 0.00"),
        ("Total,Chargeback Sum", "1,80,30 2,5,0", &["refunded:number"], "2 85.00 30.00"),
        ("Total,Refund Date", "1,80,TIME 2,5,", &["refunded:any"], "2 85.00 80.00"),
        ("Total,Cancel Reason", "1,80,late 2,5,", &["cancelled:any"], "1 5.00 0.00"),
        ("Total,Cancel Reason", "1,80,late 2,5,", &["cancel_reason"], "2 85.00 0.00"),
        ("Total,Status,Cancel Reason", "1,80,cancelled,late 2,5,paid,", &[], "1 5.00 0.00"),
        ("Total,Status", "1,80,partially_refunded", &["--value"], "1 80.00 0.00"),
        ("Total", "1,80 CN1,30", &["--skip"], "1 80.00 0.00"),
        ("Total", "1,80 CN1,-30", &[], "1 80.00 30.00"),
        ("Total,Date", "1,80,TIME 2,5,", &["--skip"], "1 80.00 0.00"),
        ("Total,Currency", "1,80,Euro", &["Euro="], "1 80.00 0.00"),
        ("Amount Cents", "1,1250", &[], "1 12.50 0.00"),
        ("Payment ID,Amount", "1,p,1250", &["cents"], "1 12.50 0.00"),
        ("Event Name,Time,Revenue", "1,purchase,TIME,7 ,view,TIME,9", &[], "1 7.00 0.00"),
    ] {
        let table = format!("Customer ID,Order ID,{columns}\nada,{}", rows.replace(' ', "\nada,"));
        let sum = &effect(&table, answers)["orders"]["XXX"];
        let found = format!("{} {} {}", sum["orders"], sum["revenue"], sum["refunded"]);
        assert_eq!(found.replace('"', ""), expected, "{table}");
    }
}

#[test]
fn an_order_that_lacks_a_part_is_a_question() {
    for (table, answer) in [
        ("Email,Order Total,Order Date\na@b.c,5,TIME", "id"),
        ("Order ID,Email,Total\n1,a@b.c,5", "time"),
        ("Order ID,Email,Total,Foo\n1,a@b.c,5,TIME", "time"),
        ("user_id,event_type,revenue\nu,purchase,5", "time"),
        ("Order ID,Email,Order Date\n1,a@b.c,TIME", "amount"),
        ("Order ID,Email,Total,Order Date\n1,a@b.c,5,TIME\n2,a@b.c,,TIME", "amount"),
        ("Order ID,Email,Total,Order Date\n1,a@b.c,5 EUR,TIME\n2,a@b.c,6,TIME", "currency"),
    ] {
        let kind = Some(if table.contains("Order") { Kind::Orders } else { Kind::Events });
        let mut settings = Settings { kind, orders_lack: Vec::new(), ..proposing() };
        let file = open(table, &settings);
        let [question] = file.questions() else { panic!("{table}: {:?}", file.questions()) };
        let flags = &question.choices.last().unwrap().flags;
        assert_eq!(flags.last(), Some(&("--orders-lack", answer.to_owned())), "{table}");
        flags.iter().for_each(|flag| settings.answer(flag).unwrap());
        assert!(open(table, &settings).questions().is_empty(), "{table}");
    }
}

#[test]
fn a_time_of_day_without_an_offset_is_a_question_unless_it_is_a_mere_detail() {
    for table in [
        "Order ID,Email,Total,Order Date\n1,a@b.c,5,WHEN",
        "Email,City,Updated\na@b.c,Bern,WHEN",
        "Ticket ID,Email,Subject,Created\n1,a@b.c,Late,WHEN",
    ] {
        answered(&table.replace("WHEN", "2025-06-01 23:30"), &["--timezone"]);
        answered(&table.replace("WHEN", "2025-06-01"), &[]);
    }
    answered("Email,Name,Last order\na@b.c,Ada,2025-06-01 23:30", &[]);
}

#[test]
fn a_refusal_is_read_or_asked_and_doubt_grants_nothing() {
    for (column, cells, answers, expected) in [
        ("donotContact", "1 0", [].as_slice(), [0, 1]),
        ("No Bulk Emails (User Opt Out)", "1 0", &[], [0, 1]),
        ("Email opt-in (0/1)", "1 0", &[], [1, 1]),
        ("Email blacklisted", "yes no", &[], [0, 1]),
        ("status", "enabled enabled enabled blocklisted", &[], [0, 1]),
        ("Lead Status", "New Do-Not-Contact Cold", &["Cold=\""], [0, 1]),
        ("Status", "confirmed confirmed confirmed unsubscribed", &[], [0, 1]),
        ("Status", "subscribed subscribed unsubscribed gone", &["refused"], [2, 2]),
        ("Subscription Status", "yes no", &["traits."], [0, 0]),
        ("Unsubscribe reason", "noisy n/a", &[":any"], [0, 1]),
        ("Email marketing", "weekly weekly", &["weekly=yes"], [2, 0]),
        ("Email marketing", "weekly daily", &["traits."], [0, 0]),
        ("Mail", "yes no", &["consent."], [1, 1]),
        ("Accepts Marketing,Total Spent", "yes,1 no,0", &["optin."], [1, 0]),
        ("Opt-out", "letter phone fax web", &[":any"], [0, 4]),
        ("Opt-out", "active never", &["active=refused", "never=\""], [0, 1]),
        ("Do not allow Bulk Emails", "Allow Do-Not-Allow", &[], [0, 1]),
        ("Opt-in email,Ne pas contacter", "oui,oui oui,non", &[], [1, 1]),
        ("Order ID,Total,Accepts Marketing", "1,5,yes 2,5,no", &[], [1, 0]),
    ] {
        let rows =
            cells.split(' ').enumerate().map(|(row, cell)| format!("c{row}@b.example,{cell}\n"));
        let table = format!("Email,{column}\n{}", rows.collect::<String>());
        let sum = &effect(&table, answers)["consents"]["email_marketing"];
        assert_eq!(
            ["granted", "refused"].map(|one| sum[one].as_u64().unwrap_or(0)),
            expected,
            "{table}"
        );
    }
    let general = effect("Email,Do not contact\na@b.example,yes", &[]);
    assert_eq!(general["consents"]["marketing"]["refused"], 1);
    let named = Settings { name: "unsubscribes.csv".into(), ..proposing() };
    assert_eq!(open("Email\na@b.example", &named).questions().len(), 1);
}

#[test]
fn a_row_of_a_partial_refund_does_not_refund_the_whole_order() {
    let table = "Refund ID,Order ID,Customer ID,Amount,Status\nr,1,ada,7,refunded";
    assert_eq!(effect(table, &["Order Refunded"])["events"], json!({"Order Refunded": 1}));
}

#[test]
fn a_column_of_whole_refunds_gives_a_partial_one_no_amount() {
    let table = "Order ID,Customer ID,Total,Status,Refund Note\n1,ada,80,partially_refunded,";
    let mut settings = proposing();
    settings.answer(&("--map", "Refund Note=order.refunded:any".to_owned())).unwrap();
    assert!(open(table, &settings).questions()[0].reason.contains("`partially_refunded`"));
}

#[test]
fn a_failed_refund_does_not_cancel_its_order() {
    let table = "Order ID,Customer ID,Total,Status\n1,ada,9,paid\n1,ada,-2,failed";
    assert_eq!(messages(answered(table, &[])).len(), 1);
}

#[test]
fn a_login_is_certain_or_asked() {
    for (table, answers, login) in [
        ("id,Email\n501,a@b.example", [].as_slice(), Value::Null),
        ("id,Name\n501,Ada", &["id=userId"], json!("501")),
        ("Id,Subject,Status,Requester email\n501,Late,Open,a@b.example", &[], Value::Null),
        ("Order,customer,Total,Purchased On\n1,C7,5,TIME", &["customer=userId"], json!("C7")),
        ("Order,Customer ID,Email,Total\n1,0,a@b.example,5", &[], Value::Null),
        ("User ID,Customer ID\n7,8", &["Customer ID"], json!("8")),
        ("User ID,Email\n7,a@b.example\n7,c@b.example\n7,d@b.example", &["traits."], Value::Null),
    ] {
        assert_eq!(messages(answered(table, answers))[0]["userId"], login, "{table}");
    }
    assert!(!open("Name,Agent mail\nAda,a@b.example", &proposing()).questions().is_empty());
}

#[test]
fn secrets_need_a_mapping_by_name() {
    let table = "Email,Password,reset_token,Card Number,Extra,Note,Pin Code\n\
                 a@b.example,plum,t0k,**** 4242,5555555555554444,by 4242 4242 4242 4242,110001";
    let file = answered(table, &[]);
    assert_eq!(file.warnings.all().len(), 5);
    let message = &messages(file)[0];
    let kept = json!({"email": "a@b.example", "note": "by [removed]", "pin_code": "110001"});
    assert_eq!((&message["traits"], &message["context"]), (&kept, &Value::Null));
    let mut settings = proposing();
    settings.answer(&("--map", "Password=traits.word".to_owned())).unwrap();
    assert_eq!(messages(open(table, &settings))[0]["traits"]["word"], "plum");
}

#[test]
fn an_answer_has_its_survey_and_scale() {
    for (columns, answers, expected) in [
        ("How likely are you to recommend us?,Why?", [].as_slice(), json!(["nps", null])),
        ("Score,Comment", &["nps"], json!(["nps", null])),
        ("CSAT,Comment", &["1-10"], json!(["csat", "1-10"])),
        ("Rating,Review", &["0-10"], json!([null, "0-10"])),
    ] {
        let answer = &messages(answered(&format!("Email,{columns}\na@b.example,9,Quick"), answers))
            [0]["properties"];
        assert_eq!(json!([answer["survey"], answer["scale"]]), expected, "{columns}");
        assert_eq!(json!([answer["score"], answer["text"]]), json!([9, "Quick"]), "{columns}");
    }
}

#[test]
fn a_solved_ticket_without_the_time_of_its_opening_is_not_opened_today() {
    let effect = effect("Ticket ID,Email,Subject,Closed At\n1,a@b.example,Late,TIME", &[]);
    assert_eq!(json!([effect["events"], effect["undated"]]), json!([{"Ticket Solved": 1}, 0]));
}

#[test]
fn a_duration_solves_a_ticket() {
    let effect = effect("Ticket ID,Email,Date,Resolution hours\n1,a@b.example,TIME,1.5", &[]);
    assert_eq!(effect["events"]["Ticket Solved"], 1);
    assert_eq!(effect["times"][1], "2025-03-01T11:30:00Z");
}

#[test]
fn the_end_of_a_large_table_is_examined_too() {
    let mut table = "Order,Customer ID,Total,Date,Status,Note\n".to_owned();
    table.extend((0..300).map(|id| format!("{id},ada,1,1/2/2025,paid,{}\n", "-".repeat(4_000))));
    table.push_str("A,ada,1,1/13/2025,lost,\nB,ada,2,1/14/2025,paid,\nB,ada,3,1/14/2025,paid,\n");
    let effect = effect(&table, &["lost=cancelled"]);
    assert_eq!(effect["orders"]["XXX"]["revenue"], "305.00");
    assert_eq!(effect["times"], json!(["2025-01-02T00:00:00Z", "2025-01-14T00:00:00Z"]));
}

/// A header and rows, whose second cell names the customer.
fn generated(random: &mut StdRng) -> Vec<Vec<String>> {
    let shape = random.random_range(0..5);
    let mut lines = vec![
        match shape {
            0 => "id|Email|Newsletter|Status|Points|VIP|Updated",
            1 => "Id|Email|Subject|Status|Created",
            _ => "Order|Email|Date|Status|Shop|Item|Qty|Price|Total",
        }
        .to_owned(),
    ];
    let has_slashes = random.random();
    for id in 0..random.random_range(8..12_usize) {
        let (start, day) = (format!("{id}|c{id}@b.example"), random.random_range(1..=28));
        let date = if has_slashes { format!("{day}/03/2025") } else { format!("2025-03-{day:02}") };
        let prices = [random.random_range(1..50), random.random_range(50..99)];
        let [answer, list, ticket, order] =
            [["yes", "subscribed", "Open", "paid"], ["no", "unsubscribed", "Solved", "refunded"]]
                [id % 2];
        match shape {
            0 => lines.push(format!("{start}|{answer}|{list}|1.2{}|{}|{date}", prices[1], id % 2)),
            1 => lines.push(format!("{start}|Late|{ticket}|{date}")),
            _ => lines.extend(prices.iter().enumerate().map(|(item, price)| {
                let total = match (shape, item) {
                    (2, _) => format!("{price}.00"),
                    (3, 1) => String::new(),
                    _ => format!("{}.00", prices[0] + prices[1]),
                };
                format!("{start}|{date}|{order}|Bern|Cup {item}|1|{price}.00|{total}")
            })),
        }
    }
    lines.iter().map(|line| line.split('|').map(str::to_owned).collect()).collect()
}

#[test]
fn one_changed_cell_changes_no_other_customer_or_stops_the_import() {
    const ODD: &str = "|30|-5|12,5|1,234|1.234|007|n/a|NULL|yes|x|many|cancelled|refund|unsubscribed|\
                       03/13/2025|2025-03-04 10:00|€5|z@b.example|4242424242424242|'1|Total|Email";
    let read = |rows: &[Vec<String>], changed: &str| {
        let lines = rows.iter().map(|row| format!("\"{}\"\n", row.join("\",\"")));
        let file = open(&lines.collect::<String>(), &proposing());
        let mut others = file.questions().is_empty().then(|| messages(file))?;
        others.retain(|one| {
            let email = one["traits"]["email"].as_str().unwrap_or_default();
            email != changed && email.starts_with('c') && email.contains('@')
        });
        Some(others)
    };
    let mut compared = 0;
    for seed in 0..40 {
        let mut random = StdRng::seed_from_u64(seed);
        let rows = generated(&mut random);
        let row = random.random_range(1..rows.len());
        let Some(before) = read(&rows, &rows[row][1]) else { continue };
        assert!(before.len() >= 7, "seed {seed}");
        for column in 0..rows[0].len() {
            let mut changed = rows.clone();
            changed[row][column] = ODD.split('|').choose(&mut random).unwrap().to_owned();
            let Some(after) = read(&changed, &rows[row][1]) else { continue };
            assert!(
                after == before,
                "seed {seed}: {:?}: {:?} was {}",
                changed[row],
                after.first(),
                before[0]
            );
            compared += 1;
        }
    }
    assert!(compared > 200, "only {compared} imports did not stop");
}
