//! The choice between the terms of the API and the words of a service desk.

use acquaint_api::profiles::{LinkBody, Share};

use crate::words;

/// The vocabulary of an image.
#[derive(Clone, Copy)]
pub(crate) enum Wording {
    /// Keys, days and rules as commands take them, with the ids of the profile and of messages.
    Exact,
    /// Plain words. The function rewrites days and the reasons of refusals.
    Plain(fn(&str) -> String),
}

impl Wording {
    pub(crate) fn is_exact(self) -> bool {
        matches!(self, Self::Exact)
    }

    /// `user_id` or `login`.
    pub(crate) fn kind(self, namespace: &str) -> &str {
        if self.is_exact() { namespace } else { words::short_noun(namespace) }
    }

    /// `user_id:7` or `login 7`.
    pub(crate) fn key(self, key: &str) -> String {
        match (self, key.split_once(':')) {
            (Self::Plain(_), Some((kind, value))) => format!("{} {value}", self.kind(kind)),
            _ => key.to_owned(),
        }
    }

    /// A day, or the reason of a refusal.
    pub(crate) fn text(self, text: &str) -> String {
        match self {
            Self::Exact => text.to_owned(),
            Self::Plain(reworded) => reworded(text),
        }
    }

    pub(crate) fn rule(self, link: &LinkBody, share: Share) -> String {
        match (self, link.rule.as_str()) {
            (Self::Plain(_), "must_link") => "merged by a decision".into(),
            (Self::Plain(_), "alias") => "linked by your system".into(),
            (Self::Plain(_), "same_asset_layer_0") => "same id in another system".into(),
            _ => words::rule(link, share),
        }
    }
}
