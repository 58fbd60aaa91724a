//! The changes of customers after a cursor, for systems that keep a copy of them.
//!
//! - Interactions belong to the profile that has them when the page is read. If another one gets
//!   them later, a later change names both.
//! - Updates of one profile within a page are one change.
//! - A page consists of whole log entries, so it can have more changes than its limit.
//! - If the purpose needs a consent, a statement about consents can change every section. Other
//!   messages of a customer without this consent are no change.

mod budget;
mod derived;
mod repeats;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::changes::{
    ChangeBody, ChangeCause, ChangeCursor, ChangeKind, ChangesBody, ChangesQuery,
};
use acquaint_api::limits::{CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX, CHANGES_WAIT_SECONDS_MAX};
use acquaint_api::profiles::Section;
use acquaint_api::{ErrorCode, Position};
use acquaint_audit::Audit;
use acquaint_customer_view::{
    Attribution, Compared, ReadContext, Reads, current_profile, is_complete, page_size, profile_id,
    sample_message_ids,
};
use acquaint_error::Error;
use acquaint_feed::{Feed, FeedCursor, NextChange};
use acquaint_identity::{Cause, IdentifierId, ProfileChange, Reader, StrandId};
use acquaint_replica::LocalReplica;
use acquaint_storage::GroupId;
use acquaint_storage::row::{AddedInteractions, AllChanged, FactSections, FeedChange};
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

pub use derived::DerivedProgress;

/// The pause after the first news that end a wait. Changes of the same moment are then one page.
const GATHER_TIME: Duration = Duration::from_millis(20);

/// Sources of a strand whose messages are samples.
const SOURCES_MAX: usize = 4;
/// Sample messages of one change.
const SAMPLES_GIVEN_MAX: usize = 3;

/// The sections that every interaction changes.
const ALWAYS: [Section; 4] =
    [Section::Seen, Section::Channels, Section::Kinds, Section::ActiveDays];
/// The sections that only some interactions change.
const BY_FACT: [(FactSections, Section); 8] = [
    (FactSections::TRAITS, Section::Traits),
    (FactSections::PREFERENCES, Section::Preferences),
    (FactSections::CONSENTS, Section::Consents),
    (FactSections::EVENTS, Section::Events),
    (FactSections::GROUPS, Section::Groups),
    (FactSections::ORDERS, Section::Orders),
    (FactSections::SURVEYS, Section::Surveys),
    (FactSections::SENTIMENT, Section::Sentiment),
];

/// The feed of changes of a node.
pub struct Changes {
    local: Arc<LocalReplica>,
    audit: Arc<Audit>,
    reads: Arc<Reads>,
}

impl Changes {
    /// The feed of a node. It keeps no state: each reader has its cursor.
    pub fn new(local: &Arc<LocalReplica>, audit: &Arc<Audit>, reads: &Arc<Reads>) -> Self {
        Self { local: Arc::clone(local), audit: Arc::clone(audit), reads: Arc::clone(reads) }
    }

    /// A page of changes after a cursor. Without one, the page is empty and has the cursor of this
    /// moment. If there are no changes yet, it waits for some, as long as the query says.
    pub async fn list(
        self: &Arc<Self>,
        caller: &Caller,
        query: &ChangesQuery,
    ) -> Result<ChangesBody, Error> {
        let limit = self.check_changes(query.cursor.as_ref(), query.limit, query.wait_seconds)?;
        self.local.replica().wait_feed(self.local.wait_max()).await?;
        let Some(mut cursor) = query.cursor.clone() else {
            let end = async {
                let cursor = self.local.replica().feed.end(&self.local.store().view())?;
                Ok(self.body(ChangesPage { cursor, ..ChangesPage::default() }))
            };
            return self.audit.audited_read(caller, Action::ReadChanges, end).await;
        };
        let mut wait = Wait::begin(self, caller, query.wait_seconds);
        let has_details = caller.may(Scope::Export);
        loop {
            let from = feed_cursor(&cursor.groups)?;
            let changes = Arc::clone(self);
            let read = move |context: &ReadContext<'_>| {
                let listed = Listed { has_details, ..Listed::new(context) };
                let page = listed.read(&changes.local.replica().feed, &from, limit)?;
                context.count_json(changes.body(page.ok_or_else(expired)?.0))
            };
            let page = self.reads.read(caller, Action::ReadChanges, read).await?;
            if !page.changes.is_empty() || page.more || !wait.for_news(self).await {
                return Ok(page);
            }
            cursor = page.cursor;
        }
    }

    /// Validates a request for changes, and returns the limit of its page.
    fn check_changes(
        &self,
        cursor: Option<&ChangeCursor>,
        limit: Option<usize>,
        wait_seconds: u64,
    ) -> Result<usize, Error> {
        let limit = page_size(limit, CHANGES_PAGE_DEFAULT, CHANGES_PAGE_MAX)?;
        if wait_seconds > CHANGES_WAIT_SECONDS_MAX {
            let message = format!("`wait` exceeds the limit of {CHANGES_WAIT_SECONDS_MAX} seconds");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        cursor.iter().try_for_each(|cursor| self.local.check_origin("cursor", cursor.origin))?;
        Ok(limit)
    }

    /// A page as the API returns it.
    pub fn body(&self, page: ChangesPage) -> ChangesBody {
        let groups = page.cursor.groups().map(|(group, index)| (group.number(), index));
        let groups: BTreeMap<u16, u64> = groups.collect();
        ChangesBody {
            changes: page.changes,
            cursor: ChangeCursor {
                origin: self.local.origin(),
                groups: groups.clone(),
                derived: None,
            },
            position: Position { groups, ..self.local.start_of_position() },
            more: page.more,
        }
    }
}

