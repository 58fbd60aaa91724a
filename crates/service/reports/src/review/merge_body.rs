//! The response body of a merge: of a link in the graph, or of a change in the feed.

use std::collections::BTreeSet;

use acquaint_api::changes::{ChangeCause, ChangeKind};
use acquaint_api::profiles::LinkBody;
use acquaint_api::review::{MergeBody, MergeDoubt, MergedProfileBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{
    Cause, Doubt, Explanation, IdentifierId, KeyId, LinkRule, Lookup, Merge, PersonName,
    ProfileChange, ProfileView, Reader, Refused, RowKey, RowValue, Step,
};
use acquaint_profile::Timestamp;
use acquaint_query::explain::{link_body, since};

/// The profiles on each side of a change, at most.
const PROFILES_MAX: usize = 20;
/// The links between the profiles of a change that are compared, at most.
const LINKS_MAX: usize = 16;

/// A doubt in the API.
pub(crate) fn doubt(doubt: Doubt) -> MergeDoubt {
    match doubt {
        Doubt::DifferentName => MergeDoubt::DifferentName,
        Doubt::Guest => MergeDoubt::Guest,
        Doubt::SharedThing => MergeDoubt::SharedThing,
    }
}

/// A merge in force. The identifiers with which a customer first appeared were never merged.
pub(crate) fn of_graph(
    context: &ReadContext<'_>,
    view: &ProfileView,
    merge: &Merge,
) -> Result<Option<MergeBody>, Error> {
    let step = context.resolve(|resolver| resolver.link_of(merge))?;
    let is_plain = matches!(step.rule, LinkRule::SeenTogether { .. } | LinkRule::Owned);
    if is_plain && merge.doubts.is_empty() && since::is_from_the_start(context, &step)? {
        return Ok(None);
    }
    in_force(context, view, merge, &step).map(Some)
}

fn in_force(
    context: &ReadContext<'_>,
    view: &ProfileView,
    merge: &Merge,
    step: &Step,
) -> Result<MergeBody, Error> {
    let link = link_body::accepted(context, step, false)?;
    let (known, joined) = (end(context, merge.known)?, end(context, merge.joined)?);
    // A fact about a mask would separate nobody.
    let keys = known.key.clone().zip(joined.key.clone()).map(<[String; 2]>::from);
    let keys = keys.filter(|_| !context.disclosure().hides_identifiers());
    let customer = profile(context, view.canonical)?;
    // The id of the profile can be that of the joined identifier.
    let before = if customer.id == joined.id { known } else { customer.clone() };
    // A safeguard is a fact too, but it stands for messages.
    let fact = link.fact.clone().filter(|_| link.since.unknown.is_none());
    Ok(MergeBody {
        kind: ChangeKind::Merged,
        cause: if fact.is_some() { ChangeCause::Fact } else { ChangeCause::Message },
        fact,
        time: link.since.time.clone(),
        link: Some(link),
        keys,
        separated: None,
        doubts: merge.doubts.iter().copied().map(doubt).collect(),
        names: (merge.names.as_ref())
            .map(|names| names.each_ref().map(|name| PersonName::readable(name))),
        old: vec![before, joined],
        new: vec![customer],
        truncated: false,
    })
}

fn kind(change: &ProfileChange) -> ChangeKind {
    let texts = |ids: &BTreeSet<_>| ids.iter().copied().map(profile_id).collect::<Vec<_>>();
    ChangeKind::of(&texts(&change.old), &texts(&change.new))
}

/// Whether profiles exchanged identifiers in a change.
pub(super) fn is_listed(change: &ProfileChange) -> bool {
    matches!(kind(change), ChangeKind::Merged | ChangeKind::Split | ChangeKind::Regrouped)
}

/// A change of the feed. A merge that is still in force is left out, unless `with_present`.
pub(super) fn of_change(
    context: &ReadContext<'_>,
    change: &ProfileChange,
    with_present: bool,
) -> Result<Option<MergeBody>, Error> {
    let kind = kind(change);
    let (mut present, mut ended) = (None, None);
    match relation(context, change, kind)? {
        Some(Explanation::Linked { .. }) if !with_present => return Ok(None),
        Some(Explanation::Linked { path, .. }) => present = latest_on(context, &path)?,
        Some(Explanation::Refused(refused)) => ended = ended_link(context, refused.first())?,
        _ => {}
    }
    let (link, keys, doubts, names) = match present {
        Some(merge) => (merge.link, merge.keys, merge.doubts, merge.names),
        None => (ended, None, Vec::new(), None),
    };
    let (cause, fact, _) = acquaint_changes::cause(change.cause);
    let profiles = |ids: &BTreeSet<IdentifierId>| {
        ids.iter().take(PROFILES_MAX).map(|id| profile(context, *id)).collect::<Result<_, _>>()
    };
    Ok(Some(MergeBody {
        kind,
        cause,
        fact,
        time: decided_at(context, change.cause)?.or_else(|| link.as_ref()?.since.time.clone()),
        link,
        keys,
        separated: if kind == ChangeKind::Merged { None } else { separated(context, change)? },
        doubts,
        names,
        old: profiles(&change.old)?,
        new: profiles(&change.new)?,
        truncated: change.old.len().max(change.new.len()) > PROFILES_MAX,
    }))
}

/// The first two customers after a change. An asset that it has made shared is none.
fn separated(
    context: &ReadContext<'_>,
    change: &ProfileChange,
) -> Result<Option<[String; 2]>, Error> {
    let mut customers = Vec::new();
    for id in change.new.iter().take(PROFILES_MAX) {
        customers.extend(context.customer(*id)?.map(|_| profile_id(*id)));
    }
    Ok(customers.first_chunk().cloned())
}

/// The present relation between the profiles of a merge: that of two who are apart again, if any.
fn relation(
    context: &ReadContext<'_>,
    change: &ProfileChange,
    kind: ChangeKind,
) -> Result<Option<Explanation>, Error> {
    let mut ids = change.old.iter().take(PROFILES_MAX);
    let (ChangeKind::Merged, Some(first)) = (kind, ids.next()) else { return Ok(None) };
    context.resolve(|resolver| {
        let mut relation = None;
        for other in ids {
            let ends = resolver.resolve(*first)?.zip(resolver.resolve(*other)?);
            relation = ends.map(|(a, b)| resolver.explain(a, b)).transpose()?;
            if !matches!(relation, Some(Explanation::Linked { .. })) {
                break;
            }
        }
        Ok(relation)
    })
}

/// The merge that completed a path: the latest of its links.
fn latest_on(context: &ReadContext<'_>, path: &[Step]) -> Result<Option<MergeBody>, Error> {
    let Some(start) = path.first() else { return Ok(None) };
    let Lookup::Profile(view) = context.resolve(|resolver| resolver.lookup(start.from))? else {
        return Ok(None);
    };
    let is_on_path = |merge: &&Merge| {
        path.iter().any(|step| {
            let ends = [step.from, step.to];
            // The known end of an asset is its owner, who need not be its neighbour.
            let has_known = merge.rule == LinkRule::Owned || ends.contains(&merge.known);
            step.rule == merge.rule && ends.contains(&merge.joined) && has_known
        })
    };
    let merges = context.resolve(|resolver| resolver.merges(&view))?;
    let mut bodies = Vec::new();
    for merge in merges.iter().filter(is_on_path).take(LINKS_MAX) {
        let step = context.resolve(|resolver| resolver.link_of(merge))?;
        bodies.push(in_force(context, &view, merge, &step)?);
    }
    // Times have one width, so their texts sort as they do.
    Ok(bodies.into_iter().max_by(|one, other| one.time.cmp(&other.time)))
}

/// The link of a merge that has ended, which is now refused.
fn ended_link(
    context: &ReadContext<'_>,
    refused: Option<&Refused>,
) -> Result<Option<LinkBody>, Error> {
    let Some(refused) = refused else { return Ok(None) };
    let step = context.resolve(|resolver| resolver.if_accepted(refused))?;
    step.map(|step| link_body::accepted(context, &step, false)).transpose()
}

/// The time at which an operator stated or undid the fact of a cause.
fn decided_at(context: &ReadContext<'_>, cause: Cause) -> Result<Option<String>, Error> {
    let (Cause::Fact(fact) | Cause::Undo(fact)) = cause else { return Ok(None) };
    let Some(RowValue::Fact(row)) = context.rows().get(&RowKey::Fact { fact })? else {
        return Ok(None);
    };
    let undone = row.undone.as_ref().filter(|_| matches!(cause, Cause::Undo(_)));
    Ok(Some(Timestamp(undone.map_or(row.fact.at_ms, |undo| undo.at_ms)).to_string()))
}

/// An end of a link, with the profile id that it would have by itself.
fn end(context: &ReadContext<'_>, vertex: KeyId) -> Result<MergedProfileBody, Error> {
    let Some(RowValue::Vertex(row)) = context.rows().get(&RowKey::Vertex { vertex })? else {
        return Err(Error::Inconsistent("a link refers to a missing identifier".into()));
    };
    Ok(MergedProfileBody { id: profile_id(row.canonical), key: Some(context.name(vertex)?) })
}

fn profile(context: &ReadContext<'_>, id: IdentifierId) -> Result<MergedProfileBody, Error> {
    let vertex = context.resolve(|resolver| resolver.resolve(id))?;
    Ok(MergedProfileBody {
        id: profile_id(context.noted(id)),
        key: vertex.map(|vertex| context.name(vertex)).transpose()?,
    })
}
