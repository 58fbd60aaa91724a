//! A repeated list that stays in step.

use std::collections::BTreeMap;

use acquaint_testing::{Host, WRITE_KEY_PUBLIC, apply_layout, form_cluster};
use rand::prelude::*;

use super::retention::sweep;
use super::undo::{consents, import, import_text, profile, token, undo};
use super::*;
use crate::backup::{Target, fails, next_point};

const HEADER: &str = "userId,traits.email,traits.plan,traits.firstName,consent.ads\n";
const OTHERS: &str = "bob,bob@shop.example,basic,Bob,\ncleo,cleo@shop.example,basic,Cleo,\n";

/// Imports rows as the next run of the snapshot `members`.
fn night(server: &Server, rows: &str, flags: &str) -> Value {
    import_text(
        server,
        "list.csv",
        &format!("{HEADER}{rows}"),
        &format!("--snapshot members {flags}"),
    )
}

/// The same for a run that must fail.
fn bad_night(server: &Server, rows: &str, flags: &str, reason: &str) -> String {
    std::fs::write(server.dir().join("list.csv"), format!("{HEADER}{rows}")).unwrap();
    let mut command = at(server, &format!("import list.csv --snapshot members {flags}"));
    command.current_dir(server.dir());
    fails(command, reason)
}

fn with_ada(plan: &str, consent: &str) -> String {
    format!("ada,ada@shop.example,{plan},Ada,{consent}\n{OTHERS}")
}

async fn traits(server: &Server, login: &str) -> Value {
    profile(server, &format!("user_id:{login}")).await["traits"].take()
}

