//! The profile of a customer.
//!
//! - Every section is optional, because `fields` selects the sections. A requested section is
//!   present even if it is empty.
//! - Keys are sorted, so equal profiles have equal bytes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::openapi::schema::{AnyOfBuilder, ObjectBuilder, SchemaType};
use utoipa::openapi::{Ref, RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

use super::{
    ActiveDaysBody, InteractionBody, KeyLink, MoneyBody, SeenBody, SentimentBody, SurveyBody,
    Thousandths, TraitRuleBody, WithheldBody,
};
use crate::accounts::AccountBody;
use crate::experience::{CustomerMeasuresBody, EmotionBody, StageBody};
use crate::story::StoryBody;

/// A section of a profile, which `fields` can select.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "camelCase")]
pub enum Section {
    /// The identifiers.
    Identifiers,
    /// The traits.
    Traits,
    /// The preferences.
    Preferences,
    /// The consents.
    Consents,
    /// The first and last interaction.
    Seen,
    /// The number of interactions by channel.
    Channels,
    /// The number of interactions by event.
    Events,
    /// The number of interactions by type.
    Kinds,
    /// The groups of the customer.
    Groups,
    /// The orders by currency.
    Orders,
    /// The survey answers.
    Surveys,
    /// The sentiment.
    Sentiment,
    /// The days with interactions.
    ActiveDays,
}

impl Section {
    /// All sections, in the order of the response.
    pub const ALL: [Section; 13] = [
        Self::Identifiers,
        Self::Traits,
        Self::Preferences,
        Self::Consents,
        Self::Seen,
        Self::Channels,
        Self::Events,
        Self::Kinds,
        Self::Groups,
        Self::Orders,
        Self::Surveys,
        Self::Sentiment,
        Self::ActiveDays,
    ];

    /// The name of the section in `fields`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Identifiers => "identifiers",
            Self::Traits => "traits",
            Self::Preferences => "preferences",
            Self::Consents => "consents",
            Self::Seen => "seen",
            Self::Channels => "channels",
            Self::Events => "events",
            Self::Kinds => "kinds",
            Self::Groups => "groups",
            Self::Orders => "orders",
            Self::Surveys => "surveys",
            Self::Sentiment => "sentiment",
            Self::ActiveDays => "activeDays",
        }
    }

    /// Returns the section with this name.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|section| section.as_str() == text)
    }
}

/// The profile of a customer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ProfileBody {
    /// The canonical profile id.
    pub id: String,
    /// The profile ids of the other identifiers, which always resolve to this profile. Only with
    /// `verbose`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// The identifiers, strongest namespace first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identifiers: Option<Vec<IdentifierBody>>,
    /// The traits by name: the plain value, or with `verbose` also its source and time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traits: Option<BTreeMap<String, TraitBody>>,
    /// The rules that have chosen the values of these traits, by name. A trait without one has its
    /// newest value. Only with `verbose`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub trait_rules: BTreeMap<String, TraitRuleBody>,
    /// The preferences by topic and scope.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preferences: Option<Vec<PreferenceBody>>,
    /// The granted and refused purposes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consents: Option<Vec<ConsentBody>>,
    /// The first and last interaction, overall and by channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen: Option<SeenBody>,
    /// The number of interactions by channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channels: Option<BTreeMap<String, u64>>,
    /// The number of interactions by event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub events: Option<BTreeMap<String, u64>>,
    /// The number of interactions by type, such as `track` or `page`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kinds: Option<BTreeMap<String, u64>>,
    /// The groups of the customer, such as companies, with their newest traits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub groups: Option<BTreeMap<String, BTreeMap<String, Value>>>,
    /// The orders, revenue and refunds by currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub orders: Option<BTreeMap<String, MoneyBody>>,
    /// The survey answers by survey: `nps`, `csat`, `ces`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub surveys: Option<BTreeMap<String, SurveyBody>>,
    /// The sentiment. Absent without a measurement.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sentiment: Option<SentimentBody>,
    /// The days with interactions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub active_days: Option<ActiveDaysBody>,
    /// The recent part of the story, if `fields` has `story`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub story: Option<StoryBody>,
    /// The names of the segments, if `fields` has `segments`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub segments: Option<Vec<String>>,
    /// The measures, if `fields` has `measures`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measures: Option<CustomerMeasuresBody>,
    /// The stage in the journey, if `fields` has `stage`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<StageBody>,
    /// The emotion, if `fields` has `emotion`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emotion: Option<EmotionBody>,
    /// The computed traits by name, if `fields` has `computed`. One without a value is null.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub computed: Option<BTreeMap<String, Value>>,
    /// The accounts of which the customer is a member, if `fields` has `accounts`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<Vec<AccountBody>>,
    /// With `accounts`, the ids in `groups` that only public keys have sent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claimed_groups: Vec<String>,
    /// The latest interactions, if they were requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interactions: Option<Vec<InteractionBody>>,
    /// The time of the traits, preferences and consents, RFC 3339. Only with `as_of`.
    #[serde(default, rename = "asOf", skip_serializing_if = "Option::is_none")]
    pub as_of: Option<String>,
    /// The names of the sections that are incomplete because they reached a limit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub truncated: Vec<String>,
    /// The fields that the caller may not see, or sees in part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// The end of the consent that the purpose needs, RFC 3339. Only for a purpose that does not
    /// see this consent in `consents`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// Whether identity work on the customer is pending.
    pub pending: bool,
    /// The ids of the profiles that only a page connects with the address in the key.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claimed_by: Vec<String>,
    /// The time zone of the workspace, unless it is UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// The first instant at which time alone can change the response, RFC 3339. Preferences have
    /// it, and lookups with segments or computed traits. It is absent if there is no such instant.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub valid_until: Option<String>,
    /// The link of the key. An unknown customer has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = KeyLink, required = false)]
    pub link: Option<KeyLink>,
    /// Whether the key only claims a customer, so that the response has only its own messages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_messages_only: bool,
    /// The ids of up to 32 profiles that only a page connects with this one. They are left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<String>,
}

