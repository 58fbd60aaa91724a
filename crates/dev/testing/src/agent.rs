//! The official clients of the Model Context Protocol, run by the scripts in `tests/sdk/`.

use std::path::PathBuf;
use std::process::Stdio;

use serde_json::{Value, json};
use tokio::process::Command;

use crate::sdk::cache;
use crate::{TOKEN, repository};

/// An installed client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AgentClient {
    /// The newest `mcp` for Python.
    PythonNewest,
    /// `mcp` 1.x for Python, which begins with `initialize`.
    PythonFirst,
    /// The newest `@modelcontextprotocol/client`.
    NodeNewest,
    /// `@modelcontextprotocol/sdk`, which begins with `initialize`.
    NodeFirst,
}

impl AgentClient {
    /// All clients that the tests use.
    pub const ALL: [Self; 4] =
        [Self::PythonNewest, Self::PythonFirst, Self::NodeNewest, Self::NodeFirst];

    /// The name in messages.
    pub fn name(self) -> &'static str {
        match self {
            Self::PythonNewest => "mcp-python-newest",
            Self::PythonFirst => "mcp-python-1",
            Self::NodeNewest => "mcp-node-client",
            Self::NodeFirst => "mcp-node-sdk",
        }
    }

    fn dir(self) -> PathBuf {
        match self {
            Self::PythonNewest | Self::PythonFirst => cache().join(self.name()),
            Self::NodeNewest | Self::NodeFirst => cache().join("mcp-node"),
        }
    }

    /// Whether `tests/sdk/install.sh` has installed it.
    pub fn is_installed(self) -> bool {
        cache().join("mcp.installed").exists() && self.dir().exists()
    }

    fn script(self) -> Command {
        let scripts = repository().join("tests/sdk");
        let package = match self {
            Self::PythonNewest | Self::PythonFirst => {
                let mut command = Command::new(self.dir().join("bin/python"));
                command.arg(scripts.join("agent.py"));
                return command;
            }
            Self::NodeNewest => "client",
            Self::NodeFirst => "sdk",
        };
        let mut command = Command::new("node");
        command.arg(scripts.join("agent.mjs")).arg(package);
        command.env("NODE_PATH", self.dir().join("node_modules"));
        command
    }

    /// Runs the scenarios of the conformance suite that apply. An error has its output.
    /// The address is that of the tools of a node without access keys.
    pub async fn check_conformance(address: &str) -> Result<(), String> {
        let suite = cache().join("mcp-conformance/node_modules/.bin");
        let results = tempfile::tempdir().expect("a temporary directory can be made");
        let mut command = Command::new("node");
        command.arg(suite.join("conformance")).args(["server", "--url", address]);
        command.args(["--requirements", "2026-07-28", "--expected-failures"]);
        command.arg(repository().join("tests/sdk/agent-conformance.yml"));
        let output = command.current_dir(results.path()).stdin(Stdio::null()).output().await;
        let output = output.expect("the suite can be run");
        let text = [output.stdout, output.stderr].concat();
        output.status.success().then_some(()).ok_or(String::from_utf8_lossy(&text).into_owned())
    }

    /// Plays the OAuth issuer of a node, a client and an attacker. An error has the failed check.
    pub async fn check_oauth(issuer: &str, resource: &str) -> Result<(), String> {
        let mut command = Command::new("node");
        command.arg(repository().join("tests/sdk/oauth.mjs")).args([issuer, resource]);
        command.env("NODE_PATH", Self::NodeFirst.dir().join("node_modules"));
        let output = command.output().await.expect("the script can be run");
        let errors = String::from_utf8_lossy(&output.stderr).into_owned();
        output.status.success().then_some(()).ok_or(errors)
    }

    /// Lists the tools of a server, and calls some. The server is a URL, or a command with
    /// arguments.
    pub async fn call(self, server: &[&str], calls: &[(&str, Value)]) -> (Vec<String>, Vec<Value>) {
        let lines = calls.iter().map(|(tool, arguments)| {
            format!("{}\n", json!({"tool": tool, "arguments": arguments}))
        });
        let input = tempfile::NamedTempFile::new().expect("a temporary file can be made");
        std::fs::write(input.path(), lines.collect::<String>()).expect("the file can be written");
        let mut command = self.script();
        command.args(server).env("ACQUAINT_TOKEN", TOKEN).stderr(Stdio::piped());
        command.stdin(input.reopen().expect("the file is there"));
        let output = command.output().await.expect("the script can be run");
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{self:?}: {stderr}");
        let text = String::from_utf8_lossy(&output.stdout);
        let mut lines = text.lines().map(serde_json::from_str::<Value>);
        let names = lines.next().and_then(Result::ok).expect("the script lists the tools");
        let names = names.as_array().into_iter().flatten();
        let names = names.filter_map(|name| name.as_str().map(str::to_owned)).collect();
        (names, lines.map(|line| line.expect("results are JSON")).collect())
    }
}
