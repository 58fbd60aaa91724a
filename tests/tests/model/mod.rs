//! One seeded history mixes the features on a real node, and the promises are checked after each
//! step.
//!
//! ```text
//! seed ─► step ─► run on the node ─► checks ─► next step
//!          │                           │
//!    messages, merges, undo,     the data decides the profiles; the erased stay erased;
//!    erasure, retention, kill,   doubt grants nothing; maintenance is no news;
//!    restore, replay, opt-outs   a refusal stays; the receiver's audience is true
//! ```
//!
//! A further feature joins with a variant of [`Step`], and with a check of its promise.
//! `make model` runs many histories, and `ACQUAINT_TEST_MODEL_SEED` repeats one.

#![allow(clippy::unwrap_used)]

mod accounts;
mod checks;
mod computed;
mod people;
mod refusals;
mod run;
mod trait_rules;

use acquaint_testing::number_from;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};

use self::checks::Observed;
use self::run::Run;

/// One thing that happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// Customers visit, order, decide on their consent, and join or leave the segment.
    Live,
    /// An operator merges two customers.
    Merge,
    /// An operator undoes a merge.
    Undo,
    /// A customer is erased.
    Erase,
    /// A retention policy is set, and its sweep runs.
    Expire,
    /// The node is killed, and starts again.
    Kill,
    /// The node is restored to an earlier point, and gets the later messages again.
    Restore,
    /// Every message arrives again, in another order.
    Replay,
    /// Subscribers opt out through a connector. Servers, pages and imports have their addresses.
    OptOut,
    /// Sign-ups, claims, facts and the undo of imports take these addresses away.
    Disturb,
}

impl Step {
    const OTHERS: [Self; 9] = [
        Self::Merge,
        Self::Undo,
        Self::Erase,
        Self::Expire,
        Self::Kill,
        Self::Restore,
        Self::Replay,
        Self::OptOut,
        Self::Disturb,
    ];

    /// Whether the step tells the store nothing new about a customer.
    fn is_maintenance(self) -> bool {
        !matches!(self, Self::Live | Self::Merge | Self::Undo | Self::OptOut | Self::Disturb)
    }
}

/// A history in which every kind of step happens, with this number of further ones.
fn history(random: &mut StdRng, further: usize) -> Vec<Step> {
    let mut others = [Step::OTHERS.as_slice(), &[Step::Merge, Step::Erase]].concat();
    others.extend((0..further).map(|_| *Step::OTHERS.choose(random).unwrap()));
    others.shuffle(random);
    others.chunks(2).flat_map(|pair| [&[Step::Live], pair].concat()).collect()
}

async fn check_history(seed: u64, further: usize) {
    let mut random = StdRng::seed_from_u64(seed);
    let steps = history(&mut random, further);
    let mut run = Run::start(random).await;
    let mut before = Observed::of(&run).await;
    for (number, step) in steps.into_iter().enumerate() {
        // A failed test shows its output.
        println!("seed {seed}, step {number}: {step:?}");
        run.take(step).await;
        let after = Observed::of(&run).await;
        checks::the_data_decides_the_profiles(&mut run).await;
        checks::the_erased_stay_erased(&run).await;
        checks::the_figures_add_up(&run).await;
        accounts::the_interactions_decide_the_accounts(&run.server).await;
        computed::the_interactions_decide_the_values(&run.server).await;
        trait_rules::the_rules_decide(&run).await;
        refusals::only_a_grant_lifts_a_refusal(&run.server, &run.subscribers).await;
        checks::doubt_grants_nothing(&run, &after);
        if step.is_maintenance() {
            checks::maintenance_is_no_news(step, &before, &after);
        }
        checks::the_audience_is_true(&run, &after).await;
        if step.is_maintenance() {
            checks::no_entry_has_fired(&run, &before);
        }
        before = Observed::of(&run).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn promises_hold_where_features_meet() {
    check_history(number_from("ACQUAINT_TEST_MODEL_SEED").unwrap_or(1), 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn promises_hold_in_long_histories() {
    let first = number_from("ACQUAINT_TEST_MODEL_SEED").unwrap_or(2);
    for seed in (first..).take(number_from("ACQUAINT_TEST_MODEL_SEEDS").unwrap_or(4) as usize) {
        check_history(seed, 15).await;
    }
}
