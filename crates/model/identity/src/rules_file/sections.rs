//! The sections of a rules file. `config/identity.toml` describes each key.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::bounds::{
    DAYS_MAX, EDITS_MAX, FOREIGN_MAX, LAYER_MAX, NEIGHBOURS_MAX, PROFILE_MAX, RATIO_MAX,
    REGION_MAX, TIER_MAX, WORK_MAX, WORK_MIN, Within,
};
use super::by_kind::{ByKind, Kind};
use crate::model::Sharing;

/// A complete file: the standard one with another laid over it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RulesFile {
    pub(super) algorithm: u32,
    pub(super) namespaces: BTreeMap<String, Kind>,
    pub(super) own_namespaces: OwnNamespaces,
    pub(super) placeholders: Placeholders,
    pub(super) kinds: ByKind<KindSection>,
    /// The tiers. A pair is listed under the kind that comes first.
    pub(super) tiers: ByKind<ByKind<Option<Within<1, TIER_MAX>>>>,
    pub(super) ratios: Ratios,
    pub(super) thresholds: Thresholds,
    pub(super) limits: Limits,
    pub(super) names: Names,
    pub(super) nicknames: Nicknames,
}

/// The kinds of namespaces that the file does not name.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OwnNamespaces {
    pub(super) exclusive: Kind,
    pub(super) before_assets: Kind,
    pub(super) after_assets: Kind,
}

/// The blocked values of kinds without lists of their own.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Placeholders {
    pub(super) blocked: Vec<String>,
    pub(super) blocked_patterns: Vec<String>,
    #[serde(default)]
    pub(super) also_blocked: Vec<String>,
    #[serde(default)]
    pub(super) also_blocked_patterns: Vec<String>,
}

/// The rules of the namespaces of one kind.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct KindSection {
    pub(super) layer: Within<0, LAYER_MAX>,
    pub(super) sharing: Option<Sharing>,
    pub(super) describes: bool,
    pub(super) per_profile_max: Within<1, PROFILE_MAX>,
    pub(super) neighbours_max: ByKind<Within<1, NEIGHBOURS_MAX>>,
    pub(super) blocked: Option<Vec<String>>,
    pub(super) blocked_patterns: Option<Vec<String>>,
    #[serde(default)]
    pub(super) also_blocked: Vec<String>,
    #[serde(default)]
    pub(super) also_blocked_patterns: Vec<String>,
    #[serde(default)]
    pub(super) shared_patterns: Vec<String>,
    #[serde(default)]
    pub(super) also_shared_patterns: Vec<String>,
}

/// The ratios that make the first of several candidates dominant.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Ratios {
    pub(super) mailbox_dominance: Within<1, RATIO_MAX>,
    pub(super) owner_dominance: Within<1, RATIO_MAX>,
}

/// The thresholds from which evidence counts.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Thresholds {
    pub(super) handed_on_days_min: Within<1, DAYS_MAX>,
    pub(super) name_days_min: Within<1, DAYS_MAX>,
    pub(super) staff_foreign_min: Within<1, FOREIGN_MAX>,
    pub(super) placeholder_assets_min: Within<1, FOREIGN_MAX>,
    pub(super) typo_days_max: Within<0, DAYS_MAX>,
    pub(super) typo_edits_max: Within<0, EDITS_MAX>,
}

/// The limits of a profile and of a command.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Limits {
    pub(super) profile_vertices_max: Within<2, PROFILE_MAX>,
    pub(super) exclusive_per_profile_max: Within<1, PROFILE_MAX>,
    pub(super) region_vertices_max: Within<4, REGION_MAX>,
    pub(super) work_max: Within<WORK_MIN, WORK_MAX>,
}

/// The texts that are no names or birth dates.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Names {
    pub(super) titles: Vec<String>,
    #[serde(default)]
    pub(super) also_titles: Vec<String>,
    pub(super) stand_ins: Vec<String>,
    #[serde(default)]
    pub(super) also_stand_ins: Vec<String>,
    pub(super) default_birth_dates: Vec<String>,
    #[serde(default)]
    pub(super) also_default_birth_dates: Vec<String>,
}

/// The first names that are forms of one name.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Nicknames {
    pub(super) list: bool,
    pub(super) groups: Vec<Vec<String>>,
    #[serde(default)]
    pub(super) also_groups: Vec<Vec<String>>,
}
