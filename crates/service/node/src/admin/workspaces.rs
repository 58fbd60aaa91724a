//! The workspaces of the cluster: their sizes and their quotas.

use acquaint_api::ErrorCode;
use acquaint_api::cluster::{QuotasBody, WorkspaceBody, WorkspacesBody};
use acquaint_error::Error;
use acquaint_replica::proposals::propose_repeatable;
use acquaint_storage::GroupId;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::QuotasRow;
use acquaint_usage::stored_bytes;

use crate::Node;

impl Node {
    /// All workspaces, as this node sees them.
    pub fn list_workspaces(&self) -> Result<WorkspacesBody, Error> {
        let body = |workspace: &acquaint_access::Workspace| {
            let QuotasRow { messages_per_second, lookups_per_second, stored_bytes: quota } =
                workspace.quotas;
            Ok::<_, Error>(WorkspaceBody {
                name: workspace.name.clone(),
                identity_group: workspace.identity_group.to_string(),
                stored_bytes: stored_bytes(
                    &self.local.store().view(),
                    self.local.slot_map(),
                    workspace.id,
                )?,
                quotas: QuotasBody { messages_per_second, lookups_per_second, stored_bytes: quota },
            })
        };
        let all = self.local.workspaces().all();
        let workspaces: Result<_, _> = all.iter().map(|workspace| body(workspace)).collect();
        Ok(WorkspacesBody { workspaces: workspaces? })
    }

    /// Replaces the quotas of a workspace. This node applies them before it responds.
    pub async fn set_quotas(&self, workspace: &str, quotas: &QuotasBody) -> Result<(), Error> {
        let Some(known) = self.local.workspaces().by_name(workspace) else {
            let message = format!(
                "unknown workspace `{workspace}`: GET /v1/cluster/workspaces lists the workspaces"
            );
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        };
        let QuotasBody { messages_per_second, lookups_per_second, stored_bytes } = *quotas;
        let quotas = QuotasRow { messages_per_second, lookups_per_second, stored_bytes };
        let command = RegistryCommand::SetQuotas { workspace: known.id, quotas };
        let registry = self.local.group(GroupId::Registry)?;
        let committed = propose_repeatable(self.local.store(), registry, &command).await?;
        self.local.wait_applied(GroupId::Registry, committed.index).await?;
        match committed.outcome {
            RegistryOutcome::Done => Ok(()),
            other => Err(Error::Inconsistent(format!(
                "unexpected outcome of new quotas for workspace `{workspace}`: {other:?}"
            ))),
        }
    }
}
