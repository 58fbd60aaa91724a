//! Reads the accounts of one customer.
//!
//! Memberships come from the view of the read, so a removal, a split or an erasure ends them at
//! once. Only the statements of other customers come from the derived rows.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::sync::LazyLock;

use acquaint_access::Disclosure;
use acquaint_customer_view::{
    Folded, Part, ReadContext, TimelineOptions, extent, is_complete, timeline,
};
use acquaint_error::Error;
use acquaint_experience_model::account::{Membership, Memberships, Tie, Ties, TiesBuilder};
use acquaint_experience_rows::accounts::{
    AccountRow, AccountRows, Affiliation, Candidate, SignedTies, Table,
};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::rollup::Tally;
use acquaint_profile::{Interaction, Kind, Monoid};
use xxhash_rust::xxh3::Xxh3;

use crate::accounts::with_account;

/// The longest history that is read unless it has a record. Any other is read when its signature
/// changes.
const SHORT_ROWS_MAX: usize = 64;
/// The interactions in one page of such a history, and the number of pages.
const PAGE_ROWS: usize = 2_000;
const PAGES_MAX: usize = 100;
/// The size of a customer's accounts from which on conditions get only the traits that they name.
const WHOLE_BYTES_MAX: usize = 256 << 10;

/// The ties of a profile that was folded from this view.
pub fn account_ties<'f>(
    context: &ReadContext<'_>,
    view: &ProfileView,
    folded: &'f Folded,
) -> Result<&'f SignedTies, Error> {
    ties_of(context, view, folded, folded.profile.rollup.seen.count > SHORT_ROWS_MAX as u64)
}

/// The same. With `may_reuse`, the stored ones hold unless their signature has changed.
pub(crate) fn ties_of<'f>(
    context: &ReadContext<'_>,
    view: &ProfileView,
    folded: &'f Folded,
    may_reuse: bool,
) -> Result<&'f SignedTies, Error> {
    // Most customers have no account, and their folds then allocate nothing for it.
    static NONE: LazyLock<SignedTies> = LazyLock::new(SignedTies::default);
    if !folded.has_groups() {
        return Ok(&NONE);
    }
    if let Some(known) = folded.ties.get() {
        return Ok(known);
    }
    let ties = find_ties(context, view, folded, may_reuse)?;
    Ok(folded.ties.get_or_init(|| ties))
}

fn find_ties(
    context: &ReadContext<'_>,
    view: &ProfileView,
    folded: &Folded,
    may_reuse: bool,
) -> Result<SignedTies, Error> {
    let parts = extent(&context.workspace.namespaces, view);
    let statements = statements(context, folded);
    let signature = signature_of(context, folded, &parts, statements);
    if may_reuse && let Some(store) = context.derived.and_then(|derived| derived.store()) {
        let rows = AccountRows { view: &store.view(), workspace: context.workspace };
        let stored: Option<Affiliation> = rows.get(Table::Affiliations, &view.canonical.0)?;
        if let Some(stored) = stored.filter(|stored| stored.ties.signature == signature) {
            return Ok(stored.ties);
        }
    }
    Ok(SignedTies { all: read_ties(context, view, folded, &parts, statements)?, signature })
}

/// The number and the period of the `group` messages and the removals. None if the sums of the
/// profile can lack some.
fn statements(context: &ReadContext<'_>, folded: &Folded) -> Option<Tally> {
    let rollup = &folded.profile.rollup;
    let aliases = &context.workspace.story.aliases;
    let mut sum = *rollup.kinds.entries.get(&Kind::Group)?;
    let removals = rollup.events.entries.iter().filter(|(name, _)| aliases.is_removal(name));
    removals.for_each(|(_, tally)| sum.merge(tally));
    (!rollup.events.truncated && !folded.truncated).then_some(sum)
}

