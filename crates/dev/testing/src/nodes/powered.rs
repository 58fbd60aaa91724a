//! A server on a disk whose power can be cut.

use std::time::{Duration, Instant};

use acquaint_power_loss::{Disk, DiskOptions};

use super::{Host, Server, ServerOptions};

/// A server, and the disk that holds its data directory.
#[derive(Debug)]
pub struct PoweredServer {
    /// The first field, because it is dropped first: the server's directory cannot be removed while
    /// the disk is mounted in it.
    pub disk: Disk,
    /// The server.
    pub server: Server,
}

impl PoweredServer {
    /// Creates an empty disk, a directory and the configuration. Does not start the server.
    pub fn prepare(host: Host, options: &ServerOptions, disk: &DiskOptions) -> Self {
        let server = Server::prepare_at(host, options);
        std::fs::create_dir(server.data_dir()).expect("a directory can be made");
        let disk = Disk::mount(&server.data_dir(), disk).expect("a disk can be mounted");
        Self { disk, server }
    }

    /// Cuts the power and kills the process. The next start finds the data that survived.
    pub fn power_off(&mut self) {
        self.disk.power_off();
        self.server.kill_nine();
        self.disk.power_on();
    }

    /// Waits until the disk has cut its power after the number of calls that it was given, at most
    /// for `time`.
    pub async fn power_is_off_within(&self, time: Duration) {
        let begun = Instant::now();
        while !self.disk.is_off() && begun.elapsed() < time {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}
