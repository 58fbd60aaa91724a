//! Reads the public keys of the OAuth issuer: on every node, each for itself.

use std::sync::Arc;
use std::time::Duration;

use acquaint_error::Error;
use acquaint_oauth::Issuer;
use acquaint_replica::{Progress, Worker};

/// The shortest pause between two reads. Anyone can send tokens with unknown keys.
const PAUSE_MIN: Duration = Duration::from_secs(5);
/// The longest pause, after which a withdrawn key is no longer accepted.
const PAUSE_MAX: Duration = Duration::from_secs(300);

/// The worker that reads the keys.
pub(crate) struct IssuerKeys(pub(crate) Arc<Issuer>);

impl Worker for IssuerKeys {
    const BACKOFF_MIN: Duration = Duration::from_secs(1);

    fn name(&self) -> String {
        "issuer-keys".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let read = self.0.read_keys().await;
        read.map_err(|error| Error::Configuration(format!("oauth.issuer: {error}")))?;
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(PAUSE_MIN).await;
        // The keys are read again in both cases.
        let _ = tokio::time::timeout(PAUSE_MAX - PAUSE_MIN, self.0.unknown_key()).await;
    }
}
