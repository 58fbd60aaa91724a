//! The worked examples of the measures of a population.

use acquaint_experience_model::{By, Contribution, Definitions, Question};
use acquaint_profile::{Interaction, Timestamp};
use serde_json::json;

use crate::support::*;

/// A number of customers for each list of messages.
fn population(kinds: impl IntoIterator<Item = (usize, Vec<Interaction>)>) -> Vec<Contribution> {
    let definitions = Definitions::default();
    let all = kinds.into_iter().flat_map(|(count, sent)| {
        vec![with_customer(&sent, &definitions, |one| one.at(Timestamp(NOW)).contribution()); count]
    });
    all.collect()
}

fn answers(survey: &str, counts: impl IntoIterator<Item = (usize, i64)>) -> Vec<Contribution> {
    population(counts.into_iter().map(|(count, score)| (count, vec![answer(NOW, survey, score)])))
}

/// A question about the last 30 days.
fn question(name: &str) -> Question {
    Question { from: Timestamp(NOW - 29 * DAY).day(), ..ever(name) }
}

fn total(all: &[Contribution], name: &str) -> String {
    let total = ask(all, question(name)).total;
    format!("{} of {}", total.value.unwrap(), total.n)
}

fn groups(all: &[Contribution], name: &str, by: By) -> Vec<String> {
    let groups = ask(all, Question { by: Some(by), ..question(name) }).groups;
    groups.iter().map(|(key, figure)| format!("{key} {}", figure.value.unwrap())).collect()
}

#[test]
fn surveys() {
    let nps = answers("nps", [(30, 9), (25, 8), (25, 7), (20, 6), (3, 11)]);
    assert_eq!((&*total(&nps, "nps"), ask(&nps, question("nps")).left_out), ("10 of 100", 3));
    assert_eq!(ask(&nps, question("csat")).total.value, None);
    assert_eq!(total(&answers("csat", [(8, 5), (4, 4), (8, 3)]), "csat"), "60 of 20");
    let ces = answers("ces", [80, 210, 140, 110, 160, 180, 120].into_iter().zip(1..));
    let values = ["ces", "ces.easy", "ces.net"].map(|name| total(&ces, name));
    assert_eq!(values, ["4.1 of 1000", "46 of 1000", "-13 of 1000"]);
    assert_eq!(ask(&ces, question("ces")).total.num.to_string(), "4080");
}

#[test]
fn a_mean_never_mixes_scales() {
    let effort = json!({"survey": "ces", "score": 1, "direction": "effort"});
    let mut all = population([(3, vec![message(NOW, "Survey Answered", effort)])]);
    all.extend(answers("ces", [(1, 7)]));
    assert_eq!([total(&all, "ces"), total(&all, "ces.easy")], ["7 of 1", "100 of 1"]);
    let unit = ask(&all, question("ces")).other_units.pop();
    assert_eq!(ask(&all, Question { unit, ..question("ces") }).total.n, 3);
}

#[test]
fn retention_leaves_out_new_customers_and_mailings() {
    let (before, within) =
        (event(TODAY - 29 * DAY - 1, "Signed In"), event(TODAY - 29 * DAY, "Signed In"));
    let all = population([
        (70, vec![before, within.clone()]),
        (30, vec![event(TODAY - 59 * DAY, "Signed In"), event(NOW, "Email Delivered")]),
        (20, vec![event(TODAY - 59 * DAY - 1, "Signed In"), within]),
    ]);
    assert_eq!([total(&all, "retention"), total(&all, "churn")], ["70 of 100", "30 of 100"]);
    assert_eq!(groups(&all, "churn", By::Week).last().unwrap(), "2024-02-26 30");
}

#[test]
fn a_ticket_and_its_chat_are_one_case() {
    let case = |agent: &str, wait: i64| {
        let (opened, ticket) = (NOW - 9 * DAY, json!({"ticket_id": "t", "topic": "size"}));
        let reply = json!({"conversation_id": "t", "agent_id": agent});
        vec![
            message(opened, "Ticket Opened", ticket.clone()),
            message(opened + wait, "Live Chat Message Received", reply),
            message(opened + DAY, "Ticket Solved", ticket),
        ]
    };
    let again = |time| message(time, "Ticket Opened", json!({"ticket_id": "u", "topic": "Size"}));
    let all = population([
        (6, [case("ann", 2 * HOUR), vec![again(NOW - DAY + 1)]].concat()),
        (4, [case("bob", 2 * HOUR + 1), vec![again(NOW - DAY)]].concat()),
    ]);
    let values = ["first_response", "first_response.p90", "within_2h", "resolution", "fcr"];
    let expected = ["48600.001 of 20", "90000 of 20", "30 of 20", "86400 of 10", "60 of 10"];
    assert_eq!(values.map(|name| total(&all, name)), expected);
    assert_eq!(groups(&all, "within_2h", By::Agent), ["ann 100"]);
    assert_eq!(
        groups(&all, "friction.events", By::Cause),
        ["repeated_contact 4", "slow_response 14"]
    );
}

