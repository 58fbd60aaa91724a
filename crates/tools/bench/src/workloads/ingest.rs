//! Messages to send: new people, known people, people that merge, eight channels.
//!
//! - Message ids carry the run and the connection, so that no two runs on one store share one.
//! - The same seed, run and connection give the same messages.

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use super::omnichannel::Mix;
use super::workload::Workload;
use crate::client::{Message, Properties, Traits};
use crate::population::{Customer, mixed, time, uuid};

/// The people that messages are about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Each message brings a new person with a login and an address.
    New,
    /// Customers of the population, so many.
    Known(usize),
    /// The same on the day of their last visit, in the population of the same seed.
    SameDay(usize),
    /// [`Self::New`] and [`Self::Known`] in turn.
    NewAndKnown(usize),
    /// Every third message joins two profiles of earlier batches.
    Merge,
    /// Eight channels.
    Omnichannel,
}

impl Kind {
    /// The messages of a workload, in a population with this number of customers.
    pub fn of(workload: Workload, customers: usize) -> Self {
        match workload {
            Workload::IngestNew => Self::New,
            Workload::IngestNewAndKnown => Self::NewAndKnown(customers),
            Workload::IngestMerge => Self::Merge,
            Workload::IngestOmnichannel => Self::Omnichannel,
            Workload::IngestSameDay => Self::SameDay(customers),
            _ => Self::Known(customers),
        }
    }

    /// Whether some messages are sent twice on purpose.
    pub fn has_duplicates(self) -> bool {
        self == Self::Omnichannel
    }
}

/// The messages of one connection, without an end.
#[derive(Debug)]
pub struct Ingest {
    kind: Kind,
    seed: u64,
    run: u64,
    connection: usize,
    rng: ChaCha8Rng,
    count: u64,
    mix: Mix,
}

impl Ingest {
    /// The messages of a connection in a run.
    pub fn new(kind: Kind, seed: u64, run: u64, connection: usize) -> Self {
        let stream = seed ^ run.rotate_left(24) ^ (connection as u64) << 48;
        Self {
            kind,
            seed,
            run,
            connection,
            rng: ChaCha8Rng::seed_from_u64(stream),
            count: 0,
            mix: Mix::new(run, connection),
        }
    }

    /// The next messages.
    pub fn batch(&mut self, messages: usize) -> Vec<Message> {
        (0..messages).map(|_| self.message(messages as u64)).collect()
    }

    /// The next message of a batch of this size.
    fn message(&mut self, batch: u64) -> Message {
        let count = self.count;
        self.count += 1;
        let id = format!("{}-{}-{count}", self.run, self.connection);
        match self.kind {
            Kind::New => self.new_person(id),
            Kind::NewAndKnown(_) if count.is_multiple_of(2) => self.new_person(id),
            Kind::Known(customers) | Kind::SameDay(customers) | Kind::NewAndKnown(customers) => {
                self.known_person(id, customers)
            }
            Kind::Merge => self.merging(id, count, batch),
            Kind::Omnichannel => self.mix.message(id, &mut self.rng),
        }
    }

    fn new_person(&mut self, id: String) -> Message {
        let user = format!("new-{id}");
        let time = time(self.rng.random_range(0..300), 30_000);
        let traits = Traits {
            email: Some(format!("{user}@example.com")),
            first_name: Some("Nora"),
            city: Some("Trento"),
            ..Traits::default()
        };
        Message::new("identify", "web", id, time).user(user).traits(traits)
    }

    fn known_person(&mut self, id: String, customers: usize) -> Message {
        let number = self.rng.random_range(0..customers.max(1));
        let day = match self.kind {
            Kind::SameDay(_) => Customer { number }.last_day(self.seed),
            _ => self.rng.random_range(0..300),
        };
        let time = time(day, 30_000);
        let properties = Properties {
            sku: Some(format!("sku-{}", self.rng.random_range(0..500))),
            ..Properties::default()
        };
        Message::new("track", "web", id, time)
            .user(Customer { number }.user())
            .event("Product Viewed")
            .properties(properties)
    }

