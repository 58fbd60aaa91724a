//! Whole files with their settings, up to the messages.

#![allow(clippy::unwrap_used)]

use std::io::{Cursor, Write};

use acquaint_api::experience::MEMBERS_CSV_HEADER;
use acquaint_api::experience::spreadsheet::escaped;
use serde_json::{Value, json};
use zip::write::SimpleFileOptions;

use crate::error::Error;
use crate::file::File;
use crate::order_part::OrderPart;
use crate::settings::{Format, Settings};

fn plain() -> Settings {
    Settings { name: "list.csv".into(), ..Settings::default() }
}

/// The settings of `--auto`. Most tables of the tests leave out the times of their orders.
pub(crate) fn proposing() -> Settings {
    Settings { proposes: true, orders_lack: vec![OrderPart::Time], ..plain() }
}

fn open(content: impl AsRef<[u8]>, settings: Settings) -> Result<File, Error> {
    File::open(&settings, Box::new(Cursor::new(content.as_ref().to_vec())))
}

/// The messages, and the details of rejects.
fn read(content: impl AsRef<[u8]>, settings: Settings) -> Vec<Value> {
    let items = open(content, settings).unwrap().lines.map(|item| match item.unwrap() {
        Ok(entry) => serde_json::from_str(&entry.json).unwrap(),
        Err(reject) => reject.detail.into(),
    });
    items.collect()
}

fn auto(content: impl AsRef<[u8]>) -> Vec<Value> {
    read(content, proposing())
}

/// The flags, the questions, and the warnings.
fn proposal(content: &str) -> [String; 3] {
    let file = open(content, proposing()).unwrap();
    let flags = file.words().join(" ").replace("--map ", "");
    let questions = format!("{:?}", file.proposal.unwrap().questions);
    [flags, questions, file.warnings.all().join("\n")]
}

#[test]
fn columns_get_targets_by_their_names_and_types_by_their_values() {
    for (text, expected) in [
        ("Kunden-Nr.;E-Mail\n4711;a@b.c\n", "--delimiter ; Kunden-Nr.=userId E-Mail=traits.email"),
        ("id,Customer ID\n1,2\n", "id=traits.id Customer ID=userId"),
        ("Phone 1,Phone 2\n1,2\n", "Phone 1=traits.phone Phone 2=traits.phone"),
        ("Name,Vorname\nHale,Ada\n", "Name=traits.lastName Vorname=traits.firstName"),
        ("name,type\nAda Hale,retail\n", "name=traits.name type=traits.type"),
        ("dob\n19840506\n", "dob=traits.birthday:date"),
        ("Geburtsdatum\nunbekannt\n", "Geburtsdatum=traits.geburtsdatum"),
        (
            "VIP,Rang,Sex\noui,1,F\nnon,0,F\n",
            "VIP=traits.vip:bool Rang=traits.rang:number Sex=traits.sex",
        ),
        ("PLZ\n80331\n", "PLZ=traits.plz"),
        ("Ort,Ort\na,b\n", "Ort=traits.ort Ort#2=traits.ort_2"),
        ("userId\tNotiz\n1\tx\n", "--delimiter tab Notiz=traits.notiz"),
        ("a,,b\n1,2,3\n", "a=traits.a:number =- b=traits.b:number"),
        ("\"a;b\",c=d\nv,w\n", "a;b=traits.a_b c=d=traits.c_d"),
        ("userId,n\na,1\nb,2\nc,many\n", "--odd-cells keep n=traits.n:number"),
        ("Email\na@b.example; c@d.example\n", "Email=traits.email:list"),
        ("", ""),
    ] {
        assert_eq!(proposal(text)[0], expected, "{text}");
    }
}

