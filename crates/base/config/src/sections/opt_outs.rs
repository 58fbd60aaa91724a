//! The purposes that the opt-outs of a workspace refuse.

use std::collections::BTreeMap;

use acquaint_profile::reading::OptOuts;
use acquaint_profile::rollup::FACT_NAME_BYTES_MAX;
use serde::Deserialize;

/// The maximum number of lists with their own purpose.
const LISTS_MAX: usize = 256;

/// The purposes that `Unsubscribed` and `Email Marked as Spam` refuse.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OptOutsConfig {
    /// The purpose of every list that has no own. By default `email_marketing`.
    pub purpose: Option<String>,
    /// The purposes of lists, by `list_id` or `list_name`.
    pub lists: BTreeMap<String, String>,
}

impl OptOutsConfig {
    /// The rules, with the lists in the form in which the ids of events are read.
    pub fn rules(&self) -> OptOuts {
        let lists = self.lists.iter();
        let lists = lists.map(|(list, purpose)| (id_of(list).into(), purpose.trim().into()));
        let purpose = self.purpose.as_deref().map(|purpose| purpose.trim().to_owned());
        OptOuts { purpose: purpose.unwrap_or(OptOuts::default().purpose), lists: lists.collect() }
    }

    /// Checks that each list has one purpose, which a profile can hold.
    pub(crate) fn check(&self) -> Result<(), String> {
        if self.lists.len() > LISTS_MAX {
            return Err(format!("number of lists exceeds limit {LISTS_MAX}"));
        }
        let rules = self.rules();
        if rules.lists.len() < self.lists.len() {
            return Err("two lists differ only in spaces or a leading `#`".to_owned());
        }
        let mut names = rules.lists.keys().chain(rules.lists.values()).chain([&rules.purpose]);
        match names.find(|name| !(1..=FACT_NAME_BYTES_MAX).contains(&name.len())) {
            Some(name) => Err(format!(
                "invalid list or purpose `{name}`: expected 1 to {FACT_NAME_BYTES_MAX} bytes"
            )),
            None => Ok(()),
        }
    }
}

fn id_of(list: &str) -> &str {
    list.trim().trim_start_matches('#')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_list_has_one_purpose() {
        for (text, expected) in [
            ("lists = { 17 = 'newsletter', 'Weekly deals' = 'offers' }", ""),
            ("purpose = ' '", "invalid list or purpose ``"),
            ("lists = { 17 = '' }", "invalid list or purpose ``"),
            ("lists = { 17 = 'a', '#17' = 'b' }", "two lists differ"),
        ] {
            let config: OptOutsConfig = toml::from_str(text).expect("it is TOML");
            let found = config.check().err().unwrap_or_default();
            assert!(found.starts_with(expected), "{text}: {found}");
            assert_eq!(found.is_empty(), expected.is_empty(), "{text}: {found}");
        }
    }
}
