//! The model learns from a population.

use acquaint_identity::NameRules;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::record;
use crate::{Field, Level, People, PopulationScan, Record};

/// Couples in one city. Every fifth is followed by a duplicate whose street has a typing error.
fn population() -> (Vec<Record>, Vec<[u32; 2]>) {
    let (mut rng, mut records, mut duplicates) = (StdRng::seed_from_u64(1), Vec::new(), Vec::new());
    for home in 0..150 {
        let [last, street, a, b]: [String; 4] =
            [(); 4].map(|()| (0..7).map(|_| rng.random_range('a'..='z')).collect());
        let last = if home % 2 == 0 { "Smith" } else { &last };
        let [a, b] = [a, b].map(|first| {
            let [year, month, day] = [1940..2000, 1..13, 2..29].map(|range| rng.random_range(range));
            format!("first={first};last={last};dob={year}-{month}-{day};city=Ithaca;street={home} {street}")
        });
        records.extend([record(&a), record(&b)]);
        if home % 5 == 0 {
            duplicates.push([records.len() as u32 - 1, records.len() as u32]);
            records.push(record(&format!("{b}x")));
        }
    }
    (records, duplicates)
}

#[test]
fn duplicates_are_told_from_couples_by_estimated_weights() {
    let ((records, duplicates), names) = (population(), NameRules::standard());
    let PopulationScan { model, pairs, .. } = PopulationScan::of(&Vec::from_iter(&records), names);
    let mut found: Vec<_> = pairs.iter().map(|pair| pair.records).collect();
    found.sort_unstable();
    assert_eq!(found, duplicates);
    assert!(model.duplicates[Field::Street as usize][0][Level::Typo as usize] > 0.4);

    let mut people = People::default();
    (0_u32..).zip(&records).for_each(|(id, record)| assert!(people.set(id, Some(record.clone()))));
    let score = |pair: [u32; 2]| people.score(&model, pair.map(|at| &records[at as usize]), names);
    for pair in &pairs {
        assert!(
            (score(pair.records).weight() - pair.weight).abs() < 1e-9 && pair.probability() > 0.99
        );
        let found = people.find(&model, &records[pair.records[1] as usize], names);
        assert!(found[..2].iter().all(|(id, _)| pair.records.contains(id)));
    }
    let weight = |at: usize, field| {
        score(duplicates[at]).parts.iter().find(|part| part.field == field).unwrap().weight
    };
    assert!(weight(0, Field::LastName) + 5.0 < weight(1, Field::LastName), "Smith says less");
    assert!(weight(0, Field::City).abs() < 0.5, "the only city says nothing");

    (0..records.len() as u32).for_each(|id| assert!(people.set(id, None)));
    let left = format!("{people:?}");
    assert!(
        left.contains("postings: {}") && left.contains("counts: {}") && !left.contains("smith")
    );
}

#[test]
fn equal_records_cost_no_square() {
    let one = record("name=Ada Holt;dob=1984-05-06;street=1 Elm St");
    for count in [0, 1, 2, 30] {
        let survey = PopulationScan::of(&vec![&one; count], NameRules::standard());
        assert!(survey.compared <= 5 * count && survey.pairs.is_empty() == (count < 2), "{count}");
    }
}
