//! The report of `acquaint identity score` as text.

use acquaint_evaluation::{
    BoundReport, HarmReport, MessagesReport, MixedProfile, OracleReport, OrdersReport, ScoreReport,
};

use crate::terminal::{counted, grouped, padded, printable};

const LABEL_WIDTH: usize = 10;

/// One labelled row for each score.
pub(super) fn score_text(report: &ScoreReport) -> String {
    let (pairs, b_cubed) = (&report.pairwise, &report.b_cubed);
    let (persons, largest) = (&report.persons, &report.largest_profile);
    let scores = |precision, recall, f1| {
        format!("precision {precision:.4} · recall {recall:.4} · F1 {f1:.4}")
    };
    let mixed = format!(
        "{:.2} % of persons share a profile with another person ({} of {})",
        100.0 * persons.mixed_share,
        grouped(persons.mixed),
        grouped(persons.persons)
    );
    let largest = format!(
        "at most {} and {} in one profile",
        counted(largest.persons, "person"),
        counted(largest.messages, "message")
    );
    let spread = &report.profiles_per_person;
    let spread =
        format!("{:.2} per person, median {}, p99 {}", spread.mean, spread.median, spread.p99);
    let mut rows = harm_rows(&report.harm, &report.flat_matching);
    rows.extend([
        ("Scored", scored(&report.messages)),
        ("Pairwise", scores(pairs.precision, pairs.recall, pairs.f1)),
        ("B-cubed", scores(b_cubed.precision, b_cubed.recall, b_cubed.f1)),
    ]);
    rows.extend(report.oracle.iter().map(|oracle| ("Oracle", oracle_text(oracle))));
    rows.push(("Mixed", mixed));
    rows.extend(report.bound.iter().map(|bound| ("Bound", bound_text(bound))));
    rows.extend([("Largest", largest), ("Profiles", spread)]);
    rows.extend(report.orders.iter().map(|orders| ("Orders", orders_text(orders))));
    rows.extend(left_out(&report.messages).into_iter().map(|text| ("Left out", text)));
    rows.extend(report.mixed_profiles.iter().map(|profile| ("", mixed_profile(profile))));
    rows.iter().map(|(label, text)| format!("{}{text}\n", padded(label, LABEL_WIDTH))).collect()
}

/// The harm and the own content, then both for flat matching.
fn harm_rows(harm: &HarmReport, flat: &HarmReport) -> Vec<(&'static str, String)> {
    let harmed = format!(
        "{:.2} % of customers have another person's content in their profile ({} of {})",
        100.0 * harm.harmed_share,
        grouped(harm.harmed),
        grouped(harm.customers)
    );
    let own = format!(
        "{:.2} % of their own content is in their profile ({} of {})",
        100.0 * harm.own_content_share,
        grouped(harm.own_content),
        counted(harm.content, "message")
    );
    let kinds = harm.harmed_by.iter();
    let kinds: Vec<String> =
        kinds.map(|(kind, count)| format!("{} {}", kind.as_str(), grouped(*count))).collect();
    let preventable = format!(
        "{:.2} % of customers have harm that names or identifiers could have prevented ({})",
        100.0 * harm.preventable_share,
        grouped(harm.preventable)
    );
    let flat = format!(
        "harm {:.2} % · own content {:.2} % · preventable {:.2} %, by Segment's flat matching",
        100.0 * flat.harmed_share,
        100.0 * flat.own_content_share,
        100.0 * flat.preventable_share
    );
    vec![
        ("Harm", harmed),
        ("Own", own),
        ("Kinds", kinds.join(" · ")),
        ("Prevent", preventable),
        ("Baseline", flat),
    ]
}

fn oracle_text(oracle: &OracleReport) -> String {
    format!(
        "{:.2} % of the recall of perfect knowledge (recall {:.4}, precision {:.4})",
        100.0 * oracle.recall_share,
        oracle.recall,
        oracle.precision
    )
}

fn bound_text(bound: &BoundReport) -> String {
    format!(
        "precision {:.4} · recall {:.4} · {:.2} % of persons mixed ({}), at best",
        bound.precision,
        bound.recall,
        100.0 * bound.mixed_share,
        grouped(bound.mixed)
    )
}

fn scored(messages: &MessagesReport) -> String {
    let classes = messages.classes.iter().filter(|(_, count)| count.scored);
    let classes: Vec<&str> = classes.map(|(class, _)| class.as_str()).collect();
    let unattributed = match messages.unattributed {
        0 => String::new(),
        count => format!(", {} without a profile and counted separately", grouped(count)),
    };
    format!(
        "{} of class {}{unattributed}",
        counted(messages.scored, "message"),
        printable(&classes.join(", "))
    )
}

/// The messages, identifiers and profiles that the scores do not cover, with the reasons.
fn left_out(messages: &MessagesReport) -> Vec<String> {
    let not_found = |is_scored: bool| -> u64 {
        let classes = messages.classes.values().filter(|count| count.scored == is_scored);
        classes.map(|count| count.not_found).sum()
    };
    let others = messages.classes.values().filter(|count| !count.scored);
    let others: u64 = others.map(|count| count.messages).sum();
    let reasons = [
        (others, "message", "of other classes"),
        (
            not_found(true),
            "message",
            "of the scored classes missing in the export: rejected or never sent",
        ),
        (not_found(false), "message", "of other classes missing in the export"),
        (messages.unknown, "message", "missing in the truth"),
        (
            messages.repeated,
            "message id",
            "repeated with other identifiers; the first message counts",
        ),
        (
            messages.owners_unusable,
            "identifier",
            "of the owners file empty, a placeholder or malformed",
        ),
        (
            messages.profiles_pending,
            "profile",
            "with pending identity resolution: score again later",
        ),
    ];
    let reasons = reasons.into_iter().filter(|(count, ..)| *count > 0);
    reasons.map(|(count, one, reason)| format!("{} {reason}", counted(count, one))).collect()
}

