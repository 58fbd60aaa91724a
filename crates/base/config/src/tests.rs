//! Tests of the configuration: layers, defaults and error messages.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::path::PathBuf;

use acquaint_testing::repository;
use toml::{Table, Value};

use crate::*;

fn load(text: &str, variables: &[(&str, &str)], flags: &[&str]) -> Result<Config, String> {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("acquaint.toml");
    std::fs::write(&path, text).unwrap();
    let variables = variables.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    let flags: Vec<Override> = flags.iter().map(|flag| flag.parse().unwrap()).collect();
    Config::load(Some(&path), variables, &flags).map_err(|error| {
        let directory = format!("{}/", directory.path().display());
        error.to_string().replace(&directory, "")
    })
}

fn refused(text: &str, expected: &str) {
    let message = load(text, &[], &[]).unwrap_err();
    assert!(message.contains(expected), "{message}\nlacks\n{expected}");
}

fn reference_file() -> String {
    let path = repository().join("config/acquaint.toml");
    std::fs::read_to_string(path).unwrap()
}

fn standard_rules_path() -> PathBuf {
    repository().join("config/identity.toml")
}

fn keys(table: &Table, prefix: &str, into: &mut BTreeSet<String>) {
    for (key, value) in table {
        match value {
            Value::Table(inner) => keys(inner, &format!("{prefix}{key}."), into),
            _ => drop(into.insert(format!("{prefix}{key}"))),
        }
    }
}

#[test]
fn the_reference_file_lists_every_key_with_its_default() {
    let text = reference_file();
    assert_eq!(load(&text, &[], &[]).unwrap(), Config::default());

    let mut listed = BTreeSet::new();
    keys(&toml::from_str(&text).unwrap(), "", &mut listed);
    let mut known = BTreeSet::new();
    keys(&Table::try_from(Config::default()).unwrap(), "", &mut known);
    assert_eq!(listed, known);
}

#[test]
fn the_example_of_the_reference_file_is_valid_when_uncommented() {
    let text: String = reference_file()
        .lines()
        .map(|line| line.strip_prefix("#: ").unwrap_or(line))
        .flat_map(|line| [line, "\n"])
        .collect();
    // Tests run in another directory than a node.
    let text = text.replace("\"config/identity.toml\"", &format!("{:?}", standard_rules_path()));
    let policy = repository().join("config/privacy.toml");
    let text = text.replace("\"config/privacy.toml\"", &format!("{policy:?}"));
    let text = text.replace("{ env = \"SHOP_TOKEN\" }", "\"token-of-the-storefront\"");
    let config = load(&text, &[], &[]).unwrap();
    assert!(!config.is_open());
    let workspace = &config.workspaces[0];
    assert_eq!(workspace.write_keys.len(), 2);
    assert_eq!(workspace.tokens.len(), 2);
    assert_eq!(workspace.tokens[0].purposes, BTreeSet::from(["support".to_owned()]));
    assert_eq!(workspace.tokens[1].purposes, BTreeSet::from(["personalization".to_owned()]));
    assert!(workspace.privacy.is_some());
    assert_eq!(workspace.orders.sources, BTreeSet::from(["backend".to_owned()]));
    assert_eq!(workspace.namespaces.len(), 1);
    let namespaces = workspace.all_namespaces().unwrap();
    let rules = workspace.rules(&namespaces).unwrap();
    assert_eq!(rules, standard_rules(&namespaces));
}

#[test]
fn addresses_of_other_machines_need_tls() {
    let keys = "[[workspace]]\nname = \"shop\"\n[[workspace.write_key]]\nname = \"web\"\nkey = \"web-0001-key\"\n";
    let tls = "[tls]\ncertificate_file = \"node.crt\"\nkey_file = \"node.key\"\n";
    let public = "listen = \"10.0.0.1:8080\"\n";
    let peer = "[cluster]\npeer_listen = \"10.0.0.1:7400\"\n";
    refused(&format!("{public}{keys}"), "set tls.certificate_file and tls.key_file");
    let config = load(&format!("{public}{tls}{keys}"), &[], &[]).unwrap();
    assert!(config.warnings().is_empty());

    // The HTTP API has TLS, and the other nodes do not.
    refused(
        &format!("{public}{tls}{peer}{keys}"),
        "cluster.peer_listen: 10.0.0.1:7400 is reachable",
    );
    let complete = format!("{public}{tls}ca_file = \"ca.crt\"\n{peer}{keys}");
    let config = load(&complete, &[], &[]).unwrap();
    assert_eq!(config.cluster.http_address, "https://10.0.0.1:8080");
    assert!(config.warnings().is_empty());

    let insecure = format!("{public}[tls]\ninsecure = true\n{peer}{keys}");
    let warnings = load(&insecure, &[], &[]).unwrap().warnings();
    assert_eq!(warnings.len(), 2, "one for each address: {warnings:?}");
    assert!(warnings[0].starts_with("tls.insecure is set"), "{warnings:?}");

    refused("[tls]\ncertificate_file = \"node.crt\"\n", "set the certificate and its key");
    refused(&format!("{tls}require_client_certificate = true\n"), "tls.ca_file");
}

