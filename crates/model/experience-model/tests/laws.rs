//! The laws, for seeded random customers and every kind of condition.

use std::collections::BTreeMap;

use acquaint_experience_model::{
    By, Contribution, Customer, Definitions, Measure, Moment, Number, Outline, Question, Selection,
    Sum, stock,
};
use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::rollup::SurveyType;
use acquaint_profile::{Flags, Interaction, Rollup, Timestamp, Trust, Value, fold};
use rand::prelude::*;
use serde_json::json;

use crate::support::*;

const SEEDS: u64 = 24;

pub(crate) fn definitions() -> Definitions {
    let lines = include_str!("conditions.ndjson").lines();
    let own = lines.map(|line| (line, serde_json::from_str(line).unwrap()));
    let all = own.chain(stock().into_iter().map(|one| (one.name, one.when)));
    let segments = all.map(|(name, when)| (name.to_owned(), condition(&when)));
    Definitions::new(in_zone("America/Santiago").settings().clone(), None, segments.collect())
}

/// Messages of the last 40 days. Many share their time.
pub(crate) fn messages(random: &mut StdRng) -> Vec<Interaction> {
    let names = "identify,Product Viewed,Product Viewed,Product Added,Checkout Step Viewed,\
        Order Completed,Order Completed,Order Refunded,Survey Answered,Survey Sent,Ticket Opened,\
        Ticket Solved,Ticket Reopened,Chat Message Sent,Chat Message Received,Chat Ended,\
        Order Cancelled,Order Failed,Order Shipped,Invoice Paid,Subscription Renewed,Invite Sent,\
        Credit Note Issued,Complaint Filed,Subscription Cancelled,Ticket Replied,\
        Promise Made,Promise Kept,Feedback Given,Feedback Addressed,Consent Updated,Preference Stated";
    let all = (0..random.random_range(1..40)).map(|_| {
        let name = names.split(',').choose(random).unwrap();
        let time = NOW - random.random_range(0..80) * 12 * HOUR;
        let due = Timestamp(time + random.random_range(0..50 * DAY)).to_string();
        let (id, score) = (random.random_range(0..3), random.random_range(0..=10));
        let (survey, tier) = (["nps", "csat", "ces"][id], ["gold", "none", "none"][id]);
        let fields = json!({
            "id": id, "order_id": score, "revenue": 12 * score, "currency": "EUR",
            "category": "camping", "survey": survey, "score": score, "tier": tier,
            "sentiment": format!("{}e-1", 2 * score - 10), "emotion": (score < 2).then_some("angry"),
            "due_at": due, "renews": due, "expires_at": due, "purpose": "email", "granted": id > 0,
            "topic": "size", "value": "M",
        });
        let mut sent = message(time, name, fields);
        sent.message_id = random.random::<u64>().to_string().parse().unwrap();
        sent
    });
    all.collect()
}

#[test]
fn neither_order_nor_revoked_messages_change_a_result() {
    let definitions = definitions();
    let results = |customer: &Customer<'_>| {
        let moment = customer.at(Timestamp(NOW));
        let explained = definitions.segments().values().map(|when| moment.explain(when));
        (Vec::from_iter(explained), moment.measures(), moment.stage(), moment.contribution())
    };
    for seed in 0..SEEDS {
        let random = &mut StdRng::seed_from_u64(seed);
        let mut sent = messages(random);
        let expected = with_customer(&sent, &definitions, results);
        // A refusal outlasts the revocation of its source.
        let others = messages(random).into_iter().filter(|one| !one.is_refusal());
        sent.extend(others.map(|one| Interaction { flags: Flags::REVOKED, ..one }));
        sent.shuffle(random);
        assert_eq!(with_customer(&sent, &definitions, results), expected, "seed {seed}");
    }
}

/// Follows the timers of a result, and checks it in between. Returns the number of its changes.
fn follow<T: PartialEq>(customer: &Customer<'_>, seed: u64, ask: impl Fn(&Moment<'_>) -> T) -> u32 {
    let (mut random, end) = (StdRng::seed_from_u64(seed), NOW + 400 * DAY);
    let (mut time, mut changes) = (NOW - 2 * DAY, 0);
    while time < end {
        let moment = customer.at(Timestamp(time));
        let kept = ask(&moment);
        let next = moment.next_change().map_or(end, |next| next.0);
        for probe in [random.random_range(time..next), next - 1] {
            assert!(ask(&customer.at(Timestamp(probe))) == kept, "seed {seed}: {time} to {probe}");
        }
        changes += u32::from(ask(&customer.at(Timestamp(next))) != kept);
        time = next;
    }
    changes
}

