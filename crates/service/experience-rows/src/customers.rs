//! The rows of the evaluated customers, and the progress of their evaluation.
//!
//! | key | value |
//! |---|---|
//! | `h` | [`Head`] |
//! | `w` workspace | [`WorkspaceProgress`] |
//! | `c` workspace, profile id | [`CustomerRow`], its [`Contribution`], and the [`Outline`] |
//! | `t` workspace, time, profile id | nothing: a timer |
//! | `d` workspace, profile id | a customer who waits for the next turn of the workspace |
//! | `q` workspace, time, profile id | nothing: the place of such a customer in the backlog |
//! | `k` workspace, queue, time, profile id | nothing: the place of a customer in a queue |

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use acquaint_api::experience::EvaluationBound;
use acquaint_error::Error;
use acquaint_experience_model::{Contribution, Outline};
use acquaint_feed::FeedCursor;
use acquaint_identity::{IdentifierId, KeyId};
use acquaint_profile::{Timestamp, WorkspaceId, same_purpose};
use acquaint_replica::Clock;
use acquaint_storage::DerivedView;
use acquaint_storage::row::{MembershipCause, SegmentRow};
use serde::{Deserialize, Serialize, Serializer};

use crate::accounts::AccountProgress;
use crate::queues::{QueueSizes, Queued};
use crate::{damaged, decode, encode};

/// The key of the [`Head`].
pub const HEAD: &[u8] = b"h";

/// A list of customers in the order of time.
#[derive(Clone, Copy)]
#[repr(u8)]
pub enum Timeline {
    /// Those with a timer.
    Timers = b't',
    /// Those who wait for a turn.
    Backlog = b'q',
}

/// The data that the rows were derived from.
#[derive(Serialize, Deserialize)]
pub struct Head {
    /// The format, the measures, the cluster and its generation.
    pub origin: String,
    /// The end of the evaluated changes.
    pub cursor: FeedCursor,
}

/// The progress and the sums of a workspace.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct WorkspaceProgress {
    /// The revision of the definitions with which the last scan began.
    pub revision: u32,
    /// That of the last complete scan. None before the first one.
    pub built: Option<u32>,
    /// Whether rows can miss changes until the scan ends.
    pub is_stale: bool,
    /// Whether they can also miss maintenance of all customers, such as other identity rules.
    pub is_maintained: bool,
    /// No row was evaluated for a later time, except before the present scan.
    pub latest_ms: i64,
    /// None unless a scan runs.
    pub scan: Option<Scan>,
    /// The number of scans so far.
    pub edition: u32,
    /// The log index up to which merges and splits are known.
    pub lineage: u64,
    /// No timer is earlier.
    pub timer: Option<Timestamp>,
    /// The number of customers with a row.
    pub customers: u64,
    /// The customers with more interactions than an evaluation reads.
    pub truncated: u64,
    /// The number of members by the id of the segment.
    pub members: BTreeMap<u32, u64>,
    /// The same for the customers who exceed the budget of work.
    pub undecided: BTreeMap<u32, u64>,
    /// The start of the first step, in milliseconds since 1970.
    pub began_ms: i64,
    /// No customer of the backlog has waited longer. None if it is empty.
    pub backlog: Option<Timestamp>,
    /// The state of the accounts.
    pub accounts: AccountProgress,
    /// The sizes of the queues.
    pub queues: QueueSizes,
    /// Whether the last scan has begun after the first message under the id of a thing.
    pub has_things: bool,
}

/// The place of a scan of all customers.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Scan {
    /// It evaluates the profiles after this one.
    Profiles(Option<KeyId>),
    /// It looks for rows that the first part has not reached, because their profiles have ended.
    Rows(Option<IdentifierId>),
}

impl WorkspaceProgress {
    /// The progress in thousandths, unless all customers are evaluated with this revision.
    pub fn building(&self, revision: u32) -> Option<u16> {
        (self.is_stale || self.built < Some(revision)).then(|| match self.scan {
            _ if self.revision < revision => 0,
            // Roots are hashes, so they are spread evenly.
            Some(Scan::Profiles(Some(root))) => u16::from_be_bytes([root.0[0], root.0[1]]) / 66,
            Some(Scan::Rows(_)) => 999,
            _ => 0,
        })
    }

    /// Whether timers, a backlog or members of changed accounts wait for their evaluation.
    pub fn is_due(&self, at: Timestamp) -> bool {
        self.accounts.updates > 0
            || self.timer.into_iter().chain(self.backlog).any(|time| time <= at)
    }

