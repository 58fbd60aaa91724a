//! Survey answers and sentiment.

use std::collections::BTreeMap;

use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::rollup::{ANSWERS_MAX, Scores, SurveyType};
use acquaint_profile::{Interaction, Profile, Rollup, Timestamp, Trust, fold};
use serde_json::json;

use super::{at, message, profile, track};

fn line(scores: &Scores) -> String {
    let value = |entry: &Option<acquaint_profile::rollup::Entry<acquaint_profile::Thousandths>>| {
        entry.as_ref().unwrap().value.to_string()
    };
    format!(
        "{} mean {} lowest {} highest {} last {}",
        scores.count,
        scores.mean().unwrap(),
        value(&scores.lowest),
        value(&scores.highest),
        value(&scores.last)
    )
}

fn with_answers(messages: &[Interaction]) -> Profile {
    let aliases = Aliases::default();
    fold(messages.iter().map(|one| Rollup::of(one).with_story(&Reading::of(one, &aliases))))
}

fn surveys(messages: &[Interaction]) -> BTreeMap<SurveyType, Scores> {
    with_answers(messages).rollup.surveys.scores()
}

/// A message about a CSAT after some minutes. Without properties, it sends the survey.
fn csat(minute: i64, mut properties: serde_json::Value) -> Interaction {
    let event = if properties == json!({}) { "Survey Sent" } else { "Survey Answered" };
    properties["survey"] = "csat".into();
    Interaction { time: Timestamp(minute * 60_000), ..track(event, properties) }
}

#[test]
fn a_replaced_answer_is_in_no_score() {
    let of_ticket = |minute, id, score| csat(minute, json!({"ticket_id": id, "score": score}));
    let plain = |minute, score| csat(minute, json!({"score": score}));
    let sent = |minute| csat(minute, json!({}));
    let public = Interaction { trust: Trust::Public, ..of_ticket(1, 7, 5) };
    let off_scale = csat(1, json!({"ticket_id": 7, "score": 9, "scale": "1-5"}));
    let once = |score| format!("1 mean {score} lowest {score} highest {score} last {score}");
    let twice = "2 mean 3 lowest 1 highest 5 last 5".to_owned();
    for (mut messages, expected) in [
        (vec![of_ticket(0, 7, 1), of_ticket(90_000, 7, 5)], once(5)),
        (vec![of_ticket(0, 7, 1), of_ticket(1, 8, 5)], twice.clone()),
        (vec![of_ticket(0, 7, 1), of_ticket(1, 7, 101)], once(1)),
        (vec![of_ticket(0, 7, 1), off_scale], once(1)),
        (vec![of_ticket(0, 7, 1), public], once(1)),
        (vec![plain(0, 1), csat(60, json!({"rating": 5}))], once(5)),
        (vec![plain(0, 1), plain(61, 5)], twice.clone()),
        (vec![sent(0), plain(0, 1), plain(9_000, 5)], once(5)),
        (vec![plain(0, 1), sent(2), plain(2, 5)], twice),
    ] {
        assert_eq!(line(&surveys(&messages)[&SurveyType::Csat]), expected, "{messages:?}");
        messages.reverse();
        assert_eq!(line(&surveys(&messages)[&SurveyType::Csat]), expected, "{messages:?}");
    }
}

#[test]
fn answers_beyond_the_limit_are_added_up_and_displace_none_of_a_server() {
    let claim = |number: i64| Interaction {
        trust: Trust::Public,
        ..csat(number, json!({"ticket_id": number, "score": 3}))
    };
    let mut messages = Vec::from_iter((10..).map(claim).take(ANSWERS_MAX));
    messages.extend([1, 5].map(|score| csat(score, json!({"ticket_id": 7, "score": score}))));
    assert_eq!(with_answers(&messages).rollup.truncated().next(), None);

    messages.push(claim(9));
    let forwards = with_answers(&messages);
    assert_eq!(Vec::from_iter(forwards.rollup.truncated()), ["surveys"]);
    let scores = &forwards.rollup.surveys.scores()[&SurveyType::Csat];
    assert_eq!(scores.count, ANSWERS_MAX as u64 + 2);
    assert_eq!(scores.lowest.as_ref().unwrap().value.to_string(), "3");
    messages.reverse();
    assert_eq!(with_answers(&messages), forwards);
}

#[test]
fn answers_are_summed_by_survey() {
    let mut answers = Vec::new();
    for (day, survey, score) in [
        (1, "nps", json!(9)),
        (3, "NPS", json!("4")),
        (2, "nps", json!(10)),
        (1, "ces", json!(4.5)),
    ] {
        let mut answer = track("Survey Answered", json!({"survey": survey, "score": score}));
        answer.time = at(&format!("2025-01-0{day}T00:00:00Z"));
        answers.push(answer);
    }
    let surveys = surveys(&answers);
    assert_eq!(
        line(surveys.get(&SurveyType::Nps).unwrap()),
        "3 mean 7.667 lowest 4 highest 10 last 4"
    );
    assert_eq!(
        line(surveys.get(&SurveyType::Ces).unwrap()),
        "1 mean 4.5 lowest 4.5 highest 4.5 last 4.5"
    );
    assert!(!surveys.contains_key(&SurveyType::Csat));
}

#[test]
fn scores_out_of_range_are_not_taken() {
    for (survey, score) in [
        ("nps", json!(11)),
        ("nps", json!(-1)),
        ("csat", json!(101)),
        ("stars", json!(5)),
        ("nps", json!(true)),
    ] {
        let answer = track("Survey Answered", json!({"survey": survey, "score": score}));
        assert!(surveys(&[answer]).is_empty(), "{survey} {score}");
    }
}

#[test]
fn sentiment_is_read_from_any_message() {
    let call = track("Call Ended", json!({"sentiment": -0.75}));
    let mut chat = message("page", json!({"properties": {"sentiment": 0.5}}));
    chat.time = at("2025-02-01T00:00:00Z");
    let sentiment = profile(&[chat, call]).rollup.sentiment;
    assert_eq!(line(&sentiment), "2 mean -0.125 lowest -0.75 highest 0.5 last 0.5");
    for broken in [json!(1.001), json!(-2), json!("good")] {
        assert_eq!(
            profile(&[track("Call Ended", json!({"sentiment": broken}))]).rollup.sentiment.count,
            0
        );
    }
}

#[test]
fn of_equal_scores_the_newest_is_shown() {
    let old = track("Call Ended", json!({"sentiment": -1}));
    let mut new = old.clone();
    new.time = at("2025-02-01T00:00:00Z");
    let sentiment = profile(&[new.clone(), old]).rollup.sentiment;
    assert_eq!(sentiment.lowest.unwrap().time, new.time);
    assert_eq!(sentiment.highest.unwrap().time, new.time);
}

#[test]
fn without_scores_there_is_no_mean() {
    assert_eq!(profile(&[]).rollup.sentiment.mean(), None);
}
