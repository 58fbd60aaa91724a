//! Events: the part of an interaction that measures and conditions read.

use std::cmp::Ordering;
use std::ops::Deref;
use std::sync::Arc;

use acquaint_profile::reading::{
    MatterStep, OrderStep, Questionnaire, Reading, Role, Side, SurveyStep, plain_name,
};
use acquaint_profile::{
    Interaction, Kind, MessageId, Money, Sequence, Thousandths, Timestamp, Value,
};
use acquaint_story::{AGENTS, Report, Topic};
use serde::{Deserialize, Serialize};

use super::Answer;
use crate::condition::Path;
use crate::settings::Cause;
use crate::{Definitions, Number};

/// The standard name of the event that places an order.
pub(crate) const ORDER_COMPLETED: &str = "order_completed";
/// The events of a payment that is no order.
pub(super) const PAYMENTS: [&str; 6] = [
    "payment_received",
    "payment_charged",
    "payment_succeeded",
    "payment_completed",
    "payment_captured",
    "charge_succeeded",
];
/// The labels of emotions, and of a sentiment, that are a bad experience.
const NEGATIVE_LABELS: &[&str] = &[
    "angry",
    "anger",
    "furious",
    "frustrated",
    "frustration",
    "annoyed",
    "annoyance",
    "irritated",
    "upset",
    "disappointed",
    "disappointment",
    "dissatisfied",
    "unhappy",
    "sad",
    "sadness",
    "disgusted",
    "disgust",
    "negative",
    "very_negative",
];
/// The longest name of a touchpoint, an agent, a survey or an emotion.
const LABEL_CHARS_MAX: usize = 64;
/// The longest loading time of a page that is no friction.
const LOAD_MS_MAX: i32 = 3_000;

/// The channel, the touchpoint and the topic of something, and the agent who had a part in it.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Place {
    pub(crate) channel: String,
    pub(crate) touchpoint: String,
    pub(crate) agent: Option<String>,
    pub(crate) topic: Option<Arc<Topic>>,
}

/// The values of an event that a model has inferred.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Inferred {
    pub(crate) sentiment: bool,
    pub(crate) emotion: bool,
    /// Whether this emotion is a bad experience. Beside a score of the sender it is none.
    pub(crate) is_negative: bool,
    pub(crate) is_leaving: bool,
}

/// The properties of an event that definitions compare.
pub(crate) type Properties = Arc<[(Path, Vec<Value>)]>;

/// An event, or the view of a page or a screen. Events are sorted by time.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Event {
    pub(crate) time: Timestamp,
    /// A record leaves it and the id empty for a routine event that is the only one of its time.
    pub(crate) sequence: Sequence,
    pub(crate) message_id: MessageId,
    pub(crate) shape: Arc<Shape>,
    pub(crate) properties: Properties,
}

impl Deref for Event {
    type Target = Shape;

    #[inline]
    fn deref(&self) -> &Shape {
        &self.shape
    }
}

/// The part of an event that most routine ones of its name share.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Shape {
    /// The standard name, or `page` or `screen`.
    pub(crate) name: String,
    /// Its further plain names: that in the message, and that of a kind of order or refund.
    pub(crate) other_names: Vec<String>,
    pub(crate) role: Role,
    pub(crate) place: Place,
    pub(crate) is_visit: bool,
    pub(crate) sentiment: Option<Thousandths>,
    pub(crate) emotion: Option<String>,
    /// Whether a label of the sender is a bad experience.
    pub(crate) has_negative_label: bool,
    pub(crate) inferred: Inferred,
    pub(crate) is_complaint: bool,
    pub(crate) is_cancellation: bool,
    /// Whether money is paid in it, without an order.
    pub(crate) is_payment: bool,
    /// The survey that it sends or answers.
    pub(crate) questionnaire: Option<Box<(Questionnaire, SurveyStep)>>,
    pub(crate) friction: Option<Cause>,
    pub(crate) answer: Option<Box<Answer>>,
    pub(crate) report: Option<Box<Report>>,
    pub(crate) is_public: bool,
}

