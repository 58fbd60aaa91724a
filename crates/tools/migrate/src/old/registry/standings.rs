//! The old standings and transitions of segments. Version 1 had no audiences.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentifierId, Timestamp};
use acquaint_storage::row::{
    Audience, CustomerTransitions, MembershipCause, Standing, StandingsRow, Transition,
    TransitionsRow,
};
use serde::Deserialize;

use crate::Error;
use crate::old::value;

/// For each segment: the time of the entry, that of the last trigger, and a third part.
type Segments<T> = BTreeMap<u32, (Option<Timestamp>, Option<Timestamp>, T)>;

/// Standings of version 1. The third part says whether a cooldown has held the entry back.
#[derive(Deserialize)]
pub(super) struct FirstStandings(Segments<bool>);

/// Standings of version 2, with the earlier ids of the customer.
#[derive(Deserialize)]
pub(super) struct Standings(Segments<OldAudience>, BTreeSet<IdentifierId>);

#[derive(Deserialize)]
enum OldAudience {
    Outside,
    Entered,
    Quiet,
    Covered,
    Muted,
    /// A member from version 1, which does not say whether the entry has fired.
    Unknown,
}

impl From<FirstStandings> for StandingsRow {
    fn from(FirstStandings(segments): FirstStandings) -> Self {
        let segments = segments.into_iter().map(|(id, (since, fired, is_muted))| {
            let audience = match since {
                _ if is_muted => OldAudience::Muted,
                Some(_) => OldAudience::Unknown,
                None => OldAudience::Outside,
            };
            (id, (since, fired, audience))
        });
        Standings(segments.collect(), BTreeSet::new()).into()
    }
}

impl From<Standings> for StandingsRow {
    fn from(Standings(segments, merged): Standings) -> Self {
        let segments = segments.into_iter().map(|(id, (since, fired, audience))| {
            let audience = match audience {
                OldAudience::Outside => Audience::Outside,
                // A receiver can ignore an exit without an entry, but cannot notice a missing one.
                OldAudience::Entered | OldAudience::Unknown => Audience::Entered,
                OldAudience::Quiet => Audience::Quiet,
                OldAudience::Covered => Audience::Covered,
                OldAudience::Muted => Audience::Muted,
            };
            (id, Standing { since, fired, audience })
        });
        Self { segments: segments.collect(), merged }
    }
}

/// The segment, whether the id is a member afterwards, the cause, and whether it has fired.
type FirstTransition = (u32, bool, MembershipCause, bool);

/// Transitions of version 1.
#[derive(Deserialize)]
pub(super) struct FirstTransitions {
    time: Timestamp,
    revision: u32,
    position: String,
    /// Each profile id with its previous ids and its transitions.
    customers: Vec<(IdentifierId, Vec<IdentifierId>, Vec<FirstTransition>)>,
}

impl From<FirstTransitions> for TransitionsRow {
    fn from(FirstTransitions { time, revision, position, customers }: FirstTransitions) -> Self {
        let customers = customers.into_iter().map(|(profile, previous, transitions)| {
            let transitions = transitions.into_iter().map(|(segment, is_member, cause, fired)| {
                Transition { fired, ..Transition::new(segment, is_member, cause) }
            });
            CustomerTransitions { profile, previous, transitions: transitions.collect() }
        });
        Self { time, revision, position, customers: customers.collect() }
    }
}

pub(super) fn standings(bytes: &[u8]) -> Result<StandingsRow, Error> {
    const NAME: &str = "StandingsRow";
    match value::split(NAME, bytes)? {
        (1, body) => value::body::<FirstStandings>(NAME, body).map(StandingsRow::from),
        (2, body) => value::body::<Standings>(NAME, body).map(StandingsRow::from),
        (version, _) => Err(value::unknown_version(NAME, version)),
    }
}

pub(super) fn transitions(bytes: &[u8]) -> Result<TransitionsRow, Error> {
    const NAME: &str = "TransitionsRow";
    match value::split(NAME, bytes)? {
        (1, body) => value::body::<FirstTransitions>(NAME, body).map(TransitionsRow::from),
        (2, body) => value::body(NAME, body),
        (version, _) => Err(value::unknown_version(NAME, version)),
    }
}
