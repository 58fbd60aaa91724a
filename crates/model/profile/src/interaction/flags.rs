//! Flags that ingest sets on unusual messages.

use std::fmt;
use std::ops::{BitOr, BitOrAssign};

use serde::{Deserialize, Serialize};

/// A set of flags. The bits are frozen.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct Flags(pub u32);

impl Flags {
    /// No flag.
    pub const NONE: Flags = Flags(0);
    /// The time was after receipt and was replaced by the time of receipt.
    pub const TIME_CLAMPED: Flags = Flags(1);
    /// The message had no id. Its id is a hash of the message.
    pub const ID_DERIVED: Flags = Flags(2);
    /// The anchor has the same message id with other identifiers.
    pub const ID_REUSED: Flags = Flags(4);
    /// An identifier was a placeholder or malformed and was treated as missing.
    pub const PLACEHOLDER_DROPPED: Flags = Flags(8);
    /// The message had an identity hash that does not prove its login.
    pub const IDENTITY_UNVERIFIED: Flags = Flags(64);
    /// The message is an order or refund, and its source is in the workspace's list of order
    /// sources. Without such a list, it is an imported order.
    pub const ORDER_SOURCE: Flags = Flags(16);
    /// The message is an order or refund, and its source is missing in this list.
    pub const NO_ORDER_SOURCE: Flags = Flags(32);

    /// A time could not be read and was ignored.
    pub const TIME_DROPPED: Flags = Flags(128);
    /// A value was not valid JSON and was removed or repaired.
    pub const VALUE_DROPPED: Flags = Flags(256);
    /// A fact of the message is invalid and is not in the profile.
    pub const FACT_NOT_TAKEN: Flags = Flags(512);
    /// The time was moved by the difference between the clocks of sender and node.
    pub const TIME_CORRECTED: Flags = Flags(1024);
    /// The message may be older than its time, so its grants lift no refusal.
    pub const TIME_DOUBTFUL: Flags = Flags(2048);
    /// The statements of the source are revoked. Only the refusals of the message count.
    pub const REVOKED: Flags = Flags(4096);
    /// Retention has reduced the message to its statements and identifiers.
    pub const REDUCED: Flags = Flags(8192);
    /// The context has an [`Annotation`](crate::Annotation).
    pub const ANNOTATED: Flags = Flags(16384);
    /// The message names nobody. It is stored under the id of an order, a ticket or the like.
    pub const BY_ID: Flags = Flags(32768);
    /// An operator has taken back the unproved opt-outs of the message.
    pub const OPT_OUT_REVOKED: Flags = Flags(1 << 31);

    const NAMES: [(Flags, &str); 17] = [
        (Flags::TIME_CLAMPED, "time_clamped"),
        (Flags::ID_DERIVED, "id_derived"),
        (Flags::ID_REUSED, "id_reused"),
        (Flags::PLACEHOLDER_DROPPED, "placeholder_dropped"),
        (Flags::ORDER_SOURCE, "order_source"),
        (Flags::NO_ORDER_SOURCE, "no_order_source"),
        (Flags::IDENTITY_UNVERIFIED, "identity_unverified"),
        (Flags::TIME_DROPPED, "time_dropped"),
        (Flags::VALUE_DROPPED, "value_dropped"),
        (Flags::FACT_NOT_TAKEN, "fact_not_taken"),
        (Flags::TIME_CORRECTED, "time_corrected"),
        (Flags::TIME_DOUBTFUL, "time_doubtful"),
        (Flags::REVOKED, "revoked"),
        (Flags::REDUCED, "reduced"),
        (Flags::ANNOTATED, "annotated"),
        (Flags::BY_ID, "by_id"),
        (Flags::OPT_OUT_REVOKED, "opt_out_revoked"),
    ];

    /// Whether all flags of `other` are set.
    pub fn contains(self, other: Flags) -> bool {
        self.0 & other.0 == other.0
    }

    /// Sets or clears the flags of `other`.
    pub fn set(&mut self, other: Flags, is_set: bool) {
        self.0 = if is_set { self.0 | other.0 } else { self.0 & !other.0 };
    }

    /// The names of the flags that are set.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        Self::NAMES.into_iter().filter(move |(flag, _)| self.contains(*flag)).map(|(_, name)| name)
    }
}

impl BitOr for Flags {
    type Output = Flags;

    fn bitor(self, other: Flags) -> Flags {
        Flags(self.0 | other.0)
    }
}

impl BitOrAssign for Flags {
    fn bitor_assign(&mut self, other: Flags) {
        self.0 |= other.0;
    }
}

impl fmt::Display for Flags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.names().collect::<Vec<_>>().join(","))
    }
}
