//! The consent purposes that the configuration of a workspace names.

use acquaint_profile::rollup::FACT_NAME_BYTES_MAX;
use acquaint_profile::{ConsentPurposes, builtin_purpose, same_purpose};

use super::access::WorkspaceConfig;

/// The maximum number of configured purposes, with those of lists.
const PURPOSES_MAX: usize = 1_024;

impl WorkspaceConfig {
    /// The declared purposes, and those of its mailing lists. A list is marketing, unless it is
    /// declared as another purpose.
    pub fn all_consent_purposes(&self) -> ConsentPurposes {
        let opt_outs = self.opt_outs.rules();
        let of_connectors = self.connectors.iter().filter_map(|one| one.options.get("lists"));
        let of_connectors = of_connectors.filter_map(toml::Value::as_table).flatten();
        let of_connectors = of_connectors.filter_map(|(_, purpose)| purpose.as_str());
        let of_events = opt_outs.lists.values().chain([&opt_outs.purpose]).map(String::as_str);
        let mut purposes = self.consent_purposes.clone();
        for purpose in of_events.chain(of_connectors) {
            if !purposes.names().any(|name| same_purpose(name, purpose)) {
                purposes.marketing.insert(purpose.to_owned());
            }
        }
        purposes
    }

    /// Checks that a profile can hold each purpose, and that each has one meaning.
    pub(crate) fn check_consent_purposes(&self) -> Result<(), String> {
        let ConsentPurposes { marketing, other } = self.all_consent_purposes();
        if marketing.len() + other.len() > PURPOSES_MAX {
            return Err(format!("number of purposes exceeds limit {PURPOSES_MAX}"));
        }
        let is_invalid =
            |name: &&String| name.trim().is_empty() || name.len() > FACT_NAME_BYTES_MAX;
        if let Some(name) = marketing.iter().chain(&other).find(is_invalid) {
            return Err(format!(
                "invalid purpose `{name}`: expected 1 to {FACT_NAME_BYTES_MAX} bytes"
            ));
        }
        let is_marketing = |name: &&String| {
            marketing.iter().any(|one| same_purpose(one, name))
                || builtin_purpose(name).is_some() && ConsentPurposes::default().is_marketing(name)
        };
        match other.iter().find(is_marketing) {
            Some(name) => Err(format!("cannot have `{name}` in `other`: it is marketing")),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn workspace(text: &str) -> WorkspaceConfig {
        toml::from_str(&format!("name = 'shop'\n{text}")).expect("it is a workspace")
    }

    #[test]
    fn lists_are_marketing_unless_they_are_declared_otherwise() {
        let text = "consent_purposes = { marketing = ['club'], other = ['outages'] }
            opt_outs = { lists = { 1 = 'weekly', 2 = 'Outages', 3 = 'newsletter' } }
            [[connector]]
            name = 'mailer'
            secret = 'a secret of the mailer'
            options = { lists = { a1 = 'monthly' } }";
        let purposes = workspace(text).all_consent_purposes();
        assert_eq!(Vec::from_iter(purposes.marketing), ["club", "monthly", "weekly"]);
        assert_eq!(Vec::from_iter(purposes.other), ["outages"]);
        assert_eq!(workspace("").all_consent_purposes(), ConsentPurposes::default());
    }

    #[test]
    fn a_purpose_has_one_meaning() {
        for (declared, expected) in [
            ("other = [' ']", "invalid purpose ` `"),
            ("marketing = ['club'], other = ['Club']", "cannot have `Club` in `other`"),
            ("other = ['SMS Marketing']", "cannot have `SMS Marketing` in `other`"),
        ] {
            let workspace = workspace(&format!("consent_purposes = {{ {declared} }}"));
            let error = workspace.check_consent_purposes().expect_err(declared);
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
