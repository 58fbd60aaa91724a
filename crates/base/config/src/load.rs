//! Reads the configuration in layers: the file, the environment, then flags. Later layers override
//! earlier ones.
//!
//! - `ACQUAINT_KEY` sets a top-level key, and `ACQUAINT_SECTION__KEY` a key of a section (two
//!   underscores). The `[[workspace]]` list can only be set in the file. Its secrets can come from
//!   variables and files.
//! - The whole configuration is parsed after each layer, so that an error names the layer that
//!   caused it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use acquaint_access::line_of;
use toml::de::DeTable;
use toml::{Table, Value};

use crate::config::Config;
use crate::settings::Settings;

/// The variable with the path of the configuration file.
pub const CONFIG_VARIABLE: &str = "ACQUAINT_CONFIG";

/// Variables with the prefix of the configuration that the command line or the build uses.
pub const RESERVED_VARIABLES: [&str; 10] = [
    CONFIG_VARIABLE,
    "ACQUAINT_CA_FILE",
    "ACQUAINT_CLIENT_CERTIFICATE_FILE",
    "ACQUAINT_CLIENT_KEY_FILE",
    "ACQUAINT_COMMIT",
    "ACQUAINT_URL",
    "ACQUAINT_TOKEN",
    "ACQUAINT_TOKEN_FILE",
    "ACQUAINT_WRITE_KEY",
    "ACQUAINT_IDENTITY_SECRET",
];

const PREFIX: &str = "ACQUAINT_";
/// The prefix of variables for test harnesses. They are ignored here.
const TEST_PREFIX: &str = "ACQUAINT_TEST_";

/// A key set by a flag: `--set ingest.wait_ms_max=2000`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Override {
    /// The key with its section, joined by a dot.
    pub key: String,
    /// The value as TOML. A bare word is a string.
    pub value: String,
}

impl std::str::FromStr for Override {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (key, value) = text.split_once('=').ok_or_else(|| {
            format!("invalid setting `{text}`: expected KEY=VALUE, such as ingest.wait_ms_max=2000")
        })?;
        Ok(Self { key: key.trim().to_owned(), value: value.trim().to_owned() })
    }
}

/// The reason to reject a configuration. It names the location and the allowed values.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("cannot read the configuration {}: {source}", path.display())]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// A line of the file is invalid.
    #[error("{}:{line}: {message}", path.display())]
    Line {
        /// The file.
        path: PathBuf,
        /// The line, from 1.
        line: usize,
        /// The error, with the allowed values.
        message: String,
    },
    /// A variable or a flag is invalid.
    #[error("{origin}: {message}")]
    Override {
        /// The variable or the flag.
        origin: String,
        /// The error, with the allowed values.
        message: String,
    },
    /// Two values contradict each other.
    #[error("{key}: {message}")]
    Conflict {
        /// The key to change.
        key: &'static str,
        /// The error, with the allowed values.
        message: String,
    },
}

/// The layers of a configuration. A node keeps them to read the file again.
#[derive(Clone, Default)]
pub struct ConfigSources {
    /// The file, if there is one.
    pub path: Option<PathBuf>,
    /// The variables of the environment.
    pub variables: Vec<(String, String)>,
    /// The flags.
    pub flags: Vec<Override>,
}

/// The layer of each key that has no default value.
pub(crate) type Origins = BTreeMap<String, String>;

impl ConfigSources {
    /// Reads the file, then the variables, then the flags.
    pub fn load(&self) -> Result<(Config, Settings), ConfigError> {
        let text = match &self.path {
            None => String::new(),
            Some(path) => std::fs::read_to_string(path)
                .map_err(|source| ConfigError::Unreadable { path: path.clone(), source })?,
        };
        let path = self.path.as_deref().unwrap_or(Path::new("(defaults)"));
        let (config, origins) = Config::parse(path, &text, self.variables.clone(), &self.flags)?;
        let settings = Settings::with_origins(&config, &origins);
        Ok((config, settings))
    }
}

impl Config {
    /// Reads the file at `path`, if there is one, then the variables, then the flags.
    pub fn load(
        path: Option<&Path>,
        variables: impl IntoIterator<Item = (String, String)>,
        flags: &[Override],
    ) -> Result<Self, ConfigError> {
        let (path, variables) = (path.map(Path::to_owned), variables.into_iter().collect());
        Ok(ConfigSources { path, variables, flags: flags.to_vec() }.load()?.0)
    }

