//! The cluster: nodes, groups, membership and consistency levels.

mod admission;
mod backup;
mod comparison;
mod consistency;
mod layout;
mod node;
mod process;
mod replica;
pub(crate) mod warning;
mod worker;
mod workspace;

pub use admission::{AdmissionBody, AdmitBody, DrainBody, TransferBody};
pub use backup::{BackupBody, BaseProgressBody};
pub use comparison::{ComparisonBody, ComparisonsBody};
pub use consistency::{Consistency, ContradictoryRead, UnknownConsistency};
pub use layout::{
    ApplyLayoutBody, LayoutBody, LayoutGroupBody, LayoutNodeBody, LayoutsBody, MoveBody, MoveStep,
    PlanLayoutBody,
};
pub use node::{ClusterBody, NodeBody, NodeRole};
pub use process::{ProcessBody, ReloadBody, SettingBody, SettingChange, TakesEffect};
pub use replica::{DigestBody, FollowerBody, ReplicaBody};
pub use worker::{WorkerBody, WorkerErrorBody, WorkerState, WorkersBody};
pub use workspace::{QuotasBody, WorkspaceBody, WorkspacesBody};
