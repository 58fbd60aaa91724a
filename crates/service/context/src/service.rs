//! Reads a customer for a context.

use std::collections::BTreeSet;

use acquaint_api::accounts::ACCOUNTS_FIELD;
use acquaint_api::context::{CandidateBody, ContextBody, ContextFormat, ContextQuery};
use acquaint_api::experience::COMPUTED_CONTEXT_FIELD;
use acquaint_api::limits::{CONTEXT_TOKENS_DEFAULT, CONTEXT_TOKENS_MAX, CONTEXT_TOKENS_MIN};
use acquaint_api::profiles::{LookupRequest, ProfileBody, Section};
use acquaint_api::story::STORY_FIELD;
use acquaint_api::{ErrorCode, ProfileQuery, ReadOptions, Service, ServiceError};
use jiff::Timestamp;

use crate::calendar::Calendar;
use crate::candidates::{bodies, question};
use crate::card::{Card, Room, choose, pin_what_is_open};
use crate::facts::{Fact, claimants, claims, facts, today};
use crate::since::{Since, position};
use crate::tokens;
use crate::topic::{Headline, Relevance, Subject, merge};

/// Candidates in a response. An error about a shared identifier names as many customers.
const CANDIDATES_MAX: usize = 16;
/// The sections that tell candidates apart.
const CANDIDATE_SECTIONS: [&str; 2] = ["traits", "seen"];

/// The context of a customer, as of `now`. With a period but no topic, everything in the period
/// matches.
///
/// # Errors
///
/// Those of a profile lookup. A budget, a period or `since` that is invalid is `invalid_request`.
pub async fn context(
    service: &dyn Service,
    key: &str,
    query: &ContextQuery,
    now: Timestamp,
) -> Result<ContextBody, ServiceError> {
    let budget = query.budget.unwrap_or(CONTEXT_TOKENS_DEFAULT);
    if !(CONTEXT_TOKENS_MIN..=CONTEXT_TOKENS_MAX).contains(&budget) {
        return Err(invalid(format!(
            "`budget` must be between {CONTEXT_TOKENS_MIN} and {CONTEXT_TOKENS_MAX} tokens"
        )));
    }
    let since = query.since.as_deref().map(str::parse::<Since>).transpose().map_err(invalid)?;
    if since.is_some() && !query.period.is_unbounded() {
        return Err(invalid("`since` cannot be combined with `from` or `to`"));
    }
    let profile = match read(service, key, &query.at).await {
        Err(error) if error.successors().is_some_and(|successors| !successors.more) => {
            return ambiguous(service, &error, query).await;
        }
        profile => profile?,
    };
    let calendar = &Calendar::new(now, profile.time_zone.as_deref());
    let mut facts = facts(&profile, calendar);
    facts.extend(claimants(&profile.claimed_by));
    facts.extend(claims(&profile));
    let as_of = position(&facts).to_string();
    let replaced = since.as_ref().map(|since| since.keep_changes(&mut facts)).unwrap_or_default();
    facts.push(today(calendar));
    let mut room = Room { budget, format: query.format, calendar, replaced, usual: None };
    room.set_usual_source(&facts);
    let card = match Subject::new(query.topic.as_deref(), &query.period, &query.at) {
        Some(subject) if since.is_none() => {
            card_about(service, &subject, &profile, facts, &mut room).await?
        }
        subject => {
            let relevance =
                subject.and_then(|one| one.topic).map(|topic| Relevance::of(topic, &facts));
            choose(facts, &relevance.map_or_else(BTreeSet::new, |one| one.some_words), &room)
        }
    };
    let mut body = ContextBody {
        id: Some(profile.id),
        as_of,
        replaced: room.replaced.iter().map(|section| section.as_str().to_owned()).collect(),
        pending: profile.pending,
        ..ContextBody::default()
    };
    match query.format {
        ContextFormat::Text => {
            let text = card.text(&room);
            body.tokens = tokens::of_lines(&text);
            body.text = Some(text);
        }
        ContextFormat::Json => {
            let list = card.list(&room);
            body.tokens = tokens::count(&serde_json::to_string(&list).unwrap_or_default());
            body.facts = Some(list);
        }
    }
    body.left_out = card.left_out;
    Ok(body)
}

/// The card with the results of a search.
async fn card_about(
    service: &dyn Service,
    subject: &Subject<'_>,
    profile: &ProfileBody,
    mut facts: Vec<Fact>,
    room: &mut Room<'_>,
) -> Result<Card, ServiceError> {
    let found = subject.search(service, &profile.id, room.budget).await?;
    pin_what_is_open(&mut facts, room);
    facts.extend(subject.search_accounts(service, profile, room.calendar).await);
    let relevant = merge(&mut facts, &found, subject, profile, room.calendar);
    room.check_usual_source(&facts);
    let headline = Headline::of(&found, subject);
    facts.extend(headline.as_ref().map(|headline| headline.fact(&facts)));
    let mut card = choose(facts, &relevant, room);
    if let Some(headline) = headline {
        headline.count_shown(&mut card.facts);
    }
    Ok(card)
}

/// The customers with these profile ids, and the question that tells them apart.
///
/// # Errors
///
/// Those of a batch lookup.
pub async fn candidates(
    service: &dyn Service,
    ids: &[String],
    purpose: Option<&str>,
) -> Result<(Vec<CandidateBody>, Option<String>), ServiceError> {
    let request = LookupRequest {
        keys: ids.iter().take(CANDIDATES_MAX).cloned().collect(),
        fields: Some(CANDIDATE_SECTIONS.map(str::to_owned).to_vec()),
        purpose: purpose.map(str::to_owned),
        ..LookupRequest::default()
    };
    let answers = service.profiles(&request).await?.answers;
    let profiles: Vec<ProfileBody> =
        answers.into_iter().filter_map(|answer| answer.profile).collect();
    let candidates = bodies(&profiles);
    let question = question(&candidates);
    Ok((candidates, question))
}

/// The whole profile with its story and its measures.
async fn read(
    service: &dyn Service,
    key: &str,
    at: &ReadOptions,
) -> Result<ProfileBody, ServiceError> {
    let fields = Section::ALL.map(Section::as_str).into_iter().chain([
        STORY_FIELD,
        "measures",
        "stage",
        COMPUTED_CONTEXT_FIELD,
        ACCOUNTS_FIELD,
    ]);
    let fields = fields.map(str::to_owned).collect();
    let query = ProfileQuery { fields, verbose: true, interactions: 0, at: at.clone() };
    service.profile(key, &query).await
}

/// The answer for an identifier that several customers share.
async fn ambiguous(
    service: &dyn Service,
    error: &ServiceError,
    query: &ContextQuery,
) -> Result<ContextBody, ServiceError> {
    let ids = error.successors().map(|successors| successors.profiles.as_slice());
    let purpose = query.at.purpose.as_deref();
    let (candidates, question) = candidates(service, ids.unwrap_or_default(), purpose).await?;
    Ok(ContextBody {
        as_of: position([]).to_string(),
        candidates,
        question,
        ..ContextBody::default()
    })
}

pub(crate) fn invalid(message: impl Into<String>) -> ServiceError {
    ServiceError::refused(ErrorCode::InvalidRequest, message)
}
