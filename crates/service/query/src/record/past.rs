//! Reads the interactions from which the segments and the measures of a customer follow.
//!
//! It reads the timeline. Only if that ends at a limit, the index adds older notable interactions.
//! The result has all data: its reader decides what a caller may learn from it.
//!
//! A [record](crate::record) gives the same result without most of these reads.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::{Disclosure, Workspace};
use acquaint_customer_view::{
    Depth, Folded, ReadContext, Row, WholeStory, is_complete, shelves, timeline,
};
use acquaint_error::Error;
use acquaint_experience_model::{Customer, Definitions, History, ROUTINE_MAX, Statements};
use acquaint_identity::ProfileView;
use acquaint_profile::reading::Reading;
use acquaint_profile::{Identifier, Interaction, Profile, Timestamp};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::Key;

use crate::accounts::ties::memberships;

/// The latest interactions of any kind at [`Depth::Recent`].
const RECENT_ROWS: usize = 64;

/// The inputs of the evaluation of a customer.
pub struct Past<'a> {
    workspace: &'a Workspace,
    definitions: &'a Definitions,
    profile: &'a Profile,
    identifiers: Vec<Identifier>,
    history: History,
    /// The number of interactions that it rests on.
    pub interactions: u64,
    /// The size of the rows of the notable ones.
    pub(crate) notable_bytes: usize,
}

impl Past<'_> {
    /// The customer to evaluate.
    pub fn customer(&self) -> Customer<'_> {
        let rules = self.workspace.order_rules();
        let aliases = &self.workspace.story.aliases;
        Customer::new(
            self.profile,
            &self.identifiers,
            &self.history,
            rules,
            aliases,
            self.definitions,
        )
    }
}

/// The past of a profile that was folded from this view, from its stored interactions. `note`
/// gets each of them once.
pub fn stored_past<'a>(
    context: &'a ReadContext<'_>,
    view: &ProfileView,
    folded: &'a Folded,
    definitions: &'a Definitions,
    depth: Depth,
    mut note: impl FnMut(&Interaction),
) -> Result<Past<'a>, Error> {
    let mut history = History::default();
    let mut interactions = 0;
    let mut notable_bytes = 0;
    let end = visit_past(context, folded, depth, |row| {
        let reading = Reading::of(&row.interaction, &context.workspace.story.aliases);
        history.add(&reading, &reading, definitions);
        history.statements.extend(statements(context, &row.interaction, definitions));
        note(&row.interaction);
        interactions += 1;
        notable_bytes += if reading.role.shelf().is_some() { row.bytes } else { 0 };
    })?;
    history.truncated |= end.is_some();
    Ok(Past {
        interactions,
        notable_bytes,
        ..past_with(context, view, folded, definitions, history)?
    })
}

/// The statements of an interaction that stages read, under the rules of its workspace.
pub(super) fn statements(
    context: &ReadContext<'_>,
    interaction: &Interaction,
    definitions: &Definitions,
) -> Option<Statements> {
    let rollup = || rollup_in(context.workspace, interaction);
    interaction.is_counted().then(|| Statements::of(definitions, rollup)).flatten()
}

/// The past without any event, for conditions that read none.
pub fn past_without_events<'a>(
    context: &'a ReadContext<'_>,
    view: &ProfileView,
    folded: &'a Folded,
    definitions: &'a Definitions,
) -> Result<Past<'a>, Error> {
    past_with(context, view, folded, definitions, History::default())
}

