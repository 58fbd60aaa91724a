//! The processor time of idle nodes.

use std::time::{Duration, Instant};

use acquaint_testing::{Server, processor_time};

use crate::results::row::Row;
use crate::servers::nodes;

/// The time for all work that follows a start.
const QUIET_AFTER: Duration = Duration::from_secs(10);
/// Enough for the workers that run every few seconds.
const TIME_MIN: Duration = Duration::from_secs(10);

pub(super) async fn measure(time: Duration) -> Row {
    let alone = nodes::alone().await;
    let three = nodes::three().await;
    let time = time.max(TIME_MIN);
    tokio::time::sleep(QUIET_AFTER).await;
    let servers: Vec<&Server> = std::iter::once(&alone).chain(&three).collect();
    let time_of = |server: &Server| processor_time(server.pid()).expect("the node runs on Linux");
    let taken = || servers.iter().map(|server| time_of(server).as_secs_f64());
    let (begun, before): (_, Vec<f64>) = (Instant::now(), taken().collect());
    tokio::time::sleep(time).await;
    let passed = begun.elapsed().as_secs_f64();
    let shares = taken().zip(before).map(|(now, then)| (now - then) / passed);
    let shares: Vec<f64> = shares.map(|share| share * 100.0).collect();
    let [alone, three @ ..] = &shares[..] else { unreachable!("four nodes were measured") };
    Row::new("idle", "three idle nodes together", "% of a core", three.iter().sum())
        .beside("one node alone", *alone)
}
