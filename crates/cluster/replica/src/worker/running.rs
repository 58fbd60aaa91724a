//! A worker at work: its task, its status, and the way to stop it.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::now;
use acquaint_api::cluster::{WorkerBody, WorkerErrorBody, WorkerState};
use acquaint_consensus::runtime::Runtime;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use backon::{BackoffBuilder, ExponentialBuilder};
use futures::future::select;
use parking_lot::Mutex;
use prometheus::IntCounter;
use tokio::sync::watch;

use super::{Progress, Worker};
use crate::metrics::Metrics;

/// The longest pause between two attempts.
const BACKOFF_MAX: Duration = Duration::from_secs(1);
/// The pause after work has met damaged data. Only a change that makes the row needless helps.
const DAMAGE_PAUSE: Duration = Duration::from_secs(60);

/// A running worker. It stops on request, or when this is dropped.
pub struct RunningWorker<R: Runtime> {
    status: Arc<Status>,
    stop: watch::Sender<bool>,
    task: Mutex<Option<R::JoinHandle<()>>>,
}

impl<R: Runtime> RunningWorker<R> {
    /// Starts a worker.
    pub fn start<W: Worker>(worker: W, metrics: &Metrics) -> Self {
        let name = worker.name();
        let status = Arc::new(Status {
            errors: metrics.worker_errors.with_label_values(&[name.as_str()]),
            name,
            current: Mutex::new(Current {
                state: WorkerState::Working,
                since: now(),
                last_error: None,
            }),
        });
        let (stop, mut stopped) = watch::channel(false);
        let own = Arc::clone(&status);
        let task = R::spawn(async move {
            {
                // An error means that the handle is gone, which is a stop too.
                let stopped = pin!(stopped.wait_for(|stopped| *stopped));
                let repeated = pin!(repeat::<R, W>(worker, &own));
                select(stopped, repeated).await;
            }
            own.enter(WorkerState::Stopped);
        });
        Self { status, stop, task: Mutex::new(Some(task)) }
    }

    /// Stops the worker and waits for its end.
    pub async fn stop(&self) {
        self.stop.send_replace(true);
        let task = self.task.lock().take();
        if let Some(task) = task {
            // An error means that the worker panicked. It has ended then too.
            let _ = task.await;
        }
    }

    /// The status of the worker.
    pub fn status(&self) -> WorkerBody {
        let Current { state, since, last_error } = self.status.current.lock().clone();
        WorkerBody {
            name: self.status.name.clone(),
            state,
            since: since.to_string(),
            errors: self.status.errors.get(),
            last_error,
        }
    }
}

impl<R: Runtime> Drop for RunningWorker<R> {
    fn drop(&mut self) {
        self.stop.send_replace(true);
    }
}

/// The status that the task and its handle share.
struct Status {
    name: String,
    errors: IntCounter,
    current: Mutex<Current>,
}

#[derive(Clone)]
struct Current {
    state: WorkerState,
    /// The time at which the worker entered this state.
    since: Timestamp,
    last_error: Option<WorkerErrorBody>,
}

impl Status {
    fn enter(&self, state: WorkerState) {
        let mut current = self.current.lock();
        if current.state != state {
            current.state = state;
            current.since = now();
        }
    }

    fn failed(&self, error: &Error) {
        self.errors.inc();
        let error = WorkerErrorBody { message: error.to_string(), time: now().to_string() };
        self.current.lock().last_error = Some(error);
    }
}

