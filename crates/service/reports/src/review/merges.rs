//! The list of merges: those in force from the graph, and past changes from the feed.
//!
//! ```text
//! different names ─► guests ─► shared things ─► splits and ended merges ─► all other merges
//! ```
//!
//! - Each part but the fourth is one pass over all profiles, in the order of their hashes. So the
//!   order holds for a workspace of any size, and a page only bounds how far a pass gets.
//! - A merge is in the part of its gravest doubt, and in no other.

use std::fmt;
use std::str::FromStr;

use acquaint_api::review::{MergeBody, MergesBody};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_feed::Feed;
use acquaint_identity::{Doubt, KeyId, Merge, ProfileView};
use acquaint_storage::row::FeedChange;

use super::merge_body;

/// The identifiers of the profiles that one page examines, at most.
const IDENTIFIERS_MAX: usize = 30_000;
/// The identifiers that the telling of one merge counts as. A page thus tells at most 1,500.
const TELLING_COST: usize = 20;
/// The log entries that one page examines, at most.
const ENTRIES_MAX: usize = 5_000;
/// Profiles in one read.
const PAGE_PROFILES: usize = 32;

/// The place from which a page goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// In the pass for the merges with this gravest doubt: after a profile, and after a number of
    /// merges of the next one.
    Graph { doubt: Option<Doubt>, after: Option<KeyId>, skip: usize },
    /// In the feed, before the change with this number in the entry with this log index.
    Feed { index: u64, number: usize },
}

/// The passes over the graph, each with its name in a token.
const PASSES: [(Option<Doubt>, &str); 4] = [
    (Some(Doubt::DifferentName), "n"),
    (Some(Doubt::Guest), "g"),
    (Some(Doubt::SharedThing), "s"),
    (None, "o"),
];

impl Place {
    const FEED: Self = Self::Feed { index: u64::MAX, number: 0 };

    /// The start of the list, or of the recent changes alone.
    pub(super) fn first(is_recent: bool) -> Self {
        if is_recent { Self::FEED } else { Self::pass(Some(Doubt::DifferentName)) }
    }

    fn pass(doubt: Option<Doubt>) -> Self {
        Self::Graph { doubt, after: None, skip: 0 }
    }

    /// The start of the part that follows the one with this place.
    fn next_part(self, is_recent: bool) -> Option<Self> {
        match self {
            Self::Graph { doubt, .. } => doubt.map(|doubt| match doubt {
                Doubt::DifferentName => Self::pass(Some(Doubt::Guest)),
                Doubt::Guest => Self::pass(Some(Doubt::SharedThing)),
                Doubt::SharedThing => Self::FEED,
            }),
            Self::Feed { .. } => (!is_recent).then(|| Self::pass(None)),
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Feed { index, number } => write!(formatter, "{index}-{number}"),
            Self::Graph { doubt, after, skip } => {
                let name = PASSES.iter().find(|(of, _)| *of == doubt).map_or("", |(_, name)| name);
                let after = after.map(|root| root.to_string()).unwrap_or_default();
                write!(formatter, "{name}-{after}-{skip}")
            }
        }
    }
}

impl FromStr for Place {
    type Err = Error;

    fn from_str(token: &str) -> Result<Self, Error> {
        match token.split('-').collect::<Vec<_>>()[..] {
            [index, number] => {
                Ok(Self::Feed { index: super::parse(index)?, number: super::parse(number)? })
            }
            [name, after, skip] => {
                let pass = PASSES.iter().find(|(_, known)| *known == name);
                let (doubt, _) = *pass.ok_or_else(Error::unknown_page)?;
                let after = (!after.is_empty()).then(|| super::parse(after)).transpose()?;
                Ok(Self::Graph { doubt, after, skip: super::parse(skip)? })
            }
            _ => Err(Error::unknown_page()),
        }
    }
}

/// A page that is being filled.
struct Page<'c, 'a> {
    context: &'c ReadContext<'a>,
    merges: Vec<MergeBody>,
    limit: usize,
    identifiers_left: usize,
    is_recent: bool,
}

