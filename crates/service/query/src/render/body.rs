//! A profile as the types of the API, for readers within the node.
//!
//! It has the content of the [JSON](super::profile), which a lookup asserts in debug builds. The
//! story and the evaluated fields are moved, and not written and parsed.

use std::collections::BTreeMap;

use acquaint_access::Disclosed;
use acquaint_api::profiles::{
    ActiveDaysBody, ClaimedConsent, ClaimedPreference, ClaimedProfileBody, ConsentBody, MoneyBody,
    PreferenceBody, ProfileBody, Section, SeenBody, SentimentBody, SentimentPoint, SourcedTrait,
    SpanBody, SurveyBody, TraitBody,
};
use acquaint_profile::rollup::{Consent, Entry, InForce, Origin, Preference, PreferenceKey};
use acquaint_profile::{Orders, Rollup, Thousandths, Timestamp, Value};

use super::profile::{ProfileJson, Survey, number};
use super::{identifiers, profile_id, trait_rules};

impl ProfileJson<'_> {
    /// The body of a verbose profile without interactions.
    pub(crate) fn into_body(self) -> ClaimedProfileBody {
        debug_assert!(self.options.verbose && self.interactions.is_none());
        let (folded, disclosed) = (&self.folded.profile, self.disclosed);
        let mut profile = ProfileBody {
            id: profile_id(self.view.canonical),
            aliases: self.aliases().map(profile_id).collect(),
            identifiers: (self.wants(Section::Identifiers))
                .then(|| identifiers(self.context, disclosed, self.view)),
            truncated: self.truncated().into_iter().map(str::to_owned).collect(),
            expires_at: text(disclosed.unlisted_expiry(folded)),
            pending: self.view.pending,
            ..ProfileBody::default()
        };
        self.add_statements(&mut profile);
        self.add_counts(&mut profile);
        self.add_sums(&mut profile);
        let time_zone = self.story.as_ref().and(self.context.time_zone()).map(str::to_owned);
        let Self { story, experience, withheld, claimants, assurance, .. } = self;
        let mut body = ClaimedProfileBody::from(ProfileBody {
            story,
            segments: experience.segments,
            measures: experience.measures,
            stage: experience.stage,
            emotion: experience.emotion,
            computed: experience.computed.map(BTreeMap::from_iter),
            accounts: experience.accounts.accounts,
            claimed_groups: experience.accounts.claimed_groups,
            withheld,
            ..profile
        });
        body.claimed_by = claimants.ids.into_iter().map(profile_id).collect();
        (body.time_zone, body.assurance) = (time_zone, assurance);
        body
    }

    fn add_statements(&self, body: &mut ProfileBody) {
        let (profile, disclosed) = (&self.folded.profile, self.disclosed);
        if let Some(names) = self.names(Section::Traits) {
            let traits = || profile.traits().filter(|(name, _)| names.include(name));
            let sourced = traits().map(|(name, entry)| {
                let (source, time) = (entry.source.to_string(), entry.time.to_string());
                let own =
                    SourcedTrait { value: shown(disclosed, name, &entry.value), source, time };
                (disclosed.text(name).into_owned(), TraitBody::Sourced(own))
            });
            body.traits = Some(sourced.collect());
            let names = traits().map(|(name, _)| name);
            let rules = trait_rules::of_traits(self.context.workspace, disclosed, names);
            body.trait_rules = rules.into_iter().map(|(name, rule)| (name.into(), rule)).collect();
        }
        body.preferences = self.names(Section::Preferences).map(|names| {
            let held = profile.preferences(self.at);
            let held = held.iter().filter(|held| names.include(held.subject.name()));
            held.map(|held| preference(disclosed, held)).collect()
        });
        body.consents = self.names(Section::Consents).map(|names| {
            let held = profile.consents().filter(|held| names.include(held.subject));
            held.map(|held| consent(&held, self.at)).collect()
        });
    }

    fn add_counts(&self, body: &mut ProfileBody) {
        let (rollup, disclosed) = (&self.folded.profile.rollup, self.disclosed);
        body.seen = self.wants(Section::Seen).then(|| seen(rollup));
        body.channels = self.wants(Section::Channels).then(|| {
            let channels = rollup.channels.entries.iter();
            channels.map(|(name, tally)| (name.as_str().to_owned(), tally.count)).collect()
        });
        body.events = self.wants(Section::Events).then(|| {
            let events =
                rollup.events.entries.iter().filter(|(name, _)| disclosed.shows_event(name));
            events.map(|(name, tally)| (disclosed.text(name).into_owned(), tally.count)).collect()
        });
        body.kinds = self.wants(Section::Kinds).then(|| {
            let kinds = rollup.kinds.entries.iter();
            kinds.map(|(kind, tally)| (kind.as_str().to_owned(), tally.count)).collect()
        });
        body.groups = self.wants(Section::Groups).then(|| {
            let groups = self.folded.profile.groups().map(|(name, entry)| {
                let traits = entry.value.iter().map(|(name, value)| {
                    (disclosed.text(name).into_owned(), shown(disclosed, name, &value))
                });
                (disclosed.text(name).into_owned(), traits.collect())
            });
            groups.collect()
        });
        body.active_days = self.wants(Section::ActiveDays).then(|| ActiveDaysBody {
            count: rollup.active_days.count().into(),
            first: text(rollup.active_days.iter().next()),
            last: text(rollup.active_days.iter().next_back()),
        });
    }

    fn add_sums(&self, body: &mut ProfileBody) {
        let profile = &self.folded.profile;
        body.orders = self.wants(Section::Orders).then(|| {
            let orders = profile.orders(self.context.workspace.order_rules());
            orders.iter().map(|(currency, of)| (currency.as_str().to_owned(), money(of))).collect()
        });
        body.surveys = self.wants(Section::Surveys).then(|| {
            let surveys = profile.rollup.surveys.entries.iter().filter_map(|(name, scores)| {
                Some((name.as_str().to_owned(), survey(&Survey::of(scores)?)))
            });
            surveys.collect()
        });
        let scores =
            Survey::of(&profile.rollup.sentiment).filter(|_| self.wants(Section::Sentiment));
        body.sentiment = scores.map(|scores| sentiment(self.disclosed, &scores));
    }
}

