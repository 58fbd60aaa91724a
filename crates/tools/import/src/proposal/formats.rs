//! The forms of numbers, dates and times that the values of a table show.
//!
//! A value that two countries read in two ways decides nothing: other values do, or a flag.

use std::collections::HashSet;

use jiff::tz::TimeZone;

use super::Planner;
use super::question::Question;
use super::sample::{Column, FEW, Sample, is_date, number};
use crate::mapping::{Assignment, Draft, Formats, Kind, Layout, Layouts, Target, comparable};
use crate::values::cells::{NULLS, unguarded};
use crate::values::numbers::{self, Decimal};
use crate::values::{DateOrder, Dates};
use crate::warnings::{Warnings, excerpt};

/// The number from which a time counts seconds, and not the days of a spreadsheet.
const EPOCH_SECONDS_MIN: f64 = 1e9;

/// Completes the flags that change the text of cells, and applies them to the sample.
pub(super) fn clean(sample: &mut Sample, layout: &Layout, formats: &mut Formats) {
    if !sample.is_members {
        let cells = || sample.columns.iter().flat_map(|column| &column.cells).map(|cell| &cell.1);
        if layout.apostrophes || cells().any(|cell| unguarded(cell) != cell) {
            formats.strips_apostrophes.get_or_insert(true);
        }
        let marks = layout.empty.iter().map(String::as_str).chain(NULLS);
        for mark in marks.filter(|mark| cells().any(|cell| cell == mark)).map(str::to_owned) {
            if !formats.empty.contains(&mark) {
                formats.empty.push(mark);
            }
        }
    }
    if layout.is_ragged {
        formats.keeps_short_rows.get_or_insert(true);
    }
    for column in &mut sample.columns {
        column.cells.retain_mut(|(_, cell)| {
            *cell = formats.text(cell).to_owned();
            !cell.is_empty()
        });
    }
}

/// Adds the rows that the layouts leave out to the flags, and removes all skipped rows.
pub(super) fn skip_rows(
    sample: &mut Sample,
    layouts: &Layouts,
    given: &[Option<String>],
    formats: &mut Formats,
    warnings: &Warnings,
) {
    let mut lines = HashSet::new();
    for (column, target) in sample.columns.iter().zip(given) {
        let listed = layouts.all().find_map(|layout| layout.skips.get(&comparable(&column.name)));
        let listed = listed.filter(|_| target.is_none());
        for (line, cell) in &column.cells {
            if listed.is_some_and(|listed| listed.position(&comparable(cell)).is_some())
                && !formats.is_skipped(&column.key, cell)
            {
                warnings.add(&format!("rows with `{cell}` in `{}` are left out", column.name));
                formats.skips.push(Assignment::new(&column.key, cell));
            }
            lines.extend(formats.is_skipped(&column.key, cell).then_some(*line));
        }
    }
    for column in &mut sample.columns {
        column.cells.retain(|(line, _)| !lines.contains(line));
    }
}

fn decimal_question(reason: String) -> Question {
    Question::new(reason)
        .or("1.234,5", [("--decimal", ",".to_owned())])
        .or("1,234.5", [("--decimal", ".".to_owned())])
}

impl<'a> Planner<'a> {
    fn typed(&self, has_type: fn(&Target) -> bool) -> Vec<(usize, &'a Column, Target)> {
        let all = self.sample.columns.iter().zip(&self.targets).enumerate();
        all.filter_map(|(index, (column, target))| {
            Some((index, column, target.as_ref()?.parse().ok().filter(has_type)?))
        })
        .collect()
    }

