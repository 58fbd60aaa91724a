//! The repetition of calls while a node is busy, or their outcome is unknown.

use std::time::Duration;

use acquaint_api::ServiceError;
use acquaint_client::ClientError;
use backon::{BackoffBuilder, ExponentialBuilder};

/// The first delay of a retry; each further one doubles it.
const BACK_OFF_MIN: Duration = Duration::from_millis(250);
const BACK_OFF_MAX: Duration = Duration::from_secs(10);
/// The longest delay that a node can request.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(60);

/// Repeats a call while its outcome is unknown. Returns the number of retries, too.
pub async fn with_retries<T, Call: Future<Output = Result<T, ClientError>>>(
    retries_max: u32,
    // With `AsyncFn`, the compiler cannot prove that the future of an import is `Send`.
    call: impl Fn() -> Call,
) -> Result<(T, u64), ClientError> {
    repeat(retries_max, call, |error| error.is_retryable().then(|| error.retry_after())).await
}

/// The same for a call of any service.
pub(crate) async fn with_service_retries<T, Call: Future<Output = Result<T, ServiceError>>>(
    retries_max: u32,
    call: impl Fn() -> Call,
) -> Result<T, ServiceError> {
    let delay = |error: &ServiceError| error.is_retryable().then(|| error.retry_after());
    Ok(repeat(retries_max, call, delay).await?.0)
}

/// `delay` has none for a final error, and else the one that the node requests.
async fn repeat<T, E, Call: Future<Output = Result<T, E>>>(
    retries_max: u32,
    call: impl Fn() -> Call,
    delay: fn(&E) -> Option<Option<Duration>>,
) -> Result<(T, u64), E> {
    let mut retries = 0;
    loop {
        let wait = match call().await {
            Ok(response) => return Ok((response, retries.into())),
            Err(error) => match delay(&error).filter(|_| retries < retries_max) {
                Some(requested) => back_off(retries, requested),
                None => return Err(error),
            },
        };
        retries += 1;
        tokio::time::sleep(wait).await;
    }
}

/// The delay before a retry: the one that the node requests, or an exponential back-off.
fn back_off(retries: u32, requested: Option<Duration>) -> Duration {
    let mut pauses = ExponentialBuilder::new()
        .with_min_delay(BACK_OFF_MIN)
        .with_max_delay(BACK_OFF_MAX)
        .without_max_times()
        .build();
    match requested {
        Some(requested) => requested.clamp(BACK_OFF_MIN, RETRY_AFTER_MAX),
        None => pauses.nth(retries as usize).unwrap_or(BACK_OFF_MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_grow_and_are_bounded() {
        assert_eq!(back_off(0, None), Duration::from_millis(250));
        assert_eq!(back_off(2, None), Duration::from_secs(1));
        assert_eq!(back_off(60, None), BACK_OFF_MAX);
        assert_eq!(back_off(0, Some(Duration::from_secs(5))), Duration::from_secs(5));
        assert_eq!(back_off(0, Some(Duration::from_secs(500))), RETRY_AFTER_MAX);
    }
}
