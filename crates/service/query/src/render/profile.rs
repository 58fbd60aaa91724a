//! A profile as JSON, serialized directly from the fold.
//!
//! - Members, order and forms are those of [`ProfileBody`],
//!   the contract with clients. A test parses this output as a body, and serializes it to the same
//!   bytes.
//! - No text is copied: strings are borrowed from the fold and the view, and times and ids are
//!   formatted into the output.

use acquaint_access::{Disclosed, Names};
use acquaint_api::profiles::{KeyLink, ProfileBody, Section, Thousandths as Shown, WithheldBody};
use acquaint_api::story::StoryBody;
use acquaint_customer_view::{Claimants, Folded, ReadContext};
use acquaint_identity::ProfileView;
use acquaint_profile::rollup::{Entry, Scores, Tally};
use acquaint_profile::{IdentifierId, ProfileId, Thousandths, Timestamp};
use serde::ser::{Serialize, SerializeMap, Serializer};
use serde_json::value::RawValue;

use super::active_days::ActiveDays;
use super::evaluated::ExperienceJson;
use super::identifiers::Listed;
use super::statements::{ConsentOn, Preference, Trait};
use super::time_zone::{time_zone, zone};
use crate::options::LookupOptions;

/// The members of a lookup that say how far it can be relied on. See [`ProfileBody`].
#[derive(Default)]
pub struct Assurance {
    pub(crate) valid_until: Option<String>,
    pub(crate) link: Option<KeyLink>,
    pub(crate) own_messages_only: bool,
    pub(crate) claims: Vec<String>,
}

/// The serialized form of a profile.
pub struct ProfileJson<'a> {
    /// The read.
    pub context: &'a ReadContext<'a>,
    /// The part of the customer that the caller may see.
    pub disclosed: &'a Disclosed<'a>,
    /// The members.
    pub view: &'a ProfileView,
    /// Their fold.
    pub folded: &'a Folded,
    /// The requested sections.
    pub options: &'a LookupOptions,
    /// The time at which preferences are evaluated.
    pub at: Timestamp,
    /// The story, if it was requested.
    pub story: Option<StoryBody>,
    /// The segments and measures that were requested.
    pub experience: ExperienceJson,
    /// The latest interactions, if they were requested.
    pub interactions: Option<Vec<Box<RawValue>>>,
    /// Whether there are fewer of them than requested, because they are too large.
    pub interactions_truncated: bool,
    /// The fields that the caller may not see.
    pub withheld: Vec<WithheldBody>,
    /// The profiles that claim the address of a lookup.
    pub claimants: Claimants,
    /// The time of a lookup, and the link of its key.
    pub assurance: Assurance,
}

