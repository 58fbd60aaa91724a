//! The models of the workspaces, as the configuration of this node names them.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::now;
use acquaint_audit::Audit;
use acquaint_config::{AnnotationConfig, Config};
use acquaint_customer_view::Reads;
use acquaint_error::Error;
use acquaint_ingest::Ingest;
use acquaint_profile::Annotation;
use acquaint_replica::LocalReplica;
use acquaint_storage::command::{AnnotatorReport, TextCounts};
use tokio::sync::watch;

use crate::Endpoint;
use crate::metrics::{Metrics, WorkspaceMetrics};

/// The models by the name of their workspace.
pub(crate) type Models = BTreeMap<String, Arc<Model>>;

/// The annotation of all workspaces.
pub struct Annotations {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) reads: Arc<Reads>,
    pub(crate) ingest: Arc<Ingest>,
    pub(crate) metrics: Metrics,
    pub(crate) models: watch::Sender<Models>,
}

/// The model of a workspace.
pub(crate) struct Model {
    /// The name of the workspace.
    pub(crate) workspace: String,
    pub(crate) endpoint: Endpoint,
    /// The source of its annotations.
    pub(crate) source: String,
    /// The moment of its configuration, from which texts are new if no node has reported yet.
    pub(crate) first_report: AnnotatorReport,
    pub(crate) metrics: WorkspaceMetrics,
}

impl Annotations {
    /// Creates a client for each configured model.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        reads: &Arc<Reads>,
        ingest: &Arc<Ingest>,
    ) -> Result<Self, Error> {
        let annotations = Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            reads: Arc::clone(reads),
            ingest: Arc::clone(ingest),
            metrics: Metrics::new(local.counters().registry())?,
            models: watch::Sender::default(),
        };
        annotations.configure(&local.config())?;
        Ok(annotations)
    }

    /// Checks the endpoints of a configuration, without a connection.
    pub fn check(config: &Config) -> Result<(), Error> {
        let mut models = config.workspaces.iter().flat_map(|workspace| &workspace.annotation);
        models.try_for_each(|model| Endpoint::new(model).map(drop))
    }

    /// Replaces the models. The work of an unchanged one continues.
    pub fn configure(&self, config: &Config) -> Result<(), Error> {
        let mut models = Models::new();
        for workspace in &config.workspaces {
            let Some(wanted) = &workspace.annotation else { continue };
            let model = match self.model(&workspace.name) {
                Some(known) if known.endpoint.config == *wanted => known,
                _ => Arc::new(self.new_model(&workspace.name, wanted)?),
            };
            models.insert(workspace.name.clone(), model);
        }
        self.models.send_replace(models);
        self.metrics.lag_seconds.reset();
        Ok(())
    }

    pub(crate) fn model(&self, workspace: &str) -> Option<Arc<Model>> {
        self.models.borrow().get(workspace).cloned()
    }

    fn new_model(&self, workspace: &str, config: &AnnotationConfig) -> Result<Model, Error> {
        let time = now();
        let first_report = AnnotatorReport {
            time,
            cursor: self.local.replica().feed.end(&self.local.store().view())?,
            received_from: time,
            waiting_since: None,
            counts: TextCounts::default(),
            day: time.day(),
            tokens: 0,
            retry_at: None,
            failure: None,
        };
        Ok(Model {
            workspace: workspace.to_owned(),
            endpoint: Endpoint::new(config)?,
            source: Annotation::source_of(&config.model),
            first_report,
            metrics: self.metrics.of(workspace),
        })
    }
}
