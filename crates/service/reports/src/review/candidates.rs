//! The queue of candidates: pairs of profiles with a refused link, in the order of their hashes.
//!
//! Claims of public keys are not in it, because anyone could fill the queue with them.

use std::collections::BTreeSet;

use acquaint_api::review::{MergeCandidateBody, MergeCandidatesBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{Explanation, KeyId, Reader, Reason, Refused, RowKey, RowPrefix, RowValue};
use acquaint_query::explain::link_body;

/// The rows that one page examines, at most.
const ROWS_MAX: usize = 1_000;

/// The candidates after a refused link.
pub(super) fn page(
    context: &ReadContext<'_>,
    after: Option<(KeyId, KeyId)>,
    limit: usize,
) -> Result<MergeCandidatesBody, Error> {
    let after = after.map(|(vertex, other)| RowKey::Candidate { vertex, other });
    let rows = context.rows().scan(&RowPrefix::AllCandidates, after.as_ref(), ROWS_MAX)?;
    let mut page = MergeCandidatesBody::default();
    for (examined, row) in (1..).zip(rows) {
        let (RowKey::Candidate { vertex, other }, RowValue::Candidate(row)) = row else { continue };
        let is_decided = matches!(row.reason, Reason::NeverLink(_) | Reason::Overruled(_));
        // Both ends have the row.
        if vertex < other && !is_decided {
            page.candidates.extend(candidate(context, vertex, other)?);
        }
        if page.candidates.len() == limit || examined == ROWS_MAX || context.is_half_spent() {
            page.next = Some(format!("{vertex}-{other}"));
            break;
        }
    }
    Ok(page)
}

/// The refused link of two vertices, if it is the strongest between their profiles and has no fact.
pub(crate) fn undecided(
    context: &ReadContext<'_>,
    a: KeyId,
    b: KeyId,
) -> Result<Option<Refused>, Error> {
    let row = |vertex| context.rows().get(&RowKey::Vertex { vertex });
    if let (Some(RowValue::Vertex(a)), Some(RowValue::Vertex(b))) = (row(a)?, row(b)?)
        && !a.facts.is_disjoint(&b.facts)
    {
        return Ok(None);
    }
    let Explanation::Refused(path) = context.resolve(|resolver| resolver.explain(a, b))? else {
        return Ok(None);
    };
    Ok(path.into_iter().find(|refused| (refused.from, refused.to) == (a, b)))
}

fn candidate(
    context: &ReadContext<'_>,
    a: KeyId,
    b: KeyId,
) -> Result<Option<MergeCandidateBody>, Error> {
    let Some(refused) = undecided(context, a, b)? else { return Ok(None) };
    let profile = |vertex| {
        context.resolve(|resolver| Ok(resolver.profiles_of(&BTreeSet::from([vertex]))?.pop_first()))
    };
    let (Some(first), Some(second)) = (profile(a)?, profile(b)?) else {
        return Ok(None);
    };
    Ok(Some(MergeCandidateBody {
        profiles: [first, second].map(|id| profile_id(context.noted(id))),
        refusal: link_body::refused(context, &refused)?,
    }))
}
