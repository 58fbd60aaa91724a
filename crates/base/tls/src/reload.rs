//! A value that is made from files, and made again when their content changes.
//!
//! - The content is compared, not the time of the change: secrets that are mounted into a container
//!   change through symbolic links.
//! - While the new files do not fit together, as between the writes of a certificate and its key,
//!   the previous value stays in use. Each reason is logged once.

use std::sync::{Arc, Weak};
use std::time::Duration;

use arc_swap::ArcSwap;

use crate::Error;
use crate::files::{Contents, Credentials, TlsFiles};

/// The interval between two comparisons of the files.
const INTERVAL: Duration = Duration::from_secs(10);

type Make<T> = Box<dyn Fn(&TlsFiles, Credentials) -> Result<T, Error> + Send + Sync>;

/// The current value.
pub(crate) struct Reloaded<T> {
    files: TlsFiles,
    make: Make<T>,
    current: ArcSwap<Version<T>>,
}

struct Version<T> {
    contents: Contents,
    value: Arc<T>,
}

impl<T: Send + Sync + 'static> Reloaded<T> {
    /// Reads the files, and again for as long as the value is in use. Call it within a runtime.
    pub(crate) fn open(
        files: &TlsFiles,
        make: impl Fn(&TlsFiles, Credentials) -> Result<T, Error> + Send + Sync + 'static,
    ) -> Result<Arc<Self>, Error> {
        let contents = files.read()?;
        let value = Arc::new(make(files, files.parse(&contents)?)?);
        let reloaded = Arc::new(Self {
            files: files.clone(),
            make: Box::new(make),
            current: ArcSwap::from_pointee(Version { contents, value }),
        });
        tokio::spawn(watch(Arc::downgrade(&reloaded)));
        Ok(reloaded)
    }

    pub(crate) fn get(&self) -> Arc<T> {
        self.current.load().value.clone()
    }

    /// Makes the value again if a file has changed. Returns whether one has.
    pub(crate) fn reload(&self) -> Result<bool, Error> {
        let contents = self.files.read()?;
        if contents == self.current.load().contents {
            return Ok(false);
        }
        let value = Arc::new((self.make)(&self.files, self.files.parse(&contents)?)?);
        self.current.store(Arc::new(Version { contents, value }));
        Ok(true)
    }
}

async fn watch<T: Send + Sync + 'static>(reloaded: Weak<Reloaded<T>>) {
    let mut logged = String::new();
    loop {
        tokio::time::sleep(INTERVAL).await;
        let Some(reloaded) = reloaded.upgrade() else {
            return;
        };
        let certificate = reloaded.files.certificate.display().to_string();
        // The files may be on a slow file system.
        let outcome = tokio::task::spawn_blocking(move || reloaded.reload()).await;
        let problem = match outcome {
            Ok(Ok(true)) => {
                tracing::info!(certificate, "the changed certificate is in use");
                String::new()
            }
            Ok(Ok(false)) => String::new(),
            Ok(Err(error)) => error.to_string(),
            Err(error) => error.to_string(),
        };
        if !problem.is_empty() && problem != logged {
            tracing::error!(
                problem,
                certificate,
                "cannot use the changed files: the previous certificate stays in use"
            );
        }
        logged = problem;
    }
}