fn orders_text(report: &OrdersReport) -> String {
    let mut text = format!(
        "agreement {:.4} over {} of {}, {:.4} with the live profiles (seed {})",
        report.agreement,
        counted(report.orders.into(), "random order"),
        counted(report.states, "state"),
        report.agreement_with_live,
        report.seed
    );
    if report.live_pending {
        text.push_str("; identity resolution is pending, so the live profiles may differ");
    }
    if let Some(first) = report.differing.first() {
        text.push_str(&format!("; order {first} is the first that differs"));
    }
    text
}

fn mixed_profile(profile: &MixedProfile) -> String {
    let persons = profile.persons.iter();
    let persons: Vec<String> = persons
        .map(|(person, count)| format!("{} {}", printable(person), grouped(*count)))
        .collect();
    format!("{}: {}", profile.profile_id, persons.join(", "))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use acquaint_evaluation::{
        BCubedReport, ClassCount, Content, LargestReport, PairwiseReport, PersonsReport,
        SpreadReport,
    };
    use expect_test::expect;

    use super::*;

    #[test]
    fn a_report_is_a_labelled_list() {
        let class = |messages, not_found, scored| ClassCount { messages, not_found, scored };
        let classes = [("ok".into(), class(1_000, 2, true)), ("bot".into(), class(20, 0, false))];
        let persons = [("p1".into(), 12), ("p2".into(), 3)];
        let harm = |harmed, own_content| HarmReport {
            customers: 100,
            harmed,
            harmed_share: harmed as f64 / 100.0,
            harmed_by: BTreeMap::from([(Content::Order, harmed), (Content::Trait, 1)]),
            preventable: harmed / 2,
            preventable_share: harmed as f64 / 200.0,
            content: 400,
            own_content,
            own_content_share: own_content as f64 / 400.0,
        };
        let report = ScoreReport {
            harm: harm(2, 380),
            flat_matching: harm(12, 360),
            messages: MessagesReport {
                scored: 998,
                unattributed: 1,
                unknown: 0,
                repeated: 3,
                owners_unusable: 0,
                profiles_pending: 1,
                classes: BTreeMap::from(classes),
            },
            pairwise: PairwiseReport {
                precision: 0.99,
                recall: 0.5,
                f1: 0.6644,
                pairs_right: 1,
                pairs_claimed: 1,
                pairs_real: 1,
            },
            b_cubed: BCubedReport { precision: 0.98, recall: 0.6, f1: 0.7443 },
            oracle: Some(OracleReport {
                recall_share: 0.975,
                recall: 0.51,
                precision: 1.0,
                identifiers: 9,
            }),
            bound: Some(BoundReport {
                precision: 0.995,
                recall: 0.51,
                mixed: 1,
                mixed_share: 0.01,
                pairs_right: 1,
                pairs_claimed: 1,
            }),
            persons: PersonsReport { persons: 100, mixed: 2, mixed_share: 0.02 },
            largest_profile: LargestReport { persons: 2, messages: 1_234 },
            profiles_per_person: SpreadReport { mean: 1.25, median: 1, p99: 4 },
            orders: Some(OrdersReport {
                orders: 20,
                seed: 1,
                agreement: 0.95,
                agreement_with_live: 0.95,
                differing: vec![7],
                states: 4_000,
                live_pending: false,
            }),
            mixed_profiles: vec![MixedProfile {
                profile_id: "pf_a".into(),
                persons: BTreeMap::from(persons),
            }],
        };
        expect![[r#"
            Harm      2.00 % of customers have another person's content in their profile (2 of 100)
            Own       95.00 % of their own content is in their profile (380 of 400 messages)
            Kinds     order 2 · trait 1
            Prevent   1.00 % of customers have harm that names or identifiers could have prevented (1)
            Baseline  harm 12.00 % · own content 90.00 % · preventable 6.00 %, by Segment's flat matching
            Scored    998 messages of class ok, 1 without a profile and counted separately
            Pairwise  precision 0.9900 · recall 0.5000 · F1 0.6644
            B-cubed   precision 0.9800 · recall 0.6000 · F1 0.7443
            Oracle    97.50 % of the recall of perfect knowledge (recall 0.5100, precision 1.0000)
            Mixed     2.00 % of persons share a profile with another person (2 of 100)
            Bound     precision 0.9950 · recall 0.5100 · 1.00 % of persons mixed (1), at best
            Largest   at most 2 persons and 1,234 messages in one profile
            Profiles  1.25 per person, median 1, p99 4
            Orders    agreement 0.9500 over 20 random orders of 4,000 states, 0.9500 with the live profiles (seed 1); order 7 is the first that differs
            Left out  20 messages of other classes
            Left out  2 messages of the scored classes missing in the export: rejected or never sent
            Left out  3 message ids repeated with other identifiers; the first message counts
            Left out  1 profile with pending identity resolution: score again later
                      pf_a: p1 12, p2 3
        "#]].assert_eq(&score_text(&report));
    }
}