    /// Notes the start of a step, and the time for which it evaluates. Returns whether the clock
    /// has gone back, so that all customers need a new evaluation.
    pub fn begin_step(&mut self, began: Timestamp, at: Timestamp) -> bool {
        let has_returned = self.is_ahead_of(at);
        self.latest_ms = if has_returned { at.0 } else { self.latest_ms.max(at.0) };
        // Only later messages are news, so a start in the future would silence all triggers.
        self.began_ms = if self.began_ms == 0 { began.0 } else { self.began_ms.min(began.0) };
        has_returned
    }

    /// Whether the clock has gone back since rows were evaluated. Timers only lead forward.
    pub fn is_ahead_of(&self, at: Timestamp) -> bool {
        self.latest_ms.saturating_sub(at.0) > Clock::TOLERANCE_MS
    }

    /// The bounds that the results of a segment, or of all customers, have reached.
    pub fn bounds(&self, segment: Option<&SegmentRow>) -> Vec<EvaluationBound> {
        let is_undecided = segment.is_some_and(|segment| self.undecided.contains_key(&segment.id));
        let bounds = [
            (self.truncated > 0).then_some(EvaluationBound::CustomerInteractions),
            is_undecided.then_some(EvaluationBound::CustomerWork),
            self.backlog.map(|_| EvaluationBound::WorkspaceTurn),
        ];
        bounds.into_iter().flatten().collect()
    }

    /// Adds a customer to the sums, or with -1 subtracts it.
    pub fn count(&mut self, row: &CustomerRow, sign: i64) {
        let add = |sum: &mut u64| *sum = sum.saturating_add_signed(sign);
        add(&mut self.customers);
        self.queues.count(&row.queued, sign);
        if row.is_truncated {
            add(&mut self.truncated);
        }
        row.segments.iter().for_each(|segment| add(self.members.entry(*segment).or_default()));
        row.undecided.iter().for_each(|segment| add(self.undecided.entry(*segment).or_default()));
    }
}

/// The last evaluation of a customer.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct CustomerRow {
    /// The revision of the definitions.
    pub revision: u32,
    /// The number of the latest scan at that time.
    pub edition: u32,
    /// The first instant at which time alone can change any of its results.
    pub timer: Option<Timestamp>,
    /// The same for its segments.
    pub segments_timer: Option<Timestamp>,
    /// The units of work that its segments need together, at most.
    pub work: usize,
    /// Whether older events are missing in its history.
    pub is_truncated: bool,
    /// The ids of its segments.
    pub segments: BTreeSet<u32>,
    /// The cause of the last change in each segment.
    pub causes: BTreeMap<u32, MembershipCause>,
    /// The segments that it has left by a merge or a split, without having had them under this id.
    pub forfeited: BTreeSet<u32>,
    /// The profile ids of its last merge or split.
    pub previous: Vec<IdentifierId>,
    /// The granted consents with their ends.
    pub consents: Vec<(String, Option<Timestamp>)>,
    /// The number of its interactions, and of their live annotations.
    pub interactions: u64,
    /// The number of interactions that were no history.
    pub live: u64,
    /// The last receipt of one, in milliseconds since 1970.
    pub live_ms: i64,
    /// The cause of the last change in the audience of each segment.
    pub admissions: BTreeMap<u32, MembershipCause>,
    /// The segments that need more work than the budget has.
    pub undecided: BTreeSet<u32>,
    /// It has no data that an erasure up to this time removes, in milliseconds since 1970.
    pub known_ms: i64,
    /// Its tasks in the queues.
    pub queued: Queued,
}

impl CustomerRow {
    /// Whether it is a member under the present definition.
    pub fn is_in(&self, segment: &SegmentRow) -> bool {
        self.revision >= segment.revision && self.segments.contains(&segment.id)
    }

    /// Whether it has the consent that the trigger of a segment needs.
    pub fn has_consent(&self, segment: &SegmentRow, at: Timestamp) -> bool {
        segment.purpose.as_ref().is_none_or(|purpose| self.has_granted(purpose, at))
    }

    /// Whether it was in the audience of a segment when it was evaluated.
    pub fn was_in_audience(&self, segment: &SegmentRow) -> bool {
        self.segments.contains(&segment.id) && self.has_consent(segment, Timestamp::MIN)
    }

    /// Whether it has a consent that has not ended at this time.
    pub fn has_granted(&self, purpose: &str, at: Timestamp) -> bool {
        self.consents
            .iter()
            .any(|(own, end)| same_purpose(own, purpose) && end.is_none_or(|end| at < end))
    }
}

