//! The root of the configuration, with its small sections.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::address;
use crate::bounds::{between, not_empty_path, optional_address, origins};
use crate::sections::access::WorkspaceConfig;
use crate::sections::access_check;
use crate::sections::backup::BackupConfig;
use crate::sections::changes::ChangesConfig;
use crate::sections::cluster::ClusterConfig;
use crate::sections::experience::ExperienceConfig;
use crate::sections::oauth::OAuthConfig;
use crate::sections::scrub::ScrubConfig;
use crate::sections::search::SearchConfig;
use crate::sections::tls::TlsConfig;

/// The configuration of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The directory of the embedded store. It is created at the first start.
    #[serde(deserialize_with = "not_empty_path")]
    pub data_dir: PathBuf,
    /// The address or host name of the HTTP API, with its port.
    #[serde(deserialize_with = "address::resolved")]
    pub listen: SocketAddr,
    /// The number of Raft groups that share the interactions. It cannot change after the data
    /// directory is created.
    #[serde(deserialize_with = "between::<_, u16, 1, 256>")]
    pub anchors_groups: u16,
    /// The number of Raft groups that share the identity graphs of the workspaces. A data directory
    /// with more keeps them.
    #[serde(deserialize_with = "between::<_, u16, 1, 16>")]
    pub identity_groups: u16,
    /// The cache of the store for blocks and rollups, which all groups share.
    #[serde(deserialize_with = "between::<_, u64, 8_388_608, 1_099_511_627_776>")]
    pub cache_bytes: u64,
    /// The cache of lookup responses. An entry is valid until the data that it shows changes. 0
    /// disables the cache.
    #[serde(deserialize_with = "between::<_, u64, 0, 1_099_511_627_776>")]
    pub answers_bytes_max: u64,
    /// The free disk space below which writes are rejected.
    #[serde(deserialize_with = "between::<_, u64, 67_108_864, 1_099_511_627_776>")]
    pub disk_free_bytes_min: u64,
    /// The longest write to the disk. After it, the node gives up its leaderships until the write
    /// ends.
    #[serde(deserialize_with = "between::<_, u64, 1, 3_600>")]
    pub disk_stall_s_max: u64,
    /// The duration of a write to the disk after which the node stops.
    #[serde(deserialize_with = "between::<_, u64, 2, 86_400>")]
    pub disk_stall_exit_s: u64,
    /// The certificates of this node.
    pub tls: TlsConfig,
    /// The cluster settings.
    pub cluster: ClusterConfig,
    /// Limits of the write path.
    pub ingest: IngestConfig,
    /// Limits of reads.
    pub read: ReadConfig,
    /// The length of the feed of changes.
    pub changes: ChangesConfig,
    /// The continuous backup.
    pub backup: BackupConfig,
    /// The schedule of the scrub.
    pub scrub: ScrubConfig,
    /// The resources of the search index.
    pub search: SearchConfig,
    /// The evaluation of segments and measures.
    pub experience: ExperienceConfig,
    /// Limits of the HTTP server.
    pub http: HttpConfig,
    /// The authorization server, if there is one.
    pub oauth: OAuthConfig,
    /// Limits of the audit log.
    pub audit: AuditConfig,
    /// Level and format of the log.
    pub log: LogConfig,
    /// The workspaces and their keys. If there are none, a workspace `default` is open to callers
    /// on loopback.
    #[serde(rename = "workspace", skip_serializing)]
    pub workspaces: Vec<WorkspaceConfig>,
}

/// Limits of the write path.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct IngestConfig {
    /// Bytes of request bodies in progress, and of the normalized messages of a workspace. Further
    /// requests fail with 503.
    #[serde(deserialize_with = "between::<_, u64, 1_048_576, 17_179_869_184>")]
    pub in_flight_bytes_max: u64,
    /// Average number of messages per second of one write key. Further messages fail with 429. 0
    /// disables the limit.
    pub key_messages_per_second_max: u32,
    /// New strands per minute from one public write key. Further ones fail with 429. 0 disables the
    /// limit.
    pub key_new_strands_per_minute_max: u32,
    /// New strands per minute under one anchor from public write keys. Further ones fail with 429.
    /// 0 disables the limit.
    pub anchor_new_strands_per_minute_max: u32,
    /// Messages in one log entry.
    #[serde(deserialize_with = "between::<_, usize, 1, 100_000>")]
    pub entry_messages_max: usize,
    /// Undelivered rows in the outbox of one group. Further messages fail with 503.
    #[serde(deserialize_with = "between::<_, u64, 1_000, 1_000_000_000>")]
    pub outbox_rows_max: u64,
    /// Waiting rows of one workspace, among those that this node has received. Above them,
    /// responses with `ack=durable` are delayed. A value above 5,000 also raises the number of such
    /// messages that are stored concurrently.
    #[serde(deserialize_with = "between::<_, u64, 1, 1_000_000_000>")]
    pub evidence_rows_max: u64,
    /// The age of waiting evidence from which on a workspace cannot send with `ack=durable`.
    /// Further messages fail with 503.
    #[serde(deserialize_with = "between::<_, u64, 10, 86_400_000>")]
    pub evidence_age_ms_max: u64,
    /// The longest wait for durability and identity. After it the request fails with 503, and can
    /// be repeated safely.
    #[serde(deserialize_with = "between::<_, u64, 100, 300_000>")]
    pub wait_ms_max: u64,
}

