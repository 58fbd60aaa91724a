//! The login of a viewer, and the cookie that holds it.
//!
//! - The cookie holds the token itself. Each request is authenticated again, so a revoked token
//!   ends its logins at once, and a changed cookie gains nothing.
//! - Scripts cannot read the cookie, other sites cannot send it, and the API does not receive it.

use acquaint_api::{ErrorCode, ServiceError};
use http::HeaderMap;
use http::header::COOKIE;

use super::Fields;
use crate::ROOT;

const PREFIX: &str = "acquaint_console=";
/// Browsers drop a longer cookie.
const COOKIE_BYTES_MAX: usize = 4_000;

/// The credential of a viewer, not yet authenticated. It has no `Debug`, as it holds a secret.
pub struct Login {
    /// The token.
    pub token: Option<String>,
    /// The purpose of all reads.
    pub purpose: Option<String>,
    reason: Option<String>,
}

impl Login {
    /// Reads the cookie of a request. Without one, the login is empty.
    pub fn of_cookie(headers: &HeaderMap) -> Self {
        let lines = headers.get_all(COOKIE).into_iter();
        let mut cookies = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
        let ours = cookies.find_map(|cookie| cookie.trim_ascii().strip_prefix(PREFIX.as_bytes()));
        Self::of_form(&Fields::parse(ours.unwrap_or_default()))
    }

    pub(crate) fn of_form(form: &Fields) -> Self {
        Self {
            token: form.text("token"),
            purpose: form.text("purpose"),
            reason: form.text("reason"),
        }
    }

    /// The reason of all requests, for the audit log.
    pub fn reason(&self) -> String {
        self.reason.as_ref().map_or_else(|| "console".into(), |text| format!("console: {text}"))
    }

    /// The cookie that holds the login until the browser is closed.
    pub(crate) fn cookie(&self, is_secure: bool) -> Result<String, ServiceError> {
        let fields = [("token", &self.token), ("purpose", &self.purpose), ("reason", &self.reason)];
        let fields = fields.iter().filter_map(|(name, value)| Some((name, value.as_ref()?)));
        let value = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        if value.len() > COOKIE_BYTES_MAX {
            let message = format!("the login exceeds the limit of {COOKIE_BYTES_MAX} bytes");
            return Err(ServiceError::refused(ErrorCode::TooLarge, message));
        }
        let secure = if is_secure { "; Secure" } else { "" };
        Ok(format!("{PREFIX}{value}; Path={ROOT}; HttpOnly; SameSite=Strict{secure}"))
    }

    /// The cookie that ends a login.
    pub(crate) fn expired_cookie() -> String {
        format!("{PREFIX}; Path={ROOT}; HttpOnly; SameSite=Strict; Max-Age=0")
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_login_returns_from_its_cookie_and_adds_no_attribute() {
        let form = Fields::parse("token=a%3B+Domain%3Dx&reason=Rückfrage".as_bytes());
        let cookie = Login::of_form(&form).cookie(true).unwrap();
        let (pair, attributes) = cookie.split_once("; ").unwrap();
        assert_eq!(attributes, "Path=/console; HttpOnly; SameSite=Strict; Secure");
        let headers = [(COOKIE, format!("other=ü; {pair}").into_bytes().try_into().unwrap())];
        let login = Login::of_cookie(&headers.into_iter().collect());
        assert_eq!(login.token.as_deref(), Some("a; Domain=x"));
        assert_eq!(login.reason(), "console: Rückfrage");
    }
}