impl ProfileJson<'_> {
    /// The visible entries of a section. None if it is not visible, or not requested.
    fn names(&self, section: Section) -> Option<&Names> {
        self.disclosed.names(section).filter(|_| self.options.has(section))
    }

    /// Whether a section without named entries is visible and requested.
    fn wants(&self, section: Section) -> bool {
        self.names(section).is_some()
    }

    /// The names of the incomplete sections.
    fn truncated(&self) -> Vec<&'static str> {
        let mut parts: Vec<&str> = self.folded.profile.rollup.truncated().collect();
        // If the profile has too many identifiers to list, the data under the others is missing
        // too.
        if self.view.truncated || self.view.capped {
            parts.push("identifiers");
        }
        if self.folded.truncated || self.view.truncated {
            parts.push("fold");
        }
        if self.experience.is_truncated {
            parts.push("experience");
        }
        parts.extend(self.experience.is_computed_truncated.then_some("computed"));
        parts.extend(self.experience.accounts.is_truncated.then_some("accounts"));
        if self.interactions_truncated {
            parts.push("interactions");
        }
        parts.extend(self.claimants.has_more.then_some(ProfileBody::CLAIMED_BY));
        parts.extend(self.context.claims_of(self.view).has_more.then_some("claims"));
        // The size of a section that is not visible is not visible either.
        parts.retain(|part| {
            Section::parse(part).is_none_or(|section| self.disclosed.names(section).is_some())
        });
        parts
    }

    /// The other profile ids, if they are requested and visible.
    fn aliases(&self) -> impl Iterator<Item = acquaint_identity::IdentifierId> {
        let is_shown = self.options.verbose && self.disclosed.shows_all(Section::Identifiers);
        let members = self.view.members.iter().take_while(move |_| is_shown);
        let ids = members.flat_map(|member| &member.identifiers).map(|identifier| identifier.id);
        ids.filter(|id| *id != self.view.canonical)
    }

    fn identity<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        // The feed never names the id of a part, so a cache must not wait for it.
        if !self.options.is_preferences || self.context.is_in_feed(self.view) {
            map.serialize_entry("id", &id(self.view.canonical))?;
        }
        let verbose = self.options.verbose;
        if self.aliases().next().is_some() {
            map.serialize_entry("aliases", &Seq(|| self.aliases().map(id)))?;
        }
        if let Some(names) = self.names(Section::Identifiers) {
            let listed = Listed::of(self.context, self.disclosed, names, self.view);
            let listed = || listed.iter().map(|one| one.json(self.disclosed, verbose));
            map.serialize_entry("identifiers", &Seq(listed))?;
        }
        Ok(())
    }

    pub(crate) fn facts<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        let profile = &self.folded.profile;
        let disclosed = self.disclosed;
        if let Some(names) = self.names(Section::Traits) {
            let verbose = self.options.verbose;
            let traits = || {
                let traits = profile.traits().filter(|(name, _)| names.include(name));
                traits.map(|(name, entry)| {
                    (disclosed.text(name), Trait { disclosed, name, entry, verbose })
                })
            };
            map.serialize_entry("traits", &Map(traits))?;
            if verbose {
                let shown = profile.traits().map(|(name, _)| name).filter(|one| names.include(one));
                let rules = super::trait_rules::of_traits(self.context.workspace, disclosed, shown);
                if !rules.is_empty() {
                    map.serialize_entry("traitRules", &rules)?;
                }
            }
        }
        if let Some(names) = self.names(Section::Preferences) {
            let held = profile.preferences(self.at);
            let held = || {
                let held = held.iter().filter(|held| names.include(held.subject.name()));
                held.map(|held| Preference { disclosed, held })
            };
            map.serialize_entry("preferences", &Seq(held))?;
        }
        if let Some(names) = self.names(Section::Consents) {
            let consents = || {
                let consents = profile.consents().filter(|held| names.include(held.subject));
                consents.map(|held| ConsentOn { held, at: self.at })
            };
            map.serialize_entry("consents", &Seq(consents))?;
        }
        Ok(())
    }

    fn counts<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        let rollup = &self.folded.profile.rollup;
        let disclosed = self.disclosed;
        if self.wants(Section::Seen) {
            map.serialize_entry("seen", &Seen(self))?;
        }
        if self.wants(Section::Channels) {
            let channels = rollup.channels.entries.iter();
            let channels = || channels.clone().map(|(name, tally)| (name.as_str(), tally.count));
            map.serialize_entry("channels", &Map(channels))?;
        }
        if self.wants(Section::Events) {
            let events = rollup.events.entries.iter();
            let events = || {
                let events = events.clone().filter(|(name, _)| disclosed.shows_event(name));
                events.map(|(name, tally)| (disclosed.text(name), tally.count))
            };
            map.serialize_entry("events", &Map(events))?;
        }
        if self.wants(Section::Kinds) {
            // Sorted by name, as in every map of a response.
            let mut kinds: Vec<(&str, u64)> = (rollup.kinds.entries.iter())
                .map(|(kind, tally)| (kind.as_str(), tally.count))
                .collect();
            kinds.sort_unstable();
            map.serialize_entry("kinds", &Map(|| kinds.iter().copied()))?;
        }
        if self.wants(Section::Groups) {
            let groups = || {
                self.folded.profile.groups().map(|(name, entry)| {
                    let traits = move || {
                        entry.value.iter().map(move |(name, value)| {
                            (disclosed.text(name), disclosed.value(name, &value).into_owned())
                        })
                    };
                    (disclosed.text(name), Map(traits))
                })
            };
            map.serialize_entry("groups", &Map(groups))?;
        }
        Ok(())
    }

    fn measures<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        let rollup = &self.folded.profile.rollup;
        if self.wants(Section::Orders) {
            let orders = self.folded.profile.orders(self.context.workspace.order_rules());
            let orders = || orders.iter().map(|(currency, of)| (currency.as_str(), Orders(of)));
            map.serialize_entry("orders", &Map(orders))?;
        }
        if self.wants(Section::Surveys) {
            let scores = rollup.surveys.scores();
            let mut surveys: Vec<(&str, ScoreSummary<'_>)> = (scores.iter())
                .filter_map(|(survey, scores)| Some((survey.as_str(), ScoreSummary::of(scores)?)))
                .collect();
            surveys.sort_unstable_by_key(|(name, _)| *name);
            let surveys = || surveys.iter().map(|(name, survey)| (*name, survey));
            map.serialize_entry("surveys", &Map(surveys))?;
        }
        if self.wants(Section::Sentiment)
            && let Some(sentiment) = Sentiment::of(self.disclosed, &rollup.sentiment)
        {
            map.serialize_entry("sentiment", &sentiment)?;
        }
        if self.wants(Section::ActiveDays) {
            map.serialize_entry(
                "activeDays",
                &ActiveDays(&rollup.active_days, zone(self.context)),
            )?;
        }
        Ok(())
    }

    fn rest<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        self.counts(map)?;
        self.measures(map)?;
        if let Some(story) = &self.story {
            map.serialize_entry("story", story)?;
        }
        self.experience.write(map)?;
        self.experience.accounts.write(map)?;
        if let Some(interactions) = &self.interactions {
            map.serialize_entry("interactions", interactions)?;
        }
        let truncated = self.truncated();
        if !truncated.is_empty() {
            map.serialize_entry("truncated", &truncated)?;
        }
        if !self.withheld.is_empty() {
            map.serialize_entry("withheld", &self.withheld)?;
        }
        if let Some(expires) = self.disclosed.unlisted_expiry(&self.folded.profile) {
            map.serialize_entry("expiresAt", &Text(expires))?;
        }
        map.serialize_entry("pending", &self.view.pending)?;
        if !self.claimants.ids.is_empty() {
            let ids = || self.claimants.ids.iter().copied().map(id);
            map.serialize_entry(ProfileBody::CLAIMED_BY, &Seq(ids))?;
        }
        if let Some(zone) = time_zone(self.context) {
            map.serialize_entry("timeZone", zone)?;
        }
        let Assurance { valid_until, link, own_messages_only, claims } = &self.assurance;
        valid_until.iter().try_for_each(|until| map.serialize_entry("validUntil", until))?;
        link.iter().try_for_each(|link| map.serialize_entry("link", link))?;
        if *own_messages_only {
            map.serialize_entry("ownMessagesOnly", &true)?;
        }
        if !claims.is_empty() {
            map.serialize_entry("claims", claims)?;
        }
        Ok(())
    }
}

