//! The options of queries, and the checks of requests for them.

use std::collections::BTreeSet;

use acquaint_access::Action;
use acquaint_api::accounts::ACCOUNTS_FIELD;
use acquaint_api::audit::AuditQuery;
use acquaint_api::experience::{COMPUTED_CONTEXT_FIELD, COMPUTED_FIELD};
use acquaint_api::limits::{
    LOOKUP_INTERACTIONS_MAX, LOOKUP_KEYS_MAX, LOOKUP_SCOPE_BYTES_MAX, PROFILE_INTERACTIONS_MAX,
};
use acquaint_api::profiles::{LookupRequest, ProfileQuery, Section};
use acquaint_api::story::STORY_FIELD;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{profile_key, time};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_profile::rollup::Parts;

/// Options of a lookup.
#[derive(Clone, Debug, Default, Hash)]
pub struct LookupOptions {
    /// The sections. None for all.
    pub sections: Option<BTreeSet<Section>>,
    /// Whether to include the source and the time of every trait.
    pub verbose: bool,
    /// The number of latest interactions.
    pub interactions: usize,
    /// Whether to include the recent part of the story.
    pub story: bool,
    /// The fields that are evaluated for the lookup.
    pub experience: ExperienceFields,
    /// The computed traits that are selected by name.
    pub computed_names: BTreeSet<String>,
    /// Whether the response is that of the route for preferences.
    pub is_preferences: bool,
}

/// The fields of a profile that are evaluated on request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ExperienceFields {
    pub(crate) segments: bool,
    pub(crate) measures: bool,
    pub(crate) stage: bool,
    pub(crate) emotion: bool,
    pub(crate) accounts: bool,
    pub(crate) computed: ComputedFields,
}

impl ExperienceFields {
    /// All fields but the accounts, which have the statements and the matters of others.
    pub fn own(with_computed: bool) -> Self {
        let computed = if with_computed { ComputedFields::All } else { ComputedFields::None };
        Self {
            segments: true,
            measures: true,
            stage: true,
            emotion: true,
            accounts: false,
            computed,
        }
    }
}

/// The computed traits of a lookup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum ComputedFields {
    #[default]
    None,
    /// Only those that the options name.
    Named,
    /// These, and those that are marked for the context.
    Context,
    All,
}

impl LookupOptions {
    /// Whether the response has the content of interactions.
    pub(crate) fn has_interactions(&self) -> bool {
        self.interactions > 0 || self.story
    }

    /// Whether the response says until when it holds.
    pub(crate) fn states_validity(&self) -> bool {
        let ExperienceFields { segments, computed, .. } = self.experience;
        self.is_preferences || segments || computed != ComputedFields::None
    }

    /// Whether the response can depend on an account.
    pub fn reads_accounts(&self) -> bool {
        self.experience.accounts || self.experience.segments || self.experience.stage
    }

    /// The parts of the rollups that the response needs.
    pub(crate) fn parts(&self) -> Parts {
        if self.has_interactions() || self.experience != ExperienceFields::default() {
            return Parts::ALL;
        }
        Parts {
            events: self.has(Section::Events),
            traits: self.has(Section::Traits),
            preferences: self.has(Section::Preferences),
            groups: self.has(Section::Groups),
            ledger: self.has(Section::Orders),
        }
    }

    /// Whether a section is requested.
    pub(crate) fn has(&self, section: Section) -> bool {
        self.sections.as_ref().is_none_or(|sections| sections.contains(&section))
    }
}

/// The filters of the audit log.
#[derive(Clone, Debug, Default)]
pub struct AuditFilters {
    /// The only customer.
    pub customer: Option<ProfileKey>,
    /// The id of the only access key.
    pub key: Option<String>,
    /// The only action.
    pub action: Option<Action>,
    /// The earliest time.
    pub from: Option<Timestamp>,
    /// The end of the period, exclusive.
    pub to: Option<Timestamp>,
}

