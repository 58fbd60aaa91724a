//! The requests about erasures.

mod claimants;
pub(crate) mod eraser;
mod exceptions;
mod extent;
pub(crate) mod facts;
mod found;
mod holders;
mod kept;
mod mention;
pub(crate) mod plan;
pub(crate) mod progress;
pub(crate) mod receipt;
mod removal;
mod revoked;
mod search;
mod stored;
mod survey;
mod traces;
mod turns;

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope, Trail, now};
use acquaint_api::erasure::{
    ErasedIdentifierBody, ErasureBody, ErasureMode, ErasurePreviewBody, ErasureRequest,
    ErasureStatus, ErasuresBody, ErasuresQuery,
};
use acquaint_api::limits::{ERASURE_ID_BYTES_MAX, ERASURE_KEYS_MAX};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{ReadContext, page_size, profile_key};
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId, WorkspaceId};
use acquaint_storage::row::{ErasureProgress, ErasureRow};
use acquaint_storage::{Key, NameHash, Read};

use self::plan::Person;
use self::progress::Scrubs;
use self::receipt::Receipts;
use self::stored::CHANGE_ATTEMPTS;
use crate::Lifecycle;

/// The default and the largest number of receipts in a page.
const PAGE: (usize, usize) = (100, 1_000);
/// The time after a removal in which a receipt waits for the search index of its node.
const RECENT_MS: i64 = 60_000;

impl Lifecycle {
    /// The preview of an erasure.
    pub async fn preview_erasure(
        self: &Arc<Self>,
        caller: &Caller,
        request: &ErasureRequest,
    ) -> Result<ErasurePreviewBody, Error> {
        let (keys, ids) = self.keys_of(caller, request)?;
        let operation = Action::PreviewErasure.on("").about(ids);
        let workspace = self.local.workspace(caller.workspace)?;
        let reader = without_reason(caller);
        let find = |trail| self.person(caller, keys, trail);
        let person = self.audit.recorded_read(&reader, &workspace, operation, find).await?;
        let Person { plan, names, unknown, lacks_revoked, time, claimants, .. } = person;
        let forgets = request.mode == ErasureMode::Forget
            || plan.own.values().any(|own| !own.is_suppressible);
        let mut exceptions = Vec::from_iter(claimants::exceptions(&claimants));
        exceptions.extend(exceptions::of_plan(&plan, forgets, &workspace.namespaces));
        exceptions.extend(exceptions::of_preview(lacks_revoked));
        exceptions.extend(exceptions::of_model(workspace.id, &self.local.store().view())?);
        let may_read = caller.scopes.contains(&Scope::ProfilesRead) && caller.purposes.is_empty();
        let safeguards = self.preview_safeguards(caller, (plan.clone(), time), may_read).await?;
        let mut names = Vec::from_iter(names.into_iter().filter(|_| may_read));
        names.sort_by(|(_, one), (_, other)| one.cmp(other));
        let identifiers = names.into_iter().map(|(id, (_, name))| ErasedIdentifierBody {
            key: name.to_string(),
            mode: plan
                .own
                .get(&id)
                .map(|own| if own.is_suppressible { request.mode } else { ErasureMode::Forget }),
            has_fact: plan
                .survey
                .kept
                .get(&workspace.common_id(&name))
                .is_some_and(|kept| kept.has_fact),
        });
        Ok(ErasurePreviewBody {
            profiles: plan.profiles.iter().map(|id| ProfileId(*id).to_string()).collect(),
            identifiers: identifiers.collect(),
            unknown,
            counts: receipt::counts(&plan),
            exceptions,
            safeguards,
        })
    }