impl Serialize for ProfileJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        self.identity(&mut map)?;
        self.facts(&mut map)?;
        self.rest(&mut map)?;
        map.end()
    }
}

/// A line of an export.
pub struct ProfileLine<'a>(pub ProfileJson<'a>);

impl Serialize for ProfileLine<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(1))?;
        map.serialize_entry("profile", &self.0)?;
        map.end()
    }
}

/// A list, from a function that creates its iterator.
struct Seq<F>(F);

impl<F, I> Serialize for Seq<F>
where
    F: Fn() -> I,
    I: Iterator<Item: Serialize>,
{
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq((self.0)())
    }
}

/// An object, from a function that creates the iterator of its members.
struct Map<F>(F);

impl<F, I, K, V> Serialize for Map<F>
where
    F: Fn() -> I,
    I: Iterator<Item = (K, V)>,
    K: Serialize,
    V: Serialize,
{
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map((self.0)())
    }
}

/// A value that is serialized as its text.
pub(super) struct Text<T>(pub(super) T);

impl<T: std::fmt::Display> Serialize for Text<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

fn id(id: acquaint_identity::IdentifierId) -> Text<ProfileId> {
    Text(ProfileId(IdentifierId(id.0)))
}

pub(super) fn number(value: Thousandths) -> Shown {
    Shown(value.0.into())
}

