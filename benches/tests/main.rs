//! The tests of the benchmarks.

mod allocator;
mod backlog;
mod change;
mod command;
mod compare;
mod contender;
mod counts;
mod etcd;
mod failures;
mod filter;
mod floors;
mod identity;
mod machine;
mod markdown;
mod options;
mod peers;
mod postgres;
mod postgres_batch;
mod records;
mod redis;
mod results;
mod steal;