    /// Begins an erasure. A repeated request returns its receipt.
    pub async fn erase(
        self: &Arc<Self>,
        caller: &Caller,
        id: &str,
        request: &ErasureRequest,
    ) -> Result<ErasureBody, Error> {
        check_id(id)?;
        let ((keys, ids), workspace) = (self.keys_of(caller, request)?, caller.workspace);
        let suppresses = request.mode == ErasureMode::Suppress;
        let operation = Action::Erase.on(id).about(ids.clone());
        let begin = async {
            self.local.check_space()?;
            if self.stored(workspace, id).await?.is_none() {
                // Its time decides for ever which messages are from before it.
                self.local.clock().check("begin an erasure")?;
                let Person { plan, time, claimants, .. } = self.person(caller, keys, None).await?;
                let row = ErasureRow {
                    workspace,
                    id: id.to_owned(),
                    revision: 0,
                    keys: ids.clone(),
                    suppresses,
                    time,
                    lifted: None,
                    plan,
                    is_planned: false,
                    progress: ErasureProgress { claimants, ..ErasureProgress::default() },
                };
                // If another request with this id came first, the two are compared.
                self.save(&mut [row]).await?;
            }
            let row = self.existing(workspace, id).await?;
            if (&row.keys, row.suppresses) != (&ids, suppresses) {
                let message = format!("erasure {id} has other keys or another mode: use a new id");
                return Err(Error::refused(ErrorCode::ErasureConflict, message));
            }
            self.receipt(row).await
        };
        self.audit.audited_change(&without_reason(caller), operation, Box::pin(begin)).await
    }

    /// The receipt of an erasure. Unless it is pending, this node no longer shows the person.
    pub async fn erasure(
        self: &Arc<Self>,
        caller: &Caller,
        id: &str,
    ) -> Result<ErasureBody, Error> {
        check_id(id)?;
        let read = async { self.receipt(self.existing(caller.workspace, id).await?).await };
        self.audit.audited_read(&without_reason(caller), Action::ReadErasures.on(id), read).await
    }

    /// A page of receipts, newest first.
    pub async fn erasures(
        self: &Arc<Self>,
        caller: &Caller,
        query: &ErasuresQuery,
    ) -> Result<ErasuresBody, Error> {
        let (workspace, limit) = (caller.workspace, page_size(query.limit, PAGE.0, PAGE.1)?);
        let read = async {
            self.local.barrier().await?;
            let mut end = None;
            if let Some(id) = &query.page {
                end = Some((
                    self.stored(workspace, id).await?.ok_or_else(Error::unknown_page)?.time,
                    NameHash::of(id),
                ));
            }
            let scrubs = Scrubs::read(&self.local.store().view())?;
            // As in a receipt, a scrub counts before the leader has recorded it.
            let with_scrubs = |progress: &ErasureProgress| {
                let mut progress = progress.clone();
                scrubs.apply(&mut progress);
                receipt::status(&progress)
            };
            let keys = self.local.workspaces().erasures().read(workspace, |own| {
                let status =
                    |place| own.open.get(&place).map_or(ErasureStatus::Completed, with_scrubs);
                let places = own
                    .before(end)
                    .filter(|place| query.status.is_none_or(|wanted| wanted == status(*place)));
                Vec::from_iter(places.take(limit + 1).map(|(_, id)| Key::Erasure { workspace, id }))
            });
            let keys = keys.unwrap_or_default();
            self.reads.read_for_write(caller, move |context| page(context, &keys, limit)).await
        };
        self.audit.audited_read(&without_reason(caller), Action::ReadErasures, read).await
    }

    /// Ends the suppression of an erasure, which then has the effect of the mode `forget`.
    pub async fn lift_suppression(
        self: &Arc<Self>,
        caller: &Caller,
        id: &str,
    ) -> Result<ErasureBody, Error> {
        check_id(id)?;
        let conflict = |why| {
            Error::refused(ErrorCode::ErasureConflict, format!("cannot lift erasure {id}: {why}"))
        };
        let lift = async {
            for _ in 0..CHANGE_ATTEMPTS {
                let row = self.existing(caller.workspace, id).await?;
                if !row.suppresses {
                    return Err(conflict("its mode is `forget`"));
                } else if row.lifted.is_some() {
                    self.fence(row.workspace, std::slice::from_ref(&row)).await?;
                    return self.receipt(row).await;
                } else if row.progress.answers.is_none() {
                    return Err(conflict("it is still pending"));
                }
                self.save(&mut [ErasureRow { lifted: Some(now()), ..row }]).await?;
            }
            Err(conflict("it keeps changing; repeat the request"))
        };
        self.audit
            .audited_change(&without_reason(caller), Action::LiftSuppression.on(id), Box::pin(lift))
            .await
    }

