//! The segments, the measures, the stage and the emotion in a profile.
//!
//! They are evaluated for the lookup, so they include every write that the profile includes. Each
//! value comes from all data of the customer, and is left out unless the caller may read this data.

use acquaint_access::{Disclosed, Disclosure};
use acquaint_api::accounts::ACCOUNTS_FIELD;
use acquaint_api::experience::{
    BadExperienceBody, COMPUTED_FIELD, CountBody, CustomerMeasuresBody, EmotionBody, LastScoreBody,
    LifetimeValueBody, PointsBody, PointsReasonBody, StageBody,
};
use acquaint_api::profiles::{WithheldBody, WithheldReason};
use acquaint_customer_view::{Depth, Folded, ReadContext, WholeStory};
use acquaint_error::Error;
use acquaint_experience_model::{Customer, Emotion, Measures, Number, Points, Score};
use acquaint_experience_rows::HasExperience;
use acquaint_identity::ProfileView;
use acquaint_profile::Timestamp;
use acquaint_profile::reading::Data;

use super::accounts::OwnAccounts;
use super::computed::Wanted;
use super::evaluated::ExperienceJson;
use crate::options::ComputedFields;
use crate::record::lookup::recorded_past;
use crate::record::past::whole_story;
use crate::{ExperienceFields, LookupOptions, Past};

/// The data that friction, bad experiences and risk read.
pub static MEASURED_DATA: [Data; 5] =
    [Data::Orders, Data::Surveys, Data::Sentiment, Data::Activity, Data::Interactions];
static EMOTION_DATA: [Data; 2] = [Data::Sentiment, Data::Interactions];

impl ExperienceJson {
    /// Evaluates the fields that the options name, for the time `at`. Also returns the story of
    /// the evaluation, if the caller has asked for the same one.
    pub fn of(
        context: &ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        view: &ProfileView,
        folded: &Folded,
        options: &LookupOptions,
        at: Timestamp,
    ) -> Result<(Self, Option<WholeStory>), Error> {
        let (mut json, asked) = (Self::default(), options.experience);
        // They describe a customer, and a part of the messages would describe one wrongly.
        if context.is_own_only(view) {
            return Ok((json, None));
        }
        // They are the judgements of the business, and rest on internal data too.
        if context.disclosure.is_confined() {
            json.withhold_all(asked);
            return Ok((json, None));
        }
        let wanted = Wanted::of(context, disclosed, asked.computed, &options.computed_names)?;
        // Without computed traits, a context costs the same after any number of clicks.
        let is_recent = options.story && !asked.segments && !wanted.may_share(context);
        let depth = if is_recent { Depth::Recent } else { Depth::Notable };
        let definitions = &context.workspace.experience().definitions;
        let is_asked = asked.segments || asked.measures || asked.stage || asked.emotion;
        let past = (is_asked && disclosed.has_consent())
            .then(|| recorded_past(context, view, folded, definitions, depth))
            .transpose()?;
        let customer = past.as_ref().map(Past::customer);

        let computed = wanted.evaluate(context, view, folded, customer.as_ref(), at)?;
        json.computed = computed.values;
        json.is_computed_truncated = computed.is_truncated;
        json.withheld.extend(computed.withheld);
        (json.valid_until, json.derived_until) = (computed.valid_until, computed.valid_until);
        if asked.accounts {
            json.accounts = OwnAccounts::of(context, disclosed, view, folded)?;
            json.withheld.extend(json.accounts.withheld.take());
        }
        if is_asked {
            json.note_withheld(context, disclosed, asked);
        }
        let Some((past, customer)) = past.as_ref().zip(customer) else { return Ok((json, None)) };
        json.evaluate(context, disclosed, asked, &customer, at);
        Ok((json, options.story.then(|| whole_story(context, past, customer, folded)).flatten()))
    }

    fn withhold_all(&mut self, asked: ExperienceFields) {
        for (field, is_asked) in [
            (COMPUTED_FIELD, asked.computed != ComputedFields::None),
            // An account has the traits, the names and the matters of other customers.
            (ACCOUNTS_FIELD, asked.accounts),
            ("segments", asked.segments),
            ("measures", asked.measures),
            ("stage", asked.stage),
            ("emotion", asked.emotion),
        ] {
            let reason = WithheldReason::Internal;
            self.withheld.extend(is_asked.then(|| WithheldBody { field: field.into(), reason }));
        }
    }

    fn note_withheld(
        &mut self,
        context: &ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        asked: ExperienceFields,
    ) {
        let (experience, disclosure) = (context.workspace.experience(), &context.disclosure);
        let shows_segments =
            experience.enabled().all(|(name, _)| experience.shows(name, disclosure));
        for (field, is_asked, is_whole) in [
            ("segments", asked.segments, shows_segments),
            ("measures", asked.measures, disclosure.shows_data(&MEASURED_DATA)),
            ("stage", asked.stage, disclosure.shows_data(&experience.stage_reads)),
            ("emotion", asked.emotion, disclosure.shows_data(&EMOTION_DATA)),
        ] {
            let reason = match disclosed.has_consent() {
                true => disclosure.restriction().filter(|_| !is_whole),
                false => Some(WithheldReason::Consent),
            };
            let reason = reason.filter(|_| is_asked);
            self.withheld.extend(reason.map(|reason| WithheldBody { field: field.into(), reason }));
        }
    }

