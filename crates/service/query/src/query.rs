//! The entry points of reads.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure, Scope, Trail, Workspace};
use acquaint_api::audit::Surface;
use acquaint_api::profiles::{
    ExplanationBody, GraphBody, IdentifiersBody, ProfileBody, Section, TimelinePage,
};
use acquaint_api::{ErrorCode, ProfileKey, ShownPages};
use acquaint_audit::Audit;
use acquaint_customer_view::{
    ReadContext, Reads, TimelineOptions, check_page, profile_id, timeline,
};
use acquaint_error::Error;
use acquaint_priority::note_lookup;
use acquaint_replica::{LocalReplica, signed, test_delays};
use acquaint_usage::Usage;
use bytes::Bytes;

use crate::explain::{self, graph};
use crate::lookup::answer_cache::AnswerCache;
use crate::lookup::{Form, Rendered};
use crate::metrics::Metrics;
use crate::options::LookupOptions;
use crate::{lookup, parsed, render, timeline_page};

/// The longest page of a timeline that is tried on the thread of its request. A longer one would
/// mostly be read twice.
const INLINE_INTERACTIONS_MAX: usize = 100;

/// The reads of single customers on a node, with the cache of their responses.
pub struct Query {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) usage: Arc<Usage>,
    pub(crate) reads: Arc<Reads>,
    /// The cache of lookup responses.
    answers: AnswerCache,
    /// The pages of stories that have further ones.
    pub(crate) story_pages: Arc<ShownPages>,
    pub(crate) metrics: Metrics,
}