fn shown(disclosed: &Disclosed<'_>, name: &str, value: &Value) -> serde_json::Value {
    disclosed.value(name, value).into_value().to_json()
}

fn text(value: Option<impl ToString>) -> Option<String> {
    value.map(|value| value.to_string())
}

fn preference(
    disclosed: &Disclosed<'_>,
    InForce { subject, entry, claimed }: &InForce<'_, PreferenceKey, Preference>,
) -> PreferenceBody {
    PreferenceBody {
        topic: disclosed.text(subject.name()).into_owned(),
        value: shown(disclosed, subject.name(), &entry.value.value),
        stated: subject.origin == Origin::Stated,
        several: subject.is_one_of_several(),
        scope: subject.scope.as_ref().map(|scope| disclosed.text(scope).into_owned()),
        confidence: Some(number(entry.value.confidence)),
        expires_at: text(entry.value.expires),
        source: entry.source.to_string(),
        time: entry.time.to_string(),
        claimed: claimed.map(|claim| ClaimedPreference {
            value: shown(disclosed, subject.name(), &claim.value.value),
            source: claim.source.to_string(),
            time: claim.time.to_string(),
        }),
    }
}

fn consent(
    InForce { subject, entry, claimed }: &InForce<'_, str, Consent>,
    at: Timestamp,
) -> ConsentBody {
    let granted = entry.value.is_granted(at);
    let opposite = claimed.filter(|claim| claim.value.is_granted(at) != granted);
    ConsentBody {
        purpose: (*subject).to_owned(),
        granted,
        expires_at: text(entry.value.expires()),
        source: entry.source.to_string(),
        time: entry.time.to_string(),
        claimed: opposite.map(|claim| ClaimedConsent {
            granted: !granted,
            source: claim.source.to_string(),
            time: claim.time.to_string(),
        }),
    }
}

fn seen(rollup: &Rollup) -> SeenBody {
    let spans = rollup.channels.entries.iter().filter_map(|(channel, tally)| {
        let span = SpanBody { first: text(tally.first)?, last: text(tally.last)? };
        Some((channel.as_str().to_owned(), span))
    });
    SeenBody {
        first: text(rollup.seen.first),
        last: text(rollup.seen.last),
        by_channel: spans.collect(),
        interactions: rollup.seen.count,
    }
}

fn money(Orders { counted, claimed, cancelled }: &Orders) -> MoneyBody {
    MoneyBody {
        orders: counted.orders,
        revenue: counted.revenue.to_string(),
        refunds: counted.refunds,
        refunded: counted.refunded.to_string(),
        claimed: *claimed,
        cancelled: *cancelled,
    }
}

fn survey(survey: &Survey<'_>) -> SurveyBody {
    SurveyBody {
        count: survey.scores.count,
        mean: survey.mean,
        min: number(survey.lowest.value),
        max: number(survey.highest.value),
        last: number(survey.last.value),
        last_time: survey.last.time.to_string(),
    }
}

fn sentiment(disclosed: &Disclosed<'_>, scores: &Survey<'_>) -> SentimentBody {
    let point = |entry: &Entry<Thousandths>| SentimentPoint {
        score: number(entry.value),
        time: entry.time.to_string(),
        message_id: disclosed.message_id(entry.message_id.as_str()).into_owned(),
    };
    SentimentBody {
        count: scores.scores.count,
        mean: scores.mean,
        most_negative: point(scores.lowest),
        most_positive: point(scores.highest),
        last: point(scores.last),
    }
}
