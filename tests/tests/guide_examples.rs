//! The examples of the manual in Rust, Python and JavaScript work as they are written.
//!
//! - Each page gets a new node without keys, as a reader starts it. Only the addresses change.
//! - A page with an example that no test runs fails, unless [`NOT_RUN_HERE`] has the reason.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use acquaint_testing::{Server, ServerOptions, repository};

use crate::clients::is_typescript_built;

const CLIENTS_GUIDE: &str = "docs/guides/clients.md";
/// The addresses of nodes in the examples.
const ADDRESSES: [&str; 3] = ["http://127.0.0.1:8080", "http://node-1:8080", "http://node-2:8080"];
/// The names of these languages after the fence of a block.
const LANGUAGES: [&str; 8] = ["rust", "rs", "python", "py", "js", "javascript", "ts", "typescript"];

/// The code around an example. A cache returns its error, and does not raise it.
const PYTHON_FRAME: &str = "EXAMPLE\nassert not globals().get('error'), error";
const JAVASCRIPT_FRAME: &str =
    "const token = \"…\";\nEXAMPLE\nif (typeof error !== 'undefined' && error) throw error;";

/// The pages whose examples run here, each with texts that its examples print.
const PYTHON_PAGES: [(&str, &[&str]); 2] = [
    (CLIENTS_GUIDE, &["Ada"]),
    ("crates/client/python/README.md", &["Ada", "Call back", "404 profile_not_found", "False"]),
];
const JAVASCRIPT_PAGES: [(&str, &[&str]); 2] = [
    (CLIENTS_GUIDE, &["Ada"]),
    ("crates/client/typescript/README.md", &["Ada", "Call back", "404 profile_not_found", "false"]),
];

/// The other examples, one for each row: the page, the language, and the reason.
const NOT_RUN_HERE: [(&str, &str, &str); 6] = [
    ("docs/guides/personalization.md", "python", "console/personalization.test.mjs runs it"),
    ("docs/guides/preferences.md", "js", "it is a request of a browser, and uses no client"),
    ("docs/guides/public-chat.md", "python", "agents.rs runs it"),
    ("docs/security.md", "js", "identity_hash.rs runs it"),
    ("docs/security.md", "python", "identity_hash.rs runs it"),
    ("docs/start.md", "python", "newcomer.sh runs it"),
];

/// The blocks of a page in one language, also those within a list.
fn examples(page: &str, language: &str) -> Vec<String> {
    let text = std::fs::read_to_string(repository().join(page)).unwrap();
    let mut lines = text.lines();
    let mut found = Vec::new();
    while let Some(line) = lines.next() {
        let Some(opening) = line.trim_start().strip_prefix("```") else { continue };
        let code = Vec::from_iter(lines.by_ref().take_while(|line| line.trim() != "```"));
        if opening.split([',', ' ']).next() == Some(language) {
            found.push(code.join("\n"));
        }
    }
    found
}

/// Adds the pages in a folder and below it, by their paths in the repository.
fn add_pages(folder: &Path, pages: &mut BTreeSet<String>) {
    for entry in std::fs::read_dir(repository().join(folder)).unwrap().map(Result::unwrap) {
        let path = folder.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() && entry.file_name() != "node_modules" {
            add_pages(&path, pages);
        } else if path.extension().is_some_and(|extension| extension == "md") {
            pages.insert(path.display().to_string());
        }
    }
}

async fn node_without_keys() -> Server {
    let options = ServerOptions { anchors_groups: 1, ..ServerOptions::default() };
    let mut server = Server::prepare(&options);
    let file = server.dir().join("acquaint.toml");
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, text.split_once("[[workspace]]").unwrap().0).unwrap();
    server.restart().await;
    server
}

/// Runs the examples of a page in their order, in the folder of their client.
async fn check_page(page: &str, language: &str, expected: &[&str]) {
    let (program, arguments, folder, frame) = match language {
        "python" => ("python3", ["-B", "-c"], "python", PYTHON_FRAME),
        _ => ("node", ["--input-type=module", "-e"], "typescript", JAVASCRIPT_FRAME),
    };
    let server = node_without_keys().await;
    let mut printed = String::new();
    for example in examples(page, language) {
        let mut code = frame.replace("EXAMPLE", &example).replace("\"…\"", "\"any-token\"");
        for address in ADDRESSES {
            code = code.replace(&format!("\"{address}\""), &format!("{:?}", server.url("")));
        }
        let unknown = code.replace(&server.url(""), "").contains("://");
        assert!(!unknown, "{page} has an address that is not that of the node:\n{code}");
        let mut command = Command::new(program);
        command.args(arguments).arg(&code);
        let output =
            command.current_dir(repository().join("crates/client").join(folder)).output().unwrap();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{page}:\n{code}\n{errors}");
        printed.push_str(&String::from_utf8_lossy(&output.stdout));
    }
    for text in expected {
        assert!(printed.contains(text), "{page} does not print `{text}`:\n{printed}");
    }
    server.assert_no_panic();
}

#[test]
fn every_example_is_run_or_has_a_reason() {
    let mut pages = BTreeSet::from(["README.md".to_owned()]);
    add_pages(Path::new("docs"), &mut pages);
    add_pages(Path::new("crates/client"), &mut pages);
    let is_run_here = |page: &str, language: &str| match language {
        "python" => PYTHON_PAGES.iter().any(|(known, _)| *known == page),
        "js" => JAVASCRIPT_PAGES.iter().any(|(known, _)| *known == page),
        "rust" => page == CLIENTS_GUIDE,
        _ => false,
    };
    let mut others = Vec::new();
    for page in &pages {
        for language in LANGUAGES.into_iter().filter(|language| !is_run_here(page, language)) {
            others.extend(examples(page, language).iter().map(|_| (page.as_str(), language)));
        }
    }
    others.sort_unstable();
    assert_eq!(others, NOT_RUN_HERE.map(|(page, language, _)| (page, language)));
}

#[tokio::test]
async fn the_python_examples_work() {
    for (page, expected) in PYTHON_PAGES {
        check_page(page, "python", expected).await;
    }
}

#[tokio::test]
async fn the_typescript_examples_work() {
    if !is_typescript_built() {
        return;
    }
    for (page, expected) in JAVASCRIPT_PAGES {
        check_page(page, "js", expected).await;
    }
}

/// The compiler cannot read a page, so the example stands here too, and the test compares them.
#[tokio::test]
async fn the_rust_example_works() -> Result<(), acquaint_client::ClientError> {
    let server = node_without_keys().await;
    let url = server.url("");

    let client = acquaint_client::Client::new(&url)?;
    client
        .send([r#"{"type": "identify", "userId": "ada", "traits": {"firstName": "Ada"}}"#])
        .await?;
    let profile = client.profile("user_id:ada", &Default::default()).await?;
    println!("{:?}", profile.traits);

    assert_eq!(serde_json::json!(profile.traits)["firstName"], "Ada");
    assert_eq!(serde_json::json!(profile.link), "server");
    let without_spaces = |code: &str| String::from_iter(code.split_whitespace());
    let shown = examples(CLIENTS_GUIDE, "rust");
    assert!(!shown.is_empty());
    for example in shown {
        let code = without_spaces(&example.replace(&format!("{:?}", ADDRESSES[0]), "&url"));
        let is_here = without_spaces(include_str!("guide_examples.rs")).contains(&code);
        assert!(is_here, "{CLIENTS_GUIDE} has an example that this test lacks:\n{example}");
    }
    Ok(())
}
