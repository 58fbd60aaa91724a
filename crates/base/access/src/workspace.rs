//! A workspace, as requests use it: its secrets, namespaces, quotas and privacy policy.

use std::collections::BTreeSet;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;

use acquaint_api::ProfileKey;
use acquaint_identity::{EvidenceIdentifier, Rank};
use acquaint_profile::reading::OptOuts;
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{
    ConsentPurposes, Identifier, IdentifierId, IdentitySecret, Interaction, Namespaces, OrderRules,
    ProfileId, Region, WorkspaceId, WorkspaceSecret, Zone, purpose_key,
};
use acquaint_storage::GroupId;
use acquaint_storage::row::{
    ExperienceRow, OrderSources, QuotasRow, RetentionRow, StoryRules, UndoRow, WorkspaceRow,
};

use crate::clock::now;
use crate::memo::Memo;
use crate::privacy::PrivacyPolicy;

/// A secret that verifies the logins of public messages.
#[derive(Clone, Debug)]
pub struct LoginSecret {
    /// The secret.
    pub secret: IdentitySecret,
    /// The time from which it proves nothing, in milliseconds since 1970.
    pub expires_ms: Option<i64>,
}

impl LoginSecret {
    /// Whether `hash` proves `user_id` at this time.
    pub fn proves(&self, user_id: &str, hash: &str) -> bool {
        self.expires_ms.is_none_or(|expires| now().0 < expires) && self.secret.proves(user_id, hash)
    }
}

/// The segments and the settings of measures, as they are stored. This crate does not parse them.
#[derive(Debug)]
pub struct StoredExperience {
    /// The row.
    pub row: ExperienceRow,
    /// The time zone in its settings, which [`Workspace::zone`] gives to every reader.
    pub zone: Zone,
    /// The parsed form, which also depends on the aliases of the workspace. `experience-rows`
    /// fills it.
    pub parsed: Memo,
}

/// A workspace, which is one tenant.
#[derive(Clone, Debug)]
pub struct Workspace {
    /// The number, which is a part of every key in the store.
    pub id: WorkspaceId,
    /// The name.
    pub name: String,
    /// The key of the identifier hashes.
    pub secret: WorkspaceSecret,
    /// The region of national phone numbers.
    pub region: Region,
    /// The namespaces, strongest first.
    pub namespaces: Namespaces,
    /// The group of the identity graph.
    pub identity_group: GroupId,
    /// The secrets that verify the logins of public messages.
    pub identity_secrets: Vec<LoginSecret>,
    /// The ids of the public write keys, including revoked ones.
    pub public_sources: BTreeSet<String>,
    /// Whether reads, subject access and erasure follow the links that only its pages have sent.
    pub trusts_pages: bool,
    /// The sources whose orders count.
    pub order_sources: OrderSources,
    /// The rules for stories.
    pub story: StoryRules,
    /// The consent purposes of its configuration.
    pub consent_purposes: Arc<ConsentPurposes>,
    /// The purposes that its opt-outs refuse.
    pub opt_outs: OptOuts,
    /// The rules for traits.
    pub trait_rules: TraitRules,
    /// The segments, and the settings of journeys and measures.
    pub stored_experience: Arc<StoredExperience>,
    /// A hash of those settings above on which responses depend.
    pub settings_hash: u64,
    /// The quotas in the whole cluster.
    pub quotas: QuotasRow,
    /// The purposes of reads.
    pub privacy: Arc<PrivacyPolicy>,
    /// The periods of its data, if any were ever set.
    pub retention: Option<RetentionRow>,
    /// The latest undo of an import.
    pub undo: Option<UndoRow>,
    /// Whether it has messages under the ids of things, or orders that can move.
    pub has_things: bool,
}

impl Workspace {
    /// The workspace of a row of the registry.
    pub fn of(
        row: WorkspaceRow,
        identity_secrets: Vec<LoginSecret>,
        quotas: QuotasRow,
        privacy: Arc<PrivacyPolicy>,
        story: StoryRules,
        experience: Arc<StoredExperience>,
    ) -> Self {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        Self {
            settings_hash: hasher.hash_one((&row.order_sources, &story, experience.row.revision)),
            stored_experience: experience,
            story,
            consent_purposes: Arc::default(),
            opt_outs: OptOuts::default(),
            trait_rules: TraitRules::new(),
            id: row.id,
            name: row.name,
            secret: row.secret,
            region: row.region,
            namespaces: row.namespaces,
            identity_group: GroupId::Identity(row.identity_group),
            identity_secrets,
            public_sources: BTreeSet::new(),
            trusts_pages: false,
            order_sources: row.order_sources,
            quotas,
            privacy,
            retention: None,
            undo: None,
            has_things: false,
        }
    }

