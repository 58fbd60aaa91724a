//! Mentions: what one interaction says about a subscription.

use acquaint_profile::reading::{OrderStep, Reading, Role, SUBSCRIPTION_IDS, SubscriptionStep};
use serde::{Deserialize, Serialize};

use crate::fields::short;

/// Properties with the name of the plan, best first.
pub(super) const PLANS: &[&str] = &["new_plan", "to_plan", "plan", "plan_name", "plan_id"];

/// The part of a report that is about a subscription.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Mention {
    pub(super) step: SubscriptionStep,
    /// The id as it was sent, which no mask has changed.
    pub(super) key: Option<String>,
    pub(super) id: Option<String>,
    pub(super) plan: Option<String>,
}

impl Mention {
    pub(crate) fn of(sent: &Reading<'_>, shown: &Reading<'_>) -> Option<Box<Self>> {
        let step = match sent.role {
            Role::Routine => None,
            Role::Order(OrderStep::Placed) => sent
                .subscription_step()
                .or_else(|| sent.id(&["subscription_id"]).map(|_| SubscriptionStep::Paid)),
            // A start that has failed is none, but a suspension is a failure too.
            Role::Failure => {
                sent.subscription_step().filter(|step| *step >= SubscriptionStep::Paused)
            }
            _ => sent.subscription_step(),
        }?;
        let key = sent.id(SUBSCRIPTION_IDS).map(String::from);
        let id = key.as_ref().and(shown.value(SUBSCRIPTION_IDS)).and_then(short);
        Some(Box::new(Self { step, key, id, plan: shown.value(PLANS).and_then(short) }))
    }

    /// Its place among the mentions of one moment, at which an end wins. But in a change of the
    /// plan, an end that names no subscription means the one before the start.
    pub(super) fn rank(&self) -> (bool, SubscriptionStep) {
        let is_unnamed_end = self.step.is_end() && self.key.is_none() && self.plan.is_none();
        (!is_unnamed_end, self.step)
    }
}
