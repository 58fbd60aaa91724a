//! Standings and transitions of version 1, which has no audiences.
//!
//! A command from before command version 6 writes them, as a replica of that time does.

use std::collections::BTreeMap;

use acquaint_profile::{IdentifierId, Timestamp};
use serde::{Deserialize, Serialize};

use super::{
    Audience, CustomerTransitions, MembershipCause, Standing, StandingsRow, Transition,
    TransitionsRow,
};
use crate::codec::Stored;

/// For each segment: the time of the entry, that of the last trigger, and whether it is muted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstStandingsRow(BTreeMap<u32, (Option<Timestamp>, Option<Timestamp>, bool)>);

/// The segment, whether the id is a member afterwards, the cause, and whether it has fired.
type FirstTransition = (u32, bool, MembershipCause, bool);

/// Transitions that were recorded together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstTransitionsRow {
    /// The time.
    pub time: Timestamp,
    revision: u32,
    position: String,
    /// Each profile id with its previous ids and its transitions.
    customers: Vec<(IdentifierId, Vec<IdentifierId>, Vec<FirstTransition>)>,
}

impl Stored for FirstStandingsRow {
    const NAME: &'static str = StandingsRow::NAME;
    const VERSION: u8 = 1;
}

impl Stored for FirstTransitionsRow {
    const NAME: &'static str = TransitionsRow::NAME;
    const VERSION: u8 = 1;
}

impl From<FirstStandingsRow> for StandingsRow {
    fn from(first: FirstStandingsRow) -> Self {
        let segments = first.0.into_iter().map(|(id, (since, fired, is_muted))| {
            let audience = match since {
                _ if is_muted => Audience::Muted,
                Some(_) => Audience::Unknown,
                None => Audience::Outside,
            };
            (id, Standing { since, fired, audience })
        });
        Self { segments: segments.collect(), ..Self::default() }
    }
}

impl From<StandingsRow> for FirstStandingsRow {
    fn from(row: StandingsRow) -> Self {
        let segments = row.segments.into_iter();
        let first = |one: Standing| (one.since, one.fired, one.audience == Audience::Muted);
        Self(segments.map(|(id, standing)| (id, first(standing))).collect())
    }
}

impl From<FirstTransitionsRow> for TransitionsRow {
    fn from(first: FirstTransitionsRow) -> Self {
        let FirstTransitionsRow { time, revision, position, customers } = first;
        let customers = customers.into_iter().map(|(profile, previous, transitions)| {
            let transitions = transitions.into_iter().map(|(segment, is_member, cause, fired)| {
                Transition { fired, ..Transition::new(segment, is_member, cause) }
            });
            CustomerTransitions { profile, previous, transitions: transitions.collect() }
        });
        Self { time, revision, position, customers: customers.collect() }
    }
}

impl From<TransitionsRow> for FirstTransitionsRow {
    fn from(row: TransitionsRow) -> Self {
        let TransitionsRow { time, revision, position, customers } = row;
        let first = |one: &Transition| (one.segment, one.is_member, one.cause, one.fired);
        let customers = customers
            .into_iter()
            .map(|own| (own.profile, own.previous, own.transitions.iter().map(first).collect()));
        Self { time, revision, position, customers: customers.collect() }
    }
}
