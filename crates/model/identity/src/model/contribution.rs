//! The identity evidence of a single message, without the identifiers.
//!
//! - It is computed once, when the message is accepted, and stored with the message. Evidence that
//!   is derived again later therefore does not depend on how a newer program would read the
//!   message.
//! - The evidence of a strand is the sum of the contributions of its messages, in any order.

use serde::{Deserialize, Serialize};

use crate::model::{Day, Trust};

/// The place of a message in time: its millisecond since the Unix epoch, and its sequence in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Moment(pub i64, pub u64);

/// The contribution of one message to the evidence of its strand.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contribution {
    /// The trust class of the write key.
    pub trust: Trust,
    /// Whether the message declares its identifiers to be one person.
    pub alias: bool,
    /// Whether a link in a mail led to the message. It says who received the mail, not who typed.
    pub from_mail: bool,
    /// The day of the message.
    pub day: Day,
    /// The name in the message, as the text of a `PersonName`.
    pub first_name: Option<String>,
    /// The birth date in the message (`YYYY-MM-DD`).
    pub birth_date: Option<String>,
    /// The time of the message, if it gives a login its address or phone, as a later one can again.
    pub identified_at: Option<Moment>,
}
