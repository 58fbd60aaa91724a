//! Statements: preferences, consents and notes about the customer of a key.
//!
//! ```text
//! event ─► valid? ─► its customers ─► interactions that rank after the values in force ─► effect
//! ```
//!
//! - A statement shows at its key and at no other customer, or the response has the reason.
//! - Everything is checked before the first interaction is proposed.
//! - A statement is an interaction with one identifier, so it links nothing.

mod address_links;
mod as_customer;
mod copying;
mod matters;
mod opt_out;
mod plan;
mod repetition;
mod stored_opt_out;

use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::profiles::{PreferenceBody, StatedBody, StatementRequest};
use acquaint_api::tracking::{Message, Note, RejectReason, Report, Verdict, VerdictKind};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{Addressee, Holders, ReadContext, SharersPage};
use acquaint_error::Error;
use acquaint_profile::reading::{Reading, Role};
use acquaint_profile::{Browser, FactEvent, Flags, Identifier, Identifiers, Interaction, Trust};
use futures::future::BoxFuture;
use serde_json::json;

use crate::Ingest;
use crate::admission::Permit;
use crate::ingest::{NormalizedRequest, stored_source};
use crate::normalize::message_id::Delivery;
use crate::normalize::{Normalizer, Origin, facts_not_taken};
use crate::options::{Attempt, IngestOptions};
use plan::{LOGIN, NoEffect, Plan};
use repetition::Call;

pub(crate) use address_links::AddressLink;
pub(crate) use copying::OwedCopies;
pub(crate) use opt_out::{OptOut, without_name};
pub use stored_opt_out::{CopyCursor, StoredOptOut, lasting_copies};

/// The detail of a statement under a key that only claims its customer.
const CLAIMED: &str =
    "only a page connects the key with its customer: the statement is stored under this key alone";

/// The receivers of a statement.
struct Receivers {
    /// The customer of the key, or the key itself if it has none.
    first: Addressee,
    /// Whether the statement creates this customer.
    is_new: bool,
    /// The further customers of the address of an opt-out.
    others: Vec<Addressee>,
    /// The number of all its customers, if it is shared or claimed, and one page has them.
    customers: Option<usize>,
    /// The limit that has left some out, in words.
    omission: Option<String>,
    /// The further customers of a crowd.
    next: Option<SharersPage>,
    /// The address of an opt-out that holds for all its customers.
    address: Option<Identifiers>,
    /// The browser of an unproved decision that is stored under another identifier.
    browser: Option<Browser>,
}

impl Receivers {
    fn one(first: Addressee, is_new: bool) -> Self {
        let others = Vec::new();
        Self {
            first,
            is_new,
            others,
            customers: None,
            omission: None,
            next: None,
            address: None,
            browser: None,
        }
    }

    /// The trust with which a statement is stored. The customer's profile has the preferences of a
    /// browser that claims her, so one for such a key must not replace that of a server. If a server
    /// has stated preferences for the key before its claim, it can still change them.
    fn trust_of(&self, draft: &Interaction) -> Trust {
        use FactEvent::{PreferenceInferred, PreferenceStated};
        let is_preference =
            matches!(draft.fact_event(), Some(PreferenceStated | PreferenceInferred));
        let mut own = self.first.profile.rollup.preferences.entries.keys();
        match is_preference && self.first.is_claimed && own.all(|key| key.public) {
            true => Trust::Public,
            false => draft.trust,
        }
    }

    /// The receivers of an opt-out by an address.
    fn all(address: Addressee, Holders { owner, others, omission, next }: Holders) -> Self {
        let is_plain = owner.is_some() && others.is_empty();
        let customers =
            (!is_plain && next.is_none()).then_some(others.len() + usize::from(owner.is_some()));
        let identifiers = Some(address.identifiers.clone());
        let first = owner.map_or(address, |(_, owner)| owner);
        Self { others, customers, omission, next, address: identifiers, ..Self::one(first, false) }
    }
}

