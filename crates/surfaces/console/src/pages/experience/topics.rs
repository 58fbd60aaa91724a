//! The topics of the answers of detractors, each beside the period before.

use std::cmp::{Ordering, Reverse};
use std::collections::BTreeMap;

use acquaint_api::experience::{MeasureBody, Overview};
use maud::{Markup, html};

use super::figure;
use crate::request::Fields;
use crate::view::{Url, card, day, number, table, text};

const TOPICS_MAX: usize = 10;
const DETRACTOR: &str = "detractor";

/// The answers of detractors on one topic.
#[derive(Default)]
struct Answers {
    now: u64,
    before: u64,
    inferred: Option<u64>,
}

/// The card. None if no answer has a topic, or if the card of the NPS shows a failure.
pub(super) fn of_detractors(overview: &Overview, fields: &Fields) -> Option<Markup> {
    let now = overview.topics.as_ref().filter(|now| !now.groups.is_empty())?;
    let before = overview.earlier_topics.as_ref();
    let topics = ranked(now, before);
    let url = Url::measure("nps", fields).with("by", "topic");
    let rows = html! {
        @for (topic, answers) in topics.iter().take(TOPICS_MAX) {
            @let customers = url.clone().with("group", *topic).with("class", DETRACTOR);
            tr {
                th scope="row" { (text(topic)) (figure::inferred(answers.inferred)) }
                td { a.number href=(customers) { (number(answers.now)) } }
                @if before.is_some() { td { (trend(answers)) } }
            }
        }
    };
    let mut headings = vec!["Topic", "Answers"];
    headings.extend(before.is_some().then_some("Trend"));
    let named: u64 = topics.iter().map(|(_, answers)| answers.now).sum();
    let content = html! {
        (table("Topics", &headings, rows))
        small.facts {
            span { (number(named)) " of " (number(detractors(&now.classes))) " have a topic" }
            @if let Some(period) = &now.previous {
                span { "Compared with " (day(&period.from)) " to " (day(&period.to)) }
            }
            span { a href=(url) { "All topics" } }
        }
    };
    (!topics.is_empty()).then(|| card("Topics of detractors", content))
}

/// The topics with a detractor in either period, the most frequent one first.
fn ranked<'a>(now: &'a MeasureBody, before: Option<&'a MeasureBody>) -> Vec<(&'a str, Answers)> {
    let mut topics = BTreeMap::<&str, Answers>::new();
    for group in before.iter().flat_map(|measure| &measure.groups) {
        let answers =
            Answers { now: 0, before: detractors(&group.classes), inferred: group.inferred };
        topics.insert(&group.key, answers);
    }
    for group in &now.groups {
        let answers = topics.entry(&group.key).or_default();
        answers.now = detractors(&group.classes);
        answers.inferred = group.inferred.or(answers.inferred);
    }
    let mut topics = Vec::from_iter(topics.into_iter().filter(|(_, one)| one.now + one.before > 0));
    topics.sort_by_key(|(_, answers)| Reverse((answers.now, answers.before)));
    topics
}

fn detractors(classes: &BTreeMap<String, u64>) -> u64 {
    classes.get(DETRACTOR).copied().unwrap_or(0)
}

fn trend(answers: &Answers) -> Markup {
    html! {
        @match answers.now.cmp(&answers.before) {
            Ordering::Greater => span.badge.bad { "up from " (number(answers.before)) },
            Ordering::Less => span.badge.good { "down from " (number(answers.before)) },
            Ordering::Equal => span.badge { "unchanged" },
        }
    }
}
