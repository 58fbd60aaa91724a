//! Reads the story of a customer.
//!
//! ```text
//! parts of the profile ─► index, shelf by shelf ─► interactions ─► visible reports ─► story
//! ```
//!
//! - Each shelf has a limit of rows, and may take half of the bytes that are left. Those of servers
//!   come first, so a public key displaces nothing of theirs.
//! - A strand under a shared anchor, and a profile that waits for its index, are read from their
//!   latest interactions instead.
//! - A lookup that also evaluates the customer continues the story of this evaluation, if that has
//!   the same reports.

pub(crate) mod index;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::story::OPT_OUT_DETAIL;
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::reading::{Data, OrderStep, Reading, Role, Shelf};
use acquaint_profile::{FactEvent, Interaction, Kind, Rollup, Timestamp, Zone};
use acquaint_storage::Key;
use acquaint_story::{Report, Story};

use crate::context::ReadContext;
use crate::fold::Folded;
use crate::fold::extent::Part;
use crate::fold::shelves::{Depth, ROWS_MAX};
use crate::timeline::latest_keys;
use crate::{TimelineOptions, is_complete};

/// The latest interactions of any kind in a recent story.
const LATEST_ROWS: usize = 12;
/// The names of events whose latest interaction a recent story has.
const NAMES_MAX: usize = 24;
/// The ranges that are read for them. A profile with many parts gets fewer names.
const NAME_RANGES_MAX: usize = 256;

/// A story as one caller may see it.
#[derive(Default)]
pub struct Told {
    /// The story.
    pub story: Story,
    /// Whether older interactions are missing, because a limit was reached.
    pub truncated: bool,
}

/// The story of an evaluation, with all notable interactions and within the limits of a recent one.
pub struct WholeStory {
    /// The story.
    pub story: Story,
    /// The names of the events in its reports.
    pub names: BTreeSet<String>,
    /// The size of their rows.
    pub bytes: usize,
}

impl Told {
    /// The next time after `at` at which a matter becomes overdue.
    pub fn next_due(&self, at: Timestamp, zone: &Zone) -> Option<Timestamp> {
        let open = self.story.matters.iter().filter(|matter| matter.is_open());
        open.filter_map(|matter| Some(matter.due?.end(zone))).filter(|end| *end > at).min()
    }
}

