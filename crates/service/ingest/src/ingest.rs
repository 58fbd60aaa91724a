//! The steps of a request with messages.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::profiles::PreferenceBody;
use acquaint_api::tracking::{Message, Note, Rejection, Report, Verdict, VerdictKind};
use acquaint_api::{Position, ProfileKey};
use acquaint_audit::Audit;
use acquaint_config::IngestConfig;
use acquaint_customer_view::Reads;
use acquaint_error::Error;
use acquaint_priority::yield_to_lookups;
use acquaint_profile::{IdentifierId, Interaction, MessageId, WorkspaceId};
use acquaint_replica::{Erasures, LastEvidence, LocalReplica};
use acquaint_storage::command::MessageOutcome;
use acquaint_usage::{Usage, source_counts};
use futures::future::{BoxFuture, try_join_all};

use crate::admission::{Admission, Permit};
use crate::aliases::Alias;
use crate::batcher::entries::{Entries, Entry, MESSAGE_BYTES, entry_bytes_max};
use crate::batcher::gather::Gather;
use crate::corrections::TableRow;
use crate::metrics::Metrics;
use crate::normalize::consents::Consents;
use crate::normalize::fence::Standing;
use crate::normalize::message_id::{self, Delivery};
use crate::normalize::receipt_numbers::ReceiptNumbers;
use crate::normalize::rudderstack::with_consents;
use crate::normalize::time::SenderTime;
use crate::normalize::{Normalizer, Origin};
use crate::options::{Ack, IngestOptions};
use crate::returns::Undated;
use crate::statements::{AddressLink, OptOut, OwedCopies};

/// The approximate size of the messages that are normalized without a pause: 64 at most.
const STEP_BYTES: usize = 32 << 10;

/// The messages of a request, with the rejections of those that cannot be parsed.
pub type Messages = Box<dyn ExactSizeIterator<Item = Result<Message, Rejection>> + Send>;

/// A request before its proposal.
#[derive(Default)]
pub(crate) struct NormalizedRequest {
    pub(crate) entries: Vec<Entry>,
    pub(crate) verdicts: Vec<Verdict>,
    /// Whether one of the messages comes from an export.
    pub(crate) has_recorded: bool,
    /// The opt-outs that may have to be stated again.
    pub(crate) opt_outs: Vec<OptOut>,
    /// The addresses whose stored opt-outs the messages can take to a customer.
    pub(crate) links: Vec<AddressLink>,
    /// The anchors of the exported messages that ask for the copies of their opt-outs.
    pub(crate) addresses: Vec<IdentifierId>,
    /// The messages that count only if an erased person has returned.
    pub(crate) undated: Undated,
    /// The aliases, whose verdicts say if they join nothing.
    pub(crate) aliases: Vec<Alias>,
    /// The rows of an import that an earlier export of their table can contradict.
    pub(crate) table_rows: Vec<TableRow>,
}

/// An applied entry.
struct Done {
    indexes: Vec<usize>,
    outcomes: Vec<MessageOutcome>,
    number: u16,
    group: u16,
    index: u64,
}

/// The preferences of a customer, as a lookup shows them to a caller. The response to a statement
/// names those that it has replaced. The node provides this, so the write path renders no profile.
pub type PreferenceLookup = Box<
    dyn for<'a> Fn(&'a Caller, &'a ProfileKey) -> BoxFuture<'a, Result<Vec<PreferenceBody>, Error>>
        + Send
        + Sync,
>;

/// The write path of a node, with its queues and limits.
pub struct Ingest {
    pub(crate) local: Arc<LocalReplica>,
    audit: Arc<Audit>,
    usage: Arc<Usage>,
    /// The reads that find the customers of statements.
    pub(crate) reads: Arc<Reads>,
    pub(crate) look_up_preferences: PreferenceLookup,
    /// The queues of messages, one for each anchors group.
    pub(crate) gathers: Vec<Gather>,
    pub(crate) admission: Admission,
    pub(crate) receipt_numbers: ReceiptNumbers,
    metrics: Arc<Metrics>,
}

