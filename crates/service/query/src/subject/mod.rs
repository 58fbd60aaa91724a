//! Subject access: all that is held on one person, and nothing of anybody else.
//!
//! ```text
//! key ─► Person: profile, parts, facts ─► JSON of each item ─► Others remove ─► Document
//! ```
//!
//! - All items come from one view, and only one is in memory at a time.
//! - The profile is folded from the exported parts, so it reveals nothing that is left out.

mod document;
mod others;
mod page;
mod person;

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure, Operation, Scope, now};
use acquaint_api::ProfileKey;
use acquaint_api::profiles::{
    SubjectAccessBody, SubjectFactBody, SubjectQuery, SubjectSourceBody, SubjectSummaryBody,
    SubjectTransitionBody,
};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_storage::KeyRange;
use acquaint_storage::row::TransitionsRow;
use bytes::Bytes;
use tokio::sync::mpsc::Receiver;
use tokio::sync::oneshot;

use self::document::{Document, Section};
use self::others::Others;
use self::person::{Person, for_each_interaction, for_each_row, named};
use crate::export::chunks::{Chunks, Ended};
use crate::query::AUDIT_FLUSH_TIMEOUT;
use crate::render::{self, ExperienceJson, ProfileJson};
use crate::threads::names_sharers;
use crate::{
    AuditFilters, Depth, ExperienceFields, LookupOptions, Query, ReadContext, audit, facts,
};

const WITHOUT_AUDIT: &str =
    "The uses of the data are not listed: the token of this export lacks the scope audit:read.";
const TRUNCATED: &str = "The person has more than 4,096 identifiers. The interactions of the \
    further ones are only in the export of the workspace.";
const INFERRED: &str = "Activity that is only presumed to be yours, such as on a shared device, \
    is left out, because it can be that of another person.";

impl Query {
    /// All that is held on a person after all acknowledged writes, sent as by `export`.
    pub async fn export_subject(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        query: SubjectQuery,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        Disclosure::to(caller, &workspace)?.require_everything("all data of a person")?;
        // If it fails, the older records are still there.
        let _ = tokio::time::timeout(AUDIT_FLUSH_TIMEOUT, self.audit.flush()).await;
        self.local.catch_up().await?;
        let operation = Operation::from(Action::ExportSubject).about(workspace.identifier_id(&key));
        let (with_audit, names) = (caller.may(Scope::AuditRead), names_sharers(caller));
        let (find, found) = oneshot::channel();
        let write = move |context: ReadContext<'_>, mut chunks: Chunks<'_>| {
            let context = &context.naming_sharers(names);
            let person = &Person::find(context, &key, query.inferred)?;
            let others = Others::of(context, person)?;
            // This fails only if the request is gone.
            let _ = find.send(());
            let done = Document::begin(&mut chunks, &others, query.format).and_then(|document| {
                Export { context, person, others: &others, document }.write(with_audit)
            });
            chunks.end(done)
        };
        let mut chunks = self.stream(caller, operation, self.export_times(), write).await?;
        // An unknown or shared key is an error of the request, not one within its response.
        if found.await.is_err() {
            chunks.recv().await.transpose()?;
        }
        Ok(chunks)
    }
}

struct Export<'a, 'c> {
    context: &'a ReadContext<'a>,
    person: &'a Person,
    others: &'a Others<'a>,
    document: Document<'a, 'c>,
}

impl Export<'_, '_> {
    fn write(mut self, with_audit: bool) -> Result<(), Ended> {
        let Person { view, left_out, .. } = self.person;
        if let Some(view) = view {
            self.profile(view)?;
        }
        let interactions = self.interactions()?;
        self.facts()?;
        self.transitions()?;
        self.document.section(Section::Accesses)?;
        if with_audit {
            self.accesses()?;
        }
        let is_truncated = view.as_ref().is_some_and(|view| view.truncated);
        let omissions =
            [(*left_out > 0, INFERRED), (is_truncated, TRUNCATED), (!with_audit, WITHOUT_AUDIT)];
        let omissions = omissions.iter().filter(|(applies, _)| *applies);
        self.document.end(&SubjectSummaryBody {
            interactions,
            inferred_left_out: *left_out,
            omissions: omissions.map(|(_, text)| text.to_string()).collect(),
        })
    }

    fn profile(&mut self, view: &ProfileView) -> Result<(), Ended> {
        let (context, at) = (self.context, now());
        let (folded, disclosed) = (&context.fold(view)?, &context.disclosed_apart());
        let experience =
            ExperienceFields { segments: true, measures: true, stage: true, emotion: true };
        let options = &LookupOptions { story: true, experience, ..LookupOptions::default() };
        let told = context.story(view, folded, disclosed, Depth::Recent)?;
        self.document.section(Section::Profile)?;
        self.document.item(&ProfileJson {
            context,
            disclosed,
            view,
            folded,
            options,
            at,
            story: Some(render::story::recent(told, disclosed, at)),
            experience: ExperienceJson::of(context, disclosed, view, folded, options, at)?,
            interactions: None,
            interactions_truncated: false,
            withheld: Vec::new(),
        })
    }

    /// Writes the interactions and their sources, and returns their number.
    fn interactions(&mut self) -> Result<u64, Ended> {
        let (disclosed, mut sources) = (self.context.disclosed_apart(), BTreeMap::new());
        self.document.section(Section::Interactions)?;
        for_each_interaction(self.context, &self.person.parts, |one| {
            *sources.entry(one.source.clone()).or_insert(0) += 1;
            self.document.item(&render::interaction(&disclosed, one)?)
        })?;
        self.document.section(Section::Sources)?;
        let count = sources.values().sum();
        for (name, interactions) in sources {
            self.document.item(&SubjectSourceBody { name, interactions })?;
        }
        Ok(count)
    }

    fn facts(&mut self) -> Result<(), Ended> {
        self.document.section(Section::Facts)?;
        for row in &self.person.facts {
            let fact = facts::body(self.context, row)?;
            let is_own = named(row).iter().all(|one| !self.others.have(one));
            self.document.item(&SubjectFactBody {
                time: fact.time,
                statement: fact.statement,
                reason: is_own.then_some(fact.reason),
                undone: row.undone.is_some(),
            })?;
        }
        Ok(())
    }

    fn transitions(&mut self) -> Result<(), Ended> {
        let workspace = self.context.workspace;
        self.document.section(Section::Transitions)?;
        for_each_row(self.context, &KeyRange::transitions(workspace.id), |row: TransitionsRow| {
            let own = row.customers.iter().filter(|one| self.person.ids.contains(&one.profile));
            own.flat_map(|one| &one.transitions).try_for_each(|transition| {
                let mut segments = workspace.experience.row.segments.iter();
                let segment = segments.find(|(_, segment)| segment.id == transition.segment);
                self.document.item(&SubjectTransitionBody {
                    time: row.time.to_string(),
                    segment: segment.map(|(name, _)| name.clone()),
                    member: transition.is_member,
                })
            })
        })
    }

    fn accesses(&mut self) -> Result<(), Ended> {
        let ids = &self.person.ids;
        let parts: Vec<_> = ids.iter().copied().map(audit::Part::Customer).collect();
        audit::for_each(self.context, &parts, &AuditFilters::default(), |time, row| {
            let has_reason = !row.reason.is_empty() && row.customers.is_subset(ids);
            let (time, reason) = (time.to_string(), has_reason.then_some(row.reason));
            self.document.item(&SubjectAccessBody { time, action: row.action, reason })
        })
    }
}
