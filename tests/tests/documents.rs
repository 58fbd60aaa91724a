//! Compares the documents with the program. `tests/structure.py` has the checks without a build.
//!
//! - Every error code has a page, and every page an error code.
//! - `docs/reference/metrics.md` lists every metric of a node.
//! - A node accepts every `ACQUAINT_` variable that a script, a test or a document names.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use acquaint_api::ErrorCode;
use acquaint_testing::{ImportOptions, Server, ServerOptions, import, repository};
use serde_json::json;

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// All files with this ending, without build results and hidden folders.
fn files(ending: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![repository()];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(&folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            if path.is_dir() {
                if !name.starts_with('.') && name != "target" && name != "data" {
                    folders.push(path);
                }
            } else if name.ends_with(ending) {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}

fn words_in_backticks(text: &str) -> BTreeSet<String> {
    text.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

#[test]
fn every_error_code_has_its_page() {
    let pages: BTreeSet<String> = files(".md")
        .iter()
        .filter(|path| path.parent() == Some(repository().join("docs/errors").as_path()))
        .map(|path| path.file_stem().unwrap().to_string_lossy().into_owned())
        .filter(|name| name != "README")
        .collect();
    let codes: BTreeSet<String> =
        ErrorCode::ALL.iter().map(|code| code.as_str().to_owned()).collect();
    assert_eq!(codes, pages, "codes, and pages in docs/errors");
}

#[tokio::test]
async fn every_metric_is_documented() {
    let server = Server::start(&ServerOptions::default()).await;
    let one = [json!({"type": "track", "userId": "u", "event": "Counted"})];
    import(&server, &one, ImportOptions { batch_messages: 1, in_flight: 1 }).await;
    server.get("/v1/profiles/user_id:u").await;
    let answer = server.http().get(server.url("/metrics")).bearer_auth(acquaint_testing::TOKEN);
    let text = answer.send().await.unwrap().text().await.unwrap();
    let printed: BTreeSet<String> = text
        .lines()
        .filter_map(|line| line.strip_prefix("# TYPE "))
        .map(|rest| rest.split(' ').next().unwrap().to_owned())
        .collect();
    assert!(!printed.is_empty(), "no metrics: {text}");
    let documented = words_in_backticks(&read(&repository().join("docs/reference/metrics.md")));
    let missing: Vec<_> = printed.difference(&documented).collect();
    assert!(missing.is_empty(), "not in docs/reference/metrics.md: {missing:?}");
}

/// A node refuses unknown variables with its prefix, so a script that exports one stops its nodes.
#[test]
fn a_node_accepts_every_variable_with_its_prefix() {
    const PREFIX: &str = "ACQUAINT_";
    // Placeholders, and examples of names that a node refuses.
    const UNKNOWN: [&str; 5] = ["KEY", "NODEID", "PORT", "SECTION__KEY", "SERVICE_HOST"];
    let is_in_name = |letter: &char| matches!(letter, 'A'..='Z' | '0'..='9' | '_');
    let mut names: BTreeSet<String> = BTreeSet::new();
    for ending in [".md", ".py", ".rs", ".service", ".sh", ".toml", ".yaml", "Makefile"] {
        for text in files(ending).iter().map(|path| read(path)) {
            let rests = text.split(PREFIX).skip(1);
            names.extend(rests.map(|rest| rest.chars().take_while(is_in_name).collect()));
        }
    }
    // The code completes a name that ends with an underscore.
    names.retain(|name| !name.is_empty() && !name.ends_with('_'));
    let server = Server::prepare(&ServerOptions::default());
    names.retain(|name| {
        let mut check = server.command();
        let output = check.args(["config", "check"]).env(format!("{PREFIX}{name}"), "1").output();
        String::from_utf8_lossy(&output.unwrap().stderr).contains("unknown field")
    });
    assert_eq!(Vec::from_iter(names), UNKNOWN, "use the prefix {PREFIX}TEST_, or none");
}