impl Ingest {
    /// Stores a statement about the customer with this key.
    // Boxed, so that it is compiled once: see `Node::open`.
    #[inline(never)]
    pub fn state<'a>(
        self: &'a Arc<Self>,
        caller: &'a Caller,
        key: ProfileKey,
        request: &'a StatementRequest,
        attempt: &'a Attempt,
    ) -> BoxFuture<'a, Result<StatedBody, Error>> {
        Box::pin(self.state_unboxed(caller, key, request, attempt))
    }

    async fn state_unboxed(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        request: &StatementRequest,
        attempt: &Attempt,
    ) -> Result<StatedBody, Error> {
        let own = caller.is_confined().then(|| as_customer::spoken_by_customer(request));
        let own = own.transpose()?;
        let request = own.as_ref().unwrap_or(request);
        let workspace = self.local.workspace(caller.workspace)?;
        let mut permit =
            self.admission.admit(caller, &workspace, 1, &IngestOptions::default()).await?;
        let received = self.local.clock().of_receipt();
        let normalizer = Normalizer {
            workspace: &workspace,
            source: stored_source(&caller.source),
            trust: caller.trust,
            origin: Origin::Api,
            may_restore: false,
            email_in_properties: false,
            received,
            first_receipt: self.receipt_numbers.reserve(received, 1),
            delivery: &Delivery::of(attempt),
            import_run: None,
            history_ms: self.local.config().experience.history_ms(),
        };
        let mut draft = draft(&normalizer, &key, request)?;
        let renamed = draft.event.as_ref().filter(|event| **event != request.event);
        let renamed = renamed
            .map(|event| format!("a statement is never an order: it is stored as `{event}`"));
        // Another node may have acknowledged the customer, or the value that this one replaces.
        self.local.barrier().await?;
        // A public key must not learn who is a customer.
        let creates = request.create || caller.is_public();
        let (own_key, own_draft) = (key.clone(), draft.clone());
        let call = Call::new(attempt, &key, request);
        let own_call = call.clone();
        // An opt-out reaches the customer whoever has sent it.
        let needs_proof = caller.demands_proof() && !draft.is_refusal();
        let read = move |context: &ReadContext<'_>| {
            if needs_proof && context.is_unproved(&own_key)? {
                let message = "nothing proves that the key belongs to its customer: only an \
                               opt-out can be stated, or the page sends the event itself";
                return Err(Error::refused(ErrorCode::Forbidden, message));
            }
            let receivers = receivers(context, &own_key, &own_draft, creates)?;
            let own_draft = Interaction { trust: receivers.trust_of(&own_draft), ..own_draft };
            let earlier = own_call.earlier(context, &own_draft, &receivers.first.identifiers)?;
            Ok((receivers, earlier))
        };
        let (receivers, earlier) = self.reads.read_for_write(caller, read).await?;
        draft.trust = receivers.trust_of(&draft);
        let Receivers { first, is_new, others, customers, omission, next, address, browser } =
            receivers;
        let created = earlier.map_or(is_new && !caller.is_public(), |earlier| earlier.created);
        draft.message_id = call.id(created);
        // A duplicate is planned again, because its copies may not all be stored.
        let is_retry = earlier.is_some() || draft.time < draft.received;
        draft.time = earlier.map_or(draft.time, |earlier| earlier.time);
        let matter_id =
            self.name_matter(caller, &workspace, &key, &mut draft, earlier.is_some()).await?;
        self.name_conversation(caller, &workspace, &key, &mut draft).await?;
        if let Some(browser) = browser {
            draft.set_stated_browser(browser);
        }
        let mut plan = Plan { is_retry, trusts_pages: workspace.trusts_pages, ..Plan::default() };
        for addressee in [&first].into_iter().chain(&others) {
            plan.add(&draft, addressee)?;
        }
        if let Some(address) = &address {
            plan.add_address(address);
        }
        let crowd = next.and_then(|page| {
            Some(OptOut::of_any(&workspace, 0, plan.interactions.first()?)?.continued_at(page))
        });
        let replaced = self.visible_preferences(caller, &key, &plan.replaced).await;
        let mut report =
            self.store_statements(caller, &normalizer, plan.interactions, &mut permit).await?;
        if report.verdicts.first().is_some_and(|one| one.reason == Some(RejectReason::Erased)) {
            let message = "the key names an erased person: nothing is stored";
            return Err(Error::refused(ErrorCode::IdentifierBlocked, message));
        }
        if let Some(opt_out) = crowd {
            Box::pin(self.copy_to_holders(
                caller,
                &normalizer,
                vec![opt_out],
                &mut permit,
                &mut report,
            ))
            .await?;
        }
        // A public key must not learn who is a customer.
        let is_told = !caller.is_public();
        let customers = customers.filter(|_| is_told);
        let omission = omission.or_else(|| report.verdicts.first()?.detail.clone());
        let limit = omission.or(first.is_claimed.then(|| CLAIMED.to_owned())).filter(|_| is_told);
        let is_kept_apart =
            report.verdicts.first().is_some_and(|one| one.notes.contains(&Note::KeptApart));
        // Nothing else keeps a trusted statement apart.
        let is_revoked = is_kept_apart && !caller.is_public() && draft.trust != Trust::Public;
        let no_effect = match is_revoked {
            true => Some(NoEffect::Revoked),
            false => plan.no_effect.or(is_kept_apart.then_some(NoEffect::KeptApart)),
        };
        Ok(StatedBody {
            message_id: draft.message_id.to_string(),
            position: report.position,
            effective: no_effect.is_none(),
            detail: no_effect.map(|reason| reason.to_string()).or(limit).or(renamed),
            notes: no_effect.and_then(NoEffect::note).into_iter().collect(),
            created,
            customers: customers.map(|count| u32::try_from(count).unwrap_or(u32::MAX)),
            replaced: if is_revoked { Vec::new() } else { replaced },
            matter_id,
        })
    }

    /// The preferences with these topics and times, as a lookup of the caller shows them.
    async fn visible_preferences(
        self: &Arc<Self>,
        caller: &Caller,
        key: &ProfileKey,
        wanted: &[plan::Replaced],
    ) -> Vec<PreferenceBody> {
        if wanted.is_empty() || !caller.may(Scope::ProfilesRead) {
            return Vec::new();
        }
        // A refused lookup is no reason to refuse the statement.
        let mut visible = (self.look_up_preferences)(caller, key).await.unwrap_or_default();
        visible.retain(|body| wanted.iter().any(|one| one.is(body)));
        visible
    }

    async fn store_statements(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        interactions: Vec<Interaction>,
        permit: &mut Permit<'_>,
    ) -> Result<Report, Error> {
        let mut entries = self.new_entries(caller.workspace);
        let mut verdicts = Vec::new();
        for (index, interaction) in interactions.into_iter().enumerate() {
            let mut verdict = Verdict::accepted(interaction.message_id.as_str());
            let message = normalizer.command(interaction, caller.trust).message;
            if normalizer.is_erased(self.local.workspaces().erasures(), &message) {
                (verdict.verdict, verdict.reason) =
                    (VerdictKind::Rejected, Some(RejectReason::Erased));
            } else {
                entries.push(index, message);
            }
            verdicts.push(verdict);
        }
        permit.grow_to(entries.bytes())?;
        let request =
            NormalizedRequest { entries: entries.finish(), verdicts, ..Default::default() };
        let options = IngestOptions::default();
        Ok(self.commit(caller, normalizer, request, permit, &options).await?.0)
    }
}

