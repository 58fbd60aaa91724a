//! Reads the interactions from which the segments and the measures of a customer follow.
//!
//! It reads the timeline. Only if that ends at a limit, the index adds older notable interactions.
//! The result has all data: its reader decides what a caller may learn from it.
//!
//! A [record](crate::record) gives the same result without most of these reads.

use std::collections::BTreeSet;

use acquaint_access::{Disclosure, Workspace};
use acquaint_error::Error;
use acquaint_experience_model::{Customer, Definitions, Entry, History};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::reading::Reading;
use acquaint_profile::{Identifier, Interaction, Profile, Timestamp};
use acquaint_storage::Key;

use super::{Depth, index};
use crate::fold::extent::extent;
use crate::fold::kept::Row;
use crate::{Folded, ReadContext, is_complete, timeline};

/// The inputs of the evaluation of a customer.
pub struct Past<'a> {
    workspace: &'a Workspace,
    definitions: &'a Definitions,
    profile: &'a Profile,
    identifiers: Vec<Identifier>,
    pub(super) history: History,
    /// The number of interactions that it rests on.
    pub interactions: u64,
    /// The size of the rows of the notable ones.
    pub(crate) notable_bytes: usize,
    /// The anchors of its things, if its workspace has messages under such ids.
    pub things: BTreeSet<IdentifierId>,
    /// The entries of the messages that it has through them.
    pub joined: Vec<Entry>,
}

impl Past<'_> {
    /// The customer to evaluate.
    pub fn customer(&self) -> Customer<'_> {
        let (rules, aliases) = (self.workspace.order_rules(), &self.workspace.story.aliases);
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

impl ReadContext<'_> {
    /// The past of a profile that was folded from this view, from its stored interactions. `note`
    /// gets each of them once.
    pub fn past<'a>(
        &'a self,
        view: &ProfileView,
        folded: &'a Folded,
        definitions: &'a Definitions,
        depth: Depth,
        mut note: impl FnMut(&Interaction),
    ) -> Result<Past<'a>, Error> {
        let (mut history, mut interactions, mut notable_bytes) = (History::default(), 0, 0);
        let end = self.visit_past(view, folded, depth, |row| {
            let reading = Reading::of(&row.interaction, &self.workspace.story.aliases);
            history.add(&reading, &reading, definitions);
            note(&row.interaction);
            interactions += 1;
            notable_bytes += if reading.role.shelf().is_some() { row.bytes } else { 0 };
        })?;
        history.truncated |= end.is_some();
        Ok(Past {
            interactions,
            notable_bytes,
            ..self.past_with(view, folded, definitions, history)?
        })
    }

    /// The past without any event, for conditions that read none.
    pub fn past_without_events<'a>(
        &'a self,
        view: &ProfileView,
        folded: &'a Folded,
        definitions: &'a Definitions,
    ) -> Result<Past<'a>, Error> {
        self.past_with(view, folded, definitions, History::default())
    }

    /// Visits the latest interactions, and then the older notable ones shelf by shelf, each time
    /// latest first. Returns the time at which the former have reached a limit.
    pub(crate) fn visit_past(
        &self,
        view: &ProfileView,
        folded: &Folded,
        depth: Depth,
        mut visit: impl FnMut(&Row),
    ) -> Result<Option<Timestamp>, Error> {
        let everything = Disclosure::everything();
        let disclosed = everything.of_customer(self.workspace, [], true);
        // Its rows have limits of their own, and are not a part of the response.
        let spent = self.view.spent();
        let mut add = |row: &Row| {
            visit(row);
            Ok(0)
        };
        let next =
            timeline::latest_rows(self, &disclosed, view, folded, depth.latest_max(), &mut add)?;
        if let Some(end) = next {
            self.view.refund(self.view.spent() - spent);
            let parts = extent(&self.workspace.namespaces, view);
            let is_older = |key: &&Key| matches!(key, Key::Interaction { time, row, .. } if (time.0, row.0) < (end.time, end.row));
            let mut bytes_left = self.part_bytes_max;
            for keys in index::shelves(self, &parts, folded, depth)?.keys.values() {
                let reserved = bytes_left / 2;
                for key in keys.iter().filter(is_older) {
                    let row = folded.rows.borrow_mut().get(&self.view, key)?;
                    visit(&row);
                    bytes_left = bytes_left.saturating_sub(row.bytes);
                    if bytes_left <= reserved {
                        break;
                    }
                }
            }
        }
        self.view.refund(self.view.spent() - spent);
        Ok(next.map(|end| Timestamp(end.time)))
    }

    /// Completes a history with the identifiers, the accounts and the things of its customer.
    pub(crate) fn past_with<'a>(
        &'a self,
        view: &ProfileView,
        folded: &'a Folded,
        definitions: &'a Definitions,
        mut history: History,
    ) -> Result<Past<'a>, Error> {
        history.truncated |= !is_complete(view, folded);
        let named = folded.has_groups().then(|| definitions.account_traits());
        if let Some(named) = named.filter(|named| !named.is_empty()) {
            let (accounts, is_whole) = self.memberships(view, folded, &named)?;
            history.accounts = accounts;
            history.truncated |= !is_whole;
        }
        let (of_things, mut joined) = (self.join(history.reports())?, Vec::new());
        history.truncated |= of_things.truncated;
        for row in &of_things.rows {
            let reading = Reading::of(&row.interaction, &self.workspace.story.aliases);
            history.add(&reading, &reading, definitions);
            joined.extend(Entry::of(&reading, row.bytes, definitions));
        }
        history.is_anonymous = view.members.iter().all(|member| self.is_device(member.rank));
        let identifiers = view.members.iter().flat_map(|member| {
            member.identifiers.iter().filter_map(|one| {
                let namespace = self.spec(member.rank.0)?.name.clone();
                Some(Identifier { namespace, value: one.canonical.clone() })
            })
        });
        let (workspace, profile, identifiers) =
            (self.workspace, &folded.profile, identifiers.collect());
        Ok(Past {
            workspace,
            definitions,
            profile,
            identifiers,
            history,
            interactions: 0,
            notable_bytes: 0,
            things: of_things.anchors.iter().map(|anchor| IdentifierId(anchor.0)).collect(),
            joined,
        })
    }
}
