//! Collects one page of the profiles that match, and counts all of them.
//!
//! A later page leaves out the [shown profiles](acquaint_api::ShownPages). A node that lacks these
//! puts last whoever was seen since the first page, so that their visit does not end the list.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;

use acquaint_api::Shown;
use tantivy::collector::{Collector, SegmentCollector};
use tantivy::columnar::ColumnValues;
use tantivy::index::SegmentReader;
use tantivy::{BitSet, DocAddress, DocId, Score, SegmentOrdinal};

use super::measures::MeasureColumn;
use super::ranking;
use crate::Measure;
use crate::index::Amendments;

/// The order of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    /// The highest score first.
    Relevance,
    /// The largest value first.
    Descending(Measure),
    /// The smallest value first.
    Ascending(Measure),
}

/// The place of a profile in the order. Higher keys come first, and no two are equal.
pub(super) type SortKey = (u64, u64);

/// The key of those who come after all others.
const LAST: u64 = 0;

/// Collects a page.
pub(super) struct PageCollector {
    pub(super) order: Order,
    /// The name of the column for equal sort keys.
    pub(super) tie: &'static str,
    pub(super) amendments: Amendments,
    pub(super) limit: usize,
    /// The lowest key of the earlier pages.
    pub(super) after: Option<SortKey>,
    /// The time to which recency refers. None if it does not count.
    pub(super) now: Option<i64>,
    pub(super) shown: Shown,
    /// Whether to keep the set of all profiles that match, for facets.
    pub(super) keeps_all: bool,
}

/// A page, or the part of it in one segment.
#[derive(Default)]
pub(super) struct Page {
    /// The profiles in order. There is one more than the limit if more pages follow.
    pub(super) profiles: Vec<(SortKey, DocAddress)>,
    /// The number of all profiles that match.
    pub(super) total: u64,
    /// The profiles that match, for each segment.
    pub(super) all: Vec<(SegmentOrdinal, BitSet)>,
    /// The profiles of the earlier pages, which are still to be verified.
    pub(super) shown: Shown,
}

impl Collector for PageCollector {
    type Fruit = Page;
    type Child = SegmentPage;

    fn for_segment(
        &self,
        segment: SegmentOrdinal,
        reader: &SegmentReader,
    ) -> tantivy::Result<SegmentPage> {
        let columns = reader.fast_fields();
        let measure = match self.order {
            Order::Relevance => self.now.map(|_| Measure::LastSeen),
            Order::Descending(measure) | Order::Ascending(measure) => Some(measure),
        };
        let measure = measure.map(|measure| MeasureColumn::open(measure, reader, &self.amendments));
        let defers_visitors = !self.shown.is_known() && self.now.is_some();
        let seen = || MeasureColumn::open(Measure::LastSeen, reader, &self.amendments);
        Ok(SegmentPage {
            shown: self.shown.clone(),
            seen: defers_visitors.then(seen).transpose()?,
            segment,
            order: self.order,
            kept: self.limit + 1,
            after: self.after,
            now: self.now,
            tie: columns.column_first_or_default(self.tie)?,
            measure: measure.transpose()?,
            best: BinaryHeap::new(),
            total: 0,
            all: self.keeps_all.then(|| BitSet::with_max_value(reader.max_doc())),
        })
    }

    fn requires_scoring(&self) -> bool {
        self.order == Order::Relevance
    }

    fn merge_fruits(&self, segments: Vec<Page>) -> tantivy::Result<Page> {
        let total = segments.iter().map(|segment| segment.total).sum();
        let mut page = Page { total, shown: self.shown.clone(), ..Page::default() };
        for segment in segments {
            page.shown.join(segment.shown);
            page.profiles.extend(segment.profiles);
            page.all.extend(segment.all);
        }
        page.profiles.sort_unstable_by_key(|(key, _)| Reverse(*key));
        page.profiles.truncate(self.limit + 1);
        Ok(page)
    }
}

/// The part of a page in one segment.
pub(super) struct SegmentPage {
    segment: SegmentOrdinal,
    order: Order,
    kept: usize,
    after: Option<SortKey>,
    now: Option<i64>,
    tie: Arc<dyn ColumnValues<u64>>,
    /// The column of the order, or that of the last interaction.
    measure: Option<MeasureColumn>,
    /// The best profiles, worst first.
    best: BinaryHeap<Reverse<(SortKey, DocId)>>,
    total: u64,
    all: Option<BitSet>,
    shown: Shown,
    /// The column of the last interaction, if the shown profiles are unknown.
    seen: Option<MeasureColumn>,
}

impl SegmentPage {
    fn key(&mut self, doc: DocId, score: Score) -> u64 {
        if self.seen.as_mut().is_some_and(|seen| seen.value(doc) > self.now) {
            return LAST;
        }
        let value = self.measure.as_mut().and_then(|column| column.value(doc));
        // Profiles without a value come last.
        let value_or = |invert: bool| {
            value.map_or(LAST, |value| {
                let ordered = (value as u64) ^ (1 << 63);
                if invert { !ordered } else { ordered }
            })
        };
        match self.order {
            Order::Relevance => {
                let recency = self.now.map_or(0, |now| ranking::recency(value, now));
                ranking::score(score as u64, recency)
            }
            Order::Descending(_) => value_or(false),
            Order::Ascending(_) => value_or(true),
        }
    }
}

impl SegmentCollector for SegmentPage {
    type Fruit = Page;

    fn collect(&mut self, doc: DocId, score: Score) {
        self.total += 1;
        if let Some(all) = &mut self.all {
            all.insert(doc);
        }
        let key = self.key(doc, score);
        let worst = self.best.peek().filter(|_| self.best.len() >= self.kept);
        if worst.is_some_and(|Reverse(((worst, _), _))| *worst > key) {
            return;
        }
        let key = (key, self.tie.get_val(doc));
        // If the shown profiles are unknown, all of `best` come after them, and so none is missed.
        if self.shown.has(key.1, self.after.is_some_and(|after| key >= after)) {
            return;
        }
        self.best.push(Reverse((key, doc)));
        if self.best.len() > self.kept {
            self.best.pop();
        }
    }

    fn harvest(self) -> Page {
        let address = |doc| DocAddress::new(self.segment, doc);
        let profiles = self.best.into_iter().map(|Reverse((key, doc))| (key, address(doc)));
        Page {
            profiles: profiles.collect(),
            total: self.total,
            shown: self.shown,
            all: self.all.into_iter().map(|all| (self.segment, all)).collect(),
        }
    }
}
