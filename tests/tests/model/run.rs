//! A node with a backup and a webhook, on which the steps happen.

use acquaint_testing::{RecordingProxy, Server, TOKEN};
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use serde_json::{Value, json};

use super::Step;
use super::checks::{is_in_audience, logins, lost_entries, profile, triggers};
use super::people::{PURPOSE, People};
use super::refusals::{self, Disturbance, Subscriber};
use super::trait_rules;
use crate::backup::{OPTIONS, Target, at, call, next_point, succeeds, until};

/// Half of the history expires, and no order does.
const PERIODS: &str = "--interactions 30 --orders 3650 --anonymous 20";
/// The number of people whom no erasure takes.
const PRESENT_MIN: usize = 4;

/// Something that the node was told, and that its senders repeat after a restore.
#[derive(Clone)]
enum Input {
    Messages(Vec<Value>),
    Merge([String; 2]),
    Undo([String; 2]),
    Retention,
    OptOut(Subscriber),
    Disturb(Subscriber, Disturbance),
}

/// The point for the next restore.
#[derive(Default)]
struct Point {
    time: String,
    /// The number of inputs before it.
    inputs: usize,
    /// The number of triggers that the receiver got before it.
    triggers: usize,
}

/// The node, and everything around it.
pub(super) struct Run {
    pub(super) server: Server,
    pub(super) receiver: RecordingProxy,
    pub(super) people: People,
    pub(super) subscribers: Vec<Subscriber>,
    pub(super) random: StdRng,
    /// The profile ids of the audience at the last restore, after which a receiver reads it anew.
    pub(super) restored_audience: Vec<String>,
    /// The ids of the entries that the receiver drops when it reads the audience anew.
    pub(super) lost_entries: Vec<String>,
    target: Target,
    webhook: String,
    inputs: Vec<Input>,
    point: Point,
    /// The pairs of logins that are merged.
    merges: Vec<[String; 2]>,
}

impl Run {
    pub(super) async fn start(mut random: StdRng) -> Self {
        let (mut target, receiver) = (Target::new(), RecordingProxy::start(None, &[]).await);
        target.workspace = [trait_rules::RULES, refusals::CONNECTOR].join("\n").leak();
        let server = target.start().await;
        let segment = json!({"when": {"trait": "member", "is": true},
            "trigger": {"purpose": PURPOSE, "backfill": true}});
        call(&server, "PUT /v1/segments/members", segment).await;
        super::computed::define(&server).await;
        let create = format!("webhook create {}/hooks --segment members", receiver.host());
        succeeds(at(&server, &create));
        let webhooks = server.get("/v1/webhooks").await.1;
        let webhook = webhooks["webhooks"][0]["id"].as_str().unwrap().to_owned();
        let (people, point) = (People::new(&mut random), Default::default());
        let (inputs, merges, restored_audience, lost_entries) = Default::default();
        let mut run = Self {
            server,
            receiver,
            people,
            subscribers: Vec::new(),
            random,
            restored_audience,
            lost_entries,
            target,
            webhook,
            inputs,
            point,
            merges,
        };
        run.live(60).await;
        trait_rules::state(&run).await;
        run.opt_out().await;
        run.mark_point().await;
        run
    }

    pub(super) async fn take(&mut self, step: Step) {
        match step {
            Step::Live => self.live(12).await,
            Step::Merge => self.merge().await,
            Step::Undo => {
                if let Some(pair) = self.merges.pop() {
                    self.tell(Input::Undo(pair)).await;
                }
            }
            Step::Erase => self.erase().await,
            Step::Expire => self.tell(Input::Retention).await,
            Step::Kill => {
                self.server.kill_nine();
                self.server.restart().await;
            }
            Step::Restore => self.restore().await,
            Step::Replay => self.replay().await,
            Step::OptOut => self.opt_out().await,
            Step::Disturb => {
                for subscriber in self.subscribers.clone() {
                    let disturbance = subscriber.next_disturbance(&mut self.random);
                    println!("{disturbance:?} for {subscriber:?}");
                    self.tell(Input::Disturb(subscriber, disturbance)).await;
                }
            }
        }
    }

    async fn opt_out(&mut self) {
        for subscriber in Subscriber::all_kinds(self.subscribers.len()) {
            self.subscribers.push(subscriber.clone());
            self.tell(Input::OptOut(subscriber)).await;
        }
    }

    /// Sends this number of past acts, and a live one of each person.
    async fn live(&mut self, acts: usize) {
        let (present, mut messages) = (self.people.present(), Vec::new());
        for _ in 0..acts {
            let number = *present.choose(&mut self.random).unwrap();
            messages.extend(self.people.past_act(number, &mut self.random));
        }
        messages.extend(super::accounts::beside(&messages));
        for number in present {
            messages.push(self.people.live_act(number, &mut self.random));
        }
        self.tell(Input::Messages(messages)).await;
    }

    /// Merges two members of a household.
    async fn merge(&mut self) {
        let (all, present) = (&self.people.all, self.people.present());
        let pairs = present.windows(2).map(|pair| [&all[pair[0]], &all[pair[1]]]);
        let pairs = pairs.filter(|[one, other]| one.household == other.household);
        let pairs = pairs.map(|pair| pair.map(|person| person.login.clone()));
        let pairs: Vec<_> = pairs.filter(|pair| !self.merges.contains(pair)).collect();
        if let Some(pair) = pairs.choose(&mut self.random) {
            println!("merging {pair:?}");
            self.merges.push(pair.clone());
            self.tell(Input::Merge(pair.clone())).await;
        }
    }

