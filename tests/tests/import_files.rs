//! The exports in `tests/imports` become the right customers with `--auto`, and only once.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions, repository};
use serde_json::{Value, json};

fn import(server: &Server, file: &str, flags: &[&str]) -> Value {
    let mut command = server.command();
    command.current_dir(server.dir()).args(["import", file, "--json"]).args(flags);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{file}: {output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

fn import_text(server: &Server, file: &str, text: &str) -> Value {
    std::fs::write(server.dir().join(file), text).unwrap();
    import(server, file, &["--auto"])
}

async fn profile(server: &Server, key: &str) -> Value {
    let (status, profile) = server.get(&format!("/v1/profiles/{key}")).await;
    assert_eq!(status, 200, "{key}: {profile}");
    profile
}

async fn consents(server: &Server, name: &str) -> Value {
    let profile = profile(server, &format!("email:{name}@example.com")).await;
    let all = profile["consents"].as_array().into_iter().flatten();
    all.map(|one| (one["purpose"].as_str().unwrap(), one["granted"].clone())).collect()
}

#[tokio::test]
async fn exports_of_other_systems_import_as_they_are_saved() {
    let server = Server::start(&ServerOptions::default()).await;
    for entry in std::fs::read_dir(repository().join("tests/imports")).unwrap() {
        let file = entry.unwrap().path().display().to_string();
        let mut flags = vec!["--auto"];
        let preview = import(&server, &file, &["--dry-run"]);
        for answer in [["--date-order", "mdy"], ["--timezone", "UTC"]] {
            if preview["missing"].to_string().contains(answer[0]) {
                let stopped = server.command().args(["import", &file, "--auto"]).output().unwrap();
                assert_eq!(stopped.status.code(), Some(2), "{file}");
                flags.extend(answer);
            }
        }
        // HubSpot has a column for each type of subscription.
        if file.ends_with("/hubspot.csv") {
            let stopped = server.command().args(["import", &file, "--auto"]).output().unwrap();
            assert_eq!(stopped.status.code(), Some(2), "{file}");
            flags.extend(["--new-purpose", "email_one_one"]);
        }
        if file.ends_with("/shopify-customers.csv") {
            flags.extend(["--map", "Accepts Email Marketing=consent.email_marketing"]);
            flags.extend(["--map", "Accepts SMS Marketing=consent.sms_marketing"]);
        }
        if file.ends_with("/stripe-payments.csv") {
            flags.extend(["--map", "id=properties.order_id"]);
        }
        // Its column `Newsletter` is a question once another file has granted `email_marketing`.
        if file.ends_with("/workbook.xlsx") {
            flags.extend(["--new-purpose", "newsletter"]);
        }
        let first = import(&server, &file, &flags);
        let printed = first["arguments"].as_array().unwrap();
        let printed: Vec<&str> = printed.iter().map(|flag| flag.as_str().unwrap()).collect();
        let again = import(&server, &file, &printed);
        assert_eq!([&again["accepted"], &again["further"]], [0, 0], "{file}");
    }
    let (yes, no) = (json!({"email_marketing": true}), json!({"email_marketing": false}));
    let ada = json!({"email_marketing": true, "sms_marketing": false, "phone_marketing": false,
        "email_one_one": false});
    for (names, expected) in [
        ("ada", ada),
        ("gwen ines xeno alba dirk", yes),
        // Cleo has the number at which Ada refuses calls.
        ("cleo", json!({"email_marketing": false, "phone_marketing": false})),
        ("edda finn hugo jude uma wanda yara cora", no),
        ("kira vito zeno bodo", json!({})),
    ] {
        for name in names.split(' ') {
            assert_eq!(consents(&server, name).await, expected, "{name}");
        }
    }
    for (key, pointer, expected) in [
        ("user_id:7000000000001", "/traits/salesforce_id", json!("003000000000A01AAA")),
        ("email:hale@example.net", "/traits/address/postalCode", json!("01970")),
        ("email:ada@example.com", "/traits/tags", json!(["vip", "tea"])),
        ("email:cleo@example.com", "/traits/firstName", json!("Cleo")),
        ("email:gwen@example.com", "/traits/tags", json!(["Fair, 2024", "VIP"])),
        ("email:hugo@example.com", "/consents/0/time", json!("2025-02-01T18:00:00.000Z")),
        ("email:ines@example.com", "/consents/0/time", json!("2024-05-01T10:00:00.000Z")),
        ("phone:+12025550112", "/traits/email", json!("lena@example.com")),
        ("phone:+12025550113", "/traits/birthday", json!("--12-09")),
        ("email:wendt@example.org", "/traits/birthday", json!("1984-05-16")),
        (
            "email:ada@example.com",
            "/orders/USD",
            json!({"orders": 1, "revenue": "63.00",
            "refunds": 1, "refunded": "9.00", "cancelled": 1}),
        ),
        ("email:ben@example.com", "/orders/USD/refunded", json!("40.00")),
        ("email:rosa@example.com", "/orders/EUR/revenue", json!("115.00")),
        ("email:rosa@example.com", "/orders/EUR/refunded", json!("15.00")),
        ("email:sven@example.com", "/orders/USD/revenue", json!("54.00")),
        ("email:sven@example.com/orders?id=71", "/orders/0/state", json!("delivered")),
        ("email:sven@example.com", "/events/Product Reviewed", json!(1)),
        ("email:tara@example.com", "/surveys/nps/count", json!(1)),
        ("email:tara@example.com", "/surveys/csat/count", json!(1)),
        ("email:tara@example.com/matters?id=501", "/matters/0/state", json!("closed")),
        ("email:tara@example.com/matters?id=502", "/matters/0/state", json!("open")),
        ("email:tara@example.com/matters?id=503", "/matters/0/state", json!("closed")),
        ("email:pia@example.com", "/orders/EUR/revenue", json!("1076.40")),
    ] {
        let profile = profile(&server, key).await;
        assert_eq!(profile.pointer(pointer), Some(&expected), "{key}{pointer}: {profile}");
    }
    // The numbers of a switchboard, a fax, an assistant and the receiver of a gift.
    for number in 196..=199 {
        assert_eq!(server.get(&format!("/v1/profiles/phone:+12025550{number}")).await.0, 404);
    }
    // A grant in a guessed time zone lifts no refusal.
    import_text(&server, "late.csv", "Email,Subscribed,Updated\nhugo@example.com,yes,2025-02-02\n");
    assert_eq!(consents(&server, "hugo").await["email_marketing"], false);
}

#[tokio::test]
async fn an_opt_out_holds_with_only_a_day_and_by_a_number_of_the_country_of_its_row() {
    let server = Server::start(&ServerOptions::default()).await;
    let grants = "Email,Phone,Country,Accepts Email Marketing,Accepts SMS Marketing,Updated\n\
                  ann@example.com,07400 123456,GB,yes,yes,2025-03-01T20:00:00-08:00\n\
                  bob@example.com,,GB,yes,yes,2025-03-02T09:00:00-08:00\n";
    import_text(&server, "grants.csv", grants);
    let days = "Email,Unsubscribed at\nann@example.com,2025-03-01\nbob@example.com,2025-03-01\n";
    import_text(&server, "days.csv", days);
    import_text(&server, "texts.csv", "Phone,Accepts SMS Marketing\n+447400123456,no\n");
    for (name, granted) in [("ann", false), ("bob", true)] {
        let expected = json!({"email_marketing": granted, "sms_marketing": granted});
        assert_eq!(consents(&server, name).await, expected, "{name}");
    }
}

#[tokio::test]
async fn people_at_one_address_stay_apart_and_repeated_rows_count_once() {
    let server = Server::start(&ServerOptions::default()).await;
    let list = |address: &str| {
        format!("Name,Email\nIda Moss,{address}\nJon Reed,{address}\nKim Vale,{address}\n")
    };
    import_text(&server, "new.csv", &list("info@firm.example"));
    for name in ["Ida", "Jon", "Kim"] {
        let (_, found) = server.get(&format!("/v1/search?q={name}&consistency=strong")).await;
        assert_eq!(found["customers"].as_array().unwrap().len(), 1, "{name}: {found}");
    }

    // The refusal of the second name holds for the address, too.
    let family = "Name,Email,Newsletter,Updated\nAda Hale,home@example.com,yes,2025-01-01T00:00:00Z\n\
                  Otto Lind,home@example.com,no,2025-02-01T00:00:00Z\n";
    import_text(&server, "family.csv", family);
    assert_eq!(consents(&server, "home").await, json!({"newsletter": false}));

    // The same rows are stored without the name in their id.
    std::fs::write(server.dir().join("old.csv"), list("info@old.example")).unwrap();
    let preview = import(&server, "old.csv", &["--dry-run"]);
    let earlier = preview["lines"].as_array().unwrap().iter().map(|line| {
        let mut message = line["message"].clone();
        message["anonymousId"] = message["anonymousId"].as_str().unwrap()[..32].into();
        message
    });
    assert_eq!(
        import_text(&server, "old.json", &earlier.collect::<Value>().to_string())["accepted"],
        3
    );
    assert_eq!(import(&server, "old.csv", &["--auto"])["duplicate"], 3);
}

#[tokio::test]
async fn a_delivery_is_imported_and_lifts_no_cancellation() {
    let server = Server::start(&ServerOptions::default()).await;
    let states = [
        ("paid", "delivered"),
        ("cancelled", "cancelled"),
        ("Storniert", "cancelled"),
        ("annulée", "cancelled"),
        ("failed", "cancelled"),
    ];
    let mut table = "Order ID,Customer ID,Total,Status,Date,Shipped At,Delivered At\n".to_owned();
    for (id, (status, _)) in states.iter().enumerate() {
        table += &format!("A{id},ada,10,{status},2025-03-01,2025-03-02,2025-03-04\n");
    }
    std::fs::write(server.dir().join("orders.csv"), table).unwrap();
    // Another target for the date makes no second order.
    import(
        &server,
        "orders.csv",
        &["--auto", "--map", "Delivered At=properties.delivered_at:date"],
    );
    assert_eq!(import(&server, "orders.csv", &["--auto"])["duplicate"], states.len());
    for (id, (status, state)) in states.iter().enumerate() {
        let page = profile(&server, &format!("user_id:ada/orders?id=A{id}")).await;
        assert_eq!(page["orders"][0]["state"], *state, "{status}: {page}");
    }
    assert_eq!(profile(&server, "user_id:ada").await["orders"]["XXX"]["orders"], 1);
}

#[tokio::test]
async fn a_file_is_compared_with_the_workspace_before_it_is_sent() {
    let server = Server::start(&ServerOptions::default()).await;
    let header = "Customer ID,Email,City,Accepts Marketing";
    let known =
        "c1,ada@example.com,Bern,yes\nc2,ben@example.com,Bern,yes\nc3,,Bern,\n,cy@example.com,,";
    import_text(&server, "known.csv", &format!("{header}\n{known}"));
    profile(&server, "user_id:c1?consistency=strong").await;

    let rows =
        "c1,ada@example.com,Bern,yes\nc2,ben@example.com,Bern,no\nc3,cy@example.com,,\nc4,,,";
    std::fs::write(server.dir().join("next.csv"), format!("{header}\n{rows}")).unwrap();
    let preview = import(&server, "next.csv", &["--dry-run"]);
    let customers = json!({"total": 4, "new": 1, "changed": 1, "joined": 1, "unchanged": 1, "linesFound": 3, "truncated": false});
    assert_eq!(preview["effect"]["customers"], customers);
    assert_eq!(preview["warnings"], json!([]));

    std::fs::write(server.dir().join("list.csv"), "Email,Newsletter\nada@example.com,no").unwrap();
    let missing = import(&server, "list.csv", &["--dry-run"])["missing"].to_string();
    assert!(missing.contains("Newsletter=consent.email_marketing"), "{missing}");
    import(&server, "list.csv", &["--auto", "--new-purpose", "newsletter"]);

    std::fs::write(server.dir().join("other.csv"), format!("{header}\nc1,zoe@example.com,,"))
        .unwrap();
    let mut command = server.command();
    let stopped =
        command.current_dir(server.dir()).args(["import", "other.csv", "--auto"]).output().unwrap();
    assert_eq!(stopped.status.code(), Some(2));
    assert!(stopped.stdout.starts_with(b"other.csv is a table of contacts"));
    assert!(String::from_utf8_lossy(&stopped.stderr).contains("--map 'Customer ID=userId'"));
    assert_eq!(server.get("/v1/profiles/email:zoe@example.com").await.0, 404);
}

#[tokio::test]
async fn orders_without_a_currency_are_a_question_beside_stored_ones_with_one() {
    let server = Server::start(&ServerOptions::default()).await;
    let header = "Order ID,Customer ID,Order Date,Total";
    import_text(&server, "a.csv", &format!("{header},Currency\n1,ada,2025-03-01,80,EUR"));
    server.get("/v1/measures/revenue?consistency=strong").await;
    std::fs::write(server.dir().join("b.csv"), format!("{header}\n2,ada,2025-03-02,20")).unwrap();
    let missing = import(&server, "b.csv", &["--dry-run"])["missing"].to_string();
    assert!(missing.contains("--constant properties.currency=EUR or"), "{missing}");
    assert_eq!(import(&server, "b.csv", &["--auto", "--orders-lack", "currency"])["accepted"], 1);
}

#[tokio::test]
async fn a_ticket_has_the_first_response_of_its_row_or_none() {
    let server = Server::start(&ServerOptions::default()).await;
    let table = "ticket_id,customer_id,subject,status,created_at,closed_at,first_response_minutes\n\
                 T8,70,Lid,closed,2025-03-01T10:00:00Z,2025-03-03T10:00:00Z,12\n\
                 T9,71,Cup,closed,2025-03-01T10:00:00Z,,\n";
    import_text(&server, "tickets.csv", table);
    let path = "/v1/measures/first_response.mean?from=2025-03-01&to=2025-03-31&consistency=strong";
    let measure = loop {
        let (status, measure) = server.get(path).await;
        assert_eq!(status, 200, "{measure}");
        if measure.get("building").is_none() {
            break measure;
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    };
    assert_eq!(
        (measure["n"].as_u64(), measure["value"].as_f64()),
        (Some(1), Some(720.0)),
        "{measure}"
    );
}