    pub(super) fn choose_decimal(&mut self) {
        if self.formats.decimal.is_some() {
            return;
        }
        let columns = self.typed(Target::is_number);
        let values = || columns.iter().flat_map(|(_, column, _)| column.values());
        let reads = |value: &str, form| numbers::number(value, form).is_ok();
        let (comma, point) = (Some(Decimal::Comma), Some(Decimal::Point));
        let votes =
            |own, other| values().filter(|value| reads(value, own) && !reads(value, other)).count();
        let (commas, points) = (votes(comma, point), votes(point, comma));
        let open = values().find(|value| !reads(value, None) && number(value).is_some());
        let is_ambiguous =
            |value: &&str| value.contains(['.', ',']) && reads(value, comma) && reads(value, point);
        // A single cell does not decide how many others are read.
        let doubtful = values()
            .filter(is_ambiguous)
            .nth(FEW)
            .filter(|_| commas.abs_diff(points) == 1 && (commas > points || open.is_some()));
        let unclear = |value| {
            decimal_question(format!("the file does not show how to read `{}`", excerpt(value)))
        };
        if commas > 0 && self.sample.shape.is_sheet {
            // Its numbers have been written with a point already.
            self.questions
                .push(decimal_question("the sheet has texts with a decimal comma".to_owned()));
        } else if let Some(value) = doubtful {
            self.questions.push(unclear(value));
        } else if commas > points {
            self.formats.decimal = comma;
        } else if points > commas {
            self.formats.decimal = point.filter(|_| open.is_some() || !self.sample.is_whole);
        } else if let Some(value) = open.or_else(|| {
            let is_european = self.sample.shape.delimiter == Some(b';');
            values().find(|value| is_european && value.contains('.') && reads(value, comma))
        }) {
            self.questions.push(unclear(value));
        }
    }

    pub(super) fn choose_date_order(&mut self) {
        let columns = self.typed(Target::is_date);
        let reads = |value: &str, order| Dates { zone: None, order }.date(value).is_ok();
        let is_open = |value: &&str| !reads(value, None) && is_date(value);
        let (day, month) = (Some(DateOrder::DayFirst), Some(DateOrder::MonthFirst));
        let values = || columns.iter().flat_map(|(_, column, _)| column.values());
        let open: Vec<&str> = values().filter(is_open).collect();
        let fits = |order| open.iter().all(|value| reads(value, order));
        let has_dots = !open.is_empty() && open.iter().all(|value| !value.contains(['/', '-']));
        let witnesses =
            open.iter().filter(|value| reads(value, day) != reads(value, month)).count();
        let is_shown = witnesses > 1 || open.len() <= FEW + 1;
        let mut is_asked = false;
        self.formats.dates.order = self.formats.dates.order.or(match (fits(day), fits(month)) {
            (true, fits_month) if has_dots || !fits_month && is_shown => day,
            (false, true) if is_shown => month,
            _ => None,
        });
        for (index, column, target) in &columns {
            let name = &column.name;
            if let Some(value) =
                column.values().find(is_open).filter(|_| self.formats.dates.order.is_none())
            {
                let reason =
                    format!("the dates in `{name}`, such as `{value}`, show no single order");
                // Without its time, an old row would replace newer traits.
                if self.layouts.first().is_system && target.is_free() && !self.is_given[*index] {
                    self.warnings.add(&format!(
                        "dates stay text without --date-order dmy or --date-order mdy: {reason}"
                    ));
                    self.targets[*index] = None;
                    self.assign_other(*index, "");
                } else if !std::mem::replace(&mut is_asked, true) {
                    let question = Question::new(reason)
                        .or("the day is first", [("--date-order", "dmy".to_owned())])
                        .or("the month is first", [("--date-order", "mdy".to_owned())]);
                    self.questions.push(question);
                }
            } else if let Some(value) = column.values().next()
                && let Ok(date) = target.date(value, &self.formats)
                && !acquaint_profile::ascii_digits(value).contains(&date[..4])
                && number(value).is_none_or(|days| days < EPOCH_SECONDS_MIN)
            {
                self.warnings
                    .add(&format!("`{name}` has no full year: `{value}` is read as {date}"));
            }
        }
    }

