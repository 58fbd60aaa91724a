//! The collection `accounts`: the traits of an account, and the links in both directions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::accounts::{AccountBody, AccountMemberBody, AccountQuery};
use acquaint_api::profiles::Section;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use serde_json::{Value, json};

use super::traits::{TRAITS_DEFAULT, TRAITS_MAX, camel_case};
use super::{Answer, Cursor, PAGE_MAX, Parameters, invalid, names};
use crate::Query;
use crate::accounts::can_be_account;
use crate::accounts::ties::account_ties;

const LINKS_DEFAULT: usize = 20;

impl Query {
    /// A resource such as `traits` of the account with an external id such as `group_id:acme`.
    pub async fn account_api(
        self: &Arc<Self>,
        caller: &Caller,
        external_id: &str,
        resource: &str,
        asked: Parameters,
    ) -> Result<Answer, Error> {
        let id = external_id.strip_prefix("group_id:");
        let id = id.ok_or_else(|| invalid("id", "`group_id:value`"))?.to_owned();
        let read = |limit, page| {
            self.account(caller, id, AccountQuery { open: false, limit: Some(limit), page })
        };
        let limit = asked.limit(LINKS_DEFAULT, PAGE_MAX)?;
        match resource {
            "traits" => traits(read(1, None).await?, &asked),
            "external_ids" => {
                let ids = [external("accounts", "group_id", &read(1, None).await?.id)];
                Answer::new("data", &ids, Some(Cursor::new(None, limit)), Vec::new())
            }
            "links" => {
                let account = read(limit, Some(asked.next).filter(|next| !next.is_empty())).await?;
                let links = Vec::from_iter(account.members.iter().map(link));
                let mut withheld = account.withheld;
                withheld.retain(|one| one.field == "members");
                Answer::new("data", &links, Some(Cursor::new(account.next, limit)), withheld)
            }
            _ => {
                let message = "unknown resource: expected traits, external_ids or links";
                Err(Error::refused(ErrorCode::NotFound, message))
            }
        }
    }
}

fn traits(account: AccountBody, asked: &Parameters) -> Result<Answer, Error> {
    let included: BTreeSet<String> = names(&asked.include);
    let limit = asked.limit(TRAITS_DEFAULT.max(included.len()), TRAITS_MAX)?;
    let is_verbose = asked.is_verbose()?;
    let wanted = match asked.class.as_str() {
        "" if included.is_empty() => account.traits.keys().cloned().collect(),
        "" => included,
        "audience" | "computed_trait" => BTreeSet::new(),
        _ => return Err(invalid("class", "audience or computed_trait")),
    };
    let value = |name: &String| {
        let (value, origin) = account.traits.get(name).zip(account.origins.get(name))?;
        Some(match is_verbose {
            true => json!({"value": value, "source_id": origin.source, "updated_at": origin.time}),
            false => value.clone(),
        })
    };
    let traits = wanted.into_iter().filter_map(|name| {
        let value = value(&name).or_else(|| value(&camel_case(&name)))?;
        Some((name, value))
    });
    let (page, cursor) = asked.page(traits.collect(), limit);
    let answer = Answer::new("traits", &BTreeMap::from_iter(page), Some(cursor), Vec::new())?;
    Ok(Answer { truncated: account.truncated, ..answer })
}

fn link(member: &AccountMemberBody) -> Value {
    let ids = member.identifiers.iter().map(|one| external("users", &one.namespace, &one.value));
    let ids = Vec::from_iter(ids.chain([external("users", "segment_id", &member.id)]));
    json!({"to_collection": "users", "external_ids": ids})
}

/// The accounts of a customer. Services follow these links, so a group that only a public key has
/// sent is among them only if it leads to no account.
pub(super) fn links(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    asked: &Parameters,
) -> Result<Answer, Error> {
    let (limit, view) = (asked.limit(LINKS_DEFAULT, PAGE_MAX)?, context.profile(key)?);
    let folded = context.fold(&view)?;
    let disclosed = context.disclosed_of(&view, &folded);
    let (mut ids, mut truncated) = (Vec::new(), Vec::new());
    if disclosed.shows_all(Section::Groups) {
        let ties = &account_ties(context, &view, &folded)?.all;
        let joined = ties.accounts.iter().filter(|(_, tie)| tie.since.is_some());
        ids.extend(joined.map(|(id, _)| id.as_str()));
        for (id, _) in folded.profile.groups().filter(|(id, _)| !ties.accounts.contains_key(*id)) {
            ids.extend((!can_be_account(context, id)?).then_some(id));
        }
        truncated.extend(ties.truncated.then(|| "groups".to_owned()));
    }
    let links = ids.into_iter().map(|id| {
        let id = disclosed.text(id).into_owned();
        let ids = [external("accounts", "group_id", &id)];
        (id, json!({"to_collection": "accounts", "external_ids": ids}))
    });
    let (page, cursor) = asked.page(links.collect(), limit);
    let links = Vec::from_iter(page.into_iter().map(|(_, link)| link));
    let withheld = disclosed.withheld(|section| section == Section::Groups, false);
    let answer = Answer::new("data", &links, Some(cursor), withheld)?.about(context, &view);
    Ok(Answer { truncated, ..answer })
}

fn external(collection: &str, kind: &str, id: &str) -> Value {
    json!({"id": id, "type": kind, "collection": collection, "encoding": "none"})
}
