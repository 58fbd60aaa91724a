//! Ties: the statements of servers about one customer and each of its accounts.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Bound, Range};

use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::rollup::{Entry, FACT_BYTES_MAX, FACT_NAME_BYTES_MAX};
use acquaint_profile::{Flags, Interaction, Kind, Sequence, Timestamp, Trust, Value};
use serde::{Deserialize, Serialize};

/// The accounts of one customer.
const ACCOUNTS_MAX: usize = 1_000;
/// The size of their traits together, and that of a trait without its name and value.
const BYTES_MAX: usize = 2 << 20;
const ENTRY_BYTES: usize = 64;

/// A value that a `group` message has given to a trait of an account.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AccountTrait {
    /// The value with its message. Null deletes the trait.
    pub entry: Entry<Value>,
    /// The receipt of the message.
    pub received: Timestamp,
}

/// The tie of a customer to one account.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tie {
    /// The memberships that have ended, oldest first.
    pub ended: Vec<Range<Timestamp>>,
    /// The start of the present membership.
    pub since: Option<Timestamp>,
    /// The newest values in the customer's own messages. They outlast the membership.
    pub traits: BTreeMap<String, AccountTrait>,
}

impl Tie {
    /// Whether the customer has ever been a member.
    pub fn has_joined(&self) -> bool {
        self.since.is_some() || !self.ended.is_empty()
    }

    /// Whether the customer was a member at a time.
    pub(super) fn holds_at(&self, time: Timestamp) -> bool {
        let next = self.ended.get(self.ended.partition_point(|period| period.end <= time));
        next.map(|period| period.start).or(self.since).is_some_and(|start| start <= time)
    }
}

/// All ties of a customer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ties {
    /// The ties by the id of the account.
    pub accounts: BTreeMap<String, Tie>,
    /// Whether a limit has left a statement out.
    pub truncated: bool,
    /// Whether that can be a joining or a removal.
    pub lacks_memberships: bool,
}

/// A collector of ties. Below its limits, the order of the interactions does not matter. At a
/// limit it keeps the first ones, so the newest must come first.
#[derive(Default)]
pub struct TiesBuilder {
    accounts: BTreeMap<String, Statements>,
    /// The removals that name no account.
    left_all: BTreeSet<Timestamp>,
    bytes: usize,
    lacks_traits: bool,
    lacks_accounts: bool,
}

/// A time with the [instant](Sequence::instant) of its message.
type Moment = (Timestamp, Sequence);

#[derive(Default)]
struct Statements {
    joins: BTreeSet<Moment>,
    left: BTreeSet<Moment>,
    traits: BTreeMap<String, AccountTrait>,
}

impl TiesBuilder {
    /// Adds an interaction of any kind.
    pub fn add(&mut self, interaction: &Interaction, aliases: &Aliases) {
        if interaction.trust != Trust::Server || interaction.flags.contains(Flags::REVOKED) {
            return;
        }
        match (interaction.kind, &interaction.event) {
            (Kind::Group, Some(id)) => self.join(id, interaction),
            (Kind::Track, Some(event)) if aliases.is_removal(event) => {
                self.leave(Reading::of(interaction, aliases).account_id(), interaction);
            }
            _ => {}
        }
    }

    fn admits(&mut self, id: &str) -> bool {
        let has_room = self.accounts.len() < ACCOUNTS_MAX || self.accounts.contains_key(id);
        self.lacks_accounts |= !has_room;
        has_room && id.len() <= Interaction::EVENT_BYTES_MAX
    }

    fn join(&mut self, id: &str, message: &Interaction) {
        if !self.admits(id) {
            return;
        }
        let account = self.accounts.entry(id.to_owned()).or_default();
        account.joins.insert((message.time, message.sequence.instant()));
        for (name, value) in message.traits.iter().filter(|(_, value)| !value.is_empty_field()) {
            let known = account.traits.get(name);
            if known.is_some_and(|known| known.entry.time > message.time) {
                continue;
            }
            let is_large = name.len() > FACT_NAME_BYTES_MAX || value.size_bytes() > FACT_BYTES_MAX;
            if is_large || self.bytes >= BYTES_MAX {
                self.lacks_traits = true;
                continue;
            }
            let entry = Entry {
                time: message.time,
                sequence: message.sequence,
                message_id: message.message_id.clone(),
                value: value.clone(),
                source: message.source.clone(),
                precedence: Default::default(),
            };
            if known.is_none_or(|known| known.entry < entry) {
                self.bytes += ENTRY_BYTES + name.len() + value.size_bytes();
                let stated = AccountTrait { entry, received: message.received };
                account.traits.insert(name.clone(), stated);
            }
        }
    }

    fn leave(&mut self, id: Option<String>, message: &Interaction) {
        let Some(id) = id else {
            self.left_all.insert(message.time);
            return;
        };
        if self.admits(&id) {
            let account = self.accounts.entry(id).or_default();
            account.left.insert((message.time, message.sequence.instant()));
        }
    }

    /// The ties. At the time of a `group` message, only a removal that names its account wins.
    /// One batch can therefore leave all accounts and join another.
    pub fn finish(self) -> Ties {
        let accounts = self.accounts.into_iter().map(|(id, Statements { joins, left, traits })| {
            let mut tie = Tie { traits, ..Tie::default() };
            for (start, instant) in joins {
                let of_all = self.left_all.range((Bound::Excluded(start), Bound::Unbounded)).next();
                let own = left.range((start, instant)..).next().map(|(time, _)| time);
                match own.into_iter().chain(of_all).min() {
                    None => tie.since = tie.since.or(Some(start)),
                    // The message repeats a membership that had not ended yet.
                    Some(end) if tie.ended.last().is_some_and(|last| last.end == *end) => {}
                    Some(end) => tie.ended.push(start..*end),
                }
            }
            (id, tie)
        });
        Ties {
            accounts: accounts.collect(),
            truncated: self.lacks_traits || self.lacks_accounts,
            lacks_memberships: self.lacks_accounts,
        }
    }
}
