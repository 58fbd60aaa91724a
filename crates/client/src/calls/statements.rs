//! Statements, which the client repeats itself: a new call would be a new statement, and its grant
//! would lift an opt-out that has arrived in between.

use std::time::{Duration, Instant};

use acquaint_api::profiles::{
    ConsentPurposesBody, ConsentPurposesQuery, StatedBody, StatementRequest,
};
use backon::{BackoffBuilder, ExponentialBuilder};
use reqwest::Method;

use crate::{Client, ClientError};

/// The attempts after the first one.
const RETRIES_MAX: usize = 3;
/// The pause before the first retry; each further one doubles it.
const PAUSE_MIN: Duration = Duration::from_millis(250);
/// The longest pause, also if `Retry-After` asks for more.
const PAUSE_MAX: Duration = Duration::from_secs(20);

impl Client {
    /// Returns the consent purposes of the workspace. It fails if the one to check is unknown.
    pub async fn consent_purposes(
        &self,
        query: &ConsentPurposesQuery,
    ) -> Result<ConsentPurposesBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "consent-purposes"]).query(query)).await
    }

    /// Stores a statement about the customer with this key.
    ///
    /// It is repeated up to three times while the node is unreachable or busy. All attempts are one
    /// statement, which replaces nothing that was stated after the call began.
    pub async fn state(
        &self,
        key: &str,
        statement: &StatementRequest,
    ) -> Result<StatedBody, ClientError> {
        let call = format!("{:032x}", rand::random::<u128>());
        let began = Instant::now();
        let backoff = ExponentialBuilder::new().with_min_delay(PAUSE_MIN);
        let mut pauses = backoff.with_max_times(RETRIES_MAX).build();
        let mut retry_ms = 0;
        loop {
            let request = self
                .authorized(Method::POST, &["v1", "profiles", key, "statements"])
                .header("idempotency-key", &call)
                .header("acquaint-retry-ms", retry_ms);
            let error = match self.read(request.json(statement)).await {
                Err(error) if error.is_retryable() => error,
                answer => return answer,
            };
            let Some(pause) = pauses.next() else { return Err(error) };
            tokio::time::sleep(
                error.retry_after().map_or(pause, |own| own.clamp(pause, PAUSE_MAX)),
            )
            .await;
            retry_ms = u32::try_from(began.elapsed().as_millis()).unwrap_or(u32::MAX);
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::{BufRead, BufReader};
    use std::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn all_attempts_have_one_key_and_say_their_age() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let client = Client::new(&format!("http://{}", listener.local_addr().unwrap())).unwrap();
        // The server reads the head of each request, and hangs up.
        let server = std::thread::spawn(move || {
            let heads = listener.incoming().take(1 + RETRIES_MAX).map(|stream| {
                let lines = BufReader::new(stream.unwrap()).lines().map(Result::unwrap);
                Vec::from_iter(lines.take_while(|line| !line.is_empty()))
            });
            Vec::from_iter(heads)
        });
        let stated = client.state("user_id:ann", &StatementRequest::default()).await;
        assert!(stated.unwrap_err().is_retryable());

        let heads = server.join().unwrap();
        let values = |name: &str| {
            Vec::from_iter(heads.iter().flatten().filter_map(|line| line.strip_prefix(name)))
        };
        let keys = values("idempotency-key: ");
        assert_eq!(keys, [keys[0]; 1 + RETRIES_MAX]);
        let are_retries = values("acquaint-retry-ms: ").into_iter().map(|age| age != "0");
        assert_eq!(Vec::from_iter(are_retries), [false, true, true, true]);
    }
}
