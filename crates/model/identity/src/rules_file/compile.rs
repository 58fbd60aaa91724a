//! Compiles rules by kind into rules for the namespaces of a workspace.

use std::collections::BTreeSet;

use super::bounds::{BLOCKED_BYTES_MAX, BLOCKED_MAX, PATTERN_BYTES_MAX, PATTERNS_MAX};
use super::by_kind::Kind;
use super::error::InvalidKey;
use super::names;
use super::sections::{KindSection, RulesFile};
use crate::model::{ALGORITHM, KeyPattern, MatchingFunction, NamespaceRule, Rules, Sharing};

/// Compiles a file for namespaces given as (name, exclusive), the strongest first.
pub(super) fn compile(file: &RulesFile, namespaces: &[(&str, bool)]) -> Result<Rules, InvalidKey> {
    if file.algorithm != ALGORITHM {
        let message = format!("unknown algorithm: expected {ALGORITHM}, or remove this line");
        return Err(InvalidKey::at("algorithm".to_owned(), message));
    }
    check_tiers(file)?;
    check_limits(file)?;
    for kind in Kind::ALL {
        check_sharing(kind, file.kinds.get(kind))?;
    }
    let kinds = kinds(file, namespaces)?;
    let mut rules = Vec::with_capacity(namespaces.len());
    for ((name, exclusive), kind) in namespaces.iter().zip(&kinds) {
        rules.push(namespace(file, (name, *exclusive), *kind, &kinds)?);
    }
    Ok(Rules {
        namespaces: rules,
        matching: MatchingFunction::default(),
        names: names::compile(file)?,
        mailbox_dominance: file.ratios.mailbox_dominance.0,
        owner_dominance: file.ratios.owner_dominance.0,
        handed_on_days_min: file.thresholds.handed_on_days_min.0,
        name_days_min: file.thresholds.name_days_min.0,
        staff_foreign_min: file.thresholds.staff_foreign_min.0,
        placeholder_assets_min: file.thresholds.placeholder_assets_min.0,
        typo_days_max: file.thresholds.typo_days_max.0,
        typo_edits_max: file.thresholds.typo_edits_max.0,
        profile_vertices_max: file.limits.profile_vertices_max.0,
        region_vertices_max: file.limits.region_vertices_max.0,
        work_max: file.limits.work_max.0,
    })
}

fn namespace(
    file: &RulesFile,
    (name, exclusive): (&str, bool),
    kind: Kind,
    kinds: &[Kind],
) -> Result<NamespaceRule, InvalidKey> {
    let section = file.kinds.get(kind);
    let caps = kinds.iter().map(|to| section.neighbours_max.get(*to).0).collect();
    let tiers: Result<Vec<u8>, InvalidKey> = kinds.iter().map(|to| tier(file, kind, *to)).collect();
    Ok(NamespaceRule {
        name: name.to_owned(),
        exclusive,
        layer: layer(section),
        // The value is not used in layer 0.
        sharing: section.sharing.unwrap_or(Sharing::ByName),
        describes: section.describes,
        per_profile_max: if exclusive {
            file.limits.exclusive_per_profile_max.0
        } else {
            section.per_profile_max.0
        },
        neighbours_max: caps,
        tiers: tiers?,
        blocked: blocked(file, kind)?,
        blocked_patterns: blocked_patterns(file, kind)?,
        shared_patterns: shared_patterns(file, kind)?,
    })
}

fn layer(section: &KindSection) -> u8 {
    u8::try_from(section.layer.0).unwrap_or(u8::MAX)
}

/// The kind of each namespace: the one in the file, or else one that follows from the order of the
/// workspace.
fn kinds(file: &RulesFile, namespaces: &[(&str, bool)]) -> Result<Vec<Kind>, InvalidKey> {
    let mut after_assets = false;
    let mut kinds = Vec::with_capacity(namespaces.len());
    for (name, exclusive) in namespaces {
        let named = file.namespaces.get(*name).copied();
        let own = &file.own_namespaces;
        let kind = named.unwrap_or(match (*exclusive, after_assets) {
            (true, _) => own.exclusive,
            (false, true) => own.after_assets,
            (false, false) => own.before_assets,
        });
        let is_asset = layer(file.kinds.get(kind)) > 0;
        if is_asset && *exclusive {
            let message = format!(
                "`{name}` is exclusive, so it must name people, and the kind `{kind}` names assets: \
                 expected a kind of layer 0"
            );
            let key = match named {
                Some(_) => format!("namespaces.{name}"),
                None => "own_namespaces.exclusive".to_owned(),
            };
            return Err(InvalidKey::at(key, message));
        }
        after_assets |= is_asset;
        kinds.push(kind);
    }
    Ok(kinds)
}

/// The tier of a pair, in either order.
fn tier(file: &RulesFile, a: Kind, b: Kind) -> Result<u8, InvalidKey> {
    let (first, second) = (a.min(b), a.max(b));
    let tier = file.tiers.get(first).get(second);
    tier.as_ref()
        .and_then(|tier| u8::try_from(tier.0).ok())
        .ok_or_else(|| InvalidKey::at(format!("tiers.{first}.{second}"), "missing tier"))
}

