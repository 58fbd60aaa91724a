//! Raw mail as the messages of conversations, for imports and connectors.
//!
//! [`Mail::parse`] reads the headers and the sender's own words. [`Mail::messages`] finds the side
//! and the customers from the addresses of the [`Company`], or gives the reason to [`Skip`] it.
//!
//! - Anybody can write any `From`. A message therefore has at most one address and no name as a
//!   trait, so it cannot join two customers.
//! - What a machine has sent is neither a request nor a reply.
//! - The crate has no IO and no clock.

mod charset;
mod company;
mod content;
mod footers;
#[cfg(test)]
mod fuzz;
mod mail;
mod message;
mod opt_out;
mod plain;
mod quotes;
mod reply_address;
mod skip;
#[cfg(test)]
mod tests;

pub use company::{Company, is_at_provider};
pub use mail::Mail;
pub use message::names_customer;
pub use skip::Skip;

/// An input that cannot be read. The text has no content of a mail.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The bytes are no mail, or it has no sender.
    #[error("cannot read the mail: it has no `From` with an address")]
    NoSender,
    /// The headers are too long.
    #[error("size of the mail's headers exceeds limit {} bytes", content::HEADERS_BYTES_MAX)]
    LongHeaders,
    /// The list of the company's addresses is empty.
    #[error("missing company: expected its addresses or domains")]
    NoCompany,
    /// An entry of that list is invalid.
    #[error("invalid company `{0}`: expected an address, or a domain such as shop.example")]
    InvalidCompany(String),
}
