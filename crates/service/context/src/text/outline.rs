//! Orders, matters and conversations in full, as lines for a terminal or an agent.

use std::collections::BTreeMap;

use acquaint_api::story::{
    ConversationBody, MatterBody, OPT_OUT_DETAIL, OrderBody, ProductBody, StoryEventBody,
    SubscriptionBody, WordsBody,
};

use crate::{Calendar, clean, inferred_mark};

/// The characters of one line, at most.
const LINE_CHARS_MAX: usize = 1_200;

/// An entry of a story that can be written out.
pub trait Outline {
    /// A heading and indented lines. No text of a customer can begin a line.
    fn outline_in(&self, calendar: &Calendar) -> String;
}

/// A product as `2 × Trail runner (blue)`.
pub fn product_text(product: &ProductBody) -> String {
    let quantity = product.quantity.as_ref().filter(|quantity| *quantity != "1");
    format!(
        "{}{}{}",
        quantity.map(|quantity| format!("{quantity} × ")).unwrap_or_default(),
        product.name.as_deref().or(product.id.as_deref()).unwrap_or("unnamed product"),
        product.variant.as_ref().map(|variant| format!(" ({variant})")).unwrap_or_default(),
    )
}

/// Seconds in a unit that suits them, such as `45 s` or `2.5 h`.
pub fn duration_text(seconds: u64) -> String {
    let (length, unit) = match seconds {
        0..60 => (1.0, "s"),
        60..3_600 => (60.0, "min"),
        3_600..172_800 => (3_600.0, "h"),
        _ => (86_400.0, "days"),
    };
    format!("{} {unit}", (seconds as f64 * 10.0 / length).round() / 10.0)
}

/// The part of a matter's `text` or `update` that its thread lacks, such as a reason.
pub fn beside_thread(text: Option<&str>, thread: &[WordsBody]) -> Option<String> {
    let text = text?;
    if thread.iter().any(|words| words.text == text) {
        return None;
    }
    let reason = thread.iter().find_map(|words| text.strip_suffix(&words.text)?.strip_suffix("; "));
    Some(reason.unwrap_or(text).to_owned())
}

impl Outline for OrderBody {
    fn outline_in(&self, calendar: &Calendar) -> String {
        let currency = self.currency.as_ref().map(|code| format!(" {code}")).unwrap_or_default();
        let mut lines = Lines::about(
            "order",
            self.id.as_deref(),
            [
                Some(self.state.as_str().replace('_', " ")),
                self.unpaid.then(|| "unpaid".to_owned()),
                self.amount.as_ref().map(|amount| format!("{amount}{currency}")),
                self.refunded.as_ref().map(|amount| format!("{amount}{currency} refunded")),
                Some(format!("on {}", self.channel)),
                unverified(self.claimed),
            ],
        );
        lines.add("note", [self.note.clone()]);
        for product in &self.products {
            let id = product.name.as_ref().and(product.id.clone());
            let price = product.price.as_ref().map(|price| format!("{price} each"));
            lines.add("product", [Some(product_text(product)), id, price]);
        }
        for parcel in &self.parcels {
            let state = Some(parcel.state.as_str().to_owned());
            lines.add("parcel", [Some(parcel.number.clone()), parcel.carrier.clone(), state]);
        }
        for step in &self.steps {
            let products = step.products.iter().map(product_text).map(Some);
            let parts = [Some(step.state.as_str().to_owned()), step.reason.clone()];
            lines.add(
                &calendar.clock(&step.time),
                parts.into_iter().chain(products).chain(named(&step.details)),
            );
        }
        lines.0
    }
}

impl Outline for SubscriptionBody {
    fn outline_in(&self, calendar: &Calendar) -> String {
        let state = format!("{} since {}", self.state.as_str(), calendar.clock(&self.since));
        let parts = [Some(state), self.plan.clone(), unverified(self.claimed)];
        let mut lines = Lines::about("subscription", self.id.as_deref(), parts);
        lines.add("last step", [self.last_step.clone(), self.reason.clone()]);
        let currency = self.currency.as_ref().map(|code| format!(" {code}")).unwrap_or_default();
        let amount = self.amount.as_ref().map(|amount| format!("{amount}{currency}"));
        lines.add("last paid", [self.paid_at.as_ref().map(|time| calendar.clock(time)), amount]);
        lines.details(&self.details);
        lines.0
    }
}