    /// Erases a customer, and so every login of their profile.
    async fn erase(&mut self) {
        let present = self.people.present();
        let login = self.people.all[*present.choose(&mut self.random).unwrap()].login.clone();
        let erased = logins(&profile(&self.server, &format!("user_id:{login}")).await);
        if erased.is_empty() || present.len() < PRESENT_MIN + erased.len() {
            return;
        }
        println!("erasing {erased:?}");
        let mode = if self.random.random_bool(0.5) { "forget" } else { "suppress" };
        let request = json!({"keys": [format!("user_id:{login}")], "mode": mode});
        call(&self.server, &format!("PUT /v1/erasures/e-{}", present.len()), request).await;
        self.until_erased().await;
        for person in &mut self.people.all {
            person.is_erased |= erased.contains(&person.login);
        }
        self.merges.retain(|[one, _]| !erased.contains(one));
    }

    async fn until_erased(&self) {
        let pending = async || self.server.get("/v1/erasures?status=pending").await.1;
        until(&self.server, "the erasures", async || pending().await["erasures"] == json!([]))
            .await;
    }

    /// Follows the manual: restores, sends the lost messages again, and enables the webhook.
    async fn restore(&mut self) {
        // The ledger has every erasure by the next point.
        next_point(&self.server).await;
        self.server.stop().await;
        let groups = self.random.random_range(1..=3);
        self.server = self.target.restore(&format!("--at {}", self.point.time), groups).await;
        succeeds(at(&self.server, "backup create"));
        self.until_erased().await;
        for input in &self.inputs[self.point.inputs..] {
            self.send(input).await;
            // One by one, most inputs fire the same entries again, whose exits are then checked.
            super::checks::transitions(self).await;
        }
        // A restore pauses the sweeps.
        if self.inputs.iter().any(|input| matches!(input, Input::Retention)) {
            self.send(&Input::Retention).await;
        }
        self.enable_webhook().await;
        self.read_audience().await;
        self.mark_point().await;
    }

    /// Returns when the receiver has the notice of missed triggers. All later ones are delivered.
    async fn enable_webhook(&self) {
        let notices = || {
            let messages = self.receiver.recorded().into_iter().map(|request| request.json());
            messages.filter(|message| message["type"] == "segments.missed").count()
        };
        let before = notices();
        succeeds(at(&self.server, &format!("webhook replay {}", self.webhook)));
        until(&self.server, "the notice of missed triggers", async || notices() > before).await;
    }

    /// Corrects the receiver's copy of the audience after a restore.
    async fn read_audience(&mut self) {
        // The entries depend on the moments of evaluation, so some may not have fired again.
        let lost = lost_entries(self, self.point.triggers).await;
        self.lost_entries.extend(lost);
        self.restored_audience.clear();
        for person in &self.people.all {
            let profile = profile(&self.server, &format!("user_id:{}", person.login)).await;
            let id = profile["id"].as_str().filter(|_| is_in_audience(&profile));
            self.restored_audience.extend(id.map(str::to_owned));
        }
    }

    async fn mark_point(&mut self) {
        let (inputs, triggers) = (self.inputs.len(), triggers(self).len());
        self.point = Point { time: next_point(&self.server).await, inputs, triggers };
    }

    async fn replay(&mut self) {
        let batches = self.inputs.iter().filter_map(|input| match input {
            Input::Messages(messages) => Some(messages.clone()),
            _ => None,
        });
        let mut messages: Vec<Value> = batches.flatten().collect();
        messages.shuffle(&mut self.random);
        self.send(&Input::Messages(messages)).await;
    }

    async fn tell(&mut self, input: Input) {
        self.send(&input).await;
        self.inputs.push(input);
    }

    async fn send(&self, input: &Input) {
        let server = &self.server;
        match input {
            Input::Messages(messages) => {
                for batch in messages.chunks(50) {
                    call(server, "POST /v1/batch", json!({"batch": batch})).await;
                }
            }
            Input::Merge(pair) => {
                let [a, b] = pair.clone().map(|login| format!("user_id:{login}"));
                let fact = json!({"kind": "must_link", "a": a, "b": b, "author": "test", "reason": "one person"});
                let request = server.http().post(server.url("/v1/facts")).bearer_auth(TOKEN);
                let status = request.json(&fact).send().await.unwrap().status();
                assert_eq!(status, if self.names_erased(pair) { 409 } else { 201 }, "{fact}");
            }
            Input::Undo(pair) => {
                let facts = server.get("/v1/facts").await.1["facts"].take();
                let names = |fact: &&Value| pair.iter().all(|one| fact.to_string().contains(one));
                let stated = facts.as_array().unwrap().iter().filter(names);
                for fact in stated.filter(|fact| fact["undone"].is_null()) {
                    succeeds(at(server, &format!("facts undo {}", fact["id"].as_str().unwrap())));
                }
            }
            Input::OptOut(subscriber) => subscriber.opt_out(server).await,
            Input::Disturb(subscriber, what) => subscriber.disturb(server, *what).await,
            Input::Retention => {
                succeeds(at(server, &format!("retention set {PERIODS} --yes --wait")));
            }
        }
    }

    fn names_erased(&self, logins: &[String]) -> bool {
        self.people.all.iter().any(|person| person.is_erased && logins.contains(&person.login))
    }

    /// A node without data, with the settings of this one and another number of groups.
    pub(super) async fn empty_node(&mut self) -> Server {
        let anchors_groups = self.random.random_range(1..=3);
        let workspace = self.target.workspace;
        let options = acquaint_testing::ServerOptions { anchors_groups, workspace, ..OPTIONS };
        Server::start(&options).await
    }
}
