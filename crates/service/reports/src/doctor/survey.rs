//! Reads the evidence and the vertices of a workspace, page by page.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{
    Class, IdentifierId, KeyId, Lookup, Placement, Rank, Reader, Reason, RowKey, RowPrefix,
    RowValue, Source, SourceId, StrandId, Trust, VertexRow,
};
use acquaint_storage::row::SourceTotals;

use super::{Affected, BYTES_MAX, DataSurvey, Holder, Namespace, SAMPLES_MAX};

/// Evidence that one check reads, at most.
const EVIDENCE_MAX: usize = 100_000;
/// Vertices that one check reads, at most.
const VERTICES_MAX: usize = 100_000;
/// Rows in one read.
const PAGE_ROWS: usize = 1_000;
/// The fewest values of a source and namespace that show a habit.
const VALUES_MIN: usize = 10;
/// Values of a source and namespace of which the links are read, at most. If only one in a hundred
/// is linked, 95 % of the checks find one.
const VALUES_CHECKED_MAX: usize = 300;
/// Refused claims that one check reads, at most.
const CLAIMS_MAX: usize = 1_000;
/// Refused claims of one vertex, at most.
const CLAIMS_PER_VERTEX_MAX: usize = 8;
/// Public evidence of one vertex that is searched for the source of a claim.
const CLAIM_EVIDENCE_MAX: usize = 64;

/// The values that each source sent, by namespace.
type Values = BTreeMap<String, BTreeMap<Rank, BTreeSet<IdentifierId>>>;

pub(super) fn survey(
    context: &ReadContext<'_>,
    totals: BTreeMap<String, SourceTotals>,
) -> Result<DataSurvey, Error> {
    let mut survey = DataSurvey { totals, is_complete: true, ..DataSurvey::default() };
    let values = read_evidence(context, &mut survey)?;
    find_unlinked(context, &values, &mut survey)?;
    let sources = values.into_keys().map(|name| (Source(name.clone()).id(), name)).collect();
    read_vertices(context, &sources, &mut survey)?;
    Ok(survey)
}

/// Calls `row` with each row of a range, up to a limit, and up to a third of the budget. Returns
/// whether that was the whole range.
fn each_row(
    context: &ReadContext<'_>,
    prefix: &RowPrefix,
    rows_max: usize,
    mut row: impl FnMut(RowKey, RowValue) -> Result<(), Error>,
) -> Result<bool, Error> {
    let rows = context.rows();
    let mut after: Option<RowKey> = None;
    let mut read = 0;
    let spent_max = context.view.spent() + BYTES_MAX / 3;
    while read < rows_max && context.view.spent() < spent_max {
        let page = rows.scan(prefix, after.as_ref(), PAGE_ROWS)?;
        let is_last = page.len() < PAGE_ROWS;
        read += page.len();
        for (key, value) in page {
            after = Some(key);
            row(key, value)?;
        }
        if is_last {
            return Ok(true);
        }
    }
    Ok(false)
}

fn read_evidence(context: &ReadContext<'_>, survey: &mut DataSurvey) -> Result<Values, Error> {
    let mut values = Values::new();
    survey.is_complete &= each_row(context, &RowPrefix::Evidence, EVIDENCE_MAX, |_, value| {
        let RowValue::Evidence(evidence) = value else {
            return Ok(());
        };
        if !values.contains_key(&evidence.source.0) {
            values.insert(evidence.source.0.clone(), BTreeMap::new());
        }
        if let Some(of_source) = values.get_mut(&evidence.source.0) {
            for identifier in &evidence.identifiers {
                of_source.entry(identifier.rank).or_default().insert(identifier.id);
            }
        }
        Ok(())
    })?;
    Ok(values)
}

