//! Fuzz target: the text of a configuration.

use acquaint_fuzz::Target;

use crate::config::Config;

const WORKSPACES: &str = r#"
[[workspace]]
name = "shop"
region = "DE"
secret = "5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e"
identity_secrets = ["0123456789abcdef0123456789abcdef"]
orders = { sources = ["backend"] }
quotas = { messages_per_second = 1000 }
annotation = { url = "https://model.example.com/v1", model = "m", topics = ["billing"] }
[[workspace.namespace]]
name = "customer_no"
strength = "strong"
exclusive = true
after = "user_id"
[[workspace.write_key]]
name = "backend"
key = "server-write-key"
previous_keys = ["earlier-write-key"]
trust = "server"
[[workspace.token]]
name = "agent"
token = "token-that-reads"
scopes = ["profiles:read", "cluster:admin"]
[[workspace.connector]]
name = "payments"
preset = "stripe"
secret = "signing-secret"
"#;

#[test]
fn configurations() {
    let reference = acquaint_testing::repository().join("config/acquaint.toml");
    let reference = std::fs::read_to_string(reference).expect("the reference file is there");
    // Host names would be looked up in the network.
    let lines = reference.lines().filter(|line| !line.starts_with('#') && !line.contains("listen"));
    let reference = lines.collect::<Vec<_>>().join("\n");
    let corpus = [reference, WORKSPACES.to_owned()];
    Target::new("configurations", corpus, 2_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let Ok(mut config) = toml::from_str::<Config>(&text) else { return false };
        let written = toml::to_string(&config).expect("a configuration can be written");
        // Workspaces contain secrets, and are not written.
        let read = Config { workspaces: config.workspaces.clone(), ..parsed(&written) };
        assert_eq!(read, config);
        config.complete().is_ok()
    });
}

fn parsed(text: &str) -> Config {
    toml::from_str(text).expect("a written configuration can be read")
}