async fn identify(server: &Server, login: &str, traits: Value) {
    call(server, "POST /v1/identify", json!({"userId": login, "traits": traits})).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_value_that_returns_is_sent_and_an_unchanged_one_is_not() {
    let server = node_with(&[]).await;
    night(&server, &with_ada("active", ""), "");
    identify(&server, "ada", json!({"email": "new@shop.example"})).await;
    for plan in ["paused", "active"] {
        let preview = night(&server, &with_ada(plan, ""), "--dry-run");
        let run = night(&server, &with_ada(plan, ""), "");
        assert_eq!(run["snapshot"], json!({"new": 0, "changed": 1, "unchanged": 2, "missing": 0}));
        assert_eq!((&preview["snapshot"], &run["accepted"]), (&run["snapshot"], &json!(1)));
        let expected = json!({"plan": plan, "firstName": "Ada", "email": "new@shop.example"});
        assert_eq!(traits(&server, "ada").await, expected);
    }
    let before = server.export().await;
    assert_eq!(night(&server, &with_ada("active", ""), "").get("undo"), None);
    assert!(before == server.export().await, "a list without changes stores nothing");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_row_loses_only_the_traits_that_the_snapshot_has_set() {
    let server = node_with(&[]).await;
    identify(&server, "ada", json!({"firstName": "Ada", "city": "Bern"})).await;
    night(&server, &with_ada("gold", "no"), "");
    identify(&server, "bob", json!({"plan": "staff"})).await;
    let run = night(&server, "cleo,cleo@shop.example,,Cleo,\n", "--missing clear");
    assert_eq!(run["snapshot"], json!({"new": 0, "changed": 1, "unchanged": 0, "missing": 2}));
    assert_eq!(
        run["removed"],
        json!({"messages": 3, "traitsCleared": 3, "traitsKept": 2, "postponed": 0})
    );
    let ada = json!({"firstName": "Ada", "city": "Bern", "email": "ada@shop.example"});
    assert_eq!(traits(&server, "ada").await, ada);
    assert_eq!(consents(&server, "user_id:ada").await, json!({"ads": false}));
    assert_eq!(traits(&server, "bob").await, json!({"plan": "staff", "email": "bob@shop.example"}));
    assert_eq!(traits(&server, "cleo").await.get("plan"), None);
    undo(&server, &run, "");
    assert_eq!(traits(&server, "ada").await["plan"], "gold");
    assert_eq!(night(&server, &with_ada("gold", "no"), "")["snapshot"]["unchanged"], 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_run_clears_a_trait_that_an_undo_has_uncovered() {
    for rows in [OTHERS.to_owned(), with_ada("", "")] {
        let server = node_with(&[]).await;
        night(&server, &with_ada("gold", ""), "");
        let other = json!({"type": "identify", "userId": "ada", "traits": {"plan": "staff"}});
        let covering = import(&server, &[other]);
        assert_eq!(night(&server, &rows, "")["removed"]["traitsKept"], 1);
        assert_eq!(night(&server, &rows, "").get("undo"), None);
        undo(&server, &covering, "");
        assert_eq!(night(&server, &rows, "")["removed"]["traitsCleared"], 1);
        assert_eq!(traits(&server, "ada").await.get("plan"), None);
        assert_eq!(night(&server, &rows, "").get("undo"), None);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_doubtful_file_clears_nothing() {
    let server = node_with(&[]).await;
    night(&server, &with_ada("gold", ""), "");
    let before = server.export().await;
    let short = "ada,ada@shop.example,silver,Ada,\n";
    bad_night(&server, short, "", "the file lacks 2 of the 3 rows");
    bad_night(&server, "", "", "the file lacks 3 of the 3 rows");
    bad_night(&server, &with_ada("gold", "maybe"), "", "no missing row is cleared");
    bad_night(&server, short, "--constant event=Seen", "line 2 is no contact");
    for scope in ["ingest", "profiles:masked"] {
        let flags = format!("--token {}", token(&server, scope).await);
        bad_night(&server, short, &flags, "profiles:read");
    }
    assert!(before == server.export().await);
    night(&server, short, "--missing keep");
    assert_eq!(traits(&server, "ada").await["plan"], "silver");
    assert_eq!(traits(&server, "bob").await["plan"], "basic");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_grant_lifts_no_refusal_and_a_new_refusal_is_never_lost() {
    let server = node_with(&[]).await;
    let grant = json!({"granted": true});
    for (cell, is_granted_after, expected) in [
        ("yes", false, true),
        ("no", false, false),
        ("yes", false, false),
        ("no", true, true),
        // The same refusal is no news. It is one after a night without it.
        ("no", false, true),
        ("", false, true),
        ("no", false, false),
    ] {
        night(&server, &with_ada("gold", cell), "");
        if is_granted_after {
            call(&server, "PUT /v1/profiles/user_id:ada/consents/ads", grant.clone()).await;
        }
        assert_eq!(consents(&server, "user_id:ada").await, json!({"ads": expected}), "{cell}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_person_stays_out_also_with_a_later_time_and_after_a_restore() {
    let target = Target::new();
    let server = target.start().await;
    night(&server, &with_ada("gold", ""), "");
    erase(&server, "e", "user_id:ada", "forget").await;
    let state = call(&server, "GET /v1/import-snapshots/members", Value::Null).await;
    assert!(!state.to_string().contains("ada@") && state.to_string().contains("bob@"), "{state}");
    next_point(&server).await;
    let restored = target.restore("", 3).await;
    until_erased(&restored).await;
    for node in [&server, &restored] {
        let flags = format!("--constant timestamp={}", jiff::Timestamp::now());
        let run = night(node, &with_ada("silver", ""), &flags);
        assert_eq!([&run["accepted"], &run["rejected"], &run["erased"]], [0, 0, 1], "{run}");
        assert_eq!(run["snapshot"], json!({"new": 1, "changed": 0, "unchanged": 2, "missing": 0}));
        assert!(!is_known(node, "user_id:ada").await);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_state_follows_an_undo_and_outlasts_retention_but_no_page_can_write_it() {
    let server = node_with(&[]).await;
    let first = night(&server, &with_ada("gold", ""), "");
    night(&server, &with_ada("silver", ""), "");
    let undone = undo(&server, &first, "");
    assert_eq!([&undone["messages"], &undone["shared"]], [0, 3]);
    let ada = json!({"plan": "silver", "firstName": "Ada", "email": "ada@shop.example"});
    assert_eq!(traits(&server, "ada").await, ada);
    assert_eq!(traits(&server, "bob").await["firstName"], "Bob");

    // The same marks in old messages, as after a year.
    let state = call(&server, "GET /v1/import-snapshots/members", Value::Null).await;
    let aged = node_with(&[]).await;
    let old = state["messages"].as_array().unwrap().iter().zip(0..).map(|(one, place)| {
        let login = one["keys"][0].as_str().unwrap().trim_start_matches("user_id:");
        let context = json!({"importSnapshot": one["mark"], "ip": "expired-detail"});
        let members = json!({"type": "identify", "userId": login, "traits": one["traits"], "context": context});
        event("", 300 - place, members)
    });
    let old = Vec::from_iter(old);
    send(&aged, &old).await;
    assert_eq!(sweep(&aged, "--interactions 100")["reduced"], old.len());
    assert_eq!(night(&aged, &with_ada("silver", ""), "")["snapshot"]["unchanged"], 3);

    let page = node_with(&[]).await;
    let sent = page.http().post(page.url("/v1/batch")).basic_auth(WRITE_KEY_PUBLIC, Some(""));
    assert!(sent.json(&json!({"batch": old})).send().await.unwrap().status().is_success());
    assert_eq!(night(&page, &with_ada("silver", ""), "")["snapshot"]["new"], 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn profiles_equal_the_last_of_random_lists_on_any_node_of_a_layout() {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    apply_layout(&nodes[0], 1).unwrap();
    let mut random = StdRng::seed_from_u64(103);
    for round in 0..12 {
        let mut rows = String::new();
        let mut expected = BTreeMap::new();
        for person in 0..8 {
            // Half of them have no login.
            let login = if person % 2 == 0 { format!("u{person}") } else { String::new() };
            let email = format!("p{person}@shop.example");
            let plan = ["active", "paused", ""][random.random_range(0..3)];
            let is_listed = round == 0 || random.random_bool(0.7);
            if is_listed {
                rows += &format!("{login},{email},{plan},,\n");
            }
            expected.insert(email, Some(plan).filter(|plan| is_listed && !plan.is_empty()));
        }
        night(&nodes[round % 3], &rows, "--missing clear");
        for (email, plan) in expected {
            let line = format!("GET /v1/profiles/email:{email}?consistency=strong");
            let found = call(&nodes[0], &line, Value::Null).await;
            assert_eq!(found["traits"]["plan"].as_str(), plan, "{email} in round {round}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_person_at_a_shared_address_stays_out() {
    let server = node_with(&[]).await;
    let list = "traits.email,traits.name\ninfo@f9.example,Bob Ray\ninfo@f9.example,Cat Ray\n";
    import_text(&server, "list.csv", list, "--snapshot z");
    let state = call(&server, "GET /v1/import-snapshots/z", Value::Null).await;
    let mut rows = state["messages"].as_array().unwrap().iter();
    let key =
        rows.find(|one| one["traits"]["name"] == "Cat Ray").unwrap()["keys"][1].as_str().unwrap();
    erase(&server, "e", key, "forget").await;
    let run = import_text(&server, "list.csv", list, "--snapshot z");
    assert_eq!([&run["accepted"], &run["erased"]], [0, 1], "{run}");
    assert!(!String::from_utf8(server.export().await).unwrap().contains("Cat"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_row_with_a_new_identifier_is_the_same_row_but_a_lost_column_is_a_question() {
    let server = node_with(&[]).await;
    let list = |header: &str, cells: &dyn Fn(u32) -> String| {
        let rows = (10..22).map(|row| format!("p{row}@shop.example,{}\n", cells(row)));
        format!("traits.email,{header}\n{}", String::from_iter(rows))
    };
    let run = |text: String| import_text(&server, "list.csv", &text, "--snapshot z");
    run(list("traits.tier", &|_| "gold".to_owned()));
    let tier = |row| if row == 10 { "" } else { "gold" };
    let second =
        run(list("traits.phone,traits.tier", &|row| format!("+120255501{row},{}", tier(row))));
    assert_eq!(second["snapshot"], json!({"new": 0, "changed": 12, "unchanged": 0, "missing": 0}));
    for (row, expected) in [(10, None), (11, Some("gold"))] {
        let found = profile(&server, &format!("email:p{row}@shop.example")).await;
        assert_eq!(found["traits"]["tier"].as_str(), expected);
    }
    let without = list("traits.phone", &|row| format!("+120255501{row}"));
    std::fs::write(server.dir().join("list.csv"), without).unwrap();
    let mut command = at(&server, "import list.csv --snapshot z");
    command.current_dir(server.dir());
    fails(command, "the file lacks all values of `tier`");
}

#[tokio::test(flavor = "multi_thread")]
async fn kept_columns_all_stay_and_hide_no_later_refusal() {
    let server = node_with(&[]).await;
    let run = |header: &str, cells: &dyn Fn(u32) -> &'static str| {
        let rows = String::from_iter((0..12).map(|row| format!("u{row},{}\n", cells(row))));
        let list = format!("userId,{header}\n{rows}");
        import_text(&server, "list.csv", &list, "--snapshot z --missing keep")
    };
    run("traits.city,traits.tier,consent.ads", &|row| {
        if row == 0 { ",gold,no" } else { "Ulm,gold,no" }
    });
    run("consent.ads", &|_| "");
    assert_eq!(traits(&server, "u0").await, json!({"tier": "gold"}));
    call(&server, "PUT /v1/profiles/user_id:u1/consents/ads", json!({"granted": true})).await;
    run("consent.ads", &|_| "no");
    assert_eq!(consents(&server, "user_id:u1").await, json!({"ads": false}));
}
