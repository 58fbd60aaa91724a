//! The search for interactions whose words have no annotation, in bounded steps.

use std::collections::{BTreeSet, VecDeque};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_feed::{Feed, FeedCursor, NextChange};
use acquaint_profile::{Day, Interaction, Timestamp, WorkspaceId};
use acquaint_storage::row::{FactSections, FeedChange, InteractionRow};
use acquaint_storage::{Key, KeyRange, Order, Read, Slot};

use crate::words::needs_annotation;

pub(crate) const DAY_MS: i64 = 86_400_000;
/// The rows of one read, and the found texts after which a step ends.
const PAGE_ROWS: usize = 128;
/// The time after which a step ends, so that history does not delay new texts.
const STEP_TIME: Duration = Duration::from_millis(50);
/// The entries of the feed in one scan.
const ENTRIES_MAX: usize = 1_024;
/// The days of anchors after which no further entry is read.
const DAYS_ENOUGH: usize = 2_048;

/// The times of the interactions that a scan finds.
#[derive(Clone, Debug)]
pub(crate) struct Period {
    /// The earliest event time.
    pub(crate) from: Timestamp,
    pub(crate) received: RangeInclusive<Timestamp>,
}

/// An interaction whose words have no annotation.
#[derive(Debug)]
pub(crate) struct Found {
    pub(crate) key: Key,
    pub(crate) received: Timestamp,
}

/// The rest of a search.
#[derive(Clone, Debug)]
pub(crate) struct Scan {
    ranges: VecDeque<KeyRange>,
    period: Period,
}

/// A part of the feed, as a search.
#[derive(Debug)]
pub(crate) struct Changes {
    pub(crate) scan: Scan,
    pub(crate) end: FeedCursor,
    /// Whether the feed continues after it.
    pub(crate) more: bool,
}

impl Scan {
    /// The search in the slots from `first` on.
    pub(crate) fn of_slots(workspace: WorkspaceId, first: u16, period: Period) -> Self {
        let slots = (first..Slot::COUNT).filter_map(Slot::new);
        let ranges = slots.map(|slot| KeyRange::workspace_interactions(slot, workspace));
        Self { ranges: ranges.collect(), period }
    }

    /// The first slot that such a search has not finished.
    pub(crate) fn slot(&self) -> u16 {
        Slot::COUNT.saturating_sub(u16::try_from(self.ranges.len()).unwrap_or(u16::MAX))
    }

    pub(crate) fn is_done(&self) -> bool {
        self.ranges.is_empty()
    }

    /// The next interactions that the model of `source` should read.
    pub(crate) fn step(
        &mut self,
        context: &ReadContext<'_>,
        source: &str,
    ) -> Result<Vec<Found>, Error> {
        let (began, mut found) = (Instant::now(), Vec::new());
        while let Some(range) = self.ranges.pop_front() {
            let rows = context.view.scan::<InteractionRow>(&range, Order::Ascending, PAGE_ROWS)?;
            if let Some((last, _)) = rows.get(PAGE_ROWS - 1) {
                self.ranges.push_front(range.after(last));
            }
            for (key, InteractionRow { interaction, .. }) in rows {
                if self.period.has(&interaction) && needs_annotation(context, &interaction, source)
                {
                    found.push(Found { key, received: interaction.received });
                }
            }
            if found.len() >= PAGE_ROWS || began.elapsed() >= STEP_TIME {
                break;
            }
        }
        Ok(found)
    }
}

impl Period {
    fn has(&self, interaction: &Interaction) -> bool {
        interaction.time >= self.from && self.received.contains(&interaction.received)
    }
}

impl Changes {
    /// The next changes. If the feed no longer has them, the search covers the whole workspace.
    pub(crate) fn after(
        cursor: &FeedCursor,
        feed: &Feed,
        context: &ReadContext<'_>,
        period: &Period,
    ) -> Result<Self, Error> {
        let workspace = context.workspace.id;
        let everything = || {
            let scan = Scan::of_slots(workspace, 0, period.clone());
            Ok(Self { scan, end: feed.end(&context.view)?, more: false })
        };
        let Some(mut entries) = feed.of_workspace(workspace, cursor, &context.view)? else {
            return everything();
        };
        let mut days = BTreeSet::new();
        for _ in 0..ENTRIES_MAX {
            match entries.next_change()? {
                NextChange::Change(FeedChange::Interactions(added)) => {
                    let events = added.iter().filter(|one| {
                        one.facts.contains(FactSections::EVENTS) && one.day >= period.from.day()
                    });
                    days.extend(events.map(|one| (one.anchor, one.day)));
                }
                NextChange::Change(_) => {}
                NextChange::Lost => return everything(),
                NextChange::End => break,
            }
            if days.len() >= DAYS_ENOUGH {
                break;
            }
        }
        let ranges = days.into_iter().map(|(anchor, day)| {
            let (from, to) = (day.start(), Day(day.0 + 1).start());
            KeyRange::interactions_between(workspace, &anchor, Some(from), Some(to))
        });
        let (end, more) = entries.cursor();
        Ok(Self { scan: Scan { ranges: ranges.collect(), period: period.clone() }, end, more })
    }
}