#[test]
fn origins_have_the_form_that_browsers_send() {
    let with = |origin: &str| format!("[http]\ncors_origins = [\"{origin}\"]\n");
    for origin in ["https://desk.example.com", "http://localhost:3000", "*"] {
        assert_eq!(load(&with(origin), &[], &[]).unwrap().http.cors_origins, [origin]);
    }
    for origin in ["desk.example.com", "https://", "https://a.example/", "https://A.example"] {
        refused(&with(origin), &format!("invalid origin `{origin}`"));
    }
}

#[test]
fn a_file_of_rules_is_checked_with_the_workspace_that_names_it() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("rules.toml");
    let with = |rules: &str, more: &str| {
        std::fs::write(&file, rules).unwrap();
        load(
            &format!("[[workspace]]\nname = \"shop\"\nidentity_rules = {file:?}\n{more}"),
            &[],
            &[],
        )
    };
    let refused = |rules: &str, expected: &str| {
        let message = with(rules, "").unwrap_err();
        let place = "acquaint.toml:3: identity_rules: ";
        assert!(message.starts_with(place), "{message}");
        assert!(message.contains(expected), "{message}\nlacks\n{expected}");
    };
    refused(
        "[ratios]\nowner_dominance = 0\n",
        "rules.toml of workspace `shop`: line 2: ratios.owner_dominance: 0 is out of range",
    );
    let own = "[namespaces]\nlocker = \"device\"\n";
    refused(own, "line 2: namespaces.locker: unknown namespace");
    refused(&"#".repeat(300_000), "exceeds the limit of 262144 bytes");
    let locker =
        "[[workspace.namespace]]\nname = \"locker\"\nstrength = \"weak\"\nafter = \"phone\"\n";
    let config = with(own, locker).unwrap();
    let namespaces = config.workspaces[0].all_namespaces().unwrap();
    let rules = config.workspaces[0].rules(&namespaces).unwrap();
    assert_eq!(rules.namespaces[4].layer, 2);
}

#[test]
fn a_privacy_policy_is_checked_with_the_tokens_of_its_workspace() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("privacy.toml");
    let with = |policy: &str, purpose: &str| {
        std::fs::write(&file, policy).unwrap();
        let token = "[[workspace.token]]\nname = \"desk\"\ntoken = \"desk-0001-token\"\nscopes = [\"profiles:read\"]\n";
        let text = format!(
            "[[workspace]]\nname = \"shop\"\nprivacy = {file:?}\n{token}purposes = [\"{purpose}\"]\n"
        );
        load(&text, &[], &[])
    };
    let support = "[purpose.support]\nfields = [\"traits\"]\n";
    with(support, "support").unwrap();
    for (policy, purpose, expected) in [
        (
            support,
            "sales",
            "privacy.toml of workspace `shop`: unknown purpose `sales`: expected support",
        ),
        ("[purpose.support]\nfields = [\"shoes\"]\n", "support", "line 2: unknown field `shoes`"),
    ] {
        let message = with(policy, purpose).unwrap_err();
        assert!(message.starts_with("acquaint.toml:3: privacy: "), "{message}");
        assert!(message.contains(expected), "{message}\nlacks\n{expected}");
    }
}

#[test]
fn a_file_of_rules_that_is_not_there_is_told_with_the_line_that_names_it() {
    let text = "[[workspace]]\nname = \"shop\"\nidentity_rules = \"nowhere/rules.toml\"\n";
    refused(text, "acquaint.toml:3: cannot read the rules nowhere/rules.toml: No such file");
}

#[test]
fn an_empty_file_is_the_defaults() {
    assert_eq!(load("", &[], &[]).unwrap(), Config::default());
    assert_eq!(Config::load(None, [], &[]).unwrap(), Config::default());
}

#[test]
fn variables_override_the_file_and_flags_override_both() {
    let config = load(
        "anchors_groups = 2\n[ingest]\nwait_ms_max = 500\n",
        &[
            ("ACQUAINT_ANCHORS_GROUPS", "3"),
            ("ACQUAINT_INGEST__WAIT_MS_MAX", "600"),
            ("ACQUAINT_LOG__FORMAT", "json"),
            ("ACQUAINT_LOG__LEVEL", "1"),
            ("ACQUAINT_URL", "http://127.0.0.1:1"),
            ("ACQUAINT_TEST_SOMETHING", "1"),
            ("PATH", "/bin"),
        ],
        &["anchors_groups=4"],
    )
    .unwrap();
    assert_eq!(config.anchors_groups, 4);
    assert_eq!(config.ingest.wait_ms_max, 600);
    assert_eq!(config.log.format, LogFormat::Json);
    assert_eq!(config.log.level, "1");
}