#[test]
fn one_value_decides_for_the_whole_file_or_the_user_does() {
    let (flags, missing, warnings) = (0, 1, 2);
    for (row, part, expected) in [
        ("1.234;12,50", flags, "--decimal ,"),
        ("1,234;1,234.50", flags, "--decimal ."),
        ("1,234;x", missing, "--decimal"),
        ("1.234;x", missing, "--decimal"),
        ("05/10/2025;31/10/2025", flags, "--date-order dmy"),
        ("05/10/2025;10/31/2025", flags, "--date-order mdy"),
        ("05/10/2025;x", missing, "--date-order"),
        ("31/10/2025;10/31/2025", missing, "--date-order"),
        ("31.10.2025 14:05;x", warnings, "UTC is assumed"),
    ] {
        let found = proposal(&format!("id;a;b\n1;{row}\n"));
        assert!(found[part].contains(expected), "{row}: {found:?}");
    }
    assert!(proposal("Name\nAda\n")[missing].contains("an identifier"));
    assert!(proposal("a@b.example,Ada\nc@d.example,Cy\n")[missing].contains("a header"));
}

#[test]
fn a_consent_has_its_polarity_or_is_a_question() {
    for (names, cells, expected) in [
        ("Newsletter", "ja", json!({"newsletter": true})),
        ("Newsletter (yes/no)", "yes", json!({"newsletter": true})),
        ("Newsletter abgemeldet", "ja", json!({"newsletter": false})),
        ("No newsletter", "x", json!({"newsletter": false})),
        ("Newsletter,Unsubscribed", "yes,yes", json!({"newsletter": false})),
        ("SMS_Opt_In__c", "1.0", json!({"sms_marketing": true})),
        (
            "HASOPTEDOUTOFEMAIL,DONOTCALL",
            "1,1",
            json!({"email_marketing": false, "phone_marketing": false}),
        ),
        ("Do not email", "false", Value::Null),
        ("Status", "Unsubscribed", json!({"email_marketing": false})),
        ("Email consent withdrawn", "true", json!({"email_marketing": false})),
        (
            "Newsletter,Opt-in date,Created",
            "no,2020-01-01,2020-01-01",
            json!({"newsletter": false}),
        ),
    ] {
        let message = &auto(format!("id,{names}\n1,{cells}\n"))[0];
        assert_eq!(message["context"]["consent"]["categoryPreferences"], expected, "{names}");
        assert_eq!(message["timestamp"], Value::Null, "{names}");
    }
    for text in ["id,Newsletter\n1,weekly\n", "id,Not unsubscribed\n1,yes\n"] {
        assert!(proposal(text)[1].contains("looks like a"), "{text}");
    }
    let inverted = read("userId,consent.ads:inverted\n1,no\n", plain());
    assert_eq!(inverted[0]["context"]["consent"]["categoryPreferences"]["ads"], true);
}

#[test]
fn what_surrounds_a_table_changes_no_message() {
    let table = "Company,Email,Spent\nTotal,a@b.example,1.5\nMühle,c@d.example,2\n";
    let clean = auto(table);
    assert_eq!(clean.len(), 2);
    assert_eq!(auto("Spent,Customer ID\n1,7\n1,Total\n").len(), 1);
    for text in [
        format!("Customers, October\nDate,2025-10-31\nBy,me@b.example\n,,\n{table}"),
        format!("sep=;\n{}", table.replace(',', ";")),
        format!("{table}Grand Total (2 records),,3.5\nExported by Ada,,\n"),
        table.replace("Mühle", "Subtotal,,1.5\nCompany,Email,Spent\nMühle"),
    ] {
        assert_eq!(auto(&text), clean, "{text}");
    }
    assert_eq!(auto(table.chars().map(|one| one as u8).collect::<Vec<u8>>()), clean);
}

#[test]
fn equal_events_count_and_the_first_keeps_its_id() {
    let lines =
        read("{}\n{\"a\":NaN}\n{}\n{}", Settings { format: Some(Format::Ndjson), ..plain() });
    let rows = read("userId,event\nu,Bought\nv,Bought\nu,Bought\nu,Bought\n", plain());
    assert_eq!(lines[0]["messageId"], "line-44136fa355b3678a1146ad16f7e8649e");
    for messages in [lines, rows] {
        let ids = messages.iter().map(|one| one["messageId"].as_str().unwrap());
        assert_eq!(ids.collect::<std::collections::BTreeSet<_>>().len(), 4);
    }
}

