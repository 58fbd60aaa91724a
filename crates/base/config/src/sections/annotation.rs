//! The language model that reads the words of a workspace's customers.

use std::collections::BTreeSet;

use serde::de::Error;
use serde::{Deserialize, Deserializer};

use crate::bounds::between;
use crate::secret::Secret;

const TOPICS_MAX: usize = 64;
const TOPIC_CHARACTERS_MAX: usize = 64;
const MODEL_CHARACTERS_MAX: usize = 256;
/// The members of a request that `parameters` cannot set.
const OWN_PARAMETERS: [&str; 4] = ["model", "messages", "response_format", "stream"];

/// An OpenAI-compatible chat endpoint, and the limits of its use.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AnnotationConfig {
    /// The base URL of the API, or that of its chat completions. The node checks it.
    pub url: String,
    /// The name of the model.
    #[serde(deserialize_with = "model")]
    pub model: String,
    /// The bearer token.
    pub key: Option<Secret>,
    /// The topics of which the model chooses one.
    #[serde(default, deserialize_with = "topics")]
    pub topics: Vec<String>,
    /// The purpose that selects the texts. Without one, all are sent.
    pub purpose: Option<String>,
    /// The rate of requests.
    #[serde(default = "number::<600>", deserialize_with = "between::<_, _, 1, 60_000>")]
    pub requests_per_minute: u32,
    /// The requests that are open at once.
    #[serde(default = "number::<4>", deserialize_with = "between::<_, _, 1, 64>")]
    pub concurrent_requests: u32,
    /// The tokens of a day in UTC, after which no request begins.
    #[serde(default = "number::<5_000_000>")]
    #[serde(deserialize_with = "between::<_, _, 1, 4_000_000_000>")]
    pub tokens_per_day: u32,
    /// The longest time of a request.
    #[serde(default = "number::<60>", deserialize_with = "between::<_, _, 1, 600>")]
    pub timeout_seconds: u32,
    /// Further members of each request.
    #[serde(default = "default_parameters", deserialize_with = "parameters")]
    pub parameters: toml::Table,
}

fn number<const N: u32>() -> u32 {
    N
}

fn default_parameters() -> toml::Table {
    [("temperature".to_owned(), 0.into()), ("max_tokens".to_owned(), 2_000.into())]
        .into_iter()
        .collect()
}

fn parameters<'de, D: Deserializer<'de>>(deserializer: D) -> Result<toml::Table, D::Error> {
    let table = toml::Table::deserialize(deserializer)?;
    match OWN_PARAMETERS.into_iter().find(|name| table.contains_key(*name)) {
        Some(name) => Err(D::Error::custom(format!("cannot set the parameter `{name}`"))),
        None => Ok(table),
    }
}

fn model<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let model = String::deserialize(deserializer)?;
    check_label("model", &model, MODEL_CHARACTERS_MAX).map_err(D::Error::custom)?;
    Ok(model)
}

fn topics<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    let topics: Vec<String> = Vec::deserialize(deserializer)?;
    if topics.len() > TOPICS_MAX {
        return Err(D::Error::custom(format!("the number of topics exceeds limit {TOPICS_MAX}")));
    }
    let mut known = BTreeSet::new();
    for topic in &topics {
        check_label("topic", topic, TOPIC_CHARACTERS_MAX).map_err(D::Error::custom)?;
        if !known.insert(topic.to_lowercase()) {
            return Err(D::Error::custom(format!("the topic `{topic}` is listed twice")));
        }
    }
    Ok(topics)
}

fn check_label(kind: &str, label: &str, max: usize) -> Result<(), String> {
    let is_plain = label == label.trim() && !label.contains(char::is_control);
    if is_plain && (1..=max).contains(&label.chars().count()) {
        return Ok(());
    }
    Err(format!(
        "invalid {kind} {label:?}: expected 1 to {max} printable characters, without outer spaces"
    ))
}
