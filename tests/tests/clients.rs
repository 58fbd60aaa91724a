//! The client libraries for Python and TypeScript, with a real server.
//!
//! - Their live tests use every method.
//! - The generated models are those of the OpenAPI document of this server.
//! - Their caches pass the same tests, those of `tests/clients`.

#![allow(clippy::unwrap_used)]

use std::path::PathBuf;
use std::process::{Command, Output};

use acquaint_testing::{
    Host, Server, ServerOptions, TOKEN, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER, form_cluster,
    repository, skip,
};
use serde_json::json;

fn run(server: &Server, program: &str, arguments: &[&str]) -> Output {
    let mut command = Command::new(program);
    command.args(arguments).current_dir(repository().join("crates/client"));
    command.env("ACQUAINT_URL", server.url("")).env("ACQUAINT_TOKEN", TOKEN);
    command.env("ACQUAINT_WRITE_KEY", WRITE_KEY_SERVER);
    command.output().unwrap()
}

fn check(name: &str, output: &Output) {
    let text = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text));
    assert!(output.status.success(), "{name}: {}{}", text[0], text[1]);
}

/// Reports a skip if it is not.
pub(crate) fn is_typescript_built() -> bool {
    let is_built = repository().join("crates/client/typescript/dist/index.js").exists();
    if !is_built {
        skip("client-typescript", "not built; run `make clients`");
    }
    is_built
}

/// Runs a module of `tests/clients` with the cache of one language.
fn check_cache(language: &str, module: &str, nodes: &[Server]) {
    let nodes: Vec<_> = nodes.iter().map(|node| json!([node.url(""), node.pid()])).collect();
    let mut command = Command::new("python3");
    command.args(["-B", "-m", "unittest", module]).current_dir(repository().join("tests/clients"));
    command.env("ACQUAINT_TEST_CLIENT", language);
    command.env("ACQUAINT_TEST_NODES", json!(nodes).to_string());
    command.env("ACQUAINT_TOKEN", TOKEN).env("ACQUAINT_TEST_PUBLIC_KEY", WRITE_KEY_PUBLIC);
    check(module, &command.output().unwrap());
}

async fn check_cache_on_three_nodes(language: &str, class: &str) {
    let options = ServerOptions { anchors_groups: 2, ..ServerOptions::default() };
    let node = || Server::prepare_at(Host::loopback_with_peers(), &options);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    check_cache(language, &format!("test_cluster.{class}"), &nodes);
    nodes.iter().for_each(Server::assert_no_panic);
}

/// Compares the models with those that the generator writes now.
async fn models_are_current(server: &Server, program: &str, generator: &str, models: &str) {
    let directory = tempfile::tempdir().unwrap();
    let document = directory.path().join("openapi.json");
    let response = server.http().get(server.url("/openapi.json")).send().await.unwrap();
    std::fs::write(&document, response.bytes().await.unwrap()).unwrap();
    let path: PathBuf = repository().join("crates/client").join(models);
    let before = std::fs::read_to_string(&path).unwrap();
    check(generator, &run(server, program, &[generator, &document.display().to_string()]));
    let after = std::fs::read_to_string(&path).unwrap();
    std::fs::write(&path, &before).unwrap();
    assert!(before == after, "{models} is out of date: run crates/client/{generator}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_python_client_uses_every_method() {
    let server = Server::start(&ServerOptions::default()).await;
    models_are_current(&server, "python3", "python/generate.py", "python/acquaint/models.py").await;
    check("live", &run(&server, "python3", &["python/tests/live.py"]));
    let units = ["-m", "unittest", "discover", "--start-directory", "python/tests"];
    check("retries", &run(&server, "python3", &units));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_typescript_client_uses_every_method() {
    if !is_typescript_built() {
        return;
    }
    let server = Server::start(&ServerOptions::default()).await;
    let models = "typescript/src/models.ts";
    models_are_current(&server, "node", "typescript/generate.mjs", models).await;
    check("live", &run(&server, "node", &["typescript/tests/live.mjs"]));
    check("retries", &run(&server, "node", &["--test", "typescript/tests/retries.test.mjs"]));
}

#[test]
fn the_python_cache_keeps_its_rules() {
    check_cache("python", "test_rules", &[]);
}

#[test]
fn the_typescript_cache_keeps_its_rules() {
    if is_typescript_built() {
        check_cache("typescript", "test_rules", &[]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_python_cache_agrees_with_strong_reads_on_three_nodes() {
    check_cache_on_three_nodes("python", "Changes").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_typescript_cache_agrees_with_strong_reads_on_three_nodes() {
    if is_typescript_built() {
        check_cache_on_three_nodes("typescript", "Changes").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_python_cache_outlasts_stopped_and_lost_nodes() {
    check_cache_on_three_nodes("python", "Faults").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_typescript_cache_outlasts_stopped_and_lost_nodes() {
    if is_typescript_built() {
        check_cache_on_three_nodes("typescript", "Faults").await;
    }
}
