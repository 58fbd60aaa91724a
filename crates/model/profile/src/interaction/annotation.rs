//! Annotations: the answers of a language model about the words of an interaction.
//!
//! - An annotation is a message with its own source, id and receipt. It is stored within its
//!   original, so it has no row that could count, link, or outlive that.
//! - It is a member of the context that counts only with [`Flags::ANNOTATED`], which no sender can
//!   set. Rows keep their format, and other interactions pay nothing.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Flags, Interaction, MessageId};
use crate::{Thousandths, Timestamp, Value};

/// The name of the member. It is frozen, as are the names within it.
pub(super) const MEMBER: &str = "\0ann";

/// The values that a model has inferred from a text.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inference {
    /// The sentiment, from −1 to 1.
    pub sentiment: Option<Thousandths>,
    /// The emotion.
    pub emotion: Option<String>,
    /// The topic.
    pub topic: Option<String>,
    /// Whether the customer means to leave.
    pub leaving: bool,
}

impl Inference {
    /// The longest emotion or topic.
    pub const LABEL_CHARS_MAX: usize = 64;

    /// Whether all values are within their limits.
    pub fn is_valid(&self) -> bool {
        let is_label = |label: &String| {
            (1..=Self::LABEL_CHARS_MAX).contains(&label.chars().count())
                && !label.contains(char::is_control)
        };
        let scores = -Thousandths::ONE.0..=Thousandths::ONE.0;
        self.sentiment.is_none_or(|score| scores.contains(&score.0))
            && self.emotion.iter().chain(&self.topic).all(is_label)
    }
}

/// An annotation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Annotation {
    /// The model, as [`Annotation::source_of`] names it.
    pub source: String,
    /// The time of receipt.
    pub received: Timestamp,
    /// Whether it was made for stored history, or comes from an export. Then it fires no trigger.
    pub is_history: bool,
    /// Whether the statements of its source are revoked.
    pub is_revoked: bool,
    /// The values.
    pub inference: Inference,
}

impl Annotation {
    /// The start of the source of every annotation.
    pub const SOURCE_PREFIX: &str = "model:";

    /// The source of the annotations of a model.
    pub fn source_of(model: &str) -> String {
        let mut source = format!("{}{model}", Self::SOURCE_PREFIX);
        while source.len() > Interaction::SOURCE_BYTES_MAX {
            source.pop();
        }
        source
    }

    /// Its id, which follows from its source and its original.
    pub fn message_id(&self, original: &MessageId) -> MessageId {
        MessageId::derived_as("annotation-", format!("{original}\n{}", self.source).as_bytes())
    }

    fn into_value(self) -> Value {
        let flag = |is_set: bool| is_set.then_some(Value::Bool(true));
        let members = [
            ("by", Some(Value::String(self.source))),
            ("at", Some(Value::Int(self.received.0))),
            ("past", flag(self.is_history)),
            ("void", flag(self.is_revoked)),
            ("score", self.inference.sentiment.map(Thousandths::to_value)),
            ("feels", self.inference.emotion.map(Value::String)),
            ("topic", self.inference.topic.map(Value::String)),
            ("goes", flag(self.inference.leaving)),
        ];
        let present = members.into_iter().filter_map(|(name, one)| Some((name.to_owned(), one?)));
        Value::Map(BTreeMap::from_iter(present).into())
    }

    fn from_value(value: &Value) -> Option<Self> {
        let text = |name| value.get(name)?.as_str().map(str::to_owned);
        let Value::Int(received) = value.get("at")? else { return None };
        Some(Self {
            source: text("by")?,
            received: Timestamp(received),
            is_history: value.get("past").is_some(),
            is_revoked: value.get("void").is_some(),
            inference: Inference {
                sentiment: value.get("score").as_ref().and_then(Thousandths::parse),
                emotion: text("feels"),
                topic: text("topic"),
                leaving: value.get("goes").is_some(),
            },
        })
    }
}

impl Interaction {
    /// Its annotation, unless one of the two is revoked.
    pub fn annotation(&self) -> Option<Annotation> {
        self.stored_annotation()
            .filter(|annotation| !annotation.is_revoked && !self.flags.contains(Flags::REVOKED))
    }

    /// Its annotation, also a revoked one.
    pub fn stored_annotation(&self) -> Option<Annotation> {
        if !self.flags.contains(Flags::ANNOTATED) {
            return None;
        }
        Annotation::from_value(self.context.get(MEMBER)?)
    }

    /// Whether it takes no annotation of this source. The first one stays, unless it is revoked and
    /// another model answers.
    pub fn is_annotated_for(&self, source: &str) -> bool {
        self.stored_annotation().is_some_and(|known| !known.is_revoked || known.source == source)
    }

    /// Sets or removes the annotation.
    pub fn set_annotation(&mut self, annotation: Option<Annotation>) {
        self.flags.set(Flags::ANNOTATED, annotation.is_some());
        match annotation {
            Some(annotation) => self.context.insert(MEMBER.to_owned(), annotation.into_value()),
            None => self.context.remove(MEMBER),
        };
    }
}
