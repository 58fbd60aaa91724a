//! Sends the changes of customers, or the triggers of segments, to webhooks.
//!
//! ```text
//! registry ─► a task for each webhook:
//!
//! changes ─► message ─► POST ─┬─ accepted ─► progress in the registry ─► next changes
//!                ▲            └─ refused ─► pause ─┬─ 12 hours ─► dead letter ─► next changes
//!                └─────────────────────────────────┘
//! ```
//!
//! - The leader of a workspace's identity group sends its messages, one after the other. Changes of
//!   a customer therefore arrive in order.
//! - A message is in the registry before it is sent, so a new leader repeats it with the same id
//!   and body. While a node of the cluster does not know this command, it is only in memory.
//! - Triggers are checked before each attempt. A message can therefore lose some, or all of them.
//! - The status 410 disables a webhook. It keeps its message and its progress.
//! - If the changes after the progress are deleted, the webhook receives one change of everything.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_access::{Disclosure, now};
use acquaint_api::changes::{ChangeBody, ChangeCause, ChangesBody};
use acquaint_api::limits::{CHANGES_PAGE_DEFAULT, WEBHOOK_DEAD_LETTERS_MAX, WEBHOOKS_MAX};
use acquaint_changes::ChangesPage;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience::{Attempt, NextMessage};
use acquaint_feed::FeedCursor;
use acquaint_profile::WorkspaceId;
use acquaint_replica::{Progress, WORKSPACES_MAX, Worker, delivery_of};
use acquaint_storage::command::{DeliveryChange, RegistryCommand, RegistryOutcome, WebhookReport};
use acquaint_storage::row::{
    DeadLetterRow, DeliveryRow, PendingMessage, WebhookFailure, WebhookRow,
};
use acquaint_storage::{Key, KeyRange, MessageHash, Order, Read};
use serde::Serialize;
use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::Instant;

use crate::Webhooks;
use crate::client::{Message, Refused, pause};

/// The pause between two comparisons of the tasks with the registry.
const INTERVAL: Duration = Duration::from_secs(1);
/// The pause after the first news, in which changes gather for one message.
const GATHER_TIME: Duration = Duration::from_millis(200);
/// The pause after an error of the node itself.
const ERROR_PAUSE: Duration = Duration::from_secs(1);
/// The time after which progress without a message is recorded.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(600);
/// The time after which a message becomes a dead letter.
const GIVE_UP_MS: i64 = 12 * 3_600_000;

/// The number of a webhook in its workspace.
type WebhookId = (WorkspaceId, u64);

/// The worker that runs a task for each webhook of this node.
pub struct WebhookSender {
    webhooks: Weak<Webhooks>,
    tasks: BTreeMap<WebhookId, AbortHandle>,
    running: JoinSet<()>,
}

impl WebhookSender {
    /// Creates the worker.
    pub fn new(webhooks: &Arc<Webhooks>) -> Self {
        Self { webhooks: Arc::downgrade(webhooks), tasks: BTreeMap::new(), running: JoinSet::new() }
    }
}

