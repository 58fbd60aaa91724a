//! Plans a layout and applies it. The plan is in the registry, so any node can do either.

use std::collections::BTreeMap;

use acquaint_api::ErrorCode;
use acquaint_api::cluster::{ApplyLayoutBody, LayoutBody, LayoutsBody, NodeRole, PlanLayoutBody};
use acquaint_consensus::NodeId;
use acquaint_error::Error;
use acquaint_placement::{self as placement, Replicas};
use acquaint_replica::layout_plan;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{Hosts, LayoutPlanRow, LayoutRow, SiteRow};

use super::report::id_of;
use super::survey::ClusterSurvey;
use crate::Node;

const DEFAULT_REPLICAS: u16 = 3;
/// The lowest limit of a transfer. A lower one is most likely in the wrong unit.
const BYTES_PER_SECOND_MIN: u64 = 1 << 10;

impl Node {
    /// The layout with its moves, and the plan.
    pub async fn layout(&self) -> Result<LayoutsBody, Error> {
        let mut survey = self.survey().await?;
        let plan = layout_plan(&self.local.store().view())?;
        self.measure(&mut survey).await;
        Ok(LayoutsBody {
            current: survey.report(&survey.current()),
            outdated: plan.as_ref().and_then(|plan| survey.outdates(plan)),
            plan: plan.map(|plan| survey.report(&plan.layout)),
        })
    }

    /// Computes a layout without the drained nodes, and stores it as the plan.
    pub async fn plan_layout(&self, request: PlanLayoutBody) -> Result<LayoutBody, Error> {
        if request.replicas.is_some_and(|replicas| replicas == 0 || request.full) {
            let message = "invalid replicas: expected either a number from 1, or `full`";
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        self.check_is_cluster()?;
        let first = self.survey().await?;
        for (&node, member) in &first.nodes {
            if first.votes(node) > 0 && !member.draining {
                self.site_of(node).await?;
            }
        }
        let mut survey = self.survey().await?;
        let before = survey.layout.as_ref().map_or(DEFAULT_REPLICAS, |layout| layout.replicas);
        let replicas = if request.full { 0 } else { request.replicas.unwrap_or(before) };
        let nodes = survey.candidates(|_| false);
        let sites = sites_of(&nodes);
        let layout = self.next_layout(&mut survey, nodes, replicas, "plan the layout").await?;
        let report = survey.report(&layout);
        self.change_layout(RegistryCommand::PlanLayout(LayoutPlanRow { layout, sites })).await?;
        Ok(report)
    }

    /// Makes the plan the layout. Repeating this changes nothing.
    pub async fn apply_layout(&self, request: ApplyLayoutBody) -> Result<(), Error> {
        let limit = request.bytes_per_second_max;
        if let Some(low @ 1..BYTES_PER_SECOND_MIN) = limit {
            let message = format!(
                "invalid limit of {low} bytes per second: expected 0, or at least {BYTES_PER_SECOND_MIN}"
            );
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let survey = self.survey().await?;
        let (current, plan) = (survey.current(), layout_plan(&self.local.store().view())?);
        let bytes_per_second_max = limit.unwrap_or(current.bytes_per_second_max);
        let next = if let Some(plan) = plan.filter(|plan| id_of(&plan.layout) == request.id) {
            if let Some(reason) = survey.outdates(&plan) {
                return Err(Error::conflict(format!(
                    "cannot apply the plan: {reason}; plan again"
                )));
            }
            plan.layout
        } else if current.version == 0 || id_of(&current) != request.id {
            return Err(Error::conflict(
                "cannot apply the plan: it is unknown, or another one has replaced it; plan again",
            ));
        } else if bytes_per_second_max == current.bytes_per_second_max {
            return Ok(());
        } else {
            LayoutRow { version: current.version + 1, ..current }
        };
        let next = LayoutRow { bytes_per_second_max, ..next };
        self.change_layout(RegistryCommand::SetLayout(next)).await
    }

    /// The successor of the layout, on these nodes. `purpose` completes "cannot" in a refusal.
    pub(super) async fn next_layout(
        &self,
        survey: &mut ClusterSurvey,
        nodes: Vec<placement::Node>,
        replicas: u16,
        purpose: &str,
    ) -> Result<LayoutRow, Error> {
        self.measure(survey).await;
        if let Some((group, _)) = survey.groups.iter().find(|(_, state)| state.bytes.is_none()) {
            let message = format!("cannot {purpose}: no host of {group} reports its size");
            return Err(Error::Unavailable { message });
        }
        let mut row = survey.current();
        let (groups, excluded) = (survey.planned_groups(&row), survey.exclusions(&nodes));
        let count = if replicas == 0 { Replicas::All } else { Replicas::Count(replicas) };
        let planned =
            self.local.run_blocking(&self.local, move |_| placement::plan(&nodes, &groups, count));
        let planned = planned.await?.map_err(|reason| {
            Error::conflict(format!(
                "cannot {purpose}: {reason}{excluded}; join a node, or use a layout with fewer replicas"
            ))
        })?;
        for (hosts, placement::Hosts { voters, learners }) in row.groups.values_mut().zip(planned) {
            *hosts = Hosts { voters, learners };
        }
        Ok(LayoutRow { version: row.version + 1, replicas, ..row })
    }

    pub(super) async fn change_layout(&self, command: RegistryCommand) -> Result<(), Error> {
        match self.local.register(command).await? {
            RegistryOutcome::Refused { reason } => Err(Error::conflict(reason)),
            _ => Ok(()),
        }
    }
}

impl ClusterSurvey {
    /// The nodes of the next layout. A drained one is among them if it `stays`, or only reads.
    pub(super) fn candidates(&self, stays: impl Fn(NodeId) -> bool) -> Vec<placement::Node> {
        let fit = self.nodes.iter().filter(|&(&node, member)| {
            self.role(node) != NodeRole::Admitted
                && (!member.draining || stays(node) || self.is_read_replica(node))
        });
        fit.filter_map(|(&node, _)| self.planned_node(node)).collect()
    }

    /// The clauses that say why members do not count as voters.
    fn exclusions(&self, nodes: &[placement::Node]) -> String {
        let mut text = String::new();
        for (node, member) in &self.nodes {
            let reason = match nodes.iter().find(|one| one.id == node.0) {
                Some(one) if one.is_read_replica => "is a read replica",
                Some(_) => continue,
                None if member.draining => "is drained",
                None if self.sites.contains_key(node) => "is left out",
                None => "has not completed its join",
            };
            text += &format!("; node {node} {reason}");
        }
        text
    }

    /// The change since a plan that its review could not consider.
    fn outdates(&self, plan: &LayoutPlanRow) -> Option<String> {
        let version = self.layout.as_ref().map_or(0, |layout| layout.version);
        if plan.layout.version != version + 1 {
            return Some(format!("the layout has changed to version {version}"));
        }
        let now = sites_of(&self.candidates(|_| false));
        now.keys().chain(plan.sites.keys()).find_map(|node| {
            let change = match (plan.sites.get(node), now.get(node)) {
                (before, after) if before == after => return None,
                (None, _) => "has become available",
                (_, None) => "was drained or removed",
                _ => "has another zone, capacity or role",
            };
            Some(format!("node {node} {change}"))
        })
    }
}

fn sites_of(nodes: &[placement::Node]) -> BTreeMap<u64, SiteRow> {
    let site = |placement::Node { id, zone, capacity_bytes, is_read_replica, .. }| {
        (id, SiteRow { zone, capacity_bytes, is_read_replica })
    };
    nodes.iter().cloned().map(site).collect()
}
