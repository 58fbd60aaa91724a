//! The program says which secrets are published, and an edit of the file ends them.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_testing::{Server, ServerOptions, binary};

const PUBLISHED: &str = "operator-0000-change-me";

/// A node whose token `operator` has the secret in the file `token`.
const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 1,
    cache_bytes: 32 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "",
    workspace: "[[workspace.token]]\nname = 'operator'\ntoken = { file = 'token' }\n\
                scopes = ['keys:admin', 'facts:read']",
};

/// The exit code of a command, and all that it prints, on one line.
fn run(command: &mut Command, arguments: &str) -> (i32, String) {
    let output = command.args(arguments.split(' ')).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), Vec::from_iter(text.split_whitespace()).join(" "))
}

#[test]
fn a_reachable_store_is_not_created_with_a_published_secret() {
    let directory = tempfile::tempdir().unwrap();
    let text = format!(
        "data_dir = 'data'\nlisten = '0.0.0.0:0'\ntls.insecure = true\n[[workspace]]\n\
         name = 'shop'\ntoken = [{{ name = 'operator', token = '{PUBLISHED}', scopes = [] }}]"
    );
    std::fs::write(directory.path().join("node.toml"), text).unwrap();
    let program = |arguments| run(Command::new(binary()).current_dir(&directory), arguments);
    for arguments in ["config check --config node.toml", "serve --config node.toml"] {
        let (code, said) = program(arguments);
        assert!(code == 5 && said.contains("openssl rand") && !said.contains(PUBLISHED), "{said}");
    }
    assert!(!directory.path().join("data").exists());

    std::fs::create_dir_all(directory.path().join("data/db")).unwrap();
    let (code, said) = program("config check --config node.toml");
    assert!(code == 0 && said.contains("warning: the configuration has published"), "{said}");
}

#[tokio::test]
async fn a_reload_ends_a_replaced_secret() {
    let mut server = Server::prepare(&OPTIONS);
    let file = server.dir().join("token");
    std::fs::write(&file, PUBLISHED).unwrap();
    server.restart().await;
    assert_eq!(server.log().matches("accepts a published secret").count(), 1);
    let accepts = |token| run(server.command().env("ACQUAINT_TOKEN", token), "key list").0 == 0;
    assert!(accepts(PUBLISHED));

    std::fs::write(&file, "a-secret-of-our-own").unwrap();
    let (_, reloaded) = run(&mut server.command(), "config reload");
    assert!(reloaded.contains("workspace.token (not shown) (not shown) now"), "{reloaded}");
    assert!(!accepts(PUBLISHED) && accepts("a-secret-of-our-own"));
    let (_, doctor) = run(&mut server.command(), "identity doctor");
    assert!(!reloaded.contains("warning") && !doctor.contains("warning"), "{reloaded} {doctor}");

    // An edit that cannot be applied changes nothing.
    let arguments = "key create desk --scope export".split(' ');
    std::fs::write(&file, server.command().args(arguments).output().unwrap().stdout).unwrap();
    let (code, said) = run(&mut server.command(), "config reload");
    assert!(code != 0 && said.contains("its secret belongs to the key `desk`"), "{said}");
    assert!(accepts("a-secret-of-our-own"));
}
