//! Profiles: the sum of the rollups of one person.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::rollup::{Entry, Orders, Rollup, standard_trait};
use crate::{ConsentPurposes, Currency, Map, Monoid, OrderRules, Timestamp, Value};

/// Everything known about one person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Profile {
    /// The sum of the person's rollups.
    pub rollup: Rollup,
    /// The consent purposes of the workspace.
    pub purposes: Arc<ConsentPurposes>,
}

/// Adds rollups up to a profile. The order of the rollups does not matter. The profile knows
/// only the built-in consent purposes.
///
/// ```
/// use std::collections::BTreeMap;
///
/// use acquaint_profile::{
///     Flags, Identifier, Identifiers, Interaction, Kind, Namespaces, Rollup, Sequence, Timestamp,
///     Trust, Value, fold,
/// };
///
/// let namespaces = Namespaces::builtin();
/// let (_, email) = namespaces.require("email")?;
/// let identifier = Identifier::parse(email, "Ada@Example.com")?;
///
/// // Two messages, each with a new value of the trait `plan`.
/// let identify = |id: &str, time: i64, plan: &str| {
///     Ok::<_, acquaint_profile::Error>(Interaction {
///         message_id: id.parse()?,
///         kind: Kind::Identify,
///         event: None,
///         channel: "web".parse()?,
///         time: Timestamp(time),
///         sequence: Sequence::NONE,
///         received: Timestamp(time),
///         identifiers: Identifiers::new(&namespaces, vec![identifier.clone()])?,
///         traits: BTreeMap::from([("plan".to_owned(), Value::String(plan.to_owned()))]),
///         properties: BTreeMap::new(),
///         context: BTreeMap::new(),
///         source: "web-key".to_owned(),
///         trust: Trust::Server,
///         flags: Flags::NONE,
///     })
/// };
/// let older = Rollup::of(&identify("m-1", 1_000, "free")?);
/// let newer = Rollup::of(&identify("m-2", 2_000, "pro")?);
///
/// let profile = fold([newer.clone(), older.clone()]);
/// assert_eq!(profile, fold([older, newer]));
/// assert_eq!(profile.rollup.seen.count, 2);
///
/// let (name, plan) = profile.traits().next().expect("one trait");
/// assert_eq!((name, plan.value.as_str()), ("plan", Some("pro")));
/// # Ok::<(), acquaint_profile::Error>(())
/// ```
pub fn fold(rollups: impl IntoIterator<Item = Rollup>) -> Profile {
    let mut sum = Rollup::empty();
    for rollup in rollups {
        sum.absorb(rollup);
    }
    sum.traits.join_spellings();
    Profile { rollup: sum, purposes: Arc::default() }
}

impl Profile {
    /// The current traits by name, without those that were removed.
    pub fn traits(&self) -> impl Iterator<Item = (&str, &Entry<Value>)> {
        let traits = self.rollup.traits.in_force();
        traits
            .filter(|held| held.entry.value != Value::Null)
            .map(|held| (held.subject.as_str(), held.entry))
    }

    /// The current value of a trait, in whichever spelling it was sent.
    pub fn trait_named(&self, name: &str) -> Option<&Entry<Value>> {
        let standard = standard_trait(name);
        let is_named =
            |own: &str| own == name || standard.is_some() && standard_trait(own) == standard;
        self.traits().find(|(own, _)| is_named(own)).map(|(_, entry)| entry)
    }

    /// The groups by id, with their traits, without those that the customer has left since.
    pub fn groups(&self) -> impl Iterator<Item = (&str, &Entry<Map>)> {
        let all = self.rollup.groups.in_force().map(|held| (held.subject.as_str(), held.entry));
        all.filter(|(id, joined)| {
            !self.rollup.removals.entries.iter().any(|(key, left)| {
                (key.subject.is_empty() || key.subject == *id)
                    && (left.time, left.sequence.instant())
                        >= (joined.time, joined.sequence.instant())
            })
        })
    }

    /// The next time after `at` at which a preference or a consent expires. Until then both stay
    /// as they are.
    pub fn valid_until(&self, at: Timestamp) -> Option<Timestamp> {
        let expiries =
            self.rollup.preferences.entries.values().filter_map(|entry| entry.value.expires);
        let consents = self.rollup.consents.entries.values();
        let expiries = expiries.chain(consents.filter_map(|entry| entry.value.expires()));
        expiries.filter(|expires| *expires > at).min()
    }

    /// The rules of a workspace for this customer, whose own order of a server is enough for only
    /// those of servers to count. An imported one is not.
    pub fn order_rules<'a>(&self, rules: OrderRules<'a>) -> OrderRules<'a> {
        let servers_only = rules.servers_only || self.rollup.story.ledger.has_server_order;
        OrderRules { servers_only, ..rules }
    }

    /// The orders by currency, each counted once. Without a complete ledger they are sums.
    pub fn orders(&self, rules: OrderRules<'_>) -> BTreeMap<Currency, Orders> {
        let ledger = &self.rollup.story.ledger;
        match ledger.lacks_senders {
            true => self.order_sums(rules.servers_only || !rules.sources.is_empty()),
            false => ledger.totals(&self.order_rules(rules)),
        }
    }

    /// The sums of the messages about orders. `apart` is whether only those of sources that counted
    /// at their arrival are added up. This is always so if the customer has such an order.
    pub fn order_sums(&self, apart: bool) -> BTreeMap<Currency, Orders> {
        let apart = apart || self.rollup.has_counted_orders();
        let counted = self.rollup.purchases.entries.iter();
        let mut orders: BTreeMap<Currency, Orders> = counted
            .map(|(currency, counted)| {
                (*currency, Orders { counted: *counted, ..Orders::default() })
            })
            .collect();
        for (currency, other) in &self.rollup.claimed_purchases.entries {
            if apart && other.orders == 0 {
                continue;
            }
            let sum = orders.entry(*currency).or_default();
            if apart {
                sum.claimed = other.orders;
            } else {
                sum.counted.merge(other);
            }
        }
        orders
    }
}
