//! The effect of a fact before it is stated.
//!
//! ```text
//! stored rows ─► fact, steps ─► writes in memory ─► lookups with and without them ─► Preview
//! ```
//!
//! - The resolver runs as it does for a stated fact, so a complete preview is exact.
//! - The steps and the compared profiles are bounded.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Fact, IdentifierId, Lookup, ProfileView, Reader, Refusal, Rules};
use crate::resolver::Resolver;
use crate::store::draft::Draft;

/// The steps that follow a fact in a preview, at most.
const STEPS_MAX: usize = 8;
/// The profile ids that a preview compares, at most.
const PROFILES_MAX: usize = 50;

/// The profiles that a fact would change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preview {
    /// The profiles as they are.
    pub before: Vec<ProfileView>,
    /// The profiles that take their place.
    pub after: Vec<ProfileView>,
    /// Whether this is the whole effect.
    pub is_complete: bool,
}

impl Preview {
    /// Computes the effect of a fact on these rows, or its refusal.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn of<R: Reader>(
        stored: &R,
        rules: &Rules,
        fact: &Fact,
    ) -> Result<Result<Self, Refusal>, R::Error> {
        let present = Resolver::new(stored, rules);
        let mut effects = match present.fact(fact)? {
            Ok(effects) => effects,
            Err(refusal) => return Ok(Err(refusal)),
        };
        // A step would also run the tasks of other commands, which are no effect of the fact.
        let is_idle = present.pending(1)?.is_empty();
        let mut steps_left = if is_idle { STEPS_MAX } else { 0 };
        let mut draft = Draft::over(stored);
        let mut ids = BTreeSet::new();
        let is_pending = loop {
            ids.extend(effects.changes.iter().flat_map(|change| change.old.union(&change.new)));
            ids.extend(&effects.members);
            let is_pending = effects.pending;
            draft.apply(effects);
            if !is_pending || steps_left == 0 {
                break is_pending;
            }
            steps_left -= 1;
            effects = Resolver::new(&draft, rules).step()?;
        };
        let before = profiles(&present, &ids)?;
        let after = profiles(&Resolver::new(&draft, rules), &ids)?;
        Ok(Ok(Self {
            before: difference(&before, &after),
            after: difference(&after, &before),
            is_complete: is_idle && !is_pending && ids.len() <= PROFILES_MAX,
        }))
    }
}

type Profiles = BTreeMap<IdentifierId, ProfileView>;

/// The profiles that the first of these ids lead to.
fn profiles<R: Reader>(
    resolver: &Resolver<'_, R>,
    ids: &BTreeSet<IdentifierId>,
) -> Result<Profiles, R::Error> {
    let mut profiles = Profiles::new();
    for id in ids.iter().take(PROFILES_MAX) {
        if let Some(vertex) = resolver.resolve(*id)?
            && let Lookup::Profile(profile)
            | Lookup::Shared { profile, .. }
            | Lookup::Blocked { profile } = resolver.lookup(vertex)?
        {
            profiles.insert(profile.canonical, profile);
        }
    }
    Ok(profiles)
}

/// The profiles that `others` lacks, or has with other members.
fn difference(profiles: &Profiles, others: &Profiles) -> Vec<ProfileView> {
    let differs = |profile: &&ProfileView| {
        let other = others.get(&profile.canonical);
        other.is_none_or(|other| {
            other.members != profile.members || other.strands != profile.strands
        })
    };
    profiles.values().filter(differs).cloned().collect()
}
