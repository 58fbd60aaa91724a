//! The shape of the values decides where the names of columns say nothing, or too much.

#![allow(clippy::unwrap_used)]

use serde_json::{Value, json};

use crate::file_tests::proposing;
use crate::guess_tests::{answered, effect, messages, open};
use crate::{Kind, Settings};

const MAILER: &str = "email,type,created,campaign\na@example.com,OPEN,TIME,spring\n\
                      a@example.com,UNSUBSCRIBE,TIME,spring\nb@example.com,CLICK,TIME,spring";
const SUBSCRIPTIONS: &str = "subscription_id,customer_id,plan,start_date,end_date,mrr\n\
                             S1,7,Pro,2025-01-05,2025-09-05,40\nS2,8,Basic,2025-02-01,,10\n\
                             S3,7,Basic,2025-10-01,,10";
const CHAT: &str =
    "customer_id,direction,created_at,text\n7,in,TIME,It is loud\n7,out,TIME,Which one?";
const TICKETS: &str =
    "chamado_id,customer_id,data_abertura,status\n1,7,TIME,aberto\n2,8,TIME,fechado";
const PLAIN: &str = "Email,Town,Points\na@example.com,Bern,7\nb@example.com,Ulm,3";

fn warnings(table: &str, answers: &[&str]) -> String {
    let mut file = answered(table, answers);
    file.preview(true).unwrap();
    file.warnings.all().join("\n")
}

fn with_flags(flags: &[(&str, &str)]) -> Settings {
    let mut settings = proposing();
    flags.iter().for_each(|(flag, value)| settings.answer(&(flag, (*value).to_owned())).unwrap());
    settings
}

#[test]
fn a_table_of_no_known_kind_is_a_question_unless_it_looks_like_contacts() {
    let orders =
        "pedido,nome,email,data,valor\nP1,Ana,a@b.example,TIME,9.90\nP2,Rui,r@b.example,TIME,5.00";
    for (table, kind) in [
        (MAILER, Kind::Mailings),
        (SUBSCRIPTIONS, Kind::Subscriptions),
        (CHAT, Kind::Conversations),
    ] {
        assert_eq!(answered(table, &[]).proposal.unwrap().kind, Some(kind), "{table}");
    }
    for table in [TICKETS, orders] {
        let proposal = open(table, &proposing()).proposal.unwrap();
        assert_eq!((proposal.kind, proposal.questions.len()), (None, 1), "{table}");
        assert!(
            open(table, &with_flags(&[("--kind", "contacts")])).proposal.unwrap().kind.is_some()
        );
    }
    for table in [
        PLAIN,
        "Email,Town\na@b.example,Bern\na@b.example,bern\na@b.example,",
        "Name,Email,Town\nAda Hale,home@b.example,Bern\nOtto Lind,home@b.example,Ulm",
        "customer_id,signup_date,monthly_charges\n7,2025-01-01,29.85\n8,2025-01-02,56.95",
        "id,email,created_at\n1,a@b.example,TIME\n2,b@b.example,TIME",
    ] {
        assert_eq!(answered(table, &[]).proposal.unwrap().kind, Some(Kind::Contacts), "{table}");
    }
}

#[test]
fn a_few_repeated_customers_in_a_long_list_are_a_warning() {
    let rows = String::from_iter((0..60).map(|row| format!("c{row}@b.example,Bern\n")));
    let text = warnings(&format!("Email,Town\n{rows}c1@b.example,Ulm"), &[]);
    assert!(text.contains("lines 3 and 62 have one customer, but differ in `Town`"), "{text}");
}

#[test]
fn the_opt_out_in_the_log_of_a_mailer_is_not_lost() {
    assert_eq!(effect(MAILER, &[])["events"]["Unsubscribed"], 1);
    let unknown = MAILER.replace("OPEN", "zak").replace("CLICK", "zek");
    assert_eq!(effect(&unknown, &["events", "type=event"])["events"]["Unsubscribed"], 1);
    let consents = &effect(&unknown, &["contacts", "optout"])["consents"];
    assert_eq!(consents["email_marketing"], json!({"granted": 0, "refused": 1}));
}

