//! Pages with the count and the sums of all their matches.

use acquaint_api::profiles::{RecallQuery, TimelinePage};
use acquaint_api::story::{
    ConversationsPage, MattersPage, OrdersPage, Period, StoryQuery, Tallied,
};
use reqwest::RequestBuilder;

use crate::{Client, ClientError};

impl Client {
    /// Returns the page of [`recall`](Self::recall) with the tally of all matches.
    pub async fn tallied_timeline(
        &self,
        key: &str,
        query: &RecallQuery,
    ) -> Result<Tallied<TimelinePage>, ClientError> {
        let given = [("q", query.q.as_deref()), ("tally", Some("true"))];
        self.read(self.timeline_request(key, &query.timeline).query(&given)).await
    }

    /// Returns a page of the orders that were placed in a period, with their tally.
    pub async fn tallied_orders(
        &self,
        key: &str,
        query: &StoryQuery,
        period: &Period,
    ) -> Result<Tallied<OrdersPage>, ClientError> {
        self.read(tallied(self.story_request(key, "orders", query), period)).await
    }

    /// Returns a page of the matters that were opened in a period, with their tally.
    pub async fn tallied_matters(
        &self,
        key: &str,
        query: &StoryQuery,
        period: &Period,
    ) -> Result<Tallied<MattersPage>, ClientError> {
        self.read(tallied(self.story_request(key, "matters", query), period)).await
    }

    /// Returns a page of the conversations that began in a period, with their tally.
    pub async fn tallied_conversations(
        &self,
        key: &str,
        query: &StoryQuery,
        period: &Period,
    ) -> Result<Tallied<ConversationsPage>, ClientError> {
        self.read(tallied(self.story_request(key, "conversations", query), period)).await
    }
}

fn tallied(request: RequestBuilder, Period { from, to }: &Period) -> RequestBuilder {
    request.query(&[("from", from.as_deref()), ("to", to.as_deref()), ("tally", Some("true"))])
}
