//! The history of merges and splits: the feed of the identity group, read backwards.

use std::collections::BTreeSet;

use acquaint_api::changes::ChangeKind;
use acquaint_api::review::{MergeBody, MergedProfileBody, MergesBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_feed::Feed;
use acquaint_identity::{IdentifierId, ProfileChange};
use acquaint_storage::row::FeedChange;

/// The log entries that one page examines, at most.
const ENTRIES_MAX: usize = 5_000;
/// The profiles on each side of a merge, at most.
const PROFILES_MAX: usize = 20;

/// The merges before a place: a log index, and the number of a change within its entry.
pub(super) fn page(
    context: &ReadContext<'_>,
    before: Option<(u64, usize)>,
    limit: usize,
) -> Result<MergesBody, Error> {
    let (workspace, group) = (context.workspace.id, context.workspace.identity_group);
    let mut place = before.unwrap_or((u64::MAX, 0));
    let mut merges = Vec::new();
    'entries: for _ in 0..ENTRIES_MAX {
        // A page can end within an entry.
        let end = place.0.saturating_add(u64::from(place.1 > 0));
        let Some((index, change)) = Feed::last_before(workspace, group, end, &context.view)? else {
            return Ok(MergesBody { merges, next: None });
        };
        if let FeedChange::Profiles { changes, .. } = change {
            for (number, change) in changes.iter().enumerate().rev() {
                if (index, number) < place {
                    place = (index, number);
                    merges.extend(merge(context, change)?);
                    if merges.len() == limit || context.is_half_spent() {
                        break 'entries;
                    }
                }
            }
        }
        place = (index, 0);
        if context.is_half_spent() {
            break;
        }
    }
    Ok(MergesBody { merges, next: Some(format!("{}-{}", place.0, place.1)) })
}

/// The body of a change in which profiles exchanged identifiers.
fn merge(context: &ReadContext<'_>, change: &ProfileChange) -> Result<Option<MergeBody>, Error> {
    let texts = |ids: &BTreeSet<_>| ids.iter().copied().map(profile_id).collect::<Vec<_>>();
    let kind = ChangeKind::of(&texts(&change.old), &texts(&change.new));
    if !matches!(kind, ChangeKind::Merged | ChangeKind::Split | ChangeKind::Regrouped) {
        return Ok(None);
    }
    let (cause, fact, _) = acquaint_changes::cause(change.cause);
    Ok(Some(MergeBody {
        kind,
        cause,
        fact,
        old: profiles(context, &change.old)?,
        new: profiles(context, &change.new)?,
        truncated: change.old.len().max(change.new.len()) > PROFILES_MAX,
    }))
}

fn profiles(
    context: &ReadContext<'_>,
    ids: &BTreeSet<IdentifierId>,
) -> Result<Vec<MergedProfileBody>, Error> {
    let mut profiles = Vec::new();
    for id in ids.iter().take(PROFILES_MAX) {
        let vertex = context.resolve(|resolver| resolver.resolve(*id))?;
        profiles.push(MergedProfileBody {
            id: profile_id(context.noted(*id)),
            key: vertex.map(|vertex| context.name(vertex)).transpose()?,
        });
    }
    Ok(profiles)
}