impl Event {
    pub(crate) fn of(sent: &Reading<'_>, shown: &Reading<'_>, definitions: &Definitions) -> Self {
        let (interaction, settings) = (sent.interaction, &definitions.settings);
        let given = plain_name(interaction.event.as_deref().unwrap_or_default());
        let (name, given) = match (interaction.kind, sent.role) {
            (_, Role::Order(OrderStep::Placed)) => (ORDER_COMPLETED, &*given),
            (_, Role::Order(OrderStep::Refunded)) => ("order_refunded", &*given),
            (Kind::Track, _) => (&*sent.event, &*given),
            (kind, _) => (kind.as_str(), kind.as_str()),
        };
        // An order with a negative amount is only a refund.
        let others = [given, &*sent.event].into_iter();
        let others = others.filter(|other| ![name, ORDER_COMPLETED, ""].contains(other));
        let mut other_names = Vec::from_iter(others.map(String::from));
        other_names.dedup();
        let names = || other_names.iter().map(String::as_str).chain([name]);
        let touchpoint = label(shown, &["touchpoint"])
            .or_else(|| names().find_map(|name| settings.touchpoints.get(name)).cloned());
        let watched = names().filter_map(|name| definitions.watched.get(name)).flatten();
        let report = (sent.role != Role::Routine).then(|| Box::new(Report::of(sent, shown)));
        let answer = report.as_ref().filter(|_| sent.role == Role::Answer);
        let channel = acquaint_story::channel_of(sent.role, name, &interaction.channel).to_string();
        let mut properties =
            Vec::from_iter(watched.map(|path| (path.clone(), path.in_event(shown))));
        let mut shape = Shape {
            name: name.to_owned(),
            role: sent.role,
            place: Place {
                touchpoint: touchpoint.unwrap_or_else(|| channel.clone()),
                channel,
                agent: label(shown, AGENTS),
                topic: report.as_ref().and_then(|report| report.topic.clone()),
            },
            is_visit: sent.is_visit(),
            sentiment: (shown.value(&["sentiment"]).and_then(Thousandths::parse))
                .filter(|score| (-1_000..=1_000).contains(&score.0)),
            emotion: label(shown, &["emotion"]).map(|label| label.to_lowercase()),
            has_negative_label: has_negative_label(shown),
            inferred: Inferred::default(),
            is_complaint: is_complaint(sent),
            is_cancellation: sent.is_cancellation(),
            is_payment: is_payment(sent),
            questionnaire: Questionnaire::of(shown).map(|survey| {
                let step = survey.step(shown);
                Box::new((survey, step))
            }),
            friction: friction(name, sent),
            answer: answer.and_then(|report| Answer::of(shown, report, settings)).map(Box::new),
            report,
            other_names,
            is_public: sent.is_public(),
        };
        shape.add_inferred(shown, &mut properties);
        Self {
            time: interaction.time,
            sequence: interaction.sequence,
            message_id: interaction.message_id.clone(),
            shape: Arc::new(shape),
            properties: properties.into(),
        }
    }

    /// Its order beside the event of a message. One without an id is the only one of its time.
    pub(crate) fn cmp_message(&self, message: &Interaction) -> Ordering {
        self.time.cmp(&message.time).then_with(|| match self.message_id.as_str() {
            "" => Ordering::Equal,
            _ => (self.sequence, &self.message_id).cmp(&(message.sequence, &message.message_id)),
        })
    }

    pub(crate) fn values(&self, path: &Path) -> &[Value] {
        self.properties.iter().find(|(own, _)| own == path).map_or(&[], |(_, values)| values)
    }

    /// The approximate size in memory.
    pub(super) fn size_bytes(&self) -> usize {
        let values = self.properties.iter().flat_map(|(_, values)| values);
        let report = self.report.as_ref().map_or(0, |report| {
            let details = report.details.iter().map(|(name, text)| 64 + name.len() + text.len());
            let text = report.text.as_ref().map_or(0, String::len);
            2 * size_of::<Report>() + text + details.sum::<usize>() + 256 * report.products.len()
        });
        let own = 2 * (size_of::<Self>() + size_of::<Shape>());
        own + report + values.map(|one| 64 + one.size_bytes()).sum::<usize>()
    }
}

