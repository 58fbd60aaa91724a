//! Reads the interactions from which the segments and the measures of a customer follow.
//!
//! It reads the timeline. Only if that ends at a limit, the index adds older notable interactions.
//! The result has all data: its reader decides what a caller may learn from it.

use acquaint_access::{Disclosure, Workspace};
use acquaint_cx::{Customer, Definitions, History, ROUTINE_MAX};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::reading::Reading;
use acquaint_profile::{Identifier, Interaction, Profile};
use acquaint_storage::Key;

use super::{Depth, index};
use crate::fold::extent::extent;
use crate::{Folded, ReadContext, is_complete, timeline};

/// The latest interactions of any kind at [`Depth::Recent`].
const RECENT_ROWS: usize = 64;

/// The inputs of the evaluation of a customer.
pub struct Past<'a> {
    workspace: &'a Workspace,
    definitions: &'a Definitions,
    profile: &'a Profile,
    identifiers: Vec<Identifier>,
    history: History,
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
    /// The past of a profile that was folded from this view. `note` gets each interaction once.
    pub fn past<'a>(
        &'a self,
        view: &ProfileView,
        folded: &'a Folded,
        definitions: &'a Definitions,
        depth: Depth,
        mut note: impl FnMut(&Interaction),
    ) -> Result<Past<'a>, Error> {
        let (workspace, mut history) = (self.workspace, History::default());
        let mut add = |interaction: &Interaction| {
            let reading = Reading::of(interaction, &workspace.story.aliases);
            history.add(&reading, &reading, definitions);
            note(interaction);
            Ok(0)
        };
        let everything = Disclosure::everything();
        let disclosed = everything.of_customer(workspace, [], true);
        let limit = if depth == Depth::Recent { RECENT_ROWS } else { ROUTINE_MAX };
        // Its rows have limits of their own, and are not a part of the response.
        let spent = self.view.spent();
        let next = timeline::latest(self, &disclosed, view, folded, limit, &mut add)?;
        if let Some(end) = next {
            self.view.refund(self.view.spent() - spent);
            let parts = extent(&workspace.namespaces, view);
            let is_older = |key: &&Key| matches!(key, Key::Interaction { time, row, .. } if (time.0, row.0) < (end.time, end.row));
            let mut bytes_left = self.part_bytes_max;
            for keys in index::shelves(self, &parts, folded, depth)?.keys.values() {
                let reserved = bytes_left / 2;
                for key in keys.iter().filter(is_older) {
                    let row = folded.rows.borrow_mut().get(&self.view, key)?;
                    add(&row.interaction)?;
                    bytes_left = bytes_left.saturating_sub(row.bytes);
                    if bytes_left <= reserved {
                        break;
                    }
                }
            }
        }
        self.view.refund(self.view.spent() - spent);
        history.truncated |= next.is_some() || !is_complete(view, folded);
        let named = folded.has_groups().then(|| definitions.account_traits());
        if let Some(named) = named.filter(|named| !named.is_empty()) {
            let (accounts, is_whole) = self.memberships(view, folded, &named)?;
            history.accounts = accounts;
            history.truncated |= !is_whole;
        }
        history.is_anonymous = view.members.iter().all(|member| self.is_device(member.rank));
        let identifiers = view.members.iter().flat_map(|member| {
            member.identifiers.iter().filter_map(|one| {
                let namespace = self.spec(member.rank.0)?.name.clone();
                Some(Identifier { namespace, value: one.canonical.clone() })
            })
        });
        let identifiers = identifiers.collect();
        Ok(Past { workspace, definitions, profile: &folded.profile, identifiers, history })
    }
}
