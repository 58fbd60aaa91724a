//! One node as a child process, with a data directory and a port of its own.
//!
//! - It listens on a free loopback port, or at the address that the test gives, and keeps the
//!   address over restarts, so that clients can reconnect.
//! - All servers have the same workspace secret, so that their exports can be compared byte for
//!   byte.
//! - Only this process is signalled. Dropping the server kills it.

use std::fs::{File, OpenOptions};
use std::net::SocketAddr;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use super::configuration::{Files, ServerOptions, TOKEN, configuration};
use crate::certificates::{certificate, client_builder};
use crate::free_address;

const READY_WITHIN: Duration = Duration::from_secs(60);
const STOPPED_WITHIN: Duration = Duration::from_secs(30);

/// The addresses and the environment of a server.
#[derive(Clone, Debug)]
pub struct Host {
    /// The HTTP address.
    pub address: SocketAddr,
    /// The address for other nodes; `None` for a single node.
    pub peer_address: Option<SocketAddr>,
    /// The network namespace of the server; `None` for that of the test.
    pub namespace: Option<String>,
    /// Whether the server uses TLS, for clients and for other nodes.
    pub tls: bool,
    /// Environment variables of the server.
    pub environment: Vec<(String, String)>,
}

impl Host {
    /// A reserved port on loopback: see [`free_address`].
    pub fn loopback() -> Self {
        Self {
            address: free_address(),
            peer_address: None,
            namespace: None,
            tls: false,
            environment: Vec::new(),
        }
    }

    /// The same, with a peer port for other nodes.
    pub fn loopback_with_peers() -> Self {
        Self { peer_address: Some(free_address()), ..Self::loopback() }
    }

    /// The same, in a zone.
    pub fn in_zone(zone: &str) -> Self {
        let environment = vec![("ACQUAINT_CLUSTER__ZONE".to_owned(), zone.to_owned())];
        Self { environment, ..Self::loopback_with_peers() }
    }
}

/// A node, running or stopped.
#[derive(Debug)]
pub struct Server {
    child: Option<Child>,
    dir: TempDir,
    host: Host,
    http: reqwest::Client,
    /// The program, if it is not [`binary`].
    program: Option<PathBuf>,
}

/// The built `acquaint` binary: `ACQUAINT_TEST_BIN`, or the one beside the test programs.
pub fn binary() -> PathBuf {
    if let Some(path) = std::env::var_os("ACQUAINT_TEST_BIN") {
        return PathBuf::from(path);
    }
    let this = std::env::current_exe().expect("a program knows its own path");
    // Test programs are in <profile>/build/<package>/<hash>/out, benchmarks in <profile>.
    this.ancestors()
        .skip(1)
        .take(5)
        .map(|dir| dir.join("acquaint"))
        .find(|path| path.is_file())
        .unwrap_or_else(|| {
            panic!("cannot find `acquaint` beside {}: build it in the same profile", this.display())
        })
}

impl Server {
    /// Starts a node in a new directory and waits until it is ready.
    pub async fn start(options: &ServerOptions) -> Self {
        let mut server = Self::prepare(options);
        server.restart().await;
        server
    }

    /// Creates the directory and the configuration. Does not start the server.
    pub fn prepare(options: &ServerOptions) -> Self {
        Self::prepare_at(Host::loopback(), options)
    }

    /// As [`Server::prepare`], at an address that the test chooses.
    pub fn prepare_at(host: Host, options: &ServerOptions) -> Self {
        let dir = tempfile::Builder::new()
            .prefix("acquaint-test-")
            .tempdir()
            .expect("a directory for the server can be made");
        let http = client_builder().build().expect("an HTTP client can be made");
        let server = Self { child: None, dir, host, http, program: None };
        if server.host.tls {
            server.renew_certificate();
        }
        server.configure(options);
        server
    }

    /// Replaces the certificate of the server by a new one with the same names.
    pub fn renew_certificate(&self) {
        certificate(self.dir(), &self.name(), &self.host.address.ip().to_string());
    }

    /// Replaces the configuration. The next start reads it.
    pub fn configure(&self, options: &ServerOptions) {
        let files = Files { data: &self.data_dir(), certificate: &self.name() };
        std::fs::write(self.config_path(), configuration(options, &self.host, &files))
            .expect("the configuration can be written");
    }

    /// Starts the server on its directory and waits until it is ready.
    pub async fn restart(&mut self) {
        if let Err(reason) = self.try_restart().await {
            panic!("{reason}");
        }
    }

    /// As [`Server::restart`], without a panic.
    ///
    /// # Errors
    /// The log of the server, if it does not become ready.
    pub async fn try_restart(&mut self) -> Result<(), String> {
        self.spawn();
        self.wait_until_ok("/health/ready").await
    }

