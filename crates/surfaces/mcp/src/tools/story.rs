//! The orders, matters and conversations that `customer_timeline` shows.

use std::fmt::Write;

use acquaint_api::story::StoryQuery;
use acquaint_api::{Service, ServiceError};
use acquaint_context::{Outline, StoryPage, fence};
use serde::Deserialize;
use serde_json::json;

use super::Answer;

/// The argument `show`.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Shown {
    #[default]
    Interactions,
    Orders,
    Matters,
    Conversations,
}

/// A page of a part of the story. Interactions are none.
pub(super) async fn page(
    service: &impl Service,
    key: &str,
    shown: Shown,
    query: &StoryQuery,
) -> Result<Option<Answer>, ServiceError> {
    Ok(match shown {
        Shown::Interactions => None,
        Shown::Orders => Some(answer(service.orders(key, query).await?.into())),
        Shown::Matters => Some(answer(service.matters(key, query).await?.into())),
        Shown::Conversations => Some(answer(service.conversations(key, query).await?.into())),
    })
}

fn answer(page: StoryPage<impl Outline>) -> Answer {
    let mut text = fence(&page.entries.iter().map(Outline::outline).collect::<String>());
    let _ = writeln!(text, "{} of {} {}.", page.entries.len(), page.total, page.part);
    if page.truncated {
        text.push_str("Older ones are only among the interactions.\n");
    }
    if !page.withheld.is_empty() {
        text.push_str("Some data is withheld from you, or masked.\n");
    }
    let mut structured = json!({"id": page.id, "total": page.total, "pending": page.pending});
    if let Some(next) = page.next {
        structured["next"] = next.to_string().into();
    }
    Answer { text, structured }
}