/// Limits of reads.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ReadConfig {
    /// Bytes of stored rows and of the response, for one request. Further ones are left out and
    /// marked, or the request fails with 413.
    #[serde(deserialize_with = "between::<_, u64, 1_048_576, 1_073_741_824>")]
    pub bytes_max: u64,
    /// Reads that wait for a thread. Further ones fail with 503.
    #[serde(deserialize_with = "between::<_, usize, 1, 1_000_000>")]
    pub waiting_max: usize,
    /// The longest duration of an export. It keeps replaced and deleted rows on disk.
    #[serde(deserialize_with = "between::<_, u64, 60, 2_592_000>")]
    pub export_s_max: u64,
    /// The maximum staleness of a read that names none, in milliseconds. 0 is no limit.
    #[serde(deserialize_with = "between::<_, u64, 0, 2_592_000_000>")]
    pub staleness_ms_max: u64,
}

/// Limits of the HTTP server.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct HttpConfig {
    /// Concurrent requests. Further ones fail with 503.
    #[serde(deserialize_with = "between::<_, usize, 1, 1_000_000>")]
    pub requests_in_flight_max: usize,
    /// An additional address for health checks, without TLS. It serves only the paths under
    /// `/health/`. Empty: none.
    #[serde(deserialize_with = "optional_address")]
    pub health_listen: String,
    /// The longest wait for requests in progress during a shutdown.
    #[serde(deserialize_with = "between::<_, u64, 0, 300_000>")]
    pub shutdown_ms_max: u64,
    /// The origins whose pages may read customers, such as `https://desk.example.com`. `*` is any
    /// origin. Pages need a token, too.
    #[serde(deserialize_with = "origins")]
    pub cors_origins: Vec<String>,
    /// The host names under which `/mcp` responds, without a port. Empty: all.
    pub mcp_hosts: Vec<String>,
}

/// Limits of the audit log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AuditConfig {
    /// The age at which a record is deleted.
    #[serde(deserialize_with = "between::<_, u32, 1, 36_500>")]
    pub retention_days: u32,
    /// The size of a workspace's records of reads, and also that of its records of changes. Above
    /// it, the oldest are deleted.
    #[serde(deserialize_with = "between::<_, u64, 1_048_576, 1_099_511_627_776>")]
    pub bytes_max: u64,
}

/// Level and format of the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LogConfig {
    /// `error`, `warn`, `info`, `debug`, `trace`, or a filter such as `info,acquaint_ingest=debug`.
    pub level: String,
    /// Text for people or JSON for collectors.
    pub format: LogFormat,
    /// The duration from which on a request is logged as slow.
    #[serde(deserialize_with = "between::<_, u64, 0, 3_600_000>")]
    pub slow_request_ms: u64,
    /// The address of a collector of traces (OTLP over HTTP). Empty: none.
    pub otlp_url: String,
    /// The exported percentage of the requests without `traceparent`.
    #[serde(deserialize_with = "between::<_, u8, 0, 100>")]
    pub otlp_percent: u8,
}

/// The format of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One readable line per event.
    Text,
    /// One JSON object per event.
    Json,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            data_dir: PathBuf::from("data/node"),
            listen: SocketAddr::from(([127, 0, 0, 1], 8080)),
            anchors_groups: 4,
            identity_groups: 1,
            cache_bytes: 256 << 20,
            answers_bytes_max: 64 << 20,
            disk_free_bytes_min: 1 << 30,
            disk_stall_s_max: 5,
            disk_stall_exit_s: 60,
            tls: TlsConfig::default(),
            cluster: ClusterConfig::default(),
            ingest: IngestConfig::default(),
            read: ReadConfig::default(),
            scrub: ScrubConfig::default(),
            search: SearchConfig::default(),
            experience: ExperienceConfig::default(),
            changes: ChangesConfig::default(),
            backup: BackupConfig::default(),
            http: HttpConfig::default(),
            oauth: OAuthConfig::default(),
            audit: AuditConfig::default(),
            log: LogConfig::default(),
            workspaces: Vec::new(),
        }
    }
}

