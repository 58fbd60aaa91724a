//! Removes the traces of erased people from the registry and from the outboxes.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId, Timestamp, WorkspaceId};
use acquaint_replica::delivery_of;
use acquaint_storage::command::{AnchorsCommand, LifecycleCommand, Trace};
use acquaint_storage::row::{
    AuditRow, AuditedCustomerRow, DeadLetterRow, ErasureRow, TransitionsRow, WebhookRow,
};
use acquaint_storage::{Key, KeyRange, Order, Read};
use serde_json::Value;

use crate::{Lifecycle, rows};

/// The traces in one command.
const COMMAND_TRACES: usize = 256;
/// The messages of webhooks in one command.
const COMMAND_MESSAGES: usize = 4;

/// The ids that can have been profile ids of the people, each with the time up to which it was.
type Ids = BTreeMap<IdentifierId, Timestamp>;

impl Lifecycle {
    pub(super) async fn blank_traces(
        &self,
        workspace: WorkspaceId,
        erasures: Vec<ErasureRow>,
    ) -> Result<(), Error> {
        // Records that cannot be written now would make the command below fail as well.
        let _ = tokio::time::timeout(self.local.wait_max(), self.audit.flush()).await;
        let read = self.read(workspace, move |context| {
            let ids = ids(context, &erasures)?;
            let mut traces =
                Vec::from_iter(erasures.iter().map(|row| row.time).max().map(Trace::Samples));
            of_audit(context, &ids, &mut traces)?;
            of_segments(context, &ids, &mut traces)?;
            Ok((traces, of_webhooks(context, &ids)?))
        });
        let (traces, messages) = read.await?;
        for traces in traces.chunks(COMMAND_TRACES).chain(messages.chunks(COMMAND_MESSAGES)) {
            self.register(LifecycleCommand::Blank(workspace, traces.to_vec())).await?;
        }
        Ok(())
    }

    /// Deletes the delivered evidence. The record that stays has a retraction, or is later.
    pub(super) async fn trim_outboxes(&self) -> Result<(), Error> {
        for (number, group) in (0..).zip(self.local.replica().anchors_groups()) {
            let applied = self.local.replica().watermarks().at(number);
            let end = Key::Outbox { group, index: applied.index, seq: applied.seq };
            loop {
                let range = KeyRange::outbox(group).before(&end);
                let store = self.local.store().clone();
                let last = move || Ok(store.view().scan_keys(&range, Order::Descending, 1)?);
                if self.local.read_disk(last).await?.is_empty() {
                    break;
                }
                self.local.propose(group, &AnchorsCommand::TrimOutbox { applied }).await?;
            }
        }
        Ok(())
    }
}

fn ids(context: &ReadContext<'_>, erasures: &[ErasureRow]) -> Result<Ids, Error> {
    let mut ids = Ids::new();
    for row in erasures {
        for id in
            row.tombstones().map(|(id, _)| id).chain(row.plan.profiles.union(&row.keys).copied())
        {
            let has_returned = rows::vertex_of(context, id)?.is_some();
            ids.insert(id, if has_returned { row.time } else { Timestamp::MAX });
        }
    }
    Ok(ids)
}

fn of_audit(context: &ReadContext<'_>, ids: &Ids, traces: &mut Vec<Trace>) -> Result<(), Error> {
    let (view, workspace) = (&context.view, context.workspace.id);
    for (customer, until) in ids {
        rows::each(
            view,
            KeyRange::audited_customer(workspace, customer),
            |key, AuditedCustomerRow| {
                if let Key::AuditedCustomer { time, id, class, .. } = key
                    && time <= *until
                    && let Some(row) =
                        view.get::<AuditRow>(&Key::AuditRecord { workspace, class, time, id })?
                    && !row.reason.is_empty()
                {
                    traces.push(Trace::AuditReason(class, time, id));
                }
                Ok(())
            },
        )?;
    }
    Ok(())
}

fn of_segments(context: &ReadContext<'_>, ids: &Ids, traces: &mut Vec<Trace>) -> Result<(), Error> {
    let (view, workspace) = (&context.view, context.workspace.id);
    for profile in ids.keys().copied() {
        traces.extend(
            view.contains(&Key::Standings { workspace, profile })?
                .then_some(Trace::Standings(profile)),
        );
    }
    rows::each(view, KeyRange::transitions(workspace), |key, row: TransitionsRow| {
        let named = row.customers.iter().flat_map(|one| one.previous.iter().chain([&one.profile]));
        let erased: BTreeSet<_> =
            named.filter(|id| ids.get(id) >= Some(&row.time)).copied().collect();
        if let (Key::Transitions { number, .. }, false) = (key, erased.is_empty()) {
            traces.push(Trace::Transitions(number, erased));
        }
        Ok(())
    })
}

fn of_webhooks(context: &ReadContext<'_>, ids: &Ids) -> Result<Vec<Trace>, Error> {
    let (view, workspace, mut traces) = (&context.view, context.workspace.id, Vec::new());
    rows::each(view, KeyRange::webhooks(workspace), |key, _: WebhookRow| {
        let Key::Webhook { id: webhook, .. } = key else { return Ok(()) };
        let mut add = |number, id, body: &str| {
            traces.extend(blanked(body, ids).map(|body| Trace::WebhookMessage {
                webhook,
                number,
                id,
                body,
            }));
        };
        if let Some(pending) = delivery_of(workspace, webhook, view)?.pending {
            add(None, pending.id, &pending.body);
        }
        rows::each(view, KeyRange::dead_letters(workspace, webhook), |key, row: DeadLetterRow| {
            if let Key::DeadLetter { number, .. } = key {
                add(Some(number), row.id, &row.body);
            }
            Ok(())
        })
    })?;
    Ok(traces)
}

/// The body of a webhook's message without message ids, and without the entries of these profile
/// ids. Their exits keep only the profile id. `None` if nothing changes.
fn blanked(text: &str, ids: &Ids) -> Option<String> {
    let before: Value = serde_json::from_str(text).ok()?;
    let (mut body, mut triggers) = (before.clone(), Vec::new());
    body.pointer_mut("/data/changes")?.as_array_mut()?.retain_mut(|change| {
        let is_erased = is_of_erased(change, ids) == Some(true);
        let Some(members) = change.as_object_mut() else { return true };
        members.remove("sampleMessageIds");
        if is_erased {
            members.remove("previousIds");
            triggers.push(change["id"].clone());
        }
        !is_erased || change["kind"] == "exited"
    });
    if let Some(Value::Array(events)) = body.get_mut("batch") {
        events.retain_mut(|event| {
            let is_erased = triggers.contains(&event["messageId"]);
            if is_erased {
                (event["userId"], event["anonymousId"]) = (Value::Null, Value::Null);
            }
            !is_erased || event["event"] == "Audience Exited"
        });
    }
    (body != before).then(|| body.to_string())
}

/// Whether a trigger is about an erased person, and not about their return.
fn is_of_erased(change: &Value, ids: &Ids) -> Option<bool> {
    let profile: ProfileId = change["profileId"].as_str()?.parse().ok()?;
    Some(Timestamp::parse_rfc3339(change["since"].as_str()?).ok()? <= *ids.get(&profile.0)?)
}
