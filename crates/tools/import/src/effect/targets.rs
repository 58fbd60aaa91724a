//! The target under which the ids of a table find stored customers.
//!
//! The tables of one system join only if one id has one target in all of them. So the ids are
//! looked up as logins and as the ids of other systems, and compared with stored traits.

use std::collections::BTreeSet;
use std::time::Duration;

use acquaint_api::experience::{MembersBody, SegmentRequest};
use acquaint_api::profiles::{LookupRequest, ProfileBody};
use acquaint_api::{ReadOptions, Service, ServiceError};
use acquaint_profile::Namespaces;
use serde_json::{Value, json};

use super::customers::has;
use crate::mapping::vendor_ids::vendor_id;
use crate::mapping::{Kind, Layout, WORDS};
use crate::proposal::{IdColumn, Proposal, Question};
use crate::warnings::{Warnings, excerpt};

const LOGIN: &str = "userId";
/// The time for all lookups.
const TIME_MAX: Duration = Duration::from_secs(10);
/// The stored traits that are compared with a column.
const TRAITS_MAX: usize = 4;
/// A target is worth naming if it finds one in this number of ids.
const IDS_PER_FIND: usize = 10;

/// A target that finds more customers than the present one of its column.
struct Better<'a> {
    column: &'a IdColumn,
    target: String,
    found: usize,
    found_now: usize,
}

/// Adds a question if another target would find more customers.
pub(super) async fn compare(proposal: &mut Proposal, service: &dyn Service, warnings: &Warnings) {
    // Other questions come first, unless the lookups help to choose the identifier.
    if proposal.ids.is_empty() || !proposal.questions.is_empty() && !proposal.lacks_identifier {
        return;
    }
    let ids = std::mem::take(&mut proposal.ids);
    let reason =
        match tokio::time::timeout(TIME_MAX, advise(proposal, &ids, service, warnings)).await {
            Ok(Ok(())) => return,
            Ok(Err(error)) => error.to_string(),
            Err(_) => "it takes too long".to_owned(),
        };
    warnings
        .add(&format!("cannot compare the ids in `{}` with the workspace: {reason}", ids[0].key));
}

async fn advise(
    proposal: &mut Proposal,
    ids: &[IdColumn],
    service: &dyn Service,
    warnings: &Warnings,
) -> Result<(), ServiceError> {
    let (mut better, mut targets) = (Vec::new(), None);
    for column in ids {
        let found_now = match &column.target {
            Some(target) => count(column, target, service).await?,
            None => 0,
        };
        if 2 * found_now >= column.values.len() {
            return Ok(());
        }
        if targets.is_none() {
            targets = Some(stored_targets(service).await);
        }
        for target in targets.iter().flatten().filter(|one| Some(*one) != column.target.as_ref()) {
            let found = count(column, target, service).await?;
            if found > found_now && found * IDS_PER_FIND >= column.values.len() {
                better.push(Better { column, target: target.clone(), found, found_now });
            }
        }
    }
    better.sort_by_key(|one| std::cmp::Reverse(100 * one.found / one.column.values.len()));
    match &better[..] {
        // The ids of a list that was imported before are its own trait.
        [] if ids[0].target.is_none() && proposal.kind == Some(Kind::Contacts) => {}
        [] => match (equal_trait(&ids[0], service).await, &ids[0].target) {
            (Some(reason), Some(target)) if ids[0].values.iter().all(|row| row.1.is_none()) => {
                let label = "import this table first; until then its rows make further customers";
                let question = Question::new(reason).or(label, confirmation(&ids[0], target));
                proposal.questions.push(question);
            }
            // The rows find their customers by an address, or the column identifies nobody.
            (Some(reason), _) => warnings.add(&reason),
            (None, _) => {}
        },
        _ if proposal.lacks_identifier => offer_first(&better, &mut proposal.questions[0]),
        [best, ..] => proposal.questions.push(best.question()),
    }
    Ok(())
}

impl Better<'_> {
    fn flag(&self, target: &str) -> [(&'static str, String); 1] {
        [("--map", format!("{}={target}", self.column.key))]
    }

    fn reason(&self) -> String {
        let Self { column, found, found_now, .. } = self;
        let now = match &column.target {
            Some(target) => format!(", but {found_now} as {}", noun(target)),
            None => ", but the column identifies nobody".to_owned(),
        };
        format!(
            "{found} of {} ids in `{}` find a stored customer as {}{now}",
            column.values.len(),
            column.key,
            noun(&self.target)
        )
    }

    fn question(&self) -> Question {
        let is = |target: &str| format!("it is {}", noun(target));
        let question = Question::new(self.reason()).or(is(&self.target), self.flag(&self.target));
        match &self.column.target {
            Some(target) => question.or(is(target), confirmation(self.column, target)),
            None => question.or("it is another id", self.flag(&self.column.plain)),
        }
    }
}

