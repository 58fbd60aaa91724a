//! The context answers model-labelled questions about the stories in `tests/stories`.
//!
//! A question with `line` is answered if one line of the context has all its strings, and one with
//! `never` if no line has. `{day+3}` is a date. Tune weights on the first set only.

use std::fs;

use serde_json::{Value, json};

use crate::statements::ago;
use crate::{BASIC, Surface};

fn with_dates(text: &str) -> String {
    let mut parts = text.split("{day");
    let start = parts.next().unwrap().to_owned();
    parts.fold(start, |text, part| {
        let (days, rest) = part.split_once('}').unwrap();
        text + &ago(-86_400 * days.parse::<i64>().unwrap())[..10] + rest
    })
}

fn messages(user: &str, story: &Value) -> Vec<Value> {
    let mut all = Vec::new();
    for mut message in story["messages"].as_array().unwrap().iter().cloned() {
        let seconds = (message["hoursAgo"].as_f64().unwrap() * 3_600.0) as i64;
        for repeat in 0..message["repeat"].as_i64().unwrap_or(1) {
            (message["userId"], message["timestamp"]) = (json!(user), json!(ago(seconds - repeat)));
            message["messageId"] = json!(format!("m{}", all.len()));
            all.push(message.clone());
        }
    }
    all
}

fn is_answered(question: &Value, context: &str) -> bool {
    let parts = question["line"].as_array().or(question["never"].as_array()).unwrap();
    let has_all =
        |line: &str| parts.iter().all(|part| line.contains(&part.as_str().unwrap().to_lowercase()));
    context.to_lowercase().lines().any(has_all) == question["line"].is_array()
}

/// The share of the answered questions of a set at 600 tokens, in percent.
async fn judge(set: &str) -> usize {
    let (surface, mut asked, mut answered) = (Surface::open().await, 0, 0);
    for trade in ["shop", "subscription", "travel", "bank"] {
        let text = fs::read_to_string(format!("tests/stories/{set}/{trade}.json")).unwrap();
        for story in serde_json::from_str::<Vec<Value>>(&with_dates(&text)).unwrap() {
            let user = format!("customer-{asked}");
            for batch in messages(&user, &story).chunks(500) {
                surface.batch(BASIC, batch).await;
            }
            let context = surface.get(&format!("/v1/profiles/user_id:{user}/context")).await.json();
            let context = context["text"].as_str().unwrap();
            let questions = story["questions"].as_array().unwrap();
            let missed = Vec::from_iter(questions.iter().filter(|one| !is_answered(one, context)));
            if !missed.is_empty() {
                println!("{} misses {}\n{context}", story["name"], json!(missed));
            }
            asked += questions.len();
            answered += questions.len() - missed.len();
        }
    }
    println!("{set}: {answered} of {asked} questions");
    100 * answered / asked
}

#[tokio::test]
async fn the_first_set() {
    assert!(judge("first").await >= 95);
}

#[tokio::test]
async fn the_held_out_set() {
    assert!(judge("held-out").await >= 95);
}