impl Ingest {
    /// The write path of a node.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        usage: &Arc<Usage>,
        reads: &Arc<Reads>,
        look_up_preferences: PreferenceLookup,
    ) -> Result<Self, Error> {
        let metrics = Arc::new(Metrics::new(local.counters().registry())?);
        let messages_max = local.config().ingest.entry_messages_max;
        let gathers = Gather::of_groups(local.replica(), messages_max, &metrics)?;
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            usage: Arc::clone(usage),
            reads: Arc::clone(reads),
            look_up_preferences,
            admission: Admission::new(local, usage, &gathers, &metrics),
            receipt_numbers: ReceiptNumbers::default(),
            gathers,
            metrics,
        })
    }

    /// Replaces the rate limits of access keys.
    pub fn set_rates(&self, config: &IngestConfig) {
        self.admission.set_rates(config);
    }

    /// Ingests messages, and returns a verdict for each.
    ///
    /// They are their own record, except for those of an export: the audit log says who restored
    /// them.
    pub async fn ingest<M>(
        &self,
        caller: &Caller,
        messages: M,
        options: &IngestOptions,
    ) -> Result<Report, Error>
    where
        M: IntoIterator<Item = Result<Message, Rejection>>,
        M::IntoIter: ExactSizeIterator + Send + 'static,
    {
        self.ingest_all(caller, Box::new(messages.into_iter()), options).await
    }

    /// The same for an iterator of any type.
    pub async fn ingest_all(
        &self,
        caller: &Caller,
        messages: Messages,
        options: &IngestOptions,
    ) -> Result<Report, Error> {
        let is_import = options.import_run.is_some() && !caller.is_public();
        let origin = if is_import { Origin::Import } else { Origin::Api };
        let (mut report, rows) = self.ingest_from(origin, caller, messages, options).await?;
        if !rows.is_empty() {
            Box::pin(self.correct_earlier_exports(caller, rows, options, &mut report)).await?;
        }
        Ok(report)
    }

    /// Ingests the messages of a connector, whose vendor ids are identifiers.
    pub async fn ingest_connector(
        &self,
        caller: &Caller,
        messages: Vec<Result<Message, Rejection>>,
        options: &IngestOptions,
    ) -> Result<Report, Error> {
        let messages: Messages = Box::new(messages.into_iter());
        Ok(self.ingest_from(Origin::Connector, caller, messages, options).await?.0)
    }

    /// Stores messages. Returns their report, and those that are rows of an imported table.
    pub(crate) async fn ingest_from(
        &self,
        origin: Origin,
        caller: &Caller,
        messages: Messages,
        options: &IngestOptions,
    ) -> Result<(Report, Vec<TableRow>), Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let mut permit = self.admission.admit(caller, &workspace, messages.len(), options).await?;
        let source = options.source.as_deref().unwrap_or(&caller.source);
        let delivery = Delivery::of(&options.attempt);
        let received = self.local.clock().of_receipt();
        let normalizer = Normalizer {
            workspace: &workspace,
            source: stored_source(source),
            trust: caller.trust,
            origin,
            may_restore: caller.may(Scope::Restore),
            email_in_properties: self.has_email_in_properties(&workspace.name),
            received,
            first_receipt: self.receipt_numbers.reserve(received, messages.len()),
            delivery: &delivery,
            import_run: options.import_run.filter(|_| !caller.is_public()),
            history_ms: self.local.config().experience.history_ms(),
        };
        let mut request = self.normalize_all(&normalizer, messages, &mut permit).await?;
        self.drop_stored_twins(origin, &workspace, &mut request).await?;
        if !request.undated.is_empty() {
            Box::pin(self.reject_unreturned(caller, &mut request)).await?;
        }
        let table_rows = std::mem::take(&mut request.table_rows);
        let opt_outs = std::mem::take(&mut request.opt_outs);
        let addresses = std::mem::take(&mut request.addresses);
        let (mut report, links) = if normalizer.may_restore && request.has_recorded {
            // It is boxed to keep the future of other requests small.
            let restored =
                Box::pin(self.commit(caller, &normalizer, request, &mut permit, options));
            self.audit.audited_change(caller, Action::RestoreMessages, restored).await?
        } else {
            self.commit(caller, &normalizer, request, &mut permit, options).await?
        };
        let owed = OwedCopies { opt_outs, links, addresses };
        if !owed.is_empty() {
            Box::pin(self.copy_opt_outs(caller, &normalizer, owed, &mut permit, &mut report))
                .await?;
        }
        Ok((report, table_rows))
    }

    fn has_email_in_properties(&self, workspace: &str) -> bool {
        let configured = &self.local.config().workspaces;
        configured.iter().any(|one| one.email_in_properties && one.name == workspace)
    }

    /// Stores the entries of a request, and completes its verdicts. Returns those of its links too
    /// that can have given an address to a customer.
    pub(crate) async fn commit(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        request: NormalizedRequest,
        permit: &mut Permit<'_>,
        options: &IngestOptions,
    ) -> Result<(Report, Vec<AddressLink>), Error> {
        let NormalizedRequest { entries, mut verdicts, mut links, aliases, .. } = request;
        let workspace = normalizer.workspace;
        let deadline = tokio::time::Instant::now() + self.local.wait_max();
        permit.confirm(caller, &entries, options.ack).await?;
        let taken = async {
            self.see_firsts(workspace, &entries).await?;
            self.take(workspace.id, entries, options).await
        };
        let (done, position) = match tokio::time::timeout_at(deadline, taken).await {
            Ok(Ok(taken)) => taken,
            Ok(Err(error)) => return Err(self.undetermined(error)),
            Err(_) => {
                return Err(self.undetermined(Error::Unavailable {
                    message: "the messages did not become durable and visible in time".to_owned(),
                }));
            }
        };
        // A duplicate is no known message: the copies of its first attempt can be missing.
        let mut known = BTreeSet::new();
        for entry in done {
            for (index, outcome) in entry.indexes.into_iter().zip(entry.outcomes) {
                let has_evidence = outcome.outbox.is_some_and(|row| row.index >= entry.index);
                if !links.is_empty() && !has_evidence && !outcome.duplicate {
                    known.insert(index);
                }
                conclude(&mut verdicts[index], outcome);
            }
        }
        links.retain(|link| link.is_news(&known));
        if !aliases.is_empty() {
            Box::pin(self.note_aliases(caller, aliases, options.ack, &mut verdicts)).await;
        }
        // Nobody has sent the copies of an opt-out.
        let is_copy = |id: &String| id.starts_with(MessageId::COPY);
        let sent = || verdicts.iter().filter(|one| !one.message_id.as_ref().is_some_and(is_copy));
        self.count(sent(), caller.label());
        let counts = source_counts::of_request(sent(), normalizer.received, caller.trust);
        if let Err(error) = self.usage.count_source(workspace.id, normalizer.source, &counts).await
        {
            // The messages are stored. Only their counts are lost.
            tracing::error!(%error, "cannot count the messages of a source");
        }
        permit.pace(deadline).await;
        let marked = options.import_run.map(|_| normalizer.import_run.is_some());
        Ok((Report { verdicts, position, marked }, links))
    }

    /// The entries of a new request, with the limits in force.
    pub(crate) fn new_entries(&self, workspace: WorkspaceId) -> Entries {
        let messages_max = self.local.config().ingest.entry_messages_max;
        let bytes_max = entry_bytes_max(self.local.workspaces());
        Entries::new(workspace, *self.local.slot_map(), messages_max, bytes_max)
    }

    /// Takes and normalizes the messages of a request, in steps.
    async fn normalize_all(
        &self,
        normalizer: &Normalizer<'_>,
        messages: Messages,
        permit: &mut Permit<'_>,
    ) -> Result<NormalizedRequest, Error> {
        let mut entries = self.new_entries(normalizer.workspace.id);
        let verdicts = Vec::with_capacity(messages.len());
        let mut request = NormalizedRequest { verdicts, ..NormalizedRequest::default() };
        let (erasures, mut step_bytes) = (self.local.workspaces().erasures(), 0);
        for (index, message) in messages.enumerate() {
            if step_bytes >= STEP_BYTES {
                step_bytes = 0;
                // Any number of requests can be between two steps, so their memory needs a limit.
                permit.grow_to(entries.memory_bytes())?;
                tokio::task::yield_now().await;
            }
            yield_to_lookups();
            let before = entries.bytes();
            let verdict =
                normalize(normalizer, erasures, message, index, &mut entries, &mut request);
            request.verdicts.push(verdict);
            // A message without an entry takes time as well.
            step_bytes += (entries.bytes() - before).max(MESSAGE_BYTES);
        }
        permit.grow_to(entries.memory_bytes())?;
        Ok(NormalizedRequest { entries: entries.finish(), ..request })
    }

    /// Proposes every entry, and waits for the condition of the response.
    async fn take(
        &self,
        workspace: WorkspaceId,
        entries: Vec<Entry>,
        options: &IngestOptions,
    ) -> Result<(Vec<Done>, Position), Error> {
        let start = Instant::now();
        let any = !entries.is_empty();
        let proposals = entries.into_iter().map(|entry| self.propose_entry(entry));
        let done = try_join_all(proposals).await?;
        let mut position = self.local.start_of_position();
        for entry in &done {
            let index = position.groups.entry(entry.group).or_default();
            *index = entry.index.max(*index);
        }
        if !any {
            return Ok((done, position));
        }
        let durable = Instant::now();
        let metrics = &self.metrics;
        metrics.durable_seconds.observe(durable.duration_since(start).as_secs_f64());
        if options.ack == Ack::Durable {
            position.identified = false;
            return Ok((done, position));
        }
        let mut evidence = LastEvidence::new(workspace);
        for entry in &done {
            evidence.add(entry.number, &entry.outcomes);
        }
        self.local.replica().wait_identified(evidence).await;
        metrics.identity_seconds.observe(durable.elapsed().as_secs_f64());
        let identity = self.local.group(self.local.workspace(workspace)?.identity_group)?;
        position.groups.insert(identity.id().number(), identity.applied());
        Ok((done, position))
    }

    async fn propose_entry(&self, entry: Entry) -> Result<Done, Error> {
        let gather = self.gathers.get(usize::from(entry.number));
        let missing = || Error::Inconsistent(format!("{} is not on this node", entry.group));
        let gather = gather.ok_or_else(missing)?;
        let (index, outcomes) = gather.propose(entry.batch).await?;
        self.local.wait_applied(entry.group, index).await?;
        Ok(Done {
            indexes: entry.indexes,
            outcomes,
            number: entry.number,
            group: entry.group.number(),
            index,
        })
    }

    fn undetermined(&self, error: Error) -> Error {
        self.metrics.undetermined.inc();
        error
    }

    fn count<'a>(&self, verdicts: impl Iterator<Item = &'a Verdict>, key: &str) {
        let metrics = &self.metrics;
        for verdict in verdicts {
            let label = match verdict.verdict {
                VerdictKind::Accepted => "accepted",
                VerdictKind::Duplicate => "duplicate",
                VerdictKind::Rejected => "rejected",
            };
            metrics.messages.with_label_values(&[label]).inc();
            if let Some(reason) = verdict.reason {
                metrics.rejections.with_label_values(&[reason.as_str()]).inc();
            }
            // The original of a duplicate has been counted.
            if verdict.verdict != VerdictKind::Accepted {
                continue;
            }
            for note in &verdict.notes {
                metrics.notes.with_label_values(&[note.as_str()]).inc();
            }
            if verdict.notes.contains(&Note::KeptApart) {
                metrics.facts_kept_apart.with_label_values(&[key]).inc();
            }
        }
    }
}

