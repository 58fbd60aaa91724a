//! The places of exports, and of requests that wait for changes.
//!
//! An export can take hours, and a slow client can hold it for as long. So the last free place is
//! only for a workspace that has no export. A client that stops reading loses its place.

use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acquaint_node::Error;
use futures::{Stream, StreamExt, stream};
use tokio::sync::mpsc::{Sender, channel};
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;

use crate::clients::lock;

/// The exports that are running, each with the number of its workspace.
#[derive(Debug)]
pub(crate) struct Exports {
    max: usize,
    stall_max: Duration,
    running: Mutex<Vec<u32>>,
}

/// The place of an export, until it is dropped.
#[derive(Debug)]
pub(crate) struct Place {
    exports: Arc<Exports>,
    workspace: u32,
}

impl Exports {
    /// Up to `max` places. A stream keeps one for `stall_max` without a read.
    pub(crate) fn new(max: usize, stall_max: Duration) -> Arc<Self> {
        Arc::new(Self { max: max.max(1), stall_max, running: Mutex::default() })
    }

    /// Takes a place, if there is one for this workspace.
    pub(crate) fn begin(self: &Arc<Self>, workspace: u32) -> Option<Place> {
        let mut running = lock(&self.running);
        let reserved = usize::from(self.max > 1 && running.contains(&workspace));
        if running.len() + reserved >= self.max {
            return None;
        }
        running.push(workspace);
        Some(Place { exports: Arc::clone(self), workspace })
    }
}

impl Place {
    /// Keeps the place until a stream ends, or until its client disconnects or stops reading. A
    /// client that reads again afterwards gets an error, so it takes no part for the whole.
    pub(crate) fn hold<T: Send + 'static>(
        self,
        source: impl Stream<Item = Result<T, Error>> + Send + 'static,
    ) -> impl Stream<Item = Result<T, Error>> + Send + 'static {
        let (sender, mut receiver) = channel(1);
        // The server does not poll a body whose client reads nothing, so a task watches the time.
        let task = AbortOnDropHandle::new(tokio::spawn(self.forward(source, sender)));
        let end = stream::once(task).filter_map(async |ended| match ended {
            Ok(forwarded) => forwarded.err().map(Err),
            Err(error) => Some(Err(Error::Inconsistent(format!("a stream has ended: {error}")))),
        });
        stream::poll_fn(move |context| receiver.poll_recv(context)).chain(end)
    }

    async fn forward<T>(
        self,
        source: impl Stream<Item = Result<T, Error>>,
        sender: Sender<Result<T, Error>>,
    ) -> Result<(), Error> {
        let mut source = pin!(source);
        while let Ok(room) = timeout(self.exports.stall_max, sender.reserve()).await {
            let Ok(room) = room else { return Ok(()) };
            let Some(item) = source.next().await else { return Ok(()) };
            room.send(Ok(item?));
        }
        Err(Error::Unavailable { message: "the receiver stopped reading the stream".to_owned() })
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut running = lock(&self.exports.running);
        if let Some(index) = running.iter().position(|workspace| *workspace == self.workspace) {
            running.swap_remove(index);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STALL: Duration = Duration::from_millis(20);

    #[tokio::test]
    async fn a_stream_that_is_not_read_loses_its_place_and_ends_with_an_error() {
        let exports = Exports::new(1, STALL);
        let place = exports.begin(1).expect("a free place");
        let unread = place.hold(stream::repeat_with(|| Ok(7)));
        assert!(exports.begin(1).is_none());
        while exports.begin(1).is_none() {
            tokio::time::sleep(STALL).await;
        }
        let items: Vec<_> = unread.map(Result::ok).collect().await;
        assert_eq!(items, [Some(7), None]);
    }

    #[tokio::test]
    async fn a_slow_source_is_no_stalled_reader() {
        let place = Exports::new(1, STALL).begin(1).expect("a free place");
        let slow = stream::iter(0..3).then(async |item| {
            tokio::time::sleep(2 * STALL).await;
            Ok(item)
        });
        let items: Vec<_> = place.hold(slow).map(Result::ok).collect().await;
        assert_eq!(items, [Some(0), Some(1), Some(2)]);
    }

    #[test]
    fn the_last_place_is_for_another_workspace() {
        let exports = Exports::new(4, STALL);
        let (loud, other) = (1, 2);
        let mut held: Vec<_> = (0..9).map_while(|_| exports.begin(loud)).collect();
        assert_eq!(held.len(), 3);
        let place = exports.begin(other);
        assert!(place.is_some() && exports.begin(other).is_none());
        held.pop();
        drop(place);
        assert!(exports.begin(loud).is_some());
        let one = Exports::new(1, STALL);
        let place = one.begin(loud);
        assert!(place.is_some() && one.begin(other).is_none());
    }
}