#[test]
fn an_unknown_key_names_its_line_and_the_known_ones() {
    refused(
        "anchors_groups = 1\n\nlisten_on = 1\n",
        "acquaint.toml:3: unknown field `listen_on`, expected one of `data_dir`",
    );
    refused("[ingest]\nwait = 1\n", "acquaint.toml:2: unknown field `wait`");
    refused("[injest]\n", "acquaint.toml:1: unknown field `injest`");
}

#[test]
fn a_bad_value_names_its_line_and_what_is_allowed() {
    refused("\nanchors_groups = 0\n", "acquaint.toml:2: 0 is out of range: expected 1 to 256");
    refused("anchors_groups = -1\n", "acquaint.toml:1: -1 is out of range: expected 1 to 256");
    refused("cache_bytes = \"1 GB\"\n", "acquaint.toml:1: invalid type: string");
    refused("listen = \"somewhere\"\n", "acquaint.toml:1: invalid address `somewhere`");
    refused(
        "[log]\nformat = \"xml\"\n",
        "acquaint.toml:2: unknown variant `xml`, expected `text` or `json`",
    );
    refused("data_dir = \"\"\n", "acquaint.toml:1: the path is empty");
    refused("anchors_groups = = 1\n", "acquaint.toml:1: ");
}

#[test]
fn a_bad_variable_or_flag_is_named() {
    let message = load("", &[("ACQUAINT_ANCHORS_GROUPS", "many")], &[]).unwrap_err();
    assert!(message.starts_with("ACQUAINT_ANCHORS_GROUPS: invalid type"), "{message}");
    let message = load("", &[("ACQUAINT_NODEID", "1")], &[]).unwrap_err();
    assert!(message.starts_with("ACQUAINT_NODEID: unknown field `nodeid`"), "{message}");
    let message = load("", &[], &["ingest.wait_ms_max=1"]).unwrap_err();
    assert!(message.starts_with("--set ingest.wait_ms_max: 1 is out of range"), "{message}");
    assert!("anchors_groups".parse::<Override>().is_err());
}

#[test]
fn addresses_to_listen_on_can_be_host_names() {
    let text = "listen = \"localhost:8181\"\n[cluster]\npeer_listen = \"localhost:7400\"\n";
    let config = load(text, &[], &[]).unwrap();
    assert!(config.listen.ip().is_loopback() && config.listen.port() == 8181, "{config:?}");
    let cluster = &config.cluster;
    assert!(cluster.peer_listen().unwrap().ip().is_loopback(), "{cluster:?}");
    // The others dial the name.
    assert_eq!(cluster.peer_address, "localhost:7400");

    let config = load("", &[("ACQUAINT_LISTEN", "localhost:8182")], &[]).unwrap();
    assert_eq!(config.listen.port(), 8182);
    refused("\nlisten = \"no host:80\"\n", "acquaint.toml:2: cannot resolve address `no host:80`");
    refused(
        "[cluster]\npeer_listen = \"7400\"\n",
        "acquaint.toml:2: cluster.peer_listen: invalid address",
    );
}

#[test]
fn without_keys_a_configuration_has_a_warning() {
    assert!(load("listen = \"[::1]:8080\"\n", &[], &[]).is_ok());
    assert_eq!(Config::default().warnings().len(), 1);
}

#[test]
fn secrets_come_from_text_variable_or_file_and_never_print() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("token");
    std::fs::write(&file, "token-from-a-file\n").unwrap();
    let text = format!(
        "[[workspace]]\nname = \"shop\"\n[[workspace.write_key]]\nname = \"web\"\nkey = \"key-in-the-file\"\n\
         [[workspace.token]]\nname = \"agent\"\ntoken = {{ file = \"{}\" }}\nscopes = [\"profiles:read\"]\n",
        file.display()
    );
    let config = load(&text, &[], &[]).unwrap();
    let workspace = &config.workspaces[0];
    assert_eq!(workspace.write_keys[0].key.expose(), "key-in-the-file");
    assert_eq!(workspace.tokens[0].token.expose(), "token-from-a-file");
    assert!(!format!("{config:?}").contains("token-from"), "{config:?}");

    let missing = "[[workspace]]\nname = \"shop\"\n[[workspace.write_key]]\nkey = { env = \"ACQUAINT_TEST_NOT_SET\" }\n";
    refused(missing, "acquaint.toml:4: variable ACQUAINT_TEST_NOT_SET is not set");
    refused(
        "[[workspace]]\nname = \"shop\"\nsecret = \"12345678\"\n",
        "acquaint.toml:3: secret: invalid secret of workspace `shop`: expected 64 hexadecimal digits",
    );
    refused(
        "[[workspace]]\nname = \"shop\"\n[[workspace.write_key]]\nkey = \"short\"\n",
        "acquaint.toml:4: the secret is too short: expected at least 8 characters",
    );
}