/// The wait of a request for changes.
struct Wait {
    news: watch::Receiver<u64>,
    deadline: Instant,
}

impl Wait {
    /// It begins before the rows are read, so that all later news end it.
    fn begin(changes: &Changes, caller: &Caller, seconds: u64) -> Self {
        let news = changes.local.replica().feed_news.subscribe_to(caller.workspace);
        Self { news, deadline: Instant::now() + Duration::from_secs(seconds) }
    }

    /// Returns whether another read may find changes.
    async fn for_news(&mut self, changes: &Changes) -> bool {
        if changes.local.is_stopping()
            || Instant::now() >= self.deadline
            || !matches!(timeout_at(self.deadline, self.news.changed()).await, Ok(Ok(())))
        {
            return false;
        }
        tokio::time::sleep(GATHER_TIME).await;
        self.news.mark_unchanged();
        true
    }
}

fn feed_cursor(groups: &BTreeMap<u16, u64>) -> Result<FeedCursor, Error> {
    let groups =
        groups.iter().map(|(number, index)| Some((GroupId::from_number(*number)?, *index)));
    groups.collect::<Option<_>>().ok_or_else(|| {
        Error::refused(ErrorCode::InvalidToken, "`cursor`: it names an unknown group")
    })
}

fn expired() -> Error {
    let message = "the changes after this cursor are deleted: get a new cursor with a request without one, export all data, and continue from that cursor";
    Error::refused(ErrorCode::CursorExpired, message)
}

/// A page of the changes of one workspace.
#[derive(Debug, Default)]
pub struct ChangesPage {
    /// The changes.
    pub changes: Vec<ChangeBody>,
    /// The end of the page.
    pub cursor: FeedCursor,
    /// Whether there are more changes.
    pub more: bool,
}

/// The changes after a cursor. None if some of them are deleted.
pub fn page(
    feed: &Feed,
    context: &ReadContext<'_>,
    after: &FeedCursor,
    limit: usize,
) -> Result<Option<ChangesPage>, Error> {
    Ok(Listed::new(context).read(feed, after, limit)?.map(|(page, _)| page))
}

/// The changes of a page so far.
struct Listed<'c, 'a> {
    context: &'c ReadContext<'a>,
    owners: Attribution,
    changes: Vec<ChangeBody>,
    /// The index of the change that includes the updates of each profile.
    updated: BTreeMap<IdentifierId, usize>,
    /// The results of [`Self::has_consent`].
    consents: BTreeMap<IdentifierId, Option<bool>>,
    /// The profiles with statements on traits or groups. None if one cannot be compared.
    compared: BTreeMap<IdentifierId, Option<Compared>>,
    /// The size of the rows that were read for both.
    profiles_bytes: u64,
    /// Whether changes have their causes, and not only ids and sections.
    has_details: bool,
    /// The things whose customers the page has, each with the facts of a change.
    things: BTreeSet<(acquaint_profile::IdentifierId, FactSections)>,
    touched: Touched,
}

/// The customers with new messages or identifiers, also if no visible section has changed. Each
/// has the facts of these messages, or none if they are only routine events.
type Touched = BTreeMap<IdentifierId, Option<FactSections>>;

impl<'c, 'a> Listed<'c, 'a> {
    fn new(context: &'c ReadContext<'a>) -> Self {
        let owners = Attribution::default();
        Self {
            context,
            owners,
            changes: Vec::new(),
            updated: BTreeMap::new(),
            consents: BTreeMap::new(),
            compared: BTreeMap::new(),
            profiles_bytes: 0,
            has_details: true,
            things: BTreeSet::new(),
            touched: Touched::new(),
        }
    }

