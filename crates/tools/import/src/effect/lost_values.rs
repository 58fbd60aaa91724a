//! The rows of a list that a node has taken for duplicates, though they would change a profile.
//!
//! A row without a time of its own has the same id in every file. So a value that returns, as in
//! active, paused, active, is a duplicate, and the profile keeps the value in between.

use acquaint_api::Service;
use acquaint_api::limits::LOOKUP_KEYS_MAX;
use acquaint_api::profiles::{LookupRequest, ProfileBody, TraitBody};
use acquaint_profile::MessageId;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{customers, decisions};
use crate::messages::{ADDRESSES, Entry};
use crate::warnings::excerpt;

/// The duplicates of one import that are looked up.
const COMPARED_MAX: u32 = 100_000;

/// The outcome of comparing the duplicates of an import with their profiles.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct LostValues {
    compared: u32,
    /// The rows whose customer has another value.
    rows: u32,
    /// The first of them, with the name of the trait or the purpose.
    first: Option<(u64, String)>,
    /// The reason why further rows are not compared.
    obstacle: Option<String>,
}

/// A duplicate that describes a customer.
struct Row {
    line: u64,
    key: String,
    message: Value,
}

impl LostValues {
    /// Looks up the customers of duplicates. A failure does not stop the import.
    pub(crate) async fn compare(&mut self, service: &dyn Service, duplicates: Vec<&Entry>) {
        if self.obstacle.is_some() {
            return;
        }
        let rows = Vec::from_iter(duplicates.into_iter().filter_map(Row::of));
        for page in rows.chunks(LOOKUP_KEYS_MAX) {
            if self.compared >= COMPARED_MAX {
                self.obstacle = Some(format!("their number exceeds limit {COMPARED_MAX}"));
                return;
            }
            let request = LookupRequest {
                keys: page.iter().map(|row| row.key.clone()).collect(),
                fields: Some(["traits", "consents"].map(str::to_owned).into()),
                ..LookupRequest::default()
            };
            let answers = match service.profiles(&request).await {
                Ok(response) => response.answers,
                Err(error) => {
                    self.obstacle = Some(error.to_string());
                    return;
                }
            };
            self.compared += page.len() as u32;
            for (row, answer) in page.iter().zip(answers) {
                if let Some(name) = answer.profile.as_ref().and_then(|one| row.lost_in(one)) {
                    self.rows = self.rows.saturating_add(1);
                    let found = (row.line, excerpt(name).replace(char::is_control, " "));
                    self.first = self.first.take().into_iter().chain([found]).min();
                }
            }
        }
    }

    /// The lost values, and the rows that were not compared.
    pub fn warnings(&self) -> Vec<String> {
        let lost = self.first.iter().map(|(line, name)| {
            let more = match self.rows {
                ..=1 => String::new(),
                rows => format!(" ({rows} such rows in all)"),
            };
            format!(
                "line {line} was imported before and changes nothing, though its customer now has \
                 another value of `{name}`{more}; a snapshot keeps a repeated list in step"
            )
        });
        let unknown = self.obstacle.iter().map(|reason| {
            format!("cannot tell of all duplicates whether their customers have changed: {reason}")
        });
        lost.chain(unknown).collect()
    }
}

impl Row {
    fn of(entry: &Entry) -> Option<Self> {
        // Most files have events, which need not be parsed.
        if !entry.json.contains("\"identify\"") {
            return None;
        }
        let message: Value = serde_json::from_str(&entry.json).ok()?;
        let is_derived = message["messageId"].as_str()?.starts_with(MessageId::LINE);
        let key = customers::keys(&message).first()?.to_string();
        (is_derived && message["type"] == "identify").then_some(Self {
            line: entry.line,
            key,
            message,
        })
    }

    /// A refusal or a trait of the row that the profile contradicts. A grant lifts no refusal.
    fn lost_in(&self, profile: &ProfileBody) -> Option<&str> {
        let is_granted = |purpose: &str| {
            profile.consents.iter().flatten().any(|one| one.purpose == purpose && one.granted)
        };
        let mut refusals = decisions(&self.message).into_iter().filter(|(_, granted)| !granted);
        if let Some((purpose, _)) = refusals.find(|(purpose, _)| is_granted(purpose)) {
            return Some(purpose);
        }
        let own = self.message["traits"].as_object()?;
        profile.traits.iter().flatten().find_map(|(name, stored)| {
            let stored = match stored {
                TraitBody::Plain(value) => value,
                TraitBody::Sourced(sourced) => &sourced.value,
            };
            let (name, value) = own.get_key_value(name.as_str())?;
            let name = name.as_str();
            (!ADDRESSES.contains(&name) && contradicts(stored, value)).then_some(name)
        })
    }
}

fn contradicts(stored: &Value, value: &Value) -> bool {
    match (stored, value) {
        (Value::Object(stored), Value::Object(members)) => members
            .iter()
            .any(|(name, value)| stored.get(name).is_some_and(|one| contradicts(one, value))),
        // A node returns 2.0 as 2.
        (Value::Number(one), Value::Number(other)) => one.as_f64() != other.as_f64(),
        _ => stored != value,
    }
}