/// The table with names that mean nothing.
fn renamed(table: &str) -> String {
    let (header, rows) = table.split_once('\n').unwrap();
    let delimiter = if header.contains(';') { ";" } else { "," };
    let names = (0..header.split(delimiter).count() as u8).map(|index| {
        format!("zq{}{}", char::from(b'a' + index / 26), char::from(b'a' + index % 26))
    });
    format!("{}\n{rows}", Vec::from_iter(names).join(delimiter))
}

#[test]
fn nonsense_names_give_the_same_effect_or_a_question() {
    // Relative to the crate at run time, because clones can share this program.
    let paths = std::fs::read_dir("../../../tests/imports").unwrap().map(|one| one.unwrap().path());
    let files = paths.filter(|path| path.extension().is_some_and(|ending| ending == "csv"));
    let mut tables = Vec::from_iter(files.map(|path| std::fs::read_to_string(path).unwrap()));
    tables.extend([MAILER, SUBSCRIPTIONS, CHAT, TICKETS, PLAIN].map(str::to_owned));
    let mut unasked = 0;
    for table in &tables {
        let nonsense = renamed(table);
        let mut file = open(&nonsense, &proposing());
        // The answer to the question of the identifier must not end all doubt.
        let first = file.questions().first().filter(|one| one.reason.contains("an identifier"));
        if let Some((flag, value)) =
            first.and_then(|one| one.choices.first()?.flags.first()).cloned()
        {
            file = open(&nonsense, &with_flags(&[(flag, &value)]));
        }
        if file.questions().is_empty() {
            assert_eq!(json!(file.preview(true).unwrap().effect), effect(table, &[]), "{table}");
            unasked += 1;
        }
    }
    assert!(unasked > 0, "a plain list needs no question");
}

#[test]
fn an_id_of_any_name_is_offered_as_a_login_only_among_contacts() {
    assert_eq!(
        messages(answered("zq,Town\nK-1,Ulm\nK-2,Bern", &["zq=userId"]))[0]["userId"],
        "K-1"
    );
    let tickets = open("Ticket ID,Subject\nT1,Lid\nT2,Cup", &proposing());
    assert!(tickets.questions()[0].choices.is_empty());
}

#[test]
fn an_unused_column_that_looks_like_more_is_named() {
    for (name, cells, expected) in [
        ("asiakas_id", "501 502", "`asiakas_id` looks like an id"),
        ("zq", "K-1 K-2", "`zq` looks like an id"),
        ("zq", "9.90 12.00", "`zq` looks like an amount"),
        ("zq", "ja nein", "yes and no in `zq`"),
        ("zq", "Bern Ulm", ""),
        ("zq", "41 27", ""),
        ("Zip", "01970 10115", ""),
        ("Owner", "x@b.example y@b.example", ""),
    ] {
        let (one, two) = cells.split_once(' ').unwrap();
        let text = warnings(&format!("email,{name}\na@b.example,{one}\nb@b.example,{two}"), &[]);
        assert!(
            text.contains(expected) && text.is_empty() == expected.is_empty(),
            "{name}: {text}"
        );
    }
}

#[test]
fn rows_that_can_be_one_order_raise_the_question_of_its_id() {
    let table = |ids: [&str; 3]| {
        let [one, two, three] = ids;
        format!(
            "zq,Email,Date,Product,Price\n{one},a@b.example,TIME,Cup,2\n\
                 {two},a@b.example,TIME,Pot,3\n{three},b@b.example,TIME,Cup,2"
        )
    };
    let orders = |table: &str, answers| effect(table, answers)["orders"]["XXX"]["orders"].clone();
    assert_eq!(orders(&table(["71", "71", "72"]), &["order_id"]), 2);
    assert_eq!(orders(&table(["71", "71", "72"]), &["properties.zq"]), 3);
    assert_eq!(orders(&table(["S1", "S1", "S1"]), &["--orders-lack"]), 3, "the id of a shop");
    assert_eq!(orders(&table(["A1", "A2", "A3"]), &["zq=properties.order_id"]), 3);
    let french = "id_commande,id_client,quantite,montant,date_commande,statut\n\
                  1,7,1,5,TIME,livré\n1,7,1,6,TIME,livré\n2,7,1,8,TIME,en_cours\n3,8,1,9,TIME,retourné";
    assert_eq!(orders(french, &[]), 3);
}