    /// Reads a page. None if some of its changes are deleted.
    fn read(
        mut self,
        feed: &Feed,
        after: &FeedCursor,
        limit: usize,
    ) -> Result<Option<(ChangesPage, Touched)>, Error> {
        let context = self.context;
        let Some(mut rows) = feed.of_workspace(context.workspace.id, after, &context.view)? else {
            return Ok(None);
        };
        while self.changes.len() < limit && !self.is_spent() {
            match rows.next_change()? {
                NextChange::Change(change) => self.add(change)?,
                NextChange::End => break,
                NextChange::Lost => return Ok(None),
            }
        }
        for change in self.changes.iter_mut().filter(|_| !self.has_details) {
            (change.cause, change.fact, change.sample_message_ids) = (None, None, Vec::new());
        }
        let (cursor, more) = rows.cursor();
        Ok(Some((ChangesPage { changes: self.changes, cursor, more }, self.touched)))
    }

    /// Whether the page has read so much that it takes no further log entry.
    fn is_spent(&self) -> bool {
        self.context.is_half_spent() || self.profiles_bytes >= self.context.part_bytes_max as u64
    }

    fn add(&mut self, change: FeedChange) -> Result<(), Error> {
        match change {
            FeedChange::Interactions(added) => {
                for added in added {
                    let owner =
                        self.owners.of(self.context, added.anchor, added.strand, added.day)?;
                    // Identity reports the profile of a new anchor later, and never a thing.
                    if let Some(owner) = owner {
                        self.add_messages(owner, &added)?;
                    }
                    self.add_things(&added)?;
                }
            }
            FeedChange::Profiles { changes, members } => {
                let named = changes.iter().flat_map(|change| change.new.iter().chain(&change.old));
                let named: BTreeSet<IdentifierId> = named.copied().collect();
                for id in named.iter().chain(&members) {
                    self.touch(*id, FactSections::default());
                }
                for change in changes {
                    // It includes updates of its profiles.
                    let index = self.changes.len();
                    self.updated.extend(change.new.iter().map(|id| (*id, index)));
                    self.changes.push(of_profiles(self.context, change)?);
                }
                for member in members.into_iter().filter(|id| !named.contains(id)) {
                    if current_profile(self.context, member)? == Some(member) {
                        self.update(member, Vec::new(), None);
                    } else {
                        let old = vec![profile_id(member)];
                        self.changes.push(ChangeBody::new(old, Vec::new(), None));
                    }
                }
            }
            FeedChange::All(reason) => self.changes.push(everything(reason)),
        }
        Ok(())
    }

    fn add_messages(
        &mut self,
        owner: IdentifierId,
        added: &AddedInteractions,
    ) -> Result<(), Error> {
        let facts = self.new_facts(owner, added)?;
        if let Some(sections) = self.changed_sections(owner, facts)? {
            self.update(owner, sections, Some(ChangeCause::Message));
        }
        if self.consents.get(&owner) != Some(&Some(false)) {
            // Derived sections also read the times of statements.
            self.touch(owner, added.facts);
        }
        Ok(())
    }

    /// Adds the customers whom messages reach through the id of an order, a ticket or the like.
    fn add_things(&mut self, added: &AddedInteractions) -> Result<(), Error> {
        if added.facts.contains(FactSections::ONLY_ACTIVITY) {
            return Ok(());
        }
        for thing in self.context.things_behind(added.anchor, added.strand, added.day)? {
            if self.things.insert((thing, added.facts)) {
                for holder in self.context.holders_of(thing)? {
                    self.add_messages(holder, added)?;
                }
            }
        }
        Ok(())
    }

    fn touch(&mut self, profile: IdentifierId, facts: FactSections) {
        let known = self.touched.entry(profile).or_default();
        if !facts.contains(FactSections::ONLY_ACTIVITY) {
            *known = Some(known.unwrap_or_default().with(facts));
        }
    }

    /// The visible sections that interactions with these facts change. The list is empty if any can
    /// differ. None if the caller sees no change.
    fn changed_sections(
        &mut self,
        profile: IdentifierId,
        facts: FactSections,
    ) -> Result<Option<Vec<Section>>, Error> {
        let disclosure = &self.context.disclosure;
        if disclosure.needs_consent() {
            if facts.contains(FactSections::CONSENTS) {
                return Ok(Some(Vec::new()));
            }
            match self.has_consent(profile)? {
                Some(true) => {}
                Some(false) => return Ok(None),
                None => return Ok(Some(Vec::new())),
            }
        }
        let sections = self.visible_sections(facts);
        let has_events = facts.contains(FactSections::EVENTS);
        let is_visible = !sections.is_empty() || disclosure.may_show_interactions(has_events);
        Ok(is_visible.then_some(sections))
    }

