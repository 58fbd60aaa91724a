//! States the safeguards of an export, with the hashes of this workspace.

use acquaint_access::{Action, Caller, Workspace};
use acquaint_api::ErrorCode;
use acquaint_api::limits::MESSAGE_IDENTIFIERS_MAX as KEYS_MAX;
use acquaint_api::profiles::{FactBody, KeptPeriodBody, SafeguardBody, SafeguardEffect};
use acquaint_error::Error;
use acquaint_identity::{
    Day, DayRange, Fact, KeptOwners, KeyId, OwnershipPeriod, PERIODS_MAX, Safeguard, Statement,
};
use acquaint_profile::Timestamp;
use acquaint_storage::command::IdentityCommand;
use acquaint_storage::row::ALL_CUSTOMERS;

use super::facts::{bounded, id_and_time, identifier};
use crate::Node;

impl Node {
    /// Adds a safeguard of an export, with its id and time. Repeating it changes nothing.
    pub(super) async fn restore_safeguard(
        &self,
        caller: &Caller,
        body: &FactBody,
        safeguard: &SafeguardBody,
    ) -> Result<(), Error> {
        let (id, at) = id_and_time(&body.id, &body.time, true)?;
        let state = async {
            self.local.check_space()?;
            let workspace = self.local.workspace(caller.workspace)?;
            bounded("author", &body.author)?;
            bounded("reason", &body.reason)?;
            self.learn_of_erasures().await;
            self.check_id_unerased(&workspace, id)?;
            let fact = Fact {
                id,
                statement: Statement::Safeguard(self.safeguard(&workspace, safeguard)?),
                author: body.author.clone(),
                reason: body.reason.clone(),
                at_ms: at.0,
            };
            self.decide(&workspace, &IdentityCommand::State { workspace: workspace.id, fact }).await
        };
        let operation = Action::RestoreFact.on(&id.to_string()).about([ALL_CUSTOMERS]);
        self.audit.audited_change(caller, operation, state).await
    }

    fn safeguard(&self, workspace: &Workspace, body: &SafeguardBody) -> Result<Safeguard, Error> {
        let matching = self.local.serving(workspace)?.1.rules.rules.matching.clone();
        let vertex = |key: &str| {
            identifier(workspace, key).map(|one| matching.key_of(one.rank, &one.canonical).vertex)
        };
        if body.keys.len() > KEYS_MAX || body.periods.len() > PERIODS_MAX {
            return Err(invalid(&format!("at most {KEYS_MAX} `keys` and {PERIODS_MAX} `periods`")));
        }
        let keys = body.keys.iter().map(|key| vertex(key)).collect::<Result<Vec<_>, _>>()?;
        Ok(match (body.effect, &keys[..], &body.until, &body.follows) {
            (SafeguardEffect::Apart, &[a, b], ..) if a != b => Safeguard::Apart(a, b),
            (SafeguardEffect::Together, &[a, b], ..) if a != b => Safeguard::Together(a, b),
            (SafeguardEffect::Foreign, &[login, contact], ..) => {
                Safeguard::Foreign { login, contact }
            }
            (SafeguardEffect::Shared, &[vertex], ..) => Safeguard::Shared(vertex),
            (SafeguardEffect::Hub, &[vertex], ..) => Safeguard::Hub(vertex),
            (SafeguardEffect::Owners | SafeguardEffect::Anonymous, &[asset], Some(until), _) => {
                Safeguard::Owners(KeptOwners {
                    asset,
                    until: day(until)?,
                    periods: periods(&body.periods, vertex)?,
                    is_shared: body.effect == SafeguardEffect::Owners,
                })
            }
            (SafeguardEffect::Strand, &[anchor, ..], _, Some(follows)) => {
                let vertices = keys.iter().copied().collect();
                Safeguard::Strand { anchor, vertices, follows: vertex(follows)? }
            }
            _ => return Err(invalid("the `keys`, `until` and `follows` of its `effect`")),
        })
    }
}

fn periods(
    given: &[KeptPeriodBody],
    vertex: impl Fn(&str) -> Result<KeyId, Error>,
) -> Result<Vec<OwnershipPeriod>, Error> {
    let mut periods: Vec<OwnershipPeriod> = Vec::new();
    for KeptPeriodBody { owner, first, last } in given {
        let first = first.as_deref().map_or(Ok(Day(0)), day)?;
        let last = last.as_deref().map_or(Ok(Day(u32::MAX)), day)?;
        if last < first || periods.last().is_some_and(|before| before.days.last >= first) {
            return Err(invalid("`periods` in order, without overlap"));
        }
        periods.push(OwnershipPeriod { days: DayRange { first, last }, owner: vertex(owner)? });
    }
    Ok(periods)
}

fn day(date: &str) -> Result<Day, Error> {
    let start = Timestamp::parse_rfc3339(&format!("{date}T00:00:00Z"));
    start.map(|start| Day(start.day().0)).map_err(|_| invalid("days such as 2026-02-01"))
}

fn invalid(expected: &str) -> Error {
    Error::refused(ErrorCode::InvalidRequest, format!("invalid safeguard: expected {expected}"))
}