/// The interaction of a valid statement, with the identifiers of a new customer.
fn draft(
    normalizer: &Normalizer<'_>,
    key: &ProfileKey,
    request: &StatementRequest,
) -> Result<Interaction, Error> {
    let invalid = |detail: String| Error::refused(ErrorCode::InvalidRequest, detail);
    let mut message = json!({"type": "track", "userId": "draft", "event": request.event, "properties": request.properties});
    if let Some(channel) = &request.channel {
        message["context"] = json!({ "channel": channel });
    }
    let mut message =
        Message::from_text(&message.to_string()).map_err(|one| invalid(one.detail))?;
    let identifiers = identifiers(normalizer, key)?;
    // The rules of a message apply to a login, which can also be an address.
    let login =
        identifiers.iter().map(Identifiers::anchor).find(|one| one.namespace.as_str() == LOGIN);
    let is_login = login.is_some();
    message.user_id = login.map(|login| login.value.clone()).or(message.user_id);
    let (mut draft, _) =
        normalizer.interaction(message, 0).map_err(|(_, detail)| invalid(detail))?;
    draft.identifiers = identifiers.filter(|_| !is_login).unwrap_or(draft.identifiers);
    draft.flags = Flags::NONE;
    let aliases = &normalizer.workspace.story.aliases;
    if matches!(Reading::of(&draft, aliases).role, Role::Order(_)) {
        draft.event = Some(format!("Note: {}", request.event));
    }
    let facts = facts_not_taken(&Reading::of(&draft, aliases));
    let facts: Vec<String> = facts.iter().map(ToString::to_string).collect();
    if facts.is_empty() { Ok(draft) } else { Err(invalid(facts.join("; "))) }
}

