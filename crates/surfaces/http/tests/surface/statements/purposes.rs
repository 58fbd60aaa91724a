//! A workspace knows its consent purposes, and an opt-out holds on every surface.

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use super::{PUBLIC, ago};
use crate::{Answer, BASIC, KEYS, Surface, TOKEN};

const PURPOSES: &str = r#"name = "shop"
consent_purposes = { marketing = ["club"], other = ["credit_check"] }
opt_outs = { lists = { 17 = "weekly" } }"#;
const UNKNOWN: &str = "unknown consent purpose";

/// Ada, who has granted these purposes.
async fn shop(granted: &[&str]) -> Surface {
    let keys = KEYS.replacen("name = \"shop\"", PURPOSES, 1);
    let surface = Surface::with(&keys, Options::default()).await;
    grant(&surface, "ada", granted).await;
    surface
}

async fn grant(surface: &Surface, user: &str, purposes: &[&str]) {
    let categories = Value::from_iter(purposes.iter().map(|purpose| (*purpose, true)));
    let message = json!({"type": "identify", "userId": user, "timestamp": ago(3_600),
        "traits": {"name": user}, "context": {"consent": {"categoryPreferences": categories}}});
    surface.batch(BASIC, &[message]).await;
}

/// The purposes that Ada has granted, or refused.
async fn decided(surface: &Surface, granted: bool) -> String {
    let profile = surface.profile("user_id:ada").await;
    let all = profile["consents"].as_array().unwrap().iter();
    let all = all.filter(|one| one["granted"] == granted);
    Vec::from_iter(all.map(|one| one["purpose"].as_str().unwrap())).join(" ")
}

pub(crate) async fn define(surface: &Surface, name: &str, definition: Value) -> Answer {
    surface.ask(&format!("PUT /v1/segments/{name}"), TOKEN, definition.to_string()).await
}

/// A response of the evaluator, once it is complete.
pub(crate) async fn built(surface: &Surface, path: &str) -> Value {
    loop {
        let answer = surface.get(path).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        if answer.json().get("building").is_none() {
            return answer.json();
        }
    }
}

/// A page of the console, or the response to a form.
async fn console(surface: &Surface, path: &str, form: Option<&str>) -> Answer {
    let request = Request::builder()
        .method(if form.is_some() { "POST" } else { "GET" })
        .uri(format!("/console{path}"))
        .header("sec-fetch-site", "same-origin")
        .header("cookie", "acquaint_console=token=token-of-all-scopes")
        .header("content-type", "application/x-www-form-urlencoded");
    surface.send(request.body(Body::from(form.unwrap_or_default().to_owned())).unwrap()).await
}

async fn opt_out(surface: &Surface, purpose: &str) -> Result<String, String> {
    surface.tool("record_opt_out", json!({"customer": "user_id:ada", "purpose": purpose})).await
}

#[tokio::test]
async fn a_spelling_and_marketing_refuse_on_every_surface() {
    for refused in ["email marketing", "Marketing", "newsletter"] {
        let surface = shop(&["Email-Marketing"]).await;
        let policy = "[purpose.mail]\nconsent = 'emailMarketing'
            fields = ['identifiers', 'traits', 'consents.EMAIL_MARKETING']";
        surface.ask("PUT /v1/privacy", TOKEN, json!({"policy": policy}).to_string()).await;
        define(&surface, "agreed", json!({"when": {"consent": "Email Marketing"}})).await;
        let trigger = json!({"purpose": "email_marketing"});
        define(&surface, "all", json!({"when": {"seen": true}, "trigger": trigger})).await;
        let is_mailed = async || {
            let for_mail = surface.get("/v1/profiles/user_id:ada?purpose=mail").await.json();
            let found = surface.get("/v1/search?q=ada&purpose=mail&consistency=strong").await;
            let preferences = surface.get("/v1/profiles/user_id:ada/preferences").await.json();
            let context = surface.get("/v1/profiles/user_id:ada/context").await.text;
            assert_eq!(context.matches("email marketing").count(), 1, "{context}");
            assert_eq!(for_mail["consents"][0]["purpose"], "email_marketing");
            [
                for_mail["traits"]["name"] == "ada",
                found.json()["total"] == 1,
                preferences["consents"][0]["granted"] == true,
                context.contains("email marketing: granted"),
                built(&surface, "/v1/segments/agreed/members").await["total"] == 1,
                built(&surface, "/v1/segments/all/members").await["total"] == 1,
            ]
        };
        assert_eq!(is_mailed().await, [true; 6], "{refused}");
        opt_out(&surface, refused).await.unwrap();
        assert_eq!(is_mailed().await, [false; 6], "{refused}");
        surface.put(BASIC, "user_id:ada/consents/EmailMarketing", json!({"granted": true})).await;
        assert_eq!(is_mailed().await, [true; 6], "{refused}");
    }
}