#[test]
fn an_order_has_its_total_once() {
    for (columns, rows, expected) in [
        ("Qty,Price", "1,u,Cup,3,0.1\n2,u,Pot,1,7\n1,u,Pot,1,7", vec![7.0, 7.3]),
        ("Qty,Price", "1,u,Cup,1,2\n,,Pot,1,7", vec![9.0]),
        ("Price,Total", "1,u,Cup,2,10\n1,u,Pot,7,10", vec![10.0]),
        ("Price,Total", "1,u,Cup,2,10\n1,,Pot,7,", vec![10.0]),
        ("Price,Total", "1,u,Cup,2,2\n1,u,Mug,2,2", vec![4.0]),
        ("Price", &"1,u,Cup,2\n".repeat(2_000), vec![4_000.0]),
    ] {
        let orders = auto(format!("Order ID,Customer ID,Product,{columns}\n{rows}"));
        let totals = orders.iter().map(|one| one["properties"]["revenue"].as_f64().unwrap());
        assert_eq!(totals.collect::<Vec<_>>(), expected, "{rows}");
    }
    let mixed = auto("Order ID,Customer ID,Price\n1,u,2\n1,v,2\n");
    assert!(mixed[0].as_str().unwrap().contains("differ in `userId`"));
}

#[test]
fn text_in_our_files_is_no_formula_and_returns_unchanged() {
    for text in ["=1+2", "'=1", "''@a", "-x", "+1 202", "007", "1E5", "'t Hooft", "a;=b", "NULL"] {
        let mut lines = open(format!("userId,traits.a,traits.n:number\nu,{text},many\n"), plain())
            .unwrap()
            .lines;
        let kept = lines.keep_rows().unwrap();
        let rejects = kept.header() + &kept.row(&lines.next().unwrap().unwrap().unwrap_err());
        assert!(!rejects.split(',').any(|cell| cell.starts_with(['=', '+', '-', '@', '0'])));
        assert_eq!(read(rejects.replace("many", "7"), plain())[0]["traits"]["a"], text);
        let members = format!("{MEMBERS_CSV_HEADER}pf_a,u,,\"{}\",\r\n", escaped(text));
        assert_eq!(auto(members)[0]["traits"], json!({"name": text}));
    }
}

