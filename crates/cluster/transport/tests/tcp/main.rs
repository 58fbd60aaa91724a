//! Tests of the TCP transport between nodes on loopback, one property per file.

#![allow(clippy::unwrap_used)]

mod admission;
mod back_pressure;
mod damage;
mod deadlines;
mod echo;
mod full;
mod large;
mod logs;
mod nodes;
mod order;
mod panics;
mod peers;
mod reconnect;
mod refusals;
mod shutdown;
mod silence;
mod tls;
mod wire;