/// The verdict on a message before its proposal.
fn normalize(
    normalizer: &Normalizer<'_>,
    erasures: &Erasures,
    message: Result<Message, Rejection>,
    index: usize,
    entries: &mut Entries,
    request: &mut NormalizedRequest,
) -> Verdict {
    let mut message = match message {
        Ok(message) => with_consents(message),
        Err(rejection) => return rejection.into(),
    };
    // An export has the copies of its opt-outs, unless its line says otherwise.
    let is_recorded = message.recorded.is_some();
    let lacks_copies = message.recorded.as_ref().is_some_and(|recorded| recorded.lacks_copies);
    request.has_recorded |= is_recorded;
    if message.is_no_op() {
        let id = match &message.message_id {
            Some(given) => given.clone(),
            None => message_id::derive(&message, index, normalizer.delivery).to_string(),
        };
        let mut verdict = Verdict::accepted(id);
        verdict.notes.push(Note::NoOp);
        return verdict;
    }
    let consents = Consents::of(&message, &normalizer.workspace.story.aliases);
    let sent = erasures.latest(normalizer.workspace.id).map(|_| SenderTime::of(&message));
    let is_in_run = normalizer.import_run.is_some();
    let row = is_in_run.then(|| TableRow::candidate(&mut message)).flatten();
    let alias = Alias::of(&normalizer.workspace.namespaces, index, &message);
    let admit = |one| normalizer.admit(erasures, sent.unwrap_or_default(), one);
    match normalizer.normalize(message, index).and_then(admit) {
        Ok((normalized, standing)) => {
            if consents.has_opt_out && !is_recorded {
                let interaction = &normalized.message.interaction;
                request.opt_outs.extend(OptOut::of(normalizer.workspace, index, interaction));
            }
            if !is_recorded {
                let (workspace, links) = (normalizer.workspace, &mut request.links);
                AddressLink::add_all(workspace, index, &normalized.message, &consents, links);
            }
            request.addresses.extend(lacks_copies.then_some(normalized.message.anchor));
            let id = normalized.message.interaction.message_id.as_str();
            let mut verdict = Verdict::accepted(id);
            verdict.notes = normalized.notes;
            verdict.matter_id = normalized.matter_id;
            let facts: Vec<String> =
                normalized.facts_not_taken.iter().map(ToString::to_string).collect();
            verdict.detail = (!facts.is_empty()).then(|| facts.join("; "));
            match standing {
                Standing::Free => {}
                Standing::Removed => return Verdict { verdict: VerdictKind::Duplicate, ..verdict },
                Standing::NeedsReturn(identifiers) => request.undated.push((index, identifiers)),
            }
            let row = row.and_then(|row| TableRow::of(index, row, &normalized.message));
            request.table_rows.extend(row);
            request.aliases.extend(alias);
            entries.push(index, normalized.message);
            verdict
        }
        Err(rejection) => rejection.into(),
    }
}

fn conclude(verdict: &mut Verdict, outcome: MessageOutcome) {
    if outcome.duplicate {
        verdict.verdict = VerdictKind::Duplicate;
    }
    if outcome.id_reused {
        verdict.notes.push(Note::IdReused);
    }
    if outcome.kept_apart && !verdict.notes.contains(&Note::KeptApart) {
        verdict.notes.push(Note::KeptApart);
    }
}

/// The name of a source in its interactions.
pub fn stored_source(name: &str) -> &str {
    source_counts::bounded(name, Interaction::SOURCE_BYTES_MAX)
}