/// Finds the namespaces of which a source never sends a value that leads to a person.
fn find_unlinked(
    context: &ReadContext<'_>,
    values: &Values,
    survey: &mut DataSurvey,
) -> Result<(), Error> {
    for (source, of_source) in values {
        for (rank, ids) in of_source.iter().filter(|(_, ids)| ids.len() >= VALUES_MIN) {
            let mut samples = Vec::new();
            let mut is_linked = false;
            for id in ids.iter().take(VALUES_CHECKED_MAX) {
                let Some(vertex) = context.resolve(|resolver| resolver.resolve(*id))? else {
                    continue;
                };
                if leads_to_person(context, vertex)? {
                    is_linked = true;
                    break;
                }
                if samples.len() < SAMPLES_MAX {
                    samples.push(context.name(vertex)?);
                }
            }
            if !is_linked {
                let unlinked = Affected { count: ids.len() as u64, samples };
                survey.unlinked.insert((source.clone(), namespace(context, *rank)), unlinked);
            }
        }
    }
    Ok(())
}

/// Whether the vertex was seen with another login, address, number or card, or belongs to one.
fn leads_to_person(context: &ReadContext<'_>, vertex: KeyId) -> Result<bool, Error> {
    let rules = &context.serving_rules().rules;
    let describes = |rank: Rank| rules.namespace(rank).describes;
    let Some(row) = read_vertex(context, vertex)? else {
        return Ok(false);
    };
    let mut seen_with = row.neighbours.keys().chain(row.claims.keys());
    if seen_with.any(|rank| *rank != row.rank && describes(*rank)) {
        return Ok(true);
    }
    Ok(match &row.placement {
        Placement::Profile { .. } => false,
        // The browser of an app can belong to a device that belongs to no one.
        Placement::Owned { owner, .. } => {
            read_vertex(context, *owner)?.is_some_and(|owner| describes(owner.rank))
        }
        Placement::ByDay { .. } | Placement::Unowned { .. } => true,
    })
}

fn read_vertex(context: &ReadContext<'_>, vertex: KeyId) -> Result<Option<Arc<VertexRow>>, Error> {
    Ok(match context.rows().get(&RowKey::Vertex { vertex })? {
        Some(RowValue::Vertex(row)) => Some(row),
        _ => None,
    })
}

fn read_vertices(
    context: &ReadContext<'_>,
    sources: &BTreeMap<SourceId, String>,
    survey: &mut DataSurvey,
) -> Result<(), Error> {
    let mut claims_left = CLAIMS_MAX;
    let is_whole = each_row(context, &RowPrefix::Vertices, VERTICES_MAX, |key, value| {
        let (RowKey::Vertex { vertex }, RowValue::Vertex(row)) = (key, value) else {
            return Ok(());
        };
        // The id of a session is counted as a browser.
        if row.guessed.is_session {
            return Ok(());
        }
        survey.identifiers += 1;
        let affected = if row.is_blocked() {
            &mut survey.blocked
        } else if context.resolve(|resolver| Ok(resolver.is_hub(&row)))? {
            &mut survey.shared
        } else if has_separate_customers(context, &row) {
            &mut survey.shared_addresses
        } else {
            if is_unproved(context, vertex, &row)? {
                let unproved = survey.unproved.entry(namespace(context, row.rank));
                unproved.or_default().add(context, vertex)?;
            }
            if is_left_out(context, vertex, &row)? {
                let left_out = survey.left_out.entry(namespace(context, row.rank));
                left_out.or_default().add(context, vertex)?;
            }
            if claims_left > 0 && !row.claims.is_empty() {
                let claimed = &mut survey.claimed;
                claims_left =
                    claims_left.saturating_sub(claims(context, vertex, sources, claimed)?);
            }
            return Ok(());
        };
        affected.entry(namespace(context, row.rank)).or_default().add(context, vertex)
    })?;
    survey.is_complete &= is_whole && claims_left > 0;
    Ok(())
}

