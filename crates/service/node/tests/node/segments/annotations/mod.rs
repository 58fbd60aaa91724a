//! Annotations on a node, without a model: what they feed, and how they end.

mod effects;
mod lifetime;

use acquaint_api::{ProfileQuery, Service};
use acquaint_ingest::Occasion;
use acquaint_node::{Node, NodeService};
use acquaint_profile::{Inference, Thousandths};
use acquaint_storage::command::Original;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, codec};
use serde_json::{Value, json};

use super::{Shop, event, now};
use crate::support::{caller, state_as};

fn chat(user: &str, ago: i64) -> Value {
    let properties = json!({"conversation_id": ago, "text": "Late again. I am done."});
    event(user, "Live Chat Message Sent", now() - ago, properties)
}

/// The same furious answer for every stored text.
fn answers(node: &Node) -> Vec<(Original, Inference)> {
    let furious = Inference {
        sentiment: Some(Thousandths(-900)),
        emotion: Some("angry".into()),
        topic: Some("delivery".into()),
        leaving: true,
    };
    let originals = state_as(node, |key, value| {
        let Key::Interaction { .. } = key else { return None };
        let InteractionRow { interaction, .. } = codec::decode(value).unwrap();
        interaction.has_texts().then(|| json!(Original::of(key, &interaction)).to_string())
    });
    originals.values().map(|one| (serde_json::from_str(one).unwrap(), furious.clone())).collect()
}

/// A profile with all that annotations feed.
async fn profile(service: &NodeService, user: &str) -> Value {
    let fields = ["measures", "emotion", "story"].map(str::to_owned).into();
    let query = ProfileQuery { fields, interactions: 10, ..ProfileQuery::default() };
    json!(service.profile(&format!("user_id:{user}"), &query).await.unwrap())
}

impl Shop {
    async fn store(
        &self,
        model: &str,
        occasion: Occasion,
        answers: Vec<(Original, Inference)>,
    ) -> u64 {
        let workspace = caller(&self.node).workspace;
        let stored = self.node.ingest.annotate(workspace, model, occasion, answers).await.unwrap();
        self.settle().await;
        stored
    }

    async fn annotate(&self, occasion: Occasion) -> u64 {
        self.store("small", occasion, answers(&self.node)).await
    }
}