/// Repeats the work until it is finished.
async fn repeat<R: Runtime, W: Worker>(mut worker: W, status: &Status) {
    let backoff = ExponentialBuilder::new()
        .with_min_delay(W::BACKOFF_MIN)
        .with_max_delay(BACKOFF_MAX.max(W::BACKOFF_MIN))
        .without_max_times();
    let mut pauses = backoff.build();
    let mut is_logged = false;
    loop {
        let state = match worker.work().await {
            Ok(Progress::More) => None,
            Ok(Progress::Idle) => Some(WorkerState::Idle),
            Ok(Progress::Standby) => Some(WorkerState::Standby),
            Ok(Progress::Finished) => return,
            unsuccessful => {
                let is_damage = unsuccessful.as_ref().is_err_and(Error::is_damage);
                if let Err(error) = unsuccessful {
                    status.failed(&error);
                    if !is_logged {
                        worker.log(&error);
                    }
                    is_logged = true;
                }
                status.enter(WorkerState::Retrying);
                let pause = pauses.next().unwrap_or(BACKOFF_MAX);
                R::sleep(if is_damage { DAMAGE_PAUSE } else { pause }).await;
                continue;
            }
        };
        pauses = backoff.build();
        is_logged = false;
        if let Some(state) = state {
            status.enter(state);
            worker.wait().await;
        }
        status.enter(WorkerState::Working);
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::sync::atomic::{AtomicU32, Ordering};
    use std::time::Instant;

    use acquaint_consensus::TokioRuntime;

    use super::*;

    const FAILURES: u32 = 5;

    /// Fails five times, succeeds once, and then waits until it is stopped.
    struct Flaky(Arc<AtomicU32>);

    impl Worker for Flaky {
        fn name(&self) -> String {
            "flaky".to_owned()
        }

        async fn work(&mut self) -> Result<Progress, Error> {
            match self.0.fetch_add(1, Ordering::Relaxed) {
                attempt if attempt < FAILURES => {
                    Err(Error::Inconsistent(format!("attempt {attempt}")))
                }
                _ => Ok(Progress::Idle),
            }
        }

        async fn wait(&mut self) {
            std::future::pending().await
        }
    }

    async fn reaches(worker: &RunningWorker<TokioRuntime>, state: WorkerState) -> WorkerBody {
        loop {
            let status = worker.status();
            if status.state == state {
                return status;
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }

    #[tokio::test]
    async fn a_failed_worker_is_tried_again_and_stops_on_request() {
        let (attempts, metrics) = (Arc::new(AtomicU32::new(0)), Metrics::new().unwrap());
        let started = Instant::now();
        let worker = RunningWorker::<TokioRuntime>::start(Flaky(Arc::clone(&attempts)), &metrics);
        let failed = reaches(&worker, WorkerState::Retrying).await;
        assert!(failed.last_error.unwrap().message.contains("attempt"));

        let idle = reaches(&worker, WorkerState::Idle).await;
        // 10 + 20 + 40 + 80 + 160 ms.
        assert!(started.elapsed() >= Duration::from_millis(310));
        assert_eq!(attempts.load(Ordering::Relaxed), FAILURES + 1);
        assert_eq!((idle.name.as_str(), idle.errors), ("flaky", u64::from(FAILURES)));
        // The error stays visible after the recovery.
        assert!(idle.last_error.unwrap().message.contains("attempt 4"));
        assert_eq!(metrics.worker_errors.with_label_values(&["flaky"]).get(), 5);

        tokio::time::timeout(Duration::from_secs(5), worker.stop()).await.unwrap();
        assert_eq!(worker.status().state, WorkerState::Stopped);
    }

    /// Meets damaged data at each attempt.
    struct Damaged;

    impl Worker for Damaged {
        fn name(&self) -> String {
            "damaged".to_owned()
        }

        async fn work(&mut self) -> Result<Progress, Error> {
            let (path, message) = ("data".into(), "wrong checksum".to_owned());
            Err(acquaint_storage::Error::Corrupt { path, message }.into())
        }

        async fn wait(&mut self) {}
    }

    #[tokio::test]
    async fn a_worker_does_not_spin_on_damaged_data() {
        let worker = RunningWorker::<TokioRuntime>::start(Damaged, &Metrics::new().unwrap());
        reaches(&worker, WorkerState::Retrying).await;
        tokio::time::sleep(Damaged::BACKOFF_MIN * 10).await;
        let status = worker.status();
        assert_eq!(status.errors, 1);
        assert!(status.last_error.unwrap().message.contains("replace a member"));
    }

    #[tokio::test]
    async fn a_dropped_handle_stops_its_worker() {
        let attempts = Arc::new(AtomicU32::new(FAILURES));
        let worker = RunningWorker::<TokioRuntime>::start(
            Flaky(Arc::clone(&attempts)),
            &Metrics::new().unwrap(),
        );
        reaches(&worker, WorkerState::Idle).await;
        drop(worker);
        let ended = async {
            // The worker holds the other reference.
            while Arc::strong_count(&attempts) > 1 {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        tokio::time::timeout(Duration::from_secs(5), ended).await.unwrap();
    }
}
