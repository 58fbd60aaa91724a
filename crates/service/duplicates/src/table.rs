//! The records of a workspace in memory, which follow the search index.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use acquaint_access::Workspace;
use acquaint_api::ErrorCode;
use acquaint_error::Error;
use acquaint_indexer::index_error;
use acquaint_matcher::{People, Record};
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_search::{Mirror, ProfileDocument};
use parking_lot::{Mutex, RwLock};

use crate::Duplicates;
use crate::duplicates::{WAIT_MAX, still_working};
use crate::survey::Latest;
use crate::values::Conventions;

/// The matcher of one workspace.
pub(crate) struct Table {
    pub(crate) workspace: WorkspaceId,
    pub(crate) conventions: Conventions,
    /// The epoch of the rules of names.
    epoch: u32,
    /// None after a failure, which leaves the records incomplete.
    mirror: Arc<tokio::sync::Mutex<Option<Mirror>>>,
    pub(crate) records: RwLock<Records>,
    /// The surveys of all values, and of those of servers.
    pub(crate) surveys: [Latest; 2],
    /// The time of the last request.
    pub(crate) used: Mutex<Instant>,
}

/// The profiles with a name, a birth date, an email or a number.
#[derive(Default)]
pub(crate) struct Records {
    pub(crate) people: People<ProfileId>,
    /// The records without the values of public keys, where there are such values.
    pub(crate) trusted: BTreeMap<ProfileId, Arc<Record>>,
    /// The number of changes so far.
    pub(crate) changes: u64,
}

impl Table {
    /// Takes the new state of a profile, and returns the number of records.
    fn set(&self, id: ProfileId, document: Option<&ProfileDocument>) -> usize {
        let values = document.map(|one| self.conventions.values(one)).unwrap_or_default();
        let record = (!values.is_empty())
            .then(|| self.conventions.record(&values))
            .filter(Record::is_personal);
        let trusted = record.as_ref().and_then(|_| self.conventions.trusted(&values)).map(Arc::new);
        let mut records = self.records.write();
        let before = records.trusted.remove(&id);
        let is_changed = records.people.set(id, record) || before != trusted;
        records.trusted.extend(trusted.map(|trusted| (id, trusted)));
        records.changes += u64::from(is_changed);
        records.people.count()
    }
}

impl Duplicates {
    /// The table of a workspace, as new as the search index.
    pub(crate) async fn table(
        self: &Arc<Self>,
        workspace: &Workspace,
    ) -> Result<Arc<Table>, Error> {
        self.search.require_search()?;
        let (_, serving) = self.local.serving(workspace)?;
        let epoch = serving.rules.partition.epoch;
        let table = {
            let mut tables = self.tables.lock();
            let known = tables.remove(&workspace.id).filter(|table| table.epoch == epoch);
            let table = known.unwrap_or_else(|| {
                Arc::new(Table {
                    workspace: workspace.id,
                    conventions: Conventions::new(
                        &self.local.config(),
                        workspace,
                        &serving.rules.rules.names,
                    ),
                    epoch,
                    mirror: Arc::new(Some(Mirror::default()).into()),
                    records: RwLock::default(),
                    surveys: Default::default(),
                    used: Mutex::new(Instant::now()),
                })
            });
            Arc::clone(tables.entry(workspace.id).or_insert(table))
        };
        *table.used.lock() = Instant::now();
        tokio::time::timeout(WAIT_MAX, self.refresh_table(&table))
            .await
            .map_err(|_| still_working())??;
        Ok(table)
    }

    /// Applies the changes of the search index. A failure drops the table.
    pub(crate) async fn refresh_table(self: &Arc<Self>, table: &Arc<Table>) -> Result<(), Error> {
        let mut held = Arc::clone(&table.mirror).lock_owned().await;
        if held.as_ref().is_some_and(|mirror| self.search.index().is_mirrored(mirror)) {
            return Ok(());
        }
        let table = Arc::clone(table);
        let refresh = move |duplicates: &Arc<Self>| {
            let followed = held.take().ok_or_else(|| duplicates.table_failure(&table));
            let followed = followed.and_then(|mirror| duplicates.follow_index(&table, mirror));
            *held = Some(followed.inspect_err(|_| duplicates.drop_table(&table))?);
            Ok(())
        };
        self.local.run_blocking(self, refresh).await?
    }

    fn follow_index(&self, table: &Table, mut mirror: Mirror) -> Result<Mirror, Error> {
        let limit = self.local.config().search.match_profiles_max;
        let is_complete = self
            .search
            .index()
            .follow(&mut mirror, table.workspace, |id, document| {
                table.set(id, document) <= limit && !self.local.is_stopping()
            })
            .map_err(index_error)?;
        if is_complete { Ok(mirror) } else { Err(self.table_failure(table)) }
    }

    fn table_failure(&self, table: &Table) -> Error {
        let limit = self.local.config().search.match_profiles_max;
        if table.records.read().people.count() <= limit {
            return still_working();
        }
        let message =
            format!("the number of profiles exceeds limit {limit} (`search.match_profiles_max`)");
        Error::refused(ErrorCode::TooLarge, message)
    }

    pub(crate) fn drop_table(&self, table: &Arc<Table>) {
        self.tables.lock().retain(|_, other| !Arc::ptr_eq(table, other));
    }
}
