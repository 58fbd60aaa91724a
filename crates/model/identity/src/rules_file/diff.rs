//! The differences between two sets of rules, key by key, for people to read.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::Serialize;

use crate::model::{KeyPattern, NamespaceRule, Rules, Sharing};
use crate::names::NameRules;

/// A key with different values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleChange {
    /// The key, with the namespace that it belongs to: `email.neighbours_max.anonymous_id`.
    pub key: String,
    /// The previous value. For a list, the removed items.
    pub before: Vec<String>,
    /// The new value. For a list, the added items.
    pub after: Vec<String>,
}

impl fmt::Display for RuleChange {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let ([before], [after]) = (self.before.as_slice(), self.after.as_slice()) {
            return write!(formatter, "{}: {before} → {after}", self.key);
        }
        let removed = self.before.iter().map(|value| format!("-{value}"));
        let added = self.after.iter().map(|value| format!("+{value}"));
        let all: Vec<String> = removed.chain(added).collect();
        write!(formatter, "{}: {}", self.key, all.join(", "))
    }
}

impl Rules {
    /// The keys with different values in `new`, in order. If there is none, both give the same
    /// partition.
    #[must_use]
    pub fn changes_to(&self, new: &Self) -> Vec<RuleChange> {
        let (mut before, mut after) = (values(self), values(new));
        let keys: BTreeSet<String> = before.keys().chain(after.keys()).cloned().collect();
        let changes = keys.into_iter().filter_map(|key| {
            let before = before.remove(&key).unwrap_or_default();
            let after = after.remove(&key).unwrap_or_default();
            let only = |here: &BTreeSet<String>, there: &BTreeSet<String>| -> Vec<String> {
                here.difference(there).cloned().collect()
            };
            let change =
                RuleChange { key, before: only(&before, &after), after: only(&after, &before) };
            (!change.before.is_empty() || !change.after.is_empty()).then_some(change)
        });
        changes.collect()
    }
}

type Values = BTreeMap<String, BTreeSet<String>>;

/// Every key with its values. Each field is named, so that the compiler reports a forgotten one.
fn values(rules: &Rules) -> Values {
    let Rules {
        namespaces,
        // It has no key in a rules file.
        matching: _,
        names,
        mailbox_dominance,
        owner_dominance,
        handed_on_days_min,
        name_days_min,
        staff_foreign_min,
        placeholder_assets_min,
        typo_days_max,
        typo_edits_max,
        profile_vertices_max,
        region_vertices_max,
        work_max,
    } = rules;
    let numbers = [
        ("ratios.mailbox_dominance", mailbox_dominance),
        ("ratios.owner_dominance", owner_dominance),
        ("thresholds.handed_on_days_min", handed_on_days_min),
        ("thresholds.name_days_min", name_days_min),
        ("thresholds.staff_foreign_min", staff_foreign_min),
        ("thresholds.placeholder_assets_min", placeholder_assets_min),
        ("thresholds.typo_days_max", typo_days_max),
        ("thresholds.typo_edits_max", typo_edits_max),
        ("limits.profile_vertices_max", profile_vertices_max),
        ("limits.region_vertices_max", region_vertices_max),
        ("limits.work_max", work_max),
    ];
    let mut values: Values = numbers
        .into_iter()
        .map(|(key, number)| (key.to_owned(), BTreeSet::from([number.to_string()])))
        .collect();
    name_lists(names, &mut values);
    for rule in namespaces {
        namespace(rule, namespaces, &mut values);
    }
    values
}

fn name_lists(rules: &NameRules, values: &mut Values) {
    let NameRules { titles, stand_ins, default_birth_dates, nickname_list, nicknames } = rules;
    let joined = |group: &BTreeSet<String>| group.iter().cloned().collect::<Vec<_>>().join(" ");
    let lists = [
        ("names.titles", titles.clone()),
        ("names.stand_ins", stand_ins.clone()),
        ("names.default_birth_dates", default_birth_dates.clone()),
        ("nicknames.list", BTreeSet::from([nickname_list.to_string()])),
        ("nicknames.groups", nicknames.iter().map(joined).collect()),
    ];
    values.extend(lists.map(|(key, list)| (key.to_owned(), list)));
}

