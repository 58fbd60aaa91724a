//! The browser or device on which a customer has made a decision.
//!
//! A statement has one identifier, so that it links nothing. One that is stored under a login
//! therefore names its browser in the context.

use serde::{Deserialize, Serialize};

use super::Interaction;
use crate::{Identifier, Value, digest};

/// The namespaces that name a browser or a device. They are frozen, like the digest.
const NAMESPACES: [&str; 3] = ["device_id", "advertising_id", "anonymous_id"];

/// The digest of the identifier of a browser or a device.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Browser([u8; 16]);

impl Browser {
    /// The member of a statement's context that has the digest.
    pub const MEMBER: &str = "browserDigest";

    /// The browser with this canonical identifier.
    pub fn named(namespace: &str, value: &str) -> Self {
        Self(digest::plain(b"acquaint browser 1", format!("{namespace}:{value}").as_bytes()))
    }

    /// The browser that an identifier names. A login or an address names none.
    pub fn of(identifier: &Identifier) -> Option<Self> {
        let namespace = identifier.namespace.as_str();
        NAMESPACES.contains(&namespace).then(|| Self::named(namespace, &identifier.value))
    }
}

impl Interaction {
    /// The browser that it was sent from, or stated for.
    pub fn browser(&self) -> Option<Browser> {
        self.stated_browser().or_else(|| self.identifiers.iter().find_map(Browser::of))
    }

    /// The browser that a statement was made for, although it is stored under another identifier.
    pub fn stated_browser(&self) -> Option<Browser> {
        let member = self.context.get(Browser::MEMBER);
        let text = member.filter(|_| self.message_id.is_of_statement())?.as_str()?;
        let bytes = data_encoding::HEXLOWER.decode(text.as_bytes()).ok()?;
        bytes.try_into().ok().map(Browser)
    }

    /// Names the browser of a statement.
    pub fn set_stated_browser(&mut self, browser: Browser) {
        let text = data_encoding::HEXLOWER.encode(&browser.0);
        self.context.insert(Browser::MEMBER.to_owned(), Value::String(text));
    }
}