#[test]
fn nothing_changes_before_the_next_change() {
    let (definitions, mut changes) = (definitions(), BTreeMap::<_, u32>::new());
    for seed in 0..SEEDS {
        with_customer(&messages(&mut StdRng::seed_from_u64(seed)), &definitions, |customer| {
            for name in definitions.segments().keys() {
                *changes.entry(name).or_default() +=
                    follow(customer, seed, |at| at.is_member(name));
            }
            follow(customer, seed, |at| (at.contribution(), at.stage()));
        });
    }
    assert!(changes.values().filter(|count| **count > 0).count() >= 20, "{changes:#?}");
}

#[test]
fn every_figure_leads_to_its_customers_in_any_order() {
    let definitions = definitions();
    let all = Vec::from_iter((0..SEEDS).map(|seed| {
        let sent = messages(&mut StdRng::seed_from_u64(seed));
        with_customer(&sent, &definitions, |one| one.at(Timestamp(NOW)).contribution())
    }));
    let (from, to) = (Timestamp(NOW - 19 * DAY).day(), Timestamp(NOW).day());
    for measure in Measure::all() {
        for by in [By::Week, By::Month, By::Touchpoint, By::NpsClass, By::Stage, By::Class] {
            let question =
                Question { by: Some(by), ..Question::new(measure, from, to, Timestamp(NOW)) };
            let [mut forward, mut backward] = [(); 2].map(|()| Sum::new(question.clone()).unwrap());
            all.iter().for_each(|one| forward.add(one));
            all.iter().rev().for_each(|one| backward.add(one));
            let outcome = forward.finish();
            assert_eq!(outcome, backward.finish(), "{question:?}");
            let groups = outcome.groups.iter().map(|(key, figure)| (Some(key.as_str()), figure));
            for (key, figure) in groups.chain([(None, &outcome.total)]) {
                let selection = question.select(key, None).unwrap();
                let shares = Vec::from_iter(all.iter().filter_map(|one| selection.share(one)));
                let found = (shares.len() as u64, shares.iter().map(|share| share.n).sum());
                let n =
                    if by == By::Class && key.is_some() { figure.classes[0].1 } else { figure.n };
                assert_eq!(found, (figure.customers, n), "{question:?} {key:?}");
            }
        }
    }
}

#[test]
fn an_outline_passes_over_only_customers_who_change_no_figure() {
    let (definitions, now) = (definitions(), Timestamp(NOW));
    let mut passed_over = 0;
    for seed in 0..SEEDS {
        let mut sent = messages(&mut StdRng::seed_from_u64(seed));
        sent.truncate(1 << (seed % 7));
        let own = [with_customer(&sent, &definitions, |one| one.at(now).contribution())];
        let outline = Outline::of(&own[0]);
        for days in [0, 3, 19, 500] {
            let from = Timestamp(NOW - days * DAY).day();
            for by in [None, Some(By::Week), Some(By::Stage)] {
                let all = Measure::all().map(|one| Question::new(one, from, now.day(), now));
                let all = all.map(|question| Question { by, ..question });
                for question in all.filter(|question| !outline.matters_to(question)) {
                    let of_nobody = ask(&[], question.clone());
                    assert_eq!(ask(&own, question.clone()), of_nobody, "{seed}: {question:?}");
                    passed_over += 1;
                }
            }
        }
    }
    assert!(passed_over > 100 * SEEDS, "{passed_over}");
}

#[test]
fn the_condition_of_a_figure_holds_for_exactly_its_customers() {
    let (now, mut members) = (Timestamp(NOW), 0);
    // In UTC, half of the messages are at the first instant of a day.
    for definitions in ["UTC", "Pacific/Auckland"].map(in_zone) {
        let zone = definitions.settings().zone();
        let sent =
            Vec::from_iter((0..SEEDS).map(|seed| messages(&mut StdRng::seed_from_u64(seed))));
        let contribution =
            |sent: &Vec<_>| with_customer(sent, &definitions, |one| one.at(now).contribution());
        let all = Vec::from_iter(sent.iter().map(contribution));
        let mut cases = Vec::new();
        for (days_ago, moves) in [(0, true), (6, false)] {
            let [from, to] = [19, days_ago].map(|days| zone.day(Timestamp(NOW - days * DAY)));
            let questions = Measure::all().map(|measure| Question::new(measure, from, to, now));
            for selection in questions.flat_map(|question| selections(&all, &question)) {
                let when = selection.conditions(zone, moves);
                cases.extend(when.map(|when| (selection, condition(&json!({"all": when})))));
            }
        }
        for (seed, (sent, own)) in sent.iter().zip(&all).enumerate() {
            with_customer(sent, &definitions, |customer| {
                for (selection, when) in &cases {
                    let holds = customer.at(now).holds(when);
                    assert_eq!(holds, selection.includes(own), "seed {seed}: {selection:?}");
                    members += u32::from(holds);
                }
            });
        }
    }
    assert!(members > 1_000, "{members}");
}

