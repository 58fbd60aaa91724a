//! The measures of one customer.

use acquaint_experience_model::{Buyers, Definitions, Measures, Number, Parameters, Points};
use acquaint_profile::{Day, Interaction, Timestamp};
use serde_json::json;

use crate::support::*;

fn measures(sent: &[Interaction]) -> Measures {
    with_customer(sent, &Definitions::default(), |one| one.at(Timestamp(NOW)).measures())
}

fn said(time: i64, conversation: &str, sentiment: &str) -> Interaction {
    let fields =
        json!({"conversation_id": conversation, "topic": conversation, "sentiment": sentiment});
    message(time, "Live Chat Message Sent", fields)
}

fn parts(points: &Points) -> Vec<(&str, u32)> {
    points.reasons.iter().map(|reason| (reason.name, reason.points)).collect()
}

#[test]
fn a_person_remembers_the_peak_and_the_end() {
    let sent = [said(NOW - 3, "a", "0.2"), said(NOW - 2, "a", "-0.9"), said(NOW - 1, "a", "0.5")];
    let emotion = measures(&sent).emotion;
    let scores = [emotion.peak, emotion.end, emotion.peak_end, emotion.mean];
    assert_eq!(scores.map(|score| score.unwrap().to_string()), ["-0.9", "0.5", "-0.2", "-0.067"]);
    assert_eq!(emotion.trend, None);
}

#[test]
fn risk_is_the_sum_of_its_reasons() {
    let mut sent = vec![order(NOW - 61 * DAY, 80), answer(NOW, "csat", 2)];
    sent.extend((40..45).map(|days| said(NOW - days * DAY, "a", "0.1")));
    sent.extend((0..3).map(|ms| said(NOW - ms, "b", "-0.5")));
    let Measures { friction, risk, .. } = measures(&sent);
    assert_eq!(parts(&friction), [("negative_sentiment", 30), ("low_csat", 15)]);
    let expected = [
        ("recency", 20),
        ("activity", 20),
        ("bad_experiences", 20),
        ("sentiment", 10),
        ("survey", 10),
        ("friction", 9),
    ];
    let risk = risk.unwrap();
    assert_eq!((risk.score, parts(&risk)), (89, expected.to_vec()));
}

#[test]
fn a_bad_chat_and_its_rating_are_one_experience() {
    let rating = json!({"survey": "csat", "score": 1, "conversation_id": "a"});
    let mut sent = vec![said(NOW - DAY, "a", "-0.8"), message(NOW, "Survey Answered", rating)];
    assert_eq!(measures(&sent).bad_experiences.len(), 1);
    sent.extend([
        said(NOW, "b", "-0.4"),
        said(NOW, "c", "-0.399"),
        said(NOW - 90 * DAY, "d", "-1"),
    ]);
    sent.extend((0..3).map(|ms| event(NOW - 89 * DAY + ms, "Application Crashed")));
    let causes = Vec::from_iter(measures(&sent).bad_experiences.iter().map(|one| one.cause));
    assert_eq!(causes, ["friction", "conversation", "conversation"]);
}

#[test]
fn a_score_has_the_class_of_its_scale() {
    for (fields, expected) in [
        (json!({"survey": "csat", "score": 4}), "1-5 satisfied"),
        (json!({"survey": "csat", "score": 5, "scale": "1-7"}), "1-7 neutral"),
        (json!({"survey": "CSAT", "score": "1", "scale": 10}), "0-10 dissatisfied"),
        (json!({"survey": "csat", "score": 80}), "0-100 satisfied"),
        (json!({"survey": "ces", "score": 5}), "1-7 easy"),
        (json!({"survey": "ces", "score": 5, "direction": "effort"}), "1-5 effort difficult"),
        (json!({"survey": "csat", "score": 8}), ""),
        (json!({"survey": "nps", "score": 11}), ""),
        (json!({"survey": "nps", "score": 5, "scale": "1-5"}), ""),
    ] {
        let all = measures(&[message(NOW, "Survey Answered", fields.clone())]);
        let last =
            all.nps.or(all.csat).or(all.ces).map(|one| format!("{} {}", one.scale, one.class));
        assert_eq!(last.unwrap_or_default(), expected, "{fields}");
    }
}

#[test]
fn value_is_net_of_refunds_and_by_currency() {
    let all = measures(&[
        order(NOW - 60 * DAY, 100),
        order(NOW - 50 * DAY, 75),
        message(NOW - 40 * DAY, "Order Completed", json!({"total": 9_000, "currency": "JPY"})),
        message(NOW, "Order Refunded", json!({"order_id": NOW - 50 * DAY, "total": 30})),
    ]);
    let values = all.values.iter().map(|one| format!("{} {}", one.historic, one.currency));
    assert_eq!(Vec::from_iter(values), ["145.00 EUR", "9000.00 JPY"]);
    assert_eq!((all.rfm, all.next_order_at), (Some([4, 3, 2]), Some(Timestamp(NOW - 30 * DAY))));
    assert_eq!((all.categories, all.expected_orders), (vec![("camping".into(), 2)], None));
}

#[test]
fn the_forecast_has_the_value_of_the_closed_form() {
    let [r, alpha, a, b] = [243_000, 4_414_000, 793_000, 2_426_000].map(Number);
    let expected =
        Parameters { r, alpha, a, b }.expected_orders(&[0, 17, 213].map(Day), Day(272), 273);
    assert_eq!(expected, Some(Number(1_226_000)));
    assert!(Parameters { r, alpha, a, b }.at_bounds().is_empty());
}

