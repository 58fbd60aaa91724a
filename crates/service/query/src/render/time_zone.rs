//! The time zone that a response names.

use acquaint_customer_view::ReadContext;
use acquaint_experience_rows::HasExperience;

/// The name of the workspace's time zone, unless it is UTC.
pub(crate) fn time_zone<'a>(context: &ReadContext<'a>) -> Option<&'a str> {
    let zone = context.workspace.experience().definitions.settings().zone();
    (!zone.is_utc()).then(|| zone.name())
}
