//! Subject access: all that is held on one person, and nothing of anybody else.
//!
//! ```text
//! key ─► Person: profile, parts, facts ─► JSON of each item ─► Others remove ─► Document
//! ```
//!
//! - All items come from one view, and only one is in memory at a time.
//! - The profile is folded from the exported parts, so it reveals nothing that is left out.

mod document;
mod elsewhere;
mod others;
mod page;
mod person;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Disclosure, Operation, Scope, now};
use acquaint_api::ProfileKey;
use acquaint_api::profiles::{
    SubjectAccessBody, SubjectFactBody, SubjectQuery, SubjectSourceBody, SubjectSummaryBody,
    SubjectTransitionBody,
};
use acquaint_customer_view::{Claimants, Depth, ReadContext, names_sharers, profile_id};
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use acquaint_identity::ProfileView;
use acquaint_profile::{Interaction, Timestamp};
use acquaint_query::render::{self, ExperienceJson, ProfileJson};
use acquaint_query::{AuditFilters, ExperienceFields, LookupOptions};
use acquaint_storage::row::{ExperienceRow, InteractionRow, TransitionsRow};
use acquaint_storage::{KeyRange, Read};
use bytes::Bytes;
use tokio::sync::mpsc::Receiver;
use tokio::sync::oneshot;

use self::document::{Document, Section};
use self::others::Others;
use self::person::{Person, for_each_row, named};
pub(crate) use self::person::{for_each_interaction, vertex};
use crate::export::chunks::{Chunks, Ended, SILENCE_MAX};
use crate::reports::AUDIT_FLUSH_TIMEOUT;
use crate::{Reports, audit, facts};

/// The longest wait for the person before the response begins. The first space comes after it.
const RESPONSE_WAIT: Duration = SILENCE_MAX.saturating_sub(Duration::from_secs(1));

const WITHOUT_AUDIT: &str =
    "The uses of the data are not listed: the token of this export lacks the scope audit:read.";
const TRUNCATED: &str = "The person has more than 4,096 identifiers. The interactions of the \
    further ones are only in the export of the workspace.";
const INFERRED: &str = "Activity that is only presumed to be yours, such as on a shared device, \
    is left out, because it can be that of another person.";
const AS_GUEST: &str = "This includes activity without a login that has your email address only \
    among its properties, such as an order as a guest.";
const MENTIONS: &str = "Records of other or unknown people have your email address or phone number \
    among their properties or in a text. They are left out.";
const UNATTRIBUTED: &str = "An address or number in your records is shared with others, or our \
    staff has blocked it. Records and decisions that name only this one are left out.";

impl Reports {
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
        let subject = key.clone();
        // The export itself reports why a key names no customer.
        let note = move |context: &ReadContext<'_>| Ok(context.subject(&subject).is_ok());
        self.reads.read_within(caller, operation, u64::MAX, note).await?;
        let (with_audit, names) = (caller.may(Scope::AuditRead), names_sharers(caller));
        let (find, found) = oneshot::channel();
        let write = move |context: ReadContext<'_>, mut chunks: Chunks<'_>| {
            let context = &context.naming_sharers(names);
            let person = &Person::find(context, &chunks, &key, query.inferred)?;
            let others = Others::of(context, person)?;
            // This fails only if the request is gone.
            let _ = find.send(());
            let zone = render::time_zone::zone(context).clone();
            let done =
                Document::begin(&mut chunks, &others, query.format, zone).and_then(|document| {
                    let (others, with_inferred) = (&others, query.inferred);
                    Export { context, person, others, document, with_inferred }.write(with_audit)
                });
            chunks.end(done)
        };
        let mut chunks = self.stream_recorded(caller, self.export_times(), write).await?;
        // An unknown or shared key is an error of the request, not one within its response. The
        // search of a large workspace takes longer than a request may, so its response begins
        // first.
        if let Ok(Err(_)) = tokio::time::timeout(RESPONSE_WAIT, found).await {
            chunks.recv().await.transpose()?;
        }
        Ok(chunks)
    }
}

/// The omission of the profiles that may be the person too.
fn claimed(claimants: &Claimants) -> Option<String> {
    let mut ids = Vec::from_iter(claimants.ids.iter().copied().map(profile_id));
    ids.extend(claimants.has_more.then(|| "and more".to_owned()));
    (!ids.is_empty()).then(|| {
        format!(
            "A page has connected you with other profiles, without proof that they are you. \
             Their records are left out: {}.",
            ids.join(", ")
        )
    })
}

