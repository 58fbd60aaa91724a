//! The changes of segments, computed traits and accounts, beside those of stored data.
//!
//! | cause | found by |
//! |---|---|
//! | a message of the customer, or a step of one of their things | the feed |
//! | a change of one of their accounts | the journal of the evaluator |
//! | a definition | its hash in the cursor |
//!
//! Nothing is evaluated here, so a change says only that a section may differ.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::changes::{
    ChangeBody, ChangeCursor, ChangeKind, ChangesBody, ChangesQuery, DerivedSections,
};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_experience_rows::accounts::{AccountRows, Affiliation, MemberRow, Table, member_of};
use acquaint_experience_rows::customers::Rows;
use acquaint_experience_rows::{HasExperience, decode};
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::reading::Data;
use acquaint_storage::row::FactSections;
use futures::future::BoxFuture;

use crate::{Changes, ChangesPage, Listed, Touched, Wait, expired, feed_cursor};

/// The members of accounts that one page reads. With more, every customer has changed.
const MEMBERS_MAX: usize = 10_000;

/// The progress of the evaluator in a workspace.
pub struct DerivedProgress {
    /// Its rows have all changes up to this cursor. None while they are being built.
    pub complete: Option<FeedCursor>,
    /// Whether they lack nothing from before the request that a page would name.
    pub is_current: bool,
}

/// One read of a page.
struct Request {
    sections: DerivedSections,
    cursor: Option<ChangeCursor>,
    limit: usize,
    has_details: bool,
    progress: DerivedProgress,
}

impl Changes {
    /// Like [`list`](Self::list), with the derived sections of the query. `progress` is asked
    /// before each read.
    pub async fn list_derived<'a>(
        self: &Arc<Self>,
        caller: &Caller,
        query: &ChangesQuery,
        progress: impl Fn() -> BoxFuture<'a, Result<DerivedProgress, Error>>,
    ) -> Result<ChangesBody, Error> {
        let mut cursor = query.cursor.clone();
        let limit = self.check_changes(cursor.as_ref(), query.limit, query.wait_seconds)?;
        self.local.replica().wait_feed(self.local.wait_max()).await?;
        let mut wait = Wait::begin(self, caller, query.wait_seconds);
        let sections = query.derived;
        let has_details = caller.may(Scope::Export);
        loop {
            let is_first = cursor.is_none();
            let request =
                Request { sections, cursor, limit, has_details, progress: progress().await? };
            let changes = Arc::clone(self);
            let read = move |context: &ReadContext<'_>| {
                context.count_json(request.read(&changes, context)?)
            };
            let page = self.reads.read(caller, Action::ReadChanges, read).await?;
            if is_first || !page.changes.is_empty() || page.more || !wait.for_news(self).await {
                return Ok(page);
            }
            cursor = Some(page.cursor);
        }
    }

    /// A hash of all settings that can change a response without a change in the feed.
    fn definitions_hash(&self, context: &ReadContext<'_>) -> u64 {
        let defaults = self.local.default_preferences(context.workspace.id);
        let defaults = Vec::from_iter(defaults.iter().map(|(topic, one)| (topic, one.to_string())));
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        hasher.hash_one((context.workspace.settings_hash, defaults))
    }
}

impl Request {
    fn read(&self, changes: &Changes, context: &ReadContext<'_>) -> Result<ChangesBody, Error> {
        let workspace = context.workspace;
        let definitions = changes.definitions_hash(context);
        let store = context.derived.and_then(|derived| derived.store());
        let rows = store.as_ref().map(|store| Rows { view: store.view(), workspace: workspace.id });
        let complete = self.progress.complete.as_ref().filter(|_| rows.is_some());
        let known = self.cursor.as_ref().and_then(|cursor| cursor.derived.as_ref());
        let known = known.filter(|(hash, _)| *hash == definitions);

        let (Some(cursor), Some((_, accounts))) = (&self.cursor, known) else {
            // The reader has nothing, or reads all customers again. Earlier changes do not matter.
            let end = changes.local.replica().feed.end(&context.view)?;
            let page = ChangesPage { cursor: end, ..ChangesPage::default() };
            let mut named = Named::new(&page);
            named.is_everything = self.cursor.is_some();
            let accounts = complete.cloned().unwrap_or_default();
            return Ok(named.finish(changes, page, (definitions, &accounts)));
        };
        let from = feed_cursor(&cursor.groups)?;
        let mut accounts = feed_cursor(accounts)?;
        let listed = Listed { has_details: self.has_details, ..Listed::new(context) };
        let read = listed.read(&changes.local.replica().feed, &from, self.limit)?;
        let (mut page, touched) = read.ok_or_else(expired)?;
        page.more |= !self.progress.is_current;

        let visible = self.visible(context);
        let mut named = Named::new(&page);
        let rows = rows.as_ref().map(|rows| AccountRows { view: &rows.view, workspace });
        let mut changed = named.add_touched(rows, touched, visible)?;
        // An entry can be ahead of the evaluator. It is repeated only when that has moved on.
        if let Some((rows, complete)) =
            rows.zip(complete).filter(|(_, own)| !accounts.includes(own))
        {
            named.add_journal(context, rows, &accounts, visible, &mut changed)?;
            accounts.advance(complete);
        }
        rows.map(|rows| named.add_members(context, rows, changed)).transpose()?;
        Ok(named.finish(changes, page, (definitions, &accounts)))
    }

