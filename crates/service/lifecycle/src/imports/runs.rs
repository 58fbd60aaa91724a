//! The list of the runs that have stored messages.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::ops::ControlFlow;

use acquaint_access::{Action, Caller};
use acquaint_api::imports::{ImportRun, ImportRunBody, ImportRunsBody, ImportsQuery};
use acquaint_error::Error;
use acquaint_profile::Interaction;

use super::search::Search;
use super::{opt_outs, snapshots};
use crate::Lifecycle;

impl Lifecycle {
    /// The runs in the next part of the workspace.
    pub async fn import_runs(
        &self,
        caller: &Caller,
        query: &ImportsQuery,
    ) -> Result<ImportRunsBody, Error> {
        let action = Action::ListImports;
        let mut search = Search::new(caller.workspace, "", action, query.page.as_deref())?;
        let list = async move {
            self.local.catch_up().await?;
            let mut runs = BTreeMap::new();
            while search.continues() {
                let read = self.read(caller.workspace, move |context| {
                    search.advance(context, |_, row| {
                        let new_runs = count(&mut runs, &row.interaction);
                        Ok((new_runs, ControlFlow::Continue(())))
                    })?;
                    Ok((runs, search))
                });
                (runs, search) = read.await?;
            }
            let mut body = ImportRunsBody::default();
            (body.runs, body.next) = (runs.into_values().collect(), search.next_page());
            body.runs.sort_by(|one, other| other.began.cmp(&one.began));
            Ok(body)
        };
        self.audit.audited_read(caller, action, list).await
    }
}

/// Adds a message to its runs. Returns the number of those whose first message it is.
fn count(runs: &mut BTreeMap<i64, ImportRunBody>, message: &Interaction) -> usize {
    // The opt-outs that an undo leaves have the mark too, but no undo would delete them.
    let numbers = message.import_runs();
    if numbers.is_empty() || opt_outs::kept(message).is_some() {
        return 0;
    }
    let mut one = ImportRunBody::default();
    (one.began, one.source) = (message.received.to_string(), message.source.clone());
    one.snapshot = snapshots::name_of(message);
    // The names of pages and the ids of accounts are no kinds, and can be personal.
    let event = message.tracked_event().unwrap_or(message.kind.as_str());
    (one.messages, one.events) = (1, [(event.to_owned(), 1)].into());
    let known_before = runs.len();
    for number in numbers {
        match runs.entry(number) {
            Entry::Occupied(known) => known.into_mut().add(one.clone()),
            Entry::Vacant(place) => {
                place.insert(one.clone()).run = ImportRun::of_number(number).to_string();
            }
        }
    }
    runs.len() - known_before
}
