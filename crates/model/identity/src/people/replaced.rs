//! Addresses that a login gave on one day only, and replaced on that day: typing errors, or traits
//! that an app had kept from its previous user.
//!
//! - Such an address can be that of a stranger, so it does not link to the login.
//! - Only a source replaces its own statement. Two systems can know two addresses of one customer.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Class, Day, KeyId, Moment, Rank, Rules, Source, VertexRow};
use crate::people::login_evidence::evidence_of;
use crate::store::graph::Graph;

/// The statements of one source about one mailbox.
#[derive(Default)]
struct Stated {
    days: BTreeSet<Day>,
    latest: Option<Moment>,
}

/// Whether a login has a mailbox of one day beside another one, and not too many to compare them.
pub(super) fn is_possible(row: &VertexRow, rules: &Rules) -> bool {
    row.neighbours.iter().any(|(rank, count)| {
        rules.is_mailbox(*rank)
            && (2..=rules.cap(row.rank, *rank)).contains(count)
            && row.recurring.get(rank) != Some(count)
    })
}

/// The mailboxes that a login has replaced.
pub(super) fn of<E>(
    graph: &Graph<'_, E>,
    (login, row): (KeyId, &VertexRow),
    class: &Class,
) -> Result<BTreeSet<KeyId>, E> {
    let rules = graph.rules;
    let mut replaced = BTreeSet::new();
    if !is_possible(row, rules) || matches!(class, Class::Staff { .. }) {
        return Ok(replaced);
    }
    let evidence = evidence_of(graph, login, row)?;
    let mut stated: BTreeMap<(&Source, Rank), BTreeMap<KeyId, Stated>> = BTreeMap::new();
    for evidence in evidence.iter().filter(|evidence| evidence.identified_at.is_some()) {
        for one in evidence.identifiers.iter().filter(|one| rules.is_mailbox(one.rank)) {
            let key = graph.key_of(one);
            // Neither a placeholder nor the address of another person replaces that of the holder.
            let is_foreign =
                matches!(class, Class::Proxy { foreign, .. } if foreign.contains(&key.vertex));
            if !is_foreign && !rules.is_blocked(one.rank, &key.value) {
                let of_source = stated.entry((&evidence.source, one.rank)).or_default();
                let known = of_source.entry(key.vertex).or_default();
                known.days.extend(&evidence.days);
                known.latest = known.latest.max(evidence.identified_at);
            }
        }
    }
    for ((_, rank), mailboxes) in &stated {
        for (mailbox, own) in mailboxes {
            let replaces =
                |other: &Stated| other.latest > own.latest && own.days.is_subset(&other.days);
            if mailboxes.values().any(replaces)
                && graph
                    .link((login, row.rank), (*mailbox, *rank))?
                    .is_some_and(|link| !link.recurs())
            {
                replaced.insert(*mailbox);
            }
        }
    }
    Ok(replaced)
}