impl ReadContext<'_> {
    /// The story of a profile that was folded from this view.
    pub fn story(
        &self,
        view: &ProfileView,
        folded: &Folded,
        disclosed: &Disclosed<'_>,
        depth: Depth,
    ) -> Result<Told, Error> {
        let (reports, truncated) = self.reports(view, folded, disclosed, depth)?;
        let rules = folded.profile.order_rules(self.workspace.order_rules());
        self.tell(
            Told { story: Story::of(reports, &rules), truncated },
            view,
            folded,
            disclosed,
            depth,
        )
    }

    /// The recent story of a profile. With a `whole` one, it reads only the latest routine events.
    pub fn recent_story(
        &self,
        whole: Option<WholeStory>,
        view: &ProfileView,
        folded: &Folded,
        disclosed: &Disclosed<'_>,
    ) -> Result<Told, Error> {
        let Some(WholeStory { mut story, names, bytes }) = whole else {
            return self.story(view, folded, disclosed, Depth::Recent);
        };
        let mut reader = Reader::new(self, view, folded, disclosed, Report::of);
        (reader.notable_names, reader.bytes_left) = (Some(names), reader.bytes_left - bytes);
        reader.add_latest(&folded.parts, &folded.profile.rollup)?;
        story.add_routine(reader.reports);
        let told = Told { story, truncated: reader.truncated };
        self.tell(told, view, folded, disclosed, Depth::Recent)
    }

    /// Adds the marks that the caller may see, and removes the others.
    fn tell(
        &self,
        Told { mut story, truncated }: Told,
        view: &ProfileView,
        folded: &Folded,
        disclosed: &Disclosed<'_>,
        depth: Depth,
    ) -> Result<Told, Error> {
        let shows_all = self.disclosure.shows_data(&[Data::Interactions]);
        // The end of a mark would tell of a hidden decision. Single shelves go to other readers,
        // such as the members of an account. Only staff review a mark.
        let may_mark = shows_all
            && !self.disclosure.is_confined()
            && self.disclosure.shows_consents()
            && !matches!(depth, Depth::Shelf(_));
        if may_mark && story.open_opt_outs(&folded.profile).next().is_some() {
            let remarks = Depth::Shelf(Shelf::Remarks);
            let (notes, _) = self.reports(view, folded, disclosed, remarks)?;
            story.mark_opt_outs(&folded.profile, &notes, OPT_OUT_DETAIL);
        } else {
            story.opt_outs.clear();
        }
        if !shows_all {
            // The reply can be among the hidden events.
            story.matters.iter_mut().for_each(|matter| matter.waiting = None);
            story.conversations.iter_mut().for_each(|one| one.waiting = None);
        }
        Ok(Told { story, truncated })
    }

    /// The visible reports of such a profile in no order, and whether older ones are missing.
    pub fn reports(
        &self,
        view: &ProfileView,
        folded: &Folded,
        disclosed: &Disclosed<'_>,
        depth: Depth,
    ) -> Result<(Vec<Report>, bool), Error> {
        let (mut reports, mut truncated) =
            self.shelved_reports(view, folded, disclosed, depth, Report::of)?;
        let is_refund = |one: &Report| one.role == Role::Order(OrderStep::Refunded);
        if depth == Depth::Shelf(Shelf::Orders) && reports.iter().any(is_refund) {
            // The failure of a refund is on another shelf.
            let (remarks, lacks_older) = self.shelved_reports(
                view,
                folded,
                disclosed,
                Depth::Shelf(Shelf::Remarks),
                Report::of,
            )?;
            let is_new = |one: &Report| one.name == "refund_failed" && !reports.contains(one);
            let failures = Vec::from_iter(remarks.into_iter().filter(is_new));
            reports.extend(failures);
            truncated |= lacks_older;
        }
        Ok((reports, truncated))
    }

    /// The reports on the shelves of this depth alone, and whether older ones are missing.
    /// `report` gets each interaction as it was sent and as it is shown.
    pub fn shelved_reports(
        &self,
        view: &ProfileView,
        folded: &Folded,
        disclosed: &Disclosed<'_>,
        depth: Depth,
        report: fn(&Reading<'_>, &Reading<'_>) -> Report,
    ) -> Result<(Vec<Report>, bool), Error> {
        if !disclosed.shows_interactions() {
            return Ok((Vec::new(), false));
        }
        let rollup = &folded.profile.rollup;
        let parts = &folded.parts;
        let mut reader = Reader::new(self, view, folded, disclosed, report);
        let shelves = index::shelves(self, folded, depth)?;
        reader.truncated |= shelves.truncated;
        for ((_, shelf), keys) in &shelves.keys {
            reader.truncated |= !reader.add(keys, depth.rows_max(*shelf), true)?;
        }
        if !shelves.has_all {
            let others = parts.iter().filter(|part| part.strand.is_some());
            let keys =
                reader.latest_of(&others.cloned().collect::<Vec<_>>(), None, ROWS_MAX + 1)?;
            reader.truncated |= !reader.add(&keys, ROWS_MAX, false)?;
        }
        if depth == Depth::Recent {
            reader.add_latest(parts, rollup)?;
        }
        Ok((reader.reports, reader.truncated))
    }
}

struct Reader<'a> {
    context: &'a ReadContext<'a>,
    folded: &'a Folded,
    disclosed: &'a Disclosed<'a>,
    report: fn(&Reading<'_>, &Reading<'_>) -> Report,
    read: BTreeSet<Key>,
    reports: Vec<Report>,
    bytes_left: usize,
    truncated: bool,
    /// The names of the events in the notable reports, if another story has all of these.
    notable_names: Option<BTreeSet<String>>,
}

impl<'a> Reader<'a> {
    fn new(
        context: &'a ReadContext<'a>,
        view: &ProfileView,
        folded: &'a Folded,
        disclosed: &'a Disclosed<'a>,
        report: fn(&Reading<'_>, &Reading<'_>) -> Report,
    ) -> Self {
        Self {
            context,
            folded,
            disclosed,
            report,
            read: BTreeSet::new(),
            reports: Vec::new(),
            bytes_left: context.part_bytes_max,
            truncated: !is_complete(view, folded),
            notable_names: None,
        }
    }

