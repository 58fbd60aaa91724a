//! The messages of a snapshot, from which an import knows what its last runs have said.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::ErrorCode;
use acquaint_api::imports::{ImportsQuery, SNAPSHOT_MEMBER, SnapshotBody, SnapshotMessageBody};
use acquaint_error::Error;
use acquaint_profile::{Interaction, Trust, Value};

use super::search::Search;
use crate::Lifecycle;

/// The traits that count as a further finding, which bounds the size of a page.
const FINDING_BYTES: usize = 2 << 10;

impl Lifecycle {
    /// A page of the messages of a snapshot.
    pub async fn import_snapshot(
        &self,
        caller: &Caller,
        name: &str,
        query: &ImportsQuery,
    ) -> Result<SnapshotBody, Error> {
        // The messages are shown as they are, without masks and without regard to consents.
        if !caller.scopes.contains(&Scope::ProfilesRead) || !caller.purposes.is_empty() {
            let message = "a snapshot needs a token with the scope `profiles:read` and no purposes";
            return Err(Error::refused(ErrorCode::Forbidden, message));
        }
        let action = Action::ReadImportSnapshot;
        let mut search = Search::new(caller.workspace, name, action, query.page.as_deref())?;
        let list = async move {
            self.local.catch_up().await?;
            let mut body = SnapshotBody::default();
            while search.continues() {
                let wanted = Some(name.to_owned());
                let read = self.read(caller.workspace, move |context| {
                    search.advance(context, |_, row| {
                        let (message, mut found) = (&row.interaction, 0);
                        if name_of(message) == wanted {
                            let bytes: usize = message.traits.values().map(Value::size_bytes).sum();
                            found = 1 + bytes / FINDING_BYTES;
                            body.messages.push(statements(message));
                        }
                        Ok((found, ControlFlow::Continue(())))
                    })?;
                    Ok((body, search))
                });
                (body, search) = read.await?;
            }
            body.next = search.next_page();
            Ok(body)
        };
        self.audit.audited_read(caller, action.on(name), list).await
    }
}

/// The snapshot of a message. A page must not tell an import what it has sent.
pub(super) fn name_of(message: &Interaction) -> Option<String> {
    let mark = message.context.get(SNAPSHOT_MEMBER).filter(|_| message.trust == Trust::Server)?;
    Some(mark.get("name")?.as_str()?.to_owned())
}

fn statements(message: &Interaction) -> SnapshotMessageBody {
    let mut body = SnapshotMessageBody::default();
    body.id = message.message_id.to_string();
    body.time = message.time.to_string();
    body.keys = message.identifiers.iter().map(ToString::to_string).collect();
    body.traits = message.traits.iter().map(|(name, one)| (name.clone(), one.to_json())).collect();
    body.consents = consents(message);
    body.mark = message.context.get(SNAPSHOT_MEMBER).map(Value::to_json).unwrap_or_default();
    body
}

fn consents(message: &Interaction) -> BTreeMap<String, bool> {
    let consent = message.context.get("consent");
    let Some(Value::Map(all)) = consent.and_then(|one| one.get("categoryPreferences")) else {
        return BTreeMap::new();
    };
    let decisions = all.iter().filter_map(|(purpose, value)| match value {
        Value::Bool(granted) => Some((purpose.to_owned(), granted)),
        _ => None,
    });
    decisions.collect()
}
