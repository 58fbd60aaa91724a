//! Authentication and scopes.

mod bootstrap_auth;
mod console_login;
mod credentials;
mod node_access;
mod protected_resource;
pub(crate) mod read_cors;
mod reason;
pub(crate) mod rebinding_guard;

pub use bootstrap_auth::BootstrapAuth;
pub(crate) use credentials::bearer;
pub(crate) use node_access::NodeAccess;
pub(crate) use protected_resource::ProtectedResource;
pub(crate) use rebinding_guard::is_loopback_origin;
