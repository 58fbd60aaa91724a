//! Completes what old releases left unsaid about segments.
//!
//! - A leaf on accounts without the field `claims` has read claims. It gets the field, because a
//!   new leaf without it reads none.
//! - Standings of version 1 did not say whether the entry of a member had fired, so they are
//!   converted as if it had. It cannot have without the consent of the trigger. Such a member gets
//!   no exit, which would tell a receiver of a customer who never agreed.

use acquaint_access::now;
use acquaint_customer_view::ReadContext;
use acquaint_experience_model::account::complete_claims;
use acquaint_profile::rollup::{Consent, Consents};
use acquaint_profile::{IdentifierId, Timestamp, same_purpose};
use acquaint_replica::last_transitions;
use acquaint_replica::proposals::accepted;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{Audience, ExperienceRow, SettingRow, StandingsRow, WorkspaceRow};
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read, Store};
use serde_json::Value;

use super::Settling;
use super::survey::{PAGE_PROFILES, customer_of};
use crate::Error;
use crate::old::OldStore;

/// Completes the conditions of all workspaces, before the groups start.
pub(super) fn complete_conditions(store: &Store) -> Result<(), Error> {
    let view = store.view();
    let mut batch = store.batch(GroupId::Registry);
    for (_, workspace) in
        view.scan::<WorkspaceRow>(&KeyRange::workspaces(), Order::Ascending, usize::MAX)?
    {
        let key = Key::Setting { name: ExperienceRow::setting(workspace.id) };
        if let Some(SettingRow::Experience(mut row)) = view.get(&key)? {
            keep_reading_claims(&mut row);
            batch.put(&key, &SettingRow::Experience(row));
        }
    }
    batch.commit()?;
    Ok(())
}

fn keep_reading_claims(row: &mut ExperienceRow) {
    for segment in row.segments.values_mut() {
        edit_json(&mut segment.when, |when| complete_claims(when, true));
    }
    if let Some(settings) = &mut row.settings {
        edit_json(settings, |settings| {
            let stages = settings.get_mut("stage").and_then(Value::as_array_mut);
            let conditions = stages.into_iter().flatten().filter_map(|one| one.get_mut("when"));
            conditions.for_each(|when| complete_claims(when, true));
        });
    }
}

/// A text that is no JSON, or that the edit does not change, keeps its bytes.
fn edit_json(text: &mut String, edit: impl FnOnce(&mut Value)) {
    let Ok(before) = serde_json::from_str::<Value>(text) else { return };
    let mut after = before.clone();
    edit(&mut after);
    if after != before {
        *text = after.to_string();
    }
}

impl Settling<'_> {
    /// Takes the members of version 1 out of the audiences whose consent they lacked.
    pub(super) async fn close_unfired_entries(&self, registry: &OldStore) -> Result<(), Error> {
        let workspace = self.workspace.id;
        let mut profiles = registry.first_standings(workspace)?;
        loop {
            let page: Vec<IdentifierId> =
                profiles.by_ref().take(PAGE_PROFILES).collect::<Result<_, _>>()?;
            if page.is_empty() {
                return Ok(());
            }
            let read = self.read(|context| {
                let last = last_transitions(workspace, &context.view)?;
                Ok((last.map_or(0, |(number, _)| number), corrected(context, &page)?))
            });
            let (after, standings) = read.await?;
            if !standings.is_empty() {
                let rows = Vec::new();
                let command =
                    RegistryCommand::RecordTransitions { workspace, after, rows, standings };
                accepted(self.node.local.register(command).await?)?;
            }
        }
    }
}

/// The standings of these profile ids that change.
fn corrected(
    context: &ReadContext<'_>,
    profiles: &[IdentifierId],
) -> Result<Vec<(IdentifierId, StandingsRow)>, Error> {
    let workspace = context.workspace.id;
    let definitions = Key::Setting { name: ExperienceRow::setting(workspace) };
    let Some(SettingRow::Experience(definitions)) = context.view.get(&definitions)? else {
        return Ok(Vec::new());
    };
    let mut changed = Vec::new();
    for &profile in profiles {
        let stored = context.view.get::<StandingsRow>(&Key::Standings { workspace, profile })?;
        // An id without a customer gets an exit that names nothing but the id.
        let Some((before, customer)) = stored.zip(customer_of(context, profile)?) else { continue };
        let decisions = context.latest_decisions(&customer)?;
        let mut after = before.clone();
        for segment in definitions.segments.values() {
            if let Some(purpose) = &segment.purpose
                && let Some(standing) = after.segments.get_mut(&segment.id)
                && standing.audience == Audience::Entered
                && !may_have_consented(&decisions, purpose, standing.since.unwrap_or_else(now))
            {
                standing.audience = Audience::Outside;
            }
        }
        if after != before {
            changed.push((profile, after));
        }
    }
    Ok(changed)
}

/// Whether a consent can have been in force at this time or later. Only the latest decisions are
/// known, so a later opt-out may have ended a grant.
fn may_have_consented(decisions: &Consents, purpose: &str, since: Timestamp) -> bool {
    let mut own = decisions.entries.iter().filter(|(key, _)| same_purpose(&key.subject, purpose));
    own.any(|(_, entry)| match entry.value {
        Consent::Refused => entry.time >= since,
        grant => grant.is_granted(since),
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

    use acquaint_profile::rollup::{Entry, StatementKey};
    use acquaint_storage::row::SegmentRow;
    use serde_json::json;

    use super::*;

    #[test]
    fn only_leaves_without_the_field_get_it() {
        let when = |first: Value| json!({"any": [first, {"group": "id", "claims": false}]});
        let row = |when: Value| ExperienceRow {
            segments: [("a".into(), SegmentRow { when: when.to_string(), ..Default::default() })]
                .into(),
            settings: Some(json!({"stage": [{"name": "staff", "when": when}]}).to_string()),
            ..ExperienceRow::default()
        };
        let mut old = row(when(json!({"not": {"group": "plan"}})));
        keep_reading_claims(&mut old);
        assert_eq!(old, row(when(json!({"not": {"group": "plan", "claims": true}}))));
    }

    #[test]
    fn an_entry_may_have_fired_if_the_consent_lasted_until_it() {
        let since = Timestamp(100);
        for (subject, value, time, expected) in [
            ("mail", Consent::Granted, 1, true),
            ("mail", Consent::GrantedUntil(Timestamp(101)), 1, true),
            ("mail", Consent::GrantedUntil(Timestamp(99)), 1, false),
            ("mail", Consent::Refused, 101, true),
            ("mail", Consent::Refused, 99, false),
            ("ads", Consent::Granted, 1, false),
        ] {
            let key = StatementKey { subject: subject.to_owned(), public: false };
            let entry = Entry {
                time: Timestamp(time),
                sequence: Default::default(),
                message_id: "m".parse().unwrap(),
                value,
                source: "shop".to_owned(),
                precedence: Default::default(),
            };
            let decisions = Consents { entries: [(key, entry)].into(), truncated: false };
            assert_eq!(may_have_consented(&decisions, "mail", since), expected, "{value:?} {time}");
        }
    }
}