#[test]
fn a_fit_needs_repeat_orders_and_copes_with_equal_customers() {
    let (mut buyers, weekly) =
        (Buyers::default(), Vec::from_iter((0..300).map(|week| Day(7 * week))));
    (0..9).for_each(|_| buyers.add(weekly.clone()));
    assert!(buyers.fit(None, None).unwrap_err().expected.contains("at least 10"));
    buyers.add(weekly);
    let fit = buyers.fit(None, Some(70)).unwrap();
    assert!(fit.parameters.at_bounds().contains(&"a"), "{fit:?}");
    let holdout = fit.holdout.unwrap();
    assert!(holdout.actual == 100 && holdout.mae < Number(100_000), "{holdout:?}");
}

#[test]
fn explicit_signals_are_bad_experiences() {
    for (name, fields, expected) in [
        ("Complaint Filed", json!({}), 2),
        ("Ticket Opened", json!({"type": "Complaint"}), 2),
        ("Product Reviewed", json!({"rating": 2}), 2),
        ("Product Reviewed", json!({"rating": 3}), 0),
        ("Survey Answered", json!({"survey": "nps", "score": 0}), 2),
        ("Live Chat Message Sent", json!({"emotion": "Angry"}), 2),
        ("Live Chat Message Sent", json!({"text": "Thanks, love it!"}), 0),
        ("Live Chat Message Received", json!({"emotion": "sad"}), 0),
        ("Complaint Form Viewed", json!({}), 0),
    ] {
        let all = measures(&[3, 4].map(|days| message(NOW - days * DAY, name, fields.clone())));
        assert_eq!(all.bad_experiences.len(), expected, "{name} {fields}");
        assert_eq!(all.risk.is_some_and(|risk| risk.score >= 20), expected > 0, "{name} {fields}");
    }
}

#[test]
fn a_risk_needs_a_signal() {
    let risk = |sent| measures(&[sent]).risk.map(|risk| risk.score);
    assert_eq!(risk(event(NOW - 31 * DAY, "Ticket Opened")), None);
    assert_eq!(risk(answer(NOW, "nps", 11)), None);
    assert_eq!(risk(order(NOW, 5)), Some(0));
    assert_eq!(risk(event(NOW - 2 * DAY, "Subscription Cancelled")), Some(50));
}

#[test]
fn the_default_stages_mean_what_they_say() {
    for (history, expected) in [
        ("179 Order Completed", "purchase"),
        ("180 Order Completed", "lapsed"),
        ("40 Invoice Paid, 10 Invoice Paid", "retention"),
        ("40 Invoice Paid, 10 Subscription Cancelled", "cancelled"),
        ("400 Invoice Paid, 390 Account Deleted", "cancelled"),
        ("40 Subscription Cancelled, 10 Invoice Paid", "purchase"),
        ("40 Invoice Paid, 10 Subscription Ended, 10 Subscription Started", "purchase"),
        ("10 Payment Received", "purchase"),
        ("40 Payment Charged, 10 Payment Charged", "retention"),
        ("10 Order Completed, 10 Payment Charged", "purchase"),
        ("180 Payment Received", "lapsed"),
        ("200 Order Completed, 10 Payment Charged", "purchase"),
        ("10 Subscription Cancelled, 9 Payment Charged", "cancelled"),
        ("179 Survey Answered", "advocacy"),
        ("180 Survey Answered", "awareness"),
        ("170 Survey Answered, 160 Complaint Filed", "awareness"),
        ("20 Complaint Filed, 10 Invite Sent", "advocacy"),
        ("20 Survey Answered, 1 Ticket Opened", "support"),
        ("40 Order Completed, 29 Live Chat Message Sent", "support"),
        ("40 Order Completed, 30 Live Chat Message Sent", "purchase"),
    ] {
        let sent = Vec::from_iter(history.split(", ").map(|step| {
            let (days, name) = step.split_once(' ').unwrap();
            message(
                NOW - days.parse::<i64>().unwrap() * DAY,
                name,
                json!({"survey": "nps", "score": 10}),
            )
        }));
        let stage =
            with_customer(&sent, &Definitions::default(), |one| one.at(Timestamp(NOW)).stage());
        assert_eq!(stage.unwrap().name, expected, "{history}");
    }
}

#[test]
fn a_customer_is_cancelled_only_without_any_subscription() {
    let step =
        |days: i64, name, id| message(NOW - days * DAY, name, json!({"subscription_id": id}));
    let stage = |sent: &[Interaction]| {
        let stage =
            with_customer(sent, &Definitions::default(), |one| one.at(Timestamp(NOW)).stage());
        stage.unwrap().name
    };
    let mut sent = vec![
        step(40, "Subscription Started", "main"),
        step(30, "Subscription Started", "extra"),
        step(20, "Invoice Paid", "main"),
        step(10, "Subscription Cancelled", "extra"),
    ];
    assert_eq!(stage(&sent), "purchase");
    assert!(measures(&sent).risk.is_none_or(|risk| risk.score < 50));
    sent.push(step(5, "Subscription Cancelled", "main"));
    assert_eq!(stage(&sent), "cancelled");
}

#[test]
fn only_money_that_is_paid_makes_a_buyer() {
    for (fields, expected) in [
        (json!({"amount": 5, "status": "succeeded"}), "purchase"),
        (json!({"amount": 5, "status": "Pending"}), "awareness"),
        (json!({"amount": 5, "payment_status": "failed"}), "awareness"),
        (json!({"amount": 5, "status": "voided", "payment_id": 1}), "awareness"),
        (json!({"amount": 0}), "awareness"),
        (json!({"total": "0.00 EUR"}), "awareness"),
    ] {
        let sent = [message(NOW - DAY, "Payment Received", fields.clone())];
        let stage =
            with_customer(&sent, &Definitions::default(), |one| one.at(Timestamp(NOW)).stage());
        assert_eq!(stage.unwrap().name, expected, "{fields}");
    }
}
