//! The report of a wrong merge: when two people were one profile, and who saw the data of the other.
//!
//! ```text
//! two profiles ─► messages and facts around them ─► replay ─► periods ─┬─► data, notes, consents
//!                                                                      ├─► triggers, webhooks
//!                                                    audit log ────────┴─► reads, lists
//! ```
//!
//! - A write stores nothing for it. It comes from replicated rows only, so each node and each
//!   restore gives the same report, and an erasure removes a person from it.
//! - Each search has a bound. The report names all that it has not found or cannot know.

mod content;
mod epochs;
mod gaps;
mod history;
mod inputs;
mod past_graph;
mod reads;
mod triggers;

use std::cmp::Reverse;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope, now};
use acquaint_api::review::wrong_merge::{
    ExposureCauseBody, ExposurePeriodBody, ReportGap, WrongMergeBody, WrongMergeQuery,
};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_audit::Signer;
use acquaint_customer_view::{ReadContext, profile_key};
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, Lookup, ProfileView};
use acquaint_profile::ProfileId;
use acquaint_query::explain::{link_body, since};
use acquaint_replica::LocalReplica;

use self::epochs::Epoch;
use self::gaps::Gaps;
use self::history::{History, Period, persons};
use self::inputs::{Facts, Inputs};
use self::past_graph::Event;
use self::triggers::Trigger;
use crate::reports::AUDIT_FLUSH_TIMEOUT;
use crate::{Reports, facts};

/// The bytes that each search of a report reads, at most.
const BYTES_MAX: u64 = 128 << 20;

const METHOD: &str = "The periods follow from the stored messages and decisions, and lack merges \
    that only an earlier release made. Acquaint does not know what a reader looked at or passed on. \
    A crash or a restore can lose the latest records of reads.";
const WITHHELD: &str =
    "Reads and lists are left out: the token of this report lacks the scope `audit:read`.";
const EXPIRED: &str = "Messages that have expired are missing, with their data and their merges.";
const ERASED: &str = "Erased people are missing, with their data and their merges.";
const UNDONE: &str = "Imports that were undone are missing, with their data and their merges.";
const DIFFERS: &str = "The stored messages do not lead to exactly the profiles of today. Periods \
    can be missing, or have other limits.";

impl Reports {
    /// The signed report on two customers who were one, after all acknowledged writes.
    pub async fn wrong_merge(
        self: &Arc<Self>,
        caller: &Caller,
        query: &WrongMergeQuery,
    ) -> Result<WrongMergeBody, Error> {
        let keys = std::iter::once(&query.a).chain(&query.b).map(|text| profile_key(text));
        let keys = keys.collect::<Result<Vec<_>, _>>()?;
        self.usage.check_lookups(caller, 1)?;
        // If it fails, the older records are still there.
        let _ = tokio::time::timeout(AUDIT_FLUSH_TIMEOUT, self.audit.flush()).await;
        self.local.catch_up().await?;
        let local = Arc::clone(&self.local);
        let rights =
            Rights { reads: caller.may(Scope::AuditRead), hosts: caller.may(Scope::Admin) };
        let report = move |context: &ReadContext<'_>| {
            // A signed report that lacks a part of the data would mislead.
            context.disclosure().require_everything("the report of a wrong merge")?;
            Report::replay(&local, context, &keys)?.body(&local, rights)
        };
        self.reads.read_within(caller, Action::ReportWrongMerge, BYTES_MAX, report).await
    }
}

/// The parts of a report that need a further scope.
#[derive(Clone, Copy)]
struct Rights {
    reads: bool,
    hosts: bool,
}

/// One or two customers with their past.
struct Report<'a> {
    context: &'a ReadContext<'a>,
    views: Vec<ProfileView>,
    epochs: Vec<Epoch>,
    inputs: Inputs,
    history: History,
    gaps: Gaps,
}

/// A customer with an identifier that has left a profile of the report.
struct Partner {
    view: ProfileView,
    /// Whether the identifier stands for her. If not, it is a phone or a device of hers.
    was_one: bool,
}

