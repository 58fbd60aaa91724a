//! TLS as users see it: certificates from the command line, `curl`, `openssl`, a renewal without a
//! restart, and a cluster whose nodes recognize each other.

#![allow(clippy::unwrap_used)]

use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use acquaint_testing::{Host, Server, ServerOptions, TOKEN, binary, form_cluster, skip};
use tempfile::TempDir;

fn output(command: &mut Command) -> Output {
    command.stdin(Stdio::null()).output().unwrap()
}

fn text(output: &Output) -> String {
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    format!("{stdout}{stderr}")
}

/// Runs `acquaint cert` in a directory.
fn cert(directory: &Path, arguments: &[&str]) -> Output {
    output(Command::new(binary()).arg("cert").args(arguments).current_dir(directory))
}

fn has(program: &str) -> bool {
    Command::new(program).arg("--version").output().is_ok()
        || Command::new(program).arg("version").output().is_ok()
}

fn with_tls(host: Host) -> Host {
    Host { tls: true, ..host }
}

#[tokio::test]
async fn other_programs_connect_with_the_certificates_of_the_command_line() {
    for program in ["curl", "openssl"] {
        if !has(program) {
            return skip("tls", &format!("{program} is not installed"));
        }
    }
    let directory = TempDir::new().unwrap();
    let directory = directory.path();
    for arguments in [
        &["create-ca", "--cluster", "shop"][..],
        &["create-node", "node-1", "localhost", "127.0.0.1"],
        &["create-client", "reports"],
    ] {
        let made = cert(directory, arguments);
        assert!(made.status.success(), "{arguments:?}: {}", text(&made));
    }
    let again = cert(directory, &["create-ca"]);
    assert!(!again.status.success() && text(&again).contains("--overwrite"), "{}", text(&again));
    let file = |name: &str| directory.join("certs").join(name).display().to_string();

    let sections = format!(
        "[tls]\ncertificate_file = {:?}\nkey_file = {:?}\nca_file = {:?}\nrequire_client_certificate = true\n",
        file("node-1.crt"),
        file("node-1.key"),
        file("ca.crt")
    );
    let options = ServerOptions { sections: sections.leak(), ..ServerOptions::default() };
    let mut server = Server::prepare(&options);
    server.spawn();
    let address = server.url("").replace("http://", "");
    let curl = |arguments: &[&str]| {
        let url = format!("https://{address}/v1/cluster");
        let mut command = Command::new("curl");
        command.args(["-sS", "--retry", "20", "--retry-connrefused", "--retry-delay", "1"]);
        output(
            command
                .args(["-H", &format!("authorization: Bearer {TOKEN}")])
                .args(arguments)
                .arg(url),
        )
    };
    let (ca, crt, key) = (file("ca.crt"), file("client.reports.crt"), file("client.reports.key"));
    let answer = curl(&["--cacert", &ca, "--cert", &crt, "--key", &key]);
    assert!(text(&answer).contains("\"formed\":true"), "{}\n{}", text(&answer), server.log());
    let version = ["--http2", "-o", "/dev/null", "-w", "%{http_version}"];
    let version = curl(&[&["--cacert", &ca, "--cert", &crt, "--key", &key], &version[..]].concat());
    assert_eq!(text(&version), "2", "HTTP/2 is chosen");
    assert!(!curl(&["--cert", &crt, "--key", &key]).status.success(), "an unknown authority");
    assert!(!curl(&["--cacert", &ca]).status.success(), "no certificate of the client");

    let mut openssl = Command::new("openssl");
    openssl.args(["s_client", "-connect", &address, "-CAfile", &ca, "-alpn", "h2"]);
    let shown = output(openssl.args(["-cert", &crt, "-key", &key, "-verify_return_error"]));
    let shown = text(&shown);
    for part in ["Verify return code: 0 (ok)", "ALPN protocol: h2", "TLSv1.3"] {
        assert!(shown.contains(part), "{shown}\nlacks {part}");
    }

    let mut status = server.command();
    status.args(["cluster", "status", "--url", &format!("https://{address}")]);
    status.env("ACQUAINT_CA_FILE", &ca).env("ACQUAINT_CLIENT_CERTIFICATE_FILE", &crt);
    let shown = output(status.env("ACQUAINT_CLIENT_KEY_FILE", &key));
    assert!(shown.status.success(), "{}", text(&shown));
    server.assert_no_panic();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_is_formed_with_certificates() {
    let server = || {
        let options = ServerOptions { anchors_groups: 1, ..ServerOptions::default() };
        Server::prepare_at(with_tls(Host::loopback_with_peers()), &options)
    };
    let mut servers = [server(), server(), server()];
    let [first, second, third] = &mut servers;
    form_cluster(&mut [first, second, third]).await.unwrap();
    for server in &servers {
        assert_eq!(server.get("/health/ready").await.0, 200);
        server.assert_no_panic();
    }
}

#[tokio::test]
async fn a_renewed_certificate_needs_no_restart() {
    let mut server = Server::prepare_at(with_tls(Host::loopback()), &ServerOptions::default());
    server.restart().await;
    let expires = async || {
        let text = server.http().get(server.url("/metrics")).send().await.unwrap();
        let text = text.text().await.unwrap();
        let line = text.lines().find_map(|line| {
            line.strip_prefix("acquaint_http_certificate_expires_seconds ")?.parse::<u64>().ok()
        });
        line.unwrap()
    };
    let before = expires().await;
    // Certificates have a resolution of a second.
    tokio::time::sleep(Duration::from_millis(1_100)).await;
    server.renew_certificate();
    let begun = Instant::now();
    while expires().await <= before {
        assert!(begun.elapsed() < Duration::from_secs(30), "{}", server.log());
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

#[tokio::test]
async fn other_machines_need_tls() {
    let mut server = Server::prepare(&ServerOptions::default());
    server.set_environment(vec![("ACQUAINT_LISTEN".to_owned(), "0.0.0.0:0".to_owned())]);
    server.spawn();
    assert_eq!(server.wait_for_exit().await.code(), Some(5), "{}", server.log());
    assert!(server.log().contains("tls.insecure = true"), "{}", server.log());
}

#[tokio::test]
async fn a_join_without_a_certificate_names_the_cause_and_leaves_no_node() {
    let options = ServerOptions::default();
    let mut member = Server::prepare_at(with_tls(Host::loopback_with_peers()), &options);
    let mut new = Server::prepare_at(Host::loopback_with_peers(), &options);
    new.spawn();
    form_cluster(&mut [&mut member]).await.unwrap();
    new.wait_until_ok("/health/startup").await.unwrap();
    let join = ["cluster", "join", "--url", &new.url(""), "--member", &member.url("")];
    let joined = output(member.command().args(join));
    assert!(!joined.status.success());
    assert!(text(&joined).contains("the cluster needs TLS"), "{}", text(&joined));
    assert_eq!(member.get("/v1/cluster").await.1["nodes"].as_array().unwrap().len(), 1);
}
