//! A file of labelled texts: CSV with a header, or NDJSON.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use acquaint_node::annotation::{EMOTIONS, NO_EMOTION, NO_TOPIC};
use acquaint_profile::{Inference, Thousandths};
use anyhow::{Context, anyhow, ensure};
use serde::Serialize;
use serde_json::Value;

/// A sentiment nearer to 0 than this is neutral.
const NEUTRAL_BELOW: i32 = 250;

/// A member of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Field {
    Sentiment,
    Emotion,
    Topic,
    Leaving,
}

/// A text with the labels that it has.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Labelled {
    pub(super) text: String,
    pub(super) labels: BTreeMap<Field, String>,
}

/// The cells of a line by the names of their columns, in lower case.
type Record = BTreeMap<String, String>;

impl Field {
    const ALL: [Self; 4] = [Self::Sentiment, Self::Emotion, Self::Topic, Self::Leaving];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Sentiment => "sentiment",
            Self::Emotion => "emotion",
            Self::Topic => "topic",
            Self::Leaving => "leaving",
        }
    }

    /// The label in an answer.
    pub(super) fn of(self, answer: &Inference) -> &str {
        match self {
            Self::Sentiment => polarity(answer.sentiment.unwrap_or_default()),
            Self::Emotion => answer.emotion.as_deref().unwrap_or(NO_EMOTION),
            Self::Topic => answer.topic.as_deref().unwrap_or(NO_TOPIC),
            Self::Leaving if answer.leaving => "true",
            Self::Leaving => "false",
        }
    }

    /// The label in a cell. One that the model cannot give is an error.
    fn label(self, cell: &str, topics: &[String]) -> anyhow::Result<String> {
        let known: Vec<&str> = match self {
            Self::Sentiment => vec!["negative", "neutral", "positive"],
            Self::Emotion => EMOTIONS.to_vec(),
            Self::Topic => {
                [NO_TOPIC].into_iter().chain(topics.iter().map(String::as_str)).collect()
            }
            Self::Leaving => vec!["true", "false"],
        };
        let lower = cell.to_lowercase();
        let number = Thousandths::parse(&acquaint_profile::Value::String(lower.clone()));
        let word = match (self, lower.as_str(), number) {
            (Self::Sentiment, _, Some(score @ Thousandths(-1_000..=1_000))) => polarity(score),
            (Self::Leaving, "yes" | "1", _) => "true",
            (Self::Leaving, "no" | "0", _) => "false",
            (_, word, _) => word,
        };
        let found = known.iter().find(|label| label.to_lowercase() == word);
        found.map(|label| (*label).to_owned()).ok_or_else(|| {
            anyhow!("unknown {} {cell:?}: expected one of {}", self.name(), known.join(", "))
        })
    }
}

fn polarity(sentiment: Thousandths) -> &'static str {
    match (sentiment.0 / NEUTRAL_BELOW).cmp(&0) {
        Ordering::Less => "negative",
        Ordering::Equal => "neutral",
        Ordering::Greater => "positive",
    }
}

/// Reads all texts of a file, so that a mistake in it costs no request.
pub(super) fn read(content: &str, topics: &[String]) -> anyhow::Result<Vec<Labelled>> {
    let content = content.trim_start_matches('\u{feff}');
    let is_json = content.trim_start().starts_with('{');
    let records = if is_json { json_records(content)? } else { csv_records(content)? };
    ensure!(!records.is_empty(), "it has no texts");
    let texts = records
        .iter()
        .map(|(line, record)| labelled(record, topics).with_context(|| format!("line {line}")));
    texts.collect()
}

fn labelled(record: &Record, topics: &[String]) -> anyhow::Result<Labelled> {
    let cell = |name| record.get(name).map(|cell| cell.trim()).filter(|cell| !cell.is_empty());
    let text = cell("text").context("`text` is missing")?.to_owned();
    let mut labels = BTreeMap::new();
    for field in Field::ALL {
        if let Some(cell) = cell(field.name()) {
            labels.insert(field, field.label(cell, topics)?);
        }
    }
    ensure!(!labels.is_empty(), "no label: expected `sentiment`, `emotion`, `topic` or `leaving`");
    Ok(Labelled { text, labels })
}

fn json_records(content: &str) -> anyhow::Result<Vec<(u64, Record)>> {
    let mut records = Vec::new();
    for (number, line) in (1..).zip(content.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        let members: BTreeMap<String, Value> =
            serde_json::from_str(line).with_context(|| format!("line {number}"))?;
        let cells = members.into_iter().filter_map(|(name, value)| match value {
            Value::Null => None,
            Value::String(text) => Some((name.to_lowercase(), text)),
            other => Some((name.to_lowercase(), other.to_string())),
        });
        records.push((number, cells.collect()));
    }
    Ok(records)
}

fn csv_records(content: &str) -> anyhow::Result<Vec<(u64, Record)>> {
    let header = content.lines().next().unwrap_or_default();
    let delimiter = header.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
    let mut reader = csv::ReaderBuilder::new().delimiter(delimiter).from_reader(content.as_bytes());
    let names: Vec<_> = reader.headers()?.iter().map(|name| name.trim().to_lowercase()).collect();
    let mut records = Vec::new();
    for row in reader.records() {
        let row = row?;
        let cells = names.iter().cloned().zip(row.iter().map(str::to_owned));
        records.push((row.position().map_or(0, csv::Position::line), cells.collect()));
    }
    Ok(records)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_formats_give_the_same_labels() {
        let topics = ["Billing".to_owned()];
        let csv = "\u{feff}Text;sentiment;topic;leaving;emotion\n\"a; b\";Negative;billing;yes;\n";
        let json = r#"{"text":"a; b","sentiment":-0.25,"topic":"Billing","leaving":true,"id":1}"#;
        assert_eq!(read(csv, &topics).expect(csv), read(json, &topics).expect(json));
    }

    #[test]
    fn a_mistake_names_its_line() {
        for (content, expected) in [
            ("", "it has no texts"),
            ("text,sentiment\na,0\nb,5", "line 3: unknown sentiment \"5\""),
            ("text,topic\na,tax", "line 2: unknown topic \"tax\": expected one of other"),
            ("body,sentiment\na,0", "line 2: `text` is missing"),
            ("\n{\"text\": \"a\"}", "line 2: no label"),
        ] {
            let error = format!("{:#}", read(content, &[]).expect_err(content));
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
