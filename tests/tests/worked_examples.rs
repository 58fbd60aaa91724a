//! The examples in `docs/guides/send.md` work as they are written.
//!
//! Each has a block with commands, and one with lines of the output. The node of a test has keys,
//! so the commands get them.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions, WRITE_KEY_SERVER, binary, repository};

/// The fenced blocks of a text, each with its language.
fn blocks(text: &str) -> Vec<(&str, &str)> {
    let fenced = text.split("\n```").skip(1).step_by(2);
    fenced.map(|block| block.split_once('\n').unwrap()).collect()
}

#[tokio::test]
async fn the_examples_return_what_they_show() {
    let manual = std::fs::read_to_string(repository().join("docs/guides/send.md")).unwrap();
    let (_, examples) = manual.split_once("\n## Examples\n").unwrap();
    let (examples, _) = examples.split_once("\n## ").unwrap();
    let blocks = blocks(examples);
    assert_eq!(blocks.len(), 8, "four examples: {blocks:?}");

    let server = Server::start(&ServerOptions::default()).await;
    let programs = binary().parent().unwrap().display().to_string();
    let path = format!("{programs}:{}", std::env::var("PATH").unwrap());
    for pair in blocks.chunks(2) {
        let [("sh", commands), ("", expected)] = pair else {
            panic!("expected commands and their output: {pair:?}");
        };
        let commands = commands
            .replace("http://127.0.0.1:8080", &server.url(""))
            .replace("curl ", &format!("curl -sS -u {WRITE_KEY_SERVER}: "));
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", &commands]).env("PATH", &path).current_dir(server.dir());
        shell.envs(server.command().get_envs().filter_map(|(name, value)| Some((name, value?))));
        let output = shell.output().unwrap();
        let shown = String::from_utf8(output.stdout).unwrap();
        let errors = String::from_utf8_lossy(&output.stderr);
        for line in expected.lines() {
            let line = line.trim();
            assert!(shown.contains(line), "{line} is missing:\n{commands}\n{shown}\n{errors}");
        }
    }
    server.assert_no_panic();
}
