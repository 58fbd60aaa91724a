//! Authentication and scopes.

mod bootstrap_auth;
mod caller;
mod console_login;
mod credentials;
mod node_access;
mod protected_resource;
pub(crate) mod read_cors;
mod reason;
pub(crate) mod rebinding_guard;

pub use bootstrap_auth::BootstrapAuth;
pub(crate) use caller::{
    Admin, AuditRead, Caller, ClusterAccess, Erase, Export, FactsRead, FactsWrite, Ingest,
    KeysAdmin, NOT_READY, ProfilesRead, Restore, ScopeMarker,
};
pub(crate) use node_access::NodeAccess;
pub(crate) use protected_resource::ProtectedResource;
pub(crate) use rebinding_guard::is_loopback_origin;
