//! Merges the duplicates of a workspace that asks for it, on the leader of its identity group.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_access::{Caller, Scope, Workspace, now};
use acquaint_api::audit::Surface;
use acquaint_duplicates::MergeStep;
use acquaint_error::Error;
use acquaint_identity::{FactRow, KeyId, Statement, Trust};
use acquaint_replica::{Progress, Worker};

use crate::Node;
use crate::admin::merge_runs::Run;

/// The author of automatic merges.
const AUTHOR: &str = "matcher";
/// The shortest pause between two runs.
const INTERVAL: Duration = Duration::from_secs(2);
/// The pause after a run, as a multiple of its time.
const REST: u32 = 9;
/// The longest pause.
const PAUSE_MAX: Duration = Duration::from_secs(10 * 60);

/// The worker of one workspace.
pub(crate) struct AutomaticMerges {
    node: Weak<Node>,
    workspace: String,
    above: f64,
    /// The state of the compared values that the last run has seen whole.
    seen: Option<u64>,
    /// The start of a run that waits for its survey.
    began: Option<Instant>,
    pause: Duration,
}

impl AutomaticMerges {
    /// Starts the workers of the configured workspaces.
    pub(crate) fn start(node: &Arc<Node>) {
        for configured in &node.local.config().workspaces {
            if let Some(above) = configured.duplicates.merge_above {
                let (weak, workspace) = (Arc::downgrade(node), configured.name.clone());
                node.start_worker(Self {
                    node: weak,
                    workspace,
                    above,
                    seen: None,
                    began: None,
                    pause: INTERVAL,
                });
            }
        }
    }

    async fn merge(&mut self, node: &Node, workspace: &Arc<Workspace>) -> Result<(), Error> {
        let state = node.duplicates.surveyed_changes(workspace.id).await?;
        if state.is_some() && state == self.seen {
            return Ok(());
        }
        let caller = Caller {
            workspace: workspace.id,
            source: AUTHOR.to_owned(),
            trust: Trust::Server,
            scopes: Arc::new(BTreeSet::from([Scope::ProfilesRead])),
            purposes: Arc::default(),
            messages_per_second: 0,
            reason: String::new(),
            surface: Surface::Api,
            confinement: None,
            proof: None,
        };
        let (_, serving) = node.local.serving(workspace)?;
        let add_undone = |ends: &mut BTreeSet<KeyId>, row: FactRow| {
            if let (Statement::MustLink(a, b), Some(_)) = (row.fact.statement, row.undone) {
                ends.extend([a, b].map(|end| {
                    serving.rules.rules.matching.key_of(end.rank, &end.canonical).vertex
                }));
            }
        };
        let (run, mut start) = (Run(now()), None);
        loop {
            let step = MergeStep { above: Some(self.above), accept: &[], start };
            let mut plan = node.duplicates.plan_merges(&caller, step).await?;
            if !plan.links.is_empty() {
                // After the plan, which can see the effect of an undo that began during its survey.
                plan.keep_apart(&node.fold_facts(workspace, None, add_undone).await?);
                node.state_links(&caller, run, &plan).await?;
            }
            start = plan.next;
            if start.is_none() {
                self.seen = state;
                return Ok(());
            }
        }
    }
}

impl Worker for AutomaticMerges {
    fn name(&self) -> String {
        format!("automatic-merges/{}", self.workspace)
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(node) = self.node.upgrade() else {
            return Ok(Progress::Finished);
        };
        self.pause = INTERVAL;
        if let Some(workspace) = node.local.workspaces().by_name(&self.workspace)
            && node.is_ready()
            && node.local.group(workspace.identity_group)?.is_leader()
        {
            let began = self.began.take().unwrap_or_else(Instant::now);
            match self.merge(&node, &workspace).await {
                // The index or the survey is not complete yet.
                Err(Error::Unavailable { .. }) => self.began = Some(began),
                done => {
                    done?;
                    self.pause = (began.elapsed() * REST).clamp(INTERVAL, PAUSE_MAX);
                }
            }
        }
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(self.pause).await;
    }
}
