//! A node that has ended when its test ends.
//!
//! The exit of a process destroys the static objects of RocksDB. A thread that still uses or closes
//! a store then aborts the process.

use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use acquaint_node::{Config, Node};
use tempfile::TempDir;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;

/// The longest time for which the threads of a server hold the node after their end.
const RELEASED_WITHIN: Duration = Duration::from_secs(20);

/// A node in a temporary directory. Dropping it shuts the node down, and closes its store.
pub(crate) struct RunningNode {
    pub(crate) node: Option<Arc<Node>>,
    /// A shutdown on the runtime of the test could not be awaited in `drop`.
    runtime: Option<Runtime>,
    pub(crate) directory: TempDir,
}

impl RunningNode {
    pub(crate) async fn open(configuration: &str) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let mut config: Config = toml::from_str(configuration).unwrap();
        config.data_dir = directory.path().to_owned();
        config.anchors_groups = 2;
        config.disk_free_bytes_min = 64 << 20;
        config.cache_bytes = 8 << 20;
        let runtime = Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
        let node = runtime.spawn(Node::open(config)).await.unwrap().unwrap();
        Self { node: Some(node), runtime: Some(runtime), directory }
    }

    /// Runs a task that ends with the node.
    pub(crate) fn spawn<F>(&self, task: F) -> JoinHandle<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        self.runtime.as_ref().unwrap().spawn(task)
    }
}

impl Drop for RunningNode {
    fn drop(&mut self) {
        let (runtime, node) = (self.runtime.take().unwrap(), self.node.take().unwrap());
        // Every part of the node holds it.
        let local = Arc::clone(&node.local);
        // A thread of a runtime cannot block on another runtime.
        thread::scope(|scope| {
            scope.spawn(move || runtime.block_on(node.shutdown()));
        });
        let begun = Instant::now();
        while Arc::strong_count(&local) > 1 && !thread::panicking() {
            assert!(begun.elapsed() < RELEASED_WITHIN, "the node is still in use after its test");
            thread::sleep(Duration::from_millis(1));
        }
    }
}
