//! RudderStack's SDKs with their default batches, and the OAuth recipes with `oidc-provider`.

#![allow(clippy::unwrap_used)]

use std::path::{Path, PathBuf};
use std::process::Command;

use acquaint_testing::{
    Server, ServerOptions, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER, free_address, repository, sdk_cache,
    skip,
};
use serde_json::{Value, json};

use crate::agents::audit_log;

fn is_installed(marks: &[&str]) -> bool {
    let is_installed = marks.iter().all(|mark| sdk_cache().join(mark).is_file());
    if !is_installed {
        skip("sdk-vendors", "not installed; run `make sdk`");
    }
    is_installed
}

/// Runs a script of `tests/sdk`.
fn run(script: &str, arguments: &[&str]) {
    let program = match script.ends_with(".py") {
        true => sdk_cache().join("rudder-python/bin/python"),
        false => PathBuf::from("node"),
    };
    let mut command = Command::new(program);
    command.arg(repository().join("tests/sdk").join(script)).args(arguments);
    let output = command.env("ACQUAINT_TEST_SDK_DIR", sdk_cache()).output().unwrap();
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
}

async fn the_customer_arrives(script: &str, arguments: &[&str]) {
    let server = Server::start(&ServerOptions::default()).await;
    run(script, &[&[server.url("").as_str()], arguments].concat());
    let (_, ada) = server.get("/v1/profiles/loyalty_id:K-1?proof=false").await;
    let kinds = json!({"alias": 1, "group": 1, "identify": 1, "page": 1, "track": 96});
    assert_eq!(ada["kinds"], kinds, "{arguments:?}: {ada}");
    assert_eq!(ada["traits"], json!({"email": "ada@example.com"}));
    assert_eq!(ada["groups"], json!({"acme": {"email": "info@acme.example"}}));
    let consents = ada["consents"].as_array().unwrap().iter();
    let consents: Value = consents.map(|one| json!([one["purpose"], one["granted"]])).collect();
    assert_eq!(consents, json!([["ads", false], ["analytics", true]]));
}

#[tokio::test]
async fn rudderstack_sends_from_servers() {
    if is_installed(&["vendors.installed"]) {
        the_customer_arrives("rudder.py", &[WRITE_KEY_SERVER]).await;
        the_customer_arrives("rudder.mjs", &[WRITE_KEY_SERVER, "node"]).await;
    }
}

#[tokio::test]
async fn rudderstack_sends_from_a_browser() {
    let mut programs = ["/usr/bin/chromium", "/usr/bin/google-chrome"].into_iter();
    let chromium = programs.find(|program| Path::new(program).is_file()).unwrap_or("chromium");
    if is_installed(&["vendors.installed", "console/installed", chromium]) {
        for mode in ["single", "batch", "beacon"] {
            the_customer_arrives("rudder.mjs", &[WRITE_KEY_PUBLIC, mode, chromium]).await;
        }
    }
}

#[tokio::test]
async fn each_oauth_recipe_accepts_the_tokens_of_its_vendor() {
    if !is_installed(&["vendors.installed"]) {
        return;
    }
    let page = std::fs::read_to_string(repository().join("docs/operating/oauth.md")).unwrap();
    for vendor in ["Entra ID", "Cognito", "Keycloak"] {
        let (_, section) = page.split_once(&format!("## {vendor}\n")).unwrap();
        let recipe = section.split_once("```toml\n").unwrap().1.split_once("```").unwrap().0;
        let lines: Vec<_> = recipe.lines().filter(|line| !line.starts_with("issuer")).collect();
        let issuer = format!("http://{}/tenant", free_address());
        let sections = format!("{}\nissuer = {issuer:?}\nworkspace = \"tests\"", lines.join("\n"));
        let options = ServerOptions { sections: sections.leak(), ..ServerOptions::default() };
        let server = Server::start(&options).await;
        run("issuers.mjs", &[vendor, &issuer, &server.url("")]);
        let log = audit_log(&server, "action=read_timeline").await;
        assert_eq!(log.matches(r#""surface":"oauth""#).count(), 2, "{log}");
        assert!(!log.contains("program"), "{log}");
    }
}