impl Query {
    /// Begins with an empty cache.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        usage: &Arc<Usage>,
        reads: &Arc<Reads>,
    ) -> Result<Self, Error> {
        let config = local.config();
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            usage: Arc::clone(usage),
            story_pages: Arc::default(),
            answers: AnswerCache::new(config.answers_bytes_max),
            reads: Arc::clone(reads),
            metrics: Metrics::new(local.counters().registry())?,
        })
    }

    /// Sets the gauges.
    pub fn read_metrics(&self) {
        self.metrics.answer_cache_bytes.set(signed(self.answers.bytes()));
    }

    /// The cache of responses.
    pub fn answers(&self) -> &AnswerCache {
        &self.answers
    }

    /// The customer with this key, as the JSON of a
    /// [`ProfileBody`](acquaint_api::profiles::ProfileBody).
    pub async fn lookup(
        self: &Arc<Self>,
        caller: &Caller,
        key: &ProfileKey,
        options: &LookupOptions,
    ) -> Result<Bytes, Error> {
        self.lookup_in(Form::Json, caller, key, options).await?.into_json()
    }

    /// The same as types, within the budget of a read.
    pub async fn lookup_body(
        self: &Arc<Self>,
        caller: &Caller,
        key: &ProfileKey,
        options: &LookupOptions,
    ) -> Result<ProfileBody, Error> {
        let form = Form::Typed { bytes_max: self.local.config().read.bytes_max };
        match self.lookup_in(form, caller, key, options).await? {
            Rendered::Typed(body) => Ok(Arc::unwrap_or_clone(body)),
            Rendered::Json(json) => parsed::body(&self.reduce_for_parsing(json)?),
        }
    }

    async fn lookup_in(
        self: &Arc<Self>,
        form: Form,
        caller: &Caller,
        key: &ProfileKey,
        options: &LookupOptions,
    ) -> Result<Rendered, Error> {
        if let Some(delay) = *test_delays::LOOKUP {
            tokio::time::sleep(delay).await;
        }
        let workspace = self.local.workspace(caller.workspace)?;
        self.usage.check_lookup_quota(&workspace, 1)?;
        let read = |trail| self.look_up(caller, &workspace, key, options, form, trail);
        self.audit.recorded_read(caller, &workspace, Action::ReadProfile, read).await
    }

    /// The same for the customer who asks, with the proof of the login: see
    /// `docs/guides/preferences.md`.
    pub async fn lookup_own(
        self: &Arc<Self>,
        caller: &Caller,
        user_id: &str,
        identity_hash: &str,
        options: &LookupOptions,
    ) -> Result<Bytes, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let mut secrets = workspace.identity_secrets.iter();
        if !secrets.any(|secret| secret.proves(user_id, identity_hash)) {
            let message = "the identity hash does not prove the login: your server computes it with \
                           an identity secret of the workspace";
            return Err(Error::refused(ErrorCode::Forbidden, message));
        }
        let reader = Caller {
            scopes: Arc::new(BTreeSet::from([Scope::ProfilesRead])),
            purposes: Arc::default(),
            surface: Surface::Page,
            ..caller.clone()
        };
        let namespace = "user_id".to_owned();
        let value = user_id.to_owned();
        self.lookup(&reader, &ProfileKey::Identifier { namespace, value }, options).await
    }

    async fn look_up(
        self: &Arc<Self>,
        caller: &Caller,
        workspace: &Workspace,
        key: &ProfileKey,
        options: &LookupOptions,
        form: Form,
        trail: Option<Trail>,
    ) -> Result<Rendered, Error> {
        note_lookup();
        let disclosure = Disclosure::to(caller, workspace)?;
        let kept = self.answers();
        let last = kept.last(kept.question(workspace, &disclosure, key, options).in_form(form));
        let current = last.filter(|last| last.is_current(self.local.store()));
        // A record needs the parts of the profile, so its read takes the entry within a view.
        if trail.is_none()
            && let Some(rendered) = current.as_ref().and_then(|answer| answer.rendered())
        {
            self.metrics.answer_cache_hits.inc();
            return Ok(rendered);
        }
        let is_hit = trail.is_some() && current.is_some();
        let find = if is_hit { lookup::cached_or_new } else { lookup::in_form };
        match is_hit {
            true => self.metrics.answer_cache_hits.inc(),
            false => self.metrics.answer_cache_misses.inc(),
        }
        let read = |context: &ReadContext<'_>| find(context, kept, key, options, form);
        if let Some(rendered) =
            self.reads.read_inline(caller, workspace, disclosure, &trail, read)?
        {
            return Ok(rendered);
        }
        let key = key.clone();
        let options = options.clone();
        let query = Arc::clone(self);
        let read =
            move |context: &ReadContext<'_>| find(context, query.answers(), &key, &options, form);
        self.reads.read_in_pool(caller, trail, read).await
    }

    /// The customers with these keys in the same order, all from one view, as the JSON of a
    /// [`LookupBody`](acquaint_api::profiles::LookupBody).
    pub async fn lookup_many(
        self: &Arc<Self>,
        caller: &Caller,
        keys: Vec<String>,
        options: LookupOptions,
    ) -> Result<Bytes, Error> {
        self.usage.check_lookups(caller, keys.len())?;
        let query = Arc::clone(self);
        self.reads
            .read(caller, Action::ReadProfiles, move |context| {
                lookup::many(context, query.answers(), &keys, &options)
            })
            .await
    }

    /// A page of a customer's interactions, latest first.
    pub async fn timeline(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        options: TimelineOptions,
    ) -> Result<TimelinePage, Error> {
        parsed::body(&self.weighed_timeline(caller, key, options, parsed::page_weight).await?)
    }

    /// The same as JSON. It needs less memory, so a page can have more interactions.
    pub async fn timeline_json(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        options: TimelineOptions,
    ) -> Result<Bytes, Error> {
        self.weighed_timeline(caller, key, options, <[u8]>::len).await
    }

    async fn weighed_timeline(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        options: TimelineOptions,
        weight: timeline_page::Weight,
    ) -> Result<Bytes, Error> {
        check_page(options.page, timeline::question(&options))?;
        let workspace = self.local.workspace(caller.workspace)?;
        self.usage.check_lookup_quota(&workspace, 1)?;
        let read = |trail| self.read_page(caller, &workspace, key, options, weight, trail);
        self.audit.recorded_read(caller, &workspace, Action::ReadTimeline, read).await
    }

    async fn read_page(
        self: &Arc<Self>,
        caller: &Caller,
        workspace: &Workspace,
        key: ProfileKey,
        options: TimelineOptions,
        weight: timeline_page::Weight,
        trail: Option<Trail>,
    ) -> Result<Bytes, Error> {
        let is_short = options.limit <= INLINE_INTERACTIONS_MAX;
        let read =
            move |context: &ReadContext<'_>| timeline_page::json(context, &key, &options, weight);
        if is_short {
            let disclosure = Disclosure::to(caller, workspace)?;
            if let Some(page) =
                self.reads.read_inline(caller, workspace, disclosure, &trail, &read)?
            {
                return Ok(page);
            }
        }
        self.reads.read_in_pool(caller, trail, read).await
    }

    /// All identifiers of a customer.
    pub async fn identifiers(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
    ) -> Result<IdentifiersBody, Error> {
        self.usage.check_lookups(caller, 1)?;
        self.reads
            .read(caller, Action::ReadIdentifiers, move |context| {
                let view = context.profile(&key)?;
                context.extent(&view)?;
                let disclosed = context.disclosed(&view)?;
                context.count_json(IdentifiersBody {
                    id: profile_id(view.canonical),
                    identifiers: render::identifiers(context, &disclosed, &view),
                    withheld: disclosed.withheld(|section| section == Section::Identifiers, false),
                    pending: view.pending,
                    own_messages_only: context.is_own_only(&view),
                    claims: context.claim_ids(&view),
                })
            })
            .await
    }

    /// The identity graph of a customer: accepted and refused links.
    pub async fn graph(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
    ) -> Result<GraphBody, Error> {
        self.usage.check_lookups(caller, 1)?;
        let read = move |context: &ReadContext<'_>| {
            context.disclosure.refuse_demand("the graph")?;
            context.count_json(graph::graph(context, &key)?)
        };
        self.reads.read(caller, Action::ReadGraph, read).await
    }

    /// Explains why two identifiers do, or do not, belong to one customer.
    pub async fn explain(
        self: &Arc<Self>,
        caller: &Caller,
        a: ProfileKey,
        b: ProfileKey,
    ) -> Result<ExplanationBody, Error> {
        self.usage.check_lookups(caller, 2)?;
        self.reads
            .read(caller, Action::ExplainIdentity, move |context| {
                context.disclosure.refuse_demand("an explanation")?;
                context.count_json(explain::explain(context, &a, &b)?)
            })
            .await
    }
}