    /// Adds the first interactions with these keys. Returns whether these were all.
    fn add(&mut self, keys: &[Key], rows_max: usize, with_routine: bool) -> Result<bool, Error> {
        let reserved = self.bytes_left / 2;
        let aliases = &self.context.workspace.story.aliases;
        for key in keys.iter().take(rows_max) {
            if self.read.contains(key) {
                continue;
            }
            if self.bytes_left <= reserved {
                return Ok(false);
            }
            let row = self.folded.row(&self.context.view, key)?;
            self.bytes_left = self.bytes_left.saturating_sub(row.bytes);
            let sent = Reading::of(&row.interaction, aliases);
            let is_wanted = if sent.role == Role::Routine {
                with_routine
            } else {
                self.notable_names.is_none()
            };
            if !is_wanted {
                continue;
            }
            self.read.insert(key.clone());
            self.add_if_told(&sent);
        }
        Ok(keys.len() <= rows_max)
    }

    fn add_if_told(&mut self, sent: &Reading<'_>) {
        if self.is_told(sent.interaction) {
            let shown = self.disclosed.redacted(sent.interaction);
            let aliases = &self.context.workspace.story.aliases;
            let shown = shown.as_ref().map(|shown| Reading::of(shown, aliases));
            self.reports.push((self.report)(sent, shown.as_ref().unwrap_or(sent)));
        }
    }

    /// Whether an interaction is visible, and says more than the profile.
    fn is_told(&self, interaction: &Interaction) -> bool {
        matches!(interaction.kind, Kind::Track | Kind::Page | Kind::Screen)
            && !interaction.fact_event().is_some_and(FactEvent::is_statement)
            && !interaction.is_taken_back()
            && self.disclosed.shows(interaction)
            && self.disclosed.shows_properties(interaction)
    }

    /// Adds the latest interactions, and the latest one of each event. The rollup has its time, so
    /// no number of others hides it.
    fn add_latest(&mut self, parts: &[Part], rollup: &Rollup) -> Result<(), Error> {
        let keys = self.latest(parts, None, LATEST_ROWS + 1)?;
        if self.add(&keys, LATEST_ROWS, true)? {
            return Ok(());
        }
        let own = self.reports.iter().filter_map(|one| one.event.as_ref());
        let known: BTreeSet<_> = own.chain(self.notable_names.iter().flatten()).collect();
        let is_statement = |name: &str| FactEvent::of(name).is_some_and(FactEvent::is_statement);
        let missing = rollup.events.entries.iter();
        let missing = missing.filter(|(name, _)| !known.contains(name) && !is_statement(name));
        let times: BTreeSet<_> = missing.filter_map(|(_, tally)| tally.last.map(Reverse)).collect();
        // The steps of things are notable, so the shelves have had them.
        let parts = &parts[..parts.partition_point(|part| !part.is_thing)];
        let names_max = NAMES_MAX.min(NAME_RANGES_MAX / parts.len().max(1));
        self.truncated |= times.len() > names_max;
        for Reverse(time) in times.into_iter().take(names_max) {
            let keys = self.latest(parts, Some(time), LATEST_ROWS)?;
            self.truncated |= !self.add(&keys, LATEST_ROWS, true)?;
        }
        Ok(())
    }

    /// The keys of the latest interactions, or of those at one moment.
    fn latest(&self, all: &[Part], at: Option<Timestamp>, limit: usize) -> Result<Vec<Key>, Error> {
        let kept = self.folded.rows.borrow().latest_keys(at, limit);
        kept.map_or_else(|| self.latest_of(all, at, limit), Ok)
    }

    /// The same for some parts of the profile, from the store.
    fn latest_of(
        &self,
        parts: &[Part],
        at: Option<Timestamp>,
        limit: usize,
    ) -> Result<Vec<Key>, Error> {
        let to = at.map(|at| Timestamp(at.0 + 1));
        latest_keys(
            self.context,
            parts,
            &TimelineOptions { from: at, to, limit, ..Default::default() },
        )
    }
}
