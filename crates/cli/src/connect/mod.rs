//! The connection to a node: address, credentials, read options, streamed answers.

mod connection;
mod fault;
mod key;
mod read_arguments;
mod reader;
mod response_lines;

pub(crate) use connection::{Connection, DEFAULT_URL, advice, scheme, url_flag};
pub(crate) use fault::Fault;
pub(crate) use key::key;
pub(crate) use read_arguments::ReadArguments;
pub(crate) use reader::{Output, Reader, Target};
pub(crate) use response_lines::each_line;
