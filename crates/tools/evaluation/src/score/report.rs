//! The scores as data.

use std::collections::BTreeMap;

use serde::Serialize;

use super::harm::HarmReport;
use super::owners::Owners;
use super::partition_scores::PartitionScores;
use super::tally::{ClassCount, Partitions, Tally};
use super::truth::Truth;
use crate::orders::OrdersReport;

/// The scores of a partition.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ScoreReport {
    /// The customers who see another person's content, and the share of their own that they see.
    pub harm: HarmReport,
    /// The same for a resolver that works as Segment documents it.
    pub flat_matching: HarmReport,
    /// The messages that the scores are about, and those left out.
    pub messages: MessagesReport,
    /// Scores over pairs of messages.
    pub pairwise: PairwiseReport,
    /// Scores over messages.
    pub b_cubed: BCubedReport,
    /// Comparison with perfect knowledge of the owners, if they are given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oracle: Option<OracleReport>,
    /// The best scores that the stream allows, if the owners are given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bound: Option<BoundReport>,
    /// Persons in a profile with another person.
    pub persons: PersonsReport,
    /// The largest profile.
    pub largest_profile: LargestReport,
    /// Profiles in which one person is found.
    pub profiles_per_person: SpreadReport,
    /// The result of the order test, if it ran.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub orders: Option<OrdersReport>,
    /// Profiles with more than one person, those with most persons first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mixed_profiles: Vec<MixedProfile>,
}

/// The scored messages, and those left out.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct MessagesReport {
    /// Messages in the scores.
    pub scored: u64,
    /// Scored messages without a profile: each counts as a profile of its own.
    pub unattributed: u64,
    /// Messages of the export that are missing in the truth.
    pub unknown: u64,
    /// Message ids that were repeated with other identifiers.
    pub repeated: u64,
    /// Rows of the owners file with a placeholder or a malformed value.
    pub owners_unusable: u64,
    /// Profiles with pending identity resolution.
    pub profiles_pending: u64,
    /// All messages of the truth by class.
    pub classes: BTreeMap<String, ClassCount>,
}

/// Scores over pairs of messages.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PairwiseReport {
    /// Right pairs, as a share of the pairs in one profile.
    pub precision: f64,
    /// Right pairs, as a share of the pairs of one person.
    pub recall: f64,
    /// The harmonic mean of both.
    pub f1: f64,
    /// Pairs of one person in one profile.
    pub pairs_right: u64,
    /// Pairs in one profile.
    pub pairs_claimed: u64,
    /// Pairs of one person.
    pub pairs_real: u64,
}

/// Scores over messages, each with its own profile and person.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BCubedReport {
    /// The average purity of a message's profile.
    pub precision: f64,
    /// The average share of the person in that profile.
    pub recall: f64,
    /// The harmonic mean of both.
    pub f1: f64,
}

/// Comparison with the oracle, which knows the owners of each identifier.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OracleReport {
    /// The right pairs of the partition, as a share of those of the oracle.
    pub recall_share: f64,
    /// The oracle's own recall.
    pub recall: f64,
    /// The oracle's own precision.
    pub precision: f64,
    /// Identifiers with an owner.
    pub identifiers: u64,
}

/// The scores of the bound: every message with any evidence is where it belongs, and the others
/// stay where the stream puts them.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BoundReport {
    /// Right pairs, as a share of the pairs in one component.
    pub precision: f64,
    /// Right pairs, as a share of the pairs of one person.
    pub recall: f64,
    /// Persons in a component with another person.
    pub mixed: u64,
    /// Their share of all persons.
    pub mixed_share: f64,
    /// Pairs of one person in one component.
    pub pairs_right: u64,
    /// Pairs in one component.
    pub pairs_claimed: u64,
}

/// Persons, and those who share a profile.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PersonsReport {
    /// The number of persons.
    pub persons: u64,
    /// Persons who share a profile with another person.
    pub mixed: u64,
    /// Their share of all persons.
    pub mixed_share: f64,
}

/// The largest profile, by persons and by messages.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LargestReport {
    /// The number of persons.
    pub persons: u64,
    /// The number of messages.
    pub messages: u64,
}

