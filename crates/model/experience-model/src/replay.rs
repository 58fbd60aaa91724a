//! A customer as they were at ascending times, for the replay of the stages.
//!
//! Most later messages only add to the past, so [`Customer::as_of`] can pass over them. Some change
//! it, such as a cancellation, a corrected answer or a new value of a trait.
//!
//! ```text
//! placed ────────── cancelled ────────── shipped ──────────►
//!   before(cancelled)    before(shipped)      the present customer
//! ```

use acquaint_profile::{Profile, Timestamp};

use crate::customer::earlier_profiles;
use crate::{Customer, Moment};

/// The notable events of all earlier customers together. Beyond them, the oldest revisions are
/// left out, since measures mostly ask for the recent past.
const REPORTS_MAX: usize = 32_768;
/// The routine events that cost as much as a notable one.
const ROUTINE_PER_REPORT: usize = 16;

/// The state of a replay.
pub(crate) struct Replay<'a> {
    present: &'a Customer<'a>,
    /// The customer until the next revision, with the time of that.
    earlier: Option<(Timestamp, Customer<'a>)>,
    profiles: Vec<(Timestamp, Profile)>,
    /// The latest revisions of the present customer.
    revisions: &'a [Timestamp],
    /// Whether it has older ones.
    pub(crate) is_truncated: bool,
}

impl<'a> Replay<'a> {
    /// A replay of at most this number of steps.
    pub(crate) fn new(present: &'a Customer<'a>, steps_max: usize) -> Self {
        let cost = present.history.reports().count() + present.events.len() / ROUTINE_PER_REPORT;
        let left_out = present.revisions.len().saturating_sub(REPORTS_MAX / cost.max(1));
        Self {
            present,
            earlier: None,
            profiles: earlier_profiles(present, steps_max),
            revisions: &present.revisions[left_out..],
            is_truncated: left_out > 0,
        }
    }

    /// The customer at a time that is later than the last one.
    pub(crate) fn at(&mut self, time: Timestamp) -> Moment<'_> {
        self.follow_revisions(time);
        let customer = self.earlier.as_ref().map_or(self.present, |(_, customer)| customer);
        let mut moment = customer.as_of(time);
        if let Some((_, profile)) = moment.window(&self.profiles, None, |one| one.0).last() {
            moment.stated = profile;
        }
        // The next revision is a change, although this customer lacks its message.
        if let Some((end, _)) = &self.earlier {
            moment.has_passed(*end);
        }
        moment
    }

    fn follow_revisions(&mut self, time: Timestamp) {
        if self.earlier.as_ref().is_none_or(|(end, _)| *end <= time) {
            let next = self.revisions.get(self.revisions.partition_point(|one| *one <= time));
            self.earlier = next.map(|end| (*end, self.present.before(*end)));
        }
    }
}