/// The value of a customer. Most reads need only one of its parts.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Encoded<'a>(#[serde(borrow)] Part<'a>, #[serde(borrow)] Part<'a>, Outline);

/// Bytes that are written in one piece. Serde would write a slice byte by byte.
#[derive(Clone, Copy, Deserialize)]
struct Part<'a>(&'a [u8]);

impl Serialize for Part<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(self.0)
    }
}

impl<'a> Encoded<'a> {
    /// The stored value.
    pub fn write(row: &CustomerRow, contribution: &Contribution) -> Result<Vec<u8>, Error> {
        encode(&Encoded(
            Part(&encode(row)?),
            Part(&encode(contribution)?),
            Outline::of(contribution),
        ))
    }

    /// The same value with another row.
    pub fn with_row(self, row: &CustomerRow) -> Result<Vec<u8>, Error> {
        encode(&Encoded(Part(&encode(row)?), self.1, self.2))
    }

    /// Finds the parts of a stored value.
    pub fn read(bytes: &'a [u8]) -> Result<Self, Error> {
        let read = bincode::serde::borrow_decode_from_slice(bytes, bincode::config::standard());
        Ok(read.map_err(damaged)?.0)
    }

    /// Decodes the first part.
    pub fn row(self) -> Result<CustomerRow, Error> {
        decode(self.0.0)
    }

    /// Decodes the second part.
    pub fn contribution(self) -> Result<Contribution, Error> {
        decode(self.1.0)
    }

    /// The outline of the contribution.
    pub fn outline(&self) -> &Outline {
        &self.2
    }
}

/// The rows of a workspace in one state.
pub struct Rows<'a> {
    /// The state.
    pub view: DerivedView<'a>,
    /// The workspace.
    pub workspace: WorkspaceId,
}

impl Rows<'_> {
    pub(crate) fn key(&self, kind: u8, rest: &[u8]) -> Vec<u8> {
        [&[kind][..], &self.workspace.0.to_be_bytes(), rest].concat()
    }

    /// The key of the [`WorkspaceProgress`].
    pub fn progress_key(&self) -> Vec<u8> {
        self.key(b'w', &[])
    }

    /// The key of an [`Encoded`] value.
    pub fn customer_key(&self, id: IdentifierId) -> Vec<u8> {
        self.key(b'c', &id.0)
    }

    /// The key of a customer in the backlog.
    pub fn waiting_key(&self, id: IdentifierId) -> Vec<u8> {
        self.key(b'd', &id.0)
    }

    /// The key of a place in a list.
    pub fn timed_key(&self, list: Timeline, time: Timestamp, id: IdentifierId) -> Vec<u8> {
        self.key(list as u8, &[&time.0.to_be_bytes()[..], &id.0].concat())
    }

    /// The progress. Before the first step it is the default.
    pub fn progress(&self) -> Result<WorkspaceProgress, Error> {
        let bytes = self.view.get(&self.progress_key())?;
        Ok(bytes.map(|bytes| decode(&bytes)).transpose()?.unwrap_or_default())
    }

    /// The row of a profile id, if it has one.
    pub fn customer(&self, id: IdentifierId) -> Result<Option<CustomerRow>, Error> {
        self.view.get(&self.customer_key(id))?.map(|bytes| Encoded::read(&bytes)?.row()).transpose()
    }

    /// Visits the customers after an id, until `visit` returns false.
    pub fn customers(
        &self,
        after: Option<IdentifierId>,
        mut visit: impl FnMut(IdentifierId, Encoded<'_>) -> Result<bool, Error>,
    ) -> Result<(), Error> {
        let start = after.map(|id| [&id.0[..], &[0]].concat()).unwrap_or_default();
        self.view.for_each(&self.key(b'c', &[]), &start, |key, value| {
            visit(IdentifierId(key.try_into().map_err(damaged)?), Encoded::read(value)?).map(flow)
        })
    }

    /// Visits a list from a time on, until `visit` returns false.
    pub fn timed(
        &self,
        list: Timeline,
        from: Timestamp,
        mut visit: impl FnMut(Timestamp, IdentifierId) -> bool,
    ) -> Result<(), Error> {
        self.view.for_each(&self.key(list as u8, &[]), &from.0.to_be_bytes(), |key, _| {
            let (time, id) = key.split_first_chunk().ok_or_else(|| damaged("short key"))?;
            let id = IdentifierId(id.try_into().map_err(damaged)?);
            Ok(flow(visit(Timestamp(i64::from_be_bytes(*time)), id)))
        })
    }
}

pub(crate) fn flow(continues: bool) -> ControlFlow<()> {
    if continues { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
}
