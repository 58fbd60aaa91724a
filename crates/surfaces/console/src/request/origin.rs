//! The origin of a form, against cross-site request forgery.
//!
//! Browsers set these headers themselves, and no page can change them. The check also covers what
//! `SameSite` does not: other ports and subdomains, the login form, and nodes without access keys.

use http::HeaderMap;

/// Whether a page of the console's own origin sent the request.
pub(crate) fn is_same(headers: &HeaderMap) -> bool {
    if let Some(site) = text(headers, "sec-fetch-site") {
        return site == "same-origin";
    }
    // Browsers send `Sec-Fetch-Site` over HTTPS and to loopback only.
    let origin = text(headers, "origin").and_then(|origin| origin.split_once("://"));
    origin.is_some_and(|(_, authority)| Some(authority) == text(headers, "host"))
}

/// Whether the browser uses HTTPS, which a proxy may have ended before the node.
pub(crate) fn is_secure(headers: &HeaderMap) -> bool {
    text(headers, "origin").is_some_and(|origin| origin.starts_with("https://"))
}

fn text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    #[test]
    fn only_the_same_origin_sends_forms() {
        for (name, value, expected) in [
            ("sec-fetch-site", "same-origin", true),
            ("sec-fetch-site", "same-site", false),
            ("sec-fetch-site", "cross-site", false),
            ("origin", "http://node:8080", true),
            ("origin", "http://node:8081", false),
            ("origin", "null", false),
            ("referer", "http://node:8080/console", false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert("host", HeaderValue::from_static("node:8080"));
            headers.insert(name, HeaderValue::from_static(value));
            assert_eq!(is_same(&headers), expected, "{name}: {value}");
        }
    }
}