/// Whether a server has taken an address from the customers for whom a page has sent it.
fn is_unproved(context: &ReadContext<'_>, vertex: KeyId, row: &VertexRow) -> Result<bool, Error> {
    if row.claims.is_empty() || row.trust() != Trust::Server || !context.is_address(row.rank) {
        return Ok(false);
    }
    let Lookup::Profile(view) = context.resolve(|resolver| resolver.lookup(vertex))? else {
        return Ok(false);
    };
    let claimants = context.claimants(&view, |one| one.vertex == vertex, CLAIMS_PER_VERTEX_MAX)?;
    Ok(!claimants.ids.is_empty())
}

/// Whether reads and lists leave the vertex out, because only a page connects it with its customer.
fn is_left_out(context: &ReadContext<'_>, vertex: KeyId, row: &VertexRow) -> Result<bool, Error> {
    if row.trust() == Trust::Server || context.is_device(row.rank) {
        return Ok(false);
    }
    let Lookup::Profile(view) = context.resolve(|resolver| resolver.lookup(vertex))? else {
        return Ok(false);
    };
    Ok(context.claimed_members(&view)?.iter().any(|member| member.vertex == vertex))
}

/// Whether the vertex is an address of several logins or people who are different customers.
fn has_separate_customers(context: &ReadContext<'_>, row: &VertexRow) -> bool {
    let rules = &context.serving_rules().rules;
    let logins = row.neighbours.iter().filter(|(rank, _)| rules.namespace(**rank).exclusive);
    match row.class {
        // The guests who give the address of a front desk need not have logins.
        Class::Shared => true,
        Class::Dominated { .. } => logins.map(|(_, count)| count).sum::<u32>() > 1,
        _ => false,
    }
}

/// Adds the links of a vertex that only public keys claim. Returns the number of claims read.
fn claims(
    context: &ReadContext<'_>,
    vertex: KeyId,
    sources: &BTreeMap<SourceId, String>,
    claimed: &mut BTreeMap<String, Affected>,
) -> Result<usize, Error> {
    let refused = context.resolve(|resolver| resolver.candidates(vertex, CLAIMS_PER_VERTEX_MAX))?;
    let is_claim = |reason: &Reason| matches!(reason, Reason::PublicSource);
    // Both ends have the claim.
    let claims = refused.iter().filter(|one| is_claim(&one.refused.reason) && vertex < one.other);
    for claim in claims {
        let (here, there) = (evidence(context, vertex)?, evidence(context, claim.other)?);
        let of_both: BTreeSet<SourceId> = here.intersection(&there).map(|(_, id)| *id).collect();
        for source in of_both.iter().filter_map(|id| sources.get(id)) {
            claimed.entry(source.clone()).or_default().add(context, vertex)?;
        }
    }
    Ok(refused.len())
}

/// The strands and sources of a vertex that come from public keys.
fn evidence(
    context: &ReadContext<'_>,
    vertex: KeyId,
) -> Result<BTreeSet<(StrandId, SourceId)>, Error> {
    let prefix = RowPrefix::VertexEvidenceOf(vertex, Trust::Public);
    let rows = context.rows().scan(&prefix, None, CLAIM_EVIDENCE_MAX)?;
    let keys = rows.into_iter().filter_map(|(key, _)| match key {
        RowKey::VertexEvidence { strand, source, .. } => Some((strand, source)),
        _ => None,
    });
    Ok(keys.collect())
}

impl Affected {
    fn add(&mut self, context: &ReadContext<'_>, vertex: KeyId) -> Result<(), Error> {
        self.count += 1;
        if self.samples.len() < SAMPLES_MAX {
            self.samples.push(context.name(vertex)?);
        }
        Ok(())
    }
}

fn namespace(context: &ReadContext<'_>, rank: Rank) -> Namespace {
    let rule = context.serving_rules().rules.namespace(rank);
    let holder = match (rule.exclusive, rule.describes) {
        (true, _) => Holder::Login,
        (false, true) => Holder::Contact,
        (false, false) => Holder::Device,
    };
    Namespace { holder, name: context.namespace(rank.0).to_owned() }
}
