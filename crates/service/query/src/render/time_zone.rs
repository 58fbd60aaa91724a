//! The time zone of the days in a response.

use acquaint_customer_view::ReadContext;
use acquaint_profile::Zone;

/// The time zone of the workspace.
pub fn zone<'a>(context: &ReadContext<'a>) -> &'a Zone {
    context.workspace.zone()
}

/// Its name, unless it is UTC.
pub(crate) fn time_zone<'a>(context: &ReadContext<'a>) -> Option<&'a str> {
    let zone = zone(context);
    (!zone.is_utc()).then(|| zone.name())
}
