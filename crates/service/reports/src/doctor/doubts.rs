//! Finds the doubtful merges, and the pairs that the resolver keeps apart in doubt.
//!
//! Both are in the order of hashes, so the part of a large workspace that is read is a random
//! sample. The review lists the rest.

use std::collections::BTreeMap;

use acquaint_api::profiles::{FindingBody, FindingCode};
use acquaint_api::review::MergeBody;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Doubt, Reader, RowKey, RowPrefix, RowValue};
use acquaint_profile::readable::counted;

use super::SAMPLES_MAX;
use crate::review::{candidates, for_each_profile, merge_body};

/// The identifiers of the profiles whose merges one check examines, at most.
const IDENTIFIERS_MAX: usize = 100_000;
/// The rows of refused links that one check examines, at most. Each link has two.
const CANDIDATES_MAX: usize = 10_000;

/// The findings, the gravest first, and whether all of the workspace was examined.
pub(super) fn findings(context: &ReadContext<'_>) -> Result<(Vec<FindingBody>, bool), Error> {
    let (mut findings, has_all_merges) = doubtful_merges(context)?;
    let (kept_apart, has_all_pairs) = kept_apart(context)?;
    findings.extend(kept_apart);
    Ok((findings, has_all_merges && has_all_pairs))
}

/// One finding for each gravest doubt.
fn doubtful_merges(context: &ReadContext<'_>) -> Result<(Vec<FindingBody>, bool), Error> {
    let mut found: BTreeMap<Doubt, (u64, Vec<MergeBody>)> = BTreeMap::new();
    let mut examined = 0;
    let is_whole = for_each_profile(context, None, |view, merges| {
        for merge in &merges {
            let Some(doubt) = merge.doubts.first() else { continue };
            let (count, samples) = found.entry(*doubt).or_default();
            *count += 1;
            if samples.len() < SAMPLES_MAX {
                // The doctor needs no scope for profiles, so it shows no traits.
                let body = merge_body::of_graph(context, view, merge)?;
                samples.extend(body.map(|body| MergeBody { names: None, ..body }));
            }
        }
        examined += view.members.len().max(1);
        Ok(examined < IDENTIFIERS_MAX)
    })?;
    let findings = found.into_iter().map(|(doubt, (count, merges))| FindingBody {
        code: FindingCode::DoubtfulMerge,
        source: None,
        namespace: None,
        count,
        message: format!(
            "{} {} may join two people.",
            counted(count, "merge"),
            merge_body::doubt(doubt).says()
        ),
        advice: "`acquaint identity merges` lists them. Separate two people with `acquaint facts \
                 add never-link`. `acquaint identity wrong-merge` then reports who saw their data."
            .to_owned(),
        sample_identifiers: merges
            .iter()
            .filter_map(|one| Some(one.link.as_ref()?.b.clone()))
            .collect(),
        sample_message_ids: Vec::new(),
        merges,
    });
    Ok((findings.collect(), is_whole))
}

/// The finding about the pairs in doubt that no operator has decided on.
fn kept_apart(context: &ReadContext<'_>) -> Result<(Option<FindingBody>, bool), Error> {
    let rows = context.rows().scan(&RowPrefix::AllCandidates, None, CANDIDATES_MAX)?;
    let is_whole = rows.len() < CANDIDATES_MAX;
    let (mut count, mut samples) = (0, Vec::new());
    for row in rows {
        let (RowKey::Candidate { vertex, other }, RowValue::Candidate(row)) = row else { continue };
        // Both ends have the row.
        if vertex < other
            && candidates::is_in_doubt(&row.reason)
            && context.apart(|| candidates::undecided(context, vertex, other))?.is_some()
        {
            count += 1;
            if samples.is_empty() {
                samples = vec![context.name(vertex)?, context.name(other)?];
            }
        }
    }
    let finding = (count > 0).then(|| FindingBody {
        code: FindingCode::KeptApart,
        source: None,
        namespace: None,
        count,
        message: format!(
            "{} of customers may be one person. Evidence links the two, and they are kept apart \
             in doubt.",
            counted(count, "pair")
        ),
        advice: "`acquaint identity candidates` lists them. Relatives need no change. Join one \
                 person's profiles with `acquaint facts add must-link`."
            .to_owned(),
        sample_identifiers: samples,
        sample_message_ids: Vec::new(),
        merges: Vec::new(),
    });
    Ok((finding, is_whole))
}