/// The distribution of a number over the persons.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SpreadReport {
    /// The mean.
    pub mean: f64,
    /// Half of the persons have no more.
    pub median: u64,
    /// Of 100 persons, 99 have no more.
    pub p99: u64,
}

/// A profile with more than one person.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct MixedProfile {
    /// The id of the profile.
    pub profile_id: String,
    /// Messages by person.
    pub persons: BTreeMap<String, u64>,
}

impl ScoreReport {
    /// The scores of a tally, with the profiles that hold most persons, `mixed_max` at most.
    #[must_use]
    pub fn new(tally: Tally<'_>, mixed_max: usize) -> Self {
        let (truth, owners) = (tally.truth, tally.owners);
        let (unknown, repeated, profiles_pending) = (tally.unknown, tally.repeated, tally.pending);
        let partitions = tally.partitions();
        let live = partitions.live.scores();
        let oracle = owners.is_given.then(|| OracleReport::of(&partitions, &live, owners));
        let bound = owners.is_given.then(|| BoundReport::of(&partitions));
        let mixed_profiles = mixed(&partitions, truth, mixed_max);
        let messages = MessagesReport {
            scored: live.messages,
            unattributed: partitions.unattributed,
            unknown,
            repeated,
            owners_unusable: owners.unusable,
            profiles_pending,
            classes: partitions.classes,
        };
        Self {
            harm: partitions.harm,
            flat_matching: partitions.flat_harm,
            messages,
            pairwise: PairwiseReport {
                precision: live.precision(),
                recall: live.recall(),
                f1: live.f1(),
                pairs_right: live.pairs_right,
                pairs_claimed: live.pairs_claimed,
                pairs_real: live.pairs_real,
            },
            b_cubed: BCubedReport {
                precision: live.b_cubed_precision,
                recall: live.b_cubed_recall,
                f1: live.b_cubed_f1(),
            },
            oracle,
            bound,
            persons: PersonsReport {
                persons: live.persons,
                mixed: live.persons_mixed,
                mixed_share: live.mixed_share(),
            },
            largest_profile: LargestReport {
                persons: live.persons_in_largest,
                messages: live.messages_in_largest,
            },
            profiles_per_person: SpreadReport {
                mean: live.profiles_per_person.mean,
                median: live.profiles_per_person.median,
                p99: live.profiles_per_person.p99,
            },
            orders: None,
            mixed_profiles,
        }
    }
}

impl OracleReport {
    fn of(partitions: &Partitions, live: &PartitionScores, owners: &Owners) -> Self {
        let oracle = partitions.oracle.scores();
        Self {
            recall_share: live.recall_share_of(&oracle),
            recall: oracle.recall(),
            precision: oracle.precision(),
            identifiers: owners.owned(),
        }
    }
}

impl BoundReport {
    fn of(partitions: &Partitions) -> Self {
        let bound = partitions.bound.scores();
        Self {
            precision: bound.precision(),
            recall: bound.recall(),
            mixed: bound.persons_mixed,
            mixed_share: bound.mixed_share(),
            pairs_right: bound.pairs_right,
            pairs_claimed: bound.pairs_claimed,
        }
    }
}

/// The profiles with most persons; ties are in order of id.
fn mixed(partitions: &Partitions, truth: &Truth, count_max: usize) -> Vec<MixedProfile> {
    let mut profiles: Vec<MixedProfile> = partitions
        .live
        .mixed()
        .into_iter()
        .map(|(profile, persons)| MixedProfile {
            profile_id: name(partitions.profiles.name(profile)),
            persons: persons
                .into_iter()
                .map(|(person, count)| (name(truth.persons.name(person)), count))
                .collect(),
        })
        .collect();
    profiles.sort_by(|a, b| {
        let by_persons = b.persons.len().cmp(&a.persons.len());
        by_persons.then_with(|| a.profile_id.cmp(&b.profile_id))
    });
    profiles.truncate(count_max);
    profiles
}

fn name(known: Option<&str>) -> String {
    known.unwrap_or_default().to_owned()
}