#[tokio::test]
async fn marketing_includes_lists_and_declared_purposes() {
    let surface = shop(&["analytics", "club", "credit_check", "newsletter", "weekly"]).await;
    opt_out(&surface, "marketing").await.unwrap();
    assert_eq!(decided(&surface, true).await, "analytics credit_check");
    assert_eq!(decided(&surface, false).await, "club marketing newsletter weekly");
    // The grant of a cookie banner subscribes her to nothing again.
    surface.put(BASIC, "user_id:ada/consents/marketing", json!({"granted": true})).await;
    assert_eq!(decided(&surface, true).await, "analytics credit_check marketing");
}

#[tokio::test]
async fn an_opt_out_ends_the_purposes_that_its_own_includes() {
    let surface = shop(&["ads", "email_marketing", "newsletter", "sms_marketing"]).await;
    let unsubscribed =
        json!({"type": "track", "userId": "ada", "event": "Unsubscribed", "timestamp": ago(60)});
    surface.batch(BASIC, &[unsubscribed]).await;
    assert_eq!(decided(&surface, true).await, "ads sms_marketing");
    for (purpose, granted, expected) in [
        ("Advertising", false, "sms_marketing"),
        ("newsletter", true, "newsletter sms_marketing"),
        ("advertising", true, "ads advertising newsletter sms_marketing"),
        ("ads", false, "newsletter sms_marketing"),
    ] {
        let path = format!("user_id:ada/consents/{purpose}");
        surface.put(BASIC, &path, json!({"granted": granted})).await;
        assert_eq!(decided(&surface, true).await, expected, "{purpose} {granted}");
    }
}

#[tokio::test]
async fn only_its_own_browser_grants_a_purpose_after_an_unproved_opt_out_of_marketing() {
    let surface = shop(&["newsletter"]).await;
    for (seconds, browser, purpose, granted, expected) in [
        (300, "own", "marketing", false, ""),
        (200, "other", "newsletter", true, ""),
        (100, "own", "newsletter", true, "newsletter"),
    ] {
        let decision = json!({"type": "track", "event": "Consent Updated", "userId": "ada",
            "anonymousId": browser, "timestamp": ago(seconds),
            "properties": {"purpose": purpose, "granted": granted}});
        surface.batch(PUBLIC, &[decision]).await;
        assert_eq!(decided(&surface, true).await, expected, "{browser} {purpose}");
    }
}

#[tokio::test]
async fn an_unknown_purpose_is_an_error_where_it_is_typed() {
    let surface = shop(&["email_marketing"]).await;
    let (typo, id) = ("email_marketng", surface.profile("user_id:ada").await["id"].take());
    let id = id.as_str().unwrap();
    let (seen, leaf) = (json!({"seen": true}), json!({"not": {"consent": typo}}));
    let stages = json!({"stage": [{"name": "silent", "when": leaf}]}).to_string();
    let on_profile = format!("form=consent&granted=false&purpose={typo}");
    let in_queue = format!("kind=refusal&customer={id}&purpose=sms_marketing,{typo}");
    let answers = [
        define(&surface, "a", json!({"when": seen, "trigger": {"purpose": typo}})).await,
        define(&surface, "a", json!({"when": {"any": [seen, leaf]}})).await,
        surface.ask("POST /v1/segments/preview", TOKEN, json!({"when": leaf}).to_string()).await,
        surface.ask("PUT /v1/experience/settings", TOKEN, stages).await,
        surface.ask(&format!("GET /v1/consent-purposes?check={typo}"), BASIC, "").await,
        console(&surface, &format!("/customers/{id}"), Some(&on_profile)).await,
        console(&surface, "/queue", Some(&in_queue)).await,
    ];
    assert!(answers.iter().all(|answer| answer.status == 400), "{answers:?}");
    let of_tool = opt_out(&surface, typo).await.unwrap_err();
    for text in answers.into_iter().map(|answer| answer.text).chain([of_tool]) {
        assert!(text.to_lowercase().contains(UNKNOWN) && text.contains("weekly"), "{text}");
    }
    assert_eq!(decided(&surface, false).await, "");
    assert_eq!(surface.ask("GET /v1/consent-purposes", PUBLIC, "").await.status, 403);
}

