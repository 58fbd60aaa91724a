//! The visible names of events, among which views count, and the filter of a timeline by them.

use std::borrow::Cow;
use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_profile::{Interaction, Kind};

/// The events of a timeline.
#[derive(Clone, Debug)]
pub struct EventNames {
    /// The only events, unless it is empty.
    pub included: BTreeSet<String>,
    /// The events that are left out.
    pub excluded: BTreeSet<String>,
}

impl EventNames {
    pub(crate) fn has(&self, disclosed: &Disclosed<'_>, interaction: &Interaction) -> bool {
        event_name(disclosed, interaction).is_some_and(|name| {
            (self.included.is_empty() || self.included.contains(&*name))
                && !self.excluded.contains(&*name)
        })
    }

    /// The texts that tell this filter from others.
    pub(crate) fn parts(&self) -> impl Iterator<Item = &str> {
        let lists = [&self.included, &self.excluded].into_iter();
        lists.flat_map(|names| names.iter().map(String::as_str).chain([""]))
    }
}

/// The visible name of an interaction that is an event.
pub fn event_name<'a>(disclosed: &Disclosed<'_>, one: &'a Interaction) -> Option<Cow<'a, str>> {
    match one.kind {
        Kind::Track => disclosed.event(one).map(|name| disclosed.within(one).text(name)),
        Kind::Page => Some("Page Viewed".into()),
        Kind::Screen => Some("Screen Viewed".into()),
        _ => None,
    }
}