impl<'a> Report<'a> {
    fn replay(
        local: &LocalReplica,
        context: &'a ReadContext<'a>,
        keys: &[ProfileKey],
    ) -> Result<Self, Error> {
        let views = keys.iter().map(|key| context.profile_with_claims(key));
        let views = views.collect::<Result<Vec<_>, _>>()?;
        if matches!(&views[..], [a, b] if a.root == b.root) {
            let message = "cannot report on one customer as two: split them first";
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let mut gaps = Gaps::default();
        let epochs = epochs::served(local, context, &mut gaps)?;
        let facts = Facts::read(context, &mut gaps)?;
        let (inputs, history) = Default::default();
        let mut report = Self { context, views, epochs, inputs, history, gaps };
        report.find_history(&facts)?;
        if report.views.len() == 1
            && let Some(partner) = report.partners()?.into_iter().next()
        {
            context.note_shown(&partner.view);
            report.views.push(partner.view);
            report.find_history(&facts)?;
        }
        Ok(report)
    }

    fn find_history(&mut self, facts: &Facts) -> Result<(), Error> {
        let namespaces = &self.context.workspace.namespaces;
        self.inputs = Inputs::around(self.context, &self.views, facts, &mut self.gaps)?;
        self.history = History::of(namespaces, &self.views, &self.inputs, &self.epochs);
        Ok(())
    }

    /// The other customers of the identifiers that have left. Those who were one with a customer of
    /// the report come first, and among them the one who has left last.
    fn partners(&mut self) -> Result<Vec<Partner>, Error> {
        let context = self.context;
        let mut left = Vec::from_iter(&self.history.left);
        left.sort_by_key(|(_, time)| Reverse(**time));
        let mut partners: Vec<Partner> = Vec::new();
        self.gaps.bounded(context, "further customers", || {
            for (id, _) in left {
                let vertex = context.resolve(|resolver| resolver.resolve(IdentifierId(id.0)))?;
                let Some(vertex) = vertex else { continue };
                let found = context.resolve(|resolver| resolver.lookup(vertex))?;
                let Lookup::Profile(view) = found else { continue };
                if self.views.iter().any(|own| own.root == view.root) {
                    continue;
                }
                let persons = persons(&view, &context.serving_rules().rules);
                let was_one = persons.iter().any(|member| member.vertex == vertex);
                match partners.iter_mut().find(|known| known.view.root == view.root) {
                    Some(known) => known.was_one |= was_one,
                    None => partners.push(Partner { view, was_one }),
                }
            }
            Ok(())
        })?;
        partners.sort_by_key(|partner| !partner.was_one);
        Ok(partners)
    }

    fn body(mut self, local: &LocalReplica, rights: Rights) -> Result<WrongMergeBody, Error> {
        let context = self.context;
        let signer = Signer::of(context.workspace)?;
        let past = (&self.inputs, &self.history);
        let customers = content::customers(context, &self.views, past, &mut self.gaps)?;
        let mut body = WrongMergeBody {
            workspace: context.workspace.name.clone(),
            time: now().to_string(),
            customers,
            public_key: signer.public_key(),
            ..WrongMergeBody::default()
        };
        for period in self.gaps.listed("periods", &self.history.periods) {
            body.periods.push(context.apart(|| self.period(period))?);
        }
        let others = self.partners()?.into_iter().filter(|partner| partner.was_one);
        for other in self.gaps.listed("further customers", others) {
            context.named(other.view.canonical);
            body.others.push(content::key(context, &other.view)?);
        }
        if rights.reads {
            let customers = (&self.views[..], &body.customers[..]);
            (body.reads, body.lists) =
                reads::recorded(context, customers, &self.history, &mut self.gaps)?;
        } else {
            self.gaps.add(ReportGap::ReadsWithheld, WITHHELD);
        }
        if let Some(span) = self.history.span() {
            let fired = triggers::fired(context, &self.history, span, &mut self.gaps)?;
            body.triggers = self.gaps.listed("triggers", fired.iter().map(Trigger::body));
            body.webhooks =
                triggers::webhooks(context, span, &fired, rights.hosts, &mut self.gaps)?;
        }
        self.note_missing_messages(local);
        body.unknown = self.gaps.into_bodies();
        body.signature = signer.sign(&body)?;
        Ok(body)
    }

    fn period(&self, period: &Period) -> Result<ExposurePeriodBody, Error> {
        let link = period.link.as_ref();
        let through = link.and_then(|step| step.seen.through);
        Ok(ExposurePeriodBody {
            since: period.since.to_string(),
            until: period.ended.map(|(time, _)| time.to_string()),
            merged: period.is_merged,
            profile_ids: period.profiles.iter().map(|id| ProfileId(*id).to_string()).collect(),
            began: self.cause(period.began)?,
            ended: period.ended.map(|(_, event)| self.cause(event)).transpose()?,
            rule: link.map(|step| link_body::rule(step.rule)),
            through: through.map(|vertex| self.context.name(vertex)).transpose()?,
        })
    }

    fn cause(&self, event: Event) -> Result<ExposureCauseBody, Error> {
        let fact = |at: usize| facts::body(self.context, &self.inputs.facts[at]);
        Ok(match event {
            Event::Message(at) => {
                let message = self.inputs.messages[at].interaction(self.context)?;
                ExposureCauseBody::Message { message: since::of_message(self.context, &message) }
            }
            Event::Fact(at) => ExposureCauseBody::Fact { fact: fact(at)? },
            Event::Undo(at) => ExposureCauseBody::Undo { fact: fact(at)? },
            Event::Rules(at) => ExposureCauseBody::Rules { epoch: self.epochs[at].number },
        })
    }

    /// Notes the reasons why the replay can lack messages. A removal leaves no trace with a
    /// customer, so each one in the workspace counts.
    fn note_missing_messages(&mut self, local: &LocalReplica) {
        let workspace = self.context.workspace;
        let has_erasures = local.workspaces().erasures().latest(workspace.id).is_some();
        for (applies, code, says) in [
            (workspace.retention.is_some(), ReportGap::MessagesRemoved, EXPIRED),
            (has_erasures, ReportGap::MessagesRemoved, ERASED),
            (workspace.undo.is_some(), ReportGap::MessagesRemoved, UNDONE),
            (self.history.differs, ReportGap::HistoryDiffers, DIFFERS),
            (true, ReportGap::Method, METHOD),
        ] {
            if applies {
                self.gaps.add(code, says);
            }
        }
    }
}