/// The flags with which a column keeps its target, whatever the workspace has.
fn confirmation(column: &IdColumn, target: &str) -> [(&'static str, String); 2] {
    [("--map", format!("{}={target}", column.key)), ("--new-ids", column.key.clone())]
}

/// Puts the targets that find customers before the other choices of an identifier.
fn offer_first(better: &[Better<'_>], question: &mut Question) {
    let mut own = Question::new("");
    for one in better {
        let (key, all) = (&one.column.key, one.column.values.len());
        let (noun, found) = (noun(&one.target), one.found);
        let label = format!("`{key}` as {noun}, by which {found} of {all} ids find a customer");
        own = own.or(label, one.flag(&one.target));
    }
    if question.choices.is_empty() {
        question.reason = "no column is certain to be an identifier of the customer".to_owned();
    }
    question.choices.retain(|old| own.choices.iter().all(|new| new.flags != old.flags));
    question.choices.splice(..0, own.choices);
}

fn noun(target: &str) -> String {
    match target.strip_prefix("vendor.") {
        Some(system) => format!("the id in `{system}`"),
        None => "the login".to_owned(),
    }
}

/// The ids that find a customer. One with another address than the row's is somebody else.
async fn count(
    column: &IdColumn,
    target: &str,
    service: &dyn Service,
) -> Result<usize, ServiceError> {
    let key = |id: &str| match target.strip_prefix("vendor.") {
        Some(system) => Some(format!("{}:{}", Namespaces::VENDOR_ID, vendor_id(system, id)?)),
        None => Some(format!("user_id:{id}")),
    };
    let rows = column.values.iter().filter_map(|(id, email)| Some((key(id)?, email.as_ref())));
    let (mut keys, emails): (Vec<String>, Vec<Option<&String>>) = rows.unzip();
    keys.extend(emails.iter().flatten().map(|email| format!("email:{email}")));
    let profiles = identifiers_of(keys, service).await?;
    let (by_id, by_email) = profiles.split_at(emails.len().min(profiles.len()));
    let mut by_email = by_email.iter();
    let is_found = |(profile, email): &(&Option<ProfileBody>, &Option<&String>)| {
        let of_address = email.and_then(|_| by_email.next()).and_then(Option::as_ref);
        profile.as_ref().is_some_and(|profile| {
            email.is_none()
                || !has(profile, "email")
                || of_address.is_some_and(|other| other.id == profile.id)
        })
    };
    Ok(by_id.iter().zip(&emails).filter(is_found).count())
}

async fn identifiers_of(
    keys: Vec<String>,
    service: &dyn Service,
) -> Result<Vec<Option<ProfileBody>>, ServiceError> {
    if keys.is_empty() {
        return Ok(Vec::new());
    }
    let fields = Some(vec!["identifiers".to_owned()]);
    let request = LookupRequest { keys, fields, ..LookupRequest::default() };
    Ok(service.profiles(&request).await?.answers.into_iter().map(|one| one.profile).collect())
}

async fn members(when: Value, service: &dyn Service) -> Option<MembersBody> {
    let request = SegmentRequest { when: Some(when), ..SegmentRequest::default() };
    service.preview_segment(&request, &ReadOptions::default()).await.ok()
}

/// The login, the systems of known exports, and those of a few stored customers.
async fn stored_targets(service: &dyn Service) -> BTreeSet<String> {
    let some = members(json!({"identifier": Namespaces::VENDOR_ID, "exists": true}), service).await;
    let keys = some.into_iter().flat_map(|body| body.members).map(|one| one.id).collect();
    let profiles = identifiers_of(keys, service).await.unwrap_or_default();
    let identifiers = profiles.iter().flatten().flat_map(|one| one.identifiers.iter().flatten());
    let of_vendors = identifiers.filter(|one| one.namespace == Namespaces::VENDOR_ID);
    let stored = of_vendors.filter_map(|one| Some(one.value.split_once(':')?.0.to_owned()));
    let systems = stored.chain(Layout::vendors().map(str::to_owned));
    systems.map(|system| format!("vendor.{system}")).chain([LOGIN.to_owned()]).collect()
}

/// The doubt if stored customers have the ids as a trait, which no row can find.
async fn equal_trait(column: &IdColumn, service: &dyn Service) -> Option<String> {
    let catalog = service.catalog(&ReadOptions::default()).await.ok()?;
    let is_id = |name: &str| {
        let is_of_account = WORDS.patterns.account_id.is_in(name);
        WORDS.patterns.id.is_in(name) && !is_of_account
            || crate::mapping::member(&column.key) == name
    };
    let traits = catalog.names.iter().filter(|one| one.kind == "trait" && is_id(&one.name));
    let ids = Vec::from_iter(column.values.iter().map(|(id, _)| id));
    for name in traits.map(|one| &one.name).take(TRAITS_MAX) {
        let found = members(json!({"trait": name, "in": ids}), service).await;
        let found = found.map_or(0, |body| body.total as usize).min(ids.len());
        if found * IDS_PER_FIND >= ids.len() {
            let target = column.target.as_deref().unwrap_or("the target that you choose here");
            return Some(format!(
                "{found} of {} ids in `{}` equal the trait `{}` of stored customers, which \
                 identifies nobody; to join them, import their table again, and map it to {target}",
                ids.len(),
                column.key,
                excerpt(name)
            ));
        }
    }
    None
}
