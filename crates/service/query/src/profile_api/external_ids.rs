//! The identifiers of a customer, each with the first message that had it.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::ProfileKey;
use acquaint_api::profiles::{IdentifierBody, Section};
use acquaint_customer_view::{
    ID_TYPES, ReadContext, TimelineOptions, namespace_of, profile_id, timeline,
};
use acquaint_error::Error;
use acquaint_profile::Interaction;
use serde_json::{Value, json};

use super::{Answer, PAGE_MAX, Parameters, names};
use crate::render;

const PAGE_DEFAULT: usize = 25;
/// The earliest interactions that are searched for first messages, in growing steps.
const SEARCH_STEPS: [usize; 4] = [20, 180, 800, 4_000];

pub(super) fn page(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    asked: &Parameters,
) -> Result<Answer, Error> {
    let limit = asked.limit(PAGE_DEFAULT, PAGE_MAX)?;
    let view = context.profile(key)?;
    let (parts, disclosed) = (context.extent(&view)?, context.disclosed(&view)?);
    let kinds: Vec<String> = names(&asked.include);
    let included: BTreeSet<&str> = kinds.iter().flat_map(|one| [one, namespace_of(one)]).collect();
    let mut all = render::identifiers(context, &disclosed, &view);
    all.retain(|one| included.is_empty() || included.contains(one.namespace.as_str()));
    let in_order = |one: IdentifierBody| {
        let (rank, _) = context.workspace.namespaces.get(&one.namespace)?;
        Some((format!("{rank:03}{}", one.profile_id.as_ref()?), one))
    };
    let (page, cursor) = asked.page(all.into_iter().filter_map(in_order).collect(), limit);

    let mut found: Vec<Option<Value>> = vec![None; page.len()];
    let mut options = TimelineOptions { is_earliest_first: true, ..TimelineOptions::default() };
    for step in SEARCH_STEPS {
        options.limit = step;
        options.page = timeline::visit(context, &disclosed, &parts, &options, |interaction| {
            for identifier in context.workspace.evidence_identifiers(interaction) {
                let id = Some(profile_id(identifier.id));
                if let Some(at) = page.iter().position(|(_, one)| one.profile_id == id) {
                    found[at]
                        .get_or_insert_with(|| entry(&disclosed, &page[at].1, Some(interaction)));
                }
            }
            Ok(0)
        })?;
        if options.page.is_none() || found.iter().all(Option::is_some) || context.is_half_spent() {
            break;
        }
    }
    let entries = page.iter().zip(found);
    let entries =
        entries.map(|((_, id), found)| found.unwrap_or_else(|| entry(&disclosed, id, None)));
    let withheld = disclosed.withheld(|section| section == Section::Identifiers, false);
    let answer = Answer::new("data", &entries.collect::<Value>(), Some(cursor), withheld)?;
    Ok(answer.about(context, &view))
}

fn entry(disclosed: &Disclosed<'_>, id: &IdentifierBody, first: Option<&Interaction>) -> Value {
    let mut entry = external_id(disclosed, &id.namespace, &id.value, first);
    entry["source_id"] = json!(first.map(|first| &first.source));
    entry["created_at"] = json!(first.map(|first| first.time.to_string()));
    entry["first_message_id"] = json!(first.map(|first| message_id(disclosed, first)));
    entry
}

/// An identifier. The type of the id of a device follows from its system, which a message can name.
pub(super) fn external_id(
    disclosed: &Disclosed<'_>,
    namespace: &str,
    value: &str,
    message: Option<&Interaction>,
) -> Value {
    let of_device = || {
        let device = message.filter(|_| disclosed.shows_context())?.context.get("device")?;
        let start = format!("{}.", device.get("type")?.as_str()?.to_lowercase());
        ID_TYPES.iter().find(|(kind, own)| *own == namespace && kind.starts_with(&start))
    };
    let kind = of_device().map_or(namespace, |(kind, _)| kind);
    json!({"id": value, "type": kind, "collection": "users", "encoding": "none"})
}

pub(super) fn message_id(disclosed: &Disclosed<'_>, interaction: &Interaction) -> String {
    disclosed.within(interaction).message_id(interaction.message_id.as_str()).into_owned()
}
