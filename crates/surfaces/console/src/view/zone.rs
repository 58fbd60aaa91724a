//! The time zone in which a page shows its days and times: that of the viewer's workspace.
//!
//! Almost every piece of a page has a time, so the zone belongs to the task of the request.

use acquaint_profile::Zone;
use jiff::{Timestamp, ZonedDateTime};

tokio::task_local! {
    static ZONE: Zone;
}

/// Makes a response in a zone.
pub(crate) fn in_zone<F: Future>(zone: Zone, response: F) -> impl Future<Output = F::Output> {
    ZONE.scope(zone, response)
}

/// A time on the clocks of the zone.
pub(crate) fn local(time: Timestamp) -> ZonedDateTime {
    time.to_zoned_datetime(zone().rules())
}

/// The name of the zone, such as `UTC` or `America/Los Angeles`.
pub(crate) fn zone_name() -> String {
    zone().name().replace('_', " ")
}

/// A page without a login is in UTC.
fn zone() -> Zone {
    ZONE.try_with(Zone::clone).unwrap_or_default()
}