impl LookupOptions {
    /// Validates the options of a lookup. Without `fields`, it returns every section.
    pub fn new<'a>(
        fields: Option<impl IntoIterator<Item = &'a str>>,
        verbose: bool,
        interactions: usize,
    ) -> Result<Self, Error> {
        if interactions > PROFILE_INTERACTIONS_MAX {
            let message = format!(
                "`interactions` exceeds the limit of {PROFILE_INTERACTIONS_MAX}: use the timeline to read more"
            );
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let (mut story, mut experience) = (false, ExperienceFields::default());
        let mut computed_names = BTreeSet::new();
        let is_section = |name: &&str| {
            match name.trim() {
                STORY_FIELD => story = true,
                "segments" => experience.segments = true,
                "measures" => experience.measures = true,
                "stage" => experience.stage = true,
                "emotion" => experience.emotion = true,
                ACCOUNTS_FIELD => experience.accounts = true,
                COMPUTED_FIELD => experience.computed = ComputedFields::All,
                COMPUTED_CONTEXT_FIELD => {
                    experience.computed = experience.computed.max(ComputedFields::Context);
                }
                other => {
                    let Some(name) = other.strip_prefix("computed.") else { return true };
                    computed_names.insert(name.to_owned());
                    experience.computed = experience.computed.max(ComputedFields::Named);
                }
            }
            false
        };
        let sections = fields.map(|names| sections(names.into_iter().filter(is_section)));
        let (sections, is_preferences) = (sections.transpose()?, false);
        Ok(Self {
            sections,
            verbose,
            interactions,
            story,
            experience,
            computed_names,
            is_preferences,
        })
    }

    /// The options of preferences. `computed` is `true`, `false`, or names separated by commas.
    pub fn of_preferences(segments: bool, computed: Option<&str>) -> Self {
        let (computed, names) = match computed {
            None | Some("false") => (ComputedFields::None, None),
            Some("true") => (ComputedFields::All, None),
            Some(names) => (ComputedFields::Named, Some(names.split(','))),
        };
        Self {
            sections: Some([Section::Preferences, Section::Consents].into()),
            experience: ExperienceFields { segments, computed, ..ExperienceFields::default() },
            computed_names: names
                .into_iter()
                .flatten()
                .map(|name| name.trim().to_owned())
                .collect(),
            is_preferences: true,
            ..Self::default()
        }
    }

    /// Validates a batch lookup.
    pub fn of_many(request: &LookupRequest) -> Result<Self, Error> {
        let names = request.fields.as_ref().map(|names| names.iter().map(String::as_str));
        let options = Self::new(names, request.verbose, request.interactions)?;
        let message = if request.keys.len() > LOOKUP_KEYS_MAX {
            format!("`keys` exceeds the limit of {LOOKUP_KEYS_MAX}")
        } else if request.keys.len() * options.interactions > LOOKUP_INTERACTIONS_MAX {
            format!(
                "the lookup exceeds the limit of {LOOKUP_INTERACTIONS_MAX} interactions in total: \
                 request fewer keys, or fewer interactions per key"
            )
        } else if request.scope.as_ref().is_some_and(|all| all.len() > LOOKUP_SCOPE_BYTES_MAX) {
            format!("`scope` exceeds the limit of {LOOKUP_SCOPE_BYTES_MAX} bytes")
        } else {
            return Ok(options);
        };
        Err(Error::refused(ErrorCode::TooLarge, message))
    }
}

fn sections<'a>(names: impl IntoIterator<Item = &'a str>) -> Result<BTreeSet<Section>, Error> {
    let names = names.into_iter().map(str::trim).filter(|name| !name.is_empty());
    let section = |name| {
        Section::parse(name).ok_or_else(|| {
            let known = Section::ALL.map(Section::as_str).join(", ");
            let message = format!(
                "unknown field `{name}`: expected one of {known}, {STORY_FIELD}, segments, \
                 measures, stage, emotion, {COMPUTED_FIELD}, {COMPUTED_FIELD}.NAME, {ACCOUNTS_FIELD}"
            );
            Error::refused(ErrorCode::InvalidRequest, message)
        })
    };
    names.map(section).collect()
}

impl TryFrom<&ProfileQuery> for LookupOptions {
    type Error = Error;

    fn try_from(query: &ProfileQuery) -> Result<Self, Error> {
        let fields = (!query.fields.is_empty()).then(|| query.fields.iter().map(String::as_str));
        Self::new(fields, query.verbose, query.interactions)
    }
}

impl TryFrom<&AuditQuery> for AuditFilters {
    type Error = Error;

    fn try_from(query: &AuditQuery) -> Result<Self, Error> {
        let action = |name: &String| {
            Action::named(name).ok_or_else(|| {
                let known: Vec<&str> = Action::ALL.iter().map(|action| action.as_str()).collect();
                let message =
                    format!("unknown action `{name}`: expected one of {}", known.join(", "));
                Error::refused(ErrorCode::InvalidRequest, message)
            })
        };
        Ok(Self {
            customer: query.customer.as_deref().map(profile_key).transpose()?,
            key: query.key.clone(),
            action: query.action.as_ref().map(action).transpose()?,
            from: time("from", query.from.as_deref())?,
            to: time("to", query.to.as_deref())?,
        })
    }
}
