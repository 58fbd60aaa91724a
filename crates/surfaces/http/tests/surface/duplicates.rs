//! The matcher on a node: proposals, bulk merges and their undo, public keys, purposes and masks.

use std::time::Duration;

use acquaint_http::Options;
use serde_json::{Value, json};

use crate::{Answer, KEYS, READER, Surface, TOKEN};

const RUN: &str = "POST /v1/duplicates/runs";
const SECRET: &str = "a-secret-of-the-shop-that-is-long-enough";
/// The hash of the login `mallory` under it.
const PROOF: &str = "df7a4ac87950220b62dfc15c26c73323414ac2c29beab5279785d231228a2625";

/// The traits of a member of the family Holt.
fn holt(first: &str, born: &str) -> Value {
    let address = json!({"street": "12 Elm Street", "postalCode": "14850", "city": "Ithaca"});
    json!({"firstName": first, "lastName": "Holt", "birthday": born, "address": address})
}

async fn add(surface: &Surface, people: &[(&str, &str, &str)]) {
    for (login, first, born) in people {
        let sent = surface
            .track("/v1/identify", &json!({"userId": login, "traits": holt(first, born)}))
            .await;
        assert_eq!(sent.status, 200, "{sent:?}");
    }
}

async fn ok(surface: &Surface, line: &str, body: Value) -> Value {
    let answer = surface.ask(line, TOKEN, body.to_string()).await;
    assert!(answer.status.is_success(), "{line}: {answer:?}");
    answer.json()
}

/// Each pair as its two logins and its hold.
fn brief(pairs: &Value) -> Vec<String> {
    let brief = |pair: &Value| {
        let mut keys = [0, 1]
            .map(|side| pair["profiles"][side]["key"].as_str().unwrap().replace("user_id:", ""));
        keys.sort();
        format!("{} {}", keys.join(" "), pair["hold"]["reason"].as_str().unwrap_or_default())
            .trim()
            .to_owned()
    };
    let mut all: Vec<_> = pairs.as_array().unwrap().iter().map(brief).collect();
    all.sort();
    all
}

/// The list, read in pages of one pair.
async fn listed(surface: &Surface) -> Vec<String> {
    let (mut pairs, mut page) = (Vec::new(), String::new());
    loop {
        let body =
            ok(surface, &format!("GET /v1/duplicates?consistency=strong&limit=1{page}"), json!({}))
                .await;
        pairs.extend(body["pairs"].as_array().unwrap().iter().cloned());
        assert!(pairs.is_sorted_by(|a, b| a["score"].as_f64() >= b["score"].as_f64()));
        let Some(next) = body["next"].as_str() else { return brief(&pairs.into()) };
        page = format!("&page={next}");
    }
}

async fn are_one(surface: &Surface, a: &str, b: &str) -> bool {
    let id = async |login| {
        ok(surface, &format!("GET /v1/profiles/user_id:{login}"), json!({})).await["id"].take()
    };
    id(a).await == id(b).await
}

async fn find(surface: &Surface, token: &str, query: &str, traits: &Value) -> Answer {
    surface
        .ask(
            &format!("POST /v1/match?consistency=strong{query}"),
            token,
            json!({"traits": traits}).to_string(),
        )
        .await
}