    /// A browser, a login, and a message with the browser and the login of an earlier batch. Within
    /// one batch, a store could unite them before it has written any profile.
    fn merging(&mut self, id: String, count: u64, batch: u64) -> Message {
        // The people of the first joins have no earlier messages, and are created by them.
        let lead = if count % 3 == 2 { 0 } else { (batch + 1) / 3 };
        let number = count / 3 + lead;
        let person = mixed([self.run, self.connection as u64, number]);
        let name = format!("merge-{}-{}-{number}", self.run, self.connection);
        let time = time(self.rng.random_range(0..300), 30_000);
        let browser = uuid(7, person);
        match count % 3 {
            0 => Message::new("page", "web", id, time).anonymous(browser).named("Pricing"),
            1 => Message::new("identify", "web", id, time).user(name.clone()).traits(Traits {
                email: Some(format!("{name}@example.com")),
                first_name: Some("Nora"),
                ..Traits::default()
            }),
            _ => {
                Message::new("page", "web", id, time).user(name).anonymous(browser).named("Account")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const KINDS: [Kind; 6] = [
        Kind::New,
        Kind::SameDay(50),
        Kind::Known(50),
        Kind::NewAndKnown(50),
        Kind::Merge,
        Kind::Omnichannel,
    ];

    #[test]
    fn seed_run_and_connection_decide() {
        for kind in KINDS {
            let batch = |seed, run, connection| Ingest::new(kind, seed, run, connection).batch(50);
            assert_eq!(batch(1, 2, 3), batch(1, 2, 3), "{kind:?}");
            assert_ne!(batch(1, 2, 3), batch(2, 2, 3), "{kind:?}");
            assert_ne!(batch(1, 2, 3), batch(1, 2, 4), "{kind:?}");
        }
    }

    #[test]
    fn a_message_of_the_same_day_repeats_the_last_visit() {
        let visit = |message: &Message| {
            let day = message.timestamp.map(|millis| millis / 86_400_000);
            (message.user_id.clone(), message.anonymous_id.clone(), day)
        };
        let last = (0..50).filter_map(|number| Customer { number }.messages(7).pop());
        let last: BTreeSet<_> = last.map(|message| visit(&message)).collect();
        for message in Ingest::new(Kind::SameDay(50), 7, 2, 3).batch(200) {
            assert!(last.contains(&visit(&message)), "{message:?}");
        }
    }

    #[test]
    fn message_ids_are_unique_between_runs_and_connections() {
        for kind in KINDS {
            let mut ids = BTreeSet::new();
            for (run, connection) in [(1, 0), (1, 1), (2, 0), (2, 1)] {
                let batch = Ingest::new(kind, 1, run, connection).batch(100);
                ids.extend(batch.into_iter().map(|message| message.message_id));
            }
            assert_eq!(ids.len() == 400, !kind.has_duplicates(), "{kind:?}");
        }
    }

    #[test]
    fn half_of_a_batch_of_new_and_known_people_is_known() {
        let batch = Ingest::new(Kind::of(Workload::IngestNewAndKnown, 1), 1, 2, 3).batch(100);
        let users = batch.into_iter().filter_map(|message| message.user_id);
        let (known, new): (Vec<_>, Vec<_>) =
            users.partition(|user| *user == Customer { number: 0 }.user());
        assert_eq!((known.len(), BTreeSet::from_iter(new).len()), (50, 50));
    }

    #[test]
    fn single_messages_join_a_browser_and_a_login_of_their_own() {
        let mut ingest = Ingest::new(Kind::Merge, 1, 1, 1);
        let messages: Vec<_> = (0..30).flat_map(|_| ingest.batch(1)).collect();
        for three in messages.chunks(3) {
            let (browser, login) = (&three[0].anonymous_id, &three[1].user_id);
            assert!(three[0].user_id.is_none() && three[1].anonymous_id.is_none());
            assert_eq!((&three[2].anonymous_id, &three[2].user_id), (browser, login));
        }
        let browsers: BTreeSet<_> =
            messages.iter().filter_map(|one| one.anonymous_id.as_ref()).collect();
        assert_eq!(browsers.len(), 10);
    }

    #[test]
    fn every_third_message_joins_two_profiles_of_earlier_batches() {
        for size in [1, 2, 3, 10, 100, 1_000] {
            let mut ingest = Ingest::new(Kind::Merge, 1, 1, 1);
            let (mut separate, mut merges) = (BTreeSet::new(), Vec::new());
            for _ in 0..9 {
                let (mut created, mut merged) = (Vec::new(), 0);
                for message in ingest.batch(size) {
                    match (message.anonymous_id, message.user_id) {
                        (Some(browser), Some(login)) => {
                            merged +=
                                usize::from(separate.remove(&browser) && separate.remove(&login));
                        }
                        (browser, login) => created.extend(browser.or(login)),
                    }
                }
                separate.extend(created);
                merges.push(merged);
            }
            assert_eq!(merges[3..].iter().sum::<usize>(), 6 * size / 3, "{size}: {merges:?}");
        }
    }
}