struct Seen<'a>(&'a ProfileJson<'a>);

impl Serialize for Seen<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let rollup = &self.0.folded.profile.rollup;
        let mut map = serializer.serialize_map(None)?;
        if let Some(first) = rollup.seen.first {
            map.serialize_entry("first", &Text(first))?;
        }
        if let Some(last) = rollup.seen.last {
            map.serialize_entry("last", &Text(last))?;
        }
        let spans = || {
            let channels = rollup.channels.entries.iter();
            channels.filter_map(|(channel, tally)| Some((channel.as_str(), Span::of(tally)?)))
        };
        map.serialize_entry("byChannel", &Map(spans))?;
        map.serialize_entry("interactions", &rollup.seen.count)?;
        map.end()
    }
}

struct Span {
    first: Timestamp,
    last: Timestamp,
}

impl Span {
    fn of(tally: &Tally) -> Option<Self> {
        let (first, last) = tally.first.zip(tally.last)?;
        Some(Self { first, last })
    }
}

impl Serialize for Span {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(2))?;
        map.serialize_entry("first", &Text(self.first))?;
        map.serialize_entry("last", &Text(self.last))?;
        map.end()
    }
}

struct Orders<'a>(&'a acquaint_profile::Orders);

impl Serialize for Orders<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let acquaint_profile::Orders { counted, claimed, cancelled } = self.0;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("orders", &counted.orders)?;
        map.serialize_entry("revenue", &Text(counted.revenue))?;
        map.serialize_entry("refunds", &counted.refunds)?;
        map.serialize_entry("refunded", &Text(counted.refunded))?;
        if *claimed > 0 {
            map.serialize_entry("claimed", claimed)?;
        }
        if *cancelled > 0 {
            map.serialize_entry("cancelled", cancelled)?;
        }
        map.end()
    }
}

struct ScoreSummary<'a> {
    scores: &'a Scores,
    mean: Shown,
    lowest: &'a Entry<Thousandths>,
    highest: &'a Entry<Thousandths>,
    last: &'a Entry<Thousandths>,
}

impl<'a> ScoreSummary<'a> {
    fn of(scores: &'a Scores) -> Option<Self> {
        Some(Self {
            scores,
            mean: Shown::mean(scores.sum, scores.count)?,
            lowest: scores.lowest.as_ref()?,
            highest: scores.highest.as_ref()?,
            last: scores.last.as_ref()?,
        })
    }
}

impl Serialize for ScoreSummary<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(6))?;
        map.serialize_entry("count", &self.scores.count)?;
        map.serialize_entry("mean", &self.mean)?;
        map.serialize_entry("min", &number(self.lowest.value))?;
        map.serialize_entry("max", &number(self.highest.value))?;
        map.serialize_entry("last", &number(self.last.value))?;
        map.serialize_entry("lastTime", &Text(self.last.time))?;
        map.end()
    }
}

/// The same scores as sentiment, with the messages of the extremes.
struct Sentiment<'a> {
    disclosed: &'a Disclosed<'a>,
    scores: ScoreSummary<'a>,
}

impl<'a> Sentiment<'a> {
    fn of(disclosed: &'a Disclosed<'a>, scores: &'a Scores) -> Option<Self> {
        Some(Self { disclosed, scores: ScoreSummary::of(scores)? })
    }
}

impl Serialize for Sentiment<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(5))?;
        let Self { disclosed, scores } = self;
        map.serialize_entry("count", &scores.scores.count)?;
        map.serialize_entry("mean", &scores.mean)?;
        map.serialize_entry("mostNegative", &Point(disclosed, scores.lowest))?;
        map.serialize_entry("mostPositive", &Point(disclosed, scores.highest))?;
        map.serialize_entry("last", &Point(disclosed, scores.last))?;
        map.end()
    }
}

struct Point<'a>(&'a Disclosed<'a>, &'a Entry<Thousandths>);

impl Serialize for Point<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(3))?;
        let Self(disclosed, entry) = self;
        map.serialize_entry("score", &number(entry.value))?;
        map.serialize_entry("time", &Text(entry.time))?;
        map.serialize_entry("messageId", &disclosed.message_id(entry.message_id.as_str()))?;
        map.end()
    }
}
