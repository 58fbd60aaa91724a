//! The tests of the benchmarks.

mod allocator;
mod backlog;
mod change;
mod compare;
mod contender;
mod etcd;
mod failures;
mod full;
mod identity;
mod machine;
mod markdown;
mod peers;
mod postgres;
mod postgres_batch;
mod records;
mod redis;
mod results;
mod steal;
mod store;
mod subcommands;
