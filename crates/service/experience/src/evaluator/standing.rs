//! Compares the standings of a profile id with its customer, and decides what fires.
//!
//! - The audience of a segment is its members who have the consent of its trigger.
//! - An entry into the audience fires only for news.
//! - An entry that has fired stays open under its profile id, also after a merge. Its exit fires
//!   under this id, whatever the cause is. The triggers of an id therefore alternate.
//! - After a split, a part enters unless an open entry leads to it.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_experience_rows::customers::CustomerRow;
use acquaint_profile::Timestamp;
use acquaint_storage::row::{
    Audience, ExperienceRow, MembershipCause, SegmentRow, Silence, Standing, StandingsRow,
    Transition,
};

/// The present state of a profile id.
#[derive(Clone, Copy)]
pub(crate) enum Present<'a> {
    /// It is the id of this customer.
    Own(&'a CustomerRow),
    /// It leads to this customer, who has another id.
    Merged(&'a CustomerRow),
    /// It leads to no customer, or to an erased one.
    Gone,
}

/// The open entries of a customer's earlier ids.
#[derive(Default)]
pub(crate) struct Cover {
    /// The segments in which such an id still leads to the customer.
    pub(crate) segments: BTreeSet<u32>,
    /// Whether such an id has gone to another customer, or to several, since the last comparison.
    pub(crate) has_parted: bool,
}

/// The inputs of the comparison for one profile id.
pub(crate) struct Comparison<'a> {
    pub(crate) present: Present<'a>,
    /// The standings of the customer's previous ids.
    pub(crate) earlier: &'a [StandingsRow],
    pub(crate) cover: &'a Cover,
    pub(crate) at: Timestamp,
}

impl Comparison<'_> {
    /// The new standings, and the transitions that lead to them.
    pub(crate) fn run(
        &self,
        definitions: &ExperienceRow,
        before: &StandingsRow,
    ) -> (BTreeMap<u32, Standing>, Vec<Transition>) {
        let (mut after, mut transitions) = (BTreeMap::new(), Vec::new());
        for (key, segment) in &definitions.segments {
            let known = before.segments.get(&segment.id);
            let is_retired = ExperienceRow::is_retired(key);
            if is_retired && known.is_none() {
                continue;
            }
            let mut standing = known.copied().unwrap_or_default();
            // A merge does not end a cooldown.
            standing.fired =
                self.inherited(segment).fold(standing.fired, |last, one| last.max(one.fired));
            let of_members = self.membership(segment, &mut standing, known.is_some());
            let of_audience = self.audience(segment, &mut standing);
            // An empty standing says that the exit is recorded.
            let is_exit = self.own().is_some() && (known.is_some() || of_members.is_some());
            let is_kept = match is_retired {
                true => standing.since.is_some() || standing.audience != Audience::Outside,
                false => standing != Standing::default() || is_exit,
            };
            if is_kept {
                after.insert(segment.id, standing);
            }
            transitions.extend(joined(of_members, of_audience).into_iter().flatten());
        }
        (after, transitions)
    }

    fn own(&self) -> Option<&CustomerRow> {
        if let Present::Own(row) = self.present { Some(row) } else { None }
    }

    fn inherited(&self, segment: &SegmentRow) -> impl Iterator<Item = &Standing> {
        self.earlier.iter().filter_map(|row| row.segments.get(&segment.id))
    }

    /// The change of the members. Its silence holds unless the audience changes with it.
    fn membership(
        &self,
        segment: &SegmentRow,
        standing: &mut Standing,
        is_known: bool,
    ) -> Option<Transition> {
        let (id, row) = (segment.id, self.own());
        let is_member = row.is_some_and(|row| row.segments.contains(&id));
        let is_forfeited = !is_known && row.is_some_and(|row| row.forfeited.contains(&id));
        if row.is_some_and(|row| row.revision < segment.revision)
            || is_member == standing.since.is_some() && !is_forfeited
        {
            return None;
        }
        let cause = row.map_or(MembershipCause::Succession, |row| {
            row.causes.get(&id).copied().unwrap_or(MembershipCause::Rebuild)
        });
        let inherited = self.inherited(segment).filter(|_| cause == MembershipCause::Succession);
        let since = inherited.filter_map(|one| one.since).min().unwrap_or(self.at);
        standing.since = is_member.then_some(since);
        let silence = Some(if is_member { Silence::Consent } else { Silence::NoEntry });
        Some(Transition { silence, ..Transition::new(id, is_member, cause) })
    }

    /// The change of the audience.
    fn audience(&self, segment: &SegmentRow, standing: &mut Standing) -> Option<Transition> {
        let row = match self.present {
            Present::Own(row) | Present::Merged(row) => row,
            Present::Gone => return removal(segment, standing),
        };
        if row.revision < segment.revision {
            return None;
        }
        let has_consent = row.has_consent(segment, self.at);
        let (id, before) = (segment.id, standing.audience);
        let cause = row.admissions.get(&id).or(row.causes.get(&id));
        let cause = cause.copied().unwrap_or(MembershipCause::Rebuild);
        let is_inside = has_consent && row.segments.contains(&id);
        let is_uncovered = self.cover.has_parted
            && !self.cover.segments.contains(&id)
            && cause != MembershipCause::Succession;
        let silence = match (is_inside, before) {
            (true, Audience::Outside) if self.own().is_some() => {
                self.enter(segment, standing, cause)?
            }
            (true, Audience::Covered) if is_uncovered => self.enter(segment, standing, cause)?,
            (true, Audience::Entered) | (false, Audience::Outside) => return None,
            (true, _) => {
                // The customer's present id has inherited the place.
                standing.audience = if self.own().is_some() { before } else { Audience::Outside };
                return None;
            }
            (false, _) => {
                standing.audience = Audience::Outside;
                match before {
                    Audience::Quiet if has_consent => silence_of(segment, cause),
                    Audience::Quiet | Audience::Entered => None,
                    _ => Some(Silence::NoEntry),
                }
            }
        };
        Some(of_audience(Transition::new(id, is_inside, cause), silence))
    }

    /// Admits a customer to the audience, and returns the silence of the entry. None if the
    /// customer only inherits a place.
    fn enter(
        &self,
        segment: &SegmentRow,
        standing: &mut Standing,
        cause: MembershipCause,
    ) -> Option<Option<Silence>> {
        if cause == MembershipCause::Succession {
            let had = |wanted| self.inherited(segment).any(|one| one.audience == wanted);
            standing.audience = match () {
                () if had(Audience::Quiet) => Audience::Quiet,
                () if had(Audience::Entered) || had(Audience::Covered) => Audience::Covered,
                () if had(Audience::Muted) => Audience::Muted,
                () => Audience::Quiet,
            };
            return None;
        }
        if self.cover.segments.contains(&segment.id) {
            standing.audience = Audience::Covered;
            return None;
        }
        let pause = segment.cooldown.as_ref().map_or(i64::MIN, |(_, ms)| *ms);
        let muted = standing.fired.and_then(|last| match segment.once {
            true => Some(Silence::Once),
            // A fast clock can have dated the last trigger.
            false => ((self.at.0 - last.0).abs() < pause).then_some(Silence::Cooldown),
        });
        let silence = muted.or(silence_of(segment, cause));
        standing.audience = match silence {
            _ if muted.is_some() => Audience::Muted,
            Some(_) => Audience::Quiet,
            None => Audience::Entered,
        };
        if silence.is_none() && (segment.once || segment.cooldown.is_some()) {
            standing.fired = Some(self.at);
        }
        Some(silence)
    }
}

