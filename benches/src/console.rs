//! The latency of each page of the console, on the data of the demo.
//!
//! `tests/console/times.mjs` measures it. It signs in with Chromium, as the console's tests do.

use std::path::{Path, PathBuf};
use std::process::Command;

use acquaint_testing::{Server, ServerOptions, TOKEN, binary, repository, run_command};

use crate::{nodes, scripts};

const CHROMIUM: [&str; 2] = ["/usr/bin/chromium", "/usr/bin/google-chrome"];

pub(crate) async fn run() -> Result<(), String> {
    scripts::install("openapi")?;
    scripts::run(scripts::command("tests/console/install.sh").stdout(std::io::stderr()))?;
    let chromium = CHROMIUM.into_iter().find(|program| Path::new(program).is_file());
    let chromium = chromium.ok_or(format!("cannot find {}", CHROMIUM.join(" or ")))?;

    let usual = nodes::options(nodes::CACHE_BYTES);
    let options =
        ServerOptions { anchors_groups: 2, workspace: "audit = { reads = 1.0 }", ..usual };
    let node = Server::start(&options).await;
    let sample = node.dir().join("sample.ndjson").display().to_string();
    let generate = ["generate", "--until", "now", "--out", &sample];
    scripts::run(Command::new(binary()).args(generate).stdout(std::io::stderr()))?;
    run_command(&node, &["import", &sample])?;

    scripts::run(
        Command::new("node")
            .arg(repository().join("tests/console/times.mjs"))
            .env("CONSOLE_NODES", node.url(""))
            .env("CONSOLE_TOKEN", TOKEN)
            .env("CONSOLE_TOOLS", tools())
            .env("CONSOLE_CHROMIUM", chromium),
    )?;
    node.assert_no_panic();
    Ok(())
}

/// The directory in which `tests/console/install.sh` installs the driver of the browser.
fn tools() -> PathBuf {
    let cache = std::env::var_os("ACQUAINT_TEST_SDK_DIR").map(PathBuf::from);
    let home = PathBuf::from(std::env::var_os("HOME").unwrap_or_default());
    cache.unwrap_or(home.join(".cache/acquaint/sdk")).join("console")
}