impl Shape {
    /// Its plain names.
    pub(crate) fn names(&self) -> impl Iterator<Item = &String> {
        self.other_names.iter().chain([&self.name])
    }

    /// Whether it reports that a refund has failed.
    pub(super) fn fails_refund(&self) -> bool {
        self.role == Role::Failure && self.name == "refund_failed"
    }

    /// Adds the values of its annotation that the sender has not given.
    fn add_inferred(&mut self, shown: &Reading<'_>, properties: &mut [(Path, Vec<Value>)]) {
        let Some(inference) = shown.inferred() else { return };
        let emotion = inference.emotion.map(|label| label.to_lowercase());
        let is_negative = |label: &str| NEGATIVE_LABELS.contains(&&*plain_name(label));
        self.inferred = Inferred {
            sentiment: inference.sentiment.is_some(),
            emotion: emotion.is_some(),
            is_negative: emotion.as_deref().is_some_and(is_negative)
                && shown.value(&["sentiment"]).is_none(),
            is_leaving: inference.leaving,
        };
        self.sentiment = self.sentiment.or(inference.sentiment);
        self.emotion = self.emotion.take().or(emotion);
        // A purpose without the sentiment may compare the property `emotion`, so it stays as sent.
        for (path, values) in properties {
            values.extend(match &*path.0 {
                "sentiment" => inference.sentiment.map(Thousandths::to_value),
                "topic" => inference.topic.clone().map(Value::String),
                _ => None,
            });
        }
    }

    /// Whether a model has inferred the property at this path.
    pub(crate) fn is_inferred(&self, path: &str) -> bool {
        match path {
            "sentiment" => self.inferred.sentiment,
            "topic" => self.place.topic.as_ref().is_some_and(|topic| topic.is_inferred),
            _ => false,
        }
    }
}

fn has_negative_label(reading: &Reading<'_>) -> bool {
    has_label(reading, ["emotion", "sentiment"], NEGATIVE_LABELS)
        && !matches!(reading.side(), Some(Side::Agent | Side::Bot))
}

fn is_complaint(reading: &Reading<'_>) -> bool {
    match reading.role {
        Role::Routine => false,
        Role::Matter(_, MatterStep::Opened) => {
            has_label(reading, ["type", "category"], &["complaint"])
        }
        _ => reading.is_complaint(),
    }
}

/// An error makes a failure of a payment, and an agent's statement is only about one.
fn is_payment(reading: &Reading<'_>) -> bool {
    PAYMENTS.contains(&&*reading.event)
        && matches!(reading.role, Role::Event | Role::Routine)
        && !reading.is_statement()
        && reading.may_be_paid()
}

fn has_label(reading: &Reading<'_>, properties: [&str; 2], labels: &[&str]) -> bool {
    let mut texts = properties.into_iter().filter_map(|name| reading.value(&[name])?.as_str());
    texts.any(|text| labels.contains(&&*plain_name(text)))
}

fn friction(name: &str, reading: &Reading<'_>) -> Option<Cause> {
    let has_error = reading.value(&["error"]).is_some_and(|error| *error != Value::Bool(false));
    let load = reading.value(&["load_ms"]).and_then(Money::parse).map(|load| Number(load.0));
    match name {
        "coupon_denied" => Some(Cause::CouponDenied),
        _ if reading.role == Role::Failure || has_error => Some(Cause::Error),
        "application_uninstalled" | "order_failed" => Some(Cause::Error),
        _ => (load > Some(Number::whole(LOAD_MS_MAX))).then_some(Cause::SlowPage),
    }
}

/// The first of these properties as a short name.
pub(super) fn label(reading: &Reading<'_>, names: &[&str]) -> Option<String> {
    reading.id(names).as_deref().map(shortened)
}

pub(crate) fn shortened(name: &str) -> String {
    name.chars().filter(|letter| !letter.is_control()).take(LABEL_CHARS_MAX).collect()
}
