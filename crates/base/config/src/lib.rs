//! The configuration: `config/acquaint.toml`, overridden by the environment, overridden by flags.
//!
//! - Every key has a default, so an empty file is a valid configuration.
//! - `config/acquaint.toml` lists every key with its default and unit. A test compares it with
//!   `Config::default()`.
//! - An unknown key or a value out of range is an error with the file, the line and the allowed
//!   values. A misspelt limit must not silently become the default.
//! - Without any key or token, only a loopback address is allowed. Any other address needs TLS,
//!   and for a new store also secrets that no example publishes.
//! - Names of numbers end with their unit (`cache_bytes`, `wait_ms_max`).

mod address;
mod bounds;
mod config;
#[cfg(test)]
mod fuzz;
mod load;
mod privacy;
mod published;
mod reloads;
mod rules;
mod secret;
mod sections;
mod settings;
#[cfg(test)]
mod tests;
mod trait_rules;

pub use acquaint_access::Scope;
pub use address::listen_address;
pub use config::{AuditConfig, Config, HttpConfig, IngestConfig, LogConfig, LogFormat, ReadConfig};
pub use load::{CONFIG_VARIABLE, ConfigError, ConfigSources, Override, RESERVED_VARIABLES};
pub use privacy::PrivacyFile;
pub use published::PUBLISHED_WORKSPACE_SECRET;
pub use reloads::Reloads;
pub use rules::{RulesFile, names, standard_rules};
pub use secret::Secret;
pub use sections::access::{
    AuditReadsConfig, NamespaceConfig, NamespaceForm, NamespaceStrength, OrdersConfig,
    QuotasConfig, TokenConfig, TrustClass, WorkspaceConfig, WriteKeyConfig,
};
pub use sections::access_check::IDENTITY_SECRET_CHARACTERS_MIN;
pub use sections::aliases::AliasesConfig;
pub use sections::annotation::AnnotationConfig;
pub use sections::backup::{BackupConfig, BackupUrl};
pub use sections::changes::ChangesConfig;
pub use sections::cluster::ClusterConfig;
pub use sections::connector::{ConnectorConfig, MappingFile};
pub use sections::duplicates::DuplicatesConfig;
pub use sections::experience::ExperienceConfig;
pub use sections::oauth::OAuthConfig;
pub use sections::opt_outs::OptOutsConfig;
pub use sections::scrub::ScrubConfig;
pub use sections::search::SearchConfig;
pub use sections::tls::TlsConfig;
pub use settings::Settings;
