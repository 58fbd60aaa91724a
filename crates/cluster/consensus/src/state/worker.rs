//! Blocking work of one group, in call order, on a thread with a lower priority.

use std::io;
use std::sync::mpsc;
use std::thread;

use acquaint_priority::Priority;

use crate::error::Error;
use crate::failure::or_panic;
use crate::options::Threading;
use crate::runtime::{Oneshot, OneshotSender, Runtime};

/// Runs work that may block, on the runtime's blocking threads or directly.
pub(crate) async fn blocking<R, T>(
    threading: Threading,
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error>
where
    R: Runtime,
    T: Send + 'static,
{
    match threading {
        Threading::Inline => work(),
        Threading::Threads => R::spawn_blocking(work).await.map_err(Error::Thread)?,
    }
}

type Job = Box<dyn FnOnce() + Send>;

/// Runs closures one after the other, on its own thread or directly.
///
/// The thread ends after its last job once the worker is dropped. A job that
/// panics gives its caller an error with the message.
pub(crate) struct Worker {
    jobs: Option<mpsc::Sender<Job>>,
}

impl Worker {
    pub(crate) fn start(threading: Threading, name: String) -> io::Result<Self> {
        if threading == Threading::Inline {
            return Ok(Worker { jobs: None });
        }
        let (jobs, queue) = mpsc::channel::<Job>();
        thread::Builder::new().name(name).spawn(move || {
            Priority::Bulk.lower_this_thread();
            queue.into_iter().for_each(|job| job());
        })?;
        Ok(Worker { jobs: Some(jobs) })
    }

    /// Runs `work` after all earlier jobs, and waits for its result.
    pub(crate) async fn run<R, T>(&self, work: impl FnOnce() -> T + Send + 'static) -> io::Result<T>
    where
        R: Runtime,
        T: Send + 'static,
    {
        let work = move || or_panic(work).map_err(io::Error::other);
        let Some(jobs) = &self.jobs else {
            return work();
        };
        let (sender, receiver) = <R::Oneshot as Oneshot>::channel();
        let job = Box::new(move || {
            // The caller may be gone after a shutdown.
            let _ = sender.send(work());
        });
        let gone = || io::Error::other("the thread of the group has ended");
        jobs.send(job).map_err(|_| gone())?;
        receiver.await.map_err(|_| gone())?
    }
}