#[test]
fn a_journey_is_replayed_from_history() {
    let viewed =
        |days: i64| Vec::from_iter((0..3).map(|ms| event(NOW - days * DAY + ms, "Product Viewed")));
    let all = population([
        (2, [viewed(9), vec![order(NOW - 8 * DAY, 5), order(NOW, 5)]].concat()),
        (1, [viewed(40), vec![event(NOW - 31 * DAY, "Checkout Started")]].concat()),
        (1, vec![event(NOW - 30 * DAY, "Product Added")]),
    ]);
    assert_eq!(groups(&all, "stages", By::Stage), ["awareness 2", "retention 2"]);
    assert_eq!(groups(&all, "drop_offs", By::Touchpoint), ["checkout 1"]);
    let expected = [
        "awareness>consideration 2",
        "consideration>awareness 1",
        "consideration>purchase 2",
        "purchase>retention 2",
    ];
    assert_eq!(groups(&all, "transitions", By::Stage), expected);
}

#[test]
fn support_is_a_mark_on_the_main_stage() {
    let ticket = |days: i64, name| message(NOW - days * DAY, name, json!({"ticket_id": 1}));
    let (first, second) = (order(NOW - 9 * DAY, 5), order(NOW - 7 * DAY, 5));
    let all = population([
        (2, vec![first.clone(), ticket(8, "Ticket Opened"), second]),
        (1, vec![first, ticket(8, "Ticket Opened"), ticket(7, "Ticket Solved")]),
    ]);
    assert_eq!(groups(&all, "stages", By::Stage), ["purchase 1", "support 2"]);
    assert_eq!(groups(&all, "stages.main", By::Stage), ["purchase 1", "retention 2"]);
    assert_eq!(groups(&all, "stages.main", By::Class), ["support 2"]);
    let shown = ["purchase>support 3", "support>purchase 1"];
    assert_eq!(groups(&all, "transitions", By::Stage), shown);
    assert_eq!(groups(&all, "transitions.main", By::Stage), ["purchase>retention 2"]);
}

#[test]
fn the_churn_of_buyers_does_not_depend_on_the_length_of_the_period() {
    let orders = |days: &[i64]| Vec::from_iter(days.iter().map(|ago| order(NOW - ago * DAY, 5)));
    let visitor = vec![event(NOW - 200 * DAY, "Product Viewed")];
    let all = population([
        (1, orders(&[180])),
        (1, [orders(&[359]), vec![event(NOW, "Product Viewed")]].concat()),
        (6, orders(&[300, 179])),
        (5, orders(&[360])),
        (5, orders(&[179])),
        (5, visitor),
    ]);
    for days in [1, 7, 90, 1_000] {
        let from = Timestamp(NOW - (days - 1) * DAY).day();
        let total = ask(&all, Question { from, ..ever("churn.buyers") }).total;
        assert_eq!((total.value.unwrap().to_string(), total.n), ("25".to_owned(), 8), "{days}");
    }
}

#[test]
fn ignored_chats_are_late_and_not_resolved() {
    let step = |minutes: i64, name| {
        message(NOW - 20 * DAY + minutes * 60_000, name, json!({"conversation_id": 1}))
    };
    let ignored = vec![step(0, "Live Chat Message Sent"), step(9, "Live Chat Conversation Ended")];
    let answered = [ignored.clone(), vec![step(1, "Live Chat Message Received")]].concat();
    let all = population([(9, ignored), (1, answered)]);
    let names = ["fcr", "within_2h", "waiting", "friction.events", "resolution", "first_response"];
    let expected = ["10 of 10", "10 of 10", "9 of 9", "9 of 9", "540 of 1", "1731600 of 10"];
    assert_eq!(names.map(|name| total(&all, name)), expected);
}

#[test]
fn a_later_wait_is_late_and_has_a_measure_of_its_own() {
    let step = |hours: i64, from| {
        message(NOW - hours * HOUR, "Ticket Replied", json!({"ticket_id": 1, "from": from}))
    };
    let opened = message(NOW - 300 * HOUR, "Ticket Opened", json!({"ticket_id": 1}));
    let asked = vec![opened, step(299, "agent"), step(100, "customer"), step(99, "customer")];
    let names = ["first_response", "next_response", "waiting", "friction.events"];
    let figures = |more: Vec<_>| {
        let all = population([(1, [asked.clone(), more].concat())]);
        names.map(|name| total(&all, name))
    };
    assert_eq!(
        figures(vec![step(10, "customer")]),
        ["3600 of 1", "363600 of 1", "1 of 1", "2 of 2"]
    );
    assert_eq!(figures(vec![step(97, "agent")]), ["3600 of 1", "10800 of 1", "0 of 0", "1 of 1"]);
}

#[test]
fn a_repeat_needs_a_topic_or_a_reference() {
    for (first, second, is_repeat) in [
        (json!({}), json!({}), false),
        (json!({"topic": "unknown"}), json!({"topic": "unknown"}), false),
        (json!({"topic": "size", "order_id": 7}), json!({"orderNumber": "#7"}), true),
        (json!({"order_id": 7}), json!({"invoice_id": 7}), false),
        (json!({"topic": "size"}), json!({"topic": "size", "sentiment": 1}), false),
    ] {
        let calls = [(2, &first), (1, &second)]
            .map(|(days, fields)| message(NOW - days * DAY, "Call Received", fields.clone()));
        let causes = groups(&population([(1, calls.to_vec())]), "friction.events", By::Cause);
        assert_eq!(causes == ["repeated_contact 1"], is_repeat, "{first} {second}");
    }
}