/// Each group and class of a question that has customers.
fn selections(all: &[Contribution], question: &Question) -> Vec<Selection> {
    let mut selections = Vec::new();
    for by in [By::Week, By::Channel, By::Touchpoint, By::NpsClass, By::Stage, By::Class] {
        let mut question = Question { by: Some(by), ..question.clone() };
        let outcome = ask(all, question.clone());
        question.unit = outcome.unit;
        for (key, figure) in &outcome.groups {
            let classes = figure.classes.iter().map(|(name, _)| Some(name.as_str())).chain([None]);
            selections.extend(classes.map(|class| question.select(Some(key), class).unwrap()));
        }
    }
    selections
}

#[test]
fn the_profile_has_the_answers_of_the_measures() {
    let aliases = Aliases::default();
    let rollup = |one: &Interaction| Rollup::of(one).with_story(&Reading::of(one, &aliases));
    let mut replaced = 0;
    for seed in 0..10 * SEEDS {
        let random = &mut StdRng::seed_from_u64(seed);
        let sent = Vec::from_iter((0..12).map(|number| survey_message(random, number)));
        let scores = fold(sent.iter().map(rollup)).rollup.surveys.scores();
        let (own, last) = with_customer(&sent, &Definitions::default(), |customer| {
            let moment = customer.at(Timestamp(NOW));
            (moment.contribution(), moment.measures().nps.map(|one| one.score))
        });
        let nps = scores.get(&SurveyType::Nps);
        let count = nps.map_or(0, |nps| nps.count);
        assert_eq!(count, ask(&[own], ever("nps")).total.n, "seed {seed}");
        let in_profile = nps.and_then(|nps| nps.last.as_ref()).map(|one| Number::from(one.value));
        assert_eq!(in_profile, last, "seed {seed}");
        let answers = sent.iter().filter(|one| one.event.as_deref() == Some("Survey Answered"));
        replaced += answers.count() as u64 - count;
    }
    assert!(replaced > 10 * SEEDS, "{replaced}");
}

/// A message that sends or answers an NPS, with or without ids.
fn survey_message(random: &mut StdRng, number: u32) -> Interaction {
    let name = if random.random_bool(0.2) { "Survey Sent" } else { "Survey Answered" };
    let time = NOW - random.random_range(0..3) * [HOUR, DAY, 20 * DAY].choose(random).unwrap();
    let mut fields = json!({"survey": "nps", "score": random.random_range(0..=11)});
    let id = ["ticket_id", "survey_id", "touchpoint", "other"].choose(random).unwrap();
    fields[*id] = random.random_range(0..2).into();
    Interaction {
        message_id: format!("m{number}").parse().unwrap(),
        trust: if random.random_bool(0.2) { Trust::Public } else { Trust::Server },
        ..message(time, name, fields)
    }
}

#[test]
fn profile_segment_and_measure_have_one_truth() {
    let spent = condition(&json!({"did": "Order Completed", "sum": "revenue", "at_least": 0}));
    let bought = condition(&json!({"did": "Order Completed"}));
    let definitions = Definitions::default().with("spent", spent.clone());
    let (mut all, mut orders, mut gross, mut net) = (Vec::new(), 0, 0, 0);
    for seed in 0..10 * SEEDS {
        let random = &mut StdRng::seed_from_u64(seed);
        let mut sent = [messages(random), messages(random)].concat();
        for one in &mut sent {
            one.properties.insert("revenue".into(), Value::Int(random.random_range(-9..90)));
            match random.random_range(0..8) {
                0 => (one.trust, one.source) = (Trust::Public, "web".into()),
                1 => drop(one.properties.remove("order_id")),
                2 => drop(one.properties.insert("status".into(), Value::String("pending".into()))),
                _ => {}
            }
        }
        with_customer(&sent, &definitions, |customer| {
            // The measures of a customer come from the ledger, and the rest from the story.
            let moment = customer.at(Timestamp(NOW));
            let (measures, value) =
                (moment.measures(), |when| moment.explain(when).leaves.remove(0).value);
            assert_eq!(value(&bought), json!(measures.orders), "seed {seed}");
            orders += i128::from(measures.orders) * 1_000_000;
            gross += i128::from(value(&spent).as_i64().unwrap_or(0)) * 1_000_000;
            net += measures.values.iter().map(|worth| worth.historic.0).sum::<i128>();
            all.push(moment.contribution());
        });
    }
    assert!(0 < net && net < gross);
    for (name, sum) in [("orders", orders), ("revenue", gross), ("revenue.net", net)] {
        let outcome = ask(&all, Question { by: Some(By::Month), ..ever(name) });
        let months: i128 = outcome.groups.iter().map(|(_, figure)| figure.num.0).sum();
        assert_eq!((outcome.total.num.0, months), (sum, sum), "{name}");
    }
    assert_eq!(ask(&all, ever("clv.historic")).total.num, Number(net));
}
