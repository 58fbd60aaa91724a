//! The consents that a fact would change.
//!
//! A customer is followed by their strongest identifier. Each profile before the fact is compared
//! with the one that has this identifier afterwards, and each new profile with the one that it
//! leaves.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::now;
use acquaint_api::review::ConsentChangeBody;
use acquaint_customer_view::{AnchorConsents, Attribution, ReadContext, is_complete, profile_id};
use acquaint_error::Error;
use acquaint_identity::{Evidence, Member, Preview, ProfileView, Reader, RowPrefix, Scope, Source};
use acquaint_profile::{Day, IdentifierId, Interaction, Profile, StrandId};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::row::RevokedScope;

use crate::subject::for_each_interaction;

/// The strands of a source whose customers are examined, at most.
const STRANDS_MAX: usize = 256;
/// The strands of all sources that are searched for them, at most, and in one read.
const SEARCHED_MAX: usize = 262_144;
const PAGE_STRANDS: usize = 256;
/// The interactions of a customer that are folded again, at most.
const INTERACTIONS_MAX: u64 = 2_000;

/// Whether each purpose with a decision is granted.
type Decisions = BTreeMap<String, bool>;

/// The changes that a preview has found.
#[derive(Default)]
pub(super) struct ConsentChanges {
    pub(super) changes: Vec<ConsentChangeBody>,
    /// Whether a limit has left some out.
    pub(super) is_cut: bool,
}

impl ConsentChanges {
    /// The changes by a fact that regroups identifiers.
    pub(super) fn of_profiles(context: &ReadContext<'_>, preview: &Preview) -> Result<Self, Error> {
        let mut found = Self::default();
        let before = found.fold_all(context, &preview.before)?;
        let after = found.fold_all(context, &preview.after)?;
        let mut followed = BTreeSet::new();
        for (view, _) in before.iter().chain(&after) {
            let Some(member) = view.members.first() else { continue };
            let has_member = |(view, _): &&(&ProfileView, Decisions)| {
                view.members
                    .iter()
                    .any(|one| one.vertex == member.vertex && one.scope != Scope::Strands)
                    || view.root == member.vertex
            };
            if let (Some((_, old)), Some((view, new))) =
                (before.iter().find(has_member), after.iter().find(has_member))
                && followed.insert(member.vertex)
            {
                found.compare(context, (member, view), old, new);
            }
        }
        Ok(found)
    }

    /// The changes by taking back the grants of a source, or its unproved opt-outs.
    pub(super) fn of_source(
        context: &ReadContext<'_>,
        scope: &RevokedScope,
    ) -> Result<Self, Error> {
        let (strands, is_cut) = first_strands(context, &Source(scope.source().to_owned()))?;
        let mut found = Self { is_cut, ..Self::default() };
        let (mut owners, mut ids) = (Attribution::default(), BTreeSet::new());
        for seen in strands {
            let (anchor, strand) = (IdentifierId(seen.anchor.0), StrandId(seen.strand.0));
            for day in &seen.days {
                ids.extend(owners.of(context, anchor, strand, Day(day.0))?);
            }
        }
        for id in ids {
            if context.is_half_spent() {
                found.is_cut = true;
                break;
            }
            if let Some(view) = context.customer(id)? {
                found.take_back(context, &view, scope)?;
            }
        }
        Ok(found)
    }

    fn take_back(
        &mut self,
        context: &ReadContext<'_>,
        view: &ProfileView,
        scope: &RevokedScope,
    ) -> Result<(), Error> {
        let before = context.fold(view)?.profile;
        let mut decided = before.rollup.consents.entries.values();
        let has_decided = decided.any(|entry| entry.source == scope.source());
        let Some(member) = view.members.first().filter(|_| has_decided) else { return Ok(()) };
        if before.rollup.seen.count > INTERACTIONS_MAX {
            self.is_cut = true;
            return Ok(());
        }
        let mut consents = AnchorConsents::default();
        for_each_interaction(context, &context.extent(view)?, |one| {
            let flags = one.flags | scope.flag_of(one);
            let stated = rollup_in(context.workspace, &Interaction { flags, ..one.clone() });
            consents.add(one.identifiers.anchor().id(&context.workspace.secret), &stated);
            Ok::<_, Error>(())
        })?;
        let mut after = Profile { purposes: before.purposes.clone(), ..acquaint_profile::fold([]) };
        context.settle_consents(view, &consents, &mut after.rollup.consents)?;
        self.compare(context, (member, view), &decisions(&before), &decisions(&after));
        Ok(())
    }

    fn fold_all<'v>(
        &mut self,
        context: &ReadContext<'_>,
        views: &'v [ProfileView],
    ) -> Result<Vec<(&'v ProfileView, Decisions)>, Error> {
        let mut folded = Vec::new();
        for view in views {
            if context.is_half_spent() {
                self.is_cut = true;
                break;
            }
            let sum = context.fold(view)?;
            self.is_cut |= !is_complete(view, &sum);
            folded.push((view, decisions(&sum.profile)));
        }
        Ok(folded)
    }

    /// Adds the differences for an identifier, which is given with its later profile.
    fn compare(
        &mut self,
        context: &ReadContext<'_>,
        (member, view): (&Member, &ProfileView),
        old: &Decisions,
        new: &Decisions,
    ) {
        let disclosed = context.disclosed_apart();
        let Some(shown) = disclosed.names(acquaint_api::profiles::Section::Consents) else {
            return;
        };
        let purposes = BTreeSet::from_iter(old.keys().chain(new.keys()));
        for purpose in purposes.into_iter().filter(|one| old.get(*one) != new.get(*one)) {
            if shown.include(purpose) {
                let key = context.label(member.vertex, member.rank, &member.key);
                let id = profile_id(context.noted(view.canonical));
                let mut change = ConsentChangeBody::new(key, id, purpose.clone());
                change.before = old.get(purpose).copied();
                change.after = new.get(purpose).copied();
                self.changes.push(change);
            }
        }
    }
}

fn decisions(profile: &Profile) -> Decisions {
    let at = now();
    profile
        .consents()
        .map(|held| (held.subject.to_owned(), held.entry.value.is_granted(at)))
        .collect()
}

/// The first evidence of a source, revoked or not, and whether a limit has ended the search.
fn first_strands(
    context: &ReadContext<'_>,
    source: &Source,
) -> Result<(Vec<Arc<Evidence>>, bool), Error> {
    let (rows, source) = (context.rows(), source.id());
    let withheld = rows.scan(&RowPrefix::Withheld(source), None, STRANDS_MAX + 1)?;
    let mut found = Vec::from_iter(withheld.into_iter().filter_map(|(_, row)| row.into_evidence()));
    let mut after = None;
    for _ in 0..SEARCHED_MAX / PAGE_STRANDS {
        let page =
            context.apart(|| Ok(rows.evidence_from(source, after.as_ref(), PAGE_STRANDS)?))?;
        found.extend(page.evidence.into_iter().map(|(_, evidence)| evidence));
        after = page.last;
        if after.is_none() || found.len() > STRANDS_MAX {
            break;
        }
    }
    let is_cut = after.is_some() || found.len() > STRANDS_MAX;
    found.truncate(STRANDS_MAX);
    Ok((found, is_cut))
}
