//! Sentiment and the answers to surveys.

use acquaint_api::profiles::{ProfileBody, SentimentBody, SurveyBody, Thousandths};
use acquaint_api::story::{StoryEventBody, StoryEventKind};

use super::line::Line;
use super::{Fact, counted};
use crate::calendar::Calendar;
use crate::section::Section;

/// The distance between the last score and the mean from which there is a trend.
const TREND: i64 = 200;

pub(super) fn add(profile: &ProfileBody, calendar: &Calendar, facts: &mut Vec<Fact>) {
    facts.extend(profile.sentiment.as_ref().map(sentiment));
    for (survey, answers) in profile.surveys.iter().flatten() {
        let mut events = profile.story.iter().flat_map(|story| &story.events);
        let last = events.find(|event| is_last_of(survey, answers, event));
        let mut details = last.map(|last| last.details.clone()).unwrap_or_default();
        details.retain(|name, _| !matches!(name.as_str(), "survey" | "score"));
        let scale = details.remove("scale").or((survey == "nps").then(|| "0-10".to_owned()));
        let mut line = Line::new(format!("{survey}: last {}", number(answers.last)));
        line.add(" ", Some(scale.map_or("(scale unknown)".to_owned(), |own| format!("of {own}"))));
        line.quote(", ", last.and_then(|last| last.text.as_ref().or(last.reason.as_ref())));
        let mean = || format!("{} of {}", number(answers.mean), counted(answers.count, "answer"));
        line.add(", mean ", (answers.count > 1).then(mean));
        line.properties(&details, false);
        let weight = 40 + 2 * calendar.recency(&answers.last_time);
        let fact = line.fact(Section::Feelings).of(&answers.last_time, "").weighing(weight);
        facts.push(match last.and_then(|last| last.text.as_ref()) {
            Some(words) => fact.saying(words),
            None => fact,
        });
    }
}

/// Whether an event is in the fact about its survey.
pub(super) fn is_last_answer(profile: &ProfileBody, event: &StoryEventBody) -> bool {
    profile.surveys.iter().flatten().any(|(survey, answers)| is_last_of(survey, answers, event))
}

fn is_last_of(survey: &str, answers: &SurveyBody, event: &StoryEventBody) -> bool {
    event.kind == StoryEventKind::Answer
        && event.time == answers.last_time
        && event.details.values().any(|value| value.eq_ignore_ascii_case(survey))
}

fn sentiment(sentiment: &SentimentBody) -> Fact {
    let (last, worst) = (&sentiment.last, &sentiment.most_negative);
    let mut text = format!("sentiment from -1 to 1: last {}", number(last.score));
    if sentiment.count > 1 {
        let trend = match last.score.0 - sentiment.mean.0 {
            distance if distance <= -TREND => "falling",
            distance if distance >= TREND => "rising",
            _ => "steady",
        };
        text += &format!(", {trend}, mean {} of {}", number(sentiment.mean), sentiment.count);
    }
    if worst.score < last.score {
        text += &format!(", worst {}", number(worst.score));
    }
    Fact::new(Section::Feelings, text).of(&last.time, "").weighing(60)
}

/// The score as in JSON.
pub(super) fn number(score: Thousandths) -> String {
    serde_json::to_string(&score).unwrap_or_default()
}