struct Export<'a, 'c> {
    context: &'a ReadContext<'a>,
    person: &'a Person,
    others: &'a Others<'a>,
    document: Document<'a, 'c>,
    with_inferred: bool,
}

impl Export<'_, '_> {
    fn write(mut self, with_audit: bool) -> Result<(), Ended> {
        let Person { view, left_out, elsewhere, claimants, .. } = self.person;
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
        let omissions = [
            (*left_out > 0, INFERRED),
            (!self.with_inferred && !elsewhere.as_guest.is_empty(), AS_GUEST),
            (elsewhere.has_mentions, MENTIONS),
            (self.others.has_unattributed, UNATTRIBUTED),
            (is_truncated, TRUNCATED),
            (!with_audit, WITHOUT_AUDIT),
        ];
        let omissions = omissions.iter().filter(|(applies, _)| *applies);
        let omissions = omissions.map(|(_, text)| text.to_string());
        self.document.end(&SubjectSummaryBody {
            interactions,
            inferred_left_out: *left_out,
            omissions: claimed(claimants).into_iter().chain(omissions).collect(),
        })
    }

    fn profile(&mut self, view: &ProfileView) -> Result<(), Ended> {
        let (context, at) = (self.context, now());
        let (folded, disclosed) = (&context.fold(view)?, &context.disclosed_apart());
        let is_defined = !context.workspace.experience().definitions.computed().is_empty();
        let experience = ExperienceFields::own(is_defined);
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
            story: Some(render::story::recent(
                told,
                disclosed,
                at,
                render::time_zone::zone(context),
            )),
            experience: ExperienceJson::of(context, disclosed, view, folded, options, at)?.0,
            interactions: None,
            interactions_truncated: false,
            withheld: Vec::new(),
            claimants: Default::default(),
            assurance: Default::default(),
        })
    }

    /// Writes the interactions and their sources, and returns their number.
    fn interactions(&mut self) -> Result<u64, Ended> {
        let (disclosed, mut sources) = (self.context.disclosed_apart(), BTreeMap::new());
        self.document.section(Section::Interactions)?;
        let (context, person) = (self.context, self.person);
        let as_guest = person.elsewhere.as_guest.iter().filter(|_| self.with_inferred);
        let mut outside = Vec::from_iter(as_guest);
        outside.sort_by_key(|(time, _)| *time);
        let mut outside = outside.into_iter().rev().peekable();
        // Writes the later messages that are outside the profile, and then this one.
        let mut write = |next: Option<&Interaction>| {
            let mut item = |one: &Interaction| {
                *sources.entry(one.source.clone()).or_insert(0) += 1;
                self.document.item(&render::stored_interaction(&disclosed, one)?)
            };
            let after = next.map_or(Timestamp::MIN, |next| next.time);
            while let Some((_, key)) = outside.next_if(|(time, _)| *time > after) {
                let row = context.view.get::<InteractionRow>(key)?;
                row.iter().try_for_each(|row| item(&row.interaction))?;
            }
            next.into_iter().try_for_each(item)
        };
        for_each_interaction(context, &person.parts, |one| write(Some(one)))?;
        write(None)?;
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
            let Some(fact) = facts::body(self.context, row)? else { continue };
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
            let all = own.flat_map(|one| &one.transitions);
            all.filter(|one| !one.is_of_audience).try_for_each(|transition| {
                let mut segments = workspace.experience().row.segments.iter();
                let segment = segments.find(|(_, segment)| segment.id == transition.segment);
                self.document.item(&SubjectTransitionBody {
                    time: row.time.to_string(),
                    segment: segment.map(|(key, _)| ExperienceRow::name_in(key).to_owned()),
                    member: transition.is_member,
                })
            })
        })
    }

    fn accesses(&mut self) -> Result<(), Ended> {
        let ids = &self.person.ids;
        let of_profile =
            self.person.view.as_ref().map(|view| audit::Holdings::of(self.context, view));
        let holdings = of_profile.unwrap_or_default().with_ids(ids.iter().copied());
        let own = holdings.indexed();
        audit::for_each_of(self.context, &holdings, &AuditFilters::default(), |time, row, _| {
            let has_reason = !row.reason.is_empty() && row.indexed().is_subset(&own);
            let (time, reason) = (time.to_string(), has_reason.then_some(row.reason));
            self.document.item(&SubjectAccessBody { time, action: row.action, reason })
        })
    }
}