fn namespace(rule: &NamespaceRule, all: &[NamespaceRule], values: &mut Values) {
    let NamespaceRule {
        name,
        exclusive,
        layer,
        sharing,
        describes,
        per_profile_max,
        neighbours_max,
        tiers,
        blocked,
        blocked_patterns,
        shared_patterns,
    } = rule;
    let mut put = |key: &str, value: String| {
        values.insert(format!("{name}.{key}"), BTreeSet::from([value]));
    };
    put("exclusive", exclusive.to_string());
    put("layer", layer.to_string());
    put("describes", describes.to_string());
    put("per_profile_max", per_profile_max.to_string());
    if *layer > 0 {
        put("sharing", word(*sharing).to_owned());
    }
    let with_others = all.iter().map(|other| &other.name);
    for (other, (cap, tier)) in with_others.zip(neighbours_max.iter().zip(tiers)) {
        put(&format!("neighbours_max.{other}"), cap.to_string());
        put(&format!("tiers.{other}"), tier.to_string());
    }
    let texts = |patterns: &[KeyPattern]| patterns.iter().cloned().map(String::from).collect();
    values.insert(format!("{name}.blocked"), blocked.clone());
    values.insert(format!("{name}.blocked_patterns"), texts(blocked_patterns));
    values.insert(format!("{name}.shared_patterns"), texts(shared_patterns));
}

/// The value as a rules file writes it.
fn word(sharing: Sharing) -> &'static str {
    match sharing {
        Sharing::ByName => "by-name",
        Sharing::ByDay => "by-day",
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    const NAMESPACES: [(&str, bool); 3] =
        [("user_id", true), ("email", false), ("anonymous_id", false)];

    fn check(text: &str, expected: &[&str]) {
        let changed = Rules::parse(text, &NAMESPACES).unwrap();
        let changes = Rules::standard(&NAMESPACES).changes_to(&changed);
        let reported: Vec<String> = changes.iter().map(ToString::to_string).collect();
        assert_eq!(reported, expected);
    }

    #[test]
    fn equal_values_are_not_reported() {
        check("", &[]);
        check("[ratios]\nowner_dominance = 4\n", &[]);
        // In another order.
        check(
            "[kinds.phone]\nblocked = [\"+123456789\", \"+15555555555\", \"+1234567890\", \"+11234567890\", \
             \"+10123456789\"]\n",
            &[],
        );
    }

    #[test]
    fn numbers_words_and_lists_are_reported() {
        check(
            "[ratios]\nowner_dominance = 2\n[kinds.browser]\nsharing = \"by-name\"\n[kinds.mailbox.neighbours_max]\n\
             browser = 50\n[tiers.account]\nmailbox = 7\n",
            &[
                "anonymous_id.sharing: by-day → by-name",
                "email.neighbours_max.anonymous_id: 1000 → 50",
                "email.tiers.user_id: 1 → 7",
                "ratios.owner_dominance: 4 → 2",
                "user_id.tiers.email: 1 → 7",
            ],
        );
        check(
            "[kinds.mailbox]\nalso_blocked = [\"office@shop.example\"]\n[nicknames]\nalso_groups = [[\"johann\", \"hans\"]]\n",
            &["email.blocked: +office@shop.example", "nicknames.groups: +hans johann"],
        );
    }

    #[test]
    fn a_file_can_name_only_the_one_algorithm() {
        check("algorithm = 3", &[]);
        for other in ["algorithm = 2", "algorithm = 4"] {
            let error = Rules::parse(other, &NAMESPACES).unwrap_err().to_string();
            assert!(error.contains("expected 3, or remove this line"), "{error}");
        }
    }

    #[test]
    fn another_kind_changes_all_of_it() {
        let changed = Rules::parse("[namespaces]\nemail = \"phone\"\n", &NAMESPACES).unwrap();
        let changes = Rules::standard(&NAMESPACES).changes_to(&changed);
        let reported: Vec<String> = changes.iter().map(ToString::to_string).collect();
        assert!(reported.contains(&"email.layer: 0 → 1".to_owned()), "{reported:?}");
        assert!(reported.contains(&"email.sharing: +by-name".to_owned()), "{reported:?}");
    }
}