    /// The requested sections of which the caller can see anything.
    fn visible(&self, context: &ReadContext<'_>) -> DerivedSections {
        let experience = context.workspace.experience();
        let disclosure = &context.disclosure;
        let mut visible = self.sections;
        let mut computed = experience.definitions.computed().keys();
        visible.segments &=
            experience.enabled().any(|(name, _)| experience.shows(name, disclosure));
        visible.computed &= computed.any(|name| experience.shows_computed(name, disclosure));
        visible.accounts &= disclosure.shows_data(&[Data::Groups]);
        visible
    }
}

/// The sections that can differ for all members of an account, by its pseudonym.
type ChangedAccounts = BTreeMap<Vec<u8>, DerivedSections>;

/// The changes of a page with their derived sections.
struct Named {
    changes: Vec<ChangeBody>,
    /// The index of the last change of each new profile id.
    places: BTreeMap<String, usize>,
    is_everything: bool,
}

impl Named {
    fn new(page: &ChangesPage) -> Self {
        let changes = page.changes.clone();
        let places = changes.iter().enumerate().flat_map(|(place, change)| {
            change.old.iter().chain(&change.new).map(move |id| (id.clone(), place))
        });
        Self { places: places.collect(), changes, is_everything: false }
    }

    fn add(&mut self, profile: IdentifierId, sections: DerivedSections) {
        if sections.is_empty() {
            return;
        }
        let id = profile_id(profile);
        let Some(&place) = self.places.get(&id) else {
            let ids = vec![id.clone()];
            let mut change = ChangeBody::new(ids.clone(), ids, None);
            change.sections.extend(sections.names().map(str::to_owned));
            self.places.insert(id, self.changes.len());
            return self.changes.push(change);
        };
        let known = &mut self.changes[place].sections;
        for name in sections.names() {
            // A change without sections stands for all of them.
            if !known.is_empty() && known.iter().all(|one| one != name) {
                known.push(name.to_owned());
            }
        }
    }

    /// Adds the customers with changes of their own. Returns the accounts that show these changes.
    fn add_touched(
        &mut self,
        rows: Option<AccountRows<'_>>,
        touched: Touched,
        visible: DerivedSections,
    ) -> Result<ChangedAccounts, Error> {
        let mut changed = ChangedAccounts::new();
        let rows = rows.filter(|_| visible.accounts);
        for (id, facts) in touched {
            let stored = rows.map(|rows| rows.get::<Affiliation>(Table::Affiliations, &id.0));
            let ties = stored.transpose()?.flatten().map(|own| own.ties.all.accounts);
            let mut own = visible;
            own.accounts &=
                ties.is_some() || facts.is_some_and(|all| all.contains(FactSections::GROUPS));
            self.add(id, own);
            // Colleagues see the name and the open matters, which no routine event changes.
            if let Some((rows, ties)) = rows.zip(ties).filter(|_| facts.is_some()) {
                for (account, _) in ties.iter().filter(|(_, tie)| tie.since.is_some()) {
                    changed.entry(rows.pseudonym(account)).or_default().accounts = true;
                }
            }
        }
        Ok(changed)
    }

    /// Adds the accounts that the evaluator has changed after a cursor.
    fn add_journal(
        &mut self,
        context: &ReadContext<'_>,
        rows: AccountRows<'_>,
        after: &FeedCursor,
        visible: DerivedSections,
        changed: &mut ChangedAccounts,
    ) -> Result<(), Error> {
        let has_segments = visible.segments
            && context.disclosure.shows_data(&[Data::Groups])
            && !context.workspace.experience().definitions.account_traits().is_empty();
        if !has_segments && !visible.accounts {
            return Ok(());
        }
        let entries = rows.changes_after(after)?;
        self.is_everything |= entries.is_none();
        for entry in entries.into_iter().flatten() {
            let sections = changed.entry(entry.account).or_default();
            sections.segments |= has_segments && entry.is_watched;
            sections.accounts |= visible.accounts;
        }
        Ok(())
    }

    fn add_members(
        &mut self,
        context: &ReadContext<'_>,
        rows: AccountRows<'_>,
        changed: ChangedAccounts,
    ) -> Result<(), Error> {
        let consent = context.disclosure.consent();
        let mut members = 0;
        for (account, sections) in changed.into_iter().filter(|(_, own)| !own.is_empty()) {
            if self.is_everything {
                break;
            }
            rows.scan(&rows.key(Table::Members, &account), &[], |key, value| {
                let granted = consent.map(|_| decode::<MemberRow>(value)).transpose()?;
                if granted.zip(consent).is_none_or(|(row, one)| {
                    row.consents.iter().any(|own| acquaint_profile::same_purpose(own, one))
                }) {
                    self.add(member_of(key)?, sections);
                }
                members += 1;
                self.is_everything |= members > MEMBERS_MAX;
                Ok(!self.is_everything)
            })?;
        }
        Ok(())
    }

    fn finish(
        self,
        changes: &Changes,
        page: ChangesPage,
        (definitions, accounts): (u64, &FeedCursor),
    ) -> ChangesBody {
        let mut body = changes.body(page);
        body.changes = self.changes;
        if self.is_everything {
            let none = ChangeBody::new(Vec::new(), Vec::new(), None);
            body.changes = vec![ChangeBody { kind: ChangeKind::Everything, ..none }];
        }
        let accounts = accounts.groups().map(|(group, index)| (group.number(), index));
        let accounts = BTreeMap::from_iter(accounts);
        // The causes of the named accounts can be later than the end of the page.
        for (group, index) in &mut body.position.groups {
            *index = accounts.get(group).copied().unwrap_or(0).max(*index);
        }
        body.cursor.derived = Some((definitions, accounts));
        body
    }
}
