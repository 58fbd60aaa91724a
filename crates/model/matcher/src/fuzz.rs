//! The fuzz target for names, dates and addresses.

use acquaint_fuzz::Target;
use acquaint_identity::NameRules;

use crate::tests::record;
use crate::{Hold, Model, People};

#[test]
fn people() {
    let corpus = [
        "name=Holt Jr., Robert;dob=6 May 1984\nfirstName=Bob;surname=Holt;born=05/06/84",
        "name=王小明;address=12b Elm St #4, Ithaca, NY 14850\nимя=Пётр;Straße=Hauptstr. 5",
        "name=Bauer I, Otis;suffix=I\nfirst=Otis I;last=Bayer, II;name=Otis Bayer, I",
        "given=Daniel;dob=19840506;email=d@x.org;ssn=1-234\ngiven=Daniela;dob=1984;email=da@x.org",
    ];
    let (names, model) = (NameRules::standard(), Model::assumed(2));
    Target::new("people", corpus.map(|text| text.as_bytes().to_vec()), 3_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let Some((a, b)) = text.split_once('\n') else { return false };
        let (a, b, mut people) = (record(a), record(b), People::default());
        people.set(0, Some(a.clone()));
        assert!(people.score(&model, [&a, &b], names).weight().is_finite());
        assert_eq!(Hold::conflicts(&a, &b, names), Hold::conflicts(&b, &a, names));
        people.set(0, None);
        assert!(people.find(&model, &a, names).is_empty());
        a.is_named() && b.is_named()
    });
}
