//! Reads of single profiles for a page of changes.

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;

/// Runs a read, and counts its size in `bytes` instead of the budget of the page: one log entry can
/// have more customers than fit into that at once. None if the profile cannot be read.
pub(crate) fn apart<T>(
    context: &ReadContext<'_>,
    bytes: &mut u64,
    read: impl FnOnce() -> Result<T, Error>,
) -> Result<Option<T>, Error> {
    let result = context.apart(|| {
        let result = read();
        *bytes += context.view.spent();
        result
    });
    match result {
        Err(Error::ReadTooLarge { .. } | Error::Unavailable { .. }) => Ok(None),
        result => result.map(Some),
    }
}
