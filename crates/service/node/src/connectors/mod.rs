//! The connectors of a node, which receive the webhooks of other systems.
//!
//! - They come from the configuration of this node, and a reload replaces them. Nothing of them is
//!   replicated but their messages.
//! - The use case is [`crate::ConnectorAccess`].

mod connector;
mod tally;

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_api::tracking::{SourceBody, SourcesBody};
use acquaint_config::Config;
use acquaint_connector::{Effort, Error as ConnectorError, Event, Request};
use acquaint_error::Error;
use acquaint_replica::registered;
use parking_lot::RwLock;
use prometheus::{IntCounterVec, Opts, Registry};
use tokio::sync::Semaphore;

pub use connector::Connector;
pub(crate) use tally::{Outcome, Tally};

/// The largest body that is converted on a thread that serves other requests too.
const BRIEF_BODY_BYTES_MAX: usize = 32 << 10;
/// The long conversions that a node runs at once. Each connector runs one at most.
const LONG_CONVERSIONS_MAX: usize = 2;

/// A connector, with the state that outlasts a reload.
#[derive(Clone)]
pub(crate) struct Listening {
    pub(crate) connector: Arc<Connector>,
    pub(crate) tally: Arc<Tally>,
    turn: Arc<Semaphore>,
}

/// The connectors in force.
pub(crate) struct Connectors {
    /// By the name of the workspace, and their own.
    by_name: RwLock<BTreeMap<String, BTreeMap<String, Listening>>>,
    events: IntCounterVec,
    long_conversions: Arc<Semaphore>,
}

impl Connectors {
    pub(crate) fn new(config: &Config, registry: &Registry) -> Result<Self, Error> {
        let help = "Events of other systems, by connector and outcome.";
        let events = Opts::new("acquaint_connector_events_total", help);
        let events = IntCounterVec::new(events, &["workspace", "connector", "outcome"])?;
        let connectors = Self {
            by_name: RwLock::default(),
            events: registered(registry, events)?,
            long_conversions: Arc::new(Semaphore::new(LONG_CONVERSIONS_MAX)),
        };
        connectors.replace(Connector::all(config)?);
        Ok(connectors)
    }

    pub(crate) fn replace(&self, connectors: Vec<Connector>) {
        let mut by_name: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
        for connector in connectors.into_iter().map(Arc::new) {
            let (workspace, name) = (connector.workspace.clone(), connector.config.name.clone());
            let listening = match self.find(&workspace, &name) {
                Some(earlier) => Listening { connector, ..earlier },
                None => Listening {
                    connector,
                    tally: Arc::new(Tally::new(&self.events, &workspace, &name)),
                    turn: Arc::new(Semaphore::new(1)),
                },
            };
            by_name.entry(workspace).or_default().insert(name, listening);
        }
        *self.by_name.write() = by_name;
    }

    pub(crate) fn find(&self, workspace: &str, name: &str) -> Option<Listening> {
        self.by_name.read().get(workspace)?.get(name).cloned()
    }

    /// Converts a request. If a brief run does not do, it begins again on another thread.
    pub(crate) async fn convert(
        &self,
        listening: &Listening,
        request: Request,
    ) -> Result<Event, ConnectorError> {
        if request.body.len() <= BRIEF_BODY_BYTES_MAX {
            match listening.connector.converter.convert(&request, Effort::Brief) {
                Err(ConnectorError::Limit(_)) => {}
                converted => return converted,
            }
        }
        let turn = Arc::clone(&listening.turn).acquire_owned().await;
        let thread = Arc::clone(&self.long_conversions).acquire_owned().await;
        let connector = Arc::clone(&listening.connector);
        let running = tokio::task::spawn_blocking(move || {
            // The run continues if the sender disconnects, so it keeps the permits itself.
            let _permits = (turn, thread);
            connector.converter.convert(&request, Effort::Full)
        });
        let reason = "the node is stopping".to_owned();
        running.await.unwrap_or(Err(ConnectorError::Mapping { reason, raised: None }))
    }

    /// Adds the connectors of a workspace to its sources.
    pub(crate) fn describe(&self, workspace: &str, mut list: SourcesBody) -> SourcesBody {
        let SourcesBody { sources, left_out, .. } = &mut list;
        for (name, listening) in self.by_name.read().get(workspace).into_iter().flatten() {
            left_out.extend(listening.tally.left_out(name));
            let connector = Some(listening.connector.body(listening.tally.bodies()));
            match sources.binary_search_by(|source| source.name.cmp(name)) {
                Ok(place) => sources[place].connector = connector,
                Err(place) => {
                    let (name, trust) = (name.clone(), "server".to_owned());
                    let silent = SourceBody { name, trust, connector, ..SourceBody::default() };
                    sources.insert(place, silent);
                }
            }
        }
        list
    }
}
