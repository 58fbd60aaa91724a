//! The scopes as types.

use acquaint_access::Scope;

/// A scope as a type.
pub trait ScopeMarker: Send + Sync + 'static {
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
    KeysAdmin,
    ClusterAdmin
);

/// The scope `profiles:read` for the use cases about one key, which a token for one customer has.
pub enum ReadOne {}

impl ScopeMarker for ReadOne {
    const SCOPE: Scope = Scope::ProfilesRead;
    const ADMITS_CONFINED: bool = true;
}

/// The same for statements, with the scope `ingest`.
pub enum StateOne {}

impl ScopeMarker for StateOne {
    const SCOPE: Scope = Scope::Ingest;
    const ADMITS_CONFINED: bool = true;
}