    /// Returns whether the zone is a guess.
    pub(super) fn choose_zone(&mut self) -> bool {
        let given = self.formats.dates.clone();
        let is_local = |value: &&str| {
            let has_offset = |order| Dates { zone: None, order: Some(order) }.time(value).is_ok();
            !has_offset(DateOrder::DayFirst) && !has_offset(DateOrder::MonthFirst) && is_date(value)
        };
        let mut columns = self.typed(Target::is_time);
        columns
            .retain(|(_, column, _)| given.zone.is_none() && column.several(|one| is_local(&one)));
        let Some((_, first, _)) = columns.first() else { return false };
        let is_abbreviated = |value: &&str| given.is_abbreviated(value);
        if let Some(value) =
            columns.iter().find_map(|(_, one, _)| one.values().find(is_abbreviated))
        {
            let reason = format!("the zone of `{}` has several meanings", excerpt(value));
            self.questions.push(Question::new(reason).or_text("--timezone", "", "ZONE"));
            return false;
        }
        let names_utc = |column: &Column| {
            ["utc", "gmt"].iter().any(|zone| comparable(&column.name).ends_with(zone))
        };
        let mut decisive = columns.iter().filter(|(_, _, target)| !target.is_free()).peekable();
        if decisive.peek().is_some() && decisive.all(|(_, column, _)| names_utc(column)) {
            self.formats.dates.zone = Some(TimeZone::UTC);
            return false;
        }
        // Some hours decide between an opt-out and a grant, between two values of a trait, and on
        // the day of an order. In another zone, a second import would also count events again.
        let needs_zone = |column: &Column, target: &Target| {
            // A snapshot ignores the times of its rows.
            let is_ignored = target.is_free() || self.is_snapshot && target.is_at(&["timestamp"]);
            let has_clock = column.values().filter(is_local).any(|one| one.contains(':'));
            has_clock && !is_ignored && !names_utc(column)
        };
        if let Some((_, column, _)) =
            columns.iter().find(|(_, one, target)| needs_zone(one, target))
        {
            let reason = format!("the times in `{}` have no offset", column.name);
            let question = Question::new(reason).or("UTC", [("--timezone", "UTC".to_owned())]);
            self.questions.push(question.or_text("--timezone", "", "ZONE"));
            return false;
        }
        let has_opt_outs = columns.iter().any(|(_, _, target)| self.dates_opt_out(target));
        let advice = match has_opt_outs {
            true => "; an opt-out counts when its day has ended in every zone",
            false => "",
        };
        self.warnings.add(&format!(
            "UTC is assumed without --timezone, for example --timezone Europe/Berlin: the times in \
             `{}` have no offset{advice}",
            first.name
        ));
        // An alias of the workspace can make an opt-out of any event.
        let may_have_opt_outs = has_opt_outs || matches!(self.kind, Kind::Events | Kind::Mailings);
        self.formats.dates.zone =
            Some(if may_have_opt_outs { TimeZone::unknown() } else { TimeZone::UTC });
        columns.iter().any(|(_, _, target)| !target.is_free())
    }

    /// Names the first cell of each column that does not have its type.
    pub(super) fn report_odd_cells(&mut self) {
        let strict = Formats { keeps_odd_cells: None, ..self.formats.clone() };
        for (index, column, target) in self.typed(Target::is_typed) {
            let odd = column.cells.iter().find_map(|(line, cell)| {
                let cell = strict.replacement(&column.key, cell).unwrap_or(cell);
                if cell.is_empty() {
                    return None;
                }
                let mut draft = Draft::default();
                let error = target.put(&mut draft, cell, &strict).err();
                Some((line, error.is_some(), error.or(draft.remarks.pop())?))
            });
            let may_fail = !self.sample.is_whole || odd.as_ref().is_some_and(|odd| odd.1);
            if may_fail && target.is_free() && !self.is_given[index] {
                self.formats.keeps_odd_cells.get_or_insert(true);
            }
            if let Some((line, _, text)) = odd {
                self.warnings.add(&format!("line {line}, `{}`: {text}", column.name));
            }
        }
    }
}