async fn eventually(is_met: impl AsyncFn() -> bool) {
    for _ in 0..1_200 {
        if is_met().await {
            return;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("the condition is never met");
}

#[tokio::test]
async fn a_run_spares_relatives_and_is_undone_exactly() {
    let surface = Surface::open().await;
    assert!(listed(&surface).await.is_empty());
    let family = [
        ("bob", "Bob", "1955-03-04"),
        ("robert", "Robert", "1955-03-04"),
        ("son", "Robert", "1983-11-20"),
        ("wife", "Edith", "1957-08-19"),
        ("maria", "Maria", "1988-06-17"),
        ("mario", "Mario", "1988-06-17"),
        ("either", "M.", "1988-06-17"),
    ];
    add(&surface, &family).await;
    let proposed = listed(&surface).await;
    assert_eq!(
        proposed,
        ["bob robert", "either maria", "either mario", "maria mario possible_twin"]
    );
    let before = surface.get("/v1/export").await.text;
    let preview = ok(&surface, "POST /v1/duplicates/preview", json!({"above": 0.5})).await;
    assert_eq!(
        brief(&preview["held"]),
        ["either maria chain", "either mario chain", "maria mario possible_twin"]
    );
    assert_eq!(surface.ask(RUN, READER, "{}").await.status, 403);
    assert_eq!(surface.get("/v1/export").await.text, before);

    let run = ok(&surface, RUN, json!({})).await;
    assert_eq!(brief(&run["merged"]), ["bob robert"]);
    assert_eq!(run["merged"], preview["merged"]);
    assert!(are_one(&surface, "bob", "robert").await);
    assert_eq!(listed(&surface).await, proposed[1..]);
    assert!(!surface.get("/v1/facts").await.text.contains("Holt"));
    assert_eq!(surface.get("/v1/duplicates/runs").await.json()["runs"][0]["id"], run["run"]);
    for _ in 0..2 {
        let undone = ok(
            &surface,
            &format!("DELETE /v1/duplicates/runs/{}", run["run"].as_str().unwrap()),
            json!({}),
        )
        .await;
        assert_eq!([&undone["links"], &undone["undone"]], [0, 1]);
    }
    assert_eq!(surface.get("/v1/export").await.text, before);
    assert_eq!(listed(&surface).await, proposed);
}

#[tokio::test]
async fn no_later_run_bridges_twins_or_a_rejected_pair() {
    let surface = Surface::open().await;
    add(&surface, &[("john", "John", "1988-06-17"), ("initial", "J.", "1988-06-17")]).await;
    add(&surface, &["ada1", "ada2", "ada3"].map(|login| (login, "Ada", "1961-02-23"))).await;
    let fact = json!({"kind": "never_link", "a": "user_id:ada1", "b": "user_id:ada2", "author": "a", "reason": "r"});
    ok(&surface, "POST /v1/facts", fact).await;
    assert_eq!(brief(&ok(&surface, RUN, json!({"above": 0.9})).await["merged"]), ["initial john"]);
    assert_eq!(listed(&surface).await, ["ada1 ada3", "ada2 ada3"]);
    // The merged profile now shows only the initial.
    add(&surface, &[("jane", "Jane", "1988-06-17")]).await;
    let run = ok(&surface, RUN, json!({"above": 0.9})).await;
    assert_eq!(run["merged"], json!([]));
    assert!(
        brief(&run["held"])
            .iter()
            .any(|pair| pair.contains("jane") && pair.ends_with("first_names")),
        "{run}"
    );
}

#[tokio::test]
async fn an_accepted_reason_lifts_no_other_and_is_undone_exactly() {
    let surface = Surface::open().await;
    let people = [
        ("a1", "Maria", "1988-06-17"),
        ("a2", "Mario", "1988-06-17"),
        ("b1", "Mr Daniel", "1961-02-23"),
        ("b2", "Mrs Daniela", "1961-02-23"),
        ("c1", "Paul", "1973-11-30"),
        ("c2", "Paula", "1973-11-30"),
    ];
    add(&surface, &people).await;
    let fact = json!({"kind": "never_link", "a": "user_id:c1", "b": "user_id:c2", "author": "a", "reason": "r"});
    ok(&surface, "POST /v1/facts", fact).await;
    let accepting = |reasons: &[&str]| json!({"above": 0.5, "accept": reasons});
    let preview = async |reasons: &[&str]| {
        ok(&surface, "POST /v1/duplicates/preview", accepting(reasons)).await
    };
    let first = preview(&["genders"]).await;
    assert_eq!(brief(&first["held"]), ["a1 a2 possible_twin", "b1 b2 possible_twin"]);
    assert_eq!(brief(&preview(&["genders", "possible_twin"]).await["merged"]), ["a1 a2", "b1 b2"]);
    let before = surface.get("/v1/export").await.text;

    let run = ok(&surface, RUN, accepting(&["possible_twin"])).await;
    assert_eq!(brief(&run["merged"]), ["a1 a2"]);
    assert_eq!(brief(&run["held"]), ["b1 b2 genders"]);
    assert_eq!(run["held"][0]["reasons"], json!(["genders", "possible_twin"]));
    assert!(are_one(&surface, "a1", "a2").await);
    assert!(surface.get("/v1/facts").await.text.contains("accepted possible_twin"));

    let undo = format!("DELETE /v1/duplicates/runs/{}", run["run"].as_str().unwrap());
    ok(&surface, &undo, json!({})).await;
    assert_eq!(surface.get("/v1/export").await.text, before);
    assert_eq!(preview(&[]).await["merged"], json!([]));
}

#[tokio::test]
async fn traits_of_public_keys_are_only_proposed() {
    let keys = KEYS.replace("\"shop\"", &format!("\"shop\"\nidentity_secrets = [\"{SECRET}\"]"));
    let surface = Surface::with(&keys, Options::default()).await;
    add(&surface, &[("ada", "Ada", "1961-02-23")]).await;
    for (login, context) in [("eve", json!({})), ("mallory", json!({"identityHash": PROOF}))] {
        surface.track("/v1/track", &json!({"userId": login, "event": "Signed Up"})).await;
        let message = json!({"writeKey": "browser-write-key", "userId": login, "traits": holt("Ada", "1961-02-23"), "context": context});
        assert_eq!(surface.ask("POST /v1/identify", "", message.to_string()).await.status, 200);
    }
    assert!(surface.get("/v1/export").await.text.contains("\"verified\""));
    assert_eq!(
        listed(&surface).await,
        ["ada eve", "ada mallory", "eve mallory"].map(|pair| format!("{pair} public_source"))
    );
    assert_eq!(ok(&surface, RUN, json!({"above": 0.5})).await["merged"], json!([]));
    let accepting = json!({"above": 0.5, "accept": ["little_evidence"]});
    assert_eq!(ok(&surface, RUN, accepting).await["merged"], json!([]));
    add(&surface, &[("eve", "Ada", "1961-02-23")]).await;
    assert_eq!(brief(&ok(&surface, RUN, json!({})).await["merged"]), ["ada eve"]);
}

#[tokio::test]
async fn an_undone_automatic_merge_stays_undone() {
    let surface = Surface::with(
        &format!("{KEYS}[workspace.duplicates]\nmerge_above = 0.99"),
        Options::default(),
    )
    .await;
    add(&surface, &["ada1", "ada2"].map(|login| (login, "Ada", "1961-02-23"))).await;
    eventually(async || are_one(&surface, "ada1", "ada2").await).await;
    let run = surface.get("/v1/duplicates/runs").await.json()["runs"][0].take();
    assert_eq!(run["author"], "matcher");
    ok(&surface, &format!("DELETE /v1/duplicates/runs/{}", run["id"].as_str().unwrap()), json!({}))
        .await;
    add(&surface, &["tom1", "tom2"].map(|login| (login, "Tom", "1993-10-08"))).await;
    eventually(async || are_one(&surface, "tom1", "tom2").await).await;
    assert_eq!(listed(&surface).await, ["ada1 ada2"]);
}

#[tokio::test]
async fn a_match_uses_only_what_its_caller_sees() {
    let masked =
        "[[workspace.token]]\nname = 'm'\ntoken = 'token-with-masks'\nscopes = ['profiles:masked']";
    let keys = format!("{KEYS}{masked}\n[workspace.duplicates.traits]\nrufname = 'first_name'");
    let surface = Surface::with(&keys, Options::default()).await;
    let policy = "[purpose.mail]\nfields = ['traits.rufname', 'traits.firstName', 'traits.lastName', 'traits.address', 'traits.dob']\n\
                  [purpose.ads]\nconsent = 'ads'\nfields = ['traits']\n[purpose.none]\nfields = []";
    ok(&surface, "PUT /v1/privacy", json!({"policy": policy})).await;
    let mut traits = holt("Margaret", "1961-02-23");
    traits["email"] = "quill77@example.com".into();
    surface.track("/v1/identify", &json!({"userId": "login-77", "traits": traits})).await;
    let wanted = json!({"rufname": "Margret", "lastName": "Holt", "dob": "23.2.1961", "address": "12 Elm St", "email": "quil77@example.com", "plan": 1});

    for (token, query, hidden) in [
        (READER, "", &[][..]),
        ("Bearer token-with-masks", "", &["quill77", "login-77", r#""field":"email""#]),
        (
            READER,
            "&purpose=mail",
            &["quill77", "login-77", r#""field":"email""#, "1961", "birth_date"],
        ),
    ] {
        let answer = find(&surface, token, query, &wanted).await;
        let (body, is_whole) = (answer.json(), hidden.is_empty());
        assert_eq!(body["matches"][0]["profile"]["values"]["name"], "Margaret Holt", "{answer:?}");
        assert!(hidden.iter().all(|text| !answer.text.contains(text)), "{answer:?}");
        assert_eq!(
            body["ignored"],
            if is_whole { json!(["plan"]) } else { json!(["email", "plan"]) }
        );
        let parts = body["matches"][0]["parts"].as_array().unwrap();
        let odds = parts.iter().map(|part| part["weight"].as_f64().unwrap()).sum::<f64>().exp2();
        assert!((odds / (1.0 + odds) - body["matches"][0]["score"].as_f64().unwrap()).abs() < 1e-3);
    }
    assert_eq!(find(&surface, READER, "&purpose=ads", &wanted).await.json()["matches"], json!([]));
    assert_eq!(find(&surface, READER, "&purpose=none", &wanted).await.status, 403);
    assert_eq!(
        find(&surface, READER, "", &holt("Tom", "1993-10-08")).await.json()["matches"],
        json!([])
    );
    let few = find(&surface, READER, "", &json!({"name": "Margaret Holt", "dob": "soon"})).await;
    assert!(
        few.status == 400 && few.text.contains("too little input") && few.text.contains("dob"),
        "{few:?}"
    );
}

#[tokio::test]
async fn an_erased_person_leaves_the_memory_without_a_request() {
    let surface = Surface::open().await;
    add(&surface, &[("bob", "Bob", "1955-03-04"), ("robert", "Robert", "1955-03-04")]).await;
    let holds = async |count: usize| {
        surface.get("/metrics").await.text.contains(&format!("acquaint_matcher_profiles {count}\n"))
    };
    assert_eq!(listed(&surface).await, ["bob robert"]);
    eventually(async || holds(2).await).await;
    ok(&surface, "PUT /v1/erasures/ticket-1", json!({"keys": ["user_id:bob"]})).await;
    eventually(async || holds(1).await).await;
    assert!(listed(&surface).await.is_empty());
    let found = find(&surface, READER, "", &holt("Bob", "1955-03-04")).await.text;
    assert!(found.contains("Robert") && !found.contains("Bob"), "{found}");
}

#[tokio::test]
async fn bad_requests_and_limits_are_named() {
    let surface =
        Surface::with(&format!("[search]\nmatch_profiles_max = 1\n{KEYS}"), Options::default())
            .await;
    add(&surface, &["ada1", "ada2"].map(|login| (login, "Ada", "1961-02-23"))).await;
    for (line, body, status, cause) in [
        ("GET /v1/duplicates?above=NaN", "", 400, "`above`"),
        ("GET /v1/duplicates?page=x", "", 400, "`page`"),
        (RUN, r#"{"above": 99}"#, 400, "`above`"),
        (RUN, r#"{"page": "x"}"#, 400, "`page`"),
        (RUN, r#"{"accept": ["x"]}"#, 400, "unknown reason"),
        (RUN, r#"{"accept": ["separated"]}"#, 400, "cannot accept `separated`"),
        (RUN, r#"{"accept": ["public_source"]}"#, 400, "cannot accept `public_source`"),
        ("DELETE /v1/duplicates/runs/x", "", 404, "unknown run"),
        (RUN, "{}", 413, "search.match_profiles_max"),
    ] {
        let answer = surface.ask(line, TOKEN, body).await;
        assert!(answer.status == status && answer.text.contains(cause), "{line}: {answer:?}");
    }
}
