//! The values of a search document that the matcher compares.

use std::collections::BTreeMap;

use acquaint_access::Workspace;
use acquaint_config::Config;
use acquaint_identity::NameRules;
use acquaint_matcher::{Reading, Record, Role};
use acquaint_search::{Named, ProfileDocument, path_root};
use quick_cache::sync::Cache;

/// The limit of the names of traits whose role is remembered.
const ROLES_MAX: usize = 4_096;
/// The regions that write the month before the day.
const MONTH_FIRST: [&str; 3] = ["US", "PH", "PR"];

/// A trait or an identifier with its role.
#[derive(Clone, Debug)]
pub(crate) struct Compared {
    pub(crate) role: Role,
    /// The path or the namespace, and the value.
    pub(crate) named: Named,
    pub(crate) is_identifier: bool,
    /// Whether only a public key has stated it.
    pub(crate) is_public: bool,
}

/// The way in which a workspace names and writes its values.
pub(crate) struct Conventions {
    pub(crate) names: NameRules,
    is_month_first: bool,
    configured: BTreeMap<String, Role>,
    recognised: Cache<String, Role>,
}

impl Conventions {
    pub(crate) fn new(config: &Config, workspace: &Workspace, names: &NameRules) -> Self {
        let own = config.workspaces.iter().find(|one| one.name == workspace.name);
        Self {
            names: names.clone(),
            is_month_first: MONTH_FIRST.contains(&workspace.region.as_str()),
            configured: own.map(|own| own.duplicates.traits.clone()).unwrap_or_default(),
            recognised: Cache::new(ROLES_MAX),
        }
    }

    pub(crate) fn role(&self, path: &str) -> Role {
        self.configured.get(path).copied().or_else(|| self.recognised.get(path)).unwrap_or_else(
            || {
                let role = Role::of(path);
                self.recognised.insert(path.to_owned(), role);
                role
            },
        )
    }

    /// The values with a role, those of servers first.
    pub(crate) fn values(&self, document: &ProfileDocument) -> Vec<Compared> {
        let traits =
            document.person_traits.iter().chain(&document.traits).map(|named| (named, false));
        let all = traits.chain(document.identifiers.iter().map(|named| (named, true)));
        let compared = all.filter_map(|(named, is_identifier)| {
            let role = Some(self.role(&named.name)).filter(|role| *role != Role::Ignored)?;
            let is_public =
                document.public_traits.iter().any(|name| *name == path_root(&named.name));
            Some(Compared { role, named: named.clone(), is_identifier, is_public })
        });
        let mut compared: Vec<_> = compared.collect();
        compared.sort_by_key(|value| value.is_public);
        compared
    }

    pub(crate) fn record<'v>(&self, values: impl IntoIterator<Item = &'v Compared>) -> Record {
        let values: Vec<_> =
            values.into_iter().map(|one| (one.role, one.named.value.as_str())).collect();
        Reading { names: &self.names, is_month_first: self.is_month_first }.record(&values)
    }

    /// The record without the values of public keys, if there are such values.
    pub(crate) fn trusted(&self, values: &[Compared]) -> Option<Record> {
        let has_public = values.iter().any(|value| value.is_public);
        has_public.then(|| self.record(values.iter().filter(|value| !value.is_public)))
    }
}

/// The values as people read them: a name and an address are one text each.
pub(crate) fn joined(values: &[Compared]) -> BTreeMap<String, String> {
    let mut values: Vec<_> = values.iter().collect();
    values.sort_by_key(|value| value.role as u8);
    let mut texts = BTreeMap::<String, String>::new();
    for Compared { role, named, .. } in values {
        let (name, gap) = match role {
            Role::FirstName
            | Role::MiddleName
            | Role::LastName
            | Role::SecondLastName
            | Role::FullName
            | Role::Suffix => ("name", " "),
            Role::HouseNumber => ("address", " "),
            Role::Street | Role::AddressLine | Role::PostalCode | Role::City | Role::Region => {
                ("address", ", ")
            }
            Role::Gender => ("gender", ", "),
            Role::BirthDate => ("birth_date", ", "),
            Role::BirthPlace => ("birth_place", ", "),
            Role::Company => ("company", ", "),
            Role::Email => ("email", ", "),
            Role::Phone => ("phone", ", "),
            Role::NationalId => ("national_id", ", "),
            Role::Number | Role::Ignored => ("number", ", "),
        };
        let (text, value) = (texts.entry(name.to_owned()).or_default(), named.value.trim());
        if !value.is_empty() && !text.split(", ").any(|known| known.eq_ignore_ascii_case(value)) {
            text.push_str(if text.is_empty() { "" } else { gap });
            text.push_str(value);
        }
    }
    texts
}
