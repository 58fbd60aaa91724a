//! The order of a workspace's namespaces, strongest first.
//!
//! - The order is fixed when the workspace is created, because anchors, and therefore the row keys
//!   of interactions, depend on it.
//! - The rank of a namespace is its index in this order.

use serde::{Deserialize, Serialize};

use crate::{Error, Form, Namespace, NamespaceSpec, Strength};

/// The namespaces of a workspace, strongest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Namespaces(Vec<NamespaceSpec>);

/// A namespace that a workspace defines, with its position in the order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomNamespace {
    /// The namespace.
    pub spec: NamespaceSpec,
    /// The namespace that comes directly before it. Without one, the new namespace is the
    /// strongest.
    pub after: Option<Namespace>,
}

const BUILTIN: [(&str, Strength, Form, bool); 8] = [
    ("user_id", Strength::Strong, Form::Login, true),
    ("email", Strength::Strong, Form::Email, false),
    ("social", Strength::Strong, Form::CaseFolded, false),
    ("phone", Strength::Weak, Form::Phone, false),
    ("loyalty_id", Strength::Weak, Form::CaseFolded, false),
    ("device_id", Strength::Weak, Form::Uuid, false),
    ("advertising_id", Strength::Weak, Form::Uuid, false),
    ("anonymous_id", Strength::Weak, Form::Uuid, false),
];

impl Namespaces {
    /// The maximum number of namespaces in a workspace.
    pub const MAX: usize = 64;

    /// The order of a workspace without custom namespaces.
    pub fn builtin() -> Self {
        let spec =
            |(name, strength, form, exclusive): (&str, Strength, Form, bool)| NamespaceSpec {
                name: name.parse().expect("builtin names follow the grammar"),
                strength,
                form,
                exclusive,
            };
        Namespaces(BUILTIN.map(spec).to_vec())
    }

    /// The same namespaces, with logins that are compared exactly and are no email addresses.
    #[must_use]
    pub fn with_exact_logins(mut self) -> Self {
        for spec in self.0.iter_mut().filter(|spec| spec.form == Form::Login) {
            spec.form = Form::Verbatim;
        }
        self
    }

    /// Inserts custom namespaces into the builtin order, one after the other. A later one may refer
    /// to an earlier one.
    pub fn with_custom(custom: Vec<CustomNamespace>) -> Result<Self, Error> {
        let mut all = Self::builtin();
        for CustomNamespace { spec, after } in custom {
            if all.get(spec.name.as_str()).is_some() {
                return Err(Error::Invalid {
                    what: format!("namespace {}", spec.name),
                    expected: "declared only once",
                });
            }
            if all.0.len() == Self::MAX {
                return Err(Error::Invalid {
                    what: "the list of namespaces".into(),
                    expected: "at most 64 long",
                });
            }
            let index = match after {
                None => 0,
                Some(name) => {
                    let (rank, _) = all.require(name.as_str())?;
                    usize::from(rank) + 1
                }
            };
            all.0.insert(index, spec);
        }
        Ok(all)
    }

    /// The rank (0 is the strongest) and the settings of a namespace.
    pub fn get(&self, name: &str) -> Option<(u8, &NamespaceSpec)> {
        let rank = self.0.iter().position(|spec| spec.name.as_str() == name)?;
        Some((u8::try_from(rank).expect("there are at most 64 namespaces"), &self.0[rank]))
    }

    /// Like `get`, with an error that contains the unknown name and the known ones.
    pub fn require(&self, name: &str) -> Result<(u8, &NamespaceSpec), Error> {
        self.get(name).ok_or_else(|| Error::UnknownNamespace {
            name: name.chars().take(Namespace::BYTES_MAX).collect(),
            known: self.iter().map(|spec| spec.name.as_str()).collect::<Vec<_>>().join(", "),
        })
    }

    /// All namespaces, strongest first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &NamespaceSpec> {
        self.0.iter()
    }
}

impl Default for Namespaces {
    fn default() -> Self {
        Self::builtin()
    }
}
