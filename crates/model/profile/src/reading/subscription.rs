//! The steps of subscriptions, from the name of an event and its `status`.

use serde::{Deserialize, Serialize};

use super::{Reading, plain_name};

/// Properties with the id of a subscription, best first.
pub const SUBSCRIPTION_IDS: &[&str] = &["subscription_id", "membership_id", "contract_id"];

/// A step of a subscription. Of two at the same time, the later one in this list wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SubscriptionStep {
    /// An invoice or an order pays for it.
    Paid,
    /// It is paid for a further period.
    Renewed,
    /// It starts, or runs again.
    Started,
    /// Its plan or its term changes, and its state does not.
    Changed,
    /// It is paused or suspended.
    Paused,
    /// It ends without a cancellation.
    Ended,
    /// It is cancelled.
    Cancelled,
    /// The account ends, and with it every subscription.
    AccountEnded,
}

impl SubscriptionStep {
    /// Whether it ends a subscription or the account.
    pub fn is_end(self) -> bool {
        matches!(self, Self::Ended | Self::Cancelled | Self::AccountEnded)
    }

    /// The step that the verb of an event or a status names.
    fn named(word: &str) -> Option<Self> {
        Some(match word {
            "started" | "created" | "activated" | "resumed" | "reactivated" | "active"
            | "running" | "trialing" => Self::Started,
            "renewed" => Self::Renewed,
            "updated" | "changed" | "upgraded" | "downgraded" => Self::Changed,
            "paused" | "suspended" => Self::Paused,
            "ended" | "expired" | "deleted" | "closed" => Self::Ended,
            "cancelled" | "canceled" | "terminated" => Self::Cancelled,
            _ => return None,
        })
    }
}

impl Reading<'_> {
    /// The step of a subscription that the name of the event reports.
    pub fn subscription_step(&self) -> Option<SubscriptionStep> {
        use SubscriptionStep::{AccountEnded, Cancelled, Changed};
        let (noun, verb) = self.event.split_once('_')?;
        let named = || SubscriptionStep::named(verb);
        match noun {
            "subscription" | "membership" => match named()? {
                Changed => Some(self.step_of_subscription_status().unwrap_or(Changed)),
                // A billing system also creates the record of one that is over, or not paid yet.
                step if verb == "created" => match self.subscription_status().as_deref() {
                    Some("incomplete" | "incomplete_expired" | "pending") => None,
                    _ => Some(self.step_of_subscription_status().unwrap_or(step)),
                },
                step => Some(step),
            },
            // A plan that is started can also be one for training.
            "plan" | "contract" => named().filter(|step| matches!(step, Cancelled | Changed)),
            "account" => named().filter(|step| step.is_end()).map(|_| AccountEnded),
            // After a notice, a subscription runs until the end of its term.
            "cancellation" => self.id(SUBSCRIPTION_IDS).map(|_| Changed),
            _ => None,
        }
    }

    /// Whether it ends a subscription or the account.
    pub fn is_cancellation(&self) -> bool {
        self.subscription_step().is_some_and(SubscriptionStep::is_end)
    }

    fn step_of_subscription_status(&self) -> Option<SubscriptionStep> {
        SubscriptionStep::named(&self.subscription_status()?)
    }

    fn subscription_status(&self) -> Option<String> {
        let status = self.value(&["status", "subscription_status"])?.as_str()?;
        Some(plain_name(status).into_owned())
    }
}