#[test]
fn all_values_of_a_status_are_one_question() {
    let table = "Order ID,Customer ID,Total,Status\n1,u,1,zak\n2,u,2,paid\n3,u,4,zek\n4,u,8,zik";
    let file = open(table, &proposing());
    let [question] = file.questions() else { panic!("{:?}", file.questions()) };
    assert_eq!(question.values(), ["zak", "zek", "zik"]);
    let mut settings = proposing();
    for (value, meaning) in [("zak", "counts"), ("zek", "cancelled"), ("zik", "leave")] {
        let choice = question.choices_of(Some(value)).find(|one| one.label.contains(meaning));
        choice.unwrap().flags.iter().for_each(|flag| settings.answer(flag).unwrap());
    }
    let mut file = open(table, &settings);
    assert!(file.questions().is_empty());
    assert_eq!(json!(file.preview(true).unwrap().effect)["orders"]["XXX"]["revenue"], "3.00");
}

#[test]
fn a_column_of_few_values_is_no_identifier() {
    for (cells, is_identifier) in [
        (["Gold", "Gold", "Silver"], false),
        (["Yes", "No", "No"], false),
        (["1", "0", "1"], false),
        (["Tier 1", "Tier 1", "Tier 1"], false),
        (["K1", "K2", "K2"], true),
    ] {
        let [one, two, three] = cells;
        let table = format!(
            "Email,Loyalty Card\na@b.example,{one}\nb@b.example,{two}\nc@b.example,{three}"
        );
        let first = &messages(answered(&table, &[]))[0];
        assert_eq!(first["context"]["externalIds"].is_array(), is_identifier, "{table}");
        assert_eq!(first["traits"]["loyalty_card"].is_null(), is_identifier, "{table}");
    }
}

#[test]
fn a_phone_gets_the_calling_code_of_its_row() {
    for (name, country, phone, answers, expected) in [
        ("Country Code", "+44", "2079460958", [].as_slice(), "+442079460958"),
        ("Calling Code", "44.0", "020 7946 0958 ext. 12", &[], "+442079460958 x12"),
        ("Calling Code", "44", "442079460958", &[], "+442079460958"),
        ("Calling Code", "0039", "06 6988 4857", &[], "+390669884857"),
        ("Calling Code", "+44", "+1 202 555 0142", &[], "+1 202 555 0142"),
        ("Phone Country", "GB", "020 7946 0958", &[], "+442079460958"),
        ("zq", "+44", "2079460958", &["phone.country"], "+442079460958"),
        ("Country Code", "44", "2079460958", &["phone.country"], "+442079460958"),
        ("Country", "GB", "07400 123456", &[], "+447400123456"),
        ("Billing Country", "United Kingdom", "07400 123456", &[], "+447400123456"),
        ("Land", "Österreich", "0664 1234567", &[], "+436641234567"),
        ("Country", "DEU", "0171 2345678", &[], "+491712345678"),
        ("Country", "n/a", "2025550142", &[], "2025550142"),
        ("Country", "GB", "2025550142", &["phone.country=-"], "2025550142"),
        ("Country", "GB", "07700 900123", &["country_column"], "+447700900123"),
        ("Country", "Inglaterra", "07400 123456", &["phone.country=-"], "07400 123456"),
    ] {
        let table = format!("Name,Phone,{name}\nIda,{phone},{country}");
        assert_eq!(messages(answered(&table, answers))[0]["traits"]["phone"], expected, "{table}");
    }
    let two = "Phone,Phone country code,Mobile,Mobile country code\n2025550142,+1,7400123456,+44";
    assert_eq!(messages(answered(two, &["phone.country=-"]))[0]["traits"]["phone"], "2025550142");
    let first = &messages(answered("Phone,Country\n07400 123456,GB", &[]))[0];
    assert_eq!(first["traits"], json!({"phone": "+447400123456", "country": "GB"}));
    let first = &messages(answered("Phone,Mobile,Dial code\n2079460958,7400123456,+44", &[]))[0];
    assert_eq!(first["context"]["externalIds"][0]["id"], "+447400123456");
    assert_eq!(first["traits"]["dial_code"], "+44");
}