fn signature_of(
    context: &ReadContext<'_>,
    folded: &Folded,
    parts: &[Part],
    statements: Option<Tally>,
) -> u64 {
    let rollup = &folded.profile.rollup;
    let mut hasher = Xxh3::new();
    let Tally { count, first, last } = statements.unwrap_or(rollup.seen);
    (count, first, last, &context.workspace.story.aliases).hash(&mut hasher);
    for entry in rollup.groups.entries.values() {
        entry.message_id.as_str().hash(&mut hasher);
    }
    for part in parts {
        (part.anchor, part.strand, &part.days).hash(&mut hasher);
    }
    hasher.finish()
}

/// Reads them newest first. A limit can therefore hide a joining, but not its removal alone.
fn read_ties(
    context: &ReadContext<'_>,
    view: &ProfileView,
    folded: &Folded,
    parts: &[Part],
    statements: Option<Tally>,
) -> Result<Ties, Error> {
    let everything = Disclosure::everything();
    let mut builder = TiesBuilder::default();
    let disclosed = everything.of_customer(context.workspace, [], true);
    let mut add = |interaction: &Interaction| {
        builder.add(interaction, &context.workspace.story.aliases);
        Ok(0)
    };
    let mut page = context
        .apart(|| timeline::latest(context, &disclosed, folded, SHORT_ROWS_MAX, &mut add))?;
    let from = statements.and_then(|tally| tally.first);
    let mut to = statements.and_then(|tally| tally.last);
    to.iter_mut().for_each(|last| last.0 += 1);
    for _ in 0..PAGES_MAX {
        page.take_if(|page| from.is_some_and(|from| page.time < from.0));
        if page.is_none() {
            break;
        }
        page.take_if(|page| to.is_some_and(|to| page.time >= to.0));
        let options = TimelineOptions { from, to, page, limit: PAGE_ROWS, ..Default::default() };
        page = context.apart(|| timeline::visit(context, &disclosed, parts, &options, &mut add))?;
    }
    let mut ties = builder.finish();
    ties.lacks_memberships |= page.is_some() || !is_complete(view, folded);
    ties.truncated |= ties.lacks_memberships;
    Ok(ties)
}

/// The values of a customer's accounts for conditions that name these traits, and whether they
/// are all.
pub(crate) fn memberships(
    context: &ReadContext<'_>,
    view: &ProfileView,
    folded: &Folded,
    named: &BTreeSet<&str>,
) -> Result<(Memberships, bool), Error> {
    let ties = &account_ties(context, view, folded)?.all;
    let mut all = Memberships::new();
    let mut bytes = 0;
    for (id, tie) in &ties.accounts {
        let Some(since) = tie.since else {
            all.insert(id.clone(), None);
            continue;
        };
        let row = with_account(context, id, |rows| of_member(rows, id, view.canonical, tie))?;
        let traits = row.traits.into_iter().map(|(name, one)| (name, one.stated.entry));
        let traits = traits.filter(|(name, entry)| {
            bytes += name.len() + entry.value.size_bytes();
            bytes <= WHOLE_BYTES_MAX || named.contains(name.as_str())
        });
        all.insert(id.clone(), Some(Membership { since, traits: traits.collect() }));
    }
    Ok((all, !ties.truncated))
}

/// An account with those statements of a member that its row does not have yet.
pub(super) fn of_member(
    rows: Option<AccountRows<'_>>,
    id: &str,
    author: IdentifierId,
    tie: &Tie,
) -> Result<AccountRow, Error> {
    let stored = rows.map(|rows| rows.get(Table::Accounts, &rows.pseudonym(id))).transpose()?;
    let mut row: AccountRow = stored.flatten().unwrap_or_default();
    for (name, stated) in &tie.traits {
        let is_newer = row
            .traits
            .get(name)
            .map_or(!row.has_more_traits, |held| held.stated.entry.by_time(&stated.entry).is_lt());
        if is_newer {
            let own = Candidate { name: name.clone(), stated: stated.clone(), author };
            row.traits.insert(name.clone(), own);
        }
    }
    Ok(row)
}
