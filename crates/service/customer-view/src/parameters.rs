//! The checks of the parameters that pages have in common.

use acquaint_api::{ErrorCode, PageToken};
use acquaint_error::Error;
use acquaint_profile::Timestamp;

/// Refuses the token of a page with another digest of its filters.
pub fn check_page(page: Option<PageToken>, digest: u32) -> Result<(), Error> {
    if page.is_some_and(|page| page.query != digest) {
        let message = "the page token belongs to other filters: repeat the request without `page`";
        return Err(Error::refused(ErrorCode::InvalidToken, message));
    }
    Ok(())
}

/// Validates the `limit` of a request for a page.
pub fn page_size(limit: Option<usize>, default: usize, max: usize) -> Result<usize, Error> {
    match limit.unwrap_or(default) {
        limit if (1..=max).contains(&limit) => Ok(limit),
        _ => {
            let message = format!("`limit` must be between 1 and {max}");
            Err(Error::refused(ErrorCode::InvalidRequest, message))
        }
    }
}

/// Parses an optional parameter with a time.
pub fn time(name: &str, text: Option<&str>) -> Result<Option<Timestamp>, Error> {
    text.map(|text| parse_time(name, text)).transpose()
}

/// Parses a parameter with a time. The error has its name.
pub fn parse_time(name: &str, text: &str) -> Result<Timestamp, Error> {
    Timestamp::parse_rfc3339(text)
        .map_err(|error| Error::refused(ErrorCode::InvalidRequest, format!("`{name}`: {error}")))
}
