//! The administration of the layout. The groups make the moves themselves.
//!
//! ```text
//! plan:   survey ─► planner ─► registry: the plan, with the nodes that it assumes
//! apply:  the same plan and nodes? ─► registry: the layout
//! show:   survey ─► the difference between the members and the layout
//! ```

mod members;
mod plan;
mod report;
mod site;
mod survey;

pub(crate) use survey::{ClusterSurvey, is_anchors};
