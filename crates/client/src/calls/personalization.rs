//! Preferences, and the changes by which a copy of them stays current.

use std::time::Duration;

use acquaint_api::changes::{ChangesBody, ChangesQuery};
use acquaint_api::profiles::{PreferencesBody, PreferencesQuery};
use acquaint_api::{ErrorCode, ReadOptions};
use futures::Stream;
use reqwest::Method;

use crate::client::parameters;
use crate::{Client, ClientError};

/// The wait of each request of a follower, unless its query has one.
const FOLLOW_WAIT_SECONDS: u64 = 15;
/// The pause after an empty page that is not the end, while the node catches up.
const BEHIND_PAUSE: Duration = Duration::from_millis(100);

impl Client {
    /// Returns the preferences and consents of a customer. Those of an unknown one are empty.
    pub async fn preferences(
        &self,
        key: &str,
        query: &PreferencesQuery,
    ) -> Result<PreferencesBody, ClientError> {
        let computed = query.computed.as_ref().map(|names| match names.is_empty() {
            true => "true".to_owned(),
            false => names.join(","),
        });
        let given = [
            ("topic", query.topic.clone()),
            ("scope", query.scope.clone()),
            ("segments", query.segments.then(|| "true".to_owned())),
            ("computed", computed),
        ];
        let call = self.authorized(Method::GET, &["v1", "profiles", key, "preferences"]);
        let proof = query.proof.then_some(true).or(query.at.proof);
        let at = ReadOptions { proof, ..query.at.clone() };
        match self.read(call.query(&given).query(&parameters(&at))).await {
            Err(error) if error.code() == Some(ErrorCode::ProfileNotFound) => Ok(empty(query)),
            result => result,
        }
    }

    /// Returns a page of the changes of customers, with the derived sections of the query.
    pub async fn changes(&self, query: &ChangesQuery) -> Result<ChangesBody, ClientError> {
        let sections = Vec::from_iter(query.derived.names()).join(",");
        let given = [
            ("derived", Some(sections).filter(|names| !names.is_empty())),
            ("cursor", query.cursor.as_ref().map(ToString::to_string)),
            ("limit", query.limit.map(|limit| limit.to_string())),
            ("wait", (query.wait_seconds > 0).then(|| query.wait_seconds.to_string())),
        ];
        let call = self.authorized(Method::GET, &["v1", "changes"]);
        self.read(call.query(&given).query(&parameters(&query.at))).await
    }

    /// Returns page after page of changes, also empty ones. The stream ends after its first error:
    /// begin another with the cursor of the last page.
    pub fn follow_changes(
        &self,
        mut query: ChangesQuery,
    ) -> impl Stream<Item = Result<ChangesBody, ClientError>> + use<> {
        if query.wait_seconds == 0 {
            query.wait_seconds = FOLLOW_WAIT_SECONDS;
        }
        futures::stream::try_unfold((self.clone(), query), |(client, mut query)| async move {
            let page = client.changes(&query).await?;
            if page.more && page.changes.is_empty() {
                tokio::time::sleep(BEHIND_PAUSE).await;
            }
            query.cursor = Some(page.cursor.clone());
            Ok(Some((page, (client, query))))
        })
    }
}

/// The answer to a query for a customer without any data.
pub(crate) fn empty(query: &PreferencesQuery) -> PreferencesBody {
    let segments = query.segments.then(Vec::new);
    let computed = query.computed.as_ref().map(|_| Default::default());
    PreferencesBody { segments, computed, ..PreferencesBody::default() }
}
