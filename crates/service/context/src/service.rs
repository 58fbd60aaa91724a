//! Reads a customer for a context.

use acquaint_api::accounts::ACCOUNTS_FIELD;
use acquaint_api::context::{CandidateBody, ContextBody, ContextFormat, ContextQuery};
use acquaint_api::experience::COMPUTED_CONTEXT_FIELD;
use acquaint_api::limits::{CONTEXT_TOKENS_DEFAULT, CONTEXT_TOKENS_MAX, CONTEXT_TOKENS_MIN};
use acquaint_api::profiles::{ClaimedProfileBody, LookupRequest, ProfileBody, Section};
use acquaint_api::story::STORY_FIELD;
use acquaint_api::{ErrorCode, ProfileQuery, ReadOptions, Service, ServiceError};
use jiff::Timestamp;

use crate::candidates::{bodies, question};
use crate::card::{Room, choose};
use crate::facts::facts;
use crate::since::{Since, position};
use crate::{tokens, topic};

/// Candidates in a response. An error about a shared identifier names as many customers.
const CANDIDATES_MAX: usize = 16;
/// The sections that tell candidates apart.
const CANDIDATE_SECTIONS: [&str; 2] = ["traits", "seen"];

/// The context of a customer, as of `now`.
///
/// # Errors
///
/// Those of a profile lookup. A budget or `since` that is invalid is `invalid_request`.
pub async fn context<S: Service>(
    service: &S,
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
    let ClaimedProfileBody { profile, claimed_by, .. } = match read(service, key, &query.at).await {
        Err(error) if error.successors().is_some_and(|successors| !successors.more) => {
            return ambiguous(service, &error, query).await;
        }
        profile => profile?,
    };
    let mut facts = facts(&profile, now);
    facts.extend(crate::facts::claimants(&claimed_by));
    let as_of = position(&facts).to_string();
    let topic = query.topic.as_deref().and_then(topic::clipped);
    if let Some(topic) = topic.filter(|_| since.is_none()) {
        facts.extend(topic::search(service, &profile, topic, budget, &query.at).await?);
    }
    let replaced = since.map(|since| since.keep_changes(&mut facts)).unwrap_or_default();
    let room = Room { budget, topic, format: query.format, now, replaced };
    let card = choose(facts, &room);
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
            let list = card.list();
            body.tokens = tokens::count(&serde_json::to_string(&list).unwrap_or_default());
            body.facts = Some(list);
        }
    }
    body.left_out = card.left_out;
    Ok(body)
}

/// The customers with these profile ids, and the question that tells them apart.
///
/// # Errors
///
/// Those of a batch lookup.
pub async fn candidates<S: Service>(
    service: &S,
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
async fn read<S: Service>(
    service: &S,
    key: &str,
    at: &ReadOptions,
) -> Result<ClaimedProfileBody, ServiceError> {
    let fields = Section::ALL.map(Section::as_str).into_iter().chain([
        STORY_FIELD,
        "measures",
        "stage",
        COMPUTED_CONTEXT_FIELD,
        ACCOUNTS_FIELD,
    ]);
    let fields = fields.map(str::to_owned).collect();
    let query = ProfileQuery { fields, verbose: true, interactions: 0, at: at.clone() };
    service.profile_with_claimants(key, &query).await
}

/// The answer for an identifier that several customers share.
async fn ambiguous<S: Service>(
    service: &S,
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