fn check_tiers(file: &RulesFile) -> Result<(), InvalidKey> {
    for first in Kind::ALL {
        let has_entry =
            |second: &Kind| *second < first && file.tiers.get(first).get(*second).is_some();
        if let Some(second) = Kind::ALL.into_iter().find(has_entry) {
            return Err(InvalidKey::at(
                format!("tiers.{first}.{second}"),
                format!("each pair has one entry: write `{first} = …` under [tiers.{second}]"),
            ));
        }
    }
    Ok(())
}

/// A region must have room for two profiles. Otherwise they could never be compared.
fn check_limits(file: &RulesFile) -> Result<(), InvalidKey> {
    let (profile, region) = (file.limits.profile_vertices_max.0, file.limits.region_vertices_max.0);
    if region < profile.saturating_mul(2) {
        return Err(InvalidKey::at(
            "limits.region_vertices_max",
            format!(
                "{region} is too small: expected at least twice limits.profile_vertices_max = {profile}"
            ),
        ));
    }
    Ok(())
}

fn check_sharing(kind: Kind, section: &KindSection) -> Result<(), InvalidKey> {
    if section.layer.0 > 0 && section.sharing.is_none() {
        return Err(InvalidKey::at(
            format!("kinds.{kind}.sharing"),
            "missing value for a kind that names assets: expected \"by-name\" or \"by-day\"",
        ));
    }
    Ok(())
}

/// Lists with their keys: the list of a kind or that of all kinds, and the additions to it.
type Listed<'a> = Vec<(String, &'a [String])>;

fn blocked(file: &RulesFile, kind: Kind) -> Result<BTreeSet<String>, InvalidKey> {
    let section = file.kinds.get(kind);
    let mut lists: Listed = match &section.blocked {
        Some(own) => vec![(format!("kinds.{kind}.blocked"), own)],
        None => vec![
            ("placeholders.blocked".to_owned(), &file.placeholders.blocked),
            ("placeholders.also_blocked".to_owned(), &file.placeholders.also_blocked),
        ],
    };
    lists.push((format!("kinds.{kind}.also_blocked"), &section.also_blocked));
    let mut keys = BTreeSet::new();
    for (path, list) in lists {
        for key in list {
            check_blocked(kind, key).map_err(|message| InvalidKey::at(&path, message))?;
            keys.insert(key.clone());
        }
        check_length(&path, keys.len(), BLOCKED_MAX)?;
    }
    Ok(keys)
}

/// Refuses a value in another form than that in which values are compared: it would silently block
/// nothing.
fn check_blocked(kind: Kind, key: &str) -> Result<(), String> {
    if key.trim() != key || key.is_empty() || key.len() > BLOCKED_BYTES_MAX {
        return Err(format!(
            "invalid value `{key}`: expected 1 to {BLOCKED_BYTES_MAX} bytes without surrounding spaces"
        ));
    }
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    match kind {
        Kind::Mailbox if key.to_lowercase() != key => {
            Err(format!("addresses are compared in lower case: write `{}`", key.to_lowercase()))
        }
        Kind::Mailbox if key.split('@').next().is_some_and(|local| local.contains('+')) => {
            Err(format!("addresses are compared without their +tag: remove it from `{key}`"))
        }
        Kind::Phone if !key.strip_prefix('+').is_some_and(is_number) => Err(format!(
            "phone numbers are compared with their country code and without spaces: write `{key}` like \"+15550109999\""
        )),
        _ => Ok(()),
    }
}

fn blocked_patterns(file: &RulesFile, kind: Kind) -> Result<Vec<KeyPattern>, InvalidKey> {
    let section = file.kinds.get(kind);
    let all = &file.placeholders;
    let mut lists: Listed = match &section.blocked_patterns {
        Some(own) => vec![(format!("kinds.{kind}.blocked_patterns"), own)],
        None => vec![
            ("placeholders.blocked_patterns".to_owned(), &all.blocked_patterns),
            ("placeholders.also_blocked_patterns".to_owned(), &all.also_blocked_patterns),
        ],
    };
    lists.push((format!("kinds.{kind}.also_blocked_patterns"), &section.also_blocked_patterns));
    patterns(lists)
}

fn shared_patterns(file: &RulesFile, kind: Kind) -> Result<Vec<KeyPattern>, InvalidKey> {
    let section = file.kinds.get(kind);
    patterns(vec![
        (format!("kinds.{kind}.shared_patterns"), &section.shared_patterns),
        (format!("kinds.{kind}.also_shared_patterns"), &section.also_shared_patterns),
    ])
}

fn patterns(lists: Listed) -> Result<Vec<KeyPattern>, InvalidKey> {
    let mut patterns = Vec::new();
    for (path, list) in lists {
        for text in list {
            if text.is_empty() || text.len() > PATTERN_BYTES_MAX {
                let message =
                    format!("invalid pattern `{text}`: expected 1 to {PATTERN_BYTES_MAX} bytes");
                return Err(InvalidKey::at(path, message));
            }
            let pattern = KeyPattern::bounded(text);
            patterns.push(pattern.map_err(|message| InvalidKey::at(&path, message))?);
        }
        check_length(&path, patterns.len(), PATTERNS_MAX)?;
    }
    Ok(patterns)
}

pub(super) fn check_length(path: &str, length: usize, max: usize) -> Result<(), InvalidKey> {
    if length <= max {
        return Ok(());
    }
    Err(InvalidKey::at(path, format!("the list exceeds the limit of {max} items")))
}
