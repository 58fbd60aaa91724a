//! A past stage is the one that the customer had at its time.

use acquaint_experience_model::{
    By, Customer, Definitions, Entry, History, Question, Settings, Statements,
};
use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::{Interaction, Rollup, Timestamp};
use rand::prelude::*;
use serde_json::json;

use crate::support::*;

/// The stage at the end of a day, as the measure of stages has it today.
fn stage_on(customer: &Customer<'_>, days_ago: i64) -> Option<String> {
    let own = [customer.at(Timestamp(NOW)).contribution()];
    let to = Timestamp(NOW - days_ago * DAY).day();
    let outcome = ask(&own, Question { by: Some(By::Stage), to, ..ever("stages") });
    outcome.groups.into_iter().find(|(_, figure)| figure.n > 0).map(|(stage, _)| stage)
}

fn own_stages() -> Definitions {
    let stages = json!([
        {"name": "lead", "when": {"seen": true}},
        {"name": "reader", "when": {"consent": "email"}},
        {"name": "fitted", "when": {"preference": "size", "is": "M"}},
        {"name": "trial", "when": {"trait": "plan", "is": "trial"}},
        {"name": "valuable", "when": {"measure": "clv", "at_least": 60}},
        {"name": "fan", "when": {"measure": "nps.last", "at_least": 9}},
    ]);
    Definitions::new(Settings::parse(&json!({"stage": stages})).unwrap(), None, [].into())
}

/// One message a day, in the last 16 days.
fn messages(random: &mut StdRng) -> Vec<Interaction> {
    let names = "identify,identify,Order Completed,Order Completed,Order Cancelled,Order Pending,\
        Order Paid,Order Updated,Order Refunded,Refund Failed,Survey Answered,Survey Answered,\
        Ticket Opened,Ticket Solved,Ticket Reopened,Consent Updated,Preference Stated";
    Vec::from_iter((1..=16).rev().map(|days| {
        let name = names.split(',').choose(random).unwrap();
        let pick = random.random_range(0..2);
        let fields = match name.split(' ').next().unwrap() {
            "identify" => json!({"plan": (["trial", "paid"][pick])}),
            "Order" | "Refund" => {
                json!({"order_id": pick, "total": random.random_range(1..4) * 30, "currency": "EUR"})
            }
            "Survey" => json!({"survey": "nps", "score": 7 + 3 * pick, "response_id": 1}),
            "Ticket" => json!({"ticket_id": 1, "from": "agent"}),
            _ => json!({"purpose": "email", "granted": pick > 0, "topic": "size",
                "value": (["M", "L"][pick])}),
        };
        message(NOW - days * DAY, name, fields)
    }))
}

#[test]
fn later_messages_change_no_past_stage() {
    for definitions in [Definitions::default(), own_stages()] {
        for seed in 0..40 {
            let sent = messages(&mut StdRng::seed_from_u64(seed));
            for known in 1..=sent.len() {
                let time = sent[known - 1].time;
                let then = with_customer(&sent[..known], &definitions, |one| one.at(time).stage());
                let days = (NOW - time.0) / DAY;
                let today = with_customer(&sent, &definitions, |one| stage_on(one, days));
                assert_eq!(today, then.map(|stage| stage.name), "seed {seed}, message {known}");
            }
        }
    }
}

#[test]
fn a_buyer_stays_one_until_the_order_is_cancelled() {
    let placed = order(NOW - 9 * DAY, 80);
    let cancelled = message(NOW - 3 * DAY, "Order Cancelled", json!({"order_id": NOW - 9 * DAY}));
    with_customer(&[placed, cancelled], &Definitions::default(), |customer| {
        assert_eq!(stage_on(customer, 4).as_deref(), Some("purchase"));
        let stage = customer.at(Timestamp(NOW)).stage().unwrap();
        assert_eq!((stage.name.as_str(), stage.since), ("awareness", Timestamp(NOW - 3 * DAY)));
    });
}

#[test]
fn a_record_has_the_replaced_traits_that_stages_read() {
    let definitions = own_stages();
    let plan = |days: i64, plan| message(NOW - days * DAY, "identify", json!({"plan": plan}));
    let sent = [event(NOW - 12 * DAY, "Viewed"), plan(9, "trial"), plan(3, "paid")];
    let aliases = Aliases::default();
    let entries = Vec::from_iter(sent.iter().map(|one| {
        let mut entry = Entry::of(&Reading::of(one, &aliases), 200, &definitions).unwrap();
        entry.statements = Statements::of(&definitions, || Rollup::of(one));
        entry
    }));
    let mut page = Vec::new();
    Entry::write_page(&entries, &mut page).unwrap();
    let history = History::of_entries(Entry::read_page(&page).unwrap().into_iter(), &definitions);
    let stages = with_history(&sent, &history, &definitions, |customer| {
        [10, 4, 3].map(|days| stage_on(customer, days).unwrap())
    });
    assert_eq!(stages, ["lead", "trial", "lead"]);
    assert_eq!(Statements::of(&Definitions::default(), || Rollup::of(&sent[1])), None);
}
