//! One attempt to annotate a text: read it, ask the model, store the answer.

use std::sync::Arc;
use std::time::Duration;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_ingest::{Ingest, Occasion};
use acquaint_profile::{Inference, WorkspaceId};
use acquaint_replica::LocalReplica;
use acquaint_storage::command::Original;

use crate::annotations::Model;
use crate::endpoint::{Blame, Failure, Reply};
use crate::queue::Ticket;
use crate::scan::{Found, Scan};
use crate::words::Words;

/// The unexplained failures after which a text is dropped.
const STRIKES_MAX: u32 = 3;
/// The repetitions of a write before the answer is given up, and the model is asked again.
const STORE_REPEATS: u32 = 5;
const STORE_PAUSE: Duration = Duration::from_secs(1);

/// A workspace with its model, and the parts of the node that attempts use.
pub(crate) struct Assignment {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) ingest: Arc<Ingest>,
    pub(crate) workspace: WorkspaceId,
    pub(crate) model: Arc<Model>,
}

/// The end of a text.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Outcome {
    Annotated,
    Dropped,
    Withheld,
    /// It needs no annotation any more.
    Gone,
}

/// An attempt, with its cost so far.
pub(crate) struct Attempt {
    pub(crate) ticket: Ticket,
    pub(crate) requests: u32,
    pub(crate) tokens: u64,
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self::new(Blame::Service, error.to_string())
    }
}

impl Assignment {
    /// Reads a view of the workspace, on a thread that may wait for the disk.
    pub(crate) async fn read<T: Send + 'static>(
        self: &Arc<Self>,
        read: impl FnOnce(&Self, &ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let in_view = move |this: &Arc<Self>| {
            let workspace = this.local.workspace(this.workspace)?;
            read(this, &ReadContext::for_derived_data(&this.local, &workspace)?)
        };
        self.local.run_blocking(self, in_view).await?
    }

    /// Does a step of a scan. After an error, the scan is unchanged.
    pub(crate) async fn search(self: &Arc<Self>, scan: &mut Scan) -> Result<Vec<Found>, Error> {
        if scan.is_done() {
            return Ok(Vec::new());
        }
        let mut copy = scan.clone();
        let step =
            self.read(move |this, context| Ok((copy.step(context, &this.model.source)?, copy)));
        let (found, rest) = step.await?;
        *scan = rest;
        Ok(found)
    }

    async fn store(&self, occasion: Occasion, answer: (Original, Inference)) -> Result<u64, Error> {
        let model = &self.model.endpoint.config.model;
        let write = || self.ingest.annotate(self.workspace, model, occasion, vec![answer.clone()]);
        for _ in 0..STORE_REPEATS {
            if let Ok(stored) = write().await {
                return Ok(stored);
            }
            tokio::time::sleep(STORE_PAUSE).await;
        }
        write().await
    }
}

impl Attempt {
    pub(crate) fn new(ticket: Ticket) -> Self {
        Self { ticket, requests: 0, tokens: 0 }
    }

    /// Runs the attempt. After a failure, the text needs another one.
    pub(crate) async fn run(
        &mut self,
        assignment: &Arc<Assignment>,
        occasion: Occasion,
    ) -> Result<Outcome, Failure> {
        // Every acknowledged refusal counts, and a node that is cut off sends nothing.
        assignment.local.catch_up().await?;
        let key = self.ticket.key.clone();
        let words = assignment.read(move |Assignment { model, .. }, context| {
            Words::at(&key, context, &model.source, model.endpoint.config.purpose.as_deref())
        });
        let (original, text) = match words.await? {
            Words::Masked(original, text) => (original, text),
            Words::Withheld => return Ok(Outcome::Withheld),
            Words::Gone => return Ok(Outcome::Gone),
        };
        let Some(inference) = self.ask(&assignment.model, &text).await? else {
            return Ok(Outcome::Dropped);
        };
        let stored = assignment.store(occasion, (original, inference)).await?;
        Ok(if stored > 0 { Outcome::Annotated } else { Outcome::Gone })
    }

    /// Asks the model. A failure counts against the text only if the endpoint answers the probe.
    async fn ask(&mut self, model: &Model, text: &str) -> Result<Option<Inference>, Failure> {
        let failure = match self.count(model.endpoint.ask(text).await) {
            Err(failure) if failure.blame != Blame::Service => failure,
            answer => return answer,
        };
        self.count(model.endpoint.probe().await)?;
        self.ticket.strikes += 1;
        let is_hopeless = failure.blame == Blame::Request || self.ticket.strikes >= STRIKES_MAX;
        if is_hopeless { Ok(None) } else { Err(failure) }
    }

    fn count(&mut self, reply: Reply) -> Result<Option<Inference>, Failure> {
        self.requests += 1;
        self.tokens = self.tokens.saturating_add(reply.tokens);
        reply.answer
    }
}
