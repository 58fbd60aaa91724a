//! The count and the sums of all that a request matches, and the period of a request.
//!
//! - Only what the caller may see is counted.
//! - The amount of an order is that of its story, so a tally and a profile agree.
//! - Currencies are never mixed, and each match that a sum lacks is counted with its reason.

mod matches;
mod period;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_api::story::{TallyBody, TallyKindBody};
use acquaint_profile::{Currency, Money, Settlement};

pub(crate) use matches::Matches;

/// The kinds that a tally lists.
const KINDS_MAX: usize = 32;
/// The currencies of one kind.
const CURRENCIES_MAX: usize = 16;
/// The code of an amount without a currency.
const NO_CURRENCY: &str = "XXX";
const WITHOUT_AMOUNT: &str = "without_amount";
pub(crate) const CONVERSATION: &str = "conversation";

/// An amount with its currency, or the reason why it is in no sum.
type Amount = Result<(Money, Option<Currency>), &'static str>;

/// A tally that is being counted.
#[derive(Default)]
pub(crate) struct Tally {
    /// The sums by the name of the event, if there is one, and the kind.
    kinds: BTreeMap<(Option<String>, &'static str), Sums>,
}

#[derive(Default)]
struct Sums {
    count: u64,
    totals: BTreeMap<Option<Currency>, Money>,
    refunded: BTreeMap<Option<Currency>, Money>,
    not_summed: BTreeMap<&'static str, u64>,
}

impl Tally {
    /// Counts a matter or a conversation.
    pub(crate) fn add(&mut self, kind: &'static str) {
        self.kinds.entry((None, kind)).or_default().count += 1;
    }

    pub(crate) fn add_order(&mut self, money: &Settlement) {
        let sums = self.kinds.entry((None, "order")).or_default();
        sums.add(match money.amount {
            _ if !money.is_of_counted_source() => Err("unconfirmed"),
            _ if money.is_cancelled => Err("cancelled"),
            _ if money.is_unpaid => Err("unpaid"),
            _ if !money.counts() => Err("without_placement"),
            amount => amount.map(|amount| (amount, money.currency)).ok_or(WITHOUT_AMOUNT),
        });
        if money.counts() && money.refunded.0 > 0 && sums.totals.contains_key(&money.currency) {
            sums.refunded.entry(money.currency).or_default().0 += money.refunded.0;
        }
    }

    fn add_event(&mut self, name: String, amount: Amount) {
        self.kinds.entry((Some(name), "event")).or_default().add(amount);
    }

    /// The tally. `truncated` says that older messages were not read.
    pub(crate) fn body(self, truncated: bool) -> TallyBody {
        let mut body = TallyBody::default();
        body.count = self.kinds.values().map(|sums| sums.count).sum();
        body.truncated = truncated;
        let mut kinds = Vec::from_iter(self.kinds);
        kinds.sort_by_key(|((event, _), sums)| {
            (event.is_some(), sums.totals.is_empty(), Reverse(sums.count))
        });
        let listed = kinds.into_iter().take(KINDS_MAX);
        body.kinds = listed.map(|((event, kind), sums)| sums.body(kind, event)).collect();
        body
    }
}

impl Sums {
    fn add(&mut self, amount: Amount) {
        self.count += 1;
        let has_room =
            |currency| self.totals.len() < CURRENCIES_MAX || self.totals.contains_key(&currency);
        let amount = amount.and_then(|(money, currency)| {
            has_room(currency).then_some((money, currency)).ok_or("in_further_currencies")
        });
        match amount {
            Ok((money, currency)) => self.totals.entry(currency).or_default().0 += money.0,
            Err(reason) => *self.not_summed.entry(reason).or_default() += 1,
        }
    }

    fn body(mut self, kind: &str, event: Option<String>) -> TallyKindBody {
        if self.totals.is_empty() {
            // Most events are not about money.
            self.not_summed.remove(WITHOUT_AMOUNT);
        }
        let mut body = TallyKindBody::default();
        (body.kind, body.event, body.count) = (kind.to_owned(), event, self.count);
        (body.totals, body.refunded) = (by_code(self.totals), by_code(self.refunded));
        body.not_summed = self.not_summed.into_iter().map(|(why, all)| (why.into(), all)).collect();
        body
    }
}

fn by_code(sums: BTreeMap<Option<Currency>, Money>) -> BTreeMap<String, String> {
    let mut by_code = BTreeMap::<String, Money>::new();
    for (currency, sum) in sums {
        let code = currency.as_ref().map_or(NO_CURRENCY, Currency::as_str);
        by_code.entry(code.to_owned()).or_default().0 += sum.0;
    }
    by_code.into_iter().map(|(code, sum)| (code, sum.to_string())).collect()
}
