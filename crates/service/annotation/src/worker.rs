//! Runs a task for each workspace that has a model, and whose identity group this node leads.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::{Progress, Worker};
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::Annotations;
use crate::annotations::{Model, Models};
use crate::attempt::Assignment;
use crate::task::Task;

/// The pause between two comparisons of the tasks with the leaders.
const INTERVAL: Duration = Duration::from_millis(250);

/// The worker that sends texts to the models.
pub struct Annotator {
    annotations: Weak<Annotations>,
    models: watch::Receiver<Models>,
    tasks: BTreeMap<WorkspaceId, RunningTask>,
}

/// A task, which ends when this is dropped.
struct RunningTask {
    model: Arc<Model>,
    handle: JoinHandle<()>,
}

impl Drop for RunningTask {
    fn drop(&mut self) {
        self.handle.abort();
    }
}

impl Annotator {
    /// Creates the worker.
    pub fn new(annotations: &Arc<Annotations>) -> Self {
        let models = annotations.models.subscribe();
        Self { annotations: Arc::downgrade(annotations), models, tasks: BTreeMap::new() }
    }

    fn own_models(
        &mut self,
        Annotations { local, .. }: &Annotations,
    ) -> Result<BTreeMap<WorkspaceId, Arc<Model>>, Error> {
        let mut own = BTreeMap::new();
        for (name, model) in self.models.borrow_and_update().iter() {
            if let Some(workspace) = local.workspaces().by_name(name)
                && local.group(workspace.identity_group)?.is_leader()
            {
                own.insert(workspace.id, Arc::clone(model));
            }
        }
        Ok(own)
    }
}

impl Worker for Annotator {
    fn name(&self) -> String {
        "annotator".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(annotations) = self.annotations.upgrade() else {
            return Ok(Progress::Finished);
        };
        let mut own = self.own_models(&annotations)?;
        self.tasks.retain(|workspace, task| {
            let is_current = own.get(workspace).is_some_and(|one| Arc::ptr_eq(one, &task.model));
            is_current && !task.handle.is_finished()
        });
        own.retain(|workspace, _| !self.tasks.contains_key(workspace));
        for (workspace, model) in own {
            let (local, ingest) = (Arc::clone(&annotations.local), Arc::clone(&annotations.ingest));
            let assignment = Assignment { local, ingest, workspace, model: Arc::clone(&model) };
            let task = Task::resume(assignment).await?;
            let handle = annotations.local.background().spawn(task.run());
            self.tasks.insert(workspace, RunningTask { model, handle });
        }
        Ok(if self.tasks.is_empty() { Progress::Standby } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        let is_on = !self.models.borrow().is_empty();
        tokio::select! {
            _ = self.models.changed() => {}
            () = tokio::time::sleep(INTERVAL), if is_on => {}
        }
    }
}
