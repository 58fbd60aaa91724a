//! The queue of candidates: pairs of profiles with a refused link, those in doubt first.
//!
//! - There are two passes over the refused links, each in the order of their hashes.
//! - Claims of public keys are not in it, because anyone could fill the queue with them.

use std::collections::BTreeSet;

use acquaint_api::review::{MergeCandidateBody, MergeCandidatesBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{Explanation, KeyId, Reader, Reason, Refused, RowKey, RowPrefix, RowValue};
use acquaint_query::explain::link_body;

use super::parse;

/// The rows that one page reads, at most, and the refused links among them that it explains.
const ROWS_MAX: usize = 10_000;
const EXPLAINED_MAX: usize = 500;

/// The place from which a page goes on: its pass, and the last refused link that it has read.
#[derive(Clone, Copy)]
pub(super) struct Place {
    is_first_pass: bool,
    after: Option<(KeyId, KeyId)>,
}

impl Place {
    /// The place of a token, or the start of the queue.
    pub(super) fn of(token: Option<&str>) -> Result<Self, Error> {
        let Some(token) = token else { return Ok(Self { is_first_pass: true, after: None }) };
        let [pass, vertex, other] = token.split('-').collect::<Vec<_>>()[..] else {
            return Err(Error::unknown_page());
        };
        let after = Some((parse(vertex)?, parse(other)?));
        Ok(Self { is_first_pass: parse::<u8>(pass)? == 1, after })
    }
}

/// The candidates from a place on.
pub(super) fn page(
    context: &ReadContext<'_>,
    Place { is_first_pass, after }: Place,
    limit: usize,
) -> Result<MergeCandidatesBody, Error> {
    let mut after = after.map(|(vertex, other)| RowKey::Candidate { vertex, other });
    let mut page = MergeCandidatesBody::default();
    let (mut read, mut explained) = (0, 0);
    for pass in (if is_first_pass { 1 } else { 2 })..=2 {
        let from = after.take();
        for row in context.rows().scan(&RowPrefix::AllCandidates, from.as_ref(), ROWS_MAX - read)? {
            let (RowKey::Candidate { vertex, other }, RowValue::Candidate(row)) = row else {
                continue;
            };
            read += 1;
            // Both ends have the row.
            if vertex < other && pass_of(&row.reason) == Some(pass) {
                explained += 1;
                page.candidates.extend(candidate(context, vertex, other)?);
            }
            let is_spent =
                read == ROWS_MAX || explained == EXPLAINED_MAX || context.is_half_spent();
            if page.candidates.len() == limit || is_spent {
                page.next = Some(format!("{pass}-{vertex}-{other}"));
                return Ok(page);
            }
        }
    }
    Ok(page)
}

/// The pass that lists a refused link. An operator has decided on those without one.
fn pass_of(reason: &Reason) -> Option<u8> {
    match reason {
        Reason::NeverLink(_) | Reason::Overruled(_) => None,
        // Most of these are relatives, and only few are mistyped names.
        Reason::FirstNames(..) => Some(2),
        reason => Some(if is_in_doubt(reason) { 1 } else { 2 }),
    }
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

/// Whether the two ends of a refused link can well be one person. The other reasons are decisions
/// and certain signs of two people, or concern a shared identifier.
pub(crate) fn is_in_doubt(reason: &Reason) -> bool {
    !matches!(
        reason,
        Reason::NeverLink(_)
            | Reason::Overruled(_)
            | Reason::Exclusive(_)
            | Reason::BirthDates(..)
            | Reason::SharedMailbox
            | Reason::Dominated(_)
            | Reason::Staff
            | Reason::PublicSource
    )
}
