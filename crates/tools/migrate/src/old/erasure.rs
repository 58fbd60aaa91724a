//! The row of an erasure in its three released versions.
//!
//! Commands and the ledger of a backup have lists of rows, in which a row has no version of its
//! own. So each later version put its new parts behind a tag, in the place of the flag
//! `is_planned`, and one type reads them all.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentifierId, StrandId, Timestamp, WorkspaceId};
use acquaint_storage::InteractionId;
use acquaint_storage::row::{
    Claimants, ErasedPart, ErasurePlan, ErasureProgress, ErasureRow, ErasureSurvey, FeedCursor,
    KeptIdentifier, MessagePrefix, OwnIdentifier, TextSearch,
};
use serde::Deserialize;

use super::value;
use crate::Error;

const NAME: &str = "ErasureRow";

/// Reads the body of a stored row.
pub(crate) fn decode(version: u8, body: &[u8]) -> Result<ErasureRow, Error> {
    if !(1..=3).contains(&version) {
        return Err(value::unknown_version(NAME, version));
    }
    Ok(value::body::<OldErasureRow>(NAME, body)?.into())
}

/// An erasure of any release.
#[derive(Debug, Deserialize)]
pub(crate) struct OldErasureRow {
    workspace: WorkspaceId,
    id: String,
    revision: u32,
    keys: BTreeSet<IdentifierId>,
    suppresses: bool,
    time: Timestamp,
    lifted: Option<Timestamp>,
    plan: Plan,
    planning: Planning,
    progress: Progress,
}

#[derive(Debug, Deserialize)]
struct Plan {
    profiles: BTreeSet<IdentifierId>,
    own: BTreeMap<IdentifierId, OwnIdentifier>,
    parts: BTreeSet<ErasedPart>,
    shared: u64,
    interactions: u64,
}

/// The flags say whether the plan is final. The first two variants have the bytes of such a flag.
#[derive(Debug, Deserialize)]
enum Planning {
    Open,
    Final,
    Surveyed(bool, Survey),
    Claimed(bool, Option<Survey>, Claimants),
}

#[derive(Debug, Deserialize)]
struct Survey {
    messages: BTreeMap<IdentifierId, BTreeSet<MessagePrefix>>,
    lacks_messages: bool,
    /// The pseudonyms of the refused purposes, each in the spelling of its message.
    opt_outs: BTreeSet<String>,
    kept: BTreeMap<IdentifierId, KeptIdentifier>,
    /// The finds of a search that was a part of the plan. The living search finds them again.
    _texts: BTreeSet<(IdentifierId, StrandId)>,
    _guest_messages: BTreeSet<InteractionId>,
    is_search_cut: bool,
    mentions: u64,
}

#[derive(Debug, Deserialize)]
struct Progress {
    answers: Option<Timestamp>,
    cleared: Option<FeedCursor>,
    nodes: BTreeMap<u64, Option<Timestamp>>,
    files: Option<Timestamp>,
    is_in_ledger: bool,
    backups: Option<Timestamp>,
}

impl From<OldErasureRow> for ErasureRow {
    fn from(old: OldErasureRow) -> Self {
        let (is_planned, survey, claimants) = match old.planning {
            Planning::Open => (false, None, Claimants::default()),
            Planning::Final => (true, None, Claimants::default()),
            Planning::Surveyed(is_planned, survey) => {
                (is_planned, Some(survey), Claimants::default())
            }
            Planning::Claimed(is_planned, survey, claimants) => (is_planned, survey, claimants),
        };
        let Progress { answers, cleared, nodes, files, is_in_ledger, backups } = old.progress;
        // The search was a part of the removal. An erasure without a survey had none.
        let was_searched = survey.as_ref().is_some_and(|survey| !survey.is_search_cut);
        let search = match answers {
            None => TextSearch::Waiting,
            Some(time) if was_searched => TextSearch::Done(time),
            Some(_) => TextSearch::Open(0),
        };
        // No release has recorded the safeguards of a removal. The graph has them as facts.
        let safeguards = BTreeMap::new();
        let Plan { profiles, own, parts, shared, interactions } = old.plan;
        let unknown = || ErasureSurvey { lacks_opt_outs: true, ..ErasureSurvey::default() };
        let survey = survey.map_or_else(unknown, ErasureSurvey::from);
        Self {
            workspace: old.workspace,
            id: old.id,
            revision: old.revision,
            keys: old.keys,
            suppresses: old.suppresses,
            time: old.time,
            lifted: old.lifted,
            plan: ErasurePlan { profiles, own, parts, shared, interactions, survey, safeguards },
            is_planned,
            progress: ErasureProgress {
                answers,
                cleared,
                nodes,
                files,
                is_in_ledger,
                backups,
                claimants,
                search,
            },
        }
    }
}

impl From<Survey> for ErasureSurvey {
    fn from(old: Survey) -> Self {
        Self {
            messages: old.messages,
            lacks_messages: old.lacks_messages,
            // A pseudonym does not give its purpose, so it cannot be spelled anew. Whoever had
            // refused anything therefore counts as having refused everything.
            lacks_opt_outs: !old.opt_outs.is_empty(),
            opt_outs: BTreeSet::new(),
            kept: old.kept,
            mentions: old.mentions,
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    /// The frozen rows of versions 1 to 3, each of an erasure that has finished its removal.
    fn frozen() -> Vec<OldErasureRow> {
        let read = |file: &str| {
            let hex = file.split_whitespace().last().unwrap();
            let bytes = data_encoding::HEXLOWER.decode(hex.as_bytes()).unwrap();
            value::body(NAME, &bytes[2..]).unwrap()
        };
        vec![
            read(include_str!("../../tests/frozen/ErasureRow.v1.txt")),
            read(include_str!("../../tests/frozen/ErasureRow.v2.txt")),
            read(include_str!("../../tests/frozen/ErasureRow.v3.txt")),
        ]
    }

    #[test]
    fn an_erasure_is_searched_again_unless_its_search_was_complete() {
        let rows = Vec::from_iter(frozen().into_iter().map(ErasureRow::from));
        let done = TextSearch::Done(rows[0].progress.answers.unwrap());
        let searches = Vec::from_iter(rows.iter().map(|row| row.progress.search));
        assert_eq!(searches, [TextSearch::Open(0), done, done]);
        assert!(rows.iter().all(|row| row.id == "ticket" && row.tombstones().count() == 2));
        assert!(rows[2].progress.claimants.are_open());

        let mut cut = frozen().remove(1);
        let Planning::Surveyed(_, survey) = &mut cut.planning else { panic!("no survey") };
        survey.is_search_cut = true;
        assert_eq!(ErasureRow::from(cut).progress.search, TextSearch::Open(0));
    }

    #[test]
    fn a_pending_erasure_searches_after_its_removal() {
        for mut old in frozen() {
            old.progress.answers = None;
            assert_eq!(ErasureRow::from(old).progress.search, TextSearch::Waiting);
        }
    }

    #[test]
    fn an_unknown_or_spelled_opt_out_stands_for_every_purpose() {
        let rows = frozen().into_iter().map(ErasureRow::from);
        let lacks = Vec::from_iter(rows.map(|row| row.plan.survey.lacks_opt_outs));
        assert_eq!(lacks, [true, true, false]);
    }
}