#[test]
fn names_and_phones_are_known_in_further_languages() {
    for (table, expected) in [
        ("nome,telefone\nAna Reis,912345678", json!({"name": "Ana Reis", "phone": "912345678"})),
        (
            "nombre,apellido,customer_id\nAna,Ruiz,7",
            json!({"firstName": "Ana", "lastName": "Ruiz"}),
        ),
        ("nombre,customer_id\n3,7", json!({"nombre": 3})),
    ] {
        assert_eq!(messages(answered(table, &[]))[0]["traits"], expected);
    }
}

fn explicit(table: &str) -> Vec<Value> {
    messages(open(table, &Settings { proposes: false, ..proposing() }))
}

#[test]
fn an_id_loses_its_point_and_its_message_keeps_its_id() {
    let table = "userId,event,groupId,properties.order_id,item.sku,item.name,order.shipped\n\
                 u,Order Completed,9.0,1001.0,5.0,2.0,TIME";
    let [order, shipped] = &explicit(table)[..] else { panic!() };
    let properties = json!({"order_id": "1001", "products": [{"sku": "5", "name": "2.0"}]});
    assert_eq!((&order["properties"], &order["groupId"]), (&properties, &json!("9")));
    assert_eq!(shipped["properties"]["order_id"], "1001");
    assert_eq!(
        [&order["messageId"], &shipped["messageId"]],
        ["line-ab284aa8b35f1dc3d153fbb5f27f4eeb", "line-6fd30070bdd34061ed33ee650dfc489f"]
    );
    let tickets = "Ticket ID,Email,Subject\n8.0,a@b.example,Lid";
    assert_eq!(messages(answered(tickets, &[]))[0]["properties"]["ticket_id"], "8");
    assert!(warnings(tickets, &[]).contains("ids such as `8.0` are read without `.0`"));
}

#[test]
fn the_wait_for_the_first_reply_is_a_duration() {
    for (name, cell, answers, expected) in [
        ("first_response_time_minutes", "12", [].as_slice(), "10:12:00"),
        ("First Response Time (hrs)", "1.5", &[], "11:30:00"),
        ("First response time (in hrs)", "00:12:30", &[], "10:12:30"),
        ("Time to first reply (seconds)", "36000", &[], "20:00:00"),
        ("First Response Time", "12", &["reply_minutes"], "10:12:00"),
    ] {
        let table = format!(
            "ticket_id,customer_id,subject,created_at,closed_at,{name}\n\
             T8,70,Lid,TIME,2025-03-03T10:00:00Z,{cell}"
        );
        let reply = &messages(answered(&table, answers))[1];
        assert_eq!(reply["event"], "Ticket Replied", "{name}");
        assert_eq!(reply["timestamp"], format!("2025-03-01T{expected}Z"), "{name}");
    }
    let table = "ticket_id,customer_id,subject,created_at,closed_at\nT8,70,Lid,TIME,TIME";
    assert!(warnings(table, &[]).contains("the first response of solved tickets is unknown"));
}

#[test]
fn a_ticket_that_is_solved_at_an_unknown_time_is_not_solved_at_once() {
    let table = "userId,event,timestamp,properties.ticket_id,properties.subject,ticket.status\n\
                 u,Ticket Opened,TIME,T8,Lid,solved";
    let [solved] = &explicit(table)[..] else { panic!() };
    assert_eq!([&solved["event"], &solved["properties"]["subject"]], ["Ticket Solved", "Lid"]);
    assert_eq!(
        solved["messageId"], "line-b99e27d9df50663cecfb14099d79534c",
        "the id of the solution"
    );
}