#[test]
fn workspaces_are_told_apart() {
    refused(
        "[[workspace]]\nname = \"a\"\n[[workspace]]\nname = \"a\"\n",
        "two workspaces are named `a`",
    );
    refused("[[workspace]]\nname = \"A b\"\n", "acquaint.toml:2: invalid name `A b`");
    refused(
        "[[workspace]]\nname = \"a\"\nregion = \"usa\"\n",
        "acquaint.toml:3: invalid region `usa`",
    );
    let twice = "[[workspace]]\nname = \"a\"\n[[workspace.write_key]]\nname = \"web\"\nkey = \"the-same-key\"\n\
                 [[workspace]]\nname = \"b\"\n[[workspace.write_key]]\nname = \"web\"\nkey = \"the-same-key\"\n";
    refused(twice, "of workspace `b` is used twice");
    refused(
        "[[workspace]]\nname = \"a\"\n[[workspace.token]]\ntoken = \"12345678\"\nscopes = [\"everything\"]\n",
        "acquaint.toml:5: unknown variant `everything`, expected one of `ingest`",
    );
}

/// The name of a key is the source of messages and the author of facts.
#[test]
fn a_name_has_one_trust() {
    const WEB: &str = "[[workspace.write_key]]\nname = \"web\"\nkey = \"key-of-the-web\"\n";
    let long = "x".repeat(65);
    for (second, expected) in [
        (
            "[[workspace.write_key]]\nname = \"web\"\ntrust = \"server\"\nkey = \"another-key\"\n",
            "write_key 2 of workspace `shop` has the name `web`",
        ),
        (
            "[[workspace.token]]\nname = \"web\"\ntoken = \"another-token\"\nscopes = []\n",
            "token 1 of workspace `shop` has the name `web` of a key with another trust",
        ),
        (
            &format!(
                "[[workspace.token]]\nname = \"{long}\"\ntoken = \"another-token\"\nscopes = []\n"
            ),
            "expected 1 to 64 bytes",
        ),
    ] {
        refused(&format!("[[workspace]]\nname = \"shop\"\n{WEB}{second}"), expected);
    }
    // Another workspace can use the same name.
    let other = "[[workspace]]\nname = \"other\"\n[[workspace.write_key]]\nname = \"web\"\nkey = \"other-key\"\n";
    assert!(load(&format!("[[workspace]]\nname = \"shop\"\n{WEB}{other}"), &[], &[]).is_ok());
    // The name of a token without one does not depend on its place.
    let tokens = ["token-of-support", "token-of-sales"]
        .map(|token| format!("[[workspace.token]]\ntoken = \"{token}\"\nscopes = []\n"));
    let authors = |text: String| -> Vec<String> {
        let config = load(&format!("[[workspace]]\nname = \"shop\"\n{text}"), &[], &[]).unwrap();
        config.workspaces[0].tokens.iter().map(|token| token.author()).collect()
    };
    let (first, both) = (authors(tokens[1].clone()), authors(tokens.concat()));
    assert_eq!(first[0], both[1]);
    assert_ne!(both[0], both[1]);
    let unnamed = "[[workspace.write_key]]\nkey = \"key-without-a-name\"\n";
    assert_eq!(authors(tokens.concat() + unnamed), both);
}

#[test]
fn identity_secrets_are_long_and_used_for_nothing_else() {
    let workspace = |secrets: &str| {
        format!(
            "[[workspace]]\nname = \"shop\"\nidentity_secrets = [{secrets}]\n\
             [[workspace.write_key]]\nname = \"web\"\nkey = \"{}\"\n",
            "k".repeat(32)
        )
    };
    let (first, second) = (format!("\"{}\"", "a".repeat(32)), format!("\"{}\"", "b".repeat(31)));
    let both = workspace(&format!("{first}, {second}"));
    refused(
        &both,
        "acquaint.toml:3: identity_secrets: identity secret 2 of workspace `shop` is too short",
    );
    let key = format!("\"{}\"", "k".repeat(32));
    refused(&workspace(&key), "a key, token or identity secret of workspace `shop` is used twice");
    assert!(load(&workspace(&first), &[], &[]).is_ok());
}
