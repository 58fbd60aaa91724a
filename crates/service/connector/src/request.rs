//! A request of another system.

use std::borrow::Cow;

use crate::Error;

/// The largest body, and the part of a larger mail that is read.
pub const BODY_BYTES_MAX: usize = 4 << 20;
/// The most fields of a form or a query.
const FIELDS_MAX: usize = 2_000;

/// The parts of a request that a connector reads. It has secrets, and therefore no `Debug`.
#[derive(Clone, Default)]
pub struct Request {
    /// The names and values of the headers.
    pub headers: Vec<(String, String)>,
    /// The query, without `?`.
    pub query: String,
    /// The body.
    pub body: Vec<u8>,
}

impl Request {
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        let found = self.headers.iter().find(|(other, _)| other.eq_ignore_ascii_case(name));
        found.map(|(_, value)| value.as_str())
    }

    pub(crate) fn parameter(&self, name: &str) -> Option<Cow<'_, str>> {
        let mut parameters = form_urlencoded::parse(self.query.as_bytes());
        parameters.find(|(other, _)| other == name).map(|(_, value)| value)
    }
}

/// A name with its value.
pub(crate) type Field<'a> = (Cow<'a, str>, Cow<'a, str>);

/// The fields of a form or a query.
pub(crate) fn fields(form: &[u8]) -> Result<Vec<Field<'_>>, Error> {
    let fields: Vec<_> = form_urlencoded::parse(form).take(FIELDS_MAX + 1).collect();
    if fields.len() > FIELDS_MAX {
        return Err(Error::Body(format!("number of fields exceeds limit {FIELDS_MAX}")));
    }
    Ok(fields)
}
