//! Relatives are never merged, neither directly nor through a chain.

use acquaint_identity::NameRules;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

use super::record;
use crate::{Hold, Pair, groups, plan};

fn conflict(a: &str, b: &str) -> Option<Hold> {
    Hold::conflict(&record(a), &record(b), NameRules::standard())
}

fn of_first_names(both: &str) -> Option<Hold> {
    let (a, b) = both.split_once('/').unwrap();
    let person = |name| format!("first={name};last=Holt;dob=1984-05-06");
    conflict(&person(a), &person(b))
}

#[test]
fn twins_are_held() {
    let twins = "Anna/Nora,Mario/Maria,Daniel/Daniela,Daniel/Danielle,Jayden/Kayden,Jan/Jon,Tim/Tom,\
        Kirsten/Kristen,Hasan/Husan,Aarav/Arnav,Jean-Luc/Jean-Pierre,Xiao Ming/Xiao Ling,小明/小红,\
        Александр/Александра,Francis/Frances,Alexander/Alexandra,Christian/Christina,Paul/Paula,\
        Louis/Louise,J./Mary,John A./John B.,Lena/Lina,Mia/Mila,Eric/Erica,Julian/Julia,Emma/Emily,\
        Marie/Maria,Anna/Hanna,Ella/Bella,Andrew/Andrea,Taiwo/Kehinde,Michael/Michaela,Leon/Leo";
    let merged: Vec<_> = twins.split(',').filter(|both| of_first_names(both).is_none()).collect();
    assert!(merged.is_empty(), "{merged:?}");
}

#[test]
fn nicknames_and_slips_are_not() {
    let forms = "Bob/Robert,Kate/Katherine,Jürgen/Juergen,Jonathan/Jonahtan,Sara/Sarah,\
        Thomas/Thomass,J./John,Anna-Lena/Annalena,Иван/Ivan,John/John A.,Bill/William,\
        Katherine/Catherine,Stephen/Steven,Elizabeth/Elizabth,Mike/Michael,Jon/Jonathan";
    let held: Vec<_> = forms.split(',').filter(|both| of_first_names(both).is_some()).collect();
    assert!(held.is_empty(), "{held:?}");
}

#[test]
fn generations_and_spouses_are_held() {
    for (a, b, expected) in [
        ("dob=1960-05-06", "dob=1990-05-06", Some(Hold::BirthDates)),
        ("dob=1950-01-01", "dob=1980-01-01", Some(Hold::BirthDates)),
        ("dob=1984-05-06;ssn=12345", "dob=1986-11-23;ssn=12345", Some(Hold::BirthDates)),
        ("dob=1984-05-06", "dob=1984-06-05", None),
        ("dob=1984-05-06", "dob=1984-05-08", None),
        (
            "name=Al Holt Sr.;dob=1984-05-06",
            "name=Al Holt Jr.;dob=1984-05-06",
            Some(Hold::Suffixes),
        ),
        ("name=Al Holt", "name=Al Holt III", Some(Hold::Suffixes)),
        ("name=Mr J. Holt", "name=Mrs J. Holt", Some(Hold::Genders)),
        ("first=Ali;last=Hassan", "first=Omar;last=Ali", Some(Hold::FirstNames)),
        ("first=Edith;last=Sorley", "first=Sorley;last=Edith", None),
        ("name=Al Holt;ssn=1234567", "name=Al Holt;ssn=9081726", Some(Hold::NationalIds)),
    ] {
        assert_eq!(conflict(a, b), expected, "{a} {b}");
    }
}

#[test]
fn no_chain_joins_a_conflict() {
    let mut merged = 0;
    for seed in 0..500 {
        let mut rng = StdRng::seed_from_u64(seed);
        let all = || (0..8).flat_map(|b| (0..b).map(move |a| [a, b]));
        let conflicts: Vec<_> = all().filter(|_| rng.random_bool(0.1)).collect();
        let pairs: Vec<_> = all()
            .filter(|_| rng.random_bool(0.3))
            .map(|records| Pair { records, weight: 20.0 })
            .collect();
        let verdicts = plan(
            &pairs,
            0.99,
            |two| conflicts.contains(&two).then_some(Hold::FirstNames),
            |_| None,
        );
        let links: Vec<_> =
            verdicts.iter().filter(|(_, hold)| hold.is_none()).map(|(pair, _)| *pair).collect();
        merged += links.len();
        for (members, own) in groups(&links) {
            assert_eq!(own.len(), members.len() - 1, "seed {seed}");
            assert!(
                !conflicts.iter().any(|two| two.iter().all(|one| members.contains(one))),
                "seed {seed}"
            );
        }
    }
    assert!(merged > 1_000, "{merged}");
}