    /// Waits until a health check succeeds.
    ///
    /// # Errors
    /// The log of the server, if it exits or the time is up.
    pub async fn wait_until_ok(&mut self, path: &str) -> Result<(), String> {
        let begun = Instant::now();
        while !self.is_ok_at(path).await {
            if let Some(status) = self.exit_status() {
                let log = self.log();
                return Err(format!(
                    "the server exited ({status}) instead of responding at {path}:\n{log}"
                ));
            }
            if begun.elapsed() > READY_WITHIN {
                let log = self.log();
                return Err(format!(
                    "the server did not respond at {path} within {READY_WITHIN:?}:\n{log}"
                ));
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        Ok(())
    }

    /// Starts the process without waiting for it.
    pub fn spawn(&mut self) {
        assert!(self.child.is_none(), "the server is already running");
        if self.program.is_some() {
            // A released program rejects this scope.
            let text = std::fs::read_to_string(self.config_path()).expect("it is configured");
            std::fs::write(self.config_path(), text.replace(r#", "erase""#, ""))
                .expect("the configuration can be written");
        }
        let log = OpenOptions::new()
            .create(true)
            .append(true)
            .open(self.log_path())
            .expect("the log can be opened");
        let mut command = self.command_in_namespace();
        command
            .args(["serve", "--config"])
            .arg(self.config_path())
            // For development builds, which have no jemalloc: each further arena of glibc keeps
            // freed memory, which the tests of limits would count.
            .env("MALLOC_ARENA_MAX", "2")
            .envs(self.host.environment.iter().cloned())
            .stdin(Stdio::null())
            .stdout(duplicate(&log))
            .stderr(log);
        self.child = Some(command.spawn().expect("the server can be started"));
    }

    /// A command of the binary against this server, without `ACQUAINT_*` variables of the test run.
    pub fn command(&self) -> Command {
        let mut command = self.clean(Command::new(self.program()));
        command.env("ACQUAINT_URL", self.url(""));
        command.env("ACQUAINT_TOKEN", TOKEN);
        if self.host.tls {
            command.env("ACQUAINT_CA_FILE", self.dir().join(format!("{}.ca", self.name())));
        }
        command
    }

    /// A command of the binary in the network namespace of the server.
    fn command_in_namespace(&self) -> Command {
        match &self.host.namespace {
            None => self.clean(Command::new(self.program())),
            // `ip` replaces itself with the program, so the process id is that of the server.
            Some(namespace) => {
                let mut command = Command::new("ip");
                command.args(["netns", "exec", namespace]).arg(self.program());
                self.clean(command)
            }
        }
    }

    fn program(&self) -> PathBuf {
        self.program.clone().unwrap_or_else(binary)
    }

    fn clean(&self, mut command: Command) -> Command {
        for (name, _) in std::env::vars_os() {
            if name.to_string_lossy().starts_with("ACQUAINT_") {
                command.env_remove(name);
            }
        }
        command.current_dir(self.dir.path());
        command
    }

    /// Replaces the environment variables of the server. The next start uses them.
    pub fn set_environment(&mut self, environment: Vec<(String, String)>) {
        self.host.environment = environment;
    }

    /// Replaces the program by the one at this absolute path. The next start uses it.
    pub fn set_program(&mut self, program: PathBuf) {
        self.program = Some(program);
    }

    /// Kills the process with SIGKILL and waits for its end.
    pub fn kill_nine(&mut self) {
        if let Some(mut child) = self.child.take() {
            child.kill().expect("the server can be killed");
            child.wait().expect("the server can be waited for");
        }
    }

    /// Stops the server with SIGTERM and returns its exit status.
    pub async fn stop(&mut self) -> ExitStatus {
        self.signal("TERM");
        self.wait_for_exit().await
    }

    /// Whether the last run closed the store. RocksDB reserves about 70 MiB for its write-ahead
    /// log, and releases the unused part when it closes the file.
    pub fn has_closed_its_store(&self) -> bool {
        const UNUSED_BYTES_MAX: u64 = 16 << 20;
        let mut files = std::fs::read_dir(self.data_dir().join("db")).expect("the store exists");
        let is_released = files.all(|file| {
            let file = file.and_then(|file| file.metadata()).expect("the file can be read");
            file.blocks() * 512 < file.len() + UNUSED_BYTES_MAX
        });
        is_released && !self.log().contains("the store is still open")
    }

    /// Sends a signal to the process. The name is without `SIG`.
    pub fn signal(&self, name: &str) {
        let sent = Command::new("kill")
            .args([&format!("-{name}"), &self.pid().to_string()])
            .status()
            .expect("kill can be run");
        assert!(sent.success(), "cannot send SIG{name}");
    }

    /// The process id.
    pub fn pid(&self) -> u32 {
        self.child.as_ref().expect("the server runs").id()
    }

    /// Waits until the process exits.
    pub async fn wait_for_exit(&mut self) -> ExitStatus {
        let begun = Instant::now();
        loop {
            if let Some(status) = self.exit_status() {
                self.child = None;
                return status;
            }
            assert!(
                begun.elapsed() < STOPPED_WITHIN,
                "the server was still running after {STOPPED_WITHIN:?}:\n{}",
                self.log()
            );
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// The exit status of the process, once it has ended.
    pub fn exit_status(&mut self) -> Option<ExitStatus> {
        let child = self.child.as_mut()?;
        child.try_wait().expect("the exit status can be read")
    }

    async fn is_ok_at(&self, path: &str) -> bool {
        let response = self.http.get(self.url(path)).send().await;
        response.is_ok_and(|response| response.status().is_success())
    }

    /// The URL of a path.
    pub fn url(&self, path: &str) -> String {
        let scheme = if self.host.tls { "https" } else { "http" };
        format!("{scheme}://{}{path}", self.host.address)
    }

    /// The name of the server in its certificate.
    fn name(&self) -> String {
        self.host.address.to_string().replace([':', '[', ']'], "-")
    }

    /// The HTTP address.
    pub fn address(&self) -> SocketAddr {
        self.host.address
    }

    /// The HTTP client for all requests of a test.
    pub fn http(&self) -> &reqwest::Client {
        &self.http
    }

    /// Sends a GET request with the token. Returns the status and the body as JSON, or null if it
    /// is not JSON.
    pub async fn get(&self, path: &str) -> (u16, serde_json::Value) {
        let request = self.http.get(self.url(path)).bearer_auth(TOKEN);
        let response = request.send().await.expect("the server responds");
        let status = response.status().as_u16();
        let body = response.bytes().await.expect("the response has a body");
        (status, serde_json::from_slice(&body).unwrap_or_default())
    }

    /// The whole export.
    pub async fn export(&self) -> Vec<u8> {
        self.export_at(&[]).await
    }

    /// The export with strong consistency, from any node. Retries while a group elects a leader.
    pub async fn export_strong(&self) -> Vec<u8> {
        self.export_at(&[("consistency", "strong")]).await
    }

    /// A strong export that equals the previous one. A node can still propose the messages of a
    /// client that has given up.
    pub async fn export_settled(&self) -> Vec<u8> {
        let mut export = self.export_strong().await;
        loop {
            tokio::time::sleep(Duration::from_millis(50)).await;
            let next = self.export_strong().await;
            if next == export {
                return export;
            }
            export = next;
        }
    }

    fn export_request(&self) -> reqwest::RequestBuilder {
        self.http.get(self.url("/v1/export")).bearer_auth(TOKEN)
    }

    async fn export_at(&self, guarantees: &[(&str, &str)]) -> Vec<u8> {
        let begun = Instant::now();
        loop {
            let request = self.export_request().query(guarantees);
            let response = request.send().await.expect("the server responds");
            let status = response.status().as_u16();
            if status == 503 && begun.elapsed() < READY_WITHIN {
                tokio::time::sleep(Duration::from_millis(50)).await;
                continue;
            }
            assert_eq!(status, 200, "export: {}", self.log());
            let export = response.bytes().await;
            return export.expect("the export is complete").to_vec();
        }
    }

    /// The export, or `None` if the node does not return all of it.
    pub async fn try_export(&self) -> Option<Vec<u8>> {
        let response = self.export_request().send().await.ok()?;
        if response.status().as_u16() != 200 {
            return None;
        }
        Some(response.bytes().await.ok()?.to_vec())
    }

    /// Whether the process has exited by itself.
    pub fn has_exited(&mut self) -> bool {
        self.exit_status().is_some()
    }

    /// Whether the process is running.
    pub fn is_running(&mut self) -> bool {
        self.child.is_some() && !self.has_exited()
    }

    /// The log of all runs of the server.
    pub fn log(&self) -> String {
        std::fs::read_to_string(self.log_path()).unwrap_or_default()
    }

    /// Panics if the log contains a panic.
    pub fn assert_no_panic(&self) {
        let log = self.log();
        assert!(!log.contains("panicked at"), "the server panicked:\n{log}");
    }

    /// The data directory.
    pub fn data_dir(&self) -> PathBuf {
        self.dir.path().join("data")
    }

    /// The directory of the server, which the test may use too.
    pub fn dir(&self) -> &Path {
        self.dir.path()
    }

    fn config_path(&self) -> PathBuf {
        self.dir.path().join("acquaint.toml")
    }

    fn log_path(&self) -> PathBuf {
        self.dir.path().join("server.log")
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill_nine();
    }
}

fn duplicate(file: &File) -> File {
    file.try_clone().expect("a file handle can be duplicated")
}
