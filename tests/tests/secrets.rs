//! The program says which secrets are published or still valid, and its advice ends them.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_testing::{Server, ServerOptions, binary};

const PUBLISHED: &str = "operator-0000-change-me";
const ROTATE: &str = "key rotate operator --overlap 0s";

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
async fn a_changed_secret_is_reported_until_the_named_command_ends_the_old_one() {
    let mut server = Server::prepare(&OPTIONS);
    let file = server.dir().join("token");
    std::fs::write(&file, PUBLISHED).unwrap();
    server.restart().await;
    assert_eq!(server.log().matches("accepts a published secret").count(), 1);

    std::fs::write(&file, "a-secret-of-our-own").unwrap();
    let (_, reloaded) = run(&mut server.command(), "config reload");
    server.stop().await;
    let earlier = server.log().len();
    server.restart().await;
    let (_, doctor) = run(&mut server.command(), "identity doctor");
    for said in [&reloaded, &server.log()[earlier..], &doctor] {
        for part in
            ["accepts a published secret", "is still valid", &format!("`acquaint {ROTATE}`")]
        {
            assert!(said.contains(part) && !said.contains(PUBLISHED), "{part}: {said}");
        }
    }

    let as_published = || {
        let mut command = server.command();
        command.env("ACQUAINT_TOKEN", PUBLISHED);
        command
    };
    let rotated = as_published().args(ROTATE.split(' ')).output().unwrap();
    std::fs::write(&file, rotated.stdout).unwrap();
    assert_ne!(run(&mut as_published(), "key list").0, 0);
    let listed = run(server.command().env_remove("ACQUAINT_TOKEN"), "key list --token-file token");
    assert_eq!(listed.0, 0, "{}", listed.1);
    for arguments in ["config reload", "identity doctor"] {
        let (code, said) = run(&mut server.command(), arguments);
        assert!(code == 0 && !said.contains("warning"), "{said}");
    }
}