/// The exit of an id that names no customer any more.
fn removal(segment: &SegmentRow, standing: &mut Standing) -> Option<Transition> {
    let before = std::mem::take(&mut standing.audience);
    let exit = Transition::new(segment.id, false, MembershipCause::Identity);
    matches!(before, Audience::Entered | Audience::Quiet)
        .then(|| of_audience(Transition { is_anonymous: true, ..exit }, None))
}

/// The reason why a cause is no news.
fn silence_of(segment: &SegmentRow, cause: MembershipCause) -> Option<Silence> {
    use MembershipCause::{Definition, Identity, Import, Message, Rebuild, Succession, Time};
    match cause {
        _ if !segment.is_enabled => Some(Silence::Disabled),
        Message | Time | Identity | Succession => None,
        Definition | Import => (!segment.backfill).then_some(Silence::Backfill),
        Rebuild => Some(Silence::Maintenance),
    }
}

fn of_audience(transition: Transition, silence: Option<Silence>) -> Transition {
    let cause = match transition.cause {
        MembershipCause::Succession => MembershipCause::Identity,
        cause => cause,
    };
    Transition { cause, fired: silence.is_none(), silence, is_of_audience: true, ..transition }
}

/// Makes one transition of a change of the members and the same change of the audience.
fn joined(
    of_members: Option<Transition>,
    of_audience: Option<Transition>,
) -> [Option<Transition>; 2] {
    let Some((members, audience)) = of_members.zip(of_audience) else {
        return [of_members, of_audience];
    };
    match members.cause {
        _ if members.is_member != audience.is_member => [of_members, of_audience],
        // A member has got another id, and with it the consent.
        MembershipCause::Succession if members.is_member => [of_members, of_audience],
        MembershipCause::Succession if !audience.fired => [of_members, None],
        MembershipCause::Succession => {
            [Some(Transition { is_of_audience: false, ..audience }), None]
        }
        cause => [Some(Transition { cause, is_of_audience: false, ..audience }), None],
    }
}