    /// The time zone of all its days.
    pub fn zone(&self) -> &Zone {
        &self.stored_experience.zone
    }

    /// Sets the rules for traits, which cached responses depend on.
    pub fn set_trait_rules(&mut self, rules: TraitRules) {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        self.settings_hash = hasher.hash_one((self.settings_hash, &rules));
        self.trait_rules = rules;
    }

    /// Sets its consent purposes, which cached responses depend on.
    pub fn set_consent_purposes(&mut self, purposes: ConsentPurposes) {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        self.settings_hash = hasher.hash_one((self.settings_hash, &purposes));
        self.consent_purposes = Arc::new(purposes);
    }

    /// The built-in consent purposes, and those of its configuration and its privacy policy. Each
    /// has one spelling.
    pub fn known_consent_purposes(&self) -> Vec<&str> {
        let mut keys = BTreeSet::new();
        let all = self.consent_purposes.names().chain(self.privacy.consents());
        all.filter(|name| keys.insert(purpose_key(name))).collect()
    }

    /// Sets whether it has things, which cached responses depend on.
    pub fn set_things(&mut self, has_things: bool) {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        self.settings_hash = hasher.hash_one((self.settings_hash, has_things));
        self.has_things = has_things;
    }

    /// Whether it has had a message under the id of a thing, or an order that can move.
    pub fn has_things(&self) -> bool {
        self.has_things
    }

    /// The identifier under which the messages of the thing with this name are stored. None if the
    /// name is too long for one.
    pub fn thing(&self, name: &str) -> Option<Identifier> {
        Identifier::parse(self.namespaces.vendor_ids()?, name).ok()
    }

    /// The pseudonym of an id, for callers who do not see identifiers.
    pub fn masked_id(&self, id: &str) -> String {
        format!("masked-{}", self.secret.pseudonym(id))
    }

    /// The rules for orders.
    pub fn order_rules(&self) -> OrderRules<'_> {
        OrderRules {
            sources: &self.order_sources.names,
            separate: &self.story.separate_orders,
            servers_only: self.order_sources.server_seen,
        }
    }

    /// An identifier, as evidence contains it.
    pub fn evidence_identifier(&self, identifier: &Identifier, rank: Rank) -> EvidenceIdentifier {
        EvidenceIdentifier {
            id: acquaint_identity::IdentifierId(identifier.id(&self.secret).0),
            rank,
            canonical: identifier.value.clone(),
        }
    }

    /// The id that the matching key of an identifier has as an identifier, if that is another
    /// spelling.
    pub fn matching_id(&self, identifier: &Identifier) -> Option<IdentifierId> {
        let (_, spec) = self.namespaces.get(identifier.namespace.as_str())?;
        let key = identifier.matching_key(spec, &self.region);
        let common = Identifier { namespace: key.namespace, value: key.value };
        (common != *identifier).then(|| common.id(&self.secret))
    }

    /// The id that all spellings of an identifier have in common. An erasure marks it.
    pub fn common_id(&self, identifier: &Identifier) -> IdentifierId {
        self.matching_id(identifier).unwrap_or_else(|| identifier.id(&self.secret))
    }

    /// The id of the identifier in a key, or of the one that a profile id belongs to. None if the
    /// key is invalid.
    pub fn identifier_id(&self, key: &ProfileKey) -> Option<IdentifierId> {
        match key {
            ProfileKey::Identifier { namespace, value } => {
                let (_, spec) = self.namespaces.get(namespace)?;
                Some(Identifier::parse(spec, value).ok()?.id(&self.secret))
            }
            ProfileKey::Profile(id) => id.parse::<ProfileId>().ok().map(|id| id.0),
        }
    }

    /// The identifiers of an interaction, as evidence contains them.
    pub fn evidence_identifiers(&self, interaction: &Interaction) -> Vec<EvidenceIdentifier> {
        let known = interaction.identifiers.iter().filter_map(|identifier| {
            let (rank, _) = self.namespaces.get(identifier.namespace.as_str())?;
            Some(self.evidence_identifier(identifier, Rank(rank)))
        });
        known.collect()
    }
}
