//! The filters and the page of a timeline.

use acquaint_api::PageToken;
use acquaint_api::limits::{TIMELINE_PAGE_DEFAULT, TIMELINE_PAGE_MAX};
use acquaint_api::profiles::TimelineQuery;
use acquaint_error::Error;
use acquaint_profile::Timestamp;

use super::event_names::EventNames;
use crate::parameters::{page_size, time};

/// The filters of a timeline.
#[derive(Clone, Debug, Default)]
pub struct TimelineOptions {
    /// The only channel.
    pub channel: Option<String>,
    /// The only event.
    pub event: Option<String>,
    /// The earliest time.
    pub from: Option<Timestamp>,
    /// The end of the period, exclusive.
    pub to: Option<Timestamp>,
    /// The maximum number of interactions.
    pub limit: usize,
    /// The end of the previous page.
    pub page: Option<PageToken>,
    /// The names of events, if other interactions are left out.
    pub events: Option<EventNames>,
    /// Whether the order is reversed.
    pub is_earliest_first: bool,
}

impl TimelineOptions {
    /// Whether a time is in the period.
    pub fn covers(&self, time: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= time) && self.to.is_none_or(|to| time < to)
    }
}

impl TryFrom<&TimelineQuery> for TimelineOptions {
    type Error = Error;

    fn try_from(query: &TimelineQuery) -> Result<Self, Error> {
        Ok(Self {
            // Channels are stored in lower case.
            channel: query.channel.as_ref().map(|channel| channel.to_lowercase()),
            event: query.event.clone(),
            from: time("from", query.from.as_deref())?,
            to: time("to", query.to.as_deref())?,
            limit: page_size(query.limit, TIMELINE_PAGE_DEFAULT, TIMELINE_PAGE_MAX)?,
            page: query.page,
            ..Self::default()
        })
    }
}