impl Outline for MatterBody {
    fn outline_in(&self, calendar: &Calendar) -> String {
        let mut lines = Lines::about(
            self.kind.as_str(),
            Some(&self.id),
            [
                Some(if self.overdue { "overdue" } else { self.state.as_str() }.to_owned()),
                self.waiting_since.as_deref().map(|since| unanswered(since, calendar)),
                self.due_at.as_ref().map(|due| format!("due {}", calendar.clock(due))),
                Some(format!("on {}", self.channel)),
                self.agent.as_ref().map(|agent| format!("with {agent}")),
                (self.reopened > 0).then(|| format!("reopened {} ×", self.reopened)),
                unverified(self.claimed),
            ],
        );
        lines.add("subject", [self.subject.clone()]);
        lines.add("topic (inferred)", [self.inferred_topic.clone()]);
        lines.add("text", [beside_thread(self.text.as_deref(), &self.words)]);
        if let Some(opened) = self.opened_at.as_ref().filter(|time| **time != self.updated_at) {
            lines.add(&calendar.clock(opened), [Some("opened".to_owned())]);
        }
        lines.thread(&self.words, self.words_left_out, calendar);
        let update = beside_thread(self.update.as_deref(), &self.words);
        lines.add(&calendar.clock(&self.updated_at), [Some(self.last_step.clone()), update]);
        lines.details(&self.details);
        lines.0
    }
}

impl Outline for ConversationBody {
    fn outline_in(&self, calendar: &Calendar) -> String {
        let mut lines = Lines::about(
            "conversation",
            self.id.as_deref(),
            [
                Some(format!("on {}", self.channel)),
                Some(format!("started {}", calendar.clock(&self.started_at))),
                self.ended_at.as_ref().map(|time| format!("ended {}", calendar.clock(time))),
                self.waiting_since.as_deref().map(|since| unanswered(since, calendar)),
            ],
        );
        lines.add("subject", [self.subject.clone()]);
        lines.add("topic (inferred)", [self.inferred_topic.clone()]);
        lines.add("agents", self.agents.iter().cloned().map(Some));
        lines.add("first response", [self.first_response_seconds.map(duration_text)]);
        lines.add("hand-overs", [(self.handovers > 0).then(|| self.handovers.to_string())]);
        if let Some(sentiment) = &self.sentiment {
            let [peak, end] = [sentiment.peak, sentiment.end].map(|one| one.0 as f64 / 1_000.0);
            let mark = inferred_mark(sentiment.inferred);
            lines.add("sentiment (-1 to 1)", [Some(format!("peak {peak}, end {end}{mark}"))]);
        }
        lines.thread(&self.words, self.words_left_out, calendar);
        lines.details(&self.details);
        lines.0
    }
}

impl Outline for StoryEventBody {
    fn outline_in(&self, calendar: &Calendar) -> String {
        let parts =
            [Some(self.event.clone()), Some(calendar.clock(&self.time)), unverified(self.claimed)];
        let mut lines = Lines::about(self.kind.as_str(), None, parts);
        lines.add("text", [self.text.clone()]);
        lines.add("reason", [self.reason.clone()]);
        lines.details(&self.details);
        lines.0
    }
}

struct Lines(String);

impl Lines {
    fn about(
        noun: &str,
        id: Option<&str>,
        parts: impl IntoIterator<Item = Option<String>>,
    ) -> Self {
        let label = id.map_or_else(|| noun.to_owned(), |id| format!("{noun} {id}"));
        Self(line(&label, parts).unwrap_or_default())
    }

    fn add(&mut self, label: &str, parts: impl IntoIterator<Item = Option<String>>) {
        self.0.extend(line(label, parts).map(|line| format!("  {line}")));
    }

    /// An opt-out has a line of its own, which no number of other details cuts off.
    fn details(&mut self, details: &BTreeMap<String, String>) {
        let mut others = details.clone();
        self.add(OPT_OUT_DETAIL, [others.remove(OPT_OUT_DETAIL)]);
        self.add("details", named(&others));
    }

    fn thread(&mut self, thread: &[WordsBody], left_out: u64, calendar: &Calendar) {
        for words in thread {
            let doubt = if words.claimed { " (unverified)" } else { "" };
            let side = if words.reported { "record" } else { words.side.as_str() };
            let label = format!("{} {side}{doubt}", calendar.clock(&words.time));
            self.add(&label, [Some(words.text.clone())]);
        }
        self.add("further texts in the timeline", [(left_out > 0).then(|| left_out.to_string())]);
    }
}

/// A label with the parts that are present. Without any, there is no line.
fn line(label: &str, parts: impl IntoIterator<Item = Option<String>>) -> Option<String> {
    let parts = Vec::from_iter(parts.into_iter().flatten()).join(", ");
    (!parts.is_empty()).then(|| clean(&format!("{label}: {parts}"), LINE_CHARS_MAX) + "\n")
}

fn named(details: &BTreeMap<String, String>) -> impl Iterator<Item = Option<String>> {
    details.iter().map(|(name, value)| Some(format!("{name} {value}")))
}

fn unanswered(since: &str, calendar: &Calendar) -> String {
    format!("unanswered since {}", calendar.clock(since))
}

fn unverified(is_claimed: bool) -> Option<String> {
    is_claimed.then(|| "unverified".to_owned())
}
