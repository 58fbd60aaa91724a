//! The parameters of a profile lookup and of a timeline.

use crate::{PageToken, ReadOptions};

/// The parameters of a profile lookup.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProfileQuery {
    /// The sections to return, by name; all of them when empty.
    pub fields: Vec<String>,
    /// Whether to return the source and time of each trait.
    pub verbose: bool,
    /// The number of latest interactions to return.
    pub interactions: usize,
    /// The options of every read.
    pub at: ReadOptions,
}

/// The parameters of a timeline page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimelineQuery {
    /// Words or a whole question. The page then has the interactions that fit best.
    pub q: Option<String>,
    /// Whether the page has the changes of traits that its interactions caused.
    pub changes: bool,
    /// Whether the first page has the count and the sums of all matches.
    pub tally: bool,
    /// Only interactions of this channel.
    pub channel: Option<String>,
    /// Only interactions with this event.
    pub event: Option<String>,
    /// Only interactions at this time or later, RFC 3339, or from this day on.
    pub from: Option<String>,
    /// Only interactions before this time, RFC 3339, or until the end of this day.
    pub to: Option<String>,
    /// The page size, 1 to 1,000; by default 50. A search has 10 hits by default, and at most 100.
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    pub page: Option<PageToken>,
    /// The options of every read.
    pub at: ReadOptions,
}

impl TimelineQuery {
    /// The words of a search, unless they are blank.
    pub fn question(&self) -> Option<&str> {
        self.q.as_deref().map(str::trim).filter(|q| !q.is_empty())
    }

    /// Whether it asks for more than the interactions: a search, changes of traits, or a tally.
    pub fn is_recall(&self) -> bool {
        self.changes || self.tally || self.question().is_some()
    }
}
