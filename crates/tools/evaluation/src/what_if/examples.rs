//! Examples of changes, each with the link or the refusal that causes it.

use std::cmp::Reverse;

use acquaint_identity::{Explanation, KeyId, Memory, Reader, Resolver, Rules, Step};

use super::comparison::{Comparison, Move, Parts};
use super::partition::{Ownership, Partition, Size};
use super::report::{Example, LargestProfile, Link, PartExample, SideReport};
use super::words;
use crate::in_memory::infallible;

/// Identifiers shown for each part.
const NAMED_MAX: usize = 4;
/// Parts shown for each profile.
const PARTS_MAX: usize = 4;
/// Profiles in each list of the largest.
const LARGEST_MAX: usize = 3;

/// The rows of a partition, its rules, and its profiles.
type Side<'a> = (&'a Memory, &'a Rules, &'a Partition);

/// The source of examples: both partitions.
pub(super) struct Examples<'a> {
    pub(super) before: Side<'a>,
    pub(super) after: Side<'a>,
}

impl Examples<'_> {
    /// At most `count` examples, alternating between kinds, in order of vertex.
    pub(super) fn draw(&self, comparison: &Comparison, count: usize) -> Vec<Example> {
        let mut merges = comparison.merges.values();
        let mut splits = comparison.splits.values();
        let mut moves = comparison.moves.iter();
        let mut examples = Vec::new();
        while examples.len() < count {
            let before = examples.len();
            examples.extend(merges.next().map(|parts| self.merge(parts)));
            examples.extend(splits.next().map(|parts| self.split(parts)));
            examples.extend(moves.next().map(|moved| self.moved(*moved)));
            if examples.len() == before {
                break;
            }
        }
        examples.truncate(count);
        examples
    }

    /// The size of a partition, and its largest profiles.
    pub(super) fn summary(&self, side: &Partition) -> SideReport {
        let people = side.people();
        let assets = side.assets();
        let largest = |by: fn(&Size) -> u64| {
            let mut all: Vec<(&KeyId, &Size)> = people.iter().collect();
            all.sort_by_key(|(root, size)| (Reverse(by(size)), **root));
            let named = all.into_iter().take(LARGEST_MAX);
            named
                .map(|(root, size)| LargestProfile {
                    identifier: self.name(*root),
                    people: size.people,
                    identifiers: size.identifiers,
                })
                .collect()
        };
        let assets_of = |whose| assets.get(&whose).copied().unwrap_or(0);
        SideReport {
            profiles: people.len() as u64,
            identifiers: side.identifiers(),
            assets_owned: assets_of(Ownership::OnePerson),
            assets_by_day: assets_of(Ownership::ByDay),
            assets_shared: assets_of(Ownership::Shared),
            assets_unlinked: assets_of(Ownership::Unlinked),
            largest_by_people: largest(|size| size.people),
            largest_by_identifiers: largest(|size| size.identifiers),
        }
    }

    /// The parts, the largest first, each with its strongest vertex first.
    fn by_size(&self, parts: &Parts) -> Vec<Vec<KeyId>> {
        let strength = |vertex: &KeyId| (self.before.2.name(*vertex), *vertex);
        let mut sorted: Vec<Vec<KeyId>> = parts.values().cloned().collect();
        for vertices in &mut sorted {
            vertices.sort_by_key(strength);
        }
        sorted.sort_by_key(|vertices| (Reverse(vertices.len()), vertices.first().map(strength)));
        sorted
    }

    fn merge(&self, parts: &Parts) -> Example {
        let parts = self.by_size(parts);
        let (before, after) = (self.before.2, self.after.2);
        let link = two_of(&parts).and_then(|(a, b)| {
            let crosses = |step: &Step| before.profile(step.from) != before.profile(step.to);
            self.weakest(self.after, (a, b), crosses)
        });
        Example::Merge {
            profile: self.name(after.profile(parts[0][0])),
            of: self.parts(&parts),
            weakest: link.map(|step| self.link(&step)),
        }
    }

    fn split(&self, parts: &Parts) -> Example {
        let parts = self.by_size(parts);
        let (before, after) = (self.before.2, self.after.2);
        // The link that held the parts together, explained under the new rules.
        let ends = two_of(&parts).map(|(a, b)| {
            let crosses = |step: &Step| after.profile(step.from) != after.profile(step.to);
            let link = self.weakest(self.before, (a, b), crosses);
            link.map_or((a, b), |step| (step.from, step.to))
        });
        Example::Split {
            profile: self.name(before.profile(parts[0][0])),
            into: self.parts(&parts),
            between: ends.map(|(a, b)| [self.name(a), self.name(b)]),
            refused_by: ends.map(|ends| self.why_not(ends)),
        }
    }

    fn moved(&self, moved: Move) -> Example {
        let names = |side: &Partition| -> Vec<String> {
            let owners = side.owners(moved.asset).1.into_iter();
            owners.take(NAMED_MAX).map(|owner| self.name(owner)).collect()
        };
        // An asset with a new owner needs no reason for the loss of the old one.
        let owners = self.before.2.owners(moved.asset).1;
        let lost = owners.into_iter().next();
        let lost = lost.filter(|_| moved.after != Ownership::OnePerson);
        Example::Move {
            identifier: self.name(moved.asset),
            before: moved.before,
            owners_before: names(self.before.2),
            after: moved.after,
            owners_after: names(self.after.2),
            refused_by: lost.map(|owner| self.why_not((moved.asset, owner))),
        }
    }

    /// The weakest link on the path between two vertices, of the wanted ones if the path has any.
    fn weakest(
        &self,
        (memory, rules, _): Side<'_>,
        (a, b): (KeyId, KeyId),
        wanted: impl Fn(&Step) -> bool,
    ) -> Option<Step> {
        let explained = infallible(Resolver::new(memory, rules).explain(a, b));
        let Explanation::Linked { mut path, .. } = explained else {
            return None;
        };
        if path.iter().any(&wanted) {
            path.retain(wanted);
        }
        path.into_iter().max_by_key(|step| (step.rule, Reverse(step.seen.days)))
    }

    fn why_not(&self, (a, b): (KeyId, KeyId)) -> String {
        let (memory, rules, _) = self.after;
        let explained = infallible(Resolver::new(memory, rules).explain(a, b));
        words::why_not(&explained, rules, |vertex| self.name(vertex))
    }

    fn link(&self, step: &Step) -> Link {
        Link {
            a: self.name(step.from),
            b: self.name(step.to),
            rule: words::rule(step.rule),
            days: step.seen.days.into(),
        }
    }

    fn parts(&self, parts: &[Vec<KeyId>]) -> Vec<PartExample> {
        let shown = parts.iter().take(PARTS_MAX);
        shown
            .map(|vertices| PartExample {
                identifiers: vertices
                    .iter()
                    .take(NAMED_MAX)
                    .map(|vertex| self.name(*vertex))
                    .collect(),
                people: vertices.len() as u64,
            })
            .collect()
    }

    /// `namespace:value` of a vertex, which is in both partitions.
    fn name(&self, vertex: KeyId) -> String {
        let (memory, rules, partition) = self.before;
        let known = partition.name(vertex).and_then(|(rank, id)| {
            let row = infallible(memory.identifier(vertex, id))?;
            let rule = rules.namespace(rank);
            Some(format!("{}:{}", rule.name, row.canonical))
        });
        known.unwrap_or_else(|| "an identifier without evidence".to_owned())
    }
}

fn two_of(parts: &[Vec<KeyId>]) -> Option<(KeyId, KeyId)> {
    Some((*parts.first()?.first()?, *parts.get(1)?.first()?))
}
