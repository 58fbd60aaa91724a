//! The order of a workspace's namespaces, strongest first.
//!
//! - The order is fixed when the workspace is created, because anchors, and therefore the row keys
//!   of interactions, depend on it.
//! - The rank of a namespace is its index in this order.
//! - The namespace of vendor ids comes last, so it changes no rank. It is not stored.

use serde::{Deserialize, Serialize};

use crate::{Error, Form, Namespace, NamespaceSpec, Strength};

/// The namespaces of a workspace, strongest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Namespaces {
    declared: Vec<NamespaceSpec>,
    #[serde(skip)]
    vendor_ids: Option<NamespaceSpec>,
}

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
    /// The maximum number of declared namespaces in a workspace.
    pub const MAX: usize = 64;
    /// The namespace of the ids that other systems give their customers.
    pub const VENDOR_ID: &str = "vendor_id";
    /// The `collection` of a vendor id that an import adds by itself. It reaches no other
    /// namespace, and no derived id depends on it.
    pub const VENDOR_COLLECTION: &str = "vendors";

    /// The order of a workspace without custom namespaces.
    pub fn builtin() -> Self {
        let spec =
            |(name, strength, form, exclusive): (&str, Strength, Form, bool)| NamespaceSpec {
                name: name.parse().expect("builtin names follow the grammar"),
                strength,
                form,
                exclusive,
            };
        Self { declared: BUILTIN.map(spec).to_vec(), vendor_ids: None }
    }

    /// The same namespaces, followed by that of vendor ids. If the workspace has declared its name,
    /// it is `vendor_id_2`.
    #[must_use]
    pub fn with_vendor_ids(mut self) -> Self {
        let mut name = Self::VENDOR_ID.to_owned();
        let mut number = 1;
        while self.declared.iter().any(|spec| spec.name.as_str() == name) {
            number += 1;
            name = format!("{}_{number}", Self::VENDOR_ID);
        }
        self.vendor_ids = Some(NamespaceSpec {
            name: name.parse().expect("the name follows the grammar"),
            strength: Strength::Strong,
            form: Form::Verbatim,
            exclusive: false,
        });
        self
    }

    /// The namespace of vendor ids. A workspace has it once every node of its cluster knows it.
    pub fn vendor_ids(&self) -> Option<&NamespaceSpec> {
        self.vendor_ids.as_ref()
    }

    /// Whether a name is that of the namespace of vendor ids.
    pub fn is_vendor_id(&self, name: &str) -> bool {
        self.vendor_ids().is_some_and(|spec| spec.name.as_str() == name)
    }

    /// The namespaces with which the workspace was created: all but that of vendor ids.
    pub fn declared(&self) -> &[NamespaceSpec] {
        &self.declared
    }

    /// The same namespaces, with logins that are compared exactly and are no email addresses.
    #[must_use]
    pub fn with_exact_logins(mut self) -> Self {
        for spec in self.declared.iter_mut().filter(|spec| spec.form == Form::Login) {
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
            if all.declared.len() == Self::MAX {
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
            all.declared.insert(index, spec);
        }
        Ok(all)
    }

    /// The rank (0 is the strongest) and the settings of a namespace.
    pub fn get(&self, name: &str) -> Option<(u8, &NamespaceSpec)> {
        (0..=u8::MAX).zip(self.iter()).find(|(_, spec)| spec.name.as_str() == name)
    }

    /// Like `get`, with an error that contains the unknown name and the known ones.
    pub fn require(&self, name: &str) -> Result<(u8, &NamespaceSpec), Error> {
        self.get(name).ok_or_else(|| Error::UnknownNamespace {
            name: name.chars().take(Namespace::BYTES_MAX).collect(),
            known: self.iter().map(|spec| spec.name.as_str()).collect::<Vec<_>>().join(", "),
        })
    }

    /// All namespaces, strongest first.
    pub fn iter(&self) -> impl Iterator<Item = &NamespaceSpec> {
        self.declared.iter().chain(&self.vendor_ids)
    }
}

impl Default for Namespaces {
    fn default() -> Self {
        Self::builtin()
    }
}