impl ProfileBody {
    /// The name of `claimed_by` in JSON, and in `truncated`.
    pub const CLAIMED_BY: &str = "claimedBy";
}

/// An identifier.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct IdentifierBody {
    /// The namespace, such as `email` or `phone`.
    pub namespace: String,
    /// The canonical value.
    pub value: String,
    /// The profile id of this identifier, which always resolves. Only with `verbose`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub profile_id: Option<String>,
    /// Whether interactions are stored under this identifier. Only with `verbose`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub anchor: Option<bool>,
    /// The matching key, if it differs from the value. Only with `verbose`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matching_key: Option<String>,
}

impl IdentifierBody {
    /// Whether it is an anonymous id that an import derived from other identifiers.
    #[must_use]
    pub fn is_derived(&self) -> bool {
        const HASH_DIGITS: usize = 24;
        let hash = self.value.strip_prefix("contact-").and_then(|rest| rest.split('-').next());
        self.namespace == "anonymous_id"
            && hash.is_some_and(|hash| {
                hash.len() == HASH_DIGITS && hash.bytes().all(|digit| digit.is_ascii_hexdigit())
            })
    }
}

/// The value of a trait, with or without its source.
///
/// The form depends on `verbose` in the request. The two forms can be ambiguous: a plain value can
/// be an object with the members of a sourced trait.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum TraitBody {
    /// The value with its source and time.
    Sourced(SourcedTrait),
    /// The value alone.
    Plain(Value),
}

/// The derive macro writes `oneOf`, but a value can have both forms.
impl PartialSchema for TraitBody {
    fn schema() -> RefOr<Schema> {
        let any = ObjectBuilder::new().schema_type(SchemaType::AnyValue);
        let forms = AnyOfBuilder::new()
            .description(Some("The value with its source and time if `verbose`, otherwise alone."))
            .item(Ref::from_schema_name("SourcedTrait"))
            .item(any.description(Some("The value alone.")));
        Schema::AnyOf(forms.build()).into()
    }
}

impl ToSchema for TraitBody {
    fn schemas(schemas: &mut Vec<(String, RefOr<Schema>)>) {
        schemas.push((SourcedTrait::name().into_owned(), SourcedTrait::schema()));
        SourcedTrait::schemas(schemas);
    }
}

/// The value of a trait with its source and time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SourcedTrait {
    /// The value.
    pub value: Value,
    /// The write key or import that sent the value.
    pub source: String,
    /// The time of the value, RFC 3339.
    pub time: String,
}

/// A preference of a customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PreferenceBody {
    /// The topic.
    pub topic: String,
    /// The preferred value.
    pub value: Value,
    /// Whether the customer stated the preference. Otherwise it was inferred.
    pub stated: bool,
    /// Whether the customer can have several values of this topic. Each of them is a preference.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub several: bool,
    /// The scope, such as a brand. Absent if the preference applies everywhere.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
    /// The confidence, from 0 to 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confidence: Option<Thousandths>,
    /// The time of expiry, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// The write key or import that sent the value.
    pub source: String,
    /// The time of the value, RFC 3339.
    pub time: String,
    /// Another value from a public key, which has no effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub claimed: Option<ClaimedPreference>,
}

/// A preference from a public key. It has no effect, because a trusted message states another one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ClaimedPreference {
    /// The value. Null is a removal.
    pub value: Value,
    /// The write key that sent the value.
    pub source: String,
    /// The time of the value, RFC 3339.
    pub time: String,
}

/// The consent for a purpose.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConsentBody {
    /// The purpose.
    pub purpose: String,
    /// Whether the consent is granted, and has not expired.
    pub granted: bool,
    /// The time at which the grant ends or has ended, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// The write key or import that sent the value.
    pub source: String,
    /// The time of the value, RFC 3339.
    pub time: String,
    /// The opposite consent from a public key, which has no effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub claimed: Option<ClaimedConsent>,
}

/// A consent from a public key. It has no effect, because a trusted message states the opposite.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ClaimedConsent {
    /// Whether the consent is granted.
    pub granted: bool,
    /// The write key that sent the value.
    pub source: String,
    /// The time of the value, RFC 3339.
    pub time: String,
}

/// All identifiers of a customer, each with its own profile id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct IdentifiersBody {
    /// The canonical profile id.
    pub id: String,
    /// The identifiers, strongest namespace first.
    pub identifiers: Vec<IdentifierBody>,
    /// The fields that the caller may not see, or sees in part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// Whether identity work on the customer is pending.
    pub pending: bool,
    /// Whether the key only claims a customer, so that the response has only its own messages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_messages_only: bool,
    /// The ids of up to 32 profiles that only a page connects with this one. They are left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<String>,
}