/// The identifier in a key. A profile id has none.
fn identifiers(
    normalizer: &Normalizer<'_>,
    key: &ProfileKey,
) -> Result<Option<Identifiers>, Error> {
    let ProfileKey::Identifier { namespace, value } = key else {
        return Ok(None);
    };
    let namespaces = &normalizer.workspace.namespaces;
    let parsed = namespaces.require(namespace).and_then(|(_, spec)| Identifier::parse(spec, value));
    let identifiers = parsed.and_then(|one| Identifiers::new(namespaces, vec![one]));
    identifiers.map(Some).map_err(|error| Error::refused(ErrorCode::InvalidKey, error.to_string()))
}

fn receivers(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    draft: &Interaction,
    creates: bool,
) -> Result<Receivers, Error> {
    let (is_id, is_public) = (matches!(key, ProfileKey::Profile(_)), draft.trust == Trust::Public);
    if is_id && is_public {
        let message = "cannot write to a profile id with a public key: use an identifier";
        return Err(Error::refused(ErrorCode::Forbidden, message));
    }
    let namespace = draft.identifiers.anchor().namespace.as_str();
    let is_vendor_id = context.workspace.namespaces.is_vendor_id(namespace);
    if is_vendor_id && is_public {
        let message = "cannot write to a vendor id with a public key: use another identifier";
        return Err(Error::refused(ErrorCode::Forbidden, message));
    }
    let itself = || Addressee::alone(draft.identifiers.clone());
    match context.addressee(key) {
        // Only connectors and imports create vendor ids.
        Err(error) if error.code() == ErrorCode::ProfileNotFound && !is_id && !is_vendor_id => {
            context.check_unblocked(draft.identifiers.anchor())?;
            let message = format!(
                "{error}: nothing is stored; correct the key, or set `create` for a new customer"
            );
            creates
                .then(|| Receivers::one(itself(), true))
                .ok_or(Error::refused(error.code(), message))
        }
        // Others can share the address, and such a token changes nobody else.
        found if context.disclosure().is_confined() => Ok(Receivers::one(found?, false)),
        found @ (Ok(_) | Err(Error::Shared { .. })) if draft.is_refusal() => {
            match context.address(key)? {
                Some(address) => Ok(Receivers::all(itself(), context.holders(address)?)),
                None => receiver(context, key, draft, found?),
            }
        }
        found => receiver(context, key, draft, found?),
    }
}

/// The receiver of a statement about a key that leads to one customer.
fn receiver(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    draft: &Interaction,
    customer: Addressee,
) -> Result<Receivers, Error> {
    let browser = match context.claimed_key(key, &customer)? {
        // Only an opt-out follows a claim.
        Some(own) if !draft.is_refusal() => return Ok(Receivers::one(own, false)),
        Some(own) => Browser::of(own.identifiers.anchor()),
        None => {
            let is_decision = draft.fact_event() == Some(FactEvent::ConsentUpdated);
            draft.browser().filter(|_| is_decision && draft.trust == Trust::Public)
        }
    };
    Ok(Receivers { browser, ..Receivers::one(customer, false) })
}
