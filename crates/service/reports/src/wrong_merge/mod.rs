//! The report of a wrong merge: when two people were one profile, and who saw the data of the
//! other.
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
mod customers;
mod epochs;
mod gaps;
mod history;
mod inputs;
mod past_graph;
mod reads;
mod triggers;

use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope, now};
use acquaint_api::ProfileKey;
use acquaint_api::review::wrong_merge::{
    ExposureCauseBody, ExposurePeriodBody, ReportGap, WrongMergeBody, WrongMergeQuery,
};
use acquaint_audit::Signer;
use acquaint_customer_view::{ReadContext, profile_key};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::ProfileId;
use acquaint_query::explain::{link_body, since};
use acquaint_replica::LocalReplica;

use self::customers::Partner;
use self::epochs::Epoch;
use self::gaps::Gaps;
use self::history::{History, Period};
use self::inputs::{Facts, Inputs};
use self::past_graph::Event;
use self::triggers::Trigger;
use crate::reports::AUDIT_FLUSH_TIMEOUT;
use crate::{Reports, facts};

/// The bytes that each search of a report reads, at most.
const BYTES_MAX: u64 = 128 << 20;

const METHOD: &str = "The periods follow from the stored messages and decisions. They lack merges \
    that only an earlier release made, and the time before the import of an export. Acquaint does \
    not know what a reader looked at or passed on. A crash or a restore can lose the latest reads.";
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

impl<'a> Report<'a> {
    fn replay(
        local: &LocalReplica,
        context: &'a ReadContext<'a>,
        keys: &[ProfileKey],
    ) -> Result<Self, Error> {
        let mut gaps = Gaps::default();
        let epochs = epochs::served(local, context, &mut gaps)?;
        let facts = Facts::read(context, &mut gaps)?;
        let views = customers::of_keys(context, keys, &facts)?;
        let (inputs, history) = Default::default();
        let mut report = Self { context, views, epochs, inputs, history, gaps };
        report.find_history(&facts)?;
        if report.views.len() == 1
            && let Some(partner) = report.likely_partner(&facts)?
        {
            report.views.push(partner);
            report.find_history(&facts)?;
        }
        report.views.iter().for_each(|view| context.note_shown(view));
        Ok(report)
    }

    fn find_history(&mut self, facts: &Facts) -> Result<(), Error> {
        let namespaces = &self.context.workspace.namespaces;
        self.inputs = Inputs::around(self.context, &self.views, facts, &mut self.gaps)?;
        self.history = History::of(namespaces, &self.views, &self.inputs, &self.epochs);
        Ok(())
    }

    fn partners(&mut self) -> Result<Vec<Partner>, Error> {
        customers::partners(self.context, &self.views, &self.history, &mut self.gaps)
    }

    /// The other customer of a report with one key.
    fn likely_partner(&mut self, facts: &Facts) -> Result<Option<ProfileView>, Error> {
        let first = self.partners()?.into_iter().next();
        if first.as_ref().is_some_and(|partner| partner.was_one) {
            return Ok(first.map(|partner| partner.view));
        }
        let revoked = customers::revoked_partner(self.context, &self.history, facts)?;
        Ok(revoked.or(first.map(|partner| partner.view)))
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
            body.others.push(content::key(context, &other.view));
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
