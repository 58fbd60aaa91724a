//! Other users of the machine can read no file with customers' data.

#![allow(clippy::unwrap_used)]

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use acquaint_testing::{Server, ServerOptions, TOKEN, binary};

/// The files and directories at a path that others have any permission for.
fn readable(path: &Path) -> Vec<PathBuf> {
    // A running node deletes files at any time.
    let Ok(metadata) = fs::metadata(path) else { return Vec::new() };
    let own = (metadata.permissions().mode() & 0o077 != 0).then(|| path.to_owned());
    let entries = fs::read_dir(path).into_iter().flatten().flatten();
    own.into_iter().chain(entries.flat_map(|entry| readable(&entry.path()))).collect()
}

#[tokio::test]
async fn data_exports_and_rejects_are_private() {
    let mut server = Server::start(&ServerOptions::default()).await;
    let out = server.dir().join("out");
    fs::create_dir(&out).unwrap();
    let script = r#"umask 0; set -e
        printf '%s\n' '{"type": "identify", "userId": "ann"}' '{"type": "identify"}' >../in.ndjson
        echo earlier | tee rejects replaced >/dev/null
        "$0" import ../in.ndjson --rejects rejects || test $? = 4
        "$0" export --output new; "$0" export --output replaced; "$0" export >redirected
        "$0" export user_id:ann --output subject.html"#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script]).arg(binary()).current_dir(&out);
    let ran =
        shell.env("ACQUAINT_URL", server.url("")).env("ACQUAINT_TOKEN", TOKEN).output().unwrap();
    assert!(ran.status.success(), "{ran:?}");
    for name in ["rejects", "new", "replaced", "redirected", "subject.html"] {
        let mode = fs::metadata(out.join(name)).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "{name}");
    }
    assert_eq!(readable(&server.data_dir()), [] as [PathBuf; 0]);

    // An operator has left it readable.
    server.stop().await;
    let opened = Command::new("chmod").args(["-R", "go+rX"]).arg(server.data_dir()).status();
    assert!(opened.unwrap().success());
    server.restart().await;
    assert_eq!(readable(&server.data_dir()), [] as [PathBuf; 0]);
    // The node still holds the lock of its store.
    let second = server.command().args(["cluster", "recover", "--data-dir", "data"]).output();
    assert!(String::from_utf8(second.unwrap().stderr).unwrap().contains("in use"));
}
