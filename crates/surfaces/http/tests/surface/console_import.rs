//! The import in the console, without its script. `tests/console/jobs` has it in a browser.

use std::convert::Infallible;
use std::sync::Arc;

use acquaint_http::{Options, router};
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::{Answer, KEYS, Surface, TOKEN};

const OWN: &str = "token-of-all-scopes";
const STRANGER: &str = "token-of-another-workspace";
const OTHER_WORKSPACE: &str = r#"
[[workspace]]
name = "other"
[[workspace.token]]
name = "everything"
token = "token-of-another-workspace"
scopes = ["ingest"]
"#;

fn request(token: &str, body: impl Into<Body>) -> Request<Body> {
    Request::post("/console/import")
        .header("sec-fetch-site", "same-origin")
        .header("cookie", format!("acquaint_console=token={token}"))
        .header("content-type", "multipart/form-data; boundary=edge")
        .body(body.into())
        .unwrap()
}

fn hidden(page: &str, name: &str) -> String {
    let rest = page.split(&format!("name=\"{name}\" value=\"")).nth(1).unwrap_or_default();
    rest.split('"').next().unwrap().replace("&quot;", "\"")
}

fn progress(page: &Answer) -> Value {
    serde_json::from_str(&hidden(&page.text, "progress")).expect(&page.text)
}

/// The form of a page, with a file and the pressed button.
fn form(page: &str, file: &str, button: &str) -> String {
    let part = |name: &str, value: &str| {
        format!("--edge\r\nContent-Disposition: form-data; name={name}\r\n\r\n{value}\r\n")
    };
    let state = ["run", "progress"].map(|name| part(name, &hidden(page, name))).concat();
    // Contacts that repeat would raise the question of the kind.
    let kind = part("setting0", "contacts");
    state + &kind + &part("do", button) + &part("file; filename=a.csv", file) + "--edge--\r\n"
}

async fn started(surface: &Surface, file: &str) -> Answer {
    let preview = surface.send(request(OWN, form("", file, ""))).await;
    surface.send(request(OWN, form(&preview.text, file, "start"))).await
}

#[tokio::test]
async fn another_server_continues_an_import_but_no_other_workspace_or_file() {
    let mut surface = Surface::with(&[KEYS, OTHER_WORKSPACE].concat(), Options::default()).await;
    let rows = "ada@shop.example,Ada\n".repeat(1_000);
    let file = format!("email,name\n,=1+2\n{rows}bo@shop.example,Bo\n");
    let start = started(&surface, &file).await;
    let first = surface.send(request(OWN, form(&start.text, &file, "continue"))).await;
    assert!(first.text.contains("1,000 of 1,002 done"), "{first:?}");

    for (token, file) in [(STRANGER, file.clone()), (OWN, file.replace("bo@", "cy@"))] {
        let refused = surface.send(request(token, form(&first.text, &file, "continue"))).await;
        assert!(refused.text.contains("has changed since the preview"), "{refused:?}");
        assert_eq!(progress(&refused), progress(&first));
    }

    surface.router = router(Arc::clone(&surface.node), Options::default()).unwrap();
    let last = surface.send(request(OWN, form(&first.text, &file, "continue"))).await;
    let counts = ["accepted", "duplicate", "rejected"].map(|name| progress(&last)[name].clone());
    assert_eq!(counts, [2, 999, 1]);
    let rejects = surface.send(request(OWN, form(&last.text, &file, "rejects"))).await;
    assert_eq!(rejects.text.lines().count(), 2);
    assert!(rejects.text.ends_with(",,'=1+2\n"), "{rejects:?}");
}

#[tokio::test]
async fn a_quota_pauses_an_import() {
    let surface = Surface::open().await;
    let quotas = json!({"messagesPerSecond": 1, "lookupsPerSecond": 0, "storedBytes": 0});
    let set =
        surface.ask("PUT /v1/cluster/workspaces/shop/quotas", TOKEN, quotas.to_string()).await;
    assert!(set.status.is_success(), "{set:?}");
    let file = "email,name\n".to_owned() + &"ada@shop.example,Ada\n".repeat(600);
    let start = started(&surface, &file).await;
    let paused = surface.send(request(OWN, form(&start.text, &file, "continue"))).await;
    for part in ["500 of 600 done", "rate_limited", "data-continues"] {
        assert!(paused.text.contains(part), "{part}: {paused:?}");
    }
}