#[test]
fn a_survey_counts_once_with_its_last_score() {
    // Each step has its hour, `sent` or the score, and the conversation.
    for (steps, csat, rate) in [
        ("0 sent a, 1 1 a, 2 1 a, 90 5 a", "100 of 1", "100 of 1"),
        ("0 sent a, 9 sent a, 9 sent b, 10 5 a, 11 none a", "100 of 1", "50 of 2"),
        ("0 sent -, 1 1 -, 50 5 -", "100 of 1", "100 of 1"),
        ("0 sent -, 1 1 -, 2 sent -, 2 5 -", "50 of 2", "100 of 2"),
        ("0 1 -, 1 5 -, 9 1 -, 10 sent -", "50 of 2", "0 of 1"),
        ("0 sent a, 1 5 b, 2 5 c", "100 of 2", "0 of 1"),
    ] {
        let sent = steps.split(", ").map(|step| {
            let [hour, score, case] = Vec::from_iter(step.split(' '))[..] else { panic!() };
            let name = if score == "sent" { "Survey Sent" } else { "Survey Answered" };
            let time = NOW - 9 * DAY + hour.parse::<i64>().unwrap() * HOUR;
            message(time, name, json!({"survey": "csat", "score": score, "conversation_id": case}))
        });
        let all = population([(1, sent.collect())]);
        assert_eq!([total(&all, "csat"), total(&all, "response_rate")], [csat, rate], "{steps}");
    }
}

#[test]
fn percentiles_are_close_at_any_length() {
    for unit in [7, 1_000, HOUR] {
        let all = population((1..=100).map(|n| {
            (1, vec![event(NOW - n * n * unit, "Ticket Opened"), event(NOW, "Ticket Solved")])
        }));
        for (name, n) in [("resolution", 50), ("resolution.p90", 90)] {
            let found = ask(&all, ever(name)).total.value.unwrap().0;
            // Both lie between the duration of a case and that of the next.
            let exact = i128::from((100 * n * n + (100 - n) * (2 * n + 1)) * unit) / 100;
            assert!((exact * 1_000..exact * 1_016).contains(&found), "{name}: {found}");
        }
    }
}

#[test]
fn a_median_is_that_of_a_spreadsheet() {
    let all = population([10, 20, 100, 180].map(|minutes| {
        (1, vec![event(NOW - minutes * 60_000, "Ticket Opened"), event(NOW, "Ticket Solved")])
    }));
    let values = ["resolution", "resolution.p90"].map(|name| total(&all, name));
    assert_eq!(values, ["3600 of 4", "9360 of 4"]);
}

#[test]
fn whole_months_follow_whole_months() {
    let day = |text: &str| Timestamp::parse_rfc3339(&format!("{text}T00:00:00Z")).unwrap().day();
    for (from, to, is_dated, expected) in [
        ("2023-12-01", "2023-12-31", true, "2023-11-01 2023-11-30"),
        ("2024-03-01", "2024-03-31", true, "2024-02-01 2024-02-29"),
        ("2023-11-01", "2024-01-31", true, "2023-08-01 2023-10-31"),
        ("2023-12-01", "2023-12-30", true, "2023-11-01 2023-11-30"),
        ("2023-11-01", "2023-11-30", false, "2023-10-02 2023-10-31"),
    ] {
        let asked = Question { from: day(from), to: day(to), is_dated, ..ever("orders") };
        let before = asked.previous().unwrap();
        assert_eq!(format!("{} {}", before.from, before.to), expected);
    }
    let all = population([(1, vec![event(day("2024-01-01").start().0, "Product Viewed")])]);
    let february = Question { from: day("2024-02-01"), is_dated: true, ..ever("churn") };
    assert_eq!(ask(&all, february).total.n, 1);
}

#[test]
fn rates_and_scores_have_intervals() {
    let interval = |all: &[Contribution], name| {
        let interval = ask(all, question(name)).total.interval;
        interval.map(|one| format!("{} to {}", one.low, one.high)).unwrap_or_default()
    };
    let csat = answers("csat", [(8, 5), (4, 4), (8, 3)]);
    assert_eq!(
        [interval(&csat, "csat"), interval(&csat, "csat.mean")],
        ["38.7 to 78.1", "3.6 to 4.4"]
    );
    let single = answers("csat", [(1, 5)]);
    assert_eq!([interval(&single, "csat"), interval(&single, "csat.mean")], ["20.7 to 100", ""]);
    assert_eq!(interval(&answers("nps", [(30, 9), (50, 8), (20, 6)]), "nps"), "-3.8 to 23.2");
    assert_eq!([interval(&csat, "nps"), interval(&csat, "touches")], ["", ""]);
}