/// The merges from a place on.
pub(super) fn page(
    context: &ReadContext<'_>,
    from: Place,
    is_recent: bool,
    limit: usize,
) -> Result<MergesBody, Error> {
    let mut page =
        Page { context, merges: Vec::new(), limit, identifiers_left: IDENTIFIERS_MAX, is_recent };
    let mut next = Some(from);
    while let Some(place) = next {
        let stop = match place {
            Place::Graph { doubt, after, skip } => page.read_graph(doubt, after, skip)?,
            Place::Feed { index, number } => page.read_feed((index, number))?,
        };
        next = stop.or_else(|| place.next_part(is_recent));
        if stop.is_some() {
            break;
        }
    }
    Ok(MergesBody { merges: page.merges, next: next.map(|place| place.to_string()) })
}

/// Calls `visit` with each profile after a root and with its merges, until that returns false.
/// Returns whether it has seen all of them. Each call has a budget of its own.
pub(crate) fn for_each_profile(
    context: &ReadContext<'_>,
    mut after: Option<KeyId>,
    mut visit: impl FnMut(&ProfileView, Vec<Merge>) -> Result<bool, Error>,
) -> Result<bool, Error> {
    loop {
        let read = || context.resolve(|resolver| resolver.profiles(after, PAGE_PROFILES));
        let views = context.apart(read)?;
        let Some(last) = views.last() else { return Ok(true) };
        after = Some(last.root);
        for view in &views {
            if !context.apart(|| visit(view, context.resolve(|resolver| resolver.merges(view))?))? {
                return Ok(false);
            }
        }
    }
}

impl Page<'_, '_> {
    /// Adds the merges with this gravest doubt. Returns the place at which the page has ended.
    fn read_graph(
        &mut self,
        doubt: Option<Doubt>,
        mut after: Option<KeyId>,
        mut skip: usize,
    ) -> Result<Option<Place>, Error> {
        let context = self.context;
        let is_whole = for_each_profile(context, after, |view, merges| {
            let of_pass = merges.iter().filter(|merge| merge.doubts.first() == doubt.as_ref());
            for merge in of_pass.skip(skip) {
                if self.merges.len() == self.limit || self.identifiers_left == 0 {
                    return Ok(false);
                }
                // The work counts, also if the link turns out to be no merge.
                self.identifiers_left = self.identifiers_left.saturating_sub(TELLING_COST);
                self.merges.extend(context.apart(|| merge_body::of_graph(context, view, merge))?);
                skip += 1;
            }
            (after, skip) = (Some(view.root), 0);
            self.identifiers_left = self.identifiers_left.saturating_sub(view.members.len().max(1));
            Ok(self.identifiers_left > 0 && self.merges.len() < self.limit)
        })?;
        Ok((!is_whole).then_some(Place::Graph { doubt, after, skip }))
    }

    /// Adds the changes before a place in the feed. Returns the place at which the page has ended.
    fn read_feed(&mut self, mut place: (u64, usize)) -> Result<Option<Place>, Error> {
        let context = self.context;
        let (workspace, group) = (context.workspace.id, context.workspace.identity_group);
        let mut changes_left = ENTRIES_MAX;
        'entries: for _ in 0..ENTRIES_MAX {
            // A page can end within an entry.
            let end = place.0.saturating_add(u64::from(place.1 > 0));
            let Some((index, change)) = Feed::last_before(workspace, group, end, &context.view)?
            else {
                return Ok(None);
            };
            if let FeedChange::Profiles { changes, .. } = change {
                for (number, change) in changes.iter().enumerate().rev() {
                    if (index, number) >= place {
                        continue;
                    }
                    place = (index, number);
                    if merge_body::is_listed(change) {
                        let body = || merge_body::of_change(context, change, self.is_recent);
                        let body = context.apart(body)?;
                        self.merges.extend(body);
                        changes_left -= 1;
                    }
                    if self.merges.len() == self.limit || changes_left == 0 {
                        break 'entries;
                    }
                }
            }
            place = (index, 0);
            if context.is_half_spent() {
                break;
            }
        }
        Ok(Some(Place::Feed { index: place.0, number: place.1 }))
    }
}