    /// The keys of a request, and the ids of the valid ones. The plan refuses the others.
    fn keys_of(
        &self,
        caller: &Caller,
        request: &ErasureRequest,
    ) -> Result<(Vec<ProfileKey>, BTreeSet<IdentifierId>), Error> {
        if !(1..=ERASURE_KEYS_MAX).contains(&request.keys.len()) {
            let message = format!("`keys` must have 1 to {ERASURE_KEYS_MAX} keys of one person");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let workspace = self.local.workspace(caller.workspace)?;
        let keys =
            request.keys.iter().map(|key| profile_key(key)).collect::<Result<Vec<_>, _>>()?;
        let ids = keys.iter().filter_map(|key| workspace.identifier_id(key)).collect();
        Ok((keys, ids))
    }

    async fn person(
        &self,
        caller: &Caller,
        keys: Vec<ProfileKey>,
        trail: Option<Trail>,
    ) -> Result<Person, Error> {
        self.local.catch_up().await?;
        let read = self.reads.read_everything(caller, trail, move |context| {
            let mut person = Person::of(context, &keys)?;
            survey::of_request(context, &mut person)?;
            Ok(person)
        });
        read.await
    }

    async fn stored(&self, workspace: WorkspaceId, id: &str) -> Result<Option<ErasureRow>, Error> {
        self.local.barrier().await?;
        let key = Key::Erasure { workspace, id: NameHash::of(id) };
        self.local.read_rows(move |view| view.get(&key)).await
    }

    async fn existing(&self, workspace: WorkspaceId, id: &str) -> Result<ErasureRow, Error> {
        let unknown =
            || Error::refused(ErrorCode::ErasureNotFound, format!("unknown erasure {id}"));
        self.stored(workspace, id).await?.ok_or_else(unknown)
    }

    async fn receipt(&self, row: ErasureRow) -> Result<ErasureBody, Error> {
        let removed = row.progress.answers.max(row.progress.searched());
        if removed.is_some_and(|done| now().0 - done.0 < RECENT_MS) {
            self.local.barrier().await?;
            self.wait_for_search().await;
        }
        self.read(row.workspace, |context| Receipts::new(context)?.of(row)).await
    }
}

fn page(context: &ReadContext<'_>, keys: &[Key], limit: usize) -> Result<ErasuresBody, Error> {
    let (receipts, mut erasures) = (Receipts::new(context)?, Vec::new());
    for key in keys.iter().take(limit) {
        erasures.extend(context.view.get(key)?.map(|row| receipts.of(row)).transpose()?);
    }
    let next = erasures.last().filter(|_| keys.len() > limit).map(|last| last.id.clone());
    Ok(ErasuresBody { erasures, next, public_key: receipts.public_key() })
}

/// A reason can name the person, and would outlive the erasure in the audit log.
fn without_reason(caller: &Caller) -> Caller {
    Caller { reason: String::new(), ..caller.clone() }
}

fn check_id(id: &str) -> Result<(), Error> {
    let is_valid = id.len() <= ERASURE_ID_BYTES_MAX
        && id.starts_with(|first: char| first.is_ascii_alphanumeric())
        && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
        && !["preview", "scrub"].contains(&id);
    if is_valid {
        return Ok(());
    }
    let message = format!(
        "invalid erasure id: expected up to {ERASURE_ID_BYTES_MAX} letters, digits, `.`, `_` or `-` \
         that begin with a letter or digit, and neither `preview` nor `scrub`"
    );
    Err(Error::refused(ErrorCode::InvalidRequest, message))
}
