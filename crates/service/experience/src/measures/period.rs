//! The period of a measure: whole days in the time zone of the workspace.

use std::ops::RangeInclusive;

use acquaint_access::Caller;
use acquaint_api::experience::PopulationQuery;
use acquaint_error::Error;
use acquaint_experience_model::{By, Measure, Question, Zone};
use acquaint_profile::{Day, Timestamp};

use crate::Segments;
use crate::segments::{duration_ms, invalid};

const DAY_MS: i64 = 86_400_000;
/// The period of a measure that needs one.
const PERIOD_DAYS_DEFAULT: u32 = 30;

/// A period.
pub(crate) struct Period {
    /// Without a start, they begin with day 0.
    pub(crate) days: RangeInclusive<Day>,
    /// The differences from the requested period, in words.
    pub(crate) warnings: Vec<String>,
    now: Timestamp,
    today: Day,
    /// Whether the query names the first day.
    is_dated: bool,
}

impl Segments {
    /// The period of a query.
    pub(crate) fn period(&self, caller: &Caller, query: &PopulationQuery) -> Result<Period, Error> {
        let (workspace, now) = (self.local.workspace(caller.workspace)?, self.now());
        let zone = workspace.zone();
        let today = zone.day(now);
        let to = query.to.as_deref().map(|to| last_day(to, zone)).transpose()?.unwrap_or(today);
        let from = match (day("from", query.from.as_deref(), zone)?, &query.within) {
            (Some(_), Some(_)) => return Err(invalid("`within` contradicts `from`")),
            (from, None) => from.unwrap_or(Day(0)),
            (None, Some(within)) => {
                let ms = duration_ms(within).filter(|ms| *ms > 0 && ms % DAY_MS == 0);
                let ms =
                    ms.ok_or_else(|| invalid("`within`: expected whole days, such as `30d`"))?;
                first_day(to, u32::try_from(ms / DAY_MS).unwrap_or(u32::MAX))
            }
        };
        if from > to {
            return Err(invalid("`from` is after `to`"));
        }
        let warnings = [
            widening("from", query.from.as_deref(), zone.start(from), zone),
            widening("to", query.to.as_deref(), zone.start(Day(to.0 + 1)), zone),
        ];
        let warnings = warnings.into_iter().flatten().collect();
        Ok(Period { days: from..=to, warnings, now, today, is_dated: query.from.is_some() })
    }
}

impl Period {
    /// The period of some days that ends with this one, which is not in the future.
    pub(crate) fn until(last: Day, days: u32, now: Timestamp) -> Self {
        Self {
            days: first_day(last, days)..=last,
            warnings: Vec::new(),
            now,
            today: last,
            is_dated: false,
        }
    }

    /// The question for the total of a measure.
    pub(crate) fn question(&self, measure: Measure) -> Question {
        let (from, to) = self.days.clone().into_inner();
        let lacks_start = from == Day(0) && measure.needs_period();
        let from = if lacks_start { first_day(to, PERIOD_DAYS_DEFAULT) } else { from };
        let Self { now, today, is_dated, .. } = *self;
        Question { today, is_dated, ..Question::new(measure, from, to, now) }
    }

    /// The question for a measure that the program names.
    pub(crate) fn named(&self, name: &str, by: Option<By>) -> Result<Question, Error> {
        let measure =
            Measure::parse(name).map_err(|error| Error::Inconsistent(error.to_string()))?;
        Ok(Question { by, ..self.question(measure) })
    }
}

fn first_day(last: Day, days: u32) -> Day {
    Day(last.0.saturating_sub(days - 1))
}

/// The last day up to `to`. A day belongs to its period, and a time does not, as in a timeline.
fn last_day(to: &str, zone: &Zone) -> Result<Day, Error> {
    match Timestamp::parse_rfc3339(to) {
        Ok(end) => Ok(zone.day(Timestamp(end.0.max(1) - 1))),
        Err(_) => Ok(day("to", Some(to), zone)?.unwrap_or(Day(0))),
    }
}

/// Parses a day. A time stands for its day in the zone.
pub(crate) fn day(name: &str, text: Option<&str>, zone: &Zone) -> Result<Option<Day>, Error> {
    let parse = |text| {
        let day = Timestamp::parse_rfc3339(&format!("{text}T00:00:00Z")).map(Timestamp::day);
        day.or_else(|_| Timestamp::parse_rfc3339(text).map(|time| zone.day(time)))
    };
    let day = text.map(parse).transpose();
    day.map_err(|_| invalid(format!("`{name}`: expected a day such as 2026-01-31")))
}

/// The warning for a requested time that is more than a second from the edge of its period.
fn widening(name: &str, text: Option<&str>, edge: Timestamp, zone: &Zone) -> Option<String> {
    let time = Timestamp::parse_rfc3339(text?).ok()?;
    ((time.0 - edge.0).abs() > 1_000).then(|| {
        format!(
            "`{name}` was widened to the whole day {} in {}: measures count days in the \
             `time_zone` of the settings",
            zone.day(time),
            zone.name()
        )
    })
}