impl Worker for WebhookSender {
    fn name(&self) -> String {
        "webhook-sender".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(webhooks) = self.webhooks.upgrade() else {
            return Ok(Progress::Finished);
        };
        let own = own_webhooks(&webhooks)?;
        self.tasks.retain(|id, task| {
            let is_own = own.contains(id);
            if !is_own {
                task.abort();
            }
            is_own && !task.is_finished()
        });
        while self.running.try_join_next().is_some() {}
        for id in own {
            self.tasks.entry(id).or_insert_with(|| {
                let delivery = Delivery::new(&webhooks, id).run();
                self.running.spawn(webhooks.local.background().track_future(delivery))
            });
        }
        Ok(if self.tasks.is_empty() { Progress::Standby } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

/// The webhooks of the workspaces whose identity group this node leads.
fn own_webhooks(webhooks: &Webhooks) -> Result<BTreeSet<WebhookId>, Error> {
    let max = WORKSPACES_MAX * WEBHOOKS_MAX;
    let keys = webhooks.local.store().view().scan_keys(
        &KeyRange::all_webhooks(),
        Order::Ascending,
        max,
    )?;
    let mut own = BTreeSet::new();
    for key in keys {
        if let Key::Webhook { workspace, id } = Key::decode(&key)?
            && let Some(known) = webhooks.local.workspaces().get(workspace)
            && webhooks.local.group(known.identity_group)?.is_leader()
        {
            own.insert((workspace, id));
        }
    }
    Ok(own)
}

/// The delivery to one webhook.
struct Delivery {
    webhooks: Weak<Webhooks>,
    workspace: WorkspaceId,
    id: u64,
    /// The failed attempts since the last success.
    attempts: u32,
    /// The time of the last recorded progress.
    recorded: Instant,
}

/// The next step of a delivery.
enum Next {
    /// Continue at once.
    Now,
    /// Wait for changes.
    News(watch::Receiver<u64>),
    /// Pause.
    After(Duration),
    /// The webhook was deleted.
    End,
}

/// The body of a message.
#[derive(Serialize)]
struct Event<'a> {
    #[serde(rename = "type")]
    kind: &'static str,
    timestamp: String,
    data: &'a ChangesBody,
}

impl Delivery {
    fn new(webhooks: &Arc<Webhooks>, (workspace, id): WebhookId) -> Self {
        let webhooks = Arc::downgrade(webhooks);
        Self { webhooks, workspace, id, attempts: 0, recorded: Instant::now() }
    }

    async fn run(mut self) {
        // The node is not kept while the task waits.
        while let Some(webhooks) = self.webhooks.upgrade() {
            let next = self.step(&webhooks).await;
            drop(webhooks);
            match next {
                Ok(Next::Now) => {}
                Ok(Next::News(mut news)) => {
                    let _ = tokio::time::timeout(PROGRESS_INTERVAL, news.changed()).await;
                    tokio::time::sleep(GATHER_TIME).await;
                }
                Ok(Next::After(pause)) => tokio::time::sleep(pause).await,
                Ok(Next::End) => return,
                Err(error) => {
                    tracing::warn!(webhook = self.id, %error, "cannot continue a webhook; trying again");
                    tokio::time::sleep(ERROR_PAUSE).await;
                }
            }
        }
    }

    async fn step(&mut self, webhooks: &Arc<Webhooks>) -> Result<Next, Error> {
        let key = Key::Webhook { workspace: self.workspace, id: self.id };
        let (webhook, mut state) = {
            let view = webhooks.local.store().view();
            (view.get::<WebhookRow>(&key)?, delivery_of(self.workspace, self.id, &view)?)
        };
        let Some(webhook) = webhook else { return Ok(Next::End) };
        if state.is_disabled {
            self.attempts = 0;
            return Ok(Next::After(INTERVAL));
        }
        if let Some((number, letter)) = self.next_replay(webhooks, &webhook)? {
            return self.replay(webhooks, &webhook, &state, number, letter).await;
        }
        let Some(PendingMessage { id, body, end }) = state.pending.take() else {
            return self.find_message(webhooks, webhook).await;
        };
        let Some(body) = webhooks.segments.sendable(self.workspace, body, Attempt::InOrder).await?
        else {
            let report =
                WebhookReport { sent: end, failure: webhook.failure, ..WebhookReport::default() };
            return self.report(webhooks, report, Next::Now).await;
        };
        let message = Message { id, body };
        let (sent, attempt) = webhooks.send(&webhook, &state, &message).await;
        // Both at once, so that the record adds no round trip to a message.
        let record = webhooks.record(self.workspace, self.id, attempt);
        let (next, ()) =
            tokio::join!(self.conclude(webhooks, &webhook, message, end, sent), record);
        next
    }

    /// Stores the progress after an attempt.
    async fn conclude(
        &mut self,
        webhooks: &Webhooks,
        webhook: &WebhookRow,
        message: Message,
        end: FeedCursor,
        sent: Result<(), Refused>,
    ) -> Result<Next, Error> {
        match sent {
            Ok(()) => {
                self.attempts = 0;
                let report = WebhookReport { sent: end, ..WebhookReport::default() };
                self.report(webhooks, report, Next::Now).await
            }
            Err(refused) if self.disables(webhooks, webhook, &refused).await? => Ok(Next::Now),
            Err(refused) => self.refused(webhooks, webhook, message, end, refused).await,
        }
    }

    /// Stores a message of the next changes, if there are any.
    async fn find_message(
        &mut self,
        webhooks: &Arc<Webhooks>,
        webhook: WebhookRow,
    ) -> Result<Next, Error> {
        // Before the rows are read: later news end the wait.
        let news = webhooks.local.replica().feed_news.subscribe_to(self.workspace);
        match self.next_message(webhooks, webhook.sent.clone()).await? {
            NextMessage::Message(message) => {
                // The message of another leader can come first, so the next step reads the stored
                // one.
                let prepare = DeliveryChange::Prepare { after: webhook.sent, message };
                webhooks.change_delivery(self.workspace, self.id, prepare).await?;
                Ok(Next::Now)
            }
            NextMessage::Later => Ok(Next::After(GATHER_TIME)),
            NextMessage::None(end, more) => {
                let next = if more { Next::Now } else { Next::News(news) };
                if end == webhook.sent || !more && self.recorded.elapsed() <= PROGRESS_INTERVAL {
                    return Ok(next);
                }
                let report = WebhookReport {
                    sent: end,
                    failure: webhook.failure,
                    ..WebhookReport::default()
                };
                self.report(webhooks, report, next).await
            }
        }
    }

    async fn next_message(
        &self,
        webhooks: &Arc<Webhooks>,
        after: FeedCursor,
    ) -> Result<NextMessage, Error> {
        let (workspace, webhook) = (self.workspace, self.id);
        let subscription =
            webhooks.local.store().view().get(&Key::Subscription { workspace, webhook })?;
        if let Some(segments) = subscription {
            return webhooks.segments.next_triggers((workspace, webhook), segments, after).await;
        }
        let page = self.read(webhooks, after).await?;
        let end = page.cursor.clone();
        if page.changes.is_empty() {
            return Ok(NextMessage::None(end, page.more));
        }
        let Message { id, body } = self.message(&webhooks.changes.body(page))?;
        Ok(NextMessage::Message(PendingMessage { id, body, end }))
    }

    /// Disables the webhook if its receiver is gone, and returns whether it did.
    async fn disables(
        &self,
        webhooks: &Webhooks,
        webhook: &WebhookRow,
        refused: &Refused,
    ) -> Result<bool, Error> {
        if refused.is_gone {
            let disable = DeliveryChange::Disable(failure(webhooks, webhook, refused));
            webhooks.change_delivery(self.workspace, self.id, disable).await?;
            tracing::warn!(
                webhook = self.id,
                "a webhook is disabled: its address responds with 410"
            );
        }
        Ok(refused.is_gone)
    }

    /// Repeats the message after a pause, or gives it up.
    async fn refused(
        &mut self,
        webhooks: &Webhooks,
        webhook: &WebhookRow,
        message: Message,
        end: FeedCursor,
        refused: Refused,
    ) -> Result<Next, Error> {
        self.attempts += 1;
        let next = Next::After(pause(self.attempts, refused.retry_after, rand::random()));
        let failure = failure(webhooks, webhook, &refused);
        let mut report = WebhookReport::default();
        let failed_ms = webhooks.local.clock().steady().0.saturating_sub(failure.since.0);
        if failed_ms > GIVE_UP_MS && self.has_room(webhooks)? {
            webhooks.count("given_up");
            let Message { id, body } = message;
            let letter = DeadLetterRow { id, time: now(), error: refused.reason, body };
            (report.sent, report.dead_letter) = (end, Some(letter));
        }
        self.report(webhooks, WebhookReport { failure: Some(failure), ..report }, next).await
    }

    /// Whether there may be another dead letter.
    fn has_room(&self, webhooks: &Webhooks) -> Result<bool, Error> {
        let range = KeyRange::dead_letters(self.workspace, self.id);
        let view = webhooks.local.store().view();
        let letters = view.scan_keys(&range, Order::Ascending, WEBHOOK_DEAD_LETTERS_MAX)?;
        Ok(letters.len() < WEBHOOK_DEAD_LETTERS_MAX)
    }

    /// The next dead letter to send again.
    fn next_replay(
        &self,
        webhooks: &Webhooks,
        webhook: &WebhookRow,
    ) -> Result<Option<(u64, DeadLetterRow)>, Error> {
        if webhook.replay_through == 0 {
            return Ok(None);
        }
        let range = KeyRange::dead_letters(self.workspace, self.id);
        let first = webhooks.local.store().view().scan(&range, Order::Ascending, 1)?.pop();
        Ok(match first {
            Some((Key::DeadLetter { number, .. }, letter)) if number <= webhook.replay_through => {
                Some((number, letter))
            }
            _ => None,
        })
    }

    async fn replay(
        &mut self,
        webhooks: &Webhooks,
        webhook: &WebhookRow,
        state: &DeliveryRow,
        number: u64,
        letter: DeadLetterRow,
    ) -> Result<Next, Error> {
        let body = webhooks.segments.sendable(self.workspace, letter.body, Attempt::Replay).await?;
        let failure = match body {
            Some(body) => {
                let message = Message { id: letter.id, body };
                let (sent, attempt) = webhooks.send(webhook, state, &message).await;
                webhooks.record(self.workspace, self.id, attempt).await;
                sent.err()
            }
            None => None,
        };
        if let Some(refused) = &failure
            && self.disables(webhooks, webhook, refused).await?
        {
            return Ok(Next::Now);
        }
        let failure = failure.map(|refused| self::failure(webhooks, webhook, &refused));
        let report = WebhookReport { failure, replayed: Some(number), ..WebhookReport::default() };
        self.report(webhooks, report, Next::Now).await
    }

    /// The changes after the progress of the webhook.
    async fn read(
        &self,
        webhooks: &Arc<Webhooks>,
        after: FeedCursor,
    ) -> Result<ChangesPage, Error> {
        let id = self.workspace;
        let read = move |webhooks: &Arc<Webhooks>| {
            let workspace = webhooks.local.workspace(id)?;
            let context =
                ReadContext::new(&webhooks.local, &workspace, Disclosure::everything(), None)?;
            let feed = &webhooks.local.replica().feed;
            let page = acquaint_changes::page(feed, &context, &after, CHANGES_PAGE_DEFAULT)?;
            Ok(match page {
                Some(page) => page,
                None => ChangesPage {
                    changes: vec![ChangeBody::everything(ChangeCause::Missed)],
                    cursor: feed.end(&context.view)?,
                    more: false,
                },
            })
        };
        webhooks.local.run_blocking(webhooks, read).await?
    }

    fn message(&self, changes: &ChangesBody) -> Result<Message, Error> {
        let write = |event: &Event<'_>| {
            serde_json::to_string(event)
                .map_err(|error| Error::Inconsistent(format!("cannot write an event: {error}")))
        };
        let mut event =
            Event { kind: "customers.changed", timestamp: String::new(), data: changes };
        // Without the time, so that another leader gives the same message the same id.
        let id = MessageHash::of(&format!("{:x} {}", self.id, write(&event)?));
        event.timestamp = now().to_string();
        Ok(Message { id: format!("msg_{id}"), body: write(&event)? })
    }

    /// Records progress in the registry.
    async fn report(
        &mut self,
        webhooks: &Webhooks,
        report: WebhookReport,
        next: Next,
    ) -> Result<Next, Error> {
        let (workspace, id) = (self.workspace, self.id);
        let outcome = webhooks
            .local
            .register(RegistryCommand::ReportWebhook { workspace, id, report })
            .await?;
        self.recorded = Instant::now();
        Ok(if outcome == RegistryOutcome::Done { next } else { Next::End })
    }
}

fn failure(webhooks: &Webhooks, webhook: &WebhookRow, refused: &Refused) -> WebhookFailure {
    let now = webhooks.local.clock().steady();
    let since = webhook.failure.as_ref().map_or(now, |failure| failure.since);
    WebhookFailure { since, error: refused.reason.clone() }
}
