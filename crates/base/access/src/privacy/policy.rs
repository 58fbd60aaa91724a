//! The privacy policy of a workspace: `config/privacy.toml` describes the file.
//!
//! - A purpose sees what the file lists, and nothing else. A new section of profiles is therefore
//!   invisible until a purpose lists it.
//! - Unknown names are errors, so that a misspelt field is not silently invisible.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_api::limits::KEY_NAME_BYTES_MAX;
use acquaint_api::profiles::Section;
use acquaint_profile::Namespaces;
use serde::Deserialize;
use toml::Spanned;

use super::Names;
use super::purpose::Purpose;
use crate::line::line_of;

/// The maximum size of a policy file.
pub const POLICY_BYTES_MAX: usize = 64 * 1024;
/// The maximum number of purposes of a policy.
const PURPOSES_MAX: usize = 256;

/// The field for the interactions of a customer.
const INTERACTIONS: &str = "interactions";
/// The sections with named entries, of which a purpose can include some.
const NAMED: [Section; 4] =
    [Section::Identifiers, Section::Traits, Section::Preferences, Section::Consents];

/// The purposes of a workspace by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PrivacyPolicy {
    /// The number of the policy in the registry.
    version: u32,
    purposes: BTreeMap<String, Arc<Purpose>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PolicyFile {
    #[serde(default, rename = "purpose")]
    purposes: BTreeMap<String, PurposeFile>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PurposeFile {
    fields: Vec<Spanned<String>>,
    events: Option<Vec<String>>,
    consent: Option<String>,
}

impl PrivacyPolicy {
    /// Reads the text of a policy for a workspace with these namespaces. The error has the line.
    pub fn parse(text: &str, version: u32, namespaces: &Namespaces) -> Result<Self, String> {
        if text.len() > POLICY_BYTES_MAX {
            return Err(format!("the file exceeds the limit of {POLICY_BYTES_MAX} bytes"));
        }
        let file: PolicyFile = toml::from_str(text).map_err(|error| {
            let message = error.message().split_whitespace().collect::<Vec<_>>().join(" ");
            at_line(text, error.span().map_or(0, |span| span.start), &message)
        })?;
        if file.purposes.len() > PURPOSES_MAX {
            return Err(format!("the file exceeds the limit of {PURPOSES_MAX} purposes"));
        }
        let mut purposes = BTreeMap::new();
        for (number, (name, purpose)) in (1..).zip(file.purposes) {
            if name.is_empty() || name.len() > KEY_NAME_BYTES_MAX {
                return Err(format!(
                    "invalid purpose `{name}`: expected a name of 1 to {KEY_NAME_BYTES_MAX} bytes"
                ));
            }
            let id = (u64::from(version) << 16) | number;
            let purpose = purpose.read(name.clone(), id, text, namespaces)?;
            purposes.insert(name, Arc::new(purpose));
        }
        Ok(Self { version, purposes })
    }

    /// A policy without any purpose.
    pub fn without_purposes(version: u32) -> Self {
        Self { version, purposes: BTreeMap::new() }
    }

    /// The number of the policy in the registry. 0 if the workspace has none.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// The purpose with this name. The error has the known names.
    pub fn purpose(&self, name: &str) -> Result<&Arc<Purpose>, String> {
        self.purposes.get(name).ok_or_else(|| {
            let known: Vec<&str> = self.purposes.keys().map(String::as_str).collect();
            match known.is_empty() {
                true => format!("unknown purpose `{name}`: the workspace has no privacy policy"),
                false => format!("unknown purpose `{name}`: expected {}", known.join(", ")),
            }
        })
    }

    /// The consents that its purposes need.
    pub fn consents(&self) -> impl Iterator<Item = &str> {
        self.purposes.values().filter_map(|purpose| purpose.consent.as_deref())
    }

    /// Checks that there is a purpose with this name.
    pub fn check(&self, name: &str) -> Result<(), String> {
        self.purpose(name).map(drop)
    }
}

impl PurposeFile {
    fn read(
        self,
        name: String,
        id: u64,
        text: &str,
        namespaces: &Namespaces,
    ) -> Result<Purpose, String> {
        let events = self.events.map_or(Names::All, Names::of);
        let mut sections: BTreeMap<Section, Names> = BTreeMap::new();
        let mut interactions = None;
        for field in &self.fields {
            if field.get_ref() == INTERACTIONS {
                interactions = Some(events.clone());
                continue;
            }
            let (section, names) = read_field(field.get_ref(), namespaces)
                .map_err(|message| at_line(text, field.span().start, &message))?;
            match sections.get_mut(&section) {
                Some(known) => known.add(names),
                None => drop(sections.insert(section, names)),
            }
        }
        if self.consent.as_deref() == Some("") {
            return Err(format!("invalid consent of purpose `{name}`: expected a name"));
        }
        let traits = sections.get(&Section::Traits).cloned();
        let own_traits = traits.map(|names| Names::NotInternal(Box::new(names)));
        Ok(Purpose { name, id, consent: self.consent, sections, interactions, events, own_traits })
    }
}

/// Reads `traits` or `traits.plan`.
fn read_field(field: &str, namespaces: &Namespaces) -> Result<(Section, Names), String> {
    let (section_name, entry) = match field.split_once('.') {
        Some((section, entry)) => (section, Some(entry)),
        None => (field, None),
    };
    let Some(section) = Section::parse(section_name) else {
        let known = Section::ALL.map(Section::as_str).join(", ");
        return Err(format!("unknown field `{field}`: expected {known} or {INTERACTIONS}"));
    };
    let Some(entry) = entry else {
        return Ok((section, Names::All));
    };
    if !NAMED.contains(&section) || entry.is_empty() {
        let named = NAMED.map(|section| format!("{}.NAME", section.as_str())).join(", ");
        return Err(format!("unknown field `{field}`: only {named} name a part of a section"));
    }
    if section == Section::Identifiers && !entry.ends_with('*') {
        namespaces.require(entry).map_err(|error| error.to_string())?;
    }
    Ok(match Names::of(vec![entry.to_owned()]) {
        Names::Listed(names) if section == Section::Consents => (section, Names::Purposes(names)),
        names => (section, names),
    })
}

fn at_line(text: &str, offset: usize, message: &str) -> String {
    format!("line {}: {message}", line_of(text, offset))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn parse(text: &str) -> Result<PrivacyPolicy, String> {
        PrivacyPolicy::parse(text, 3, &Namespaces::builtin())
    }

    #[test]
    fn a_purpose_has_what_the_file_lists() {
        let policy = parse(
            "[purpose.ads]\nconsent = \"ads\"\nfields = [\"traits.plan\", \"traits.seg*\", \"orders\"]\n\
             [purpose.support]\nfields = [\"interactions\", \"traits.plan\", \"traits\"]\nevents = [\"page\"]\n",
        )
        .unwrap();
        let (ads, support) = (policy.purpose("ads").unwrap(), policy.purpose("support").unwrap());
        assert_eq!(ads.consent.as_deref(), Some("ads"));
        assert!(ads.sections[&Section::Traits].include("segment"));
        assert!(!ads.sections[&Section::Traits].include("email"));
        assert_eq!(ads.sections[&Section::Orders], Names::All);
        assert_eq!((ads.interactions.as_ref(), ads.sections.len()), (None, 2));
        assert_eq!(support.sections[&Section::Traits], Names::All);
        assert!(support.interactions.as_ref().unwrap().include("page"));
        assert!(!support.events.include("Order Completed"));
        assert_ne!(ads.id, support.id);
        let message = policy.purpose("sales").unwrap_err();
        assert_eq!(message, "unknown purpose `sales`: expected ads, support");
    }

    #[test]
    fn an_error_names_the_line_and_the_known_names() {
        for (text, expected) in [
            (
                "[purpose.a]\nfields = [\n\"orders\",\n\"shoes\"]",
                "line 4: unknown field `shoes`: expected identifiers, traits",
            ),
            (
                "[purpose.a]\nfields = [\"orders.EUR\"]",
                "line 2: unknown field `orders.EUR`: only identifiers.NAME",
            ),
            ("[purpose.a]\nfields = [\"identifiers.mail\"]", "email"),
            ("[purpose.a]\n", "missing field `fields`"),
            ("[purpose.a]\nfields = []\ncolour = 1", "line 3: unknown field `colour`"),
            ("[purposes.a]\nfields = []", "unknown field `purposes`, expected `purpose`"),
            ("[purpose.a]\nfields = []\nconsent = \"\"", "invalid consent of purpose `a`"),
            (&"#".repeat(POLICY_BYTES_MAX + 1), "exceeds the limit of 65536 bytes"),
        ] {
            let message = parse(text).unwrap_err();
            assert!(message.contains(expected), "{message}\nlacks\n{expected}");
        }
    }
}
