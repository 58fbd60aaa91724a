//! The scopes as types.

use acquaint_access::Scope;

/// A scope as a type.
pub trait ScopeMarker: Send + Sync + 'static {
    /// The scope that a token must have.
    const SCOPE: Scope;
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
