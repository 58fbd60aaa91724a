//! Safeguards with the identifiers that their hashes stand for.
//!
//! Hashes depend on the secret of a workspace, so an export has the identifiers. The graph knows
//! only those that are still in stored messages.

use acquaint_api::profiles::{KeptPeriodBody, SafeguardBody, SafeguardEffect};
use acquaint_error::Error;
use acquaint_identity::{
    Day, KeptOwners, KeyId, OwnershipPeriod, Reader, RowKey, RowValue, Safeguard,
};

use crate::context::ReadContext;

impl ReadContext<'_> {
    /// The body of a safeguard. `None` if it has no effect, because its identifiers are gone.
    pub fn safeguard(&self, safeguard: &Safeguard) -> Result<Option<SafeguardBody>, Error> {
        let (effect, vertices) = parts(safeguard);
        let keys = vertices.into_iter().map(|vertex| self.key_of_vertex(vertex));
        let Some(keys) = keys.collect::<Result<Option<Vec<_>>, _>>()? else { return Ok(None) };
        let mut body =
            SafeguardBody { effect, keys, until: None, periods: Vec::new(), follows: None };
        match safeguard {
            Safeguard::Owners(KeptOwners { until, periods, .. }) => {
                body.until = Some(date(*until));
                for OwnershipPeriod { days, owner } in periods {
                    let [first, last] = [(days.first, Day(0)), (days.last, Day(u32::MAX))]
                        .map(|(day, open)| (day != open).then(|| date(day)));
                    let owner = self.key_of_vertex(*owner)?;
                    body.periods.extend(owner.map(|owner| KeptPeriodBody { owner, first, last }));
                }
            }
            Safeguard::Strand { follows, .. } => {
                body.keys[1..].sort();
                body.follows = self.key_of_vertex(*follows)?;
            }
            _ => {}
        }
        Ok(Some(body))
    }

    /// Whether the caller may see the identifiers of all customers.
    pub fn shows_all_identifiers(&self) -> bool {
        self.disclosure.restriction().is_none()
    }

    /// The matching key of a vertex, which is the same in every workspace.
    fn key_of_vertex(&self, vertex: KeyId) -> Result<Option<String>, Error> {
        let rows = self.rows();
        let Some(RowValue::Vertex(row)) = rows.get(&RowKey::Vertex { vertex })? else {
            return Ok(None);
        };
        let one = rows.identifier(vertex, row.canonical)?;
        Ok(one.map(|one| format!("{}:{}", self.namespace(row.rank.0), one.key_value())))
    }
}

/// The effect, and the vertices of the `keys`.
fn parts(safeguard: &Safeguard) -> (SafeguardEffect, Vec<KeyId>) {
    match safeguard {
        Safeguard::Apart(a, b) => (SafeguardEffect::Apart, vec![*a, *b]),
        Safeguard::Together(a, b) => (SafeguardEffect::Together, vec![*a, *b]),
        Safeguard::Foreign { login, contact } => (SafeguardEffect::Foreign, vec![*login, *contact]),
        Safeguard::Shared(vertex) => (SafeguardEffect::Shared, vec![*vertex]),
        Safeguard::Hub(vertex) => (SafeguardEffect::Hub, vec![*vertex]),
        Safeguard::Owners(kept) if kept.is_shared => (SafeguardEffect::Owners, vec![kept.asset]),
        Safeguard::Owners(kept) => (SafeguardEffect::Anonymous, vec![kept.asset]),
        Safeguard::Strand { anchor, vertices, .. } => {
            let others = vertices.iter().filter(|vertex| *vertex != anchor);
            (SafeguardEffect::Strand, [anchor].into_iter().chain(others).copied().collect())
        }
    }
}

fn date(day: Day) -> String {
    acquaint_profile::Day(day.0).to_string()
}