/// Visits the latest interactions, and then the older notable ones shelf by shelf, each time
/// latest first. Returns the time at which the former have reached a limit.
pub(crate) fn visit_past(
    context: &ReadContext<'_>,
    folded: &Folded,
    depth: Depth,
    mut visit: impl FnMut(&Row),
) -> Result<Option<Timestamp>, Error> {
    let everything = Disclosure::everything();
    let disclosed = everything.of_customer(context.workspace, [], true);
    // Its rows have limits of their own, and are not a part of the response.
    let spent = context.view.spent();
    let mut add = |row: &Row| {
        visit(row);
        Ok(0)
    };
    let next = timeline::latest_rows(context, &disclosed, folded, latest_max(depth), &mut add)?;
    if let Some(end) = next {
        context.view.refund(context.view.spent() - spent);
        let is_older = |key: &&Key| matches!(key, Key::Interaction { time, row, .. } if (time.0, row.0) < (end.time, end.row));
        let mut bytes_left = context.part_bytes_max;
        for keys in shelves(context, folded, depth)?.keys.values() {
            let reserved = bytes_left / 2;
            for key in keys.iter().filter(is_older) {
                let row = folded.row(&context.view, key)?;
                visit(&row);
                bytes_left = bytes_left.saturating_sub(row.bytes);
                if bytes_left <= reserved {
                    break;
                }
            }
        }
    }
    context.view.refund(context.view.spent() - spent);
    Ok(next.map(|end| Timestamp(end.time)))
}

/// Completes a history with the identifiers and the accounts of its customer.
pub(crate) fn past_with<'a>(
    context: &'a ReadContext<'_>,
    view: &ProfileView,
    folded: &'a Folded,
    definitions: &'a Definitions,
    mut history: History,
) -> Result<Past<'a>, Error> {
    history.truncated |= !is_complete(view, folded);
    let named = folded.has_groups().then(|| definitions.account_traits());
    if let Some(named) = named.filter(|named| !named.is_empty()) {
        let (accounts, is_whole) = memberships(context, view, folded, &named)?;
        history.accounts = accounts;
        history.truncated |= !is_whole;
    }
    history.is_anonymous = view.members.iter().all(|member| context.is_device(member.rank));
    let identifiers = view.members.iter().flat_map(|member| {
        member.identifiers.iter().filter_map(|one| {
            let namespace = context.spec(member.rank.0)?.name.clone();
            Some(Identifier { namespace, value: one.canonical.clone() })
        })
    });
    let workspace = context.workspace;
    let profile = &folded.profile;
    let mut identifiers = Vec::from_iter(identifiers);
    for stated in stated_contacts(workspace, profile) {
        if !identifiers.contains(&stated) {
            identifiers.push(stated);
        }
    }
    Ok(Past {
        workspace,
        definitions,
        profile,
        identifiers,
        history,
        interactions: 0,
        notable_bytes: 0,
    })
}

/// The address and the number in the traits of a profile. One that several customers share links
/// nobody, so it is in no profile's identifiers, but a condition must find all of them by it.
fn stated_contacts(workspace: &Workspace, profile: &Profile) -> Vec<Identifier> {
    let contacts = profile.traits().filter(|(name, _)| matches!(*name, "email" | "phone"));
    let parsed = contacts.filter_map(|(name, entry)| {
        let (_, spec) = workspace.namespaces.get(name)?;
        Identifier::parse(spec, entry.value.as_str()?).ok()
    });
    parsed.collect()
}

/// The story of an evaluated customer, if the caller would read the same notable reports.
pub(crate) fn whole_story(
    context: &ReadContext<'_>,
    past: &Past<'_>,
    customer: Customer<'_>,
    folded: &Folded,
) -> Option<WholeStory> {
    let (rollup, mut rows) = (&folded.profile.rollup, BTreeMap::<_, usize>::new());
    for report in past.history.reports() {
        *rows.entry((report.sender.public, report.role.shelf()?)).or_default() += 1;
    }
    // Each shelf may take half of the bytes that are left, so a quarter always fits.
    let is_same = context.disclosure.restriction().is_none()
        && !folded.truncated
        && rows.values().sum::<usize>() as u64 == rollup.story.notable
        && rows.iter().all(|((_, shelf), rows)| *rows <= Depth::Recent.rows_max(*shelf))
        && past.notable_bytes <= context.part_bytes_max / 4;
    is_same.then(|| {
        let names =
            BTreeSet::from_iter(past.history.reports().filter_map(|one| one.event.as_ref()));
        let names = names.into_iter().cloned().collect();
        WholeStory { story: customer.into_story(), names, bytes: past.notable_bytes }
    })
}

/// The latest interactions of any kind that an evaluation reads.
pub(super) fn latest_max(depth: Depth) -> usize {
    if depth == Depth::Recent { RECENT_ROWS } else { ROUTINE_MAX }
}
