//! The parts of a row that no name shows, once its kind is known: its id, its times, its status
//! and its words. Each is taken only if one column alone has the shape, and is named in a warning.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

use crate::mapping::WORDS;
use crate::proposal::Planner;
use crate::proposal::sample::Column;
use crate::values::{DateOrder, Dates};

/// The usual time from an order or a ticket to its next step. A birth or a sign-up is further away.
pub(in crate::proposal) const SOON: SignedDuration = SignedDuration::from_hours(31 * 24);

impl<'a> Planner<'a> {
    fn take_for(&mut self, (index, column): (usize, &Column), target: &str, part: &str) {
        if self.assign(index, target) {
            self.warnings.add(&format!("`{}` is taken for {part}", column.name));
        }
    }

    /// Gives the target to the only column with an id of its own in each row.
    pub(in crate::proposal) fn map_row_id(&mut self, target: &str, part: &str) {
        let mut ids = self.unmapped();
        ids.retain(|(_, one)| one.has_row_ids() && !WORDS.patterns.person.is_in(&one.name));
        // Without another identifier, that column can be the customer's.
        if let [only] = ids[..]
            && (self.expects("userId") || self.expects("traits.email"))
        {
            self.take_for(only, target, part);
        }
    }

    /// Gives the target to the only column whose values are known statuses.
    pub(in crate::proposal) fn map_status(&mut self, target: &str, is_known: fn(&str) -> bool) {
        let mut columns = self.unmapped();
        columns.retain(|(_, column)| column.is_category() && column.mostly(is_known));
        if let [only] = columns[..] {
            self.take_for(only, target, "the status");
        }
    }

    /// Gives the target to the column with the longest sentences that every row has.
    pub(in crate::proposal) fn map_longest_text(&mut self, target: &str, part: &str) {
        let rows = self.sample.rows();
        let mut texts = self.unmapped();
        texts.retain(|(_, one)| one.has_sentences() && 10 * one.cells.len() >= 9 * rows);
        let bytes = |column: &Column| column.values().map(str::len).sum::<usize>();
        if let Some(longest) = texts.into_iter().max_by_key(|(_, column)| bytes(column)) {
            self.take_for(longest, target, part);
        }
    }

    /// Reads two columns of times as the start and the end, if one precedes the other. `ends` are
    /// the targets of an end, of which the first is used.
    pub(in crate::proposal) fn map_period(&mut self, ends: &[&str], usual: Option<SignedDuration>) {
        let has_end = ends.iter().any(|target| self.has(target));
        let start = self.column("timestamp");
        let end = ends.iter().find_map(|target| self.column(target));
        let is_ordered = |one: &Column, other: &Column| self.precedes(one, other, usual);
        let (new_start, new_end) = match (start, end, &self.unread_times()[..]) {
            (None, None, &[one, other]) if is_ordered(one.1, other.1) => (Some(one), Some(other)),
            (None, None, &[one, other]) if is_ordered(other.1, one.1) => (Some(other), Some(one)),
            (None, Some(end), &[one]) if is_ordered(one.1, end) => (Some(one), None),
            _ => return,
        };
        if let Some(start) = new_start.filter(|_| !self.has("timestamp")) {
            self.take_for(start, "timestamp", "the start");
        }
        if let Some(end) = new_end.filter(|_| !has_end) {
            self.take_for(end, ends[0], "the end");
        }
    }

    /// The column of times that every row has, if all others follow it soon.
    pub(in crate::proposal) fn earliest_time(&self) -> Option<(usize, &'a Column)> {
        let times = self.unread_times();
        times.iter().copied().find(|(index, first)| {
            let mut others = times.iter().filter(|(other, _)| other != index).peekable();
            others.peek().is_some() && others.all(|(_, one)| self.precedes(first, one, Some(SOON)))
        })
    }

    fn unread_times(&self) -> Vec<(usize, &'a Column)> {
        let mut times = self.unmapped();
        times.retain(|(_, one)| one.has_dates() && !WORDS.patterns.time_of_person.is_in(&one.name));
        times
    }

    /// Whether every row has the first time, nine in ten other times are not earlier, and half of
    /// them follow within the usual time.
    fn precedes(&self, first: &Column, other: &Column, usual: Option<SignedDuration>) -> bool {
        let has_order = |order| {
            let dates = Dates { order: Some(order), zone: Some(TimeZone::UTC) };
            let read = |text: &str| dates.time(text).ok()?.parse::<Timestamp>().ok();
            let gaps = other.cells.iter().filter_map(|(line, later)| {
                Some(read(later)?.duration_since(read(first.at(*line)?)?))
            });
            let mut gaps = Vec::from_iter(gaps);
            gaps.sort_unstable();
            2 * gaps.len() > other.values().count()
                && !gaps[gaps.len() / 10].is_negative()
                && gaps[gaps.len() - 1].is_positive()
                && usual.is_none_or(|usual| gaps[gaps.len() / 2] <= usual)
        };
        10 * first.values().count() >= 9 * self.sample.rows()
            && [DateOrder::DayFirst, DateOrder::MonthFirst].into_iter().any(has_order)
    }
}
