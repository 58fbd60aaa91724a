//! The calls about the layout of a cluster.

use acquaint_api::cluster::{ApplyLayoutBody, LayoutBody, LayoutsBody, PlanLayoutBody};
use reqwest::Method;

use crate::{Client, ClientError};

impl Client {
    /// Returns the layout with its moves, and the plan.
    pub async fn layout(&self) -> Result<LayoutsBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "cluster", "layout"])).await
    }

    /// Computes a layout, and stores it as the plan. Nothing moves yet.
    pub async fn plan_layout(&self, request: &PlanLayoutBody) -> Result<LayoutBody, ClientError> {
        let path = ["v1", "cluster", "layout", "plan"];
        self.read(self.authorized(Method::POST, &path).json(request)).await
    }

    /// Makes the plan the layout. The groups move in the background.
    pub async fn apply_layout(&self, request: &ApplyLayoutBody) -> Result<(), ClientError> {
        let path = ["v1", "cluster", "layout", "apply"];
        self.command(self.authorized(Method::POST, &path).json(request)).await
    }

    /// Replicates every group to a node without a vote, also under a layout.
    pub async fn add_read_replica(&self, node: u64) -> Result<(), ClientError> {
        let path = ["v1", "cluster", "nodes", &node.to_string(), "add-read-replica"];
        self.command(self.authorized(Method::POST, &path)).await
    }
}
