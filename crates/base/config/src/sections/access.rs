//! Workspaces in the configuration: namespaces, rules, write keys and tokens.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::Scope;
use acquaint_identity::{Rules, RulesError, STANDARD_RULES};
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{CustomNamespace, Form, NamespaceSpec, Namespaces, Strength};
use acquaint_storage::KeyDigest;
use acquaint_storage::row::StoryRules;
use data_encoding::HEXLOWER;
use serde::Deserialize;

use super::aliases::AliasesConfig;
use super::annotation::AnnotationConfig;
use super::connector::ConnectorConfig;
use super::duplicates::DuplicatesConfig;
use super::opt_outs::OptOutsConfig;
use crate::bounds::{name, region, share};
use crate::privacy::PrivacyFile;
use crate::rules::{RulesFile, standard_rules};
use crate::secret::Secret;

/// A workspace, which is one tenant.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WorkspaceConfig {
    /// The name in logs and metrics. It identifies the workspace at the next start.
    #[serde(deserialize_with = "name")]
    pub name: String,
    /// The secret key of the identifier hashes, as 64 hexadecimal digits. By default a random one
    /// is created and stored.
    #[serde(default)]
    pub secret: Option<Secret>,
    /// The region of national phone numbers.
    #[serde(default = "default_region", deserialize_with = "region")]
    pub region: String,
    /// Whether a login that is an email address matches in any letter case, and is found by the
    /// address. It cannot change after the workspace is created.
    /// By default an existing workspace keeps its setting, and a new one has `true`.
    #[serde(default)]
    pub login_addresses: Option<bool>,
    /// Whether `properties.email` of an event identifies its customer.
    #[serde(default)]
    pub email_in_properties: bool,
    /// Whether reads, subject access and erasure follow the links that only a page has sent.
    #[serde(default)]
    pub trust_pages: bool,
    /// Additional namespaces. They cannot change after the workspace is created.
    #[serde(default, rename = "namespace")]
    pub namespaces: Vec<NamespaceConfig>,
    /// The file with the first identity rules. By default the standard rules apply.
    #[serde(default)]
    pub identity_rules: Option<RulesFile>,
    /// The file with the privacy policy. Without one, the workspace keeps its policy.
    #[serde(default)]
    pub privacy: Option<PrivacyFile>,
    /// The secrets under which servers hash the logins of public messages. Each of them is valid,
    /// so that a new one can replace an old one.
    #[serde(default)]
    pub identity_secrets: Vec<Secret>,
    /// Keys of the tracking API, which can only write.
    #[serde(default, rename = "write_key")]
    pub write_keys: Vec<WriteKeyConfig>,
    /// Tokens of the rest of the API.
    #[serde(default, rename = "token")]
    pub tokens: Vec<TokenConfig>,
    /// The receivers of the webhooks of other systems.
    #[serde(default, rename = "connector")]
    pub connectors: Vec<ConnectorConfig>,
    /// The preferences of customers who have none, by topic.
    #[serde(default)]
    pub default_preferences: BTreeMap<String, serde_json::Value>,
    /// The orders that count.
    #[serde(default)]
    pub orders: OrdersConfig,
    /// The workspace's own names of events and properties.
    #[serde(default)]
    pub aliases: AliasesConfig,
    /// The consent purposes beside the built-in ones.
    #[serde(default)]
    pub consent_purposes: acquaint_profile::ConsentPurposes,
    /// The purposes that opt-outs refuse.
    #[serde(default)]
    pub opt_outs: OptOutsConfig,
    /// The rules for traits on which sources disagree.
    #[serde(default)]
    pub trait_rules: TraitRules,
    /// The language model that reads the words of customers.
    #[serde(default)]
    pub annotation: Option<AnnotationConfig>,
    /// The search for duplicates.
    #[serde(default)]
    pub duplicates: DuplicatesConfig,
    /// The quotas.
    #[serde(default)]
    pub quotas: QuotasConfig,
    /// The reads in the audit log.
    #[serde(default)]
    pub audit: AuditReadsConfig,
}

/// The further reads of a workspace that the audit log has. It always has exports, lists, reads
/// with a reason, and those of people and agents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AuditReadsConfig {
    /// The recorded share of the other reads, from 0 to 1.
    #[serde(deserialize_with = "share")]
    pub reads: f64,
    /// Whether every read is recorded, and refused if its record is not durable in time.
    pub fail_closed: bool,
}

impl AuditReadsConfig {
    /// Whether every read is recorded.
    pub fn records_all(&self) -> bool {
        self.fail_closed || self.reads >= 1.0
    }

    /// Whether any further read is recorded.
    pub fn records_reads(&self) -> bool {
        self.fail_closed || self.reads > 0.0
    }
}

/// The quotas of a workspace in the whole cluster. 0 is no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct QuotasConfig {
    /// Average number of messages per second.
    pub messages_per_second: u32,
    /// Average number of looked-up customers per second.
    pub lookups_per_second: u32,
    /// The size of all interactions in bytes, before compression.
    pub stored_bytes: u64,
}

/// The orders that count in the profiles of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OrdersConfig {
    /// The names of the keys and tokens whose orders count. By default, those of servers count, as
    /// soon as one has sent an order.
    #[serde(default)]
    pub sources: BTreeSet<String>,
    /// The names of the keys and tokens whose order ids are their own.
    #[serde(default)]
    pub separate: BTreeSet<String>,
}

fn default_region() -> String {
    "US".to_owned()
}

impl WorkspaceConfig {
    /// The rules for stories.
    pub fn story_rules(&self) -> StoryRules {
        StoryRules { aliases: self.aliases.plain(), separate_orders: self.orders.separate.clone() }
    }

