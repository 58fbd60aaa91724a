//! The values of the measures that conditions name.

use acquaint_profile::reading::MatterKind;
use acquaint_profile::{Currency, Money, Timestamp, Value};
use acquaint_story::SubscriptionState::{Paused, Running};

use crate::condition::{Comparison, Named, Source};
use crate::number::ONE;
use crate::span::Span;
use crate::{Moment, Number};

impl Moment<'_> {
    /// The value of a measure for a comparison, and the time of the message behind it.
    pub(crate) fn measured(
        &self,
        measure: Named,
        currency: Option<Currency>,
        test: &Comparison,
    ) -> Option<(Value, Option<Timestamp>)> {
        let worth = |expected| {
            let mut values = self.values(expected).into_iter();
            values.find(|worth| currency.is_none_or(|currency| currency == worth.currency))
        };
        let number = |number: Number| (number.to_value(), None);
        let count = |count: usize| (Value::Int(count as i64), None);
        let text = |text: String| (Value::String(text), None);
        let since = |time: Option<Timestamp>| (Value::Bool(time.is_some()), time);
        let age = |time| (self.age(time, test), Some(time));
        Some(match measure {
            Named::Last(survey) => {
                self.score(survey).map(|last| (last.score.to_value(), Some(last.time)))?
            }
            Named::Class(survey) => self
                .score(survey)
                .map(|last| (Value::String(last.class.into()), Some(last.time)))?,
            Named::LastAsked => text(self.last_asked()?.to_string()),
            Named::Orders => number(Number::whole(self.orders())),
            Named::Purchases => number(Number::whole(self.purchase_count())),
            Named::DaysSincePurchase => age(self.last_purchase()?),
            Named::Aov => number(Number(worth(None)?.aov?.0)),
            Named::ClvHistoric => number(Number(worth(None)?.historic.0)),
            Named::ClvPredicted => number(Number(worth(self.expected_orders())?.predicted?.0)),
            Named::ExpectedOrders => number(self.expected_orders()?),
            Named::MeanGap => number(self.mean_gap_days()?),
            Named::NextOrderAt => text(self.next_order_at()?.to_string()),
            Named::DaysSinceOrder => age(self.last_order()?),
            Named::DaysSinceFirstOrder => age(self.first_order()?),
            Named::DaysSinceAnniversary => age(self.last_anniversary()?),
            Named::DaysSinceSeen => age(self.last_seen()?),
            Named::DaysSinceFirstSeen => age(self.first_seen()?),
            Named::Rfm => text(self.rfm()?.map(|class| class.to_string()).concat()),
            Named::RfmClass(index) => count(self.rfm()?[index].into()),
            Named::PreferredCategory => text(self.categories().into_iter().next()?.0),
            Named::PreferredChannel => text(self.channels().into_iter().next()?.0),
            Named::CartAbandoned => (Value::Bool(self.has_abandoned_cart()), None),
            Named::OpenCases => count(self.open(MatterKind::Ticket).count()),
            Named::WaitingCases => count(self.waiting_cases().count()),
            Named::UndeliveredParcels => count(self.undelivered_parcels()),
            Named::RunningSubscriptions => count(self.subscriptions(Running).count()),
            Named::PausedSubscriptions => count(self.subscriptions(Paused).count()),
            Named::RunningPlans => {
                let plans = self.subscriptions(Running).filter_map(|one| one.plan.clone());
                (Value::List(plans.map(Value::String).collect()), None)
            }
            Named::Cancelled => since(self.cancelled()),
            Named::Advocate => since(self.recommended()),
            Named::UnansweredDetractor => since(self.unanswered_detractor().map(|task| task.since)),
            Named::OpenPromises => count(self.open(MatterKind::Promise).count()),
            Named::OverduePromises => count(self.overdue_promises().count()),
            Named::Contacts(days) => count(self.contacts(days)),
            Named::Invites => count(self.events("invite_sent", None).len()),
            Named::EmotionLast => number(self.emotion().last?),
            Named::EmotionMean => number(self.emotion().mean?),
            Named::EmotionTrend => number(self.trend()?),
            Named::EmotionPeak => number(self.emotion().peak?),
            Named::EmotionPeakEnd => number(self.emotion().peak_end?),
            Named::EmotionLabel => text(self.emotion().label?),
            Named::Friction => number(Number::whole(self.friction().score)),
            Named::BadExperiences => count(self.bad_experiences(Span::QUARTER).len()),
            Named::Risk => number(Number::whole(self.risk()?.score)),
            Named::Leaving => since(self.leaving()),
            Named::Topics => (Value::List(self.topics().map(Value::String).collect()), None),
        })
    }

    /// Whether a model has inferred one of the values that a leaf reads.
    pub(crate) fn is_inferred(&self, source: &Source) -> bool {
        match source {
            Source::Measure(measure, ..) => self.is_measure_inferred(*measure),
            Source::Emotion(label, span) => {
                let mut events = self.all_events(*span).iter();
                events.any(|one| one.inferred.emotion && one.emotion.as_ref() == Some(label))
            }
            Source::Events(wanted) => wanted.paths().any(|path| {
                let mut events = self.events(&wanted.name.plain, wanted.within).iter();
                events.any(|one| one.is_inferred(&path.0))
            }),
            _ => false,
        }
    }

    fn is_measure_inferred(&self, measure: Named) -> bool {
        let events = |span| self.all_events(span).iter();
        match measure {
            Named::EmotionLast => events(None)
                .rfind(|one| one.sentiment.is_some())
                .is_some_and(|one| one.inferred.sentiment),
            Named::EmotionLabel => events(None)
                .rfind(|one| one.emotion.is_some())
                .is_some_and(|one| one.inferred.emotion),
            Named::EmotionMean => self.has_inferred_score(None),
            Named::EmotionTrend => self.has_inferred_score(Some(Span::COMPARED)),
            Named::EmotionPeak | Named::EmotionPeakEnd => {
                self.has_inferred_score(Some(Span::QUARTER))
            }
            Named::Friction => self.friction().is_inferred(),
            Named::BadExperiences => {
                self.bad_experiences(Span::QUARTER).iter().any(|bad| bad.is_inferred)
            }
            Named::Risk => self.risk().is_some_and(|risk| risk.is_inferred()),
            Named::Leaving => self.leaving().is_some(),
            Named::Topics => events(Some(Span::MONTH)).any(|one| one.is_inferred("topic")),
            _ => false,
        }
    }

    /// The days since a time. The comparison changes only around its operands, so that not every
    /// customer is due at every midnight.
    fn age(&self, time: Timestamp, test: &Comparison) -> Value {
        for operand in test.operands().filter_map(Money::parse) {
            for days in [0, 1].into_iter().flat_map(|more| u32::try_from(operand.0 / ONE + more)) {
                self.is_within(time, Span::Days(days));
            }
        }
        Value::Int(self.zone().day(self.at).0.saturating_sub(self.zone().day(time).0).into())
    }
}
