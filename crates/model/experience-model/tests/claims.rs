//! A public key closes no task of a server, for seeded random histories.

use acquaint_experience_model::{Definitions, Task};
use acquaint_profile::{Interaction, Timestamp, Trust};
use rand::prelude::*;
use serde_json::json;

use crate::support::*;

const EVENTS: &[&str] = &[
    "Live Chat Message Sent",
    "Live Chat Message Sent",
    "Live Chat Message Received",
    "Live Chat Conversation Started",
    "Live Chat Conversation Ended",
    "Ticket Opened",
    "Ticket Replied",
    "Ticket Solved",
    "Promise Made",
    "Promise Updated",
    "Promise Kept",
    "Survey Answered",
    "Feedback Addressed",
];

fn claimed(one: Interaction) -> Interaction {
    Interaction { trust: Trust::Public, source: "web".into(), ..one }
}

/// A message with few ids, so that many meet. Each `number` has its own times.
fn some_message(random: &mut StdRng, number: i64) -> Interaction {
    let mut id = || random.random_bool(0.5).then(|| random.random_range(0..3));
    let fields = json!({"ticket_id": id(), "conversation_id": id(), "promise_id": id().unwrap_or(0),
        "survey": "nps", "score": 5 * id().unwrap_or(0), "due_at": "2024-02-01"});
    let age = [HOUR, 2 * HOUR, 3 * HOUR, 5 * DAY, 40 * DAY].choose(random).unwrap();
    message(NOW - age + number, EVENTS.choose(random).unwrap(), fields)
}

/// The starts of the tasks in each queue.
fn tasks(sent: &[Interaction]) -> [Vec<Timestamp>; 3] {
    with_customer(sent, &Definitions::default(), |customer| {
        let (moment, since) = (customer.at(Timestamp(NOW)), |task: Task<'_>| task.since);
        [
            moment.waiting_requests().map(since).collect(),
            moment.overdue_promises().map(since).collect(),
            moment.unanswered_detractor().into_iter().map(since).collect(),
        ]
    })
}

#[test]
fn a_claim_closes_no_task_of_a_server() {
    let mut checked = [0; 3];
    for seed in 0..1_000 {
        let random = &mut StdRng::seed_from_u64(seed);
        let mut sent = Vec::from_iter((0..5).map(|number| some_message(random, 2 * number)));
        let owed = tasks(&sent);
        sent.extend((0..6).map(|number| claimed(some_message(random, 2 * number + 1))));
        for (queue, (owed, left)) in owed.iter().zip(tasks(&sent)).enumerate() {
            let stays = owed.len() <= left.len() && owed.iter().all(|one| left.contains(one));
            assert!(stays, "seed {seed}, queue {queue}: {owed:?} {left:?}");
            checked[queue] += owed.len();
        }
    }
    assert!(checked.iter().all(|tasks| *tasks > 100), "{checked:?}");
}

#[test]
fn a_claimed_task_ends_like_any_other() {
    let chat = |time, name| message(time, name, json!({"conversation_id": 1}));
    let request = claimed(chat(NOW - 2, "Live Chat Message Sent"));
    let detractor = claimed(answer(NOW - 3, "nps", 1));
    assert_eq!(tasks(&[request.clone(), detractor.clone()]).map(|all| all.len()), [1, 0, 1]);
    let reply = chat(NOW - 1, "Live Chat Message Received");
    let promoter = claimed(answer(NOW - 2, "nps", 10));
    for reply in [claimed(reply.clone()), reply] {
        let sent = [request.clone(), detractor.clone(), reply, promoter.clone()];
        assert_eq!(tasks(&sent).map(|all| all.len()), [0; 3]);
    }
}

#[test]
fn a_profile_has_no_group_that_the_customer_has_left() {
    use acquaint_profile::reading::{Aliases, Reading};
    use acquaint_profile::{Interaction, Kind, Rollup, fold};

    let join = |time, id: &str| Interaction { kind: Kind::Group, ..event(time, id) };
    let sent = [
        join(NOW - 5, "acme"),
        join(NOW - 4, "bolt"),
        message(NOW - 3, "Account Removed User", json!({"group_id": "acme"})),
        event(NOW - 2, "Account Removed User"),
        join(NOW - 1, "acme"),
    ];
    let aliases = Aliases::default();
    let rollup = |one: &Interaction| Rollup::of(one).with_story(&Reading::of(one, &aliases));
    let groups = [2, 3, 4, 5].map(|count| {
        let profile = fold(sent[..count].iter().map(rollup));
        Vec::from_iter(profile.groups().map(|(id, _)| id)).join(" ")
    });
    assert_eq!(groups, ["acme bolt", "bolt", "", "acme"]);
}