    fn parse(
        path: &Path,
        text: &str,
        variables: impl IntoIterator<Item = (String, String)>,
        flags: &[Override],
    ) -> Result<(Self, Origins), ConfigError> {
        let at_line = |error: &toml::de::Error| ConfigError::Line {
            path: path.to_owned(),
            line: line_of(text, error.span().map_or(0, |span| span.start)),
            message: one_line(error.message()),
        };
        let mut config: Self = toml::from_str(text).map_err(|error| at_line(&error))?;
        let mut table: Table = toml::from_str(text).map_err(|error| at_line(&error))?;
        let layers = variable_layers(variables, &named_variables(&table)).into_iter().chain(
            flags.iter().map(|flag| Layer {
                origin: format!("--set {}", flag.key),
                path: flag.key.split('.').map(str::to_owned).collect(),
                value: flag.value.clone(),
            }),
        );
        let mut origins = lines_of_keys(path, text).map_err(|error| at_line(&error))?;
        for layer in layers {
            config = layer.lay_over(&mut table)?;
            origins.insert(layer.path.join("."), layer.origin);
        }
        config.complete().map_err(|(key, message)| {
            match text.lines().position(|line| line.trim_start().starts_with(name_of(key))) {
                Some(index) => ConfigError::Line {
                    path: path.to_owned(),
                    line: index + 1,
                    message: format!("{key}: {message}"),
                },
                None => ConfigError::Conflict { key, message },
            }
        })?;
        Ok((config, origins))
    }
}

/// The file and the line of each key in a text.
fn lines_of_keys(path: &Path, text: &str) -> Result<Origins, toml::de::Error> {
    let origin = |offset| format!("{}:{}", path.display(), line_of(text, offset));
    let mut origins = Origins::new();
    for (name, value) in DeTable::parse(text)?.get_ref() {
        origins.insert(name.get_ref().to_string(), origin(name.span().start));
        for (key, _) in value.get_ref().as_table().into_iter().flatten() {
            origins
                .insert(format!("{}.{}", name.get_ref(), key.get_ref()), origin(key.span().start));
        }
    }
    Ok(origins)
}

/// One key from a variable or a flag.
struct Layer {
    origin: String,
    path: Vec<String>,
    value: String,
}

impl Layer {
    fn lay_over(&self, table: &mut Table) -> Result<Config, ConfigError> {
        let refused =
            |message: String| ConfigError::Override { origin: self.origin.clone(), message };
        // The key determines the type: `ACQUAINT_LOG__LEVEL=1` is a string. So a value that fails
        // as TOML is parsed as a string.
        let as_toml = toml::from_str::<Table>(&format!("value = {}", self.value))
            .ok()
            .and_then(|mut parsed| parsed.remove("value"));
        let as_text = Value::String(self.value.clone());
        let mut first_error = None;
        for value in as_toml.into_iter().chain([as_text]) {
            let mut candidate = table.clone();
            insert(&mut candidate, &self.path, value).map_err(refused)?;
            match Config::deserialize_table(candidate.clone()) {
                Ok(config) => {
                    *table = candidate;
                    return Ok(config);
                }
                Err(message) => first_error = first_error.or(Some(message)),
            }
        }
        Err(refused(first_error.unwrap_or_default()))
    }
}

impl Config {
    fn deserialize_table(table: Table) -> Result<Self, String> {
        table.try_into().map_err(|error: toml::de::Error| one_line(error.message()))
    }
}

fn insert(table: &mut Table, path: &[String], value: Value) -> Result<(), String> {
    let Some((key, sections)) = path.split_last() else {
        return Err("names no key".to_owned());
    };
    let mut inner = table;
    for section in sections {
        inner = inner
            .entry(section)
            .or_insert_with(|| Value::Table(Table::new()))
            .as_table_mut()
            .ok_or_else(|| format!("unknown section `{section}`"))?;
    }
    inner.insert(key.clone(), value);
    Ok(())
}

/// The variables that set keys, sorted by name, so that errors do not depend on the environment's
/// order.
fn variable_layers(
    variables: impl IntoIterator<Item = (String, String)>,
    named: &[String],
) -> Vec<Layer> {
    let mut layers: Vec<Layer> = variables
        .into_iter()
        .filter(|(name, _)| !RESERVED_VARIABLES.contains(&name.as_str()))
        .filter(|(name, _)| !name.starts_with(TEST_PREFIX) && !named.contains(name))
        .filter_map(|(name, value)| {
            let key = name.strip_prefix(PREFIX)?.to_ascii_lowercase();
            let path = key.split("__").map(str::to_owned).collect();
            Some(Layer { origin: name, path, value })
        })
        .collect();
    layers.sort_by(|left, right| left.origin.cmp(&right.origin));
    layers
}

/// The variables that the secrets in the file refer to. They may have our prefix.
fn named_variables(table: &Table) -> Vec<String> {
    let mut names = Vec::new();
    let mut pending: Vec<&Value> = table.values().collect();
    while let Some(value) = pending.pop() {
        match value {
            Value::Array(items) => pending.extend(items),
            Value::Table(inner) => {
                names.extend(inner.get("env").and_then(Value::as_str).map(str::to_owned));
                pending.extend(inner.values());
            }
            _ => {}
        }
    }
    names
}

fn one_line(message: &str) -> String {
    message.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The name of a key within its section.
fn name_of(key: &str) -> &str {
    key.rsplit('.').next().unwrap_or(key)
}