    /// Whether a customer has granted the consent that the purpose needs. None if the profile
    /// cannot be read whole: any message can have made it too large, and so have hidden it.
    fn has_consent(&mut self, profile: IdentifierId) -> Result<Option<bool>, Error> {
        if let Some(known) = self.consents.get(&profile) {
            return Ok(*known);
        }
        let context = self.context;
        let read = || {
            let Some(view) = context.customer(profile)? else { return Ok(Some(false)) };
            let folded = context.fold_consents(&view)?;
            let has_consent = context.disclosure.has_consent(&folded.profile, true);
            Ok(is_complete(&view, &folded).then_some(has_consent))
        };
        let has_consent = budget::apart(context, &mut self.profiles_bytes, read)?.flatten();
        self.consents.insert(profile, has_consent);
        Ok(has_consent)
    }

    /// Adds an update of a profile. Without sections, any can differ.
    fn update(
        &mut self,
        profile: IdentifierId,
        sections: Vec<Section>,
        cause: Option<ChangeCause>,
    ) {
        let sections = Vec::from_iter(sections.iter().map(|section| section.as_str().to_owned()));
        let known = self.updated.get(&profile).map(|index| &mut self.changes[*index]);
        match known {
            // Any section can differ already.
            Some(known) if known.sections.is_empty() => {}
            Some(known) if sections.is_empty() => known.sections.clear(),
            Some(known) => {
                known.sections.extend(sections);
                known.sections.sort_unstable_by_key(|name| Section::parse(name));
                known.sections.dedup();
            }
            None => {
                let id = vec![profile_id(profile)];
                self.updated.insert(profile, self.changes.len());
                self.changes
                    .push(ChangeBody { sections, ..ChangeBody::new(id.clone(), id, cause) });
            }
        }
    }

    fn visible_sections(&self, facts: FactSections) -> Vec<Section> {
        let by_fact = BY_FACT.into_iter().filter(|(fact, _)| facts.contains(*fact));
        let sections = ALWAYS.into_iter().chain(by_fact.map(|(_, section)| section));
        let mut sections: Vec<Section> =
            sections.filter(|section| self.context.disclosure.shows(*section)).collect();
        sections.sort_unstable();
        sections
    }
}

/// A change of every profile.
fn everything(reason: AllChanged) -> ChangeBody {
    let cause = match reason {
        AllChanged::Rules(_) => Some(ChangeCause::Rules),
        AllChanged::OrderSources => Some(ChangeCause::OrderSources),
        AllChanged::TooMany => Some(ChangeCause::TooMany),
        // The API has no cause for these: no data has changed, only what a reader sees of it.
        AllChanged::Policy | AllChanged::ConsentPurposes => None,
    };
    ChangeBody { kind: ChangeKind::Everything, ..ChangeBody::new(Vec::new(), Vec::new(), cause) }
}

/// A change of profile ids.
fn of_profiles(context: &ReadContext<'_>, change: ProfileChange) -> Result<ChangeBody, Error> {
    let ids =
        |ids: BTreeSet<IdentifierId>| -> Vec<String> { ids.into_iter().map(profile_id).collect() };
    let (cause, fact, strand) = cause(change.cause);
    // Messages are evidence of the links of a customer.
    let sample_message_ids = match strand.filter(|_| context.disclosure.shows_links()) {
        Some(strand) => of_strand(context, strand)?,
        None => Vec::new(),
    };
    let body = ChangeBody::new(ids(change.old), ids(change.new), Some(cause));
    Ok(ChangeBody { fact, sample_message_ids, ..body })
}

/// The cause of a change as the API names it, with the id of its fact, or its anchor and strand.
pub fn cause(cause: Cause) -> (ChangeCause, Option<String>, Option<(IdentifierId, StrandId)>) {
    match cause {
        Cause::Strand(anchor, strand) => (ChangeCause::Message, None, Some((anchor, strand))),
        Cause::Retracted(anchor, strand) => (ChangeCause::Retraction, None, Some((anchor, strand))),
        Cause::Fact(fact) => (ChangeCause::Fact, Some(fact.to_string()), None),
        Cause::Undo(fact) => (ChangeCause::Undo, Some(fact.to_string()), None),
        Cause::Step => (ChangeCause::Step, None, None),
        Cause::Rules(_) => (ChangeCause::Rules, None, None),
    }
}

/// Sample messages of a strand.
fn of_strand(
    context: &ReadContext<'_>,
    (anchor, strand): (IdentifierId, StrandId),
) -> Result<Vec<String>, Error> {
    let (mut strands, mut sources) = (BTreeSet::new(), BTreeSet::new());
    for evidence in context.rows().evidence_of(anchor, strand, SOURCES_MAX)? {
        strands.insert((anchor, strand));
        sources.insert(evidence.source.clone());
    }
    sample_message_ids(context, &strands, &sources, SAMPLES_GIVEN_MAX)
}