impl HttpConfig {
    /// The address for health checks without TLS, if there is one.
    pub fn health_listen(&self) -> Option<SocketAddr> {
        self.health_listen.parse().ok()
    }
}

impl Default for IngestConfig {
    fn default() -> Self {
        Self {
            in_flight_bytes_max: 64 << 20,
            key_messages_per_second_max: 0,
            key_new_strands_per_minute_max: 20_000,
            anchor_new_strands_per_minute_max: 300,
            entry_messages_max: 1_000,
            outbox_rows_max: 1_000_000,
            evidence_rows_max: 1_000,
            evidence_age_ms_max: 1_000,
            wait_ms_max: 10_000,
        }
    }
}

impl Default for ReadConfig {
    fn default() -> Self {
        Self {
            bytes_max: 16 << 20,
            waiting_max: 512,
            export_s_max: 21_600,
            staleness_ms_max: 60_000,
        }
    }
}

impl Default for HttpConfig {
    fn default() -> Self {
        Self {
            requests_in_flight_max: 1_024,
            health_listen: String::new(),
            shutdown_ms_max: 10_000,
            cors_origins: Vec::new(),
            mcp_hosts: Vec::new(),
        }
    }
}

impl Default for AuditConfig {
    fn default() -> Self {
        Self { retention_days: 365, bytes_max: 128 << 20 }
    }
}

impl LogConfig {
    fn check(&self) -> Result<(), (&'static str, String)> {
        let level = acquaint_telemetry::log::check_level(&self.level);
        level.map_err(|error| ("log.level", error.to_string()))?;
        let url = &self.otlp_url;
        let is_http = url.starts_with("http://") || url.starts_with("https://");
        // Settings are shown, so they must have no credential.
        if url.is_empty() || (is_http && !url.contains(['@', '?'])) {
            return Ok(());
        }
        let message = "invalid address: expected a form like http://127.0.0.1:4318/v1/traces; \
                       credentials belong in OTEL_EXPORTER_OTLP_HEADERS";
        Err(("log.otlp_url", message.to_owned()))
    }
}

impl Default for LogConfig {
    fn default() -> Self {
        Self {
            level: "info".to_owned(),
            format: LogFormat::Text,
            slow_request_ms: 1_000,
            otlp_url: String::new(),
            otlp_percent: 1,
        }
    }
}

impl Config {
    /// Whether the configuration has no key of any kind. A cluster that never had any requires
    /// none, and then only this machine has access.
    pub fn is_open(&self) -> bool {
        self.workspaces.iter().all(|workspace| workspace.credentials().next().is_none())
    }

    /// Warnings for the operator at the start, one sentence each.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.is_open() {
            warnings.push(format!(
                "no write key and no token is configured: unless the cluster has some, anybody with \
                 access to {} can read and write all data",
                self.listen
            ));
        }
        for (key, address, needed) in self.plain_addresses() {
            warnings.push(format!(
                "tls.insecure is set: everyone on the way to {address} ({key}) can read and change all data; \
                 set {needed}"
            ));
        }
        warnings
    }

    /// Checks that only this machine has access to a node without keys.
    pub fn check_open(&self) -> Result<(), String> {
        if is_loopback(self.listen.ip()) {
            return Ok(());
        }
        Err(format!(
            "listen: {} is reachable from other machines, but there is no write key and no token: \
             listen on 127.0.0.1, or declare a [[workspace]] with keys",
            self.listen
        ))
    }

    /// Sets values that depend on other keys, and checks the combinations.
    pub(crate) fn complete(&mut self) -> Result<(), (&'static str, String)> {
        let scheme = if self.server_tls_files().is_some() { "https" } else { "http" };
        self.cluster.complete(self.listen, scheme)?;
        self.check_tls()?;
        self.log.check()?;
        self.backup.check()?;
        self.oauth.check(&self.workspaces)?;
        self.workspaces.iter_mut().for_each(WorkspaceConfig::name_keys_by_place);
        access_check::check(&self.workspaces)
    }
}

pub(crate) fn is_loopback(address: IpAddr) -> bool {
    address.to_canonical().is_loopback()
}