fn archive(parts: &[(&str, &str)]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in parts {
        archive.start_file(*name, SimpleFileOptions::default().compression_level(Some(1))).unwrap();
        archive.write_all(text.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

#[test]
fn a_workbook_gives_the_messages_of_its_table() {
    let book = include_bytes!("../../../../tests/imports/workbook.xlsx");
    let table = "Customer ID,Note,Birthday,Spent,Newsletter\n4711,\"two\nlines\",1984-05-16,0.3,no\n4712,,,7,\n";
    assert_eq!(auto(book), auto(table));
    let lines = open(book, proposing()).unwrap().lines.map(|item| item.unwrap().unwrap().line);
    assert_eq!(lines.collect::<Vec<_>>(), [5, 6]);
    let two = archive(&[("a.csv", "id\n1"), ("b.csv", table)]);
    assert_eq!(
        read(&two, Settings { sheet: Some("b.csv".to_owned()), ..proposing() }),
        auto(table)
    );
    let large = archive(&[("xl/sharedStrings.xml", &" ".repeat(257 << 20))]);
    for (content, settings, expected) in [
        (
            &book[..],
            Settings { sheet: Some("x".to_owned()), ..plain() },
            "expected Cover, Customers",
        ),
        (&book[..900], plain(), "cannot read the workbook"),
        (&two, plain(), "choose with --sheet from a.csv, b.csv"),
        (&large, plain(), "exceeds limit 256 MiB"),
    ] {
        let error = open(content, settings).err().unwrap().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

/// The content of an `.ods` file: a small table, and then these rows.
pub(crate) fn ods_content(rows: &str) -> String {
    let cell = |text: &str| {
        format!(
            r#"<table:table-cell office:value-type="string"><text:p>{text}</text:p></table:table-cell>"#
        )
    };
    let table = [["Customer ID", "Note"], ["4711", "a&amp;b"]]
        .map(|row| format!("<table:table-row>{}</table:table-row>", row.map(cell).concat()));
    format!(
        r#"<office:document-content><office:body><office:spreadsheet><table:table table:name="Customers">{}{rows}</table:table></office:spreadsheet></office:body></office:document-content>"#,
        table.concat()
    )
}

#[test]
fn the_repetitions_of_an_ods_file_are_limited() {
    let ods = |rows: &[(u64, &str)]| {
        let rows = rows.iter().map(|(count, cells)| {
            format!(
                r#"<table:table-row table:number-rows-repeated="{count}">{cells}</table:table-row>"#
            )
        });
        archive(&[
            ("mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
            ("META-INF/manifest.xml", "<manifest:manifest/>"),
            ("content.xml", &ods_content(&rows.collect::<String>())),
        ])
    };
    // Spreadsheets fill a styled sheet with empty cells up to its end.
    let gap = r#"<table:table-cell table:style-name="a" table:number-columns-repeated="1000"/>"#;
    assert_eq!(auto(ods(&[(1_048_574, gap)])), auto("Customer ID,Note\n4711,a&b\n"));

    let stray = format!(r#"{gap}<table:table-cell office:value-type="float" office:value="1"/>"#);
    let long = r#"<table:table-cell office:value-type="string"><text:p><text:s text:c="30000"/></text:p></table:table-cell>"#;
    for (content, expected) in [
        (ods(&[(90_000, gap), (1, &stray)]), "row 90003, column 1001, its number of cells exceeds"),
        (ods(&[(1_000_000, long)]), "exceeds limit 256 MiB"),
    ] {
        let error = open(content, plain()).err().unwrap().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_delivery_is_a_further_message_and_stays_a_property() {
    for (cell, property, time) in [
        ("2025-03-04", "2025-03-04", json!("2025-03-04T00:00:00Z")),
        ("2025-03-04 09:30", "2025-03-04T09:30:00Z", json!("2025-03-04T09:30:00Z")),
        ("lost", "lost", Value::Null),
    ] {
        let messages = json!(auto(format!(
            "Order ID,Customer ID,Total,Date,Delivered At\n\
             1,ada,5,2025-03-01T10:00:00Z,2025-03-02\n2,ada,5,2025-03-01T10:00:00Z,{cell}\n"
        )));
        assert_eq!(messages[1]["event"], "Order Delivered");
        assert_eq!(messages[2]["properties"]["delivered_at"], property);
        assert_eq!(messages[3]["timestamp"], time);
    }
}

#[test]
fn vendor_ids_change_no_derived_id() {
    let rows = "'7001,ann@x.example,yes,\n7.1E+12,bob@x.example,yes,\n";
    let flags = ["Customer ID=traits.no", "Email=traits.email", "Accepts Marketing=-"];
    let with = |last: &str, more: &[&str]| {
        let mut settings = plain();
        for flag in flags.iter().chain(&[format!("{last}=-").as_str()]).chain(more) {
            settings.answer(&("--map", (*flag).to_owned())).unwrap();
        }
        read(format!("Customer ID,Email,Accepts Marketing,{last}\n{rows}"), settings)
    };
    let mut shopify = with("Total Spent", &[]);
    let context = shopify[0].as_object_mut().unwrap().remove("context").unwrap();
    assert_eq!(context["externalIds"][0]["id"], "shopify:7001");
    assert_eq!(shopify, with("Other", &[]));
    assert!(with("Total Spent", &["Customer ID=-"])[0]["context"].is_null());

    let mapped = with("Other", &["Customer ID=vendor.intercom"]);
    assert_eq!(mapped[0]["context"]["externalIds"][0]["id"], "intercom:7001");
    assert!(mapped[1]["context"].is_null());
}

#[test]
fn a_table_in_any_encoding_gives_its_names() {
    let first_names = |messages: Vec<Value>| -> Vec<Value> {
        messages.iter().map(|message| message["traits"]["firstName"].clone()).collect()
    };
    for (label, names) in [
        ("windows-1250", ["Łukasz", "Małgorzata", "Michał"]),
        ("windows-1252", ["Jürgen", "François", "Zoë"]),
        ("windows-1251", ["Людмила", "Сергей", "Наталья"]),
        ("shift_jis", ["さくら", "太郎", "ひろし"]),
        ("utf-8", ["Łukasz", "さくら", "Zoë"]),
    ] {
        let encoding = crate::encoding_of(label).unwrap();
        let [a, b, c] = names;
        let text = format!("userId,traits.firstName\na,{a}\nb,{b}\nc,{c}\n");
        let (bytes, ..) = encoding.encode(&text);
        let named = Settings { encoding: Some(encoding), ..plain() };
        assert_eq!(first_names(read(&bytes, named.clone())), names, "{label} by its name");
        assert_eq!(first_names(auto(&bytes)), names, "{label} by a guess");
        let file = open(&bytes, proposing()).unwrap();
        assert!(file.questions().is_empty(), "{label}");
        let words = file.words().join(" ");
        assert_eq!(words.contains(&format!("--encoding {label}")), label != "utf-8", "{words}");
        let marked = format!("\u{feff}{text}");
        assert_eq!(
            first_names(read(marked.as_bytes(), named.clone())),
            names,
            "UTF-8, not {label}"
        );
        let big_endian = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_be_bytes));
        assert_eq!(first_names(read(big_endian, named)), names, "a mark precedes {label}");
    }
    assert!(crate::encoding_of("klingon").unwrap_err().starts_with("unknown encoding"));
}

#[test]
fn damaged_utf8_is_a_question_and_no_code_page() {
    let damaged = b"userId,traits.city\na,Z\xfcrich\nb,K\xc3\xb6ln\n";
    for (label, expected) in [("utf-8", ["Köln"].as_slice()), ("latin1", &["Zürich", "KÃ¶ln"])]
    {
        let file = open(damaged, proposing()).unwrap();
        assert_eq!(file.questions()[0].choices[0].flags, [("--encoding", "utf-8".to_owned())]);
        let mut settings = proposing();
        settings.answer(&("--encoding", label.to_owned())).unwrap();
        let file = file.reopen(&settings).unwrap();
        assert!(file.questions().is_empty(), "{label}");
        let sent = crate::guess_tests::messages(file);
        let cities = sent.iter().map(|one| one["traits"]["city"].as_str().unwrap());
        assert_eq!(Vec::from_iter(cities), expected);
    }
}

#[test]
fn text_that_cannot_be_read_names_its_cause() {
    let damaged = b"\xef\xbb\xbfuserId,traits.city\na,Z\xfcrich\nb,K\xc3\xb6ln\n";
    let messages = auto(damaged);
    assert!(messages[0].as_str().unwrap().contains("--encoding"), "{messages:?}");
    assert_eq!(messages[1]["traits"]["city"], "Köln");
    let unmarked = Vec::from_iter("userId\na\n".encode_utf16().flat_map(u16::to_le_bytes));
    for bytes in [&unmarked[..], b"\xff\xfe\0\0a\0\0\0\n\0\0\0"] {
        let error = open(bytes, plain()).err().unwrap().to_string();
        assert!(error.contains("--encoding utf-16le"), "{error}");
    }
    let named = Settings { encoding: crate::encoding_of("utf-16le").ok(), ..plain() };
    assert_eq!(read(unmarked, named)[0]["userId"], "a");
}
