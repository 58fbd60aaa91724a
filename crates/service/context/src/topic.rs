//! The topic of a context: its search in the history, and the usual facts that it is about.

use std::collections::BTreeSet;

use acquaint_api::limits::{RECALL_HITS_MAX, RECALL_QUESTION_BYTES_MAX};
use acquaint_api::profiles::{ProfileBody, RecallQuery};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError, TimelineQuery};
use acquaint_recall::{Corpus, Ranking};

use crate::facts::{Fact, about};

/// The score from which a fact is about the topic.
const SCORE_MIN: u32 = 30;
/// The tokens of a budget for which one hit is read.
const HIT_TOKENS: usize = 30;

/// The part of a topic that counts. None if it is blank.
pub(crate) fn clipped(topic: &str) -> Option<&str> {
    let topic = topic.trim();
    (1..=topic.len().min(RECALL_QUESTION_BYTES_MAX)).rev().find_map(|end| topic.get(..end))
}

/// The facts that a search in the customer's history finds.
pub(crate) async fn search<S: Service>(
    service: &S,
    profile: &ProfileBody,
    topic: &str,
    budget: usize,
    at: &ReadOptions,
) -> Result<Vec<Fact>, ServiceError> {
    let limit = Some((budget / HIT_TOKENS).min(RECALL_HITS_MAX));
    let timeline = TimelineQuery { limit, at: at.clone(), ..TimelineQuery::default() };
    match service.recall(&profile.id, &RecallQuery { q: Some(topic.to_owned()), timeline }).await {
        Ok(found) => Ok(about(topic, &found, profile)),
        // A node of an earlier release does not know the parameter.
        Err(error) if error.code() == ErrorCode::InvalidRequest => Ok(Vec::new()),
        Err(error) => Err(error),
    }
}

/// The places of the facts that are about a topic.
pub(crate) fn relevant(topic: &str, facts: &[Fact]) -> BTreeSet<usize> {
    // The place decides between equal scores, and that of a fact has no meaning.
    let mut places = Vec::from_iter(0..facts.len());
    places.sort_by_key(|place| std::cmp::Reverse((&facts[*place].time, &facts[*place].text)));
    let mut corpus = Corpus::default();
    for fact in places.iter().map(|place| &facts[*place]) {
        corpus.add_text(&fact.text);
        corpus.add_text(fact.subject.as_deref().unwrap_or_default());
        corpus.end_document(None);
    }
    let hits = Ranking::new(&corpus, topic).hits().into_iter();
    hits.filter(|hit| hit.score >= SCORE_MIN).map(|hit| places[hit.document]).collect()
}