    fn evaluate(
        &mut self,
        context: &ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        asked: ExperienceFields,
        customer: &Customer<'_>,
        at: Timestamp,
    ) {
        let (experience, disclosure) = (context.workspace.experience(), &context.disclosure);
        let shows_stage = disclosure.shows_data(&experience.stage_reads);
        let shows_emotion = disclosure.shows_data(&EMOTION_DATA);
        let moment = customer.at(at);
        let names = experience.enabled().map(|(name, _)| name);
        let own = names.filter(|name| experience.shows(name, disclosure) && moment.is_member(name));
        self.segments = asked.segments.then(|| own.cloned().collect());
        self.derived_until = self.derived_until.into_iter().chain(moment.next_change()).min();
        let stage = (asked.stage && shows_stage).then(|| moment.stage()).flatten();
        self.stage =
            stage.map(|stage| StageBody { name: stage.name, since: stage.since.to_string() });
        if asked.measures || asked.emotion {
            let all = moment.measures();
            self.emotion =
                (asked.emotion && shows_emotion).then(|| emotion(&all.emotion, disclosed));
            self.measures = asked.measures.then(|| measures(&all, disclosure, disclosed));
        }
        self.is_truncated = customer.is_truncated() || moment.is_over_budget();
        self.valid_until = self.valid_until.into_iter().chain(moment.next_change()).min();
    }
}

/// A decimal as a number of JSON.
pub fn json_number(number: Number) -> Option<serde_json::Number> {
    number.to_json().as_number().cloned()
}

fn measures(
    all: &Measures,
    disclosure: &Disclosure,
    disclosed: &Disclosed<'_>,
) -> CustomerMeasuresBody {
    let mut body = CustomerMeasuresBody::default();
    if disclosure.shows_data(&[Data::Surveys]) {
        [body.nps, body.csat, body.ces] =
            [&all.nps, &all.csat, &all.ces].map(|last| last.as_ref().map(score));
    }
    if disclosure.shows_data(&[Data::Orders]) {
        let values = all.values.iter().map(|worth| LifetimeValueBody {
            currency: worth.currency.to_string(),
            orders: worth.orders,
            historic: worth.historic.to_string(),
            aov: worth.aov.map(|amount| amount.to_string()),
            predicted: worth.predicted.map(|amount| amount.to_string()),
        });
        (body.orders, body.clv) = (Some(all.orders), values.collect());
        body.expected_orders = all.expected_orders.and_then(json_number);
        body.days_since_order = all.days_since_order;
        body.mean_gap_days = all.mean_gap_days.and_then(json_number);
        body.next_order_at = all.next_order_at.map(|time| time.to_string());
        body.rfm =
            all.rfm.map(|[recency, frequency, value]| format!("{recency}{frequency}{value}"));
    }
    if disclosure.shows_data(&[Data::Orders, Data::Event("Order Completed".to_owned())]) {
        body.categories = counts(&all.categories, disclosed);
    }
    if disclosure.shows_data(&[Data::Interactions]) {
        body.last_asked = all.last_asked.map(|time| time.to_string());
        body.preferred_channel =
            all.channels.first().map(|(name, _)| disclosed.text(name).into_owned());
        let counts = [
            ("open_cases", all.open_cases),
            ("waiting_cases", all.waiting_cases),
            ("open_promises", all.open_promises),
            ("overdue_promises", all.overdue_promises),
            ("contacts_7d", all.contacts_7d),
            ("contacts_30d", all.contacts_30d),
            ("invites", all.invites),
        ];
        body.counts = counts.map(|(name, count)| (name.to_owned(), count)).into();
    }
    if disclosure.shows_data(&MEASURED_DATA) {
        let bad = all.bad_experiences.iter().map(|bad| BadExperienceBody {
            time: bad.time.to_string(),
            cause: bad.cause.into(),
            inferred: bad.is_inferred,
        });
        body.bad_experiences = Some(bad.collect());
        (body.friction, body.risk) = (Some(points(&all.friction)), all.risk.as_ref().map(points));
    }
    body
}

fn score(last: &Score) -> LastScoreBody {
    LastScoreBody {
        score: json_number(last.score),
        scale: last.scale.clone(),
        class: last.class.into(),
        time: last.time.to_string(),
    }
}

fn points(points: &Points) -> PointsBody {
    let reasons = points.reasons.iter().map(|reason| PointsReasonBody {
        name: reason.name.into(),
        points: reason.points,
        says: reason.says.clone(),
        inferred: reason.is_inferred,
    });
    PointsBody { score: points.score, reasons: reasons.collect() }
}

fn emotion(emotion: &Emotion, disclosed: &Disclosed<'_>) -> EmotionBody {
    EmotionBody {
        n: emotion.n,
        last: emotion.last.and_then(json_number),
        mean: emotion.mean.and_then(json_number),
        trend: emotion.trend.and_then(json_number),
        peak: emotion.peak.and_then(json_number),
        end: emotion.end.and_then(json_number),
        peak_end: emotion.peak_end.and_then(json_number),
        label: emotion.label.as_ref().map(|label| disclosed.text(label).into_owned()),
        labels: counts(&emotion.labels, disclosed),
        inferred: Some(emotion.inferred).filter(|count| *count > 0),
        inferred_labels: Some(emotion.inferred_labels).filter(|count| *count > 0),
    }
}

fn counts(counts: &[(String, u64)], disclosed: &Disclosed<'_>) -> Vec<CountBody> {
    counts
        .iter()
        .map(|(name, count)| CountBody { name: disclosed.text(name).into_owned(), count: *count })
        .collect()
}
