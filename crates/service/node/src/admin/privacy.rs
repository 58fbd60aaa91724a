//! The privacy policy of a workspace, which is changed at run time.

use acquaint_access::{Action, Caller, PrivacyPolicy};
use acquaint_api::ErrorCode;
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::proposals::accepted;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{PrivacyPolicyRow, SettingRow};
use acquaint_storage::{Key, Read};

use crate::Node;

impl Node {
    /// The privacy policy of the caller's workspace.
    pub async fn privacy_policy(&self, caller: &Caller) -> Result<PolicyBody, Error> {
        let policy = async {
            let row = self.privacy_policy_row(caller.workspace)?;
            Ok(row.map_or(PolicyBody { version: 0, policy: String::new() }, body))
        };
        self.audit.audited_read(caller, Action::ReadPrivacyPolicy, policy).await
    }

    /// Replaces the privacy policy of the caller's workspace. The next read on this node follows
    /// it.
    pub async fn set_privacy_policy(
        &self,
        caller: &Caller,
        request: &PolicyRequest,
    ) -> Result<PolicyBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        PrivacyPolicy::parse(&request.policy, 0, &workspace.namespaces).map_err(|error| {
            Error::refused(ErrorCode::InvalidRequest, format!("invalid privacy policy: {error}"))
        })?;
        let text = request.policy.clone();
        let command = RegistryCommand::SetPrivacyPolicy { workspace: workspace.id, text };
        let change = async {
            accepted(self.local.register(command).await?)?;
            self.privacy_policy_row(workspace.id)?.ok_or_else(|| {
                Error::Inconsistent("the registry has lost a privacy policy".to_owned())
            })
        };
        let row = self.audit.audited_change(caller, Action::SetPrivacyPolicy, change).await?;
        Ok(body(row))
    }

    /// The stored policy of a workspace.
    pub(crate) fn privacy_policy_row(
        &self,
        workspace: WorkspaceId,
    ) -> Result<Option<PrivacyPolicyRow>, Error> {
        let key = Key::Setting { name: PrivacyPolicyRow::setting(workspace) };
        Ok(match self.local.store().view().get::<SettingRow>(&key)? {
            Some(SettingRow::PrivacyPolicy(row)) => Some(row),
            _ => None,
        })
    }
}

fn body(row: PrivacyPolicyRow) -> PolicyBody {
    PolicyBody { version: row.version, policy: row.text }
}
