//! The files of a new cluster, as data.
//!
//! ```text
//! env, token, write-key, backup.key   for the administrator
//! authority/                          the only place with the key of the authority
//! install.sh, hosts                   copies the folders of the nodes to their hosts
//! nodes/NAME/                         all that one host gets
//! prometheus/                         all that Prometheus needs
//! ```

use acquaint_node::config::BackupUrl;
use acquaint_tls::{Authority, Validity};
use data_encoding::HEXLOWER;

use super::backup::drop_in;
use super::hosts::{Host, Node};
use crate::commands::cert::{CA_DAYS, CLUSTER, DAYS};
use crate::terminal::quoted;

const UNIT: &str = include_str!("../../../../../../deploy/systemd/acquaint.service");
const USER: &str = include_str!("../../../../../../deploy/systemd/sysusers.conf");
const ALERTS: &str = include_str!("../../../../../../deploy/prometheus/alerts.yml");
const INSTALL: &str = include_str!("../../../../../../deploy/production/install.sh");
const INSTALL_NODE: &str = include_str!("../../../../../../deploy/production/install-node.sh");

/// The id of the user on all hosts, as in the image. A share knows its users by their ids.
const USER_ID: u32 = 10_001;

/// A file below the new directory.
pub(super) struct File {
    pub(super) path: String,
    pub(super) text: String,
    pub(super) mode: u32,
}

fn public(path: &str, text: &str) -> File {
    File { path: path.to_owned(), text: text.to_owned(), mode: 0o644 }
}

fn secret(path: &str, text: &str) -> File {
    File { mode: 0o600, ..public(path, text) }
}

/// A cluster, as the arguments describe it.
pub(super) struct Cluster {
    pub(super) nodes: Vec<Node>,
    pub(super) aliases: Vec<Host>,
    pub(super) port: u16,
    pub(super) peer_port: u16,
    pub(super) backup: BackupUrl,
    /// The text of the file with the variables of the nodes.
    pub(super) environment: Option<String>,
    pub(super) workspace: String,
}

impl Cluster {
    /// All files, with new keys and secrets. `directory` is their absolute path.
    pub(super) fn files(&self, directory: &str) -> Result<Vec<File>, acquaint_tls::Error> {
        let ca = Authority::create(CLUSTER, Validity::days(CA_DAYS))?;
        let authority = Authority::open(&ca.certificate, &ca.key)?;
        let secrets = ["token", "write-key", "backup.key"]
            .map(|name| (name, HEXLOWER.encode(&rand::random::<[u8; 32]>()) + "\n"));
        let secret_files = || secrets.iter().map(|(name, text)| secret(name, text));
        let hosts = self.nodes.iter().map(|Node { name, host }| format!("{name} {host}\n"));
        let mut files = vec![
            public("authority/ca.crt", &ca.certificate),
            secret("authority/ca.key", &ca.key),
            public("env", &self.shell_variables(directory)),
            public("hosts", &String::from_iter(hosts)),
            public("install.sh", INSTALL),
            public("prometheus/alerts.yml", ALERTS),
            public("prometheus/ca.crt", &ca.certificate),
            public("prometheus/prometheus.yml", &self.prometheus()),
        ];
        files.extend(secret_files());
        for node in &self.nodes {
            let hosts = [&node.host].into_iter().chain(&self.aliases);
            let hosts = Vec::from_iter(hosts.map(Host::to_string));
            let issued = authority.issue_node(&node.name, &hosts, Validity::days(DAYS))?;
            let own = [
                public("acquaint.toml", &self.configuration(node)),
                public("ca.crt", &ca.certificate),
                public("node.crt", &issued.certificate),
                secret("node.key", &issued.key),
            ];
            for file in own.into_iter().chain(secret_files()).chain(self.service_files()) {
                files.push(File { path: format!("nodes/{}/{}", node.name, file.path), ..file });
            }
        }
        Ok(files)
    }

    /// The address of the HTTP API of a node.
    pub(super) fn url(&self, node: &Node) -> String {
        format!("https://{}", node.host.with_port(self.port))
    }

    /// The files that make a node a service.
    fn service_files(&self) -> Vec<File> {
        let user = USER.replace("u acquaint - ", &format!("u acquaint {USER_ID} "));
        let mut files = vec![
            public("acquaint.service", UNIT),
            public("install.sh", INSTALL_NODE),
            public("sysusers.conf", &user),
        ];
        files.extend(self.environment.iter().map(|text| secret("environment", text)));
        if let BackupUrl::Directory(path) = &self.backup {
            files.push(public("backup-directory", &format!("{}\n", path.display())));
            files.push(public("backup.conf", &drop_in(path)));
        }
        files
    }

    fn configuration(&self, node: &Node) -> String {
        format!(
            r#"# The node {name}. `acquaint config show` lists all keys with their values.

data_dir = "/var/lib/acquaint/data"
listen = "{listen}"

[tls]
certificate_file = "/etc/acquaint/node.crt"
key_file = "/etc/acquaint/node.key"
ca_file = "/etc/acquaint/ca.crt"

[cluster]
peer_listen = "{peer_listen}"
peer_address = "{peer_address}"
http_address = "{url}"

[backup]
url = {backup}
key_file = "/etc/acquaint/backup.key"

# The same on every node. A start or a reload applies an edit of the keys to the whole cluster.
[[workspace]]
name = "{workspace}"

# The audit log has exports, lists, reads with a reason, and the reads of people and agents.
# `reads` is the recorded share of the others, which are the plain lookups of services.
[workspace.audit]
reads = 0.0

[[workspace.write_key]]
name = "backend"
key = {{ file = "/etc/acquaint/write-key" }}
trust = "server"

[[workspace.token]]
name = "operator"
token = {{ file = "/etc/acquaint/token" }}
scopes = [
    "ingest", "profiles:read", "changes:read", "facts:read", "facts:write", "export", "restore",
    "erase", "admin", "audit:read", "keys:admin", "cluster:admin",
]
"#,
            name = node.name,
            listen = node.host.listen(self.port),
            peer_listen = node.host.listen(self.peer_port),
            peer_address = node.host.with_port(self.peer_port),
            url = self.url(node),
            backup = toml::Value::String(self.backup.to_string()),
            workspace = self.workspace,
        )
    }

    fn shell_variables(&self, directory: &str) -> String {
        let url = self.nodes.first().map(|node| self.url(node)).unwrap_or_default();
        format!(
            "# Directs the commands of a shell to this cluster. Read it with `. FILE`.\n\
             export ACQUAINT_URL={}\n\
             export ACQUAINT_CA_FILE={directory}/authority/ca.crt\n\
             export ACQUAINT_TOKEN_FILE={directory}/token\n\
             # These would take the place of the token in the file.\n\
             unset ACQUAINT_TOKEN ACQUAINT_WRITE_KEY\n",
            quoted(&url),
            directory = quoted(directory),
        )
    }

    fn prometheus(&self) -> String {
        let target = |node: &Node| format!("\"{}\"", node.host.with_port(self.port));
        format!(
            "# Rules and dashboards select the job by its name. Paths are relative to this file.
global:
  scrape_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: acquaint
    scheme: https
    tls_config: {{ca_file: ca.crt}}
    static_configs:
      - targets: [{}]
",
            Vec::from_iter(self.nodes.iter().map(target)).join(", ")
        )
    }
}
