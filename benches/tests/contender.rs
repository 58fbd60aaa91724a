//! The turns of contenders in a round.

#![allow(clippy::unwrap_used)]

use std::cell::RefCell;
use std::future::ready;

use acquaint_benches::harness::contender::{
    Contender, Heading, Round, Sample, least_disturbed, measure,
};
use acquaint_benches::results::row::Row;

fn steady(name: &str) -> Contender<'static> {
    Contender::new(name, |_| ready(Ok(Sample::new(1.0))))
}

async fn two_rounds(contenders: [Contender<'_>; 2]) -> Result<Row, String> {
    let heading = Heading { id: "row", title: "", unit: "", connections: 1 };
    measure(heading, contenders.into(), 2).await
}

#[tokio::test]
async fn a_failure_of_any_contender_in_any_round_is_an_error() {
    let refused = Sample { errors: vec!["1 x 503".to_owned()], ..Sample::new(1.0) };
    let failures = [
        (Err("no connection".to_owned()), "no connection"),
        (Ok(refused), "operations failed: 1 x 503"),
    ];
    for (failure, reason) in failures {
        for (place, round) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
            let mut turns = vec![Ok(Sample::new(1.0)); 4];
            turns[round].clone_from(&failure);
            let mut contenders = ["node", "peer"].map(steady);
            contenders[place] = Contender::new("faulty", move |_| ready(turns.remove(0)));
            let error = two_rounds(contenders).await.unwrap_err();
            assert_eq!(error, format!("cannot measure row: faulty: {reason}"));
        }
    }
}

#[tokio::test]
async fn a_missing_peer_leaves_only_its_ratio_empty() {
    let peer = Contender::missing("peer", "not installed".to_owned());
    let row = two_rounds([steady("node"), peer]).await.unwrap();
    assert_eq!(row.node().rounds, [1.0, 1.0]);
    assert_eq!(row.ratio("peer"), None);
}

#[tokio::test]
async fn each_turn_waits_for_idle_servers() {
    let steps = &RefCell::new(Vec::new());
    let mut contenders = ["node", "peer"].map(|name| {
        Contender::new(name, move |_| {
            steps.borrow_mut().push(name);
            ready(Ok(Sample::new(1.0)))
        })
    });
    let until_idle = async || {
        steps.borrow_mut().push("idle");
        Ok(())
    };
    Round::measure(&mut contenders, until_idle).await.unwrap();
    assert_eq!(*steps.borrow(), ["idle", "node", "idle", "peer"]);
}

#[tokio::test]
async fn disturbed_rounds_are_repeated() {
    let cases = [
        (vec![None; 2], [0.0, 1.0]),
        (vec![Some(0.3), Some(0.0), Some(0.05)], [1.0, 2.0]),
        (vec![Some(0.4), Some(0.1), Some(0.3), Some(0.2)], [1.0, 3.0]),
    ];
    for (steals, rates) in cases {
        // The rate of a round is its number.
        let mut rounds = steals.iter().zip(0..).map(|(&steal, number)| Round {
            samples: vec![Some(Sample::new(f64::from(number)))],
            steal,
        });
        let chosen = least_disturbed(2, async || Ok(rounds.next().unwrap())).await.unwrap();
        assert!(rounds.next().is_none());
        let expected = rates.map(|number| steals[number as usize]);
        assert_eq!(chosen.iter().map(|round| round.steal).collect::<Vec<_>>(), expected);
        let samples = chosen.into_iter().flat_map(|round| round.samples).flatten();
        assert_eq!(samples.map(|one| one.value).collect::<Vec<_>>(), rates);
    }
}