    /// Gives each write key without a name that of its place, such as `write-key-1`.
    pub(crate) fn name_keys_by_place(&mut self) {
        for (key, number) in self.write_keys.iter_mut().zip(1_usize..) {
            if key.name.is_empty() {
                key.name = format!("write-key-{number}");
            }
        }
    }

    /// The secrets that the registry distinguishes by their digests.
    pub(crate) fn credentials(&self) -> impl Iterator<Item = &Secret> {
        let keys = self.write_keys.iter().flat_map(|entry| entry.valid_keys());
        let tokens = self.tokens.iter().flat_map(|entry| entry.valid_tokens());
        keys.chain(tokens).chain(&self.identity_secrets)
    }

    /// The bytes of the secret, if it is configured.
    pub fn secret_bytes(&self) -> Option<[u8; 32]> {
        hexadecimal_32(self.secret.as_ref()?.expose())
    }

    /// The built-in and the additional namespaces.
    pub fn all_namespaces(&self) -> Result<Namespaces, acquaint_profile::Error> {
        let own: Result<Vec<_>, _> = self.namespaces.iter().map(NamespaceConfig::custom).collect();
        let all = own.and_then(Namespaces::with_custom)?;
        Ok(if self.login_addresses.unwrap_or(true) { all } else { all.with_exact_logins() })
    }

    /// The text of the first identity rules.
    pub fn rules_text(&self) -> &str {
        self.identity_rules.as_ref().map_or(STANDARD_RULES, RulesFile::text)
    }

    /// The first identity rules: those of the file, or the standard ones.
    pub fn rules(&self, namespaces: &Namespaces) -> Result<Rules, RulesError> {
        match &self.identity_rules {
            Some(file) => file.rules(namespaces),
            None => Ok(standard_rules(namespaces)),
        }
    }
}

fn hexadecimal_32(text: &str) -> Option<[u8; 32]> {
    let bytes = data_encoding::HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok()?;
    bytes.try_into().ok()
}

/// An additional namespace of identifiers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NamespaceConfig {
    /// The name, as in `name:value`.
    #[serde(deserialize_with = "name")]
    pub name: String,
    /// Whether a value always belongs to the same person.
    pub strength: NamespaceStrength,
    /// The canonical form of the values.
    #[serde(default)]
    pub form: NamespaceForm,
    /// Whether a person has at most one value.
    #[serde(default)]
    pub exclusive: bool,
    /// The next stronger namespace.
    pub after: String,
}

impl NamespaceConfig {
    fn custom(&self) -> Result<CustomNamespace, acquaint_profile::Error> {
        Ok(CustomNamespace {
            spec: NamespaceSpec {
                name: self.name.parse()?,
                strength: match self.strength {
                    NamespaceStrength::Strong => Strength::Strong,
                    NamespaceStrength::Weak => Strength::Weak,
                },
                form: match self.form {
                    NamespaceForm::Verbatim => Form::Verbatim,
                    NamespaceForm::Email => Form::Email,
                    NamespaceForm::Phone => Form::Phone,
                    NamespaceForm::CaseFolded => Form::CaseFolded,
                    NamespaceForm::Uuid => Form::Uuid,
                },
                exclusive: self.exclusive,
            },
            after: Some(self.after.parse()?),
        })
    }
}

/// Whether a value always belongs to the same person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NamespaceStrength {
    /// It does.
    Strong,
    /// It can change hands, so its rollups are kept per day.
    Weak,
}

/// The canonical form of the values of a namespace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NamespaceForm {
    /// Unchanged.
    #[default]
    Verbatim,
    /// An email address in lower case.
    Email,
    /// A phone number without punctuation.
    Phone,
    /// Case-folded text.
    CaseFolded,
    /// A UUID in lower case, with hyphens.
    Uuid,
}

/// A key of the tracking API.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WriteKeyConfig {
    /// The name of the source that sends with this key. By default `write-key-N`, by its place.
    #[serde(default)]
    pub name: String,
    /// The key.
    pub key: Secret,
    /// Earlier keys of the same source, which are valid until they are removed.
    #[serde(default)]
    pub previous_keys: Vec<Secret>,
    /// Whether the public can read the key (browsers, apps), or only servers have it.
    #[serde(default)]
    pub trust: TrustClass,
}

impl WriteKeyConfig {
    /// The valid keys: the present one and the earlier ones.
    pub fn valid_keys(&self) -> impl Iterator<Item = &Secret> {
        std::iter::once(&self.key).chain(&self.previous_keys)
    }
}

/// The holders of a write key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TrustClass {
    /// Browsers and apps, where anybody can read the key.
    #[default]
    Public,
    /// Servers only.
    Server,
}

/// A token of the API.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenConfig {
    /// The name in logs, which is also the author of facts. By default
    /// it is derived from the token.
    #[serde(default)]
    pub name: String,
    /// The token, sent as `Authorization: Bearer <token>`.
    pub token: Secret,
    /// Earlier tokens of the same holder, which are valid until they are removed.
    #[serde(default)]
    pub previous_tokens: Vec<Secret>,
    /// The permissions.
    pub scopes: BTreeSet<Scope>,
    /// The purposes for which the token may read. Without any, it reads everything.
    #[serde(default)]
    pub purposes: BTreeSet<String>,
}

impl TokenConfig {
    /// The name, or else the start of the digest of the token. It does not depend on the place of
    /// the token in the configuration.
    pub fn author(&self) -> String {
        if !self.name.is_empty() {
            return self.name.clone();
        }
        let digest = KeyDigest::of(self.token.expose()).0;
        format!("token-{}", HEXLOWER.encode(&digest[..4]))
    }

    /// The valid tokens: the present one and the earlier ones.
    pub fn valid_tokens(&self) -> impl Iterator<Item = &Secret> {
        std::iter::once(&self.token).chain(&self.previous_tokens)
    }
}