#[tokio::test]
async fn uploads_are_bounded_in_size_and_number_and_need_the_scope() {
    let surface = Surface::with(&[KEYS, OTHER_WORKSPACE].concat(), Options::default()).await;
    let small = || form("", "email\nada@shop.example\n", "");
    let mut foreign = request(OWN, small());
    foreign.headers_mut().insert("sec-fetch-site", "cross-site".parse().unwrap());
    for (request, status) in [
        (foreign, 403),
        (request("unknown", small()), 401),
        (request("token-that-reads", small()), 403),
        (request(OWN, "--edge\r\nbroken"), 400),
        (request(OWN, form("", &"x".repeat((8 << 20) + 1), "")), 413),
        (request(OWN, vec![0; 11 << 20]), 413),
    ] {
        assert_eq!(surface.send(request).await.status, status);
    }

    let endless = || Body::from_stream(futures::stream::pending::<Result<String, Infallible>>());
    let mut slow = [(); 2].map(|()| Box::pin(surface.send(request(OWN, endless()))));
    for upload in &mut slow {
        assert!(futures::poll!(upload).is_pending());
    }
    assert_eq!(surface.send(request(OWN, small())).await.status, 503);
    assert_eq!(surface.send(request(STRANGER, small())).await.status, 200);
    drop(slow);
    assert_eq!(surface.send(request(OWN, small())).await.status, 200);
}

#[tokio::test]
async fn one_form_answers_for_all_values_of_a_status() {
    let surface = Surface::open().await;
    let file = "email,status\na@shop.example,subscribed\nb@shop.example,unsubscribed\n\
                c@shop.example,zak\nd@shop.example,zek\n";
    let page = surface.send(request(OWN, form("", file, ""))).await.text;
    assert_eq!(page.matches("<fieldset").count(), 1, "{page}");
    let answers = ["answer1", "answer2"].map(|name| {
        let select = page.split(&format!("name=\"{name}\"")).nth(1).expect(&page);
        let option = select.split("<option value=\"").nth(2).unwrap().split('"').next().unwrap();
        let value = option.replace("&quot;", "\"");
        format!("--edge\r\nContent-Disposition: form-data; name={name}\r\n\r\n{value}\r\n")
    });
    let preview = surface.send(request(OWN, answers.concat() + &form("", file, ""))).await;
    assert!(preview.text.contains("What the import will do"), "{preview:?}");
}

#[tokio::test]
async fn a_value_that_returns_in_a_later_upload_holds() {
    let surface = Surface::open().await;
    for plan in ["active", "paused", "active"] {
        let file = format!("email,membership\nada@shop.example,{plan}\n");
        let start = started(&surface, &file).await;
        let end = surface.send(request(OWN, form(&start.text, &file, "continue"))).await;
        assert_eq!(progress(&end)["accepted"], 1, "{end:?}");
        let ada = surface.ask("GET /v1/profiles/email:ada@shop.example", TOKEN, "").await;
        assert!(ada.text.contains(&format!(r#""membership":"{plan}""#)), "{ada:?}");
    }
}

#[tokio::test]
async fn an_upload_can_be_a_snapshot_and_any_browser_lists_its_run() {
    let surface = Surface::open().await;
    let field = |name: &str, value: &str| {
        format!("--edge\r\nContent-Disposition: form-data; name={name}\r\n\r\n{value}\r\n")
    };
    let press = async |page: &str, file: &str, button: &str| {
        surface.send(request(OWN, field("setting7", "members") + &form(page, file, button))).await
    };
    let list = |plan: &str, rows: usize| {
        let others = (1..rows).map(|row| format!("p{row}@shop.example,basic\n"));
        format!("email,membership\nada@shop.example,{plan}\n{}", String::from_iter(others))
    };
    for (plan, rows, [accepted, unchanged, cleared]) in
        [("active", 700, [700, 0, 0]), ("paused", 700, [1, 699, 0]), ("active", 699, [1, 698, 1])]
    {
        let file = list(plan, rows);
        let start = press(&press("", &file, "").await.text, &file, "start").await;
        let end = progress(&press(&start.text, &file, "continue").await);
        let counts = json!([end["accepted"], end["unchanged"], end["removed"]["traitsCleared"]]);
        assert_eq!(
            (counts, &end["is_complete"]),
            (json!([accepted, unchanged, cleared]), &json!(true))
        );
        let ada = surface.ask("GET /v1/profiles/email:ada@shop.example", TOKEN, "").await;
        assert!(ada.text.contains(plan), "{ada:?}");
    }
    let short = press("", &list("active", 3), "").await;
    assert!(short.text.contains("lacks 696 of the 699 rows"), "{short:?}");

    let cookie = format!("acquaint_console=token={OWN}");
    let runs = Request::get("/console/import/runs").header("cookie", cookie).body(Body::empty());
    let runs = surface.send(runs.unwrap()).await;
    assert_eq!(runs.text.matches("/console/import/undo?run=").count(), 3, "{runs:?}");
}
