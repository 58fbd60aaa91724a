//! Relatives are never merged, neither directly nor through a chain.

use std::collections::BTreeMap;

use acquaint_identity::NameRules;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::record;
use crate::{Hold, Holds, Pair, groups, plan};

fn conflict(a: &str, b: &str) -> Option<Hold> {
    Hold::conflicts(&record(a), &record(b), NameRules::standard()).pop_first()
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
fn the_first_generation_is_told_from_a_middle_initial() {
    for (a, b, is_held) in [
        ("first=Otis I;last=Brandt", "first=Otis II;last=Brandt", true),
        ("name=Otis I Brandt", "name=Otis II Brandt", true),
        ("name=Otis Brandt I", "name=Otis Brandt II", true),
        ("name=Brandt, Otis I", "name=Otis Brandt Jr.", true),
        ("name=Otis Brandt;suffix=I", "name=Otis Brandt;suffix=II", true),
        ("name=Otis I Brandt", "name=Otis Brandt I", false),
        ("name=Otis I. Brandt", "name=Otis Brandt II", false),
        ("name=Otis I Brandt", "first=Otis Ivan;last=Brandt II", false),
        ("name=Otis I Brandt II", "name=Otis Brandt II", false),
    ] {
        let [a, b] = [a, b].map(|name| format!("{name};dob=1984-05-06"));
        assert_eq!(conflict(&a, &b), is_held.then_some(Hold::Suffixes), "{a} {b}");
    }
    assert_eq!(conflict("name=Mary I Holt", "name=Mary Holt"), None);
    assert_eq!(conflict("name=Mary I Holt", "name=Mary J Holt"), Some(Hold::FirstNames));
}

#[test]
fn no_conflict_hides_another() {
    let a = record("name=Mr Tom Holt Jr.;dob=1984-05-06");
    let b = record("name=Mrs Edith Holt;dob=1985-05-06");
    let all = [Hold::FirstNames, Hold::BirthDates, Hold::Suffixes, Hold::Genders];
    assert_eq!(Hold::conflicts(&a, &b, NameRules::standard()), Holds::from(all));
}

#[test]
fn no_chain_joins_a_conflict_unless_its_own_pair_is_accepted() {
    let (mut merged, mut released) = (0, 0);
    for seed in 0..500 {
        let mut rng = StdRng::seed_from_u64(seed);
        let all = || (0..8).flat_map(|b| (0..b).map(move |a| [a, b]));
        let mut draw = |holds: [Hold; 2]| -> BTreeMap<_, Holds> {
            let mut some = || holds.into_iter().filter(|_| rng.random_bool(0.07)).collect();
            all().map(|records| (records, some())).collect()
        };
        let conflicts = draw([Hold::Separated, Hold::FirstNames]);
        let doubts = draw([Hold::LittleEvidence, Hold::PublicSource]);
        let pairs: Vec<_> = all()
            .filter(|_| rng.random_bool(0.3))
            .map(|records| Pair { records, weight: 20.0 })
            .collect();
        let reasons = |two: &[u32; 2]| &conflicts[two] | &doubts[two];

        let checked_links = |accepted: Holds| {
            let is_free = |two: &[u32; 2]| {
                pairs.iter().any(|pair| pair.records == *two) && reasons(two).is_subset(&accepted)
            };
            let verdicts = plan(
                &pairs,
                0.99,
                &accepted,
                |two| conflicts[&two].clone(),
                |two| doubts[&two].clone(),
            );
            let links: Vec<_> =
                verdicts.iter().filter(|one| one.hold.is_none()).map(|one| one.pair).collect();
            assert!(links.iter().all(|link| is_free(&link.records)), "seed {seed}");
            for (members, own) in groups(&links) {
                assert_eq!(own.len(), members.len() - 1, "seed {seed}");
                for two in all().filter(|two| two.iter().all(|one| members.contains(one))) {
                    assert!(conflicts[&two].is_empty() || is_free(&two), "seed {seed}");
                }
            }
            links
        };
        let plain = checked_links(Holds::new());
        merged += plain.len();
        for hold in [Hold::FirstNames, Hold::LittleEvidence] {
            let links = checked_links(Holds::from([hold]));
            let (same, added) = links.split_at(plain.len());
            assert_eq!(same, plain, "seed {seed}");
            assert!(added.iter().all(|link| reasons(&link.records).contains(&hold)), "seed {seed}");
            released += added.len();
        }
    }
    assert!(merged > 1_000 && released > 100, "{merged} {released}");
}
