//! The section `activeDays` of a profile.

use acquaint_profile::rollup::Days;
use acquaint_profile::{Day, Zone};
use serde::ser::{Serialize, SerializeMap, Serializer};

/// The days with a visit, and the zone that they are counted in.
pub(super) struct ActiveDays<'a>(pub(super) &'a Days, pub(super) &'a Zone);

impl Serialize for ActiveDays<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(days, zone) = *self;
        // In UTC, the stored days give all three without a pass over them.
        let (count, first, last) = if zone.is_utc() {
            (days.count(), days.iter().next(), days.iter().next_back())
        } else {
            let add = |(count, first, _): (u32, Option<Day>, Option<Day>), day| {
                (count + 1, first.or(Some(day)), Some(day))
            };
            days.in_zone(zone).fold((0, None, None), add)
        };
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("count", &u64::from(count))?;
        if let Some(first) = first {
            map.serialize_entry("first", &format_args!("{first}"))?;
        }
        if let Some(last) = last {
            map.serialize_entry("last", &format_args!("{last}"))?;
        }
        map.end()
    }
}
