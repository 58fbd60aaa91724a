//! The OpenAPI document in the hands of its users: a validator, client generators, and the page at
//! `/docs` in a browser. `make openapi` installs the tools; without them the tests are skipped.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use acquaint_http::Options;
use acquaint_testing::{repository, skip};
use serde_json::Value;
use tokio::process::Command;

use crate::Surface;
use crate::examples::{REJECTED, example, load_demo_customer};

/// The DOM elements of a response on the page. Their number must not grow with its body.
const RESPONSE_ELEMENTS_MAX: u64 = 100;

/// The directory of the tools, if `tests/openapi/install.sh` has installed them.
pub(crate) fn tools(test: &str) -> Option<PathBuf> {
    let cache = std::env::var_os("ACQUAINT_TEST_SDK_DIR").map(PathBuf::from).unwrap_or_else(|| {
        PathBuf::from(std::env::var_os("HOME").unwrap_or_default()).join(".cache/acquaint/sdk")
    });
    let tools = cache.join("openapi");
    if !tools.join("installed").is_file() {
        skip(test, "the tools are not installed; run `make openapi`");
        return None;
    }
    Some(tools)
}

/// Runs a program and returns its output.
async fn run(program: impl AsRef<Path>, directory: &Path, arguments: &[&str]) -> String {
    try_run(program, directory, arguments).await.unwrap_or_else(|output| panic!("{output}"))
}

/// Runs a program and returns its output, as an error if the program has failed.
pub(crate) async fn try_run(
    program: impl AsRef<Path>,
    directory: &Path,
    arguments: &[&str],
) -> Result<String, String> {
    let program = program.as_ref();
    let mut command = Command::new(program);
    command.args(arguments).current_dir(directory).stdin(Stdio::null()).kill_on_drop(true);
    let output = command.output().await.unwrap();
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let errors = String::from_utf8_lossy(&output.stderr);
    match output.status.success() {
        true => Ok(text),
        false => Err(format!("{}: {text}\n{errors}", program.display())),
    }
}

#[tokio::test]
async fn client_generators_read_the_whole_document() {
    let Some(tools) = tools("client_generators_read_the_whole_document") else { return };
    let surface = Surface::open().await;
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path();
    std::fs::write(path.join("api.json"), surface.get("/openapi.json").await.text).unwrap();
    // The generator does not know the content type of exports.
    let overrides = "content_type_overrides: {application/x-ndjson: text/plain}\npost_hooks: []\n";
    std::fs::write(path.join("python.yml"), overrides).unwrap();
    // The types of a message have to accept one.
    let message = "import type { components } from \"./api\";\n\
        export const message: components[\"schemas\"][\"TrackMessage\"] =\n  \
        { userId: \"ada\", event: \"Order Completed\", properties: { revenue: 25.5 } };\n";
    std::fs::write(path.join("message.ts"), message).unwrap();

    let python = tools.join("python/bin");
    run(python.join("openapi-spec-validator"), path, &["api.json"]).await;
    let generate =
        ["generate", "--path", "api.json", "--config", "python.yml", "--fail-on-warning"];
    run(python.join("openapi-python-client"), path, &generate).await;
    let node = tools.join("node_modules/.bin");
    run(node.join("openapi-typescript"), path, &["api.json", "-o", "api.ts"]).await;
    run(node.join("tsc"), path, &["--noEmit", "--strict", "message.ts"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_operation_can_be_executed_on_the_page() {
    let name = "every_operation_can_be_executed_on_the_page";
    let Some(tools) = tools(name) else { return };
    let Some(chromium) = ["/usr/bin/chromium", "/usr/bin/google-chrome"]
        .into_iter()
        .find(|program| Path::new(program).is_file())
    else {
        skip(name, "there is no Chromium; run `make openapi`");
        return;
    };
    let surface = Surface::with("", Options::default()).await;
    load_demo_customer(&surface, "").await;
    let document = surface.get("/openapi.json").await.json();
    // The page has the operations that read these above the ones that create them.
    for (path, status) in [("/v1/erasures/{id}", 202), ("/v1/computed-traits/{name}", 200)] {
        let (line, body) = example("put", path, &document["paths"][path]["put"]);
        assert_eq!(surface.ask(&line, "", body).await.status, status);
    }
    let url = format!("http://{}/docs/", surface.listen(Options::default()).await);

    let script = repository().join("tests/openapi/execute.cjs");
    let arguments = [script.to_str().unwrap(), tools.to_str().unwrap(), chromium, &url];
    let output = run("node", &repository(), &arguments).await;
    let executed: Vec<Value> =
        output.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let paths = document["paths"].as_object().unwrap().values();
    let operations: usize = paths.map(|item| item.as_object().unwrap().len()).sum();
    assert_eq!(executed.len(), operations, "{output}");
    for one in &executed {
        assert!(one["elements"].as_u64().unwrap() <= RESPONSE_ELEMENTS_MAX, "{one}");
    }
    let failed: BTreeSet<&str> = executed
        .iter()
        .filter(|one| !(200..300).contains(&one["status"].as_u64().unwrap_or(0)))
        .map(|one| one["operation"].as_str().unwrap())
        .collect();
    assert_eq!(failed, REJECTED.into_iter().map(|(operation, _)| operation).collect());
}
