//! The messages of each source, as all nodes have counted them.
//!
//! - The registry has a row for each node. The response is their sum, with the latest counts of
//!   this node from memory. Those of other nodes can be a few seconds old.
//! - Write keys that have sent nothing are listed too, since a silent key is often a wrong one.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_access::now;
use acquaint_api::tracking::{RemarkBody, SampleBody, SourceBody, SourcesBody};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_storage::command::NODES_MAX;
use acquaint_storage::row::{AccessRight, RemarkRow, SourceRow, SourceSample, SourceTotals};
use acquaint_storage::{Key, KeyRange, Order, Read};
use acquaint_usage::SOURCES_MAX;

use crate::Reports;

/// Rows that one response reads, at most: one for each source and node.
const ROWS_MAX: usize = SOURCES_MAX * NODES_MAX;

/// The totals of each source in a workspace, and whether some are missing.
pub(crate) fn totals(
    reports: &Reports,
    context: &ReadContext<'_>,
) -> Result<(BTreeMap<String, SourceTotals>, bool), Error> {
    let mut sum: BTreeMap<String, SourceTotals> = BTreeMap::new();
    let mut add = |row: SourceRow| match sum.get_mut(&row.name) {
        Some(totals) => totals.add(&row.totals),
        None => {
            sum.insert(row.name, row.totals);
        }
    };
    let workspace = context.workspace.id;
    reports.usage.blank_samples();
    let own = reports.usage.source_counts.of_workspace(workspace);
    let range = KeyRange::sources(workspace);
    let rows = context.view.scan::<SourceRow>(&range, Order::Ascending, ROWS_MAX)?;
    let truncated = rows.len() == ROWS_MAX;
    for (key, row) in rows {
        let is_own = matches!(key, Key::Source { node: of, .. } if of == reports.local.id().0);
        if !is_own || own.iter().all(|newer| newer.name != row.name) {
            add(row);
        }
    }
    own.into_iter().for_each(add);
    let disclosed = context.disclosed_apart();
    let remarks = sum.values_mut();
    let remarks =
        remarks.flat_map(|totals| totals.reasons.values_mut().chain(totals.notes.values_mut()));
    for sample in remarks.flat_map(|remark| &mut remark.samples) {
        sample.message_id =
            sample.message_id.take().map(|id| disclosed.message_id(&id).into_owned());
        sample.detail = sample.detail.take().map(|detail| disclosed.text(&detail).into_owned());
    }
    Ok((sum, truncated))
}

/// The sources of a workspace.
pub(crate) fn list(reports: &Reports, context: &ReadContext<'_>) -> Result<SourcesBody, Error> {
    let (totals, truncated) = totals(reports, context)?;
    let mut sources: BTreeMap<String, SourceBody> = BTreeMap::new();
    for (_, key) in reports.local.workspaces().access_keys(context.workspace.id) {
        if let AccessRight::Write(trust) = key.right
            && key.is_valid(now().0)
        {
            let trust = trust_name(trust).to_owned();
            let silent = SourceBody { name: key.id.clone(), trust, ..SourceBody::default() };
            sources.insert(key.id, silent);
        }
    }
    sources.extend(totals.into_iter().map(|(name, totals)| (name.clone(), body(name, totals))));
    let is_long = sources.len() > SOURCES_MAX;
    Ok(SourcesBody {
        sources: sources.into_values().take(SOURCES_MAX).collect(),
        truncated: truncated || is_long,
        left_out: Vec::new(),
    })
}

fn body(name: String, totals: SourceTotals) -> SourceBody {
    SourceBody {
        name,
        trust: trust_name(totals.trust).to_owned(),
        accepted: totals.accepted,
        duplicate: totals.duplicates,
        rejected: totals.rejected,
        reasons: remarks(totals.reasons),
        notes: remarks(totals.notes),
        first_seen: Some(totals.first_seen.to_string()),
        last_seen: Some(totals.last_seen.to_string()),
        connector: None,
    }
}

fn remarks(remarks: BTreeMap<String, RemarkRow>) -> Vec<RemarkBody> {
    let remarks = remarks.into_iter();
    let mut bodies: Vec<RemarkBody> = remarks
        .map(|(kind, remark)| RemarkBody {
            kind,
            messages: remark.messages,
            latest: remark.samples.into_iter().map(sample).collect(),
        })
        .collect();
    bodies.sort_by_key(|remark| Reverse(remark.messages));
    bodies
}

pub(crate) fn sample(sample: SourceSample) -> SampleBody {
    SampleBody {
        message_id: sample.message_id,
        received: sample.received.to_string(),
        detail: sample.detail,
    }
}

fn trust_name(trust: Trust) -> &'static str {
    match trust {
        Trust::Public => "public",
        Trust::Verified => "verified",
        Trust::Server => "server",
    }
}
