//! Private mounts and networks, for tests that mount disks or cut links.
//!
//! - A thread gets namespaces of its own, which threads and processes that it starts later share.
//!   The kernel removes the namespaces with the last of them, also after `kill -9`, so there is
//!   nothing to clean up.
//! - This needs Linux and root. Without them the test is skipped with a reason.

use std::future::Future;
use std::path::Path;
use std::process::{Command, Stdio};

use acquaint_power_loss::private_mounts;
use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};

use crate::skip;

/// The folder in which `ip` registers network namespaces.
const NAMES: &str = "/run";

/// The resources that a test needs for itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Isolation {
    /// Private mounts, for disks whose power is cut.
    Mounts,
    /// Private mounts and a private network, for network partitions.
    Network,
}

/// Runs a test in namespaces of its own, or skips it with a reason.
pub fn isolated<T>(name: &str, own: Isolation, test: impl Future<Output = T>) -> Option<T> {
    if let Err(reason) = isolate(own) {
        skip(name, &reason);
        return None;
    }
    // The threads of the runtime inherit the namespaces of this thread.
    let mut runtime = tokio::runtime::Builder::new_multi_thread();
    let runtime = runtime.worker_threads(2).enable_all().build();
    Some(runtime.expect("a runtime can be made").block_on(test))
}

fn isolate(own: Isolation) -> Result<(), String> {
    if !Path::new("/dev/fuse").exists() {
        return Err("there is no /dev/fuse".to_owned());
    }
    if own == Isolation::Network {
        find(&["ip", "-V"])?;
        find(&["nft", "--version"])?;
    }
    private_mounts().map_err(|error| format!("cannot make mounts private: {error}"))?;
    if own == Isolation::Network {
        unshare(CloneFlags::CLONE_NEWNET)
            .map_err(|error| format!("cannot make a network namespace: {error}"))?;
        mount(Some("tmpfs"), NAMES, Some("tmpfs"), MsFlags::empty(), None::<&str>)
            .map_err(|error| format!("cannot make {NAMES} private: {error}"))?;
        find(&["ip", "link", "set", "lo", "up"])?;
    }
    Ok(())
}

fn find(command: &[&str]) -> Result<(), String> {
    let mut run = Command::new(command[0]);
    let status = run.args(&command[1..]).stdout(Stdio::null()).status();
    match status {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(format!("{}: {status}", command.join(" "))),
        Err(error) => Err(format!("cannot run {}: {error}", command[0])),
    }
}
