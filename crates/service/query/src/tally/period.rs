//! The days of a workspace's calendar as instants.

use acquaint_access::Caller;
use acquaint_api::ErrorCode;
use acquaint_api::story::Period;
use acquaint_error::Error;
use acquaint_profile::{Day, Timestamp, Zone};

use crate::Query;

/// The years in which a zone decides on the start of a day. Others only stand for "always".
const YEARS: std::ops::Range<&str> = "1971".."2100";

impl Query {
    /// The time zone of the caller's workspace.
    pub fn zone(&self, caller: &Caller) -> Result<Zone, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        Ok(workspace.zone().clone())
    }

    /// A period with an instant in place of each day. The day in `to` belongs to the period.
    pub fn instants(&self, caller: &Caller, period: Period) -> Result<Period, Error> {
        if period.is_unbounded() {
            return Ok(period);
        }
        let zone = &self.zone(caller)?;
        // Two times in the wrong order give an empty page.
        let days = period.from.as_ref().zip(period.to.as_ref());
        if let Some((from, to)) =
            days.filter(|(from, to)| day(from).is_some() && day(to).is_some() && to < from)
        {
            let message = format!("the period ends on {to}, before it begins on {from}");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let from = period.from.map(|from| instant(zone, from, false));
        Ok(Period { from, to: period.to.map(|to| instant(zone, to, true)) })
    }
}

/// The start or the end of a day. Any other text stays as it is.
fn instant(zone: &Zone, text: String, is_end: bool) -> String {
    match day(&text) {
        Some(day) if !YEARS.contains(&text.as_str()) => day.start().to_string(),
        Some(day) => zone.start(if is_end { Day(day.0 + 1) } else { day }).to_string(),
        None => text,
    }
}

fn day(text: &str) -> Option<Day> {
    Timestamp::parse_rfc3339(&format!("{text}T00:00:00Z")).ok().map(Timestamp::day)
}
