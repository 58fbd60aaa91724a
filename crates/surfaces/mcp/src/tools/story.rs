//! The orders, matters and conversations that `customer_timeline` shows.

use std::fmt::Write;

use acquaint_api::story::StoryQuery;
use acquaint_api::{Service, ServiceError};
use acquaint_context::{Calendar, Outline, StoryPage, claims_text, fence, tally_text};
use jiff::Timestamp;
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
    service: &dyn Service,
    key: &str,
    shown: Shown,
    query: &StoryQuery,
    now: Timestamp,
) -> Result<Option<Answer>, ServiceError> {
    Ok(match shown {
        Shown::Interactions => None,
        Shown::Orders => Some(answer(StoryPage::from(service.orders(key, query).await?), now)),
        Shown::Matters => Some(answer(StoryPage::from(service.matters(key, query).await?), now)),
        Shown::Conversations => {
            Some(answer(StoryPage::from(service.conversations(key, query).await?), now))
        }
    })
}

fn answer<Entry: Outline>(page: StoryPage<Entry>, now: Timestamp) -> Answer {
    let calendar = Calendar::new(now, page.time_zone.as_deref());
    let mut text =
        fence(&page.entries.iter().map(|one| one.outline_in(&calendar)).collect::<String>());
    let _ = writeln!(text, "{} of {} {}.", page.entries.len(), page.total, page.part);
    if let Some(tally) = &page.tally {
        // The tally of a story has no name that a customer could choose.
        let _ = writeln!(text, "In all pages: {}.", tally_text(tally));
    }
    let _ = writeln!(text, "Today is {}.", calendar.today());
    if page.truncated {
        text.push_str("Older ones are only among the interactions.\n");
    }
    if let Some(warning) = claims_text(page.own_messages_only, &page.claims) {
        let _ = writeln!(text, "Note that {warning}.");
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
