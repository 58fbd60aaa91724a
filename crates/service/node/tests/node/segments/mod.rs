//! Segments, their transitions and the measures on a node.

mod accounts;
mod annotations;
mod audiences;
mod bounds;
mod catalog;
mod causes;
mod clocks;
mod computed;
mod contact_data;
mod deliveries;
mod figures;
mod laws;
mod maintenance;
mod once;
mod opt_outs;
mod overview;
mod purposes;
mod queues;
mod rankings;
mod records;
mod things;
mod totals;
mod triggers;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_api::erasure::ErasureStatus;
use acquaint_api::experience::{
    MeasureBody, MembersQuery, SegmentBody, TransitionBody, TransitionsQuery,
};
use acquaint_api::{ReadOptions, Service, ServiceError};
use acquaint_node::{Node, NodeService, Timestamp};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::support::{caller, config, ingest, lookup};

const HOUR: i64 = 3_600_000;
const AT: &ReadOptions = &ReadOptions {
    consistency: None,
    after: None,
    max_staleness_ms: None,
    purpose: None,
    proof: None,
};

/// A node, and a reader of its transitions.
struct Shop {
    node: Arc<Node>,
    service: NodeService,
    cursor: String,
    directory: TempDir,
}

fn typed<T: serde::de::DeserializeOwned>(json: Value) -> T {
    serde_json::from_value(json).unwrap()
}

fn event(user: &str, name: &str, time: i64, properties: Value) -> Value {
    json!({"type": "track", "messageId": format!("{:x}", rand::random::<u64>()), "userId": user,
        "event": name, "timestamp": Timestamp(time).to_string(), "properties": properties})
}

fn identify(user: &str, traits: Value) -> Value {
    let id = format!("{:x}", rand::random::<u64>());
    json!({"type": "identify", "messageId": id, "userId": user, "traits": traits})
}

fn consent(user: &str) -> Value {
    event(user, "Consent Updated", now(), json!({"purpose": "mail", "granted": true}))
}

fn refusal(user: &str) -> Value {
    event(user, "Consent Updated", now(), json!({"purpose": "mail", "granted": false}))
}

fn now() -> i64 {
    acquaint_access::now().0
}

impl Shop {
    async fn new() -> Self {
        Self::open(tempfile::tempdir().unwrap(), "start".to_owned()).await
    }

    async fn open(directory: TempDir, cursor: String) -> Self {
        let mut config = config(directory.path(), 2);
        config.changes.private_webhooks = true;
        config.workspaces[0].consent_purposes.marketing.insert("mail".to_owned());
        let node = Node::open(config).await.unwrap();
        Self { service: NodeService::new(node.clone(), caller(&node)), node, cursor, directory }
    }

    /// Starts the node again, after a change of its derived folder.
    async fn restart(self, change: impl FnOnce(std::path::PathBuf)) -> Self {
        let Self { node, service, cursor, directory } = self;
        node.shutdown().await;
        drop((node, service));
        change(directory.path().join("experience"));
        Self::open(directory, cursor).await
    }

    /// Waits until all is evaluated and recorded.
    async fn settle(&self) {
        let begun = Instant::now();
        while !self
            .service
            .segments(AT)
            .await
            .is_ok_and(|all| all.segments.iter().all(|one| one.building.is_none()))
        {
            assert!(begun.elapsed() < Duration::from_secs(60), "{:?}", self.node.workers());
        }
    }

    async fn send(&self, messages: &[Value]) {
        ingest(&self.node, messages).await;
        self.settle().await;
    }

    async fn put(&self, name: &str, definition: Value) -> Result<SegmentBody, ServiceError> {
        let stored = self.service.put_segment(name, &typed(definition)).await;
        self.settle().await;
        stored
    }

    async fn link(&self, a: &str, b: &str) -> Result<String, ServiceError> {
        let fact = json!({"kind": "must_link", "a": format!("user_id:{a}"),
            "b": format!("user_id:{b}"), "author": "test", "reason": "one person"});
        Ok(self.service.state_fact(&typed(fact)).await?.id)
    }

    /// Erases customers, and waits until answers are free of them.
    async fn erase(&self, users: &[&str]) {
        for user in users {
            let request = json!({"keys": [format!("user_id:{user}")], "mode": "forget"});
            self.service.erase(user, &typed(request)).await.unwrap();
        }
        let begun = Instant::now();
        for user in users {
            while self.service.erasure(user).await.unwrap().status == ErasureStatus::Pending {
                assert!(begun.elapsed() < Duration::from_secs(60), "{:?}", self.node.workers());
                // A waiting read makes the evaluator see every state on the way.
                self.settle().await;
            }
        }
        self.settle().await;
    }

    async fn id(&self, user: &str) -> String {
        lookup(&self.node, &format!("user_id:{user}")).await.unwrap().id
    }

    async fn members(&self, name: &str) -> BTreeSet<String> {
        self.settle().await;
        let (mut query, mut ids) =
            (MembersQuery { limit: Some(3), page: None, all: true }, BTreeSet::new());
        loop {
            let page = self.service.members(name, &query, AT).await.unwrap();
            page.members.into_iter().for_each(|member| assert!(ids.insert(member.id)));
            query.page = page.next;
            if query.page.is_none() {
                assert_eq!(page.total, ids.len() as u64);
                return ids;
            }
        }
    }

    async fn measures(&self) -> Vec<MeasureBody> {
        self.settle().await;
        self.service.measures(&Default::default(), AT).await.unwrap().measures
    }

    /// The transitions since the last call.
    async fn transitions(&mut self) -> Vec<TransitionBody> {
        self.settle().await;
        let mut all = Vec::new();
        loop {
            let query =
                TransitionsQuery { cursor: Some(self.cursor.clone()), ..Default::default() };
            let page = self.service.transitions(&query, AT).await.unwrap();
            all.extend(page.changes);
            self.cursor = page.cursor;
            if !page.more {
                return all;
            }
        }
    }

    /// The same as sorted text, each with `!` or with the reason why it is no trigger.
    async fn told(&mut self) -> String {
        let text = |one: &TransitionBody| {
            assert_eq!(one.fired, one.reason.is_none(), "{one:?}");
            let end = one.reason.map_or("!".to_owned(), |reason| format!(" {}", reason.as_str()));
            format!(
                "{}{}{end}",
                if one.audience_only { "audience " } else { "" },
                one.kind.as_str()
            )
        };
        let mut texts: Vec<_> = self.transitions().await.iter().map(text).collect();
        texts.sort();
        texts.join(", ")
    }

    /// Waits for transitions that no segment's `building` announces.
    async fn until_told(&mut self, expected: &str) {
        let (cursor, begun) = (self.cursor.clone(), Instant::now());
        loop {
            let told = self.told().await;
            if told == expected {
                return;
            }
            assert!(begun.elapsed() < Duration::from_secs(30), "{told}");
            self.cursor.clone_from(&cursor);
        }
    }

    /// The same as sorted text. `!` marks a trigger.
    async fn news(&mut self) -> String {
        let text = |one: &TransitionBody| {
            format!(
                "{} {}{}",
                one.kind.as_str(),
                one.cause.as_str(),
                if one.fired { "!" } else { "" }
            )
        };
        let mut texts: Vec<_> = self.transitions().await.iter().map(text).collect();
        texts.sort();
        texts.join(", ")
    }
}
