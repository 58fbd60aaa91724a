//! The check of a workspace's rules for traits.
//!
//! A source need not be in the configuration, because keys are also created while a node runs.

use acquaint_profile::Interaction;
use acquaint_profile::rollup::{FACT_NAME_BYTES_MAX, TraitRule, TraitRules};

/// The maximum number of rules. Their traits are dropped last, so others need room beside them.
const RULES_MAX: usize = 128;

/// Checks that each rule can apply to a trait.
pub(crate) fn check(rules: &TraitRules) -> Result<(), String> {
    if rules.len() > RULES_MAX {
        return Err(format!("number of rules exceeds limit {RULES_MAX}"));
    }
    for (name, rule) in rules {
        check_rule(name, rule).map_err(|reason| format!("trait `{name}`: {reason}"))?;
    }
    Ok(())
}

fn check_rule(name: &str, rule: &TraitRule) -> Result<(), String> {
    if !(1..=FACT_NAME_BYTES_MAX).contains(&name.len()) {
        return Err(format!("expected a name of 1 to {FACT_NAME_BYTES_MAX} bytes"));
    }
    if name == "*" || name == "preferences" {
        return Err("expected the name of one trait".to_owned());
    }
    if rule.sources.len() > usize::from(TraitRule::SOURCES_MAX) {
        return Err(format!("number of sources exceeds limit {}", TraitRule::SOURCES_MAX));
    }
    for (place, source) in rule.sources.iter().enumerate() {
        let max = Interaction::SOURCE_BYTES_MAX;
        if source == "*" || !(1..=max).contains(&source.len()) {
            return Err(format!("invalid source `{source}`: expected a name of 1 to {max} bytes"));
        }
        if rule.sources[..place].contains(source) {
            return Err(format!("source `{source}` is listed twice"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_rule_is_named() {
        let many_sources = format!("a.sources = {:?}", Vec::from_iter('a'..='q'));
        let many_rules = Vec::from_iter((0..=RULES_MAX).map(|name| format!("{name} = {{}}")));
        for (text, expected) in [
            ("a = { sources = ['crm', 'shop'], keep = 'oldest', ignore_empty = true }", ""),
            ("a.keep = 'first'", "expected `newest` or `oldest`"),
            ("a.source = ['crm']", "unknown field `source`"),
            ("a.sources = ['crm', 'crm']", "trait `a`: source `crm` is listed twice"),
            ("a.sources = ['*', 'crm']", "trait `a`: invalid source `*`"),
            ("'*'.keep = 'oldest'", "expected the name of one trait"),
            ("''.keep = 'oldest'", "expected a name of 1 to 256 bytes"),
            (&many_sources, "number of sources exceeds limit 16"),
            (&many_rules.join("\n"), "number of rules exceeds limit 128"),
        ] {
            let rules = toml::from_str(text).map_err(|error| error.to_string());
            let found = rules.and_then(|rules| check(&rules)).err().unwrap_or_default();
            assert!(found.contains(expected), "{text}: {found}");
            assert_eq!(found.is_empty(), expected.is_empty(), "{text}: {found}");
        }
    }
}