#[tokio::test]
async fn the_purposes_of_programs_and_of_stored_customers_keep_working() {
    let surface = shop(&[]).await;
    grant(&surface, "bob", &["research"]).await;
    let stated = surface.put(BASIC, "user_id:ada/consents/rare", json!({"granted": false})).await;
    assert_eq!(stated.json()["effective"], true);
    for purpose in ["Research", "rare", "Credit Check"] {
        opt_out(&surface, purpose).await.unwrap();
    }
    assert_eq!(decided(&surface, false).await, "Credit Check Research rare");
    assert!(!surface.get("/v1/consent-purposes").await.text.contains("research"));

    let definition = json!({"when": {"seen": true}, "trigger": {"purpose": "research"}});
    assert_eq!(define(&surface, "panel", definition.clone()).await.status, 200);
    surface.put(BASIC, "user_id:bob/consents/research", json!({"granted": false})).await;
    assert_eq!(define(&surface, "panel", definition).await.status, 200);
}

#[tokio::test]
async fn a_token_needs_a_purpose_of_the_policy() {
    let surface = shop(&[]).await;
    let create = async |purpose: &str| {
        let key = json!({"kind": "token", "name": "desk", "scopes": ["profiles:read"],
            "purposes": [purpose]});
        surface.ask("POST /v1/keys", TOKEN, key.to_string()).await
    };
    assert!(create("support").await.text.contains("has no privacy policy"));
    let policy = json!({"policy": "[purpose.support]\nfields = ['traits']"});
    surface.ask("PUT /v1/privacy", TOKEN, policy.to_string()).await;
    assert!(create("suport").await.text.contains("unknown purpose `suport`: expected support"));
    assert!(create("support").await.status.is_success());
}

#[tokio::test]
async fn the_form_of_a_possible_opt_out_refuses_each_medium_that_it_names() {
    let granted = ["email_marketing", "phone_marketing", "sms_marketing", "weekly"];
    for (text, kept) in [
        ("Please stop texting me", "email_marketing phone_marketing weekly"),
        ("Do not call me again and stop emailing me", "sms_marketing"),
        ("Unsubscribe me", ""),
    ] {
        let surface = shop(&granted).await;
        let chat = json!({"type": "track", "userId": "ada", "event": "Message Received",
            "timestamp": ago(60), "properties": {"text": text}, "context": {"channel": "chat"}});
        surface.batch(BASIC, &[chat]).await;
        let queue = built(&surface, "/v1/queues/opt-outs").await;
        let id = queue["entries"][0]["customer"]["id"].as_str().unwrap();
        let page = console(&surface, "/queue?name=opt-outs", None).await.text;
        let (_, rest) = page.split_once("name=\"purpose\" value=\"").unwrap();
        let (purposes, _) = rest.split_once('"').unwrap();
        let form = format!("kind=refusal&customer={id}&purpose={}", purposes.replace(' ', "+"));
        assert!(console(&surface, "/queue", Some(&form)).await.status.is_redirection());
        assert_eq!(decided(&surface, true).await, kept, "{text}");
        assert_eq!(built(&surface, "/v1/queues/opt-outs").await["customers"], 0, "{text}");
    }
}

#[tokio::test]
async fn a_list_of_members_has_the_audience_unless_all_are_asked_for() {
    let surface = shop(&["newsletter"]).await;
    for user in ["bob", "cy", "dee"] {
        grant(&surface, user, &["newsletter"]).await;
    }
    grant(&surface, "silent", &[]).await;
    opt_out(&surface, "newsletter").await.unwrap();
    let trigger = json!({"purpose": "newsletter"});
    define(&surface, "all", json!({"when": {"seen": true}, "trigger": trigger})).await;
    for (query, expected) in [("", 3), ("all=true", 5)] {
        let path = format!("/v1/segments/all/members?{query}");
        let mut page = built(&surface, &format!("{path}&limit=2")).await;
        let mut listed = page["members"].as_array().unwrap().len();
        while let Some(next) = page["next"].as_str() {
            page = built(&surface, &format!("{path}&limit=2&page={next}")).await;
            listed += page["members"].as_array().unwrap().len();
        }
        assert_eq!((listed, &page["total"]), (expected, &json!(expected)));
        let files = [
            surface.get(&format!("{path}&format=csv")).await,
            console(&surface, &format!("/segments/all/members.csv?{query}"), None).await,
        ];
        for Answer { text, .. } in files {
            assert_eq!(text.lines().count(), 1 + expected, "{text}");
            assert_eq!(text.contains("\"ada\""), expected == 5, "{text}");
        }
    }
}
