//! The scopes as types.

use acquaint_access::Scope;

use super::{Authorized, ClusterAccess};

/// A scope as a type.
pub trait ScopeMarker: Sized + Send + Sync + 'static {
    /// The caller whose methods are the use cases of the scope.
    type Access: From<Authorized<Self>>;

    /// The scope that a token must have.
    const SCOPE: Scope;
    /// Whether a token for one customer will do. Each use case must then keep it to this customer.
    const ADMITS_CONFINED: bool = false;
}

/// Declares the marker of each scope.
macro_rules! scope_markers {
    ($($scope:ident),*) => {$(
        #[doc = concat!("The scope `", stringify!($scope), "`.")]
        pub enum $scope {}

        impl ScopeMarker for $scope {
            type Access = Authorized<Self>;

            const SCOPE: Scope = Scope::$scope;
        }
    )*};
}

scope_markers!(
    Ingest,
    ProfilesRead,
    ChangesRead,
    FactsRead,
    FactsWrite,
    Export,
    Restore,
    Erase,
    Admin,
    AuditRead,
    KeysAdmin
);

/// The scope `ClusterAdmin`, whose use cases work before the node is ready.
pub enum ClusterAdmin {}

impl ScopeMarker for ClusterAdmin {
    type Access = ClusterAccess;

    const SCOPE: Scope = Scope::ClusterAdmin;
}

/// The scope `profiles:read` for the use cases about one key, which a token for one customer has.
pub enum ReadOne {}

impl ScopeMarker for ReadOne {
    type Access = Authorized<Self>;

    const SCOPE: Scope = Scope::ProfilesRead;
    const ADMITS_CONFINED: bool = true;
}

/// The same for statements, with the scope `ingest`.
pub enum StateOne {}

impl ScopeMarker for StateOne {
    type Access = Authorized<Self>;

    const SCOPE: Scope = Scope::Ingest;
    const ADMITS_CONFINED: bool = true;
}
