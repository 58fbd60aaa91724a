//! Extractors that authenticate a request.

use std::marker::PhantomData;
use std::ops::Deref;
use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_node::config::Scope;
use acquaint_node::{Action, Error, Node, NodeService, Operation, ReadGuarantee};

use crate::failure::Failure;
use crate::request::Freshness;

/// The error for requests that need the registry of the cluster.
pub(crate) const NOT_READY: &str = "the node is not ready: it has no contact to its cluster yet; repeat the request or use another node";

/// A scope as a type.
pub(crate) trait ScopeMarker: Send + Sync + 'static {
    /// The scope that a token must have.
    const SCOPE: Scope;
}

/// Declares the marker of each scope.
macro_rules! scope_markers {
    ($($scope:ident),*) => {$(
        #[doc = concat!("The scope `", stringify!($scope), "`.")]
        pub(crate) enum $scope {}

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

/// The authenticated caller of a request, who has the scope `S`.
///
/// A handler with this parameter runs only for such callers, and only this parameter gives it the
/// node. Put it first, so that a request without a credential learns nothing about its other
/// errors. It reads for the purpose in the query string.
pub(crate) struct Caller<S> {
    node: Arc<Node>,
    caller: acquaint_node::Caller,
    scope: PhantomData<fn() -> S>,
}

impl<S> Caller<S> {
    pub(super) fn new(node: &Arc<Node>, caller: acquaint_node::Caller) -> Self {
        Self { node: Arc::clone(node), caller, scope: PhantomData }
    }

    /// The node.
    pub(crate) fn node(&self) -> &Arc<Node> {
        &self.node
    }

    /// The use cases of the node for this caller. Each checks its scope.
    pub(crate) fn service(&self) -> NodeService {
        NodeService::new(Arc::clone(&self.node), self.caller.clone())
    }

    /// The same caller for one purpose, if the request has one.
    pub(crate) fn for_purpose(self, purpose: Option<&str>) -> Result<Self, Failure> {
        Ok(Self { caller: self.caller.for_purpose(purpose)?, ..self })
    }

    /// Waits until the node can give the guarantees of a read.
    pub(crate) async fn wait_for(&self, at: &ReadGuarantee) -> Result<Freshness, Failure> {
        let of_read = self.node.local.ensure_fresh(at).await?;
        Ok(Freshness::new(Arc::clone(&self.node), of_read))
    }
}

impl<S> Deref for Caller<S> {
    type Target = acquaint_node::Caller;

    fn deref(&self) -> &Self::Target {
        &self.caller
    }
}

/// The authenticated administrator of a cluster. The node need not be ready.
///
/// A handler gets the node only for an action, so that the audit log has every request.
pub(crate) struct ClusterAccess {
    node: Arc<Node>,
    /// None until the node is ready. The configuration has authenticated the request then.
    caller: Option<acquaint_node::Caller>,
}

impl ClusterAccess {
    pub(super) fn new(node: &Arc<Node>, caller: Option<acquaint_node::Caller>) -> Self {
        Self { node: Arc::clone(node), caller }
    }

    /// Reads the state of the cluster.
    pub(crate) async fn read<'a, T, F>(
        &'a self,
        action: Action,
        read: impl FnOnce(&'a Node) -> F,
    ) -> Result<T, Failure>
    where
        F: Future<Output = Result<T, Error>>,
    {
        let read = read(&self.node);
        Ok(match &self.caller {
            Some(caller) => self.node.audit.audited_read(caller, action, read).await?,
            None => read.await?,
        })
    }

    /// Changes the cluster.
    pub(crate) async fn change<'a, T, F>(
        &'a self,
        operation: impl Into<Operation>,
        change: impl FnOnce(&'a Node) -> F,
    ) -> Result<T, Failure>
    where
        F: Future<Output = Result<T, Error>>,
    {
        let Some(caller) = &self.caller else {
            return Err(Failure::new(ErrorCode::Unavailable, NOT_READY));
        };
        Ok(self.node.audit.audited_change(caller, operation, change(&self.node)).await?)
    }
}
