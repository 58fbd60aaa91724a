//! The use cases that administer the cluster.

use std::sync::Arc;

use acquaint_access::{Action, Caller, Operation};
use acquaint_api::ErrorCode;
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ApplyLayoutBody, BackupBody, ClusterBody, ComparisonsBody, DrainBody,
    LayoutBody, LayoutsBody, PlanLayoutBody, ProcessBody, QuotasBody, ReloadBody, TransferBody,
    WorkersBody, WorkspacesBody,
};
use acquaint_consensus::NodeId;
use acquaint_error::Error;

use super::Authorized;
use super::authorized::Running;
use super::scopes::ClusterAdmin;
use crate::Node;

/// The error for requests that need the registry of the cluster.
pub const NOT_READY: &str = "the node is not ready: it has no contact to its cluster yet; repeat the request or use another node";

/// An administrator of the cluster. The node need not be ready. Each use case names its action, so
/// that the audit log has every request.
pub struct ClusterAccess {
    node: Arc<Node>,
    /// None until the node is ready. The configuration has authenticated the request then.
    caller: Option<Caller>,
}

impl From<Authorized<ClusterAdmin>> for ClusterAccess {
    fn from(authorized: Authorized<ClusterAdmin>) -> Self {
        Self { node: authorized.node, caller: Some(authorized.caller) }
    }
}

impl ClusterAccess {
    /// An administrator of a node that is not ready, whom its configuration has authenticated. It
    /// can only read.
    pub fn before_ready(node: &Arc<Node>) -> Self {
        Self { node: Arc::clone(node), caller: None }
    }

    /// The nodes and groups, as this node sees them.
    pub fn cluster(&self) -> Running<'_, ClusterBody> {
        self.read(Action::ReadCluster, self.node.cluster())
    }

    /// The layout in force, and the planned one.
    pub fn layout(&self) -> Running<'_, LayoutsBody> {
        self.read(Action::ReadCluster, self.node.layout())
    }

    /// The state of the backup.
    pub fn backup(&self) -> Running<'_, BackupBody> {
        self.read(Action::ReadCluster, async { Ok(self.node.backup.status()) })
    }

    /// The program and the settings of this node.
    pub fn process(&self) -> Running<'_, ProcessBody> {
        self.read(Action::ReadNode, async { Ok(self.node.process()) })
    }

    /// The background work of this node.
    pub fn workers(&self) -> Running<'_, WorkersBody> {
        self.read(Action::ListWorkers, async { Ok(self.node.workers()) })
    }

    /// The workspaces, with their quotas.
    pub fn workspaces(&self) -> Running<'_, WorkspacesBody> {
        self.read(Action::ListWorkspaces, async { self.node.list_workspaces() })
    }

    /// Gives a new node its id.
    pub fn admit_node<'a>(&'a self, node: &'a AdmitBody) -> Running<'a, AdmissionBody> {
        self.change(Action::AdmitNode.on(&node.peer_address), self.node.admit_node(node.clone()))
    }

    /// Adds an admitted node to the groups, without a vote.
    pub fn add_learner(&self, node: u64) -> Running<'_, ()> {
        self.change(Action::AddLearner.on(&node.to_string()), self.node.add_learner(NodeId(node)))
    }

    /// Adds an admitted node as a read replica.
    pub fn add_read_replica(&self, node: u64) -> Running<'_, ()> {
        self.change(
            Action::AddReadReplica.on(&node.to_string()),
            self.node.add_read_replica(NodeId(node)),
        )
    }

    /// Makes a learner a voter.
    pub fn promote_node(&self, node: u64) -> Running<'_, ()> {
        self.change(Action::PromoteNode.on(&node.to_string()), self.node.promote_node(NodeId(node)))
    }

    /// Moves the leaderships away from a node, or allows them again.
    pub fn drain_node<'a>(&'a self, node: u64, request: &'a DrainBody) -> Running<'a, ()> {
        let drain = self.node.drain_node(NodeId(node), request.draining);
        self.change(Action::DrainNode.on(&node.to_string()), drain)
    }

    /// Removes a node from the cluster.
    pub fn remove_node(&self, node: u64) -> Running<'_, ()> {
        self.change(Action::RemoveNode.on(&node.to_string()), self.node.remove_node(NodeId(node)))
    }

    /// Makes a node the leader of a group.
    pub fn transfer_leader<'a>(
        &'a self,
        group: &'a str,
        request: &'a TransferBody,
    ) -> Running<'a, ()> {
        let transfer = self.node.transfer_leader(group, NodeId(request.to));
        self.change(Action::TransferLeader.on(group), transfer)
    }

    /// Compares the replicas of each group.
    pub fn compare_states(&self) -> Running<'_, ComparisonsBody> {
        self.change(Action::CompareStates, self.node.compare_states())
    }

    /// Plans a layout.
    pub fn plan_layout<'a>(&'a self, request: &'a PlanLayoutBody) -> Running<'a, LayoutBody> {
        self.change(Action::PlanLayout, self.node.plan_layout(*request))
    }

    /// Applies the planned layout.
    pub fn apply_layout<'a>(&'a self, request: &'a ApplyLayoutBody) -> Running<'a, ()> {
        self.change(Action::ApplyLayout, self.node.apply_layout(request.clone()))
    }

    /// Requests a new base of the backup.
    pub fn create_backup(&self) -> Running<'_, BackupBody> {
        self.change(Action::CreateBackup, async { self.node.backup.request() })
    }

    /// Records that the backups which no node writes any more are deleted.
    pub fn forget_backup(&self) -> Running<'_, BackupBody> {
        self.change(Action::ForgetBackup, self.node.backup.forget())
    }

    /// Reads the configuration of this node again.
    pub fn reload(&self) -> Running<'_, ReloadBody> {
        self.change(Action::ReloadConfiguration, self.node.reload())
    }

    /// Replaces the quotas of a workspace.
    pub fn set_quotas<'a>(&'a self, workspace: &'a str, quotas: &'a QuotasBody) -> Running<'a, ()> {
        self.change(Action::SetQuotas.on(workspace), self.node.set_quotas(workspace, quotas))
    }

    /// Reads the state of the cluster.
    fn read<'a, T: Send + 'a>(
        &'a self,
        action: Action,
        read: impl Future<Output = Result<T, Error>> + Send + 'a,
    ) -> Running<'a, T> {
        match &self.caller {
            Some(caller) => Box::pin(self.node.audit.audited_read(caller, action, read)),
            None => Box::pin(read),
        }
    }

    /// Changes the cluster.
    fn change<'a, T: Send + 'a>(
        &'a self,
        operation: impl Into<Operation>,
        change: impl Future<Output = Result<T, Error>> + Send + 'a,
    ) -> Running<'a, T> {
        let operation: Operation = operation.into();
        Box::pin(async move {
            let Some(caller) = &self.caller else {
                return Err(Error::refused(ErrorCode::Unavailable, NOT_READY));
            };
            self.node.audit.audited_change(caller, operation, change).await
        })
    }
}
